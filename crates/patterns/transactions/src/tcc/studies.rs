//! What follows from a formula about late tries, measured on this implementation.

use super::HANGING_TRIES;
use super::bugs::Bug;
use super::config::{Config, Load};
use super::message::Msg;
use super::pattern::Tcc;
use crate::business::Business;
use faultlab_core::engine::distribution::Distribution;
use faultlab_core::engine::{NodeId, Span, SpanRange, Time};
use faultlab_core::sim::workload::{Asking, Load as Asked};
use faultlab_core::sim::{Setup, World};
use faultlab_scenario::Pattern;
use faultlab_scenario::study::{By, Case, Measurement, Published, Statistic, Study};

pub(super) const ALL: &[Study] = &[BARRIER];

/// How often a try comes after its cancel, and what it leaves.
const BARRIER: Study = Study {
    name: "tcc-barrier",
    about: "How often a try arrives after its cancel, and how often it leaves a reservation that is never released",
    source: "dtm's branch barrier (dtmcli/barrier.go). A try is under way for a time that is uniform from 0 to T, everything else takes no time, \
             and the application cancels after t: a share 1 - t / T of the tries is late. The barrier turns all of them away; a cancel that \
             leaves no row lets all of them in",
    assumes: "Disks and all other messages take no time. A separate test checks the rules over all orders of up to eight calls",
    measures: Measurement::Happens,
    trials: 5_000,
    cases,
    figures: &[],
    law: None,
    trial,
};

/// How long a try is under way at most.
const LONGEST: Span = Span::from_secs(8);

#[derive(Clone, Copy, PartialEq, Eq)]
enum Looked {
    /// A try that was turned away.
    Late,
    /// A reservation that is left in the end.
    Left,
    /// The same, with a cancel that leaves no row.
    LeftWithoutRow,
}

/// What is looked for, and the application's patience in eighths of [`LONGEST`].
const CASES: [(Looked, u64); 7] = [
    (Looked::Late, 2),
    (Looked::Late, 4),
    (Looked::Late, 6),
    (Looked::Left, 2),
    (Looked::Left, 6),
    (Looked::LeftWithoutRow, 2),
    (Looked::LeftWithoutRow, 6),
];

fn cases() -> Vec<Case> {
    let case = |(looked, eighths): &(Looked, u64)| {
        let what = match looked {
            Looked::Late => "a try is late and turned away",
            Looked::Left => "a reservation is left, with the barrier",
            Looked::LeftWithoutRow => "a reservation is left, without the row of an empty cancel",
        };
        let share = if *looked == Looked::Left { 0.0 } else { 1.0 - *eighths as f64 / 8.0 };
        let published = Published { statistic: Statistic::Share, value: share, within: 0.0, by: By::Formula };
        Case { name: format!("{what}, t = {:.2} T", *eighths as f64 / 8.0), published: vec![published], remark: "" }
    };
    CASES.iter().map(case).collect()
}

fn trial(case: usize, seed: u64) -> Option<Span> {
    let (looked, eighths) = CASES[case];
    let config = Config {
        business: Business { banks: 2, accounts: 1, ..Business::default() },
        request_timeout: Span::from_nanos(LONGEST.as_nanos() / 8 * eighths),
        bug: (looked == Looked::LeftWithoutRow).then_some(Bug::HangingTry),
        ..Config::default()
    };
    let mut world = World::new(setup(&config, seed));
    while world.step().is_some() {}
    let late = world.stats().note(HANGING_TRIES.name) > 0;
    let left = world.node(NodeId(0)).disk().books.ledger.holds().count() > 0;
    Some(Span::from_nanos(u64::from(if looked == Looked::Late { late } else { left })))
}

/// One transfer, whose try at the payer's bank takes its time.
fn setup(config: &Config, seed: u64) -> Setup<Msg> {
    let load = Load { clients: 1, ..Load::default() };
    let client = NodeId(config.business.parties() + 1);
    let mut setup = Setup::new(Tcc::cluster(config, &load), seed, Span::from_secs(30));
    setup.network.latency = Distribution::Constant(Span::ZERO);
    setup.sync = Distribution::Constant(Span::ZERO);
    let mut slow = setup.network.clone();
    slow.latency = Distribution::Uniform(SpanRange::new(Span::ZERO, LONGEST));
    setup.links.push((client, NodeId(0), slow));
    let (workload, pace) = <Tcc as Pattern>::load(config, &load);
    setup.load = Some(Asked { workload, pace, from: Time::ZERO, until: Time::MAX });
    let op = Tcc::read_op("transfer 30 a1 -> a2").expect("it is a deal");
    setup.operations.push(Asking { at: Time::ZERO + Span::from_secs(1), client, op });
    setup
}
