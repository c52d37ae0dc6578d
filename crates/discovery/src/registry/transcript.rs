//! What a node received and sent in its latest step.
//!
//! A monitor sees the memory of nodes, but no messages. So each node notes its input here, and sends through its transcript. No
//! decision reads it, and it is no part of the node's state: all transcripts are equal.

use super::message::{Answer, Msg};
use faultlab_core::actor::{Context, Input, OpId};
use faultlab_core::engine::NodeId;
use std::hash::{Hash, Hasher};

/// The latest step of a node, without the messages of Raft's core.
#[derive(Clone, Debug, Default)]
pub(super) struct Transcript {
    pub(super) input: Option<Input<Msg>>,
    pub(super) sent: Vec<(NodeId, Msg)>,
    pub(super) replies: Vec<Answer>,
}

impl Transcript {
    /// A step begins.
    #[inline]
    pub(super) fn note(&mut self, input: Option<Input<Msg>>) {
        self.input = input;
        self.sent.clear();
        self.replies.clear();
    }

    pub(super) fn send(&mut self, to: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        self.sent.push((to, message.clone()));
        ctx.send(to, message);
    }

    pub(super) fn reply(&mut self, op: OpId, answer: Answer, ctx: &mut Context<Msg>) {
        self.replies.push(answer);
        ctx.reply(op, answer);
    }
}

/// A message as the input of a step.
#[inline]
pub(super) fn received(from: NodeId, message: &Msg) -> Option<Input<Msg>> {
    (!matches!(message, Msg::Raft(_))).then(|| Input::Message { from, message: message.clone() })
}

impl PartialEq for Transcript {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Eq for Transcript {}

impl Hash for Transcript {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}
