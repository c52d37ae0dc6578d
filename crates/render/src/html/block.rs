//! Data for a page: numbers in few bytes, in sections, compressed. The readers are `bytes.js` and `load.js` of the run explorer.

use faultlab_report::texts::Texts;
use flate2::Compression;
use flate2::write::ZlibEncoder;
use serde::Serialize;
use std::io::Write;

/// The fastest level: the next ones make a block a tenth smaller, and take three times as long.
const LEVEL: u32 = 1;

/// A sequence of numbers.
#[derive(Default)]
pub(crate) struct Column(Vec<u8>);

impl Column {
    /// Adds a number: seven bits a byte, the lowest first.
    #[inline]
    pub(crate) fn put(&mut self, mut number: u64) {
        while number >= 0x80 {
            self.0.push(number as u8 | 0x80);
            number >>= 7;
        }
        self.0.push(number as u8);
    }
}

/// The sections of a block in the making: each is its length in bytes, and then the bytes.
pub(crate) struct Sections(ZlibEncoder<Vec<u8>>);

impl Sections {
    /// No section yet.
    pub(crate) fn new() -> Self {
        Self(ZlibEncoder::new(Vec::new(), Compression::new(LEVEL)))
    }

    fn add(&mut self, bytes: &[u8]) {
        let mut length = Column::default();
        length.put(bytes.len() as u64);
        let written = self.0.write_all(&length.0).and_then(|()| self.0.write_all(bytes));
        written.expect("writing to memory cannot fail");
    }

    /// A section of numbers.
    pub(crate) fn column(&mut self, column: &Column) {
        self.add(&column.0);
    }

    pub(crate) fn json(&mut self, head: &impl Serialize) {
        self.add(&serde_json::to_vec(head).expect("a head is plain data"));
    }

    /// Two sections: the texts, and how long each is in units of UTF-16.
    pub(crate) fn texts(&mut self, texts: &Texts) {
        self.add(texts.blob().as_bytes());
        let mut lengths = Column::default();
        for text in texts.iter() {
            lengths.put(if text.is_ascii() { text.len() } else { text.encode_utf16().count() } as u64);
        }
        self.column(&lengths);
    }

    /// The block, compressed.
    pub(crate) fn finish(self) -> Vec<u8> {
        self.0.finish().expect("writing to memory cannot fail")
    }
}
