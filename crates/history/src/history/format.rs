//! The notations of histories, and how a file shows which it is in.

use super::{BadHistory, History, Recording, jepsen};

/// A notation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Format {
    /// JSON: our own [`jsonl`](super::jsonl), or the objects of other tools.
    Jsonl,
    /// Jepsen's lines, `jepsen.log` and `history.txt`: [`jepsen`].
    Jepsen,
    /// EDN maps: [`maps`](super::maps).
    Edn,
}

impl Format {
    /// Every format, with the name that the command knows it by.
    pub const ALL: [(&'static str, Self); 3] = [("jsonl", Self::Jsonl), ("jepsen", Self::Jepsen), ("edn", Self::Edn)];

    /// The name.
    pub fn name(self) -> &'static str {
        Self::ALL.iter().find(|(_, format)| *format == self).map_or("", |(name, _)| name)
    }

    /// The format that a text shows where it begins.
    ///
    /// # Errors
    /// If it shows none, or if the text is empty.
    pub fn detect(text: &str) -> Result<Self, BadHistory> {
        let Some((line, head)) = (1..).zip(text.lines()).find(|(_, text)| !text.trim().is_empty()) else {
            return Err(BadHistory::whole("the file is empty", "there is nothing to judge, which is not a pass"));
        };
        // A bracket or brace may stand in a line of its own.
        let begin = text.trim_start();
        let inside = begin.trim_start_matches(|letter: char| letter.is_whitespace() || "[{(".contains(letter));
        if begin.starts_with(['[', '{', '(']) && inside.starts_with(['"', ':', '#']) {
            return Ok(if is_json(inside) { Self::Jsonl } else { Self::Edn });
        }
        Self::of(head).ok_or_else(|| {
            let message = format!("`{}` shows no format of a history", jepsen::shorten(head));
            BadHistory::at(line, message, "name it with --format jsonl, jepsen or edn")
        })
    }

    /// The format that a line is in, if it shows one.
    fn of(line: &str) -> Option<Self> {
        let line = line.trim_start();
        let inside = line.strip_prefix('{').map(str::trim_start);
        match inside {
            Some(inside) if inside.starts_with('"') => Some(Self::Jsonl),
            Some(inside) if inside.starts_with(':') => Some(Self::Edn),
            _ if line.starts_with(['#', ';', '[', '(']) => Some(Self::Edn),
            _ if jepsen::shows(line) => Some(Self::Jepsen),
            _ => None,
        }
    }
}

/// Whether the first name of an object is followed by a colon, as in JSON.
fn is_json(object: &str) -> bool {
    let name = object.strip_prefix('"').and_then(|text| text.split_once('"'));
    name.is_some_and(|(_, after)| after.trim_start().starts_with(':'))
}

impl History {
    /// Reads a history, in the format given or in the one that it shows.
    pub fn read(text: &str, format: Option<Format>) -> Result<Self, BadHistory> {
        Recording::read(text, format).map(|recording| recording.history)
    }
}

/// A better reason than `bad`, if its line shows another format than the file's.
pub(crate) fn explain_mixture(text: &str, format: Format, bad: BadHistory) -> BadHistory {
    let line = text.lines().nth((bad.line as usize).wrapping_sub(1)).unwrap_or_default();
    let telling = !line.trim_start().starts_with([';', '#', '[', '(']);
    match Format::of(line).filter(|other| telling && *other != format) {
        None => bad,
        Some(other) => {
            let (other, format) = (other.name(), format.name());
            let message = format!("this line is in the format `{other}`, but the file is read as `{format}`");
            BadHistory::at(bad.line, message, "a file is in one format from beginning to end")
        }
    }
}
