//! A canary: a new version gets a little of the traffic first, and its answers decide how it goes on.
//!
//! Two mistakes are easy to make. A canary that got no requests has no failures either, and must not be taken for healthy. And with few
//! requests chance decides: of versions with 0.5 % and 2 % of failures, a limit of 1 % for each check turns back
//!
//! | requests in a check | a good version (0.5 %) | a bad one (2 %) |
//! |--:|--:|--:|
//! | 50 | 22 % | 64 % |
//! | 100 | 9 % | 60 % |
//! | 500 | 4 % | 94 % |
//! | 1,000 | 1 % | 99 % |
//!
//! So a check waits until there are enough answers.
//!
//! ```
//! use faultlab_policy::Share;
//! use faultlab_policy::scaling::{Canary, Verdict};
//!
//! let percent = |percent: u32| Share::from_ppm(percent * 10_000);
//! let mut canary = Canary::new(percent(1), 1_000).with_checks(2);
//! assert_eq!(canary.check(0, 0), Verdict::Wait, "it was not asked anything");
//! assert_eq!(canary.check(600, 3), Verdict::Wait);
//! assert_eq!(canary.check(600, 2), Verdict::GoOn, "5 of 1,200 failed");
//! assert_eq!(canary.check(1_000, 40), Verdict::RollBack);
//! ```

use faultlab_core::engine::Share;

/// How a new version goes on.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Verdict {
    /// There are too few answers to tell.
    Wait,
    /// A check went well: give it more of the traffic.
    GoOn,
    /// All checks went well: it replaces the old version.
    Promote,
    /// Too many requests failed: all traffic goes back to the old version.
    RollBack,
}

/// Judges a new version by the share of its requests that fail.
///
/// [`Promote`](Verdict::Promote) and [`RollBack`](Verdict::RollBack) are final: all later checks say the same.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Canary {
    tolerated: Share,
    enough: u64,
    /// How many checks must still go well.
    left: u32,
    /// How many may still fail before the last one.
    spare: u32,
    answered: u64,
    failed: u64,
    end: Option<Verdict>,
}

impl Canary {
    /// Tolerates this share of failures. Each check needs `enough` answers, at least one. One check decides.
    pub fn new(tolerated: Share, enough: u64) -> Self {
        Self { tolerated, enough: enough.max(1), left: 1, spare: 0, answered: 0, failed: 0, end: None }
    }

    /// Lets so many checks go well before the version is promoted. Flagger makes ten in its example, each with 5 % more of the traffic.
    #[must_use]
    pub fn with_checks(self, checks: u32) -> Self {
        Self { left: checks.max(1), ..self }
    }

    /// Rolls back only when more checks than these have failed.
    #[must_use]
    pub fn forgiving(self, checks: u32) -> Self {
        Self { spare: checks, ..self }
    }

    /// Since the last check the new version has answered so many requests, and so many of them `failed`. Answers are added up until there
    /// are enough.
    pub fn check(&mut self, answered: u64, failed: u64) -> Verdict {
        if let Some(end) = self.end {
            return end;
        }
        self.answered = self.answered.saturating_add(answered);
        self.failed = self.failed.saturating_add(failed);
        if self.answered < self.enough {
            return Verdict::Wait;
        }
        let [answered, failed] = [&mut self.answered, &mut self.failed].map(|count| u128::from(std::mem::take(count)));
        let verdict = if failed * 1_000_000 > answered * u128::from(self.tolerated.as_ppm()) {
            let verdict = if self.spare == 0 { Verdict::RollBack } else { Verdict::Wait };
            self.spare = self.spare.saturating_sub(1);
            verdict
        } else {
            self.left -= 1;
            if self.left == 0 { Verdict::Promote } else { Verdict::GoOn }
        };
        self.end = Some(verdict).filter(|verdict| matches!(verdict, Verdict::Promote | Verdict::RollBack));
        verdict
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use faultlab_core::engine::random::{Domain, Stream};

    const ONE_PERCENT: Share = Share::from_ppm(10_000);

    #[test]
    fn a_canary_that_served_nothing_is_never_promoted() {
        let mut canary = Canary::new(ONE_PERCENT, 0);
        assert!((0..1_000).all(|_| canary.check(0, 0) == Verdict::Wait));
        assert_eq!(canary.check(1, 0), Verdict::Promote);
        assert_eq!(canary.check(1, 1), Verdict::Promote, "it is final");
    }

    #[test]
    fn it_forgives_what_it_is_told_to() {
        let mut canary = Canary::new(ONE_PERCENT, 10).with_checks(2).forgiving(1);
        let verdicts = [(10, 0), (10, 9), (10, 9), (10, 0)].map(|(answered, failed)| canary.check(answered, failed));
        assert_eq!(verdicts, [Verdict::GoOn, Verdict::Wait, Verdict::RollBack, Verdict::RollBack]);
    }

    /// With 100 requests, 9 % of the good versions and 60 % of the bad ones are turned back.
    #[test]
    fn few_requests_tell_little() {
        let mut rng = Stream::new(1, Domain::Plan, 0);
        for (failures, expected) in [(5_000, 180), (20_000, 1_194)] {
            let mut turned_back = 0;
            for _ in 0..2_000 {
                let failed = (0..100).filter(|_| rng.happens(Share::from_ppm(failures))).count() as u64;
                turned_back += u64::from(Canary::new(ONE_PERCENT, 100).check(100, failed) == Verdict::RollBack);
            }
            assert!(turned_back.abs_diff(expected) < 60, "{turned_back}, and {expected} are expected");
        }
    }
}
