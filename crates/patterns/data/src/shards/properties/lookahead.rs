//! What a server would do in an election and after a restart. Few runs have a second election, or two candidates.

use crate::keyspace::{Key, Op, Value};
use crate::replication::log::{Position, Term};
use crate::replication::message::Call;
use crate::shards::map::Shard;
use crate::shards::message::{Gossip, Msg, Timer};
use crate::shards::server::{Candidacy, RESTART_DELAY, Server};
use faultlab_check::{Fork, Lookahead, Output, Property, Ruling};
use faultlab_core::engine::NodeId;
use std::sync::Arc;

const REPEATED: Property = Property::always(
    "failed-elections-are-repeated",
    "A server keeps the latest epoch that it has heard of, and a replica that gets no votes asks again in a later one",
    "Primaries vote once in each epoch. A replica that asks in an old one leaves its shard without a primary.",
);
const JUSTIFIED: Property = Property::always(
    "votes-need-a-failure",
    "A server votes only to replace a primary that it has marked as FAIL",
    "Each needless failover may lose writes.",
);
const WAITS: Property = Property::always(
    "restarted-primaries-wait",
    "A primary that restarts executes no write until it has had time to hear of a failover",
    "If it was replaced meanwhile, it discards these writes.",
);
const TURNS: Property = Property::always(
    "replicas-take-turns",
    "A replica waits longer before it asks for votes if another one is ahead of it, and stops when its shard has a primary again",
    "The voters do not compare logs, so only the order favours the best replica.",
);

/// An epoch, and the number of a request, that no run reaches.
const UNUSED: u64 = u64::MAX / 2;

pub(super) fn monitor() -> Lookahead<Msg> {
    Lookahead::new(vec![REPEATED, JUSTIFIED, WAITS, TURNS], |fork, node| {
        let Some(server) = fork.world().actor::<Server>(node) else { return Ok(()) };
        let shard = server.config.shard_of(node);
        let primary = fork.disk(node).map.terms[shard].primary;
        if primary == node {
            votes(fork.clone(), node, server)?;
            return restarts(fork, node, server);
        }
        if !server.is_fresh(fork.world().steady_clock(node)) {
            return Ok(());
        }
        if server.candidacy.is_none() {
            let mut rivals = server.config.members(shard).filter(|other| ![node, primary].contains(other));
            rivals.try_for_each(|rival| takes_turns(&fork, node, primary, rival))?;
            withdraws(fork.clone(), node, primary, shard)?;
        }
        elects(fork, node, primary)
    })
}

/// A replica wants to replace a primary that this one has not marked as FAIL.
fn votes(mut fork: Fork<Msg>, node: NodeId, server: &Server) -> Ruling {
    let terms = &fork.world().node(node).disk().map.terms;
    for candidate in server.config.others(node) {
        let term = terms[server.config.shard_of(candidate)];
        if candidate != term.primary && !server.has_failed(term.primary) {
            let refuses = fork.send(candidate, node, Msg::RequestVote(term, UNUSED)).is_empty();
            fork.demand(refuses, &JUSTIFIED, node, "vote against a primary that it has not marked as FAIL")?;
        }
    }
    Ok(())
}

/// A primary restarts, hears no other server, and gets a write when half of its delay is over.
fn restarts(mut fork: Fork<Msg>, node: NodeId, server: &Server) -> Ruling {
    fork.restart(node);
    fork.wait(server.config.node_timeout.min(RESTART_DELAY) / 2);
    let disk = fork.disk(node);
    let before = disk.log.position();
    // After a migration its shard may own few slots, or none.
    let Some(key) = (0..100).map(Key).find(|key| disk.map.server(*key) == node) else { return Ok(()) };
    let client = NodeId(fork.world().len() as u32 - 1);
    fork.send(client, node, Msg::Call(Call::Request(UNUSED, Op::Put(key, Value(0)), None)));
    fork.demand(fork.disk(node).log.position() == before, &WAITS, node, "execute a write too soon after its restart")
}

/// A server tells a replica the latest epoch that it knows, and where its log ends.
fn hears(fork: &mut Fork<Msg>, from: NodeId, node: NodeId, epoch: u64, position: Position) {
    let map = fork.disk(node).map.clone();
    fork.send(from, node, Msg::Pong(Gossip { map, epoch, position, suspects: Vec::new() }));
}

/// A replica learns that its primary has failed, and becomes a candidate.
fn stands(fork: &mut Fork<Msg>, node: NodeId, primary: NodeId) -> Output<Msg> {
    fork.send(primary, node, Msg::Fail(primary));
    fork.fire(node, Timer::Tick)
}

/// The primary fails in two continuations: one in which a rival is behind this replica, and one in which it is ahead.
fn takes_turns(fork: &Fork<Msg>, node: NodeId, primary: NodeId, rival: NodeId) -> Ruling {
    let own = fork.disk(node).log.position();
    // No rival can be behind an empty log.
    if own == Position::default() {
        return Ok(());
    }
    let delay = |position| {
        let mut fork = fork.clone();
        hears(&mut fork, rival, node, 0, position);
        stands(&mut fork, node, primary).armed(Timer::Election)
    };
    let as_first = delay(Position::default());
    let as_second = delay(Position { offset: own.offset + 1, ..own });
    let yields = as_first.zip(as_second).is_some_and(|(first, second)| first.max < second.min);
    fork.demand(yields, &TURNS, node, "not leave the first turn to a replica that is ahead")
}

/// While a replica waits for its turn, its shard gets a primary in a later epoch.
fn withdraws(mut fork: Fork<Msg>, node: NodeId, primary: NodeId, shard: Shard) -> Ruling {
    stands(&mut fork, node, primary);
    let map = fork.disk(node).map.with_term(shard, Term { epoch: UNUSED, primary });
    fork.send(primary, node, Msg::Map(Arc::new(map)));
    let rests = fork.fire(node, Timer::Election).sent.is_empty();
    fork.demand(rests, &TURNS, node, "ask for votes, although its shard has a primary again")
}

/// A replica hears of a later epoch and of an earlier one. Then its primary fails.
fn elects(mut fork: Fork<Msg>, node: NodeId, primary: NodeId) -> Ruling {
    let position = fork.disk(node).log.position();
    for epoch in [UNUSED, 0] {
        hears(&mut fork, primary, node, epoch, position);
    }
    fork.send(primary, node, Msg::Fail(primary));
    if let Some(Candidacy::Asked(..)) = fork.actor::<Server>(node).and_then(|server| server.candidacy.as_ref()) {
        fork.fire(node, Timer::Election);
    }
    for epoch in [UNUSED + 1, UNUSED + 2] {
        fork.fire(node, Timer::Tick);
        let output = fork.fire(node, Timer::Election);
        let asks = output.messages().any(|message| matches!(message, Msg::RequestVote(_, asked) if *asked >= epoch));
        let waits = output.armed(Timer::Election).is_some();
        fork.demand(asks && waits, &REPEATED, node, "not ask for votes in a new epoch, with a timeout")?;
        fork.fire(node, Timer::Election);
    }
    Ok(())
}
