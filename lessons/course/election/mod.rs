//! A payroll that five servers keep running, of which one leads and pays.
//!
//! The leader pays a salary every 20 ms, by way of a bank. When it falls silent, the others elect another one. Messages may be lost or
//! late, servers may crash, and a server that was paused does not know it. Who may lead, and whom the bank believes, is the lesson's
//! part, [`Election`].

mod cases;
mod generated;
mod mistakes;
mod reference;
pub(crate) mod world;

pub use faultlab_core::engine::NodeId;

use crate::prelude::*;
use cases::cases;
use std::fmt;

exercise! {
    /// Terms are numbered 1, 2, 3, .. Each begins with an election and has one leader or none.
    pub type Term = u64;

    /// What a server has promised. It is stored on disk, so it survives a crash.
    #[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
    pub struct Promise {
        /// The latest term that the server knows.
        pub term: Term,
        /// The candidate that it voted for in that term.
        pub vote: Option<NodeId>,
    }

    /// What a server does when a candidate asks for its vote.
    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub enum Act {
        /// Write this to disk. An answer after it waits until it is on disk. An answer before it does not wait.
        Keep(Promise),
        /// Answer the candidate: yes or no.
        Answer(bool),
    }

    /// The missing part.
    pub trait Election: Sync {
        /// This server has heard from no leader for too long and becomes a candidate. The returned promise is written to disk. Then the
        /// server asks all others for their votes in that term, and counts its own.
        fn on_silence(&self, me: NodeId, promise: Promise) -> Promise;

        /// A candidate asks for this server's vote in a term. Returns what to do, in this order. A request that is repeated gets the same answer.
        fn on_vote_request(&self, promise: Promise, candidate: NodeId, term: Term) -> Vec<Act>;

        /// Whether a candidate with this number of votes, including its own, becomes leader.
        fn wins(&self, votes: usize, servers: usize) -> bool;

        /// Whether the bank carries out a payment from the leader of `term`. The last payment came from the leader of `last`.
        fn pays(&self, last: Term, term: Term) -> bool;
    }
}

/// The lesson.
pub static LESSON: Lesson = Lesson::new("election", &Simulated::<world::Payroll>::PATTERN, &PART);

impl fmt::Debug for Promise {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let vote = self.vote.map_or("none".into(), name);
        write!(f, "term {}, vote for {vote}", self.term)
    }
}

/// A server's name.
pub(crate) fn name(server: NodeId) -> String {
    format!("n{}", server.0 + 1)
}
