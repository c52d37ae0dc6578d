//! The signs in a command and its log: whether it is a test runner, and whether a test has failed or was skipped.

mod messages;

pub(super) use messages::failure;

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

fn is_report_of_pytest(line: &str) -> bool {
    line.contains("= FAILURES =") || line.contains("= ERRORS =")
}

fn is_report_of_mocha(line: &str) -> bool {
    line.trim().strip_suffix(" failing").is_some_and(|count| count.parse::<u32>().is_ok())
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

/// The exceptions that Python, Java, Node.js, Ruby or Go has printed. Each may have ended a thread or a child, or have been handled.
pub(in super::super) fn exceptions<'a>(log: &[&'a str]) -> impl Iterator<Item = &'a str> {
    (0..log.len()).filter_map(|index| {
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
            assert_eq!(exceptions(&Vec::from_iter(log.lines())).next(), expected);
        }
    }

    #[test]
    fn a_numbered_line_is_a_failure_only_under_mocha() {
        let log = ["  shop", "    ✔ lists", "    1) pays"];
        assert_eq!(first_failure(&["bin/mocha".into()], &log), Some("    1) pays"));
        assert_eq!(first_failure(&["bin/pytest".into()], &log), None);
    }
}
