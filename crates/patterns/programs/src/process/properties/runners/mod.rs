//! Why a test runner says that a test has failed.
//!
//! The end of its output has only counts, and the stack traces in it may be those of exceptions that the test has handled.

use super::super::message::excerpt;
use std::collections::{BTreeMap, BTreeSet};

/// Words that a failed assertion in Go usually has.
const ASSERTIONS: [&str; 4] = ["want", " expected", "should", "!="];

/// What a runner has in its command, or in the first lines of its output.
const SIGNS: [&str; 8] = ["pytest", "unittest", "mocha", "jest", "vitest", ".test.", "-test.", "--test"];

/// What a runner has only in the first lines of its output.
const BANNERS: [&str; 3] = ["=== RUN ", "TAP version ", "= test session"];

/// How runners and libraries of assertions say that something has failed. Errors of requests are usually told in other words.
const ALARMS: [&str; 12] = [
    "FAIL",
    "AssertionError",
    "AssertionFailedError",
    "ssertion failed",
    "panicked at",
    "Failure:",
    "Failure/Error",
    "... ERROR",
    "✖",
    "✕",
    "✗",
    "✘",
];

/// Tools whose subcommand `test` starts a runner.
const BUILD_TOOLS: [&str; 6] = ["go", "cargo", "mvn", "gradle", "gradlew", "dotnet"];

const FIRST_LINES: usize = 8;

/// A message of a Go test.
struct Message<'a> {
    /// Its file and line.
    place: &'a str,
    text: String,
    is_from_testify: bool,
}

/// The words of a text, without the folders of paths: where the scenario lies says nothing about its runner.
fn names(text: &str) -> impl Iterator<Item = &str> {
    text.split_whitespace().filter_map(|word| word.rsplit('/').next())
}

fn has_sign(command: &[String], log: &[&str], sign: &str) -> bool {
    let texts = command.iter().map(String::as_str).chain(log.iter().copied().take(FIRST_LINES));
    texts.flat_map(names).any(|name| name.contains(sign))
}

fn has_subcommand_test(command: &[String]) -> bool {
    let from_tool = command.iter().flat_map(|word| names(word)).skip_while(|name| !BUILD_TOOLS.contains(name));
    from_tool.take_while(|name| *name != "run").any(|name| name == "test")
}

fn is_banner(line: &str) -> bool {
    let count = line.strip_prefix("running ").and_then(|rest| rest.trim_end_matches('s').strip_suffix(" test"));
    let is_of_rust = count.is_some_and(|count| count.parse::<u32>().is_ok());
    let is_of_unittest = line.starts_with("test") && line.contains(" (") && line.contains(") ... ");
    is_of_rust || is_of_unittest || BANNERS.iter().any(|banner| line.contains(banner))
}

/// A report of failures that only a runner prints. Some say nothing before it, and a pipe may have cut off what they said.
fn is_report(line: &str) -> bool {
    let beginnings = ["--- FAIL: ", "FAILED (failures=", "FAILED (errors=", "test result: FAILED."];
    is_report_of_pytest(line) || beginnings.iter().any(|beginning| line.starts_with(beginning))
}

/// Whether a command with this log seems to be a runner.
pub(super) fn is_runner(command: &[String], log: &[&str]) -> bool {
    let is_compiled_test = |word: &str| word.ends_with(".test") && !word.contains("://");
    let is_of_go = command.iter().flat_map(|word| word.split_whitespace()).any(is_compiled_test);
    let is_total_of_unittest =
        |line: &str| line.starts_with("Ran ") && (line.contains(" test in ") || line.contains(" tests in "));
    let has_report = log.iter().any(|line| is_report(line) || is_total_of_unittest(line));
    let has_banner = log.iter().take(FIRST_LINES).any(|line| is_banner(line));
    is_of_go
        || has_banner
        || has_report
        || has_subcommand_test(command)
        || SIGNS.iter().any(|sign| has_sign(command, log, sign))
}

/// The first line with which a known runner says that a test has failed.
pub(super) fn first_failure<'a>(command: &[String], log: &[&'a str]) -> Option<&'a str> {
    let is_mocha = has_sign(command, log, "mocha");
    // Mocha numbers the tests that fail, as in `  1) pays`. Under another runner such a line is the test's own.
    let is_numbered =
        |line: &str| line.split_once(") ").is_some_and(|(number, _)| number.trim().parse::<u32>().is_ok());
    let is_of_mocha = |line: &str| line.starts_with("  ") && is_numbered(line) || line.starts_with("not ok ");
    let first = log.iter().copied().find(|line| is_failure(line) || is_mocha && is_of_mocha(line));
    first.filter(|_| is_runner(command, log))
}

/// Whether a runner says with this line that a test has failed. It may go on, or a thread or a connection may keep it alive.
fn is_failure(line: &str) -> bool {
    let line = line.trim();
    let number = line.strip_prefix("not ok ").and_then(|rest| Some(rest.split_once(" - ")?.0));
    let is_tap = number.is_some_and(|number| number.parse::<u32>().is_ok()) && !line.contains(" # TODO");
    let time = line.strip_prefix("✖ ").and_then(|rest| rest.strip_suffix("ms)")?.rsplit('(').next());
    let is_node = time.is_some_and(|time| time.contains('.'));
    let is_pytest = line == "FAILED" || line.contains(".py::") && line.contains("FAILED");
    let is_unittest_or_rust = [" ... FAIL", " ... ERROR", " ... FAILED"].iter().any(|end| line.ends_with(end));
    is_tap || is_node || is_report_of_mocha(line) || is_pytest || is_unittest_or_rust || is_report(line)
}

/// Whether some runner may say with this line that a test has failed. It is a guess, and so no reason for a violation.
pub(super) fn may_be_failure(line: &str) -> bool {
    let line = line.trim();
    // Many print a letter for each test, as in `..F.`, and no newline before what the next test states.
    let letters = line.split_once("faultlab:").map_or(line, |(before, _)| before);
    let is_progress = letters.contains(['F', 'E']) && letters.chars().all(|letter| ".FEsSx".contains(letter));
    let is_expected = ["XFAIL", " # TODO"].iter().any(|mark| line.contains(mark));
    let is_alarm = line.starts_with("not ok ") || ALARMS.iter().any(|alarm| line.contains(alarm));
    is_progress || is_failure(line) || is_alarm && !is_expected
}

/// The first exception that Python, Java, Node.js, Ruby or Go has printed. It may have ended a thread or a child, or have been handled.
pub(super) fn first_exception<'a>(log: &[&'a str]) -> Option<&'a str> {
    (0..log.len()).find_map(|index| {
        let (line, next) = (log[index], log.get(index + 1).copied().unwrap_or_default());
        if line.ends_with("Traceback (most recent call last):") {
            // Its frames are indented further than its first line, and its message is not.
            let indent = |line: &str| line.len() - line.trim_start_matches([' ', '|', '+']).len();
            return log[index + 1..].iter().copied().find(|other| !other.is_empty() && indent(other) <= indent(line));
        }
        let has_frames = next.starts_with([' ', '\t']) && next.trim_start().starts_with("at ");
        (has_frames || line.starts_with("panic: ") || line.contains("terminated with exception")).then_some(line)
    })
}

/// Whether a runner says with this line that it has skipped a test, or has found none.
pub(super) fn is_skip(line: &str) -> bool {
    let words: Vec<&str> = line.split([' ', ',']).collect();
    let is_count =
        |pair: &[&str]| matches!(pair[0].parse::<u32>(), Ok(1..)) && ["skipped", "pending"].contains(&pair[1]);
    words.windows(2).any(is_count)
        || ["--- SKIP: ", " # SKIP", "(skipped=", "Ran 0 tests", "no tests to run"]
            .iter()
            .any(|mark| line.contains(mark))
}

/// The message of a failure in the report of pytest, of `go test`, or of a runner for Node.js.
pub(super) fn failure(log: &[&str]) -> Option<String> {
    let of_node = || tap(log).or_else(|| mocha(log)).or_else(|| assertion(log)).as_deref().map(excerpt);
    pytest(log).as_deref().map(excerpt).or_else(|| go(log)).or_else(of_node)
}

fn is_report_of_pytest(line: &str) -> bool {
    line.contains("= FAILURES =") || line.contains("= ERRORS =")
}

/// pytest marks the lines of an exception with an `E`. Of a chain of exceptions the last one has ended the test. The name of the test
/// stands between underscores, and its parameters may be the only id.
fn pytest(log: &[&str]) -> Option<String> {
    let report = &log[log.iter().position(|line| is_report_of_pytest(line))?..];
    let is_marked = |line: &str| line == "E" || line.starts_with("E  ");
    let before = report.windows(2).rposition(|pair| !is_marked(pair[0]) && is_marked(pair[1]))?;
    let message = report[before + 1][1..].trim();
    let title = report[..=before].iter().rfind(|line| line.starts_with("__") && line.ends_with("__"));
    Some(title.map_or_else(|| message.into(), |title| format!("{message} (in {})", title.trim_matches('_').trim())))
}

/// The Test Anything Protocol, which `node:test` prints, has the message in a block of YAML.
fn tap(log: &[&str]) -> Option<String> {
    let mut lines = log.iter().skip_while(|line| !(line.contains("not ok ") && is_failure(line)));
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

fn is_report_of_mocha(line: &str) -> bool {
    line.trim().strip_suffix(" failing").is_some_and(|count| count.parse::<u32>().is_ok())
}

/// The title and the message of Mocha's first failure.
fn mocha(log: &[&str]) -> Option<String> {
    let report = log.iter().position(|line| is_report_of_mocha(line))?;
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
    fn only_a_runner_says_that_a_test_has_failed() {
        for line in [
            "--- FAIL: TestPay (1.13s)",
            "    not ok 2 - pays",
            "✖ pays (0.33ms)",
            "  1 failing",
            "test_a.py::test_pay FAILED",
            "test_pay (__main__.Shop.test_pay) ... FAIL",
            "test pays ... FAILED",
        ] {
            assert!(is_failure(line), "{line}");
        }
        for line in [
            "payment FAILED",
            "not ok yet",
            "not ok 1 - later # TODO",
            "✖ will retry (210ms)",
            "not ok 503 GET /",
            "still failing",
        ] {
            assert!(!is_failure(line), "{line}");
        }
    }

    #[test]
    fn a_runner_is_known_by_its_name_or_its_first_lines_and_not_by_its_folder() {
        for (command, log, expected) in [
            ("/shop/node_modules/jest/bin/jest.js", "", true),
            ("/jest/buy.js", "reading /jest/orders.json", false),
            ("python3 -m unittest", "", true),
            ("./test_pay.py", "test_pay (__main__.Shop.test_pay) ... ok", true),
            ("cd shop && /usr/local/go/bin/go test ./...", "", true),
            ("go run ./test", "", false),
            ("cd shop && ./shop.test", "", true),
            ("./pay-3f2a", "running 2 tests", true),
            ("./pay", "running the test", false),
        ] {
            assert_eq!(is_runner(&[command.into()], &[log]), expected, "{command}");
        }
    }

    #[test]
    fn an_exception_is_found_by_its_stack_whatever_its_type() {
        for (log, expected) in [
            (
                "Exception in thread T:\nTraceback (most recent call last):\n  File \"t.py\"\nKeyError: 7\ndone",
                Some("KeyError: 7"),
            ),
            ("  Traceback (most recent call last):\n    File \"t.py\"\n  TypeError: no", Some("  TypeError: no")),
            (
                "java.lang.IllegalStateException: lost\n\tat Buy.run(Buy.java:9)",
                Some("java.lang.IllegalStateException: lost"),
            ),
            ("Error: lost\n    at buy (t.js:3:9)", Some("Error: lost")),
            ("error: refused\nat last it worked", None),
        ] {
            assert_eq!(first_exception(&Vec::from_iter(log.lines())), expected);
        }
    }

    #[test]
    fn a_numbered_line_is_a_failure_only_under_mocha() {
        let log = ["  shop", "    ✔ lists", "    1) pays"];
        assert_eq!(first_failure(&["bin/mocha".into()], &log), Some("    1) pays"));
        assert_eq!(first_failure(&["bin/pytest".into()], &log), None);
    }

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
