//! What the log of a program says in the words of its runtime or its test runner. None of it can make a run pass or fail.

mod messages;

pub(super) use messages::failure;

/// The exceptions that Python, Java, Node.js, Ruby or Go has printed. Each may have ended a thread or a child, or have been handled.
pub(crate) fn exceptions<'a>(log: &[&'a str]) -> impl Iterator<Item = &'a str> {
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
