//! How updates get from one replica to another: exactly once, and in causal order.

use super::Replica;
use crate::crdt::message::{Change, Msg};
use crate::crdt::types::Dots;
use crate::crdt::{BYTES, Bug, HELD_BACK, OVERFLOWS, STATES};
use faultlab_core::actor::{Context, Protocol};
use faultlab_core::engine::NodeId;
use std::sync::Arc;

pub(super) fn send(peer: NodeId, changes: Vec<Arc<Change>>, ctx: &mut Context<Msg>) {
    if let Some(Change::State(_)) = changes.first().map(Arc::as_ref) {
        ctx.count(STATES, 1);
    }
    let message = Msg::Changes(changes);
    ctx.count(BYTES, message.size().into());
    ctx.send(peer, message);
}

impl Replica {
    pub(super) fn on_pull(&mut self, peer: NodeId, seen: &Dots, ctx: &mut Context<Msg>) {
        self.on_confirm(peer, seen, ctx);
        if seen.covers(self.document.seen()) {
            return;
        }
        // A peer that is behind the log would get a gap, so it gets the whole state.
        if self.log.reaches(seen) || self.config.has(Bug::TruncatedLog) {
            send(peer, self.log.since(seen), ctx);
        } else {
            send(peer, vec![self.state()], ctx);
        }
    }

    pub(super) fn on_confirm(&mut self, peer: NodeId, seen: &Dots, ctx: &mut Context<Msg>) {
        self.confirmed[peer.index()].merge(seen);
        self.acknowledge(ctx);
    }

    pub(super) fn on_change(&mut self, peer: NodeId, change: Arc<Change>, ctx: &mut Context<Msg>) {
        if !change.is_ready_for(self.document.seen()) && !self.config.has(Bug::NoCausalOrder) {
            return self.hold_back(peer, change, ctx);
        }
        self.deliver(peer, &change, ctx);
        while let Some((peer, change)) = self.next_ready() {
            self.deliver(peer, &change, ctx);
        }
    }

    /// What it waits for may be lost for ever, so the queue has a limit. Anti-entropy brings a dropped change again.
    fn hold_back(&mut self, peer: NodeId, change: Arc<Change>, ctx: &mut Context<Msg>) {
        ctx.count(HELD_BACK, 1);
        self.held_back.push_back((peer, change));
        if self.held_back.len() > self.config.buffer as usize {
            ctx.count(OVERFLOWS, 1);
            self.held_back.pop_front();
        }
    }

    fn next_ready(&mut self) -> Option<(NodeId, Arc<Change>)> {
        let place = self.held_back.iter().position(|(_, change)| change.is_ready_for(self.document.seen()))?;
        self.held_back.remove(place)
    }

    fn deliver(&mut self, peer: NodeId, change: &Arc<Change>, ctx: &mut Context<Msg>) {
        // Operations are not idempotent: a second increment would count.
        if change.is_new_to(self.document.seen()) || self.config.has(Bug::AppliedTwice) {
            change.apply_to(&mut self.document);
            self.keep(change, None, ctx);
        }
        if self.config.copies > 1 {
            ctx.send(peer, Msg::Confirm(self.document.seen().clone()));
        }
    }
}
