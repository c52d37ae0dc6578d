//! Sagas and the outbox: what one node does, and what one saga costs.

use faultlab_core::actor::{Durable, Effect, FirstChoice, Input, Node};
use faultlab_core::engine::distribution::Distribution;
use faultlab_core::engine::{LocalTime, NodeId, Share, Span, Time};
use faultlab_core::sim::workload::{Asking, Load as Asked};
use faultlab_core::sim::{Setup, Stats, World};
use faultlab_scenario::Pattern;
use faultlab_search::testing::conversations::Conversations;
use faultlab_transactions::barrier::Phase;
use faultlab_transactions::business::{Business, Deal, DealId, Party};
use faultlab_transactions::outbox::known::Known;
use faultlab_transactions::saga::disk::{Disk, Write};
use faultlab_transactions::saga::message::Msg;
use faultlab_transactions::saga::participant::Participant;
use faultlab_transactions::saga::slip::Slip;
use faultlab_transactions::saga::{Config, Coordination, Isolation, Load, Saga};
use std::collections::BTreeSet;

fn handle(node: &mut Node<Msg>, input: Input<Msg>) -> Vec<Effect<Msg>> {
    let mut effects = Vec::new();
    node.handle(LocalTime::default(), input, &mut FirstChoice, &mut effects);
    effects
}

#[test]
fn whatever_a_crash_keeps_of_a_step_the_saga_is_passed_on() {
    let config = Config { coordination: Coordination::Choreographed, ..Config::default() };
    let deal: Deal = "transfer 5 a1 -> a2".parse().unwrap();
    let slip = Slip::of(&deal, &config.business, config.order, false);
    let (first, last) = (slip.node(0), slip.node(1));
    let pass = || {
        let (deal, slip) = (DealId::default(), slip.clone());
        Input::Message { from: first, message: Msg::Pass { deal, phase: Phase::Forward, place: 1, slip } }
    };
    let participant = || Node::new(last, Participant::new(Party(last.0), &config));
    let mut node = participant();
    let effects = [Input::Start, pass()].into_iter().flat_map(|input| handle(&mut node, input));
    let write = |effect| if let Effect::Write { write, .. } = effect { Some(write) } else { None };
    let writes: Vec<Write> = effects.filter_map(write).collect();
    assert!(writes.len() > 3, "{writes:?}");
    for kept in 0..writes.len() {
        let (mut disk, mut node) = (Disk::default(), participant());
        writes[..kept].iter().for_each(|write| disk.apply(write));
        node.begin_with(disk);
        handle(&mut node, Input::Start);
        let back = |effect: &Effect<Msg>| matches!(effect, Effect::Send { to, message: Msg::Pass { phase: Phase::Onward, .. } } if *to == first);
        assert!(handle(&mut node, pass()).iter().any(back), "only {:?} was kept", &writes[..kept]);
    }
}

/// One saga of five steps, each of which fails with a chance of 20 %, from its beginning to its end.
fn run(seed: u64, compensate_failed: bool) -> Stats {
    let config = Config {
        business: Business { banks: 5, accounts: 1, ..Business::default() },
        refuse: Share::from_ppm(200_000),
        isolation: Isolation::None,
        compensate_failed,
        ..Config::default()
    };
    let load = Load { clients: 1, ..Load::default() };
    let mut setup = Setup::new(Saga::cluster(&config, &load), seed, Span::from_secs(2));
    setup.network.latency = Distribution::Constant(Span::from_millis(1));
    setup.sync = Distribution::Constant(Span::ZERO);
    let (workload, pace) = <Saga as Pattern>::load(&config, &load);
    setup.load = Some(Asked { workload, pace, from: Time::ZERO, until: Time::MAX });
    let (client, op) = (NodeId(config.business.parties() + 1), "transfer 1 a1 -> a2 a3 a4 a5".parse().unwrap());
    setup.operations.push(Asking { at: Time::ZERO + Span::from_secs(1), client, op });
    let mut world = World::new(setup);
    while world.step().is_some() {}
    world.stats().clone()
}

/// itimofeev/go-saga's own test: of two steps the second fails, and both are compensated.
#[test]
fn the_compensations_of_both_policies_differ_by_the_step_that_failed() {
    let mut all = 0;
    for seed in 0..50 {
        let (only_earlier, with_failed) = (run(seed, false), run(seed, true));
        let (tried, failed) = (only_earlier.note("steps_tried"), only_earlier.note("steps_failed"));
        assert_eq!(tried, with_failed.note("steps_tried"), "seed {seed}");
        assert_eq!(only_earlier.note("compensations") + failed, with_failed.note("compensations"), "seed {seed}");
        assert_eq!(only_earlier.note("compensations"), failed * (tried - 1), "seed {seed}");
        all += failed;
    }
    assert!(all > 20, "{all} of 50 sagas failed");
}

#[test]
fn it_is_a_set_of_numbers_fresh_ones_included() {
    let (mut known, mut tree) = (Known::default(), BTreeSet::new());
    let ids = [(1, 0), (1, 127), (1, 128), (2, 0), (1, 0), (1, 65_535), (1, 128), (2, 1)];
    for id in ids.map(|(deal, place)| (DealId(deal), place)) {
        assert_eq!(known.contains(id), tree.contains(&id), "{id:?}");
        assert_eq!(known.insert(id), tree.insert(id), "{id:?}");
        assert_eq!((known.contains(id), known.len()), (true, tree.len()), "{id:?}");
    }
}

#[test]
fn nodes_answer_as_recorded() {
    Conversations::of(&Saga, "src/saga/conversations").check();
}
