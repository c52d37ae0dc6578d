//! The model checker: every order of events within bounds.

use crate::{Control, Error, Loaded, Progress, Result};
use faultlab_scenario::CheckReport;

#[doc(no_inline)]
pub use faultlab_check::exhaustive::Options;

/// Tries every order of events within the bounds of the scenario's `[check]` table. Its faults and latencies play no part, nor does
/// the seed of the source. Operations that the file does not list are drawn with the file's own seed.
///
/// The bounds stay as they are. To raise them step by step, as the command does for a file without `[check]`, set `raise_bounds`.
///
/// A search can need more time and memory than there is. The callback hears of both states and bytes, and can end it.
///
/// # Errors
/// If the bounds or the options do not fit the nodes, the limits forbid the scenario, or the token is cancelled.
pub fn check(loaded: &Loaded, options: &Options, control: &mut Control) -> Result<CheckReport> {
    control.perform_on(loaded, |loaded, control| {
        let mut options = options.clone();
        options.jobs = options.jobs.min(control.limits.threads).max(1);
        let report =
            loaded.scenario().check(&options, &mut |states| control.report(Progress::Checking(states)).is_continue());
        report.map_err(|error| Error::input(format!("{}: {}", loaded.source().name, error.message), error.help))
    })
}
