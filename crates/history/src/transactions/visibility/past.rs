//! The causal past of each transaction, as a vector clock.
//!
//! Jepsen gives a client a new process after every time-out, and some levels know no sessions. So a clock has no entry for each
//! process, but for each *chain*: a sequence of writing transactions in which each depends on the one before it.

use super::super::budget::{Budget, OutOfBudget};
use super::super::history::{History, Key, Txn};
use super::super::inference::Edge;
use faultlab_core::engine::ordered::OrderedMap;

/// A place in a chain: the chain's number, and how many transactions of it there are up to this one.
type Place = (u32, u32);

/// Which writing transactions each transaction depends on.
pub(super) struct Past {
    /// For each transaction, the last place in each chain that it depends on, by chain. A writer depends on itself.
    clocks: Vec<Vec<Place>>,
    /// For each key and chain, the writers in their order.
    writers: Vec<OrderedMap<u32, Vec<(u32, Txn)>>>,
}

impl Past {
    /// `sources` has the dependencies that lead to each transaction. They have no cycle.
    pub(super) fn new(history: &History, sources: &[Vec<Edge>], budget: &mut Budget) -> Result<Self, OutOfBudget> {
        let mut clocks: Vec<Vec<Place>> = vec![Vec::new(); sources.len()];
        let mut writers = vec![OrderedMap::<u32, Vec<(u32, Txn)>>::new(); history.keys.len()];
        let mut lengths: Vec<u32> = Vec::new();
        for txn in in_order(sources) {
            let mut clock: Vec<Place> = Vec::new();
            for edge in &sources[txn.index()] {
                let known = &clocks[edge.from.index()];
                budget.spend(known.len() as u64)?;
                clock.extend(known);
            }
            clock.sort_unstable_by_key(|(chain, length)| (*chain, std::cmp::Reverse(*length)));
            clock.dedup_by_key(|(chain, _)| *chain);
            let ops = &history.transaction(txn).ops;
            let keys: Vec<Key> = ops.iter().filter(|op| op.action.written().is_some()).map(|op| op.key).collect();
            if !keys.is_empty() {
                let (chain, length) = extend_a_chain(&mut clock, &mut lengths);
                keys.iter().for_each(|key| writers[key.0 as usize].entry(chain).or_default().push((length, txn)));
            }
            clock.shrink_to_fit();
            clocks[txn.index()] = clock;
        }
        Ok(Self { clocks, writers })
    }

    /// The last writer of `key` in each chain that `reader` depends on. The earlier writers of a chain came before that one.
    pub(super) fn last_writers(&self, reader: Txn, key: Key, budget: &mut Budget) -> Result<Vec<Txn>, OutOfBudget> {
        let clock = &self.clocks[reader.index()];
        budget.spend(clock.len() as u64)?;
        let last = |(chain, length): &Place| {
            let writers = self.writers[key.0 as usize].get(chain)?;
            let seen = &writers[..writers.partition_point(|(place, _)| place <= length)];
            seen.iter().rev().map(|(_, txn)| *txn).find(|txn| *txn != reader)
        };
        Ok(clock.iter().filter_map(last).collect())
    }
}

/// Appends a transaction to a chain whose end it depends on, or begins a new chain with it.
fn extend_a_chain(clock: &mut Vec<Place>, lengths: &mut Vec<u32>) -> Place {
    let open = clock.iter().position(|(chain, length)| lengths[*chain as usize] == *length);
    let at = open.unwrap_or_else(|| {
        clock.push((lengths.len() as u32, 0));
        lengths.push(0);
        clock.len() - 1
    });
    let (chain, length) = &mut clock[at];
    *length += 1;
    lengths[*chain as usize] = *length;
    (*chain, *length)
}

/// The transactions, each after all that it depends on.
fn in_order(sources: &[Vec<Edge>]) -> Vec<Txn> {
    let mut order = Vec::with_capacity(sources.len());
    let mut is_met = vec![false; sources.len()];
    // A depth-first search without recursion: a transaction, and whether its sources are in the order already.
    let mut stack: Vec<(Txn, bool)> = (0..sources.len() as u32).rev().map(|txn| (Txn(txn), false)).collect();
    while let Some((txn, is_ready)) = stack.pop() {
        if is_ready {
            order.push(txn);
        } else if !std::mem::replace(&mut is_met[txn.index()], true) {
            stack.push((txn, true));
            stack.extend(sources[txn.index()].iter().map(|edge| (edge.from, false)));
        }
    }
    order
}
