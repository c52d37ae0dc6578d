//! `faultlab explain PRODUCT`: what the profiles of a real product set, where each value comes from, and what differs.

use crate::Context;
use crate::layout::{Cell, Table, width, wrapped};
use crate::output::{BOLD, DIM, styled};
use faultlab_scenario::{ProfileInfo, ProfileValue};
use serde::Serialize;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;

/// The name that lists all products.
const ALL: &str = "products";

/// A profile with the pattern that has it.
#[derive(Serialize)]
struct Entry {
    pattern: &'static str,
    #[serde(flatten)]
    info: ProfileInfo,
}

fn entries(cx: &Context) -> impl Iterator<Item = Entry> {
    cx.patterns
        .iter()
        .flat_map(|pattern| pattern.profiles().into_iter().map(|info| Entry { pattern: pattern.name(), info }))
}

/// Every name that [`explain`] knows.
pub(super) fn names(cx: &Context) -> Vec<&'static str> {
    let mut names = BTreeSet::from([ALL]);
    for Entry { info, .. } in entries(cx) {
        names.insert(info.product);
        names.extend(info.profile);
        names.extend(info.other_names);
    }
    names.into_iter().collect()
}

/// The profiles of a product, or the list of all products. `None` if the name is neither.
pub(super) fn explain(cx: &Context, name: &str, json: bool) -> Option<String> {
    let mut found: Vec<Entry> = entries(cx).filter(|entry| name == ALL || entry.info.is_named(name)).collect();
    if found.is_empty() && name != ALL {
        return None;
    }
    // A profile with this very name comes before the other profiles of its product.
    found.sort_by_key(|entry| entry.info.profile != Some(name));
    Some(match (json, name) {
        (true, _) => crate::json::pretty(&found),
        (false, ALL) => list(&found),
        (false, _) => found.iter().map(page).collect::<Vec<_>>().join("\n"),
    })
}

/// A line for each profile, by product.
fn list(entries: &[Entry]) -> String {
    let mut products: BTreeMap<&str, Vec<&Entry>> = BTreeMap::new();
    for entry in entries {
        products.entry(entry.info.product).or_default().push(entry);
    }
    let mut rows = Vec::new();
    for (product, entries) in products {
        for (place, Entry { pattern, info }) in entries.into_iter().enumerate() {
            rows.push([
                Cell::styled(BOLD, if place == 0 { product } else { "" }),
                Cell::from(*pattern),
                info.title.into(),
            ]);
        }
    }
    let table = Table::list().indent(2).widths(&[14, 14]).gap(1).wrap(width()).rows(rows);
    format!(
        "Products\n{table}\n`faultlab explain PRODUCT` lists its values, their sources and the known differences.\n"
    )
}

fn page(Entry { pattern, info }: &Entry) -> String {
    let mut out = format!("{}: {}\n", styled(BOLD, info.product), info.title);
    let _ = match info.profile {
        Some(profile) => writeln!(out, "  pattern = \"{pattern}\", [{}] profile = \"{profile}\"", info.table),
        None => writeln!(out, "  pattern = \"{pattern}\", without a profile"),
    };
    // Each source is followed by its own values, so that a file needs no repository beside it.
    let mut shown = BTreeSet::new();
    for upstream in &info.upstreams {
        if !shown.insert(upstream.repository) {
            continue;
        }
        let same = info.upstreams.iter().filter(|other| other.repository == upstream.repository);
        let versions: Vec<&str> = same.map(|other| other.version).collect();
        heading(&mut out, &format!("From {}, {}", upstream.repository, versions.join("; ")));
        for value in info.values.iter().filter(|value| value.repository == Some(upstream.repository)) {
            write_value(&mut out, value);
        }
        for rule in info.rules.iter().filter(|rule| rule.repository == upstream.repository) {
            let _ = writeln!(out, "  - {}\n      {}", wrapped(rule.text, "    "), styled(DIM, rule.file));
        }
    }
    let mut assumed = info.values.iter().filter(|value| value.file.is_none()).peekable();
    if assumed.peek().is_some() {
        heading(&mut out, "Assumed");
        assumed.for_each(|value| write_value(&mut out, value));
    }
    heading(&mut out, "Known differences");
    for difference in &info.differences {
        let _ = writeln!(out, "  - {}", wrapped(difference, "    "));
    }
    let _ = writeln!(out, "  - Other settings have the defaults that `faultlab explain {pattern}` lists.");
    out
}

fn heading(out: &mut String, text: &str) {
    let _ = writeln!(out, "\n{}", styled(BOLD, text));
}

fn write_value(out: &mut String, value: &ProfileValue) {
    let sign = if value.is_setting { " =" } else { ":" };
    let line = wrapped(&format!("{}{sign} {}", value.name, value.value), "    ");
    let source = value.file.map_or_else(|| value.note.to_string(), |file| format!("{file}: {}", value.note));
    let _ = writeln!(out, "  {line}\n      {}", styled(DIM, &wrapped(&source, "      ")));
}
