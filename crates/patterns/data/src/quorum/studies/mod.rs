//! What is known about quorums in numbers, measured on the servers of this pattern.

mod availability;
mod staleness;

use super::message::Msg;
use super::{Config, Quorum};
use crate::keyspace::{Answer, Key, Load, Op, Value};
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::engine::distribution::Distribution;
use faultlab_core::engine::{NodeId, Span};
use faultlab_core::sim::{Setup, World};
use faultlab_scenario::Pattern;
use faultlab_scenario::study::Model;

pub(super) const ALL: &[Model] = &[availability::AVAILABILITY, staleness::STALE_READS];

const KEY: Key = Key(1);
const PUT: Op = Op::Put(KEY, Value(7));

/// The replicas of one key, and two coordinators that are none of them. So no replica is nearer than another.
struct Bench {
    world: World<Msg>,
    replicas: Vec<NodeId>,
    coordinators: Vec<NodeId>,
}

impl Bench {
    fn new(n: u32, r: u32, w: u32, seed: u64) -> Self {
        let defaults = Config::default();
        let config = Config { nodes: n + 2, n, r, w, anti_entropy: Span::ZERO, give_up: defaults.timeout, ..defaults };
        let load = Load { clients: config.nodes, ..Load::default() };
        let mut setup = Setup::new(Quorum::cluster(&config, &load), seed, Span::from_secs(10));
        (setup.network.latency, setup.sync) =
            (Distribution::exponential(Span::from_millis(2)), Distribution::Constant(Span::ZERO));
        let mut world = World::new(setup);
        world.run_for(Span::from_millis(1));
        let mut replicas: Vec<NodeId> = config.ring(0).preference_list(config.range(KEY)).collect();
        Self { world, coordinators: replicas.split_off(n as usize), replicas }
    }

    /// Carries out an operation through the first or the second coordinator.
    fn call(&mut self, coordinator: usize, op: Op) -> Option<Answer> {
        let servers = (self.replicas.len() + self.coordinators.len()) as u32;
        self.world.request(NodeId(servers + self.coordinators[coordinator].0), op);
        loop {
            self.world.step()?;
            if let Some(HistoryEvent::Return { ret, .. }) = self.world.history().last() {
                return ret.clone();
            }
        }
    }
}

/// In how many ways `k` of `n` can be chosen.
fn choose(n: u32, k: u32) -> f64 {
    (0..k).map(|taken| f64::from(n.saturating_sub(taken)) / f64::from(taken + 1)).product()
}

/// The measurement of a trial in which something happens or not.
fn happened(it_did: bool) -> Vec<Span> {
    vec![Span::from_nanos(it_did.into())]
}
