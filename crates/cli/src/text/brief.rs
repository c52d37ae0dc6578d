//! A run on one screen: what broke, what was expected, the numbers that are not zero, and the verdict last, where the eye is when
//! the command ends.

use super::columns::reading;
use super::{
    by_remark, first_blame, found, head, mark, percent, profiles, purpose, quantile, rank, reason, remark, services,
    throughput, unpromised, unpromised_line, uptime, verdict,
};
use crate::Context;
use crate::layout::{FACT, fact, wrapped};
use crate::numbers::{count, thousands};
use crate::output::{BAD, DIM, DOUBTFUL, GOOD, styled};
use faultlab_check::PropertyStatus;
use faultlab_core::engine::Time;
use faultlab_core::engine::ordered::Sorting;
use faultlab_core::sim::KindCounts;
use faultlab_scenario::{AnyScenario, PropertyReport, Purpose, RunReport, Status};
use std::fmt::Write as _;

/// All that comes before the commands and the verdict.
pub(crate) fn brief(cx: &Context, scenario: &dyn AnyScenario, report: &RunReport) -> String {
    let mut out = head(cx, report, "") + "\n";
    properties(cx, &mut out, scenario, report);
    expectations(&mut out, report);
    out.push('\n');
    if let Some(graph) = report.graph() {
        out += &services::brief(graph);
    }
    let indented = |text: String| wrapped(&text, FACT);
    let facts = [
        ("Operations", operations(report)),
        ("Measures", indented(measures(report))),
        ("Messages", indented(messages(report))),
        ("Machines", indented(machines(report))),
        ("Counters", indented(counters(report))),
    ];
    out.extend(facts.iter().map(|(name, text)| fact(name, text)));
    out.extend(report.stats.remarks().iter().map(|remark| fact(remark.about, &wrapped(&remark.text, FACT))));
    let profile = profiles::in_words(cx, scenario, |kind| report.troubles.contains_key(kind));
    out + &fact("Faults", &indented(faults(report))) + &fact("Profile", &indented(profile))
}

/// The verdict with its reason.
pub(crate) fn conclusion(report: &RunReport) -> String {
    verdict(report.verdict) + &reason(report)
}

/// What broke, then what is unknown, each with its first example; then the guarantees that hold. Other properties that hold are no news.
fn properties(cx: &Context, out: &mut String, scenario: &dyn AnyScenario, report: &RunReport) {
    let to_break = |property: &&PropertyReport| report.violates.iter().any(|name| name == property.judged.claim.name);
    let with = |status| report.properties.iter().filter(move |property| property.status == status);
    group(out, report, with(Status::Unmet).collect(), &styled(BAD, "✗"));
    if let Some(blame) = first_blame(cx, scenario, report) {
        let _ = writeln!(out, "{} {}", styled(BAD, "!"), wrapped(&blame, "  "));
    }
    group(out, report, with(Status::Met).filter(to_break).collect(), &styled(DIM, "✗"));
    group(out, report, with(Status::Unknown).collect(), &styled(DOUBTFUL, "?"));
    let held =
        with(Status::Met).filter(|property| !to_break(property) && purpose(cx, report, property) == Purpose::Guarantee);
    let (mut held, untested): (Vec<&str>, Vec<&str>) =
        held.map(|property| property.judged.claim.name).partition(|name| report.why_untested(name).is_none());
    let unpromised = unpromised(cx, scenario, report);
    held.retain(|name| unpromised.iter().all(|(other, _)| other != name));
    // Beside a violation, the names would only distract.
    let has_names = with(Status::Unmet).next().is_none() && report.violates.is_empty();
    if !held.is_empty() {
        let verb = if held.len() == 1 { "holds" } else { "hold" };
        let mut text = format!("{} {verb}", count(held.len() as u64, "guarantee"));
        if has_names {
            let names: Vec<String> = held.iter().map(|name| with_condition(report, name)).collect();
            text += &format!(": {}", names.join(", "));
        }
        let _ = writeln!(out, "{} {}", styled(GOOD, "✓"), wrapped(&text, "  "));
    }
    if has_names {
        out.push_str(&unpromised_line(unpromised));
        not_tested(out, report, untested);
    }
    let ignored: Vec<&str> = with(Status::Ignored).map(|property| property.judged.claim.name).collect();
    if !ignored.is_empty() {
        let _ = writeln!(out, "- {}", wrapped(&format!("not judged: {}", ignored.join(", ")), "  "));
    }
}

/// The name of a guarantee, which must not seem to cover the faults of a run if its claim excludes them.
fn with_condition(report: &RunReport, name: &str) -> String {
    let mut claims = report.properties.iter().map(|property| &property.judged.claim).filter(|claim| claim.name == name);
    let needs_health =
        claims.any(|it| it.claim.contains("nothing goes wrong") || it.claim.starts_with("Without faults"));
    match needs_health && !name.ends_with("-when-healthy") && !report.troubles.is_empty() {
        true => format!("{name} (when healthy)"),
        false => name.to_owned(),
    }
}

/// Guarantees that had nothing to judge, by what the run lacked.
fn not_tested(out: &mut String, report: &RunReport, names: Vec<&str>) {
    let with_lack = |name| (name, report.why_untested(name).unwrap_or_default().to_owned());
    if !names.is_empty() {
        let text = format!("not tested: {}", by_remark(names.into_iter().map(with_lack).collect()));
        let _ = writeln!(out, "- {}", wrapped(&text, "  "));
    }
}

/// Properties of one status: the earliest in full, of the others the names.
fn group(out: &mut String, report: &RunReport, mut group: Vec<&PropertyReport>, mark: &str) {
    group.order_by_key(|property| match &property.judged.standing {
        PropertyStatus::Broken(violation) => (violation.time, violation.record.0),
        _ => (Time::MAX, rank(property).into()),
    });
    let Some((first, others)) = group.split_first() else { return };
    let claim = &first.judged.claim;
    let to_break = report.violates.iter().any(|name| name == claim.name);
    let _ = writeln!(out, "{mark} {}", wrapped(&format!("{}: {}", claim.name, claim.claim), "  "));
    let _ = writeln!(out, "    {}", wrapped(&remark(report, first, to_break), "    "));
    if !others.is_empty() {
        let names: Vec<&str> = others.iter().map(|property| property.judged.claim.name).collect();
        let _ = writeln!(out, "{mark} {}", wrapped(&names.join(", "), "  "));
    }
}

fn expectations(out: &mut String, report: &RunReport) {
    for expectation in &report.expectations {
        let so_far = if expectation.status == Status::Unknown { " so far" } else { "" };
        let was = format!("{} {}: found {}{so_far}", expectation.name, expectation.bound, found(report, expectation));
        let _ = writeln!(out, "{} {was}", mark(expectation.status));
    }
}

/// Counts that are not zero, each before its name.
fn counted(counts: &[(u64, &str)]) -> String {
    let counts = counts.iter().filter(|(number, _)| *number > 0);
    counts.map(|(number, name)| format!("{} {name}", thousands(*number))).collect::<Vec<_>>().join(", ")
}

fn operations(report: &RunReport) -> String {
    let stats = &report.stats;
    if stats.invoked == 0 {
        // Some patterns have no clients, and the test of an application makes requests of its own.
        return String::new();
    }
    let ends = counted(&[
        (stats.ok, "ok"),
        (stats.failed, "failed"),
        (stats.unknown, "unknown"),
        (stats.stuck(), "stuck"),
        (stats.open().saturating_sub(stats.stuck()), "still open"),
    ]);
    let first = match stats.success_rate() {
        Some(share) => format!("{} succeeded: {ends}", percent(share)),
        None => ends,
    };
    let mut parts = Vec::new();
    if stats.ok > 0 {
        parts.push(throughput(report));
        parts.push(latency(report));
    }
    if report.availability().is_some() {
        parts.push(format!("uptime {}", uptime(report)));
    }
    let second =
        if parts.is_empty() { String::new() } else { format!("\n{FACT}{}", wrapped(&parts.join(" · "), FACT)) };
    wrapped(&first, FACT) + &second
}

/// An operation that needs no message and no disk takes no simulated time.
fn latency(report: &RunReport) -> String {
    let is_instant = |per_mille| report.stats.latency.quantile(per_mille).is_some_and(|span| span.is_zero());
    match (is_instant(500), is_instant(990)) {
        (_, true) => "answered at once".into(),
        (true, false) => format!("most answered at once, latency p99 {}", quantile(report, 990)),
        (false, false) => format!("latency p50 {}, p99 {}", quantile(report, 500), quantile(report, 990)),
    }
}

/// The pattern's own measures by their names in `[expect]`, unless another line has them.
pub(super) fn measures(report: &RunReport) -> String {
    let untold = report.measures.iter().filter(|(headline, _)| !headline.is_told(&report.stats));
    Vec::from_iter(untold.map(|(headline, value)| format!("{} {}", headline.name(), reading(*value)))).join(", ")
}

/// What became of messages of all kinds together.
fn messages(report: &RunReport) -> String {
    let kinds = report.stats.kinds();
    let sum = |count: fn(&KindCounts) -> u64| kinds.values().map(count).sum::<u64>();
    let dropped = match report.stats.inbox_overflows {
        0 => "dropped by nodes that were down",
        _ => "dropped by nodes that were down or full",
    };
    let counts = [
        (sum(|kind| kind.sent), "sent"),
        (sum(|kind| kind.lost), "lost"),
        (sum(|kind| kind.duplicated), "duplicated"),
        (sum(|kind| kind.cut), "cut off"),
        (sum(|kind| kind.capped), "over the limit in flight"),
        (sum(|kind| kind.dropped), dropped),
        (sum(|kind| kind.picked), "dropped by a rule"),
        (sum(|kind| kind.corrupted), "corrupted and dropped"),
        (sum(|kind| kind.altered), "corrupted unnoticed"),
        (sum(|kind| kind.overflowed), "dropped by full links"),
        (sum(|kind| kind.clogged), "held up"),
    ];
    // A table by service says more than the number of messages alone.
    let is_news = report.graph().is_none() || counts[1..].iter().any(|(number, _)| *number > 0);
    if is_news { counted(&counts) } else { String::new() }
}

/// What machines could not take, or lost.
fn machines(report: &RunReport) -> String {
    let stats = &report.stats;
    let counts = [
        (stats.inbox_overflows, "input", " refused by full inboxes"),
        (stats.writes_lost, "write", " lost in crashes"),
        (stats.writes_torn, "torn record", " dropped"),
        (stats.disk_failures, "disk failure", ""),
    ];
    let counts = counts.iter().filter(|(number, ..)| *number > 0);
    counts.map(|(number, what, outcome)| format!("{}{outcome}", count(*number, what))).collect::<Vec<_>>().join(", ")
}

/// How many faults of each kind met a node, a link or a message. What random faults did to messages stands with the messages.
fn faults(report: &RunReport) -> String {
    let faults = report.troubles.iter().filter(|(kind, _)| !kind.starts_with("messages "));
    faults.map(|(kind, count)| format!("{kind} {}", thousands(*count))).collect::<Vec<_>>().join(", ")
}

fn counters(report: &RunReport) -> String {
    let is_in_table = |name: &str| report.graph().is_some() && ["calls", "retries"].contains(&name);
    let counters = report.counters.iter().filter(|(name, count)| **count > 0 && !is_in_table(name));
    counters.map(|(name, count)| format!("{name} {}", thousands(*count))).collect::<Vec<_>>().join(", ")
}
