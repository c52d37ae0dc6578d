//! Pauses between retries at the gateway of the [shop](crate::worlds::shop), and shedding at its servers.

mod cases;
mod generated;
mod mistakes;
mod reference;

pub use crate::bridge::Millis;

use crate::prelude::*;
use crate::worlds::shop::{Config, Policy, Queue, Request, Retry, Status};
use cases::cases;

exercise! {
    /// A call is sent at most this many times, the first time included.
    pub const ATTEMPTS: i64 = 5;

    /// The longest pause after the first attempt. It doubles with each further one.
    pub const BASE: Millis = 100;

    /// No pause is longer than this.
    pub const CAP: Millis = 500;

    /// How long a server works on a request.
    pub const WORK: Millis = 50;

    /// A server sheds a request that has waited in its queue for longer than this.
    pub const LONGEST_WAIT: Millis = 150;

    /// The missing part.
    pub trait Retries: Sync {
        /// At the gateway: so many attempts of a call have failed, from one to a hundred. Returns the pause before the next. It is
        /// spread evenly from 0 to the longest pause by `random`, a number from 0 to about two billion.
        fn pause(&self, attempts: i64, random: i64) -> Millis;

        /// At the gateway: should the call be sent again after this pause? Only if it has attempts left, and if a server could
        /// still finish it by the deadline. That is `left` milliseconds from now, which may be negative.
        fn may_retry(&self, attempts: i64, pause: Millis, left: Millis) -> bool;

        /// At a server: a request is next in the queue. Should the server begin it? Only if it has not waited too long, and can be
        /// finished by the deadline. Otherwise the server sheds it, which takes no time.
        fn may_begin(&self, waited: Millis, left: Millis) -> bool;
    }
}

/// The lesson.
pub static LESSON: Lesson = Lesson::in_shop("backoff", &PART, plug);

#[derive(Clone, Debug)]
struct Backoff(Version);

fn plug(version: Version, _: &Config) -> Box<dyn Policy> {
    Box::new(Backoff(version))
}

impl Policy for Backoff {
    fn retry(&mut self, request: &Request, _: Status, now: Millis, random: u64) -> Option<Retry> {
        let (part, attempts) = (PART.get(self.0), i64::from(request.attempt));
        let pause = part.pause(attempts, random as i64);
        Some(if part.may_retry(attempts, pause, request.deadline - now) { Retry::After(pause) } else { Retry::Never })
    }

    fn begin(&mut self, request: &Request, queue: &Queue, now: Millis) -> bool {
        PART.get(self.0).may_begin(queue.waited, request.deadline - now)
    }
}
