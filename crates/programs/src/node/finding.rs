//! What the end of a log says about why its program has ended.

use crate::properties::is_statement;

/// Stands between the message of a stack trace and what the program wrote after that trace.
pub(crate) const LATER: &str = "; later: ";

/// How Go, Rust, Node.js, Java and Python begin or end a stack trace.
const TRACES: [&str; 5] = ["goroutine ", "note: run with `RUST_BACKTRACE", "    at ", "\tat ", "Traceback "];

/// How the lines of a stack trace begin that say nothing.
const FILLERS: [&str; 7] = [" ", "\t", "}", "---", "Node.js v", "note: ", "stack backtrace:"];

/// The last lines of a log, or the message of its last stack trace.
pub(crate) fn finding(log: &[String]) -> Option<String> {
    let lines: Vec<&str> =
        log.iter().map(String::as_str).filter(|line| !line.trim().is_empty() && !is_statement(line)).collect();
    let Some((message, rest)) = message_of_trace(&lines).and_then(|index| lines[index..].split_first()) else {
        return Some(last(&lines, 3)).filter(|text| !text.is_empty());
    };
    // The log does not tell whether the error was handled, so what follows it may be the real cause.
    let says_something = |line: &&str| !FILLERS.iter().any(|filler| line.starts_with(filler));
    let later: Vec<&str> = rest.iter().copied().filter(says_something).collect();
    Some(match later.is_empty() || is_fatal(message) {
        true => (*message).to_owned(),
        false => format!("{message}{LATER}{}", last(&later, 2)),
    })
}

/// Whether Go's runtime ends the program with this line.
pub(super) fn is_fatal(line: &str) -> bool {
    line.starts_with("panic: ") || line.starts_with("fatal error: ")
}

/// Which line has the message of the last stack trace.
fn message_of_trace(lines: &[&str]) -> Option<usize> {
    let has_trace = lines.iter().any(|line| TRACES.iter().any(|trace| line.starts_with(trace)));
    let is_message = |line: &&str| {
        let first = line.split(' ').next().unwrap_or_default();
        is_fatal(line) || first.contains("Error") || first.contains("Exception")
    };
    let after_panic = lines.iter().rposition(|line| line.contains(" panicked at ")).map(|index| index + 1);
    after_panic.or(lines.iter().rposition(is_message).filter(|_| has_trace))
}

fn last(lines: &[&str], most: usize) -> String {
    lines[lines.len().saturating_sub(most)..].iter().map(|line| line.trim()).collect::<Vec<_>>().join(" | ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_follows_a_stack_trace_is_part_of_the_finding() {
        let python = "Traceback (most recent call last):\n  File \"t.py\", line 1\nTimeoutError: timed out";
        let rust = "thread 'main' panicked at a.rs:1:1:\nlost\nnote: run with `RUST_BACKTRACE=1`";
        let node = "Error: lost\n    at main (a.js:1:1) {\n  code: 1\n}\n\nNode.js v18.19.0";
        for (log, expected) in [
            (python.to_owned(), "TimeoutError: timed out"),
            (format!("{python}\ncharged twice"), "TimeoutError: timed out; later: charged twice"),
            (rust.to_owned(), "lost"),
            (format!("{rust}\na\nb\ncharged twice"), "lost; later: b | charged twice"),
            (node.to_owned(), "Error: lost"),
            ("panic: lost\n\ngoroutine 1 [running]:\nmain.main()\n\t/a.go:1".to_owned(), "panic: lost"),
            ("a\nb\nc\nd".to_owned(), "b | c | d"),
        ] {
            let log: Vec<String> = log.lines().map(String::from).collect();
            assert_eq!(finding(&log).as_deref(), Some(expected));
        }
    }
}
