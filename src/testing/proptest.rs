//! Strategies for [proptest](https://docs.rs/proptest): faults, what clients ask, and settings, as parts of a scenario.
//!
//! [`Test::check`] draws whole plans, and shrinks them better than a strategy can. This module is for those who have tests
//! with proptest already, or want a part of a plan to be drawn by rules of their own. Behind the feature `proptest`.
//!
//! ```
//! use faultlab::against::echo::Echo;
//! use faultlab::testing::Test;
//! use faultlab::testing::proptest::{faults, settings};
//! use proptest::prelude::*;
//!
//! fn test() -> Test {
//!     Test::of(&Echo).scenario("duration = '1s'")
//! }
//!
//! // In a test: proptest! { #[test] fn every_request_takes_effect_once(faults in .., settings in ..) { .. } }
//! proptest!(ProptestConfig::with_cases(16), |(faults in faults(&test(), 4), settings in settings(&test()))| {
//!     test().with(&faults).with(&settings).once()?;
//! });
//! ```
//!
//! **How they shrink.** Faults and operations become fewer, earlier and simpler; settings go back to what the test's scenario
//! has. All randomness of a run is addressed by its seed, so what a cut leaves behaves as before. A failure shows the scenario that
//! is left: kept as a file, [`Test::scenario`] takes it as it is.
//!
//! **What makes no sense is left out**: a fault that targets a node which another one has taken down, or a setting that
//! contradicts those before it.

use ::proptest::collection::vec;
use ::proptest::prelude::{Strategy, any};
use ::proptest::sample::subsequence;
use faultlab_core::engine::Span;
use faultlab_scenario::{AnyScenario, Class, Orders};
use faultlab_search::testing::Test;
use faultlab_search::testing::part::{FAULT, OPERATION, scenario_of};
use toml::{Table, Value};

pub use faultlab_search::testing::part::Part;

/// The key of a fault in a file, and what stands there if it targets this server.
type Fault = fn(&str) -> (&'static str, Value);

/// What can go wrong, the simplest first: that is the order in which proptest tries them.
const FAULTS: [Fault; 7] = [
    |node| ("crash", node.into()),
    |node| ("pause", node.into()),
    |node| ("partition", Value::Array(vec![node.into(), "rest".into()])),
    |node| ("one_way", ends(node, "*")),
    |node| ("one_way", ends("*", node)),
    |node| ("stall", node.into()),
    |node| ("clog", ends(node, "*")),
];

fn ends(from: &str, to: &str) -> Value {
    Value::Table(table([("from", from.into()), ("to", to.into())]))
}

fn table<const N: usize>(fields: [(&str, Value); N]) -> Table {
    fields.into_iter().map(|(key, value)| (key.to_owned(), value)).collect()
}

/// The longest fault.
const LONGEST: u64 = 1_000;

/// Up to `most` faults of the test's servers, each over after a second at most: crashes, pauses, stalled disks, and links that
/// are cut or clogged.
///
/// # Panics
/// If the test's scenario has mistakes.
pub fn faults(test: &Test, most: usize) -> impl Strategy<Value = Part> + use<> {
    let scenario = scenario_of(test);
    let servers = names(&*scenario, false);
    let fault = (0..FAULTS.len(), 0..servers.len(), moment(&*scenario), 1..=LONGEST);
    vec(fault, 0..=most).prop_map(move |drawn| {
        let faults = drawn.into_iter().map(|(kind, server, at, lasts)| {
            let (key, whom) = FAULTS[kind](&servers[server]);
            let fault = table([("at", millis(at)), ("for", millis(lasts)), (key, whom)]);
            table([(FAULT, Value::Array(vec![Value::Table(fault)]))])
        });
        faults.collect()
    })
}

/// From 1 to `most` operations in place of what the pattern's workload asks: `asked` draws what, and its `Debug` must be what
/// [`Pattern::read_op`](faultlab_scenario::Pattern::read_op) reads.
///
/// # Panics
/// If the test's scenario has mistakes.
pub fn operations<S: Strategy>(test: &Test, asked: S, most: usize) -> impl Strategy<Value = Part> + use<S> {
    let scenario = scenario_of(test);
    let clients = names(&*scenario, true);
    let operation = (moment(&*scenario), 0..clients.len(), asked);
    vec(operation, 1..=most.max(1)).prop_map(move |drawn| {
        let list = drawn.into_iter().map(|(at, client, asked)| {
            let (client, asked) = (clients[client].as_str().into(), format!("{asked:?}").into());
            Value::Table(table([("at", millis(at)), ("client", client), ("ask", asked)]))
        });
        Part::from_iter([table([(OPERATION, Value::Array(list.collect()))])])
    })
}

/// A seed, and with it settings of the pattern, its workload, the network and the disks, as `faultlab sweep` draws them for a
/// swarm; what the test's scenario says stays as it is.
///
/// # Panics
/// If the test's scenario has mistakes.
pub fn settings(test: &Test) -> impl Strategy<Value = Part> + use<> {
    let scenario = scenario_of(test);
    let usual = scenario.document().0;
    // A smaller seed is no simpler one.
    let seeds = any::<u32>().no_shrink();
    seeds.prop_flat_map(move |seed| {
        let drawn = scenario.draw(Class::Swarm, Orders::default(), seed.into()).document().0;
        let drawn = settings_beyond(&usual, &drawn);
        subsequence(drawn.clone(), 0..=drawn.len()).prop_map(move |kept| {
            let seed = table([("seed", Value::Integer(seed.into()))]);
            [seed].into_iter().chain(kept).collect()
        })
    })
}

/// The sections that hold settings.
const SECTIONS: [&str; 6] = ["config", "workload", "network", "disk", "nodes", "clock"];

/// Every setting that differs, by itself.
fn settings_beyond(usual: &Table, drawn: &Table) -> Vec<Table> {
    let mut settings = Vec::new();
    for (section, value) in
        drawn.iter().filter(|(name, value)| SECTIONS.contains(&name.as_str()) && usual.get(*name) != Some(value))
    {
        let Value::Table(keys) = value else {
            settings.push(table([(section, value.clone())]));
            continue;
        };
        let differs =
            |(key, value): &(&String, &Value)| usual.get(section).and_then(|usual| usual.get(key)) != Some(value);
        settings.extend(
            keys.iter()
                .filter(differs)
                .map(|(key, value)| table([(section, Value::Table(table([(key, value.clone())])))])),
        );
    }
    settings
}

/// The names of its clients, or of its servers.
fn names(scenario: &dyn AnyScenario, clients: bool) -> Vec<String> {
    scenario.nodes().into_iter().filter(|(_, client)| *client == clients).map(|(name, _)| name).collect()
}

/// A moment of the run, in milliseconds.
fn moment(scenario: &dyn AnyScenario) -> std::ops::Range<u64> {
    0..(scenario.duration().as_nanos() / 1_000_000).max(1)
}

fn millis(count: u64) -> Value {
    Span::from_millis(count).to_string().into()
}
