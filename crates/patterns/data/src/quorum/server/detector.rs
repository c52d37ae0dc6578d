//! Failure detection without heartbeats: a server is silent from the first question that it does not answer.

use crate::quorum::message::{Msg, listed};
use faultlab_core::actor::Context;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{LocalTime, NodeId, Span};
use std::fmt;

/// Since when each silent server owes an answer.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(crate) struct Detector(pub(crate) OrderedMap<NodeId, LocalTime>);

impl Detector {
    /// Sends a message that needs an answer.
    pub(super) fn ask(&mut self, server: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        self.0.entry(server).or_insert(ctx.steady());
        ctx.send(server, message);
    }

    pub(super) fn heard(&mut self, from: NodeId) {
        self.0.remove(&from);
    }

    pub(super) fn is_silent_for(&self, server: NodeId, span: Span, ctx: &Context<Msg>) -> bool {
        self.0.get(&server).map_or(Span::ZERO, |since| ctx.steady().since(*since)) >= span
    }

    /// A server that is considered down gets no requests, so only a probe finds out that it is back.
    pub(super) fn probe(&self, ctx: &mut Context<Msg>) {
        self.0.keys().for_each(|server| ctx.send(*server, Msg::Ping));
    }
}

impl fmt::Display for Detector {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&listed(&mut self.0.keys().map(|server| format!("n{}", server.0 + 1)), self.0.len()))
    }
}
