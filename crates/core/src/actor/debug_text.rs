//! The parser of what derived `Debug` prints: `Name { field: value }`, `Name(value)`, `[value]`, `{key: value}`.
//!
//! It takes one level apart at a time, so the caller decides how deep to go. States are split into lines with it, and operations are read
//! back from scenario files.

/// Something in brackets, perhaps with a name before it.
#[derive(Clone, Copy, Debug)]
pub struct Group<'a> {
    /// What stands before the brackets.
    pub name: &'a str,
    /// The opening bracket.
    pub bracket: char,
    /// What stands between the brackets.
    pub inner: &'a str,
}

impl<'a> Group<'a> {
    /// The text as one group, if it is exactly that.
    pub fn of(text: &'a str) -> Option<Self> {
        Self::leading(text).filter(|(_, rest)| rest.is_empty()).map(|(group, _)| group)
    }

    /// The group with which the text begins, and what follows it.
    pub fn leading(text: &'a str) -> Option<(Self, &'a str)> {
        let open = text.find(['{', '[', '('])?;
        let name = text[..open].trim_end();
        let mut depth = 0;
        let (length, closing) = bare(&text[open..]).find(|(_, c)| {
            depth += nesting(*c);
            depth == 0
        })?;
        let bracket = char::from(text.as_bytes()[open]);
        let group = Self { name, bracket, inner: text[open + 1..open + length].trim() };
        let matched = matches!((bracket, closing), ('{', '}') | ('[', ']') | ('(', ')'));
        (matched && is_name(name)).then(|| (group, &text[open + length + 1..]))
    }
}

/// Whether the text can be the name of a type or a field.
pub fn is_name(text: &str) -> bool {
    text.chars().all(|c| c.is_alphanumeric() || c == '_' || c == ':')
}

/// The parts of a text between separators that stand in no brackets and no quotes.
pub fn split<'a>(text: &'a str, by: &str) -> Vec<&'a str> {
    let (mut depth, mut begin, mut parts) = (0, 0, Vec::new());
    for (at, c) in bare(text) {
        depth += nesting(c);
        if depth == 0 && text[at..].starts_with(by) {
            parts.push(&text[begin..at]);
            begin = at + by.len();
        }
    }
    parts.extend((begin < text.len()).then(|| &text[begin..]));
    parts
}

/// How a character changes the depth of brackets.
fn nesting(c: char) -> i64 {
    match c {
        '{' | '[' | '(' => 1,
        '}' | ']' | ')' => -1,
        _ => 0,
    }
}

/// The characters of a text that stand in no string and are no character literal.
fn bare(text: &str) -> impl Iterator<Item = (usize, char)> {
    let (mut quoted, mut escaped, mut literal_ends) = (false, false, 0);
    text.char_indices().filter(move |(at, c)| {
        let was = quoted;
        match c {
            _ if *at < literal_ends => return false,
            _ if escaped => escaped = false,
            '\\' if quoted => escaped = true,
            '"' => quoted = !quoted,
            // An apostrophe in a hand-written `Debug` opens nothing.
            '\'' if !quoted => match text.as_bytes()[at + 1..] {
                [b'\\', _, b'\'', ..] => literal_ends = at + 4,
                [_, b'\'', ..] => literal_ends = at + 3,
                _ => {}
            },
            _ => {}
        }
        !was && !quoted
    })
}
