//! The search for an outage that only some seeds have.
//!
//! A system that does not recover from one failure has a state that feeds itself, and chance may tip it into that after another. That
//! happens all at once, so a few rounds that end well give no hint of it.

use super::experiment::Experiment;
use super::runner::Runner;
use super::{Loss, Row};
use crate::Result;

/// Gives failures all their rounds where a verdict may hang on that. A loss changes only if one of them has an outage.
pub(super) fn search(runner: &mut Runner, experiment: &Experiment, rows: &mut [Row], events: &mut [Row]) -> Result<()> {
    let has_outage = |row: &Row| !row.losses().all(Loss::always_recovers);
    let can_tip = rows.iter().chain(&*events).any(has_outage);
    let is_compared = experiment.options.is_compared;
    let events = events.iter_mut().filter(|row| is_compared || row.worst().0.is_long_absence());
    let judged = Vec::from_iter(rows.iter_mut().chain(events).filter(|row| is_compared || !row.target.is_service()));
    // One outage is enough for a ranking not to pass.
    if !can_tip || !is_compared && judged.iter().any(|row| has_outage(row)) {
        return Ok(());
    }
    let failures = judged.into_iter().flat_map(|Row { target, losses, .. }| {
        let target = &*target;
        losses.iter_mut().map(move |(fault, loss)| (target, *fault, loss))
    });
    let open = Vec::from_iter(failures.filter(|(.., loss)| loss.is_harmful() && loss.always_recovers()));
    let longer = runner.each(open.len(), &|number| experiment.run_until(open[number].0, open[number].1, &|_| false))?;
    for ((.., loss), longer) in open.into_iter().zip(longer) {
        if let Some(longer) = longer.ok().filter(|longer| longer.is_complete && !longer.always_recovers()) {
            *loss = longer;
        }
    }
    Ok(())
}
