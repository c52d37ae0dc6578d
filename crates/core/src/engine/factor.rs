//! Factors such as 5 or 1.3, in thousandths.

use super::Span;
use super::units::{UnitError, decimal, error};
use std::fmt;
use std::str::FromStr;

/// Thousandths in a whole.
const WHOLE: u64 = 1_000;

/// How many times as long something takes, or how many times as often it happens.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Factor(u64);

impl Factor {
    /// The factor that changes nothing.
    pub const ONE: Self = Self(WHOLE);

    /// A whole factor.
    pub const fn whole(times: u32) -> Self {
        Self(times as u64 * WHOLE)
    }

    /// This factor in thousandths.
    pub const fn as_thousandths(self) -> u64 {
        self.0
    }

    /// This factor as a whole number, if it is one.
    pub fn as_whole(self) -> Option<u64> {
        self.0.is_multiple_of(WHOLE).then_some(self.0 / WHOLE)
    }

    /// Both factors together, rounded down to thousandths.
    #[must_use]
    pub fn times(self, other: Self) -> Self {
        Self(scaled(self.0, other.0, WHOLE))
    }

    /// A length multiplied by this factor, rounded down to nanoseconds.
    #[inline]
    pub fn stretch(self, span: Span) -> Span {
        // Nearly all work is done at the usual speed, which needs no division.
        if self == Self::ONE { span } else { Span::from_nanos(scaled(span.as_nanos(), self.0, WHOLE)) }
    }

    /// A length divided by this factor, rounded down to nanoseconds. Panics if the factor is zero, as integers do.
    pub fn shorten(self, span: Span) -> Span {
        Span::from_nanos(scaled(span.as_nanos(), WHOLE, self.0))
    }
}

/// `number * times / parts`; saturates.
pub(crate) fn scaled(number: u64, times: u64, parts: u64) -> u64 {
    u64::try_from(u128::from(number) * u128::from(times) / u128::from(parts)).unwrap_or(u64::MAX)
}

impl Default for Factor {
    fn default() -> Self {
        Self::ONE
    }
}

impl FromStr for Factor {
    type Err = UnitError;

    fn from_str(text: &str) -> Result<Self, UnitError> {
        match decimal(text.trim(), WHOLE) {
            Some(thousandths) => Ok(Self(thousandths)),
            None => error(format!(
                "`{text}` is no factor: expected a positive number with at most 3 decimals, such as 5 or 1.3"
            )),
        }
    }
}

/// With as many decimals as are needed: `5`, `1.3`.
impl fmt::Display for Factor {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let decimals = format!(".{:03}", self.0 % WHOLE);
        write!(f, "{}{}", self.0 / WHOLE, decimals.trim_end_matches('0').trim_end_matches('.'))
    }
}
