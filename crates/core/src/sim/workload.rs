//! What clients are asked, and when.
//!
//! A closed loop asks a client again once it has answered and thought for a while: slow answers mean fewer questions,
//! as with people at a terminal. An open loop asks at its own pace whatever happens, as the public does with a web site;
//! only an open loop can overload.

use super::pace::Haste;
use crate::actor::Protocol;
use crate::engine::distribution::Distribution;
use crate::engine::ordered::Sorting;
use crate::engine::queue::EventId;
use crate::engine::random::{Domain, Draws, Stream};
use crate::engine::trace::Outcome;
use crate::engine::{Factor, NodeId, Rate, Span, SpanRange, Time};
use std::collections::VecDeque;
use std::fmt;

/// What clients are asked, and how their answers count.
pub trait Workload<P: Protocol>: Send {
    /// The operation number `number` (from zero) of client `client` (from zero); `None` when this client has done its part.
    fn next(&mut self, client: usize, number: u64, rng: &mut Stream) -> Option<P::Op>;

    /// How the operation ended, by its answer.
    fn outcome(&self, ret: &P::Ret) -> Outcome;

    /// How long a `gap` between two operations takes that begins `now`. A load that changes over time stretches the gaps of its pace.
    fn stretch(&self, now: Time, gap: Span) -> Span {
        let _ = now;
        gap
    }
}

/// No operations: for clusters without clients, whose nodes are busy by themselves.
#[derive(Clone, Copy, Debug, Default)]
pub struct Nothing;

impl<P: Protocol> Workload<P> for Nothing {
    fn next(&mut self, _: usize, _: u64, _: &mut Stream) -> Option<P::Op> {
        None
    }

    fn outcome(&self, _: &P::Ret) -> Outcome {
        Outcome::Unknown
    }
}

/// When clients are asked.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Pace {
    /// Each client is asked again this long after it answered.
    Closed {
        /// The time to think.
        think: SpanRange,
    },
    /// Each client is asked at fixed intervals.
    Constant {
        /// Operations of all clients together.
        rate: Rate,
    },
    /// Each client is asked at intervals that remember nothing (a Poisson process).
    Poisson {
        /// Operations of all clients together, on average.
        rate: Rate,
    },
}

/// An operation that a client is asked at a given moment.
pub struct Asking<P: Protocol> {
    /// When. A client that is down then is asked when it is back.
    pub at: Time,
    /// Whom.
    pub client: NodeId,
    /// What.
    pub op: P::Op,
}

impl<P: Protocol> fmt::Debug for Asking<P> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "at {} {} {:?}", self.at, self.client, self.op)
    }
}

/// A workload and its pace.
pub struct Load<P: Protocol> {
    /// What is asked.
    pub workload: Box<dyn Workload<P>>,
    /// When.
    pub pace: Pace,
    /// No operation begins before this moment.
    pub from: Time,
    /// No operation begins at or after this moment.
    pub until: Time,
}

impl<P: Protocol> fmt::Debug for Load<P> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Load").field("pace", &self.pace).finish_non_exhaustive()
    }
}

/// Asks the clients of one run.
pub(super) struct Driver<P: Protocol> {
    workload: Box<dyn Workload<P>>,
    closed: bool,
    /// Whether what is asked, and when, was listed beforehand.
    listed: bool,
    gap: Distribution,
    haste: Haste,
    from: Time,
    until: Time,
    clients: Vec<Asked>,
    /// The listed operations. Each is taken out when it is asked.
    operations: Vec<Option<P::Op>>,
}

/// One client, as its driver knows it.
struct Asked {
    node: NodeId,
    /// When it is still to be asked a listed operation, and the place of that in the list.
    list: VecDeque<(Time, usize)>,
    rng: Stream,
    key: u64,
    number: u64,
    gaps: u64,
    /// When it is asked next, if the run is long enough, and the event of that.
    next: (Time, Option<EventId>),
    /// Whether it was down when it was to be asked.
    missed: bool,
}

impl Asked {
    /// These clients. The timetable has the time, the place and the client of each listed operation.
    fn all(nodes: &[NodeId], mut timetable: Vec<(Time, usize, NodeId)>, seed: u64) -> Vec<Self> {
        let asked = |node: &NodeId| Self {
            node: *node,
            list: VecDeque::new(),
            rng: Stream::new(seed, Domain::Client, u64::from(node.0)),
            key: Draws::key(seed, Domain::Client, u64::from(node.0)),
            number: 0,
            gaps: 0,
            next: (Time::ZERO, None),
            missed: false,
        };
        let mut clients: Vec<Self> = nodes.iter().map(asked).collect();
        timetable.order_by_key(|(at, ..)| *at);
        for (at, place, node) in timetable {
            if let Some(client) = clients.iter_mut().find(|client| client.node == node) {
                client.list.push_back((at, place));
            }
        }
        clients
    }
}

impl<P: Protocol> Driver<P> {
    pub(super) fn new(load: Load<P>, asked: Vec<Asking<P>>, clients: &[NodeId], seed: u64) -> Self {
        let (closed, gap) = match load.pace {
            Pace::Closed { think } => (true, Distribution::from(think)),
            Pace::Constant { rate } => (false, Distribution::Constant(rate.interval().times(clients.len() as u64))),
            Pace::Poisson { rate } => (false, Distribution::exponential(rate.interval().times(clients.len() as u64))),
        };
        let listed = !asked.is_empty();
        let mut timetable = Vec::new();
        let mut operations = Vec::new();
        for Asking { at, client, op } in asked {
            timetable.push((at, operations.len(), client));
            operations.push(Some(op));
        }
        let clients = Asked::all(clients, timetable, seed);
        let closed = closed && !listed;
        let Load { workload, from, until, .. } = load;
        Self { workload, closed, listed, gap, haste: Haste::default(), from, until, clients, operations }
    }

    /// Whether clients are asked again only after they answered.
    pub(super) fn is_closed(&self) -> bool {
        self.closed
    }

    pub(super) fn clients(&self) -> usize {
        self.clients.len()
    }

    pub(super) fn node(&self, client: usize) -> NodeId {
        self.clients[client].node
    }

    pub(super) fn client_of(&self, node: NodeId) -> Option<usize> {
        self.clients.binary_search_by_key(&node, |client| client.node).ok()
    }

    /// When the client is asked first: at a moment of its own, so that clients do not march in step.
    pub(super) fn first(&mut self, client: usize) -> Option<Time> {
        if self.listed {
            return self.after(client, Time::ZERO);
        }
        let gap = self.draw_gap(client);
        let offset = match &self.gap {
            Distribution::Constant(gap) => gap.as_nanos() / self.clients.len() as u64 * client as u64,
            _ => gap.as_nanos(),
        };
        self.plan(client, self.from + self.workload.stretch(self.from, Span::from_nanos(offset)))
    }

    /// When the client is asked again, counted from `now`.
    pub(super) fn after(&mut self, client: usize, now: Time) -> Option<Time> {
        if self.listed {
            return self.clients[client].list.front().map(|(at, _)| (*at).max(now));
        }
        let gap = self.draw_gap(client);
        self.plan(client, (now + self.workload.stretch(now, gap)).max(self.from))
    }

    /// The client is asked next at this time, unless no operation begins any more.
    #[inline]
    fn plan(&mut self, client: usize, at: Time) -> Option<Time> {
        self.clients[client].next = (at, None);
        (at < self.until).then_some(at)
    }

    /// Lets operations begin until a later time. Returns the clients that were no longer asked.
    pub(super) fn prolong(&mut self, until: Time) -> Vec<usize> {
        let earlier = std::mem::replace(&mut self.until, until);
        (0..self.clients.len()).filter(|client| self.clients[*client].next.0 >= earlier).collect()
    }

    /// The client will be asked by this event.
    #[inline]
    pub(super) fn asks(&mut self, client: usize, by: EventId) {
        self.clients[client].next.1 = Some(by);
    }

    /// The clients that are asked at a pace.
    pub(super) fn paced(&self) -> Vec<NodeId> {
        let mut paced = Vec::new();
        if !self.listed {
            for client in &self.clients {
                paced.push(client.node);
            }
        }
        paced
    }

    /// Clients are asked `times` as often from now on, or no longer if a surge ends.
    pub(super) fn surge(&mut self, fault: usize, times: Option<Factor>) {
        self.haste.change(fault, times);
    }

    /// The event by which a client was to be asked, and when it is to be asked now; `None` if it is not waited for.
    pub(super) fn hasten(&mut self, client: usize, now: Time) -> Option<(Option<EventId>, Option<Time>)> {
        let (due, event) = self.clients[client].next;
        if self.listed || due <= now {
            return None;
        }
        let at = self.plan(client, self.haste.move_on(now, due).max(self.from));
        self.clients[client].next.1 = event;
        Some((event, at))
    }

    /// The client is down: it is asked again when it is back.
    pub(super) fn miss(&mut self, client: usize) {
        self.clients[client].missed = true;
    }

    /// The client that `node` is, if it was missed.
    pub(super) fn take_missed(&mut self, node: NodeId) -> Option<usize> {
        let client = self.client_of(node)?;
        std::mem::take(&mut self.clients[client].missed).then_some(client)
    }

    fn draw_gap(&mut self, client: usize) -> Span {
        let client = &mut self.clients[client];
        client.gaps += 1;
        self.haste.shorten(self.gap.draw(Draws::of(client.key, client.gaps).bits(0)))
    }

    pub(super) fn next(&mut self, client: usize) -> Option<P::Op> {
        let asked = &mut self.clients[client];
        if self.listed {
            let (_, place) = asked.list.pop_front()?;
            return self.operations[place].take();
        }
        let number = asked.number;
        asked.number += 1;
        self.workload.next(client, number, &mut asked.rng)
    }

    pub(super) fn outcome(&self, ret: &P::Ret) -> Outcome {
        self.workload.outcome(ret)
    }
}
