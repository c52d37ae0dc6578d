//! A pattern of the simulator in full: its essay, settings, properties, counters, gauges, studies, bugs and scenarios.

use crate::layout::{Table, wrapped};
use crate::output::{BOLD, DIM, styled};
use crate::text::replay;
use crate::{Context, list};
use faultlab_check::Property;
use faultlab_scenario::{AnyPattern, Bug, Counter, Headline, SettingInfo, SettingTable};
use serde::Serialize;
use std::fmt::Write as _;
use std::path::Path;

/// The essay, and everything that the pattern has.
pub(super) fn full(cx: &Context, pattern: &dyn AnyPattern, scenarios: &Path) -> String {
    let mut out =
        format!("{}: {}\n\n{}\n", styled(BOLD, pattern.name()), pattern.summary(), pattern.essay().trim_end());
    settings(&mut out, "[config]", &pattern.config_settings());
    settings(&mut out, "[workload]", &pattern.load_settings());
    for table in pattern.tables() {
        settings(&mut out, &format!("[{}]", table.path), &table.settings);
        if let Some(other) = &table.also {
            let more = if table.settings.is_empty() { "" } else { "and " };
            let _ = writeln!(out, "  {more}all settings of [{other}]");
        }
    }
    let _ = writeln!(out, "\n{}", styled(BOLD, "Roles"));
    let _ = writeln!(out, "  {}", pattern.roles().join(", "));
    let _ = writeln!(out, "\n{}", styled(BOLD, "Properties"));
    for claim in pattern.claims() {
        let mark = if pattern.self_checks().contains(&claim.name) { ", self-check" } else { "" };
        let _ = writeln!(
            out,
            "  {}\n      {}",
            wrapped(&format!("{} ({}{mark}): {}.", claim.name, claim.kind.word(), claim.claim), "    "),
            styled(DIM, &wrapped(claim.why, "      "))
        );
    }
    let counters = pattern.counters().iter().map(|counter| [counter.name, counter.about]).collect();
    let gauges = Vec::from_iter(pattern.gauges().iter().map(|&(name, about)| [name, about]));
    let measures = Vec::from_iter(pattern.headlines().iter().map(|it| [it.name(), measure(it)]));
    if !measures.is_empty() {
        let table = Table::list().indent(2).widths(&[24]).gap(0).rows(measures);
        out += &format!("\n{}\n{table}", styled(BOLD, "Measures, which [expect] can bound"));
    }
    for (heading, rows) in [("Counters", counters), ("Gauges, in the chart of that name", gauges)] {
        if !rows.is_empty() {
            out += &format!("\n{}\n{}", styled(BOLD, heading), Table::list().indent(2).widths(&[24]).gap(0).rows(rows));
        }
    }
    let studies = pattern.studies().iter().map(|study| (study.name, study.about));
    let models = pattern.models().iter().map(|model| (model.name, model.about));
    let is_new = |(name, _): &(&str, &str)| pattern.studies().iter().all(|study| study.name != *name);
    let results: Vec<_> = studies.chain(models.filter(is_new)).collect();
    if !results.is_empty() {
        let _ = writeln!(out, "\n{}", styled(BOLD, "Published results, measured here"));
        for (name, about) in results {
            let about = styled(DIM, &wrapped(about, "      "));
            let _ = writeln!(out, "  faultlab reproduce {name}\n      {about}");
        }
    }
    if !pattern.bugs().is_empty() {
        let _ = writeln!(out, "\n{}", bugs(cx, pattern, scenarios).trim_end());
    }
    let own: Vec<_> = list::known(cx, scenarios).into_iter().filter(|row| row.pattern == pattern.name()).collect();
    if !own.is_empty() {
        let _ = writeln!(out, "\n{}", styled(BOLD, "Scenarios"));
        for row in own {
            let _ = writeln!(out, "  {}\n      {}", replay(cx, Path::new(&row.file), ""), styled(DIM, &row.title));
        }
    }
    out
}

fn settings(out: &mut String, table: &str, settings: &[SettingInfo]) {
    let _ = writeln!(out, "\n{}", styled(BOLD, table));
    for setting in settings {
        let default = if setting.default.is_empty() { "none".into() } else { setting.default.clone() };
        let _ =
            writeln!(out, "  {} = {default}\n      {}", setting.name, styled(DIM, &wrapped(&setting.about, "      ")));
    }
}

pub(super) fn bugs(cx: &Context, pattern: &dyn AnyPattern, scenarios: &Path) -> String {
    if pattern.bugs().is_empty() {
        return format!("{} has no planted bugs.\n", styled(BOLD, pattern.name()));
    }
    let mut out = format!("{}\n", styled(BOLD, "Planted bugs: [config] bug = \"..\""));
    for bug in pattern.bugs() {
        let run = replay(cx, &scenarios.join(bug.scenario), "");
        let _ = writeln!(
            out,
            "  {}\n      {}\n      {}\n      {}",
            wrapped(&format!("{}: {}", bug.name, bug.about), "    "),
            styled(DIM, &wrapped(&format!("history: {}", bug.history), "      ")),
            styled(DIM, &format!("caught by {}:", bug.caught_by)),
            styled(DIM, &run)
        );
    }
    out
}

#[derive(Serialize)]
struct Json {
    name: &'static str,
    summary: &'static str,
    essay: &'static str,
    roles: &'static [&'static str],
    config: Vec<SettingInfo>,
    workload: Vec<SettingInfo>,
    tables: Vec<SettingTable>,
    properties: Vec<Property>,
    counters: &'static [Counter],
    gauges: Vec<Named>,
    studies: Vec<Named>,
    bugs: &'static [Bug],
}

/// What a measure is. Counters and gauges are explained further down.
fn measure(headline: &Headline) -> String {
    match (headline.gauge_name(), headline.counter_name()) {
        (Some(gauge), _) => format!("the last value of the gauge `{gauge}`, summed over all nodes"),
        (_, Some(counter)) => format!("the counter `{counter}`"),
        _ => headline.label().to_owned(),
    }
}

#[derive(Serialize)]
struct Named {
    name: &'static str,
    about: &'static str,
}

pub(super) fn json(pattern: &dyn AnyPattern) -> String {
    crate::json::pretty(&Json {
        name: pattern.name(),
        summary: pattern.summary(),
        essay: pattern.essay(),
        roles: pattern.roles(),
        config: pattern.config_settings(),
        workload: pattern.load_settings(),
        tables: pattern.tables(),
        properties: pattern.claims(),
        counters: pattern.counters(),
        gauges: pattern.gauges().into_iter().map(|(name, about)| Named { name, about }).collect(),
        studies: pattern.studies().iter().map(|study| Named { name: study.name, about: study.about }).collect(),
        bugs: pattern.bugs(),
    })
}
