//! The failures of a ranking in parts, for a caller that has several processes but no threads, such as a web page.

use super::runner::Runner;
use super::{Failures, Loss, Options, Ranking, experiment_of, rank};
use crate::{Control, Error, Loaded, Result};
use serde::{Deserialize, Serialize};

/// What one failure cost. It belongs to one scenario, one set of options and one version of Faultlab, and is not meant to be stored.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Measured {
    /// The index of the failure among all those of its ranking.
    pub(super) index: usize,
    pub(super) loss: Loss,
}

/// Runs the failures of one of so many `parts`, counted from 0. All faults of a target are in the same part.
///
/// # Errors
/// As for [`impact`](super::impact), and if there is no such part.
pub fn measure_part(
    loaded: &Loaded,
    options: &Options,
    (part, parts): (usize, usize),
    control: &mut Control,
) -> Result<Vec<Measured>> {
    if part >= parts {
        return Err(Error::input(format!("there is no part {part} of {parts}"), "count the parts from 0"));
    }
    control.perform_on(loaded, |loaded, control| {
        control.step(0, None)?;
        let experiment = experiment_of(loaded, options)?;
        experiment.check_health()?;
        let failures = Failures::of(&experiment, experiment.subject.has_autoscaler());
        let own = failures.all().enumerate().filter(|(_, (target, ..))| target % parts == part);
        let own = own.map(|(index, (_, target, fault))| (index, (&experiment, target, fault)));
        let (indexes, trials): (Vec<_>, Vec<_>) = own.unzip();
        let losses = indexes.into_iter().zip(Runner::new(control).run_aloud(&trials)?);
        // A failure that cannot be run is left to the ranking, which says why.
        Ok(losses.filter_map(|(index, loss)| Some(Measured { index, loss: loss.ok()? })).collect())
    })
}

/// The same as [`impact`](super::impact), without running again what was `measured`.
///
/// # Errors
/// As for that.
pub fn rank_measured(
    loaded: &Loaded,
    options: &Options,
    measured: &[Measured],
    control: &mut Control,
) -> Result<Ranking> {
    control.perform_on(loaded, |loaded, control| {
        control.step(0, None)?;
        let experiment = experiment_of(loaded, options)?;
        experiment.check_health()?;
        let has_growth = experiment.subject.has_autoscaler();
        rank(loaded.scenario().title(), experiment, has_growth, measured, control)
    })
}
