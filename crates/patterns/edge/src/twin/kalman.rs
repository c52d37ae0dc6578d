//! The twin's model of the plant: a Kalman filter in one dimension.

use super::Config;
use super::message::Reading;
use faultlab_scenario::kit::Real;

/// What the twin believes at the step of its newest reading.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Estimate {
    pub reading: Reading,
    /// The expected temperature.
    pub mean: Real,
    /// The variance of its error.
    pub variance: Real,
}

impl Estimate {
    pub(super) fn first(reading: Reading, config: &Config) -> Self {
        Self { reading, mean: reading.value, variance: config.sensor_noise }
    }

    /// The mean and the variance after so many further steps with this setpoint.
    pub fn predict(&self, steps: u64, setpoint: i32, config: &Config) -> (f64, f64) {
        let steps = steps as f64;
        let inertia = config.inertia.get();
        // 1 + r + r² + ..., with one term for each step.
        let series = |r: f64| if r == 1.0 { steps } else { (1.0 - libm::pow(r, steps)) / (1.0 - r) };
        let remains = libm::pow(inertia, steps);
        let mean = remains * self.mean.get() + series(inertia) * config.gain.get() * f64::from(setpoint);
        let variance = remains * remains * self.variance.get() + series(inertia * inertia) * config.process_noise.get();
        (mean, variance)
    }

    /// The estimate after a newer reading. It moves towards the reading by the Kalman gain.
    pub(super) fn update(&self, reading: Reading, config: &Config) -> Self {
        let (mean, variance) = self.predict(reading.step - self.reading.step, self.reading.setpoint, config);
        let total = variance + config.sensor_noise.get();
        let gain = if total > 0.0 { variance / total } else { 1.0 };
        let mean = mean + gain * (reading.value.get() - mean);
        Self { reading, mean: mean.into(), variance: ((1.0 - gain) * variance).into() }
    }

    /// Whether this setpoint would bring the temperature within two standard deviations of the limit.
    pub(super) fn is_unsafe(&self, setpoint: i32, config: &Config) -> bool {
        let (mean, variance) = self.predict(config.horizon.into(), setpoint, config);
        mean + 2.0 * libm::sqrt(variance) > config.limit.get()
    }
}
