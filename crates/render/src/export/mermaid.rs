//! A sequence diagram in the language of Mermaid, which wikis, books and code hosts draw where they find it.
//!
//! Such a diagram knows an order and no time, and its arrows are level: a message stands where it was handled, or where it was sent
//! if it never was. Timers, disks and counters are left out. A text may contain anything, so whatever could mean something to
//! Mermaid or to HTML is written as an entity.

use super::messages::{Ending, Message, messages};
use super::{Part, cause, name, tell, told};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::engine::trace::{Record, RecordKind, Trace};
use faultlab_core::engine::{NodeId, Time};

/// How many letters a viewer draws unless it is told to take more.
pub const TAKES: usize = 50_000;

/// The part of the trace as a sequence diagram.
pub fn mermaid(trace: &Trace, part: &Part) -> String {
    let mut sequence = Sequence { trace, lines: Vec::new(), seen: OrderedSet::new() };
    let mut ends: OrderedMap<_, Message> = OrderedMap::new();
    let mut open = Vec::new();
    for message in messages(trace, part) {
        match message.ending {
            Ending::Ended(_, record) if part.at(record.time) => drop(ends.insert(record.id, message)),
            Ending::Stopped(_) => drop(ends.insert(message.send.id, message)),
            _ => open.push(message),
        }
    }
    for record in trace.records.iter().filter(|record| part.holds(record)) {
        match ends.get(&record.id) {
            Some(message) => sequence.arrow(message),
            None => sequence.note(record),
        }
    }
    for message in &open {
        sequence.arrow(message);
    }
    sequence.done(part)
}

struct Sequence<'t> {
    trace: &'t Trace,
    lines: Vec<Line>,
    /// Who takes part.
    seen: OrderedSet<NodeId>,
}

enum Line {
    /// An arrow, or a note at one place.
    Whole(String),
    /// A note that spans all who take part, who are not known before the end.
    ToAll(String),
}

impl Sequence<'_> {
    fn arrow(&mut self, message: &Message) {
        let (arrow, remark) = match (message.ending, message.refused()) {
            (_, Some(why)) => ("-x", format!(" ({why})")),
            (Ending::Ended(..), None) => ("->>", String::new()),
            (Ending::Stopped(why), _) => ("-x", format!(" ({why})")),
            (Ending::Open(_), _) => ("-)", " (still under way)".into()),
        };
        let [from, to] = [message.from, message.to].map(|node| self.participant(node));
        let text = escaped(&(told(self.trace, message.text) + &remark));
        self.lines.push(Line::Whole(format!("{from}{arrow}{to}: {text}")));
    }

    /// What happens at one place, or to all.
    fn note(&mut self, record: &Record) {
        let tells = match record.what {
            // That all begin at the beginning goes without saying.
            RecordKind::Start { .. } | RecordKind::Role { .. } => record.time > Time::ZERO,
            RecordKind::Write { .. } | RecordKind::Sync { .. } | RecordKind::Note { .. } | RecordKind::Timer { .. } => {
                false
            }
            // Messages are arrows, and those that are not here end elsewhere.
            RecordKind::Send { .. } | RecordKind::Deliver { .. } | RecordKind::Drop { .. } => false,
            _ => true,
        };
        if !tells {
            return;
        }
        let place = record.node.or_else(|| self.trace.records[cause(self.trace, record)?].node);
        let text = escaped(&tell(self.trace, record));
        let line = match place {
            Some(node) => Line::Whole(format!("Note over {}: {text}", self.participant(node))),
            None => Line::ToAll(text),
        };
        self.lines.push(line);
    }

    /// How lines name a node. A name that ends with a digit is no word of the language; others stand behind one that is none.
    fn participant(&mut self, node: NodeId) -> String {
        self.seen.insert(node);
        let name = name(self.trace, node);
        let plain = name.chars().all(|c| c.is_ascii_alphanumeric()) && name.ends_with(|c: char| c.is_ascii_digit());
        if plain { name } else { format!("node{}", node.0) }
    }

    fn done(mut self, part: &Part) -> String {
        let nodes: Vec<NodeId> = self.seen.iter().copied().collect();
        let window = part.time(self.trace);
        let title = escaped(&format!("{} ({} to {})", self.trace.header.title, window.from, window.to));
        let mut head = vec!["sequenceDiagram".into(), format!("title: {title}")];
        let mut names = Vec::new();
        for node in nodes {
            let (short, long) = (self.participant(node), name(self.trace, node));
            let client = self.trace.header.nodes.get(node.index()).is_some_and(|node| node.client);
            let word = if client { "actor" } else { "participant" };
            let alias = if short == long { String::new() } else { format!(" as {}", escaped(&long)) };
            head.push(format!("{word} {short}{alias}"));
            names.push(short);
        }
        let all = match names.as_slice() {
            [] => None,
            [one] => Some(one.clone()),
            [first, .., last] => Some(format!("{first},{last}")),
        };
        let lines = self.lines.into_iter().filter_map(|line| match line {
            Line::Whole(line) => Some(line),
            // Without participants there is nothing over which a note could stand.
            Line::ToAll(text) => all.as_ref().map(|all| format!("Note over {all}: {text}")),
        });
        head.into_iter().chain(lines).collect::<Vec<_>>().join("\n    ") + "\n"
    }
}

/// The text with entities in place of signs that mean something to Mermaid or to HTML.
fn escaped(text: &str) -> String {
    let mut out = String::new();
    for c in text.chars() {
        match c {
            '\n' => out.push_str("<br/>"),
            c if c.is_control() => out.push(' '),
            '#' | ';' | '<' | '>' | '&' | '%' | '$' => {
                out.push_str(&format!("#{};", u32::from(c)));
            }
            c => out.push(c),
        }
    }
    out
}
