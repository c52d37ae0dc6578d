//! The fields of requests. [`Simulator`](super::Simulator) describes them.

use crate::impact::Measured;
use faultlab_scenario::Class;
use serde::Deserialize;

#[derive(Deserialize)]
pub(super) struct Request {
    #[serde(flatten)]
    pub(super) action: Action,
    /// The names of all patterns, if the caller has several simulators. Messages then name them all.
    #[serde(default)]
    pub(super) patterns: Vec<String>,
}

#[derive(Deserialize)]
#[serde(tag = "do", rename_all = "lowercase")]
pub(super) enum Action {
    Load {
        source: Source,
    },
    Run {
        source: Source,
        #[serde(flatten)]
        wanted: Wanted,
    },
    Figure {
        source: Source,
        #[serde(default)]
        charts: bool,
        #[serde(default)]
        gauges: bool,
    },
    Sweep {
        source: Source,
        #[serde(default)]
        from: u64,
        seeds: Option<u32>,
        #[serde(default)]
        fail_fast: bool,
    },
    Shrink {
        source: Source,
        property: Option<String>,
        runs: Option<u32>,
    },
    Impact {
        source: Source,
        #[serde(rename = "for")]
        lasts: Option<String>,
        cures: Option<usize>,
        #[serde(default)]
        measured: Vec<Measured>,
    },
    Measure {
        source: Source,
        #[serde(rename = "for")]
        lasts: Option<String>,
        part: (usize, usize),
    },
    Capacity {
        source: Source,
        vary: Option<String>,
        seeds: Option<u32>,
    },
    Schema {
        pattern: String,
    },
    Study {
        name: String,
        #[serde(default)]
        set: Vec<String>,
        trials: Option<u32>,
    },
    Cap {
        store: String,
        #[serde(default)]
        set: Vec<String>,
    },
    Challenge {
        challenge: String,
        answer: Option<String>,
    },
}

/// A scenario, as in `faultlab run FILE#variant --set .. --seed .. --class ..`.
#[derive(Deserialize)]
pub(super) struct Source {
    pub(super) text: String,
    pub(super) variant: Option<String>,
    #[serde(default)]
    pub(super) set: Vec<String>,
    pub(super) seed: Option<u64>,
    pub(super) class: Option<Class>,
}

/// What the answer to a run has beside the summary.
#[derive(Default, Deserialize)]
#[serde(default)]
pub(super) struct Wanted {
    pub(super) card: bool,
    pub(super) block: bool,
    pub(super) trace: bool,
}
