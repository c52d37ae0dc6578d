//! From spans to visits: what one service did for one request, and which calls it made meanwhile.
//!
//! A call has two spans if both ends are traced: the client's says how long the caller waited, the server's how long the work took. They are
//! one call here. What lies between two calls, such as the spans of a framework, belongs to the visit around it.
//!
//! Clocks of two hosts differ, so the times of a child can lie outside its parent's. Where the client's span is missing, the child is moved
//! into the parent, in the middle if there is room. What a service did between its calls is measured by its own clock alone.

use super::{Name, Recording, Side, Span};
use faultlab_core::engine::ordered::Sorting;

/// A request to a service.
#[derive(Debug)]
pub(super) struct Visit {
    pub(super) service: Name,
    pub(super) operation: Name,
    pub(super) instance: Option<Name>,
    /// When it began, by the clock of its host.
    pub(super) begin: u64,
    /// How long the service worked by itself.
    pub(super) alone: u64,
    /// Whether it failed although no call of it did.
    pub(super) failed: bool,
    /// Whether it failed for any reason.
    pub(super) failed_at_all: bool,
    /// Who waited for it.
    pub(super) caller: Caller,
    pub(super) calls: Vec<Made>,
}

/// Where a request came from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Caller {
    /// From outside.
    Outside,
    /// From a span that is not in the file.
    Missing,
    /// From a queue, or from a service that did not wait.
    Aside,
    /// From another visit.
    Service,
}

/// A call that a visit made.
#[derive(Clone, Copy, Debug)]
pub(super) struct Made {
    pub(super) to: To,
    pub(super) begin: u64,
    pub(super) end: u64,
    pub(super) failed: bool,
}

/// What was called.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum To {
    /// A visit, by its place.
    Visit(usize),
    /// Something that has no spans of its own, such as a database.
    Peer(Name),
}

const NONE: u32 = u32::MAX;

/// Spans and how they hang together, all by their places.
struct Tree<'r> {
    spans: &'r [Span],
    parents: Vec<u32>,
    /// Parents come before their children.
    order: Vec<u32>,
    /// The visit of each span.
    visits: Vec<u32>,
}

/// All visits of a recording.
pub(super) fn visits(recording: &mut Recording) -> Vec<Visit> {
    recording.sort();
    let spans = &recording.spans;
    let (parents, missing) = parents(spans);
    let mut tree = Tree { spans, order: Vec::new(), visits: vec![NONE; spans.len()], parents };
    tree.put_in_order();
    let (mut visits, roots) = tree.begin_visits(&missing);
    tree.add_calls(&mut visits, &roots);
    for (visit, root) in visits.iter_mut().zip(&roots) {
        let span = &spans[*root as usize];
        visit.alone = span.length - covered(&visit.calls, span.begin, span.begin + span.length).min(span.length);
        visit.failed = span.failed && !visit.calls.iter().any(|call| call.failed);
    }
    visits
}

/// The parent of each span, and whether it names one that is not there.
fn parents(spans: &[Span]) -> (Vec<u32>, Vec<bool>) {
    let mut places: Vec<u32> = (0..spans.len() as u32).collect();
    let key = |place: &u32| (spans[*place as usize].trace, spans[*place as usize].id);
    places.order_by_key(key);
    let all = |trace, id| {
        let from = places.partition_point(|place| key(place) < (trace, id));
        let to = places.partition_point(|place| key(place) <= (trace, id));
        &places[from..to]
    };
    let mut missing = vec![false; spans.len()];
    let one = |(place, span): (usize, &Span)| {
        let is = |side: Side| move |other: &&u32| spans[**other as usize].side == side && **other as usize != place;
        // Both ends of a call may have the same identifier.
        if span.side == Side::Server
            && let Some(client) = all(span.trace, span.id).iter().find(is(Side::Client))
        {
            return *client;
        }
        let found = if span.parent == 0 { &[] } else { all(span.trace, span.parent) };
        missing[place] = span.parent != 0 && found.is_empty();
        let same = found.iter().find(|other| spans[**other as usize].service == span.service);
        let parent = same.or_else(|| found.iter().find(is(Side::Server))).or(found.first());
        parent.copied().filter(|parent| *parent as usize != place).unwrap_or(NONE)
    };
    let parents = spans.iter().enumerate().map(one).collect();
    (parents, missing)
}

impl Tree<'_> {
    /// Finds the order. Broken files may have spans that are parts of each other; the first of them becomes a root.
    fn put_in_order(&mut self) {
        let count = self.spans.len();
        let mut children = vec![Vec::new(); count];
        for (place, parent) in self.parents.iter().enumerate().filter(|(_, parent)| **parent != NONE) {
            children[*parent as usize].push(place as u32);
        }
        let mut seen = vec![false; count];
        let roots = (0..count).filter(|place| self.parents[*place] == NONE).collect::<Vec<_>>();
        for root in roots.into_iter().chain(0..count) {
            if seen[root] {
                continue;
            }
            self.parents[root] = NONE;
            seen[root] = true;
            let mut open = vec![root as u32];
            while let Some(place) = open.pop() {
                self.order.push(place);
                for child in children[place as usize].iter().rev() {
                    if !std::mem::replace(&mut seen[*child as usize], true) {
                        open.push(*child);
                    }
                }
            }
        }
    }

    fn parent(&self, place: u32) -> Option<(u32, &Span)> {
        let parent = self.parents[place as usize];
        (parent != NONE).then(|| (parent, &self.spans[parent as usize]))
    }

    /// Whether a span begins a visit: it does if the service changes, or if one end of a call follows the other.
    fn begins(&self, place: u32) -> bool {
        let span = &self.spans[place as usize];
        self.parent(place).is_none_or(|(_, parent)| {
            let called = matches!(parent.side, Side::Client | Side::Producer);
            span.service != parent.service || called && matches!(span.side, Side::Server | Side::Consumer)
        })
    }

    /// Whether nothing waited for a span that begins a visit.
    fn is_aside(&self, place: u32) -> bool {
        let span = &self.spans[place as usize];
        let written = self.parent(place).is_some_and(|(_, parent)| parent.side == Side::Producer);
        span.side == Side::Consumer || span.follows || written
    }

    /// The visits without their calls, and the span that each begins with.
    fn begin_visits(&mut self, missing: &[bool]) -> (Vec<Visit>, Vec<u32>) {
        let (mut visits, mut roots) = (Vec::new(), Vec::new());
        for at in 0..self.order.len() {
            let place = self.order[at];
            if !self.begins(place) {
                self.visits[place as usize] = self.visits[self.parents[place as usize] as usize];
                continue;
            }
            let span = &self.spans[place as usize];
            let caller = match self.parent(place) {
                _ if self.is_aside(place) => Caller::Aside,
                Some(_) => Caller::Service,
                None if missing[place as usize] => Caller::Missing,
                None => Caller::Outside,
            };
            self.visits[place as usize] = visits.len() as u32;
            roots.push(place);
            visits.push(Visit {
                service: span.service,
                operation: span.operation,
                instance: span.instance,
                begin: span.begin,
                alone: 0,
                failed: false,
                failed_at_all: span.failed,
                caller,
                calls: Vec::new(),
            });
        }
        (visits, roots)
    }

    fn add_calls(&self, visits: &mut [Visit], roots: &[u32]) {
        // How many visits each span waited for, and whether there is a call within it.
        let mut called = vec![0_u32; self.spans.len()];
        let mut has_call = vec![false; self.spans.len()];
        let waited = |visit: usize, visits: &[Visit]| visits[visit].caller == Caller::Service;
        for place in self.order.iter().rev() {
            let Some((parent, _)) = self.parent(*place) else { continue };
            let visit = self.visits[*place as usize] as usize;
            let is_call = matches!(self.spans[*place as usize].side, Side::Client | Side::Producer);
            if roots[visit] != *place {
                has_call[parent as usize] |= has_call[*place as usize] || is_call;
            } else if waited(visit, visits) {
                called[parent as usize] += 1;
                has_call[parent as usize] = true;
            }
        }
        for place in &self.order {
            let span = &self.spans[*place as usize];
            let visit = self.visits[*place as usize] as usize;
            let whole = (span.begin, span.begin + span.length);
            if roots[visit] == *place
                && waited(visit, visits)
                && let Some((parent, client)) = self.parent(*place)
            {
                let around = (client.begin, client.begin + client.length);
                let alone = client.side == Side::Client && called[parent as usize] == 1;
                let (begin, end) = if alone { around } else { moved_into(whole, around) };
                let failed = span.failed || alone && client.failed;
                let caller = self.visits[parent as usize] as usize;
                visits[caller].calls.push(Made { to: To::Visit(visit), begin, end, failed });
            }
            let is_call = matches!(span.side, Side::Client | Side::Producer) && !has_call[*place as usize];
            if let Some(peer) = span.peer.filter(|_| is_call) {
                let made = Made { to: To::Peer(peer), begin: whole.0, end: whole.1, failed: span.failed };
                visits[visit].calls.push(made);
            }
        }
        visits.iter_mut().for_each(|visit| visit.calls.order_by_key(|call| (call.begin, call.end)));
    }
}

/// A time as it would be if it lay within another.
fn moved_into((begin, end): (u64, u64), around: (u64, u64)) -> (u64, u64) {
    if begin >= around.0 && end <= around.1 {
        return (begin, end);
    }
    let (length, room) = (end - begin, around.1 - around.0);
    if length >= room {
        return around;
    }
    let begin = around.0 + (room - length) / 2;
    (begin, begin + length)
}

/// How much of a time its calls take, those at once counted once. They are sorted by their beginnings.
fn covered(calls: &[Made], from: u64, to: u64) -> u64 {
    let (mut sum, mut until) = (0, from);
    for call in calls {
        let (begin, end) = (call.begin.clamp(until, to.max(until)), call.end.min(to));
        sum += end.saturating_sub(begin);
        until = until.max(end);
    }
    sum
}
