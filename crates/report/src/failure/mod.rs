//! The failure card: explains a violation to readers who did not write the code that broke.
//!
//! It shows the property, what was seen, the event, the faults until then, what led to the event as a space-time diagram, what
//! the event changed, the state of the nodes, and the command that replays the run. It should be enough to understand what
//! happened without another tool, so it selects: of thousands of past events it shows about thirty (`past`), among them those that are about
//! what the finding names (`named`). Of two long values it shows in what they differ (`difference`).

mod diagram;
mod difference;
mod named;
mod past;
mod states;

use crate::words::{WIDTH, clip, clock, line, wrap};
use faultlab_check::violation::{Change, Scene};
use faultlab_check::{Property, Violation};
use faultlab_core::engine::Time;
use faultlab_core::engine::trace::{Record, RecordId, RecordKind, Trace};
use past::Past;
use serde::Serialize;
use std::fmt::{self, Formatter};

/// How many faults are told.
const FAULTS: usize = 10;

/// How many lines a fact may take. A finding or a cure often ends with its decisive words.
const FACT_LINES: usize = 10;

/// A property that broke, with all that there is to say about it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Failure {
    #[serde(skip)]
    pub property: &'static str,
    /// The property as a sentence.
    #[serde(skip)]
    pub claim: &'static str,
    #[serde(skip)]
    pub seen: String,
    /// How to read what the pattern abbreviates; empty if nothing.
    #[serde(skip)]
    pub notation: &'static str,
    #[serde(skip)]
    pub when: Time,
    /// The event after which it was seen; `None` if it was seen when the run was over, or if the trace was cut before.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub event: Option<String>,
    /// The faults that had begun, the oldest first, with when each began and ended.
    pub faults: Vec<String>,
    /// What led to it, the oldest first.
    pub past: Vec<String>,
    /// How many messages, timers and operations of the past were left out.
    pub past_left_out: usize,
    /// The past as a diagram.
    #[serde(skip)]
    pub diagram: Vec<String>,
    /// What the event that this one contradicts had changed: on which node, and what.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub contradicted: Vec<(String, Vec<Change>)>,
    /// The nodes and the open operations.
    #[serde(flatten)]
    pub scene: Scene,
}

impl Failure {
    /// Tells a violation, seen in `scene`; `against` is how things stood after the event that it contradicts.
    pub fn of(claim: &Property, violation: &Violation, scene: Scene, against: Option<&Scene>, trace: &Trace) -> Self {
        let last = violation.record;
        let past = match violation.event {
            Some(_) => {
                let nodes = &trace.header.nodes;
                let names = (named::named(&violation.text, nodes), named::nodes_named(&violation.text, nodes));
                Past::of(&trace.records, last, violation.against, (&names.0, &names.1))
            }
            None => Past::default(),
        };
        let tell = |record: &Record| line(record, &trace.header.nodes);
        let event = past.told.iter().find(|(moment, _)| Some(moment.record.id) == past.event);
        Self {
            property: claim.name,
            claim: claim.claim,
            seen: violation.text.to_string(),
            notation: "",
            when: violation.time,
            event: event.map(|(moment, _)| tell(moment.record)),
            faults: faults(trace, last),
            past: past.told.iter().map(|(moment, _)| tell(moment.record)).collect(),
            past_left_out: past.left_out.iter().sum(),
            diagram: diagram::draw(&past, trace),
            contradicted: against.map_or_else(Vec::new, Scene::changes),
            scene,
        }
    }

    /// The whole card; `replay` is the command that shows it again.
    ///
    /// Each of the `facts` has a label of at most eight letters. They stand before the faults and the diagram.
    pub fn card_with(&self, facts: &[(&str, String)], replay: &str) -> String {
        format!("{}  Replay: {replay}\n", Card { failure: self, more: facts })
    }
}

/// The faults that had begun by then and had an effect, in words.
fn faults(trace: &Trace, last: RecordId) -> Vec<String> {
    let seconds = |time: Time| clock(time).trim_end_matches('0').trim_end_matches('.').to_owned() + "s";
    let mut faults: Vec<(u32, Time, Option<Time>, &str)> = Vec::new();
    for record in trace.records.iter().take_while(|record| record.id <= last) {
        match &record.what {
            RecordKind::FaultBegin { fault, text, .. } => faults.push((*fault, record.time, None, text)),
            RecordKind::FaultEnd { fault } => {
                if let Some(open) = faults.iter_mut().rev().find(|(number, _, end, _)| number == fault && end.is_none())
                {
                    open.2 = Some(record.time);
                }
            }
            _ => {}
        }
    }
    let met = faults.into_iter().filter(|(.., text)| !text.contains(" no node"));
    met.map(|(_, begin, end, text)| match end {
        Some(end) if end == begin => format!("at {}: {text}", seconds(begin)),
        Some(end) => format!("{} to {}: {text}", seconds(begin), seconds(end)),
        None => format!("from {} on: {text}", seconds(begin)),
    })
    .collect()
}

impl fmt::Display for Failure {
    fn fmt(&self, out: &mut Formatter<'_>) -> fmt::Result {
        Card { failure: self, more: &[] }.fmt(out)
    }
}

/// A failure, and facts about it that only its scenario knows.
struct Card<'a> {
    failure: &'a Failure,
    more: &'a [(&'a str, String)],
}

impl fmt::Display for Card<'_> {
    fn fmt(&self, out: &mut Formatter<'_>) -> fmt::Result {
        let Failure { property, claim, seen, notation, when, event, scene, faults, diagram, contradicted, .. } =
            self.failure;
        writeln!(out, "How {property} broke")?;
        let none = || format!("none; it was seen at {when}, looking back at the whole run");
        let event = event.as_ref().map_or_else(none, |event| event.trim_start().to_owned());
        let facts = [("Property", *claim), ("Seen", seen), ("Event", &event), ("Notation", *notation)];
        let more = self.more.iter().map(|(label, text)| (*label, text.as_str()));
        for (label, text) in facts.into_iter().chain(more).filter(|(_, text)| !text.is_empty()) {
            let lines = wrap(text, &" ".repeat(12), FACT_LINES);
            write!(out, "  {:10}{}", format!("{label}:"), lines.trim_start())?;
        }
        if !faults.is_empty() {
            writeln!(out, "\n  Faults until then")?;
            if let more @ 1.. = faults.len().saturating_sub(FAULTS) {
                writeln!(out, "    {more} earlier ones are left out")?;
            }
            for fault in &faults[faults.len().saturating_sub(FAULTS)..] {
                writeln!(out, "    {}", clip(fault, WIDTH - 4))?;
            }
        }
        if !diagram.is_empty() {
            writeln!(out, "\n  What led to it")?;
            diagram.iter().try_for_each(|line| writeln!(out, "{line}"))?;
        }
        states::changes("What it contradicts had changed on", contradicted, out)?;
        states::changes("What the event changed on", &scene.changes(), out)?;
        states::standings(scene, seen, out)
    }
}
