//! What a client would do if its coordinator were silent, or refused.

use crate::keyspace::{Answer, Key, Op, Value};
use crate::quorum::Config;
use crate::quorum::message::{Msg, Reply, Timer};
use faultlab_check::{Fork, Property, Ruling};
use faultlab_core::actor::{Input, OpId};
use faultlab_core::engine::NodeId;

pub(super) const PERSISTS: Property = Property::always(
    "clients-fail-over",
    "A client tries until it is refused or its time is over, and after each failure it turns to another coordinator unless it is sticky",
    "A store without a leader is available only to clients that use more than one server.",
);

/// An operation that no run reaches.
const PUT: Input<Msg> = Input::Op { id: OpId(u64::MAX / 2), op: Op::Put(Key(0), Value(0)) };

/// The first coordinator of a write is silent, and the second refuses it. Then the client writes again.
pub(super) fn fails_over(mut fork: Fork<Msg>, node: NodeId, config: &Config) -> Ruling {
    // After a restart no other operation is in flight.
    fork.restart(node);
    let first = fork.input(node, PUT);
    let waits = first.armed(Timer::Retry).is_some() && first.arms(Timer::GiveUp, config.give_up);
    fork.demand(waits, &PERSISTS, node, "wait for an answer without its timeouts")?;
    let gives_up = fork.clone().fire(node, Timer::GiveUp).reply == Some(Answer::TimedOut);
    fork.demand(gives_up, &PERSISTS, node, "go on after its time is over")?;

    let second = fork.fire(node, Timer::Retry);
    let repeated = second.sent.first().filter(|_| second.armed(Timer::Retry).is_some());
    let Some((coordinator, Msg::Request { number, write, .. })) = repeated.map(|it| (it.to, &it.message)) else {
        return Err(fork.blame(&PERSISTS, node, "not repeat a request that has no answer"));
    };
    let refusal = Msg::Reply { number: *number, life: 1, reply: Reply::Unavailable };
    let answer = fork.send(coordinator, node, refusal).reply;
    let is_honest = write.is_none() || answer != Some(Answer::Refused);
    fork.demand(is_honest, &PERSISTS, node, "report a write as refused that its first coordinator may still accept")?;

    let third = fork.input(node, PUT);
    let stays = config.sticky || config.nodes == 1;
    let follows = [first, third].iter().all(|asked| asked.to(coordinator).is_some() == stays);
    fork.demand(follows, &PERSISTS, node, "ignore `sticky` after a failure of its coordinator")
}
