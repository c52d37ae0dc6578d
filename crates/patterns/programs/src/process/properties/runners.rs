//! Why a test runner says that a test has failed.
//!
//! The end of its output has only counts, and the stack traces in it may be those of exceptions that the test has handled.

use std::collections::BTreeSet;

/// The message of a failure in the report of pytest, of `go test`, or of a runner for Node.js.
pub(super) fn failure(log: &[&str]) -> Option<String> {
    tap(log).or_else(|| pytest(log).or_else(|| go(log)).or_else(|| assertion(log)).map(str::to_owned))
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
    let mut lines = log.iter().skip_while(|line| !line.trim_start().starts_with("not ok "));
    let (indent, message) = lines.find_map(|line| line.split_once("error: ").filter(|it| it.0.trim().is_empty()))?;
    if message != "|-" {
        return Some(message.trim_matches('\'').into());
    }
    let deeper = format!("{indent} ");
    let block = lines.take_while(|line| line.starts_with(&deeper) || line.is_empty());
    Some(block.flat_map(|line| line.split_whitespace()).collect::<Vec<_>>().join(" "))
}

/// The last message of a test that has failed. Messages follow a line that names their test, such as `=== RUN TestPay`.
fn go<'a>(log: &[&'a str]) -> Option<&'a str> {
    if log.iter().any(|line| line.starts_with("panic: ")) {
        return None;
    }
    let lines = || log.iter().map(|line| line.trim());
    let test_in = |line: &'a str| line.split_whitespace().nth(2);
    let failed: BTreeSet<&str> = lines().filter(|line| line.starts_with("--- FAIL: ")).filter_map(test_in).collect();
    let mut is_failed = false;
    let mut last = None;
    for line in lines() {
        if line.starts_with("=== ") || line.starts_with("--- ") {
            is_failed = test_in(line).is_some_and(|test| failed.contains(test));
        } else if is_failed && line.contains("_test.go:") {
            last = Some(line);
        }
    }
    // Testify puts its message on the next lines.
    last?.split_once(": ").filter(|(place, _)| place.contains("_test.go:")).map(|(_, message)| message)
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
        let passing = "=== RUN   TestB\n    a_test.go:20: fine\n--- PASS: TestB (1.00s)\nFAIL";
        for (report, expected) in [
            (format!("=== FAILURES ===\n{chain}\n{handled}\n1 failed in 1.75s"), Some("AssertionError: lost")),
            (
                "not ok 1 - pays\n  error: |-\n    lost:\n    \n    + 7\n  name: 'Error'\n# fail 1".into(),
                Some("lost: + 7"),
            ),
            ("    not ok 1 - pays\n      error: 'lost'\nnot ok 1 - all\n  error: '1 failed'".into(), Some("lost")),
            ("✖ pays\n  AssertionError [ERR_ASSERTION]: lost".into(), Some("AssertionError [ERR_ASSERTION]: lost")),
            ("--- FAIL: TestPay (1.00s)\n    a_test.go:7: retrying\n    a_test.go:9: lost\nFAIL".into(), Some("lost")),
            (format!("=== RUN   TestA\n    a_test.go:9: lost\n--- FAIL: TestA (1.00s)\n{passing}"), Some("lost")),
            ("E   no runner\n  error: 'logged'".into(), None),
        ] {
            let log = format!("{handled}\n{report}");
            assert_eq!(failure(&Vec::from_iter(log.lines())).as_deref(), expected);
        }
    }
}
