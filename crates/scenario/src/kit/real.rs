//! Real numbers and vectors as plain data, the same on every machine.
//!
//! IEEE 754 fixes the result of `+`, `-`, `*`, `/` and the square root to the last bit, so a handler may use them on `f64`. It does not
//! fix `exp`, `ln` or `sin`: take those from `libm`, never from the standard library. Add numbers up in a fixed order, such as that of the
//! nodes, because rounding depends on it.

use faultlab_core::actor::Choices;
use faultlab_core::engine::digest::Digest;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::cmp::Ordering;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::ops::{Add, AddAssign, Deref, Div, Mul, Neg, Sub};
use std::sync::Arc;

/// A number that can be compared, ordered and hashed. There is one zero and one NaN, which is greater than all numbers.
#[derive(Clone, Copy, Default, Deserialize, Serialize, JsonSchema)]
#[serde(from = "f64")]
#[schemars(inline, description = "")]
pub struct Real(f64);

impl Real {
    /// Zero.
    pub const ZERO: Self = Self(0.0);
    /// One.
    pub const ONE: Self = Self(1.0);

    /// The number.
    pub const fn new(value: f64) -> Self {
        // Processors differ in the sign and the payload of a NaN. Adding zero turns -0 into 0.
        Self(if value.is_nan() { f64::from_bits(0x7ff8 << 48) } else { value + 0.0 })
    }

    /// Its value.
    pub const fn get(self) -> f64 {
        self.0
    }

    /// Whether it is neither infinite nor NaN.
    pub fn is_finite(self) -> bool {
        self.0.is_finite()
    }

    /// Its distance from zero.
    pub fn abs(self) -> Self {
        Self::new(self.0.abs())
    }

    /// Its square root.
    pub fn sqrt(self) -> Self {
        Self::new(libm::sqrt(self.0))
    }

    /// e to this power.
    pub fn exp(self) -> Self {
        Self::new(libm::exp(self.0))
    }

    /// Its natural logarithm.
    pub fn ln(self) -> Self {
        Self::new(libm::log(self.0))
    }
}

impl From<f64> for Real {
    fn from(value: f64) -> Self {
        Self::new(value)
    }
}

impl PartialEq for Real {
    fn eq(&self, other: &Self) -> bool {
        self.0.to_bits() == other.0.to_bits()
    }
}

impl Eq for Real {}

impl PartialOrd for Real {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for Real {
    fn cmp(&self, other: &Self) -> Ordering {
        self.0.total_cmp(&other.0)
    }
}

impl Hash for Real {
    fn hash<H: Hasher>(&self, state: &mut H) {
        state.write_u64(self.0.to_bits());
    }
}

/// With at most four decimals, as traces and states show it.
impl fmt::Debug for Real {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.0 != 0.0 && !(1e-3..1e9).contains(&self.0.abs()) {
            return write!(f, "{:.3e}", self.0);
        }
        f.write_str(format!("{:.4}", self.0).trim_end_matches('0').trim_end_matches('.'))
    }
}

impl fmt::Display for Real {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

macro_rules! operators {
    ($($operator:ident $method:ident),*) => {$(
        impl $operator for Real {
            type Output = Self;

            fn $method(self, other: Self) -> Self {
                Self::new(self.0.$method(other.0))
            }
        }
    )*};
}

operators!(Add add, Sub sub, Mul mul, Div div);

impl Neg for Real {
    type Output = Self;

    fn neg(self) -> Self {
        Self::new(-self.0)
    }
}

impl AddAssign for Real {
    fn add_assign(&mut self, other: Self) {
        *self = *self + other;
    }
}

impl std::iter::Sum for Real {
    fn sum<I: Iterator<Item = Self>>(numbers: I) -> Self {
        numbers.fold(Self::ZERO, Add::add)
    }
}

/// Many numbers that never change. Copies share them, and they are hashed once, so a large message costs no more than a small one.
#[derive(Clone)]
pub struct Vector {
    hash: u64,
    numbers: Arc<[f64]>,
}

impl Vector {
    /// So many zeros.
    pub fn zeros(length: usize) -> Self {
        vec![0.0; length].into()
    }

    /// The sum of the products of their numbers.
    pub fn dot(&self, other: &Self) -> f64 {
        self.pairs(other).fold(0.0, |sum, (one, other)| sum + one * other)
    }

    /// Its Euclidean length.
    pub fn norm(&self) -> f64 {
        libm::sqrt(self.dot(self))
    }

    /// Each number times `factor`.
    pub fn scaled(&self, factor: f64) -> Self {
        self.iter().map(|number| number * factor).collect()
    }

    /// This vector plus `factor` times the other.
    pub fn plus(&self, other: &Self, factor: f64) -> Self {
        self.pairs(other).map(|(one, other)| one + factor * other).collect()
    }

    /// Whether all its numbers are finite.
    pub fn is_finite(&self) -> bool {
        self.iter().all(|number| number.is_finite())
    }

    fn pairs<'a>(&'a self, other: &'a Self) -> impl Iterator<Item = (&'a f64, &'a f64)> {
        assert_eq!(self.len(), other.len(), "the vectors differ in length");
        self.iter().zip(other.iter())
    }

    fn reals(&self) -> impl Iterator<Item = Real> {
        self.iter().map(|number| Real(*number))
    }
}

impl FromIterator<f64> for Vector {
    fn from_iter<I: IntoIterator<Item = f64>>(numbers: I) -> Self {
        let numbers: Arc<[f64]> = numbers.into_iter().map(|number| Real::new(number).0).collect();
        let mut digest = Digest::default();
        numbers.iter().for_each(|number| digest.write_u64(number.to_bits()));
        Self { hash: digest.finish(), numbers }
    }
}

impl From<Vec<f64>> for Vector {
    fn from(numbers: Vec<f64>) -> Self {
        numbers.into_iter().collect()
    }
}

impl Default for Vector {
    fn default() -> Self {
        Self::zeros(0)
    }
}

impl Deref for Vector {
    type Target = [f64];

    fn deref(&self) -> &[f64] {
        &self.numbers
    }
}

impl PartialEq for Vector {
    fn eq(&self, other: &Self) -> bool {
        self.cmp(other).is_eq()
    }
}

impl Eq for Vector {}

impl PartialOrd for Vector {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

/// Some fixed order, which seldom needs to look at the numbers.
impl Ord for Vector {
    fn cmp(&self, other: &Self) -> Ordering {
        if Arc::ptr_eq(&self.numbers, &other.numbers) {
            return Ordering::Equal;
        }
        self.hash.cmp(&other.hash).then_with(|| self.reals().cmp(other.reals()))
    }
}

impl Hash for Vector {
    fn hash<H: Hasher>(&self, state: &mut H) {
        state.write_u64(self.hash);
    }
}

impl fmt::Debug for Vector {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "[{} numbers, norm {:?}]", self.len(), Real::new(self.norm()))
    }
}

/// A random number between 0 and 1, and never one of the two.
pub fn uniform(choices: &mut impl Choices) -> f64 {
    const STEPS: u64 = 1 << 52;
    (choices.choose(STEPS) as f64 + 0.5) / STEPS as f64
}

/// A random number from the exponential distribution with mean 1.
pub fn exponential(choices: &mut impl Choices) -> f64 {
    -libm::log(uniform(choices))
}

/// A random number from the normal distribution with mean 0 and variance 1, by the method of Box and Muller.
pub fn normal(choices: &mut impl Choices) -> f64 {
    let radius = libm::sqrt(2.0 * exponential(choices));
    radius * libm::cos(std::f64::consts::TAU * uniform(choices))
}

#[cfg(test)]
mod tests {
    use super::*;
    use faultlab_core::engine::random::{Domain, Stream};

    #[test]
    fn there_is_one_zero_and_one_nan() {
        assert_eq!(-Real::ZERO, Real::ZERO);
        assert_eq!(Real::ZERO / Real::ZERO, Real::new(-f64::NAN));
        assert!(Real::new(-f64::NAN) > Real::new(f64::INFINITY));
        assert_eq!(Vector::from(vec![-0.0, f64::NAN]), Vector::from(vec![0.0, -f64::NAN]));
    }

    #[test]
    fn a_vector_is_shown_by_its_length_and_norm() {
        let vector = Vector::zeros(2).plus(&vec![6.0, 8.0].into(), 0.5);
        assert_eq!(format!("{vector:?}"), "[2 numbers, norm 5]");
        assert_ne!(vector, vector.scaled(-1.0));
    }

    #[test]
    fn draws_have_the_mean_and_variance_of_their_distribution() {
        type Draw = fn(&mut Stream) -> f64;
        let all: [(Draw, f64, f64); 3] = [(uniform, 0.5, 1.0 / 12.0), (exponential, 1.0, 1.0), (normal, 0.0, 1.0)];
        for (draw, mean, variance) in all {
            let mut rng = Stream::new(1, Domain::Node, 0);
            let errors: Vector = (0..40_000).map(|_| draw(&mut rng) - mean).collect();
            assert!((errors.iter().sum::<f64>() / 40_000.0).abs() < 0.02);
            assert!((errors.dot(&errors) / 40_000.0 / variance - 1.0).abs() < 0.05);
        }
    }
}
