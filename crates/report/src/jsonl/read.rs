//! The way back: from lines to a trace.
//!
//! The file leaves out what readers of a trace do not need, and this comes back empty: gauges, and the random bits by which a
//! message was altered. All else comes back as it was.

use super::{FORMAT_VERSION, Values};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::engine::signed::SignedSpan;
use faultlab_core::engine::trace::{
    Delivery, DropReason, Header, Impairment, NodeInfo, Outcome, Record, RecordId, RecordKind, Trace,
};
use faultlab_core::engine::{NodeId, Span, Time};
use serde::Deserialize;
use std::io::{self, BufRead};

/// Why a trace cannot be read.
#[derive(Debug, thiserror::Error)]
pub enum ReadError {
    /// The file cannot be read, or is no text.
    #[error("line {line}: {error}")]
    Io {
        /// The line, from 1.
        line: usize,
        error: io::Error,
    },
    /// It is the trace of a Faultlab that writes another format.
    #[error("it has version {0} of the format, and this faultlab reads version {FORMAT_VERSION}")]
    Version(u64),
    /// A line is not what it should be.
    #[error("line {line}: {reason}")]
    Line {
        /// The line, from 1.
        line: usize,
        reason: String,
    },
}

#[derive(Deserialize)]
struct HeaderLine {
    format: String,
    format_version: u64,
    version: String,
    pattern: String,
    title: String,
    seed: u64,
    duration_ns: u64,
    nodes: Vec<NodeLine>,
    left_out: u64,
}

#[derive(Deserialize)]
struct NodeLine {
    name: String,
    client: bool,
    region: Option<String>,
}

#[derive(Deserialize)]
struct RecordLine {
    id: u64,
    t: u64,
    cause: Option<u64>,
    node: Option<String>,
    #[serde(flatten)]
    event: Event,
}

#[derive(Deserialize)]
#[serde(tag = "event", rename_all = "snake_case")]
enum Event {
    Start {
        incarnation: u32,
    },
    Send {
        to: String,
        kind: String,
        text: String,
        #[serde(flatten)]
        passage: WrittenDelivery,
    },
    Deliver {
        from: String,
        kind: String,
        text: String,
        waited_ns: u64,
    },
    Drop {
        from: Option<String>,
        kind: String,
        reason: Reason,
    },
    Timer {
        name: String,
        waited_ns: u64,
    },
    Invoke {
        op: u64,
        text: String,
    },
    Return {
        op: u64,
        text: String,
        outcome: Ending,
    },
    Write {
        text: String,
    },
    Sync {
        writes: u64,
    },
    Role {
        role: String,
    },
    Note {
        name: String,
        amount: u64,
    },
    FaultBegin {
        fault: u32,
        text: String,
        groups: Vec<Vec<String>>,
        #[serde(default)]
        ends: Vec<String>,
    },
    FaultEnd {
        fault: u32,
    },
    Settle {
        text: String,
        groups: Vec<Vec<String>>,
    },
    Crash {
        lost_writes: u64,
    },
    Pause,
    Resume,
    Impaired {
        impairment: String,
    },
    Mended {
        impairment: String,
    },
    TornWrite,
    DiskFailed {
        impairment: String,
    },
    ClockStep {
        by_ns: i64,
    },
    Panic {
        text: String,
    },
    Violation {
        property: String,
        text: String,
    },
}

#[derive(Deserialize)]
#[serde(tag = "passage", rename_all = "snake_case")]
enum WrittenDelivery {
    Arrives { at: u64 },
    Duplicated { at: u64, again: u64 },
    Lost,
    Cut,
    Capped,
    Dropped,
    Corrupted,
    Overflowed,
    Clogged { by: u32 },
    Altered { at: u64 },
}

#[derive(Deserialize)]
#[serde(rename_all = "snake_case")]
enum Reason {
    Down,
    InboxFull,
}

#[derive(Deserialize)]
#[serde(rename_all = "snake_case")]
enum Ending {
    Ok,
    Failed,
    Unknown,
}

/// The name of the format, which the first value has.
const FORMAT: &str = "faultlab-trace";

/// The same input if it begins as a trace does, whatever program wrote it; `None` if it is something else.
pub fn recognised<R: BufRead>(mut input: R) -> io::Result<Option<io::Chain<io::Cursor<String>, R>>> {
    #[derive(Deserialize)]
    struct Name {
        format: String,
    }

    let first = Values::new(&mut input).next()?.map(|text| text.to_owned() + "\n");
    let name = first.as_ref().and_then(|text| serde_json::from_str::<Name>(text).ok());
    // A pipe cannot be read twice, so what was read is put before the rest.
    let whole = |first| io::Read::chain(io::Cursor::new(first), input);
    Ok(first.filter(|_| name.is_some_and(|name| name.format == FORMAT)).map(whole))
}

/// Reads what [`write()`](super::write()) wrote.
///
/// # Errors
/// If a line cannot be read; the error names the first such line.
pub fn read(input: impl BufRead) -> Result<Trace, ReadError> {
    let mut records = Vec::new();
    let trace = read_each(input, &mut |record| records.push(record))?;
    Ok(Trace { records, ..trace })
}

/// Reads a trace and hands over its records one by one, in order, so that a trace of any length takes no memory. The trace that is returned
/// has no records.
///
/// # Errors
/// If a line cannot be read; the error names the first such line.
pub fn read_each(input: impl BufRead, hear: &mut dyn FnMut(Record)) -> Result<Trace, ReadError> {
    let mut values = Values::new(input);
    let header: HeaderLine =
        next(&mut values)?.ok_or_else(|| ReadError::Line { line: 1, reason: "it is empty".into() })?;
    if header.format != FORMAT {
        let reason = format!("expected the format `{FORMAT}`, found `{}`", header.format);
        return Err(ReadError::Line { line: values.line(), reason });
    }
    if header.format_version != FORMAT_VERSION {
        return Err(ReadError::Version(header.format_version));
    }
    let mut names = Names::of(&header.nodes);
    let mut last = (Time::ZERO, RecordId(0));
    while let Some(found) = next::<RecordLine>(&mut values)? {
        let fail = |reason| ReadError::Line { line: values.line(), reason };
        let record = names.record(found).map_err(fail)?;
        if last > (record.time, record.id) {
            return Err(fail("it comes before the line above it; were lines sorted or joined?".into()));
        }
        last = (record.time, record.id);
        hear(record);
    }
    Ok(Trace { left_out: header.left_out, header: header.into(), records: Vec::new(), gauges: Vec::new() })
}

/// The next value, if there is one.
fn next<T: for<'t> Deserialize<'t>>(values: &mut Values<impl BufRead>) -> Result<Option<T>, ReadError> {
    let found = values.next().map(|text| text.map(serde_json::from_str));
    let parsed = match found {
        Err(error) => return Err(ReadError::Io { line: values.line(), error }),
        Ok(None) => return Ok(None),
        Ok(Some(parsed)) => parsed,
    };
    let line = values.line();
    parsed.map(Some).map_err(|error: serde_json::Error| {
        let reason = error.to_string();
        // Every line stands alone, so the place within the text says nothing.
        let reason = reason.split(" at line ").next().unwrap_or_default().to_owned();
        ReadError::Line { line, reason }
    })
}

impl From<HeaderLine> for Header {
    fn from(line: HeaderLine) -> Self {
        let node = |NodeLine { name, client, region }| NodeInfo { name, client, region };
        Self {
            version: line.version,
            title: line.title,
            pattern: line.pattern,
            seed: line.seed,
            duration: Span::from_nanos(line.duration_ns),
            nodes: line.nodes.into_iter().map(node).collect(),
        }
    }
}

struct Names {
    nodes: OrderedMap<String, NodeId>,
    /// Kinds, roles and counters are names in the source of some pattern, a few dozen of them. Each is kept once for as long as
    /// the process lives, as if it stood in ours.
    kept: OrderedSet<&'static str>,
}

impl Names {
    fn of(nodes: &[NodeLine]) -> Self {
        let nodes = nodes.iter().zip(0..).map(|(node, number)| (node.name.clone(), NodeId(number)));
        Self { nodes: nodes.collect(), kept: OrderedSet::new() }
    }

    fn keep(&mut self, name: String) -> &'static str {
        if let Some(kept) = self.kept.get(name.as_str()) {
            return kept;
        }
        let kept: &'static str = Box::leak(name.into_boxed_str());
        self.kept.insert(kept);
        kept
    }

    /// A node that the header does not know stands there by its number: `#9`.
    fn node(&self, name: &str) -> Result<NodeId, String> {
        let numbered = || name.strip_prefix('#').and_then(|number| number.parse().ok()).map(NodeId);
        let found = self.nodes.get(name).copied().or_else(numbered);
        found.ok_or_else(|| format!("the first line names no node `{name}`"))
    }

    fn list(&self, names: &[String]) -> Result<Vec<NodeId>, String> {
        names.iter().map(|name| self.node(name)).collect()
    }

    fn groups(&self, groups: &[Vec<String>]) -> Result<Vec<Vec<NodeId>>, String> {
        groups.iter().map(|group| self.list(group)).collect()
    }

    fn record(&mut self, line: RecordLine) -> Result<Record, String> {
        Ok(Record {
            id: RecordId(line.id),
            time: Time::from_nanos(line.t),
            cause: line.cause.map(RecordId),
            node: line.node.map(|name| self.node(&name)).transpose()?,
            what: self.what(line.event)?,
        })
    }

    fn what(&mut self, event: Event) -> Result<RecordKind, String> {
        Ok(match event {
            Event::Start { incarnation } => RecordKind::Start { incarnation },
            Event::Send { to, kind, text, passage } => {
                RecordKind::Send { to: self.node(&to)?, kind: self.keep(kind), text, passage: passage.into() }
            }
            Event::Deliver { from, kind, text, waited_ns } => {
                let waited = Span::from_nanos(waited_ns);
                RecordKind::Deliver { from: self.node(&from)?, kind: self.keep(kind), text, waited }
            }
            Event::Drop { from, kind, reason } => {
                let from = from.map(|name| self.node(&name)).transpose()?;
                let reason = match reason {
                    Reason::Down => DropReason::Down,
                    Reason::InboxFull => DropReason::InboxFull,
                };
                RecordKind::Drop { from, kind: self.keep(kind), reason }
            }
            Event::Timer { name, waited_ns } => RecordKind::Timer { name, waited: Span::from_nanos(waited_ns) },
            Event::Invoke { op, text } => RecordKind::Invoke { op, text },
            Event::Return { op, text, outcome } => {
                let outcome = match outcome {
                    Ending::Ok => Outcome::Ok,
                    Ending::Failed => Outcome::Failed,
                    Ending::Unknown => Outcome::Unknown,
                };
                RecordKind::Return { op, text, outcome }
            }
            Event::Write { text } => RecordKind::Write { text },
            Event::Sync { writes } => RecordKind::Sync { writes },
            Event::Role { role } => RecordKind::Role { role: self.keep(role) },
            Event::Note { name, amount } => RecordKind::Note { name: self.keep(name), amount },
            Event::FaultBegin { fault, text, groups, ends } => RecordKind::FaultBegin {
                fault,
                text: text.into(),
                groups: self.groups(&groups)?,
                ends: self.list(&ends)?,
            },
            Event::FaultEnd { fault } => RecordKind::FaultEnd { fault },
            Event::Settle { text, groups } => {
                RecordKind::Settle { text: text.into(), core: self.groups(&groups)?.concat() }
            }
            Event::Crash { lost_writes } => RecordKind::Crash { lost_writes },
            Event::Pause => RecordKind::Pause,
            Event::Resume => RecordKind::Resume,
            Event::Impaired { impairment } => RecordKind::Impaired { by: impairment_of(&impairment)? },
            Event::Mended { impairment } => RecordKind::Mended { of: impairment_of(&impairment)? },
            Event::TornWrite => RecordKind::TornWrite,
            Event::DiskFailed { impairment } => RecordKind::DiskFailed { by: impairment_of(&impairment)? },
            Event::ClockStep { by_ns } => {
                let far = Span::from_nanos(by_ns.unsigned_abs());
                RecordKind::ClockStep {
                    by: if by_ns < 0 { SignedSpan::backwards(far) } else { SignedSpan::forwards(far) },
                }
            }
            Event::Panic { text } => RecordKind::Panic { text },
            Event::Violation { property, text } => RecordKind::Violation { property, text: text.into() },
        })
    }
}

fn impairment_of(word: &str) -> Result<Impairment, String> {
    let known = Impairment::ALL.iter().copied().find(|one| one.word() == word);
    known.ok_or_else(|| format!("there is no impairment `{word}`"))
}

impl From<WrittenDelivery> for Delivery {
    fn from(written: WrittenDelivery) -> Self {
        let time = Time::from_nanos;
        match written {
            WrittenDelivery::Arrives { at } => Self::Arrives { at: time(at) },
            WrittenDelivery::Duplicated { at, again } => Self::Duplicated { at: time(at), again: time(again) },
            WrittenDelivery::Lost => Self::Lost,
            WrittenDelivery::Cut => Self::Cut,
            WrittenDelivery::Capped => Self::Capped,
            WrittenDelivery::Dropped => Self::Dropped,
            WrittenDelivery::Corrupted => Self::Corrupted,
            WrittenDelivery::Overflowed => Self::Overflowed,
            WrittenDelivery::Clogged { by } => Self::Clogged { by, place: 0 },
            WrittenDelivery::Altered { at } => Self::Altered { at: time(at), by: 0 },
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn written(trace: &Trace) -> String {
        let mut bytes = Vec::new();
        super::super::write(trace, &mut bytes).unwrap();
        String::from_utf8(bytes).unwrap()
    }

    #[test]
    fn what_is_written_is_read_back() {
        let text = written(&super::super::tests::sample());
        let back = read(text.as_bytes()).unwrap();
        assert_eq!(written(&back), text);
        assert_eq!(back.header, super::super::tests::sample().header);
    }

    #[test]
    fn what_is_wrong_is_named_with_its_line() {
        let text = written(&super::super::tests::sample());
        let after = |from: &str, to: &str| {
            assert!(text.contains(from), "{from}");
            read(text.replacen(from, to, 1).as_bytes()).unwrap_err().to_string()
        };
        assert!(after("\"format_version\":1", "\"format_version\":2").contains("version 2"));
        assert_eq!(after("\"to\":\"c1\"", "\"to\":\"c7\""), "line 3: the first line names no node `c7`");
        assert_eq!(after("\"incarnation\":0", "\"incarnations\":0"), "line 2: missing field `incarnation`");
        assert!(after("\"event\":\"send\"", "\"event\":\"sned\"").starts_with("line 3: unknown variant `sned`"));
        assert!(after("\"t\":300,", "\"t\":100,").starts_with("line 5: it comes before the line above"));
        let cut = &text[..text.len() - 20];
        assert!(read(cut.as_bytes()).unwrap_err().to_string().contains("EOF while parsing"));
    }
}
