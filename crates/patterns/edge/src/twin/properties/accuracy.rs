//! How old and how wrong the twin is. Only an observer can tell, since only it sees the plant.

use crate::twin::Config;
use crate::twin::kalman::Estimate;
use crate::twin::message::{Msg, SHADOW};
use crate::twin::shadow::Shadow;
use crate::twin::site::Plant;
use faultlab_check::{Findings, Monitor, Property, Remark};
use faultlab_core::engine::{Span, Time};
use faultlab_core::sim::World;
use faultlab_scenario::kit::Real;

const FOLLOWS: Property = Property::sometimes(
    "the-twin-follows-the-plant",
    "A reading reaches the twin",
    "A system that delivers nothing breaks no other promise.",
);

/// The twin beside the truth, at one step of the plant.
#[derive(Clone, Copy)]
pub(in crate::twin) struct Comparison {
    pub(in crate::twin) truth: f64,
    pub(in crate::twin) mean: f64,
    /// Two standard deviations.
    pub(in crate::twin) band: f64,
}

pub(in crate::twin) struct Accuracy {
    config: Config,
    /// The twin's latest estimates. They count as its answer while it is down.
    estimates: Vec<Option<Estimate>>,
    /// The plant's present step, and its temperatures.
    step: u64,
    truths: Vec<Real>,
    /// Sums over all devices and steps.
    comparisons: u64,
    squared_errors: f64,
    within_band: u64,
    /// The integral of age over time, and that time, in nanoseconds and summed over the devices.
    age_area: u128,
    age_time: u128,
    aged_until: Time,
    oldest: Span,
}

impl Accuracy {
    pub(in crate::twin) fn new(config: &Config) -> Self {
        Self {
            config: config.clone(),
            estimates: vec![None; config.devices as usize],
            step: 0,
            truths: Vec::new(),
            comparisons: 0,
            squared_errors: 0.0,
            within_band: 0,
            age_area: 0,
            age_time: 0,
            aged_until: Time::ZERO,
            oldest: Span::ZERO,
        }
    }

    /// Looks at the world after an event. If that has ended a step of the plant, returns how the first device's twin did in it.
    pub(in crate::twin) fn observe(&mut self, world: &World<Msg>) -> Option<Comparison> {
        if world.acted().contains(&SHADOW) {
            self.age(world.now());
            let estimates = world.actor::<Shadow>(SHADOW)?.estimates();
            for (known, estimate) in self.estimates.iter_mut().zip(estimates) {
                *known = estimate.or(*known);
            }
        }
        let node = self.config.plant();
        let plant = world.acted().contains(&node).then(|| world.actor::<Plant>(node))??;
        if plant.step() == self.step {
            return None;
        }
        // The step is judged at its end, when its reading has had time to arrive.
        let first = self.compare(0);
        for device in 0..self.truths.len() {
            let Some(Comparison { truth, mean, band }) = self.compare(device) else { continue };
            self.comparisons += 1;
            self.squared_errors += (truth - mean) * (truth - mean);
            self.within_band += u64::from((truth - mean).abs() <= band);
        }
        self.step = plant.step();
        self.truths = plant.temperatures().to_vec();
        first
    }

    fn compare(&self, device: usize) -> Option<Comparison> {
        let estimate = self.estimates[device]?;
        let steps = self.step - estimate.reading.step;
        let (mean, variance) = estimate.predict(steps, estimate.reading.setpoint, &self.config);
        Some(Comparison { truth: self.truths[device].get(), mean, band: 2.0 * libm::sqrt(variance) })
    }

    /// Adds the time until `now`, in which each age has grown in a straight line.
    pub(in crate::twin) fn age(&mut self, now: Time) {
        let passed = u128::from(now.since(self.aged_until).as_nanos());
        for estimate in self.estimates.iter().flatten() {
            let age = now.since(estimate.reading.taken);
            self.age_area += (u128::from(age.as_nanos()) - passed / 2) * passed;
            self.age_time += passed;
            self.oldest = self.oldest.max(age);
        }
        self.aged_until = now;
    }

    /// When the first device took the newest reading that the twin has.
    pub(in crate::twin) fn newest(&self) -> Option<Time> {
        self.estimates[0].map(|estimate| estimate.reading.taken)
    }

    /// The age of information, averaged over time.
    pub(in crate::twin) fn mean_age(&self) -> Span {
        Span::from_nanos((self.age_area / self.age_time.max(1)) as u64)
    }

    pub(in crate::twin) fn mean_squared_error(&self) -> f64 {
        self.squared_errors / self.comparisons.max(1) as f64
    }
}

impl Monitor<Msg> for Accuracy {
    fn claims(&self) -> Vec<Property> {
        vec![FOLLOWS]
    }

    fn step(&mut self, world: &World<Msg>, _: &mut Findings) {
        self.observe(world);
    }

    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        if self.estimates.iter().all(Option::is_none) {
            return;
        }
        findings.reached(&FOLLOWS);
        self.age(world.now());
        let millis = |age: Span| (age.as_nanos() + 500_000) / 1_000_000;
        let (mean, most) = (millis(self.mean_age()), millis(self.oldest));
        let error = libm::sqrt(self.mean_squared_error());
        let within = 100 * self.within_band / self.comparisons.max(1);
        let text = format!(
            "age {} on average and {} at most; RMS error {error:.3}; the truth is within its band {within}% of the time",
            Span::from_millis(mean),
            Span::from_millis(most),
        );
        let thousandths = libm::round(error * 1e3) as u64;
        let counts = [("mean_age_ms", mean), ("max_age_ms", most), ("error_thousandths", thousandths)];
        findings.remark(Remark::new("Twin", text).with_counts(counts));
    }
}
