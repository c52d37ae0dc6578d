//! A token bucket for each caller, at the gateway of the [shop](crate::worlds::shop).

mod cases;
mod generated;
mod mistakes;
mod reference;

pub use crate::bridge::Millis;

use crate::prelude::*;
use crate::worlds::shop::{Config, Policy, Request};
use cases::cases;

exercise! {
    /// A bucket holds at most this many tokens.
    pub const BURST: i64 = 10;

    /// It gains one token in this time: five a second.
    pub const INTERVAL: Millis = 200;

    /// The bucket of one caller. A new one is full.
    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub struct Bucket {
        /// How many tokens it has.
        pub tokens: i64,
        /// The time up to which tokens have been added.
        pub refilled: Millis,
    }

    /// The missing part. Times are whole milliseconds.
    pub trait Limiter: Sync {
        /// A request arrives. Adds the tokens that are due, then takes one if there is one. Returns whether the request is admitted.
        /// The clock may have been set back. Then no token is due until it has passed `refilled` again.
        fn admit(&self, bucket: &mut Bucket, now: Millis) -> bool;

        /// `admit` has just rejected a request. In how many milliseconds is the next token due?
        fn retry_after(&self, bucket: &Bucket, now: Millis) -> Millis;
    }
}

/// The lesson.
pub static LESSON: Lesson = Lesson::in_shop("rate-limiting", &PART, plug);

#[derive(Clone, Debug)]
struct Buckets {
    version: Version,
    by_caller: OrderedMap<u64, Bucket>,
}

fn plug(version: Version, _: &Config) -> Box<dyn Policy> {
    Box::new(Buckets { version, by_caller: OrderedMap::new() })
}

impl Policy for Buckets {
    fn admit(&mut self, request: &Request, now: Millis) -> Result<(), Millis> {
        let part = PART.get(self.version);
        let bucket = self.by_caller.entry(request.caller).or_insert(Bucket { tokens: BURST, refilled: now });
        if part.admit(bucket, now) { Ok(()) } else { Err(part.retry_after(bucket, now)) }
    }
}
