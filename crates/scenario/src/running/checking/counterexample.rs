//! A violation as a scenario. It is reported only after a run of that scenario has broken the same property.

use super::CheckError;
use crate::file::Scenario;
use crate::file::write::{self, Document};
use crate::running::configured::AnyConfigured;
use crate::running::run::{RunOptions, run};
use crate::tables::schedule::ScheduleTable;
use faultlab_check::PropertyStatus;
use faultlab_check::exhaustive::witness::Witness;
use faultlab_core::engine::ordered::Sorting;
use faultlab_core::engine::{Span, Time};

/// In the search a message takes no time. A picture needs some, so the widest gap between events is used that keeps the violation.
const GAPS: [Span; 3] = [Span::from_millis(10), Span::from_micros(100), Span::ZERO];

/// A run that breaks a property.
#[derive(Clone, Debug, serde::Serialize)]
#[non_exhaustive]
pub struct Counterexample {
    /// The property.
    pub property: &'static str,
    /// What its monitor saw.
    #[serde(rename = "text")]
    pub seen: String,
    /// The steps after the start of the nodes, in words.
    pub steps: Vec<String>,
    /// The steps after so many repeat for ever. If there are none, nothing can happen any more.
    pub repeats_after: Option<usize>,
    /// Whether the search ruled out a run with fewer steps. For a cycle this is about the steps before it.
    #[serde(rename = "shortest")]
    pub is_shortest: bool,
    /// Whether these steps break the property only while the clocks stand still. Real clocks may prevent it.
    pub needs_stopped_clocks: bool,
    /// The scenario that takes these steps and expects the violation.
    #[serde(skip)]
    pub document: Document,
}

impl Counterexample {
    pub(super) fn of(
        witness: Witness,
        is_shortest: bool,
        mut file: Scenario,
        settings: &dyn AnyConfigured,
    ) -> Result<Self, CheckError> {
        let (property, nodes) = (witness.property, settings.nodes());
        file.about = format!("Found by a check of \"{}\".", file.title);
        file.title = format!("A run that violates {property}");
        // The schedule says when operations begin. Only their order counts.
        file.operation.order_by_key(|operation| operation.at);
        file.operation.iter_mut().for_each(|operation| operation.at = Span::ZERO);
        for gap in GAPS.map(Some).into_iter().chain([None]) {
            let schedule = gap.map_or_else(|| witness.schedule.clone(), |gap| witness.spread(gap));
            let last = schedule.steps.last().map_or(Time::ZERO, |step| step.at);
            file.duration = last.since(Time::ZERO) + gap.unwrap_or_default().max(Span::from_nanos(1));
            file.schedule = Some(ScheduleTable::of(&schedule, &nodes));
            let report = run(&file, settings, &RunOptions::default(), false);
            let Some((_, seen)) = report.violations().find(|(name, _)| *name == property) else { continue };
            for judged in report.properties.iter().map(|property| &property.judged) {
                match judged.standing {
                    PropertyStatus::Held | PropertyStatus::Happened(_) => {}
                    _ if judged.claim.name == property => file.expect.violates.push(property.into()),
                    // The run is too short for the others, or its delays too long.
                    _ => file.expect.ignores.push(judged.claim.name.into()),
                }
            }
            let document = write::document(&file, &settings.about().usual, settings.tables());
            let Witness { steps, repeats_after, .. } = witness;
            let needs_stopped_clocks = gap.is_none();
            return Ok(Self {
                property,
                seen: seen.into(),
                steps,
                repeats_after,
                is_shortest,
                needs_stopped_clocks,
                document,
            });
        }
        Err(CheckError::new(
            format!("`{property}` broke in the search, but not in a run of the same steps"),
            "an actor or a monitor depends on something that its `Hash` leaves out, such as the counts of the run",
        ))
    }
}

/// The steps, one on each line.
impl std::fmt::Display for Counterexample {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        for (place, step) in self.steps.iter().enumerate() {
            if self.repeats_after == Some(place) {
                writeln!(f, "      The cycle:")?;
            }
            writeln!(f, "{:>4}  {step}", place + 1)?;
        }
        match self.repeats_after {
            Some(stem) if stem == self.steps.len() => writeln!(f, "      Nothing can happen any more.")?,
            Some(stem) => writeln!(f, "      Back to step {}, for ever.", stem + 1)?,
            None => {}
        }
        if self.needs_stopped_clocks {
            writeln!(
                f,
                "      These steps break it only while the clocks are stopped. Running clocks may prevent it."
            )?;
        }
        Ok(())
    }
}
