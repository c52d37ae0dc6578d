//! Which nodes a name in a selector means.
//!
//! A service runs as `shop-1`, `shop-2` and so on, and a selector can name it as `shop`: a name without its number stands for all nodes
//! that have it. A node that is called exactly `shop` comes first, so that every node can be named alone.

use crate::engine::ordered::{OrderedMap, OrderedSet};
use wildmatch::WildMatch;

/// A name without its number: `shop` for `shop-12`, `n` for `n3`. `None` if it has no number, or is nothing else.
pub fn family(name: &str) -> Option<&str> {
    let stem = name.trim_end_matches(|letter: char| letter.is_ascii_digit());
    let family = stem.strip_suffix('-').unwrap_or(stem);
    (stem.len() < name.len() && !family.is_empty()).then_some(family)
}

/// Whether a name or glob could mean the node `name`.
pub(super) fn may_mean(written: &str, name: &str) -> bool {
    WildMatch::new(written).matches(name) || family(name) == Some(written)
}

/// For each of all nodes whether one of these names or globs means it.
pub fn meant<'a>(written: &[String], nodes: impl Iterator<Item = &'a str> + Clone) -> Vec<bool> {
    let mut meant = vec![false; nodes.clone().count()];
    for written in written {
        let glob = WildMatch::new(written);
        let is_exact = nodes.clone().any(|name| glob.matches(name));
        for (name, meant) in nodes.clone().zip(&mut meant) {
            *meant |= if is_exact { glob.matches(name) } else { family(name) == Some(written) };
        }
    }
    meant
}

/// The name of a service, if this is one of its instances: its number stands behind a dash.
fn service(name: &str) -> Option<&str> {
    family(name).filter(|family| name[family.len()..].starts_with('-'))
}

/// The names that help a reader who has written an unknown one. The instances of a service are told once, without their numbers.
pub fn short<'a>(nodes: impl Iterator<Item = &'a str>) -> Vec<&'a str> {
    let mut seen = OrderedSet::new();
    nodes.map(|name| service(name).unwrap_or(name)).filter(|name| seen.insert(*name)).collect()
}

/// Some of all nodes in words: their names, and in place of all instances of a service its own.
pub(super) fn told<'a>(some: &[&'a str], all: impl Iterator<Item = &'a str>) -> String {
    let mut missing = OrderedMap::<&str, isize>::new();
    all.filter_map(service).for_each(|service| *missing.entry(service).or_default() += 1);
    some.iter().filter_map(|name| service(name)).for_each(|service| *missing.entry(service).or_default() -= 1);
    let whole = |name: &&'a str| service(name).filter(|service| missing[service] == 0);
    let mut seen = OrderedSet::new();
    let told = some.iter().map(|name| whole(name).unwrap_or(name)).filter(|name| seen.insert(*name));
    told.collect::<Vec<_>>().join(" ")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn named(written: &[&str], nodes: &[&'static str]) -> Vec<&'static str> {
        let written: Vec<String> = written.iter().map(|name| (*name).to_owned()).collect();
        let meant = meant(&written, nodes.iter().copied());
        nodes.iter().copied().zip(meant).filter(|(_, meant)| *meant).map(|(name, _)| name).collect()
    }

    #[test]
    fn a_name_without_its_number_means_all_that_have_it() {
        let nodes = ["shop-1", "shop-2", "shop-cart-1", "n1", "n12", "db"];
        assert_eq!(named(&["shop"], &nodes), ["shop-1", "shop-2"]);
        assert_eq!(named(&["shop-1", "db"], &nodes), ["shop-1", "db"]);
        assert_eq!(named(&["shop*"], &nodes), ["shop-1", "shop-2", "shop-cart-1"]);
        assert_eq!(named(&["n"], &nodes), ["n1", "n12"]);
        assert_eq!(named(&["n1"], &nodes), ["n1"]);
        assert_eq!(named(&["sho", "shop-"], &nodes), [""; 0]);
        assert_eq!(named(&["shop"], &["shop", "shop-1"]), ["shop"], "a node of that name comes first");
    }

    #[test]
    fn many_nodes_of_a_name_are_told_once() {
        let nodes = ["c1", "c2", "shop-1", "shop-2", "db", "shop-3"];
        assert_eq!(short(nodes.into_iter()), ["c1", "c2", "shop", "db"]);
        assert_eq!(told(&["c1", "c2", "shop-1", "shop-2", "shop-3"], nodes.into_iter()), "c1 c2 shop");
        assert_eq!(told(&["shop-1", "shop-3", "db"], nodes.into_iter()), "shop-1 shop-3 db");
    }
}
