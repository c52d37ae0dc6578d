//! A run that has failed: shrunk, told in Raft's terms, and with the advice for its mistake.

use super::check::{Checker, SCENARIO, folder_of, save};
use super::track::{self, Stage};
use crate::layout::{FACT, fact, wrapped};
use crate::output::{self, BAD, BOLD, DIM, styled};
use crate::{Exit, Result, progress, text};
use faultlab_core::engine::Time;
use faultlab_core::engine::trace::RecordKind;
use faultlab_ops::{self as ops, Loaded};
use faultlab_programs::Scenario;
use faultlab_report::drawing::Weight;
use faultlab_scenario::{AnyScenario, RunOptions, RunReport};
use std::collections::BTreeMap;
use std::sync::Arc;

/// Each candidate runs the learner's program, who is waiting.
const SHRINKING_RUNS: u32 = 12;

/// The most lines of a story, and how many of them may be routine.
const MOST_LINES: usize = 24;
const MOST_ROUTINE: usize = 8;

impl Checker<'_> {
    pub(super) fn tell(&self, stage: &Stage, loaded: &Loaded) -> Result {
        let words = self.words;
        let plan = self.smallest(loaded);
        let report = plan.run(&RunOptions { seed: None, trace: true });
        let stop = Scenario::of(&*plan).and_then(|scenario| scenario.tape().stop());
        let first = report.failures.iter().min_by_key(|failure| failure.when);
        let named = first.filter(|it| it.property.starts_with("store-")).and_then(|it| it.seen.split_once(": "));
        let (mistake, seen) = match (named, stop, first) {
            (Some((mistake, seen)), ..) => (mistake, seen.to_owned()),
            (None, Some(stop), _) => ("does-not-run", stop.message.clone()),
            (None, None, Some(failure)) => (failure.property, failure.seen.clone()),
            (None, None, None) => ("undecided", text::doubt(&report).unwrap_or_else(|| "it does not repeat".into())),
        };
        let mut out = String::new();
        if let Some(failure) = first.filter(|_| named.is_some()) {
            out += &story(&report, failure.when);
            out += &state(&report, failure.when);
        }
        out += &fact(&words.tr("Seen"), &wrapped(&seen, FACT));
        let log =
            stop.filter(|_| named.is_none()).map_or(&[][..], |stop| &stop.log[stop.log.len().saturating_sub(8)..]);
        out += &fact(&words.tr("Its log"), &log.join(&format!("\n{FACT}")));
        out += &fact(&words.tr("Mistake"), &styled(BAD, mistake));
        for paragraph in track::advice(self.cx, mistake, words) {
            out += &format!("{FACT}{}\n", wrapped(&paragraph, FACT));
        }
        out += &fact(&words.tr("Note"), &wrapped(&Vec::from_iter(report.stats.note_texts()).join("; "), FACT));
        output::result(&(out + "\n"))?;

        let folder = folder_of(stage);
        let page = save(self.cx, &*plan, &folder, first.map_or(Time::ZERO, |failure| failure.when))?;
        let pointers = [
            (words.tr("Page"), page),
            (words.tr("Messages"), folder.join("story.txt").display().to_string()),
            (words.tr("Replay"), text::replay(self.cx, &folder.join(SCENARIO), "")),
            (words.tr("Hint"), format!("faultlab store hint {}", stage.name)),
        ];
        output::result(&pointers.map(|(name, text)| fact(&name, &text)).concat())?;
        Ok(if first.is_some() { Exit::Violated } else { Exit::Unknown })
    }

    /// The plan with as few faults as a short search leaves. One that cannot be shrunk stays as it is.
    fn smallest(&self, loaded: &Loaded) -> Arc<dyn AnyScenario> {
        let plan = loaded.plan();
        plan.run(&RunOptions::default());
        // A program that was stopped may take seconds of real time in each run, whatever the faults are.
        let was_stopped = Scenario::of(&*plan).is_some_and(|scenario| scenario.tape().stop().is_some());
        if !self.shrinks || was_stopped {
            return plan;
        }
        let mut options = ops::shrink::Options::default();
        options.runs = SHRINKING_RUNS;
        let Ok(mut shrunk) = ops::shrink(loaded, &options, &mut progress::counting_runs(None)) else { return plan };
        // Its replay should fail for as long as the store has the mistake.
        if let Some(toml::Value::Table(expect)) = shrunk.document.0.get_mut("expect") {
            expect.remove("violates");
        }
        let smallest = loaded.pattern().load(&loaded.source().name, &shrunk.document.text(&[])).ok();
        // A program that does not repeat may pass this time. The plan still has the tape of its failure.
        smallest.filter(|it| it.run(&RunOptions::default()).violations().next().is_some()).map_or(plan, Arc::from)
    }
}

/// The faults, and what the servers did, up to this moment.
fn story(report: &RunReport, end: Time) -> String {
    let Some(trace) = &report.trace else { return String::new() };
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
        lines.extend(fault.map(|text| (record.time, Weight::Key, styled(BOLD, &text))));
        while let Some(event) = sentences.next_if(|event| event.record <= record.id.0) {
            lines.extend((event.weight != Weight::Harm).then(|| (record.time, event.weight, event.text.clone())));
        }
    }
    let recent = lines.len().saturating_sub(MOST_ROUTINE);
    let chosen =
        lines.iter().enumerate().filter(|(index, (_, weight, _))| *weight != Weight::Routine || *index >= recent);
    let told: Vec<String> = chosen
        .map(|(_, (time, _, text))| {
            let millis = time.as_nanos() / 1_000_000;
            format!("{}  {text}\n", styled(DIM, &format!("{:>6}.{:03}", millis / 1_000, millis % 1_000)))
        })
        .collect();
    match told.len().saturating_sub(MOST_LINES) {
        _ if told.is_empty() => String::new(),
        0 => told.concat() + "\n",
        earlier => format!("{FACT}({earlier} earlier events)\n{}\n", told[earlier..].concat()),
    }
}

/// A line for each server, with its rows of the narration's tables: its role, and then its log.
fn state(report: &RunReport, time: Time) -> String {
    let mut servers = BTreeMap::<&str, Vec<String>>::new();
    let tables = report.drawing().into_iter().flat_map(|drawing| &drawing.narration.tables);
    for (index, row) in tables.enumerate().flat_map(|(index, table)| table.rows.iter().map(move |row| (index, row))) {
        let Some((_, cells)) = row.states.iter().rfind(|(since, _)| *since <= time.as_nanos()) else { continue };
        let texts: Vec<&str> = cells.iter().map(|cell| cell.text.as_str()).collect();
        let text = if index == 0 { texts.join(", ") } else { format!("log [{}]", texts.join(",")) };
        servers.entry(&row.name).or_default().push(text);
    }
    let lines: String = servers.iter().map(|(name, parts)| fact(name, &wrapped(&parts.join(", "), FACT))).collect();
    if lines.is_empty() { lines } else { lines + "\n" }
}
