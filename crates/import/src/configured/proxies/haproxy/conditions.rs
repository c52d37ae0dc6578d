//! How many requests the condition of a `use_backend` selects.

use super::super::{MAX_ITEMS, ROUTE, all};
use crate::configured::CONDITION;
use crate::document::{Node, SHADOWED};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};

/// Parts of the names of tests for the path, the host, the method or the port.
const ORDINARY: [&str; 7] = ["path", "url", "base", "(host)", "_sni", "method", "dst_port"];

/// The rules that get requests, with their weights.
pub(super) fn weigh<'n>(frontend: &Node, rules: &[&'n Node]) -> Vec<(&'n Node, u64)> {
    let is_ordinary = |test: &str| {
        let name = test.split([' ', ',']).next().unwrap_or_default().to_lowercase();
        ORDINARY.iter().any(|part| name.contains(part)) && !name.starts_with("urlp") && !name.starts_with("url_param")
    };
    let acls = all(frontend, "acl").filter_map(|acl| acl.peek()?.split_once(' '));
    let special: OrderedSet<&str> =
        acls.filter(|(_, test)| !is_ordinary(test)).map(|(name, _)| name).chain(["FALSE", "LOCALHOST"]).collect();
    let mut weighted: Vec<(&Node, u64)> = Vec::new();
    let mut later = 0;
    for rule in reached(frontend, rules).iter().rev() {
        let (_, condition) = rule.peek().and_then(|text| text.split_once(' ')).unwrap_or_default();
        let is_special = !condition.split("{ ").skip(1).all(is_ordinary)
            || condition.split([' ', '!']).any(|word| special.contains(&word));
        let weight = match odds(condition).filter(|_| later > 0) {
            // It takes its part from all that follow.
            Some((hits, misses)) => (u64::saturating_mul(later, hits) / misses).min(ROUTE * 1_000),
            None if is_special => {
                rule.ignore(CONDITION);
                ROUTE
            }
            None => ROUTE,
        };
        later += weight;
        weighted.push((rule, weight));
    }
    weighted.into_iter().rev().filter(|(_, weight)| *weight > 0).collect()
}

/// The rules without those whose paths all begin as those of an earlier one do.
fn reached<'n>(frontend: &Node, rules: &[&'n Node]) -> Vec<&'n Node> {
    let mut acls: OrderedMap<&str, Vec<&str>> = OrderedMap::new();
    for (name, test) in all(frontend, "acl").filter_map(|acl| acl.peek()?.split_once(' ')) {
        acls.entry(name).or_default().push(test);
    }
    let prefixes = |rule: &Node| -> Option<Vec<String>> {
        let (_, condition) = rule.peek()?.split_once(" if ")?;
        let inline =
            condition.strip_prefix("{ ").and_then(|test| test.strip_suffix(" }")).filter(|it| !it.contains('{'));
        // A request meets an ACL if it meets any of its lines.
        let tests = inline.map(|test| vec![test]).or_else(|| acls.get(condition).cloned())?;
        let lists: Vec<&str> = tests.iter().map(|test| test.strip_prefix("path_beg ")).collect::<Option<_>>()?;
        lists
            .iter()
            .flat_map(|list| list.split(' '))
            .map(|word| word.starts_with('/').then(|| word.to_owned()))
            .collect()
    };
    let mut taken: Vec<String> = Vec::new();
    let mut is_reached = |rule: &&Node| {
        let Some(own) = prefixes(rule).filter(|_| taken.len() < MAX_ITEMS) else { return true };
        let is_reached = !own.iter().all(|path| taken.iter().any(|prefix| path.starts_with(prefix)));
        if !is_reached {
            rule.ignore(SHADOWED);
        }
        taken.extend(own);
        is_reached
    };
    rules.iter().copied().filter(&mut is_reached).collect()
}

/// How many numbers meet `if { rand(100) lt 5 }`, and how many do not.
fn odds(condition: &str) -> Option<(u64, u64)> {
    let (range, hits) = condition.strip_prefix("if { rand(")?.strip_suffix(" }")?.split_once(") lt ")?;
    let (range, hits): (u64, u64) = (range.parse().ok()?, hits.parse().ok()?);
    (hits < range).then(|| (hits, range - hits))
}
