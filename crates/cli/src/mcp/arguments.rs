//! The arguments of each tool. The comment of a field is the description that an assistant reads.

use schemars::JsonSchema;
use serde::Deserialize;

#[derive(Deserialize, JsonSchema)]
pub(super) struct Scenario {
    /// A name such as raft/leader_isolated, or a path
    pub(super) scenario: Option<String>,
    /// Or the scenario as TOML
    pub(super) text: Option<String>,
    /// One of its variants
    pub(super) variant: Option<String>,
    /// Changes, such as network.loss=1%
    pub(super) set: Option<Vec<String>>,
}

#[derive(Default, Deserialize, JsonSchema)]
pub(super) struct Plan {
    /// Default: the scenario's
    pub(super) seed: Option<u64>,
    /// The seed's class, as a sweep gave it
    pub(super) class: Option<String>,
}

#[derive(Deserialize, JsonSchema)]
pub(super) struct Search {
    /// A whole question or some words, in English or Chinese
    pub(super) query: String,
}

#[derive(Deserialize, JsonSchema)]
pub(super) struct Explain {
    /// Such as raft, kafka, 熔断, faults, scenario (the file format) or services/retry_storm
    pub(super) name: Option<String>,
    /// All settings and properties of a pattern
    pub(super) full: Option<bool>,
    /// Of a long text, from 1
    pub(super) page: Option<u64>,
}

#[derive(Deserialize, JsonSchema)]
pub(super) struct Diagnose {
    /// What is seen, in English or Chinese
    pub(super) symptom: String,
}

#[derive(Deserialize, JsonSchema)]
pub(super) struct Run {
    #[serde(flatten)]
    pub(super) scenario: Scenario,
    #[serde(flatten)]
    pub(super) plan: Plan,
    /// Add the events that led to a violation
    pub(super) card: Option<bool>,
}

#[derive(Deserialize, JsonSchema)]
pub(super) struct Sweep {
    #[serde(flatten)]
    pub(super) scenario: Scenario,
    /// Default 200
    pub(super) seeds: Option<u64>,
    /// The first seed
    pub(super) from: Option<u64>,
    /// Stop at the first failure
    pub(super) fail_fast: Option<bool>,
}

#[derive(Deserialize, JsonSchema)]
pub(super) struct Shrink {
    #[serde(flatten)]
    pub(super) scenario: Scenario,
    #[serde(flatten)]
    pub(super) plan: Plan,
    /// Default: the first that breaks
    pub(super) property: Option<String>,
}

#[derive(Deserialize, JsonSchema)]
pub(super) struct Import {
    /// Paths of files or folders
    pub(super) files: Option<Vec<String>>,
    /// Or the text of one file
    pub(super) text: Option<String>,
    /// Skip the simulations that test the guesses
    pub(super) no_check: Option<bool>,
}

#[derive(Deserialize, JsonSchema)]
pub(super) struct Impact {
    #[serde(flatten)]
    pub(super) scenario: Scenario,
    /// Length of each fault, default 10s
    #[serde(rename = "for")]
    pub(super) lasts: Option<String>,
    /// For how many failures, default 3
    pub(super) cures: Option<u64>,
}

#[derive(Deserialize, JsonSchema)]
pub(super) struct Capacity {
    #[serde(flatten)]
    pub(super) scenario: Scenario,
    /// A setting to search in place of the rate, such as shop.instances
    pub(super) vary: Option<String>,
    /// Such as 2000/s
    pub(super) rate: Option<String>,
    /// zone, machine or an instance
    pub(super) lose: Option<String>,
    /// Default 3
    pub(super) seeds: Option<u64>,
}

#[derive(Deserialize, JsonSchema)]
pub(super) struct Judge {
    /// Path of a history, or of a run's folder
    pub(super) file: Option<String>,
    /// Or the history itself
    pub(super) text: Option<String>,
    /// Such as cas-register or list-append
    pub(super) model: Option<String>,
    /// Default linearizable
    pub(super) consistency: Option<String>,
    /// Default strict-serializable
    pub(super) isolation: Option<String>,
    /// The first value
    pub(super) initial: Option<String>,
}
