//! What runs come to, as text that a person reads.
//!
//! [`brief`] fits on one screen and ends with the verdict, [`full`] holds every number, [`table`] lists several runs. What they share
//! is here: commands to repeat a run, verdicts and their reasons.

mod blame;
mod brief;
pub(super) mod columns;
mod full;
mod json;
pub(super) mod profiles;
mod services;
mod setting;
mod table;

pub(super) use blame::{blame, card};
pub(super) use brief::{brief, conclusion};
pub(super) use faultlab_ops::api::results::run::Data;
pub(super) use full::{full, speed};
pub(super) use json::{Cause, Json, Unpromised};
pub(super) use table::{Run, Table, line};

use super::layout::{one_line, wrapped};
use super::numbers::{count, first_of, moment, short, thousands};
use super::output::{BAD, BOLD, DIM, DOUBTFUL, GOOD, styled};
use crate::Context;
use faultlab_check::{Doubt, Judged, Kind, LINEARIZABLE, NO_PANIC, PropertyStatus, Verdict, Violation};
use faultlab_core::engine::ordered::Sorting;
use faultlab_core::engine::{Share, Span, Time};
use faultlab_core::sim::End;
use faultlab_scenario::{
    AnyScenario, EVERY_FAULT, Expectation, Orders, PropertyReport, Purpose, RunReport, Status, WeakSetting,
};
use faultlab_search::explore::tally::{Example, Tally};
use std::collections::BTreeSet;
use std::path::Path;

/// A command for a file, as a shell takes it.
pub(super) fn command(cx: &Context, verb: &str, path: &Path, options: &str) -> String {
    let changes: String = cx.changes.iter().map(|change| format!(" --set {}", quoted(change))).collect();
    format!("{} {verb} {}{changes}{options}", cx.program, quoted(&path.display().to_string()))
}

/// The command that gives the same run again.
pub(super) fn replay(cx: &Context, path: &Path, options: &str) -> String {
    command(cx, "run", path, options)
}

/// The same for a scenario that the command has written, which has the changes of `--set` in its text.
pub(super) fn replay_written(cx: &Context, path: &Path) -> String {
    replay(&cx.with_changes(Vec::new()), path, "")
}

/// The options that lead to a seed's plan again.
pub(super) fn plan_options(example: &Example, order: &str) -> String {
    let Example { seed, class, .. } = example;
    format!(" --seed {seed} --class {class}{}", order_option(order))
}

/// The option for the order of messages, unless it is the usual one.
pub(super) fn order_option(order: &str) -> String {
    if order == Orders::default().to_string() { String::new() } else { format!(" --order {order}") }
}

/// An argument as a shell takes it.
pub(super) fn quoted(text: &str) -> String {
    let plain = |c: char| c.is_alphanumeric() || "/._-+=:,@%\\".contains(c);
    if !text.is_empty() && text.chars().all(plain) {
        text.to_owned()
    } else {
        format!("'{}'", text.replace('\'', "'\\''"))
    }
}

pub(super) fn verdict(verdict: Verdict) -> String {
    match verdict {
        Verdict::Pass => styled(GOOD, "PASS"),
        Verdict::Fail => styled(BAD, "FAIL"),
        Verdict::Unknown => styled(DOUBTFUL, "UNKNOWN"),
    }
}

/// Why a run did not pass: the properties and bounds, and the faults that affected nothing.
fn causes(report: &RunReport) -> Vec<String> {
    let broken = report.properties.iter().filter(|p| p.status == Status::Unmet).map(|p| p.judged.claim.name);
    let unmet = report.expectations.iter().filter(|e| e.status == Status::Unmet).map(|e| e.name.as_str());
    let mut why: Vec<String> = broken.chain(unmet).map(str::to_string).collect();
    let may_miss =
        report.properties.iter().any(|p| p.judged.claim.name == EVERY_FAULT.name && p.status == Status::Ignored);
    let mut idle = report.faults.iter().filter(|fault| fault.is_idle() && !may_miss);
    if let Some(first) = idle.next() {
        let others = match idle.count() {
            0 => String::new(),
            others => format!(" and {}", count(others as u64, "other fault")),
        };
        why.push(format!("{} at {}{others} affected nothing", first.name, first.at));
    }
    if report.end == End::EventLimit {
        why.push(stopped(report));
    }
    if why.is_empty() {
        why.extend(doubt(report));
    }
    why
}

/// The order of unknown properties. A call that was refused is often the cause of the others, and a fault that affects nothing a consequence.
fn rank(property: &PropertyReport) -> u8 {
    let name = property.judged.claim.name;
    u8::from(name != Doubt::Unfaithful.property().name) + u8::from(name == EVERY_FAULT.name)
}

/// The first property or bound that left the verdict of a run unknown, and why.
pub(super) fn doubt(report: &RunReport) -> Option<String> {
    if report.verdict != Verdict::Unknown {
        return None;
    }
    let unknown = || report.properties.iter().filter(|property| property.status == Status::Unknown);
    if let Some(property) = unknown().min_by_key(|property| rank(property)) {
        return Some(format!("{}: {}", property.judged.claim.name, remark(report, property, false)));
    }
    let bound = report.expectations.iter().find(|expectation| expectation.status == Status::Unknown)?;
    Some(format!("{} could not be measured", bound.name))
}

/// What there is to say about the verdict in the same line.
fn reason(report: &RunReport) -> String {
    match report.end {
        End::EventLimit => format!(
            ": {}\n  set [limits] events = {}, or shorten `duration`, to run all of it",
            stopped(report),
            thousands(estimate(report)).replace(',', "_"),
        ),
        End::Panicked => ": a handler panicked".into(),
        End::Finished if !report.violates.is_empty() && report.verdict == Verdict::Pass => {
            format!(" (expected violation: {})", first_of(&report.violates))
        }
        End::Finished if report.verdict == Verdict::Fail => format!(" ({})", first_of(&causes(report))),
        End::Finished => match report.faults.iter().find(|fault| fault.is_idle()) {
            Some(fault) if doubt(report).is_some_and(|doubt| doubt.starts_with(EVERY_FAULT.name)) => {
                format!(
                    ": the fault `{}` at {} affected no node, link or message, so its effect is unknown",
                    fault.name, fault.at
                )
            }
            _ => doubt(report).map_or_else(String::new, |doubt| format!(": {}", wrapped(&doubt, "  "))),
        },
    }
}

/// Why a run did not pass, one by one: what it is about, the keys in the file that say what is expected, and what was found.
pub(super) fn complaints(report: &RunReport) -> Vec<(String, Vec<String>, String)> {
    if report.verdict == Verdict::Pass {
        return Vec::new();
    }
    let keys = |keys: &[&str]| keys.iter().map(|key| (*key).to_owned()).collect::<Vec<String>>();
    let is_wanted =
        |status| status == Status::Unmet || (report.verdict == Verdict::Unknown && status == Status::Unknown);
    let properties = report.properties.iter().filter(|property| is_wanted(property.status)).map(|property| {
        let name = property.judged.claim.name;
        let to_break = report.violates.iter().any(|violated| violated == name);
        let at = match report.faults.iter().position(|fault| fault.is_idle()) {
            Some(fault) if name == EVERY_FAULT.name => keys(&["fault", &fault.to_string()]),
            _ if to_break => keys(&["expect", "violates"]),
            _ => keys(&["title"]),
        };
        (name.to_owned(), at, format!("{}: {}", remark(report, property, to_break), property.judged.claim.claim))
    });
    let expectations = report.expectations.iter().filter(|expectation| is_wanted(expectation.status)).map(|unmet| {
        let found = format!("expected {} {}, found {}", unmet.name, unmet.bound, rounded(unmet));
        (unmet.name.clone(), keys(&["expect", &unmet.name]), found)
    });
    let stopped = (report.end == End::EventLimit).then(|| ("limits".to_owned(), keys(&["limits"]), stopped(report)));
    properties.chain(expectations).chain(stopped).collect()
}

fn stopped(report: &RunReport) -> String {
    let whole = moment(Time::ZERO + report.duration);
    format!("stopped at {} of {whole}, after {}", moment(report.ended), count(report.stats.events, "event"))
}

/// How many events the whole run would take if it went on as it began: two digits, rounded up.
fn estimate(report: &RunReport) -> u64 {
    let (events, ended) = (u128::from(report.stats.events), u128::from(report.ended.as_nanos()));
    let whole = (events * u128::from(report.duration.as_nanos())).checked_div(ended).unwrap_or(events * 10);
    let whole = u64::try_from(whole.max(events + 1)).unwrap_or(u64::MAX);
    let unit = 10_u64.pow(whole.ilog10().saturating_sub(1));
    whole.div_ceil(unit).saturating_mul(unit)
}

/// What `[expect]` calls availability. On a screen that word would be taken for the success rate.
fn uptime(report: &RunReport) -> String {
    match (report.availability(), report.end) {
        (Some(share), _) => percent(share),
        (None, End::Finished) => "none".into(),
        (None, _) => "unknown".into(),
    }
}

/// A share, rounded down so that only the whole is 100%: `95.1%`, `99.97%`.
fn percent(share: Share) -> String {
    let step = if share.as_ppm() < 999_000 { 1_000 } else { 100 };
    Share::from_ppm(share.as_ppm() / step * step).to_string()
}

fn self_checks(cx: &Context, report: &RunReport) -> &'static [&'static str] {
    cx.pattern(report.pattern).map_or(&[], |pattern| pattern.self_checks())
}

/// What a property of this run is for.
fn purpose(cx: &Context, report: &RunReport, property: &PropertyReport) -> Purpose {
    Purpose::of(&property.judged.claim, self_checks(cx, report))
}

/// The guarantees that hold although a setting gives them up, each with that setting. Recovery is left out: nothing promises it.
pub(super) fn unpromised(cx: &Context, scenario: &dyn AnyScenario, report: &RunReport) -> Vec<(&'static str, String)> {
    let holds = |property: &&PropertyReport| {
        let Judged { claim, standing } = &property.judged;
        property.status == Status::Met
            && *standing == PropertyStatus::Held
            && claim.kind != Kind::Settles
            && purpose(cx, report, property) == Purpose::Guarantee
            && report.why_untested(claim.name).is_none()
    };
    let names = report.properties.iter().filter(holds).map(|property| property.judged.claim.name);
    given_up(&scenario.weak_settings(), names)
}

/// The same for the file of a sweep: the guarantees that some seed has tested, and none has violated.
pub(super) fn unpromised_by_sweep(
    cx: &Context,
    scenario: &dyn AnyScenario,
    tally: &Tally,
) -> Vec<(&'static str, String)> {
    let Some(pattern) = cx.pattern(scenario.pattern()) else { return Vec::new() };
    let weak = scenario.weak_settings();
    let claims = pattern.claims();
    let mut names: BTreeSet<&str> = weak.iter().flat_map(|weak| weak.gives_up.iter().copied()).collect();
    names.retain(|name| {
        // Some guarantees exist only under certain settings, and so are not among these claims.
        let is_guarantee = claims.iter().filter(|claim| claim.name == *name).all(|claim| {
            claim.kind != Kind::Settles && Purpose::of(claim, pattern.self_checks()) == Purpose::Guarantee
        });
        let is_violated = tally.properties().get(*name).is_some_and(|property| property.broken > 0);
        is_guarantee && *name != NO_PANIC.name && !is_violated && !tally.never_tested().any(|other| other == *name)
    });
    given_up(&weak, names)
}

/// Those of these properties that some of these settings give up, each with the settings.
fn given_up(weak: &[WeakSetting], names: impl IntoIterator<Item = &'static str>) -> Vec<(&'static str, String)> {
    let settings =
        |name| Vec::from_iter(weak.iter().filter(|weak| weak.explains(name)).map(|weak| weak.setting.as_str()));
    let names = names.into_iter().map(|name| (name, settings(name).join("; ")));
    names.filter(|(_, settings)| !settings.is_empty()).collect()
}

/// Names in groups by their remarks: `a, b (one remark); c (another)`.
pub(super) fn by_remark(mut names: Vec<(&str, String)>) -> String {
    names.order_by_key(|(_, remark)| remark.clone());
    let tell = |group: &[(&str, String)]| {
        let names: Vec<&str> = group.iter().map(|(name, _)| *name).collect();
        format!("{} ({})", names.join(", "), group[0].1)
    };
    names.chunk_by(|one, other| one.1 == other.1).map(tell).collect::<Vec<_>>().join("; ")
}

/// What is said about guarantees that are [`unpromised`], if there are any.
fn unpromised_in_words(unpromised: Vec<(&str, String)>) -> Option<String> {
    (!unpromised.is_empty()).then(|| format!("held in this run, but given up by a setting: {}", by_remark(unpromised)))
}

/// The same as a line.
fn unpromised_line(unpromised: Vec<(&str, String)>) -> String {
    let line = |text: String| format!("{} {}\n", styled(DOUBTFUL, "!"), wrapped(&text, "  "));
    unpromised_in_words(unpromised).map(line).unwrap_or_default()
}

/// The guarantees that no seed of a sweep has tested.
pub(super) fn never_tested<'t>(cx: &Context, tally: &'t Tally, pattern: &str) -> Vec<&'t str> {
    let self_checks = cx.pattern(pattern).map_or(&[][..], |pattern| pattern.self_checks());
    tally.never_tested().filter(|name| !self_checks.contains(name)).collect()
}

/// The same as a sentence, if there is any.
pub(super) fn never_tested_in_words(cx: &Context, tally: &Tally, pattern: &str) -> Option<String> {
    let names = never_tested(cx, tally, pattern);
    (!names.is_empty()).then(|| format!("not tested by any seed: {}; `faultlab run` says why", names.join(", ")))
}

/// What should happen sometimes and did not, in a sweep that was asked for so many seeds. If a failure has cut the
/// sweep short, it is nothing: the other seeds might well have reached it.
pub(super) fn never_happened(tally: &Tally, seeds: u64) -> Vec<&str> {
    let verdicts = tally.verdicts();
    let is_cut_short = verdicts.failed > 0 && verdicts.seeds < seeds;
    if is_cut_short { Vec::new() } else { tally.never_happened().collect() }
}

/// The run as data, with what each property is for.
pub(super) fn summary<'r>(cx: &Context, report: &'r RunReport) -> Data<'r> {
    Data::of(report, self_checks(cx, report))
}

/// The [`blame`] for the first self-check that broke against what the scenario expects.
pub(super) fn first_blame(cx: &Context, scenario: &dyn AnyScenario, report: &RunReport) -> Option<String> {
    let mut unmet = report.properties.iter().filter(|property| property.status == Status::Unmet);
    unmet.find_map(|property| blame(cx, scenario, report, property.judged.claim.name))
}

fn mark(status: Status) -> String {
    match status {
        Status::Met => styled(GOOD, "✓"),
        Status::Unmet => styled(BAD, "✗"),
        Status::Unknown => styled(DOUBTFUL, "?"),
        Status::Ignored => styled(DIM, "-"),
    }
}

/// What there is to say about where a property stands.
fn remark(report: &RunReport, property: &PropertyReport, to_break: bool) -> String {
    if property.status == Status::Ignored {
        return "not judged".into();
    }
    if let Some(why) = report.why_untested(property.judged.claim.name) {
        let expected = if to_break { ", but the scenario expects a violation" } else { "" };
        return format!("not tested: {why}{expected}");
    }
    match &property.judged.standing {
        PropertyStatus::Held if to_break => "it holds, but the scenario expects a violation".into(),
        PropertyStatus::Held => String::new(),
        PropertyStatus::Happened(time) if to_break => {
            format!("it happened at {}, but the scenario expects that it never happens", moment(*time))
        }
        // Some monitors look only when the run is over.
        PropertyStatus::Happened(time) if *time == report.ended => "seen at the end".into(),
        PropertyStatus::Happened(time) => format!("first at {}", moment(*time)),
        PropertyStatus::Broken(Violation { time, text, .. }) => {
            let how = if to_break { "violated as expected" } else { "violated" };
            format!("{how} at {}: {text}", moment(*time))
        }
        PropertyStatus::NeverHappened if to_break => "it never happens, as expected".into(),
        PropertyStatus::NeverHappened => "it never happened".into(),
        PropertyStatus::Unknown if property.judged.claim.name == EVERY_FAULT.name => {
            report.why_unknown(EVERY_FAULT.name).unwrap_or("a fault affected no node, link or message").into()
        }
        PropertyStatus::Unknown if report.end != End::Finished => "the run stopped before this was known".into(),
        PropertyStatus::Unknown if property.judged.claim.name == LINEARIZABLE => {
            report.why_unknown(LINEARIZABLE).unwrap_or("the search for a legal order reached its limits").into()
        }
        PropertyStatus::Unknown => {
            report.why_unknown(property.judged.claim.name).unwrap_or("the run showed too little to decide this").into()
        }
    }
}

/// The number that was held against a bound; exact when the bound was missed, perhaps by a hair.
fn rounded(expectation: &Expectation) -> String {
    let actual = &expectation.actual;
    match (actual.parse::<u64>(), actual.parse::<Span>()) {
        (Ok(number), _) => thousands(number),
        (_, Ok(span)) if expectation.status != Status::Unmet => short(span),
        _ => actual.clone(),
    }
}

/// The same with what a reader must know about it: a bound on availability says nothing about failed operations.
fn found(report: &RunReport, expectation: &Expectation) -> String {
    let number = rounded(expectation);
    match report.stats.success_rate().filter(|_| expectation.name == "availability") {
        Some(success) => format!("{number} uptime (success_rate is {})", percent(success)),
        None => number,
    }
}

/// The scenario's title, and below it what was run, followed by `more`.
fn head(cx: &Context, report: &RunReport, more: &str) -> String {
    let mut facts = format!("{} · seed {} · {} simulated{more}", report.pattern, report.seed, moment(report.ended));
    if report.stats.measured_from() > Time::ZERO {
        facts += &format!(" · measured from {}", moment(report.stats.measured_from()));
    }
    if !cx.changes.is_empty() {
        facts += &format!(" · with {}", cx.changes.join(", "));
    }
    let lines = |text: &str| wrapped(&one_line(text), "");
    format!("{}\n{}\n", styled(BOLD, &lines(&report.title)), styled(DIM, &lines(&facts)))
}

/// A quantile of latency, as a person reads it.
fn quantile(report: &RunReport, per_mille: u32) -> String {
    report
        .stats
        .latency
        .quantile(per_mille)
        .map_or("none".into(), |span| if span.is_zero() { "instant".into() } else { short(span) })
}

/// Throughput: operations that succeeded in a second of simulated time, or in a longer unit if they are rare.
fn throughput(report: &RunReport) -> String {
    let nanos = u128::from(report.measured().as_nanos().max(1));
    let units = [(1, "s"), (60, "min"), (3_600, "h"), (86_400, "d")];
    let rates = units.map(|(seconds, unit)| (u128::from(report.stats.ok) * seconds * 10_000_000_000 / nanos, unit));
    let (tenths, unit) = rates.into_iter().find(|(tenths, _)| *tenths >= 5).unwrap_or(rates[0]);
    format!("{}.{}/{unit}", thousands((tenths / 10) as u64), tenths % 10)
}
