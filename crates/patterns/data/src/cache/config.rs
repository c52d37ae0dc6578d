//! `[config]`, `[workload]` and the planted bugs.

use super::app::MAX_WAITS;
use faultlab_core::engine::{Share, Span};
use faultlab_scenario::{MAX_CLIENTS, Pace, SettingProblem};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

const HOUR: Span = Span::from_secs(3_600);

/// What the application does to the cache when it changes a row.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum OnWrite {
    /// It writes the database, and then puts the new value into the cache.
    Update,
    /// It deletes the entry, and then writes the database.
    DeleteThenWrite,
    /// It writes the database, and then deletes the entry.
    WriteThenDelete,
    /// It writes only the database, and leaves the entry to `capture` or to its TTL.
    Nothing,
}

faultlab_scenario::settings! {
    /// `[config]` of a cache scenario.
    #[derive(Hash)]
    #[non_exhaustive]
    pub struct Config in "config" {
        /// What the application does to the cache when it changes a row.
        on_write: OnWrite = OnWrite::WriteThenDelete, sweep [OnWrite::WriteThenDelete, OnWrite::DeleteThenWrite, OnWrite::Nothing];
        /// The application deletes the entry again, this long after a write. Default: it does not.
        #[serde(skip_serializing_if = "Option::is_none")]
        second_delete: Option<Span> = None;
        /// Whether the node `capture` follows the database's log, and deletes each changed key until the cache confirms it.
        capture: bool = true;
        /// Whether a miss hands out a lease, which a delete revokes. Only its holder may fill the entry, and other readers wait.
        leases: bool = true;
        /// How long an entry stays in the cache.
        ttl: Span = Span::from_secs(60), from Span::from_millis(1), to HOUR.times(24), sweep [300, 60_000, 60_000].map(Span::from_millis);
        /// Each TTL is made longer by a random time of at most this.
        jitter: Span = Span::ZERO, to HOUR.times(24);
        /// Whether the cache also remembers that a row does not exist.
        cache_absence: bool = false, sweep [false, true];
        /// How many rows exist at the start, with the keys 1, 2 and so on. A write to another key inserts its row.
        rows: u32 = 4, to 1_000;
        /// Whether the cache holds all rows at the start of the run.
        warm: bool = false, sweep [false, true];
        /// For how long an old value may stay in the cache while nothing goes wrong. `stale-values-leave` checks it, and adds eight times the slowest message or sync for the delete to arrive. It is measured on the slowest clock of the run.
        max_stale: Span = Span::from_millis(100), from Span::from_millis(10), to HOUR;
        /// How often `capture` polls the log, and how long a reader waits while another one has the lease.
        retry: Span = Span::from_millis(50), from Span::from_millis(1), to HOUR, sweep [20, 50].map(Span::from_millis);
        /// How long an operation may take, and how long a lease lasts.
        timeout: Span = Span::from_secs(1), from Span::from_millis(10), to HOUR;
        /// Readers that miss ask a replica of the database, which has each write this much later. With "0s" they ask the database itself.
        replica_lag: Span = Span::ZERO, to HOUR;
        /// A reader asks the database if the cache has not answered within this time. Default: it waits until its `timeout`, and fails.
        #[serde(skip_serializing_if = "Option::is_none")]
        fall_back_after: Option<Span> = None, sweep [None, None, Some(Span::from_millis(30))];
        /// A bug to plant: `faultlab explain cache` lists them.
        #[serde(skip_serializing_if = "Option::is_none")]
        bug: Option<Bug> = None;
    }
}

faultlab_scenario::settings! {
    /// `[workload]` of a cache scenario.
    pub struct Load in "workload" {
        /// How many instances the application has: app1, app2 and so on.
        clients: u32 = 3, from 1, to MAX_CLIENTS, sweep [2, 3, 6];
        /// How many keys they use, all equally often. Those above `rows` have no row at the start.
        keys: u32 = 4, from 1, to 1_000, sweep [2, 8, 30];
        /// The share of writes among the operations.
        writes: Share = Share::from_ppm(100_000), sweep [30_000, 100_000, 300_000].map(Share::from_ppm);
        /// When they send operations: { think = "20ms..80ms" } after each answer, or at a fixed { rate = "200/s" }.
        pace: Pace = Pace::closed(Span::from_millis(20)..=Span::from_millis(80));
    }
}

faultlab_scenario::planted_bugs! {
    "cache";
    AbsenceNotDeleted = "absence-not-deleted", caught by "stale-values-leave" in "absence_not_deleted":
        "A delete removes a value, but not the note that a row does not exist. The row stays invisible after it is inserted. Needs `cache_absence`.";
        "It happens when absences are cached under keys of their own, which the code that writes does not know.";
    OffsetBeforeDelete = "offset-before-delete", caught by "stale-values-leave" in "offset_before_delete":
        "Change capture saves its position in the log before the cache has confirmed the deletes. A delete that is lost is never repeated.";
        "A consumer that commits its offsets before it has processed the messages delivers at most once.";
}

impl Config {
    pub(super) fn has(&self, bug: Bug) -> bool {
        self.bug == Some(bug)
    }

    pub(super) fn timeout_problem(&self) -> Option<SettingProblem> {
        let waits = self.retry.times(MAX_WAITS);
        (self.leases && self.timeout <= waits).then(|| {
            let message = format!("`timeout` is {}, but a reader may wait {waits} for a lease", self.timeout);
            SettingProblem::config("timeout", message, "choose a longer `timeout`, or a shorter `retry`")
        })
    }
}
