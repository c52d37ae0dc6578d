//! Requests that come back to where they were would never end, so a scenario refuses them. Real graphs have some, because `a` calls `b`, and `b`
//! calls something else of `a` that has the same name.
//!
//! Calls are taken up one after the other, the most frequent first. One that would close a cycle is left out, and the file says which.

use super::graph::{Graph, Row};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet, Sorting};
use petgraph::algo::tarjan_scc;
use petgraph::graph::{DiGraph, NodeIndex};
use std::cmp::Reverse;
use std::collections::VecDeque;

/// Leaves out the rarest calls of all cycles, and returns the services that make them, each with one that it calls.
pub(super) fn cut(graph: &mut Graph) -> OrderedSet<(usize, usize)> {
    let row = Row::of(graph);
    let mut weights: OrderedMap<(usize, usize), u64> = OrderedMap::new();
    for (from, work) in graph.works().into_iter().enumerate() {
        for call in work.stages.iter().flatten() {
            *weights.entry((from, row.place(call.to))).or_default() += call.weight;
        }
    }
    let count = row.services.len();
    let group = groups(count, weights.keys());
    let mut inner: Vec<_> = weights.iter().filter(|((from, to), _)| group[*from] == group[*to]).collect();
    // Of two equal calls, the one that leads back towards the clients is left out.
    let depths = depths(graph, &row);
    inner.order_by_key(|((from, to), weight)| (Reverse(**weight), depths[*from], *from, *to));
    let mut kept = vec![Vec::new(); count];
    let mut cut = OrderedSet::new();
    for (&(from, to), _) in inner {
        if leads(&kept, to, from) {
            cut.insert((from, to));
        } else {
            kept[from].push(to);
        }
    }
    graph.keep_calls(|from, call| !cut.contains(&(from, row.place(call.to))));
    cut.iter().map(|(from, to)| (row.services[*from], row.services[*to])).collect()
}

/// How many calls each work is away from clients, on the shortest way.
fn depths(graph: &Graph, row: &Row) -> Vec<usize> {
    let works = graph.works();
    let mut depths = vec![usize::MAX; works.len()];
    let mut open: VecDeque<(usize, usize)> = graph.asked.keys().map(|target| (row.place(*target), 0)).collect();
    while let Some((place, depth)) = open.pop_front() {
        if depths[place] == usize::MAX {
            depths[place] = depth;
            open.extend(works[place].stages.iter().flatten().map(|call| (row.place(call.to), depth + 1)));
        }
    }
    depths
}

/// Works that can reach each other have the same number. All cycles lie within such a group.
fn groups<'e>(count: usize, edges: impl Iterator<Item = &'e (usize, usize)>) -> Vec<usize> {
    let mut graph = DiGraph::<(), ()>::with_capacity(count, 0);
    let nodes: Vec<NodeIndex> = (0..count).map(|_| graph.add_node(())).collect();
    for (from, to) in edges {
        graph.add_edge(nodes[*from], nodes[*to], ());
    }
    let mut group = vec![0; count];
    for (number, members) in tarjan_scc(&graph).into_iter().enumerate() {
        members.into_iter().for_each(|member| group[member.index()] = number);
    }
    group
}

/// Whether there is a way from one service to another.
fn leads(calls: &[Vec<usize>], from: usize, to: usize) -> bool {
    let mut seen = vec![false; calls.len()];
    let mut open = vec![from];
    while let Some(place) = open.pop() {
        if place == to {
            return true;
        }
        if !std::mem::replace(&mut seen[place], true) {
            open.extend(&calls[place]);
        }
    }
    false
}
