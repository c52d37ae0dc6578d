//! Everything that one input can do to one node.
//!
//! A handler runs once for each combination of its choices. Whether the node crashes before a sync is one more choice. A node that
//! crashes restarts in the same step: the others cannot tell a node that is down from one whose messages are late.

use super::tables::{Event, Input, Moment, Packet, Store, Transition, fold};
use faultlab_core::actor::Choices;
use faultlab_core::engine::NodeId;
use faultlab_core::engine::trace::RecordId;
use faultlab_core::sim::steered::Stimulus;
use std::ops::Range;
use std::sync::Arc;

/// A step branches no further once its choices have so many combinations.
const MOST_BRANCHES: u64 = 4_096;

/// Counts through all combinations of choices, as an odometer does.
#[derive(Default)]
struct Odometer {
    /// For each choice the branch that is taken, and how many there are.
    wheels: Vec<(u64, u64)>,
    place: usize,
    /// How many values of a choice are tried.
    width: u64,
    /// The values that the present event got.
    chosen: Vec<u64>,
    left_out: bool,
}

impl Odometer {
    fn branch(&mut self, branches: u64) -> u64 {
        if self.place == self.wheels.len() {
            self.wheels.push((0, branches));
        }
        self.place += 1;
        self.wheels[self.place - 1].0
    }

    /// Goes to the next combination, if there is one.
    fn advance(&mut self) -> bool {
        self.place = 0;
        while let Some((taken, branches)) = self.wheels.pop() {
            if taken + 1 < branches {
                self.wheels.push((taken + 1, branches));
                return true;
            }
        }
        false
    }
}

impl Choices for Odometer {
    fn choose(&mut self, n: u64) -> u64 {
        let so_far = self.wheels[..self.place].iter().fold(1, |all: u64, wheel| all.saturating_mul(wheel.1));
        let branches = if so_far < MOST_BRANCHES { n.min(self.width) } else { 1 };
        self.left_out |= branches < n;
        // A file has no larger numbers.
        let n = n.min(i64::MAX as u64);
        let value = match branches {
            // It varies, because a handler may draw until it gets another value.
            1 => fold(self.chosen.len() as u64 + 1, 0x9e37_79b9_7f4a_7c15) % n,
            _ => (u128::from(self.branch(branches)) * u128::from(n - 1) / u128::from(branches - 1)) as u64,
        };
        self.chosen.push(value);
        value
    }
}

impl Store<'_> {
    /// The numbers of the transitions that an input can cause.
    pub(super) fn outcomes(&mut self, local: u32, input: Input, moment: Moment) -> Range<u32> {
        let key = input.key(local, moment);
        if let Some(known) = self.known.get(&key) {
            return known.clone();
        }
        let first = self.transitions.len() as u32;
        let mut odometer = Odometer { width: self.bounds.choices, ..Odometer::default() };
        loop {
            let transition = self.run(local, input, moment, &mut odometer);
            self.transitions.push(Arc::new(transition));
            if !odometer.advance() {
                break;
            }
        }
        self.widest = self.widest.max(self.transitions.len() - first as usize);
        self.choices_left_out |= odometer.left_out;
        self.known.entry(key).or_insert(first..self.transitions.len() as u32).clone()
    }

    fn run(&mut self, source: u32, input: Input, moment: Moment, odometer: &mut Odometer) -> Transition {
        let (local, before) = (&self.locals[source as usize], moment.now);
        let now = match input {
            Input::Timer(place) if self.bounds.clocks_run => before.max(local.prospects.timers[place as usize].1),
            _ => before,
        };
        let node = local.node;
        let mut step = Transition { node: node.index(), target: source, now, ..Transition::default() };
        let mut snapshot = self.subject.copy_snapshot(&self.snapshots.values[source as usize]);
        self.subject.exchange(&mut snapshot);
        self.subject.set_operations(moment.operations.into());
        let mut next = Some(input);
        while let Some(input) = next {
            self.happen(node, input, &mut step, odometer);
            next = self.follower(&step, odometer);
        }
        step.flushes = !self.bounds.late_messages && matches!(input, Input::Timer(_));
        step.global = step.flushes || now != before || !step.marks.is_empty();
        step.visible = step.global || step.panics || step.target != source || step.events.len() > 1;
        step
    }

    /// Adds one event to a transition.
    fn happen(&mut self, node: NodeId, input: Input, step: &mut Transition, odometer: &mut Odometer) {
        let before = step.target;
        let stimulus = match input {
            Input::Lose(_) => return step.events.push(Event { input, choices: Vec::new(), before, after: before }),
            Input::Receive(packet) => {
                let message = &self.messages.values[packet.content()];
                Stimulus::Message(NodeId(packet.from() as u32), message, RecordId::default())
            }
            Input::Start => Stimulus::Start,
            Input::Timer(place) => Stimulus::Timer(place as usize),
            Input::Ask => Stimulus::Ask,
            Input::Sync => Stimulus::Sync,
            Input::Crash => {
                (step.crashes, step.sent_before_crash) = (step.crashes + 1, step.sends.len());
                Stimulus::Crash
            }
        };
        step.marks.extend(self.subject.steer(step.now, node, stimulus, odometer));
        step.operations += u8::from(input == Input::Ask);
        step.exceeds |= !self.subject.is_within(node);
        let after = self.save(node);
        step.events.push(Event { input, choices: std::mem::take(&mut odometer.chosen), before, after });
        let (sent, panics) = self.subject.conclude(node);
        for sent in sent {
            step.receivers |= 1 << sent.to.0;
            step.sends.push(Packet::new(node, sent.to, self.messages.number(sent.fingerprint, || sent.value)));
        }
        (step.target, step.panics) = (self.save(node), panics);
    }

    /// The event that follows in the same step.
    fn follower(&self, step: &Transition, odometer: &mut Odometer) -> Option<Input> {
        let (bounds, prospects) = (self.bounds, &self.locals[step.target as usize].prospects);
        if step.panics {
            None
        } else if !prospects.up {
            Some(Input::Start)
        } else if prospects.awaits_sync && bounds.syncs_at_once {
            let crashes = bounds.may_crash[step.node] && step.crashes < bounds.crashes && odometer.branch(2) == 1;
            Some(if crashes { Input::Crash } else { Input::Sync })
        } else {
            (prospects.operation.is_some() && bounds.asks_at_once).then_some(Input::Ask)
        }
    }
}
