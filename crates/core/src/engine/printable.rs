//! Text from files, made safe to print, and numbers as a person reads them.
//!
//! A terminal obeys control characters: a title with an escape sequence could clear the screen, rename the window or hide the
//! rest of a line. Directional marks reorder what is shown. Everything that comes from a user's file and goes to a terminal passes
//! through [`printable`], which writes such characters as `\u{1b}`.

use super::Text;
use std::borrow::Cow;

/// The text with every character that a terminal would obey written as its code. Line breaks and tabs stay.
pub fn printable(text: &str) -> Cow<'_, str> {
    if !has_obeyed(text) {
        return Cow::Borrowed(text);
    }
    let mut safe = String::with_capacity(text.len() + 16);
    for letter in text.chars() {
        match is_obeyed(letter) {
            true => safe.extend(letter.escape_unicode()),
            false => safe.push(letter),
        }
    }
    Cow::Owned(safe)
}

/// The last place up to `at` that does not lie within a letter. The standard library has this from Rust 1.91 on.
pub fn floor_boundary(text: &str, at: usize) -> usize {
    (0..=at.min(text.len())).rev().find(|place| text.is_char_boundary(*place)).unwrap_or(0)
}

/// The first place from `at` on that does not lie within a letter.
pub fn ceil_boundary(text: &str, at: usize) -> usize {
    (at..text.len()).find(|place| text.is_char_boundary(*place)).unwrap_or(text.len())
}

/// Whole pages pass through here. So only the blocks that are not plain ASCII are decoded.
fn has_obeyed(text: &str) -> bool {
    const BLOCK: usize = 64;
    text.as_bytes().chunks(BLOCK).zip((0..).step_by(BLOCK)).any(|(block, start)| {
        let is_plain = block.iter().fold(true, |all, byte| all & matches!(byte, b' '..=b'~' | b'\n'));
        !is_plain && text[floor_boundary(text, start)..ceil_boundary(text, start + BLOCK)].contains(is_obeyed)
    })
}

/// Control characters other than line breaks and tabs, and marks that change the direction of the text around them.
fn is_obeyed(letter: char) -> bool {
    match letter {
        '\n' | '\t' => false,
        '\u{61c}' | '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}' => true,
        other => other.is_control(),
    }
}

/// A number with commas: 12,345.
pub fn thousands(number: u64) -> String {
    let digits = number.to_string();
    let mut out = String::new();
    for (place, digit) in digits.chars().enumerate() {
        if place > 0 && (digits.len() - place).is_multiple_of(3) {
            out.push(',');
        }
        out.push(digit);
    }
    out
}

/// A count of things: `1 event`, `2,049 events`.
pub fn count(number: u64, thing: &str) -> Text {
    let ending = if number == 1 { "" } else { "s" };
    Text::of(format!("{{0}} {thing}{ending}").into(), &[thousands(number).into()])
}

#[cfg(test)]
mod tests {
    use super::printable;

    #[test]
    fn a_terminal_has_nothing_to_obey() {
        let hostile = "clear\u{1b}[2J\u{1b}]0;title\u{7} back\u{8} one\u{9b}2J line\r over \u{202e}txt.exe";
        let safe = r"clear\u{1b}[2J\u{1b}]0;title\u{7} back\u{8} one\u{9b}2J line\u{d} over \u{202e}txt.exe";
        assert_eq!(printable(hostile), safe);
    }

    #[test]
    fn a_mark_is_found_at_any_offset() {
        for start in (0..200).map(|length| "x".repeat(length)) {
            assert_eq!(printable(&format!("{start}\u{202e}é")), format!(r"{start}\u{{202e}}é"));
        }
    }

    #[test]
    fn ordinary_text_stays_as_it_is() {
        for text in ["", "a line\n\tand the next", "领导者 Лидер ηγέτης", "👩‍🔬 e\u{301}"] {
            assert!(matches!(printable(text), std::borrow::Cow::Borrowed(same) if same == text));
        }
    }
}
