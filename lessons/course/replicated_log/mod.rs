//! A log with a leader, replicas in sync and a high watermark, as in Kafka.

mod generated;
mod mistakes;
mod reference;
mod world;

pub use crate::bridge::Millis;

use crate::prelude::*;

exercise! {
    /// A follower may lag for at most this long.
    pub const LAG: Millis = 1000;

    /// A record is acknowledged only while at least this many replicas are in sync, the leader included.
    pub const MIN_IN_SYNC: i64 = 2;

    /// What the leader knows of a follower.
    #[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
    pub struct Follower {
        /// How many records it has.
        pub end: i64,
        /// When it last had all that it had been sent.
        pub caught_up: Millis,
    }

    /// The missing part.
    pub trait Replication: Sync {
        /// At the leader: is this follower in sync? It must have caught up within `LAG`, and have all records up to the watermark.
        fn is_in_sync(&self, follower: &Follower, watermark: i64, now: Millis) -> bool;

        /// At the leader: the new high watermark, which is how many records are acknowledged. `ends` has the end of each replica in
        /// sync, the leader's first. None is below the old watermark, which stays if fewer than `MIN_IN_SYNC` are in sync.
        fn advance(&self, watermark: i64, ends: &[i64]) -> i64;

        /// At the controller: the leader has failed. `in_sync` says for each follower whether it was in sync. Returns the position
        /// of one that may lead, or none.
        fn elect(&self, in_sync: &[bool]) -> Option<usize>;
    }
}

/// The lesson.
pub static LESSON: Lesson = Lesson::new("replicated-log", &Simulated::<world::Brokers>::PATTERN, &PART);

#[rustfmt::skip]
fn cases(part: &dyn Replication, cases: &mut Cases<'_>) {
    let is_in_sync = |(end, ago): (i64, Millis)| part.is_in_sync(&Follower { end, caught_up: 9000 - ago }, 40, 9000);
    cases.table("the result of `is_in_sync`", is_in_sync, [
        ("lag", "The watermark is 40. A follower has 40 records, and caught up 1000 ms ago", (40, 1000), true),
        ("lag", "The watermark is 40. A follower has 42 records, and caught up 1001 ms ago", (42, 1001), false),
        ("behind", "The watermark is 40. A follower has 39 records, and caught up 20 ms ago", (39, 20), false),
        ("behind", "The watermark is 40. A follower has 40 records, and caught up 20 ms ago", (40, 20), true),
        ("behind", "The watermark is 40. A follower has 42 records, and caught up 20 ms ago", (42, 20), true),
    ]);
    cases.table("the new watermark", |ends| part.advance(40, ends), [
        ("all-have-it", "The watermark is 40, and the replicas in sync have 50, 44 and 47 records", &[50, 44, 47][..], 44),
        ("all-have-it", "The watermark is 40, and the replicas in sync have 50, 50 and 41 records", &[50, 50, 41], 41),
        ("enough", "The watermark is 40, and the replicas in sync have 50 and 47 records", &[50, 47], 47),
        ("enough", "The watermark is 40, and only the leader is in sync, with 50 records", &[50], 40),
    ]);
    cases.table("the new leader", |in_sync| part.elect(in_sync), [
        ("clean", "Of two followers, only the one at position 1 was in sync", &[false, true][..], Some(1)),
        ("clean", "Of two followers, only the one at position 0 was in sync", &[true, false], Some(0)),
        ("no-one", "Neither follower was in sync", &[false, false], None),
    ]);
    cases.accept("clean", "Both followers were in sync", "the new leader", "0 or 1", || part.elect(&[true, true]), |new| matches!(new, Some(0 | 1)));
}
