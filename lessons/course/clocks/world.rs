//! The shop calls the payment service, which calls the bank. Each call begins a span.

use super::{PART, Stamp};
use crate::prelude::*;

const SERVICES: [&str; 3] = ["shop", "payment", "bank"];

counters! {
    /// Spans that begin after that of their caller
    IN_ORDER = "in_order";
    /// Spans that seem to begin before their caller
    BACKWARDS = "backwards";
    /// Traces of which all three spans are kept
    WHOLE = "whole_traces";
    /// Traces of which only some spans are kept
    PARTIAL = "partial_traces";
}

/// A call with the context of its trace.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Call {
    request: u64,
    stamp: Stamp,
    /// For each span so far, whether it is kept.
    kept: Vec<bool>,
}

protocol!(Call);

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Service {
    version: Version,
    request: u64,
    last: Stamp,
    /// The stamp of the last caller.
    caller: Option<Stamp>,
}

impl Service {
    /// Decides about this service's span, and calls the next.
    fn go_on(&mut self, mut kept: Vec<bool>, ctx: &mut Context<Call>) {
        kept.push(PART.get(self.version).keeps(kept.last().copied(), ctx.choose(1000) as i64));
        if kept.len() < SERVICES.len() {
            ctx.send(NodeId(ctx.id().0 + 1), Call { request: self.request, stamp: self.last, kept });
        } else if kept.contains(&true) {
            ctx.count(if kept.contains(&false) { PARTIAL } else { WHOLE }, 1);
        }
    }
}

impl Actor<Call> for Service {
    fn on_start(&mut self, ctx: &mut Context<Call>) {
        if ctx.id() == NodeId(0) {
            ctx.arm((), Span::from_millis(10)..=Span::from_millis(90));
        }
    }

    fn on_timer(&mut self, (): (), ctx: &mut Context<Call>) {
        self.request += 1;
        self.last = PART.get(self.version).begin(&self.last, clock(ctx.clock()));
        self.go_on(Vec::new(), ctx);
        self.on_start(ctx);
    }

    fn on_message(&mut self, _: NodeId, call: Call, ctx: &mut Context<Call>) {
        self.request = call.request;
        self.caller = Some(call.stamp);
        self.last = PART.get(self.version).receive(&self.last, &call.stamp, clock(ctx.clock()));
        ctx.count(if self.last > call.stamp { IN_ORDER } else { BACKWARDS }, 1);
        self.go_on(call.kept, ctx);
    }
}

pub(super) struct Services;

impl Small for Services {
    type Protocol = Call;
    type Config = Plain;

    const NAME: &'static str = "clocks";
    const COUNTERS: &'static [Counter] = COUNTERS;

    fn problems(config: &Plain) -> Vec<SettingProblem> {
        PART.problems(&config.version)
    }

    fn cluster(config: &Plain) -> Cluster<Call> {
        let version = PART.checked(&config.version);
        let mut cluster = Cluster::new();
        for name in SERVICES {
            cluster.server(name, Service { version, request: 1000, last: Stamp::default(), caller: None });
        }
        cluster
    }

    fn monitors(_: &Plain) -> Vec<AnyMonitor> {
        let claim = "A span has a later stamp than that of its caller";
        vec![invariant("causes-come-first", claim, |world: &World<Call>| {
            for Service { request, last, caller, .. } in world.ids().filter_map(|id| world.actor::<Service>(id)) {
                if let Some(caller) = caller.filter(|caller| caller >= last) {
                    return Err(format!("a span of request {request} has {last:?}, and its caller has {caller:?}"));
                }
            }
            Ok(())
        })]
    }
}
