//! The messages of HTTP/1.

use super::{Message, find, plain, take, take_until};
use faultlab_core::engine::digest::Digest;
use std::collections::BTreeSet;

/// Parts of the names of those headers that may differ between the attempts of one request.
const VARYING_HEADERS: [&str; 7] = ["host", "date", "trace", "b3", "retry", "attempt", "timeout"];

/// Parts of the types of content that come event by event.
const STREAMS: [&str; 5] = ["event-stream", "ndjson", "jsonl", "json-seq", "stream+json"];

/// Where the body of a message of HTTP ends.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Body {
    /// Only the head is read.
    None,
    /// Where the head says. An answer whose head says nothing is not whole yet.
    Announced,
    /// Where the head says, or else with the last byte, since the connection is closed.
    UntilClose,
}

/// A request or an answer.
pub(crate) struct Parsed {
    pub(crate) head: String,
    pub(crate) body: Vec<u8>,
}

impl Parsed {
    fn first_line(&self) -> &str {
        self.head.lines().next().unwrap_or_default()
    }

    /// The code and the words of an answer.
    pub(crate) fn status(&self) -> Option<&str> {
        self.first_line().strip_prefix("HTTP/1.").map(|rest| rest.get(2..).unwrap_or_default())
    }

    fn headers(&self) -> impl Iterator<Item = (&str, &str)> {
        self.head.lines().skip(1).filter_map(|line| line.split_once(':')).map(|(name, value)| (name, value.trim()))
    }

    pub(crate) fn header(&self, wanted: &str) -> Option<&str> {
        self.headers().find(|(name, _)| name.eq_ignore_ascii_case(wanted)).map(|(_, value)| value)
    }
}

/// The next message, if it is whole.
pub(crate) fn parse(bytes: &mut &[u8], extent: Body) -> Option<Parsed> {
    let message = Parsed { head: String::from_utf8_lossy(take_until(bytes, b"\r\n\r\n")?).into(), body: Vec::new() };
    let status = message.status();
    let mut body = Vec::new();
    if extent == Body::None || status.is_some_and(|code| ["101", "204", "304"].iter().any(|it| code.starts_with(it))) {
        // These have no body, whatever their headers say.
    } else if message.header("transfer-encoding").is_some() {
        loop {
            let size = String::from_utf8_lossy(take_until(bytes, b"\r\n")?);
            let size = usize::from_str_radix(size.split(';').next()?.trim(), 16).ok()?;
            body.push(take(bytes, size)?);
            // Trailers may follow the last chunk.
            while !take_until(bytes, b"\r\n")?.is_empty() {}
            if size == 0 {
                break;
            }
        }
    } else if let Some(length) = message.header("content-length").and_then(|length| length.parse().ok()) {
        body.push(take(bytes, length)?);
    } else if status.is_some() && !bytes.starts_with(b"HTTP/") {
        body.push((extent == Body::UntilClose).then(|| std::mem::take(bytes))?);
    }
    Some(Parsed { body: body.concat(), ..message })
}

/// The same in a line.
pub(super) fn read(bytes: &mut &[u8], extent: Body) -> Option<Message> {
    let message = parse(bytes, extent)?;
    let (first, status) = (message.first_line(), message.status());
    let mut parts =
        vec![status.unwrap_or_else(|| first.rsplit_once(' ').map_or(first, |(request, _)| request)).to_owned()];
    // These tell a retry from another request.
    let is_key = |name: &str| ["idempoten", "request-id"].iter().any(|part| name.to_lowercase().contains(part));
    let keys = message.headers().filter(|(name, _)| is_key(name));
    parts.extend(keys.map(|(name, value)| format!("[{name}: {value}]")));
    parts.extend((!message.body.is_empty()).then(|| plain(&message.body)));
    Some(Message {
        is_error: status.is_some_and(|code| code.starts_with(['4', '5'])),
        ..plain(parts.join(" ").as_bytes()).into()
    })
}

/// Whether the head of an answer announces events that need never end.
pub(super) fn is_stream(head: &[u8]) -> bool {
    let answer = Parsed { head: String::from_utf8_lossy(head).to_lowercase(), body: Vec::new() };
    let has_events = answer.header("content-type").is_some_and(|kind| STREAMS.iter().any(|part| kind.contains(part)));
    has_events && answer.header("content-length").is_none()
}

/// An interim answer, such as `100 Continue`, answers no request.
pub(crate) fn skip_interim(bytes: &mut &[u8]) -> Option<()> {
    while bytes.starts_with(b"HTTP/1.1 10") && !bytes.starts_with(b"HTTP/1.1 101") {
        take_until(bytes, b"\r\n\r\n")?;
    }
    Some(())
}

/// Of the bytes of a request, those that a retry repeats.
pub(super) fn digest(bytes: &[u8]) -> u128 {
    let (head, body) = bytes.split_at(find(bytes, b"\r\n\r\n").unwrap_or_default());
    let is_steady = |line: &&[u8]| {
        let name = line.split(|byte| *byte == b':').next().unwrap_or_default().to_ascii_lowercase();
        !VARYING_HEADERS.iter().any(|part| find(&name, part.as_bytes()).is_some())
    };
    let lines = head.split(|byte| *byte == b'\n').map(<[u8]>::trim_ascii_end);
    Digest::of(&(lines.filter(is_steady).collect::<BTreeSet<_>>(), body))
}
