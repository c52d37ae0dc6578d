//! Sweeps as a library: the order in which outcomes are heard, and what happens when Faultlab itself breaks.

use faultlab::patterns;
use faultlab_core::engine::Span;
use faultlab_core::engine::trace::RecordId;
use faultlab_report::states::States;
use faultlab_report::timeline::Interval;
use faultlab_scenario as scenario;
use faultlab_scenario::{AnyScenario, Class, Document, Orders, RunOptions, RunReport};
use faultlab_search::explore::mix::Mix;
use faultlab_search::explore::outcome::Outcome;
use faultlab_search::explore::sweep::Sweep;
use faultlab_search::explore::tally::Tally;
use std::collections::BTreeSet;
use std::ops::ControlFlow;

/// A scenario that breaks Faultlab when a plan is drawn from one seed.
struct Cursed {
    inner: Box<dyn AnyScenario>,
    seed: u64,
}

impl AnyScenario for Cursed {
    fn title(&self) -> &str {
        self.inner.title()
    }

    fn about(&self) -> &str {
        self.inner.about()
    }

    fn pattern(&self) -> &'static str {
        self.inner.pattern()
    }

    fn seed(&self) -> u64 {
        self.inner.seed()
    }

    fn duration(&self) -> Span {
        self.inner.duration()
    }

    fn violates(&self) -> &[String] {
        self.inner.violates()
    }

    fn nodes(&self) -> Vec<(String, bool)> {
        self.inner.nodes()
    }

    fn with_cancellation(&self, cancellation: Option<&faultlab::ops::Cancellation>) -> Box<dyn AnyScenario> {
        Box::new(Self { inner: self.inner.with_cancellation(cancellation), seed: self.seed })
    }

    fn run(&self, options: &RunOptions) -> RunReport {
        self.inner.run(options)
    }

    fn states(&self, options: &RunOptions, window: Interval, last: RecordId) -> States {
        self.inner.states(options, window, last)
    }

    fn explicit(&self, struck: &[Vec<Vec<String>>]) -> Document {
        self.inner.explicit(struck)
    }

    fn faults(&self) -> Vec<&'static str> {
        self.inner.faults()
    }

    fn document(&self) -> Document {
        self.inner.document()
    }

    fn draw(&self, class: Class, orders: Orders, seed: u64) -> Box<dyn AnyScenario> {
        assert!(seed != self.seed, "seed {seed} is cursed");
        self.inner.draw(class, orders, seed)
    }
}

fn plain(text: &str) -> Box<dyn AnyScenario> {
    scenario::load(patterns::ALL, "plain", &format!("title = \"Plain\"\n{text}")).unwrap()
}

const ECHO: &str = "pattern = \"echo\"\nduration = \"1s\"";

#[test]
fn outcomes_are_heard_in_order_whatever_the_number_of_threads() {
    let scenario = plain(ECHO);
    let heard = |jobs: usize| {
        let sweep = Sweep { scenario: &*scenario, mix: Mix::default(), orders: Orders::default(), jobs };
        let mut outcomes: Vec<Outcome> = Vec::new();
        let all = sweep.run(7..307, &|| false, &mut |outcome| {
            outcomes.push(outcome);
            ControlFlow::Continue(())
        });
        assert!(all);
        outcomes
    };
    let alone = heard(1);
    assert!(alone.iter().map(|outcome| outcome.seed).eq(7..307));
    assert!(alone == heard(2) && alone == heard(5));
}

#[test]
fn whoever_listens_can_stop_it() {
    let scenario = plain(ECHO);
    let sweep = Sweep { scenario: &*scenario, mix: Mix::default(), orders: Orders::default(), jobs: 2 };
    let mut heard = 0;
    let all = sweep.run(0..u64::MAX, &|| false, &mut |_| {
        heard += 1;
        if heard < 150 { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
    });
    assert_eq!((all, heard), (false, 150));
    let all = sweep.run(0..u64::MAX, &|| true, &mut |_| panic!("nobody wants to hear"));
    assert!(!all);
}

#[test]
fn a_fault_of_ours_is_an_outcome_of_its_seed_and_the_sweep_goes_on() {
    let cursed = Cursed { inner: plain(ECHO), seed: 70 };
    let sweep = Sweep { scenario: &cursed, mix: Mix::only(Class::Calm), orders: Orders::default(), jobs: 3 };
    let (mut heard, mut tally) = (Vec::new(), Tally::default());
    let all = sweep.run(0..500, &|| false, &mut |outcome| {
        heard.push(outcome.seed);
        tally.add(&outcome);
        ControlFlow::Continue(())
    });
    assert!(all && heard.into_iter().eq(0..500));
    let fault = tally.our_fault().unwrap();
    assert_eq!((fault.seed, fault.class, fault.said.as_str()), (70, Class::Calm, "seed 70 is cursed"));
    assert_eq!(tally.verdicts().our_faults, 1);
}

/// A report names the faults that a sweep could have had and did not, and those that no sweep has.
#[test]
fn it_is_known_which_faults_are_drawn() {
    let mut drawn = BTreeSet::new();
    for pattern in ["raft", "bft"] {
        let scenario = plain(&format!("pattern = '{pattern}'\nduration = '10s'"));
        let plans = Class::ALL.into_iter().flat_map(|class| (0..40).map(move |seed| (class, seed)));
        drawn.extend(plans.flat_map(|(class, seed)| scenario.draw(class, Orders::default(), seed).faults()));
    }
    // Only some patterns get these, so other sweeps must not say that they missed them.
    assert!(drawn.remove("partition_by_phase") && drawn.remove("clock_step"));
    let nothing = Tally::default();
    let could: BTreeSet<_> = nothing.never_injected().filter(|kind| !kind.starts_with("messages")).collect();
    assert_eq!(drawn, could);
    assert!(nothing.never_drawn().all(|kind| !drawn.contains(kind)));
}

/// What the file ignores is not counted, bounds are not, and what it demonstrates is.
#[test]
fn only_properties_that_are_not_ignored_count() {
    let failed = |expect: &str| {
        let scenario = plain(&format!(
            "pattern = \"echo\"\nduration = \"3s\"\n[config]\ndelivery = \"at-least-once\"\n[network]\nloss = \"20%\"\n[expect]\n{expect}"
        ));
        let mut tally = Tally::default();
        for seed in 0..5 {
            tally.add(&Outcome::of(&*scenario, Class::Written, Orders::default(), seed));
        }
        tally.verdicts().failed
    };
    let twice = "[\"no-request-is-executed-twice\"]";
    assert_eq!(failed(""), 5);
    assert_eq!(failed(&format!("violates = {twice}")), 5);
    assert_eq!(failed(&format!("ignores = {twice}\noperations_ok = \"<= 1\"")), 0);
}
