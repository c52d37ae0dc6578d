//! From spans to visits: what one service did for one request, and which calls it made meanwhile.
//!
//! A call has two spans if both ends are traced: the client's says how long the caller waited, the server's how long the work took. They are
//! one call here. What lies between two calls, such as the spans of a framework, belongs to the visit around it.
//!
//! Clocks of two hosts differ, so the times of a child can lie outside its parent's. Where the client's span is missing, the child is moved
//! into the parent, in the middle if there is room. What a service did between its calls is measured by its own clock alone.

use super::{Name, Side, Span, quantile};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet, Sorting};

/// Calls count as made at once if they overlap by more nanoseconds than clocks of microseconds err.
pub(super) const TOLERANCE: u64 = 2_000;

/// A call that ends so much later than its visit was not waited for, even by a clock of milliseconds.
pub(super) const LATE: u64 = 1_000_000;

#[derive(Debug)]
pub(super) struct Visit {
    pub(super) service: Name,
    pub(super) operation: Name,
    /// What it asks for, if its operation does not say.
    pub(super) subject: Option<Name>,
    pub(super) instance: Option<Name>,
    /// When it began, by the clock of its host.
    pub(super) begin: u64,
    pub(super) length: u64,
    /// Whether it failed, as it or its caller says.
    pub(super) failed: bool,
    /// Whether a rate limit of its own service has failed it.
    pub(super) is_rejected: bool,
    pub(super) file: u32,
    /// Whether its caller gave up or was told that the request is wrong, so that it does not show which calls it needs.
    pub(super) is_abandoned: bool,
    /// Who waited for it.
    pub(super) caller: Caller,
    /// The place of the visit that caused it.
    pub(super) parent: Option<usize>,
    pub(super) calls: Vec<Made>,
    /// The services that its calls lead to, directly or not.
    pub(super) reached: Vec<Name>,
    /// Whether one of its calls names nothing that it called.
    pub(super) has_nameless_call: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Caller {
    Outside,
    /// From a span that is not in the file.
    Missing,
    /// From a queue whose producer is not in the file.
    Aside,
    /// From a visit that did not wait.
    Producer,
    /// From another visit.
    Service,
}

/// A call that a visit made.
#[derive(Clone, Copy, Debug)]
pub(super) struct Made {
    pub(super) to: To,
    pub(super) begin: u64,
    pub(super) end: u64,
    /// How long the other end worked, if both ends have spans.
    pub(super) served: Option<u64>,
    pub(super) failed: bool,
    /// Whether it calls a peer, whose rate limit has failed it.
    pub(super) is_rejected: bool,
    /// The name of its span, if it calls a peer.
    pub(super) operation: Name,
    /// A number for what it asked, if its span says.
    pub(super) request: Option<u32>,
    /// Whether the caller gave up while the other end was at work.
    pub(super) timed_out: bool,
    /// Whether it is a message, for which the visit did not wait.
    pub(super) is_queued: bool,
    /// Whether the visit did not even wait until it was sent, so that it cannot fail the visit.
    pub(super) is_detached: bool,
}

impl Made {
    fn new(to: To, (begin, end): (u64, u64), failed: bool) -> Self {
        Self {
            to,
            begin,
            end,
            served: None,
            failed,
            is_rejected: false,
            operation: 0,
            request: None,
            timed_out: false,
            is_queued: false,
            is_detached: false,
        }
    }

    /// A message that is sent at this time.
    fn queued(visit: usize, at: u64, is_detached: bool) -> Self {
        Self { is_queued: true, is_detached, ..Self::new(To::Visit(visit), (at, at), false) }
    }

    /// When it would end in a scenario whose messages travel for `hop` nanoseconds.
    pub(super) fn simulated_end(&self, hop: u64) -> u64 {
        match (self.to, self.served) {
            (To::Peer(_), _) => self.end,
            (To::Visit(_), Some(served)) => self.end.min(self.begin + served + 2 * hop),
            (To::Visit(_), None) => self.end + 2 * hop,
        }
    }
}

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
    /// Whether each span names a parent that is not there.
    missing: Vec<bool>,
    /// Parents come before their children.
    order: Vec<u32>,
    /// The visit of each span.
    visits: Vec<u32>,
}

pub(super) fn visits(spans: &[Span]) -> Vec<Visit> {
    let mut tree = Tree::of(spans);
    let (mut visits, roots) = tree.begin_visits();
    tree.add_calls(&mut visits, &roots);
    add_reached(&mut visits);
    visits
}

fn add_reached(visits: &mut [Visit]) {
    /// So many are kept for each visit, so that a very long chain of services takes no memory.
    const MOST: usize = 64;
    // A visit comes before those that it calls.
    for place in (0..visits.len()).rev() {
        let mut reached = OrderedSet::new();
        for call in &visits[place].calls {
            match call.to {
                To::Visit(called) => {
                    reached.extend(visits[called].reached.iter().copied().chain([visits[called].service]))
                }
                To::Peer(name) => reached.extend([name]),
            }
        }
        visits[place].reached = reached.into_iter().take(MOST).collect();
    }
}

/// The place of each span with that of its parent, which has come before it.
pub(super) fn top_down(spans: &[Span]) -> Vec<(usize, Option<usize>)> {
    let tree = Tree::of(spans);
    tree.order.iter().map(|place| (*place as usize, tree.parent(*place).map(|(parent, _)| parent as usize))).collect()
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
        // A consumer is often in a trace of its own, with a link to its producer. So is a server that does not trust its client.
        if let Some(linked) = span.link.and_then(|(trace, id)| all(trace, id).first())
            && *linked as usize != place
            && (span.side != Side::Server || is(Side::Client)(&linked))
        {
            return *linked;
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

impl<'r> Tree<'r> {
    fn of(spans: &'r [Span]) -> Self {
        let (parents, missing) = parents(spans);
        let mut tree = Self { spans, order: Vec::new(), visits: vec![NONE; spans.len()], parents, missing };
        tree.put_in_order();
        tree
    }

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
            span.service != parent.service
                || span.link.is_some()
                || called && matches!(span.side, Side::Server | Side::Consumer)
        })
    }

    /// Whether nothing waited for a span that begins a visit.
    fn is_aside(&self, place: u32) -> bool {
        let span = &self.spans[place as usize];
        let written = self.parent(place).is_some_and(|(_, parent)| parent.side == Side::Producer);
        span.side == Side::Consumer || span.follows || span.link.is_some() && span.side != Side::Server || written
    }

    /// The visits without their calls, and the span that each begins with.
    fn begin_visits(&mut self) -> (Vec<Visit>, Vec<u32>) {
        let (mut visits, mut roots) = (Vec::<Visit>::new(), Vec::new());
        for at in 0..self.order.len() {
            let place = self.order[at];
            let span = &self.spans[place as usize];
            if !self.begins(place) {
                self.visits[place as usize] = self.visits[self.parents[place as usize] as usize];
                let visit = &mut visits[self.visits[place as usize] as usize];
                visit.subject = span.subject.or(visit.subject);
                continue;
            }
            let caller = match self.parent(place) {
                Some(_) if self.is_aside(place) => Caller::Producer,
                None if self.is_aside(place) => Caller::Aside,
                Some(_) => Caller::Service,
                None if self.missing[place as usize] => Caller::Missing,
                None => Caller::Outside,
            };
            self.visits[place as usize] = visits.len() as u32;
            roots.push(place);
            visits.push(Visit {
                service: span.service,
                operation: span.operation,
                subject: span.subject,
                instance: span.instance,
                begin: span.begin,
                length: span.length,
                failed: span.failed,
                is_rejected: span.is_rejected,
                file: span.file,
                is_abandoned: span.is_cancelled || span.blames_request,
                caller,
                parent: self.parent(place).map(|(parent, _)| self.visits[parent as usize] as usize),
                calls: Vec::new(),
                reached: Vec::new(),
                has_nameless_call: false,
            });
        }
        (visits, roots)
    }

    /// The services, operations and peers of calls for which requests do not wait. Many of those end in time by chance.
    fn unawaited(&self, visits: &[Visit]) -> OrderedSet<(Name, Name, Name)> {
        let mut counts: OrderedMap<(Name, Name, Name), (u64, u64)> = OrderedMap::new();
        for (span, visit) in self.spans.iter().zip(&self.visits) {
            let visit = &visits[*visit as usize];
            let Some(peer) = span.peer.filter(|_| !visit.failed && visit.length > 0) else { continue };
            let (late, all) = counts.entry((span.service, span.operation, peer)).or_default();
            *late += u64::from(span.begin + span.length > visit.begin + visit.length + LATE);
            *all += 1;
        }
        counts.into_iter().filter(|(_, (late, all))| late * 5 > *all).map(|(call, _)| call).collect()
    }

    /// The callers and the services whose visits begin after the call for them, as the jobs of an outbox do. The clocks of two
    /// hosts may differ too, but always by about the same time.
    fn deferred(&self, visits: &[Visit], roots: &[u32]) -> OrderedSet<(Name, Name)> {
        const VARYING: u64 = 100_000_000;
        let mut delays: OrderedMap<(Name, Name), Vec<u64>> = OrderedMap::new();
        for (visit, root) in visits.iter().zip(roots).filter(|(visit, _)| visit.caller == Caller::Service) {
            let Some((_, parent)) = self.parent(*root).filter(|(_, parent)| parent.length > 0) else { continue };
            let delay = visit.begin.saturating_sub(parent.begin + parent.length);
            delays.entry((parent.service, visit.service)).or_default().push(delay);
        }
        let is_deferred =
            |delays: &[u64]| quantile(delays, 25) > 0 && quantile(delays, 90) - quantile(delays, 10) > VARYING;
        delays.into_iter().filter(|(_, delays)| is_deferred(delays)).map(|(services, _)| services).collect()
    }

    /// For each span, whether it is part of work that its request has started and not waited for.
    fn in_background(&self, visits: &[Visit], roots: &[u32]) -> Vec<bool> {
        let mut found = vec![false; self.spans.len()];
        for place in self.order.iter().map(|place| *place as usize) {
            let (span, visit) = (&self.spans[place], self.visits[place] as usize);
            let request = &visits[visit];
            if roots[visit] as usize != place && !request.failed && !request.is_abandoned && request.length > 0 {
                let beyond = (span.begin + span.length).saturating_sub(request.begin + request.length);
                let is_own_work = span.side == Side::Inside && (span.follows || beyond > LATE.max(span.length / 2));
                found[place] = is_own_work || found[self.parents[place] as usize];
            }
        }
        found
    }

    /// The failed deliveries of messages that had another one. The queue of a scenario repeats those by itself.
    fn redeliveries(&self, visits: &[Visit], roots: &[u32]) -> OrderedSet<usize> {
        let mut messages: OrderedMap<(u32, Name, Name), Vec<usize>> = OrderedMap::new();
        for (place, visit) in visits.iter().enumerate().filter(|(_, visit)| visit.caller == Caller::Producer) {
            messages
                .entry((self.parents[roots[place] as usize], visit.service, visit.operation))
                .or_default()
                .push(place);
        }
        let repeated = |deliveries: Vec<usize>| {
            let is_lost = deliveries.iter().all(|place| visits[*place].failed);
            deliveries.into_iter().filter(|place| visits[*place].failed).skip(is_lost.into())
        };
        messages.into_values().flat_map(repeated).collect()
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
        let unawaited = self.unawaited(visits);
        let deferred = self.deferred(visits, roots);
        let in_background = self.in_background(visits, roots);
        let redeliveries = self.redeliveries(visits, roots);
        for place in &self.order {
            let span = &self.spans[*place as usize];
            let visit = self.visits[*place as usize] as usize;
            let whole = (span.begin, span.begin + span.length);
            if roots[visit] == *place
                && let Some((parent, client)) = self.parent(*place)
            {
                let caller = self.visits[parent as usize] as usize;
                let is_own = client.side == Side::Client && called[parent as usize] == 1;
                // A request that is told that it is wrong has not done without the answer, whatever its tracer calls that.
                let is_answer = self.spans[roots[caller] as usize].blames_request;
                let client = &Span { failed: client.failed && !is_answer, ..*client };
                let is_deferred =
                    visits[visit].caller == Caller::Service && deferred.contains(&(client.service, span.service));
                let made = if is_deferred || in_background[parent as usize] {
                    Made::queued(visit, client.begin + client.length, true)
                } else {
                    made(visit, span, client, is_own, visits[visit].caller, &visits[caller])
                };
                visits[visit].failed |= made.failed && !made.timed_out;
                visits[visit].is_rejected |= is_own && client.failed && client.is_rejected && !made.is_queued;
                visits[visit].is_abandoned |= made.timed_out || client.is_cancelled || visits[caller].is_abandoned;
                if !redeliveries.contains(&visit) {
                    visits[caller].calls.push(made);
                }
            }
            let is_call = matches!(span.side, Side::Client | Side::Producer) && !has_call[*place as usize];
            match span.peer.filter(|_| is_call) {
                Some(peer) => {
                    // A store has not failed if it refuses a wrong request, or if a request that is cancelled ends its query.
                    let request = &self.spans[roots[visit] as usize];
                    let failed = span.failed && !request.blames_request && !request.is_cancelled;
                    let is_queued =
                        in_background[*place as usize] || unawaited.contains(&(span.service, span.operation, peer));
                    let made = Made {
                        operation: span.operation,
                        request: span.request,
                        is_queued,
                        is_detached: is_queued,
                        is_rejected: failed && span.is_rejected,
                        timed_out: failed && span.is_answered == Some(false),
                        ..Made::new(To::Peer(peer), whole, failed)
                    };
                    visits[visit].calls.push(made);
                }
                None => visits[visit].has_nameless_call |= is_call && span.side == Side::Client,
            }
        }
        for visit in visits {
            visit.calls.order_by_key(|call| (call.begin, call.end));
            undo_rounding(&mut visit.calls);
            // A request may only pass on the answer to one of its calls.
            visit.is_rejected &= visit.failed && visit.calls.iter().all(|call| !call.failed);
        }
    }
}

/// The tracer of Node.js rounds the beginning of a span down to a millisecond, so calls in a row seem to overlap.
fn undo_rounding(calls: &mut [Made]) {
    const MILLISECOND: u64 = 1_000_000;
    let mut previous_end = 0;
    for call in calls.iter_mut().filter(|call| !call.is_queued) {
        let overlap = previous_end.max(call.begin) - call.begin;
        if call.begin % MILLISECOND == 0 && overlap < MILLISECOND {
            call.begin += overlap;
            call.end += overlap;
        }
        previous_end = call.end;
    }
}

/// The call that leads to a visit, which begins with `span`. Its parent `client` is the other end of just this call, or some span around it.
fn made(visit: usize, span: &Span, client: &Span, is_own: bool, origin: Caller, caller: &Visit) -> Made {
    let around = (client.begin, client.begin + client.length);
    let callers_end = caller.begin + caller.length;
    if origin == Caller::Producer {
        let sent = if client.side == Side::Producer { around.1 } else { callers_end };
        return Made::queued(visit, sent, caller.length > 0 && sent > callers_end + LATE);
    }
    // Whatever the clocks say, no request has waited for what is longer than itself.
    let is_longer = caller.length > 0 && span.length > caller.length + LATE;
    if !is_own && is_longer && !caller.failed {
        return Made::queued(visit, callers_end, true);
    }
    if !is_own {
        return Made::new(To::Visit(visit), moved_into((span.begin, span.begin + span.length), around), span.failed);
    }
    // Both times are of the caller's clock.
    let is_left_behind = around.1.saturating_sub(callers_end) > LATE.max(client.length / 2);
    // A workflow begins after the call that has started it. Clocks differ, so it must also be longer than the whole request.
    let goes_on = !client.failed && span.begin >= around.1 && is_longer;
    if (is_left_behind || goes_on) && !caller.failed {
        return Made::queued(visit, around.0.min(callers_end), is_left_behind);
    }
    // A server may answer with an error when it sees that its client is gone.
    let has_given_up = client.failed && !client.is_answered.unwrap_or(span.failed);
    let timed_out = has_given_up && span.length + span.length / 10 >= client.length;
    let made = Made::new(To::Visit(visit), around, span.failed || client.failed);
    Made { served: Some(span.length), timed_out, request: client.request, ..made }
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
