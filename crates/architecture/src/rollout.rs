//! How a release replaces the instances of a service: the `strategy` of a Deployment.

use super::brief::{Short, number_or_text};
use faultlab_core::engine::Share;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::fmt;
use std::str::FromStr;

/// How a release replaces the instances.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Rollout {
    /// Whether all old instances have ended before the first new one starts. The bounds then do not apply.
    pub recreate: bool,
    /// How many instances there may be beyond the number that is needed, as in 1 or "25%". A share is rounded up.
    pub max_surge: Amount,
    /// How many may be missing. A share is rounded down.
    pub max_unavailable: Amount,
}

impl Default for Rollout {
    fn default() -> Self {
        let quarter = Amount::Share(Share::from_ppm(250_000));
        Self { recreate: false, max_surge: quarter, max_unavailable: quarter }
    }
}

impl Rollout {
    /// The surge and the missing instances, as shares of the `wanted` number.
    pub fn bounds(self, wanted: u32) -> (Share, Share) {
        if self.recreate {
            return (Share::NEVER, Share::ALWAYS);
        }
        // Each share is rounded against its later rounding, so that it stands for the very number.
        let share = |amount, divide: fn(u64, u64) -> u64| match amount {
            Amount::Instances(count) => {
                Share::from_ppm(divide(u64::from(count.min(wanted)) * 1_000_000, wanted.max(1).into()) as u32)
            }
            Amount::Share(share) => share,
        };
        (share(self.max_surge, u64::div_euclid), share(self.max_unavailable, u64::div_ceil))
    }
}

impl Short for Rollout {
    const EXPECTS: &'static str = "\"recreate\" or { max_surge = 1, max_unavailable = \"25%\" }";

    fn read(text: &str) -> Result<Self, String> {
        let recreate = (text == "recreate").then(|| Self { recreate: true, ..Self::default() });
        recreate.ok_or_else(|| format!("`{text}` is neither of its forms: write {}", Self::EXPECTS))
    }

    fn write(&self) -> Option<String> {
        self.recreate.then(|| "recreate".to_owned())
    }
}

/// A number of instances, or a share of those that are needed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Amount {
    Instances(u32),
    Share(Share),
}

impl FromStr for Amount {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let amount = text.parse().map(Self::Instances).or_else(|_| text.parse().map(Self::Share));
        amount.map_err(|_| format!("`{text}` is neither a number of instances such as 1, nor a share such as \"25%\""))
    }
}

impl fmt::Display for Amount {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Instances(count) => count.fmt(f),
            Self::Share(share) => share.fmt(f),
        }
    }
}

number_or_text! { Amount, as in "a number of instances such as 1, or a share such as \"25%\"" }
