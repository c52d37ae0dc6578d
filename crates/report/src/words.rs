//! Records in words, and texts that fit a page.

use faultlab_check::violation::named;
use faultlab_core::engine::trace::{NodeInfo, Outcome, Record, What};
use faultlab_core::engine::{NodeId, Time};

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

/// A record as a line: when, where, what.
pub fn line(record: &Record, nodes: &[NodeInfo]) -> String {
    let who = record.node.map_or_else(|| "world".into(), |node| name(nodes, node));
    let words = with_names(&words(&record.what, |id| name(nodes, id)), nodes);
    format!("{:>11}s  {who:<6} {words}", clock(record.time))
}

/// What a record says.
pub fn words(what: &What, name: impl Fn(NodeId) -> String) -> String {
    match what {
        What::Start { incarnation: 0 } => "starts".into(),
        What::Start { .. } => "starts again".into(),
        What::Send { to, text, .. } => format!("sends {text} to {}", name(*to)),
        What::Deliver { from, text, .. } => format!("gets {text} from {}", name(*from)),
        What::Drop { kind, .. } => format!("drops {kind}"),
        What::Timer { name, .. } => format!("timer {name} goes off"),
        What::Invoke { op, text } => format!("is asked: {text} (op {op})"),
        What::Return { op, text, outcome } => match outcome {
            Outcome::Ok => format!("answers: {text} (op {op})"),
            Outcome::Failed => format!("refuses: {text} (op {op})"),
            Outcome::Unknown => format!("gives up (op {op})"),
        },
        What::Write { text } => format!("writes {text}"),
        What::Sync { writes: 1 } => "1 write is durable".into(),
        What::Sync { writes } => format!("{writes} writes are durable"),
        What::Role { role } => format!("becomes {role}"),
        What::Note { name, amount } => format!("counts {name} +{amount}"),
        What::FaultBegin { text, .. } => format!("fault begins: {text}"),
        What::FaultEnd { fault } => format!("fault {} ends", fault + 1),
        What::Settle { text, .. } => text.clone(),
        What::Crash { lost_writes: 0 } => "crashes".into(),
        What::Crash { lost_writes: 1 } => "crashes and loses 1 write".into(),
        What::Crash { lost_writes } => format!("crashes and loses {lost_writes} writes"),
        What::Pause => "is paused".into(),
        What::Resume => "goes on".into(),
        What::Impaired { by } => format!("from now on: {}", by.word()),
        What::Mended { of } => format!("no longer: {}", of.word()),
        What::TornWrite => "finds its last record torn".into(),
        What::DiskFailed { by } => format!("stops: {}", by.word()),
        What::ClockStep { by } => format!("clock is set by {by}"),
        What::Panic { text } => format!("panics: {text}"),
        What::Violation { property, text } => format!("{property} breaks: {text}"),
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
    let mut lines = vec![String::new()];
    for word in text.split(' ') {
        let line = lines.last_mut().expect("there is a first line");
        if !line.is_empty() && line.chars().count() + 1 + word.chars().count() > room {
            lines.push(word.into());
        } else {
            line.push_str(if line.is_empty() { "" } else { " " });
            line.push_str(word);
        }
    }
    if lines.len() > most {
        lines.truncate(most);
        let last = lines.last_mut().expect("there is a line");
        *last = clip(last, room - 2) + " …";
    }
    lines.iter().map(|line| format!("{indent}{}\n", clip(line, room))).collect()
}
