//! What a node did during one event, in the words that properties need.
//!
//! A property must not ask a policy whether it has kept its own rule. It looks at what the node did and applies the rule itself.

use super::context::{Aside, SpanContext};
use super::healing::settings::Action;
use super::message::{Alarm, Asked, Attempt, Msg, Status};
use super::places::Ticket;
use faultlab_core::actor::Context;
use faultlab_core::engine::{LocalTime, NodeId, Share, Span};

/// What caused the last event of a node, and what the node sent. Requests and replies are left out: they are many, and [`Deed`]s describe them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Transcript {
    pub(super) heard: Option<(NodeId, Msg)>,
    pub(super) rang: Option<Alarm>,
    pub(super) sent: Vec<(NodeId, Msg)>,
}

impl Transcript {
    /// Sends a message and records it.
    pub(super) fn send(&mut self, to: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        self.sent.push((to, message.clone()));
        ctx.send(to, message);
    }

    /// Whether the node sent such a message to `to`.
    pub(super) fn has_sent(&self, to: NodeId, is: &dyn Fn(&Msg) -> bool) -> bool {
        self.sent.iter().any(|(node, message)| *node == to && is(message))
    }
}

impl<T> super::calls::Calls<T> {
    /// Begins the record of an event.
    #[inline]
    pub(super) fn record(&mut self, message: Option<(NodeId, &Msg)>, alarm: Option<Alarm>) {
        self.deeds.clear();
        self.transcript.sent.clear();
        self.transcript.rang = alarm;
        match message {
            None | Some((_, Msg::Request { .. })) => self.transcript.heard = None,
            Some((_, Msg::Reply { attempt, .. })) => {
                self.transcript.heard = None;
                self.deeds.push(Deed::Answered { attempt: *attempt });
            }
            Some((from, message)) => self.transcript.heard = Some((from, message.clone())),
        }
    }
}

/// One thing that a node did.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Deed {
    /// It began a call.
    Called {
        /// On which route.
        route: u32,
        /// The call; none if a limit refused it.
        call: Option<Ticket>,
    },
    /// It decided on another attempt.
    Repeats {
        /// On which route.
        route: u32,
        /// For which call.
        call: Ticket,
        /// Whether it is a hedge, and not a retry.
        hedge: bool,
    },
    /// It did not make an attempt that was due.
    Withheld {
        /// For which call.
        call: Ticket,
        /// Why.
        status: Status,
    },
    /// A call ended.
    Closed {
        /// Which.
        call: Ticket,
        /// How; none if it was abandoned.
        status: Option<Status>,
    },
    /// It finished the work on a request, or began to refresh a cached answer.
    Worked {
        /// The request.
        job: Ticket,
        /// What it asks for.
        asked: Asked,
    },
    /// It drew whether a request makes a call that only a share of the requests makes.
    Drew {
        /// That share.
        share: Share,
        /// Whether this request makes it.
        calls: bool,
    },
    /// It needs the call that it begins next.
    Needs {
        /// For which request.
        job: Ticket,
        /// Whether the request goes on if the call fails.
        optional: bool,
    },
    /// A request ended that a worker had taken.
    Left {
        /// Which.
        job: Ticket,
        /// How.
        status: Status,
        /// How long it was here.
        took: Span,
    },
    /// It did not let a request in.
    Rejected {
        /// Whose.
        from: NodeId,
    },
    /// It asked an instance.
    Asked {
        /// For which call.
        call: Ticket,
        /// About which key.
        key: u32,
        /// On which route.
        route: u32,
        /// Which instance.
        instance: u32,
        /// The number of the attempt, unique for this node.
        attempt: Attempt,
        /// Whether it was the first for its call, the second ..
        number: u32,
        /// How long it waits for the answer.
        left: Span,
        /// When what needs the answer has no time left.
        until: LocalTime,
        /// The operation of a client that needs it.
        visit: u64,
        /// What the request says about its trace.
        context: Aside<SpanContext>,
    },
    /// It got an answer, perhaps too late.
    Answered {
        /// The number that the answer names.
        attempt: Attempt,
    },
    /// An attempt ended.
    Ended {
        /// On which route.
        route: u32,
        /// Which instance had been asked.
        instance: u32,
        /// Its number.
        attempt: Attempt,
        /// How.
        status: Status,
    },
    /// It let a request in.
    Accepted {
        /// Whose.
        from: NodeId,
    },
    /// It let the other instances follow a canary.
    Promoted {
        /// How many requests the canary had answered.
        requests: u64,
    },
    /// It did what a runbook asked for.
    Acted {
        /// What.
        action: Action,
        /// On how many instances.
        instances: u32,
    },
    /// It looked at the load of its instances.
    Looked {
        /// How many told how busy they are.
        ready: u32,
        /// How busy they are on average, in parts per million.
        busy: u32,
    },
    /// It looked at the number of requests of its service.
    Counted {
        /// How many instances are ready.
        ready: u32,
        /// How many requests they and the activator have.
        requests: u64,
    },
    /// It judged the answers of a new version.
    Checked {
        /// How many requests there were.
        requests: u64,
        /// How many of them failed.
        failed: u64,
    },
    /// It answered a request.
    Replied {
        /// Whose.
        to: NodeId,
        /// The number that the caller gave it.
        attempt: Attempt,
        /// How.
        status: Status,
    },
}
