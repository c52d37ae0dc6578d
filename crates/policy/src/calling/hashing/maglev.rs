//! Maglev hashing (Eisenbud and others 2016): a table that instances fill in turns.

use super::hash;

/// A table of slots, each with the instance that has its keys.
///
/// Each instance prefers the slots in an order of its own. They take turns, and each takes the free slot that it likes
/// best. So shares differ by at most one slot, and finding an instance is one look into the table. The price: when an
/// instance goes, a few keys of others move as well. The larger the table, the fewer. Google's paper and Envoy use
/// 65,537 slots.
///
/// ```
/// use faultlab_policy::calling::Maglev;
///
/// let table = Maglev::new(65_537, &[(0, 1), (1, 1), (2, 2)]); // instances with their weights
/// assert!(table.find(17).is_some());
/// ```
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Maglev {
    slots: Vec<u32>,
}

/// An instance that takes part in the filling.
struct Taker {
    instance: u32,
    weight: u64,
    /// Its next preferred slot, and how far the one after is.
    next: u64,
    skip: u64,
    /// In which round, times its weight, its next turn comes.
    due: u64,
}

impl Maglev {
    /// A table for `members`, which are numbers of instances with their weights. It has the next prime number of slots
    /// from `size` on: otherwise an instance could not reach every slot.
    pub fn new(size: u32, members: &[(u32, u32)]) -> Self {
        let size = prime_from(size.into());
        let most = members.iter().map(|(_, weight)| u64::from(*weight)).max().unwrap_or(0);
        let taker = |(instance, weight): &(u32, u32)| Taker {
            instance: *instance,
            weight: u64::from(*weight),
            next: hash(u64::from(*instance), 0) % size,
            skip: hash(u64::from(*instance), 1) % (size - 1) + 1,
            due: most,
        };
        let mut takers: Vec<Taker> = members.iter().filter(|(_, weight)| *weight > 0).map(taker).collect();
        if takers.is_empty() {
            return Self { slots: Vec::new() };
        }
        Self { slots: fill(&mut takers, size) }
    }

    /// Which instance has this key; `None` if there is none.
    pub fn find(&self, key: u64) -> Option<u32> {
        let place = hash(u64::MAX, key).checked_rem(self.slots.len() as u64)?;
        Some(self.slots[place as usize])
    }
}

/// Lets all take slots in turns until none is free.
fn fill(takers: &mut [Taker], size: u64) -> Vec<u32> {
    let most = takers.iter().map(|taker| taker.weight).max().unwrap_or(0);
    let mut slots = vec![None; size as usize];
    let (mut free, mut round) = (size, 0);
    while free > 0 {
        round += 1;
        // The heaviest takes a slot in each round, one of a third of its weight in each third round.
        for taker in takers.iter_mut().filter(|taker| round * taker.weight >= taker.due).take(free as usize) {
            taker.due += most;
            taker.take(&mut slots);
            free -= 1;
        }
    }
    slots.into_iter().flatten().collect()
}

impl Taker {
    /// Takes the first free slot in its order of preference.
    fn take(&mut self, slots: &mut [Option<u32>]) {
        while slots[self.next as usize].is_some() {
            self.next = (self.next + self.skip) % slots.len() as u64;
        }
        slots[self.next as usize] = Some(self.instance);
    }
}

/// The first prime number from `number` on.
fn prime_from(number: u64) -> u64 {
    let is_prime =
        |n: &u64| (2..).take_while(|divisor| divisor * divisor <= *n).all(|divisor| !n.is_multiple_of(divisor));
    (number.max(2)..).find(is_prime).expect("there is always a larger prime number")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn alike(instances: std::ops::Range<u32>) -> Vec<(u32, u32)> {
        instances.map(|instance| (instance, 1)).collect()
    }

    fn share(table: &Maglev, instance: u32) -> usize {
        table.slots.iter().filter(|slot| **slot == instance).count()
    }

    #[test]
    fn shares_differ_by_one_slot() {
        let table = Maglev::new(65_537, &alike(0..100));
        assert!((0..100).all(|instance| [655, 656].contains(&share(&table, instance))));
        let weighted = Maglev::new(1_000, &[(0, 1), (1, 3), (2, 0), (3, 6)]);
        assert_eq!(weighted.slots.len(), 1_009, "the next prime number");
        assert_eq!([0, 1, 2, 3].map(|instance| share(&weighted, instance)), [101, 303, 0, 605]);
    }

    #[test]
    fn few_keys_of_others_move() {
        // 10 instances and 1,009 slots: when one goes, its 9.9 % must move, and 2.5 % of others do.
        let (mut own, mut others) = (0, 0);
        for first in (0..1_000).step_by(10) {
            let before = Maglev::new(1_009, &alike(first..first + 10));
            let after = Maglev::new(1_009, &alike(first + 1..first + 10));
            for (before, after) in before.slots.iter().zip(&after.slots) {
                own += u32::from(*before == first);
                others += u32::from(*before != first && before != after);
            }
        }
        assert!((9_900..=10_200).contains(&own), "{own} of 100,900");
        assert!(others.abs_diff(2_520) < 250, "{others} of 100,900");
    }

    #[test]
    fn it_needs_an_instance_but_no_certain_size() {
        assert_eq!(Maglev::new(7, &[]).find(1), None);
        assert_eq!(Maglev::new(7, &[(3, 0)]).find(1), None);
        assert_eq!(Maglev::new(0, &[(3, 9)]).find(1), Some(3));
        assert_eq!([0, 4, 100, 65_537].map(prime_from), [2, 5, 101, 65_537]);
    }
}
