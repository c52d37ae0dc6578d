//! What applications, banks and the broker say to each other.

use super::disk::Disk;
use crate::business::{Deal, DealId, Lines};
use faultlab_core::actor::Protocol;
use faultlab_core::engine::NodeId;
use faultlab_core::engine::trace::Outcome;
use faultlab_scenario::kit::client;
use std::sync::Arc;

/// An event: money is on its way to another bank. Its number says whether it has been seen before.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Event {
    /// The transfer that it belongs to.
    pub deal: DealId,
    /// The event's place among those of its transfer.
    pub place: u16,
    /// The bank that is to credit it.
    pub to: NodeId,
    /// What it credits.
    pub lines: Lines,
}

/// The events of a transfer, shared rather than copied.
pub type Events = Arc<[Event]>;

/// The number of an event: its transfer, and its place among those of the transfer.
pub type EventId = (DealId, u16);

impl Event {
    pub fn id(&self) -> EventId {
        (self.deal, self.place)
    }
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Msg {
    /// An application asks the payer's bank for a transfer. Sent again under the same number until the bank answers.
    Pay {
        deal: DealId,
        /// What the payer's account loses.
        lines: Lines,
        /// What others are to be told.
        events: Events,
    },
    /// The payer's bank has committed the transfer, or has refused it for good.
    Paid { deal: DealId, committed: bool },
    /// A bank that publishes after it has committed says to itself that its commit is on disk.
    Durable {
        /// What is to be published.
        events: Events,
    },
    /// A bank hands an event to the broker. Sent again until the broker has it, if the bank keeps it until then.
    Publish { event: Event },
    /// The broker has the event, which is on disk.
    Published { id: EventId },
    /// The broker hands an event to the bank that it is for. Sent again until the bank answers: at least once.
    Deliver { event: Event },
    /// The bank has carried the event out, now or earlier, which is on disk.
    Delivered { id: EventId },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// Look through the tables for what has to be sent again.
    Scan,
    /// On a bank that publishes after it has committed: now.
    Publish(DealId),
    /// On an application: this transfer has waited for an answer.
    Wait(DealId),
    /// On an application: this transfer has taken too long.
    GiveUp(DealId),
}

impl From<client::Timer> for Timer {
    fn from(timer: client::Timer) -> Self {
        match timer {
            client::Timer::Retry(deal) => Self::Wait(DealId(deal)),
            client::Timer::GiveUp(deal) => Self::GiveUp(DealId(deal)),
        }
    }
}

/// What an application tells in the end.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Answer {
    /// The payer's bank has committed; the receivers will get the money.
    Committed(DealId),
    /// The payer's bank has refused, or there cannot be such a transfer.
    Refused,
    /// No answer came in time.
    Unknown(DealId),
}

impl Answer {
    /// What the answer says about the effect.
    pub fn outcome(self) -> Outcome {
        match self {
            Self::Committed(_) => Outcome::Ok,
            Self::Refused => Outcome::Failed,
            Self::Unknown(_) => Outcome::Unknown,
        }
    }
}

impl Protocol for Msg {
    type Timer = Timer;
    type Op = Deal;
    type Ret = Answer;
    type Disk = Disk;

    fn kind(&self) -> &'static str {
        match self {
            Self::Pay { .. } => "pay",
            Self::Paid { .. } => "paid",
            Self::Durable { .. } => "durable",
            Self::Publish { .. } => "publish",
            Self::Published { .. } => "published",
            Self::Deliver { .. } => "deliver",
            Self::Delivered { .. } => "delivered",
        }
    }

    fn kinds() -> Vec<&'static str> {
        vec!["pay", "paid", "durable", "publish", "published", "deliver", "delivered"]
    }
}
