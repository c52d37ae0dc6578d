//! Which versions of a register must come before which, because their transactions do.
//!
//! Suppose that a level excludes cycles of some shape, and that dependencies lead from one writer of a register to another.
//! If the second one's version came first, the way back would close such a cycle; so the first one's version came first. The
//! same holds for a transaction that only reads a version: it came after an earlier writer, yet does not show that write, so
//! the version that it shows replaced it.
//!
//! To find all such pairs, sets of versions flow along the dependencies, [`BITS`] versions at a time, through the transactions
//! in topological order. Where a set meets the next access to the same register, a pair is found, and the older version goes:
//! what comes later follows from the newer one. A set flows no further than the last access to its registers, so the work is
//! about linear where registers are used for a while and then replaced by new ones.

use super::anomaly::{Dependency, Shape};
use super::budget::{Budget, OutOfBudget};
use super::history::Txn;
use super::inference::Edge;
use super::versions::{INITIAL, Premise, Registers};
use std::cmp::Reverse;
use std::collections::BinaryHeap;

/// One version came before another; seen where `via` read or wrote the later one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Reached {
    pub(super) before: u32,
    pub(super) after: u32,
    pub(super) via: Txn,
}

const WORDS: usize = 4;
/// How many versions are followed at a time.
const BITS: usize = WORDS * 64;
type Set = [u64; WORDS];
const EMPTY: Set = [0; WORDS];

/// The members `from..to`.
fn range(from: usize, to: usize) -> Set {
    let ones = |count: usize| if count >= 64 { u64::MAX } else { (1 << count) - 1 };
    std::array::from_fn(|word| ones(to.saturating_sub(word * 64)) & !ones(from.saturating_sub(word * 64)))
}

/// What a set may conclude on its way.
#[derive(Clone, Copy)]
struct Rule {
    /// The state in which it leaves a writer.
    seed: usize,
    /// Whether it ends at writers.
    writers: bool,
    /// Whether it ends at readers, which it must reach over another dependency than rw.
    readers: bool,
}

/// The rules for a shape. The way back from a writer is a ww. The way back from a reader is an rw, so the way there may have
/// no rw if the shape allows one only, and may neither begin nor end with one if the shape allows none side by side.
fn rules(shape: Shape) -> &'static [Rule] {
    match shape {
        Shape::G0 | Shape::G1c => &[Rule { seed: 0, writers: true, readers: false }],
        Shape::GSingle | Shape::G2Item => &[Rule { seed: 0, writers: true, readers: true }],
        Shape::GNonadjacent => {
            &[Rule { seed: 0, writers: true, readers: false }, Rule { seed: 1, writers: false, readers: true }]
        }
    }
}

/// How many states a way has: whether it had an rw, or ended with one, where the shape limits them.
fn states(shape: Shape) -> usize {
    if matches!(shape, Shape::GSingle | Shape::GNonadjacent) { 2 } else { 1 }
}

fn step(shape: Shape, state: usize, why: Dependency) -> Option<usize> {
    match (shape, why) {
        (Shape::GSingle | Shape::GNonadjacent, Dependency::Rw) => (state == 0).then_some(1),
        (Shape::GSingle, _) => Some(state),
        _ => Some(0),
    }
}

/// The transactions with their states in topological order.
struct Line {
    /// The state-th place of each transaction: `places[txn * states + state]`.
    places: Vec<u32>,
    /// The reverse.
    nodes: Vec<u32>,
    /// Where the successors of each place begin.
    first: Vec<u32>,
    successors: Vec<u32>,
}

impl Line {
    /// `None` if there is a cycle.
    fn new(transactions: usize, edges: &[Edge], shape: Shape) -> Option<Self> {
        let states = states(shape);
        let count = transactions * states;
        let arrows = || {
            let of = move |edge: &Edge| {
                let (from, to, why) = (edge.from.index(), edge.to.index(), edge.why);
                let arrow =
                    move |state| step(shape, state, why).map(|next| (from * states + state, to * states + next));
                (0..states).filter_map(arrow)
            };
            edges.iter().flat_map(of)
        };
        let (mut first, mut incoming) = (vec![0_u32; count + 1], vec![0_u32; count]);
        for (from, to) in arrows() {
            first[from + 1] += 1;
            incoming[to] += 1;
        }
        (0..count).for_each(|at| first[at + 1] += first[at]);
        let (mut targets, mut next) = (vec![0_u32; first[count] as usize], first.clone());
        for (from, to) in arrows() {
            targets[next[from] as usize] = to as u32;
            next[from] += 1;
        }
        // The earliest goes first, so that accesses to a register stay together.
        let mut ready: BinaryHeap<Reverse<u32>> =
            (0..count).filter(|node| incoming[*node] == 0).map(|node| Reverse(node as u32)).collect();
        let (mut places, mut nodes) = (vec![0_u32; count], Vec::with_capacity(count));
        while let Some(Reverse(node)) = ready.pop() {
            places[node as usize] = nodes.len() as u32;
            nodes.push(node);
            for target in &targets[first[node as usize] as usize..first[node as usize + 1] as usize] {
                incoming[*target as usize] -= 1;
                if incoming[*target as usize] == 0 {
                    ready.push(Reverse(*target));
                }
            }
        }
        if nodes.len() < count {
            return None;
        }
        let (mut starts, mut successors) = (Vec::with_capacity(count + 1), Vec::with_capacity(targets.len()));
        for node in &nodes {
            starts.push(successors.len() as u32);
            let targets = &targets[first[*node as usize] as usize..first[*node as usize + 1] as usize];
            successors.extend(targets.iter().map(|target| places[*target as usize]));
        }
        starts.push(successors.len() as u32);
        Some(Self { places, nodes, first: starts, successors })
    }
}

/// The versions in the order in which they are followed.
struct Sequence {
    versions: Vec<u32>,
    /// The place of each version.
    ranks: Vec<u32>,
    /// The places of each key's versions.
    keys: Vec<(usize, usize)>,
    /// The last place in the line where each key is read or written.
    last: Vec<u32>,
}

impl Sequence {
    fn new(registers: &Registers, line: &Line, states: usize) -> Self {
        let keys = registers.keys;
        let (mut begin, mut last) = (vec![u32::MAX; keys], vec![0_u32; keys]);
        for access in &registers.accesses {
            let key = access.key.0 as usize;
            for state in 0..states {
                let place = line.places[access.txn.index() * states + state];
                begin[key] = begin[key].min(place);
                last[key] = last[key].max(place);
            }
        }
        let mut versions: Vec<u32> = (0..registers.versions.len() as u32).collect();
        versions.sort_by_cached_key(|version| {
            let version = &registers.versions[*version as usize];
            (begin[version.key.0 as usize], version.key, line.places[version.txn.index() * states])
        });
        let mut ranks = vec![0; versions.len()];
        let mut places = vec![(0, 0); keys];
        for (rank, version) in versions.iter().enumerate() {
            ranks[*version as usize] = rank as u32;
            let range = &mut places[registers.versions[*version as usize].key.0 as usize];
            *range = (if range.1 == 0 { rank } else { range.0 }, rank + 1);
        }
        Self { versions, ranks, keys: places, last }
    }
}

/// All pairs that the edges show if the premise holds.
pub(super) fn pairs(
    registers: &Registers,
    edges: &[Edge],
    premise: Premise,
    budget: &mut Budget,
) -> Result<Vec<Reached>, OutOfBudget> {
    let states = states(premise.shape);
    let Some(line) = Line::new(registers.transactions, edges, premise.shape) else { return Ok(Vec::new()) };
    let sequence = Sequence::new(registers, &line, states);
    let mut flow = Flow {
        registers,
        line: &line,
        sequence: &sequence,
        states,
        sets: vec![EMPTY; line.nodes.len()],
        seeded: vec![false; line.nodes.len()],
        found: Vec::new(),
    };
    for rule in rules(premise.shape) {
        for block in 0..sequence.versions.len().div_ceil(BITS) {
            flow.run(block * BITS, *rule, budget)?;
        }
    }
    flow.found.sort_unstable();
    flow.found.dedup_by_key(|found| (found.before, found.after));
    Ok(flow.found)
}

struct Flow<'a> {
    registers: &'a Registers,
    line: &'a Line,
    sequence: &'a Sequence,
    states: usize,
    /// The set that has arrived at each place.
    sets: Vec<Set>,
    /// Where versions of this block are written.
    seeded: Vec<bool>,
    found: Vec<Reached>,
}

impl Flow<'_> {
    /// Follows the versions from the place `base` of the sequence.
    fn run(&mut self, base: usize, rule: Rule, budget: &mut Budget) -> Result<(), OutOfBudget> {
        let versions = &self.sequence.versions[base..self.sequence.versions.len().min(base + BITS)];
        let (mut start, mut end) = (usize::MAX, 0);
        for version in versions {
            let version = &self.registers.versions[*version as usize];
            let place = self.line.places[version.txn.index() * self.states + rule.seed] as usize;
            self.seeded[place] = true;
            start = start.min(place);
            end = end.max(self.sequence.last[version.key.0 as usize] as usize);
        }
        budget.spend((end - start) as u64 / 8 + 1)?;
        for place in start..=end {
            let seeded = std::mem::take(&mut self.seeded[place]);
            let mut set = std::mem::take(&mut self.sets[place]);
            if !seeded && set == EMPTY {
                continue;
            }
            let node = self.line.nodes[place] as usize;
            self.visit(Txn((node / self.states) as u32), node % self.states, base, rule, &mut set);
            if set == EMPTY {
                continue;
            }
            let successors = self.line.first[place] as usize..self.line.first[place + 1] as usize;
            for next in &self.line.successors[successors] {
                if *next as usize <= end {
                    self.sets[*next as usize].iter_mut().zip(set).for_each(|(into, word)| *into |= word);
                }
            }
        }
        Ok(())
    }

    /// Compares the versions that have arrived with those that the transaction reads and writes.
    fn visit(&mut self, txn: Txn, state: usize, base: usize, rule: Rule, set: &mut Set) {
        for access in self.registers.accesses_of(txn) {
            let (from, to) = self.sequence.keys[access.key.0 as usize];
            if to <= base || from >= base + BITS {
                continue;
            }
            let ends = if access.writes { rule.writers } else { rule.readers && state == 0 };
            let own = (access.version != INITIAL).then(|| self.sequence.ranks[access.version as usize] as usize);
            let own = own.filter(|own| (base..base + BITS).contains(own)).map(|own| own - base);
            if ends {
                let mut older = range(from.saturating_sub(base), to.min(base + BITS) - base);
                older.iter_mut().zip(&*set).for_each(|(older, word)| *older &= word);
                if let Some(own) = own {
                    older[own / 64] &= !(1 << (own % 64));
                }
                self.conclude(&older, base, access.version, txn);
                set.iter_mut().zip(older).for_each(|(word, older)| *word &= !older);
            }
            if let Some(own) = own.filter(|_| access.writes && state == rule.seed) {
                set[own / 64] |= 1 << (own % 64);
            }
        }
    }

    fn conclude(&mut self, older: &Set, base: usize, after: u32, via: Txn) {
        if after == INITIAL {
            return;
        }
        for (word, bits) in older.iter().enumerate() {
            let mut bits = *bits;
            while bits != 0 {
                let before = self.sequence.versions[base + word * 64 + bits.trailing_zeros() as usize];
                self.found.push(Reached { before, after, via });
                bits &= bits - 1;
            }
        }
    }
}
