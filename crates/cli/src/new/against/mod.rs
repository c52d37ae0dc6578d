//! `faultlab new --against`: a crate with a property test of one of the built-in patterns.
//!
//! The other Rust files of this folder are those tests. They are no modules of the command; `tests/against` at the root runs them.

use crate::Context;
use crate::output::Failure;
use faultlab_scenario::help_for;

macro_rules! tests {
    ($($pattern:literal),*) => { &[$(($pattern, include_str!(concat!($pattern, ".rs")))),*] };
}

/// The test of each pattern.
const TESTS: &[(&str, &str)] = tests![
    "bft",
    "cache",
    "chain",
    "configuration",
    "crdt",
    "echo",
    "failover",
    "federated",
    "gossip",
    "ids",
    "lock",
    "log",
    "operator",
    "outbox",
    "paxos",
    "quantum",
    "queue",
    "quorum",
    "raft",
    "redlock",
    "registry",
    "saga",
    "services",
    "shards",
    "spiking",
    "tcc",
    "trust",
    "twin",
    "two_phase_commit"
];

/// What a crate against one pattern has.
pub(super) struct Template {
    pattern: &'static str,
    test: &'static str,
    /// The feature of the pattern's group.
    pub(super) feature: &'static str,
}

impl Template {
    pub(super) fn of(cx: &Context, name: &str) -> Result<Self, Failure> {
        if name == "process" {
            let help = "write --application --language rust in its place, which tests the binaries of a crate";
            return Err(Failure::input("the pattern `process` runs your programs, and has none to test", help));
        }
        let test = TESTS.iter().find(|(pattern, _)| *pattern == name);
        let group = cx.groups.iter().find(|group| group.patterns.iter().any(|it| it.name() == name));
        let Some((&(pattern, test), group)) = test.zip(group) else {
            let help = help_for("patterns", name, TESTS.iter().map(|(pattern, _)| *pattern));
            return Err(Failure::input(format!("there is no pattern `{name}`"), help));
        };
        Ok(Self { pattern, test, feature: group.name })
    }

    /// The paths and texts of the crate.
    pub(super) fn files(&self) -> Vec<(&'static str, String)> {
        let Self { pattern, test, .. } = self;
        let head = format!(
            "//! Property tests of `{pattern}`.\n\
             //!\n\
             //! `faultlab explain {pattern}` lists its settings and its planted bugs. `cargo doc --open -p faultlab --no-deps` shows\n\
             //! what a test can read from the `world`, under `against::{pattern}::View`.\n"
        );
        vec![
            ("Cargo.toml", include_str!("Cargo.toml.txt").into()),
            (".gitignore", "/target\n".into()),
            ("tests/properties.rs", format!("{head}\n{test}")),
        ]
    }
}
