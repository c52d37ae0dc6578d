//! Consistent hashing for a fleet of caches.

mod generated;
mod mistakes;
mod reference;
mod world;

use crate::prelude::*;

exercise! {
    /// One of a server's places on the ring.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
    pub struct Point {
        /// Where it is. No two points have the same position.
        pub position: i64,
        /// The number of the server.
        pub server: i64,
    }

    /// The missing part. A ring has at least one point, and is sorted by position.
    pub trait Ring: Sync {
        /// The server that owns a key with this hash: that of the first point at or after the hash. After the last point comes the first.
        fn owner(&self, ring: &[Point], hash: i64) -> i64;

        /// The servers for so many copies of the key, at least one: the owner, and then the next other servers on the ring, in that order.
        /// If there are too few servers, all of them.
        fn replicas(&self, ring: &[Point], hash: i64, copies: i64) -> Vec<i64>;
    }
}

/// The lesson.
pub static LESSON: Lesson = Lesson::new("sharding", &Simulated::<world::Caches>::PATTERN, &PART);

#[rustfmt::skip]
fn cases(part: &dyn Ring, cases: &mut Cases<'_>) {
    let ring = [(10, 2), (30, 0), (50, 0), (70, 1), (90, 0)].map(|(position, server)| Point { position, server });
    let given = |hash: i64| text!("Server 2 is at 10, server 0 at 30, 50 and 90, and server 1 at 70. The hash is {hash}");
    for (case, hash, right) in [("next", 60, 1), ("next", 5, 2), ("next", 14, 0), ("exactly", 70, 1), ("exactly", 10, 2), ("wraps", 95, 2)] {
        cases.equal(case, given(hash), "the owner", right, || part.owner(&ring, hash));
    }
    let rows = [
        ("copies", 60, 1, vec![1]),
        ("copies", 60, 2, vec![1, 0]),
        ("copies", 10, 2, vec![2, 0]),
        ("different", 14, 2, vec![0, 1]),
        ("around", 80, 2, vec![0, 2]),
        ("around", 95, 2, vec![2, 0]),
        ("different", 14, 3, vec![0, 1, 2]),
        ("too-few", 60, 4, vec![1, 0, 2]),
    ];
    for (case, hash, copies, right) in rows {
        cases.equal(case, given(hash), text!("the servers for {copies} copies"), right, || part.replicas(&ring, hash, copies));
    }
}
