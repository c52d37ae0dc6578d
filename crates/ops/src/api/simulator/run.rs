//! One run.

use super::request::Wanted;
use super::source::NAME;
use super::with_templates;
use crate::api::refusal::Result;
use crate::api::results::run::{Data, explain};
use crate::{self as ops, Control, Loaded};
use base64::prelude::{BASE64_STANDARD, Engine as _};
use faultlab_core::engine::trace::{Record, RecordId, RecordKind, Trace};
use faultlab_render::explorer::{self, Extent, Shown};
use faultlab_report::jsonl;
use faultlab_scenario::RunOptions;
use serde_json::json;

pub(super) fn run(loaded: &Loaded, wanted: &Wanted, control: &mut Control) -> Result {
    // Charts over time show no causes, so they need no control runs.
    let options = ops::run::Options {
        trace: wanted.card || wanted.block || wanted.trace,
        controls: wanted.block || !wanted.trace,
        ..Default::default()
    };
    let mut report = ops::run(loaded, &options, control)?;
    let plan = loaded.plan();
    let summary = Data::of(&report, loaded.pattern().self_checks());
    let mut answer = with_templates(json!({ "summary": summary }), report.texts());
    if let Some(failure) = report.failures.first().filter(|_| wanted.card) {
        answer["card"] = plan.card(failure, &format!("faultlab run {NAME}")).into();
    }
    if let Some(trace) = report.trace.as_ref().filter(|_| wanted.block) {
        let extent = Extent::of(trace, None);
        let states = &plan.states(&RunOptions { seed: None, trace: true }, extent.states, RecordId(u64::MAX));
        let summary = &mut summary.for_explorer(&report);
        explain(summary, &*plan, &report);
        let block = explorer::block(&Shown { trace, states: &states, extent, about: plan.about(), summary });
        answer["block"] = BASE64_STANDARD.encode(block).into();
    }
    if let Some(trace) = report.trace.take().filter(|_| wanted.trace) {
        use RecordKind::{Invoke, Note, Return};
        answer["trace"] = lines_of(trace, |what| matches!(what, Invoke { .. } | Return { .. } | Note { .. })).into();
    }
    Ok(answer)
}

/// The lines of `trace.jsonl` with faults and roles, and those that are wanted. The last line stays too, since it tells where a cut trace ends.
pub(super) fn lines_of(mut trace: Trace, is_wanted: fn(&RecordKind) -> bool) -> String {
    use RecordKind::{Crash, FaultBegin, FaultEnd, Role, Violation};
    // Violations are recorded even beyond the limit.
    let last = trace.records.iter().rfind(|record| !matches!(record.what, Violation { .. })).map(|record| record.id);
    let is_kept = |record: &Record| {
        let is_change = matches!(record.what, Role { .. } | Crash { .. } | FaultBegin { .. } | FaultEnd { .. });
        is_change || is_wanted(&record.what) || Some(record.id) == last
    };
    trace.records.retain(is_kept);
    trace.gauges.clear();
    let mut lines = Vec::new();
    jsonl::write(&trace, &mut lines).expect("writing to memory cannot fail");
    String::from_utf8(lines).expect("JSON is text")
}
