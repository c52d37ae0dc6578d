//! Settings that may be timeouts, retries or limits of a program that has no reader. They are reported, because only the program
//! knows which calls they are about.

use super::spring;
use crate::declared::Mounted;
use crate::document::Node;
use crate::names::file_name;
use crate::words::relaxed;
use std::rc::Rc;

const REASON: &str = "it may set a timeout, retries or a pool, but only your program knows";

/// Parts of the names of such settings, without what separates words.
const WORDS: &str = "timeout deadline retry retries attempts poolsize poolmax maxpool maxconn openconn connectionlimit \
    workers threads concurrency";

/// The ends of the names of files that hold no settings.
const CODE: [&str; 4] = [".sh", ".sql", ".html", ".css"];

fn is_tuning(name: &str) -> bool {
    let name = relaxed(name);
    WORDS.split(' ').any(|word| name.contains(word)) && !name.starts_with("otel") && !spring::is_about_calls(&name)
}

/// Reports a variable such as `TIMEOUT_MS`, and a value with such an option of a URL or a command. A command has no name.
pub(crate) fn report_tuning(name: &str, node: &Node) {
    let value = node.peek().or_else(|| node.get("value")?.peek()).unwrap_or_default();
    let of_url = value.split_once("://").and_then(|(_, url)| Some(url.split_once(['?', ';'])?.1));
    // The JVM has `-D`, and PostgreSQL `-c max_connections=200`.
    let of_command = value.split([' ', '\n', '=', '"']).filter_map(|word| {
        word.strip_prefix("-D")
            .or(word.strip_prefix('-'))
            .or(matches!(word, "max_connections" | "retryPolicy").then_some(word))
    });
    // The reader of Spring reports what it leaves of a URL.
    let of_url = of_url.filter(|_| !spring::is_about_calls(&relaxed(name)));
    if [name].into_iter().chain(of_url).chain(of_command).any(is_tuning) {
        node.ignore(REASON);
    }
}

/// The numbers of the lines of a file that give such a setting a number.
pub(super) fn lines(file: &Mounted) -> Vec<usize> {
    let sets_one = |line: &str| {
        let Some((key, value)) = line.trim_start_matches([' ', '\t', '-', '"']).split_once([':', '=', ' ']) else {
            return false;
        };
        !key.starts_with(['#', ';', '/']) && value.contains(|it: char| it.is_ascii_digit()) && is_tuning(key)
    };
    if CODE.iter().any(|end| file.target.ends_with(end)) {
        return Vec::new();
    }
    let numbered = file.text.lines().zip(file.lines_before + 1..);
    numbered.filter(|(line, _)| sets_one(line)).map(|(_, number)| number).collect()
}

/// A document in which these lines of a file are reported.
pub(super) fn reported(file: &Mounted, lines: &[usize]) -> Rc<Node> {
    let field = |line: &usize| {
        let node = Node::of_text(*line, "");
        node.ignore(REASON);
        (file_name(&file.target).into(), node)
    };
    let document = Node::of_entries(file.lines_before + 1, lines.iter().map(field).collect());
    // The ledger then reports its lines, and not the whole.
    document.entries();
    document
}
