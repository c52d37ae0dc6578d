//! Whether a snapshot says what the log says.
//!
//! The monitor writes down the entries that are committed, in order, and replays them itself as far as each new snapshot
//! goes, beginning with the latest snapshot that it has found right. So a snapshot costs what was applied since the last
//! one, and a look at the state; memory holds what lies between the last few snapshots.

use super::replay::Replay;
use super::tail::Tail;
use super::watch::{Look, Watcher};
use crate::raft::StateMachine;
use crate::raft::disk::{Content, Entry, Index};
use crate::raft::membership::Membership;
use crate::raft::snapshot::Snapshot;
use faultlab_check::{Findings, Kind, Property};
use faultlab_core::actor::Protocol;
use faultlab_core::engine::{LocalTime, Span};
use faultlab_core::text;
use std::collections::VecDeque;
use std::sync::Arc;

const TRUE_TO_LOG: &str = "snapshots-match-the-log";
const SHORT: &str = "logs-stay-short";

/// So many snapshots that were right are kept; one that is older than all of them is not judged.
const KEPT: usize = 16;

/// What the beginning of the log comes to.
#[derive(Clone, Hash)]
struct State<S: StateMachine> {
    replay: Replay<S>,
    membership: Option<Arc<Membership>>,
}

#[derive(Clone, Hash)]
pub struct Snapshots<S: StateMachine> {
    /// The entries committed since the oldest state kept.
    entries: Tail<Entry<S::Command>>,
    /// States that are right, and the index of the last entry in each, ascending.
    right: VecDeque<(Index, State<S>)>,
    /// The latest snapshot of each server that was looked at.
    seen: Vec<Option<Arc<Snapshot<S>>>>,
    /// Whether snapshots are taken at all.
    active: bool,
    /// After how many entries they are taken, and how many entries before them stay.
    rule: Option<(Index, Index)>,
    /// Up to where each server had applied its log when it was last looked at.
    applied: Vec<Option<Index>>,
    /// For how long a server may go on while it takes a snapshot.
    grace: Span,
    /// Since when each has gone on although one was due, by its own clock.
    due: Vec<Option<LocalTime>>,
}

impl<S: StateMachine> Snapshots<S> {
    /// A watcher of cores that all began as `machine`. If they take no snapshots, say so by `active`, and nothing is written down.
    pub fn new(machine: S, active: bool) -> Self {
        let right = VecDeque::from([(0, State { replay: Replay::new(machine), membership: None })]);
        Self {
            entries: Tail::default(),
            right,
            seen: Vec::new(),
            active,
            rule: None,
            applied: Vec::new(),
            grace: Span::ZERO,
            due: Vec::new(),
        }
    }

    /// The same for cores that take a snapshot after so many entries and keep so many before it. They must do so.
    pub fn taken_after(mut self, entries: Index, kept: Index) -> Self {
        self.rule = Some((entries, kept));
        self
    }

    /// The same for cores that go on for so long while they take a snapshot.
    pub(crate) fn taken_within(self, grace: Span) -> Self {
        Self { grace, ..self }
    }

    /// A server has applied more of its log: was there a snapshot when one was due, and did it cut the log?
    fn judge_length<P: Protocol>(&mut self, look: &Look<P, S>, findings: &mut Findings) {
        let applied = look.core.applied();
        let before = self.applied[look.node.index()].replace(applied).filter(|_| !look.restarted);
        let Some((after, kept)) = self.rule else { return };
        let covered = look.disk.snapshot().map_or(0, |snapshot| snapshot.last.index);
        let is_due = before.is_some_and(|before| before >= covered + after);
        let due = &mut self.due[look.node.index()];
        *due = due.filter(|_| is_due);
        let Some(before) = before.filter(|before| *before < applied) else { return };
        let now = look.world.steady_clock(look.node);
        if is_due && now >= *due.get_or_insert(now) + self.grace {
            let text = text!("{} had applied {before} entries, and its last snapshot covers {covered}", look.name());
            findings.broken(SHORT, text);
        }
        let start = look.disk.start().index;
        if start + kept < covered {
            let text = text!("{} has entries from {} on beside a snapshot up to {covered}", look.name(), start + 1);
            findings.broken(SHORT, text);
        }
    }

    /// Whether a snapshot is right, as far as can be told.
    fn judge(&mut self, snapshot: &Snapshot<S>) -> bool {
        let last = snapshot.last.index;
        let Some((from, state)) = self.right.iter().rev().find(|(index, _)| *index <= last) else { return true };
        let State { mut replay, mut membership } = state.clone();
        for index in from + 1..=last {
            let Some(entry) = self.entries.get(index) else { return true };
            match &entry.content {
                Content::Empty => {}
                Content::Command(proposal) => drop(replay.apply(index, proposal)),
                Content::Membership(changed) => membership = Some(Arc::clone(changed)),
            }
        }
        let right = replay.equals(&snapshot.replica) && membership == snapshot.membership;
        if self.right.back().is_some_and(|(latest, _)| *latest < last) {
            self.right.push_back((last, State { replay, membership }));
            if self.right.len() > KEPT {
                self.right.pop_front();
                self.entries.cut(self.right.front().map_or(0, |(oldest, _)| *oldest));
            }
        }
        right
    }
}

impl<P: Protocol, S: StateMachine> Watcher<P, S> for Snapshots<S> {
    fn claims(&self) -> Vec<Property> {
        let right = Property {
            name: TRUE_TO_LOG,
            claim: "A snapshot equals the state after applying the log up to its last entry, including sessions and members",
            why: "It replaces these entries, which are removed from the log.",
            kind: Kind::Always,
        };
        let short = Property {
            name: SHORT,
            claim: "A server takes a snapshot when `snapshot_after` entries were applied since the last one, and keeps `snapshot_keep` entries before it",
            why: "A log that is never cut off fills every disk.",
            kind: Kind::Always,
        };
        [right].into_iter().chain(self.rule.map(|_| short)).collect()
    }

    /// Records the entries that a server is the first to apply, and checks its snapshot if that is new.
    fn look(&mut self, look: &Look<P, S>, findings: &mut Findings) {
        if !self.active {
            return;
        }
        if self.seen.len() <= look.node.index() {
            self.seen.resize(look.world.len(), None);
            self.applied.resize(look.world.len(), None);
            self.due.resize(look.world.len(), None);
        }
        while self.entries.end() < look.core.applied() {
            let Some(entry) = look.disk.entry(self.entries.end() + 1) else { break };
            self.entries.push(entry.clone());
        }
        self.judge_length(look, findings);
        let Some(snapshot) = look.disk.snapshot() else { return };
        let seen = &mut self.seen[look.node.index()];
        if seen.as_ref().is_some_and(|seen| Arc::ptr_eq(seen, snapshot)) {
            return;
        }
        *seen = Some(Arc::clone(snapshot));
        if !self.judge(snapshot) {
            let (name, last) = (look.name(), snapshot.last.index);
            let text = text!("{name} has a snapshot up to {last} that differs from what replaying the log gives");
            findings.broken(TRUE_TO_LOG, text);
        }
    }
}
