//! What fits one screen: all that can be explained, and a pattern of the simulator in brief.

use crate::Context;
use crate::layout::{Cell, FACT, Table, fact, width, wrapped};
use crate::output::{BOLD, DIM, styled};
use faultlab_ops::book::Book;
use faultlab_scenario::{AnyPattern, SettingInfo};

/// The topics that are no pattern and no page.
pub(super) const TOPICS: [&str; 7] = ["symptoms", "products", "scenario", "faults", "nemesis", "order", "limits"];

/// Every name but the aliases, by groups.
pub(super) fn topics(cx: &Context, book: &Book) -> String {
    let row = |name: String, names: String| [Cell::styled(BOLD, name), names.into()];
    let groups = book.groups.iter().map(|group| row(book.tr(&group.name), group.pages.join(", ")));
    let patterns: Vec<&str> = cx.patterns.iter().map(|pattern| pattern.name()).collect();
    let more = book.tr("`faultlab explain NAME` explains one. It also knows other names (2pc), symptoms (charged twice), faults (one_way) and \
        properties (election-safety).");
    let others = [row(book.tr("Simulator"), patterns.join(", ")), row(book.tr("Topics"), TOPICS.join(", "))];
    let table = Table::list().widths(&[16]).gap(0).wrap(width()).rows(groups.chain(others));
    format!("{table}\n{}\n", styled(DIM, &wrapped(&more, "")))
}

/// A pattern's first paragraph, and the names of what it has.
pub(super) fn brief(pattern: &dyn AnyPattern, book: &Book) -> String {
    let name = pattern.name();
    let opening = book.tr(pattern.essay().split("\n\n").next().unwrap_or_default());
    let settings = |all: Vec<SettingInfo>| some_of(all.iter().map(|setting| &*setting.name).collect());
    let pages = book.pages.iter().filter(|page| page.patterns.iter().any(|own| own == name));
    let guarantees =
        pattern.claims().into_iter().map(|claim| claim.name).filter(|name| !pattern.self_checks().contains(name));
    let mut studies: Vec<&str> = pattern.studies().iter().map(|study| study.name).collect();
    for model in pattern.models() {
        if !studies.contains(&model.name) {
            studies.push(model.name);
        }
    }
    let more = [
        (format!("faultlab explain {name} --full"), book.tr("how it works, and all settings and properties")),
        (format!("faultlab explain {name} --bugs"), book.tr("its planted bugs")),
        (format!("faultlab list {name}"), book.tr("its scenarios")),
    ];
    let more = Table::list().rows(more.map(|(command, about)| [command.into(), Cell::styled(DIM, about)]));
    [
        format!(
            "{}: {}\n\n{}\n\n",
            styled(BOLD, name),
            wrapped(&book.dictionary.tr(pattern.summary()), ""),
            wrapped(&opening, "")
        ),
        fact("[config]", &settings(pattern.config_settings())),
        fact("[workload]", &settings(pattern.load_settings())),
        fact(&book.tr("Properties"), &some_of(guarantees.collect())),
        fact(&book.tr("Bugs"), &some_of(pattern.bugs().iter().map(|bug| bug.name).collect())),
        fact(&book.tr("Studies"), &some_of(studies)),
        fact(&book.tr("In the book"), &some_of(pages.map(|page| page.id.as_str()).collect())),
        format!("\n{more}"),
    ]
    .concat()
}

/// As many names as fit two lines, and how many are left.
fn some_of(names: Vec<&str>) -> String {
    let text = |shown: usize| match names.len() - shown {
        0 => wrapped(&names.join(", "), FACT),
        left => wrapped(&format!("{} and {left} more", names[..shown].join(", ")), FACT),
    };
    (0..=names.len()).rev().map(text).find(|text| text.lines().count() <= 2).unwrap_or_default()
}
