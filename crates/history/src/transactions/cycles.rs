//! Finding cycles, the shortest and the worst.
//!
//! Most histories have none, so first everything goes that cannot lie on a cycle: again and again the transactions
//! that nothing precedes or nothing follows, in linear time. What is left is split into strongly connected components
//! for each [`Pattern`], over the dependencies that it allows, and each component is searched ([`web`](super::web)).
//!
//! A budget bounds the searches. What was cut short is said, and no verdict is drawn from it.

use super::anomaly::{Anomaly, Clock, Dependency, Shape};
use super::budget::{Budget, OutOfBudget};
use super::inference::Edge;
use super::pattern::{Extent, Pattern};
use super::web::{Walk, Web};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};

/// A cycle: each edge begins where the one before it ends, and the last ends where the first begins.
#[derive(Clone, Debug)]
pub(super) struct Cycle {
    pub(super) anomaly: Anomaly,
    pub(super) edges: Vec<Edge>,
}

#[derive(Default)]
pub(super) struct Found {
    pub(super) cycles: Vec<Cycle>,
    /// In how many separate components each anomaly occurs.
    pub(super) counts: OrderedMap<Anomaly, u64>,
    /// What the budget did not suffice to look for.
    pub(super) cut_short: OrderedSet<Anomaly>,
}

/// Looks for cycles of every shape, with the orders in `clocks`.
pub(super) fn search(transactions: usize, edges: &[Edge], clocks: &[Clock], examples: usize, budget: Budget) -> Found {
    let mut found = Found::default();
    let core = core(transactions, edges);
    let mut budget = budget;
    for &clock in clocks {
        for shape in Shape::ALL {
            // With the order of clients or of the clock, what a worse shape or a weaker clock has ruled out is not looked for.
            let implied = |anomaly: &Anomaly| match anomaly {
                Anomaly::Cycle(weaker, worse) => clock != Clock::Data && *weaker <= clock && *worse <= shape,
                _ => false,
            };
            if found.counts.keys().any(implied) {
                continue;
            }
            let pattern = Pattern { clock, shape, extent: Extent::Exact };
            search_pattern(&core, pattern, examples, &mut budget, &mut found);
        }
        if found.counts.is_empty() && clock != Clock::Data {
            // Ways that pass a transaction twice are no cycles, and one may have hidden a cycle behind it. So that no
            // contradiction goes unnoticed, any cycle with the order of this clock will do.
            let pattern = Pattern { clock, shape: Shape::G2Item, extent: Extent::Timed };
            search_pattern(&core, pattern, examples, &mut budget, &mut found);
        }
    }
    found
}

/// Looks for cycles that a level excludes if it excludes those of this clock and shape. They get this name, whatever their
/// edges, because the edges may follow from orders of versions that are only certain at such a level.
pub(super) fn contradictions(
    transactions: usize,
    edges: &[Edge],
    (clock, shape): (Clock, Shape),
    examples: usize,
    budget: &mut Budget,
) -> Found {
    let mut found = Found::default();
    let pattern = Pattern { clock, shape, extent: Extent::AtMost };
    search_pattern(&core(transactions, edges), pattern, examples, budget, &mut found);
    found
}

/// The edges that remain when everything is gone that nothing precedes or nothing follows.
fn core(transactions: usize, edges: &[Edge]) -> Vec<Edge> {
    let ahead = peel(transactions, edges, |edge| (edge.from.index(), edge.to.index()));
    let both = |kept: &[bool], edge: &&Edge| kept[edge.from.index()] && kept[edge.to.index()];
    let left: Vec<Edge> = edges.iter().filter(|edge| both(&ahead, edge)).copied().collect();
    if left.is_empty() {
        return left;
    }
    let behind = peel(transactions, &left, |edge| (edge.to.index(), edge.from.index()));
    left.iter().filter(|edge| both(&behind, edge)).copied().collect()
}

/// Takes away points without an incoming edge until there are none; says which are left.
fn peel(points: usize, edges: &[Edge], ends: impl Fn(&Edge) -> (usize, usize)) -> Vec<bool> {
    let mut starts = vec![0_u32; points + 1];
    let mut incoming = vec![0_u32; points];
    for edge in edges {
        let (from, to) = ends(edge);
        starts[from + 1] += 1;
        incoming[to] += 1;
    }
    for at in 0..points {
        starts[at + 1] += starts[at];
    }
    let mut targets = vec![0_u32; edges.len()];
    let mut next = starts.clone();
    for edge in edges {
        let (from, to) = ends(edge);
        targets[next[from] as usize] = to as u32;
        next[from] += 1;
    }
    let mut ready: Vec<usize> = (0..points).filter(|point| incoming[*point] == 0).collect();
    let mut kept = vec![true; points];
    while let Some(point) = ready.pop() {
        kept[point] = false;
        for target in &targets[starts[point] as usize..starts[point + 1] as usize] {
            let target = *target as usize;
            incoming[target] -= 1;
            if incoming[target] == 0 {
                ready.push(target);
            }
        }
    }
    kept
}

/// The name of a cycle by its edges.
fn classify(clock: Clock, edges: &[Edge]) -> Anomaly {
    let count = |why| edges.iter().filter(|edge| edge.why == why).count();
    let rw = |at: usize| edges[at % edges.len()].why == Dependency::Rw;
    let shape = match count(Dependency::Rw) {
        0 if count(Dependency::Wr) == 0 => Shape::G0,
        0 => Shape::G1c,
        1 => Shape::GSingle,
        _ if (0..edges.len()).any(|at| rw(at) && rw(at + 1)) => Shape::G2Item,
        _ => Shape::GNonadjacent,
    };
    Anomaly::Cycle(clock, shape)
}

/// Looks for cycles of one pattern, one for each component.
fn search_pattern(core: &[Edge], pattern: Pattern, examples: usize, budget: &mut Budget, found: &mut Found) {
    let edges: Vec<Edge> = core.iter().filter(|edge| pattern.allows(edge.why)).copied().collect();
    let web = Web::new(edges);
    let mut walk = Walk::new(web.points.len());
    for component in web.edges.chunk_by(|left, right| left.0 == right.0) {
        let starts: Vec<Edge> =
            component.iter().map(|(_, edge)| *edge).filter(|edge| pattern.starts_at(edge)).collect();
        match web.shortest(&starts, pattern, &mut walk, budget) {
            Ok(Some(edges)) => {
                let anomaly = match pattern.extent {
                    Extent::AtMost => Anomaly::Cycle(pattern.clock, pattern.shape),
                    _ => classify(pattern.clock, &edges),
                };
                let count = found.counts.entry(anomaly).or_default();
                *count += 1;
                if *count <= examples as u64 {
                    found.cycles.push(Cycle { anomaly, edges });
                }
            }
            Ok(None) => {}
            Err(OutOfBudget) => {
                found.cut_short.insert(Anomaly::Cycle(pattern.clock, pattern.shape));
            }
        }
    }
}
