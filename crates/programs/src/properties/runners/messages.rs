//! Why a test runner says that a test has failed.
//!
//! The end of its output has only counts, and the stack traces in it may be those of exceptions that the test has handled.

use crate::message::excerpt;
use std::collections::{BTreeMap, BTreeSet};

/// Words that a failed assertion in Go usually has.
const ASSERTIONS: [&str; 4] = ["want", " expected", "should", "!="];

/// A message of a Go test.
struct Message<'a> {
    /// Its file and line.
    place: &'a str,
    text: String,
    is_from_testify: bool,
}

/// The message of a failure in the report of pytest, of `go test`, or of a runner for Node.js.
pub(in super::super) fn failure(log: &[&str]) -> Option<String> {
    let of_node = || tap(log).or_else(|| mocha(log)).or_else(|| assertion(log)).as_deref().map(excerpt);
    pytest(log).as_deref().map(excerpt).or_else(|| go(log)).or_else(of_node)
}

/// pytest marks the lines of an exception with an `E`. Of a chain of exceptions the last one has ended the test. The name of the test
/// stands between underscores, and its parameters may be the only id.
fn pytest(log: &[&str]) -> Option<String> {
    let report = &log[log.iter().position(|line| line.contains("= FAILURES =") || line.contains("= ERRORS ="))?..];
    let is_marked = |line: &str| line == "E" || line.starts_with("E  ");
    let before = report.windows(2).rposition(|pair| !is_marked(pair[0]) && is_marked(pair[1]))?;
    let message = report[before + 1][1..].trim();
    let title = report[..=before].iter().rfind(|line| line.starts_with("__") && line.ends_with("__"));
    Some(title.map_or_else(|| message.into(), |title| format!("{message} (in {})", title.trim_matches('_').trim())))
}

/// The Test Anything Protocol, which `node:test` prints, has the message in a block of YAML.
fn tap(log: &[&str]) -> Option<String> {
    let mut lines = log.iter().skip_while(|line| !line.contains("not ok ") || line.contains(" # TODO"));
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
    messages.iter().for_each(|message| *counts.entry(message.place).or_insert(0) += 1);
    let is_assertion = |text: &str| ASSERTIONS.iter().any(|word| format!(" {text}").to_lowercase().contains(word));
    let chosen = messages.iter().min_by_key(|it| (!it.is_from_testify, !is_assertion(&it.text), counts[it.place]))?;
    let remark =
        if messages.len() == 1 || chosen.is_from_testify { "" } else { " (a guess among the test's messages)" };
    Some(excerpt(&chosen.text) + remark).filter(|_| !log.iter().any(|line| line.starts_with("panic: ")))
}

/// A message follows a line that names its test, such as `=== RUN TestPay`, and may go on in lines that are indented further.
fn messages_of_failed_tests<'a>(log: &[&'a str]) -> Vec<Message<'a>> {
    let test_in = |line: &'a str| line.split_whitespace().nth(2);
    let lines = log.iter().map(|line| line.trim());
    let failed: BTreeSet<&str> = lines.clone().filter(|it| it.starts_with("--- FAIL: ")).filter_map(test_in).collect();
    let mut is_failed = false;
    let mut messages = Vec::new();
    for (index, line) in lines.enumerate() {
        let (place, first) = line.split_once(' ').unwrap_or((line, ""));
        if is_heading(line) {
            is_failed = test_in(line).is_some_and(|test| failed.contains(test));
        } else if is_failed && place.contains("_test.go:") && place.ends_with(':') {
            let deeper = " ".repeat(log[index].len() - log[index].trim_start().len() + 1);
            let more = log[index + 1..].iter().copied().take_while(|line| line.starts_with(&deeper) || line.is_empty());
            let text = on_one_line([first].into_iter().chain(more));
            let short = testify(&text);
            messages.push(Message { place, is_from_testify: short.is_some(), text: short.unwrap_or(text) });
        }
    }
    messages
}

fn is_heading(line: &str) -> bool {
    ["=== ", "--- FAIL: ", "--- PASS: ", "--- SKIP: "].iter().any(|heading| line.starts_with(heading))
}

/// Of Testify's report the test's own message, which has the id, and then the values.
fn testify(text: &str) -> Option<String> {
    let (_, rest) = text.strip_prefix("Error Trace: ")?.split_once(" Error: ")?;
    let error = rest.split(" Diff: ").next()?.split(" Test: ").next()?;
    Some(rest.split_once(" Messages: ").map_or_else(|| error.into(), |(_, own)| format!("{own}: {error}")))
}

/// The title and the message of Mocha's first failure.
fn mocha(log: &[&str]) -> Option<String> {
    let is_count = |line: &&str| line.trim().strip_suffix(" failing").is_some_and(|it| it.parse::<u32>().is_ok());
    let report = log.iter().position(is_count)?;
    Some(before_stack(&log[report + 1..]).strip_prefix("1) ")?.into())
}

/// The other reporters of `node:test` indent the exception, which `console.error` does not.
fn assertion(log: &[&str]) -> Option<String> {
    let is_assertion = |line: &&str| line.starts_with(' ') && line.trim_start().starts_with("AssertionError");
    Some(before_stack(&log[log.iter().rposition(is_assertion)?..]))
}

fn before_stack(lines: &[&str]) -> String {
    on_one_line(lines.iter().copied().take_while(|line| !line.trim_start().starts_with("at ")))
}

fn on_one_line<'a>(lines: impl Iterator<Item = &'a str>) -> String {
    lines.flat_map(str::split_whitespace).collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_failure_is_not_an_exception_that_the_test_has_handled() {
        let handled = "Traceback (most recent call last):\n  File \"t.py\", line 7\nConnectionRefusedError: refused";
        let chain =
            "E   KeyError: 1\n\nDuring handling\n>   assert credit == 10\nE   AssertionError: lost\nE\nE     - 10";
        let testify = "    a_test.go:9:\n      Error Trace: a_test.go:9\n      Error: Not equal\n\n      Diff:\n      --- Expected\n      Messages: job-1";
        let passing = "=== RUN   TestB\n    a_test.go:20: fine\n--- PASS: TestB (1.00s)\nFAIL";
        for (report, expected) in [
            (format!("=== FAILURES ===\n{chain}\n{handled}\n1 failed in 1.75s"), Some("AssertionError: lost")),
            (
                "not ok 1 - pays\n  error: |-\n    lost:\n    \n    + 7\n  name: 'Error'\n# fail 1".into(),
                Some("lost: + 7"),
            ),
            ("    not ok 1 - pays\n      error: 'lost'\nnot ok 1 - all\n  error: '1 failed'".into(), Some("lost")),
            ("✖ pays\n  AssertionError [ERR_ASSERTION]: lost\n\n  + 7\n    at t.js".into(), Some("AssertionError [ERR_ASSERTION]: lost + 7")),
            ("--- FAIL: TestPay (1.00s)\n    a_test.go:9: lost\nFAIL".into(), Some("lost")),
            (
                "--- FAIL: TestPay\n    a_test.go:7: unexpected EOF\n    a_test.go:9: got 2, want 1\n    a_test.go:11: done".into(),
                Some("got 2, want 1 (a guess among the test's messages)"),
            ),
            (
                "--- FAIL: TestPay\n    a_test.go:7: paid\n    a_test.go:9: lost\n    a_test.go:7: paid".into(),
                Some("lost (a guess among the test's messages)"),
            ),
            (format!("--- FAIL: TestPay\n    a_test.go:7: paid\n{testify}"), Some("job-1: Not equal")),
            ("not ok 1 - later # TODO\n  error: 'no'\nnot ok 2 - pays\n  error: 'lost'".into(), Some("lost")),
            (format!("=== RUN   TestA\n    a_test.go:9: lost\n--- FAIL: TestA (1.00s)\n{passing}"), Some("lost")),
            ("  1 failing\n\n  1) pays bk-3:\n      lost\n      at t.js".into(), Some("pays bk-3: lost")),
            ("= FAILURES =\n___ test_pay[102] ___\nE   assert 2 == 3".into(), Some("assert 2 == 3 (in test_pay[102])")),
            ("E   no runner\n  error: 'logged'".into(), None),
        ] {
            let log = format!("{handled}\n{report}");
            assert_eq!(failure(&Vec::from_iter(log.lines())).as_deref(), expected);
        }
    }
}
