//! A release in the [shop](crate::worlds::shop). The first half of its servers run the old version, and the others the new one.

mod cases;
mod generated;
mod mistakes;
mod reference;

use crate::prelude::*;
use crate::worlds::shop::{Config, Endpoint, Policy, Request, Status};
use cases::cases;

exercise! {
    /// Nothing is decided before each version has answered this many requests.
    pub const FEWEST: i64 = 50;

    /// The new version is promoted once it has answered this many.
    pub const ENOUGH: i64 = 300;

    /// It is rolled back if its error rate exceeds that of the old version by more than this many percentage points.
    pub const MARGIN: i64 = 10;

    /// What one version has answered since the release began.
    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub struct Counts {
        /// All its answers.
        pub requests: i64,
        /// The errors among them.
        pub errors: i64,
    }

    /// What becomes of a release.
    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub enum Decision {
        /// It goes on as it is.
        Wait,
        /// All customers get the new version.
        Promote,
        /// All customers get the old version.
        RollBack,
    }

    /// The missing part.
    pub trait Release: Sync {
        /// Does this customer get the new version? That must be so for `percent` of any hundred customers with consecutive numbers.
        /// A customer who gets it keeps it when `percent` grows.
        fn gets_canary(&self, customer: i64, percent: i64) -> bool;

        /// Compares the new version with the old one. It is asked once a second, until it decides.
        fn judge(&self, canary: &Counts, stable: &Counts) -> Decision;
    }
}

/// The lesson.
pub static LESSON: Lesson = Lesson::in_shop("canary", &PART, plug);

#[derive(Clone, Debug)]
struct Rollout {
    version: Version,
    /// The first server with the new version.
    first_new: usize,
    /// Of the old version, and of the new one.
    counts: [Counts; 2],
    decision: Decision,
    judged: Millis,
}

fn plug(version: Version, config: &Config) -> Box<dyn Policy> {
    let counts = [Counts { requests: 0, errors: 0 }; 2];
    Box::new(Rollout { version, first_new: config.servers as usize / 2, counts, decision: Decision::Wait, judged: 0 })
}

impl Policy for Rollout {
    fn pick(&mut self, request: &Request, servers: &[Endpoint], now: Millis, _: u64) -> Option<usize> {
        let part = PART.get(self.version);
        if self.decision == Decision::Wait && now - self.judged >= 1000 {
            self.decision = part.judge(&self.counts[1], &self.counts[0]);
            self.judged = now;
        }
        let percent = match self.decision {
            Decision::Wait => 20,
            Decision::Promote => 100,
            Decision::RollBack => 0,
        };
        let is_new = part.gets_canary(request.caller as i64, percent);
        let places = (0..servers.len()).filter(|place| (servers[*place].server >= self.first_new) == is_new);
        places.min_by_key(|place| servers[*place].in_flight)
    }

    fn on_result(&mut self, _: &Request, server: usize, status: Status, _: Millis, _: Millis) {
        let counts = &mut self.counts[usize::from(server >= self.first_new)];
        counts.requests += 1;
        counts.errors += i64::from(status != Status::Ok);
    }

    fn show(&self) -> Vec<Line> {
        let [stable, canary] = self.counts.map(|counts| format!("{} errors in {}", counts.errors, counts.requests));
        vec![Line::new("release", format!("{:?}: canary {canary}, stable {stable}", self.decision))]
    }
}
