//! The processor of an instance, and how a new instance warms up.

use super::brief::{brief_settings, number_or_text};
use faultlab_core::engine::Span;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::fmt;
use std::str::FromStr;

/// A number of cores, in thousandths: 2, 0.5 or "500m".
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Cores(u32);

impl Cores {
    /// One core, in thousandths.
    pub const ONE: u32 = 1_000;
    pub const TWO: Self = Self(2 * Self::ONE);
    const MOST: u32 = 10_000 * Self::ONE;

    /// This number of thousandths of a core, or the nearest number that is allowed.
    pub fn from_thousandths(thousandths: u32) -> Self {
        Self(thousandths.clamp(1, Self::MOST))
    }

    /// The number in thousandths of a core. It is never 0.
    pub fn thousandths(self) -> u32 {
        self.0
    }
}

impl FromStr for Cores {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let thousandths = match text.strip_suffix('m') {
            Some(thousandths) => thousandths.parse().ok(),
            None => {
                let (whole, fraction) = text.split_once('.').unwrap_or((text, ""));
                format!("{whole}{fraction:0<3}").parse().ok().filter(|_| fraction.len() <= 3)
            }
        };
        let fitting = thousandths.filter(|thousandths| (1..=Self::MOST).contains(thousandths));
        fitting.map(Self).ok_or_else(|| {
            format!("`{text}` is no number of cores: write one from 0.001 to 10000, such as 2, 0.5 or \"500m\"")
        })
    }
}

impl fmt::Display for Cores {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.0 % Self::ONE {
            0 => write!(f, "{}", self.0 / Self::ONE),
            _ => write!(f, "{}m", self.0),
        }
    }
}

number_or_text! { Cores, as in "a number of cores, such as 2, 0.5 or \"500m\"" }

brief_settings! {
    /// How slow an instance is after it has started, while its caches fill and its code is compiled.
    pub struct Warmup, as in "\"30s\" or { lasts = \"30s\", slow = 5 }" {
        /// For how long after it is ready.
        lasts: Span = Span::from_secs(30);
        /// How many times as long its `time` is at first. The factor falls evenly to 1.
        slow: u32 = 5;
    }
}

impl Warmup {
    /// How long a piece of work takes at an instance that has been ready for the time `age`.
    pub fn stretch(self, work: Span, age: Span) -> Span {
        let cold = self.lasts.as_nanos().saturating_sub(age.as_nanos());
        let most = work.times(u64::from(self.slow.saturating_sub(1)));
        let extra = u128::from(most.as_nanos()) * u128::from(cold) / u128::from(self.lasts.as_nanos().max(1));
        work + Span::from_nanos(extra as u64)
    }
}
