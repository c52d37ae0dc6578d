//! What differs between versions: some mistakes show at once, others only after a while, under load, or when the old version comes back.

use super::super::UNREADABLE;
use super::super::message::Msg;
use super::Instance;
use faultlab_core::actor::Context;
use faultlab_core::engine::{LocalTime, NodeId, Share, Span};

/// What is wrong with the new version, beside the share of requests that it fails.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Flaw {
    /// It fails none before it has run for so long.
    pub after: Span,
    /// It fails none while fewer of its workers are busy.
    pub above: Share,
    /// The instances that share its data, if it stores them in a form that the old version cannot read.
    pub converts_for: Vec<NodeId>,
}

impl Instance {
    /// Which share of the requests fails just now.
    pub(super) fn errors_now(&self, endpoint: u32, now: LocalTime) -> Share {
        let usual = self.plan.endpoints[endpoint as usize].errors;
        let flaw = &self.plan.flaw;
        let busy = u64::from(self.busy) * 1_000_000 / u64::from(self.plan.workers.max(1));
        let shows = now.since(self.since) >= flaw.after && busy >= u64::from(flaw.above.as_ppm());
        self.errors.filter(|_| shows).unwrap_or(usual)
    }

    /// Whether this version can read the data of a key. The new one leaves them in its own form.
    pub(super) fn reads(&mut self, key: u32, ctx: &mut Context<Msg>) -> bool {
        if self.version == 1 {
            if self.converted.contains(&key) {
                ctx.count(UNREADABLE, 1);
                return false;
            }
            return true;
        }
        if !self.plan.flaw.converts_for.is_empty() && self.converted.insert(key) {
            for other in &self.plan.flaw.converts_for {
                ctx.send(*other, Msg::Converted { key });
            }
        }
        true
    }
}
