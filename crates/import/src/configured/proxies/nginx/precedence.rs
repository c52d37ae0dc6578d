//! The servers and locations that get no request, because nginx always chooses another or answers before.

use super::super::{MAX_ITEMS, all};
use crate::document::{Field, Node};
use faultlab_core::engine::ordered::OrderedSet;

/// The hidden blocks directly in a block.
pub(super) fn hidden(block: &Node) -> OrderedSet<*const Node> {
    repeated_servers(block).chain(covered_locations(block)).map(std::ptr::from_ref).collect()
}

/// Whether a server answers every request itself, as one does that only sends clients on to HTTPS.
pub(super) fn answers_all(server: &Node) -> bool {
    let redirects = |block: &Node| {
        all(block, "rewrite").filter_map(Node::peek).any(|rule| {
            let mut words = rule.split(' ');
            let is_for_all = matches!(open_end(words.next().unwrap_or_default()), Some("" | "/"));
            is_for_all && words.any(|word| word.starts_with("https://") || matches!(word, "permanent" | "redirect"))
        })
    };
    let is_plain = !all(server, "listen").filter_map(Node::peek).any(|it| it.contains("ssl") || it.contains("443"));
    let names: Vec<&str> = all(server, "server_name").filter_map(Node::peek).flat_map(|it| it.split(' ')).collect();
    let mut conditions = Vec::new();
    for block in all(server, "if").take(100) {
        if redirects(block) || block.at("return").and_then(Node::peek).is_some_and(|it| it.contains("https://")) {
            conditions.push(block.text_at("args").unwrap_or_default().trim_matches(['(', ')', ' ']));
        }
    }
    let is_without_tls = |condition: &&str| {
        ["$scheme = http", "$scheme != https", "$https != on", "$https =", "$ssl_protocol ="].contains(condition)
    };
    // Certbot writes one condition for each name.
    let has_all_names = !names.is_empty() && names.iter().all(|name| conditions.contains(&&*format!("$host = {name}")));
    returns(server)
        || redirects(server) && !server.entries().iter().any(stops)
        || is_plain && conditions.iter().any(is_without_tls)
        || has_all_names
}

/// Whether all requests of a block get to its `return`. A `break` or a `last` before that ends the search for it.
pub(super) fn returns(block: &Node) -> bool {
    let mut before = block.entries().iter().take_while(|(key, _)| &**key != "return");
    block.text_at("return").is_some()
        && !before.any(|field| stops(field) || field.1.entries().iter().any(stops) && &*field.0 == "if")
}

/// Whether no later `rewrite` or `return` applies to the requests that a directive matches.
fn stops((key, node): &Field) -> bool {
    &**key == "break"
        || &**key == "rewrite" && node.peek().is_some_and(|it| it.ends_with(" break") || it.ends_with(" last"))
}

/// Whether a `rewrite` takes all requests out of the location for a path. One that takes only some is reported.
pub(super) fn is_rewritten(location: &Node, path: &str) -> bool {
    let has_break = location
        .entries()
        .iter()
        .any(|(key, node)| &**key == "break" || node.peek().is_some_and(|it| it.ends_with(" break")));
    let mut takes_all = false;
    for rule in all(location, "rewrite") {
        let text = rule.peek().unwrap_or_default();
        if has_break && ![" last", " permanent", " redirect"].iter().any(|flag| text.ends_with(flag)) {
            continue;
        }
        let pattern = text.split(' ').next().unwrap_or_default();
        // Without a flag the new path may lead to the same location.
        let has_flag = text.split(' ').count() > 2;
        if !has_break && has_flag && open_end(pattern).is_some_and(|start| path.starts_with(start)) {
            takes_all = true;
        } else {
            rule.ignore("the requests that it matches leave the location, and here they do not");
        }
    }
    takes_all
}

/// Of the servers with one name at one address, the first gets the requests. The default server of an address always gets some.
fn repeated_servers(http: &Node) -> impl Iterator<Item = &Node> {
    let mut taken = OrderedSet::new();
    all(http, "server").filter(move |server| {
        let words = |key| all(server, key).filter_map(Node::peek).flat_map(|text| text.split(' '));
        let stated: Vec<&str> = all(server, "listen").filter_map(|listen| listen.peek()?.split(' ').next()).collect();
        let names: Vec<&str> = words("server_name").take(100).collect();
        let mut is_new = words("listen").any(|word| word.starts_with("default"));
        for address in if stated.is_empty() { &["80"][..] } else { &stated[..stated.len().min(100)] } {
            for name in if names.is_empty() { &[""][..] } else { &names } {
                is_new |= taken.insert((*address, *name));
            }
        }
        // Without `listen` and `server_name` it may be a sketch, or have them in a file that was not imported.
        !(is_new || stated.is_empty() && names.is_empty())
    })
}

/// A regular expression such as `^/api` comes before each prefix such as `/api/users`, unless that has `^~`.
fn covered_locations(server: &Node) -> impl Iterator<Item = &Node> {
    fn arguments(location: &Node) -> &str {
        location.at("args").and_then(Node::peek).unwrap_or_default()
    }
    let starts: Vec<&str> = all(server, "location").filter_map(|it| literal_start(arguments(it))).take(100).collect();
    let prefixes = all(server, "location").take(MAX_ITEMS).filter(|location| location.get("location").is_none());
    prefixes.filter(move |location| starts.iter().any(|start| arguments(location).starts_with(start)))
}

/// The prefix that a location's regular expression stands for, if it says nothing else.
fn literal_start(arguments: &str) -> Option<&str> {
    let pattern = arguments.strip_prefix('~')?.trim_start_matches(['*', ' ']);
    open_end(pattern).filter(|start| start.starts_with('/'))
}

/// The text with which a pattern begins, if anything may follow that.
fn open_end(pattern: &str) -> Option<&str> {
    // Brackets only capture.
    let pattern = pattern.trim_start_matches(['^', '(']);
    let start = pattern.trim_end_matches(['$', ')']).strip_suffix(".*").map_or(pattern, |it| it.trim_end_matches('('));
    start.chars().all(|letter| letter.is_alphanumeric() || "/-_".contains(letter)).then_some(start)
}
