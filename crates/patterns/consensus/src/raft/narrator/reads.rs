//! Reads that miss an acknowledged write.

use crate::raft::disk::Index;
use crate::raft::{Answer, Command, Key, Msg, Op, Output, Value};
use faultlab_core::actor::OpId;
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::engine::Time;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_scenario::drawing::Step;

/// The index of a write in the log, and the value that it left.
type Written = (Index, Option<Value>);

#[derive(Default)]
pub(super) struct Reads {
    /// The latest acknowledged write of each key.
    latest: OrderedMap<Key, Written>,
    /// The writes in flight, each with the latest write of its key when it began, and that time.
    writes: OrderedMap<OpId, (Key, Option<Value>, Written, Time)>,
    /// The reads in flight, each with the write that it must see, and `overwritten_at` of its key when it began.
    reads: OrderedMap<OpId, (Key, Written, Time)>,
    /// For each key, the latest time at which a write began that is acknowledged by now.
    overwritten_at: OrderedMap<Key, Time>,
    /// For each value of a key: how many writes of it may still take effect, and when the last one was acknowledged.
    values: OrderedMap<(Key, Option<Value>), (u32, Time)>,
    /// The last write of each key that a read has missed. Further reads that miss it are not told.
    missed: OrderedMap<Key, Index>,
}

impl Reads {
    /// Returns the stale reads that have ended in this step.
    pub(super) fn follow(&mut self, world: &World<Msg>, step: &mut Step) -> Vec<OpId> {
        let mut stale = Vec::new();
        for event in world.history() {
            match *event {
                HistoryEvent::Invoke { id, op, .. } => self.begin(id, op, world.now()),
                HistoryEvent::Return { id, client, ret, .. } => {
                    let write = self.writes.remove(&id);
                    let read = self.reads.remove(&id);
                    let Some(Answer::Done { output, revision }) = ret else { continue };
                    if let Some((key, value, ..)) = write {
                        self.values.entry((key, value)).or_default().0 -= 1;
                    }
                    if let Some((key, value, earlier, began)) = write.filter(|_| output != Output::Swapped(false)) {
                        self.values.entry((key, value)).or_default().1 = world.now();
                        let overwritten_at = self.overwritten_at.entry(key).or_default();
                        *overwritten_at = began.max(*overwritten_at);
                        let latest = self.latest.entry(key).or_default();
                        // After entries were lost, a later write may have a lower index.
                        if *latest == earlier || revision > latest.0 {
                            *latest = (revision, value);
                        }
                    }
                    if let Some((key, (index, value), overwritten_at)) = read
                        && (revision < index || self.is_older(key, output, overwritten_at))
                        && output != Output::Value(value)
                    {
                        stale.push(id);
                        if self.missed.insert(key, index) == Some(index) {
                            continue;
                        }
                        step.harm(text!(
                            "{client} reads the key {key}, and misses a write that was acknowledged before the read began."
                        ));
                    }
                }
            }
        }
        stale
    }

    /// Whether every write of the value that was read had ended before this time. Indexes do not tell, once lost ones are used again.
    fn is_older(&self, key: Key, output: Output, time: Time) -> bool {
        let Output::Value(value) = output else { return false };
        let (open, acknowledged_at) = self.values.get(&(key, value)).copied().unwrap_or_default();
        open == 0 && acknowledged_at < time
    }

    fn begin(&mut self, id: OpId, op: Op, now: Time) {
        let latest = |key| self.latest.get(&key).copied().unwrap_or_default();
        match op {
            Op::Get { key } => {
                let overwritten_at = self.overwritten_at.get(&key).copied().unwrap_or_default();
                self.reads.insert(id, (key, latest(key), overwritten_at));
            }
            Op::Change(Command::Put { key, value } | Command::CompareAndSet { key, value, .. }) => {
                self.writes.insert(id, (key, Some(value), latest(key), now));
                self.values.entry((key, Some(value))).or_default().0 += 1;
            }
            Op::Change(Command::Delete { key }) => {
                self.writes.insert(id, (key, None, latest(key), now));
                self.values.entry((key, None)).or_default().0 += 1;
            }
            Op::Admin(_) => {}
        }
    }
}
