//! Two banks, a desk that moves money between them, and customers who wait for it.
//!
//! Each bank can change its own books safely, and neither can change the other's. A transfer takes money at one and adds it at the other,
//! so the desk has both promise first and then decides. Messages get lost, the desk and the banks crash, and accounts are locked
//! meanwhile. Who says and writes what, and in which order, is the lesson's part, [`Commitment`].

mod cases;
mod generated;
mod mistakes;
mod reference;
pub(crate) mod world;

use crate::prelude::*;
use cases::cases;

exercise! {
    /// A bank's answer when it is asked to promise its part of a transfer.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
    pub enum Vote {
        /// It will carry out the transfer if told to, whatever happens.
        Yes,
        /// It will not.
        No,
    }

    /// The outcome of a transfer, the same at both banks.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
    pub enum Decision {
        /// The money moves.
        Commit,
        /// Nothing happens.
        Abort,
    }

    /// What a bank can do.
    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub enum Bank {
        /// Write the promise to disk, and lock the account until the transfer is settled.
        Promise,
        /// Answer the desk.
        Vote(Vote),
        /// Ask the desk for the decision.
        Ask,
        /// Carry out the transfer or drop it, permanently, and unlock the account.
        Settle(Decision),
    }

    /// What the desk can do.
    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub enum Desk {
        /// Write the decision to its log.
        Write(Decision),
        /// Send the decision to both banks and the customer.
        Tell(Decision),
    }

    /// What a customer is told.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
    pub enum Told {
        /// The money has moved.
        Done,
        /// The money has not moved, and will not.
        Refused,
        /// The money may have moved, or may still move.
        Unknown,
    }

    /// The missing part. Lists are carried out in their order. A message after a write waits until the write is on disk.
    pub trait Commitment: Sync {
        /// A bank is asked for its promise. `possible`: the account is not locked and has enough money.
        fn on_prepare(&self, possible: bool) -> Vec<Bank>;

        /// The desk has received a vote, or has `waited` long enough (100 ms). `votes` has one place for each bank. Called again until
        /// the desk does something.
        fn on_votes(&self, votes: [Option<Vote>; 2], waited: bool) -> Vec<Desk>;

        /// A bank has promised a transfer and has heard nothing for 50 ms. Called every 50 ms.
        fn on_silence(&self) -> Vec<Bank>;

        /// The desk's answer when a bank asks about a transfer, or when the desk restarts and finds the transfer in its log. `written`: the
        /// decision in the log. `voting`: the desk is still collecting votes; a crash makes it forget this.
        fn recover(&self, written: Option<Decision>, voting: bool) -> Option<Decision>;

        /// A customer has waited half a second without a reply.
        fn on_no_answer(&self) -> Told;
    }
}

/// The lesson.
pub static LESSON: Lesson = Lesson::new("two-phase-commit", &Simulated::<world::Banks>::PATTERN, &PART);
