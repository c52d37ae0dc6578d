//! Values as short labelled lines, for people who have to understand a state that they did not write.
//!
//! A node may choose its lines itself ([`Actor::show`]). For one that does not, [`lines`] takes
//! apart what `Debug` prints. A value that is short stays in one piece; so does one with a `Debug` of its own that does
//! not follow the grammar of derived ones.

use super::debug_text::{Group, is_name, split};
use super::{Actor, Protocol};
use crate::engine::NodeId;
use serde::Serialize;
use std::borrow::Cow;
use std::fmt::{Debug, Write};

/// A value that is no longer than this stays on one line, in characters.
const SHORT: usize = 48;

/// One value of a state.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct Line {
    /// Where it lies: `term`, `log[7]`, `progress[2].next`.
    pub label: Cow<'static, str>,
    /// The value, for people.
    pub value: String,
}

impl Line {
    /// A line.
    pub fn new(label: impl Into<Cow<'static, str>>, value: impl Into<String>) -> Self {
        Self { label: label.into(), value: value.into() }
    }
}

/// A value's text, written piece by piece. `format!` reads better and takes several times as long, which counts where states are
/// put into words all through a run.
#[derive(Clone, Debug)]
pub struct Words(String);

impl Default for Words {
    fn default() -> Self {
        Self::with_room(24)
    }
}

impl Words {
    /// No words yet, and room for about so many bytes of them.
    #[must_use]
    pub fn with_room(bytes: usize) -> Self {
        Self(String::with_capacity(bytes))
    }

    /// No words yet, in the memory of a text that is no longer needed.
    pub(super) fn in_place_of(mut old: String) -> Self {
        old.clear();
        Self(old)
    }

    /// Adds a text.
    #[must_use]
    pub fn text(mut self, text: &str) -> Self {
        self.0.push_str(text);
        self
    }

    /// Adds a number.
    #[must_use]
    pub fn number(self, number: u64) -> Self {
        self.text(itoa::Buffer::new().format(number))
    }

    /// Adds a node as `Display` shows it.
    #[must_use]
    pub fn node(self, node: NodeId) -> Self {
        self.text("#").number(node.0.into())
    }

    /// Adds a value as `Debug` shows it.
    #[must_use]
    pub fn shown(mut self, value: &impl Debug) -> Self {
        write!(self.0, "{value:?}").expect("writing to memory cannot fail");
        self
    }
}

impl From<Words> for String {
    fn from(words: Words) -> Self {
        words.0
    }
}

/// A node's memory and disk in lines.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct State {
    /// The lines.
    pub lines: Vec<Line>,
    /// Whether the actor chose them; else they are all that `Debug` shows of both.
    pub chosen: bool,
}

impl State {
    /// The state of an actor with this disk.
    pub fn of<P: Protocol>(actor: &dyn Actor<P>, disk: &P::Disk) -> Self {
        Self::within(actor, disk, usize::MAX)
    }

    /// The same with at most `most` bytes of what `Debug` shows of memory and of disk.
    pub fn within<P: Protocol>(actor: &dyn Actor<P>, disk: &P::Disk, most: usize) -> Self {
        let chosen = actor.show(disk);
        if !chosen.is_empty() {
            return Self { lines: chosen, chosen: true };
        }
        let mut memory = lines("", actor, most);
        // A short memory stays in one piece, which has no field to name it.
        memory.iter_mut().filter(|line| line.label.is_empty()).for_each(|line| line.label = "memory".into());
        memory.extend(lines("disk", disk, most));
        Self { lines: memory, chosen: false }
    }
}

/// What `Debug` prints, and no more of it than `most` bytes: a long value costs no more than what is kept.
fn shown(value: &(impl Debug + ?Sized), most: usize) -> String {
    let mut kept = Kept { text: String::new(), most };
    if write!(kept, "{value:?}").is_err() {
        kept.text.push('…');
    }
    kept.text
}

/// A text that refuses to grow beyond a length.
struct Kept {
    text: String,
    most: usize,
}

impl Write for Kept {
    fn write_str(&mut self, part: &str) -> std::fmt::Result {
        let room = self.most - self.text.len();
        if part.len() <= room {
            self.text.push_str(part);
            return Ok(());
        }
        let end = (0..=room).rev().find(|end| part.is_char_boundary(*end)).unwrap_or(0);
        self.text.push_str(&part[..end]);
        Err(std::fmt::Error)
    }
}

/// All lines of what `Debug` prints, or of its first `most` bytes. Their labels begin with `label`; if it is empty, the
/// value's own name is left out.
pub fn lines(label: &str, value: &(impl Debug + ?Sized), most: usize) -> Vec<Line> {
    let mut lines = Vec::new();
    take_apart(label, "", &shown(value, most), &mut lines);
    lines
}

/// Writes the lines of `text`, which stands within the one-field structures `within`: `Some`, `Leader`.
fn take_apart(label: &str, within: &str, text: &str, lines: &mut Vec<Line>) {
    let Some(group) = Group::of(text).filter(|_| text.chars().count() > SHORT) else {
        lines.push(Line::new(label.to_owned(), format!("{within} {text}").trim_start()));
        return;
    };
    let parts = split(group.inner, ", ");
    if let ('(', [part]) = (group.bracket, parts.as_slice()) {
        return take_apart(label, format!("{within} {}", group.name).trim_start(), part, lines);
    }
    let name = format!("{within} {}", group.name);
    if !name.trim().is_empty() && !label.is_empty() {
        lines.push(Line::new(label.to_owned(), name.trim()));
    }
    for (place, part) in parts.iter().enumerate() {
        let field = (group.bracket == '{').then(|| split(part, ": ")).filter(|field| field.len() > 1);
        match field {
            Some(field) => take_apart(&join(label, field[0]), "", &part[field[0].len() + 2..], lines),
            None => take_apart(&format!("{label}[{place}]"), "", part, lines),
        }
    }
}

/// The label of a field, or of a key, within `label`.
fn join(label: &str, field: &str) -> String {
    match is_name(field) {
        true if label.is_empty() => field.into(),
        true => format!("{label}.{field}"),
        false => format!("{label}[{field}]"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::ordered::{OrderedMap, OrderedSet};

    #[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
    struct Id(u64);

    #[derive(Debug)]
    #[allow(dead_code, reason = "what Debug shows is what is tested")]
    struct Session {
        sequence: u64,
        said: &'static str,
    }

    #[derive(Debug)]
    #[allow(dead_code, reason = "what Debug shows is what is tested")]
    enum Role {
        Follower { leader: Option<Id> },
        Leader(Leader),
    }

    #[derive(Debug)]
    #[allow(dead_code, reason = "what Debug shows is what is tested")]
    struct Leader {
        progress: Vec<Session>,
        asked: OrderedSet<u64>,
    }

    #[derive(Debug)]
    #[allow(dead_code, reason = "what Debug shows is what is tested")]
    struct Node {
        role: Role,
        sessions: OrderedMap<Id, Session>,
        vote: Option<Id>,
    }

    fn shown(value: &impl Debug) -> Vec<String> {
        lines("", value, usize::MAX).into_iter().map(|line| format!("{}: {}", line.label, line.value)).collect()
    }

    #[test]
    fn a_short_value_stays_whole_and_a_long_one_is_taken_apart() {
        let sessions = OrderedMap::from([
            (Id(7), Session { sequence: 1, said: "yes" }),
            (Id(9), Session { sequence: 2, said: "a long answer, with {braces: and} \"quotes\" in it" }),
        ]);
        let node = Node { role: Role::Follower { leader: Some(Id(3)) }, sessions, vote: None };
        assert_eq!(
            shown(&node),
            [
                "role: Follower { leader: Some(Id(3)) }",
                "sessions[Id(7)]: Session { sequence: 1, said: \"yes\" }",
                "sessions[Id(9)]: Session",
                "sessions[Id(9)].sequence: 2",
                "sessions[Id(9)].said: \"a long answer, with {braces: and} \\\"quotes\\\" in it\"",
                "vote: None",
            ]
        );
    }

    #[test]
    fn elements_have_their_index_and_variants_their_name() {
        let progress = vec![Session { sequence: 158, said: "first" }, Session { sequence: 12, said: "second" }];
        let leader = Leader { progress, asked: OrderedSet::from([4, 5]) };
        assert_eq!(
            shown(&Role::Leader(leader)),
            [
                "progress[0]: Session { sequence: 158, said: \"first\" }",
                "progress[1]: Session { sequence: 12, said: \"second\" }",
                "asked: {4, 5}",
            ]
        );
    }

    #[test]
    fn a_value_without_end_is_cut_where_a_letter_ends() {
        assert_eq!(super::shown(&"häh", 3), "\"h…", "two bytes of three are no letter");
        assert_eq!(super::shown(&(1, 2), 6), "(1, 2)");
    }

    struct Odd;

    impl Debug for Odd {
        fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
            write!(f, "append) of something that follows no grammar [at all, but is rather long")
        }
    }

    #[test]
    fn what_follows_no_grammar_stays_whole() {
        assert_eq!(shown(&Odd).len(), 1);
        assert_eq!(shown(&vec![Odd, Odd]).len(), 1, "one odd value and the text around it cannot be read either");
    }
}
