//! Why a test runner says that a test has failed.
//!
//! The end of its output has only counts, and the stack traces in it may be those of exceptions that the test has handled.

/// The message of a failure in the report of pytest, or of a runner for Node.js.
pub(super) fn failure<'a>(log: &[&'a str]) -> Option<&'a str> {
    pytest(log).or_else(|| tap(log)).or_else(|| assertion(log))
}

/// pytest marks the lines of an exception with an `E`. Of a chain of exceptions the last one has ended the test.
fn pytest<'a>(log: &[&'a str]) -> Option<&'a str> {
    let report = log.iter().position(|line| line.contains("= FAILURES =") || line.contains("= ERRORS ="))?;
    let is_marked = |line: &str| line == "E" || line.starts_with("E  ");
    let first = log[report..].windows(2).rfind(|pair| !is_marked(pair[0]) && is_marked(pair[1]))?[1];
    Some(first[1..].trim())
}

/// The Test Anything Protocol, which `node:test` prints, has the message in a block of YAML.
fn tap<'a>(log: &[&'a str]) -> Option<&'a str> {
    let mut lines = log.iter().map(|line| line.trim()).skip_while(|line| !line.starts_with("not ok "));
    let message = lines.find_map(|line| line.strip_prefix("error: "))?;
    if message == "|-" { lines.next() } else { Some(message.trim_matches('\'')) }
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
        for (report, expected) in [
            (format!("=== FAILURES ===\n{chain}\n{handled}\n1 failed in 1.75s"), Some("AssertionError: lost")),
            ("not ok 1 - pays\n  ---\n  error: |-\n    lost\n  name: 'AssertionError'\n# fail 1".into(), Some("lost")),
            ("    not ok 1 - pays\n      error: 'lost'\nnot ok 1 - all\n  error: '1 failed'".into(), Some("lost")),
            ("✖ pays\n  AssertionError [ERR_ASSERTION]: lost".into(), Some("AssertionError [ERR_ASSERTION]: lost")),
            ("E   no runner\n  error: 'logged'".into(), None),
        ] {
            let log = format!("{handled}\n{report}");
            assert_eq!(failure(&Vec::from_iter(log.lines())), expected);
        }
    }
}
