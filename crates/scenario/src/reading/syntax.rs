//! What the TOML reader found wrong, in words for the person who wrote the file.
//!
//! The reader names the character at which it stopped. Most mistakes are habits of other formats: text without quotes, `:` for `=`,
//! `//` for a comment. They are recognised by their line, and the line is shown as it should be.

use super::diagnostic::Problem;
use super::wording::within;
use std::ops::Range;

/// How many tables and lists may stand within each other: the TOML reader stops there.
pub const MOST_LEVELS: usize = 80;

/// The mistake that the reader found in this line.
pub(crate) fn problem(error: &toml::de::Error, text: &str, line: &Range<usize>) -> Problem {
    let at = within(text, &error.span().unwrap_or(0..0));
    let message = error.message().trim();
    if message == "duplicate key" {
        let written = &text[at.clone()];
        return Problem::new(at, format!("`{written}` is given twice"), "keep one of them".to_string());
    }
    if ["recursion limit", "cannot recurse further; max recursion depth met"].contains(&message) {
        let message = format!("more than {MOST_LEVELS} tables and lists stand within each other");
        return Problem::new(at, message, "no setting needs more than 4".to_string());
    }
    match habit(&text[line.clone()]) {
        Some((message, help)) => Problem::new(at, message, help),
        None => Problem::new(at, message.replace('\n', ", "), None),
    }
}

/// What a line of another format was meant to be: what is wrong, and the line as it should be.
fn habit(line: &str) -> Option<(&'static str, String)> {
    let line = line.trim();
    let comment = ["//", "--", "/*", ";", "%"].iter().find_map(|sign| line.strip_prefix(sign));
    if let Some(rest) = comment {
        let rest = rest.trim_end_matches("*/").trim();
        return Some(("expected a setting, found a comment of another language", format!("write # {rest}")));
    }
    let Some((key, value)) = line.split_once('=') else {
        let (key, value) = line.split_once(':').filter(|(key, _)| is_bare(key.trim()))?;
        let help = format!("write {} = {}", key.trim(), as_written(value.trim()));
        return Some(("expected `=` after the name of the setting, found `:`", help));
    };
    let (key, value) = (key.trim(), value.trim());
    let write = |value: String| format!("write {key} = {value}");
    let in_lowercase = value.to_lowercase();
    if value.is_empty() {
        return Some(("expected a value after `=`", "write one, or remove the line".into()));
    }
    if ["true", "false"].contains(&in_lowercase.as_str()) {
        return Some(("expected true or false in lowercase", write(in_lowercase)));
    }
    if is_word(value) {
        return Some(("expected quotes around a text", write(format!("\"{value}\""))));
    }
    let is_open = value.starts_with('"') && value.matches('"').count() == 1;
    if is_open {
        return Some(("expected a quote at the end of the text", write(format!("{value}\""))));
    }
    is_list_without_brackets(value).then(|| ("expected one list, found several", write(format!("[{value}]"))))
}

/// A value as TOML has it: a text in quotes if it is one without.
fn as_written(value: &str) -> String {
    match value.parse::<f64>().is_err() && is_word(value) && !["true", "false"].contains(&value) {
        true => format!("\"{value}\""),
        false => value.to_owned(),
    }
}

fn is_bare(key: &str) -> bool {
    !key.is_empty() && key.chars().all(|letter| letter.is_alphanumeric() || letter == '_' || letter == '-')
}

/// Whether this is a text without quotes, such as `n1`, `20s`, `5 %` or `1ms..8ms`.
fn is_word(value: &str) -> bool {
    value.chars().all(|letter| letter.is_alphanumeric() || " _-.%/*?µ".contains(letter))
}

/// Whether a list ends and another one follows.
fn is_list_without_brackets(value: &str) -> bool {
    let mut depth = 0;
    let ends = |letter: char| {
        depth += i32::from(letter == '[') - i32::from(letter == ']');
        depth == 0
    };
    let end = if value.starts_with('[') { value.find(ends) } else { None };
    end.is_some_and(|end| value[end + 1..].trim_start().starts_with(','))
}

#[cfg(test)]
mod tests {
    use super::habit;

    #[test]
    fn habits_of_other_formats_are_shown_as_toml() {
        let help = |line: &str| habit(line).map(|(_, help)| help).unwrap_or_default();
        assert_eq!(help("duration = 20s"), "write duration = \"20s\"");
        assert_eq!(help("crash = n1"), "write crash = \"n1\"");
        assert_eq!(help("fifo = True"), "write fifo = true");
        assert_eq!(help("title = \"x"), "write title = \"x\"");
        assert_eq!(help("seed: 7"), "write seed = 7");
        assert_eq!(help("  pattern: raft"), "write pattern = \"raft\"");
        assert_eq!(help("// five servers"), "write # five servers");
        assert_eq!(help("partition = [\"n1\", \"n2\"], [\"n3\"]"), "write partition = [[\"n1\", \"n2\"], [\"n3\"]]");
        assert_eq!(help("seed ="), "write one, or remove the line");
    }

    #[test]
    fn other_lines_are_left_to_the_reader() {
        for line in ["", "[config", "a = { b = 1", "a = \"x\" \"y\"", "a = [[1], [2]", "x y"] {
            assert_eq!(habit(line), None, "{line}");
        }
    }
}
