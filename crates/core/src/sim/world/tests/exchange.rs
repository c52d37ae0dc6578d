//! The record of the last step.

use super::{LISTENER, Saved, Tick, WRITER, at, crash, setup};
use crate::actor::{FirstChoice, Input};
use crate::engine::{NodeId, Time};
use crate::sim::steered::Stimulus;
use crate::sim::{Setup, World};

fn recording(mut setup: Setup<Saved>) -> World<Saved> {
    setup.cluster.keep_last_exchange();
    World::new(setup)
}

/// The node of the last step, its input, and how many effects it had.
fn last(world: &World<Saved>) -> Option<(NodeId, Input<Saved>, usize)> {
    world.last_exchange().map(|(node, exchange)| (node, exchange.input.clone(), exchange.effects.len()))
}

#[test]
fn each_handler_is_shown_once_and_without_its_writes() {
    let mut setup = setup(19);
    crash(&mut setup, 15, 0);
    let mut world = recording(setup);
    let steps: Vec<_> = std::iter::from_fn(|| world.step().map(|_| last(&world))).collect();
    let (sync, crash) = (None, None);
    let expected = [
        Some((WRITER, Input::Start, 1)),
        Some((LISTENER, Input::Start, 0)),
        Some((WRITER, Input::Timer(Tick), 2)),
        sync,
        Some((LISTENER, Input::Message { from: WRITER, message: Saved(1) }, 0)),
        crash,
    ];
    assert_eq!(steps, expected);
}

#[test]
fn the_record_is_kept_on_request_and_changes_no_run() {
    let mut plain = World::new(setup(50));
    let mut recorded = recording(setup(50));
    while plain.step().or(recorded.step()).is_some() {
        assert_eq!(last(&plain), None);
        assert_eq!(plain.digest(), recorded.digest());
    }
}

#[test]
fn the_model_checker_shows_the_exchange_of_the_event_that_it_presents() {
    let mut world = recording(setup(50));
    world.take_control(0);
    world.steer(Time::ZERO, WRITER, Stimulus::Start, &mut FirstChoice);
    let started = world.snapshot(WRITER);
    world.conclude(WRITER);
    assert_eq!(last(&world), None);
    world.steer(at(10), WRITER, Stimulus::Timer(0), &mut FirstChoice);
    assert_eq!(last(&world), Some((WRITER, Input::Timer(Tick), 2)));
    world.present(Time::ZERO, Some(&started));
    assert_eq!(last(&world), Some((WRITER, Input::Start, 1)));
    world.present(Time::ZERO, None);
    assert_eq!(last(&world), None);
}
