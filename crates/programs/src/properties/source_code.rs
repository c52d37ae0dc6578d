//! Tells a line that a program has printed from the source code that would print it.
//!
//! Python, Node.js and test runners quote source code when they report an exception, and faults cause many exceptions. A shell quotes
//! its commands under `set -x` and `set -v`.

/// Whether a statement or an operation is quoted source code, by what stands before it on its line.
pub(super) fn precedes(before: &str) -> bool {
    let is_shell_trace = before.starts_with('+') && before.trim_start_matches('+').starts_with(' ');
    // A structured logger puts all lines of a traceback into one field.
    let before = before.rsplit("\\n").next().unwrap_or_default();
    is_shell_trace || is_within_command(before) || is_within_call(before) || opens_literal(before)
}

/// As behind `else echo "`.
fn is_within_command(before: &str) -> bool {
    let command = before.rsplit([';', '&', '|', '{']).next().unwrap_or_default().trim_end_matches(['"', '\'']);
    let words: Vec<&str> = command.split_whitespace().collect();
    matches!(words[..], ["echo" | "printf"] | ["then" | "else" | "do", "echo" | "printf"])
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

/// As behind `line = "`, or in an argument on a line of its own. A logger writes `msg="`, `"msg": "`, or a quote behind its prefix.
fn opens_literal(before: &str) -> bool {
    let Some(code) = before.strip_suffix(['"', '\'', '`']) else { return false };
    let code = code.trim_end_matches('\\');
    let code = code.strip_suffix('f').unwrap_or(code);
    ["  ", "\t\t", ", ", " = ", " return "].iter().any(|end| code.ends_with(end))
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
            "if [ $n = 1 ]; then echo ok; else echo \"",
            "  echo ",
            "    assert ask('GET', order) == '10', f\"",
            "ERROR:root:    \"",
            r#"{"exception": "Traceback (most recent call last):\n  File \"t.py\", line 9, in f\n    f\""#,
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
            "INFO echo ",
            "level=INFO msg=\"",
            "{\"caller\":\"main.(*Shop).pay\",\"msg\":\"",
            "  \"msg\": \"",
            "level='info' event='",
            "I0101 00:00:01.000000       1 main.go:10] \"",
            r#"{"exception": "    check(\nAssertionError: "#,
        ] {
            assert!(!precedes(prefix), "{prefix}");
        }
    }
}
