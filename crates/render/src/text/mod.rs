//! Text for a terminal: in the reader's language, and in lines that fit.

mod dictionary;

pub(crate) use dictionary::Entry;
pub use dictionary::{Dictionary, Locale, without_links};
pub use faultlab_report::lines::broken;

/// A name or a title on one line.
pub fn one_line(text: &str) -> String {
    text.trim_end_matches('\n').replace(['\n', '\t'], " ")
}
