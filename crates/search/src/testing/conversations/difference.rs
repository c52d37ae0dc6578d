//! What has changed in a conversation: the first answers that differ, below their line of the script.

use super::is_answer;
use std::fmt::Write as _;

/// How many lines before the first difference are shown.
const LINES_BEFORE: usize = 3;
/// How many recorded and how many new answers are shown.
const MOST_ANSWERS: usize = 8;

/// The first difference between the recorded text and the text of today, behind the number of its line; `None` if all lines are the same.
/// Both have the same script.
pub(super) fn between(recorded: &str, now: &str) -> Option<String> {
    // Spaces at the end of a line are no difference: answers are recorded without them.
    let (before, after): (Vec<&str>, Vec<&str>) =
        (recorded.lines().map(str::trim_end).collect(), now.lines().collect());
    let same = before.iter().zip(&after).take_while(|(before, after)| before == after).count();
    if same == before.len() && same == after.len() {
        return None;
    }
    let (mut old, mut new) = (answers(&before[same..]), answers(&after[same..]));
    while let (Some((last, old_rest)), Some((new_last, new_rest))) = (old.split_last(), new.split_last())
        && last == new_last
    {
        (old, new) = (old_rest, new_rest);
    }
    let mut text = format!("{}: the answers differ from the recorded ones:\n", same + 1);
    for line in &before[same.saturating_sub(LINES_BEFORE)..same] {
        let _ = writeln!(text, "          {line}");
    }
    for (sign, lines) in [("recorded", old), ("now     ", new)] {
        for line in lines.iter().take(MOST_ANSWERS) {
            let _ = writeln!(text, "  {sign}{line}");
        }
        if lines.len() > MOST_ANSWERS {
            let _ = writeln!(text, "  {sign}  and {} more", lines.len() - MOST_ANSWERS);
        }
    }
    Some(text)
}

/// The answers with which these lines begin.
fn answers<'a, 't>(lines: &'a [&'t str]) -> &'a [&'t str] {
    let end = lines.iter().position(|line| !is_answer(line)).unwrap_or(lines.len());
    &lines[..end]
}
