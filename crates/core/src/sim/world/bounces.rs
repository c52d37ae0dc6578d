//! What the peers of a crashed node are told. Most protocols tell them nothing; those that model connections refuse and reset them.

use super::World;
use crate::actor::{Effect, Input, Protocol, Undelivered};
use crate::engine::NodeId;
use crate::engine::trace::RecordId;

impl<P: Protocol> World<P> {
    /// The messages that go out when a node crashes now, each with its receiver.
    pub(super) fn resets(&self, node: NodeId) -> Vec<(NodeId, P)> {
        let host = &self.hosts[node.index()];
        let mut resets = host.node.actor().on_crash();
        for waiting in &host.inbox {
            if let Input::Message { from, message } = &waiting.input
                && let Some(reset) = message.bounce(Undelivered::Unread)
            {
                resets.push((*from, reset));
            }
        }
        let mut unsent = |effect: &Effect<P>| {
            if let Effect::Send { to, message } = effect
                && let Some(reset) = message.bounce(Undelivered::Unsent)
            {
                resets.push((*to, reset));
            }
        };
        for held in &host.held {
            unsent(&held.effect);
        }
        for effect in &host.deferred {
            unsent(effect);
        }
        resets
    }

    /// Sends messages in the name of a node that is down. The network may lose them like any other.
    #[cold]
    pub(super) fn send_for(&mut self, node: NodeId, messages: Vec<(NodeId, P)>, cause: RecordId) {
        for (to, message) in messages {
            self.transmit(node, to, message, cause);
        }
    }
}
