//! Text for a terminal: in the reader's language, and in lines that fit.

mod dictionary;
mod style;

pub(crate) use dictionary::Entry;
pub use dictionary::{Dictionary, Locale, without_links};
pub use faultlab_report::lines::broken;
pub use style::{BAD, BOLD, DIM, DOUBTFUL, END, GOOD, Style, columns, is_mark, styled};

/// A name or a title on one line.
pub fn one_line(text: &str) -> String {
    text.trim_end_matches('\n').replace(['\n', '\t'], " ")
}

/// The text as XML has it.
pub fn escaped(text: &str) -> String {
    let visible = |c: char| if c.is_control() || matches!(c, '\u{fffe}' | '\u{ffff}') { ' ' } else { c };
    let text: String = text.chars().map(visible).collect();
    text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;").replace('"', "&quot;")
}
