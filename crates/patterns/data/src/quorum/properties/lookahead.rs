//! What a server would do with a request, a repair or a comparison. Three mechanisms repair a replica, and each hides the others.

use super::failover::{PERSISTS, fails_over};
use crate::keyspace::Key;
use crate::quorum::client::Client;
use crate::quorum::merkle::Branch;
use crate::quorum::message::{Msg, Reply};
use crate::quorum::object::Object;
use crate::quorum::server::Server;
use crate::quorum::{Config, ReadRepair};
use faultlab_check::{Fork, Lookahead, Property, Ruling};
use faultlab_core::engine::NodeId;

const WORKS: Property = Property::always(
    "each-mechanism-works-alone",
    "A coordinator passes on or refuses each request, a read repairs stale replicas, and equal trees cause no traffic",
    "A timeout hides a missing refusal, and anti-entropy hides a missing read repair.",
);

pub(in super::super) fn monitor(config: &Config) -> Lookahead<Msg> {
    let config = config.clone();
    Lookahead::new(vec![PERSISTS, WORKS], move |mut fork, node| {
        if fork.actor::<Client>(node).is_some() {
            return fails_over(fork, node, &config);
        }
        let Some(server) = fork.world().actor::<Server>(node) else { return Ok(()) };
        let disk = fork.world().node(node).disk();
        let roots = (0..config.all_nodes()).map(Branch::root).map(|root| (root, server.trees.hash(root))).collect();
        let rests = fork.send(node, node, Msg::Hashes(roots)).is_empty();
        fork.demand(rests, &WORKS, node, "descend into a tree that equals its own")?;
        let is_live = |object: &Object| object.deleted_at().is_none() && !object.versions.is_empty();
        let Some((key, object)) = disk.objects.iter().find(|(_, object)| is_live(object)) else { return Ok(()) };
        keeps_its_answer(fork.clone(), node, (*key, object), &config)?;
        reads(fork, node, (*key, object), &config)
    })
}

/// Two writes each come twice, and no replica answers. A refusal promises that no copy of the write has an effect.
fn keeps_its_answer(mut fork: Fork<Msg>, node: NodeId, (key, object): (Key, &Object), config: &Config) -> Ruling {
    let refuses = |fork: &mut Fork<Msg>, number| {
        let request = Msg::Request { number, key, write: Some(object.clone()) };
        let output = fork.send(NodeId(config.all_nodes()), node, request);
        output.messages().any(|message| matches!(message, Msg::Reply { reply: Reply::Unavailable, .. }))
    };
    let at_first = refuses(&mut fork, u64::MAX - 1);
    fork.wait(config.suspect_after);
    let later = refuses(&mut fork, u64::MAX - 1);
    fork.demand(later == at_first, &WORKS, node, "refuse one copy of a write and pass on another")?;
    if !refuses(&mut fork, u64::MAX) {
        return Ok(());
    }
    fork.restart(node);
    let still = refuses(&mut fork, u64::MAX);
    fork.demand(still, &WORKS, node, "pass on a write that it has refused before a restart")
}

/// A client reads a key. The first server that answers lacks it, and the others have it.
fn reads(mut fork: Fork<Msg>, node: NodeId, (key, object): (Key, &Object), config: &Config) -> Ruling {
    let stores = fork.clone().send(node, node, Msg::Repair(Key(u32::MAX), object.clone())).writes();
    fork.demand(stores, &WORKS, node, "not store a repair")?;
    let asked = fork.send(NodeId(config.all_nodes()), node, Msg::Request { number: u64::MAX, key, write: None });
    fork.demand(!asked.sent.is_empty(), &WORKS, node, "neither pass on nor refuse a request")?;
    let Some(&Msg::Read { round, .. }) = asked.messages().next() else { return Ok(()) };
    let slots = fork.actor::<Server>(node).and_then(|it| it.rounds.get(&round)).map(|round| round.slots.clone());
    let Some([stale, others @ ..]) = slots.as_deref().filter(|slots| slots.len() > 1) else { return Ok(()) };
    fork.send(stale.server, node, Msg::Found { round, object: Object::default() });
    let answers = others.iter().map(|slot| fork.send(slot.server, node, Msg::Found { round, object: object.clone() }));
    let sent: Vec<_> = answers.flat_map(|output| output.sent).collect();
    let repairs = sent.iter().any(|packet| packet.to == stale.home && matches!(packet.message, Msg::Repair(..)));
    let due = config.read_repair == ReadRepair::Background && stale.server == stale.home;
    fork.demand(repairs || !due, &WORKS, node, "not repair a replica that a read has found stale")
}
