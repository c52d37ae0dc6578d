//! Kubernetes' HorizontalPodAutoscaler: as many instances as make each of them as busy as it should be.
//!
//! If 50 instances are busy for 90 % of their time and 75 % is the target, then 60 are needed. Around this rule of three there are
//! guards: a small difference changes nothing, the number grows in steps, and it falls only after five minutes in which fewer would have
//! been enough.
//!
//! ```
//! use faultlab_policy::{LocalTime, Share, Span};
//! use faultlab_policy::scaling::Hpa;
//!
//! let at = |secs| LocalTime::default() + Span::from_secs(secs);
//! let percent = |percent: u32| Share::from_ppm(percent * 10_000);
//! let mut hpa = Hpa::new(1, 100, percent(75));
//! assert_eq!(hpa.desired(at(0), 50, percent(90)), 60);
//! assert_eq!(hpa.desired(at(15), 60, percent(10)), 60, "not down before five minutes have passed");
//! assert_eq!(hpa.desired(at(300), 60, percent(10)), 8);
//! ```

use super::{Change, Fleet, Rules};
use faultlab_core::engine::{LocalTime, Share, Span};

/// The autoscaler, to be asked every 15 s.
///
/// By default it has the settings that Kubernetes documents: a tolerance of 10 %; up at once, by at most 4 instances or 100 % in 15 s;
/// down after 300 s, to any number. (An HPA whose manifest has no `behavior` at all goes from one instance to 4 first, and not to 5.)
///
/// It takes for granted that the number it answers is what there will be. Instances that it has asked for and that are not yet ready
/// count as starting.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Hpa {
    least: u32,
    most: u32,
    target: Share,
    tolerance: Share,
    up: Rules,
    down: Rules,
    /// Its last answer.
    wanted: u32,
    /// What would have been right, as long as a rule looks at it.
    right: Vec<(LocalTime, u32)>,
    /// By how many instances it has changed the number, likewise.
    changes: Vec<(LocalTime, i64)>,
}

impl Hpa {
    /// Between `least` and `most` instances, each of which should be busy for a share of `target`.
    pub fn new(least: u32, most: u32, target: Share) -> Self {
        let period = Span::from_secs(15);
        let up = Rules::new(Span::ZERO).allowing(Change::Instances(4), period).allowing(Change::Percent(100), period);
        let down = Rules::new(Span::from_secs(300)).allowing(Change::Percent(100), period);
        let tolerance = Share::from_ppm(100_000);
        let most = most.max(least);
        Self { least, most, target, tolerance, up, down, wanted: 0, right: Vec::new(), changes: Vec::new() }
    }

    /// For how long fewer instances must have been enough before some are stopped.
    #[must_use]
    pub fn with_window(mut self, window: Span) -> Self {
        self.down.window = window;
        self
    }

    /// How far instances may be from the target, as a share of it, without any change.
    #[must_use]
    pub fn with_tolerance(self, tolerance: Share) -> Self {
        Self { tolerance, ..self }
    }

    /// Other rules for adding instances.
    #[must_use]
    pub fn with_rules_up(self, up: Rules) -> Self {
        Self { up, ..self }
    }

    /// Other rules for removing instances.
    #[must_use]
    pub fn with_rules_down(self, down: Rules) -> Self {
        Self { down, ..self }
    }

    /// Takes over so many instances. As in Kubernetes, that number counts as needed just now, so it stays for one window.
    pub fn take_over(&mut self, now: LocalTime, count: u32) {
        self.right.push((now, count));
    }

    /// How many instances there should be, if so many are `ready` and they are this `busy` on average.
    pub fn desired(&mut self, now: LocalTime, ready: u32, busy: Share) -> u32 {
        self.desired_for(now, Fleet::new(ready, busy).with_starting(self.wanted.saturating_sub(ready)))
    }

    /// The same if it is known how many of the others are starting.
    pub fn desired_for(&mut self, now: LocalTime, fleet: Fleet) -> u32 {
        self.wanted = self.decide(now, fleet.count(), fleet.needed(self.target, self.tolerance));
        self.wanted
    }

    /// How many instances there should be in place of the `current` ones, so that each has `each` of a `total`, such as the messages in
    /// a queue. This is the rule for an external metric with an `AverageValue` as its target.
    pub fn desired_for_total(&mut self, now: LocalTime, current: u32, total: u64, each: u32) -> u32 {
        let each = u64::from(each.max(1));
        let target = u64::from(current) * each;
        let tolerated = u128::from(target) * u128::from(self.tolerance.as_ppm()) / 1_000_000;
        let right = match u128::from(total.abs_diff(target)) <= tolerated {
            true => current,
            false => u32::try_from(total.div_ceil(each)).unwrap_or(u32::MAX),
        };
        self.wanted = self.decide(now, current, right);
        self.wanted
    }

    /// The next number of instances, if `right` would be right just now.
    fn decide(&mut self, now: LocalTime, current: u32, right: u32) -> u32 {
        if !(self.least..=self.most).contains(&current) {
            return current.clamp(self.least, self.most);
        }
        let steady = self.steady(now, current, right);
        let desired = if steady > current {
            steady.min(self.up.highest(now, current, &self.changes)).min(self.most)
        } else if steady < current {
            steady.max(self.down.lowest(now, current, &self.changes)).max(self.least)
        } else {
            current
        };
        if desired != current {
            self.changes.push((now, i64::from(desired) - i64::from(current)));
        }
        desired
    }

    /// The number nearest to the current one that was right for as long as the rules want it.
    fn steady(&mut self, now: LocalTime, current: u32, right: u32) -> u32 {
        // What lies in the future after a clock was set back counts as of now, and what no rule looks at any more is forgotten.
        self.right.iter_mut().for_each(|(at, _)| *at = now.min(*at));
        self.changes.iter_mut().for_each(|(at, _)| *at = now.min(*at));
        let (window, memory) = (self.up.window.max(self.down.window), self.up.memory().max(self.down.memory()));
        self.right.retain(|(at, _)| now.since(*at) < window);
        self.changes.retain(|(at, _)| now.since(*at) < memory);

        let within =
            |window: Span| self.right.iter().filter(move |(at, _)| now.since(*at) < window).map(|(_, right)| *right);
        let lowest = within(self.up.window).fold(right, u32::min);
        let highest = within(self.down.window).fold(right, u32::max);
        self.right.push((now, right));
        current.max(lowest).min(highest)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(secs: u64) -> LocalTime {
        LocalTime::default() + Span::from_secs(secs)
    }

    fn percent(percent: u32) -> Share {
        Share::from_ppm(percent * 10_000)
    }

    /// The numbers that follow from being asked every 15 s, while instances are this busy.
    fn ask(hpa: &mut Hpa, from: u64, mut current: u32, busy: Share, times: u64) -> Vec<u32> {
        let mut answer = |time| {
            current = hpa.desired(at(from + 15 * time), current, busy);
            current
        };
        (0..times).map(&mut answer).collect()
    }

    /// From one instance to a hundred in six steps.
    #[test]
    fn it_grows_by_four_or_doubles() {
        let mut hpa = Hpa::new(1, 100, percent(10));
        assert_eq!(ask(&mut hpa, 0, 1, percent(100), 7), [5, 10, 20, 40, 80, 100, 100]);
    }

    /// Down 300 s after the load has gone, and not before.
    #[test]
    fn it_waits_for_five_minutes_before_it_shrinks() {
        let mut hpa = Hpa::new(1, 100, percent(50));
        assert_eq!(ask(&mut hpa, 0, 20, percent(50), 1), [20]);
        let answers = ask(&mut hpa, 15, 20, percent(5), 20);
        assert_eq!(answers[..19], [20; 19]);
        assert_eq!(answers[19], 2, "at 300 s");
    }

    #[test]
    fn the_instances_that_it_takes_over_stay_for_a_window() {
        let mut hpa = Hpa::new(1, 100, percent(50));
        hpa.take_over(at(0), 20);
        let answers = ask(&mut hpa, 15, 20, percent(5), 20);
        assert_eq!((answers[18], answers[19]), (20, 2));
    }

    #[test]
    fn a_load_that_comes_back_keeps_the_instances() {
        let mut hpa = Hpa::new(1, 100, percent(50));
        for round in 0..10 {
            assert_eq!(ask(&mut hpa, round * 240, 20, percent(50), 1), [20]);
            assert_eq!(ask(&mut hpa, round * 240 + 15, 20, percent(5), 15), [20; 15]);
        }
    }

    #[test]
    fn instances_that_take_long_to_start_are_not_asked_for_twice() {
        let mut hpa = Hpa::new(1, 100, percent(80));
        assert_eq!(hpa.desired(at(0), 4, percent(100)), 5);
        assert_eq!(hpa.desired(at(15), 4, percent(100)), 5, "80 % of five, when the fifth is ready");
        assert_eq!(hpa.desired(at(30), 5, percent(100)), 7);
    }

    #[test]
    fn rules_bound_each_minute() {
        let minute = Span::from_secs(60);
        let down = Rules::new(Span::ZERO).allowing(Change::Instances(2), minute).allowing(Change::Percent(50), minute);
        let mut hpa = Hpa::new(1, 100, percent(50)).with_rules_down(down);
        assert_eq!(ask(&mut hpa, 0, 20, percent(1), 9), [10, 10, 10, 10, 5, 5, 5, 5, 2]);
        let mut hpa = Hpa::new(1, 100, percent(50)).with_rules_up(Rules::new(Span::ZERO));
        assert_eq!(ask(&mut hpa, 0, 20, percent(100), 2), [20, 20], "nothing is allowed");
    }

    #[test]
    fn it_stays_within_its_bounds_whatever_the_clock_shows() {
        let mut hpa = Hpa::new(2, 9, percent(0));
        for (now, ready, busy) in [(u64::MAX, 0, 0), (0, 9, 100), (5, u32::MAX, 100), (u64::MAX, 5, 0), (1, 5, 50)] {
            let desired = hpa.desired(LocalTime::from_nanos(now), ready, percent(busy));
            assert!((2..=9).contains(&desired), "{desired}");
        }
    }
}
