//! Leases in a log: the leader renews those that last, and proposes the end of the others at its next sweep.
//!
//! When the end takes effect depends on the network, so `no-lease-outlives-its-bound` can judge that only in the calm.

use super::registry::Roll;
use super::{Ruling, Turn};
use crate::registry::message::{Msg, Timer, Told, Wish};
use crate::registry::name::{Occupant, Service};
use crate::registry::revision::{Change, Revision};
use crate::registry::server::Server;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{LocalTime, NodeId};

/// When the leases of a registry can have begun at the latest.
#[derive(Default)]
pub(super) struct Leases {
    /// The highest reading of its clock.
    latest: LocalTime,
    /// When it last had reason to begin all leases anew, and the lease at each address.
    all: LocalTime,
    each: OrderedMap<NodeId, LocalTime>,
    term: Option<u64>,
    requests: OrderedMap<NodeId, (u32, Service, Occupant)>,
    /// Its catalogue claimed to have changes that are compacted. `lists-follow-the-history` judges that.
    skipped: bool,
}

impl Leases {
    /// The catalogue was at the revision `before` when the step began.
    pub(super) fn look(&mut self, turn: &Turn, server: &Server, roll: &Roll, before: Revision) -> Ruling {
        self.latest = self.latest.max(turn.clock());
        if std::mem::replace(&mut self.term, server.leads()) != self.term {
            self.all = self.latest;
        }
        let changes = server.catalog().revision().saturating_sub(before);
        if changes > turn.config.retention.into() {
            (self.all, self.skipped) = (self.latest, self.skipped || server.catalog().since(before).is_ok());
        } else if changes > 0 {
            for event in server.catalog().latest_changes().take(changes as usize) {
                if let Change::Put { occupant, .. } = event.change {
                    self.each.insert(occupant.address, self.latest);
                }
            }
        }
        if let Some((from, &Msg::Ask { nonce, service, occupant, wish: Wish::Register | Wish::Renew, .. })) =
            turn.received()
        {
            self.each.insert(from, self.latest);
            self.requests.insert(from, (nonce, service, occupant));
        }
        // A log ignores the proposals of a server that has lost the count of its starts.
        if self.term.is_none() || self.skipped || changes > 0 || turn.boots() <= turn.world.incarnation(turn.node) {
            return Ok(());
        }
        for (to, message) in turn.sent {
            if let Msg::Told { nonce, answer: Told::Unknown } = message
                && let Some(&(_, service, instance)) = self.requests.get(to).filter(|(request, ..)| request == nonce)
            {
                demand!(
                    roll.ready(service, instance).is_none() || server.expires(instance),
                    "lists {instance:?}, but tells it to register"
                );
            }
        }
        if turn.fires(Timer::Sweep) && turn.config.self_preservation.is_none() {
            for (_, instance, _) in server.catalog().records() {
                let silence =
                    turn.clock().since(self.each.get(&instance.address).map_or(self.all, |at| self.all.max(*at)));
                demand!(
                    silence <= turn.config.lease || server.expires(instance),
                    "does not expire {instance:?} after {silence} without a renewal"
                );
            }
        }
        Ok(())
    }
}
