//! Whom drawn faults strike, and how hard.

use crate::tables::select::{Selector, every_node};
use faultlab_core::engine::Share;
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::trace::NodeInfo;
use faultlab_core::sim::fault::Who;

/// Whom faults can strike.
pub(crate) struct Targets {
    /// Roles that are worth striking.
    aims: &'static [&'static str],
    /// The names of the servers.
    pub(crate) servers: Vec<String>,
    pub(crate) clients: Vec<String>,
}

impl Targets {
    pub(crate) fn of(nodes: &[NodeInfo], aims: &'static [&'static str]) -> Self {
        let named = |client| nodes.iter().filter(move |info| info.client == client).map(|info| info.name.clone());
        let (servers, clients) = (named(false).collect(), named(true).collect());
        Self { aims, servers, clients }
    }

    /// Those in the role that is most worth striking, or some servers if none is.
    pub(crate) fn aim(&self, chance: &mut Stream) -> Selector {
        self.aims.first().map_or_else(|| self.some(chance), |role| Selector(Who::Role((*role).to_owned())))
    }

    /// Some servers.
    pub(crate) fn some(&self, chance: &mut Stream) -> Selector {
        let few = [Who::Random(1), Who::Minority, Who::Random(2)];
        let few = if self.servers.len() < 3 { &few[..1] } else { &few };
        match self.aims.is_empty() || chance.below(2) == 0 {
            true => Selector(few[chance.below(few.len() as u64) as usize].clone()),
            false => Selector(Who::Role(chance.one_of(self.aims).to_owned())),
        }
    }

    /// What some servers are cut off from: the other servers, or all clients.
    pub(super) fn others(&self, chance: &mut Stream) -> Selector {
        let clients = !self.clients.is_empty() && chance.below(4) == 0;
        Selector(if clients || self.servers.len() < 2 { Who::Named(self.clients.clone()) } else { Who::Rest })
    }

    /// The ends of links between some servers and all nodes, in one direction or the other.
    pub(super) fn one_end(&self, chance: &mut Stream) -> (Selector, Selector) {
        let (some, all) = (self.some(chance), every_node());
        if chance.below(2) == 0 { (some, all) } else { (all, some) }
    }
}

/// From one message in twenty to one in two.
pub(super) fn some_share(chance: &mut Stream) -> Share {
    Share::from_ppm(50_000 + chance.below(450_001) as u32)
}
