//! How messages, writes and answers look in traces, conversations and failure cards: short, and for people only.

use super::disk::Write;
use super::message::{Answer, Event, EventId, Msg};
use std::fmt::{Debug, Display, Formatter, Result};

/// `d3.1.1/0`: the transfer, and the event's place among its events.
pub(super) struct Id(pub(super) EventId);

impl Display for Id {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        write!(f, "{:?}/{}", self.0.0, self.0.1)
    }
}

impl Debug for Event {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        write!(f, "{} for {} {:?}", Id(self.id()), self.to, self.lines)
    }
}

impl Debug for Msg {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            Self::Pay { deal, lines, events } => write!(f, "pay {deal:?} {lines:?}, events {events:?}"),
            Self::Paid { deal, committed: true } => write!(f, "paid {deal:?}: committed"),
            Self::Paid { deal, committed: false } => write!(f, "paid {deal:?}: refused"),
            Self::Durable { events } => write!(f, "durable {events:?}"),
            Self::Publish { event } => write!(f, "publish {event:?}"),
            Self::Published { id } => write!(f, "published {}", Id(*id)),
            Self::Deliver { event } => write!(f, "deliver {event:?}"),
            Self::Delivered { id } => write!(f, "delivered {}", Id(*id)),
        }
    }
}

impl Debug for Answer {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            Self::Committed(deal) => write!(f, "committed {deal:?}"),
            Self::Refused => f.write_str("refused"),
            Self::Unknown(deal) => write!(f, "unknown outcome of {deal:?}"),
        }
    }
}

impl Debug for Write {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            Self::Open { ledger } => write!(f, "open books {ledger:?}"),
            Self::Commit { deal, lines, events, .. } => write!(f, "commit {deal:?} {lines:?}, events {events:?}"),
            Self::Refuse { deal } => write!(f, "refuse {deal:?}"),
            Self::Mark { id } => write!(f, "mark {} as published", Id(*id)),
            Self::Later { id, due } => write!(f, "send {} again, due at {due}", Id(*id)),
            Self::Consume { event } => write!(f, "consume {event:?}"),
            Self::Accept { event, due } => write!(f, "accept {event:?}, due at {due}"),
            Self::Delivered { id } => write!(f, "delivered {}", Id(*id)),
            Self::Boot => f.write_str("boot"),
        }
    }
}
