//! What a server does with the entries that a leader sends; the rest of the cluster is in `../raft`.

mod cases;
mod generated;
mod mistakes;
mod reference;

pub use crate::raft::Term;

use crate::Lesson;
use crate::raft::{RAFT, Short};
use cases::cases;
use std::fmt;

exercise! {
    /// An entry of the log. Reports show it as `7@2`: command 7, added by the leader of term 2.
    #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
    pub struct Entry {
        /// The term of the leader that added it.
        pub term: Term,
        /// The client's command, or 0 in the empty entry with which each leader begins.
        pub command: u64,
    }

    /// A piece of the leader's log.
    #[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
    pub struct Entries {
        /// How many entries come before these in the leader's log.
        pub before: usize,
        /// The term of the entry just before these; 0 if there is none.
        pub before_term: Term,
        /// The entries. Empty in a heartbeat.
        pub entries: Vec<Entry>,
    }

    /// The missing part.
    pub trait Append: Sync {
        /// The leader has sent these entries. Changes `log` where necessary. Returns how many of its entries are now known to match the
        /// leader's log, or none if the logs differ before these entries. Then the leader tries again from further back.
        ///
        /// Messages from replaced leaders are already filtered out. Messages from this leader may arrive late, twice, and in any order.
        fn on_append(&self, log: &mut Vec<Entry>, sent: &Entries) -> Option<usize>;
    }
}

impl fmt::Debug for Entries {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let entries = Short(&self.entries);
        match self.before {
            0 => write!(f, "{entries:?} from the beginning"),
            before => write!(f, "{entries:?} after {before} up to term {}", self.before_term),
        }
    }
}

/// The lesson.
pub static LESSON: Lesson = Lesson::new("append", &RAFT, &PART);
