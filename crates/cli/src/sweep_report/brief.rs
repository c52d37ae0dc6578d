//! A sweep on one screen: what broke and which seed shows it best, then the numbers, and the verdict last.

use super::explanation::OtherCause;
use super::{STARTS_AGAIN, Shown, head, measure, share};
use crate::layout::{FACT, fact, wrapped};
use crate::numbers::{count, thousands};
use crate::output::{BAD, DIM, DOUBTFUL, GOOD, styled};
use crate::run::CARDS;
use crate::text::{command, never_tested_in_words, plan_options, verdict};
use faultlab_check::{Kind, Verdict};
use faultlab_core::engine::ordered::Sorting;
use faultlab_scenario::{Class, WeakSetting};
use faultlab_search::explore::tally::{Property, Tally, Verdicts};
use std::cmp::Reverse;
use std::fmt::Write as _;

/// So many properties are shown with an example; of the others the names.
const EXAMPLES: usize = 4;

/// The faults that matter most to real programs.
const OF_PRODUCTION: [&str; 11] = [
    "kill",
    "terminate",
    "reset",
    "pause",
    "suspend",
    "partition",
    "crash",
    "disk_full",
    "disk_error",
    "corrupt_file",
    "clock_step",
];

fn not_tried(Shown { tally, explanation, .. }: &Shown<'_>) -> String {
    let mut kinds: Vec<&str> = tally.never_injected().chain(tally.never_drawn()).collect();
    if explanation.has_processes {
        let others = kinds.iter().filter(|kind| !OF_PRODUCTION.contains(kind)).count();
        kinds = OF_PRODUCTION.into_iter().filter(|kind| !tally.has_injected(kind)).collect();
        return format!("{} and {others} rarer kinds", kinds.join(", ")).trim_start_matches(" and ").into();
    }
    kinds.join(", ")
}

pub(super) fn text(shown: &Shown<'_>) -> String {
    let tally = shown.tally;
    let mut out = head(shown, "") + "\n";
    broken(&mut out, shown);
    if let Some(text) = shown.unpromised() {
        let _ = writeln!(out, "{} {}", styled(DOUBTFUL, "!"), wrapped(&text, "  "));
    }
    unknown(&mut out, shown);
    if let Some(text) = never_tested_in_words(shown.cx, tally, &shown.subject.pattern) {
        let _ = writeln!(out, "- {}", wrapped(&text, "  "));
    }
    recovery(&mut out, shown);
    out.push('\n');
    let indented = |text: &str| wrapped(text, FACT);
    out.push_str(&fact("Seeds", &indented(&classes(tally))));
    out.push_str(&fact("Varied", &indented(&shown.explanation.varied_in_words(tally.verdicts().seeds))));
    out.push_str(&fact("Median run", &indented(&median(tally))));
    out.push_str(&fact("Not tried", &indented(&not_tried(shown))));
    out.push_str(&fact("Profile", &indented(&shown.explanation.profile)));
    out.extend(shown.notes().iter().map(|note| fact("Note", &indented(note))));
    if shown.complete {
        let details =
            if shown.explanation.cards.is_empty() { shown.folder.to_path_buf() } else { shown.folder.join(CARDS) };
        out.push_str(&fact("Details", &details.display().to_string()));
    }
    if let Some((_, Property { fewest_events: Some(example), is_bound, .. })) = by_weight(tally).first() {
        let plan = plan_options(example, &shown.subject.order);
        out.push_str(&fact("Replay", &command(shown.cx, "run", shown.file, &plan)));
        if !is_bound {
            out.push_str(&fact("Shrink", &command(shown.cx, "shrink", shown.file, &plan)));
        }
    }
    let _ = writeln!(out, "\n{}{}", verdict(shown.verdict()), reason(shown));
    out
}

/// Properties that broke, those first that most often broke first.
fn by_weight(tally: &Tally) -> Vec<(&str, &Property)> {
    let broken = tally.properties().iter().filter(|(_, property)| property.broken > 0);
    let mut broken: Vec<_> = broken.map(|(name, property)| (name.as_str(), property)).collect();
    broken.order_by_key(|(_, property)| Reverse(property.broken_first));
    broken
}

fn broken(out: &mut String, shown: &Shown<'_>) {
    let seeds = shown.tally.verdicts().seeds;
    let broken = by_weight(shown.tally);
    let shows = broken.iter().take(EXAMPLES).filter(|(_, property)| property.fewest_events.is_some()).count();
    let mut named = Vec::new();
    for (name, property) in &broken[..shows] {
        let text = match property.is_bound {
            true => format!(
                "{name}: {} of {} with the file as written",
                property.broken,
                count(written(shown.tally), "seed")
            ),
            false => format!("{name}: {}, {}", count(property.broken, "seed"), share(property.broken, seeds)),
        };
        let _ = writeln!(out, "{} {}", styled(BAD, "✗"), wrapped(&text, "  "));
        if let Some(example) = &property.fewest_events {
            let options = plan_options(example, &shown.subject.order);
            let text = format!("{} ({})", example.seen, options.trim_start());
            let _ = writeln!(out, "    {}", styled(DIM, &wrapped(&text, "    ")));
        }
        let Some(card) = shown.explanation.card(name) else { continue };
        if let Some(disk) = &card.disk {
            let _ = writeln!(out, "    {}", wrapped(disk, "    "));
        }
        // One setting often gives up several properties.
        let mut tell = |weak: &WeakSetting| {
            let text = match named.contains(&weak.reason) {
                true => format!("{} gives up this property too.", weak.setting),
                false => weak.sentences("this property"),
            };
            named.push(weak.reason);
            text
        };
        for weak in &card.weak {
            let _ = writeln!(out, "    {}", wrapped(&tell(weak), "    "));
        }
        for OtherCause { weak, seeds, tried } in &card.others {
            let text = format!("In {seeds} of the first {tried} failing seeds: {}", tell(weak));
            let _ = writeln!(out, "    {}", wrapped(&text, "    "));
        }
    }
    let others = broken[shows..].iter().map(|(name, property)| format!("{name} {}", thousands(property.broken)));
    let others: Vec<String> = others.collect();
    if !others.is_empty() {
        let also = if shows > 0 { "also violated, by seeds: " } else { "" };
        let _ = writeln!(out, "{} {}", styled(BAD, "✗"), wrapped(&format!("{also}{}", others.join(", ")), "  "));
    }
    if broken.is_empty() && seeds > 0 {
        let _ = writeln!(out, "{} no property was violated", styled(GOOD, "✓"));
    }
}

/// What the sweep could not find out.
fn unknown(out: &mut String, shown: &Shown<'_>) {
    for text in shown.doubts().into_iter().chain(shown.our_faults()) {
        let _ = writeln!(out, "{} {}", styled(DOUBTFUL, "?"), wrapped(&text, "  "));
    }
}

/// How many seeds ran the file as written.
fn written(tally: &Tally) -> u64 {
    tally.classes().get(&Class::Written).map_or(0, |verdicts| verdicts.seeds)
}

/// Drawn plans are not held to recovery in time, so the other numbers say less about it than they seem to.
fn recovery(out: &mut String, Shown { cx, tally, subject, .. }: &Shown<'_>) {
    let seeds = tally.verdicts().seeds;
    let written = written(tally);
    let Some(pattern) = cx.pattern(&subject.pattern).filter(|_| written < seeds) else { return };
    for claim in pattern.claims().iter().filter(|claim| claim.kind == Kind::Settles) {
        let text = format!(
            "{} is judged only on the file as written, which {} of {} ran; --mix written judges it on all",
            claim.name,
            thousands(written),
            count(seeds, "seed")
        );
        let _ = writeln!(out, "- {}", wrapped(&text, "  "));
    }
}

/// How the seeds of each class of plans fared.
fn classes(tally: &Tally) -> String {
    let failed = tally.verdicts().failed > 0;
    let class = |(class, verdicts): (_, &Verdicts)| match failed {
        true => format!("{class} {} of {}", thousands(verdicts.failed), thousands(verdicts.seeds)),
        false => format!("{class} {}", thousands(verdicts.seeds)),
    };
    let classes: Vec<String> = tally.classes().iter().map(class).collect();
    if failed { format!("failed: {}", classes.join(", ")) } else { classes.join(", ") }
}

/// What the run in the middle was like.
fn median(tally: &Tally) -> String {
    let measures = [
        ("events", "", " events"),
        ("operations_ok", "", " operations ok"),
        ("latency_p50_ns", "latency p50 ", ""),
        ("latency_p99_ns", "p99 ", ""),
        ("availability_ppm", "uptime ", ""),
    ];
    let median = |(name, before, after): (&str, &str, &str)| {
        // The test of an application makes requests of its own, and no operations.
        let all = Some(&tally.distribution(name)?.all).filter(|all| all.max().is_some_and(|max| !max.is_zero()))?;
        let value = all.quantile(500)?.as_nanos();
        Some(format!("{before}{}{after}", measure(name).1(value)))
    };
    measures.into_iter().filter_map(median).collect::<Vec<_>>().join(", ")
}

/// Why the verdict is what it is.
fn reason(shown: &Shown<'_>) -> String {
    let Verdicts { seeds, failed, unknown, .. } = shown.tally.verdicts();
    let wanted = shown.subject.seeds;
    let next = if shown.can_continue { "the same command continues" } else { STARTS_AGAIN };
    let stopped = if shown.complete { String::new() } else { format!("; interrupted: {next}") };
    match shown.verdict() {
        Verdict::Pass => format!(": {}", count(seeds, "seed")),
        Verdict::Fail => {
            let has_missed = shown.tally.properties().values().any(|property| property.is_bound);
            let what = if has_missed { "a property or a bound" } else { "a property" };
            format!(": {} of {} violated {what}{stopped}", thousands(failed), count(seeds, "seed"))
        }
        Verdict::Unknown if unknown > 0 => {
            format!(": {} of {} could not be judged{stopped}", thousands(unknown), count(seeds, "seed"))
        }
        Verdict::Unknown if !shown.complete => {
            format!(": interrupted after {} of {}; {next}", thousands(seeds), count(wanted, "seed"))
        }
        Verdict::Unknown if shown.gap().is_some() => ": these runs prove too little".into(),
        Verdict::Unknown => ": what must happen never happened".into(),
    }
}
