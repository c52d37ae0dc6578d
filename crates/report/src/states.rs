//! What every node's state was after every event, as differences.
//!
//! A trace tells what happened, not what it made of the nodes. A run is a function of its scenario and its seed, so it is run
//! once more, and after each event a watcher looks at the nodes that it touched: memory and disk in
//! [lines](faultlab_core::actor::line), what of the disk a crash would take back, timers, the inbox. Only what changed since the last look at
//! the same node is kept, and every text once, so twenty seconds of a cluster take about a megabyte.
//!
//! Looking takes longer than running, and can be done beside the run itself. It is done within a window of time, which the caller
//! chooses, and it stops when a budget of lines is used up; [`States::window`] tells what was covered, and readers must say so.

mod watcher;

use super::texts::Texts;
use super::timeline::Interval;
use faultlab_core::actor::Protocol;
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::trace::RecordId;
use faultlab_core::sim::World;
use watcher::Watcher;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Slot {
    /// A line of the node's state.
    State,
    /// What this line would be if the node crashed now; only where that differs.
    Durable,
    /// A timer. Its value is a time, not a text.
    Alarm,
    /// How many inputs wait at the node. A number.
    Inbox,
    /// How many writes a crash could take back. A number.
    Unsynced,
}

impl Slot {
    /// Whether values are numbers of texts, and no numbers in themselves.
    pub fn is_text(self) -> bool {
        matches!(self, Self::State | Self::Durable)
    }
}

/// A line that has another value now.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Change {
    /// Its place in [`States::labels`].
    pub label: u32,
    /// The value: the number of a text, nanoseconds since the run began, or a count. `None` if the line is gone.
    pub value: Option<u64>,
}

/// A node that an event changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Moment {
    /// The last record of the event.
    pub record: RecordId,
    pub node: NodeId,
    /// How many of [`States::changes`] belong here, in order.
    pub changes: u32,
}

/// The states of all nodes over a stretch of a run.
#[derive(Clone, Debug)]
pub struct States {
    /// The time for which states are known.
    pub window: Interval,
    /// Whether that is all of what was asked for; the budget was not used up before.
    pub complete: bool,
    /// The nodes that events changed, in order.
    pub moments: Vec<Moment>,
    pub changes: Vec<Change>,
    /// The lines that there are, in order of first appearance.
    pub labels: Vec<(Slot, String)>,
    /// The values of those that are texts.
    pub texts: Texts,
}

impl States {
    /// Nothing of this window yet.
    pub fn none(window: Interval) -> Self {
        let (moments, changes, labels) = (Vec::new(), Vec::new(), Vec::new());
        Self { window, complete: true, moments, changes, labels, texts: Texts::default() }
    }

    /// Runs `world`, which must be at its beginning, and looks at it within a window of time, no longer than up to the record `last`.
    pub fn replay<P: Protocol>(mut world: World<P>, window: Interval, last: RecordId) -> Self {
        let mut watcher = Watcher::new(window, last);
        while world.step().is_some_and(|step| watcher.step(&world, step)) {}
        watcher.states()
    }

    /// How many inputs waited at all nodes together when it was most.
    pub fn most_waiting(&self) -> u64 {
        let Some(inbox) = self.labels.iter().position(|(slot, _)| *slot == Slot::Inbox) else { return 0 };
        let (mut waiting, mut sum, mut most) = (OrderedMap::new(), 0, 0);
        let mut changes = self.changes.iter();
        for moment in &self.moments {
            for change in changes.by_ref().take(moment.changes as usize) {
                if change.label as usize == inbox {
                    let now = change.value.unwrap_or(0);
                    sum = sum + now - waiting.insert(moment.node, now).unwrap_or(0);
                    most = most.max(sum);
                }
            }
        }
        most
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use faultlab_core::actor::line::{Line, State};
    use faultlab_core::actor::{Actor, Context, Durable, Protocol};
    use faultlab_core::engine::distribution::Distribution;
    use faultlab_core::engine::{Span, SpanRange, Time};
    use faultlab_core::sim::fault::{Action, Fault, Targets};
    use faultlab_core::sim::{Cluster, Setup};

    impl States {
        /// A node's lines after a record, in the order of [`labels`](Self::labels): slot, label and value.
        fn at(&self, node: NodeId, record: RecordId) -> Vec<(Slot, &str, u64)> {
            let mut values = vec![None; self.labels.len()];
            let mut changes = self.changes.iter();
            for moment in self.moments.iter().take_while(|moment| moment.record <= record) {
                for change in changes.by_ref().take(moment.changes as usize) {
                    if moment.node == node {
                        values[change.label as usize] = change.value;
                    }
                }
            }
            let held = self.labels.iter().zip(values);
            held.filter_map(|((slot, label), value)| Some((*slot, label.as_str(), value?))).collect()
        }
    }

    #[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
    struct Count(u64);

    #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
    struct Tick;

    #[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
    struct Sum {
        total: u64,
    }

    impl Durable for Sum {
        type Write = u64;

        fn apply(&mut self, write: &u64) {
            self.total += write;
        }
    }

    impl Protocol for Count {
        type Timer = Tick;
        type Op = ();
        type Ret = ();
        type Disk = Sum;
    }

    /// Counts its ticks in memory and on disk, and tells the other.
    #[derive(Clone, Debug, PartialEq, Eq, Hash)]
    struct Counter {
        other: NodeId,
        ticks: u64,
        last: Option<u64>,
    }

    impl Actor<Count> for Counter {
        fn on_start(&mut self, ctx: &mut Context<Count>) {
            ctx.arm(Tick, SpanRange { min: Span::from_millis(3), max: Span::from_millis(9) });
        }

        fn on_message(&mut self, _: NodeId, Count(ticks): Count, _: &mut Context<Count>) {
            self.last = Some(ticks);
        }

        fn on_timer(&mut self, _: Tick, ctx: &mut Context<Count>) {
            self.ticks += 1;
            ctx.write(1);
            ctx.send(self.other, Count(self.ticks));
            ctx.arm(Tick, SpanRange { min: Span::from_millis(3), max: Span::from_millis(9) });
        }

        fn show(&self, disk: &Sum) -> Vec<Line> {
            let mut lines =
                vec![Line::new("ticks", self.ticks.to_string()), Line::new("total", disk.total.to_string())];
            lines.extend(self.last.map(|last| Line::new("last heard", last.to_string())));
            lines
        }
    }

    const ALL: RecordId = RecordId(u64::MAX);

    fn world() -> World<Count> {
        let mut cluster = Cluster::new();
        cluster.server("a", Counter { other: NodeId(1), ticks: 0, last: None });
        cluster.server("b", Counter { other: NodeId(0), ticks: 0, last: None });
        let mut setup = Setup::new(cluster, 7, Span::from_millis(500));
        setup.sync = Distribution::Constant(Span::from_millis(2));
        let (at, lasts) = (Time::ZERO + Span::from_millis(200), Some(Span::from_millis(50)));
        setup.faults = vec![Fault { at, lasts, action: Action::Crash(Targets::Named(vec!["a".into()])) }];
        World::new(setup)
    }

    fn millis(from: u64, to: u64) -> Interval {
        Interval { from: Time::ZERO + Span::from_millis(from), to: Time::ZERO + Span::from_millis(to) }
    }

    /// What there is to know of a node, by looking at it.
    fn seen(world: &World<Count>, id: NodeId) -> Vec<(Slot, String, String)> {
        let node = world.node(id);
        let lines = State::of(node.actor(), node.disk()).lines;
        let durable = State::of(node.actor(), world.synced(id)).lines;
        let durable: Vec<Line> = durable.into_iter().filter(|line| !lines.contains(line)).collect();
        let text = |slot: Slot| move |line: Line| (slot, line.label.to_string(), line.value);
        let due = |(_, at): (Tick, Option<Time>)| (Slot::Alarm, "Tick".into(), at.unwrap().as_nanos().to_string());
        let unsynced = Some(world.unsynced(id)).filter(|count| *count > 0);
        let unsynced = unsynced.map(|count| (Slot::Unsynced, String::new(), count.to_string()));
        let durable = if world.unsynced(id) == 0 { Vec::new() } else { durable };
        let lines = lines.into_iter().map(text(Slot::State)).chain(durable.into_iter().map(text(Slot::Durable)));
        let mut all: Vec<_> = lines.chain(world.timers(id).map(due)).chain(unsynced).collect();
        all.sort();
        all
    }

    fn told(states: &States, id: NodeId, record: RecordId) -> Vec<(Slot, String, String)> {
        let value = |slot: Slot, value: u64| match slot.is_text() {
            true => states.texts.get(value as u32).to_owned(),
            false => value.to_string(),
        };
        let lines = states.at(id, record).into_iter();
        let mut all: Vec<_> = lines.map(|(slot, label, number)| (slot, label.into(), value(slot, number))).collect();
        all.sort();
        all
    }

    #[test]
    fn after_every_event_the_states_are_what_one_sees_by_looking() {
        let states = States::replay(world(), millis(0, 500), ALL);
        let mut world = world();
        let (mut unsynced, mut events) = (0, 0);
        while let Some(step) = world.step() {
            for id in world.ids() {
                assert_eq!(told(&states, id, step.record), seen(&world, id), "{id} at {}", step.time);
                unsynced += world.unsynced(id);
            }
            events += 1;
        }
        assert!(events > 300 && unsynced > 100, "something happened, and was not on disk at once");
        assert!(states.complete);
    }

    #[test]
    fn within_a_window_the_states_are_the_same() {
        let (all, some) =
            (States::replay(world(), millis(0, 500), ALL), States::replay(world(), millis(190, 260), ALL));
        assert!(some.moments.len() < all.moments.len() / 4);
        for moment in &some.moments {
            for id in [NodeId(0), NodeId(1)] {
                assert_eq!(told(&some, id, moment.record), told(&all, id, moment.record));
            }
        }
    }

    #[test]
    fn inputs_that_wait_are_counted_over_all_nodes() {
        let mut states = States::replay(world(), millis(0, 0), ALL);
        assert_eq!(states.most_waiting(), 0);
        let steps = [(0, Some(2)), (1, Some(3)), (0, None), (1, Some(4)), (0, Some(1)), (1, None)];
        states.labels = vec![(Slot::State, "term".into()), (Slot::Inbox, String::new())];
        states.changes = steps.iter().map(|(_, value)| Change { label: 1, value: *value }).collect();
        let moment = |(node, _): &(u32, _)| Moment { record: RecordId(0), node: NodeId(*node), changes: 1 };
        states.moments = steps.iter().map(moment).collect();
        assert_eq!(states.most_waiting(), 5);
    }

    #[test]
    fn only_what_changed_is_kept() {
        let states = States::replay(world(), millis(0, 500), ALL);
        let repeated = states.moments.iter().filter(|moment| moment.changes > 6).count();
        assert_eq!(repeated, 0, "an event changes a few lines, not all");
        assert!(states.labels.len() <= 7, "{:?}", states.labels);
    }
}
