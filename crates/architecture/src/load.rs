//! `[workload]` of a scenario: what clients ask for.

use super::Curve;
use super::calls::CallSettings;
use faultlab_core::engine::Rate;
use faultlab_scenario::{MAX_CLIENTS, Pace, SettingProblem};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

faultlab_scenario::settings! {
    /// `[workload]` of a graph of services.
    pub struct Load in "workload" {
        /// How many clients there are. Each chooses instances by itself.
        clients: u32 = 1, from 1, to MAX_CLIENTS, sweep [1, 2, 5];
        /// When they ask: { rate = "100/s" } for all clients together, or { think = "20ms..80ms" } after each answer.
        pace: Pace = Pace { think: None, rate: Some(Rate::per_second(100)), arrivals: None };
        /// How the rate changes over time, in place of the `rate` of `pace`: points joined by straight lines, as in { "0s" = "10/s", "1m" =
        /// "500/s" }, or a file such as "load.csv" with a time and a rate in each line.
        #[serde(skip_serializing_if = "Option::is_none")]
        curve: Option<Curve> = None;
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

impl Load {
    /// What is wrong with the pace. A curve takes the place of its rate.
    pub fn pace_problem(&self) -> Option<SettingProblem> {
        if self.curve.is_some() && self.pace.think.is_some() {
            let message = "a `curve` sets the rate of an open loop, but with `think` this one is closed";
            return Some(SettingProblem::workload("curve", message, "leave out `pace` or `curve`"));
        }
        self.peak_pace().problem()
    }

    /// The pace of the clients. With a curve it is that of the peak, and the curve stretches its gaps.
    pub fn peak_pace(&self) -> Pace {
        match &self.curve {
            Some(curve) => Pace { think: None, rate: Some(curve.peak()), arrivals: self.pace.arrivals },
            None => self.pace.clone(),
        }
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

impl Popularity {
    /// How many requests it takes to fill a cache with so many entries. A key that is no more [rare](Self::rarity) stays in it.
    pub fn horizon(self, entries: u64, keys: u32) -> u64 {
        if self == Self::Equal {
            return entries;
        }
        // The first n keys are always there and the k-th with the chance n/k, which adds up to n (1 + ln(keys / n)).
        let (entries, all) = (entries.min(keys.into()) as f64, f64::from(keys));
        let always = (0..30).fold(entries, |always, _| entries / (1.0 + libm::log(all / always)));
        self.rarity((always as u32).saturating_sub(1), keys)
    }

    /// Among how many requests one asks for this key.
    pub fn rarity(self, key: u32, keys: u32) -> u64 {
        match self {
            Self::Equal => keys.into(),
            // The weights 1/n add up to about ln(keys) + 0.58.
            Self::Zipf => ((f64::from(key) + 1.0) * (libm::log(keys.into()) + 0.58)).max(1.0) as u64,
        }
    }
}
