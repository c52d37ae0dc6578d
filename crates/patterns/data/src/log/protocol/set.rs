//! A set of brokers or partitions.

use std::ops::{BitAnd, BitOr, Sub};

/// Numbers below [`Set::CAPACITY`], one bit each.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Set(u64);

impl Set {
    pub(crate) const CAPACITY: u32 = u64::BITS;
    pub(crate) const EMPTY: Self = Self(0);

    pub(crate) fn of(member: u32) -> Self {
        Self(1 << member)
    }

    pub(crate) fn contains(self, member: u32) -> bool {
        self.0 >> member & 1 == 1
    }

    pub(crate) fn len(self) -> u32 {
        self.0.count_ones()
    }

    pub(crate) fn is_empty(self) -> bool {
        self.0 == 0
    }

    pub(crate) fn iter(self) -> impl Iterator<Item = u32> {
        (0..Self::CAPACITY - self.0.leading_zeros()).filter(move |member| self.contains(*member))
    }
}

impl FromIterator<u32> for Set {
    fn from_iter<I: IntoIterator<Item = u32>>(members: I) -> Self {
        members.into_iter().fold(Self::EMPTY, |set, member| set | Self::of(member))
    }
}

impl BitOr for Set {
    type Output = Self;

    fn bitor(self, other: Self) -> Self {
        Self(self.0 | other.0)
    }
}

impl BitAnd for Set {
    type Output = Self;

    fn bitand(self, other: Self) -> Self {
        Self(self.0 & other.0)
    }
}

impl Sub for Set {
    type Output = Self;

    fn sub(self, other: Self) -> Self {
        Self(self.0 & !other.0)
    }
}
