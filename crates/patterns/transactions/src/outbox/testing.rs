//! What a test sees of banks that publish events, and their broker.

use super::bank::Bank;
use super::broker::Broker;
use super::disk::Pending;
use crate::business::testing::balances;
use faultlab_core::engine::NodeId;
use faultlab_core::sim::World;

pub use super::Outbox;
pub use crate::business::testing::Balance;
pub use crate::business::{DealId, Item};

/// The messages of the pattern. A test needs only the name, for `World<Msg>`.
pub type Msg = super::message::Msg;

/// An event that tells a bank to credit an account.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Event<'w> {
    /// The transfer that has charged the payer.
    pub transfer: DealId,
    /// The node that keeps it until it is passed on.
    pub holder: &'w str,
    /// The bank that is to credit it.
    pub receiver: &'w str,
    /// How much that is.
    pub amount: i64,
}

/// The methods that a `World<Msg>` has in a test of `outbox`.
pub trait View: AsRef<World<Msg>> {
    /// The durable balances of all parties, whether they are running or not.
    fn balances(&self) -> Vec<Balance<'_>> {
        let world = self.as_ref();
        let all = world.actors::<Bank>().flat_map(|(id, party)| {
            let books = &world.confirmed(id).bank;
            let ledger = if books.opened { &books.ledger } else { &party.opening };
            balances(world.name(id), ledger)
        });
        all.collect()
    }

    /// The events in the outboxes of the banks. The broker may have a copy already.
    fn unpublished(&self) -> Vec<Event<'_>> {
        let world = self.as_ref();
        let events = world
            .actors::<Bank>()
            .flat_map(|(id, _)| world.confirmed(id).bank.outbox.values().map(move |pending| event(world, id, pending)));
        events.collect()
    }

    /// The events that the broker does not know to be delivered. Their bank may have credited them already.
    fn undelivered(&self) -> Vec<Event<'_>> {
        let world = self.as_ref();
        let events = world
            .actors::<Broker>()
            .flat_map(|(id, _)| world.confirmed(id).queue.open.values().map(move |pending| event(world, id, pending)));
        events.collect()
    }
}

impl View for World<Msg> {}

fn event<'w>(world: &'w World<Msg>, holder: NodeId, Pending { event, .. }: &Pending) -> Event<'w> {
    let amount = event.lines.iter().map(|line| line.effect()).sum();
    Event { transfer: event.deal, holder: world.name(holder), receiver: world.name(event.to), amount }
}
