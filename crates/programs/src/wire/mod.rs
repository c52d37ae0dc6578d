//! Reads the bytes of a connection as the messages of HTTP/1, RESP or PostgreSQL. Other bytes are shown as text or by their length.

pub(super) mod http;
mod postgres;
pub(super) mod resp;

pub(super) use postgres::CANCEL;

use faultlab_core::engine::digest::Digest;
use http::Body;
use std::collections::VecDeque;

/// Of a long list so many elements are kept. A line shows fewer, but the explanation looks for ids in all of them.
const SHOWN: usize = 32;

/// A message that is still not whole with so many bytes is not read, and neither is the rest of its connection. A body
/// of HTTP may be longer.
const LONGEST: usize = 4 << 20;

const METHODS: [&str; 8] = ["GET ", "POST ", "PUT ", "DELETE ", "PATCH ", "HEAD ", "OPTIONS ", "HTTP/1."];

/// The commands of Redis that wait for an element.
const BLOCKING: [&str; 8] = ["blpop", "brpop", "blmove", "blmpop", "brpoplpush", "bzpopmin", "bzpopmax", "bzmpop"];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Protocol {
    Http,
    Resp,
    Postgres,
    Other,
}

/// A request or an answer, in a line.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Message {
    pub(super) text: String,
    pub(super) is_error: bool,
    /// Tells requests with the same text apart, by what the text leaves out.
    pub(super) digest: u128,
}

impl From<String> for Message {
    fn from(text: String) -> Self {
        Self { text, is_error: false, digest: 0 }
    }
}

/// The two directions of one connection.
#[derive(Default)]
pub(super) struct Decoder {
    protocol: Option<Protocol>,
    /// The beginnings of a request and of an answer.
    partial: [Vec<u8>; 2],
    postgres: postgres::Conversation,
    /// For each request of HTTP that has no answer yet, whether it is a `HEAD`.
    heads: VecDeque<bool>,
    /// Whether only the texts of the messages are wanted.
    skips_digests: bool,
}

/// The bytes of one packet, as far as they can be read without those before them.
pub(super) fn summarise(bytes: &[u8]) -> String {
    // A client's messages to PostgreSQL begin with other letters than the server's, but for `D` and `C`.
    let is_request = !bytes.starts_with(b"HTTP/") && bytes.first().is_some_and(|first| !b"+-:$RTZ12CE".contains(first));
    let mut decoder = Decoder { skips_digests: true, ..Decoder::default() };
    let is_typed = bytes.len() >= 5 && bytes[0].is_ascii_alphanumeric() && bytes[1] == 0;
    let is_resp = bytes.ends_with(b"\r\n") && b"+-:$".contains(&bytes[0]);
    decoder.protocol = is_typed.then_some(Protocol::Postgres).or(is_resp.then_some(Protocol::Resp));
    let messages = decoder.read(is_request, bytes).into_iter().chain(decoder.close());
    let texts: Vec<String> = messages.map(|message| message.text).collect();
    if texts.is_empty() { plain(bytes) } else { texts.join("; ") }
}

impl Decoder {
    /// Whether it knows the protocol, and so can tell a success from an error.
    pub(super) fn understands(&self) -> bool {
        self.protocol != Some(Protocol::Other)
    }

    /// Whether an answer belongs to one request, and not to all that have none yet.
    pub(super) fn answers_each(&self) -> bool {
        matches!(self.protocol, Some(Protocol::Http | Protocol::Resp))
    }

    /// The method of a request of HTTP.
    pub(super) fn method(&self, request: &str) -> Option<&'static str> {
        let method = METHODS.into_iter().find(|method| request.starts_with(method))?;
        (self.protocol == Some(Protocol::Http)).then(|| method.trim_end())
    }

    /// Whether a request only sets its connection or a transaction up. Client libraries make these by themselves.
    pub(super) fn is_preamble(&self, request: &str) -> bool {
        let first = request.split([' ', ';']).next().unwrap_or_default().to_lowercase();
        let words: &[&str] = match self.protocol {
            Some(Protocol::Resp) => &["hello", "auth", "client", "select", "ping", "command", "info", "multi", "quit"],
            Some(Protocol::Postgres) => &[
                "logs", "asks", "sends", "prepares", "closes", "ok", "--", "begin", "commit", "rollback", "set", "show",
            ],
            _ => &[],
        };
        words.contains(&first.as_str()) && !request.contains("; ")
    }

    /// Whether a request asks its server to wait until there is something to tell.
    pub(super) fn is_blocking(&self, request: &str) -> bool {
        let request = request.to_lowercase();
        let command = request.split(' ').next().unwrap_or_default();
        let reads_stream = command.starts_with("xread") && request.contains(" block ");
        self.protocol == Some(Protocol::Resp) && (BLOCKING.contains(&command) || reads_stream)
    }

    /// The server has closed the connection. That completes an answer of HTTP which has not announced its length.
    pub(super) fn close(&mut self) -> Option<Message> {
        let message = self.begun_answer(Body::UntilClose)?;
        self.partial[0].clear();
        Some(message)
    }

    /// The head of an answer of HTTP whose body has not ended.
    pub(super) fn unfinished_answer(&self) -> Option<Message> {
        self.begun_answer(Body::None)
    }

    fn begun_answer(&self, extent: Body) -> Option<Message> {
        let mut rest = Some(&self.partial[0][..]).filter(|_| self.protocol == Some(Protocol::Http))?;
        http::skip_interim(&mut rest)?;
        http::read(&mut rest, extent)
    }

    /// What can be said of a request that the client has only begun to send.
    pub(super) fn unfinished_request(&self) -> Option<String> {
        let mut rest = Some(&self.partial[1][..]).filter(|rest| !rest.is_empty())?;
        let head = (self.protocol == Some(Protocol::Http)).then(|| http::read(&mut rest, Body::None)).flatten();
        Some(head.map_or_else(|| "a request".into(), |head| head.text) + " (not sent whole)")
    }

    fn http(&mut self, bytes: &mut &[u8]) -> Option<Message> {
        http::skip_interim(bytes)?;
        let is_answer = bytes.starts_with(b"HTTP/");
        let head = &bytes[..find(bytes, b"\r\n\r\n")?];
        // The body of a stream need never end. Its events are shown as they come.
        let is_stream = is_answer && http::is_stream(head);
        let has_no_body = is_stream || is_answer && self.heads.front() == Some(&true);
        let message = http::read(bytes, if has_no_body { Body::None } else { Body::Announced })?;
        if is_answer {
            self.heads.pop_front();
        } else {
            self.heads.push_back(message.text.starts_with("HEAD "));
        }
        if is_stream || message.text.starts_with("101") {
            self.protocol = Some(Protocol::Other);
        }
        Some(message)
    }

    /// Takes the next bytes of the client or of the server. Returns the messages that they complete.
    pub(super) fn read(&mut self, is_request: bool, bytes: &[u8]) -> Vec<Message> {
        self.protocol.get_or_insert_with(|| sniff(bytes));
        let mut partial = std::mem::take(&mut self.partial[usize::from(is_request)]);
        partial.extend_from_slice(bytes);
        let mut rest = &partial[..];
        let mut messages = Vec::new();
        while !rest.is_empty() {
            let begin = rest;
            let Some(mut message) = self.next(is_request, &mut rest) else { break };
            if is_request && !self.skips_digests {
                message.digest = self.digest(&message.text, &begin[..begin.len() - rest.len()]);
            }
            messages.push(message);
        }
        partial.drain(..partial.len() - rest.len());
        self.partial[usize::from(is_request)] = partial;
        messages
    }

    /// Of the bytes of a request, those that a retry repeats.
    fn digest(&self, text: &str, bytes: &[u8]) -> u128 {
        match self.protocol {
            Some(Protocol::Http) => http::digest(bytes),
            // A new connection prepares its statements again, so the bytes differ where the text says all.
            Some(Protocol::Postgres) if !text.contains(" bytes") => 0,
            _ => Digest::of(&bytes),
        }
    }

    fn next(&mut self, is_request: bool, rest: &mut &[u8]) -> Option<Message> {
        let is_http_body = || self.protocol == Some(Protocol::Http) && find(rest, b"\r\n\r\n").is_some();
        if rest.len() > LONGEST && !is_http_body() {
            self.protocol = Some(Protocol::Other);
        }
        match self.protocol? {
            Protocol::Http => whole(rest, |rest| self.http(rest)),
            Protocol::Resp => whole(rest, resp::read).map(|reply| reply.message()),
            Protocol::Postgres => self.postgres(is_request, rest),
            Protocol::Other => Some(plain(std::mem::take(rest)).into()),
        }
    }

    fn postgres(&mut self, is_request: bool, rest: &mut &[u8]) -> Option<Message> {
        if is_request {
            return self.postgres.request(rest);
        }
        if !matches!(*rest, b"N" | b"S") {
            return self.postgres.answer(rest);
        }
        let has_tls = std::mem::take(rest) == b"S";
        self.protocol = Some(if has_tls { Protocol::Other } else { Protocol::Postgres });
        Some(String::from(if has_tls { "uses TLS" } else { "has no TLS" }).into())
    }
}

fn sniff(bytes: &[u8]) -> Protocol {
    match bytes {
        _ if METHODS.iter().any(|method| bytes.starts_with(method.as_bytes())) && find(bytes, b"HTTP/1.").is_some() => {
            Protocol::Http
        }
        [b'*', b'0'..=b'9', ..] => Protocol::Resp,
        [0, 0, _, _, rest @ ..] if postgres::OPENINGS.iter().any(|opening| rest.starts_with(opening)) => {
            Protocol::Postgres
        }
        _ => Protocol::Other,
    }
}

/// Text on one line, or else the number of bytes.
fn plain(bytes: &[u8]) -> String {
    printable(bytes).unwrap_or_else(|| format!("{} bytes", bytes.len()))
}

fn printable(bytes: &[u8]) -> Option<String> {
    let text =
        str::from_utf8(bytes).ok().filter(|text| text.chars().all(|it| !it.is_control() || it.is_whitespace()))?;
    Some(text.split_whitespace().collect::<Vec<_>>().join(" "))
}

fn listed(mut elements: Vec<String>) -> String {
    if let more @ 1.. = elements.len().saturating_sub(SHOWN) {
        elements.truncate(SHOWN);
        elements.push(format!("and {more} more"));
    }
    elements.join(" ")
}

/// Reads something, and leaves the bytes as they were if it is not whole yet.
fn whole<'a, T>(bytes: &mut &'a [u8], read: impl FnOnce(&mut &'a [u8]) -> Option<T>) -> Option<T> {
    let mut rest = *bytes;
    let result = read(&mut rest)?;
    *bytes = rest;
    Some(result)
}

pub(super) fn find(bytes: &[u8], part: &[u8]) -> Option<usize> {
    bytes.windows(part.len()).position(|window| window == part)
}

fn take<'a>(bytes: &mut &'a [u8], length: usize) -> Option<&'a [u8]> {
    bytes.split_off(..length)
}

fn take_until<'a>(bytes: &mut &'a [u8], end: &[u8]) -> Option<&'a [u8]> {
    let taken = take(bytes, find(bytes, end)?);
    take(bytes, end.len()).and(taken)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_retry_may_change_its_trace_but_not_its_customer() {
        let digest = |headers: &str| {
            let request = format!("POST /charges HTTP/1.1\r\n{headers}\r\n\r\n");
            Decoder::default().read(true, request.as_bytes())[0].digest
        };
        let first = digest("Authorization: alice\r\nTraceparent: 1");
        assert_eq!(first, digest("Traceparent: 2\r\nAuthorization: alice"));
        assert_ne!(first, digest("Authorization: bob\r\nTraceparent: 1"));
    }

    #[test]
    fn a_close_ends_only_an_answer_without_a_length() {
        for (answer, expected) in [
            ("HTTP/1.0 200 OK\r\n\r\nhi", Some("200 OK hi")),
            ("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nhi", None),
            ("HTTP/1.1 100 Continue\r\n\r\n", None),
        ] {
            let mut decoder = Decoder::default();
            assert_eq!(decoder.read(false, answer.as_bytes()), []);
            assert_eq!(decoder.close().map(|it| it.text).as_deref(), expected);
        }
    }

    #[test]
    fn rows_belong_to_their_statement() {
        let mut decoder = Decoder::default();
        decoder.read(true, b"\0\0\0\x09\0\x03\0\0\0");
        let answer = b"D\0\0\0\x0b\0\x01\0\0\0\x017C\0\0\0\x0dSELECT 1\0E\0\0\0\x10SERROR\0Mno\0\0";
        assert_eq!(decoder.read(false, answer)[0].text, "SELECT 1 (7); ERROR: no");
    }

    /// The examples follow RFC 9112 and the documentation of Redis and PostgreSQL. Each is read whole, and in two pieces.
    #[test]
    fn messages_are_read_wherever_a_packet_ends() {
        let conversations: [&[(bool, &[u8], &str)]; 4] = [
            &[
                (true, b"GET / HTTP/1.1\r\nHost: a\r\n\r\n", "GET /"),
                (
                    false,
                    b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nhi\r\n1\r\n!\r\n0\r\n\r\n",
                    "200 OK hi!",
                ),
                (
                    true,
                    b"POST /a HTTP/1.1\r\nIdempotency-Key: k\r\ncontent-length: 2\r\n\r\n{}",
                    "POST /a [Idempotency-Key: k] {}",
                ),
                (false, b"HTTP/1.1 503 Busy\r\nContent-Length: 0\r\n\r\n", "error 503 Busy"),
                (false, b"HTTP/1.1 500 No\r\nTransfer-Encoding: chunked\r\n\r\n0\r\nA: 1\r\n\r\n", "error 500 No"),
                (true, b"HEAD / HTTP/1.1\r\n\r\n", "HEAD /"),
                (false, b"HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n", "200 OK"),
                (false, b"HTTP/1.1 304 Same\r\nContent-Length: 2\r\n\r\n", "304 Same"),
            ],
            &[
                (true, b"*2\r\n$4\r\nLLEN\r\n$6\r\nmylist\r\n", "LLEN mylist"),
                (false, b"*3\r\n:1\r\n$-1\r\n*1\r\n+OK\r\n", "1 (nil) [OK]"),
                (false, b"*2\r\n$3\r\nx y\r\n$-1\r\n", "'x y' (nil)"),
                (false, b"-ERR unknown\r\n", "error ERR unknown"),
            ],
            &[
                (true, b"\0\0\0\x09\0\x03\0\0\0", "logs in"),
                (true, b"P\0\0\0\x12s\0SELECT $1\0\0\0", "prepares SELECT $1"),
                (true, b"B\0\0\0\x17\0s\0\0\x01\0\x01\0\x01\0\0\0\x04\0\0\x01\0\0\0", "SELECT $1 with (256)"),
                (true, b"P\0\0\0\x16t\0SELECT $1\0\0\x01\0\0\0\x15", "prepares SELECT $1"),
                (true, b"B\0\0\0\x15\0t\0\0\x01\0\x01\0\x01\0\0\0\x0200\0\0", "SELECT $1 with (12336)"),
                (false, b"D\0\0\0\x0f\0\x02\0\0\0\x01a\xff\xff\xff\xff", "(a, NULL)"),
                (false, b"E\0\0\0\x10SERROR\0Mno\0\0", "error ERROR: no"),
                (true, b"C\0\0\0\x07Ss\0", "closes a statement"),
            ],
            &[(true, b"PUB a\r\n", "PUB a"), (false, b"\x00\x01", "2 bytes")],
        ];
        for (conversation, cut) in conversations.into_iter().flat_map(|it| (0..70).map(move |cut| (it, cut))) {
            let mut decoder = Decoder::default();
            for &(is_request, bytes, expected) in conversation {
                let can_cut = !matches!(decoder.protocol, None | Some(Protocol::Other));
                let (first, second) = bytes.split_at(if can_cut { cut.min(bytes.len()) } else { bytes.len() });
                let pieces = [first, second].into_iter().filter(|piece| !piece.is_empty());
                let messages = pieces.flat_map(|piece| decoder.read(is_request, piece));
                let told: Vec<_> =
                    messages.map(|it| format!("{}{}", if it.is_error { "error " } else { "" }, it.text)).collect();
                assert_eq!(told, [expected], "cut at {cut}");
            }
        }
    }
}
