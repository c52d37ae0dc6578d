//! A world and its monitors, behind a trait that names no type of their protocol.
//!
//! This file is compiled again for each protocol, so it decides nothing. It hands out nodes, messages and monitors as values that the
//! search stores and gives back.

use super::replay::{Unsettled, waiting};
use crate::memory::Recall;
use crate::{Findings, Monitor, Property};
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::actor::{Choices, Protocol};
use faultlab_core::engine::digest::Digest;
use faultlab_core::engine::{NodeId, Text, Time};
use faultlab_core::sim::World;
use faultlab_core::sim::steered::{Prospects, Snapshot, Stimulus};
use std::any::Any;

/// A snapshot of a node, a message, or a list of monitors.
pub(crate) type Value = Box<dyn Any + Send>;

/// Monitors by their [`Memory`](crate::Memory).
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Group {
    Stateless,
    Remembering,
    History,
    Unknown,
    Timing,
}

/// A message that an event sent.
pub struct Sent {
    pub(super) to: NodeId,
    pub(super) fingerprint: u128,
    pub(super) value: Value,
}

/// One end of an operation, as a number that tells it from others.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Mark {
    Invoke(u64),
    Return(u64),
}

/// What is checked. The methods of a [`World`] with the same names say more.
pub trait Subject: Send {
    fn steered_operations(&self) -> Vec<String>;
    fn set_operations(&mut self, begun: u64);
    fn snapshot(&self, node: NodeId) -> Value;
    fn fingerprint(&self, node: NodeId) -> u128;
    fn copy_snapshot(&self, snapshot: &Value) -> Value;
    fn exchange(&mut self, snapshot: &mut Value);
    /// Does what `exchange(old)` and then `exchange(new)` do.
    fn replace(&mut self, old: &mut Value, new: &mut Value);
    fn prospects(&self, node: NodeId) -> Prospects;
    /// Whether no gauge of the node exceeds its bound.
    fn is_within(&self, node: NodeId) -> bool;
    /// Returns what clients saw.
    fn steer(&mut self, now: Time, node: NodeId, stimulus: Stimulus<&Value>, choices: &mut dyn Choices) -> Vec<Mark>;
    fn conclude(&mut self, node: NodeId) -> (Vec<Sent>, bool);
    /// The kind and the text of a message.
    fn describe(&self, message: &Value) -> (&'static str, String);

    fn claims(&self) -> Vec<(Property, Group)>;
    /// New monitors of these groups, for a run that begins.
    fn monitors(&mut self, groups: &[Group]) -> Value;
    /// Only for the group that remembers.
    fn copy_monitors(&self, monitors: &Value) -> Value;
    fn memory(&self, monitors: &Value) -> u128;
    /// Shows the world to monitors, after the event that led to a snapshot.
    fn judge(&mut self, monitors: &mut Value, now: Time, event: Option<&Value>, findings: &mut Findings);
    fn judge_end(&self, monitors: &mut Value, findings: &mut Findings);
    /// The nodes that wait, and what for.
    fn waiting(&self) -> Vec<(NodeId, Text)>;
}

type Monitors<P> = Vec<Box<dyn Monitor<P>>>;
type ReadGauge<P> = fn(&World<P>, NodeId) -> Option<u64>;

/// The [`Subject`] of one protocol.
pub struct Typed<'a, P: Protocol> {
    /// A world that is steered.
    pub world: World<P>,
    pub monitors: Box<dyn Fn() -> Monitors<P> + Send + 'a>,
    /// Gauges, each with its highest value.
    pub ceilings: Vec<(ReadGauge<P>, u64)>,
    pub unsettled: Unsettled<P>,
}

fn typed<T: 'static>(value: &Value) -> &T {
    value.downcast_ref().expect("the search gives back what it got")
}

fn typed_mut<T: 'static>(value: &mut Value) -> &mut T {
    value.downcast_mut().expect("the search gives back what it got")
}

fn group<P: Protocol>(monitor: &dyn Monitor<P>) -> Group {
    match monitor.memory().0 {
        Recall::Unknown => Group::Unknown,
        Recall::Nothing => Group::Stateless,
        Recall::History => Group::History,
        Recall::Timing => Group::Timing,
        Recall::Value(_) => Group::Remembering,
    }
}

impl<P: Protocol> Subject for Typed<'_, P> {
    fn steered_operations(&self) -> Vec<String> {
        self.world.steered_operations()
    }

    fn set_operations(&mut self, begun: u64) {
        self.world.set_operations(begun);
    }

    fn snapshot(&self, node: NodeId) -> Value {
        Box::new(self.world.snapshot(node))
    }

    fn fingerprint(&self, node: NodeId) -> u128 {
        self.world.fingerprint(node)
    }

    fn copy_snapshot(&self, snapshot: &Value) -> Value {
        Box::new(typed::<Snapshot<P>>(snapshot).clone())
    }

    fn exchange(&mut self, snapshot: &mut Value) {
        self.world.exchange(typed_mut(snapshot));
    }

    fn replace(&mut self, old: &mut Value, new: &mut Value) {
        self.world.replace(typed_mut(old), typed_mut(new));
        std::mem::swap(old, new);
    }

    fn prospects(&self, node: NodeId) -> Prospects {
        self.world.prospects(node)
    }

    fn is_within(&self, node: NodeId) -> bool {
        self.ceilings.iter().all(|(read, most)| read(&self.world, node) <= Some(*most))
    }

    fn steer(&mut self, now: Time, node: NodeId, stimulus: Stimulus<&Value>, choices: &mut dyn Choices) -> Vec<Mark> {
        let stimulus = match stimulus {
            Stimulus::Message(from, message, cause) => Stimulus::Message(from, typed::<P>(message).clone(), cause),
            Stimulus::Start => Stimulus::Start,
            Stimulus::Timer(place) => Stimulus::Timer(place),
            Stimulus::Ask => Stimulus::Ask,
            Stimulus::Sync => Stimulus::Sync,
            Stimulus::Crash => Stimulus::Crash,
        };
        self.world.steer(now, node, stimulus, choices);
        let mark = |event: &HistoryEvent<P>| match event {
            HistoryEvent::Invoke { id, .. } => Mark::Invoke(id.0 << 32 | u64::from(node.0)),
            HistoryEvent::Return { id, ret, .. } => Mark::Return(Digest::of(&(id, ret)) as u64),
        };
        self.world.history().iter().map(mark).collect()
    }

    fn conclude(&mut self, node: NodeId) -> (Vec<Sent>, bool) {
        let ((in_flight, panicked), mut all) = (self.world.conclude(node), Vec::new());
        for sent in in_flight {
            all.push(Sent { to: sent.to, fingerprint: sent.fingerprint(), value: Box::new(sent.message) });
        }
        (all, panicked)
    }

    fn describe(&self, message: &Value) -> (&'static str, String) {
        let message = typed::<P>(message);
        (message.kind(), format!("{message:?}"))
    }

    fn claims(&self) -> Vec<(Property, Group)> {
        let mut all = Vec::new();
        for monitor in &(self.monitors)() {
            all.extend(monitor.claims().into_iter().zip(std::iter::repeat(group(&**monitor))));
        }
        all
    }

    fn monitors(&mut self, groups: &[Group]) -> Value {
        self.world.reset_counts();
        let mut monitors = (self.monitors)();
        monitors.retain(|monitor| groups.contains(&group(&**monitor)));
        Box::new(monitors)
    }

    fn copy_monitors(&self, monitors: &Value) -> Value {
        let mut copies: Monitors<P> = Vec::new();
        for monitor in typed::<Monitors<P>>(monitors) {
            if let Recall::Value(memory) = monitor.memory().0 {
                copies.push(memory.copy());
            }
        }
        Box::new(copies)
    }

    fn memory(&self, monitors: &Value) -> u128 {
        let mut digest = Digest::default();
        for monitor in typed::<Monitors<P>>(monitors) {
            if let Recall::Value(memory) = monitor.memory().0 {
                memory.hash_into(&mut digest);
            }
        }
        digest.value()
    }

    fn judge(&mut self, monitors: &mut Value, now: Time, event: Option<&Value>, findings: &mut Findings) {
        self.world.present(now, event.map(typed));
        typed_mut::<Monitors<P>>(monitors).iter_mut().for_each(|monitor| monitor.step(&self.world, findings));
    }

    fn judge_end(&self, monitors: &mut Value, findings: &mut Findings) {
        typed_mut::<Monitors<P>>(monitors).iter_mut().for_each(|monitor| monitor.end(&self.world, findings));
    }

    fn waiting(&self) -> Vec<(NodeId, Text)> {
        waiting(&self.world, self.unsettled)
    }
}
