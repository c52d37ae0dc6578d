//! The rules between a client and its coordinator.

use super::super::client::Client;
use super::super::config::Config;
use super::super::message::{Answer, Msg, Timer};
use super::super::txn::Why;
use super::{Fork, Output, Packet, RELEASE, REPEATS, transaction};
use faultlab_check::Ruling;
use faultlab_core::actor::{Input, OpId};
use faultlab_core::engine::NodeId;

/// Plays an operation that a client has just begun.
pub(super) fn play(mut fork: Fork, config: &Config, client: NodeId, op: OpId) -> Ruling {
    let is_open =
        |fork: &Fork| fork.node(client).actor_as().and_then(Client::latest).is_some_and(|(open, _)| open == op);
    if !is_open(&fork) {
        return Ok(());
    }
    let Some(begin) = fork.fire(client, Timer::Retry).sent.pop() else { return Ok(()) };
    let Msg::Begin { deal, .. } = &begin.message else { return Ok(()) };
    after_restart(fork.restarted(begin.to), &begin)?;
    // The client's next request is for the same items, so that the two transactions meet.
    fork.input(client, Input::Op { id: OpId(op.0 + 1), op: deal.clone() });
    let next = fork.fire(client, Timer::GiveUp(op)).sent.pop();
    fork.demand(!is_open(&fork) && next.is_some(), &RELEASE, client, "give up, and not begin its next request")?;
    next.map_or(Ok(()), |next| transaction::play(fork, config, &begin, &next))
}

/// The request reaches a coordinator that has restarted.
fn after_restart(mut fork: Fork, begin: &Packet) -> Ruling {
    let (client, coordinator) = (begin.from, begin.to);
    let output = fork.deliver(begin);
    let Some(news @ Packet { message: Msg::Restarted { serial, .. }, .. }) = output.to(client) else { return Ok(()) };
    fork.deliver(news);
    let answer = Answer::Aborted(Why::TooSlow);
    let unknown = fork.send(coordinator, client, Msg::End { serial: *serial, answer }).reply == Some(Answer::Unknown);
    fork.demand(unknown, &REPEATS, client, "believe a late abort, although its repeated request may commit")
}

/// The coordinator's answer in `output` is lost, and the client asks again.
pub(super) fn repeat(fork: &mut Fork, begin: &Packet, output: &Output) -> Ruling {
    let (client, coordinator) = (begin.from, begin.to);
    let Some(end) = output.to(client) else { return Ok(()) };
    let same = fork.deliver(begin).sends(client, &end.message);
    fork.demand(same, &REPEATS, coordinator, "not repeat its answer to the client")?;
    let agrees = |again: &Packet| again.message == end.message || matches!(again.message, Msg::Restarted { .. });
    let same = fork.restarted(coordinator).deliver(begin).to(client).is_some_and(agrees);
    fork.demand(same, &REPEATS, coordinator, "neither repeat its answer after a restart nor report the restart")
}
