//! A trace through three services whose clocks disagree.

mod generated;
mod mistakes;
mod reference;
mod world;

pub use crate::bridge::Millis;

use crate::prelude::*;

exercise! {
    /// One trace in so many is kept.
    pub const ONE_IN: i64 = 4;

    /// A reading of a hybrid logical clock. Stamps are ordered by `time`, and then by `count`.
    #[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
    pub struct Stamp {
        /// The highest time on any clock that is known.
        pub time: Millis,
        /// Orders the stamps with the same time. It begins at 0.
        pub count: i64,
    }

    /// The missing part.
    pub trait Tracer: Sync {
        /// A request begins here. Returns the smallest stamp that is after this service's `last`, and whose time is at least `now`.
        fn begin(&self, last: &Stamp, now: Millis) -> Stamp;

        /// A call arrives with the stamp of its `caller`. The same, but the result must be after that stamp too.
        fn receive(&self, last: &Stamp, caller: &Stamp, now: Millis) -> Stamp;

        /// Is this span kept? A called service follows its caller. The first service has none, and keeps one in `ONE_IN` by
        /// `random`, a number from 0 to 999.
        fn keeps(&self, caller_keeps: Option<bool>, random: i64) -> bool;
    }
}

/// The lesson.
pub static LESSON: Lesson = Lesson::new("clocks", &Simulated::<world::Services>::PATTERN, &PART);

#[rustfmt::skip]
fn cases(part: &dyn Tracer, cases: &mut Cases<'_>) {
    let stamp = |(time, count)| Stamp { time, count };
    let pair = |stamp: Stamp| (stamp.time, stamp.count);
    cases.table("the time and the count", |(last, now)| pair(part.begin(&stamp(last), now)), [
        ("follows", "The last stamp is (100, 3), and the clock shows 107", ((100, 3), 107), (107, 0)),
        ("never-back", "The last stamp is (100, 3), and the clock shows 100", ((100, 3), 100), (100, 4)),
        ("never-back", "The last stamp is (100, 3), and the clock was set back to 60", ((100, 3), 60), (100, 4)),
    ]);
    cases.table("the time and the count", |(last, caller, now)| pair(part.receive(&stamp(last), &stamp(caller), now)), [
        ("caller", "The last stamp is (100, 0), the caller's is (400, 2), and the clock shows 107", ((100, 0), (400, 2), 107), (400, 3)),
        ("caller", "The last stamp is (100, 0), the caller's is (105, 2), and the clock shows 107", ((100, 0), (105, 2), 107), (107, 0)),
        ("own", "The last stamp is (400, 5), the caller's is (300, 2), and the clock shows 107", ((400, 5), (300, 2), 107), (400, 6)),
        ("counts", "The last stamp is (100, 9), the caller's is (400, 2), and the clock shows 107", ((100, 9), (400, 2), 107), (400, 3)),
        ("counts", "The last stamp is (400, 1), the caller's is (400, 6), and the clock shows 107", ((400, 1), (400, 6), 107), (400, 7)),
        ("counts", "The last stamp is (400, 6), the caller's is (400, 1), and the clock shows 400", ((400, 6), (400, 1), 400), (400, 7)),
    ]);
    cases.table("the number that are kept", |caller| (0..1000).filter(|random| part.keeps(caller, *random)).count(), [
        ("share", "1000 requests begin here, one with each random number", None, 250),
        ("whole", "1000 calls come from a caller that keeps its span", Some(true), 1000),
        ("whole", "1000 calls come from a caller that drops its span", Some(false), 0),
    ]);
}
