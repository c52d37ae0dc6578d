//! Reads that miss an acknowledged write.

use crate::raft::disk::Index;
use crate::raft::{Answer, Command, Key, Msg, Op, Output, Value};
use faultlab_core::actor::OpId;
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::sim::World;
use faultlab_scenario::drawing::Step;

/// The index of a write in the log, and the value that it left.
type Written = (Index, Option<Value>);

#[derive(Default)]
pub(super) struct Reads {
    /// The latest acknowledged write of each key.
    latest: OrderedMap<Key, Written>,
    /// The writes in flight, each with the latest write of its key when it began.
    writes: OrderedMap<OpId, (Key, Option<Value>, Written)>,
    /// The reads in flight, each with the write that it must see.
    reads: OrderedMap<OpId, (Key, Written)>,
    /// The last write of each key that a read has missed. Further reads that miss it are not told.
    missed: OrderedMap<Key, Index>,
}

impl Reads {
    /// Returns the stale reads that have ended in this step.
    pub(super) fn follow(&mut self, world: &World<Msg>, step: &mut Step) -> Vec<OpId> {
        let mut stale = Vec::new();
        for event in world.history() {
            match *event {
                HistoryEvent::Invoke { id, op, .. } => self.begin(id, op),
                HistoryEvent::Return { id, client, ret, .. } => {
                    let write = self.writes.remove(&id);
                    let read = self.reads.remove(&id);
                    let Some(Answer::Done { output, revision }) = ret else { continue };
                    if let Some((key, value, earlier)) = write.filter(|_| output != Output::Swapped(false)) {
                        let latest = self.latest.entry(key).or_default();
                        // After entries were lost, a later write may have a lower index.
                        if *latest == earlier || revision > latest.0 {
                            *latest = (revision, value);
                        }
                    }
                    if let Some((key, (index, value))) = read
                        && revision < index
                        && output != Output::Value(value)
                    {
                        stale.push(id);
                        if self.missed.insert(key, index) == Some(index) {
                            continue;
                        }
                        step.harm(format!(
                            "{client} reads the key {key}, and misses a write that was acknowledged before the read began."
                        ));
                    }
                }
            }
        }
        stale
    }

    fn begin(&mut self, id: OpId, op: Op) {
        let latest = |key| self.latest.get(&key).copied().unwrap_or_default();
        match op {
            Op::Get { key } => {
                self.reads.insert(id, (key, latest(key)));
            }
            Op::Change(Command::Put { key, value } | Command::CompareAndSet { key, value, .. }) => {
                self.writes.insert(id, (key, Some(value), latest(key)));
            }
            Op::Change(Command::Delete { key }) => {
                self.writes.insert(id, (key, None, latest(key)));
            }
            Op::Admin(_) => {}
        }
    }
}
