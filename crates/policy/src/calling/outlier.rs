//! Outlier detection: leave out instances that fail more than the others.
//!
//! A breaker judges a server alone. This compares instances of one service, as Envoy and gRPC do, by two rules:
//!
//! - **failures in a row**: an instance is left out as soon as so many requests to it have failed;
//! - **success rate**: every few seconds, an instance is left out if its rate lies so many standard deviations below
//!   the mean of all. The threshold moves with the service: if a database is down and all fail alike, no instance is at
//!   fault.
//!
//! How few instances can show an outlier follows from the rule. With 1.9 deviations, one that fails always among N - 1
//! that never do is found from N = 5 on, and two are found from N = 10 on.
//!
//! An instance that is left out returns after a while, later each time. Only a share may be left out at once, and if
//! too few instances remain, all are asked: half of them may be down because all are overloaded, and the other half
//! could not bear the whole load.

use faultlab_core::engine::{LocalTime, Share, Span};

/// When [`Outliers`] leaves instances out. The defaults are those of Envoy and gRPC.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub struct Ejection {
    /// So many failures in a row; 0 switches this rule off.
    pub in_a_row: u32,
    /// How many thousandths of a standard deviation below the mean a success rate must lie; 0 switches this rule off.
    pub deviations: u32,
    /// How many requests an instance needs between two looks for its rate to count.
    pub requests: u32,
    /// How many such instances there must be.
    pub instances: u32,
    /// How often rates are looked at.
    pub every: Span,
    /// Whether an instance returns only at such a look, as in Envoy and gRPC. Otherwise it returns as soon as its time is over.
    pub returns_at_look: bool,
    /// Linkerd's rule for an instance that returns: its first failure leaves it out again, for twice as long, and its first success
    /// clears its record.
    pub probation: bool,
    /// How long an instance is left out the first time. The second time it is twice as long, and so on; each look at
    /// which an instance is well takes one back.
    pub first: Span,
    /// The longest time for which an instance is left out.
    pub most: Span,
    /// Which share of the instances may be left out at once.
    pub share: Share,
    /// Whether that share is rounded up to whole instances, as in gRPC. Otherwise it is rounded down.
    pub rounds_up: bool,
    /// Whether one may be left out although it is more than that share. gRPC says yes, and so did Envoy before 1.28:
    /// since then it leaves out none of fewer than ten instances, unless `always_eject_one_host` is set.
    pub always_one: bool,
    /// If less than this share of the instances is left, all are asked.
    pub panic: Share,
}

impl Default for Ejection {
    fn default() -> Self {
        Self {
            in_a_row: 5,
            deviations: 1_900,
            requests: 100,
            instances: 5,
            every: Span::from_secs(10),
            returns_at_look: true,
            probation: false,
            first: Span::from_secs(30),
            most: Span::from_secs(300),
            share: Share::from_ppm(100_000),
            rounds_up: false,
            always_one: true,
            panic: Share::from_ppm(500_000),
        }
    }
}

/// Leaves instances out that fail more than the others. Its list is what [`Balancer::pick`](super::Balancer::pick)
/// takes.
///
/// ```
/// use faultlab_policy::calling::{Ejection, Outliers};
/// use faultlab_policy::*;
///
/// let at = |secs: u64| LocalTime::from_nanos(secs * 1_000_000_000);
/// let mut outliers = Outliers::new(4, Ejection::default());
/// (0..5).for_each(|_| outliers.record(at(1), 2, false));
/// assert_eq!(outliers.usable(at(1)), [0, 1, 3]);
/// assert_eq!(outliers.usable(at(40)), [0, 1, 2, 3]); // it returns after 30 s, at the next look
/// ```
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Outliers {
    rules: Ejection,
    instances: Vec<Instance>,
    usable: Vec<u32>,
    /// How many there are, and how many of them are left out.
    present: u32,
    out: u32,
    /// When rates were last looked at.
    looked: LocalTime,
    /// When the next instance returns, if it need not wait for a look.
    next_return: Option<LocalTime>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
struct Instance {
    /// Whether it does not exist just now.
    absent: bool,
    failures_in_a_row: u32,
    /// Since the last look.
    requests: u32,
    successes: u32,
    /// Since when it is left out, if it is.
    out: Option<LocalTime>,
    /// How many times the first length it is left out for, or was last.
    times: u32,
}

impl Outliers {
    /// So many instances, numbered from zero, of which none is left out.
    pub fn new(instances: usize, rules: Ejection) -> Self {
        Self {
            rules,
            instances: vec![Instance::default(); instances],
            usable: (0..instances as u32).collect(),
            present: instances as u32,
            out: 0,
            looked: LocalTime::default(),
            next_return: None,
        }
    }

    /// Only these instances exist from now on. What is known of the others is forgotten, and one that comes back begins
    /// anew. Shares are those of the instances that exist.
    ///
    /// # Panics
    /// If one of them has a number that the list did not have from the beginning.
    pub fn exist(&mut self, instances: &[u32]) {
        let mut absent = vec![true; self.instances.len()];
        instances.iter().for_each(|place| absent[*place as usize] = false);
        for (instance, absent) in
            self.instances.iter_mut().zip(absent).filter(|(known, absent)| known.absent != *absent)
        {
            self.out -= u32::from(instance.out.is_some());
            *instance = Instance { absent, ..Instance::default() };
        }
        self.present = self.instances.iter().filter(|instance| !instance.absent).count() as u32;
        self.list();
    }

    /// A request to `instance` has ended, well or not.
    ///
    /// # Panics
    /// If the instance does not exist.
    pub fn record(&mut self, now: LocalTime, instance: usize, ok: bool) {
        self.look(now);
        let seen = &mut self.instances[instance];
        seen.requests = seen.requests.saturating_add(1);
        seen.successes = seen.successes.saturating_add(u32::from(ok));
        seen.failures_in_a_row = if ok { 0 } else { seen.failures_in_a_row.saturating_add(1) };
        let on_probation = self.rules.probation && seen.times > 0 && seen.out.is_none();
        if on_probation && ok {
            seen.times = 0;
        }
        let too_many = self.rules.in_a_row > 0 && seen.failures_in_a_row >= self.rules.in_a_row;
        if too_many || on_probation && !ok {
            self.eject(now, instance);
        }
    }

    /// The instances that may be asked now, in the order of their numbers.
    pub fn usable(&mut self, now: LocalTime) -> &[u32] {
        self.look(now);
        &self.usable
    }

    /// Whether an instance is left out. It may be asked all the same if too few are left.
    ///
    /// # Panics
    /// If the instance does not exist.
    pub fn is_out(&self, instance: usize) -> bool {
        self.instances[instance].out.is_some()
    }

    /// Looks at the rates and lets instances return, if it is time.
    fn look(&mut self, now: LocalTime) {
        if now < self.looked {
            // The clock was set back: what is left out stays so for its full time from now on, at most.
            self.looked = now;
            self.instances.iter_mut().for_each(|instance| instance.out = instance.out.map(|since| since.min(now)));
            self.list();
        }
        if self.next_return.is_some_and(|at| at <= now) {
            self.take_back(now);
        }
        if now.since(self.looked) < self.rules.every {
            return;
        }
        self.looked = now;
        for outlier in self.below_the_others() {
            self.eject(now, outlier);
        }
        for instance in &mut self.instances {
            instance.requests = 0;
            instance.successes = 0;
            if instance.out.is_none() && !self.rules.probation {
                instance.times = instance.times.saturating_sub(1);
            }
        }
        self.take_back(now);
    }

    /// Lets the instances return whose time is over.
    fn take_back(&mut self, now: LocalTime) {
        for instance in &mut self.instances {
            if instance.out.is_some_and(|since| now.since(since) >= self.rules.time_out(instance.times)) {
                instance.out = None;
                instance.failures_in_a_row = 0;
                self.out -= 1;
            }
        }
        self.list();
    }

    /// The instances whose success rate is too far below the mean.
    fn below_the_others(&self) -> Vec<usize> {
        let counts = |instance: &Instance| instance.out.is_none() && instance.requests >= self.rules.requests.max(1);
        // In billionths.
        let rate = |instance: &Instance| 1_000_000_000 * i128::from(instance.successes) / i128::from(instance.requests);
        let rates: Vec<(usize, i128)> = self
            .instances
            .iter()
            .enumerate()
            .filter(|(_, instance)| counts(instance))
            .map(|(place, instance)| (place, rate(instance)))
            .collect();
        if self.rules.deviations == 0 || rates.len() < self.rules.instances as usize {
            return Vec::new();
        }
        let count = rates.len() as i128;
        let sum: i128 = rates.iter().map(|(_, rate)| rate).sum();
        let squares: i128 = rates.iter().map(|(_, rate)| rate * rate).sum();
        // rate < mean - f·σ. Times the count, with both sides squared, no root and no fraction is left: (sum -
        // count·rate)² > f² · (count·squares - sum²).
        let spread = i128::from(self.rules.deviations).pow(2).saturating_mul(count * squares - sum * sum);
        let is_below = |rate: i128| {
            let distance = sum - count * rate;
            distance > 0 && (1_000 * distance).saturating_mul(1_000 * distance) > spread
        };
        rates.into_iter().filter(|(_, rate)| is_below(*rate)).map(|(place, _)| place).collect()
    }

    /// Leaves an instance out, unless too many are.
    fn eject(&mut self, now: LocalTime, instance: usize) {
        let millionths = u64::from(self.present) * u64::from(self.rules.share.as_ppm());
        let most = if self.rules.rounds_up { millionths.div_ceil(1_000_000) } else { millionths / 1_000_000 };
        let Instance { absent, out, .. } = self.instances[instance];
        if absent || out.is_some() || u64::from(self.out) >= most.max(self.rules.always_one.into()) {
            return;
        }
        self.out += 1;
        self.instances[instance].out = Some(now);
        self.instances[instance].times = self.instances[instance].times.saturating_add(1);
        self.list();
    }

    fn list(&mut self) {
        let left = u64::from(self.present - self.out);
        let panics = left * 1_000_000 < u64::from(self.present) * u64::from(self.rules.panic.as_ppm());
        let is_usable = |instance: &Instance| !instance.absent && (panics || instance.out.is_none());
        let usable = self.instances.iter().enumerate().filter(|(_, instance)| is_usable(instance));
        self.usable.clear();
        self.usable.extend(usable.map(|(place, _)| place as u32));
        if !self.rules.returns_at_look {
            let returns = |instance: &Instance| Some(instance.out? + self.rules.time_out(instance.times));
            self.next_return = self.instances.iter().filter_map(returns).min();
        }
    }
}

impl Ejection {
    fn time_out(&self, times: u32) -> Span {
        let factor = if self.probation { 2_u64.saturating_pow(times.saturating_sub(1)) } else { times.into() };
        self.first.times(factor).min(self.most.max(self.first))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(secs: u64) -> LocalTime {
        LocalTime::from_nanos(secs * 1_000_000_000)
    }

    /// How many of `instances` are left out by their rates, if the first `bad` always fail and the others never do.
    fn found(instances: usize, bad: usize) -> usize {
        let rules = Ejection { in_a_row: 0, instances: 2, share: Share::ALWAYS, ..Ejection::default() };
        let mut outliers = Outliers::new(instances, rules);
        for _ in 0..100 {
            (0..instances).for_each(|instance| outliers.record(at(1), instance, instance >= bad));
        }
        outliers.usable(at(10));
        assert!((bad..instances).all(|instance| !outliers.is_out(instance)));
        (0..bad).filter(|instance| outliers.is_out(*instance)).count()
    }

    #[test]
    fn outliers_are_found_among_as_many_as_theory_says() {
        // b bad ones are found among more than b·(1 + 1.9²) = 4.61·b.
        for (bad, least) in [(1, 5), (2, 10), (3, 14), (10, 47)] {
            assert_eq!((found(least - 1, bad), found(least, bad)), (0, bad), "{bad} bad ones");
        }
        assert_eq!(found(20, 20), 0, "all fail alike");
    }

    #[test]
    fn each_time_it_takes_longer_until_an_instance_returns() {
        let mut outliers = Outliers::new(3, Ejection::default());
        let mut now = 0;
        let mut absent = || {
            (0..5).for_each(|_| outliers.record(at(now), 1, false));
            let since = now;
            while outliers.usable(at(now)).len() < 3 {
                now += 1;
            }
            now - since
        };
        let times: Vec<u64> = (0..12).map(|_| absent()).collect();
        assert_eq!(times, [30, 60, 90, 120, 150, 180, 210, 240, 270, 300, 300, 300]);
    }

    #[test]
    fn only_a_share_is_left_out_and_never_too_many() {
        let fail_all = |rules: Ejection, instances: usize| {
            let mut outliers = Outliers::new(instances, rules);
            (0..instances).for_each(|instance| (0..5).for_each(|_| outliers.record(at(1), instance, false)));
            outliers.usable(at(1)).len()
        };
        assert_eq!(fail_all(Ejection::default(), 5), 4, "one always may");
        assert_eq!(fail_all(Ejection::default(), 39), 36, "a tenth");
        let rounded_up = Ejection { rounds_up: true, ..Ejection::default() };
        assert_eq!((fail_all(rounded_up, 39), fail_all(rounded_up, 40)), (35, 36));
        let half = Ejection { share: Share::from_ppm(500_000), ..Ejection::default() };
        assert_eq!(fail_all(half, 10), 5);
        let more = Ejection { share: Share::from_ppm(600_000), ..Ejection::default() };
        assert_eq!(fail_all(more, 10), 10, "with four of ten left, all are asked");
    }

    /// As Envoy counts: servers that have been stopped, or not yet started, are none.
    #[test]
    fn only_instances_that_exist_count() {
        let half = Ejection { share: Share::from_ppm(500_000), always_one: false, ..Ejection::default() };
        let usable = |present: &[u32], failing: &[usize]| {
            let mut outliers = Outliers::new(20, half);
            outliers.exist(present);
            failing.iter().for_each(|instance| (0..5).for_each(|_| outliers.record(at(1), *instance, false)));
            outliers.usable(at(1)).to_vec()
        };
        assert_eq!(usable(&[2, 4, 5, 9], &[2, 4, 5, 9]), [5, 9], "half of four");
        assert_eq!(usable(&[2], &[2]), [2], "half of one is none");
        assert_eq!(usable(&[2, 4], &[7, 8, 9]), [2, 4], "an answer of one that has stopped");

        let mut outliers = Outliers::new(3, Ejection::default());
        (0..5).for_each(|_| outliers.record(at(1), 1, false));
        outliers.exist(&[0, 2]);
        outliers.exist(&[0, 1, 2]);
        assert_eq!(outliers.usable(at(1)), [0, 1, 2], "it has been replaced");
    }

    #[test]
    fn a_clock_that_is_set_back_leaves_nothing_out_for_ever() {
        let mut outliers = Outliers::new(3, Ejection::default());
        (0..5).for_each(|_| outliers.record(at(1_000_000), 1, false));
        assert_eq!(outliers.usable(at(5)), [0, 2]);
        assert_eq!(outliers.usable(at(35)), [0, 1, 2]);
        assert_eq!(outliers.usable(LocalTime::from_nanos(u64::MAX)), [0, 1, 2]);
    }
}
