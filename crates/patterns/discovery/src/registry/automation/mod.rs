//! Automation: a zone whose records are kept by machines, and how it empties one.
//!
//! A *planner* looks at the registry and makes plans: for each record, who should answer under it. Several *enactors*, so
//! that one can fail, carry plans to the *zone*, record by record, and then clean up what is old. Each is simple and right by
//! itself. On 19 October 2025 two of them met in AWS' us-east-1:
//!
//! - an enactor was unusually slow, and was still applying an old plan when another had long applied newer ones;
//! - the other finished, and its clean-up deleted all plans that were many generations old;
//! - among them was the one that the slow enactor had just applied over the newer: DynamoDB's endpoint had no address;
//! - a record whose plan was gone could no longer be changed by any enactor, so it stayed empty until people put it right, more than two
//!   hours later (`self_repair`).
//!
//! The slow enactor had compared versions, but once, when it began. The cure is to compare where the change takes effect, at
//! every single one: `version_check`. The second line of defence is a clean-up that leaves alone what is in use:
//! `spare_in_use`. Source: AWS, "Summary of the Amazon DynamoDB Service Disruption in the Northern Virginia (US-EAST-1)
//! Region" (2025).

mod enactor;
mod planner;
mod zone;

pub use enactor::Enactor;
pub use planner::Planner;
pub use zone::ZoneServer;

use super::message::{Listed, serial};
use faultlab_core::engine::{Span, SpanRange};
use faultlab_scenario::SettingProblem;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fmt;

/// What each record should say.
pub type Plan = BTreeMap<u32, Listed>;

/// The version of a plan, `v1.36`: its planner's starts, and a count since then. Later plans have greater ones.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Version(u64);

impl Version {
    /// A planner's `count`-th plan since its start number `boot`.
    pub(super) fn new(boot: u32, count: u32) -> Self {
        Self(serial(boot, count))
    }

    /// The oldest version that stays if the latest `keep` do.
    fn oldest_of(self, keep: u32) -> Self {
        Self((self.0 + 1).saturating_sub(keep.into()))
    }
}

impl fmt::Debug for Version {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "v{}.{}", self.0 >> 32, self.0 & u64::from(u32::MAX))
    }
}

/// The settings of the automation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Automation {
    /// How many enactors there are. AWS: one for each of three zones.
    #[schemars(range(min = 1, max = 20))]
    pub enactors: u32,
    /// How often the planner makes a plan.
    pub plan_every: Span,
    /// How long an enactor rests between two rounds.
    pub enact_every: SpanRange,
    /// How long it takes for each record.
    pub step: SpanRange,
    /// How many plans the clean-up keeps.
    #[schemars(range(min = 1))]
    pub keep: u32,
    /// Whether the zone refuses a plan for a record that follows a later one already.
    pub version_check: bool,
    /// Whether the clean-up leaves plans alone that a record follows.
    pub spare_in_use: bool,
    /// Whether enactors can still change a record whose plan was deleted. AWS' could not, and people had to.
    pub self_repair: bool,
}

impl Default for Automation {
    fn default() -> Self {
        let millis = Span::from_millis;
        Self {
            enactors: 3,
            plan_every: Span::from_secs(1),
            enact_every: SpanRange::new(millis(500), millis(1_500)),
            step: SpanRange::new(millis(10), millis(50)),
            keep: 5,
            version_check: true,
            spare_in_use: true,
            self_repair: true,
        }
    }
}

impl Automation {
    /// What is wrong with these settings.
    pub(super) fn problems(&self) -> Vec<SettingProblem> {
        let problem = |message: &str, help: &str| SettingProblem::config("automation", message, help);
        let none = (!(1..=20).contains(&self.enactors))
            .then(|| problem("there must be from 1 to 20 enactors", "write such as automation = { enactors = 3 }"));
        let idle = (self.plan_every.is_zero() || self.enact_every.min.is_zero()).then(|| {
            problem("`plan_every` or `enact_every` may be zero: rounds would never end", "write such as \"1s\"")
        });
        let kept = (self.keep == 0)
            .then(|| problem("`keep` is zero, so the clean-up would delete the newest plan", "keep at least 1"));
        [none, idle, kept].into_iter().flatten().collect()
    }
}

/// What the automation says over the wire.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Automated {
    /// The planner gives the zone a plan.
    Put {
        version: Version,
        plan: Plan,
    },
    Kept {
        version: Version,
    },
    /// An enactor asks what is to be done.
    Look {
        /// The number of the question.
        nonce: u32,
    },
    /// The zone tells.
    Seen {
        /// The question.
        nonce: u32,
        newest: Option<Version>,
        /// The records of all plans, and the version that each follows.
        records: Vec<(u32, Option<Version>)>,
    },
    /// An enactor wants a record to follow a plan.
    Apply {
        /// The number of the attempt.
        nonce: u32,
        record: u32,
        /// The plan.
        version: Version,
    },
    /// An enactor cleans up: plans before this one are no longer needed.
    Delete {
        /// The number of the attempt.
        nonce: u32,
        /// The first plan that stays.
        before: Version,
    },
    /// The zone has done, or refused, what it was asked.
    Done {
        /// The attempt.
        nonce: u32,
    },
}

impl Automated {
    pub(super) const KINDS: [&'static str; 7] = ["put-plan", "plan-kept", "look", "seen", "apply", "delete", "done"];

    /// The kind as a word.
    pub(super) fn kind(&self) -> &'static str {
        match self {
            Self::Put { .. } => "put-plan",
            Self::Kept { .. } => "plan-kept",
            Self::Look { .. } => "look",
            Self::Seen { .. } => "seen",
            Self::Apply { .. } => "apply",
            Self::Delete { .. } => "delete",
            Self::Done { .. } => "done",
        }
    }
}
