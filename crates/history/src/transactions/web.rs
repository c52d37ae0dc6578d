//! Strongly connected components, and the shortest cycle of a pattern within one.
//!
//! A breadth-first search from each edge that the pattern demands finds the shortest way back. It walks over pairs of a
//! transaction and what the pattern remembers of the way.

use super::budget::{Budget, OutOfBudget};
use super::inference::Edge;
use super::pattern::{Pattern, STATES};
use faultlab_core::engine::ordered::OrderedSet;
use petgraph::algo::kosaraju_scc;
use petgraph::graph::DiGraph;

/// The strongly connected components of a graph, with their inner edges only.
pub(super) struct Web {
    /// By component and then by origin.
    pub(super) edges: Vec<(usize, Edge)>,
    /// Where the edges of each point begin, by dense number.
    first: Vec<usize>,
    /// The transactions in the graph, ascending; their places are their dense numbers.
    pub(super) points: Vec<u32>,
    /// The dense number of each transaction.
    numbers: Vec<u32>,
}

impl Web {
    pub(super) fn new(edges: Vec<Edge>) -> Self {
        let mut points: Vec<u32> = edges.iter().flat_map(|edge| [edge.from.0, edge.to.0]).collect();
        points.sort_unstable();
        points.dedup();
        let mut numbers = vec![u32::MAX; points.last().map_or(0, |last| *last as usize + 1)];
        for (number, point) in (0..).zip(&points) {
            numbers[*point as usize] = number;
        }
        let mut web = Self { edges: Vec::new(), first: Vec::new(), points, numbers };
        let mut graph: DiGraph<(), ()> = DiGraph::with_capacity(web.points.len(), edges.len());
        for _ in &web.points {
            graph.add_node(());
        }
        for edge in &edges {
            graph.add_edge((web.dense(edge.from.0) as u32).into(), (web.dense(edge.to.0) as u32).into(), ());
        }
        let mut component = vec![0; web.points.len()];
        for (number, members) in kosaraju_scc(&graph).iter().enumerate() {
            // The number of a component is its first transaction, so that reports go by the history.
            let least = members.iter().map(|member| member.index()).min().unwrap_or(number);
            members.iter().for_each(|member| component[member.index()] = least);
        }
        let inner = |edge: Edge| {
            let (from, to) = (component[web.dense(edge.from.0)], component[web.dense(edge.to.0)]);
            (from == to).then_some((from, edge))
        };
        let mut kept: Vec<(usize, Edge)> = edges.into_iter().filter_map(inner).collect();
        kept.sort_by_key(|(component, edge)| (*component, edge.from));
        web.edges = kept;
        web.first = vec![usize::MAX; web.points.len()];
        for (at, (_, edge)) in web.edges.iter().enumerate().rev() {
            let dense = web.dense(edge.from.0);
            web.first[dense] = at;
        }
        web
    }

    fn dense(&self, point: u32) -> usize {
        self.numbers[point as usize] as usize
    }

    /// The inner edges that leave a point.
    fn leaving(&self, point: usize) -> impl Iterator<Item = (usize, &Edge)> {
        let (from, first) = (self.points[point], self.first[point]);
        let edges = self.edges.get(first..).unwrap_or(&[]);
        (first..).zip(edges.iter().map(|(_, edge)| edge)).take_while(move |(_, edge)| edge.from.0 == from)
    }

    /// The shortest cycle through one of `starts`. Among equally short ones the first.
    pub(super) fn shortest(
        &self,
        starts: &[Edge],
        pattern: Pattern,
        walk: &mut Walk,
        budget: &mut Budget,
    ) -> Result<Option<Vec<Edge>>, OutOfBudget> {
        /// Further starts rarely shorten a cycle once so many have led to one.
        const ENOUGH: usize = 100;
        let mut best: Option<Vec<Edge>> = None;
        let mut successes = 0;
        for start in starts {
            let limit = best.as_ref().map_or(usize::MAX, |best| best.len() - 1);
            if limit < 2 || successes == ENOUGH {
                break;
            }
            match walk.home(self, *start, pattern, limit, budget) {
                Ok(Some(cycle)) => {
                    best = Some(cycle);
                    successes += 1;
                }
                Ok(None) => {}
                Err(OutOfBudget) if best.is_some() => break,
                Err(OutOfBudget) => return Err(OutOfBudget),
            }
        }
        Ok(best)
    }
}

/// A breadth-first search over pairs of a point and what the way has had, reused from one start to the next.
pub(super) struct Walk {
    /// The search that visited a pair last, and over which edge (by place) and from which pair it came.
    visited: Vec<(u32, u32, u32)>,
    round: u32,
    queue: Vec<(u32, u32)>,
}

impl Walk {
    pub(super) fn new(points: usize) -> Self {
        Self { visited: vec![(0, 0, 0); points * STATES], round: 0, queue: Vec::new() }
    }

    /// The shortest way from the end of `start` back to its beginning, with `start` itself in front.
    fn home(
        &mut self,
        web: &Web,
        start: Edge,
        pattern: Pattern,
        limit: usize,
        budget: &mut Budget,
    ) -> Result<Option<Vec<Edge>>, OutOfBudget> {
        let home = start.from;
        self.round += 1;
        self.queue.clear();
        let first = web.dense(start.to.0) * STATES + usize::from(pattern.begin(start.why));
        self.visited[first] = (self.round, u32::MAX, u32::MAX);
        self.queue.push((first as u32, 1));
        let mut at = 0;
        while let Some((pair, length)) = self.queue.get(at).copied() {
            at += 1;
            if length as usize >= limit {
                break;
            }
            let (point, state) = (pair as usize / STATES, (pair as usize % STATES) as u8);
            for (place, edge) in web.leaving(point) {
                budget.spend(1)?;
                let Some(next) = pattern.step(state, edge.why) else { continue };
                if edge.to == home {
                    if pattern.closes(start.why, next, edge.why) {
                        let cycle = self.way(web, start, pair, *edge);
                        if pattern.may_cross_itself() || is_simple(&cycle) {
                            return Ok(Some(cycle));
                        }
                    }
                    continue;
                }
                let pair_next = web.dense(edge.to.0) * STATES + usize::from(next);
                if self.visited[pair_next].0 != self.round {
                    self.visited[pair_next] = (self.round, place as u32, pair);
                    self.queue.push((pair_next as u32, length + 1));
                }
            }
        }
        Ok(None)
    }

    fn way(&self, web: &Web, start: Edge, mut pair: u32, last: Edge) -> Vec<Edge> {
        let mut edges = vec![last];
        loop {
            let (_, place, before) = self.visited[pair as usize];
            if place == u32::MAX {
                break;
            }
            edges.push(web.edges[place as usize].1);
            pair = before;
        }
        edges.push(start);
        edges.reverse();
        edges
    }
}

/// Whether a way passes no transaction twice.
fn is_simple(cycle: &[Edge]) -> bool {
    let distinct: OrderedSet<_> = cycle.iter().map(|edge| edge.from).collect();
    distinct.len() == cycle.len()
}
