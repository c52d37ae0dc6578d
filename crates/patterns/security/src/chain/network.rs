//! The nodes of a run, and who is connected to whom.

use super::attacker::Attacker;
use super::merchant::Merchant;
use super::message::Msg;
use super::miner::{Miner, Rig};
use super::node::FullNode;
use super::{Bug, Config, Load};
use faultlab_core::engine::ordered::OrderedSet;
use faultlab_core::engine::random::{Domain, Stream};
use faultlab_core::engine::{NodeId, Share};
use faultlab_core::sim::{Cluster, World};
use std::collections::VecDeque;

/// The peers of each honest node: the miners, and then the merchant.
pub(super) struct Topology(Vec<OrderedSet<NodeId>>);

impl Topology {
    /// Each node connects to the next one, which keeps the network in one piece, and to others at random.
    pub(super) fn new(config: &Config) -> Self {
        let nodes = config.miners + 1;
        let mut rng = Stream::new(config.layout_seed.into(), Domain::Plan, 0);
        let mut peers = vec![OrderedSet::new(); nodes as usize];
        for node in 0..nodes {
            let mut others: Vec<_> = (1..nodes).map(|step| (node + step) % nodes).collect();
            for connection in 0..config.peers.min(nodes - 1) {
                let choice = if connection == 0 { 0 } else { rng.below(others.len() as u64) };
                let other = others.swap_remove(choice as usize);
                peers[node as usize].insert(NodeId(other));
                peers[other as usize].insert(NodeId(node));
            }
        }
        Self(peers)
    }

    /// The number of hops between any two different nodes.
    pub(super) fn distances(&self) -> impl Iterator<Item = u32> {
        (0..self.0.len()).flat_map(|from| {
            let mut hops = vec![None; self.0.len()];
            hops[from] = Some(0);
            let mut queue = VecDeque::from([(from, 0)]);
            while let Some((node, distance)) = queue.pop_front() {
                for peer in self.0[node].iter() {
                    if hops[peer.index()].is_none() {
                        hops[peer.index()] = Some(distance + 1);
                        queue.push_back((peer.index(), distance + 1));
                    }
                }
            }
            hops.into_iter().flatten().filter(|distance| *distance > 0)
        })
    }
}

/// The miners, the merchant and the attacker. Honest nodes must relay, unless all are connected directly.
pub(super) fn cluster(config: &Config, load: &Load, relays: bool) -> Cluster<Msg> {
    let topology = Topology::new(config);
    let attacker = config.attack.map(|_| NodeId(config.miners + 1));
    let honest = |node: NodeId| {
        let peers = attacker.into_iter().chain(topology.0[node.index()].iter().copied());
        let mut node = FullNode::new(config, peers.collect());
        node.relays = relays;
        node
    };
    let attacker_share = attacker.map_or(0.0, |_| f64::from(config.attacker_power.as_ppm()) / 1e6);
    let power = |miner: u32| f64::from(config.powers.get(miner as usize).copied().unwrap_or(1));
    let total: f64 = (0..config.miners).map(power).sum();

    let mut cluster = Cluster::new();
    for miner in 0..config.miners {
        let mut node = honest(NodeId(miner));
        node.is_old_version = config.has(Bug::RefusesLargeBlocks) && miner % 3 == 2;
        let rig = Rig::new((1.0 - attacker_share) * power(miner) / total);
        cluster.server(format!("m{}", miner + 1), Miner { node, rig });
    }
    cluster.server("merchant", Merchant::new(honest(config.merchant()), load.payment_every));
    if let Some(attack) = config.attack {
        let own_rules = Config { switch_in_ties: Share::NEVER, ..config.clone() };
        let mut node = FullNode::new(&own_rules, (0..=config.miners).map(NodeId).collect());
        node.relays = false;
        cluster.server("attacker", Attacker::new(node, Rig::new(attacker_share), attack, load.payment_every));
    }
    cluster
}

/// The full node of a miner or of the merchant, while it runs.
pub(super) fn honest_node(world: &World<Msg>, id: NodeId) -> Option<&FullNode> {
    let miner = world.actor::<Miner>(id).map(|miner| &miner.node);
    let node = miner.or_else(|| world.actor::<Merchant>(id).map(|merchant| &merchant.node))?;
    (world.is_up(id) && node.has_started).then_some(node)
}
