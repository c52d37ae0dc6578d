//! `[workload]` of a scenario: what clients ask for.

use super::calls::CallSettings;
use faultlab_core::engine::Rate;
use faultlab_scenario::{MAX_CLIENTS, Pace};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

faultlab_kit::settings! {
    /// `[workload]` of a graph of services.
    pub struct Load in "workload" {
        /// How many clients there are. Each chooses instances by itself.
        clients: u32 = 1, from 1, to MAX_CLIENTS, sweep [1, 2, 5];
        /// When they ask: { rate = "100/s" } for all clients together, or { think = "20ms..80ms" } after each answer.
        pace: Pace = Pace { think: None, rate: Some(Rate::per_second(100)), arrivals: None };
        /// The services or endpoints that they ask, with weights, as in { "shop" = 9, "shop/pay" = 1 }. If left out, the services that no
        /// other service calls.
        #[serde(skip_serializing_if = "BTreeMap::is_empty")]
        ask: BTreeMap<String, u32> = BTreeMap::new();
        /// How many different keys there are, for caches and for the balancer "ring-hash".
        keys: u32 = 1_000, from 1;
        /// How often each key is asked for: all "equal", or the n-th 1/n as often as the first ("zipf").
        popularity: Popularity = Popularity::Equal;
        /// How clients call, where it differs from `[config.calls]`.
        call: CallSettings = CallSettings::default();
    }
}

/// How often each key is asked for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Popularity {
    /// All alike.
    Equal,
    /// The n-th 1/n as often as the first.
    Zipf,
}
