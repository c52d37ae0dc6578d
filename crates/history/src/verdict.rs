//! The result of every check.

use serde::{Deserialize, Serialize};

/// The judgement of a run. None is ever reported as another.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Verdict {
    /// Everything that was demanded was checked and holds.
    Pass,
    /// Something demanded does not hold.
    Fail,
    /// A budget ran out before everything was checked.
    Unknown,
}

impl Verdict {
    /// The verdict as a word.
    pub fn word(self) -> &'static str {
        match self {
            Self::Pass => "pass",
            Self::Fail => "fail",
            Self::Unknown => "unknown",
        }
    }
}
