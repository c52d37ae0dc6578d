//! What clients are told must be what happened.
//!
//! The log that the servers commit is a sequential history of the store. The monitor replays it once by itself. Every
//! answer carries a revision, the place in that history at which it claims to have been given, so it can be checked by
//! looking there: was the answer right at that place, and is the place late enough?
//! Together that is linearizability, and costs no search.
//!
//! A command that a server carries out twice may do harm that no answer shows. So the keys that a server has just changed
//! are compared with the replay too.

use super::replay::Replay;
use super::tail::Tail;
use super::watch::{Look, Watcher};
use crate::raft::disk::{Index, RaftDisk};
use crate::raft::{Answer, Command, Core, Key, Msg, Op, Output, Reads, Store, Value};
use faultlab_check::{Findings, Kind, Property};
use faultlab_core::actor::OpId;
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::trace::Outcome;
use faultlab_core::sim::World;
use faultlab_core::text;

const FRESH: &str = "reads-are-fresh";
const RIGHT: &str = "answers-match-the-log";
const COMPLETED: &str = "an-operation-completes";

/// A command that took effect, and whose it was.
type Effect = (NodeId, Command, Output);

/// An operation that has not been answered.
#[derive(Clone, Copy, Debug, Hash)]
struct Open {
    op: Op,
    /// The latest revision that any client had received when this operation began.
    floor: Index,
}

/// Watches what clients are told.
#[derive(Clone, Debug, Hash)]
pub struct Answers {
    replay: Replay<Store>,
    /// For each index of the log, the command that took effect there; `None` for empty entries and copies.
    effects: Tail<Option<Effect>>,
    /// For each of them, the fingerprint of the log up to there.
    logs: Tail<u64>,
    /// The values that each key has had, with the indices from which on it had them.
    values: OrderedMap<Key, Vec<(Index, Option<Value>)>>,
    open: OrderedMap<OpId, Open>,
    acknowledged: Index,
    /// Up to where each server had applied the log when it was last looked at.
    applied: Vec<Index>,
    /// When to look next for what can be forgotten.
    forget_at: Index,
    /// Local reads may miss entries that change nothing. With other reads, any older revision shows a stale leader.
    has_local_reads: bool,
}

/// The key that a command changes.
fn key_of(command: &Command) -> Key {
    let (Command::Put { key, .. } | Command::Delete { key } | Command::CompareAndSet { key, .. }) = *command;
    key
}

/// So many entries of the log are remembered beyond what operations that wait may still be answered from.
const REMEMBERED: Index = 20_000;

impl Default for Answers {
    fn default() -> Self {
        Self {
            replay: Replay::new(Store::default()),
            effects: Tail::default(),
            logs: Tail::default(),
            values: OrderedMap::new(),
            open: OrderedMap::new(),
            acknowledged: 0,
            applied: Vec::new(),
            forget_at: 2 * REMEMBERED,
            has_local_reads: false,
        }
    }
}

impl Answers {
    pub(super) fn new(reads: Reads) -> Self {
        Self { has_local_reads: reads == Reads::Local, ..Self::default() }
    }

    /// Replays what a server has applied beyond what is known.
    fn replay(&mut self, core: &Core<Store>, disk: &RaftDisk<Store>) {
        while self.effects.end() < core.applied() {
            let index = self.effects.end() + 1;
            let (Some(entry), Some(log)) = (disk.entry(index), disk.fingerprint(index)) else { return };
            let applied = entry
                .command()
                .and_then(|proposal| Some((proposal.client, proposal.command, self.replay.apply(index, proposal)?)));
            if let Some((_, command, _)) = applied {
                let key = key_of(&command);
                self.values.entry(key).or_default().push((index, self.replay.machine().get(key)));
            }
            self.effects.push(applied);
            self.logs.push(log);
        }
    }

    /// Compares what a server has applied since it was last looked at with the replay.
    fn compare(&mut self, look: &Look<Msg, Store>, findings: &mut Findings) {
        let (index, applied) = (look.node.index(), look.core.applied());
        if self.applied.len() <= index {
            self.applied.resize(look.world.len(), 0);
        }
        let before = std::mem::replace(&mut self.applied[index], applied);
        // A log that differs from the one that was replayed breaks other properties.
        if applied <= before || self.logs.get(applied).copied() != look.disk.fingerprint(applied) {
            return;
        }
        let wrong = |key: &Key| look.core.machine().get(*key) != self.value(*key, applied);
        // A snapshot has brought what the log does not say.
        let jumped = look.restarted || before < look.disk.start().index || applied > look.disk.last_index();
        let found = if jumped {
            self.values.keys().copied().find(wrong)
        } else {
            let first = (before - look.disk.start().index) as usize;
            let entries = &look.disk.entries()[first..][..(applied - before) as usize];
            entries.iter().filter_map(|entry| Some(key_of(&entry.command()?.command))).find(wrong)
        };
        if let Some(key) = found {
            let (has, expected) = (look.core.machine().get(key), self.value(key, applied));
            let text = text!("{} has {has:?} in {key} after entry {applied}; the log says {expected:?}", look.name());
            findings.broken(RIGHT, text);
        }
    }

    /// Forgets the distant past: an answer from before the floor of every operation that waits is wrong, whatever it says.
    fn forget(&mut self) {
        if self.effects.end() < self.forget_at {
            return;
        }
        self.forget_at = self.effects.end() + REMEMBERED;
        let floor = self.open.values().map(|open| open.floor).min().unwrap_or(self.acknowledged);
        let oldest = floor.min(self.effects.end().saturating_sub(REMEMBERED));
        self.effects.cut(oldest);
        self.logs.cut(oldest);
        for values in self.values.values_mut() {
            let older = values.partition_point(|(index, _)| *index <= oldest);
            values.drain(..older.saturating_sub(1));
        }
    }

    /// The value of a key as of `revision`.
    fn value(&self, key: Key, revision: Index) -> Option<Value> {
        let values = self.values.get(&key)?;
        // Most reads are about the latest value.
        if let Some((_, value)) = values.last().filter(|(index, _)| *index <= revision) {
            return *value;
        }
        let later = values.partition_point(|(index, _)| *index <= revision);
        values[..later].last().and_then(|(_, value)| *value)
    }

    /// A client got an answer.
    fn judge(
        &mut self,
        world: &World<Msg>,
        id: OpId,
        client: NodeId,
        output: Output,
        revision: Index,
        findings: &mut Findings,
    ) {
        // Only the first finding counts.
        if self.acknowledged == 0 {
            findings.happened(COMPLETED);
        }
        let Some(Open { op, floor }) = self.open.remove(&id) else { return };
        self.acknowledged = self.acknowledged.max(revision);
        if revision > self.effects.end() {
            let text = text!("{id} was answered from entry {revision}, which no server has applied");
            return findings.broken(RIGHT, text);
        }
        match op {
            Op::Get { key } => {
                let expected = Output::Value(self.value(key, revision));
                // Of the distant past only that it is past is known.
                if output != expected && revision >= self.effects.start() {
                    let text =
                        text!("{id} read {output:?} from {key} at revision {revision}; the value was {expected:?}");
                    findings.broken(RIGHT, text);
                }
                let is_harmless = |index| self.has_local_reads && self.effects.get(index) == Some(&None);
                if !(revision + 1..=floor).all(is_harmless) {
                    let text = text!(
                        "{id} read {key} as of revision {revision}, after revision {floor} had been seen by a client"
                    );
                    findings.broken(FRESH, text);
                }
            }
            Op::Admin(_) => {}
            Op::Change(command) => {
                if revision <= floor {
                    let text = text!("{id}, {command:?}, was answered at revision {revision}, but began after {floor}");
                    findings.broken(RIGHT, text);
                }
                let effect = self.effects.get(revision).copied().flatten();
                if effect != Some((client, command, output)) {
                    let happened = effect.map_or("nothing took effect there".into(), |(by, command, output)| {
                        text!("there {command:?} of {} took effect, {output:?}", world.info(by).name)
                    });
                    let text = text!("{id}, {command:?}, was answered {output:?} at revision {revision}; {happened}");
                    findings.broken(RIGHT, text);
                }
            }
        }
    }
}

impl Watcher<Msg, Store> for Answers {
    fn claims(&self) -> Vec<Property> {
        vec![
            Property {
                name: FRESH,
                claim: "A read never returns a state older than one that any client had seen before the read began",
                why: "One client may tell another about a write. The second client must then see it too.",
                kind: Kind::Always,
            },
            Property {
                name: RIGHT,
                claim: "Every answer equals the result of replaying the log, and every command takes effect once",
                why: "This detects wrong answers and commands that were executed twice.",
                kind: Kind::Always,
            },
            Property {
                name: COMPLETED,
                claim: "An operation completes",
                why: "A service that never answers would satisfy all other properties.",
                kind: Kind::Sometimes,
            },
        ]
    }

    fn look(&mut self, look: &Look<Msg, Store>, findings: &mut Findings) {
        self.replay(look.core, look.disk);
        self.compare(look, findings);
        self.forget();
    }

    fn listen(&mut self, world: &World<Msg>, findings: &mut Findings) {
        for event in world.history() {
            match event {
                HistoryEvent::Invoke { id, op, .. } => {
                    self.open.insert(*id, Open { op: *op, floor: self.acknowledged });
                }
                HistoryEvent::Return { id, client, ret: Some(Answer::Done { output, revision }), .. } => {
                    self.judge(world, *id, *client, *output, *revision, findings);
                }
                HistoryEvent::Return { id, ret: Some(Answer::Arranged), .. } => drop(self.open.remove(id)),
                HistoryEvent::Return { id, outcome, .. } => {
                    assert_ne!(*outcome, Outcome::Ok, "only an answer is a success");
                    self.open.remove(id);
                }
            }
        }
    }
}
