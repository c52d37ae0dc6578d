//! Worlds that a test drives: it waits for a moment, and then acts.

use super::*;
use crate::actor::OpId;
use crate::engine::random::Stream;
use crate::engine::trace::Outcome;
use crate::sim::workload::{Load, Pace, Workload};

#[test]
fn a_test_injects_a_fault_when_it_has_seen_what_it_waits_for() {
    let mut world = World::new(setup(500));
    assert!(world.run_until(|world| heard(world).len() == 3));
    world.crash(WRITER);
    assert!(!world.is_up(WRITER));
    world.run_for(millis(100));
    assert_eq!(heard(&world), [1, 2, 3]);
    world.restart(WRITER);
    world.pause(LISTENER);
    world.run_for(millis(100));
    assert!(world.is_up(WRITER) && world.is_paused(LISTENER));
    assert_eq!(heard(&world), [1, 2, 3]);
    world.unpause(LISTENER);
    assert!(world.run_until(|world| heard(world).len() > 10));
    assert!(!world.run_until(|world| heard(world).is_empty()), "that never happens");

    let mut timetable = setup(500);
    timetable.faults = world.faults().to_vec();
    let mut again = World::new(timetable);
    while again.step().is_some() {}
    assert_eq!(heard(&again), heard(&world), "the same faults, now from a timetable");
}

#[test]
fn a_test_holds_messages_and_lets_them_go_in_their_order() {
    let mut world = World::new(setup(500));
    let held = world.hold(WRITER, LISTENER);
    world.run_for(millis(100));
    assert!(heard(&world).is_empty());
    world.clear(held);
    world.run_for(millis(1));
    assert_eq!(heard(&world), [1, 2, 3, 4, 5, 6, 7, 8, 9]);
    world.partition(&[&[WRITER], &[LISTENER]]);
    world.run_for(millis(100));
    assert_eq!(heard(&world).len(), 10, "one message had left before");
    world.heal();
    world.run_for(millis(100));
    assert!(heard(&world).len() > 15);
}

#[test]
fn a_second_world_repeats_what_a_test_did_in_the_first() {
    let mut first = World::new(setup(500));
    assert!(first.run_until(|world| heard(world).len() == 3));
    first.crash(WRITER);
    first.run_for(millis(100));
    first.restart(WRITER);
    let held = first.hold(WRITER, LISTENER);
    first.run_for(millis(50));
    first.clear(held);
    first.object("that was all".into());
    while first.step().is_some() {}

    let mut second = World::new(setup(500));
    second.repeat(&first);
    assert!(second.run_until(|world| world.objection() == Some("that was all")));
    while second.step().is_some() {}
    assert_eq!(second.digest(), first.digest());
    assert_eq!(heard(&second), heard(&first));
}

/// Answers at once.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Client;

impl Actor<Saved> for Client {
    fn on_message(&mut self, _: NodeId, _: Saved, _: &mut Context<Saved>) {}

    fn on_op(&mut self, id: OpId, (): (), ctx: &mut Context<Saved>) {
        ctx.reply(id, ());
    }
}

pub(super) struct Always;

impl Workload<Saved> for Always {
    fn next(&mut self, _: usize, _: u64, _: &mut Stream) -> Option<()> {
        Some(())
    }

    fn outcome(&self, (): &()) -> Outcome {
        Outcome::Ok
    }
}

#[test]
fn an_operation_of_the_test_stands_beside_those_of_the_workload() {
    let asked = |requests: u32| {
        let mut setup = setup(500);
        let client = setup.cluster.client("c1", Client);
        let pace = Pace::Closed { think: SpanRange::exactly(millis(10)) };
        setup.load = Some(Load { workload: Box::new(Always), pace, from: Time::ZERO, until: Time::MAX });
        let mut world = World::new(setup);
        world.run_for(millis(105));
        for _ in 0..requests {
            assert!(world.request(client, ()).is_some());
        }
        while world.step().is_some() {}
        world.stats().invoked
    };
    assert_eq!(asked(3), asked(0) + 3);
}
