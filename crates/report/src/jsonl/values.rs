//! The JSON values of a trace, one at a time.
//!
//! We write one value a line. Other tools write a mark at the beginning of the file, blank lines, other line ends, or one value over many
//! lines, as `jq` does. All of these are the same trace.

use encoding_rs::UTF_8;
use std::borrow::Cow;
use std::io::{self, BufRead};

/// A value that takes more bytes than this is none: a file without line ends must not fill the memory.
const MOST_BYTES: usize = 64 << 20;

/// Reads values from a file.
pub(crate) struct Values<R> {
    lines: R,
    /// How many lines were read.
    passed: usize,
    /// The line in which the last value begins.
    begin: usize,
    buffer: Vec<u8>,
}

impl<R: BufRead> Values<R> {
    pub(crate) fn new(lines: R) -> Self {
        Self { lines, passed: 0, begin: 1, buffer: Vec::new() }
    }

    /// The line in which the last value begins, from 1.
    pub(crate) fn line(&self) -> usize {
        self.begin
    }

    /// The text of the next value; what is cut off at the end of the file comes as it is.
    pub(crate) fn next(&mut self) -> io::Result<Option<&str>> {
        self.buffer.clear();
        let mut depth = Depth::default();
        loop {
            let begin = self.buffer.len();
            let room = (MOST_BYTES - begin.min(MOST_BYTES)) as u64;
            if io::Read::take(&mut self.lines, room).read_until(b'\n', &mut self.buffer)? == 0 {
                break;
            }
            self.passed += 1;
            if begin == 0 {
                self.begin = self.passed;
            }
            let line = self.buffer[begin..].trim_ascii();
            if begin == 0 && line.is_empty() {
                self.buffer.clear();
                continue;
            }
            // Nearly always a line is a value, and there is no need to count.
            let whole = begin == 0 && line.starts_with(b"{") && line.ends_with(b"}");
            if whole || depth.after(line) == 0 {
                break;
            }
        }
        // JSON is UTF-8 by definition. The library copies the bytes only to replace malformed ones.
        match UTF_8.decode_with_bom_removal(&self.buffer).0 {
            Cow::Borrowed(text) => Ok(Some(text.trim_ascii()).filter(|text| !text.is_empty())),
            Cow::Owned(_) => Err(io::Error::new(io::ErrorKind::InvalidData, "this is not UTF-8 text")),
        }
    }
}

/// How many objects and lists are open.
#[derive(Default)]
struct Depth {
    open: usize,
    in_text: bool,
}

impl Depth {
    fn after(&mut self, line: &[u8]) -> usize {
        let mut escaped = false;
        for byte in line {
            match byte {
                _ if escaped => escaped = false,
                b'\\' if self.in_text => escaped = true,
                b'"' => self.in_text = !self.in_text,
                b'{' | b'[' if !self.in_text => self.open += 1,
                b'}' | b']' if !self.in_text => self.open = self.open.saturating_sub(1),
                _ => {}
            }
        }
        self.open
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn values(text: &str) -> Vec<String> {
        let mut values = Values::new(text.as_bytes());
        std::iter::from_fn(|| values.next().unwrap().map(|text| text.split_whitespace().collect())).collect()
    }

    #[test]
    fn spacing_says_nothing() {
        let plain = values("{\"a\":1}\n{\"b\":\"}{\"}\n");
        assert_eq!(plain, ["{\"a\":1}", "{\"b\":\"}{\"}"]);
        assert_eq!(values("\u{feff}{\"a\": 1}\r\n\r\n{\"b\": \"}{\"}\r\n\n  \n"), plain);
        assert_eq!(values("{\n  \"a\": 1\n}\n{\n  \"b\": \"}{\"\n}"), plain);
        assert_eq!(values("{\"a\":1}\n{\"b\":\"}"), ["{\"a\":1}", "{\"b\":\"}"], "what is cut off is not lost");
        assert!(values("\n\n").is_empty());
    }
}
