//! The operator asks for each line of its timetable, from its time on, until it has a final answer or gives up.

use super::{CLIENTS, Ruling, demand};
use crate::raft::admin::Wish;
use crate::raft::membership::Refusal;
use crate::raft::workload::Load;
use crate::raft::{Config, Msg, Op, Reply, Timer};
use faultlab_check::Fork;
use faultlab_core::actor::{Exchange, Input};
use faultlab_core::engine::{LocalTime, NodeId, Span};

/// A line of the timetable, and how far it has come.
#[derive(Default)]
struct Line {
    at: Span,
    within: Option<Span>,
    members: Vec<String>,
    since: Option<LocalTime>,
    /// The server whose answer the operator waits for.
    asked: Option<NodeId>,
    /// How many hints it has followed since it last waited.
    hints: u32,
}

pub(super) struct AdminRules(Vec<Line>);

impl AdminRules {
    pub(super) fn new(load: &Load) -> Self {
        let changes =
            load.reconfigure.iter().map(|line| (line.at, line.within, line.members.clone().unwrap_or_default()));
        let lines = changes.chain(load.transfer.iter().map(|line| (line.at, line.within, Vec::new())));
        Self(lines.map(|(at, within, members)| Line { at, within, members, ..Line::default() }).collect())
    }

    /// An operator that ignores its inputs records no step, and so breaks no other rule. A copy of it must begin its first line.
    pub(super) fn acts(&self, mut fork: Fork<Msg>, node: NodeId) -> faultlab_check::Ruling {
        if self.0.first().is_none_or(|line| line.within == Some(Span::ZERO)) {
            return Ok(());
        }
        let waits = fork.restart(node).armed(Timer::Step(0)).is_some();
        let request = fork.fire(node, Timer::Step(0)).sent.pop().filter(|_| waits);
        let Some(faultlab_check::Packet { to, message: Msg::Request { serial, .. }, .. }) = request else {
            return Err(fork.blame(&CLIENTS, node, "not begin its timetable"));
        };
        let ends = fork.send(to, node, Msg::Response { serial, reply: Reply::Arranged }).disarms(Timer::Step(0));
        fork.demand(ends, &CLIENTS, node, "ignore the answer to its first request")
    }

    pub(super) fn judge(&mut self, config: &Config, now: LocalTime, step: &Exchange<Msg>) -> Ruling {
        let (number, response) = match step.input {
            Input::Start => {
                let set = |(number, line): (u32, &Line)| step.armed(Timer::Step(number)) == Some(line.at.into());
                return demand((0..).zip(&self.0).all(set), "the operator keeps its timetable");
            }
            Input::Timer(Timer::Step(number)) => (number, None),
            Input::Message { from, message: Msg::Response { serial, reply } } => (serial.number, Some((from, reply))),
            _ => return Ok(()),
        };
        let (Some(line), timer) = (self.0.get_mut(number as usize), Timer::Step(number)) else { return Ok(()) };
        match response {
            None => {
                line.hints = 0;
                line.ask(config, now, step, timer, line.asked.map(|asked| NodeId((asked.0 + 1) % config.nodes)))
            }
            Some((_, reply)) if line.asked.is_some() && is_final(reply) => line.end(step, timer),
            Some((from, _)) if line.asked != Some(from) => {
                demand(step.effects.is_empty(), "the operator ignores old answers")
            }
            Some((_, Reply::NotLeader { leader: Some(leader) })) if line.hints < config.nodes => {
                line.hints += 1;
                line.ask(config, now, step, timer, Some(leader))
            }
            Some(_) => {
                demand(step.armed(timer) == Some(config.retry_pause), "the operator asks again after `retry_pause`")
            }
        }
    }
}

fn is_final(reply: Reply) -> bool {
    use Refusal::{ChangeUnderWay, OwnTermNotCommitted, TransferUnderWay};
    !matches!(
        reply,
        Reply::NotLeader { .. } | Reply::Refused { why: OwnTermNotCommitted | ChangeUnderWay | TransferUnderWay }
    )
}

impl Line {
    /// The operator must ask `server`, or any if none is named, unless its time is up.
    fn ask(
        &mut self,
        config: &Config,
        now: LocalTime,
        step: &Exchange<Msg>,
        timer: Timer,
        server: Option<NodeId>,
    ) -> Ruling {
        let since = *self.since.get_or_insert(now);
        if self.within.is_some_and(|within| now.since(since) >= within) {
            return self.end(step, timer);
        }
        let (to, request) = step.sent().next().ok_or("the operator asks until `within` has passed")?;
        self.asked = Some(to);
        if let Msg::Request { op: Op::Admin(Wish::Become(servers)), .. } = request {
            let named: Vec<String> = servers.iter().map(|server| format!("n{}", server.0 + 1)).collect();
            let same =
                named.iter().chain(&self.members).all(|name| named.contains(name) && self.members.contains(name));
            demand(same, "the operator asks for the members that its timetable names")?;
        }
        demand(
            server.is_none_or(|server| server == to),
            "the operator follows a hint, and tries the next server after a timeout",
        )?;
        demand(step.armed(timer) == Some(config.request_timeout.into()), "the operator waits for `request_timeout`")
    }

    fn end(&mut self, step: &Exchange<Msg>, timer: Timer) -> Ruling {
        self.asked = None;
        let stopped = step.sent().next().is_none() && (step.fired(timer) || step.disarmed(timer));
        demand(stopped, "the operator stops after a final answer, or when `within` has passed")
    }
}
