//! Liveness: a fair cycle in which one node waits all the time.
//!
//! A message in flight, a timer that is set, a write that needs a sync and an operation that can begin are *obligations*. A cycle is
//! fair if it neglects none for ever (weak fairness). Such a cycle exists if the states in which the node waits have a strongly connected
//! component in which each obligation is met by some step, or is absent from some state. A state without obligations is a deadlock.
//!
//! An obligation that a bound holds back is never met. So a bound can hide a cycle, but it cannot make one. The exception is a timer that
//! the file turns off, such as the one with which a client gives up: it is no obligation.

use super::state::Edge;
use super::successors::{Source, Successors, Worker};
use super::tables::{Input, Local, Map, Packet};
use faultlab_core::engine::digest::Digest;
use petgraph::algo::kosaraju_scc;
use petgraph::graph::{DiGraph, NodeIndex};
use petgraph::visit::{EdgeRef, NodeFiltered};
use std::collections::VecDeque;

/// A state that was continued.
#[derive(Default)]
pub(super) struct Vertex {
    number: u32,
    steps: u32,
    /// The set of nodes that wait. If it is empty, nothing else is kept.
    waiting: u32,
    obligations: Vec<u64>,
    /// Each with the fingerprint of its target.
    arcs: Vec<(u128, Arc)>,
}

/// A step, and the obligation that it meets.
#[derive(Clone, Copy)]
struct Arc {
    edge: Edge,
    meets: u64,
}

fn obligation(local: &Local, input: Input) -> u64 {
    match input {
        Input::Timer(place) => Digest::of(&(local.node, &local.prospects.timers[place as usize].0)) as u64,
        other => other.key(local.node.0, Default::default()) as u64,
    }
}

impl Vertex {
    /// A state whose successors begin at `first`.
    pub(super) fn of(worker: &mut Worker, source: Source, successors: &Successors, first: usize) -> Self {
        let (Source { number, head, words }, rules, cache) = (source, worker.rules, &worker.cache);
        let started = head.steps as usize >= rules.nodes;
        let waiting = if started { worker.observer.waiting(cache, &words[..rules.nodes]) } else { 0 };
        let mut vertex = Self { number, steps: head.steps, waiting, ..Self::default() };
        if waiting == 0 {
            return vertex;
        }
        let local = |node: usize| &*cache.locals[words[node] as usize];
        for packet in words[rules.packets()..].iter().copied().map(Packet) {
            vertex.obligations.push(obligation(local(packet.to()), Input::Receive(packet)));
        }
        for local in (0..rules.nodes).map(local) {
            let timers = (0..).zip(&local.budgets).filter(|(_, budget)| !rules.bounds.is_off(**budget));
            let timers = timers.map(|(place, _)| Input::Timer(place));
            let sync = local.prospects.awaits_sync.then_some(Input::Sync);
            let ask = local.prospects.operation.as_ref().map(|_| Input::Ask);
            vertex.obligations.extend(timers.chain(sync).chain(ask).map(|input| obligation(local, input)));
        }
        for place in first..successors.states.len() {
            let edge = successors.states.get(place).0.edge;
            let step = &cache.transitions[edge.transition()];
            let meets = obligation(local(step.node), step.events[0].input);
            vertex.arcs.push((successors.fingerprints[place], Arc { edge, meets }));
        }
        vertex
    }
}

/// The states and steps of a search for cycles.
#[derive(Default)]
pub(super) struct Graph {
    graph: DiGraph<Vertex, Arc>,
    numbers: Map<u32>,
    pub(super) bytes: usize,
}

impl Graph {
    /// Adds states that were continued, and the new states that they led to, which are numbered from `first`.
    pub(super) fn add(&mut self, continued: Vec<Vertex>, first: u32, new: &[u128]) {
        self.numbers.extend(new.iter().copied().zip(first..));
        while !self.numbers.is_empty() && self.graph.node_count() < first as usize + new.len() {
            self.graph.add_node(Vertex::default());
        }
        for mut vertex in continued {
            let source = NodeIndex::from(vertex.number);
            self.bytes += 2 * size_of::<Vertex>() + size_of_val(&*vertex.arcs) + size_of_val(&*vertex.obligations);
            for (target, arc) in std::mem::take(&mut vertex.arcs) {
                // A target has no number only if a violation has just ended the search.
                if let Some(target) = self.numbers.get(&target) {
                    self.graph.add_edge(source, NodeIndex::from(*target), arc);
                }
            }
            if vertex.waiting != 0 {
                self.graph[source] = vertex;
            }
        }
    }

    /// The nearest state that lies on a fair cycle, and that cycle.
    pub(super) fn fair_cycle(&self, nodes: usize) -> Option<(u32, Vec<Edge>)> {
        let mut best: Option<(NodeIndex, Vec<NodeIndex>)> = None;
        let distance = |state: &NodeIndex| (self.graph[*state].steps, *state);
        for node in 0..nodes {
            let waits = NodeFiltered::from_fn(&self.graph, |state| self.graph[state].waiting >> node & 1 == 1);
            for mut component in kosaraju_scc(&waits) {
                component.sort_unstable();
                let entry = component.iter().copied().min_by_key(distance)?;
                let is_met = |owed: &u64| {
                    component.iter().any(|state| self.within(&component, *state).any(|arc| self.discharges(arc, *owed)))
                };
                let nearer = best.as_ref().is_none_or(|(other, _)| distance(&entry) < distance(other));
                if nearer && self.graph[entry].obligations.iter().all(is_met) {
                    best = Some((entry, component));
                }
            }
        }
        best.map(|(entry, component)| (entry.index() as u32, self.tour(entry, &component)))
    }

    /// The steps from a state that stay in its component.
    fn within(&self, component: &[NodeIndex], state: NodeIndex) -> impl Iterator<Item = (Arc, NodeIndex)> {
        let arcs = self.graph.edges(state).map(|arc| (*arc.weight(), arc.target()));
        arcs.filter(|(_, target)| component.binary_search(target).is_ok())
    }

    fn discharges(&self, (arc, target): (Arc, NodeIndex), owed: u64) -> bool {
        arc.meets == owed || !self.graph[target].obligations.contains(&owed)
    }

    /// A cycle that neglects no obligation of its entry. All others are absent there.
    fn tour(&self, entry: NodeIndex, component: &[NodeIndex]) -> Vec<Edge> {
        let (mut owed, mut at, mut cycle) = (self.graph[entry].obligations.clone(), entry, Vec::new());
        while !owed.is_empty() || at != entry {
            let is_goal = |arc: (Arc, NodeIndex)| match owed.is_empty() {
                true => arc.1 == entry,
                false => owed.iter().any(|owed| self.discharges(arc, *owed)),
            };
            for arc in self.shortest(at, component, &is_goal) {
                owed.retain(|owed| !self.discharges(arc, *owed));
                cycle.push(arc.0.edge);
                at = arc.1;
            }
        }
        cycle
    }

    /// The shortest path within a component that ends with a step of some kind.
    fn shortest(
        &self,
        from: NodeIndex,
        component: &[NodeIndex],
        is_goal: &dyn Fn((Arc, NodeIndex)) -> bool,
    ) -> Vec<(Arc, NodeIndex)> {
        let (mut seen, mut queue) = (vec![false; self.graph.node_count()], VecDeque::from([(from, Vec::new())]));
        while let Some((state, path)) = queue.pop_front() {
            for arc in self.within(component, state) {
                let longer = || [path.as_slice(), &[arc]].concat();
                if is_goal(arc) {
                    return longer();
                }
                if !std::mem::replace(&mut seen[arc.1.index()], true) {
                    queue.push_back((arc.1, longer()));
                }
            }
        }
        unreachable!("the component is strongly connected and has such a step")
    }
}
