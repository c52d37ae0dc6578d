//! Styles within a text.
//!
//! They are marked by characters that Unicode keeps free for use within a program. So a printer can
//! tell them from the control characters in a user's text, and makes escape codes only of these.

use unicode_width::UnicodeWidthStr;

/// The character with which a style begins.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct Style(pub char);

pub const BOLD: Style = Style('\u{fdd0}');
pub const DIM: Style = Style('\u{fdd1}');
pub const GOOD: Style = Style('\u{fdd2}');
pub const BAD: Style = Style('\u{fdd3}');
pub const DOUBTFUL: Style = Style('\u{fdd4}');
/// Ends any style.
pub const END: Style = Style('\u{fdd5}');

pub fn styled(style: Style, text: &str) -> String {
    format!("{}{text}{}", style.0, END.0)
}

/// Whether a character begins or ends a style.
pub fn is_mark(character: char) -> bool {
    (BOLD.0..=END.0).contains(&character)
}

/// How many columns of a terminal a text takes. Its styles take none.
pub fn columns(text: &str) -> usize {
    text.split(is_mark).map(UnicodeWidthStr::width).sum()
}
