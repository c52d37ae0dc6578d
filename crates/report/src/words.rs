//! Records in words, and texts that fit a page.

use crate::lines::broken;
use faultlab_check::violation::named;
use faultlab_core::engine::trace::{NodeInfo, Outcome, Record, RecordKind};
use faultlab_core::engine::{NodeId, Span, Time};

/// No line of a card is longer than this, in characters.
pub const WIDTH: usize = 100;

/// The name of a node.
pub fn name(nodes: &[NodeInfo], id: NodeId) -> String {
    nodes.get(id.index()).map_or_else(|| id.to_string(), |node| node.name.clone())
}

/// A text in which nodes have their names: `#3` becomes `n4`.
pub fn with_names(text: &str, nodes: &[NodeInfo]) -> String {
    named(text, |id| nodes.get(id.index()).map(|node| node.name.clone()))
}

/// A moment to the microsecond: `9.903682`.
pub fn clock(time: Time) -> String {
    format!("{}.{:06}", time.as_nanos() / 1_000_000_000, time.as_nanos() % 1_000_000_000 / 1_000)
}

/// A length of time with at most three digits that matter: `10.2ms`. From an hour on it is [`long`].
pub fn short(span: Span) -> String {
    if let Some(text) = long(span) {
        return text;
    }
    let nanos = span.as_nanos();
    let unit = 10_u64.pow(nanos.checked_ilog10().unwrap_or(0).saturating_sub(2));
    Span::from_nanos(nanos.saturating_add(unit / 2) / unit * unit).to_string()
}

/// An hour or more, to the second: `2 d 12 h`, `19 h 1 min 8 s`.
pub fn long(span: Span) -> Option<String> {
    let seconds = span.as_nanos() / 1_000_000_000;
    if seconds < 3_600 {
        return None;
    }
    let parts = [(seconds / 86_400, "d"), (seconds / 3_600 % 24, "h"), (seconds / 60 % 60, "min"), (seconds % 60, "s")];
    let parts = parts.iter().filter(|(number, _)| *number > 0).map(|(number, unit)| format!("{number} {unit}"));
    Some(parts.collect::<Vec<_>>().join(" "))
}

/// A moment to the tenth of a second: `20 s`, `35.5 s`.
pub fn seconds(time: Time) -> String {
    if let Some(text) = long(time.since(Time::ZERO)) {
        return text;
    }
    let tenths = time.as_nanos() / 100_000_000;
    match tenths % 10 {
        0 => format!("{} s", tenths / 10),
        tenth => format!("{}.{tenth} s", tenths / 10),
    }
}

/// A record as a line: when, where, what.
pub fn line(record: &Record, nodes: &[NodeInfo]) -> String {
    let who = record.node.map_or_else(|| "world".into(), |node| name(nodes, node));
    let words = with_names(&words(&record.what, |id| name(nodes, id)), nodes);
    format!("{:>11}s  {who:<6} {words}", clock(record.time))
}

/// What a record says.
pub fn words(what: &RecordKind, name: impl Fn(NodeId) -> String) -> String {
    match what {
        RecordKind::Start { incarnation: 0 } => "starts".into(),
        RecordKind::Start { .. } => "starts again".into(),
        RecordKind::Send { to, text, .. } => format!("sends {text} to {}", name(*to)),
        RecordKind::Deliver { from, text, .. } => format!("gets {text} from {}", name(*from)),
        RecordKind::Drop { kind, .. } => format!("drops {kind}"),
        RecordKind::Timer { name, .. } => format!("timer {name} goes off"),
        RecordKind::Invoke { op, text } => format!("is asked: {text} (op {op})"),
        RecordKind::Return { op, text, outcome } => match outcome {
            Outcome::Ok => format!("answers: {text} (op {op})"),
            Outcome::Failed => format!("refuses: {text} (op {op})"),
            Outcome::Unknown => format!("gives up (op {op})"),
        },
        RecordKind::Write { text } => format!("writes {text}"),
        RecordKind::Sync { writes: 1 } => "1 write is durable".into(),
        RecordKind::Sync { writes } => format!("{writes} writes are durable"),
        RecordKind::Role { role } => format!("becomes {role}"),
        RecordKind::Note { name, amount } => format!("counts {name} +{amount}"),
        RecordKind::FaultBegin { text, .. } => format!("fault begins: {text}"),
        RecordKind::FaultEnd { fault } => format!("fault {} ends", fault + 1),
        RecordKind::Settle { text, .. } => text.to_string(),
        RecordKind::Crash { lost_writes: 0 } => "crashes".into(),
        RecordKind::Crash { lost_writes: 1 } => "crashes and loses 1 write".into(),
        RecordKind::Crash { lost_writes } => format!("crashes and loses {lost_writes} writes"),
        RecordKind::Pause => "is paused".into(),
        RecordKind::Resume => "goes on".into(),
        RecordKind::Impaired { by } => format!("from now on: {}", by.word()),
        RecordKind::Mended { of } => format!("no longer: {}", of.word()),
        RecordKind::TornWrite => "finds its last record torn".into(),
        RecordKind::DiskFailed { by } => format!("stops: {}", by.word()),
        RecordKind::ClockStep { by } => format!("clock is set by {by}"),
        RecordKind::Panic { text } => format!("panics: {text}"),
        RecordKind::Violation { property, text } => format!("{property} is violated: {text}"),
    }
}

/// The beginning of a text of which no more than `most` characters fit.
pub fn clip(text: &str, most: usize) -> String {
    if text.chars().count() <= most {
        return text.to_owned();
    }
    let mut short: String = text.chars().take(most.saturating_sub(1)).collect();
    short.push('…');
    short
}

/// Breaks a text between words into at most `most` lines that fit the page, each behind an indent.
pub fn wrap(text: &str, indent: &str, most: usize) -> String {
    let room = WIDTH - indent.chars().count();
    let mut lines: Vec<String> = broken(text, "", room).split('\n').map(str::to_owned).collect();
    if lines.len() > most {
        lines.truncate(most);
        let last = lines.last_mut().expect("there is a line");
        *last = clip(last, room - 2) + " …";
    }
    lines.iter().map(|line| format!("{indent}{}\n", clip(line, room))).collect()
}
