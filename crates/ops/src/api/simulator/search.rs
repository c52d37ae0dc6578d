//! Requests that take many runs.

use super::with_templates;
use crate::api::answers::{Explained, Failure, Ranked, Scenarios, ShrinkProgress, Shrunk, StepProgress, SweepProgress};
use crate::api::refusal::{Refusal, Result};
use crate::api::results::{self, limit};
use crate::impact::{Measured, Row};
use crate::{self as ops, Control, Loaded, Progress};
use serde_json::{Value, json};
use std::ops::Range;

/// The progress that a caller hears of.
pub(super) fn progress(progress: Progress<'_>) -> Option<Value> {
    match progress {
        // If this seed's run ends the program, the caller knows which it was.
        Progress::Seed { seed, class, so_far, .. } => {
            Some(json!(SweepProgress { seed, class: class.word(), done: so_far.seeds, failed: so_far.failed }))
        }
        Progress::Shrinking(now) => Some(json!(ShrinkProgress {
            pass: now.pass,
            runs: now.runs,
            accepted: now.accepted,
            faults: now.size.faults
        })),
        Progress::Steps { done, planned, .. } => Some(json!(StepProgress { done, planned, failure: None })),
        Progress::Failure { target, fault, loss, done, planned, .. } => {
            let failure = Some(results::impact::Measured::of(target, fault, loss));
            Some(json!(StepProgress { done, planned: Some(planned), failure }))
        }
        _ => None,
    }
}

pub(super) fn sweep(loaded: &Loaded, seeds: Range<u64>, fail_fast: bool, control: &mut Control) -> Result {
    let options = ops::sweep::Options { seeds, fail_fast, ..Default::default() };
    let swept = ops::sweep(loaded, &options, control)?;
    let failure = swept.first_failure().map(|(property, first)| Failure {
        seed: first.seed,
        class: first.class.word(),
        property,
        seen: &first.seen,
    });
    Ok(json!({ "summary": swept.summary(), "failure": failure }))
}

pub(super) fn shrink(loaded: &Loaded, property: Option<String>, runs: u32, control: &mut Control) -> Result {
    let options = ops::shrink::Options { property, runs, ..Default::default() };
    let shrunk = ops::shrink(loaded, &options, control)?;
    let summary = Some(results::shrink::ShrinkSummary::of(loaded, &shrunk));
    Ok(json!(Shrunk { summary, text: results::shrink::text(&shrunk) }))
}

fn impact_options(lasts: Option<&str>) -> Result<ops::impact::Options> {
    let no_time = |_| Refusal::new("`for` is no length of time", "write it as \"10s\"");
    let options =
        ops::impact::Options { lasts: lasts.map(str::parse).transpose().map_err(no_time)?, ..Default::default() };
    Ok(options)
}

pub(super) fn measure(loaded: &Loaded, lasts: Option<&str>, part: (usize, usize), control: &mut Control) -> Result {
    Ok(json!({ "measured": ops::impact::measure_part(loaded, &impact_options(lasts)?, part, control)? }))
}

pub(super) fn impact(
    loaded: &Loaded,
    lasts: Option<&str>,
    cures: Option<usize>,
    measured: &[Measured],
    control: &mut Control,
) -> Result {
    let mut options = impact_options(lasts)?;
    options.cures = cures.unwrap_or(options.cures);
    let ranking = ops::impact::rank_measured(loaded, &options, measured, control)?;
    let text = |row| Ok(ranking.scenario(row)?.text(&[]));
    let texts = |rows| <[Row]>::iter(rows).map(text).collect::<ops::Result<Vec<String>>>();
    let scenarios = Scenarios { rows: texts(&ranking.rows)?, events: texts(&ranking.events)? };
    let summary = results::impact::Ranking::of(&ranking, None);
    let single_points = ranking.fatal_rows().map(Into::into).collect();
    let cures = ranking.rows.iter().chain(&ranking.events).flat_map(|row| &row.cures);
    let texts = cures.filter_map(|tried| tried.cure.caveat.as_ref()).chain(&ranking.undecided).chain(&ranking.notes);
    Ok(with_templates(Ranked { summary, scenarios, single_points, complete: ranking.is_complete() }, texts))
}

pub(super) fn capacity(loaded: &Loaded, vary: Option<String>, seeds: u32, control: &mut Control) -> Result {
    let options = ops::capacity::Options { vary, seeds, ..Default::default() };
    let found = ops::capacity(loaded, &options, control)?;
    let explain = |answer| limit::details(&found, answer, limit::as_sentence);
    let recovery = found.recovery.as_ref().map(|(overload, answer)| limit::after_overload(overload, answer));
    let details = [Some(explain(&found.healthy)), found.faulty.as_ref().map(explain), recovery];
    let explained = Explained { summary: results::capacity::Capacity::of(&found), details };
    Ok(with_templates(&explained, explained.details.iter().flatten().flatten()))
}
