//! What a test sees of the participants of a two-phase commit.

use super::participant::Participant;
use crate::business::testing::balances;
use faultlab_core::sim::World;

pub use super::TwoPhaseCommit;
pub use super::disk::State;
pub use super::txn::Txn;
pub use crate::business::Item;
pub use crate::business::testing::Balance;

/// The messages of the pattern. A test needs only the name, for `World<Msg>`.
pub type Msg = super::message::Msg;

/// One participant's part of a transaction, from its vote until the transaction is over everywhere.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Branch<'w> {
    /// The transaction.
    pub transaction: Txn,
    /// The participant: `bank1`, `warehouse` or `courier`.
    pub party: &'w str,
    /// Whether it is in doubt, has committed, or has aborted.
    pub state: State,
}

/// A lock that a transaction holds.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Lock<'w> {
    /// The transaction.
    pub transaction: Txn,
    /// The participant that has granted it.
    pub party: &'w str,
    /// What is locked.
    pub item: Item,
}

/// The methods that a `World<Msg>` has in a test of `two_phase_commit`.
pub trait View: AsRef<World<Msg>> {
    /// The durable balances of all parties, whether they are running or not.
    fn balances(&self) -> Vec<Balance<'_>> {
        let world = self.as_ref();
        let all = world.actors::<Participant>().flat_map(|(id, party)| {
            let ledger = world.confirmed(id).books.as_ref().unwrap_or(&party.opening);
            balances(world.name(id), ledger)
        });
        all.collect()
    }

    /// The durable branches of all participants.
    fn branches(&self) -> Vec<Branch<'_>> {
        let world = self.as_ref();
        let branches = world.actors::<Participant>().flat_map(|(id, _)| {
            let own = world.confirmed(id).branches.iter();
            own.map(move |(transaction, branch)| Branch { transaction, party: world.name(id), state: branch.state })
        });
        branches.collect()
    }

    /// The locks at the participants that are running.
    fn locks(&self) -> Vec<Lock<'_>> {
        let world = self.as_ref();
        let locks = world.running::<Participant>().flat_map(|(id, party)| {
            party.locks().held().map(move |(item, transaction)| Lock { transaction, party: world.name(id), item })
        });
        locks.collect()
    }
}

impl View for World<Msg> {}
