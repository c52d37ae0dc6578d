//! What became of each operation. Only the history is read, so all stores are judged by what their clients saw.

use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::trace::Outcome;
use faultlab_core::engine::{Span, Time};
use faultlab_history::history::{Datum, History, Operation};

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum OpOutcome {
    Ok,
    Refused,
    Stale,
    Overwritten,
    Lost,
    Unverified,
}

impl OpOutcome {
    pub const ALL: [Self; 6] = [Self::Ok, Self::Refused, Self::Stale, Self::Overwritten, Self::Lost, Self::Unverified];

    /// What a store pays in a partition.
    pub const COSTS: [Self; 4] = [Self::Refused, Self::Stale, Self::Overwritten, Self::Lost];

    pub fn word(self) -> &'static str {
        match self {
            Self::Ok => "ok",
            Self::Refused => "refused",
            Self::Stale => "stale",
            Self::Overwritten => "overwritten",
            Self::Lost => "lost",
            Self::Unverified => "unverified",
        }
    }

    /// The first letter of its word, and a dot for an operation that went well.
    pub fn letter(self) -> char {
        self.word().chars().next().filter(|_| self != Self::Ok).unwrap_or('.')
    }

    pub fn meaning(self) -> &'static str {
        match self {
            Self::Ok => "the operation was answered correctly",
            Self::Refused => "an error, or no answer in time; such a write may still take effect",
            Self::Stale => "a read missed a write that was acknowledged before it began",
            Self::Overwritten => "an acknowledged write was replaced by a client whose read had missed it",
            Self::Lost => "a write was acknowledged, but its key ends with an older value or none",
            Self::Unverified => "a write was acknowledged, and the final read of its key got no answer",
        }
    }
}

/// One operation and its outcome.
pub struct Mark {
    /// Counted from zero.
    pub client: u32,
    pub at: Span,
    pub is_write: bool,
    /// How long the answer took, if the operation was not refused.
    pub latency: Option<Span>,
    pub outcome: OpOutcome,
    /// The request and its answer.
    pub words: String,
}

/// Judges the operations that began before `end`. The reads after it show what each key holds in the end.
pub(super) fn judge(history: &History, end: Span) -> Vec<Mark> {
    let mut registers = OrderedMap::<_, Register>::new();
    for operation in &history.operations {
        let register = registers.entry(&operation.key).or_default();
        match (is_write(operation), begin(operation) < end) {
            (true, _) => register.writes.push(operation),
            (false, true) => register.reads.push(operation),
            (false, false) => register.last = answer(operation),
        }
    }
    let mark = |operation: &Operation| {
        let number: u32 = history.process(operation).strip_prefix('c')?.parse().ok()?;
        Some(Mark {
            client: number - 1,
            at: begin(operation),
            is_write: is_write(operation),
            latency: answer(operation).and(operation.ended()).map(|end| end.time.since(operation.invoked.time)),
            outcome: registers[&&operation.key].outcome(operation),
            words: words(operation),
        })
    };
    history.operations.iter().filter(|operation| begin(operation) < end).filter_map(mark).collect()
}

fn is_write(operation: &Operation) -> bool {
    operation.input != Datum::Nil
}

fn begin(operation: &Operation) -> Span {
    operation.invoked.time.since(Time::ZERO)
}

fn answer(operation: &Operation) -> Option<&Datum> {
    operation.completion.as_ref().filter(|end| end.outcome == Outcome::Ok).map(|end| &end.value)
}

fn words(operation: &Operation) -> String {
    let key = operation.key.as_ref().unwrap_or(&Datum::Nil);
    match answer(operation) {
        _ if is_write(operation) => format!("put k{key}={}", operation.input),
        Some(value) => format!("get k{key} → {value}"),
        None => format!("get k{key}"),
    }
}

/// Whether the first operation was answered before the second began.
fn precedes(first: &Operation, second: &Operation) -> bool {
    answer(first).and(first.ended()).is_some_and(|end| end.order < second.invoked.order)
}

/// The operations on one key.
#[derive(Default)]
struct Register<'h> {
    writes: Vec<&'h Operation>,
    reads: Vec<&'h Operation>,
    /// The answer to the final read.
    last: Option<&'h Datum>,
}

impl Register<'_> {
    fn outcome(&self, operation: &Operation) -> OpOutcome {
        match self.last {
            _ if answer(operation).is_none() => OpOutcome::Refused,
            _ if !is_write(operation) && self.writes.iter().any(|write| self.misses(operation, write)) => {
                OpOutcome::Stale
            }
            _ if !is_write(operation) => OpOutcome::Ok,
            None => OpOutcome::Unverified,
            Some(last) if self.is_older(last, operation) => OpOutcome::Lost,
            Some(last) if *last != operation.input && self.is_replaced_unseen(operation) => OpOutcome::Overwritten,
            Some(_) => OpOutcome::Ok,
        }
    }

    /// Whether the value is from before the write. A write without an answer may take effect at any time, so its value never is.
    fn is_older(&self, value: &Datum, write: &Operation) -> bool {
        self.writes.iter().find(|source| source.input == *value).is_none_or(|source| precedes(source, write))
    }

    fn misses(&self, read: &Operation, write: &Operation) -> bool {
        precedes(write, read) && answer(read).is_some_and(|value| self.is_older(value, write))
    }

    /// Whether a client missed the write in a read, and then wrote the key itself: a lost update.
    fn is_replaced_unseen(&self, write: &Operation) -> bool {
        let updates = |read: &Operation| self.writes.iter().any(|it| it.process == read.process && precedes(read, it));
        self.reads.iter().any(|read| self.misses(read, write) && updates(read))
    }
}
