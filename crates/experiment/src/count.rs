//! What a run is measured by.

use faultlab_core::engine::Share;
use std::iter::Sum;
use std::ops::Add;

/// Some requests, messages or operations, and how many of them went badly.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Count {
    pub all: u64,
    pub bad: u64,
}

impl Count {
    /// An outcome that is all or nothing, such as an outage that does not end, with the weight of a sample of this size.
    pub fn all_if(is_bad: bool, all: u64) -> Self {
        Self { all, bad: all * u64::from(is_bad) }
    }

    /// A share of a sample, to the nearest whole number.
    pub fn with_share(share: Share, all: u64) -> Self {
        Self { all, bad: (u64::from(share.as_ppm()) * all + 500_000) / 1_000_000 }
    }

    /// Events that are not a part of a whole, such as arrivals. Compare them only with those of an equally long time.
    pub fn events(number: u64) -> Self {
        Self { all: 1 << 32, bad: number }
    }

    /// The same share as a fact, such as a bound or a long-run mean, which has no sampling error of its own.
    #[must_use]
    pub fn as_exact(self) -> Self {
        self.times(1 << 16)
    }

    /// So many samples like this one.
    #[must_use]
    pub fn times(self, number: u64) -> Self {
        Self { all: self.all * number, bad: self.bad * number }
    }

    /// The same sample, in which the good ones are counted.
    #[must_use]
    pub fn inverse(self) -> Self {
        Self { bad: self.good(), ..self }
    }

    pub fn good(self) -> u64 {
        self.all.saturating_sub(self.bad)
    }

    /// The bad share, rounded up so that one bad request is never none.
    pub fn share(self) -> Share {
        Share::from_ppm((self.bad * 1_000_000).div_ceil(self.all.max(1)).min(1_000_000) as u32)
    }

    pub(crate) fn fraction(self) -> f64 {
        self.bad.min(self.all) as f64 / self.all.max(1) as f64
    }
}

impl Add for Count {
    type Output = Self;

    fn add(self, other: Self) -> Self {
        Self { all: self.all + other.all, bad: self.bad + other.bad }
    }
}

impl Sum for Count {
    fn sum<I: Iterator<Item = Self>>(counts: I) -> Self {
        counts.fold(Self::default(), Add::add)
    }
}

impl<'c> Sum<&'c Self> for Count {
    fn sum<I: Iterator<Item = &'c Self>>(counts: I) -> Self {
        counts.copied().sum()
    }
}
