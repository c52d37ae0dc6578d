//! Whom a client asks, and when: section 6.2 of the dissertation.

use super::{Ruling, demand};
use crate::raft::server::Serial;
use crate::raft::{Answer, Config, Msg, Op, Reads, Reply, Timer};
use faultlab_core::actor::{Exchange, Input, OpId};
use faultlab_core::engine::NodeId;

/// A client may refuse an operation while so many are open.
const OVERLOAD: usize = 100;

/// Chance does not send so many reads in a row to the same server.
const STREAK: u32 = 40;

/// What a client waits for.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Wait {
    Answer,
    Pause,
}

#[derive(Default)]
pub(super) struct ClientRules {
    /// The open operations, the oldest first.
    open: Vec<(OpId, Op)>,
    /// The number under which the oldest was sent.
    serial: Option<Serial>,
    /// The server whose turn it is.
    server: u32,
    wait: Option<Wait>,
    /// How many hints it has followed since it last waited.
    hints: u32,
    /// How many reads in a row stayed with the server, although any other would do.
    streak: u32,
}

impl ClientRules {
    pub(super) fn judge(&mut self, config: &Config, step: &Exchange<Msg>) -> Ruling {
        let oldest = self.open.first().copied();
        match step.input {
            Input::Op { id, .. } if step.answer(id).is_some() => {
                demand(self.open.len() >= OVERLOAD, "a client refuses an operation only under overload")?;
            }
            Input::Op { id, op } => {
                self.open.push((id, op));
                demand(
                    step.armed(Timer::GiveUp(id)) == Some(config.op_timeout.into()),
                    "each operation gets `op_timeout`",
                )?;
            }
            Input::Timer(Timer::GiveUp(id)) => {
                let unknown = oldest.is_some_and(|(oldest, op)| oldest == id && !matches!(op, Op::Get { .. }));
                let answer = if unknown { Answer::TimedOut } else { Answer::Refused };
                demand(
                    step.answer(id) == Some(&answer),
                    "after `op_timeout`, a command that was begun is unknown, and any other operation has failed",
                )?;
                self.open.retain(|(open, _)| *open != id);
            }
            Input::Timer(Timer::Retry) => {
                (self.server, self.wait, self.hints) = ((self.server + 1) % config.nodes, None, 0)
            }
            Input::Message { from, message: Msg::Response { serial, reply } } if self.serial == Some(serial) => {
                self.response(config, step, from, reply)?;
            }
            _ => {}
        }
        let begins = self.open.first() != oldest.as_ref();
        if begins {
            (self.serial, self.hints) = (None, 0);
        }
        self.request(config, step, begins)
    }

    fn response(&mut self, config: &Config, step: &Exchange<Msg>, from: NodeId, reply: Reply) -> Ruling {
        let (id, op) = self.open[0];
        match (reply, op) {
            (Reply::Done { .. } | Reply::Arranged, _) | (Reply::Refused { .. }, Op::Admin(_)) => {
                self.open.remove(0);
                self.wait = None;
                let ended =
                    step.answer(id).is_some() && step.disarmed(Timer::GiveUp(id)) && step.disarmed(Timer::Retry);
                demand(ended, "an answer ends the operation and its timers")
            }
            (Reply::NotLeader { .. }, _) if from.0 != self.server => {
                demand(step.effects.is_empty(), "a client ignores the hint of a server that it has left")
            }
            (Reply::NotLeader { leader: Some(leader) }, _) if self.hints < config.nodes => {
                (self.server, self.wait, self.hints) = (leader.0, None, self.hints + 1);
                Ok(())
            }
            _ => {
                self.wait = Some(Wait::Pause);
                demand(
                    step.armed(Timer::Retry) == Some(config.retry_pause),
                    "a client without a useful hint waits for `retry_pause`",
                )
            }
        }
    }

    /// Judges the request of this step, or its absence. `begins` means that the next operation has its turn.
    fn request(&mut self, config: &Config, step: &Exchange<Msg>, begins: bool) -> Ruling {
        let due = |wait: Option<Wait>| wait.is_none_or(|wait| begins && wait == Wait::Answer);
        let Some((to, &Msg::Request { serial, op })) = step.sent().next() else {
            return demand(
                self.open.is_empty() || !due(self.wait),
                "a client sends a request at once, and again after a hint or a timeout",
            );
        };
        if begins && matches!(op, Op::Get { .. }) && (config.follower_reads || config.reads == Reads::Local) {
            self.streak += 1;
            if to.0 != self.server {
                (self.server, self.wait, self.streak) = (to.0, None, 0);
            }
            demand(self.streak < STREAK || config.nodes == 1, "a client spreads its reads if followers answer them")?;
        }
        demand(due(self.wait) && !self.open.is_empty(), "a client sends nothing while it waits")?;
        demand(
            to.0 == self.server,
            "a client follows a hint, tries the next server after a timeout, and stays otherwise",
        )?;
        let numbered = serial.boot > 0 && *self.serial.get_or_insert(serial) == serial;
        demand(numbered, "the number of a request counts the client's starts, and stays the same when it is repeated")?;
        let timeout = self.wait.replace(Wait::Answer).is_none().then_some(config.request_timeout.into());
        demand(
            step.armed(Timer::Retry) == timeout,
            "`request_timeout` runs from the first request that a server leaves unanswered",
        )
    }
}
