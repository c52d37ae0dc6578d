//! Where HashiCorp's raft library differs from the paper in more than its settings.
//!
//! Its followers notice a lost leader only when a timer that runs on fires, and refuse votes until then. So an election waits for the
//! slowest server of a majority, and not for the quickest.
//!
//! Its heartbeats are *bare*: they name no entry and no commit index. Threads of their own send and answer them, and never wait for the
//! log. So a leader whose disk has stalled stays the leader, and commits nothing.

use super::log::{Entries, Position};
use super::message::{Appending, Message};
use super::{Core, Role, StateMachine, Watch};
use faultlab_core::actor::Context;
use faultlab_core::engine::LocalTime;

impl<S: StateMachine> Message<S> {
    /// Whether it is a heartbeat, or the answer to one, that says nothing about a log.
    #[inline]
    pub fn is_bare(&self) -> bool {
        match self {
            Self::Append { prev, entries, commit, .. } => *commit == 0 && prev.index == 0 && entries.is_empty(),
            Self::Appended { outcome, .. } => *outcome == Appending::Matched { index: 0 },
            _ => false,
        }
    }
}

impl<S: StateMachine> Core<S> {
    /// The same core with the followers and the heartbeats of HashiCorp's library.
    pub fn like_hashicorp(self) -> Self {
        Self { watch: Watch::Polling { heard: LocalTime::default() }, ..self }
    }

    /// Whether its host must let [bare](Message::is_bare) messages pass the writes that are not durable yet.
    pub fn has_bare_heartbeats(&self) -> bool {
        self.watch != Watch::Restarting
    }

    pub(super) fn send_bare_heartbeat(&self, slot: usize, ctx: &mut Context<Message<S>>) {
        let Role::Leader(leader) = &self.role else { return };
        let (term, round) = (ctx.disk().term, leader.round);
        let heartbeat =
            Message::Append { term, prev: Position::default(), entries: Entries::default(), commit: 0, round };
        ctx.send(self.members[slot], heartbeat);
    }
}
