//! What a server would do with a new epoch, and with an election that gets no votes. Few runs have a second election.

use crate::shards::message::{Gossip, Msg, Timer};
use crate::shards::server::{Candidacy, Server};
use faultlab_check::{Fork, Lookahead, Property, Ruling};
use faultlab_core::engine::NodeId;

const REPEATED: Property = Property::always(
    "failed-elections-are-repeated",
    "A server keeps the latest epoch that it has heard of, and a replica that gets no votes asks again in a later one",
    "Primaries vote once in each epoch. A replica that asks in an old one leaves its shard without a primary.",
);

pub(super) fn monitor() -> Lookahead<Msg> {
    Lookahead::new(vec![REPEATED], |fork, node| {
        let Some(server) = fork.world().actor::<Server>(node) else { return Ok(()) };
        let primary = fork.disk(node).map.terms[server.config.shard_of(node)].primary;
        let is_fresh = server.is_fresh(fork.world().steady_clock(node));
        if primary == node || !is_fresh { Ok(()) } else { elects(fork, node, primary) }
    })
}

/// A replica hears of a later epoch and of an earlier one. Then its primary fails.
fn elects(mut fork: Fork<Msg>, node: NodeId, primary: NodeId) -> Ruling {
    let disk = fork.world().node(node).disk();
    let (late, position) = (u64::MAX / 2, disk.log.position());
    for epoch in [late, 0] {
        fork.send(primary, node, Msg::Pong(Gossip { map: disk.map.clone(), epoch, position, suspects: Vec::new() }));
    }
    fork.send(primary, node, Msg::Fail(primary));
    if let Some(Candidacy::Asked(..)) = fork.actor::<Server>(node).and_then(|server| server.candidacy.as_ref()) {
        fork.fire(node, Timer::Election);
    }
    for epoch in [late + 1, late + 2] {
        fork.fire(node, Timer::Tick);
        let output = fork.fire(node, Timer::Election);
        let asks = output.messages().any(|message| matches!(message, Msg::RequestVote(_, asked) if *asked >= epoch));
        let waits = output.armed(Timer::Election).is_some();
        fork.demand(asks && waits, &REPEATED, node, "not ask for votes in a new epoch, with a timeout")?;
        fork.fire(node, Timer::Election);
    }
    Ok(())
}
