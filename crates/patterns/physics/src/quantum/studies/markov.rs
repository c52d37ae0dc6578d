//! The exact mean delivery time of a chain that swaps as soon as possible, from its Markov chain. It shares no code with the nodes.

use std::collections::BTreeMap;

/// A pair: its left node, its right node, and its age in slots.
type Pair = (u32, u32, u32);
/// The pairs in memories, in order.
type State = Vec<Pair>;

/// The model of Iñesta and others.
pub(super) struct Chain {
    pub(super) links: u32,
    pub(super) link_success: f64,
    pub(super) swap_success: f64,
    pub(super) cutoff: u32,
}

impl Chain {
    /// The mean is the sum, over all slots, of the probability that nothing was delivered before.
    pub(super) fn mean_slots(&self) -> f64 {
        let mut transitions = BTreeMap::new();
        let mut waiting = BTreeMap::from([(State::new(), 1.0)]);
        let mut mean = 0.0;
        loop {
            let undelivered: f64 = waiting.values().sum();
            if undelivered < 1e-9 {
                return mean;
            }
            mean += undelivered;
            for (state, probability) in std::mem::take(&mut waiting) {
                for (next, chance) in transitions.entry(state).or_insert_with_key(|state| self.slot(state)).iter() {
                    *waiting.entry(next.clone()).or_default() += probability * chance;
                }
            }
        }
    }

    /// The states after one slot, without those that deliver. A slot generates, swaps, and then discards.
    fn slot(&self, state: &State) -> BTreeMap<State, f64> {
        let mut generated = vec![(state.clone(), 1.0)];
        for link in 0..self.links {
            if state.iter().all(|(left, right, _)| *left != link && *right != link + 1) {
                generated = branch(generated, (link, link + 1, 0), self.link_success);
            }
        }
        let mut next = BTreeMap::new();
        for (pairs, probability) in generated {
            let mut swapped = vec![(State::new(), probability)];
            for (pair, swaps) in join(pairs) {
                swapped = branch(swapped, pair, libm::pow(self.swap_success, f64::from(swaps)));
            }
            for (pairs, probability) in swapped {
                if pairs.iter().all(|(left, right, _)| right - left < self.links) {
                    let young = pairs.into_iter().filter(|(.., age)| *age < self.cutoff);
                    let aged = young.map(|(left, right, age)| (left, right, age + 1)).collect();
                    *next.entry(aged).or_default() += probability;
                }
            }
        }
        next
    }
}

/// Each state with and without a pair that appears with this probability.
fn branch(states: Vec<(State, f64)>, pair: Pair, chance: f64) -> Vec<(State, f64)> {
    let mut branches = Vec::new();
    for (state, probability) in states {
        branches.push(([&state[..], &[pair]].concat(), probability * chance));
        branches.push((state, probability * (1.0 - chance)));
    }
    branches.retain(|(_, probability)| *probability > 0.0);
    branches
}

/// The pairs that result if all swaps succeed, each with the number of swaps that it needs.
fn join(mut pairs: State) -> Vec<(Pair, u32)> {
    pairs.sort_unstable();
    let mut joined: Vec<(Pair, u32)> = Vec::new();
    for (left, right, age) in pairs {
        match joined.iter_mut().find(|((_, end, _), _)| *end == left) {
            Some(((_, end, oldest), swaps)) => {
                *end = right;
                *oldest = age.max(*oldest);
                *swaps += 1;
            }
            None => joined.push(((left, right, age), 0)),
        }
    }
    joined
}
