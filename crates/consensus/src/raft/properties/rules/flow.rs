//! Flow control between a leader and one follower, judged by their messages.
//!
//! The leader sends each entry once, in order, and as soon as the window has room. It repeats entries only after a sign of loss, and
//! must repeat them then. Until the two logs have met, the window holds one append.

use super::step::Step;
use super::{Ruling, demand};
use crate::raft::Store;
use crate::raft::disk::Index;
use crate::raft::message::{Appending, Message};
use faultlab_core::actor::Protocol;
use faultlab_core::engine::LocalTime;

/// So many refusals without progress are a sign that the oldest append is lost.
const REFUSALS: u32 = 8;

#[derive(Clone, Default)]
pub(super) struct Flow {
    /// The highest index that the follower has confirmed.
    pub(super) matched: Index,
    /// The next entries must follow this index.
    end: Index,
    /// Whether the two logs have met.
    met: bool,
    /// The appends in flight: the index before each, its last index, and its size.
    flights: Vec<(Index, Index, u64)>,
    /// The last index of the snapshot in flight, and when it was sent.
    snapshot: Option<(Index, LocalTime)>,
    /// Whether the oldest append, or the snapshot, counts as lost.
    lost: bool,
    /// The refusals, and the heartbeats with appends in flight, since the follower last got further.
    refusals: u32,
    beats: u32,
    /// Whether it has accepted anything since the last heartbeat.
    accepted: bool,
}

impl Flow {
    /// The leader guesses that the follower's log ends at `end`.
    pub(super) fn new(end: Index) -> Self {
        Self { end, ..Self::default() }
    }

    /// Nothing counts as in flight any more.
    fn restart(&mut self, end: Index, met: bool) {
        *self = Self { matched: self.matched, accepted: self.accepted, met, ..Self::new(end) };
    }

    pub(super) fn answered(&mut self, step: &Step, outcome: Appending) {
        match outcome {
            Appending::Matched { index } => {
                let index = index.min(step.before.last.index);
                self.accepted = true;
                if index > self.matched {
                    (self.matched, self.refusals, self.beats) = (index, 0, 0);
                }
                if self.met {
                    self.flights.retain(|(_, last, _)| *last > index);
                    self.end = self.end.max(index);
                } else if index >= self.snapshot.map_or(self.end, |(last, _)| last) {
                    self.restart(index, true);
                }
            }
            Appending::Conflict { prev, .. } if self.met => {
                self.refusals += 1;
                let overtaken = self.flights.first().is_some_and(|(oldest, ..)| prev > *oldest);
                self.lost = overtaken && self.refusals.is_multiple_of(REFUSALS);
            }
            // One refusal skips a whole term (the end of section 5.3 of the paper).
            Appending::Conflict { prev, term, first } if self.snapshot.is_none() && prev == self.end && prev > 0 => {
                let shared = term.and_then(|term| step.disk.entries().iter().rposition(|entry| entry.term == term));
                let end = shared.map_or(first.saturating_sub(1), |place| step.disk.start().index + 1 + place as Index);
                self.restart(end.min(prev - 1), false);
            }
            _ => {}
        }
    }

    /// A heartbeat is due, and with it the timeouts of what is in flight.
    pub(super) fn heartbeat(&mut self, step: &Step) {
        self.beats = if self.flights.is_empty() { 0 } else { self.beats + 1 };
        if let Some((_, sent)) = self.snapshot {
            self.lost = step.now.since(sent) >= step.config.election_timeout.max;
        } else if !self.met {
            self.flights.clear();
        } else if self.beats > 1 || self.refusals > 0 && !self.accepted {
            self.restart(self.matched, false);
        }
        self.accepted = false;
    }

    pub(super) fn sent(&mut self, step: &Step, message: &Message<Store>) -> Ruling {
        let lost = self.flights.first().copied().filter(|_| self.lost);
        match message {
            Message::InstallSnapshot { snapshot, .. } => {
                let end = lost.map_or(self.end, |(prev, ..)| prev);
                let needed = end < step.disk.start().index && (self.lost || self.has_room(step));
                self.restart(end, false);
                self.snapshot = Some((snapshot.last.index, step.now));
                demand(
                    needed,
                    "a leader sends a snapshot only for entries that it has cut off, and once per election timeout",
                )
            }
            Message::Append { prev, entries, .. } if entries.is_empty() => {
                let known = if self.met { self.matched } else { self.end.max(self.matched) };
                demand(prev.index <= known, "a heartbeat does not depend on entries in flight")
            }
            Message::Append { prev, entries, .. } => {
                let flight = (prev.index, prev.index + entries.len() as Index, message.size().into());
                if std::mem::take(&mut self.lost) {
                    return demand(lost == Some(flight), "a leader repeats the append that was lost");
                }
                let fits = self.has_room(step) && entries.len() <= step.config.max_batch as usize;
                demand(fits, "a leader keeps to `max_batch` and to the window of each follower")?;
                demand(
                    prev.index == self.end,
                    "a leader sends the first entries that are neither confirmed nor in flight",
                )?;
                self.flights.push(flight);
                if self.met {
                    self.end = flight.1;
                }
                Ok(())
            }
            _ => Ok(()),
        }
    }

    fn has_room(&self, Step { config, .. }: &Step) -> bool {
        let most = if self.met { config.max_inflight as usize } else { usize::from(self.snapshot.is_none()) };
        self.flights.len() < most
            && self.flights.iter().map(|(.., bytes)| bytes).sum::<u64>() < config.max_inflight_bytes
    }

    /// Whether the leader must repeat something now.
    pub(super) fn owes_again(&self) -> bool {
        self.lost
    }

    /// Whether the leader must send something now.
    pub(super) fn owes(&self, step: &Step) -> bool {
        self.lost || self.end < step.after.last.index && self.has_room(step)
    }
}
