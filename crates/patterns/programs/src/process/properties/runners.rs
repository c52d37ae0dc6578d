//! Why a test runner says that a test has failed.
//!
//! The end of its output has only counts, and the stack traces in it may be those of exceptions that the test has handled.

use super::super::message::excerpt;
use std::collections::{BTreeMap, BTreeSet};

/// How a failed assertion of Testify begins.
const TESTIFY: &str = "Error: ";

/// Words that a failed assertion in Go usually has.
const ASSERTIONS: [&str; 5] = ["want", " expected", "should", "!=", " test: "];

/// The message of a failure in the report of pytest, of `go test`, or of a runner for Node.js.
pub(super) fn failure(log: &[&str]) -> Option<String> {
    let of_node = || tap(log).as_deref().or_else(|| assertion(log)).map(excerpt);
    pytest(log).map(excerpt).or_else(|| go(log)).or_else(of_node)
}

/// pytest marks the lines of an exception with an `E`. Of a chain of exceptions the last one has ended the test.
fn pytest<'a>(log: &[&'a str]) -> Option<&'a str> {
    let report = log.iter().position(|line| line.contains("= FAILURES =") || line.contains("= ERRORS ="))?;
    let is_marked = |line: &str| line == "E" || line.starts_with("E  ");
    let first = log[report..].windows(2).rfind(|pair| !is_marked(pair[0]) && is_marked(pair[1]))?[1];
    Some(first[1..].trim())
}

/// The Test Anything Protocol, which `node:test` prints, has the message in a block of YAML.
fn tap(log: &[&str]) -> Option<String> {
    let is_failure = |line: &str| line.trim_start().starts_with("not ok ") && !line.contains(" # TODO");
    let mut lines = log.iter().skip_while(|line| !is_failure(line));
    let (indent, message) = lines.find_map(|line| line.split_once("error: ").filter(|it| it.0.trim().is_empty()))?;
    if message != "|-" {
        return Some(message.trim_matches('\'').into());
    }
    let deeper = format!("{indent} ");
    let block = lines.take_while(|line| line.starts_with(&deeper) || line.is_empty());
    Some(on_one_line(block.copied()))
}

/// `t.Errorf` and `t.Logf` print alike, so among several messages the failure is a guess: one that says what was expected, or else
/// one from the line of code that has printed least.
fn go(log: &[&str]) -> Option<String> {
    let messages = messages_of_failed_tests(log);
    let mut counts = BTreeMap::new();
    messages.iter().for_each(|(place, _)| *counts.entry(place).or_insert(0) += 1);
    let is_assertion = |text: &str| ASSERTIONS.iter().any(|word| format!(" {text}").to_lowercase().contains(word));
    let (_, text) = messages.iter().min_by_key(|(place, text)| (!is_assertion(text), counts[place]))?;
    let is_sure = messages.len() == 1 || text.starts_with(TESTIFY) && text.contains(" Test: ");
    let remark = if is_sure { "" } else { " (a guess among the test's messages)" };
    Some(excerpt(text) + remark).filter(|_| !log.iter().any(|line| line.starts_with("panic: ")))
}

/// Each with its place in the code. A message follows a line that names its test, such as `=== RUN TestPay`.
fn messages_of_failed_tests<'a>(log: &[&'a str]) -> Vec<(&'a str, String)> {
    let test_in = |line: &'a str| line.split_whitespace().nth(2);
    let lines = log.iter().map(|line| line.trim());
    let failed: BTreeSet<&str> = lines.clone().filter(|it| it.starts_with("--- FAIL: ")).filter_map(test_in).collect();
    let mut is_failed = false;
    let mut messages = Vec::new();
    for (index, line) in lines.enumerate() {
        let (place, first) = line.split_once(' ').unwrap_or((line, ""));
        if place == "===" || place == "---" {
            is_failed = test_in(line).is_some_and(|test| failed.contains(test));
        } else if is_failed && place.contains("_test.go:") && place.ends_with(':') {
            let deeper = " ".repeat(log[index].len() - log[index].trim_start().len() + 1);
            let more = log[index + 1..].iter().copied().take_while(|line| line.starts_with(&deeper));
            let text = on_one_line([first].into_iter().chain(more));
            // Testify begins with a stack trace.
            let start = text.find(TESTIFY).filter(|_| text.starts_with("Error Trace:"));
            messages.push((place, text[start.unwrap_or(0)..].to_owned()));
        }
    }
    messages
}

fn on_one_line<'a>(lines: impl Iterator<Item = &'a str>) -> String {
    lines.flat_map(str::split_whitespace).collect::<Vec<_>>().join(" ")
}

/// Mocha and the other reporters of `node:test` indent the exception, which `console.error` does not.
fn assertion<'a>(log: &[&'a str]) -> Option<&'a str> {
    let mut indented = log.iter().filter(|line| line.starts_with(' ')).map(|line| line.trim());
    indented.rfind(|line| line.starts_with("AssertionError"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_failure_is_not_an_exception_that_the_test_has_handled() {
        let handled = "Traceback (most recent call last):\n  File \"t.py\", line 7\nConnectionRefusedError: refused";
        let chain =
            "E   KeyError: 1\n\nDuring handling\n>   assert credit == 10\nE   AssertionError: lost\nE\nE     - 10";
        let testify =
            "    a_test.go:9:\n      Error Trace: a_test.go:9\n      Error: Not equal:\n       1\n      Test: TestPay";
        let passing = "=== RUN   TestB\n    a_test.go:20: fine\n--- PASS: TestB (1.00s)\nFAIL";
        for (report, expected) in [
            (format!("=== FAILURES ===\n{chain}\n{handled}\n1 failed in 1.75s"), Some("AssertionError: lost")),
            (
                "not ok 1 - pays\n  error: |-\n    lost:\n    \n    + 7\n  name: 'Error'\n# fail 1".into(),
                Some("lost: + 7"),
            ),
            ("    not ok 1 - pays\n      error: 'lost'\nnot ok 1 - all\n  error: '1 failed'".into(), Some("lost")),
            ("✖ pays\n  AssertionError [ERR_ASSERTION]: lost".into(), Some("AssertionError [ERR_ASSERTION]: lost")),
            ("--- FAIL: TestPay (1.00s)\n    a_test.go:9: lost\nFAIL".into(), Some("lost")),
            (
                "--- FAIL: TestPay\n    a_test.go:7: unexpected EOF\n    a_test.go:9: got 2, want 1\n    a_test.go:11: done".into(),
                Some("got 2, want 1 (a guess among the test's messages)"),
            ),
            (
                "--- FAIL: TestPay\n    a_test.go:7: paid\n    a_test.go:9: lost\n    a_test.go:7: paid".into(),
                Some("lost (a guess among the test's messages)"),
            ),
            (format!("--- FAIL: TestPay\n    a_test.go:7: paid\n{testify}"), Some("Error: Not equal: 1 Test: TestPay")),
            ("not ok 1 - later # TODO\n  error: 'no'\nnot ok 2 - pays\n  error: 'lost'".into(), Some("lost")),
            (format!("=== RUN   TestA\n    a_test.go:9: lost\n--- FAIL: TestA (1.00s)\n{passing}"), Some("lost")),
            ("E   no runner\n  error: 'logged'".into(), None),
        ] {
            let log = format!("{handled}\n{report}");
            assert_eq!(failure(&Vec::from_iter(log.lines())).as_deref(), expected);
        }
    }
}
