//! Which results rest on what an import has guessed. The file lists its guesses in `guessed`.

use super::experiment::Experiment;
use super::targets::{Fault, Target};
use faultlab_architecture::Guessed;

/// The guesses that can change what this failure costs.
pub(super) fn of(experiment: &Experiment, target: &Target, fault: Fault) -> Vec<&'static str> {
    let is_asked = |service: &str| experiment.standards.0.keys().any(|name| name.split('/').next() == Some(service));
    let is_called = target.services.iter().any(|service| !is_asked(&service.name));
    // If a whole service is gone, its callers fail whatever they try.
    let has_others = fault == Fault::Rollout || target.services.iter().any(|service| !service.is_whole());
    let makes_wait = fault == Fault::Slow || fault == Fault::CutOff && has_others;
    let is_about_load = makes_wait || matches!(fault, Fault::Peak | Fault::Growth | Fault::LongPeak);
    let matters = [
        ("calls", Guessed::Calls, is_called || target.is_unconfirmed),
        ("time", Guessed::Time, is_about_load),
        ("workers", Guessed::Workers, is_about_load),
        ("rate", Guessed::Rate, is_about_load),
        ("timeout", Guessed::Timeout, makes_wait),
        ("retries", Guessed::Retries, has_others),
    ];
    let guessed = &experiment.subject.config.guessed;
    let is_guessed = |guess| guessed.contains(&guess) || guess == Guessed::Calls && target.is_unconfirmed;
    matters.into_iter().filter(|(_, guess, matters)| *matters && is_guessed(*guess)).map(|(name, ..)| name).collect()
}
