//! The few operations that already contradict each other.
//!
//! A history without a legal order has an operation that fits nowhere, but a person wants to know what it contradicts. So
//! operations are set free as long as there is still no legal order: one that is free may have taken effect at any time
//! after its beginning, with any answer, or never. What cannot be set free is the core. It is a contradiction whatever the
//! others did.
//!
//! In a queue a free `dequeue` could have taken anything, and everything would depend on it. There whole values are left
//! out instead, with every operation on them: the other values come out in the same order as before.
//!
//! Every trial is a search, so the work is limited. Without a core the explanation is only longer.

use super::search::{Budget, Call, Found, Limits, NEVER};
use super::settle;
use crate::history::Datum;
use crate::models::Model;
use crate::models::collection::{Access, Collection};
use faultlab_core::engine::ordered::OrderedSet;

/// How many operations before the culprit are looked at, at most.
const WINDOW: usize = 64;

/// How many free operations a trial may have: trials are many.
const MOST_FREE: usize = 1_000;

/// How many operations on the values of a queue are still an explanation.
const MOST_OF_VALUES: usize = 12;

/// The most steps of all trials together.
const STEPS: u64 = 300_000;

/// The calls that contradict each other, with `culprit` among them, by their places; `None` if the budget do not allow to
/// find them. Nothing after the culprit's end is looked at.
///
/// `next` is what the object would have answered, as far as is known.
pub(super) fn core<M: Model>(model: &M, calls: &[Call<'_, M::Op>], culprit: u32, next: &Datum) -> Option<Vec<u32>> {
    let end = calls[culprit as usize].end;
    let mut last: Vec<u32> = (0..calls.len() as u32).filter(|place| calls[*place as usize].end <= end).collect();
    last.sort_unstable_by_key(|place| std::cmp::Reverse(calls[*place as usize].end));
    let mut trials = Trials { model, calls, end, left: STEPS };
    if model.collection() == Some(Collection::Queue) {
        return trials.values(culprit, next);
    }
    // Most contradictions are young: few operations before the culprit are enough.
    let sizes = std::iter::successors(Some(4), |size| Some(size * 4)).take_while(|size| *size <= WINDOW);
    let free = trials.free()?;
    let mut kept =
        sizes.map(|size| &last[..size.min(last.len())]).find(|kept| trials.contradict(kept, &free))?.to_vec();
    for place in kept.clone().into_iter().rev().filter(|place| *place != culprit) {
        let fewer: Vec<u32> = kept.iter().copied().filter(|other| *other != place).collect();
        if trials.contradict(&fewer, &free) {
            kept = fewer;
        }
    }
    kept.sort_unstable();
    Some(kept)
}

struct Trials<'a, M: Model> {
    model: &'a M,
    calls: &'a [Call<'a, M::Op>],
    /// The culprit's end: nothing that began later counts.
    end: u32,
    left: u64,
}

impl<'a, M: Model> Trials<'a, M> {
    /// The calls that are set free unless they are kept; `None` if there are too many. An operation after which a certain
    /// value is there is needed at most once between two others, so of many that are equal the first few will do.
    fn free(&self) -> Option<Vec<u32>> {
        let mut counts: Vec<(&M::Op, usize)> = Vec::new();
        let mut free = Vec::new();
        for (place, call) in (0..).zip(self.calls).take_while(|(_, call)| call.begin < self.end) {
            if self.model.only_looks(&call.op, None) {
                continue;
            }
            let known = counts.iter().position(|(op, _)| **op == call.op);
            let count = match known {
                Some(at) => &mut counts[at].1,
                None => {
                    counts.push((&call.op, 0));
                    &mut counts.last_mut()?.1
                }
            };
            *count += 1;
            if *count <= WINDOW + 1 || self.model.writes(&call.op).is_none() {
                free.push(place);
            }
            if free.len() > MOST_FREE {
                return None;
            }
        }
        Some(free)
    }

    /// Whether the calls that are kept have no legal order although the others are free.
    fn contradict(&mut self, kept: &[u32], free: &[u32]) -> bool {
        let places: OrderedSet<u32> = kept.iter().chain(free).copied().collect();
        let trial = places.into_iter().map(|place| {
            let call = self.calls[place as usize].clone();
            if kept.contains(&place) { call } else { Call { seen: None, end: NEVER, ..call } }
        });
        let trial: Vec<_> = trial.collect();
        self.is_illegal(&trial)
    }

    fn is_illegal(&mut self, trial: &[Call<'_, M::Op>]) -> bool {
        let mut budget =
            Budget::from(Limits { steps: self.left, bytes: Limits::default().bytes / 4, cancellation: None });
        let found = settle::find(self.model, trial, &mut budget);
        // A trial costs at least its own length.
        self.left = budget.steps.saturating_sub(trial.len() as u64);
        matches!(found, Found::Stuck { .. })
    }

    /// The operations on the fewest values of a queue that contradict each other. `next` is the value that should have come.
    fn values(&mut self, culprit: u32, next: &Datum) -> Option<Vec<u32>> {
        let calls = self.calls;
        let value = |place: u32| match self.model.access(&calls[place as usize].op, calls[place as usize].seen) {
            Some(Access::Put(value) | Access::Take(Some(value))) => Some(value),
            _ => None,
        };
        let own = value(culprit);
        let begun: Vec<u32> = (0..calls.len() as u32).filter(|place| calls[*place as usize].begin < self.end).collect();
        // One other value is nearly always enough: one that should have come out earlier, or should have been seen.
        let others = begun.iter().rev().filter_map(|place| value(*place)).filter(|value| Some(*value) != own);
        let others: Vec<&Datum> = others.take(WINDOW).collect();
        for other in [None, Some(next)].into_iter().chain(others.into_iter().map(Some)) {
            let stays = |place: &u32| match value(*place) {
                Some(value) => Some(value) == own || Some(value) == other,
                // Of those that find nothing only the culprit counts; what took an unknown value always does.
                None => *place == culprit || calls[*place as usize].end == NEVER,
            };
            let kept: Vec<u32> = begun.iter().copied().filter(stays).collect();
            self.left = self.left.saturating_sub(begun.len() as u64 / 16);
            let cut = |place: &u32| {
                let call = &calls[*place as usize];
                Call { end: if call.end <= self.end { call.end } else { NEVER }, ..call.clone() }
            };
            let trial: Vec<_> = kept.iter().map(cut).collect();
            if self.left > 0 && kept.len() <= MOST_OF_VALUES && self.is_illegal(&trial) {
                return Some(kept);
            }
        }
        None
    }
}
