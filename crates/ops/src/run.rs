//! One run of a scenario.

use crate::{Control, Loaded, Result};
use faultlab_scenario::{AnyScenario, RunOptions, RunReport};

/// What a run keeps.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Options {
    /// Whether the report has the trace, which failure cards, charts and the run explorer need.
    pub trace: bool,
    /// Whether runs without some of the faults check the causes in the call graph. That takes up to two runs for each fault.
    /// Replays then also find the settings that are to blame for a violation. It is on by default, because without it the causes are
    /// only guessed from the numbers.
    pub controls: bool,
}

impl Default for Options {
    fn default() -> Self {
        Self { trace: false, controls: true }
    }
}

/// Runs the [plan](Loaded::plan) of a scenario, and measures its call graph if its pattern has one.
///
/// # Errors
/// If the limits forbid the scenario, or the caller stops the run.
pub fn run(loaded: &Loaded, options: &Options, control: &mut Control) -> Result<RunReport> {
    with(loaded, control, &|plan| {
        let mut report = plan.run_with_graph(&RunOptions { seed: None, trace: options.trace });
        if options.controls {
            plan.check_causes(&mut report);
        }
        report
    })
}

/// Lets a function run the plan, within the limits.
pub fn with(loaded: &Loaded, control: &mut Control, run: &dyn Fn(&dyn AnyScenario) -> RunReport) -> Result<RunReport> {
    control.perform_on(loaded, |loaded, control| {
        control.step(0, Some(1))?;
        let report = run(&*loaded.plan());
        control.step(1, Some(1))?;
        Ok(report)
    })
}
