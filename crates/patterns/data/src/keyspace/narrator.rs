//! What the clients of a store see, in plain words.

use super::ledger::Ledger;
use super::{Answer, Key, Op, Value};
use crate::narration::Once;
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::actor::{OpId, Protocol};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::engine::trace::Outcome;
use faultlab_core::engine::{NodeId, Text};
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_scenario::drawing::{Cell, Ink, Step};

pub(crate) const CLIENTS: &str = "What the clients were told";

pub(crate) struct Success {
    pub(crate) client: NodeId,
    pub(crate) op: Op,
    /// What is wrong with it, if it is a stale read.
    pub(crate) stale: Option<Text>,
    /// The same, if it misses no acknowledged write, but is older than an earlier read.
    pub(crate) backward: Option<Text>,
}

/// Follows the operations of all clients. It judges them with the ledger that the summary uses.
#[derive(Default)]
pub(crate) struct Clients {
    ledger: Ledger,
    /// The open operations, with their places in the ledger.
    open: OrderedMap<OpId, (usize, Op)>,
    /// The keys with an acknowledged write.
    pub(crate) written: OrderedSet<Key>,
    /// The last value that a read of each key has returned. The operations from that place on began afterwards.
    last_reads: OrderedMap<Key, (usize, Value)>,
    /// The places of the lost writes.
    lost: OrderedSet<usize>,
    /// The lost writes of each key that a delayed copy could still save, with their places and what they wrote.
    savable: OrderedMap<Key, Vec<(usize, Option<Value>)>>,
    failures: u64,
    /// The operations that were given up.
    unknown: u64,
    once: Once,
}

impl Clients {
    /// Returns the operations that have succeeded in this step.
    pub(crate) fn follow<P>(&mut self, world: &World<P>, step: &mut Step) -> Vec<Success>
    where
        P: Protocol<Op: TryInto<Op>, Ret: TryInto<Answer>>,
    {
        let mut successes = Vec::new();
        for event in world.history() {
            match event {
                HistoryEvent::Invoke { id, op, .. } => {
                    let Ok(op) = op.clone().try_into() else { continue };
                    self.open.insert(*id, (self.ledger.next, op));
                    self.ledger.begin(self.ledger.next, op);
                    // From now on, this value on a replica does not show that the lost write has arrived.
                    if let Some(writes) = self.savable.get_mut(&op.key()) {
                        writes.retain(|(_, value)| Some(*value) != op.written());
                    }
                }
                HistoryEvent::Return { id, client, ret, outcome, time, .. } => {
                    let Some((place, op)) = self.open.remove(id) else { continue };
                    let answer: Option<Answer> = ret.clone().and_then(|ret| ret.try_into().ok());
                    let values = answer.as_ref().map_or(&[][..], Answer::values);
                    self.ledger.end(place, *outcome, values, *time);
                    if *outcome == Outcome::Ok {
                        successes.push(self.succeed(*client, place, op, values, step));
                    } else if answer.is_some() {
                        match *outcome == Outcome::Unknown {
                            true => self.unknown += 1,
                            false => self.failures += 1,
                        }
                        self.once.key(world, step, failure(op, *outcome).into());
                    }
                }
            }
        }
        successes
    }

    fn succeed(&mut self, client: NodeId, place: usize, op: Op, values: &[Option<Value>], step: &mut Step) -> Success {
        match op {
            Op::Get(key) => return self.read(client, place, key, values, step),
            Op::Put(key, value) => step.routine(text!("{client} is told that {key} now has the value {value}.")),
            Op::Delete(key) => step.routine(text!("{client} is told that {key} is deleted.")),
        }
        self.written.insert(op.key());
        Success { client, op, stale: None, backward: None }
    }

    fn read(&mut self, client: NodeId, place: usize, key: Key, values: &[Option<Value>], step: &mut Step) -> Success {
        let found = listed(values.iter().copied());
        let stale = self.ledger.missed(key, values, place).first().map(|(_, missed)| match (&found, missed) {
            (Some(old), Op::Put(_, new)) => {
                text!("{client} reads the old value {old} of {key}, although the newer value {new} was acknowledged.")
            }
            (None, Op::Put(_, new)) => {
                text!("{client} finds no value for {key}, although the value {new} was acknowledged.")
            }
            _ => text!("{client} reads an old value of {key}, although its deletion was acknowledged."),
        });
        let earlier = self.last_reads.get(&key).filter(|(from, _)| *from <= place && stale.is_none());
        let backward = earlier.filter(|(_, value)| self.ledger.is_older(key, values, *value)).map(|(_, value)| {
            text!(
                "An earlier read of {key} has returned the value {value}, but {client} now reads the state before it."
            )
        });
        if stale.is_none() && backward.is_none() {
            step.routine(match found {
                Some(found) if values.iter().flatten().count() > 1 => text!(
                    "{client} reads {key}, and gets {found}. These are siblings: the store has kept concurrent writes side by side."
                ),
                Some(found) => text!("{client} reads {key}, and gets {found}."),
                None => text!("{client} reads {key}, and finds no value."),
            });
        }
        if let [Some(value)] = *values {
            self.last_reads.insert(key, (self.ledger.next, value));
        }
        Success { client, op: Op::Get(key), stale, backward }
    }

    /// The acknowledged writes of a key that are newer than all these values, with their places.
    pub(crate) fn newer_than(&self, key: Key, values: &[Option<Value>]) -> Vec<(usize, Op)> {
        self.ledger.missed(key, values, self.ledger.next)
    }

    pub(crate) fn is_lost(&self, place: usize) -> bool {
        self.lost.contains(&place)
    }

    /// Tells that these writes are lost, and returns those for which that is news.
    pub(crate) fn lose(&mut self, mut writes: Vec<(usize, Op)>, step: &mut Step) -> Vec<(usize, Op)> {
        writes.retain(|(place, _)| self.lost.insert(*place));
        for (place, op) in &writes {
            self.savable.entry(op.key()).or_default().extend(op.written().map(|value| (*place, value)));
        }
        match writes[..] {
            [] => {}
            [(_, Op::Put(key, value))] => {
                step.harm(text!("The acknowledged value {value} of {key} is lost."));
            }
            [(_, op)] => {
                step.harm(text!("The acknowledged deletion of {} is lost: an older value remains.", op.key()));
            }
            _ => step.harm(text!("{} acknowledged writes are lost: no replica has them any more.", writes.len())),
        }
        writes
    }

    /// Whether a replica with these values has a value that was told as lost.
    pub(crate) fn has_lost_value(&self, value_of: impl Fn(Key) -> Option<Value>) -> bool {
        let is_among = |writes: &[(usize, Option<Value>)], value| writes.iter().any(|(_, lost)| *lost == Some(value));
        self.savable.iter().any(|(key, writes)| value_of(*key).is_some_and(|value| is_among(writes, value)))
    }

    /// Takes back the loss of a key's writes if its replicas have these values. Returns whether that has ended all its losses.
    pub(crate) fn regain(&mut self, key: Key, values: &[Option<Value>], step: &mut Step) -> bool {
        let Some(writes) = self.savable.get_mut(&key) else { return false };
        let is_there = |value: Option<Value>| match value {
            Some(_) => values.contains(&value),
            None => values.iter().all(Option::is_none),
        };
        let Some(&(newest, value)) = writes.iter().filter(|(_, value)| is_there(*value)).max() else { return false };
        // It would have replaced the earlier writes anyway.
        writes.retain(|(place, _)| *place > newest || !self.lost.remove(place));
        step.key(match value {
            Some(value) => {
                text!("The value {value} of {key} is not lost after all: a late copy has reached a replica.")
            }
            None => text!("The deletion of {key} is not lost after all: the older value is gone now."),
        });
        writes.is_empty()
    }

    /// Shows the totals. A store may know more about the writes.
    pub(crate) fn show(&self, more: Option<Cell>, step: &mut Step) {
        let mut writes = Vec::new();
        if self.ledger.tally.acknowledged > 0 {
            writes.push(Cell::new(text!("{} acknowledged", self.ledger.tally.acknowledged), Ink::Plain));
        }
        writes.extend(more);
        if !self.lost.is_empty() {
            writes.push(Cell::new(text!("{} lost", self.lost.len()), Ink::Wrong));
        }
        step.show(CLIENTS, "writes", writes);
        self.show_reads(Ink::Wrong, step);
        let failures = (self.failures > 0).then(|| Cell::new(text!("{} failed", self.failures), Ink::Pending));
        let unknown =
            (self.unknown > 0).then(|| Cell::new(text!("{} with unknown outcome", self.unknown), Ink::Pending));
        step.show(CLIENTS, "requests", failures.into_iter().chain(unknown).collect());
    }

    pub(crate) fn show_reads(&self, ink_of_stale: Ink, step: &mut Step) {
        let tally = &self.ledger.tally;
        let mut reads = Vec::new();
        if tally.reads > 0 {
            reads.push(Cell::new(text!("{} answered", tally.reads), Ink::Plain));
        }
        if !tally.stale.is_empty() {
            reads.push(Cell::new(text!("{} stale", tally.stale.len()), ink_of_stale));
        }
        step.show(CLIENTS, "reads", reads);
    }
}

/// The values without the deletions, as in `7, 9`; `None` if that leaves none.
pub(crate) fn listed(values: impl Iterator<Item = Option<Value>>) -> Option<Text> {
    let words: Vec<_> = values.flatten().map(|value| value.to_string()).collect();
    (!words.is_empty()).then(|| Text::join(words, ", "))
}

/// It names no client, so that an outage is not told once for each of them.
fn failure(op: Op, outcome: Outcome) -> &'static str {
    match (op, outcome) {
        (Op::Get(_), Outcome::Unknown) => "A client gives up on a read.",
        (Op::Get(_), _) => "A read of a client fails.",
        (_, Outcome::Failed) => "A write of a client fails, and has no effect.",
        _ => "A client gives up on a write, and does not know whether it takes effect.",
    }
}
