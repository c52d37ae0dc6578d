//! What a test sees of sagas and the books that they change.

use super::disk::Write;
use super::participant::Participant;
use crate::barrier::Phase;
use crate::business::testing::balances;
use faultlab_core::engine::NodeId;
use faultlab_core::sim::World;

pub use super::Saga;
pub use crate::business::testing::Balance;
pub use crate::business::{DealId, Item};

/// The messages of the pattern. A test needs only the name, for `World<Msg>`.
pub type Msg = super::message::Msg;

/// What a participant does for a saga.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Action {
    /// It takes its step: a bank charges or credits, the warehouse hands out a product, or the courier books an hour.
    Take,
    /// It makes its step final. Only sagas with `isolation = "semantic-lock"` need that.
    Settle,
    /// It takes its step back.
    Compensate,
}

/// A change of the books that a participant has made for a saga.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Step<'w> {
    /// The saga.
    pub saga: DealId,
    /// The participant: `bank1`, `warehouse` or `courier`.
    pub party: &'w str,
    /// What it has done.
    pub action: Action,
    /// What taking the step adds to each item, whatever the action is. A charge is below 0.
    pub amounts: Vec<(Item, i64)>,
}

impl Step<'_> {
    /// Whether the step takes money out of an account, or compensates such a step.
    pub fn is_charge(&self) -> bool {
        self.amounts.iter().any(|(item, amount)| matches!(item, Item::Account(_)) && *amount < 0)
    }
}

/// A saga that has ended.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Ended {
    /// The saga.
    pub saga: DealId,
    /// Whether it claims to have taken all its steps. Otherwise it claims to have compensated those that it took.
    pub is_done: bool,
}

/// The methods that a `World<Msg>` has in a test of `saga`.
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

    /// The steps that have become durable in the last event. Each appears only once, so a property must remember them.
    fn new_steps(&self) -> Vec<Step<'_>> {
        let world = self.as_ref();
        let steps = new_writes(world).filter_map(|(id, write)| {
            let Write::Call { deal, phase, lines, runs: true, .. } = write else { return None };
            let action = match phase {
                Phase::Forward => Action::Take,
                Phase::Onward => Action::Settle,
                Phase::Back => Action::Compensate,
            };
            let amounts = lines.iter().map(|line| (line.item, line.effect())).collect();
            Some(Step { saga: *deal, party: world.name(id), action, amounts })
        });
        steps.collect()
    }

    /// The sagas whose end has become durable in the last event.
    fn newly_ended(&self) -> Vec<Ended> {
        let world = self.as_ref();
        let ends = new_writes(world).filter_map(|(_, write)| match *write {
            Write::End { deal, done } | Write::Back { deal, done } => Some(Ended { saga: deal, is_done: done }),
            _ => None,
        });
        ends.collect()
    }
}

impl View for World<Msg> {}

fn new_writes(world: &World<Msg>) -> impl Iterator<Item = (NodeId, &Write)> {
    world.ids().flat_map(|id| world.became_confirmed(id).iter().map(move |write| (id, write)))
}
