//! The plans of a sweep: another order of messages, and a few long faults.
//!
//! The plans of other patterns crash servers and duplicate messages, which a program for Maelstrom need not survive. They also have
//! dozens of faults, and shrinking those away would start the programs thousands of times.

use super::Scenario;
use super::file::{self, File};
use faultlab_core::engine::random::{Domain, Stream};
use faultlab_core::engine::{Span, SpanRange};
use faultlab_scenario::{Class, NemesisKind, Orders};
use toml::{Table, Value, toml};

pub(super) fn draw(scenario: &Scenario, class: Class, orders: Orders, seed: u64) -> Scenario {
    // A sweep has seeds that no file can say.
    let usual = scenario.inner.draw(Class::Calm, orders, seed & i64::MAX as u64).document();
    let mut plan = scenario.file.clone();
    plan.document = file::with(plan.document, &usual, &["expect"]);
    if let Some(order) = usual.0.get("network").and_then(|network| network.get("order")) {
        file::section(&mut plan.document, "network").insert("order".into(), order.clone());
    }
    let without_faults = plan.clone();
    if class != Class::Calm {
        let nemesis = nemesis(&plan, class, &mut Stream::new(seed, Domain::Plan, 0));
        plan.document.0.entry("nemesis").or_insert(nemesis.into());
    }
    // A program may tolerate nothing, and a run may be too short for a fault.
    Scenario::new(plan, Some(seed))
        .or_else(|_| Scenario::new(without_faults, Some(seed)))
        .expect("the file was read before")
}

/// At most eight faults. Those of a storm overlap most, and those of `zombies` last longest.
fn nemesis(file: &File, class: Class, rng: &mut Stream) -> Table {
    let mut kinds = file.config.tolerates.clone();
    kinds.retain(|kind| file.config.nodes > 1 || *kind != NemesisKind::Partition);
    if class == Class::Swarm && !kinds.is_empty() {
        let certain = rng.one_of(&kinds);
        kinds.retain(|kind| *kind == certain || rng.below(2) == 0);
    }
    let part = |parts: u64| Span::from_nanos(file.until().as_nanos() / parts);
    let (gap, longest, at_once) = match class {
        Class::Storm => (part(7), part(3), 3),
        Class::Zombies => (part(3), part(1), 1),
        _ => (part(3), part(3), 2),
    };
    let [every, lasts] = [(part(9), gap), (part(40), longest)].map(|(min, max)| SpanRange::new(min, max).to_string());
    let kinds = Value::try_from(kinds).expect("kinds are words");
    toml! {
        kinds = kinds
        every = every
        for = lasts
        at_once = at_once
        keep_majority = false
    }
}
