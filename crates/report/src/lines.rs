//! Breaks text into lines.

use unicode_width::{UnicodeWidthChar, UnicodeWidthStr};

/// Chinese punctuation that may not begin a line, and that which may not end one.
const CLOSING: &str = "，。、：；？！）”》…";
const OPENING: &str = "（“《";

/// A text in lines of at most `width` columns. The first is thought to begin after `indent`, and the others begin with it.
pub fn broken(text: &str, indent: &str, width: usize) -> String {
    let margin = indent.width();
    let mut out = String::new();
    let mut column = margin;
    for word in text.split(' ') {
        for (place, piece) in pieces(word).into_iter().enumerate() {
            let space = usize::from(place == 0);
            if column > margin && column + space + piece.width() > width {
                out.push('\n');
                out.push_str(indent);
                column = margin;
            } else if column > margin && space > 0 {
                out.push(' ');
                column += 1;
            }
            out.push_str(piece);
            column += piece.width();
        }
    }
    out
}

/// The parts of a word that stay together. Chinese has no spaces, so a line may end beside almost any of its characters.
fn pieces(word: &str) -> Vec<&str> {
    let is_wide = |letter: char| letter.width() == Some(2);
    let mut pieces = Vec::new();
    let mut start = 0;
    for (before, (place, letter)) in word.chars().zip(word.char_indices().skip(1)) {
        if (is_wide(before) || is_wide(letter)) && !OPENING.contains(before) && !CLOSING.contains(letter) {
            pieces.push(&word[start..place]);
            start = place;
        }
    }
    pieces.push(&word[start..]);
    pieces
}

#[cfg(test)]
mod tests {
    use super::broken;

    #[test]
    fn chinese_breaks_between_characters_but_not_before_punctuation() {
        assert_eq!(broken("熔断器打开，调用 fail_fast 返回。", "", 10), "熔断器打\n开，调用\nfail_fast\n返回。");
        assert_eq!(broken("one two three", "  ", 9), "one two\n  three");
    }
}
