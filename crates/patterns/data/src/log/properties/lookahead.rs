//! What producers, consumers and the coordinator would do next. Their timers repeat every request, and so hide a missing message.

use crate::log::consumer::Consumer;
use crate::log::coordinator::Coordinator;
use crate::log::producer::Producer;
use crate::log::protocol::disk::Phase;
use crate::log::protocol::{Error, Msg, Step, Timer};
use crate::log::{Config, Op};
use faultlab_check::{Fork, Lookahead, Property, Ruling};
use faultlab_core::actor::{Input, OpId};
use faultlab_core::engine::NodeId;
use std::sync::Arc;

const PROMPT: Property = Property::always(
    "no-step-waits-for-a-timer",
    "A producer, a consumer and the coordinator take their next step when they can, and back off after an error",
    "Each step that waits for a heartbeat or a timeout adds that time to a rebalance or a transaction.",
);

/// An operation, and so a session, that no run reaches.
const UNUSED: OpId = OpId(u64::MAX / 2);

pub(super) fn monitor(config: &Arc<Config>) -> Lookahead<Msg> {
    let config = config.clone();
    Lookahead::new(vec![PROMPT], move |fork, node| {
        let world = fork.world();
        if let Some(producer) = world.actor::<Producer>(node) {
            backs_off(fork.clone(), node, producer, &config)?;
            transacts(fork, node, &config)
        } else if let Some(consumer) = world.actor::<Consumer>(node) {
            rejoins(fork, node, consumer, &config)
        } else if world.actor::<Coordinator>(node).is_some() {
            reports(fork.clone(), node, &config)?;
            assigns(fork, node)
        } else {
            Ok(())
        }
    })
}

fn backs_off(mut fork: Fork<Msg>, node: NodeId, producer: &Producer, config: &Config) -> Ruling {
    let open = (0..).zip(producer.in_flight()).find_map(|(partition, batches)| Some((partition, batches.back()?.id)));
    let Some((partition, batch)) = open else { return Ok(()) };
    let output = fork.send(node, node, Msg::Produced { partition, batch, result: Err(Error::NotLeader) });
    let waits = output.arms(Timer::Retry(partition), config.retry_backoff);
    fork.demand(waits || !output.sent.is_empty(), &PROMPT, node, "not repeat a refused batch after `retry_backoff`")
}

/// A new producer gets its session.
fn transacts(mut fork: Fork<Msg>, node: NodeId, config: &Config) -> Ruling {
    if !config.transactions {
        return Ok(());
    }
    fork.restart(node);
    fork.input(node, Input::Op { id: UNUSED, op: Op::Send { key: 0, records: 1 } });
    let status = Msg::Status { session: UNUSED, epoch: 0, open: false, committed: false };
    let output = fork.send(config.coordinator(), node, status);
    let begins = output.messages().any(|message| matches!(message, Msg::Transact { step: Step::Begin { .. }, .. }));
    fork.demand(begins, &PROMPT, node, "not begin its transaction when it has a session")
}

/// A consumer is expelled from its group.
fn rejoins(mut fork: Fork<Msg>, node: NodeId, consumer: &Consumer, config: &Config) -> Ruling {
    if fork.node(node).role() != "consumer" {
        return Ok(());
    }
    let mut output =
        fork.send(config.coordinator(), node, Msg::Rejoin { generation: consumer.generation, expelled: true });
    let stops = fork.actor::<Consumer>(node).is_some_and(|consumer| consumer.owned.is_empty());
    fork.demand(stops, &PROMPT, node, "go on reading after it was expelled")?;
    if output.armed(Timer::Revoked).is_some() {
        output = fork.fire(node, Timer::Revoked);
    }
    let joins = output.messages().any(|message| matches!(message, Msg::Join { .. }));
    fork.demand(joins, &PROMPT, node, "not join when it has released its partitions")
}

/// The owner of a transactional id repeats a request, and so does one of its predecessors.
fn reports(mut fork: Fork<Msg>, node: NodeId, config: &Config) -> Ruling {
    let disk = fork.world().node(node).disk();
    let Some(state) = disk.transactions.get(&config.producer_id(config.producer(0))) else { return Ok(()) };
    let step = Step::End { epoch: u64::MAX, commit: false };
    let answers =
        fork.send(state.owner, node, Msg::Transact { session: state.session, step }).to(state.owner).is_some();
    fork.demand(answers || state.phase == Phase::Decided, &PROMPT, node, "not answer a repeated request")?;
    let session = UNUSED;
    let fences =
        fork.send(state.owner, node, Msg::Transact { session, step }).sends(state.owner, &Msg::Fenced { session });
    fork.demand(fences, &PROMPT, node, "not fence a session that does not own its id")
}

/// A member reports with the number of another generation. Then it joins again, and the rebalance ends.
fn assigns(mut fork: Fork<Msg>, node: NodeId) -> Ruling {
    let group = &fork.world().node(node).disk().group;
    let Some(member) = group.members.first() else { return Ok(()) };
    let generation = group.number - 1;
    let output = fork.send(member.node, node, Msg::Commit { generation, offsets: Vec::new() });
    let expels = output.sends(member.node, &Msg::Rejoin { generation, expelled: true });
    fork.demand(expels, &PROMPT, node, "accept a heartbeat of an earlier generation")?;
    let ticket = (member.ticket.0, member.ticket.1 + 1);
    let mut output = fork.send(member.node, node, Msg::Join { ticket, generation: group.number, offsets: Vec::new() });
    if !output.writes() {
        output = fork.fire(node, Timer::Rebalance);
    }
    let tells = output.to(member.node).is_some();
    fork.demand(tells, &PROMPT, node, "not send the assignments when a rebalance ends")
}
