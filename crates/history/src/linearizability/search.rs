//! The search for a legal order: Wing and Gong's, with Lowe's memory.
//!
//! A history is linearizable if its operations can be put into one order such that each takes effect between its
//! beginning and its end, and the sequential object would answer all of them as they were answered. The search builds the
//! order from the front. Whatever began before the first end that is still to come may be next; if the object answers it
//! as recorded, it is placed and the search goes on from there; if nothing fits, the last placement is undone. What has
//! been placed, together with the state, decides everything that follows, so a position that was met before need not be
//! searched again.
//!
//! An operation that fits and can change nothing, such as a read, is placed at once and for good: whatever legal order there
//! is, it stays legal when this operation is moved to its front. So reads never make the search branch.
//!
//! Operations of unknown outcome are treated differently in three ways. They need not be placed. They are tried last, because
//! most of them affect no answer. And one is tried only if something that may come right after it needs it: if whatever
//! follows would go the same way without it, so would the whole order. Most commands that were given up therefore cost
//! nothing, and the others are placed just before an answer shows their effect.
//!
//! The worst case is exponential in how many operations overlap, and the problem is NP-complete (Gibbons and Korach,
//! "Testing shared memories", 1997). So the search has limits, and says so when it reaches them.

use super::bits::{Undo, mix};
use super::memo::Memo;
use super::object::{Object, Recorded};
use super::pending::{Choice, Pending};
use super::twins::Twins;
use crate::history::Datum;
use crate::models::Model;
use faultlab_core::engine::cancel::Cancellation;
use faultlab_core::engine::digest::Digest;
use std::hash::{Hash, Hasher};

/// An operation that is to be placed.
#[derive(Clone, Debug)]
pub struct Call<'a, O> {
    pub op: O,
    /// What was answered; `None` if it is unknown whether it took effect.
    pub seen: Option<&'a Datum>,
    /// The place of its beginning among all events.
    pub begin: u32,
    /// The place of its end; [`NEVER`] if it may still take effect.
    pub end: u32,
}

/// The end of an operation that stays open.
pub const NEVER: u32 = u32::MAX;

/// How far a search may go.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Limits<'a> {
    /// How often it may try to place an operation.
    pub steps: u64,
    /// How many bytes its memory of positions may take.
    pub bytes: usize,
    pub cancellation: Option<&'a Cancellation>,
}

impl Default for Limits<'_> {
    /// A few seconds, and a quarter of a gigabyte.
    fn default() -> Self {
        Self { steps: 20_000_000, bytes: 256 << 20, cancellation: None }
    }
}

/// What a search found. Operations are named by their place among the calls.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Found {
    Order(Vec<u32>),
    /// There is none.
    Stuck {
        /// A longest legal order of what had to be placed before the operation that fits nowhere.
        order: Vec<u32>,
        /// The first operation, by its end, that cannot be placed before it ends.
        culprit: u32,
    },
    Exhausted,
}

/// Searches for a legal order of `calls`, which must be sorted by their beginnings, and takes the steps from `limits`.
pub fn search<M: Model>(model: &M, calls: &[Call<'_, M::Op>], limits: &mut Limits) -> Found {
    let mut budget = Budget::from(*limits);
    let found = explore(&Recorded::new(model, calls), &mut budget);
    limits.steps = budget.steps;
    found
}

/// What searches may still use, and how far the last one came that found no order.
#[derive(Clone, Copy, Debug)]
pub(super) struct Budget<'a> {
    pub(super) steps: u64,
    pub(super) bytes: usize,
    pub(super) cancellation: Option<&'a Cancellation>,
    /// The operation that ends first among those that were never placed.
    pub(super) reached: Option<u32>,
    /// Whether there is certainly no order, but the limits ended the search for the operation at fault.
    pub(super) cut_short: bool,
}

impl<'a> From<Limits<'a>> for Budget<'a> {
    fn from(Limits { steps, bytes, cancellation }: Limits<'a>) -> Self {
        Self { steps, bytes, cancellation, reached: None, cut_short: false }
    }
}

/// Searches for a legal order of an object's operations, and takes the steps from `budget`.
pub(super) fn explore<T: Object>(object: &T, budget: &mut Budget) -> Found {
    let mut search = Search::new(object);
    let found = search.run(budget);
    budget.steps = budget.steps.saturating_sub(search.steps);
    budget.reached = search.best.stuck.map(|(_, place)| place);
    found
}

struct Search<'a, T: Object> {
    object: &'a T,
    pending: Pending,
    twins: Twins,
    memo: Memo<T::State>,
    /// The placements on the way to this position.
    way: Vec<Placement>,
    best: Best,
    scratch: Vec<u64>,
    steps: u64,
}

/// One placement on the way: what it placed, and how it is undone.
struct Placement {
    choice: Choice,
    /// The position before it.
    before: u32,
    undo: Undo,
    /// Whether it was no choice, because it only looks.
    forced: bool,
}

/// The way that led farthest so far.
#[derive(Default)]
struct Best {
    /// The end at which it was stuck, and the operation whose end that is.
    stuck: Option<(u32, u32)>,
    order: Vec<u32>,
    /// How many that ended it left over. Open ones do not count: placing many of them is no merit.
    left: usize,
    /// For how many placements it agrees with the present way.
    common: usize,
}

impl<'a, T: Object> Search<'a, T> {
    fn new(object: &'a T) -> Self {
        let pending = Pending::new((0..object.len()).map(|place| {
            let (begin, end) = object.span(place);
            (place, begin, end)
        }));
        Self {
            object,
            twins: Twins::new(&pending, |one, other| object.alike(one, other), |place| object.only_looks(place)),
            pending,
            memo: Memo::new(),
            way: Vec::new(),
            best: Best::default(),
            scratch: Vec::new(),
            steps: 0,
        }
    }

    fn run(&mut self, budget: &Budget) -> Found {
        let initial = self.object.initial();
        self.settle(&initial, 0);
        let mut position = self.remember(initial).expect("nothing is known yet");
        let mut choice = Choice::Ended(self.pending.first());
        while self.pending.left > 0 {
            let mut tried = 1;
            let next = match choice {
                // An end: everything that may be next has been tried, but for the open ones.
                Choice::Ended(entry) if entry % 2 == 1 => {
                    choice = Choice::Open(self.pending.first_open());
                    continue;
                }
                Choice::Ended(entry) if self.twins.forbid(&self.pending, entry / 2) => None,
                Choice::Ended(_) => self.after_placing(self.memo.state(position), choice),
                // Nothing fits here: go back.
                Choice::Open(entry) if self.pending.ready_open(entry).is_none() => {
                    self.note_stuck();
                    match self.take_back() {
                        None => return self.stuck(),
                        Some(last) => (position, choice) = (last.before, self.following(last.choice)),
                    }
                    continue;
                }
                Choice::Open(entry) => self.after_placing_open(self.memo.state(position), entry, &mut tried),
            };
            self.steps += tried;
            let is_spent = self.steps >= budget.steps || self.memo.bytes() > budget.bytes || self.memo.is_full();
            if is_spent || budget.cancellation.is_some_and(Cancellation::is_cancelled) {
                return Found::Exhausted;
            }
            match next.and_then(|state| self.place(choice, state, position)) {
                Some(new) => {
                    position = new;
                    choice = Choice::Ended(self.pending.first());
                }
                None => choice = self.following(choice),
            }
        }
        Found::Order(self.way.iter().map(|placement| self.pending.place(placement.choice)).collect())
    }

    fn after_placing(&self, state: &T::State, choice: Choice) -> Option<T::State> {
        self.object.step(state, self.pending.place(choice))
    }

    fn after_placing_open(&self, state: &T::State, entry: u32, tried: &mut u64) -> Option<T::State> {
        if self.twins.forbid_open(&self.pending, entry) {
            return None;
        }
        let next = self.after_placing(state, Choice::Open(entry))?;
        (next != *state && self.is_needed(entry, state, &next, tried)).then_some(next)
    }

    /// Whether anything that may come right after the open operation `entry` goes another way than without it.
    fn is_needed(&self, entry: u32, without: &T::State, with: &T::State, tried: &mut u64) -> bool {
        for ended in self.pending.ready().map(Choice::Ended) {
            *tried += 1;
            let next = self.after_placing(with, ended);
            if next.is_some() && next != self.after_placing(without, ended) {
                return true;
            }
        }
        let mut open = self.pending.first_open();
        while self.pending.ready_open(open).is_some() {
            *tried += 1;
            let next = self.after_placing(with, Choice::Open(open)).filter(|next| open != entry && next != with);
            if next.is_some() && next != self.after_placing(without, Choice::Open(open)) {
                return true;
            }
            open = self.pending.after_open(open);
        }
        false
    }

    /// Places an operation, and whatever follows from that, unless it leads to a known position.
    fn place(&mut self, choice: Choice, state: T::State, before: u32) -> Option<u32> {
        let height = self.way.len();
        self.put(choice, before, false);
        self.settle(&state, before);
        let position = self.remember(state);
        if position.is_none() {
            while self.way.len() > height {
                self.unput();
            }
        }
        position
    }

    /// Places everything that fits and only looks.
    fn settle(&mut self, state: &T::State, before: u32) {
        let mut entry = self.pending.first();
        let mut again = false;
        while self.pending.left > 0 {
            if entry % 2 == 1 {
                // The first end that is to come. If it is another than before, more may be next.
                if !again {
                    return;
                }
                (entry, again) = (self.pending.first(), false);
                continue;
            }
            self.steps += 1;
            let choice = Choice::Ended(entry);
            let fits =
                self.object.only_looks(self.pending.place(choice)) && self.after_placing(state, choice).is_some();
            if fits {
                self.put(choice, before, true);
                again = true;
            }
            // An entry that was taken out still knows what came after it, unless that is its own end.
            let after = self.pending.after(entry);
            entry = if fits && after == entry + 1 { self.pending.after(after) } else { after };
            if entry == self.pending.head() {
                return;
            }
        }
    }

    /// Remembers the present position with its state, unless it is known.
    fn remember(&mut self, state: T::State) -> Option<u32> {
        self.scratch.clear();
        let placed = self.pending.write(&mut self.scratch);
        let mut digest = Digest::default();
        state.hash(&mut digest);
        let weight = self.object.weight(&state);
        self.memo.insert(mix(placed ^ digest.finish()), &self.scratch, state, weight)
    }

    fn put(&mut self, choice: Choice, before: u32, forced: bool) {
        let undo = self.pending.put(choice);
        self.way.push(Placement { choice, before, undo, forced });
    }

    fn unput(&mut self) -> Option<Placement> {
        let last = self.way.pop()?;
        self.best.common = self.best.common.min(self.way.len());
        self.pending.take_back(last.choice, last.undo);
        Some(last)
    }

    /// Undoes the last placement that was a choice, and all that followed from it.
    fn take_back(&mut self) -> Option<Placement> {
        loop {
            let last = self.unput()?;
            if !last.forced {
                return Some(last);
            }
        }
    }

    fn following(&self, choice: Choice) -> Choice {
        match choice {
            Choice::Ended(entry) => Choice::Ended(self.pending.after(entry)),
            Choice::Open(entry) => Choice::Open(self.pending.after_open(entry)),
        }
    }

    /// Nothing fits here. Remembers the way if none got farther: to a later end or, of equals, with more placed.
    fn note_stuck(&mut self) {
        let number = self.pending.first_to_end().expect("something is left that ended");
        let (end, left) = (self.pending.span(number).1, self.pending.left);
        let farther = match self.best.stuck {
            None => true,
            Some((best, _)) => end > best || end == best && left < self.best.left,
        };
        if farther {
            // Only what differs is copied, or long histories would be copied again and again.
            self.best.order.truncate(self.best.common);
            let fresh = &self.way[self.best.order.len()..];
            self.best.order.extend(fresh.iter().map(|placement| self.pending.place(placement.choice)));
            self.best.common = self.way.len();
            self.best.stuck = Some((end, self.pending.ended[number as usize]));
            self.best.left = left;
        }
    }

    fn stuck(&mut self) -> Found {
        let (_, culprit) = self.best.stuck.expect("a search that failed was stuck somewhere");
        Found::Stuck { order: std::mem::take(&mut self.best.order), culprit }
    }
}
