//! Rendezvous hashing: each instance draws a number for the key, and the luckiest has it.

use super::hash;
use faultlab_core::engine::distribution::log2;

/// The instance with the highest hash of key and instance has the key.
///
/// Shares are as even as random choices allow, and only keys of the instance that comes or goes move. Finding an instance
/// takes a hash for each, so this suits some dozens of them. An instance of weight 2 gets twice as many keys as one of
/// weight 1.
///
/// ```
/// use faultlab_policy::calling::Rendezvous;
///
/// let mut instances = Rendezvous::default();
/// (0..5).for_each(|instance| instances.insert(instance, 1));
/// let replicas = instances.ranked(17);
/// assert_eq!(instances.find(17), Some(replicas[0]));
/// instances.remove(replicas[0]);
/// assert_eq!(instances.find(17), Some(replicas[1]), "the next in rank takes over");
/// ```
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Rendezvous {
    /// Instances with their weights.
    members: Vec<(u32, u32)>,
}

/// What an instance drew for a key. Lower is better.
#[derive(Clone, Copy)]
struct Draw {
    /// -log2 of a random share. It is exponentially distributed, so of two draws that are divided by their weights, the
    /// chance to be the lower one is as high as the weight.
    exponential: u128,
    weight: u128,
    hash: u64,
    instance: u32,
}

impl Rendezvous {
    /// Adds an instance, or changes its weight. One of weight zero gets no key.
    pub fn insert(&mut self, instance: u32, weight: u32) {
        self.remove(instance);
        if weight > 0 {
            self.members.push((instance, weight));
        }
    }

    /// Removes an instance, if it is there.
    pub fn remove(&mut self, instance: u32) {
        self.members.retain(|(member, _)| *member != instance);
    }

    /// Which instance has this key; `None` if there is none.
    pub fn find(&self, key: u64) -> Option<u32> {
        self.draws(key).min_by(Draw::compare).map(|draw| draw.instance)
    }

    /// All instances, from the one that has the key to the last one that would take it over. The first ones are good
    /// places for replicas.
    pub fn ranked(&self, key: u64) -> Vec<u32> {
        let mut draws: Vec<Draw> = self.draws(key).collect();
        draws.sort_unstable_by(Draw::compare);
        draws.into_iter().map(|draw| draw.instance).collect()
    }

    fn draws(&self, key: u64) -> impl Iterator<Item = Draw> + '_ {
        let alike = self.members.iter().all(|(_, weight)| *weight == self.members[0].1);
        self.members.iter().map(move |(instance, weight)| {
            let hash = hash((*instance).into(), key);
            // With equal weights the highest hash has the lowest logarithm, so the slow part can be left out.
            let exponential = if alike { 0 } else { (64 << 32) - log2(u128::from(hash.max(1))) };
            Draw { exponential, weight: (*weight).into(), hash, instance: *instance }
        })
    }
}

impl Draw {
    /// Compares a/v with b/w as a·w with b·v. The logarithm is rounded, so equal ones are compared by what they were
    /// made of.
    fn compare(&self, other: &Self) -> std::cmp::Ordering {
        let by_draw = (self.exponential * other.weight).cmp(&(other.exponential * self.weight));
        by_draw.then(other.hash.cmp(&self.hash)).then(self.instance.cmp(&other.instance))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_keys_of_the_instance_that_comes_or_goes_move() {
        let mut before = Rendezvous::default();
        (0..10).for_each(|instance| before.insert(instance, 1));
        let (mut fewer, mut more, mut heavier) = (before.clone(), before.clone(), before.clone());
        fewer.remove(4);
        more.insert(10, 1);
        heavier.insert(4, 3);
        for key in 0..5_000 {
            let home = before.find(key);
            assert_eq!(fewer.find(key) != home, home == Some(4));
            assert!([home, Some(10)].contains(&more.find(key)));
            assert!([home, Some(4)].contains(&heavier.find(key)));
        }
    }

    #[test]
    fn shares_follow_the_weights() {
        let mut instances = Rendezvous::default();
        [(0, 1), (1, 2), (2, 0), (3, 7)].into_iter().for_each(|(instance, weight)| instances.insert(instance, weight));
        let mut shares = [0_u32; 4];
        (0..20_000).for_each(|key| shares[instances.find(key).unwrap() as usize] += 1);
        for (share, expected) in shares.into_iter().zip([2_000_u32, 4_000, 0, 14_000]) {
            // Three standard deviations of a binomial share are at most 200.
            assert!(share.abs_diff(expected) <= 200 && (share == 0) == (expected == 0), "{shares:?}");
        }
        assert_eq!(Rendezvous::default().find(1), None);
    }
}
