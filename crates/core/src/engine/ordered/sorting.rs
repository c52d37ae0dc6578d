//! Sorting that is compiled once: places are sorted, and then the entries are swapped.

use std::cmp::Ordering;

/// Sorting for lists that are short, or sorted seldom.
pub trait Sorting<T> {
    /// Sorts as [`slice::sort_by_key`] does.
    fn order_by_key<K: Ord>(&mut self, key: impl Fn(&T) -> K);
}

impl<T> Sorting<T> for [T] {
    fn order_by_key<K: Ord>(&mut self, key: impl Fn(&T) -> K) {
        let order = &mut |one: usize, other: usize| key(&self[one]).cmp(&key(&self[other]));
        for (one, other) in swaps(self.len(), order) {
            self.swap(one, other);
        }
    }
}

/// The swaps, one after the other, that bring so many things into this order. Equal ones stay as they are.
fn swaps(len: usize, order: &mut dyn FnMut(usize, usize) -> Ordering) -> Vec<(usize, usize)> {
    let mut sorted: Vec<usize> = (0..len).collect();
    sorted.sort_by(|one, other| order(*one, *other));
    let mut swaps = Vec::new();
    for start in 0..len {
        // What belongs here comes from its place, what belongs there from the next, until the cycle closes.
        let mut place = start;
        while sorted[place] != start {
            let from = std::mem::replace(&mut sorted[place], place);
            swaps.push((place, from));
            place = from;
        }
        sorted[place] = place;
    }
    swaps
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::ordered::rng;

    #[test]
    fn sorting_keeps_equal_ones_in_their_order() {
        let mut rng = rng(3);
        for len in 0..60 {
            let mut list: Vec<(u64, usize)> = (0..len).map(|place| (rng.below(9), place)).collect();
            let mut standard = list.clone();
            list.order_by_key(|(number, _)| *number);
            standard.sort_by_key(|(number, _)| *number);
            assert_eq!(list, standard);
        }
    }
}
