//! When clients request operations, as a pattern's `[workload]` has it.

use super::settings::SettingProblem;
use faultlab_core::engine::{Rate, Span, SpanRange};
use faultlab_core::sim::workload;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// When clients are asked, as written: `{ think = "20ms..80ms" }` for a closed loop, `{ rate = "200/s" }` for an open one.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Pace {
    /// Closed loop: how long a client waits between an answer and its next operation.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub think: Option<SpanRange>,
    /// Open loop: operations of all clients together, whatever the answers do.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rate: Option<Rate>,
    /// Open loop: whether gaps are all alike or drawn as in a Poisson process.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub arrivals: Option<Arrivals>,
}

/// The shortest gap of an open loop: beyond a million operations a second a run holds nothing but its own backlog.
const FASTEST: Span = Span::from_micros(1);

/// How the gaps of an open loop are drawn.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Arrivals {
    /// All alike.
    Constant,
    /// Exponentially distributed.
    Poisson,
}

impl Pace {
    /// A closed loop with this time to think.
    pub fn closed(think: impl Into<SpanRange>) -> Self {
        Self { think: Some(think.into()), rate: None, arrivals: None }
    }

    /// What is wrong with this pace.
    pub fn problem(&self) -> Option<SettingProblem> {
        let help = "write { think = \"20ms..80ms\" } for a closed loop, or { rate = \"200/s\" } for an open one";
        let message = match (self.think, self.rate, self.arrivals) {
            (None, None, _) => "a pace needs `think` or `rate`",
            (Some(_), Some(_), _) => "a pace is either closed (`think`) or open (`rate`), not both",
            (None, Some(rate), _) if rate.interval() < FASTEST => "a pace of more than 1,000,000/s is no pace",
            (Some(_), None, Some(_)) => "`arrivals` belongs to an open loop, but this one is closed",
            _ => return None,
        };
        Some(SettingProblem::workload("pace", message, help))
    }

    /// The pace as the simulator takes it.
    ///
    /// # Panics
    /// If [`problem`](Self::problem) finds one.
    pub fn build(&self) -> workload::Pace {
        match (self.think, self.rate, self.arrivals) {
            (Some(think), ..) => workload::Pace::Closed { think },
            (_, Some(rate), Some(Arrivals::Constant)) => workload::Pace::Constant { rate },
            (_, Some(rate), _) => workload::Pace::Poisson { rate },
            _ => panic!("a pace is checked before it is built"),
        }
    }
}
