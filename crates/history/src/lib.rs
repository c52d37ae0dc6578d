//! Checks recorded histories: what clients asked, what they were told, and when.
//!
//! A history may come from a simulated run or from a real system. [`history`] reads it, and [`judgement`] chooses the check and gives the
//! [`Verdict`]. The checks are [`linearizability`], [`sequential`] consistency, [`sessions`] and [`convergence`] against [`models`], isolation of
//! [`transactions`], and the [`workloads`] of Jepsen and Maelstrom. A [`story`] explains a violation.

pub mod convergence;
mod edn;
pub mod history;
pub mod judgement;
pub mod linearizability;
pub mod models;
pub mod sequential;
pub mod sessions;
pub mod story;
pub mod transactions;
mod verdict;
pub mod workloads;

pub use verdict::Verdict;

// Other crates' tests and the benches share `generate` and `sample`, which name this crate as they do.
#[cfg(test)]
extern crate self as faultlab_history;
#[cfg(test)]
#[path = "tests/generate.rs"]
mod generate;
#[cfg(test)]
#[path = "tests/sample.rs"]
mod sample;
