//! The story of a failure, told about its subject.
//!
//! A finding names what it is about: *coin 101*, *order 300*, *op39*. Of the events before it, those that mention this number are the
//! story, and what happened to other coins and orders meanwhile is not. So the story is told from a trace without them. Faults and
//! crashes stay, and so do the causes of the event itself.

use faultlab_check::{PropertyStatus, Violation};
use faultlab_core::actor::Line;
use faultlab_core::engine::ordered::OrderedSet;
use faultlab_core::engine::trace::{Record, RecordId, RecordKind, Trace};
use faultlab_report::failure::Failure;
use faultlab_scenario::RunReport;
use std::fmt::Write as _;

/// Numbers below this are counts, terms and places, which all events share.
const SUBJECT: u64 = 10;

/// How many causes of an event are kept, whatever they are about.
const CAUSES: usize = 6;

/// A state of so few lines is shown whole.
const LINES: usize = 5;

/// How many events show what a run was doing that did not come to an end.
const LAST: usize = 10;

/// The whole numbers of a text. A number with letters around it is a name or a length of time; `op39` is an operation.
fn numbers(text: &str) -> OrderedSet<u64> {
    let words = text.split(|letter: char| !(letter.is_alphanumeric() || matches!(letter, '.' | '%' | '@')));
    let number = |word: &str| word.trim_end_matches('.').trim_start_matches("op").parse().ok();
    words.filter_map(number).collect()
}

/// Whether a text has one of these numbers.
fn mentions(text: &str, subject: &OrderedSet<u64>) -> bool {
    numbers(text).iter().any(|number| subject.contains(number))
}

fn texts(what: &RecordKind) -> Vec<&str> {
    match what {
        RecordKind::Send { text, .. }
        | RecordKind::Deliver { text, .. }
        | RecordKind::Return { text, .. }
        | RecordKind::Write { text }
        | RecordKind::Invoke { text, .. } => vec![text],
        RecordKind::Timer { name, .. } => vec![name],
        _ => vec![],
    }
}

/// Whether it is something between nodes, and not something done to them.
fn is_routine(what: &RecordKind) -> bool {
    !texts(what).is_empty()
        || matches!(what, RecordKind::Sync { .. } | RecordKind::Note { .. } | RecordKind::Drop { .. })
}

/// The first failure of a run, with what its finding is about in the middle.
pub(crate) fn failure(report: &RunReport) -> Option<Failure> {
    let whole = report.failures.first()?;
    let property = report.properties.iter().find(|property| property.judged.claim.name == whole.property)?;
    let (PropertyStatus::Broken(violation), Some(trace)) = (&property.judged.standing, &report.trace) else {
        return Some(whole.clone());
    };
    let subject: OrderedSet<u64> = numbers(&violation.text).into_iter().filter(|number| *number >= SUBJECT).collect();
    let Some(records) = about(&subject, violation, &trace.records) else { return Some(whole.clone()) };
    let trace = Trace { header: trace.header.clone(), records, left_out: 0, gauges: Vec::new() };
    let mut scene = whole.scene.clone();
    let is_about = |line: &Line| mentions(&format!("{} {}", line.label, line.value), &subject);
    for node in &mut scene.nodes {
        if node.state.len() > LINES && node.state.iter().any(is_about) {
            node.state.retain(is_about);
        }
    }
    let mut told = Failure::of(&property.judged.claim, violation, scene, None, &trace);
    (told.contradicted, told.notation) = (whole.contradicted.clone(), whole.notation);
    told.diagram.retain(|line| !line.contains("Not shown of what came before"));
    let names: Vec<String> = subject.iter().map(u64::to_string).collect();
    told.diagram.push(format!("    Not shown: what is not about {}", names.join(" or ")));
    Some(told)
}

/// The records that a story about this needs; none if it would have nothing to tell.
fn about(subject: &OrderedSet<u64>, violation: &Violation, records: &[Record]) -> Option<Vec<Record>> {
    let find = |id: RecordId| records.binary_search_by_key(&id, |record| record.id).ok().map(|place| &records[place]);
    let mut kept: OrderedSet<RecordId> = OrderedSet::new();
    for anchor in [Some(violation.record), violation.against].into_iter().flatten() {
        // The event itself, with all that it did at once.
        let place = records.partition_point(|record| record.id <= anchor).checked_sub(1)?;
        let mut next = Some(&records[place]);
        for _ in 0..CAUSES {
            let Some(record) = next else { break };
            kept.insert(record.id);
            next = record.cause.and_then(find);
        }
    }
    let mut mentioned = 0;
    for record in records.iter().take_while(|record| record.id <= violation.record) {
        let told = texts(&record.what).iter().any(|text| mentions(text, subject));
        let effect =
            matches!(record.what, RecordKind::Write { .. } | RecordKind::Role { .. } | RecordKind::Return { .. });
        let follows = effect && record.cause.is_some_and(|cause| kept.contains(&cause));
        if told || follows || !is_routine(&record.what) {
            kept.insert(record.id);
        }
        mentioned += usize::from(told);
    }
    (mentioned > 1).then(|| records.iter().filter(|record| kept.contains(&record.id)).cloned().collect())
}

/// What a run was doing when it was stopped: its last events, a line each.
pub(crate) fn last_events(trace: &Trace) -> String {
    let nodes = &trace.header.nodes;
    let name = |node: usize| nodes.get(node).map_or("", |node| &node.name);
    let tell = |record: &Record| {
        let what = match &record.what {
            RecordKind::Deliver { from, text, .. } => format!("gets {text} from {}", name(from.index())),
            RecordKind::Timer { name, .. } => format!("timer {name}"),
            RecordKind::Invoke { text, .. } => format!("is asked: {text}"),
            _ => return None,
        };
        Some(format!(
            "{:>12}  {:<8} {what}",
            record.time.to_string(),
            record.node.map_or("", |node| name(node.index()))
        ))
    };
    let mut last: Vec<String> = trace.records.iter().rev().filter_map(tell).take(LAST).collect();
    last.reverse();
    let mut text = String::new();
    for mut line in last {
        for node in (0..nodes.len()).rev() {
            line = line.replace(&format!("#{node}"), name(node));
        }
        let _ = writeln!(text, "  {line}");
    }
    text
}
