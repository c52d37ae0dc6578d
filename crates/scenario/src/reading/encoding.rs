//! The one place where the bytes of a user's file become text.
//!
//! A byte-order mark names the encoding. Without one it is UTF-8, unless the format defines another. Code pages look alike, so
//! none is guessed.

use super::foreign::{self, Unreadable};
use encoding_rs::{UTF_8, WINDOWS_1252};
use std::path::Path;
use std::{fs, io};

/// The largest scenario file. No real one is that long, and it is little enough to read from a wrong input, such as a device.
pub const MOST_BYTES: usize = 4 << 20;

/// How much of a file that is too large tells what it is.
const START: usize = 4_000;

/// The text of the scenario file `name`. Of a file larger than [`MOST_BYTES`] the beginning is enough.
pub fn text_of(name: &str, bytes: &[u8]) -> Result<String, Unreadable> {
    if bytes.len() > MOST_BYTES {
        let start = String::from_utf8_lossy(&bytes[..START]);
        return Err(foreign::recognise(name, &start).unwrap_or_else(|| Unreadable {
            message: format!("{name} is larger than {} MiB, the most for a scenario", MOST_BYTES >> 20),
            help: "check that it is the file that you mean".into(),
        }));
    }
    let text = decode(name, bytes)?;
    foreign::recognise(name, &text).map_or(Ok(text), Err)
}

/// The text of the file `name`, without its byte-order mark.
pub fn decode(name: &str, bytes: &[u8]) -> Result<String, Unreadable> {
    // Java defines ISO-8859-1 for these files. The library has it under the name of its superset.
    let usual = if name.ends_with(".properties") { WINDOWS_1252 } else { UTF_8 };
    let (text, encoding, is_malformed) = usual.decode(bytes);
    // No text has a zero, but archives and UTF-16 without its mark do.
    let Some(wrong) = text.find(|character| character == '\0' || is_malformed && character == '\u{fffd}') else {
        return Ok(with_line_feeds(text.into_owned()));
    };
    let line = text[..wrong].matches('\n').count() + 1;
    Err(Unreadable {
        message: format!("{name}:{line}: this is not {} text", encoding.name()),
        help: "save the file as UTF-8, which Excel calls `CSV UTF-8`; if it is an archive, unpack it".into(),
    })
}

/// As [`fs::read_to_string`], by way of [`decode`].
pub fn read_text(path: &Path) -> io::Result<String> {
    let text = decode(&path.file_name().unwrap_or_default().to_string_lossy(), &fs::read(path)?);
    text.map_err(|error| io::Error::other(format!("{}; save it as UTF-8", error.message)))
}

/// Carriage returns alone end lines too, as they did on old systems. Every position stays.
fn with_line_feeds(text: String) -> String {
    let mut bytes = text.into_bytes();
    for at in 0..bytes.len() {
        if bytes[at] == b'\r' && bytes.get(at + 1) != Some(&b'\n') {
            bytes[at] = b'\n';
        }
    }
    String::from_utf8(bytes).expect("an ASCII character took the place of another")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_editors_save_is_the_same_text() {
        let text = "title = \"Лидер 领导\"\n";
        let units = |bytes: fn(u16) -> [u8; 2]| text.encode_utf16().flat_map(bytes).collect::<Vec<u8>>();
        let (little, big) = (units(u16::to_le_bytes), units(u16::to_be_bytes));
        let saved = [
            text.as_bytes().to_vec(),
            [b"\xef\xbb\xbf", text.as_bytes()].concat(),
            [b"\xff\xfe".to_vec(), little].concat(),
            [b"\xfe\xff".to_vec(), big].concat(),
            text.replace('\n', "\r").into_bytes(),
        ];
        for bytes in saved {
            assert_eq!(text_of("x", &bytes).as_deref(), Ok(text), "{bytes:?}");
        }
        assert_eq!(text_of("x", b"a = 1\r\nb = 2\r\n").unwrap(), "a = 1\r\nb = 2\r\n");
        assert_eq!(text_of("x", b"").unwrap(), "");
    }

    #[test]
    fn properties_are_latin_1_unless_a_mark_says_otherwise() {
        assert_eq!(decode("a.properties", b"a=Gr\xf6\xdfe").unwrap(), "a=Größe");
        assert_eq!(decode("a.properties", "\u{feff}a=Größe".as_bytes()).unwrap(), "a=Größe");
    }

    #[test]
    fn what_is_no_text_is_named() {
        let refused = |bytes: &[u8]| text_of("x", bytes).unwrap_err().message;
        assert_eq!(refused(b"\x89PNG\r\n\x1a\n\0\0"), "x:1: this is not UTF-8 text");
        assert_eq!(refused(b"a = 1\nb = \"caf\xe9\"\n"), "x:2: this is not UTF-8 text");
        assert_eq!(refused(b"a\0=\x001\0"), "x:1: this is not UTF-8 text");
        assert!(refused(b"\xff\xfea").contains("UTF-16"));
        assert!(refused(&vec![b'#'; MOST_BYTES + 1]).contains("larger than 4 MiB"));
        let trace = [b"{\"format\":\"faultlab-trace\"}".to_vec(), vec![b' '; MOST_BYTES]].concat();
        assert!(refused(&trace).contains("the trace of a run"));
    }
}
