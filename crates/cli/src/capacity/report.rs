//! The answers as text.

use crate::layout::{FACT, fact, one_line, wrapped};
use crate::numbers::{count, short};
use crate::output::{BOLD, DIM, styled};
use crate::{Context, text};
use faultlab_core::engine::Span;
use faultlab_ops::api::results::limit;
use faultlab_ops::capacity::{Answer, Capacity, Edge, GIVES_UP, JOBS_FAIL, Overload, PILES_UP, Side, Trial, Unit};
use std::fmt::Write as _;
use std::path::Path;

pub(crate) fn text(cx: &Context, findings: &Capacity, file: Option<&Path>, chart: Option<&Path>) -> String {
    let Capacity { setting, written, .. } = findings;
    let mut out = format!("{}\n", styled(BOLD, &one_line(&written.title)));
    let bounds = written.expectations.iter().map(|bound| format!("{} {}", bound.name, bound.bound));
    let settles = findings.expected_properties().map(str::to_owned);
    let objective = bounds.chain(settles).collect::<Vec<_>>().join(", ");
    let name = setting.key.as_deref().unwrap_or("the rate");
    let about = if setting.is_measured { "about " } else { "" };
    let start = format!("In the file, {name} is {about}{}.", setting.unit.show(setting.start));
    let head = match findings.rate {
        Some(rate) if setting.key.is_some() => format!("Objective: {objective} at {rate}. {start}"),
        Some(rate) => format!("Objective: {objective}. The search begins at {rate}."),
        None => format!("Objective: {objective}. {start}"),
    };
    let _ = writeln!(out, "{}", styled(DIM, &wrapped(&head, "")));
    let mut paragraph = |title: String, lines: Vec<String>| {
        let _ = writeln!(out, "\n{}", styled(BOLD, &title));
        for line in lines {
            // An indented line is for pasting, and stays whole.
            let _ = writeln!(out, "  {}", if line.starts_with(' ') { line } else { wrapped(&line, "  ") });
        }
    };
    for (name, answer) in answers(findings) {
        paragraph(format!("{name}: {}", limit(answer, setting.unit)), details(findings, answer));
    }
    if findings.has_conflict() {
        let reason = "What the second answer needs misses the objective when nothing fails.".to_owned();
        paragraph("No value suits both".to_owned(), vec![reason]);
    }
    if let Some((overload, answer)) = &findings.recovery {
        let Overload { peak, lasts, watched, .. } = overload;
        let method =
            format!("Without faults, the load was {peak} for {lasts}, and the system had {watched} to recover.");
        let lines = [
            spread(answer, Unit::Millihertz),
            cut_short(answer, Unit::Millihertz),
            Some(method),
            lost_messages(answer),
        ];
        let lines = lines.into_iter().flatten().collect();
        paragraph(format!("After an overload: {}", recovery(answer)), lines);
    }
    out.push('\n');
    out.extend(findings.notes.iter().map(|note| fact("Assumed", &wrapped(note, FACT))));
    out.push_str(&fact("Chart", &chart.map(|chart| chart.display().to_string()).unwrap_or_default()));
    out.push_str(&fact("Replay", &file.and_then(|file| replay(cx, findings, file)).unwrap_or_default()));
    out.trim_end().to_owned() + "\n"
}

/// The answer in a few words.
pub(super) fn limit(answer: &Answer, unit: Unit) -> String {
    match (answer.median(), answer.edge()) {
        (Some((limit, search)), _) if search.edge.and_then(Edge::side) == Some(Side::Above) => {
            format!("at least {}", unit.show(limit))
        }
        (Some((limit, _)), _) => format!("up to {}", unit.show(limit)),
        (None, Some(Edge::Always(_))) => format!("the objective holds {}", tried(answer, unit)),
        (None, Some(_)) if answer.is_unknown() => format!("unknown; the objective fails {}", tried(answer, unit)),
        (None, Some(_)) => format!("the objective fails {}", tried(answer, unit)),
        (None, None) => "unknown, because the first run was stopped before its end".to_owned(),
    }
}

fn tried(answer: &Answer, unit: Unit) -> String {
    let values = || answer.searches()[0].trials.iter().map(|trial| trial.value);
    let [least, most] = [values().min(), values().max()].map(|value| unit.show(value.unwrap_or(0)));
    format!("at all values that were tried, from {least} to {most}")
}

fn recovery(answer: &Answer) -> String {
    match (answer.median(), answer.edge()) {
        (Some((limit, _)), _) => format!("the load must fall to {}", Unit::Millihertz.show(limit)),
        (None, Some(Edge::Always(rate))) => {
            format!("it recovers as soon as the load is back at {}", Unit::Millihertz.show(rate))
        }
        (None, Some(Edge::Never(rate))) if !answer.is_unknown() => {
            format!("it does not recover in time, not even at {}", Unit::Millihertz.show(rate))
        }
        _ => "unknown, because the run was stopped before its end".to_owned(),
    }
}

/// A queue that runs out of memory is rid of its backlog, which looks like a quick recovery.
fn lost_messages(answer: &Answer) -> Option<String> {
    let remarks = answer.searches()[0].trials.first()?.report.stats.remarks();
    let lost = remarks.iter().find_map(|remark| remark.counts.get("lost")).filter(|lost| **lost > 0)?;
    Some(format!("The overload made queues lose {}.", count(*lost, "message")))
}

/// How far the seeds agree.
fn spread(answer: &Answer, unit: Unit) -> Option<String> {
    let (least, most) = answer.interval().filter(|_| answer.searches().len() > 1)?;
    let found = answer.limits().len();
    let seeds = if found == answer.searches().len() {
        count(found as u64, "seed")
    } else {
        format!("{found} of {} seeds", answer.searches().len())
    };
    Some(match least == most {
        true => format!("{seeds} agree on it."),
        false => format!("That is the median of {seeds}, which found {} to {}.", unit.show(least), unit.show(most)),
    })
}

fn cut_short(answer: &Answer, unit: Unit) -> Option<String> {
    let value = unit.show(answer.cut_short_at()?);
    Some(format!(
        "The search is incomplete: at {value} a run was stopped before its end. Shorten the duration, or raise limits.events."
    ))
}

/// Each answer about the objective, with its name.
pub(super) fn answers(findings: &Capacity) -> impl Iterator<Item = (String, &Answer)> {
    let name = match findings.lost.as_deref() {
        Some(kind @ ("zone" | "machine")) => format!("With a {kind} lost"),
        Some(name) => format!("With {name} lost"),
        None => "With the faults".to_owned(),
    };
    [("Without faults".to_owned(), &findings.healthy)]
        .into_iter()
        .chain(findings.faulty.iter().map(move |answer| (name.clone(), answer)))
}

fn details(findings: &Capacity, answer: &Answer) -> Vec<String> {
    let unit = findings.setting.unit;
    let mut lines = Vec::from_iter(spread(answer, unit));
    if let Some(best) = answer.best_failure() {
        let value = unit.show(best.value);
        lines.push(match best.report.stats.ok {
            0 => format!("At {value}, no request succeeds."),
            _ => format!("It comes nearest at {value}, where {}.", missed(best)),
        });
        lines.extend(limit::causes(findings, answer));
        lines.extend(relief(best, unit));
    } else if let Some(trial) = answer.failing() {
        lines.push(format!("At {}, {}.", unit.show(trial.value), missed(trial)));
        lines.extend(limit::causes(findings, answer));
        if limit::other_cause(findings, trial).is_none() {
            lines.extend(relief(trial, unit));
        }
        lines.extend(limit::caveats(findings, answer));
        lines.extend(answer.unseen());
        lines.extend(answer.fails_again_at().map(|value| format!("The objective also fails at {}.", unit.show(value))));
    }
    lines.extend(
        answer.refused().map(|(value, reason)| format!("The search ends before {}: {reason}.", unit.show(*value))),
    );
    lines.extend(cut_short(answer, unit));
    lines
}

/// What further runs have shown about the bottleneck.
fn relief(trial: &Trial, unit: Unit) -> Vec<String> {
    let Some(relief) = &trial.relief else { return Vec::new() };
    let value = unit.show(relief.value);
    if relief.changes.is_empty() {
        return vec![format!(
            "That cause is not confirmed: no setting was found that meets the objective at {value} if it is doubled."
        )];
    }
    let options = relief.changes.iter().map(|change| format!("  --set {}", text::quoted(change)));
    [format!("Checked: a run at {value} meets the objective with")].into_iter().chain(options).collect()
}

/// What a run lacks of the objective.
fn missed(trial: &Trial) -> String {
    let missed = |name: &str| match trial.report.expectations.iter().find(|bound| bound.name == name) {
        Some(bound) => match bound.actual.parse::<Span>() {
            Ok(time) if time > Span::ZERO => format!("{name} is {}", short(time)),
            _ => format!("{name} is {}", bound.actual),
        },
        None if name == PILES_UP => trial.backlog().unwrap_or_default().to_owned(),
        None if name == GIVES_UP => {
            let (queue, share) = trial.given_up().unwrap_or_default();
            format!("{queue} gives up {share} of its messages as dead letters")
        }
        None if name == JOBS_FAIL => {
            let share = trial.failed_jobs().unwrap_or_default();
            format!("{share} of the requests of batch jobs fail (a bound on `own_failures` would allow that)")
        }
        None => format!("{name} is violated"),
    };
    let mut all: Vec<String> = trial.unmet().map(missed).collect();
    let last = all.pop().unwrap_or_default();
    if all.is_empty() { last } else { format!("{} and {last}", all.join(", ")) }
}

/// The command for the first run that fails.
fn replay(cx: &Context, findings: &Capacity, file: &Path) -> Option<String> {
    let (changes, seed) = findings.first_failure()?;
    let changes: String = changes.iter().map(|change| format!(" --set {}", text::quoted(change))).collect();
    Some(text::replay(cx, file, &format!("{changes} --seed {seed}")))
}
