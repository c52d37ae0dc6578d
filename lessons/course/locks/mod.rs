//! A lock that expires, and a storage that refuses its former holders.

mod generated;
mod mistakes;
mod reference;
mod world;

pub use crate::bridge::Millis;

use crate::prelude::*;

exercise! {
    /// A lock is held for at most this long.
    pub const LEASE: Millis = 1000;

    /// What the lock service keeps. At first both fields are 0.
    #[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
    pub struct Lock {
        /// The token of the last grant.
        pub token: i64,
        /// From this time on the lock is free.
        pub expires: Millis,
    }

    /// What the storage keeps beside its data.
    #[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
    pub struct Fence {
        /// The highest token that it has seen. At first 0.
        pub highest: i64,
    }

    /// The missing part.
    pub trait Locks: Sync {
        /// At the lock service: grants the lock if it is free, and returns a token that is higher than all before. Otherwise none.
        fn acquire(&self, lock: &mut Lock, now: Millis) -> Option<i64>;

        /// At the lock service: the holder of this token has finished. Frees the lock, unless it was granted again meanwhile.
        fn release(&self, lock: &mut Lock, token: i64);

        /// At the storage: a read or a write comes with this token. Returns whether it is allowed: not after one with a higher token.
        fn allows(&self, fence: &mut Fence, token: i64) -> bool;
    }
}

/// The lesson.
pub static LESSON: Lesson = Lesson::new("locks", &Simulated::<world::Office>::PATTERN, &PART);

#[rustfmt::skip]
fn cases(part: &dyn Locks, cases: &mut Cases<'_>) {
    // The tokens for requests at these times. A negative entry -n releases the token of the n-th request.
    let tokens = |steps: &[Millis]| {
        let (mut lock, mut tokens) = (Lock::default(), Vec::<Option<i64>>::new());
        for step in steps {
            match *step {
                ..0 => tokens[(-step - 1) as usize].into_iter().for_each(|token| part.release(&mut lock, token)),
                now => tokens.push(part.acquire(&mut lock, now)),
            }
        }
        tokens
    };
    let granted = || {
        let mut lock = Lock::default();
        (part.acquire(&mut lock, 5000), lock.token)
    };
    let is_stored = |(returned, stored): &(Option<i64>, i64)| returned.is_none_or(|token| token == *stored);
    cases.accept("stored", "The first request comes at 5000", "the returned and the stored token", "equal", granted, is_stored);
    cases.table("whether the last request gets the lock", |steps| tokens(steps).pop().flatten().is_some(), [
        ("exclusive", "The first request comes at 5000", &[5000][..], true),
        ("exclusive", "Requests come at 5000 and at 5999", &[5000, 5999], false),
        ("exclusive", "Requests come at 5000, at 9000 and at 9001", &[5000, 9000, 9001], false),
        ("expires", "Requests come at 5000 and at 6000", &[5000, 6000], true),
        ("expires", "Requests come at 5000, at 5900 and at 6000", &[5000, 5900, 6000], true),
        ("release", "The lock is granted at 5000 and released. A request comes at 5100", &[5000, -1, 5100], true),
        ("refusal", "The lock is granted at 5000. A request is refused at 5050, the holder releases it, and a request comes at 5100",
            &[5000, 5050, -1, 5100], true),
        ("late-release", "The lock is granted at 5000 and again at 7000. The first holder releases it, and a request comes at 7100",
            &[5000, 7000, -1, 7100], false),
    ]);
    let grow = |tokens: &Vec<Option<i64>>| tokens[0] > Some(0) && tokens.is_sorted_by(|one, next| one < next);
    let given = "The lock is granted at 5000, released, and granted at 5000 again and at 7000";
    cases.accept("tokens", given, "the tokens", "above 0, and each higher than the last", || tokens(&[5000, -1, 5000, 7000]), grow);
    let allowed = |tokens: &[i64]| {
        let mut fence = Fence::default();
        tokens.iter().map(|token| part.allows(&mut fence, *token)).collect::<Vec<_>>()[tokens.len() - 1]
    };
    cases.table("whether the last is allowed", allowed, [
        ("fence", "Requests come with the tokens 33 and 35", &[33, 35][..], true),
        ("fence", "Requests come with the tokens 33, 34 and 33", &[33, 34, 33], false),
        ("same-token", "A read and a write come with the token 33", &[33, 33], true),
        ("fence-stays", "Requests come with the tokens 34, 33 and 33", &[34, 33, 33], false),
    ]);
}
