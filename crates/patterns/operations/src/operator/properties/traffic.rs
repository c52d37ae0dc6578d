//! How much the control plane sends while nothing goes wrong, compared with the time and with the changes of the store.

use super::super::catalog::Event;
use super::super::message::Msg;
use super::super::object::Key;
use super::super::{FAILURES, RECONCILES, RETRIES};
use super::convergence::unfinished;
use super::liveness::{FRUGAL, Liveness, slowly};
use super::work::RULES;
use faultlab_check::Findings;
use faultlab_core::engine::{Span, Time};
use faultlab_core::sim::World;

/// The kinds of messages that are counted.
pub(super) const KINDS: [&[&str]; 4] = [&["events"], &["watch"], &["list"], &["write", "delete"]];

/// What has happened in a run up to a moment.
#[derive(Clone, Copy, Default)]
struct Counts {
    at: Time,
    /// Changes in the store: all, those of members, and those by users.
    changes: [u64; 3],
    sent: [u64; 4],
    /// Retries of users, failed writes, and looks at clusters.
    counters: [u64; 3],
}

/// The counts at the beginning of each time that is judged.
#[derive(Default)]
pub(super) struct Traffic {
    changes: [u64; 3],
    changed: Time,
    /// How many operations users have begun, and when one was last seen.
    asked: (u64, Time),
    /// The store does not change; an operator leads; all clusters are finished too.
    still: Option<Counts>,
    led: Option<Counts>,
    resting: Option<Counts>,
}

impl Traffic {
    pub(super) fn note(&mut self, event: &Event, now: Time) {
        let [all, of_members, by_users] = &mut self.changes;
        self.changed = now;
        *all += 1;
        *of_members += u64::from(matches!(event.object.key, Key::Member(..)));
        *by_users += u64::from(event.by.op > 0);
    }

    /// Something has gone wrong.
    pub(super) fn forget(&mut self) {
        self.still = None;
        self.led = None;
        self.resting = None;
    }
}

impl Counts {
    /// What has happened since the first look after `from`, which is kept in `first`.
    fn since(self, from: Time, first: &mut Option<Self>) -> Option<Self> {
        fn minus<const N: usize>(now: [u64; N], before: [u64; N]) -> [u64; N] {
            std::array::from_fn(|place| now[place] - before[place])
        }
        *first = first.iter().copied().chain([self]).find(|counts| counts.at > from);
        let Self { at, changes, sent, counters } = (*first)?;
        Some(Self {
            at,
            changes: minus(self.changes, changes),
            sent: minus(self.sent, sent),
            counters: minus(self.counters, counters),
        })
    }
}

impl Liveness {
    /// All watches work since `settled`, and the leader since `working`. So many API servers, operators and hosts are `down`.
    pub(super) fn count(
        &mut self,
        sent: [u64; 4],
        settled: Time,
        working: Option<Time>,
        down: [u64; 3],
        world: &World<Msg>,
        findings: &mut Findings,
    ) {
        let (config, traffic, now, stats) = (&self.config, &mut self.traffic, world.now(), world.stats());
        let counters = [RETRIES, FAILURES, RECONCILES].map(|counter| stats.note(counter.name));
        let (counts, delays) =
            (Counts { at: now, changes: traffic.changes, sent, counters }, world.slowest().times(12));
        // How long it takes until the leader has seen a change, and acted upon it.
        let seen = slowly(config.bookmarks.times(2) + config.work) + delays.times(2);
        let times = |since: Time, every: Span| (slowly(now.since(since)) + delays).as_nanos() / every.as_nanos() + 1;
        let mut limit = |what: &str, since: Time, count: u64, most: u64| {
            if count > most {
                findings.violated(
                    &FRUGAL,
                    format!("there were {count} {what} since {since}, and at most {most} were needed"),
                );
            }
        };
        if let Some(Counts { at, sent: [_, watches, ..], .. }) =
            counts.since(settled.max(traffic.changed) + seen, &mut traffic.still).filter(|_| delays < config.bookmarks)
        {
            limit("new watches", at, watches, 0);
        }
        // A change that is on its way when the count begins may make a write fail.
        let from = working.map_or(now, |working| working + delays);
        let from = if traffic.led.is_some_and(|led| led.at > from) { from } else { from.max(self.changed + seen) };
        let Some(Counts {
            at,
            changes: [changes, of_members, by_users],
            sent: [events, watches, ..],
            counters: [retries, failures, _],
        }) = counts.since(from, &mut traffic.led)
        else {
            return;
        };
        limit("turns to another API server", at, u64::from(self.copies.turned > at), 0);
        limit("retries of users", at, retries, down[0] * world.len() as u64);
        // Writes fail until the copy of the leader shows the change of a user.
        let lag = if watches == 0 { delays } else { seen };
        limit("failed writes", at, failures, by_users * (2 + lag.as_nanos() / config.work.as_nanos().max(1_000)));
        // A server does not know which of its watchers are down.
        let readers = u64::from(config.api_servers + config.operators) + down[1] * u64::from(config.api_servers - 1);
        let bookmarks = (readers + u64::from(config.hosts)) * times(at, config.bookmarks);
        limit("messages of watches", at, events, readers * (changes + 2) + of_members + bookmarks + watches);

        if stats.open() > 0 || stats.invoked > traffic.asked.0 {
            traffic.asked = (stats.invoked, now);
        }
        let from = at.max(traffic.asked.1 + delays).max(self.changed.max(self.work.rests_until) + seen);
        let resting = counts.since(from, &mut traffic.resting).filter(|_| unfinished(&self.store).is_none());
        let Some(Counts { at, sent: [.., lists, writes], counters: [.., looks], .. }) = resting else { return };
        // Each request passes an API server, and so is sent twice.
        let (renewals, standbys) = (2 * times(at, config.renew_every()), u64::from(config.operators) - down[1] - 1);
        limit("reads of the lease", at, lists, standbys * renewals);
        limit("writes", at, writes, renewals);
        if config.resync.is_zero() {
            limit("looks at finished clusters", at, looks, 0);
        } else if looks == 0 && self.store.objects.len() > 1 && now > at + slowly(config.resync) + delays {
            findings.violated(
                &RULES,
                format!("the leader has looked at no cluster since {at}, and `resync` is {}", config.resync),
            );
        }
    }
}
