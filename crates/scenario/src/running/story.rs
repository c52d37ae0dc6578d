//! Finds the moments of a story's captions in a run.

use super::run::RunReport;
use crate::reading::diagnostic::help_for;
use crate::tables::story::{CaptionTable, Edge, Number, StoryTable};
use faultlab_core::engine::trace::{RecordKind, Trace};
use faultlab_core::engine::{Share, Span, Time};
use faultlab_report::drawing::{Ink, Narration, Weight};
use faultlab_report::graph::{CallGraph, Numbers};
use faultlab_report::timeline;
use serde::Serialize;

/// How many sentences or cells of the run a message offers.
const EXAMPLES: usize = 4;

/// A story as the run explorer plays it.
#[derive(Clone, Debug, Serialize)]
pub struct Story {
    /// Empty if one of them does not fit: captions that a change has made false are worse than none.
    steps: Vec<Step>,
    cure: Option<String>,
    /// The first step that does not fit the run.
    pub misfit: Option<Misfit>,
}

/// Why a step does not fit a run.
#[derive(Clone, Debug, Serialize)]
pub struct Misfit {
    /// Its list in `[story]`: `step` or `cured`.
    #[serde(skip)]
    pub list: &'static str,
    pub index: usize,
    #[serde(skip)]
    pub message: String,
    #[serde(skip)]
    pub help: String,
    /// What it names, if the run has no such thing. Otherwise its moment never comes.
    name: Option<String>,
}

#[derive(Clone, Debug, Serialize)]
struct Step {
    say: String,
    time_ns: u64,
    /// The record of the event that it is about.
    record: Option<u64>,
    is_harm: bool,
    /// What it points at.
    look: Option<String>,
    /// The service whose `numbers` are charted. Without one, the users' are.
    service: Option<String>,
    numbers: Vec<Number>,
}

#[derive(Clone, Copy, Default)]
struct Moment {
    time: Time,
    record: Option<u64>,
    is_harm: bool,
}

/// The story of a run; none if the run has kept no trace.
pub(crate) fn of(story: &StoryTable, report: &RunReport) -> Option<Story> {
    let trace = report.trace.as_ref()?;
    let silent = Narration::default();
    let (end, cut) = timeline::ends(trace);
    let mut search = Search {
        report,
        trace,
        narration: report.drawing().map_or(&silent, |drawing| &drawing.narration),
        end: cut.unwrap_or(end),
        time: Time::ZERO,
        taken: Vec::new(),
    };
    let cure = story.cure.clone();
    let mut steps: Vec<Step> = Vec::new();
    for (index, caption) in story.step.iter().enumerate() {
        match search.step(caption, steps.last()) {
            Ok(step) => steps.push(step),
            Err(Lack { message, help, name }) => {
                let list = if story.is_of_cure { "cured" } else { "step" };
                let misfit = Some(Misfit { list, index, message, help, name });
                return Some(Story { steps: Vec::new(), cure, misfit });
            }
        }
    }
    Some(Story { steps, cure, misfit: None })
}

/// What a run lacks for a caption.
struct Lack {
    message: String,
    help: String,
    name: Option<String>,
}

struct Search<'r> {
    report: &'r RunReport,
    trace: &'r Trace,
    narration: &'r Narration,
    /// Where the trace ends.
    end: Time,
    /// The earliest time for the next caption.
    time: Time,
    /// The records that earlier captions are about, in order. Asking for the same again means the next one.
    taken: Vec<u64>,
}

impl Search<'_> {
    fn step(&mut self, caption: &CaptionTable, last: Option<&Step>) -> Result<Step, Lack> {
        self.check_names(caption)?;
        self.time = self.time.max(Time::ZERO + caption.at.unwrap_or_default());
        let moment = self.find(caption)?;
        self.time = moment.time;
        // A violation shares its event with the sentences that tell the harm, and several properties may be violated at once.
        if caption.violation.is_none() {
            self.taken.extend(moment.record);
        }
        let time_ns = moment.time.as_nanos();
        let record = match moment.record {
            Some(record) => caption.fault.is_none().then_some(record),
            // Other events may follow in the same nanosecond, and the picture should not move on to them.
            None => last.filter(|last| last.time_ns == time_ns).and_then(|last| last.record),
        };
        let service = if caption.when.is_empty() { &caption.look } else { &caption.service };
        Ok(Step {
            say: caption.say.clone(),
            time_ns,
            record,
            is_harm: moment.is_harm,
            look: caption.look.clone().or_else(|| caption.service.clone()),
            service: service.clone(),
            numbers: caption.when.keys().copied().collect(),
        })
    }

    fn check_names(&self, caption: &CaptionTable) -> Result<(), Lack> {
        let services = Vec::from_iter(self.report.graph().iter().flat_map(|graph| &graph.nodes).map(|it| &*it.name));
        let mut shown = match services.is_empty() {
            true => self.trace.header.nodes.iter().map(|node| node.name.as_str()).collect(),
            false => services.clone(),
        };
        let tables = self.narration.tables.iter().filter(|it| it.rows.iter().any(|row| !row.states.is_empty()));
        shown.extend(tables.map(|table| table.title));
        shown.extend(self.report.drawing().filter(|it| !it.panels.is_empty()).map(|drawing| drawing.name));
        for (name, known) in [(&caption.service, services), (&caption.look, shown)] {
            if let Some(name) = name.as_deref().filter(|name| !known.contains(name)) {
                let message = format!("the run shows nothing that is called \"{name}\"");
                return Err(Lack { message, help: help_for("names", name, known), name: Some(name.to_owned()) });
            }
        }
        Ok(())
    }

    fn find(&self, caption: &CaptionTable) -> Result<Moment, Lack> {
        let from = self.time;
        let lack = |what: String, help: String| Lack { message: format!("from {from} on, {what}"), help, name: None };
        if from > self.end {
            let help = "choose an earlier `at`, or a greater `duration` or `limits.trace`".to_owned();
            return Err(lack(format!("there is nothing to show: the trace ends at {}", self.end), help));
        }
        if let Some(words) = &caption.event {
            let found = self.sentences().find(|(_, text)| has_words(text, words)).map(|(moment, _)| moment);
            let help = || examples("sentences", self.sentences().map(|(_, text)| text));
            return found.ok_or_else(|| lack(format!("no sentence has the words \"{words}\""), help()));
        }
        if let Some(words) = &caption.cell {
            let cells = || self.cells().filter(|(_, text)| has_words(text, words));
            let found = cells().map(|(moment, _)| moment).min_by_key(|moment| moment.time);
            let help = || examples("cells", self.cells().map(|(_, text)| text));
            return found.ok_or_else(|| lack(format!("no cell has the words \"{words}\""), help()));
        }
        if let Some(name) = &caption.violation {
            let found = self.record(|what| matches!(what, RecordKind::Violation { property, .. } if property == name));
            let violated = examples("violated properties", self.report.violations().map(|(name, _)| name));
            let found = found.ok_or_else(|| lack(format!("`{name}` is not violated"), violated))?;
            return Ok(Moment { is_harm: true, ..found });
        }
        let (found, what) = match caption.fault {
            Some(Edge::Begins) => (self.record(|it| matches!(it, RecordKind::FaultBegin { .. })), "no fault begins"),
            Some(Edge::Ends) => (self.record(|it| matches!(it, RecordKind::FaultEnd { .. })), "no fault ends"),
            None if caption.when.is_empty() => return Ok(Moment { time: from, ..Moment::default() }),
            None => return self.slice(caption).map_err(|help| lack("no slice of the run keeps `when`".into(), help)),
        };
        found.ok_or_else(|| lack(what.to_owned(), "compare the order of the steps with the times of the faults".into()))
    }

    /// Whether a record comes after those of the earlier captions.
    fn is_ahead(&self, record: u64, time: Time) -> bool {
        time >= self.time && self.taken.last().is_none_or(|last| record > *last)
    }

    fn record(&self, is_wanted: impl Fn(&RecordKind) -> bool) -> Option<Moment> {
        // A violation may be the very record that the caption before is about.
        let is_ahead = |what, id: u64, time| self.is_ahead(id + u64::from(is_violation(what)), time);
        let found = self.trace.records.iter().find(|it| is_wanted(&it.what) && is_ahead(&it.what, it.id.0, it.time))?;
        Some(Moment { time: found.time, record: Some(found.id.0), is_harm: self.does_harm(found.id.0) })
    }

    fn does_harm(&self, record: u64) -> bool {
        let events = &self.narration.events;
        let own = events[events.partition_point(|event| event.record < record)..].iter();
        own.take_while(|event| event.record == record).any(|event| event.weight == Weight::Harm)
    }

    /// The sentences that are yet to come.
    fn sentences(&self) -> impl Iterator<Item = (Moment, &str)> {
        self.narration.events.iter().filter_map(|event| {
            let index = self.trace.records.binary_search_by_key(&event.record, |record| record.id.0).ok()?;
            let time = self.trace.records[index].time;
            let moment = Moment { time, record: Some(event.record), is_harm: self.does_harm(event.record) };
            self.is_ahead(event.record, time).then_some((moment, event.text.as_str()))
        })
    }

    /// The cells that are shown now or later, row by row.
    fn cells(&self) -> impl Iterator<Item = (Moment, &str)> {
        let end = self.narration.ends_at.unwrap_or(u64::MAX).min(self.end.as_nanos().saturating_add(1));
        self.narration.tables.iter().flat_map(|table| &table.rows).flat_map(move |row| {
            let untils = row.states.iter().skip(1).map(|(since, _)| *since).chain([end]);
            row.states.iter().zip(untils).flat_map(move |((since, cells), until)| {
                let time = Time::from_nanos(*since).max(self.time);
                let shown = cells.iter().filter(move |_| time.as_nanos() < until.min(end));
                shown.map(move |cell| (Moment { time, record: None, is_harm: cell.ink == Ink::Wrong }, &*cell.text))
            })
        })
    }

    /// The middle of the first slice of the call graph that keeps the bounds. The error says which values there are.
    fn slice(&self, caption: &CaptionTable) -> Result<Moment, String> {
        let graph = self.report.graph().ok_or("`when` needs a call graph, which the pattern `services` has")?;
        let service = caption.service.as_deref().and_then(|name| graph.service(name)).unwrap_or(graph.users());
        let middle = |slice| (graph.start_of(slice) + length_of(graph, slice) / 2).max(self.time);
        let is_ahead = |slice: &usize| graph.start_of(slice + 1) > self.time && middle(*slice) <= self.end;
        let slices = || (0..graph.slices()).filter(is_ahead);
        let value = |number, slice: usize| value_of(number, &service.slices[slice], length_of(graph, slice));
        let fits = |slice: &usize| {
            caption.when.iter().all(|(number, bound)| value(*number, *slice).is_some_and(|value| bound.allows(value)))
        };
        if let Some(slice) = slices().find(fits) {
            return Ok(Moment { time: middle(slice), ..Moment::default() });
        }
        let range = |number: &Number| {
            let values = || slices().filter_map(|slice| value(*number, slice));
            let [least, most] = [values().min(), values().max()].map(|value| shown(*number, value));
            format!("`{}` is from {least} to {most}", format!("{number:?}").to_lowercase())
        };
        Err(format!("for {}, {}", service.name, Vec::from_iter(caption.when.keys().map(range)).join(", and ")))
    }
}

/// Whether a text contains these letters, but not as part of a longer number: "$2" is not in "$20".
fn has_words(text: &str, words: &str) -> bool {
    let is_digit = |letter: char| letter.is_ascii_digit();
    text.match_indices(words).any(|(start, _)| {
        let is_cut_before = words.starts_with(is_digit) && text[..start].ends_with(is_digit);
        let is_cut_after = words.ends_with(is_digit) && text[start + words.len()..].starts_with(is_digit);
        !is_cut_before && !is_cut_after
    })
}

fn is_violation(record: &RecordKind) -> bool {
    matches!(record, RecordKind::Violation { .. })
}

fn length_of(graph: &CallGraph, slice: usize) -> Span {
    graph.start_of(slice + 1).since(graph.start_of(slice))
}

/// A number of a slice in the unit of its bound, rounded as the charts show it.
fn value_of(number: Number, numbers: &Numbers, length: Span) -> Option<u64> {
    let rounded = |part: u64, whole: u64| (part + whole / 2).checked_div(whole);
    match number {
        Number::Requests => rounded(numbers.requests.saturating_mul(1_000_000_000), length.as_nanos()),
        Number::Failed => rounded(numbers.errors.sum() * 1_000_000, numbers.errors.sum() + numbers.ok),
        Number::P99 => numbers.p99.map(Span::as_nanos),
        Number::Busy => Some(rounded(numbers.busy.as_ppm().into(), 10_000)? * 10_000),
        Number::Queue => Some(numbers.queue),
        Number::Instances => Some(numbers.instances.into()),
    }
}

fn shown(number: Number, value: Option<u64>) -> String {
    match (number, value) {
        (_, None) => "none".to_owned(),
        (Number::Failed | Number::Busy, Some(ppm)) => Share::from_ppm(ppm as u32).to_string(),
        (Number::P99, Some(nanos)) => Span::from_nanos(nanos).to_string(),
        (_, Some(count)) => count.to_string(),
    }
}

/// The first few different texts, as help.
fn examples<'t>(what: &str, texts: impl Iterator<Item = &'t str>) -> String {
    let mut shown = Vec::new();
    for text in texts {
        if shown.len() == EXAMPLES {
            break;
        }
        if !shown.contains(&text) {
            shown.push(text);
        }
    }
    match shown.is_empty() {
        true => format!("the run has no {what} there"),
        false => format!("among the {what} of the run are \"{}\"", shown.join("\", \"")),
    }
}
