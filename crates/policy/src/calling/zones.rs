//! Prefer instances in the caller's own zone, as long as there are enough.
//!
//! Requests to another zone take longer and cost money. But if most instances of a zone are down, those that are left
//! cannot serve the whole zone. So callers stay at home while enough local instances are healthy, and send a growing
//! share of their requests elsewhere when fewer are. Envoy does this with a factor of 1.4: up to 28 % of the local
//! instances may be missing before any request leaves.

use faultlab_core::actor::Choices;

const BEARABLE_PERCENT: u64 = 140;

/// Splits the instances of a service into those of the caller's zone and the others.
///
/// It does not know how many callers a zone has. With many callers and few instances in one zone, those instances are
/// overloaded although all are healthy; a balancer that looks at all zones is better then.
///
/// ```
/// use faultlab_policy::calling::Zones;
/// use faultlab_policy::*;
///
/// let mut zones = Zones::new(0, &[0, 0, 1, 1, 2]); // the caller's zone, and that of each instance
/// zones.healthy(&[0, 1, 2, 3, 4]);
/// assert_eq!(zones.choose(&mut FirstChoice), [0, 1]);
/// zones.healthy(&[2, 3, 4]);
/// assert_eq!(zones.choose(&mut FirstChoice), [2, 3, 4]); // none is left at home
/// ```
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Zones {
    is_local: Vec<bool>,
    /// How many instances the own zone has, healthy or not.
    locals: u64,
    /// Healthy instances of the own zone, and of all others.
    local: Vec<u32>,
    remote: Vec<u32>,
}

impl Zones {
    /// A caller in zone `own`, and instances in these `zones`. All count as healthy.
    pub fn new(own: u32, zones: &[u32]) -> Self {
        let is_local: Vec<bool> = zones.iter().map(|zone| *zone == own).collect();
        let locals = is_local.iter().filter(|is_local| **is_local).count() as u64;
        let mut zones = Self { is_local, locals, local: Vec::new(), remote: Vec::new() };
        let all: Vec<u32> = (0..zones.is_local.len() as u32).collect();
        zones.healthy(&all);
        zones
    }

    /// Tells which instances are healthy. To be called when that changes, not for each request.
    ///
    /// # Panics
    /// If an instance does not exist.
    pub fn healthy(&mut self, instances: &[u32]) {
        let (local, remote) = instances.iter().partition(|instance| self.is_local[**instance as usize]);
        self.local = local;
        self.remote = remote;
    }

    /// The instances among which the next request has the choice. There are none if none is healthy.
    pub fn choose(&self, rng: &mut dyn Choices) -> &[u32] {
        if self.local.is_empty() || self.remote.is_empty() {
            return if self.local.is_empty() { &self.remote } else { &self.local };
        }
        let all = 100 * self.locals;
        let bearable = self.local.len() as u64 * BEARABLE_PERCENT;
        let stays = bearable >= all || rng.choose(all) < bearable;
        if stays { &self.local } else { &self.remote }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use faultlab_core::engine::random::{Domain, Stream};

    #[test]
    fn requests_leave_when_too_few_instances_are_healthy() {
        let mut rng = Stream::new(1, Domain::Node, 0);
        let places: Vec<u32> = (0..20).map(|instance| instance / 10).collect();
        let mut zones = Zones::new(1, &places);
        for (healthy, stay) in [(10, 10_000), (8, 10_000), (7, 9_800), (5, 7_000), (1, 1_400), (0, 0)] {
            let instances: Vec<u32> = (0..10 + healthy).collect();
            zones.healthy(&instances);
            let stayed = (0..10_000).filter(|_| zones.choose(&mut rng)[0] >= 10).count();
            assert!(stayed.abs_diff(stay) <= 150, "{stayed} of 10,000 with {healthy} of 10");
            assert!(![0, 10_000].contains(&stay) || stayed == stay);
        }
        zones.healthy(&[]);
        assert!(zones.choose(&mut rng).is_empty());
    }
}
