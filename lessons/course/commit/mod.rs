//! When an entry is committed; the rest of the cluster is in `../raft`.

mod cases;
mod generated;
mod mistakes;
mod reference;

pub use crate::raft::{Entry, Term};

use crate::Lesson;
use crate::raft::RAFT;
use cases::cases;

exercise! {
    /// The missing part. All numbers of entries count from the beginning of the log.
    pub trait Commit: Sync {
        /// The leader of `term` has received a confirmation. `agreed` has a number for each server, including the leader: how many
        /// entries of its log are known to match the leader's `log`. `committed` entries were committed before. How many are now?
        fn on_confirmed(&self, committed: usize, term: Term, log: &[Entry], agreed: &[usize]) -> usize;

        /// A follower learns that the leader has committed `leader` entries. The first `agreed` entries of its own log are known to match
        /// the leader's; later ones may differ. It knew that `committed` entries are committed. How many does it know now?
        fn on_told(&self, committed: usize, leader: usize, agreed: usize) -> usize;
    }
}

/// The lesson.
pub static LESSON: Lesson = Lesson::new("commit", &RAFT, &PART);
