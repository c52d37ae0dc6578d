//! The values of RESP2 and RESP3, the protocol of Redis.

use super::{Message, listed, plain, printable, take, take_until};

const DEEPEST: usize = 16;

pub(crate) enum Reply<'a> {
    /// A string or a number.
    Text(&'a [u8]),
    Error(&'a [u8]),
    Nil,
    /// A map is the list of its keys and values.
    List(Vec<Reply<'a>>),
}

/// The next value, if it is whole.
pub(crate) fn read<'a>(bytes: &mut &'a [u8]) -> Option<Reply<'a>> {
    read_within(bytes, 0)
}

fn read_within<'a>(bytes: &mut &'a [u8], depth: usize) -> Option<Reply<'a>> {
    let (kind, line) = take_until(bytes, b"\r\n")?.split_first()?;
    let count = str::from_utf8(line).ok().and_then(|line| line.parse::<usize>().ok());
    let text = match (kind, count) {
        (b'$' | b'=' | b'!', Some(length)) => take(bytes, length).filter(|_| take(bytes, 2).is_some())?,
        (b'*' | b'~' | b'>' | b'%', Some(count)) if depth < DEEPEST => {
            let count = if *kind == b'%' { count.checked_mul(2)? } else { count };
            return (0..count).map(|_| read_within(bytes, depth + 1)).collect::<Option<_>>().map(Reply::List);
        }
        (b'$' | b'*' | b'_', _) => return Some(Reply::Nil),
        _ => line,
    };
    Some(if b"-!".contains(kind) { Reply::Error(text) } else { Reply::Text(text) })
}

impl Reply<'_> {
    pub(super) fn message(&self) -> Message {
        let text = match self {
            Self::List(items) if !items.is_empty() => listed(items.iter().map(Self::item).collect()),
            other => other.text(),
        };
        Message { is_error: matches!(self, Self::Error(_)), ..text.into() }
    }

    fn text(&self) -> String {
        match self {
            Self::Text(bytes) | Self::Error(bytes) => {
                Some(plain(bytes)).filter(|it| !it.is_empty()).unwrap_or("\"\"".into())
            }
            Self::Nil => "(nil)".into(),
            Self::List(items) => format!("[{}]", listed(items.iter().map(Self::item).collect())),
        }
    }

    /// In a list, quotes show where a text with spaces ends.
    fn item(&self) -> String {
        match self {
            Self::Text(bytes) if printable(bytes).is_some_and(|text| text.contains(' ')) => {
                format!("'{}'", self.text())
            }
            _ => self.text(),
        }
    }
}
