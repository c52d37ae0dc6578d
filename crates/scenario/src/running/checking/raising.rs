//! A check of a file without `[check]`: one search after the other, with bounds that rise until the caller stops it.

use super::{CheckError, CheckReport};
use crate::tables::check::{CheckTable, Most};
use faultlab_check::exhaustive::{Coverage, Ending};
use faultlab_check::{Kind, NO_PANIC, Verdict};

/// One search of a check that raises its bounds.
#[derive(Clone, Debug)]
pub struct CheckStage {
    /// The bounds that it sets, as they would stand in `[check]`.
    pub bounds: String,
    pub states: u64,
    pub ending: Ending,
}

/// The bounds that differ between the searches.
#[derive(Clone, Copy)]
struct Limits {
    operations: u8,
    timers: u8,
    crashes: u8,
    duplicates: u8,
    messages: Option<u8>,
}

/// The searches, those with fewer states first.
const STAGES: [Limits; 8] = [
    Limits { operations: 1, timers: 1, crashes: 0, duplicates: 0, messages: None },
    // Two rival elections take many steps. They come into reach only without clients and with short queues.
    Limits { operations: 0, timers: 2, crashes: 1, duplicates: 0, messages: Some(1) },
    Limits { operations: 1, timers: 1, crashes: 1, duplicates: 0, messages: None },
    Limits { operations: 2, timers: 1, crashes: 1, duplicates: 0, messages: None },
    Limits { operations: 2, timers: 2, crashes: 1, duplicates: 0, messages: None },
    Limits { operations: 2, timers: 2, crashes: 1, duplicates: 1, messages: None },
    Limits { operations: 3, timers: 3, crashes: 1, duplicates: 1, messages: None },
    Limits { operations: 3, timers: 3, crashes: 2, duplicates: 1, messages: None },
];

/// A pass needs so many searches to be complete: it must cover a crash with an operation, and a crash with two timers.
const NEEDED: usize = 3;

impl Limits {
    /// Operations that the file has `listed` are all used, or none.
    fn table(self, listed: u8) -> CheckTable {
        let operations = if listed > 0 && self.operations > 0 { listed } else { self.operations };
        CheckTable {
            operations: Some(operations),
            timers: Most(Some(self.timers)),
            crashes: self.crashes,
            duplicates: Most(Some(self.duplicates)),
            messages: Most(self.messages),
            ..CheckTable::default()
        }
    }

    fn words(self, operations: u8) -> String {
        let mut text = format!("operations = {operations}, timers = {}, crashes = {}", self.timers, self.crashes);
        if self.duplicates > 0 {
            text += &format!(", duplicates = {}", self.duplicates);
        }
        if let Some(messages) = self.messages {
            text += &format!(", messages = {messages}");
        }
        text
    }
}

/// Reports the search that found a violation, or else the last one with operations that was not stopped.
pub(super) fn check(
    listed: u8,
    search: &mut dyn FnMut(&CheckTable) -> Result<CheckReport, CheckError>,
) -> Result<CheckReport, CheckError> {
    let mut stages = Vec::new();
    let mut best: Option<CheckReport> = None;
    for limits in STAGES {
        let table = limits.table(listed);
        let report = search(&table)?;
        let ending = report.explored.ending;
        let bounds = limits.words(table.operations.unwrap_or(0));
        stages.push(CheckStage { bounds, states: report.explored.progress.states, ending });
        let is_last = matches!(ending, Ending::Violation | Ending::Stopped) || checks_nothing(&report);
        if best.is_none() || ending == Ending::Violation || ending != Ending::Stopped && limits.operations > 0 {
            best = Some(report);
        }
        if is_last {
            break;
        }
    }
    let mut report = best.expect("there is a first search");
    let complete = stages.iter().take_while(|stage| stage.ending == Ending::Complete).count();
    if report.verdict == Verdict::Pass && complete < NEEDED {
        report.verdict = Verdict::Unknown;
    }
    report.stages = stages;
    Ok(report)
}

/// Whether the properties that count are all about lengths of time, which no bounds bring into a check.
fn checks_nothing(report: &CheckReport) -> bool {
    let mut properties = report.explored.properties.iter().filter(|(property, _)| property.name != NO_PANIC.name);
    let is_timed = |kind, coverage| coverage == Coverage::NotChecked && kind != Kind::AtEnd;
    !report.not_checked.is_empty()
        && properties.all(|(property, coverage)| *coverage == Coverage::Ignored || is_timed(property.kind, *coverage))
}
