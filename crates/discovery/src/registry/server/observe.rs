//! What properties read of a registry. No decision depends on it.

use super::Server;
use super::replicated::Open;
use super::waiting::Waiter;
use crate::registry::message::Msg;
use crate::registry::name::Occupant;
use faultlab_core::actor::Input;
use faultlab_core::engine::{LocalTime, NodeId};

impl Server {
    /// A step begins.
    pub(super) fn note(&mut self, input: Option<Input<Msg>>) {
        self.transcript.note(input);
        self.watches.transcript.note(None);
    }

    /// What it sent in its latest step, to watchers and to others.
    pub(crate) fn sent(&self) -> impl Iterator<Item = &(NodeId, Msg)> {
        self.watches.transcript.sent.iter().chain(&self.transcript.sent)
    }

    /// The queries that wait for a change.
    pub(crate) fn waiters(&self) -> impl Iterator<Item = (&NodeId, &Waiter)> {
        self.waiting.0.iter()
    }

    /// How many requests wait for a change or for the log.
    pub(crate) fn unanswered(&self) -> usize {
        self.waiting.0.len() + self.open.values().filter(|open| !matches!(open, Open::Expiry(_))).count()
    }

    pub(crate) fn has_lease(&self, instance: Occupant) -> bool {
        self.leases.age(instance, LocalTime::default()).is_some()
    }

    /// Whether the expiry of this instance waits for the log.
    pub(crate) fn expires(&self, instance: Occupant) -> bool {
        self.open.values().any(|open| matches!(open, Open::Expiry(all) if all.contains(&instance)))
    }

    /// How many requests and expiries wait for the log.
    pub(crate) fn proposals(&self) -> usize {
        self.open.len()
    }
}
