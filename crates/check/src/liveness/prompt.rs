//! Promptness: once a fault-free period has lasted, no operation waits for a timeout.
//!
//! Clients that repeat their requests hide much. A server that forgets to send a message, or sends it only when a timer fires, costs
//! them one timeout each time, and the bound of a [`Service`](super::Service) has room for several. So this judge knows no timeouts. It
//! allows a number of steps, each as long as the longest delay of a message, a disk or a busy node in the present fault-free period.
//!
//! The first operation of a client in such a fault-free period is not judged: the client may first have to find out whom to ask.

use crate::Property;
use faultlab_core::actor::OpId;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{NodeId, Span, Text, Time};
use faultlab_core::text;

pub(super) const PROMPT: Property = Property::always(
    "prompt-when-healthy",
    "Once nothing has gone wrong for a while, an operation takes no longer than its messages and disk writes",
    "A client that asks again hides that a server forgot to answer. It costs a timeout each time.",
);

/// Judges how long operations take.
pub(super) struct Prompt {
    pub(super) settled: Span,
    steps: u64,
    /// The order of things, and since when it is known.
    order: (Option<u64>, Time),
    open: OrderedMap<OpId, Asked>,
    /// Clients that were answered, and under which order.
    served: OrderedMap<NodeId, Option<u64>>,
    pub(super) has_judged: bool,
}

/// An operation that has not ended.
#[derive(Clone, Copy)]
struct Asked {
    client: NodeId,
    at: Time,
    order: Option<u64>,
    judged: bool,
}

/// An operation that took too long.
pub(super) struct Late {
    took: Span,
    bound: Span,
    /// Under which order of things it must not.
    pub(super) order: Option<u64>,
}

impl Late {
    pub(super) fn text(&self) -> Text {
        text!("took {}, and its messages and disk writes took at most {} together", self.took, self.bound)
    }
}

impl Prompt {
    pub(super) fn new(settled: Span, steps: u64) -> Self {
        let (open, served) = (OrderedMap::new(), OrderedMap::new());
        Self { settled, steps, order: (None, Time::ZERO), open, served, has_judged: false }
    }

    /// A client asks for something; nothing has gone wrong since `healthy_since`.
    pub(super) fn begin(
        &mut self,
        id: OpId,
        client: NodeId,
        order: Option<u64>,
        healthy_since: Option<Time>,
        now: Time,
    ) {
        if self.order.0 != order {
            self.order = (order, now);
        }
        let steady =
            healthy_since.is_some_and(|healthy_since| now.since(healthy_since.max(self.order.1)) >= self.settled);
        if !steady || order.is_none() {
            self.served.clear();
            // It is not judged, but later operations of its client may wait behind it.
            self.open.insert(id, Asked { client, at: now, order: None, judged: false });
            return;
        }
        let waits = self.open.values().any(|other| other.client == client);
        let judged = self.served.remove(&client) == Some(order) && !waits;
        self.open.insert(id, Asked { client, at: now, order, judged });
    }

    /// An operation ends. Returns whose it was and how long it took, if that was too long.
    pub(super) fn end(
        &mut self,
        id: OpId,
        answered: bool,
        healthy_since: Option<Time>,
        slowest: Span,
        now: Time,
    ) -> Option<(NodeId, Late)> {
        if self.open.is_empty() {
            return None;
        }
        let Asked { client, at, order, judged } = self.open.remove(&id)?;
        if answered {
            self.served.insert(client, order);
        }
        let (took, bound) = (now.since(at), slowest.times(self.steps));
        let judged = judged && healthy_since.is_some_and(|healthy_since| healthy_since < at);
        self.has_judged |= judged;
        (judged && took > bound).then_some((client, Late { took, bound, order }))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MILLI: Span = Span::from_millis(1);

    fn at(millis: u64) -> Time {
        Time::ZERO + Span::from_millis(millis)
    }

    /// Whether an operation that takes so many milliseconds is late, after one that was answered, in a fault-free period from 100 ms on.
    fn late(began: u64, took: u64) -> bool {
        let (mut prompt, healthy_since, client) = (Prompt::new(Span::from_millis(50), 4), Some(at(100)), NodeId(1));
        prompt.begin(OpId(0), client, Some(0), Some(at(0)), at(60));
        prompt.end(OpId(0), true, Some(at(0)), MILLI, at(61));
        for (id, from, until) in [(1, began - 10, began - 1), (2, began, began + took)] {
            prompt.begin(OpId(id), client, Some(0), healthy_since, at(from));
            if prompt.end(OpId(id), true, healthy_since, MILLI, at(until)).is_some() {
                return true;
            }
        }
        false
    }

    #[test]
    fn an_operation_may_take_as_long_as_its_steps_once_the_fault_free_period_has_lasted() {
        assert!(late(170, 5));
        assert!(!late(170, 4), "four steps of a millisecond");
        assert!(!late(155, 5), "the client may not have known whom to ask");
    }

    #[test]
    fn a_fault_or_another_order_of_things_excuses_everything() {
        let mut prompt = Prompt::new(Span::from_millis(50), 4);
        let mut took = |order, healthy_since, begin, end| {
            prompt.begin(OpId(begin), NodeId(1), Some(order), Some(at(0)), at(begin));
            prompt.end(OpId(begin), true, Some(at(healthy_since)), MILLI, at(end)).is_some()
        };
        assert!(!took(0, 0, 40, 41));
        assert!(!took(0, 0, 100, 101), "the first one");
        assert!(!took(0, 120, 110, 130), "something went wrong meanwhile");
        assert!(took(0, 0, 140, 150));
        assert!(!took(1, 0, 160, 170), "another leader");
    }
}
