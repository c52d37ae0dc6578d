//! A run of a store that has failed: shrunk, and told in Raft's terms.

use crate::{Control, Loaded, shrink};
use faultlab_core::engine::Time;
use faultlab_core::engine::trace::RecordKind;
use faultlab_programs::Scenario as Programs;
use faultlab_report::drawing::Weight;
use faultlab_scenario::{AnyScenario, RunOptions, RunReport};
use std::collections::BTreeMap;
use std::sync::Arc;

/// Each candidate runs the learner's program, and the learner is waiting.
const SHRINKING_RUNS: u32 = 12;

/// How many lines of a stopped program's log are kept.
const LOG_LINES: usize = 8;

pub struct Diagnosis {
    pub plan: Arc<dyn AnyScenario>,
    pub report: RunReport,
    /// When the first property was violated.
    pub violated_at: Option<Time>,
    /// The name under which the track has advice.
    pub mistake: String,
    /// What was seen. `None` if the run is only undecided.
    pub seen: Option<String>,
    /// What led to the violation of one of Raft's rules.
    pub story: Vec<Event>,
    /// The role and the log of each server at that moment.
    pub servers: BTreeMap<String, Vec<String>>,
    /// The end of the program's own log, if it had to be stopped.
    pub log: Vec<String>,
}

pub struct Event {
    pub time: Time,
    pub text: String,
    pub is_fault: bool,
    pub is_routine: bool,
}

impl Diagnosis {
    /// With a `control`, the run is shrunk first.
    pub fn of(loaded: &Loaded, control: Option<&mut Control>) -> Self {
        let plan = smallest(loaded, control);
        let report = plan.run(&RunOptions { seed: None, trace: true });
        let stop = Programs::of(&*plan).and_then(|scenario| scenario.tape().stop());
        let first = report.failures.iter().min_by_key(|failure| failure.when);
        let named = first.filter(|it| it.property.starts_with("store-")).and_then(|it| it.seen.split_once(": "));
        let (mistake, seen) = match (named, stop, first) {
            (Some((mistake, seen)), ..) => (mistake, Some(seen.to_owned())),
            (None, Some(stop), _) => ("does-not-run", Some(stop.message.clone())),
            (None, None, Some(failure)) => (failure.property, Some(failure.seen.clone())),
            (None, None, None) => ("undecided", None),
        };
        let violated_at = first.map(|failure| failure.when);
        let told = violated_at.filter(|_| named.is_some());
        let log = stop.filter(|_| named.is_none()).map_or(&[][..], |stop| &stop.log);
        Self {
            violated_at,
            mistake: mistake.to_owned(),
            seen,
            story: told.map(|end| story(&report, end)).unwrap_or_default(),
            servers: told.map(|time| servers(&report, time)).unwrap_or_default(),
            log: log[log.len().saturating_sub(LOG_LINES)..].to_vec(),
            plan,
            report,
        }
    }
}

/// The plan with as few faults as a short search leaves. One that cannot be shrunk stays as it is.
fn smallest(loaded: &Loaded, control: Option<&mut Control>) -> Arc<dyn AnyScenario> {
    let plan = loaded.plan();
    plan.run(&RunOptions::default());
    // A program that was stopped may take seconds of real time in each run, whatever the faults are.
    let was_stopped = Programs::of(&*plan).is_some_and(|scenario| scenario.tape().stop().is_some());
    let Some(control) = control.filter(|_| !was_stopped) else { return plan };
    let options = shrink::Options { runs: SHRINKING_RUNS, ..Default::default() };
    let Ok(mut shrunk) = shrink(loaded, &options, control) else { return plan };
    // Its replay should fail for as long as the store has the mistake.
    if let Some(toml::Value::Table(expect)) = shrunk.document.0.get_mut("expect") {
        expect.remove("violates");
    }
    let smallest = loaded.pattern().load(&loaded.source().name, &shrunk.document.text(&[])).ok();
    // A program that does not repeat may pass this time. The plan still has the tape of its failure.
    smallest.filter(|it| it.run(&RunOptions::default()).violations().next().is_some()).map_or(plan, Arc::from)
}

/// The faults, and what the servers did, up to this moment.
fn story(report: &RunReport, end: Time) -> Vec<Event> {
    let Some(trace) = &report.trace else { return Vec::new() };
    let mut sentences = report.drawing().into_iter().flat_map(|drawing| &drawing.narration.events).peekable();
    let mut faults = BTreeMap::new();
    let mut lines = Vec::new();
    for record in trace.records.iter().take_while(|record| record.time <= end) {
        let fault = match &record.what {
            RecordKind::FaultBegin { fault, text, .. } if !text.contains(" no node") => {
                faults.insert(*fault, (record.time, text));
                Some(format!("Fault: {text}"))
            }
            RecordKind::FaultEnd { fault } => {
                faults.get(fault).filter(|(begun, _)| *begun < record.time).map(|(_, text)| format!("Over: {text}"))
            }
            _ => None,
        };
        lines.extend(fault.map(|text| Event { time: record.time, text, is_fault: true, is_routine: false }));
        while let Some(event) = sentences.next_if(|event| event.record <= record.id.0) {
            if event.weight != Weight::Harm {
                let is_routine = event.weight == Weight::Routine;
                lines.push(Event { time: record.time, text: event.text.to_string(), is_fault: false, is_routine });
            }
        }
    }
    lines
}

/// The rows of the narration's tables, by server.
fn servers(report: &RunReport, time: Time) -> BTreeMap<String, Vec<String>> {
    let mut servers = BTreeMap::<String, Vec<String>>::new();
    let tables = report.drawing().into_iter().flat_map(|drawing| &drawing.narration.tables);
    for (index, row) in tables.enumerate().flat_map(|(index, table)| table.rows.iter().map(move |row| (index, row))) {
        let Some((_, cells)) = row.states.iter().rfind(|(since, _)| *since <= time.as_nanos()) else { continue };
        let texts: Vec<&str> = cells.iter().map(|cell| cell.text.as_str()).collect();
        let text = if index == 0 { texts.join(", ") } else { format!("log [{}]", texts.join(",")) };
        servers.entry(row.name.to_string()).or_default().push(text);
    }
    servers
}
