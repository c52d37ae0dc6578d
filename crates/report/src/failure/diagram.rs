//! A past as a space-time diagram in text: a lane for each node, time from top to bottom, an arrow for each message.
//!
//! ```text
//!         time  n1  n2  n3
//!     0.170139  │   ◆   │   n2: timer Election → candidate; writes term 1, vote n2
//!     0.170139  │   ├──✗│   request-vote term 1: lost on its way to n3
//!     0.174002  ●<──┤   │   request-vote term 1; writes term 1, vote n2
//!     0.179711  ├──>◆   │   vote yes term 1 → leader; writes log after 0: [1:-]
//!     0.200000  │   ╳   │   n2: crashes
//! ```
//!
//! A lane shows the role that a node believes to have: a node in another role than its first one has that role's letter,
//! and a node that is down has nothing.

use super::past::{Moment, Past, find};
use crate::words::{WIDTH, clip, clock, name, with_names, words};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet, Sorting};
use faultlab_core::engine::trace::{NodeInfo, Record, RecordId, RecordKind, Trace};
use faultlab_core::engine::{NodeId, Time};

/// How many lines a diagram takes at most.
const LINES: usize = 40;
/// How wide a time is, how wide a lane is at least and at most, and how many there are at most.
const TIME: usize = 12;
const LANE: [usize; 2] = [4, 8];
const LANES: usize = 10;

/// A row.
struct Row {
    time: Time,
    /// The last record that lanes show.
    until: RecordId,
    lanes: Vec<NodeId>,
    mark: Option<char>,
    from: Option<NodeId>,
    to: Vec<NodeId>,
    arrives: bool,
    text: String,
    /// What must not be cut off at the end of the text.
    tail: String,
}

/// Draws the past; no lines if there is nothing to draw.
pub(super) fn draw(past: &Past<'_>, trace: &Trace) -> Vec<String> {
    let nodes = &trace.header.nodes;
    let mut rows: Vec<Row> = past.told.iter().flat_map(|told| rows(told, past, trace)).collect();
    rows.order_by_key(|row| (row.time, row.until));
    let rows = merged(rows);
    if rows.is_empty() {
        return Vec::new();
    }
    let sheet = Sheet::new(&rows, nodes);
    let mut states = States::new(&trace.records);
    // Long rows take a second line where there is room.
    let mut spare = LINES.saturating_sub(rows.len() + 3);
    let mut lines = vec![sheet.head(nodes)];
    for row in &rows {
        states.go_on(row.until);
        lines.extend(sheet.line(row, &states, nodes, &mut spare).lines().map(str::to_owned));
    }
    lines.extend(legend(past, &states));
    lines
}

/// One row in place of several that say the same of several nodes at the same time.
fn merged(rows: Vec<Row>) -> Vec<Row> {
    let mut merged: Vec<Row> = Vec::new();
    for row in rows {
        match merged.iter().rposition(|before| before.says_the_same(&row)) {
            Some(place) => merged[place].take(row),
            None => merged.push(row),
        }
    }
    merged
}

impl Row {
    fn says_the_same(&self, other: &Self) -> bool {
        let said = |row: &Self| (row.time, row.mark, row.from, row.arrives);
        self.arrives && said(self) == said(other) && self.text == other.text && self.tail == other.tail
    }

    fn take(&mut self, other: Self) {
        self.until = other.until;
        self.lanes.extend(other.lanes);
        self.to.extend(other.to);
    }
}

/// The rows of a moment: itself, and what it sent in vain.
fn rows((moment, alike): &(Moment<'_>, usize), past: &Past<'_>, trace: &Trace) -> Vec<Row> {
    let (record, nodes) = (moment.record, &trace.header.nodes);
    let now = |effect: &&&Record| effect.time == record.time;
    let until = moment.effects.iter().filter(now).map(|effect| effect.id).max().unwrap_or(record.id);
    let (from, text) = match &record.what {
        RecordKind::Deliver { from, text, .. } => (Some(*from), text.clone()),
        RecordKind::Timer { name, .. } => (None, format!("timer {name}")),
        RecordKind::FaultEnd { .. } => (None, ended(record, trace)),
        other => (None, words(other, |id| name(nodes, id))),
    };
    let role = effects(moment).iter().any(|effect| matches!(effect.what, RecordKind::Role { .. }));
    let mark = match &record.what {
        _ if past.event == Some(record.id) => Some('★'),
        _ if past.against == Some(record.id) => Some('☆'),
        RecordKind::Crash { .. } | RecordKind::Panic { .. } | RecordKind::DiskFailed { .. } => Some('╳'),
        RecordKind::Invoke { .. } => Some('○'),
        _ if role => Some('◆'),
        _ => record.node.map(|_| '●'),
    };
    let itself = Row {
        time: record.time,
        until,
        lanes: record.node.into_iter().collect(),
        mark,
        from,
        to: record.node.filter(|_| from.is_some()).into_iter().collect(),
        arrives: true,
        text: with_names(&text, nodes),
        tail: with_names(&(followed(moment, nodes) + &times(*alike)), nodes),
    };
    let lost = moment.lost.first().map(|(send, _)| in_vain(moment, send, until, nodes));
    [Some(itself), lost].into_iter().flatten().collect()
}

/// Which fault ends.
fn ended(record: &Record, trace: &Trace) -> String {
    match record.cause.and_then(|begin| find(&trace.records, begin)).map(|begin| &begin.what) {
        Some(RecordKind::FaultBegin { text, .. }) => format!("fault ends: {text}"),
        _ => words(&record.what, |id| name(&trace.header.nodes, id)),
    }
}

fn times(alike: usize) -> String {
    if alike > 1 { format!(" (the last of {alike})") } else { String::new() }
}

/// The direct effects, the most important first. The role in which a node starts is left out, because its lane shows
/// it.
fn effects<'a>(moment: &Moment<'a>) -> Vec<&'a Record> {
    let rank = |record: &&Record| match record.what {
        RecordKind::Role { .. } => 0,
        RecordKind::Return { .. } => 1,
        _ => 2,
    };
    let starts = matches!(moment.record.what, RecordKind::Start { .. });
    let mut effects = moment.effects.clone();
    effects.retain(|effect| !(starts && matches!(effect.what, RecordKind::Role { .. })));
    effects.order_by_key(rank);
    effects
}

/// The same in words. A write that repeats the message shows only its place.
fn followed(moment: &Moment<'_>, nodes: &[NodeInfo]) -> String {
    let told = |what: &str| matches!(&moment.record.what, RecordKind::Deliver { text, .. } if text.contains(what));
    let tell = |effect: &&Record| match &effect.what {
        RecordKind::Role { role } => format!(" → {role}"),
        RecordKind::Write { text } => {
            let known = text.split_once(": ").filter(|(_, what)| told(what));
            format!("; writes {}", known.map_or(text.as_str(), |(place, _)| place))
        }
        other => format!("; {}", words(other, |id| name(nodes, id))),
    };
    effects(moment).iter().map(tell).collect()
}

/// The messages of a moment that were not received.
fn in_vain(moment: &Moment<'_>, first: &Record, until: RecordId, nodes: &[NodeInfo]) -> Row {
    let to = |send: &Record| match send.what {
        RecordKind::Send { to, .. } => Some(to),
        _ => None,
    };
    let receivers: Vec<NodeId> = moment.lost.iter().filter_map(|(send, _)| to(send)).collect();
    let mut endings: Vec<String> = Vec::new();
    for (send, ending) in &moment.lost {
        let receiver = to(send).map_or_else(String::new, |to| name(nodes, to));
        match endings.last_mut().filter(|last| last.starts_with(*ending)) {
            Some(last) => last.extend([", ", &receiver]),
            None => endings.push(format!("{ending} {receiver}")),
        }
    }
    let text = match &first.what {
        RecordKind::Send { text, .. } => with_names(text, nodes),
        _ => String::new(),
    };
    Row {
        time: first.time,
        until: until.max(RecordId(first.id.0)),
        lanes: first.node.into_iter().collect(),
        mark: None,
        from: first.node,
        to: receivers,
        arrives: false,
        text,
        tail: format!(": {}", endings.join("; ")),
    }
}

/// How things stand at a row.
struct States<'a> {
    records: std::iter::Peekable<std::slice::Iter<'a, Record>>,
    nodes: OrderedMap<NodeId, State>,
    /// The letters of the roles that were shown.
    letters: OrderedMap<char, &'static str>,
}

#[derive(Clone, Copy, Default)]
struct State {
    usual: Option<&'static str>,
    role: Option<&'static str>,
    down: bool,
    paused: bool,
}

impl<'a> States<'a> {
    fn new(records: &'a [Record]) -> Self {
        Self { records: records.iter().peekable(), nodes: OrderedMap::new(), letters: OrderedMap::new() }
    }

    fn go_on(&mut self, until: RecordId) {
        while let Some(record) = self.records.next_if(|record| record.id <= until) {
            let Some(node) = record.node else { continue };
            let state = self.nodes.entry(node).or_default();
            match record.what {
                RecordKind::Role { role } => {
                    state.usual.get_or_insert(role);
                    state.role = Some(role);
                    if state.usual != Some(role) {
                        self.letter(role);
                    }
                }
                RecordKind::Crash { .. } | RecordKind::Panic { .. } => state.down = true,
                RecordKind::Start { .. } => {
                    (state.down, state.paused) = (false, false);
                    state.role = state.usual;
                }
                RecordKind::Pause => state.paused = true,
                RecordKind::Resume => state.paused = false,
                _ => {}
            }
        }
    }

    /// The first of a role's letters that no other role has.
    fn letter(&mut self, role: &'static str) -> Option<char> {
        if let Some((letter, _)) = self.letters.iter().find(|(_, known)| **known == role) {
            return Some(*letter);
        }
        let letters = role.chars().filter(char::is_ascii_alphabetic).map(|letter| letter.to_ascii_uppercase());
        let free = letters.into_iter().find(|letter| !self.letters.contains_key(letter))?;
        self.letters.insert(free, role);
        Some(free)
    }

    fn lane(&self, node: NodeId) -> char {
        let state = self.nodes.get(&node).copied().unwrap_or_default();
        let letter = self.letters.iter().find(|(_, role)| state.role == Some(**role)).map(|(letter, _)| *letter);
        match state {
            State { down: true, .. } => ' ',
            State { paused: true, .. } => '░',
            State { role, usual, .. } if role != usual => letter.unwrap_or('┃'),
            _ => '│',
        }
    }
}

/// Where lanes stand.
struct Sheet {
    lanes: Vec<NodeId>,
    width: usize,
}

impl Sheet {
    /// A lane for each node involved; if they are too many, for those involved in most rows.
    fn new(rows: &[Row], nodes: &[NodeInfo]) -> Self {
        let mut parts: OrderedMap<NodeId, usize> = OrderedMap::new();
        for node in rows.iter().flat_map(|row| row.lanes.iter().chain(&row.from).chain(&row.to)) {
            *parts.entry(*node).or_default() += 1;
        }
        let mut by_parts: Vec<(NodeId, usize)> = parts.into_iter().collect();
        by_parts.order_by_key(|(_, parts)| std::cmp::Reverse(*parts));
        let lanes: OrderedSet<NodeId> = by_parts.into_iter().take(LANES).map(|(node, _)| node).collect();
        let longest = lanes.iter().map(|node| name(nodes, *node).chars().count()).max().unwrap_or(0);
        Self { lanes: lanes.into_iter().collect(), width: (longest + 2).clamp(LANE[0], LANE[1]) }
    }

    fn place(&self, node: NodeId) -> Option<usize> {
        self.lanes.iter().position(|lane| *lane == node).map(|lane| lane * self.width)
    }

    fn head(&self, nodes: &[NodeInfo]) -> String {
        let width = self.width;
        let names = self.lanes.iter().map(|lane| format!("{:width$}", clip(&name(nodes, *lane), width - 1)));
        format!("{:>TIME$}  {}", "time", names.collect::<String>()).trim_end().to_owned()
    }

    fn line(&self, row: &Row, states: &States<'_>, nodes: &[NodeInfo], spare: &mut usize) -> String {
        let mut cells = vec![' '; self.lanes.len() * self.width];
        for (lane, node) in self.lanes.iter().enumerate() {
            cells[lane * self.width] = states.lane(*node);
        }
        for to in &row.to {
            if let (Some(from), Some(to)) = (row.from.and_then(|from| self.place(from)), self.place(*to)) {
                arrow(&mut cells, from, to, row.arrives);
            }
        }
        let places: Vec<usize> = row.lanes.iter().filter_map(|lane| self.place(*lane)).collect();
        for place in &places {
            cells[*place] = row.mark.unwrap_or(cells[*place]);
        }
        // Whom a row without an arrow is about.
        let unclear = row.from.is_none() || places.len() < row.lanes.len();
        let who = row.lanes.iter().filter(|_| unclear).map(|lane| name(nodes, *lane)).collect::<Vec<_>>().join(" ");
        let who = if who.is_empty() { who } else { who + ": " };
        let head = format!("{:>TIME$}  {}", clock(row.time), cells.iter().collect::<String>());
        let room = WIDTH - head.chars().count();
        let whole = format!("{who}{}{}", row.text, row.tail);
        if whole.chars().count() > room && *spare > 0 {
            *spare -= 1;
            return self.broken_line(row, states, &head, &whole);
        }
        // The message may be cut short, so that what came of it has room.
        let text = who + &row.text;
        let tail = clip(&row.tail, room.saturating_sub(text.chars().count().min(room / 2)));
        let text = clip(&text, room - tail.chars().count());
        format!("{head}{text}{tail}").trim_end().to_owned()
    }

    /// A row of two lines.
    fn broken_line(&self, row: &Row, states: &States<'_>, head: &str, whole: &str) -> String {
        let room = WIDTH - head.chars().count();
        let begin: String = whole.chars().take(room).collect();
        let begin = begin.rfind(' ').map_or(begin.as_str(), |space| &begin[..space]);
        let mut cells = vec![' '; self.lanes.len() * self.width];
        for (lane, node) in self.lanes.iter().enumerate() {
            let ends = row.lanes.contains(node) && matches!(row.mark, Some('╳'));
            cells[lane * self.width] = if ends { ' ' } else { states.lane(*node) };
        }
        let cells: String = cells.into_iter().collect();
        let rest = clip(whole[begin.len()..].trim_start(), room - 2);
        format!("{head}{begin}\n{:TIME$}  {cells}  {rest}", "")
    }
}

/// Draws an arrow from one lane to another.
fn arrow(cells: &mut [char], from: usize, to: usize, arrives: bool) {
    let (right, head) = (from < to, if arrives { ['<', '>'] } else { ['✗', '✗'] });
    if from == to {
        return;
    }
    let inner = if right { from + 1..to } else { to + 1..from };
    for place in inner.clone() {
        cells[place] = match cells[place] {
            ' ' | '─' => '─',
            tip @ ('✗' | '<' | '>') => tip,
            _ => '┼',
        };
    }
    let tip = if right { inner.end - 1 } else { inner.start };
    cells[tip] = head[usize::from(right)];
    cells[from] = match (cells[from], right) {
        ('├', false) | ('┤', true) | ('┼', _) => '┼',
        (_, true) => '├',
        (_, false) => '┤',
    };
}

/// What the signs mean that were used, and what is not shown.
fn legend(past: &Past<'_>, states: &States<'_>) -> Vec<String> {
    let mut signs = vec!["★ the event".to_owned()];
    if past.against.is_some() {
        signs.push("☆ what it contradicts".into());
    }
    if past.told.iter().any(|(moment, _)| !moment.lost.is_empty()) {
        signs.push("✗ never arrives".into());
    }
    if past.told.iter().any(|(moment, _)| matches!(moment.record.what, RecordKind::Crash { .. })) {
        signs.push("blank: down".into());
    }
    signs.extend(states.letters.iter().map(|(letter, role)| format!("{letter} {role}")));
    let things = ["message", "timer", "operation"];
    let left_out = past.left_out.iter().zip(things).filter(|(count, _)| **count > 0);
    let left_out: Vec<String> =
        left_out.map(|(count, thing)| format!("{count} {thing}{}", if *count == 1 { "" } else { "s" })).collect();
    let mut lines = vec![clip(&format!("    {}", signs.join("; ")), WIDTH)];
    if !left_out.is_empty() {
        lines.push(format!("    Not shown of what came before: {}", left_out.join(", ")));
    }
    lines
}
