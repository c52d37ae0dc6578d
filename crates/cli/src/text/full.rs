//! A run with all its numbers: every property, bound, kind of message and counter.

use super::{
    card, found, head, mark, percent, purpose, quantile, reason, remark, replay, services, throughput, unpromised,
    unpromised_line, uptime, verdict,
};
use crate::Context;
use crate::layout::{self, Table, wrapped};
use crate::numbers::{count, moment, thousands};
use crate::output::{BOLD, DIM, styled};
use faultlab_check::PropertyStatus;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::sim::KindCounts;
use faultlab_scenario::{AnyScenario, FaultReport, PropertyReport, Purpose, RunReport, Status};
use std::fmt::Write as _;
use std::path::Path;
use std::time::Duration;

/// The whole summary; `options` are those that replay the run.
pub(crate) fn full(cx: &Context, path: &Path, scenario: &dyn AnyScenario, report: &RunReport, options: &str) -> String {
    let mut out = head(cx, report, &format!(" · {}", count(report.stats.events, "event"))) + "\n";
    let _ = writeln!(out, "{}{}\n", verdict(report.verdict), reason(report));
    properties(cx, &mut out, report, "Guarantees", Purpose::Guarantee);
    match unpromised_line(unpromised(cx, scenario, report)) {
        line if line.is_empty() => {}
        line => out += &(line + "\n"),
    }
    properties(cx, &mut out, report, "Coverage", Purpose::Coverage);
    properties(cx, &mut out, report, "Self-checks", Purpose::SelfCheck);
    failure(cx, &mut out, scenario, report, &replay(cx, path, options));
    expectations(&mut out, report);
    operations(&mut out, report);
    if let Some(graph) = report.graph() {
        out += &(services::full(graph) + "\n");
    }
    machines(&mut out, report);
    faults(&mut out, report);
    nemesis(&mut out, report);
    messages(&mut out, report);
    links(&mut out, report);
    counters(&mut out, report);
    let remarks = report.stats.remarks().iter().map(|remark| (remark.about, remark.text.clone()));
    let profile = super::profiles::in_words(cx, scenario, |kind| report.troubles.contains_key(kind));
    let sections =
        [("Measures", super::brief::measures(report))].into_iter().chain(remarks).chain([("Profile", profile)]);
    for (heading, text) in sections.filter(|(_, text)| !text.is_empty()) {
        let _ = writeln!(out, "{}\n  {}\n", styled(BOLD, heading), wrapped(&text, "  "));
    }
    let _ = writeln!(out, "{} {}", styled(BOLD, "Digest"), report.digest);
    let _ = writeln!(out, "{} {}", styled(BOLD, "Replay"), replay(cx, path, options));
    out
}

/// How the first property broke; how the others did stands in the files.
fn failure(cx: &Context, out: &mut String, scenario: &dyn AnyScenario, report: &RunReport, replay: &str) {
    let Some((first, rest)) = report.failures.split_first() else { return };
    let text = card(cx, scenario, report, first, replay);
    let (head, body) = text.split_once('\n').unwrap_or((&text, ""));
    let _ = write!(out, "{}\n{body}", styled(BOLD, head));
    if !rest.is_empty() {
        let names: Vec<&str> = rest.iter().map(|failure| failure.property).collect();
        let text = format!("failure.txt also explains {}.", names.join(", "));
        let _ = writeln!(out, "  {}", wrapped(&text, "  "));
    }
    let _ = writeln!(out);
}

/// The properties that have this purpose, under a heading.
fn properties(cx: &Context, out: &mut String, report: &RunReport, heading: &str, wanted: Purpose) {
    let properties: Vec<&PropertyReport> =
        report.properties.iter().filter(|property| purpose(cx, report, property) == wanted).collect();
    let Some(width) = properties.iter().map(|property| property.judged.claim.name.len()).max() else { return };
    let _ = writeln!(out, "{}", styled(BOLD, heading));
    for property in properties {
        let claim = &property.judged.claim;
        let line = format!("{:width$}  {}", claim.name, wrapped(claim.claim, &" ".repeat(4 + width + 2)));
        let is_untested = property.status == Status::Met && report.why_untested(claim.name).is_some();
        let _ = write!(out, "  {} {line}", mark(if is_untested { Status::Ignored } else { property.status }));
        let to_break = report.violates.iter().any(|name| name == claim.name);
        let remark = remark(report, property, to_break);
        let fits = 4 + line.chars().count() + 3 + remark.chars().count() <= layout::width();
        let _ = match (remark.is_empty(), !matches!(property.judged.standing, PropertyStatus::Broken(_)) && fits) {
            (true, _) => writeln!(out),
            (_, true) => writeln!(out, "{}", styled(DIM, &format!(" ({remark})"))),
            _ => writeln!(out, "\n      {}", styled(DIM, &wrapped(&remark, "      "))),
        };
    }
    let _ = writeln!(out);
}

fn expectations(out: &mut String, report: &RunReport) {
    if report.expectations.is_empty() {
        return;
    }
    let _ = writeln!(out, "{}", styled(BOLD, "Expectations"));
    let rows = report.expectations.iter().map(|it| {
        let was = if it.status == Status::Unknown { "so far it is" } else { "it was" };
        [format!("{} {} {}", mark(it.status), it.name, it.bound), format!("{was} {}", found(report, it))]
    });
    let _ = writeln!(out, "{}", Table::list().indent(2).rows(rows));
}

fn operations(out: &mut String, report: &RunReport) {
    let stats = &report.stats;
    if stats.invoked == 0 {
        return;
    }
    let _ = writeln!(out, "{}", styled(BOLD, "Operations"));
    let counts = [("ok", stats.ok), ("failed", stats.failed), ("unknown", stats.unknown), ("still open", stats.open())];
    let counts: Vec<String> = counts.iter().map(|(name, count)| format!("{} {name}", thousands(*count))).collect();
    if let Some(share) = stats.success_rate() {
        let _ = writeln!(out, "  {} succeeded", percent(share));
    }
    let stuck = if stats.stuck() > 0 { format!(" ({} stuck)", thousands(stats.stuck())) } else { String::new() };
    let _ = writeln!(out, "  {} begun: {}{stuck}", thousands(stats.invoked), counts.join(", "));
    let _ = writeln!(
        out,
        "  throughput {}, latency p50 {}, p99 {}, max {}, uptime {}\n",
        throughput(report),
        quantile(report, 500),
        quantile(report, 990),
        quantile(report, 1_000),
        uptime(report),
    );
}

/// What machines could not take, or lost; nothing where nothing of the kind happened.
fn machines(out: &mut String, report: &RunReport) {
    let stats = &report.stats;
    let counts = [
        (stats.inbox_overflows, "input", " found the inbox full"),
        (stats.writes_lost, "write", " lost in crashes"),
        (stats.writes_torn, "torn record", " dropped"),
        (stats.disk_failures, "disk failure", ""),
    ];
    let counts = counts.iter().filter(|(number, ..)| *number > 0);
    let counts: Vec<String> =
        counts.map(|(number, what, outcome)| format!("{}{outcome}", count(*number, what))).collect();
    if !counts.is_empty() {
        let _ = writeln!(out, "{}\n  {}\n", styled(BOLD, "Machines"), counts.join(", "));
    }
}

/// Lists the faults that affected nothing, if there are any.
fn faults(out: &mut String, report: &RunReport) {
    let idle: Vec<_> = report.faults.iter().filter(|fault| fault.struck_nobody > 0).collect();
    if idle.is_empty() {
        return;
    }
    let _ = writeln!(out, "{}", styled(BOLD, "Faults"));
    for FaultReport { name, at, begun, struck_nobody } in idle {
        let times = if *begun == 1 { String::new() } else { format!(" in {struck_nobody} of {begun} cases") };
        let _ = writeln!(out, "  {name} at {at} affected nothing{times}");
    }
    out.push('\n');
}

/// What the nemesis did, by kind; the summary file and `--write-explicit` tell each fault.
fn nemesis(out: &mut String, report: &RunReport) {
    if report.nemesis.is_empty() {
        return;
    }
    let mut kinds = OrderedMap::<&str, u64>::new();
    for fault in &report.nemesis {
        *kinds.entry(fault.name).or_default() += 1;
    }
    let kinds: Vec<String> = kinds.into_iter().map(|(kind, count)| format!("{kind} {count}")).collect();
    let total = count(report.nemesis.len() as u64, "random fault");
    let _ = writeln!(out, "{}\n  {total}: {}\n", styled(BOLD, "Nemesis"), kinds.join(", "));
}

fn messages(out: &mut String, report: &RunReport) {
    let kinds = report.stats.kinds();
    if kinds.is_empty() {
        return;
    }
    let rows = kinds.into_iter().map(|(kind, it)| {
        [format!("  {kind}")]
            .into_iter()
            .chain([it.sent, it.lost, it.duplicated, it.cut, it.capped, it.dropped].map(thousands))
    });
    let table = Table::new(["Messages", "sent", "lost", "twice", "cut", "capped", "dropped"]);
    let _ = writeln!(out, "{}", table.widths(&[16, 10, 9, 9, 9, 9, 9]).gap(0).rows(rows));
}

/// What faults of links did to messages; nothing where there were none.
fn links(out: &mut String, report: &RunReport) {
    let kinds = report.stats.kinds();
    let sum = |count: fn(&KindCounts) -> u64| kinds.values().map(count).sum::<u64>();
    let counts = [
        ("picked out and dropped", sum(|kind| kind.picked)),
        ("corrupted and dropped", sum(|kind| kind.corrupted)),
        ("changed unnoticed", sum(|kind| kind.altered)),
        ("found the queue of their link full", sum(|kind| kind.overflowed)),
        ("held up", sum(|kind| kind.clogged)),
    ];
    let counts = counts.iter().filter(|(_, count)| *count > 0);
    let counts: Vec<String> = counts.map(|(name, count)| format!("{} {name}", thousands(*count))).collect();
    if !counts.is_empty() {
        let _ = writeln!(out, "{}\n  messages: {}\n", styled(BOLD, "Links"), counts.join(", "));
    }
}

fn counters(out: &mut String, report: &RunReport) {
    if report.counters.is_empty() {
        return;
    }
    let rows = report.counters.iter().map(|(name, count)| [format!("  {name}"), thousands(*count)]);
    let _ = writeln!(out, "{}", Table::new(["Counters"]).widths(&[26, 8]).gap(0).rows(rows));
}

/// How fast the run was on this machine: a note, because no two runs agree.
pub(crate) fn speed(report: &RunReport, took: Duration) -> String {
    let seconds = took.as_secs_f64().max(1e-9);
    let simulated = report.ended.as_nanos() as f64 / 1e9;
    let text = format!(
        "Simulated {} in {:.1} ms: {} simulated seconds and {} events per second",
        moment(report.ended),
        seconds * 1e3,
        thousands((simulated / seconds) as u64),
        thousands((report.stats.events as f64 / seconds) as u64),
    );
    styled(DIM, &text)
}
