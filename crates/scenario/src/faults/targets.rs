//! The targets of drawn faults, and how severe the faults are.

use crate::tables::select::{Selector, every_node};
use faultlab_core::engine::Share;
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::trace::NodeInfo;
use faultlab_core::sim::fault::Targets;

/// The possible targets of faults.
pub(crate) struct Candidates {
    /// Roles that are worth targeting.
    aims: &'static [&'static str],
    pub(crate) servers: Vec<String>,
    pub(crate) clients: Vec<String>,
}

impl Candidates {
    pub(crate) fn of(nodes: &[NodeInfo], aims: &'static [&'static str]) -> Self {
        let named = |client| nodes.iter().filter(move |info| info.client == client).map(|info| info.name.clone());
        let (servers, clients) = (named(false).collect(), named(true).collect());
        Self { aims, servers, clients }
    }

    /// Those in the role that is most worth targeting, or some servers if none is.
    pub(crate) fn aim(&self, rng: &mut Stream) -> Selector {
        self.aims.first().map_or_else(|| self.some(rng), |role| Selector(Targets::Role((*role).to_owned())))
    }

    /// Some servers.
    pub(crate) fn some(&self, rng: &mut Stream) -> Selector {
        let few = [Targets::Random(1), Targets::Minority, Targets::Random(2)];
        let few = if self.servers.len() < 3 { &few[..1] } else { &few };
        match self.aims.is_empty() || rng.below(2) == 0 {
            true => Selector(few[rng.below(few.len() as u64) as usize].clone()),
            false => Selector(Targets::Role(rng.one_of(self.aims).to_owned())),
        }
    }

    /// What some servers are cut off from: the other servers, or all clients.
    pub(super) fn others(&self, rng: &mut Stream) -> Selector {
        let clients = !self.clients.is_empty() && rng.below(4) == 0;
        Selector(if clients || self.servers.len() < 2 { Targets::Named(self.clients.clone()) } else { Targets::Rest })
    }

    /// The ends of links between some servers and all nodes, in one direction or the other.
    pub(super) fn one_end(&self, rng: &mut Stream) -> (Selector, Selector) {
        let (some, all) = (self.some(rng), every_node());
        if rng.below(2) == 0 { (some, all) } else { (all, some) }
    }
}

/// From one message in twenty to one in two.
pub(super) fn some_share(rng: &mut Stream) -> Share {
    Share::from_ppm(50_000 + rng.below(450_001) as u32)
}
