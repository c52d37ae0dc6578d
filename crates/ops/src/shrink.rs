//! The smallest scenario that still breaks the same property.

use crate::{Control, Error, Loaded, Progress, Result};
use faultlab_check::Verdict;
use faultlab_scenario::RunOptions;
use faultlab_search::explore::shrink::{self, Budget, ShrinkError, Shrunk};

/// What must still break, and what the search may cost.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Options {
    /// The property that must still break: by default the one that breaks first.
    pub property: Option<String>,
    /// The most candidates that are run.
    pub runs: u32,
}

impl Default for Options {
    fn default() -> Self {
        Self { property: None, runs: Budget::default().runs }
    }
}

/// Removes settings, faults, operations and nodes from the [plan](Loaded::plan) of a scenario for as long as it still fails.
///
/// # Errors
/// If the plan does not break the property, the limits forbid the scenario, or the token is cancelled.
pub fn shrink(loaded: &Loaded, options: &Options, control: &mut Control) -> Result<Shrunk> {
    control.perform_on(loaded, |loaded, control| {
        let plan = loaded.plan();
        let stricter = plan.shrinking_pattern();
        let pattern = stricter.as_deref().unwrap_or(loaded.pattern());
        let threads = control.limits.threads;
        let budget = Budget { runs: options.runs, cancellation: loaded.cancellation.as_ref() };
        let mut watch = |progress: &shrink::Progress| control.report(Progress::Shrinking(progress)).is_continue();
        let found = shrink::shrink_on(threads, pattern, &*plan, options.property.as_deref(), budget, &mut watch);
        match found {
            Ok((shrunk, _)) => Ok(shrunk),
            Err(ShrinkError::NothingBreaks) => Err(nothing_breaks(plan.run(&RunOptions::default()).verdict)),
            Err(error) => Err(Error::Shrink(error)),
        }
    })
}

/// A run in which no property breaks need not pass.
fn nothing_breaks(verdict: Verdict) -> Error {
    match verdict {
        Verdict::Pass => Error::Shrink(ShrinkError::NothingBreaks),
        Verdict::Fail => Error::input(
            "this run fails without violating a property, and only a violation can be shrunk",
            "run the scenario to see what it expects in vain, such as a bound of [expect]",
        ),
        Verdict::Unknown => Error::input(
            "this run is undecided, and only a violation can be shrunk",
            "run the scenario to see why it is undecided",
        ),
    }
}
