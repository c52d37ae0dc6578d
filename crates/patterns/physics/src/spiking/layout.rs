//! Which neurons a core holds, and how their spikes cross the mesh. The cores are the first nodes, and the routers follow.

use super::{Config, Synchronisation};
use faultlab_core::engine::NodeId;
use std::ops::Range;

/// The cores and routers of a machine.
pub(super) struct Layout<'c> {
    config: &'c Config,
    /// The neurons of each core.
    pub(super) cores: Vec<Range<u32>>,
    width: usize,
    height: usize,
}

impl<'c> Layout<'c> {
    pub(super) fn new(config: &'c Config) -> Self {
        let total = |shares: &[u32]| shares.iter().copied().map(u64::from).sum::<u64>();
        let neurons = u64::from(config.neurons);
        let start = |core: usize| match &config.core_shares[..] {
            [] => (core as u64 * u64::from(config.neurons_per_core)).min(neurons) as u32,
            shares => (neurons * total(&shares[..core]) / total(shares)) as u32,
        };
        let cores = (0..config.cores()).map(|core| start(core)..start(core + 1)).collect();
        // The mesh is a full rectangle, so its last routers may have no cores.
        let needed = config.cores().div_ceil(config.cores_per_router as usize);
        let height = needed.isqrt();
        Self { config, cores, width: needed.div_ceil(height), height }
    }

    pub(super) fn routers(&self) -> usize {
        self.width * self.height
    }

    fn chip_of(&self, core: usize) -> usize {
        core / self.config.cores_per_router as usize
    }

    fn router(&self, chip: usize) -> NodeId {
        NodeId((self.cores.len() + chip) as u32)
    }

    pub(super) fn router_of(&self, core: usize) -> NodeId {
        self.router(self.chip_of(core))
    }

    /// Whether a core gets the packets of another. Under a barrier all do.
    pub(super) fn listens(&self, core: usize, source: usize) -> bool {
        let Some(reach) = self.config.reach.filter(|_| self.config.sync != Synchronisation::Barrier) else {
            return core != source;
        };
        let (low, high) = (&self.cores[core.min(source)], &self.cores[core.max(source)]);
        let gap = high.start.saturating_sub(low.end).min(self.config.neurons - high.end + low.start);
        // Wiring goes by groups of five, which adds up to four neurons to the reach.
        core != source && gap < reach.saturating_add(4)
    }

    /// Where a router sends the packets of a core: along that core's row, from there along each column, and to its own cores.
    pub(super) fn route(&self, chip: usize, source: usize) -> Vec<NodeId> {
        let place = |chip: usize| (chip % self.width, chip / self.width);
        let (x, y) = place(chip);
        let (source_x, source_y) = place(self.chip_of(source));
        let neighbours = [
            (y == source_y && x <= source_x && x > 0).then(|| chip - 1),
            (y == source_y && x >= source_x && x + 1 < self.width).then_some(chip + 1),
            (y <= source_y && y > 0).then(|| chip - self.width),
            (y >= source_y && y + 1 < self.height).then_some(chip + self.width),
        ];
        let own = (0..self.cores.len()).filter(|core| self.chip_of(*core) == chip && self.listens(*core, source));
        let routers = neighbours.into_iter().flatten().map(|chip| self.router(chip));
        own.map(|core| NodeId(core as u32)).chain(routers).collect()
    }
}
