//! Questions that wait: long polling and blocking queries.
//!
//! A client that has a list as of some revision asks for the next one, and the registry keeps the question until there is
//! one or the time is up. Consul calls it a blocking query and answers with the list (agent/blockingquery: 5 minutes unless
//! the client says otherwise, 10 at most, and a sixteenth of it at random so that clients do not march in step). Nacos'
//! configuration service calls it a long poll: it keeps the question for 29.5 of 30 s and answers only that there is
//! something new.
//!
//! The trap is the change that comes between the client's list and its question: a registry that waits for *the next
//! change* instead of comparing revisions first has lost it.

use crate::registry::name::Service;
use crate::registry::revision::Mark;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{LocalTime, NodeId, Span};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Waiter {
    pub query: u32,
    pub service: Service,
    /// What the client has.
    pub since: Mark,
    pub came: LocalTime,
    /// When it must be answered.
    pub until: LocalTime,
    /// Whether the answer should bring the list.
    pub full: bool,
}

/// All questions that wait; each client has one.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Waiting(OrderedMap<NodeId, Waiter>);

impl Waiting {
    /// Keeps a question, in place of the one that this client had.
    pub fn keep(&mut self, client: NodeId, waiter: Waiter) {
        self.0.insert(client, waiter);
    }

    /// Takes out the questions that `ripe` picks.
    pub fn take(&mut self, mut ripe: impl FnMut(&Waiter) -> bool) -> Vec<(NodeId, Waiter)> {
        if self.0.is_empty() {
            return Vec::new();
        }
        let taken: Vec<_> =
            self.0.iter().filter(|(_, waiter)| ripe(waiter)).map(|(client, waiter)| (*client, *waiter)).collect();
        taken.iter().for_each(|(client, _)| {
            self.0.remove(client);
        });
        taken
    }

    /// How long until the first of them must be answered.
    pub fn next(&self, now: LocalTime) -> Option<Span> {
        self.0.values().map(|waiter| waiter.until.since(now)).min()
    }
}
