//! The plans of a sweep: another order of messages, another disk, and a few long faults.
//!
//! The plans of other patterns crash servers and duplicate messages, which a program for Maelstrom need not survive. They also have
//! dozens of faults, and shrinking those away would start the programs thousands of times.

use super::Scenario;
use super::file::{self, File};
use faultlab_core::engine::random::{Domain, Stream};
use faultlab_core::engine::{Span, SpanRange};
use faultlab_scenario::{Class, NemesisKind, Orders};
use toml::{Table, Value, toml};

/// A fault at a random time seldom comes between two writes or two requests. So these kinds bring others that wait for a moment.
const AIMED: [(NemesisKind, NemesisKind); 5] = [
    (NemesisKind::Crash, NemesisKind::CrashUpon),
    (NemesisKind::Crash, NemesisKind::SyncCrash),
    (NemesisKind::Crash, NemesisKind::UnlinkCrash),
    (NemesisKind::Kill, NemesisKind::KillUpon),
    (NemesisKind::Pause, NemesisKind::PauseUpon),
];

pub(super) fn draw(scenario: &Scenario, class: Class, orders: Orders, seed: u64) -> Scenario {
    // A sweep has seeds that no file can say.
    let usual = scenario.inner.draw(Class::Calm, orders, seed & i64::MAX as u64).document();
    let mut plan = scenario.file.clone();
    plan.document = file::with(plan.document, &usual, &["expect"]);
    if let Some(order) = usual.0.get("network").and_then(|network| network.get("order")) {
        file::section(&mut plan.document, "network").insert("order".into(), order.clone());
    }
    let mut former = plan.document.clone();
    plan.former = Some(former.clone());
    vary_machines(&mut plan, &mut Stream::new(seed, Domain::Plan, 1));
    let without_faults = plan.clone();
    if class != Class::Calm && !plan.document.0.contains_key("nemesis") {
        former.0.insert("nemesis".into(), nemesis(&plan, class, false, seed).into());
        plan.former = Some(former);
        plan.document.0.insert("nemesis".into(), nemesis(&plan, class, true, seed).into());
    }
    // A program may tolerate nothing, and a run may be too short for a fault.
    Scenario::new(plan, Some(seed))
        .or_else(|_| Scenario::new(without_faults, Some(seed)))
        .expect("the file was read before")
}

/// Draws what a power failure leaves and whether reads are split, unless the file says so.
fn vary_machines(plan: &mut File, rng: &mut Stream) {
    // `subset` has by far the most outcomes, and only it shows a write that overtakes another.
    let on_crash = rng.one_of(&["lose", "prefix", "torn", "subset", "subset", "subset"]);
    let splits = rng.below(4) == 0;
    if plan.can_lose_power() {
        file::section(&mut plan.document, "disk").entry("on_crash").or_insert(on_crash.into());
    }
    if plan.config.is_application() && plan.config.split_writes.is_none() && splits {
        plan.set("split_writes", "10%".into());
    }
}

/// At most eight faults. Those of a storm overlap most, and those of `zombies` last longest.
///
/// The plans of stored tapes of version 1 had no faults that wait for a moment.
fn nemesis(file: &File, class: Class, has_moments: bool, seed: u64) -> Table {
    let rng = &mut Stream::new(seed, Domain::Plan, 0);
    let mut kinds = file.config.tolerated();
    if file.config.servers() == 1 && file.config.is_application() {
        kinds.iter_mut().filter(|kind| **kind == NemesisKind::Partition).for_each(|kind| *kind = NemesisKind::Isolate);
    }
    kinds.retain(|kind| file.config.servers() > 1 || *kind != NemesisKind::Partition);
    if class == Class::Swarm && !kinds.is_empty() {
        let certain = rng.one_of(&kinds);
        kinds.retain(|kind| *kind == certain || rng.below(2) == 0);
    }
    for (kind, aimed) in AIMED {
        if has_moments && file.config.has_disk() && kinds.contains(&kind) {
            kinds.push(aimed);
        }
    }
    // A test may end long before `until`, so some plans have all their faults early.
    let horizon = if file.config.is_application() { rng.one_of(&[1, 1, 1, 1, 2, 4, 8]) } else { 1 };
    let from = file.faults_from().unwrap_or_default();
    let part = |parts: u64| Span::from_nanos((file.until() - from).as_nanos() / parts);
    let (gap, longest, at_once) = match class {
        Class::Storm => (7, part(3), 3),
        Class::Zombies => (3, part(1), 1),
        _ => (3, part(3), 2),
    };
    let every = SpanRange::new(part(9 * horizon), part(gap * horizon)).to_string();
    let lasts = SpanRange::new(part(40), longest).to_string();
    let kinds = Value::try_from(kinds).expect("kinds are words");
    let mut nemesis = toml! {
        kinds = kinds
        every = every
        for = lasts
        at_once = at_once
        keep_majority = false
    };
    if horizon > 1 {
        nemesis.insert("until".into(), (from + part(horizon) + part(8)).to_string().into());
    }
    nemesis
}
