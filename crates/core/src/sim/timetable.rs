//! The faults of a run: what each waits for, whom it strikes, and what became of it.
//!
//! This is the half of a world that names no protocol, so it is compiled once and not for each of them. It decides, and
//! `world/faults.rs` carries the decisions out on the nodes.

use super::fault::{Action, Candidate, Fault};
use super::moment::{Moment, aim};
use super::node_fault::NodeFault;
use super::targets;
use crate::engine::digest::Digest;
use crate::engine::network::Network;
use crate::engine::network::reach::CutId;
use crate::engine::network::window::Change;
use crate::engine::ordered::OrderedMap;
use crate::engine::random::{Domain, Stream};
use crate::engine::trace::{RecordId, RecordKind};
use crate::engine::{NodeId, Span, Time};
use std::hash::{Hash as _, Hasher as _};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct FaultEffect {
    /// Whether its time has come.
    pub begun: bool,
    /// How many nodes, links or (if it selects single messages) messages it affected. Zero if its selectors matched
    /// nothing.
    pub met: u64,
}

/// The faults of a run. Each is known by its index.
pub(super) struct Timetable {
    seed: u64,
    pub(super) faults: Vec<Fault>,
    /// For each fault the number that its random draws follow from.
    keys: Vec<u64>,
    pub(super) states: Vec<FaultState>,
    /// When a fault last began or ended.
    pub(super) last_change: Option<Time>,
    /// For each fault that will wait what it waits for.
    planned: OrderedMap<usize, Moment>,
    /// What faults wait for now.
    awaited: Vec<Awaited>,
}

/// How far a fault has come, and what must be undone when it ends.
#[derive(Default)]
pub(super) struct FaultState {
    effect: FaultEffect,
    /// Its targets when it began, in groups.
    pub(super) targets: Vec<Vec<NodeId>>,
    /// The record of its beginning.
    pub(super) record: RecordId,
    cut: Option<CutId>,
    /// The nodes that it holds, with their incarnation when it began.
    pub(super) nodes: Vec<(NodeId, u32)>,
}

/// What a fault waits for now.
struct Awaited {
    fault: usize,
    moment: Moment,
    /// By node, whether it counts.
    on: Vec<bool>,
    /// How often it must still happen.
    left: u64,
    until: Option<Time>,
}

impl Timetable {
    pub(super) fn new(seed: u64, faults: Vec<Fault>) -> Self {
        Self {
            seed,
            keys: Fault::keys(&faults),
            states: faults.iter().map(|_| FaultState::default()).collect(),
            faults,
            last_change: None,
            planned: OrderedMap::new(),
            awaited: Vec::new(),
        }
    }

    /// Adds a fault that a test begins now, and returns its index.
    pub(super) fn add(&mut self, now: Time, action: Action) -> usize {
        self.faults.push(Fault { at: now, lasts: None, action });
        self.states.push(FaultState::default());
        self.keys = Fault::keys(&self.faults);
        self.faults.len() - 1
    }

    /// How far all faults together set clocks back, added to `offset`.
    pub(super) fn steps_back(&self, offset: Span) -> Span {
        self.faults.iter().fold(offset, |sum, fault| match &fault.action {
            Action::Node(_, NodeFault::ClockStep(by)) => sum + by.behind(),
            _ => sum,
        })
    }

    /// A fault begins and chooses its targets. Those of a surge are given: the clients that are asked at a pace.
    pub(super) fn choose(&mut self, fault: usize, nodes: &[Candidate], paced: Vec<NodeId>, network: &Network) {
        let action = &self.faults[fault].action;
        let mut groups =
            targets::choose(action, nodes, paced, &mut Stream::new(self.seed, Domain::Fault, self.keys[fault]));
        for group in &mut groups {
            group.retain(|node| !network.is_environment(*node));
        }
        let state = &mut self.states[fault];
        state.effect = FaultEffect { begun: true, met: targets::meets(action, &groups) };
        state.targets = groups;
    }

    /// The record of a fault that has chosen its targets.
    pub(super) fn beginning(&self, fault: usize, nodes: &[Candidate], network: &Network) -> RecordKind {
        let late = network.lateness_of_copies(fault as u32);
        targets::record(fault as u32, &self.faults[fault].action, &self.states[fault].targets, nodes, late)
    }

    /// One of the targets of a fault is out of its reach.
    pub(super) fn miss(&mut self, fault: usize) {
        self.states[fault].effect.met -= 1;
    }

    /// A fault of links, which has chosen its targets, changes the network.
    pub(super) fn disturb_links(&mut self, fault: usize, network: &mut Network) {
        let picks_messages = self.picks_messages(fault);
        let state = &mut self.states[fault];
        match &self.faults[fault].action {
            Action::Window(links, change) => {
                if picks_messages {
                    state.effect.met = 0;
                }
                let scope = targets::scope(&state.targets, links.both_ways);
                network.open(fault as u32, &scope, change.clone(), self.keys[fault]);
            }
            action => state.cut = targets::cut(action, state.targets.clone()).map(|cut| network.cut(&cut)),
        }
    }

    pub(super) fn restore_links(&mut self, fault: usize, network: &mut Network) {
        if let Some(cut) = self.states[fault].cut.take() {
            network.heal(cut);
        }
        if let Action::Window(..) = self.faults[fault].action {
            let met = network.close(fault as u32);
            if self.picks_messages(fault) {
                self.states[fault].effect.met = met;
            }
        }
    }

    /// Whether the effect of the fault is counted in messages: it has none if there were no messages to select.
    fn picks_messages(&self, fault: usize) -> bool {
        matches!(self.faults[fault].action, Action::Window(_, Change::Select(..)))
    }

    /// Whether a fault disturbs the nodes for as long as it lasts. A node that is down does so when it stops and when it starts.
    pub(super) fn outlasts(&self, fault: usize) -> bool {
        !matches!(self.faults[fault].action, Action::Crash(_) | Action::Node(_, NodeFault::Crash { .. }))
    }

    /// What became of each fault so far.
    pub(super) fn effects(&self, network: &Network) -> Vec<FaultEffect> {
        let effect = |(fault, state): (usize, &FaultState)| match self.picks_messages(fault) {
            true => FaultEffect { met: state.effect.met.max(network.met(fault as u32)), ..state.effect },
            false => state.effect,
        };
        self.states.iter().enumerate().map(effect).collect()
    }

    /// From its time on the fault waits for a moment.
    pub(super) fn begin_upon(&mut self, fault: usize, moment: Moment) {
        self.planned.insert(fault, moment);
    }

    #[inline]
    pub(super) fn is_waiting(&self) -> bool {
        !self.awaited.is_empty()
    }

    /// The time of a fault has come: whether it has to wait for a moment first.
    pub(super) fn waits(&mut self, fault: usize, now: Time, nodes: &[Candidate]) -> bool {
        let Some(moment) = self.planned.remove(&fault) else { return false };
        // Not the key of the fault: that depends on its targets, and here they may be named only when the moment has come.
        let mut key = Digest::default();
        key.word(now.as_nanos());
        moment.on.hash(&mut key);
        let mut rng = Stream::new(self.seed, Domain::Fault, key.finish());
        let mut on = vec![false; nodes.len()];
        for node in moment.on.choose(nodes, &mut rng) {
            on[node.index()] = true;
        }
        let until = moment.within.map(|within| now + within);
        self.awaited.push(Awaited { fault, on, left: moment.nth.max(1), moment, until });
        // If the moment never comes, the fault had its time and met nothing.
        self.states[fault].effect = FaultEffect { begun: true, met: 0 };
        true
    }

    /// A node with this name does something. Returns the faults whose moment that is, each with the time at which it begins.
    pub(super) fn notice(
        &mut self,
        now: Time,
        node: NodeId,
        name: &str,
        is_it: &dyn Fn(&Moment) -> bool,
    ) -> Vec<(usize, Time)> {
        self.awaited.retain(|awaited| awaited.until.is_none_or(|until| now <= until));
        let mut due = Vec::new();
        for awaited in &mut self.awaited {
            if awaited.on[node.index()] && is_it(&awaited.moment) {
                awaited.left -= 1;
                if awaited.left == 0 {
                    aim(&mut self.faults[awaited.fault].action, name);
                    due.push((awaited.fault, now + awaited.moment.after));
                }
            }
        }
        if !due.is_empty() {
            self.awaited.retain(|awaited| awaited.left > 0);
        }
        due
    }
}
