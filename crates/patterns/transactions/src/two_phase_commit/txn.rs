//! Transactions: their numbers, their outcomes, and why one may have been given up.

use crate::business::{DealId, Refusal};
use faultlab_core::engine::table::Numbered;

/// A transaction, numbered by its coordinator.
///
/// The number holds the coordinator, how often that had started, and a count: a coordinator that restarts has forgotten
/// its count and must not give a number twice. Older transactions of one coordinator have lower numbers.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Txn(pub u64);

/// Bits of the count, and of the count together with the boots.
const COUNT: u32 = 36;
const BOOTS: u32 = 20;

impl Txn {
    /// The first number of a coordinator, by its place among the coordinators, in this boot.
    pub const fn first(coordinator: u32, boot: u32) -> Self {
        Self((coordinator as u64) << (COUNT + BOOTS) | (boot as u64) << COUNT | 1)
    }

    /// The next number.
    #[must_use]
    pub const fn next(self) -> Self {
        Self(self.0 + 1)
    }

    /// The coordinator's place among the coordinators.
    pub const fn coordinator(self) -> u32 {
        (self.0 >> (COUNT + BOOTS)) as u32
    }

    /// In which of its starts the coordinator gave the number.
    pub const fn boot(self) -> u32 {
        (self.0 >> COUNT) as u32 & ((1 << BOOTS) - 1)
    }

    /// The count.
    pub const fn count(self) -> u64 {
        self.0 & ((1 << COUNT) - 1)
    }

    /// The age of a transaction, which decides which one waits for the other: lower is older, whichever node coordinates
    /// it.
    pub const fn age(self) -> (u64, u64) {
        (self.count(), self.0)
    }

    /// The same number in the books.
    pub const fn deal(self) -> DealId {
        DealId(self.0)
    }
}

impl Numbered for Txn {
    fn number(self) -> u64 {
        self.0
    }

    fn numbered(number: u64) -> Self {
        Self(number)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Decision {
    /// Everywhere.
    Commit,
    /// Nowhere.
    Abort,
}

/// A client's number for what it asks: its starts and its count since. Ascending for each client.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Serial(pub u64);

impl Serial {
    /// The client's `count`-th request since its start number `boot`.
    pub const fn new(boot: u32, count: u32) -> Self {
        Self((boot as u64) << 32 | count as u64)
    }
}

/// A participant's number for the locks that it has taken for a transaction. If it loses them, by a crash or because it
/// gave up waiting, it takes new ones under another number. So the coordinator learns that they were not held all the time.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Ticket(pub u64);

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Why {
    /// Another transaction holds a lock, and the policy is not to wait.
    Locked,
    /// What it takes is not there.
    Refused(Refusal),
    /// A participant took too long to get its locks or to vote.
    TooSlow,
    /// A participant no longer knows of it: it restarted, or gave up waiting for the vote to be asked for.
    Forgotten,
    /// There is no such account, product or hour.
    Impossible,
}
