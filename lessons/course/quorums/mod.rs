//! One value on three replicas, read and written by quorums.

mod generated;
mod mistakes;
mod reference;
mod world;

use crate::prelude::*;

exercise! {
    /// What a replica stores.
    #[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
    pub struct Record {
        /// A later write has a higher version. Two writes at the same time can have the same.
        pub version: i64,
        /// The number of the write that made it. No two writes have the same.
        pub write: i64,
    }

    /// The missing part.
    pub trait Quorums: Sync {
        /// How many of so many replicas must answer: the fewest such that any two sets of this size share a replica.
        fn quorum(&self, replicas: i64) -> i64;

        /// The newest of these records, of which there is at least one. The higher version is newer. Of equal versions, the higher
        /// number of the write is.
        fn newest(&self, records: &[Record]) -> Record;

        /// A read has got these records from a quorum. Must it write the newest back before it returns? Only if they differ.
        fn must_repair(&self, records: &[Record]) -> bool;
    }
}

/// The lesson.
pub static LESSON: Lesson = Lesson::new("quorums", &Simulated::<world::Store>::PATTERN, &PART);

#[rustfmt::skip]
fn cases(part: &dyn Quorums, cases: &mut Cases<'_>) {
    cases.table("the quorum", |replicas| part.quorum(replicas), [
        ("overlap", "There are 3 replicas", 3, 2),
        ("overlap", "There are 5 replicas", 5, 3),
        ("overlap", "There is 1 replica", 1, 1),
        ("even", "There are 4 replicas", 4, 3),
        ("even", "There are 10 replicas", 10, 6),
    ]);
    let records = |pairs: &[(i64, i64)]| pairs.iter().map(|&(version, write)| Record { version, write }).collect::<Vec<_>>();
    cases.table("the write of the newest", |pairs| part.newest(&records(pairs)).write, [
        ("version", "There is only version 0 of write 0", &[(0, 0)][..], 0),
        ("version", "The records are version 4 of write 70, and version 5 of write 31", &[(4, 70), (5, 31)], 31),
        ("version", "The records are version 5 of write 31, and twice version 4 of write 70", &[(5, 31), (4, 70), (4, 70)], 31),
        ("tie", "The records are version 5 of write 31, and version 5 of write 70", &[(5, 31), (5, 70)], 70),
        ("tie", "The records are version 5 of write 70, and version 5 of write 31", &[(5, 70), (5, 31)], 70),
    ]);
    cases.table("the result of `must_repair`", |pairs| part.must_repair(&records(pairs)), [
        ("repair", "The records are version 4 of write 70, and version 5 of write 31", &[(4, 70), (5, 31)][..], true),
        ("repair", "The records are twice version 5 of write 31, and version 4 of write 70", &[(5, 31), (5, 31), (4, 70)], true),
        ("repair", "Of three records, only the second has another version", &[(5, 31), (4, 70), (5, 31)], true),
        ("repair", "Of three records, only the first has a higher version", &[(5, 31), (4, 70), (4, 70)], true),
        ("repair-a-tie", "The records are version 5 of write 31, and version 5 of write 70", &[(5, 31), (5, 70)], true),
        ("no-repair", "Both records are version 5 of write 31", &[(5, 31), (5, 31)], false),
    ]);
}
