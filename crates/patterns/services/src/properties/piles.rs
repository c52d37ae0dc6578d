//! Whether requests or messages pile up at the end of a run.
//!
//! Clients may notice nothing of it: a queue takes messages that no consumer keeps up with, and without timeouts an overloaded service
//! answers each request in the end.

use super::SURE;
use crate::instance::Instance;
use crate::message::Msg;
use faultlab_core::engine::printable::thousands;
use faultlab_core::engine::{NodeId, Span, Text, Time};
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_experiment::{Change, Count, Test};
use std::cmp::Reverse;

/// The moments at which all levels are noted, in percent of the run.
const MARKS: [u64; 3] = [50, 75, 90];

/// After so many rounds of deliveries, the number of messages that wait for another has settled.
const SETTLES: u64 = 20;

/// What waits at one instance.
#[derive(Clone, Copy, Default)]
struct Level {
    waiting: u64,
    /// How many requests have come to it.
    came: u64,
    /// The last moment at which nothing waited, unless that is so just now.
    was_empty: Time,
    /// Which start of the instance this is. Only the levels at the marks have it.
    incarnation: u32,
}

impl Level {
    /// By how much chance moves a queue with the requests that have come since an earlier level.
    fn scatter_since(self, earlier: Self, test: Test) -> u64 {
        test.scatter(self.came - earlier.came)
    }
}

/// Whether clearly more than none wait, and more than chance leaves of the requests that came.
fn is_long(test: Test, waiting: u64, came: u64) -> bool {
    compare(test, waiting, 0) == Change::Worse && waiting >= Test::HINT.scatter(came)
}

fn compare(test: Test, waiting: u64, earlier: u64) -> Change {
    test.compare(Count::events(waiting), Count::events(earlier))
}

/// An instance that does not keep up.
pub(super) struct Pile {
    /// How much waits where, in words.
    pub(super) text: Text,
    pub(super) node: NodeId,
    /// Whether it still grew in the last tenth of the run.
    pub(super) is_growing: bool,
    /// Whether it began before the first fault or release.
    pub(super) is_old: bool,
    pub(super) began: Began,
}

/// When a pile began. Only an early one shows that the capacity is too low.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Began {
    Early,
    /// In the last quarter of the run, and after a fault or a release.
    Late,
    /// The same in the last tenth.
    InLastTenth,
}

/// The levels of all instances, by node.
#[derive(Default)]
pub(super) struct Piles {
    now: Vec<Level>,
    at_marks: Vec<Vec<Level>>,
    /// Whether the load follows a curve.
    has_curve: bool,
    /// The longest time after which a batch job begins again.
    period: Option<Span>,
    /// The moments of [`MARKS`]. They need the length of the run, so the first step works them out.
    marks: Option<[Time; MARKS.len()]>,
    next_mark: Time,
}

/// Levels rise and fall with a batch job, so they are compared only with those a whole number of its periods before the end.
fn marks(end: Time, period: Option<Span>) -> [Time; MARKS.len()] {
    let end = end.as_nanos();
    let period = period.map(Span::as_nanos).filter(|period| (1..=end / 2).contains(period)).unwrap_or(1);
    MARKS.map(|percent| Time::from_nanos(end - (end - end / 100 * percent).next_multiple_of(period)))
}

fn is_queue(world: &World<Msg>, node: NodeId) -> bool {
    world.actor::<Instance>(node).is_some_and(|instance| instance.backlog().is_some())
}

/// The time between two deliveries, if the node is a queue in which most messages wait for their next.
fn redelivery(world: &World<Msg>, node: NodeId) -> Option<Span> {
    world.actor::<Instance>(node)?.backlog()?.mostly_waits()
}

impl Piles {
    pub(super) fn new(has_curve: bool, period: Option<Span>) -> Self {
        Self { has_curve, period, ..Self::default() }
    }

    /// An instance has taken a step.
    #[inline]
    pub(super) fn step(&mut self, world: &World<Msg>, node: NodeId, instance: &Instance, has_request: bool) {
        if world.now() >= self.next_mark {
            self.catch_up(world);
        }
        let level = &mut self.now[node.index()];
        if level.waiting == 0 {
            level.was_empty = world.now();
        }
        // A message whose deliveries all time out is nearly always being delivered.
        let redelivering = instance.backlog().map_or(0, |backlog| backlog.redelivering);
        level.waiting = (instance.queued() + instance.calls.waiting_for_connections() + redelivering) as u64;
        level.came += u64::from(has_request);
    }

    #[cold]
    fn catch_up(&mut self, world: &World<Msg>) {
        self.now.resize(world.len(), Level::default());
        let marks = self.marks.get_or_insert_with(|| marks(world.until(), self.period));
        while marks.get(self.at_marks.len()).is_some_and(|mark| world.now() >= *mark) {
            let with_start = |(node, level): (NodeId, &Level)| Level { incarnation: world.incarnation(node), ..*level };
            self.at_marks.push(world.ids().zip(&self.now).map(with_start).collect());
        }
        self.next_mark = marks.get(self.at_marks.len()).copied().unwrap_or(Time::MAX);
    }

    /// Why it says little if no pile grows at the end of a run.
    pub(super) fn doubt(&self, world: &World<Msg>) -> Option<&'static str> {
        let [_, three_quarters, nine_tenths] = &self.at_marks[..] else { return None };
        let [_, last_quarter, _] = self.marks?;
        world.ids().filter(|node| redelivery(world, *node).is_none()).find_map(|node| {
            let [before, lately, now] = [three_quarters, nine_tenths, &self.now].map(|levels| levels[node.index()]);
            let is_long = |level: Level| is_long(SURE, level.waiting, now.came - before.came);
            let is_dropped = |level: Level| is_long(level) && level.incarnation != world.incarnation(node);
            let has_stayed = now.was_empty < last_quarter;
            if is_queue(world, node) && (is_dropped(before) || is_dropped(lately)) {
                Some("a crash near the end has dropped a backlog")
            } else if world.is_up(node)
                && has_stayed
                && is_long(now)
                && compare(Test::HINT, now.waiting, before.waiting.max(lately.waiting)) != Change::Better
            {
                Some("requests or messages still wait at the end, and their number hardly falls")
            } else {
                None
            }
        })
    }

    /// The highest pile at the end of a run that was disturbed at this moment.
    pub(super) fn highest(&mut self, world: &World<Msg>, disturbed: Option<Time>) -> Option<Pile> {
        self.catch_up(world);
        let [half, three_quarters, nine_tenths] = &self.at_marks[..] else { return None };
        let [middle, last_quarter, last_tenth] = self.marks?;
        let began = |node: &NodeId| match self.now[node.index()].was_empty {
            time if time < last_quarter => Began::Early,
            time if time < last_tenth => Began::Late,
            _ => Began::InLastTenth,
        };
        let is_disturbed_late = disturbed.is_some_and(|time| time.as_nanos() > world.until().as_nanos() / 20);
        let is_old = |was_empty: Time| disturbed.is_none_or(|time| was_empty.as_nanos() < time.as_nanos() / 2);
        let is_pile = |node: &NodeId| {
            let now @ Level { waiting, came, was_empty, .. } = self.now[node.index()];
            let before = three_quarters[node.index()];
            // What a crash has dropped since a mark is no part of this pile.
            let is_dropped =
                |level: Level, mark: Time| level.incarnation != world.incarnation(*node) && was_empty > mark;
            let left = |level: Level, mark: Time| if is_dropped(level, mark) { 0 } else { level.waiting };
            let earlier = left(half[node.index()], middle);
            // Messages that wait for another delivery are a stock that scatters, and never empties.
            let scatter = if redelivery(world, *node).is_some() { Test::ANY.scatter(earlier) } else { 0 };
            // That a queue has not emptied for long is evidence already, so a hint of growth is enough. A large pile, as a slow start
            // leaves it, grows by a small share of itself.
            let has_hint = compare(Test::HINT, waiting, earlier) == Change::Worse
                || waiting > earlier + now.scatter_since(before, Test::HINT);
            let has_grown = has_hint && waiting > earlier + scatter;
            // What a late fault has left may be on its way down. An older pile shrinks only because a release has spared its instance.
            let lately = nine_tenths[node.index()];
            let drains = is_disturbed_late
                && !is_old(was_empty)
                && waiting + now.scatter_since(lately, Test::HINT) < lately.waiting;
            // A curve may end in a quiet time. The messages that this does not work off would be there when the next peak comes.
            let is_notable = Count { all: came, bad: waiting }.share() > Test::NOTABLE.margin();
            let is_left = self.has_curve && is_queue(world, *node) && scatter == 0 && is_notable;
            let growth = waiting.saturating_sub(left(lately, last_tenth) + scatter);
            let is_steep = growth > now.scatter_since(lately, Test::ANY) && compare(SURE, growth, 0) == Change::Worse;
            let grows = match began(node) {
                Began::Early => (has_grown || is_left) && !drains,
                _ => is_steep && !is_old(was_empty),
            };
            world.is_up(*node) && is_long(Test::ANY, waiting, came - before.came) && grows
        };
        let node =
            world.ids().filter(is_pile).max_by_key(|node| (Reverse(began(node)), self.now[node.index()].waiting))?;
        let Level { waiting, was_empty, .. } = self.now[node.index()];
        let what = if is_queue(world, node) { "messages" } else { "requests" };
        let mut text =
            text!("{what} pile up at {}, where {} wait at the end", world.info(node).name, thousands(waiting));
        let settled = redelivery(world, node).map(|wait| wait.times(SETTLES));
        if let Some(settled) = settled.filter(|settled| Time::ZERO + *settled > world.until()) {
            text +=
                text!(" (most for another delivery, so their number may still settle: try a duration of {settled})");
        }
        Some(Pile {
            text,
            node,
            is_growing: was_empty > last_tenth || waiting > nine_tenths[node.index()].waiting,
            is_old: is_old(was_empty),
            began: began(&node),
        })
    }
}
