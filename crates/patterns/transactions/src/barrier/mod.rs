//! The branch barrier: how a participant tells a first call from a repeated, an empty and a late one.
//!
//! **The trouble.** The coordinator of a transaction over a network calls each participant forward (try, action) and later onward
//! (confirm) or back (cancel, compensate), and calls again when no answer comes. So a participant receives
//!
//! - *duplicates*: the same call twice;
//! - *empty* calls back: a cancel whose try never came, because it was lost or is still under way;
//! - *hanging* calls forward: that same try, which arrives after its transaction is over. What it reserves would never be released.
//!
//! **The one idea.** A table in the participant's own database, with one row for each operation of a branch that may not happen any
//! more, written in the same local transaction as the business. A call back writes two rows: its own, and the row of the
//! call forward that it answers. If it could write the second, then the call forward has not come: the call back is empty, and
//! by writing the row it has closed the door on the late one. dtm calls this the barrier (`dtmcli/barrier.go`: two *insert ignore*); Seata
//! has the same table under the name `tcc_fence_log` since 1.5.1.
//!
//! | the call | row of the call forward was free | own row was free | what it is | business |
//! |---|---|---|---|---|
//! | forward, onward | | yes | the first | **runs** |
//! | forward, onward | | no | a duplicate, or hanging | does not |
//! | back | yes | yes | empty | does not; both rows are written |
//! | back | no | yes | the first | **runs** |
//! | back | no | no | a duplicate | does not |
//!
//! A business that refuses (too little money) rolls its local transaction back, and the row with it: nothing has happened, and a later
//! call back is empty.
//!
//! **What it is not.** It does not lock anything, and it knows nothing of the transaction's outcome. Rows may only be
//! [forgotten](Barrier::forget) when no copy of a call can be under way any more; dtm keeps them for seven days.

use faultlab_core::actor::Data;
use faultlab_core::engine::LocalTime;
use faultlab_core::engine::table::Numbered;
use std::fmt;

mod kept;

pub use kept::Kept;

/// What a coordinator calls a branch for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Phase {
    /// The business itself, or its reservation: try, action.
    Forward,
    /// What makes a reservation final: confirm.
    Onward,
    /// What takes a call forward back: cancel, compensate.
    Back,
}

/// What a call turns out to be.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Entry {
    /// The first of its kind: the business runs, and [`Barrier::pass`] is written with it.
    First,
    /// It was answered before: nothing is done, the answer is repeated.
    Duplicate,
    /// A call back whose call forward never came: the business must not run, but [`Barrier::pass`] must be written, or the late
    /// call forward would be let in.
    Empty,
    /// A call forward that comes after its call back: it must not run any more.
    Hanging,
}

/// The rows of one branch, as bits. `FORWARD` and `BY_BACK` together say that the row of the call forward was written by the call back.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Rows(u8);

impl fmt::Debug for Rows {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let forward = if self.ran_forward() { "forward " } else { "closed " };
        let names = [(Phase::Forward, forward), (Phase::Onward, "onward "), (Phase::Back, "back ")];
        let text: String = names.into_iter().filter(|(phase, _)| self.has(*phase)).map(|(_, name)| name).collect();
        f.write_str(text.trim_end())
    }
}

impl Rows {
    const FORWARD: u8 = 1;
    const ONWARD: u8 = 2;
    const BACK: u8 = 4;
    const BY_BACK: u8 = 8;

    fn bit(phase: Phase) -> u8 {
        match phase {
            Phase::Forward => Self::FORWARD,
            Phase::Onward => Self::ONWARD,
            Phase::Back => Self::BACK,
        }
    }

    /// Whether the row of this phase exists.
    pub fn has(self, phase: Phase) -> bool {
        self.0 & Self::bit(phase) != 0
    }

    /// Whether the business of the call forward has run: its row exists, and no call back wrote it.
    pub fn ran_forward(self) -> bool {
        self.has(Phase::Forward) && self.0 & Self::BY_BACK == 0
    }

    /// What a call of this phase is, with these rows in the table.
    pub fn entry(self, phase: Phase) -> Entry {
        match phase {
            Phase::Forward if self.0 & Self::BY_BACK != 0 => Entry::Hanging,
            _ if self.has(phase) => Entry::Duplicate,
            Phase::Back if !self.has(Phase::Forward) => Entry::Empty,
            _ => Entry::First,
        }
    }

    /// The rows after such a call.
    #[must_use]
    pub fn pass(self, phase: Phase) -> Self {
        let closes = match phase {
            Phase::Back if !self.has(Phase::Forward) => Self::FORWARD | Self::BY_BACK,
            _ => 0,
        };
        Self(self.0 | Self::bit(phase) | closes)
    }
}

/// The table: for each branch `K` its rows, and when the first of them was written.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Barrier<K: Numbered + Ord>(Kept<K, Rows>);

impl<K: Numbered + Ord> Default for Barrier<K> {
    fn default() -> Self {
        Self(Kept::default())
    }
}

impl<K: Data + Numbered> Barrier<K> {
    /// What a call of this phase is.
    pub fn entry(&self, branch: K, phase: Phase) -> Entry {
        self.rows(branch).entry(phase)
    }

    /// Writes the rows of a call: together with the business if the call is the [first](Entry::First), alone if it is
    /// [empty](Entry::Empty).
    pub fn pass(&mut self, branch: K, phase: Phase, now: LocalTime) {
        self.0.change(branch, now, |rows| rows.pass(phase));
    }

    /// The rows of a branch; none if it was never called.
    pub fn rows(&self, branch: K) -> Rows {
        self.0.get(branch).unwrap_or_default()
    }

    /// When the first row of a branch was written, by the participant's clock.
    pub fn since(&self, branch: K) -> Option<LocalTime> {
        self.0.since(branch)
    }

    /// Whether a branch has rows that were first written before this moment.
    pub fn has_older_than(&self, moment: LocalTime) -> bool {
        self.0.has_older_than(moment)
    }

    /// Deletes the rows of branches that were first called before this moment.
    pub fn forget(&mut self, before: LocalTime) {
        self.0.forget(before);
    }

    pub fn len(&self) -> usize {
        self.0.len()
    }

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}
