//! Consistent hashing on a ring, with a bound for loads.

use super::hash;
use faultlab_core::engine::Share;

/// Keys are hashed apart from instances, so that key 3 does not lie at a point of instance 3.
const KEYS: u64 = u64::MAX;

/// A ring of hashes on which each instance has several points. A key belongs to the first point after its own hash.
///
/// An instance that comes takes keys from others, and one that goes leaves its keys to others; no other key moves. The
/// more points, the more even the shares: with 100 points an instance has 1/N ± 10 % of the keys. go-zero has 100
/// points for each instance, gRPC and Envoy 1,024 or more for all together.
///
/// ```
/// use faultlab_policy::calling::{Ring, hashing::key};
///
/// let mut ring = Ring::new(100);
/// (0..5).for_each(|instance| ring.insert(instance, 1));
/// let home = ring.find(key("user-17")).unwrap();
/// ring.remove((home + 1) % 5);
/// assert_eq!(ring.find(key("user-17")), Some(home), "another instance went");
/// ring.remove(home);
/// assert_ne!(ring.find(key("user-17")), Some(home));
/// ```
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Ring {
    /// How many points an instance has for each unit of its weight.
    each: u32,
    /// Hash and instance, in the order of the hashes.
    points: Vec<(u64, u32)>,
    /// Instances with their weights.
    members: Vec<(u32, u32)>,
}

impl Ring {
    /// An empty ring on which an instance of weight 1 has so many points, at least one.
    pub fn new(points: u32) -> Self {
        Self { each: points.max(1), points: Vec::new(), members: Vec::new() }
    }

    /// Adds an instance, or changes its weight. One of weight zero gets no key.
    pub fn insert(&mut self, instance: u32, weight: u32) {
        self.remove(instance);
        if weight == 0 {
            return;
        }
        self.members.push((instance, weight));
        let count = u64::from(self.each) * u64::from(weight);
        self.points.extend((0..count).map(|point| (hash(instance.into(), point), instance)));
        self.points.sort_unstable();
    }

    /// Removes an instance, if it is there.
    pub fn remove(&mut self, instance: u32) {
        self.members.retain(|(member, _)| *member != instance);
        self.points.retain(|(_, member)| *member != instance);
    }

    /// Which instance has this key; `None` if there is none.
    pub fn find(&self, key: u64) -> Option<u32> {
        self.after(key).next()
    }

    /// The first instance after the key that has room for one more request, where `open` has the open requests of each
    /// instance by its number.
    ///
    /// An instance has room below (1 + `slack`) times its part of all requests, rounded up. So no instance ever has
    /// more than that, and a key stays near its place. This is "consistent hashing with bounded loads" (Mirrokni,
    /// Thorup, Zadimoghaddam 2016).
    ///
    /// # Panics
    /// If `open` lacks an instance of the ring.
    pub fn with_room(&self, key: u64, slack: Share, open: &[u32]) -> Option<u32> {
        let load = |instance: u32| u128::from(open[instance as usize]);
        let (requests, weights) = self.members.iter().fold((1, 0), |(requests, weights), (instance, weight)| {
            (requests + load(*instance), weights + u128::from(*weight))
        });
        let all = requests * (1_000_000 + u128::from(slack.as_ppm()));
        let bound = |instance: u32| {
            let weight = self.members.iter().find(|(member, _)| *member == instance).map_or(0, |(_, weight)| *weight);
            (all * u128::from(weight)).div_ceil(1_000_000 * weights)
        };
        self.after(key).find(|instance| load(*instance) < bound(*instance))
    }

    /// The instances of all points, from the key once around the ring.
    fn after(&self, key: u64) -> impl Iterator<Item = u32> + '_ {
        let place = hash(KEYS, key);
        let (before, after) = self.points.split_at(self.points.partition_point(|(point, _)| *point < place));
        after.iter().chain(before).map(|(_, instance)| *instance)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use faultlab_core::engine::random::{Domain, Stream};

    fn ring(points: u32, instances: std::ops::Range<u32>) -> Ring {
        let mut ring = Ring::new(points);
        instances.for_each(|instance| ring.insert(instance, 1));
        ring
    }

    #[test]
    fn only_keys_of_the_instance_that_comes_or_goes_move() {
        let before = ring(50, 0..10);
        let (mut fewer, mut more, mut heavier) = (before.clone(), before.clone(), before.clone());
        fewer.remove(4);
        more.insert(10, 1);
        heavier.insert(4, 3);
        let mut moved = 0;
        for key in 0..20_000 {
            let home = before.find(key);
            assert_eq!(fewer.find(key) != home, home == Some(4));
            moved += u32::from(more.find(key) != home);
            assert!([home, Some(10)].contains(&more.find(key)));
            assert!([home, Some(4)].contains(&heavier.find(key)), "more weight only takes keys");
        }
        assert!(moved.abs_diff(20_000 / 11) < 500, "{moved}");
    }

    #[test]
    fn shares_differ_as_theory_says() {
        // The variance of the shares, relative to their mean, is (N - 1) / (N v + 1): 0.0099 for 100 instances with 100
        // points each.
        let variance = |first: u32| {
            let ring = ring(100, first..first + 100);
            let mut shares = [0_u64; 100];
            for (place, (point, instance)) in ring.points.iter().enumerate() {
                let before =
                    place.checked_sub(1).map_or(ring.points[ring.points.len() - 1].0, |place| ring.points[place].0);
                shares[(instance - first) as usize] += point.wrapping_sub(before) >> 32;
            }
            // In millionths of the mean, which is 2^32 / 100.
            let parts = shares.map(|share| ((share * 100).abs_diff(1 << 32) * 1_000_000) >> 32);
            parts.iter().map(|part| part * part).sum::<u64>() / 100
        };
        let mean = (0..20).map(|n| variance(n * 100)).sum::<u64>() / 20;
        assert!(mean.abs_diff(9_899_000_000) < 700_000_000, "{mean} of 10^12");
    }

    #[test]
    fn no_instance_has_more_than_its_bound() {
        let mut ring = ring(20, 0..10);
        ring.insert(3, 4);
        let mut rng = Stream::new(1, Domain::Node, 0);
        let (slack, mut open) = (Share::from_ppm(250_000), [0_u32; 10]);
        for requests in 1..=2_000_u32 {
            // Half of the requests ask for one key.
            let key = rng.below(1_000) * rng.below(2);
            let instance = ring.with_room(key, slack, &open).unwrap();
            open[instance as usize] += 1;
            let bound = |weight: u32| (requests * 5 * weight).div_ceil(4 * 13);
            let fits = |(instance, open): (usize, &u32)| *open <= bound(if instance == 3 { 4 } else { 1 });
            assert!(fits((instance as usize, &open[instance as usize])), "after {requests} requests: {open:?}");
        }
        let home = ring.find(0).unwrap();
        assert_eq!(ring.with_room(0, slack, &[0; 10]), Some(home), "an idle instance keeps its keys");
    }

    #[test]
    fn an_empty_ring_has_no_answer() {
        let mut ring = Ring::new(0);
        ring.insert(1, 0);
        assert_eq!((ring.find(5), ring.with_room(5, Share::NEVER, &[])), (None, None));
    }
}
