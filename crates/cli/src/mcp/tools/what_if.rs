//! `impact` and `capacity`.

use super::Call;
use super::runs::with_run;
use crate::Result;
use crate::mcp::answer::Answer;
use crate::mcp::arguments::{self, Plan};
use crate::mcp::input::parsed;
use crate::mcp::source;

use faultlab_ops as ops;

pub(super) fn impact(call: &Call, given: arguments::Impact) -> Result<Answer> {
    let loaded = source::of(call, given.scenario, Plan::default())?;
    let mut options = ops::impact::Options::default();
    options.lasts = parsed("for", given.lasts, str::parse)?;
    options.cures = given.cures.map_or(options.cures, |cures| cures.try_into().unwrap_or(usize::MAX));
    let ranking = ops::impact(&loaded, &options, &mut call.control())?;
    let command = source::command(call.cx(), &loaded, "impact", &call.input.options(&["for", "cures"]));
    let answer = Answer::new(&crate::impact::report::with_cures(&ranking)).with("Command", &command);
    let Some(worst) = ranking.rows.first() else { return with_run(answer, call, "As written", &loaded) };
    let mut document = ranking.worst_case(worst)?;
    document.0.insert("title".into(), crate::impact::words::failure(worst).into());
    with_run(
        answer,
        call,
        "Worst case",
        &source::load(call.cx(), source::in_memory(call, "worst", &document.text(&[]))?)?,
    )
}

pub(super) fn capacity(call: &Call, given: arguments::Capacity) -> Result<Answer> {
    let loaded = source::of(call, given.scenario, Plan::default())?;
    let mut options = ops::capacity::Options::default();
    options.vary = given.vary;
    options.seeds = given.seeds.map_or(options.seeds, |seeds| seeds.try_into().unwrap_or(u32::MAX));
    options.rate = parsed("rate", given.rate, str::parse)?;
    options.lose = given.lose;
    let findings = ops::capacity(&loaded, &options, &mut call.control())?;
    let command =
        source::command(call.cx(), &loaded, "capacity", &call.input.options(&["vary", "rate", "lose", "seeds"]));
    let answer =
        Answer::new(&crate::capacity::report::text(call.cx(), &findings, None, None)).with("Command", &command);
    let Some((changes, seed)) = findings.first_failure() else { return with_run(answer, call, "As written", &loaded) };
    let mut beyond = loaded.source().clone();
    beyond.changes.extend(changes);
    beyond.seed = Some(seed);
    with_run(answer, call, "Failure", &source::load(call.cx(), beyond)?)
}
