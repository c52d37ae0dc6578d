//! What a test sees of transactions that try, and then confirm or cancel.

use super::disk::Standing;
use super::manager::Manager;
use super::participant::Participant;
use crate::business::testing::balances;
use faultlab_core::sim::World;

pub use super::Tcc;
pub use crate::business::testing::Balance;
pub use crate::business::{DealId, Item};

/// The messages of the pattern. A test needs only the name, for `World<Msg>`.
pub type Msg = super::message::Msg;

/// What a participant has set aside in a try, and has neither confirmed nor cancelled yet.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Reservation<'w> {
    /// The transaction.
    pub transaction: DealId,
    /// The participant: `bank1`, `warehouse` or `courier`.
    pub party: &'w str,
    /// What a confirmation will add to each item. A charge is below 0.
    pub amounts: Vec<(Item, i64)>,
}

/// The methods that a `World<Msg>` has in a test of `tcc`.
pub trait View: AsRef<World<Msg>> {
    /// The durable balances of all parties, whether they are running or not.
    fn balances(&self) -> Vec<Balance<'_>> {
        let world = self.as_ref();
        let all = world.actors::<Participant>().flat_map(|(id, party)| {
            let books = &world.confirmed(id).books;
            let ledger = if books.opened { &books.ledger } else { &party.opening };
            balances(world.name(id), ledger)
        });
        all.collect()
    }

    /// The durable reservations of all participants.
    fn reservations(&self) -> Vec<Reservation<'_>> {
        let world = self.as_ref();
        let reservations = world.actors::<Participant>().flat_map(|(id, _)| {
            world.confirmed(id).books.ledger.holds().map(move |(transaction, lines)| Reservation {
                transaction,
                party: world.name(id),
                amounts: lines.iter().map(|line| (line.item, line.effect())).collect(),
            })
        });
        reservations.collect()
    }

    /// Whether the manager has decided to confirm a transaction, or to cancel it. It is `None` before the decision is durable, and
    /// again once the manager has forgotten the transaction.
    fn is_confirmed(&self, transaction: DealId) -> Option<bool> {
        let world = self.as_ref();
        let (manager, _) = world.actors::<Manager>().next()?;
        match world.confirmed(manager).log.standing(transaction) {
            Standing::Decided(confirms) => Some(confirms),
            Standing::Unknown | Standing::Open => None,
        }
    }
}

impl View for World<Msg> {}
