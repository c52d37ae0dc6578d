//! Queues, first in, first out: judged at both ends, each with a clock of its own.
//!
//! A search that enqueues and dequeues in the order of time learns only much later, when a value comes out, that it put the
//! values in in the wrong order. So this one goes from value to value. In a legal order the values are taken out as they
//! were put in; a step therefore places the next value to come out, with the operation that takes it *and* the one that put
//! it in. Each end of the queue has its own moment, which moves on no farther than it must:
//!
//! - the value is put in at the earliest moment after the one before it, and taken out at the earliest moment after that;
//! - nothing may be left behind: neither end's moment may pass the end of an operation there that is still to be placed;
//! - a queue that is seen empty holds nothing, so both moments meet there.
//!
//! Earlier moments never harm what follows, so nothing is lost by taking the earliest. What was put in and never came out
//! follows at the end. A wrong choice shows while the operations still overlap, so the work grows with the length of the
//! history and not, as in the plain search, with everything that the queue holds.

use super::bits::{Undo, mix};
use super::memo::Memo;
use super::pending::{Choice, Pending};
use super::search::{Budget, Call, NEVER};
use super::settle::Settled;
use crate::history::Datum;
use crate::models::Model;
use crate::models::collection::Access;
use faultlab_core::engine::cancel::Cancellation;
use faultlab_core::engine::ordered::OrderedMap;

/// What an operation does to a queue. Values are numbered.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Action {
    /// Puts this value in.
    Put(u32),
    /// Takes this value out.
    Take(u32),
    /// Takes out a value that no answer shows.
    TakeAny,
    /// Finds nothing in it.
    FindEmpty,
}

/// An operation on a queue, with its beginning and its end.
#[derive(Clone, Copy, Debug)]
pub(super) struct Operation {
    pub(super) action: Action,
    pub(super) begin: u32,
    pub(super) end: u32,
}

/// Whether the operations, sorted by their beginnings, have a legal order. Takes the steps from `budget`.
/// The first `first` of them are values that the queue held before.
pub(super) fn explore(operations: &[Operation], first: usize, budget: &mut Budget) -> Settled {
    let mut search = Search::new(operations);
    let settled = search.run(budget);
    budget.steps = budget.steps.saturating_sub(search.steps);
    budget.reached = search.reached.and_then(|(_, place)| place.checked_sub(first as u32));
    settled
}

/// The operations of these calls, if they are a queue's. Values that the queue holds at first come as operations of their
/// own, before all others and counted beside them.
pub(super) fn operations<M: Model>(model: &M, calls: &[Call<'_, M::Op>]) -> Option<(Vec<Operation>, usize)> {
    let first = model.first_value();
    let first = first.items().unwrap_or_default();
    let shift = 2 * first.len() as u32;
    let mut numbers: OrderedMap<Datum, u32> = OrderedMap::new();
    let mut number = |value: &Datum| {
        let next = numbers.len() as u32;
        *numbers.entry(value.clone()).or_insert(next)
    };
    let mut operations = Vec::with_capacity(first.len() + calls.len());
    for (place, value) in (0..).zip(first) {
        operations.push(Operation { action: Action::Put(number(value)), begin: 2 * place, end: 2 * place + 1 });
    }
    for call in calls {
        let action = match model.access(&call.op, call.seen)? {
            Access::Put(value) => Action::Put(number(value)),
            Access::Take(Some(value)) => Action::Take(number(value)),
            Access::Take(None) => Action::TakeAny,
            Access::FindEmpty => Action::FindEmpty,
            _ => return None,
        };
        let end = if call.end == NEVER { NEVER } else { call.end + shift };
        operations.push(Operation { action, begin: call.begin + shift, end });
    }
    Some((operations, first.len()))
}

/// The moments at the two ends.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
struct Clocks {
    put: u32,
    take: u32,
}

/// The next value to come out, or a look at the empty queue.
#[derive(Clone, Copy, Debug)]
struct Step {
    take: Choice,
    put: Option<Choice>,
}

struct Placement {
    step: Step,
    undo: (Undo, Option<Undo>),
    before: Clocks,
    after: Clocks,
    /// Which of the steps that were possible it is.
    number: usize,
}

struct Search<'a> {
    operations: &'a [Operation],
    puts: Pending,
    takes: Pending,
    way: Vec<Placement>,
    memo: Memo<Clocks>,
    scratch: Vec<u64>,
    steps: u64,
    /// The latest end of a take that was never passed, and whose it is.
    reached: Option<(u32, u32)>,
}

impl<'a> Search<'a> {
    fn new(operations: &'a [Operation]) -> Self {
        let pending = |puts: bool| {
            let side = (0..).zip(operations).filter(|(_, it)| matches!(it.action, Action::Put(_)) == puts);
            Pending::new(side.map(|(place, it)| (place, it.begin, it.end)))
        };
        Self {
            operations,
            puts: pending(true),
            takes: pending(false),
            way: Vec::new(),
            memo: Memo::new(),
            scratch: Vec::new(),
            steps: 0,
            reached: None,
        }
    }

    fn run(&mut self, budget: &Budget) -> Settled {
        let (mut clocks, mut number) = (Clocks::default(), 0);
        let mut steps = Vec::new();
        while self.takes.left > 0 {
            steps.clear();
            self.possible(clocks, &mut steps);
            self.steps += 1 + steps.len() as u64;
            let is_spent = self.steps >= budget.steps || self.memo.bytes() > budget.bytes || self.memo.is_full();
            if is_spent || budget.cancellation.is_some_and(Cancellation::is_cancelled) {
                return Settled::Exhausted;
            }
            let next = (number..)
                .zip(steps.iter().skip(number))
                .find_map(|(number, (step, after))| self.place(*step, number, clocks, *after).then_some(*after));
            if let Some(after) = next {
                (clocks, number) = (after, 0);
                continue;
            }
            let stuck =
                self.takes.first_to_end().map(|number| (self.takes.span(number).1, self.takes.ended[number as usize]));
            self.reached = self.reached.max(stuck);
            match self.take_back() {
                None => return Settled::Illegal,
                Some(last) => (clocks, number) = (last.before, last.number + 1),
            }
        }
        Settled::Legal(Some(self.order()))
    }

    fn begin(&self, side: &Pending, choice: Choice) -> u32 {
        self.operations[side.place(choice) as usize].begin
    }

    fn action(&self, side: &Pending, choice: Choice) -> Action {
        self.operations[side.place(choice) as usize].action
    }

    /// Every step that may come next, with the moments after it.
    fn possible(&self, clocks: Clocks, steps: &mut Vec<(Step, Clocks)>) {
        let last_put = self.puts.first_end();
        let last_take = self.takes.first_end();
        for take in ready(&self.takes) {
            let begin = clocks.take.max(self.begin(&self.takes, take));
            let action = self.action(&self.takes, take);
            let twin = |(other, _): &(Step, Clocks)| {
                other.take != take
                    && action == self.action(&self.takes, other.take)
                    && self.goes_first(&self.takes, other.take, take, clocks.take)
            };
            if steps.iter().any(twin) {
                continue;
            }
            if action == Action::FindEmpty {
                // Whatever is still to be put in comes later.
                if begin < last_put && begin < last_take {
                    steps.push((Step { take, put: None }, Clocks { put: begin, take: begin }));
                }
                continue;
            }
            let first = steps.len();
            for put in ready(&self.puts) {
                let Action::Put(value) = self.action(&self.puts, put) else { continue };
                let fits = action == Action::TakeAny || action == Action::Take(value);
                let moment = clocks.put.max(self.begin(&self.puts, put));
                let after = Clocks { put: moment, take: begin.max(moment) };
                let twin = |(other, _): &(Step, Clocks)| {
                    other.put.is_some_and(|other| {
                        self.action(&self.puts, other) == Action::Put(value)
                            && self.goes_first(&self.puts, other, put, clocks.put)
                    })
                };
                if fits && after.take < last_take && !steps[first..].iter().any(twin) {
                    steps.push((Step { take, put: Some(put) }, after));
                }
            }
        }
    }

    /// Whether of two operations that do the same `one` may as well go first: it ends first, and delays nothing.
    fn goes_first(&self, side: &Pending, one: Choice, other: Choice, now: u32) -> bool {
        let [one, other] = [one, other].map(|choice| self.operations[side.place(choice) as usize]);
        one.begin <= now.max(other.begin) && one.end <= other.end
    }

    /// Takes a step, unless it leads to a known position.
    fn place(&mut self, step: Step, number: usize, before: Clocks, after: Clocks) -> bool {
        let undo = (self.takes.put(step.take), step.put.map(|put| self.puts.put(put)));
        self.way.push(Placement { step, undo, before, after, number });
        self.scratch.clear();
        let puts = self.puts.write(&mut self.scratch);
        let takes = self.takes.write(&mut self.scratch);
        let hash = mix(puts ^ mix(takes ^ mix(u64::from(after.put) << 32 | u64::from(after.take))));
        let new = self.memo.insert(hash, &self.scratch, after, 0).is_some();
        if !new {
            self.take_back();
        }
        new
    }

    fn take_back(&mut self) -> Option<Placement> {
        let last = self.way.pop()?;
        if let (Some(put), Some(undo)) = (last.step.put, last.undo.1) {
            self.puts.take_back(put, undo);
        }
        self.takes.take_back(last.step.take, last.undo.0);
        Some(last)
    }

    /// The legal order: both ends by their moments. Between two looks at the empty queue, what is put in at a moment comes
    /// before what is taken out at it.
    fn order(&self) -> Vec<u32> {
        let mut order = Vec::with_capacity(self.operations.len());
        let mut emptied = 0;
        for Placement { step, after, .. } in &self.way {
            if let Some(put) = step.put {
                order.push((emptied, after.put, false, self.puts.place(put)));
            }
            order.push((emptied, after.take, true, self.takes.place(step.take)));
            emptied += u32::from(step.put.is_none());
        }
        let moment = self.way.last().map_or(0, |last| last.after.put);
        let never_taken = self
            .puts
            .unplaced()
            .map(|put| (emptied, moment.max(self.begin(&self.puts, put)), false, self.puts.place(put)));
        order.extend(never_taken);
        // Stable, so that at one moment the order of the steps stays.
        order.sort_by_key(|(emptied, moment, take, _)| (*emptied, *moment, *take));
        order.into_iter().map(|(.., place)| place).collect()
    }
}

/// The operations at one end that may come next, those that ended first.
fn ready(side: &Pending) -> impl Iterator<Item = Choice> + '_ {
    let mut number = side.first_open();
    let open = std::iter::from_fn(move || {
        let found = side.ready_open(number)?;
        number = side.after_open(number);
        Some(Choice::Open(found))
    });
    side.ready().map(Choice::Ended).chain(open)
}
