//! The orders of the versions of registers, and what contradicts them.
//!
//! A register shows only its present value, so the order of its versions is mostly hidden. It follows from the order of the
//! transactions as far as a level promises that the two agree. This is what Elle calls sequential keys (a client's order),
//! linearizable keys (real time) and writes that follow reads; but here each conclusion keeps its [`Premise`], the cycles that
//! a level must exclude for it to hold. A weaker level is never ruled out by it.
//!
//! Conclusions lead to further dependencies, and these to further conclusions, until nothing new follows ([`reach`]). First
//! this is done for the strongest premise. Nearly all histories have no contradiction there, and then they have none at all.
//! Only otherwise the premises are tried one after the other, from the weakest on, to find out which levels are ruled out.

use super::anomaly::{Anomaly, Clock, Dependency, Shape};
use super::budget::Budget;
use super::cycles::{self, Found};
use super::history::{History, Key, Txn};
use super::inference::{Edge, PROVED};
use super::pattern::{Extent, Pattern};
use super::reach::{self, Reached};

/// The cycles that a level must exclude for a conclusion to hold: those of this clock and shape, and all worse ones.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Premise {
    pub(super) clock: Clock,
    pub(super) shape: Shape,
}

impl Premise {
    /// Whether whatever excludes these cycles excludes the other's too.
    fn includes(self, other: Self) -> bool {
        other.clock <= self.clock && other.shape <= self.shape
    }

    pub(super) fn pattern(self) -> Pattern {
        Pattern { clock: self.clock, shape: self.shape, extent: Extent::AtMost }
    }
}

/// What a transaction wrote to a key at last: the version that others may see.
#[derive(Clone, Copy, Debug)]
pub(super) struct Version {
    pub(super) key: Key,
    pub(super) txn: Txn,
    pub(super) value: i64,
}

/// Stands for the state before the first write.
pub(super) const INITIAL: u32 = u32::MAX;

/// A transaction read a version of others, or wrote one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Access {
    pub(super) txn: Txn,
    pub(super) writes: bool,
    pub(super) key: Key,
    pub(super) version: u32,
}

/// Who read and wrote which version.
pub(super) struct Registers {
    pub(super) transactions: usize,
    pub(super) keys: usize,
    /// By key.
    pub(super) versions: Vec<Version>,
    /// By transaction, reads first.
    pub(super) accesses: Vec<Access>,
    /// Where the accesses of each transaction begin.
    starts: Vec<u32>,
    /// The readers of each version, by version.
    readers: Vec<(u32, Txn)>,
    /// Who read the initial state of which key, by key.
    initial: Vec<(Key, Txn)>,
}

impl Registers {
    /// `versions` by key; `accesses` in any order.
    pub(super) fn new(history: &History, versions: Vec<Version>, mut accesses: Vec<Access>) -> Self {
        accesses.sort_unstable();
        accesses.dedup();
        let transactions = history.transactions.len();
        let start = |txn| accesses.partition_point(|access| access.txn < Txn(txn)) as u32;
        let starts = (0..=transactions as u32).map(start).collect();
        let reads = || accesses.iter().filter(|access| !access.writes);
        let known = reads().filter(|access| access.version != INITIAL);
        let mut readers: Vec<(u32, Txn)> = known.map(|access| (access.version, access.txn)).collect();
        readers.sort_unstable();
        let none = reads().filter(|access| access.version == INITIAL);
        let mut initial: Vec<(Key, Txn)> = none.map(|access| (access.key, access.txn)).collect();
        initial.sort_unstable();
        Self { transactions, keys: history.keys.len(), versions, accesses, starts, readers, initial }
    }

    /// What a transaction read and wrote.
    pub(super) fn accesses_of(&self, txn: Txn) -> &[Access] {
        &self.accesses[self.starts[txn.index()] as usize..self.starts[txn.index() + 1] as usize]
    }

    fn readers_of(&self, version: u32) -> impl Iterator<Item = Txn> {
        let from = self.readers.partition_point(|(other, _)| *other < version);
        self.readers[from..].iter().take_while(move |(other, _)| *other == version).map(|(_, txn)| *txn)
    }
}

/// One version came before another.
#[derive(Clone, Copy, Debug)]
pub(super) struct Order {
    pub(super) reached: Reached,
    pub(super) premise: Premise,
    /// It follows from the orders of earlier rounds.
    round: u32,
}

/// What is known about the orders of versions.
pub(super) struct Orders {
    pub(super) registers: Registers,
    known: Vec<Order>,
    round: u32,
}

impl Orders {
    /// Nothing is known yet.
    pub(super) fn new(registers: Registers) -> Self {
        Self { registers, known: Vec::new(), round: 0 }
    }

    pub(super) fn order(&self, edge: &Edge) -> Option<&Order> {
        if edge.order == PROVED { None } else { self.known.get(edge.order as usize) }
    }

    /// The dependencies from which an order follows.
    pub(super) fn grounds(&self, order: &Order, proved: &[Edge]) -> Vec<Edge> {
        self.edges(order.premise, proved, order.round)
    }

    /// All dependencies under a premise, as they were known before a round.
    fn edges(&self, premise: Premise, proved: &[Edge], round: u32) -> Vec<Edge> {
        /// A bound for the product of the readers and the writers that are next to one version.
        const MOST: usize = 65_536;
        let pattern = premise.pattern();
        let misses = pattern.allows(Dependency::Rw);
        let mut edges: Vec<Edge> = proved.iter().filter(|edge| pattern.allows(edge.why)).copied().collect();
        let mut follows = vec![false; self.registers.versions.len()];
        let mut edge = |from: Txn, to: &Version, why, before, order| {
            if from != to.txn {
                edges.push(Edge { from, to: to.txn, why, key: to.key, before, value: to.value, order });
            }
        };
        for (at, order) in (0..).zip(&self.known) {
            if !premise.includes(order.premise) || order.round >= round {
                continue;
            }
            let (before, after) = (order.reached.before, order.reached.after);
            follows[after as usize] = true;
            let (old, new) = (&self.registers.versions[before as usize], &self.registers.versions[after as usize]);
            edge(old.txn, new, Dependency::Ww, old.value, at);
            if misses {
                self.registers.readers_of(before).for_each(|reader| edge(reader, new, Dependency::Rw, old.value, at));
            }
        }
        if misses {
            for readers in self.registers.initial.chunk_by(|left, right| left.0 == right.0) {
                let key = readers[0].0;
                let from = self.registers.versions.partition_point(|version| version.key < key);
                let of_key =
                    (from..).zip(&self.registers.versions[from..]).take_while(|(_, version)| version.key == key);
                let firsts: Vec<&Version> =
                    of_key.filter(|(at, _)| !follows[*at]).map(|(_, version)| version).collect();
                let most = (MOST / readers.len()).max(2);
                for (_, reader) in readers {
                    firsts.iter().take(most).for_each(|first| edge(*reader, first, Dependency::Rw, 0, PROVED));
                }
            }
        }
        edges
    }

    /// Draws all conclusions from a premise, until there are no more or until they contradict each other.
    fn saturate(&mut self, premise: Premise, proved: &[Edge], examples: usize, budget: &mut Budget) -> Found {
        loop {
            self.round += 1;
            let edges = self.edges(premise, proved, self.round);
            let transactions = self.registers.transactions;
            let clock_and_shape = (premise.clock, premise.shape);
            let mut found = cycles::contradictions(transactions, &edges, clock_and_shape, examples, budget);
            if !found.counts.is_empty() || !found.cut_short.is_empty() {
                return found;
            }
            let Ok(mut pairs) = reach::pairs(&self.registers, &edges, premise, budget) else {
                found.cut_short.insert(Anomaly::Cycle(premise.clock, premise.shape));
                return found;
            };
            let known = self.known.iter().filter(|order| premise.includes(order.premise));
            let mut known: Vec<(u32, u32)> = known.map(|order| (order.reached.before, order.reached.after)).collect();
            known.sort_unstable();
            pairs.retain(|pair| known.binary_search(&(pair.before, pair.after)).is_err());
            if pairs.is_empty() {
                return found;
            }
            let round = self.round;
            self.known.extend(pairs.into_iter().map(|reached| Order { reached, premise, round }));
        }
    }

    /// Looks for contradictions, with the orders in `clocks`; `proved` are the dependencies that need no premise.
    pub(super) fn search(&mut self, proved: &[Edge], clocks: &[Clock], examples: usize, mut budget: Budget) -> Found {
        let strongest = Premise { clock: clocks.last().copied().unwrap_or(Clock::Data), shape: Shape::G2Item };
        let first = self.saturate(strongest, proved, examples, &mut budget);
        let mut all = Found::default();
        if !first.cut_short.is_empty() {
            // What the strongest premise leaves open, every weaker one does.
            let open = clocks.iter().flat_map(|clock| Shape::ALL.map(|shape| Anomaly::Cycle(*clock, shape)));
            all.cut_short.extend(open);
        }
        if first.counts.is_empty() {
            return all;
        }
        self.known.clear();
        let mut broken: Vec<Premise> = Vec::new();
        for &clock in clocks {
            for shape in Shape::ALL {
                let premise = Premise { clock, shape };
                if broken.iter().any(|weaker| premise.includes(*weaker)) {
                    continue;
                }
                let found = self.saturate(premise, proved, examples, &mut budget);
                if !found.counts.is_empty() {
                    broken.push(premise);
                }
                all.cycles.extend(found.cycles);
                all.counts.extend(found.counts);
                all.cut_short.extend(found.cut_short);
            }
        }
        all
    }
}
