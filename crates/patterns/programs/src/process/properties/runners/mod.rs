//! What the log of a program says in the words of its runtime or its test runner. None of it can make a run pass or fail.

mod messages;

pub(super) use messages::failure;

/// What a runner has in its command, and in the first lines of its output.
const NAMES: [&str; 9] = ["pytest", "unittest", "mocha", "jest", "vitest", "junit", ".test", "--test", "-test."];
const BANNERS: [&str; 6] = ["=== RUN ", "TAP version ", "= test session", "running 1 test", " tests\n", ") ... "];

/// Tools whose subcommand `test` starts a runner.
const TOOLS: [&str; 6] = ["go", "npm", "mvn", "gradle", "gradlew", "dotnet"];

const FIRST_LINES: usize = 8;

/// Whether a command with this log seems to be a test runner, which keeps its failures for its end.
pub(super) fn is_runner(command: &[String], log: &[&str]) -> bool {
    let words = || command.iter().flat_map(|text| text.split(' '));
    // Where the scenario lies says nothing about its runner.
    let is_named = |word: &str| NAMES.iter().any(|name| word.rsplit('/').next().is_some_and(|it| it.contains(name)));
    let is_built = words().any(|word| word == "test") && words().any(|word| TOOLS.iter().any(|it| word.ends_with(it)));
    let start: String = log.iter().take(FIRST_LINES).flat_map(|line| [line, "\n"]).collect();
    is_built || words().any(is_named) || BANNERS.iter().any(|banner| start.contains(banner))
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_runner_is_known_by_its_name_or_its_first_lines_and_not_by_its_folder() {
        for (command, log, expected) in [
            ("/shop/node_modules/jest/bin/jest.js", "", true),
            ("/jest/buy.js", "reading orders.json", false),
            ("python3 -m unittest", "", true),
            ("cd shop && /usr/local/go/bin/go test ./...", "", true),
            ("python3 test.py", "", false),
            ("cd shop && ./shop.test", "", true),
            ("./pay-3f2a", "running 2 tests", true),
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
}
