//! Which traces are kept: of all requests, and of those that failed or were slow.
//!
//! Sampling decides nothing in a run, so it is applied from outside: this monitor is the tracer in all services and the collector behind
//! them. It sees every request, also in sweeps, where no records are kept.

use super::{Traced, traced_requests};
use crate::config::tracing::Tracing;
use crate::context::Served;
use crate::message::Msg;
use faultlab_check::{Findings, Monitor, Property, Remark};
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::engine::digest::Digest;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::trace::Outcome;
use faultlab_core::engine::{LocalTime, NodeId, Share, Span};
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_policy::tracing::{Adaptive, Guaranteed, RateLimited, Ratio, Tail};

const KEPT: Property = Property::always(
    "bad-requests-leave-traces",
    "Of each request that fails or is slow the whole trace is kept",
    "These are the requests that engineers look for. If one trace in a hundred is kept, 99 of 100 failures have none.",
);

/// How often Jaeger looks at the number of traces.
const ADJUST: Span = Span::from_secs(60);

/// A sampler that decides when a request begins.
#[derive(Clone, Debug)]
struct Head {
    rule: Rule,
    most: Option<RateLimited>,
}

#[derive(Clone, Debug)]
enum Rule {
    Ratio(Ratio),
    Guaranteed(Guaranteed),
    /// With the number of traces that were kept since the share was set, and when that was.
    Adaptive(Adaptive, u64, LocalTime),
}

impl Head {
    fn new(table: &Tracing) -> Self {
        let share = table.share.unwrap_or(Share::ALWAYS);
        let rule = match (table.adaptive, table.least) {
            (Some(wanted), _) => Rule::Adaptive(Adaptive::new(wanted), 0, LocalTime::default()),
            (None, Some(least)) => Rule::Guaranteed(Guaranteed::new(share, least)),
            (None, None) => Rule::Ratio(Ratio::new(share)),
        };
        Self { rule, most: table.most.map(RateLimited::new) }
    }

    fn keeps(&mut self, now: LocalTime, trace: u128) -> bool {
        let keeps = match &mut self.rule {
            Rule::Ratio(ratio) => ratio.keeps(trace),
            Rule::Guaranteed(sampler) => sampler.keeps(now, trace),
            Rule::Adaptive(sampler, kept, since) => {
                while *since + ADJUST <= now {
                    sampler.kept(std::mem::take(kept), ADJUST);
                    *since = *since + ADJUST;
                }
                let keeps = sampler.keeps(trace);
                *kept += u64::from(keeps);
                keeps
            }
        };
        keeps && self.most.as_mut().is_none_or(|most| most.keeps(now))
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Ended {
    Ok,
    Slow,
    Failed,
}

/// A request of a client, with all that it led to.
#[derive(Clone, Debug, Default)]
struct Request {
    /// Whether its client keeps the trace.
    root: bool,
    /// In how many places something was done for it, and how many of these kept their spans.
    places: u32,
    kept: u32,
    /// The requests to instances that decided otherwise than the client.
    others: Vec<Served>,
    /// Whether a service did not see that it belongs to this trace.
    in_pieces: bool,
    /// What the collector decided, if it has.
    decided: Option<bool>,
    ended: Option<Ended>,
}

/// How many requests there were of a kind, and of how many the whole trace was kept.
#[derive(Clone, Copy, Debug, Default)]
struct Count {
    all: u64,
    whole: u64,
}

/// Watches the requests. It reads [`World::last_exchange`], which the cluster of the pattern keeps.
pub struct Traces {
    settings: Tracing,
    /// The samplers of the nodes that decide.
    heads: OrderedMap<NodeId, Head>,
    tail: Option<Tail>,
    open: OrderedMap<u64, Request>,
    all: Count,
    failed: Count,
    slow: Count,
    /// Traces of which a part was kept.
    incomplete: u64,
}

impl Traces {
    /// Traces requests as the settings say.
    pub fn new(settings: &Tracing) -> Self {
        let tail = settings.tail.as_ref().map(|tail| Tail::new(tail.0.wait, tail.0.room as usize));
        Self {
            settings: settings.clone(),
            heads: OrderedMap::new(),
            tail,
            open: OrderedMap::new(),
            all: Count::default(),
            failed: Count::default(),
            slow: Count::default(),
            incomplete: 0,
        }
    }

    /// Whether this node keeps its spans of a trace that it takes for a new one.
    fn decide(&mut self, node: NodeId, now: LocalTime, operation: u64) -> bool {
        let settings = &self.settings;
        self.heads.entry(node).or_insert_with(|| Head::new(settings)).keeps(now, trace_of(operation))
    }

    fn begin(&mut self, client: NodeId, now: LocalTime, operation: u64) {
        let kept = self.decide(client, now, operation);
        let decided = self.tail.is_none().then_some(true);
        self.open
            .insert(operation, Request { root: kept, places: 1, kept: kept.into(), decided, ..Request::default() });
        if let Some(tail) = &mut self.tail {
            tail.saw(now, operation.into(), false);
        }
    }

    fn called(&mut self, Traced { id, to, visit, context }: Traced, now: LocalTime) {
        let Some(request) = self.open.get(&visit) else { return };
        let root = request.root;
        let is_read = context.target.is_read;
        let caller_keeps = root != context.part_of.is_some_and(|parent| request.others.contains(&parent));
        let follows = self.settings.parent_based && is_read;
        let keeps = if follows { caller_keeps } else { self.decide(to, now, visit) };
        let Some(request) = self.open.get_mut(&visit) else { return };
        request.places += 1;
        request.kept += u32::from(keeps);
        request.in_pieces |= !is_read;
        if keeps != root {
            request.others.push(id);
        }
    }

    fn ended(&mut self, now: LocalTime, operation: u64, how: Ended) {
        let Some(request) = self.open.get_mut(&operation) else { return };
        request.ended = Some(how);
        if let Some(tail) = self.tail.as_mut().filter(|_| request.decided.is_none()) {
            tail.saw(now, operation.into(), how != Ended::Ok);
        }
    }

    /// Counts a request that has ended and about which the collector has decided.
    fn settle(&mut self, operation: u64, findings: &mut Findings) {
        let Some(Request { decided: Some(keeps), ended: Some(how), .. }) = self.open.get(&operation) else { return };
        let keeps = *keeps;
        let how = *how;
        let request = self.open.remove(&operation).expect("it was just there");
        let kept = if keeps { request.kept } else { 0 };
        let whole = kept == request.places && !request.in_pieces;
        self.incomplete += u64::from(kept > 0 && !whole);
        let kind = match how {
            Ended::Ok => None,
            Ended::Slow => Some(&mut self.slow),
            Ended::Failed => Some(&mut self.failed),
        };
        for count in kind.into_iter().chain([&mut self.all]) {
            count.all += 1;
            count.whole += u64::from(whole);
        }
        if how != Ended::Ok && !whole {
            let what = if how == Ended::Failed { "failed" } else { "was slow" };
            let trace = match kept {
                0 => text!("its trace was not kept"),
                _ if kept < request.places => {
                    text!("of its trace, {kept} of {} parts were kept", request.places)
                }
                _ => text!("its trace is in pieces, because a service did not pass on or not read the context"),
            };
            findings.violated(&KEPT, text!("operation {operation} {what}, and {trace}"));
        }
    }
}

/// The identifier of a request's trace. Exported traces have the same last 64 bits, by which samplers decide.
fn trace_of(operation: u64) -> u128 {
    Digest::of(&operation)
}

impl Monitor<Msg> for Traces {
    fn claims(&self) -> Vec<Property> {
        vec![KEPT]
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let now = LocalTime::from_nanos(world.now().as_nanos());
        for event in world.history() {
            if let HistoryEvent::Invoke { id, client, .. } = event {
                self.begin(*client, now, id.0);
            }
        }
        for request in traced_requests(world) {
            self.called(request, now);
        }
        for event in world.history() {
            let HistoryEvent::Return { id, outcome, invoked, time, .. } = event else { continue };
            let how = match outcome {
                Outcome::Ok if time.since(*invoked) <= self.settings.slow => Ended::Ok,
                Outcome::Ok => Ended::Slow,
                Outcome::Failed | Outcome::Unknown => Ended::Failed,
            };
            self.ended(now, id.0, how);
            self.settle(id.0, findings);
        }
        while let Some((trace, keeps)) = self.tail.as_mut().and_then(|tail| tail.decide(now)) {
            self.collected(trace, keeps, findings);
        }
    }

    fn end(&mut self, _: &World<Msg>, findings: &mut Findings) {
        // What the collector still holds is decided about when its time comes.
        let last = LocalTime::from_nanos(u64::MAX);
        while let Some((trace, keeps)) = self.tail.as_mut().and_then(|tail| tail.decide(last)) {
            self.collected(trace, keeps, findings);
        }
        findings.remark(self.remark());
    }
}

impl Traces {
    fn collected(&mut self, trace: u128, keeps: bool, findings: &mut Findings) {
        let operation = trace as u64;
        if let Some(request) = self.open.get_mut(&operation) {
            request.decided.get_or_insert(keeps);
        }
        self.settle(operation, findings);
    }

    fn remark(&self) -> Remark {
        let Self { all, failed, slow, incomplete, .. } = self;
        let text = format!(
            "whole traces of {} of {} requests · of {} of {} failed ones · of {} of {} slow ones (over {}) · {incomplete} incomplete",
            all.whole, all.all, failed.whole, failed.all, slow.whole, slow.all, self.settings.slow
        );
        Remark::new("Traces", text).with_counts([
            ("requests", all.all),
            ("kept", all.whole),
            ("failed", failed.all),
            ("failed_kept", failed.whole),
            ("slow", slow.all),
            ("slow_kept", slow.whole),
            ("incomplete", *incomplete),
        ])
    }
}
