//! Tells a line that a program has printed from the source code that would print it.
//!
//! Python, Node.js and test runners quote source code when they report an exception, and faults cause many exceptions. A shell quotes
//! its commands under `set -x`.

/// Whether a statement or an operation is quoted source code, by what stands before it on its line.
pub(super) fn precedes(before: &str) -> bool {
    let is_shell_trace = before.starts_with('+') && before.trim_start_matches('+').starts_with(' ');
    is_shell_trace || is_within_call(before) || opens_literal(before)
}

/// As behind `print(`. The prefix of a logger closes its brackets.
fn is_within_call(before: &str) -> bool {
    let mut open = Vec::new();
    for (index, bracket) in before.match_indices(['(', ')']) {
        if bracket == "(" {
            open.push(index);
        } else {
            open.pop();
        }
    }
    open.into_iter().any(|index| before[..index].ends_with(char::is_alphanumeric))
}

/// As behind `line = "`, or in an argument on a line of its own. A structured logger writes `msg="` or `"msg": "`.
fn opens_literal(before: &str) -> bool {
    let Some(code) = before.strip_suffix(['"', '\'', '`']) else { return false };
    let code = code.strip_suffix('f').unwrap_or(code);
    // Test runners put the number of the line before it, and mark the one that has failed.
    let is_margin = code.ends_with(' ') && code.chars().all(|it| it.is_ascii_digit() || " >|".contains(it));
    is_margin || code.ends_with(" = ") || code.ends_with(" return ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quoted_code_is_told_from_the_prefix_of_a_logger() {
        for code in [
            "    print(f\"",
            "    if r('INCR', 'n') <= 0: print(\"",
            ">       log.info(\"%s\", '",
            "  if (!(await get()).ok) console.log(`",
            "    print(json.dumps(",
            "        f\"",
            "    > 12 |     `",
            "    line = f\"",
            "++ printf '",
        ] {
            assert!(precedes(code), "{code}");
        }
        for prefix in [
            "",
            "    ",
            "\"",
            "2025/01/01 00:00:01 main.go:12: ",
            "    shop_test.go:40: ",
            "INFO main(): (worker 1) ",
            "+0.5s ",
            "level=INFO msg=\"",
            "{\"caller\":\"main.(*Shop).pay\",\"msg\":\"",
            "  \"msg\": \"",
            "level='info' event='",
        ] {
            assert!(!precedes(prefix), "{prefix}");
        }
    }
}
