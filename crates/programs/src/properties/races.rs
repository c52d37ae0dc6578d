//! Finds the reports of race detectors in the logs: Go's `-race`, and ThreadSanitizer for C, C++ and Rust.
//!
//! They compare the order that locks and channels impose. So they find a race although only one thread runs at a time.

use crate::node::Tape;

/// The first lines of their reports.
const HEADINGS: [&str; 2] = ["WARNING: DATA RACE", "WARNING: ThreadSanitizer: data race"];

/// How many lines of a report are searched for the two accesses.
const SEARCHED: usize = 200;

/// The first report, in a sentence.
pub(super) fn first(tape: &Tape) -> Option<String> {
    let (node, lines) = tape.log_from(&|line| HEADINGS.iter().any(|heading| line.contains(heading)), SEARCHED)?;
    let report: Vec<&str> = lines.iter().map(|line| line.trim()).take_while(|line| !line.starts_with("====")).collect();
    let accesses: Vec<String> =
        report[1.min(report.len())..].split(|line| line.is_empty()).filter_map(access).collect();
    let places = if accesses.is_empty() { String::new() } else { format!(": {}", accesses.join(", ")) };
    Some(format!("{} logged a data race{places}; nodes.log has the whole report", tape.name(node)))
}

/// `write at main.go:31`, if this paragraph of a report is the stack of an access.
fn access(paragraph: &[&str]) -> Option<String> {
    let (title, stack) = paragraph.split_first()?;
    let title = title.to_lowercase();
    let (action, _) = title.split_once(" of size ").or_else(|| title.split_once(" at 0x"))?;
    if !action.ends_with("read") && !action.ends_with("write") {
        return None;
    }
    // An access to a map or a slice begins in the runtime, and the user wants the line that called it.
    let is_own =
        |word: &&str| !["/src/runtime/", "/src/internal/", "libsanitizer"].iter().any(|part| word.contains(part));
    let has_line = |word: &&str| word.rsplit_once(':').is_some_and(|(_, line)| line.parse::<u32>().is_ok());
    let place = stack.iter().flat_map(|line| line.split(' ')).filter(has_line).find(is_own)?;
    Some(format!("{action} at {}", place.rsplit('/').next()?))
}
