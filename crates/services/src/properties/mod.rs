//! What must hold in every graph, whatever its settings and faults.
//!
//! One monitor hands each event to the judges of the node that handled it. They apply the rules of the settings themselves to what the node
//! [did](super::deeds); none asks a policy whether it has kept its own rule. They are rules of single steps, so they hold under any fault
//! and any load. [`Traces`] and [`OnCall`] tell what can be known about the services from outside, and are there only if a scenario asks.
//!
//! | node | judges |
//! |---|---|
//! | a caller | `attempts`, `callers`, `avoidance` |
//! | an instance | `requests`, `answers`, `phases` |
//! | a controller | `operations`, `automation`, `control`, `listing`, `verdicts`, `actions` |

mod actions;
mod answers;
mod attempts;
mod automation;
mod avoidance;
mod callers;
mod control;
mod listing;
mod nodes;
mod on_call;
mod operations;
mod phases;
mod recovery;
mod requests;
mod traces;
mod verdicts;

use super::message::{Alarm, Msg};
use super::places::Ticket;
use faultlab_check::{Findings, Property};
use faultlab_core::engine::{LocalTime, NodeId, Share};
use faultlab_core::sim::World;
use std::fmt;

pub(super) use nodes::Nodes;
pub use on_call::OnCall;
pub use traces::Traces;

/// The event that a node has just handled.
struct Event<'a> {
    world: &'a World<Msg>,
    findings: &'a mut Findings,
    node: NodeId,
    /// By the node's steady clock.
    now: LocalTime,
}

impl<'a> Event<'a> {
    fn name(&self, node: NodeId) -> &'a str {
        &self.world.info(node).name
    }

    fn timers(&self) -> impl Iterator<Item = Alarm> {
        self.world.timers(self.node).map(|(timer, _)| timer)
    }

    fn is_armed(&self, timer: Alarm) -> bool {
        self.timers().any(|armed| armed == timer)
    }

    #[cold]
    fn violates(&mut self, claim: &Property, seen: fmt::Arguments) {
        self.findings.violated(claim, format!("{} {seen}", self.name(self.node)));
    }
}

/// Reports a claim as broken unless a condition holds. The text follows the name of the node.
macro_rules! demand {
    ($event:ident, $claim:ident, $holds:expr, $($seen:tt)+) => {
        match $holds {
            true => {}
            false => $event.violates(&$claim, format_args!($($seen)+)),
        }
    };
}
use demand;

/// The chance of a series of random choices that all went the same way, in parts per 10^18.
struct Streak(u64);

impl Default for Streak {
    fn default() -> Self {
        Self(10_u64.pow(18))
    }
}

impl Streak {
    /// Another choice either `continues` the series, which has this `chance`, or ends it. Returns whether the series can still be chance.
    fn follow(&mut self, continues: bool, chance: Share) -> bool {
        match continues {
            true => self.0 = (u128::from(self.0) * u128::from(chance.as_ppm())).div_ceil(1_000_000) as u64,
            false => *self = Self::default(),
        }
        self.0 > 100
    }
}

/// What a judge knows of the things that a node has tickets for.
struct Ledger<T>(Vec<Option<(u32, T)>>);

impl<T> Default for Ledger<T> {
    fn default() -> Self {
        Self(Vec::new())
    }
}

impl<T> Ledger<T> {
    fn put(&mut self, ticket: Ticket, entry: T) {
        let place = ticket.place as usize;
        if place >= self.0.len() {
            self.0.resize_with(place + 1, || None);
        }
        self.0[place] = Some((ticket.number, entry));
    }

    fn get(&mut self, ticket: Ticket) -> Option<&mut T> {
        let (number, entry) = self.0.get_mut(ticket.place as usize)?.as_mut()?;
        (*number == ticket.number).then_some(entry)
    }

    fn take(&mut self, ticket: Ticket) -> Option<T> {
        Some(self.0.get_mut(ticket.place as usize)?.take_if(|(number, _)| *number == ticket.number)?.1)
    }

    fn values(&self) -> impl Iterator<Item = &T> {
        self.0.iter().flatten().map(|(_, entry)| entry)
    }
}
