//! Lets a system run until it is steady, before anything is measured.

use super::{Subject, counts, outcomes, percentile_99, read, whole_seconds};
use crate::Result;
use crate::changes::{Intervention, Key, get};
use faultlab_check::outcomes::Outcomes;
use faultlab_core::engine::metrics::Series;
use faultlab_core::engine::{Span, Time};
use faultlab_experiment::{Count, unsteady_slices};
use faultlab_scenario::RunReport;

/// The budget: how often a warm-up is made longer.
pub(crate) const WARM_UPS: usize = 6;

/// The requests and messages of an undisturbed run after its warm-up. One is bad if it fails, or takes twice as long as the 99th
/// percentile of the later half.
#[derive(Default)]
pub(crate) struct Course {
    width: Span,
    slices: Vec<Count>,
}

impl Course {
    pub(crate) fn of_outcomes(run: &Outcomes) -> Self {
        let parts = run.endpoints.iter().chain(&run.queues).map(|(_, series)| Self::of_series(series, Span::ZERO));
        let add = |sum: Self, part: Self| Self {
            slices: sum.slices.into_iter().zip(part.slices).map(|(sum, part)| sum + part).collect(),
            ..sum
        };
        parts.reduce(add).unwrap_or_default()
    }

    /// Only a run of services has outcomes.
    pub(crate) fn of_run(run: &RunReport) -> Self {
        match outcomes(run).endpoints.is_empty() {
            true => Self::of_series(&run.stats.series, run.stats.measured_from().since(Time::ZERO)),
            false => Self::of_outcomes(outcomes(run)),
        }
    }

    fn of_series(series: &Series, from: Span) -> Self {
        let (width, bins) = (series.width(), series.bins());
        let first = (from.as_nanos() / width.as_nanos()) as usize;
        let slow = percentile_99(&bins[first.midpoint(bins.len())..]).times(2);
        Self { width, slices: counts(series, slow).split_off(first) }
    }
}

impl Subject {
    /// The change that makes a run measure for so long.
    pub(crate) fn measuring(&self, length: Span) -> Intervention {
        Intervention::duration(self.measure_from + length)
    }

    /// The changes for a warm-up of this length, after which a run measures for as long as before.
    pub(crate) fn warming_up(&self, length: Span) -> [Intervention; 2] {
        [Intervention::duration(length + (self.duration - self.measure_from)), Key::of(&["measure_from"]).set(length)]
    }

    /// Whether the file says itself how warm its system is.
    pub(crate) fn chooses_its_start(&self) -> bool {
        self.written.contains_key("measure_from") || self.services().any(|(_, it)| it.aged_cache == Some(false))
    }

    /// When each release, batch job and [plan](Self::plans) begins.
    pub(crate) fn events(&self) -> impl Iterator<Item = Span> {
        let releases = self.services().filter_map(|(_, it)| Some(it.release?.0.at));
        releases.chain(self.batch_jobs().map(|(_, load)| load.from)).chain(self.plans().map(|(_, at)| at))
    }

    /// The same for its faults and its nemesis.
    pub(crate) fn fault_times(&self) -> impl Iterator<Item = Span> {
        self.faults.iter().map(|fault| fault.at).chain(self.nemesis_from())
    }

    /// From when on its nemesis draws faults, if it has one.
    pub(crate) fn nemesis_from(&self) -> Option<Span> {
        self.written.contains_key("nemesis").then(|| read(get(&self.complete, &["nemesis", "from"])))
    }

    /// A longer warm-up, if a run begins worse than it goes on. `rerun` repeats it under a further seed, unless that run is stopped.
    pub(crate) fn longer_warm_up(
        &self,
        run: &Course,
        seed: u64,
        mut rerun: impl FnMut(u64) -> Result<Option<Course>>,
    ) -> Result<Option<Span>> {
        let unsteady = unsteady_slices(&run.slices, seed, |seed| rerun(seed).map(|run| Some(run?.slices)))?;
        // It at least doubles, so that few attempts reach any length.
        let length = self.measure_from + run.width.times(unsteady as u64).max(self.measure_from);
        Ok((unsteady > 0).then(|| whole_seconds(length)))
    }

    pub(crate) fn note_on_warm_up(&self) -> Option<String> {
        let length = Some(self.measure_from).filter(|length| !length.is_zero())?;
        Some(format!("The system warms up for {length}, because it does worse when it has just started."))
    }
}
