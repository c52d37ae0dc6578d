//! What follows from a formula about events that are lost or repeated, measured on this implementation.

use super::PUBLISHED_TWICE;
use super::config::{Config, Load, Publishing};
use super::message::Msg;
use super::pattern::Outbox;
use crate::business::Business;
use faultlab_core::engine::distribution::Distribution;
use faultlab_core::engine::random::{Domain, Stream};
use faultlab_core::engine::{NodeId, Span, SpanRange, Time};
use faultlab_core::sim::fault::{Action, Fault, Targets};
use faultlab_core::sim::workload::{Asking, Load as Asked};
use faultlab_core::sim::{Setup, World};
use faultlab_scenario::Pattern;
use faultlab_scenario::study::{By, Case, Measurement, Published, Statistic, Study};

pub(super) const ALL: &[Study] = &[CRASHES];

/// What one crash at a random moment does.
const CRASHES: Study = Study {
    name: "outbox-crashes",
    about: "Effect of a crash of the producer at a random moment of the 100 ms in which a transfer is committed and published",
    source: "An outbox loses no event and publishes none without its change, and repeats an event for each crash between publishing and \
             marking: a message to the broker, its sync, a message back and the producer's sync, 10 ms each. A dual write loses an event for each \
             crash between commit and publication (20 ms); the other way round it publishes an event without its change for each crash between \
             publication and the end of the commit's sync (10 ms)",
    assumes: "Messages and syncs take 10 ms each; the application does not repeat its request",
    measures: Measurement::Happens,
    trials: 5_000,
    cases,
    figures: &[],
    law: None,
    trial,
};

#[derive(Clone, Copy, PartialEq, Eq)]
enum Looked {
    /// The payer's bank has committed, and the receiver's never hears of it.
    Lost,
    /// The receiver's bank hears of what the payer's has not committed.
    Phantom,
    /// The broker gets the event twice.
    Twice,
}

const CASES: [(Publishing, Looked, f64); 7] = [
    (Publishing::Outbox, Looked::Lost, 0.0),
    (Publishing::Outbox, Looked::Phantom, 0.0),
    (Publishing::Outbox, Looked::Twice, 0.4),
    (Publishing::CommitThenPublish, Looked::Lost, 0.2),
    (Publishing::CommitThenPublish, Looked::Phantom, 0.0),
    (Publishing::PublishThenCommit, Looked::Lost, 0.0),
    (Publishing::PublishThenCommit, Looked::Phantom, 0.1),
];

fn cases() -> Vec<Case> {
    let case = |(publishing, looked, share): &(Publishing, Looked, f64)| {
        let how = match publishing {
            Publishing::Outbox => "outbox",
            Publishing::CommitThenPublish => "commit, then publish",
            Publishing::PublishThenCommit => "publish, then commit",
        };
        let what = match looked {
            Looked::Lost => "an event is lost",
            Looked::Phantom => "an event without its change",
            Looked::Twice => "an event is published twice",
        };
        let published = Published { statistic: Statistic::Share, value: *share, within: 0.0, by: By::Formula };
        Case { name: format!("{how}: {what}"), published: vec![published], remark: "" }
    };
    CASES.iter().map(case).collect()
}

fn trial(case: usize, seed: u64) -> Option<Span> {
    let (publishing, looked, _) = CASES[case];
    let config = Config {
        business: Business { banks: 2, accounts: 1, ..Business::default() },
        publishing,
        publish_delay: Span::from_millis(20),
        give_up: Span::from_millis(30),
        ..Config::default()
    };
    let mut world = World::new(setup(&config, seed));
    while world.step().is_some() {}
    let committed = !world.node(NodeId(0)).disk().bank.answered.is_empty();
    let told = !world.node(NodeId(1)).disk().bank.inbox.is_empty();
    let happened = match looked {
        Looked::Lost => committed && !told,
        Looked::Phantom => told && !committed,
        Looked::Twice => world.stats().note(PUBLISHED_TWICE.name) > 0,
    };
    Some(Span::from_nanos(u64::from(happened)))
}

/// One transfer, and a crash of the payer's bank around it.
fn setup(config: &Config, seed: u64) -> Setup<Msg> {
    let millis = Span::from_millis;
    let load = Load { clients: 1, ..Load::default() };
    let client = NodeId(config.business.parties() + 1);
    let mut setup = Setup::new(Outbox::cluster(config, &load), seed, Span::from_secs(5));
    setup.network.latency = Distribution::Constant(millis(10));
    setup.sync = Distribution::Constant(millis(10));
    let (workload, pace) = <Outbox as Pattern>::load(config, &load);
    setup.load = Some(Asked { workload, pace, from: Time::ZERO, until: Time::MAX });
    let op = Outbox::read_op("transfer 30 a1 -> a2").expect("it is a deal");
    setup.operations.push(Asking { at: Time::ZERO + Span::from_secs(1), client, op });
    let moment = Stream::new(seed, Domain::Fault, u64::MAX).span(SpanRange::new(millis(1_000), millis(1_100)));
    let action = Action::Crash(Targets::Named(vec!["bank1".into()]));
    setup.faults.push(Fault { at: Time::ZERO + moment, lasts: Some(Span::from_secs(1)), action });
    setup
}
