//! Counts and measures what visits of one kind have in common.

use super::Name;
use super::operations::Operations;
use super::peers::Peer;
use super::retries::{self, Attempts, Habit};
use super::visits::{LATE, Made, TOLERANCE, To, Visit};
use crate::graph::MOST_TURNS;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet, Sorting};

/// A service, and one of its endpoints if it has any.
pub(super) type Kind = (Name, Option<usize>);

/// With how many later calls each call is compared, so that a fan-out to thousands takes no time.
const COMPARED: usize = 100;

/// How long a queue of the pattern takes to store a message, in nanoseconds.
const STORING: u64 = 100_000;

/// The first calls of a kind that a visit makes at once, or the second, and so on.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Turn {
    pub(super) to: Kind,
    pub(super) is_queued: bool,
    pub(super) number: usize,
}

/// What visits of one kind did.
#[derive(Debug, Default)]
pub(super) struct Tally {
    pub(super) visits: u64,
    /// How many of them a rate limit has failed.
    pub(super) rejected: u64,
    /// For each visit that failed, the turns that failed in it.
    pub(super) failures: Vec<Vec<Turn>>,
    /// How long each worked by itself: those that succeeded, and the others.
    alone: Vec<u64>,
    alone_failing: Vec<u64>,
    pub(super) habits: OrderedMap<Name, Habit>,
    pub(super) turns: OrderedMap<Turn, Calls>,
    /// In how many visits two turns overlapped.
    overlaps: OrderedMap<(Turn, Turn), u64>,
}

/// The calls of one turn.
#[derive(Clone, Debug, Default)]
pub(super) struct Calls {
    pub(super) count: u64,
    /// How many of them visits made that succeeded. The others may have ended before their calls.
    pub(super) in_successes: u64,
    /// How many of those visits made so many at once.
    pub(super) widths: OrderedMap<u64, u64>,
    /// The visits that made any, by their numbers.
    visits: Vec<u64>,
    /// How many visits had one that failed, and how many of these visits succeeded.
    pub(super) failed: u64,
    pub(super) survived: u64,
    /// How many of them their visits left behind.
    detached: u64,
    /// How many of the others ended after a visit that succeeded.
    pub(super) late: u64,
    /// How long after the beginning of the visit the first one began, added up.
    offsets: u64,
}

impl Calls {
    /// Whether requests go on if it fails.
    pub(super) fn is_optional(&self) -> bool {
        self.survived * 2 > self.failed || self.is_detached()
    }

    pub(super) fn is_detached(&self) -> bool {
        self.detached * 2 > self.count
    }

    /// Whether at least so many visits made any.
    pub(super) fn is_made_by(&self, visits: u64) -> bool {
        self.visits.len() as u64 >= visits
    }

    /// How many of them so many visits make that make any.
    pub(super) fn made_by(&self, visits: u64) -> u64 {
        visits * self.count / self.visits.len().max(1) as u64
    }

    /// Whether nearly all visits that made these made the others too.
    pub(super) fn needs(&self, other: &Self) -> bool {
        self.together_with(other) * 100 >= self.visits.len() as u64 * 90
    }

    /// How many visits made both.
    pub(super) fn together_with(&self, other: &Self) -> u64 {
        let (few, many) = if self.visits.len() < other.visits.len() { (self, other) } else { (other, self) };
        few.visits.iter().filter(|visit| many.visits.binary_search(visit).is_ok()).count() as u64
    }
}

/// A call with all its attempts.
struct Whole {
    turn: Turn,
    begin: u64,
    /// That of its first attempt. A call between two attempts is not made at once with them.
    first_end: u64,
    end: u64,
    failed: bool,
    is_detached: bool,
}

impl Tally {
    fn add(&mut self, visit: &Visit, calls: &[Attempts<'_>], hop: u64, kind: impl Fn(&Made) -> Kind) {
        let alone = (!visit.is_rejected).then(|| alone(visit, calls, hop, &kind));
        if visit.failed { &mut self.alone_failing } else { &mut self.alone }.extend(alone);
        self.rejected += u64::from(visit.is_rejected);
        let calls = turns(calls, kind);
        let mut at_once = OrderedSet::new();
        let mut made: OrderedMap<Turn, (u64, bool)> = OrderedMap::new();
        let mut widths: OrderedMap<Turn, u64> = OrderedMap::new();
        for (place, call) in calls.iter().enumerate() {
            let later = calls
                .iter()
                .skip(place + 1)
                .take(COMPARED)
                .take_while(|later| later.begin + TOLERANCE < call.first_end);
            at_once.extend(later.map(|later| (call.turn.min(later.turn), call.turn.max(later.turn))));
            made.entry(call.turn).or_insert((call.begin, false)).1 |= call.failed;
            *widths.entry(call.turn).or_default() += 1;
            let counted = self.turns.entry(call.turn).or_default();
            counted.count += 1;
            let is_late = visit.length > 0 && call.end > visit.begin + visit.length + LATE;
            counted.late += u64::from(is_late && !call.turn.is_queued && !visit.failed && !visit.is_abandoned);
            counted.detached += u64::from(call.is_detached);
            counted.in_successes += u64::from(!visit.failed);
        }
        at_once.into_iter().for_each(|pair| *self.overlaps.entry(pair).or_default() += 1);
        for (turn, (begin, failed)) in &made {
            let counted = self.turns.entry(*turn).or_default();
            counted.visits.push(self.visits);
            *counted.widths.entry(widths[turn]).or_default() += u64::from(!visit.failed);
            let tells = *failed && !visit.is_abandoned;
            counted.failed += u64::from(tells);
            counted.survived += u64::from(tells && !visit.failed);
            counted.offsets = counted.offsets.saturating_add(begin.saturating_sub(visit.begin));
        }
        if visit.failed {
            self.failures.push(made.iter().filter(|(_, (_, failed))| *failed).map(|(turn, _)| *turn).collect());
        }
        self.visits += 1;
    }

    pub(super) fn successes(&self) -> u64 {
        self.visits - self.failures.len() as u64
    }

    pub(super) fn admitted(&self) -> u64 {
        self.visits - self.rejected
    }

    /// How many were admitted, and failed although all calls that they need succeeded.
    pub(super) fn failed_alone(&self) -> u64 {
        self.failures.iter().filter(|turns| turns.iter().all(|turn| self.turns[turn].is_optional())).count() as u64
            - self.rejected
    }

    /// How long visits worked by themselves. One that fails may have done less.
    pub(super) fn times(&self) -> &[u64] {
        if self.alone.is_empty() { &self.alone_failing } else { &self.alone }
    }

    /// The same on average, of those that failed too.
    pub(super) fn mean_time(&self) -> f64 {
        self.alone.iter().chain(&self.alone_failing).map(|time| *time as f64).sum::<f64>() / self.admitted() as f64
    }

    /// The turns in stages: those of a stage were made at once in most visits, and one stage followed the other.
    pub(super) fn stages(&self) -> Vec<Vec<Turn>> {
        let mut turns: Vec<Turn> = self.turns.keys().copied().collect();
        turns.order_by_key(|turn| (self.turns[turn].offsets / self.turns[turn].visits.len().max(1) as u64, *turn));
        let mut stages: Vec<Vec<Turn>> = Vec::new();
        for turn in turns {
            match stages.last_mut().filter(|stage| stage.iter().all(|earlier| self.are_at_once(earlier, &turn))) {
                Some(stage) => stage.push(turn),
                None => stages.push(vec![turn]),
            }
        }
        stages
    }

    fn are_at_once(&self, one: &Turn, other: &Turn) -> bool {
        let overlaps = self.overlaps.get(&(*one.min(other), *one.max(other)));
        one.to != other.to
            && overlaps.is_some_and(|overlaps| overlaps * 2 > self.turns[one].together_with(&self.turns[other]))
    }

    /// Two calls that were made at once and have different stages, as when a row of calls runs beside a long one.
    pub(super) fn put_in_a_row(&self) -> Option<(Turn, Turn)> {
        let stages = self.stages().into_iter().enumerate();
        let stages: OrderedMap<Turn, usize> =
            stages.flat_map(|(place, turns)| turns.into_iter().map(move |turn| (turn, place))).collect();
        let mut pairs = self.overlaps.keys().copied().filter(|(one, other)| !one.is_queued && !other.is_queued);
        pairs.find(|(one, other)| stages[one] != stages[other] && self.are_at_once(one, other))
    }
}

/// Gives each call its turn. A turn ends when one of its calls does.
fn turns(calls: &[Attempts<'_>], kind: impl Fn(&Made) -> Kind) -> Vec<Whole> {
    let mut current: OrderedMap<(Kind, bool), (usize, u64)> = OrderedMap::new();
    let whole = |attempts: &Attempts<'_>| {
        let first = attempts[0];
        let last = attempts[attempts.len() - 1];
        let to = kind(last);
        let (number, until) = current.entry((to, last.is_queued)).or_insert((0, 0));
        // Nothing waits for messages, so they all go at once.
        let is_next = first.begin + TOLERANCE >= *until && !last.is_queued && *number < MOST_TURNS;
        if is_next {
            *number += 1;
            *until = last.end;
        }
        *until = last.end.min(*until);
        let turn = Turn { to, is_queued: last.is_queued, number: *number };
        Whole {
            turn,
            begin: first.begin,
            first_end: first.end,
            end: last.end,
            failed: last.failed,
            is_detached: last.is_detached,
        }
    };
    calls.iter().map(whole).collect()
}

/// How long a visit worked by itself: its length without the time that a scenario spends on its calls. Those at once count once.
fn alone(visit: &Visit, calls: &[Attempts<'_>], hop: u64, kind: impl Fn(&Made) -> Kind) -> u64 {
    let to = visit.begin + visit.length;
    let mut until = visit.begin;
    // The messages of one turn are stored at once, which takes a call of their queue.
    let queues: OrderedSet<Kind> = calls.iter().filter(|call| call[0].is_queued).map(|call| kind(call[0])).collect();
    let mut covered = queues.len() as u64 * (2 * hop + STORING);
    for attempts in calls.iter().filter(|attempts| !attempts[0].is_queued) {
        let begin = attempts[0].begin.clamp(until, to.max(until));
        let end = attempts[attempts.len() - 1].simulated_end(hop).min(to);
        covered += end.saturating_sub(begin);
        until = until.max(end);
    }
    visit.length.saturating_sub(covered)
}

/// Tallies of all visits by their kinds. A message of the scenario travels for `hop` nanoseconds.
pub(super) fn tallies(
    visits: &[Visit],
    operations: &Operations,
    peers: &OrderedMap<Name, Peer>,
    hop: u64,
) -> OrderedMap<Kind, Tally> {
    let mut tallies: OrderedMap<Kind, Tally> = OrderedMap::new();
    for visit in visits {
        let tally = tallies.entry(operations.kind(visit)).or_default();
        let mut called = OrderedSet::new();
        for attempts in retries::attempts(visit, visits, |_| true).iter().filter(|attempts| !attempts[0].is_queued) {
            let service = retries::service(attempts[0], visits);
            let habit = tally.habits.entry(service).or_default();
            habit.visits += u64::from(called.insert(service));
            habit.add(attempts);
        }
    }
    for visit in visits {
        let kind = |call: &Made| match call.to {
            To::Visit(place) => operations.kind(&visits[place]),
            To::Peer(name) => (name, peers[&name].endpoint(visit, call).or(operations.usual_kind(name).1)),
        };
        let tally = tallies.entry(operations.kind(visit)).or_default();
        let calls = retries::attempts(visit, visits, |service| tally.habits.get(&service).is_some_and(Habit::retries));
        tally.add(visit, &calls, hop, kind);
    }
    tallies
}
