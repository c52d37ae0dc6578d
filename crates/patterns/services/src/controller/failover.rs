//! The primary of a database, and how a replica takes its place.
//!
//! The instances learn of a failover at once, and callers after `known_after`, as with a name in DNS. So for a while callers may reach
//! the former primary, which is read-only then.

use super::Controller;
use crate::FAILOVERS;
use crate::message::{List, Msg, Timer};
use faultlab_core::actor::Context;
use faultlab_core::engine::{LocalTime, NodeId, Span};
use std::sync::Arc;

/// The roles in a database.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Failover {
    /// How long the primary must be gone.
    after: Span,
    pub(super) primary: u32,
    gone_since: Option<LocalTime>,
    /// The instances that answer reads: the replicas that are ready, or else the primary.
    readers: Arc<[u32]>,
}

impl Failover {
    pub(super) fn new(after: Span, instances: u32) -> Self {
        let first_reader = u32::from(instances > 1);
        Self { after, primary: 0, gone_since: None, readers: (first_reader..instances).collect() }
    }

    /// Whether the primary is gone, and no replica has taken its place yet.
    pub(super) fn is_pending(&self) -> bool {
        self.gone_since.is_some()
    }
}

impl Controller {
    /// If the service is a database, replaces the list of the `ready` instances by the primary. Returns whether the readers have changed.
    pub(super) fn keep_primary(&mut self, ready: &mut Vec<u32>, ctx: &mut Context<Msg>) -> bool {
        let Some(failover) = &mut self.failover else { return false };
        let former = failover.primary;
        if ready.contains(&former) {
            failover.gone_since = None;
        } else {
            let gone_for = ctx.steady().since(*failover.gone_since.get_or_insert(ctx.steady()));
            if gone_for < failover.after {
                ctx.arm(Timer::Failover, failover.after - gone_for);
            } else if let Some(replica) = ready.first() {
                ctx.count(FAILOVERS, 1);
                failover.primary = *replica;
                failover.gone_since = None;
            }
        }
        let primary = failover.primary;
        let mut readers = std::mem::replace(ready, vec![primary]);
        readers.retain(|place| *place != primary);
        if readers.is_empty() {
            readers.push(primary);
        }
        let has_changed = *readers != *failover.readers;
        failover.readers = readers.into();
        if primary != former {
            self.save(ctx);
            self.tell_primary(&self.plan.to, ctx);
        }
        has_changed
    }

    /// Tells instances of a database which of them is the primary.
    pub(super) fn tell_primary(&self, instances: &[NodeId], ctx: &mut Context<Msg>) {
        let Some(failover) = &self.failover else { return };
        for instance in instances {
            ctx.send(
                *instance,
                Msg::Endpoints { list: List::Service(self.plan.service), usable: [failover.primary].into() },
            );
        }
    }

    /// Tells the callers of a database which instances answer reads.
    pub(super) fn tell_replicas(&self, ctx: &mut Context<Msg>) {
        let Some(failover) = &self.failover else { return };
        for caller in &self.plan.callers {
            let usable = Arc::clone(&failover.readers);
            ctx.send(*caller, Msg::Endpoints { list: List::Replicas(self.plan.service), usable });
        }
    }
}
