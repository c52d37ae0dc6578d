//! A run for a live figure of the book. A reader waits for it at a slider, so it keeps no messages and explains no failure.

use super::run::lines_of;
use super::with_templates;
use crate::api::refusal::Result;
use crate::api::results::run::Data;
use crate::{self as ops, Control, Loaded};
use faultlab_core::engine::trace::{Outcome, Record, RecordKind};
use faultlab_scenario::RunOptions;
use serde::Serialize;
use serde_json::json;
use std::collections::BTreeMap;

pub(super) fn figure(loaded: &Loaded, charts: bool, gauges: bool, control: &mut Control) -> Result {
    let mut report = ops::run::with(loaded, control, &|plan| match charts || gauges {
        true => plan.run_outline(gauges),
        false => plan.run(&RunOptions::default()),
    })?;
    let summary = Data::of(&report, loaded.pattern().self_checks());
    let mut answer = with_templates(json!({ "summary": summary }), report.texts());
    if let Some(trace) = report.trace.take().filter(|_| charts) {
        answer["samples"] = json!(Samples::of(&trace.records));
        answer["trace"] = lines_of(trace, |_| false).into();
    }
    Ok(answer)
}

/// Operations and notes as columns of numbers. As lines of a trace, they take longer to write and to parse than to simulate.
#[derive(Default, Serialize)]
struct Samples {
    /// When each successful operation ended, and how long it took.
    ok: Columns,
    /// When each other operation ended.
    failed: Vec<u64>,
    /// When each counter grew, and by how much.
    notes: BTreeMap<&'static str, Columns>,
}

#[derive(Default, Serialize)]
struct Columns {
    times: Vec<u64>,
    values: Vec<u64>,
}

impl Samples {
    fn of(records: &[Record]) -> Self {
        let mut samples = Self::default();
        let mut open = BTreeMap::new();
        for record in records {
            let now = record.time.as_nanos();
            match record.what {
                RecordKind::Invoke { op, .. } => _ = open.insert(op, now),
                RecordKind::Return { op, outcome, .. } => match open.remove(&op) {
                    Some(invoked) if outcome == Outcome::Ok => samples.ok.push(now, now - invoked),
                    _ => samples.failed.push(now),
                },
                RecordKind::Note { name, amount } => samples.notes.entry(name).or_default().push(now, amount),
                _ => {}
            }
        }
        samples
    }
}

impl Columns {
    fn push(&mut self, time: u64, value: u64) {
        self.times.push(time);
        self.values.push(value);
    }
}
