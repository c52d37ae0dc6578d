//! Which reads are stale, and which writes are lost.
//!
//! A value is *older* than a write if it was acknowledged before that write began. Concurrent writes have no order, and a write with an
//! unknown outcome may take effect at any later time, so its value is never older.
//!
//! - A read is **stale** if it returns only values that are older than a write that was acknowledged before the read began.
//! - An acknowledged write is **lost** if the store holds only older values in the end. A later write of the same key hides the loss.

use super::operation::listed;
use super::{Key, Op, Value};
use faultlab_core::engine::ordered::{OrderedMap, Sorting};
use faultlab_core::engine::trace::Outcome;
use faultlab_core::engine::{Text, Time};
use faultlab_core::text;
use faultlab_history::history::{Datum, History, Operation};

/// What became of the operations of a run.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Tally {
    /// How many writes were acknowledged.
    pub acknowledged: u64,
    pub reads: u64,
    /// The stale reads, by their place among the operations of the history.
    pub stale: Vec<usize>,
    /// The lost writes, likewise.
    pub lost: Vec<usize>,
}

impl Tally {
    /// Judges a recorded history of `get`, `put` and `delete`. The last read of each key shows what the store holds in the end, so
    /// the history should end with a read of each key.
    pub fn of(history: &History) -> Self {
        let mut events = Vec::new();
        for (place, operation) in history.operations.iter().enumerate() {
            let Some(op) = op_of(history, operation) else { continue };
            events.push((operation.invoked.order, place, op, None));
            events.extend(operation.completion.as_ref().map(|end| (end.at.order, place, op, Some(end))));
        }
        events.order_by_key(|(order, ..)| *order);
        let mut ledger = Ledger::default();
        for (_, place, op, end) in events {
            let Some(end) = end else {
                ledger.begin(place, op);
                continue;
            };
            let data = end.value.items().unwrap_or(std::slice::from_ref(&end.value));
            let values: Vec<_> = data.iter().map(|datum| number(datum).map(Value)).collect();
            ledger.end(place, end.outcome, &values, end.at.time);
        }
        ledger.close(&|_| Vec::new());
        ledger.tally
    }
}

fn number(datum: &Datum) -> Option<u32> {
    u32::try_from(datum.int()?).ok()
}

fn op_of(history: &History, operation: &Operation) -> Option<Op> {
    let key = Key(number(operation.key.as_ref()?)?);
    match history.function(operation) {
        "get" => Some(Op::Get(key)),
        "put" => Some(Op::Put(key, Value(number(&operation.input)?))),
        "delete" => Some(Op::Delete(key)),
        _ => None,
    }
}

/// What is wrong, in words.
pub(super) enum Anomaly {
    Stale(Text),
    Lost(Text),
    /// A value that no client wrote, or whose write was refused.
    Phantom(Text),
}

/// The end of a write that is not acknowledged.
const NEVER: usize = usize::MAX;

struct Write {
    place: usize,
    op: Op,
    /// The operations from this place on began after it was acknowledged.
    precedes: usize,
    acknowledged_at: Time,
    refused: bool,
    /// Whether a read has returned a value that only this write explains.
    seen: bool,
}

/// The writes of one key, in the order in which they began.
#[derive(Default)]
struct Register {
    writes: Vec<Write>,
    /// The place of the answered read that began last, and its values.
    last_read: (usize, Vec<Option<Value>>),
}

impl Register {
    /// The operations from this place on are newer than the value; `None` if nothing explains the value.
    fn age(&self, value: Option<Value>, writers: &[usize]) -> Option<usize> {
        let writes = writers.iter().map(|index| &self.writes[*index]).filter(|write| !write.refused);
        writes.map(|write| write.precedes).max().or(value.is_none().then_some(0))
    }

    /// The writes from the place `age` on that were acknowledged before the operation at `place` began, the latest first.
    fn missed(&self, age: usize, place: usize) -> impl Iterator<Item = &Write> {
        let newer = self.writes.iter().rev().take_while(move |write| write.place >= age);
        newer.filter(move |write| write.precedes <= place)
    }
}

/// The operations of all clients. Each has a place: they are numbered in the order in which they begin.
#[derive(Default)]
pub(super) struct Ledger {
    registers: OrderedMap<Key, Register>,
    /// Which writes of a key's register wrote a value.
    writers: OrderedMap<(Key, Option<Value>), Vec<usize>>,
    open: OrderedMap<usize, Op>,
    pub(super) next: usize,
    pub(super) tally: Tally,
}

impl Ledger {
    pub(super) fn has_writes(&self) -> bool {
        !self.writers.is_empty()
    }

    pub(super) fn begin(&mut self, place: usize, op: Op) {
        self.next = place + 1;
        self.open.insert(place, op);
        let writes = &mut self.registers.entry(op.key()).or_default().writes;
        if let Some(value) = op.written() {
            self.writers.entry((op.key(), value)).or_default().push(writes.len());
            writes.push(Write { place, op, precedes: NEVER, acknowledged_at: Time::ZERO, refused: false, seen: false });
        }
    }

    pub(super) fn end(
        &mut self,
        place: usize,
        outcome: Outcome,
        values: &[Option<Value>],
        now: Time,
    ) -> Option<Anomaly> {
        let op = self.open.remove(&place)?;
        if let Op::Get(key) = op {
            return if outcome == Outcome::Ok { self.read(place, key, values) } else { None };
        }
        let write = self.registers.get_mut(&op.key())?.writes.iter_mut().rfind(|write| write.place == place)?;
        if outcome == Outcome::Ok {
            write.precedes = self.next;
            write.acknowledged_at = now;
            self.tally.acknowledged += 1;
        }
        write.refused = outcome == Outcome::Failed;
        (write.refused && write.seen)
            .then(|| Anomaly::Phantom(text!("reports `{op}` as refused, but a read has returned its value")))
    }

    fn read(&mut self, place: usize, key: Key, values: &[Option<Value>]) -> Option<Anomaly> {
        self.tally.reads += 1;
        let age = match self.age(key, values) {
            Ok(age) => age,
            Err(phantom) => return Some(Anomaly::Phantom(text!("reads {phantom}"))),
        };
        let register = self.registers.get_mut(&key)?;
        for value in values.iter().filter(|value| value.is_some()) {
            if let [only] = self.writers[&(key, *value)][..] {
                register.writes[only].seen = true;
            }
        }
        if register.last_read.0 <= place {
            register.last_read = (place, values.to_vec());
        }
        let Write { op, acknowledged_at, .. } = register.missed(age, place).next()?;
        self.tally.stale.push(place);
        let values = listed(values);
        Some(Anomaly::Stale(text!("reads {key}={values}, but the later `{op}` was acknowledged at {acknowledged_at}")))
    }

    /// The operations from this place on are newer than all these values. The error describes a value that cannot be there.
    fn age(&self, key: Key, values: &[Option<Value>]) -> Result<usize, Text> {
        values.iter().try_fold(0, |newest: usize, value| {
            let writers = self.writers.get(&(key, *value)).map_or(&[][..], Vec::as_slice);
            let why = if writers.is_empty() { "which no client wrote" } else { "whose write was refused" };
            let age = self.registers[&key].age(*value, writers);
            age.map(|age| age.max(newest)).ok_or_else(|| text!("{key}={}, {why}", listed(&[*value])))
        })
    }

    /// The writes of a key that are newer than all these values and were acknowledged before the operation at `place` began, with their
    /// places. The latest comes first.
    pub(super) fn missed(&self, key: Key, values: &[Option<Value>], place: usize) -> Vec<(usize, Op)> {
        let Some(register) = self.registers.get(&key) else { return Vec::new() };
        let Ok(age) = self.age(key, values) else { return Vec::new() };
        register.missed(age, place).map(|write| (write.place, write.op)).collect()
    }

    /// Whether all these values are older than every write of another value, acknowledged or not.
    pub(super) fn is_older(&self, key: Key, values: &[Option<Value>], other: Value) -> bool {
        let first = self.writers.get(&(key, Some(other))).and_then(|writers| writers.first());
        first.is_some_and(|first| {
            self.age(key, values).is_ok_and(|age| age <= self.registers[&key].writes[*first].place)
        })
    }

    /// Compares the writes with what the store holds in the end. Where `held` returns nothing, the last read shows it.
    pub(super) fn close(&mut self, held: &dyn Fn(Key) -> Vec<Option<Value>>) -> Vec<Anomaly> {
        let mut anomalies = Vec::new();
        for (key, register) in &self.registers {
            let held = (self.next, held(*key));
            let (place, values) = if held.1.is_empty() { &register.last_read } else { &held };
            match self.age(*key, values) {
                Ok(age) => {
                    for Write { place, op, acknowledged_at, .. } in register.missed(age, *place) {
                        self.tally.lost.push(*place);
                        let values = listed(values);
                        anomalies.push(Anomaly::Lost(text!(
                            "`{op}` was acknowledged at {acknowledged_at}, and the store ends with {key}={values}"
                        )));
                    }
                }
                Err(phantom) => anomalies.push(Anomaly::Phantom(text!("the store ends with {phantom}"))),
            }
        }
        self.tally.lost.order_by_key(|place| *place);
        anomalies
    }
}
