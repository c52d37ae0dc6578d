//! A sweep with all its numbers: every class, property, example and distribution.

use super::{MEASURES, Shown, head, is_nothing, measure, measures, share};
use crate::layout::{Table, wrapped};
use crate::numbers::{count, moment, thousands};
use crate::output::{BAD, BOLD, DIM, DOUBTFUL, styled};
use crate::run::CARDS;
use crate::text::{command, never_happened, never_tested_in_words, plan_options, verdict};
use faultlab_core::engine::Time;
use faultlab_core::engine::ordered::Sorting;
use faultlab_search::explore::tally::{Example, Measured, Property, Tally, Verdicts};
use std::fmt::Write as _;

/// The whole report.
pub(super) fn text(shown: &Shown<'_>) -> String {
    let tally = shown.tally;
    let mut out = head(shown, &format!(" · {}", shown.subject.mix)) + "\n";
    let _ = writeln!(out, "{}\n", verdict(shown.verdict()));
    classes(&mut out, tally);
    properties(&mut out, tally);
    let doubts = shown.explanation.doubts.iter().map(|(name, why)| format!("{name} is unknown: {why}"));
    let doubts = doubts.chain(shown.gap());
    let doubts = doubts.chain(shown.unpromised()).chain(never_tested_in_words(shown.cx, tally, &shown.subject.pattern));
    let profile = Some(&shown.explanation.profile).filter(|text| !text.is_empty());
    let doubts = doubts.chain(profile.map(|text| format!("Profile: {text}")));
    for text in doubts.chain(shown.notes().iter().map(|note| format!("Note {note}"))) {
        let _ = writeln!(out, "{}\n", crate::layout::wrapped(&text, "  "));
    }
    if let Some(text) = shown.our_faults() {
        let _ = writeln!(out, "{} {}\n", styled(BAD, "Errors in faultlab"), wrapped(&text, "  "));
    }
    plans(&mut out, shown);
    never(&mut out, shown);
    distributions(&mut out, tally);
    card(&mut out, shown);
    go_on(&mut out, shown);
    out
}

fn classes(out: &mut String, tally: &Tally) {
    let all = (tally.classes().len() > 1).then(|| ("all", tally.verdicts()));
    let classes = tally.classes().iter().map(|(class, verdicts)| (class.word(), *verdicts)).chain(all);
    let rows = classes.map(|(name, Verdicts { seeds, failed, unknown, .. })| {
        [format!("  {name}"), thousands(seeds), thousands(failed), thousands(unknown), share(failed, seeds)]
    });
    let table = Table::new(["Class", "seeds", "failed", "unknown", "failure rate"]).left(&[0, 4]);
    let _ = writeln!(out, "{}", table.widths(&[10, 7, 7, 7]).rows(rows));
}

fn properties(out: &mut String, tally: &Tally) {
    if tally.properties().is_empty() {
        return;
    }
    let _ = writeln!(out, "{}", styled(BOLD, "Properties"));
    let mut properties: Vec<_> = tally.properties().iter().collect();
    properties.order_by_key(|(_, property)| std::cmp::Reverse(property.broken_first));
    for (name, property) in properties {
        if property.broken > 0 {
            failure(out, name, property, tally.verdicts().seeds);
        }
        if property.unknown > 0 {
            let _ =
                writeln!(out, "  {} {name}: unknown for {}", styled(DOUBTFUL, "?"), count(property.unknown, "seed"));
        }
    }
    let _ = writeln!(out);
}

fn failure(out: &mut String, name: &str, property: &Property, seeds: u64) {
    let classes: Vec<_> =
        property.by_class.iter().map(|(class, seeds)| format!("{class} {}", thousands(*seeds))).collect();
    let first = match property.broken_first {
        all if all == property.broken => String::new(),
        0 => ", after something else".into(),
        some => format!(", the first to be violated under {}", thousands(some)),
    };
    let _ = writeln!(
        out,
        "  {} {name}: {}, {} ({}){first}",
        styled(BAD, "✗"),
        count(property.broken, "seed"),
        share(property.broken, seeds),
        classes.join(", "),
    );
    let show = |out: &mut String, what: &str, example: &Example| {
        let Example { seed, class, events, at_ns, seen } = example;
        let at = moment(Time::from_nanos(*at_ns));
        let line = format!("{what} seed {seed} of class {class}, {} events, at {at}: {seen}", thousands(*events));
        let _ = writeln!(out, "      {}", styled(DIM, &wrapped(&line, "      ")));
    };
    if let Some(fewest) = &property.fewest_events {
        show(out, "fewest events:", fewest);
    }
    if let Some(first) = property.first.as_ref().filter(|first| Some(*first) != property.fewest_events.as_ref()) {
        show(out, "first:", first);
    }
}

/// How the property broke that most often broke first; how the others did stands in a file.
fn card(out: &mut String, shown: &Shown<'_>) {
    let Some((first, rest)) = shown.explanation.cards.split_first() else { return };
    let (head, body) = first.text.split_once('\n').unwrap_or((&first.text, ""));
    let _ = write!(out, "\n{}\n{body}", styled(BOLD, head));
    if !rest.is_empty() {
        let names: Vec<&str> = rest.iter().map(|card| card.property.as_str()).collect();
        let text = format!("{CARDS} also explains {}.", names.join(", "));
        let _ = writeln!(out, "  {}", wrapped(&text, "  "));
    }
}

/// What the plans changed, and whether their runs got anything done.
fn plans(out: &mut String, shown: &Shown<'_>) {
    let varied = shown.explanation.varied_in_words(shown.tally.verdicts().seeds);
    if !varied.is_empty() {
        let _ = writeln!(out, "{} {}", styled(BOLD, "Varied"), wrapped(&varied, "  "));
    }
}

fn never(out: &mut String, shown: &Shown<'_>) {
    let tally = shown.tally;
    let happened = never_happened(tally, shown.subject.seeds);
    if !happened.is_empty() {
        let text = format!("{}; these runs prove less than they seem to", happened.join(", "));
        let _ = writeln!(out, "{} {}", styled(DOUBTFUL, "Never happened"), wrapped(&text, "  "));
    }
    let idle: Vec<&str> = tally.never_injected().collect();
    if !idle.is_empty() {
        let _ = writeln!(out, "{} {}", styled(BOLD, "Never injected"), wrapped(&idle.join(", "), "  "));
    }
    let drawn: Vec<&str> = tally.never_drawn().collect();
    if !drawn.is_empty() {
        let text = format!("{}; a sweep uses these only if the scenario does", drawn.join(", "));
        let _ = writeln!(out, "{} {}", styled(BOLD, "Not tried"), wrapped(&text, "  "));
    }
    let _ = writeln!(out);
}

fn distributions(out: &mut String, tally: &Tally) {
    let measures = measures(tally);
    let width = measures.iter().map(|(name, _)| measure(name).0.len()).max().unwrap_or(0);
    let rows = measures.into_iter().map(|(name, Measured { all, .. })| {
        let (name, write) = measure(name);
        let number = |per_mille| all.quantile(per_mille).map_or("none".into(), |value| write(value.as_nanos()));
        [format!("  {name}")].into_iter().chain([10, 500, 900, 990, 1000].map(number))
    });
    let table = Table::new(["Over seeds", "p1", "p50", "p90", "p99", "max"]);
    *out += &table.widths(&[width + 2, 12, 12, 12, 12, 12]).gap(0).rows(rows).to_string();
    let nothing = tally.distributions().filter(|(name, measured)| !MEASURES.contains(name) && is_nothing(measured));
    let nothing: Vec<&str> = nothing.map(|(name, _)| name).collect();
    if !nothing.is_empty() {
        let _ = writeln!(out, "  {}", wrapped(&format!("always 0: {}", nothing.join(", ")), "  "));
    }
}

/// The commands with which to go on from here.
fn go_on(out: &mut String, shown: &Shown<'_>) {
    let examples = shown.tally.properties().values().filter_map(|it| Some((it.fewest_events.as_ref()?, it.is_bound)));
    for (place, (example, is_bound)) in examples.enumerate() {
        let plan = plan_options(example, &shown.subject.order);
        let _ = writeln!(
            out,
            "{}",
            if place == 0 { format!("\n{}", styled(BOLD, "Next commands")) } else { String::new() }
        );
        let _ = writeln!(out, "  {}", command(shown.cx, "run", shown.file, &plan));
        if !is_bound {
            let _ = writeln!(out, "  {}", command(shown.cx, "shrink", shown.file, &plan));
        }
    }
}
