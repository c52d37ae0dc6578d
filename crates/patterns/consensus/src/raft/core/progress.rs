//! How far each follower has come, and what may be sent to it next: flow control, after etcd's `Progress`.
//!
//! A leader does not wait for one append to be confirmed before it sends the next. It needs to know first where the
//! follower's log ends, and so there are three ways of sending:
//!
//! - *Probing*: it is unknown where the logs meet. One append at a time; each refusal says where to try next.
//! - *Replicating*: the logs have met. The leader sends entries as they come, as many messages as the window allows.
//! - *Sending a snapshot*: the follower needs entries that the leader no longer has. It gets nothing else until it has the
//!   snapshot.
//!
//! Appends in flight may overtake one another. The follower refuses those that arrive too early, and keeps them in its
//! [`reorder_buffer`](super::reorder_buffer). So one refusal means little while replicating. [`OVERTAKEN`] refusals without
//! progress mean that the oldest append is lost, and it alone is sent again. If nothing is confirmed from one heartbeat to
//! the next but one, the leader considers everything in flight lost, and probes again.

use super::log::Index;
use faultlab_core::engine::LocalTime;
use std::collections::VecDeque;

/// So many refusals mean that the append which they wait for is lost rather than late. TCP says three; networks here shuffle
/// more.
pub(super) const OVERTAKEN: u32 = 8;

/// How far a follower has come, as its leader sees it.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Progress {
    /// The first entry to send next. While probing it is a guess; while replicating, what is before it has been sent.
    pub(super) next: Index,
    /// Up to here the follower's log is known to agree, durably.
    pub(super) matched: Index,
    /// The latest round that the follower has confirmed.
    pub(super) round: u64,
    /// Whether it has answered since the last look.
    pub(super) heard: bool,
    /// When it last answered.
    pub(super) contact: LocalTime,
    sending: Sending,
    /// Refusals since it last came forward.
    refused: u32,
    /// Whether it has confirmed anything since the last heartbeat.
    confirmed: bool,
    /// Whether the last heartbeat already found it no further than the one before.
    stuck: bool,
}

/// How a follower is sent what it lacks.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Sending {
    /// Looking for the place where the logs meet.
    Probe {
        /// Whether a batch is under way.
        waiting: bool,
    },
    /// As fast as the window allows.
    Replicate(Window),
    Snapshot {
        /// Where it ends.
        index: Index,
        sent: LocalTime,
    },
}

/// The appends under way to a follower, in order.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
struct Window {
    flights: VecDeque<Flight>,
    bytes: u64,
}

/// An append under way.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Flight {
    pub(super) first: Index,
    pub(super) last: Index,
    bytes: u32,
}

/// How much may be under way to a follower.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Limits {
    pub(super) appends: u32,
    pub(super) bytes: u64,
}

/// What to do about a refusal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Refused {
    /// Nothing: it is old, or came before its time.
    Wait,
    /// Try again from [`Progress::next`].
    Retry,
    Resend(Flight),
}

impl Progress {
    /// A follower of which nothing is known; `next` is a guess, and it counts as heard `since` then.
    pub(super) fn new(next: Index, since: LocalTime) -> Self {
        Self {
            next,
            matched: 0,
            round: 0,
            heard: false,
            contact: since,
            sending: Sending::Probe { waiting: false },
            refused: 0,
            confirmed: false,
            stuck: false,
        }
    }

    /// Whether entries may be sent now.
    pub(super) fn has_room(&self, limits: Limits) -> bool {
        match &self.sending {
            Sending::Probe { waiting } => !waiting,
            Sending::Replicate(window) => window.flights.len() < limits.appends as usize && window.bytes < limits.bytes,
            Sending::Snapshot { .. } => false,
        }
    }

    /// The index before an append without entries: somewhere the follower should agree, or where it is being probed.
    pub(super) fn heartbeat_prev(&self) -> Index {
        match self.sending {
            Sending::Probe { .. } => self.next - 1,
            _ => self.matched.min(self.next - 1),
        }
    }

    /// Entries up to `last` are on their way, in `bytes`.
    pub(super) fn sent(&mut self, last: Index, bytes: u32) {
        match &mut self.sending {
            Sending::Probe { waiting } => *waiting = true,
            Sending::Replicate(window) => {
                window.flights.push_back(Flight { first: self.next, last, bytes });
                window.bytes += u64::from(bytes);
                self.next = last + 1;
            }
            Sending::Snapshot { .. } => {}
        }
    }

    /// A snapshot that ends at `index` is on its way.
    pub(super) fn snapshot_sent(&mut self, index: Index, sent: LocalTime) {
        self.sending = Sending::Snapshot { index, sent };
    }

    /// When the snapshot under way was sent, if one is.
    pub(super) fn awaits_snapshot(&self) -> Option<LocalTime> {
        match self.sending {
            Sending::Snapshot { sent, .. } => Some(sent),
            _ => None,
        }
    }

    /// The follower's log agrees up to `index`. Returns whether that is news.
    pub(super) fn agrees(&mut self, index: Index) -> bool {
        let news = index > self.matched;
        self.matched = self.matched.max(index);
        self.confirmed = true;
        if news {
            self.refused = 0;
            self.stuck = false;
        }
        match &mut self.sending {
            Sending::Probe { .. } if index + 1 >= self.next => self.replicate_from(index + 1),
            Sending::Snapshot { index: end, .. } if index >= *end => self.replicate_from(index + 1),
            Sending::Replicate(window) => {
                while window.flights.front().is_some_and(|flight| flight.last <= index) {
                    let done = window.flights.pop_front();
                    window.bytes -= done.map_or(0, |flight| u64::from(flight.bytes));
                }
                self.next = self.next.max(index + 1);
            }
            _ => {}
        }
        news
    }

    /// The follower does not agree at `prev`; by what it said, the logs may meet before `meeting`.
    pub(super) fn refuses(&mut self, prev: Index, meeting: Index) -> Refused {
        match &mut self.sending {
            // It answers an earlier probe.
            Sending::Probe { .. } if prev + 1 != self.next || prev == 0 => Refused::Wait,
            Sending::Probe { waiting } => {
                *waiting = false;
                self.next = meeting.clamp(1, prev);
                Refused::Retry
            }
            Sending::Replicate(window) => {
                self.refused += 1;
                // Only the refusal of a later append shows that the oldest one has not arrived.
                let oldest = window.flights.front().filter(|oldest| prev > oldest.first - 1);
                match oldest {
                    Some(oldest) if self.refused.is_multiple_of(OVERTAKEN) => Refused::Resend(*oldest),
                    _ => Refused::Wait,
                }
            }
            Sending::Snapshot { .. } => Refused::Wait,
        }
    }

    /// A heartbeat is due. A follower is probed again if it has made no progress since the last heartbeat but one although
    /// something is under way, or if it only refuses. One lost batch must not stop probing either.
    pub(super) fn heartbeat(&mut self) {
        let confirmed = std::mem::take(&mut self.confirmed);
        match &mut self.sending {
            Sending::Probe { waiting } => *waiting = false,
            Sending::Replicate(window) => {
                let waits = !window.flights.is_empty();
                if (waits && self.stuck) || (self.refused > 0 && !confirmed) {
                    self.probe_from(self.matched + 1);
                } else {
                    self.stuck = waits;
                }
            }
            Sending::Snapshot { .. } => {}
        }
    }

    fn replicate_from(&mut self, next: Index) {
        self.next = next;
        self.refused = 0;
        self.stuck = false;
        self.sending = Sending::Replicate(Window::default());
    }

    fn probe_from(&mut self, next: Index) {
        self.next = next;
        self.refused = 0;
        self.stuck = false;
        self.sending = Sending::Probe { waiting: false };
    }
}
