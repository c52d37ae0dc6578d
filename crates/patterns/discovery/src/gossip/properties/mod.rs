//! What a membership protocol guarantees.
//!
//! It cannot guarantee that a member which is declared dead has crashed: a slow member looks the same. `accuracy` counts these mistakes.
//! `records` judges every change of a view, `deadlines` what each member must finish by itself, and `convergence` what all must agree
//! on without faults. `commands` and `leaders` judge the operator's answers and the elections, and `rules` single steps.

mod accuracy;
mod commands;
mod convergence;
mod deadlines;
mod leaders;
mod records;
mod rules;

pub(super) use convergence::unsettled;

use super::member::LONGEST_GAP;
use super::{Config, Detector, Msg};
use faultlab_check::{Deadline, Monitor};
use faultlab_core::engine::Span;

pub(super) fn all(config: &Config) -> Vec<Box<dyn Monitor<Msg>>> {
    vec![
        Box::new(records::Records::new(config)),
        Box::new(deadlines::Deadlines::new(config)),
        Box::new(convergence::Convergence::new(config)),
        Box::new(commands::Commands::new(config.members)),
        Box::new(leaders::Leaders::default()),
        Box::new(rules::monitor(config)),
        Box::new(Deadline::new(commands::GIVE_UP)),
    ]
}

/// How long a detector waits at most for one answer or heartbeat.
fn longest_wait(config: &Config) -> Span {
    let gap = config.probe_interval * LONGEST_GAP;
    match config.detector {
        Detector::Swim => config.probe_interval * config.awareness_max.into(),
        Detector::Heartbeat => config.heartbeat_timeout,
        // The highest threshold is less than 8 deviations, and ln 10 is less than 3.
        Detector::Phi => gap + config.acceptable_pause + (gap / 2).max(config.min_deviation) * 8,
        Detector::PhiExponential => gap * 3 * config.phi_threshold.into(),
    }
}

/// How many decimal digits the number of nodes has: an upper bound for its logarithm.
fn digits(config: &Config) -> u64 {
    u64::from(config.nodes().ilog10()) + 1
}
