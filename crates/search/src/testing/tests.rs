//! What a test says about itself when it is written wrongly, and what becomes of an assertion that fails.

use super::{Found, Test, TestFailure, always};
use faultlab_check::Monitor;
use faultlab_core::actor::{Actor, Context};
use faultlab_core::engine::{NodeId, Span};
use faultlab_core::sim::{Cluster, World};
use faultlab_scenario::System;
use std::sync::atomic::{AtomicU64, Ordering};

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Beat;
faultlab_core::protocol!(Beat);

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Other;
faultlab_core::protocol!(Other);

/// Counts its heartbeats.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Heart {
    beats: u32,
    pause: Span,
}

impl Actor<Beat> for Heart {
    fn on_start(&mut self, ctx: &mut Context<Beat>) {
        ctx.arm((), self.pause);
    }

    fn on_message(&mut self, _: NodeId, _: Beat, _: &mut Context<Beat>) {}

    fn on_timer(&mut self, (): (), ctx: &mut Context<Beat>) {
        self.beats += 1;
        ctx.arm((), self.pause);
    }
}

struct Body {
    pause: Span,
}

impl System for Body {
    type Protocol = Beat;

    const NAME: &'static str = "body";

    fn cluster(&self) -> Cluster<Beat> {
        let mut cluster = Cluster::new();
        cluster.server("heart", Heart { beats: 0, pause: self.pause });
        cluster
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Beat>>> {
        Vec::new()
    }
}

fn test() -> Test {
    Test::system(Body { pause: Span::from_millis(100) }).scenario("duration = '1s'").seeds(3)
}

fn beats(world: &World<Beat>) -> u32 {
    world.actor::<Heart>(NodeId(0)).map_or(0, |heart| heart.beats)
}

#[test]
fn a_property_of_a_test_counts_beside_those_of_the_system() {
    let few = || {
        always("few-beats", "A heart beats less than five times", |world: &World<Beat>| match beats(world) {
            0..5 => Ok(()),
            beats => Err(format!("it has beaten {beats} times")),
        })
    };
    let broken = test().also(few).must_break("few-beats");
    assert!(broken.card.contains("it has beaten 5 times"), "{broken}");
}

#[test]
fn an_assertion_that_fails_is_told_with_its_place_and_time() {
    let crashes = |world: &mut World<Beat>| {
        assert!(world.run_until(|world| beats(world) == 3));
        world.crash(NodeId(0));
        assert_eq!(beats(world), 3, "a crash takes the memory away");
    };
    let broken = test().drive(crashes).must_break("test-assertions");
    assert!(matches!(broken.found, Found::Now { seed: 0, .. }), "{broken}");
    assert!(broken.card.contains("a crash takes the memory away"), "{broken}");
    assert!(broken.card.contains("src/testing/tests.rs"), "{broken}");
}

#[test]
fn a_run_that_ends_too_soon_fails_an_assertion_at_its_end() {
    let waits = |world: &mut World<Beat>| assert!(world.run_until(|world| beats(world) == 100), "it is too slow");
    let broken = test().drive(waits).must_break("test-assertions");
    assert!(broken.card.contains("it is too slow"), "{broken}");
    assert!(broken.scenario.contains("duration = \"1s\""), "a shorter run would fail for another reason: {broken}");
}

#[test]
fn mistakes_in_a_test_are_told() {
    let refused = |test: Test| match test.run() {
        Err(TestFailure::Scenario(said)) => said,
        other => panic!("{other:?}"),
    };
    let said = refused(test().also(|| always("none", "It holds", |_: &World<Other>| Ok(()))));
    assert!(said.contains("`body` has the protocol") && said.contains("Other"), "{said}");
    let said = refused(test().scenario("[config]\n").config(faultlab_scenario::NoSettings {}));
    assert!(said.contains("`config` is said twice"), "{said}");
}

#[test]
fn a_test_gets_a_world_of_its_scenario() {
    let mut world: World<Beat> = test().world(7);
    assert!(!world.run_until(|world| beats(world) == 11));
    assert_eq!(beats(&world), 10);
}

#[test]
fn each_run_has_its_own_copy_of_a_property_and_a_panic_in_it_is_a_violation() {
    let mut events = 0;
    let counting =
        test().as_written().always("counted", "It counts the events of its run", move |world: &World<Beat>| {
            events += 1;
            super::ensure!(events == world.stats().events);
            Ok(())
        });
    counting.check();
    let panicking = test().always("early", "It is early", |world: &World<Beat>| {
        assert!(world.now().as_nanos() == 0, "it is late");
        Ok(())
    });
    assert!(panicking.must_break("early").card.contains("it is late"));
}

#[test]
fn what_never_happens_fails_a_test() {
    let result = test().sometimes("rest", "It rests", |world: &World<Beat>| world.is_empty()).run();
    assert!(matches!(result, Err(TestFailure::Vacuous { claim, .. }) if claim == "rest"));
}

/// Its pauses depend on how many runs the process has made.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Restless;

impl Actor<Beat> for Restless {
    fn on_start(&mut self, ctx: &mut Context<Beat>) {
        static STARTS: AtomicU64 = AtomicU64::new(1);
        ctx.arm((), Span::from_millis(STARTS.fetch_add(1, Ordering::Relaxed)));
    }

    fn on_message(&mut self, _: NodeId, _: Beat, _: &mut Context<Beat>) {}
}

impl System for Restless {
    type Protocol = Beat;

    const NAME: &'static str = "restless";

    fn cluster(&self) -> Cluster<Beat> {
        let mut cluster = Cluster::new();
        cluster.server("heart", Self);
        cluster
    }

    fn monitors(&self) -> Vec<Box<dyn Monitor<Beat>>> {
        Vec::new()
    }
}

#[test]
fn a_run_that_does_not_repeat_is_shown_where_it_parts() {
    assert!(matches!(test().run(), Err(TestFailure::Scenario(why)) if why.contains("no seed tested any")));
    test().only(&["no-panic"]).repeat(3).check();
    let said = Test::system(Restless).as_written().repeat(1).run().unwrap_err().to_string();
    for part in ["does not repeat", "First run:   0.001s heart Timer", "Second run:  0.002s heart Timer"] {
        assert!(said.contains(part), "{said}");
    }
}
