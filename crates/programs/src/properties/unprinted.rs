//! Finds the `always` statements that programs have in their code and never print.
//!
//! A test runner or a logger may keep a line within its process, and that line may have said `false`.

use faultlab_core::engine::NodeId;
use faultlab_ptrace::SourceScanner;
use memchr::{memmem, memrchr};
use std::collections::{BTreeMap, BTreeSet};

pub(crate) static SCANNER: SourceScanner = SourceScanner::new(checks_in);

const MARK: &str = "faultlab: ";

/// In compiled code, nothing shows where a string ends.
const MAX_STATEMENT: usize = 160;

/// The `always` statements in some code that a passing run prints too, each by the start of its name.
/// That is empty if the name comes from a variable.
fn checks_in(code: &[u8]) -> Vec<String> {
    let check_at = |start: usize| {
        let before = code[memrchr(b'\n', &code[..start]).map_or(0, |end| end + 1)..start].trim_ascii_start();
        let rest = &code[start + MARK.len()..];
        let rest = String::from_utf8_lossy(&rest[..rest.len().min(MAX_STATEMENT)]);
        let line = rest.lines().next()?;
        let words = line.to_lowercase();
        let is_comment = before.starts_with(b"#") || before.starts_with(b"//");
        // The kind may be a placeholder.
        let may_be_always = words.starts_with("always") || words.starts_with(['{', '%', '$']);
        let is_only_for_failures = words.contains("false") && !words.contains("true");
        (may_be_always && !is_comment && !is_only_for_failures).then(|| literal_name(line).unwrap_or_default().into())
    };
    memmem::find_iter(code, MARK).filter_map(check_at).collect()
}

/// The name in `always NAME`, if a quote or a value shows that it is a part of the same string.
fn literal_name(statement: &str) -> Option<&str> {
    let rest = statement.strip_prefix("always")?;
    let rest = [" ", "\", \"", "', '"].iter().find_map(|separator| rest.strip_prefix(separator))?;
    let (name, after) = rest.split_at(rest.find(|it: char| !it.is_alphanumeric() && !"-_.".contains(it))?);
    let is_value = |value: &str| value.starts_with("true") || !value.starts_with(|it: char| it.is_ascii_alphabetic());
    (after.starts_with(['"', '\'', '`']) || after.strip_prefix(' ').is_some_and(is_value)).then_some(name)
}

/// Compares the checks that each node has loaded with those that it has printed.
#[derive(Default)]
pub(super) struct Unprinted {
    /// The start of each check's name, with the first file that had it, and the nodes that have loaded it.
    loaded: BTreeMap<String, (String, BTreeSet<NodeId>)>,
    printed: BTreeSet<(NodeId, &'static str)>,
}

impl Unprinted {
    pub(super) fn load(&mut self, node: NodeId, file: &str, checks: &[String]) {
        for check in checks {
            self.loaded.entry(check.clone()).or_insert_with(|| (file.into(), BTreeSet::new())).1.insert(node);
        }
    }

    pub(super) fn print(&mut self, node: NodeId, name: &'static str) {
        self.printed.insert((node, name));
    }

    /// One sentence for each check that no line has come from. Several nodes may share a file, so one of them is enough.
    pub(super) fn gaps(&self) -> Vec<String> {
        let origin = |(node, name): &(NodeId, &str)| {
            let longest_first = self.loaded.iter().rev();
            longest_first.filter(|(_, (_, nodes))| nodes.contains(node)).find(|(check, _)| name.starts_with(*check))
        };
        let heard: BTreeSet<&String> = self.printed.iter().filter_map(origin).map(|(check, _)| check).collect();
        let gap = |(check, (file, _)): (&String, &(String, _))| {
            let statement = format!("{MARK}always {check}");
            format!(
                "`{file}` has the statement `{}`, which was never printed; check that the run reaches it, and that no runner or logger holds it back",
                statement.trim_end()
            )
        };
        self.loaded.iter().filter(|(check, _)| !heard.contains(check)).map(gap).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn code_has_a_check_if_a_passing_run_would_print_it() {
        for (code, expected) in [
            (r#"print("faultlab: always", "once", ok)"#, &["once"][..]),
            (r#"print("faultlab: always", name, ok)"#, &[""]),
            (r#"print("faultlab: always paid-" + kind, ok)"#, &["paid-"]),
            (r#"print(f"faultlab: {kind} {name} {ok}")"#, &[""]),
            ("console.log(`faultlab: always once ${ok ? 'true' : 'false'}`)", &["once"]),
            ("\0faultlab: always once %t\nfaultlab: always bad file descriptor\0", &["once", ""]),
            (r#"  # print(f"faultlab: always once {ok}")"#, &[]),
            (r#"if not ok: print("faultlab: always " + name + " false")"#, &[]),
            (r#"print("faultlab: sometimes retried")"#, &[]),
        ] {
            assert_eq!(checks_in(code.as_bytes()), expected, "{code}");
        }
    }

    #[test]
    fn a_line_stands_for_one_check_of_the_node_that_printed_it() {
        let (service, test) = (NodeId(0), NodeId(1));
        let mut checks = Unprinted::default();
        checks.load(test, "check.py", &["", "paid", "paid-once"].map(String::from));
        for (node, name, gaps) in [(service, "paid", 3), (test, "paid-once", 2), (test, "paid", 1), (test, "other", 0)]
        {
            checks.print(node, name);
            assert_eq!(checks.gaps().len(), gaps, "{name}");
        }
    }
}
