//! Finds the `always` statements that programs have in their code and never print.
//!
//! A test runner or a logger may keep a line within its process, and that line may have said `false`.

use faultlab_core::engine::NodeId;
use faultlab_ptrace::SourceScanner;
use memchr::{memmem, memrchr};
use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};

pub(crate) static SCANNER: SourceScanner = SourceScanner::new(checks_in);

const MARK: &str = "faultlab: ";
const QUOTES: [char; 3] = ['"', '\'', '`'];

/// In compiled code, nothing shows where a string ends.
const MAX_STATEMENT: usize = 160;

/// A function with such a name is taken for a helper, wherever it is defined.
const HELPERS: [&str; 2] = ["always", "Always"];

/// The checks in some code that a passing run prints too.
///
/// A statement is given by the start of its name, which is empty if that comes from a variable.
/// A call that passes a name to such a statement is given as `helper("name")`.
fn checks_in(code: &[u8]) -> Vec<String> {
    let mut checks = Vec::new();
    let mut helpers = BTreeSet::from(HELPERS.map(String::from));
    for (start, rest) in behind(code, MARK) {
        let line = rest.lines().next().unwrap_or_default();
        let words = line.to_lowercase();
        // The kind may be a placeholder.
        let may_be_always = words.starts_with("always") || words.starts_with(['{', '%', '$']);
        let is_only_for_failures = words.contains("false") && !words.contains("true");
        if may_be_always && !is_only_for_failures {
            let name = literal_name(line).unwrap_or_default();
            helpers.extend(name.is_empty().then(|| helper_around(&code[..start], line)).flatten());
            checks.push(name.into());
        }
    }
    // A compiled call does not have its name and its argument side by side.
    for helper in helpers.into_iter().filter(|_| !code.contains(&0)) {
        let opening = format!("{helper}(");
        for (start, arguments) in behind(code, &opening) {
            let is_whole = code[..start].last().is_none_or(|byte| !is_in_word(char::from(*byte)));
            let quoted = arguments.trim_start().strip_prefix(QUOTES).filter(|_| is_whole);
            let Some((name, rest)) = quoted.and_then(|rest| rest.split_once(QUOTES)) else { continue };
            let is_only_for_failures = rest.trim_start_matches(',').trim_start().to_lowercase().starts_with("false");
            if name.chars().all(is_in_name) && !is_only_for_failures {
                checks.push(format!("{opening}\"{name}\")"));
            }
        }
    }
    checks
}

/// Each place of a text outside of comments, with what follows it.
fn behind<'c>(code: &'c [u8], text: &'c str) -> impl Iterator<Item = (usize, Cow<'c, str>)> {
    memmem::find_iter(code, text).filter_map(|start| {
        let before = code[memrchr(b'\n', &code[..start]).map_or(0, |end| end + 1)..start].trim_ascii_start();
        let is_comment = before.starts_with(b"#") || before.starts_with(b"//");
        let rest = &code[start + text.len()..];
        (!is_comment).then(|| (start, String::from_utf8_lossy(&rest[..rest.len().min(MAX_STATEMENT)])))
    })
}

fn is_in_word(character: char) -> bool {
    character.is_alphanumeric() || character == '_'
}

fn is_in_name(character: char) -> bool {
    is_in_word(character) || "-.".contains(character)
}

/// The function that is defined last in `before`, if its first parameter is the name in the statement.
fn helper_around(before: &[u8], statement: &str) -> Option<String> {
    let words = |text| str::split(text, |it| !is_in_word(it) && it != '%').filter(|it| !it.is_empty());
    let start = ["def ", "function "].iter().filter_map(|keyword| memmem::rfind(before, keyword.as_bytes())).max()?;
    let definition = String::from_utf8_lossy(&before[start..before.len().min(start + MAX_STATEMENT)]);
    let mut signature = words(&definition).skip(1).filter(|word| *word != "self");
    let (function, parameter) = (signature.next()?, signature.next()?);
    let variable = words(statement).skip(1).find(|word| !word.starts_with('%'))?;
    (variable == parameter).then(|| function.into())
}

/// The name in `always NAME`, if a quote or a value shows that it is a part of the same string.
fn literal_name(statement: &str) -> Option<&str> {
    let rest = statement.strip_prefix("always")?;
    let rest = [" ", "\", \"", "', '"].iter().find_map(|separator| rest.strip_prefix(separator))?;
    let (name, after) = rest.split_at(rest.find(|it| !is_in_name(it))?);
    let is_value = |value: &str| value.starts_with("true") || !value.starts_with(|it: char| it.is_ascii_alphabetic());
    (after.starts_with(QUOTES) || after.strip_prefix(' ').is_some_and(is_value)).then_some(name)
}

/// Checks, each with the first file that had it, and the nodes that have loaded it.
type Loaded = BTreeMap<String, (String, BTreeSet<NodeId>)>;

/// Compares the checks that each node has loaded with those that it has printed.
#[derive(Default)]
pub(super) struct Unprinted {
    /// The start of each statement's name.
    statements: Loaded,
    calls: Loaded,
    printed: BTreeSet<(NodeId, &'static str)>,
}

impl Unprinted {
    pub(super) fn load(&mut self, node: NodeId, file: &str, checks: &[String]) {
        for check in checks {
            let loaded = if check.ends_with(')') { &mut self.calls } else { &mut self.statements };
            loaded.entry(check.clone()).or_insert_with(|| (file.into(), BTreeSet::new())).1.insert(node);
        }
    }

    pub(super) fn print(&mut self, node: NodeId, name: &'static str) {
        self.printed.insert((node, name));
    }

    /// One sentence for each check that no line has come from. Several nodes may share a file, so one of them is enough.
    pub(super) fn gaps(&self) -> Vec<String> {
        let gap = |file: &str, statement: &str| {
            format!(
                "`{file}` has the statement `{}`, which was never printed; check that the run reaches it, and that no runner or logger holds it back",
                statement.trim_end()
            )
        };
        let statements = self.unheard_statements().map(|(name, file)| gap(file, &format!("{MARK}always {name}")));
        statements.chain(self.unheard_calls().map(|(call, file)| gap(file, call))).collect()
    }

    fn unheard_statements(&self) -> impl Iterator<Item = (&String, &String)> {
        let origin = |(node, name): &(NodeId, &str)| {
            let longest_first = self.statements.iter().rev();
            longest_first.filter(|(_, (_, nodes))| nodes.contains(node)).find(|(check, _)| name.starts_with(*check))
        };
        let heard: BTreeSet<&String> = self.printed.iter().filter_map(origin).map(|(check, _)| check).collect();
        self.statements.iter().filter(move |(check, _)| !heard.contains(check)).map(|(check, (file, _))| (check, file))
    }

    /// On a node without a statement that takes its name from a variable, such a call is of another function.
    fn unheard_calls(&self) -> impl Iterator<Item = (&String, &String)> {
        let unheard = self.calls.iter().filter(|(call, (_, nodes))| {
            let start = call.split('"').nth(1).unwrap_or_default();
            let has_helper = self.statements.get("").is_some_and(|(_, with_helper)| !with_helper.is_disjoint(nodes));
            has_helper && !self.printed.iter().any(|(node, name)| nodes.contains(node) && name.starts_with(start))
        });
        unheard.map(|(call, (file, _))| (call, file))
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
            ("kit.Always('paid', ok); is_always('x', ok); always('lost', False)", &[r#"Always("paid")"#]),
            ("always(\n    'paid',\n    ok is not False,\n)", &[r#"always("paid")"#]),
            ("def say(self, n): print('faultlab: always %s' % n)\nit.say('paid')", &["", r#"say("paid")"#]),
            ("def verify(order): print(f'faultlab: always {KIND} {order}')\nverify('order-7')", &[""]),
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

    #[test]
    fn a_call_is_a_check_where_a_helper_is_loaded() {
        let test = NodeId(0);
        let mut checks = Unprinted::default();
        checks.load(test, "check.py", &checks_in(b"always('begun', True); always('paid', ok)"));
        checks.print(test, "begun");
        assert_eq!(checks.gaps().len(), 0);
        checks.load(test, "helper.py", &checks_in(b"print('faultlab: always', name, ok)"));
        assert_eq!(checks.gaps().len(), 1);
        checks.print(test, "paid");
        assert_eq!(checks.gaps().len(), 0);
    }
}
