//! What the user is told about an import: what was left out, what was guessed, and how well the scenario fits.

use crate::layout::{FACT, Table, fact, wrapped};
use crate::numbers::{count, short};
use crate::output::{DOUBTFUL, styled};
use faultlab_core::engine::Span;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_import::{Ignored, Imported, Refusal};
use faultlab_ops::import::{Comparison, Effect, Import, Measure, Trials, Verification};
use std::fmt::Write as _;

/// With fewer recorded requests, the p99 is that of a single one.
const FEW: u64 = 100;

/// How many notes, and how many ignored fields with their reasons, are shown. The scenario has them all.
const NOTES: usize = 12;
const EXPLAINED: usize = 3;

/// How many fields or files a line names.
const NAMED: usize = 4;

/// What was read, guessed and ignored, in at most ten lines of a wide terminal.
pub(crate) fn summary(imported: &Imported) -> String {
    let read = format!("{} from {}.", count(imported.services() as u64, "service"), imported.sources());
    // The first note says where the calls and the times are from.
    let basis = imported.notes().into_iter().next();
    let assumed = imported.assumed();
    let guessed = (!assumed.is_empty()).then(|| format!("{}.", assumed.join("; ")));
    let names = few(imported.ignored().iter().map(Ignored::name).collect());
    let ignored = (!names.is_empty()).then(|| format!("{names}. The end of the scenario has their files and lines."));
    [
        fact("Imported", &lines([read].into_iter().chain(basis))),
        fact("Guessed", &lines(guessed)),
        fact("Ignored", &lines(ignored)),
    ]
    .concat()
}

/// What the reader should check, and which files were skipped.
pub(crate) fn notes(Import { imported, skipped, .. }: &Import) -> String {
    let mut notes: Vec<String> = imported.notes().into_iter().skip(1).collect();
    if notes.len() > NOTES {
        let more = notes.split_off(NOTES).len();
        notes.push(format!("The scenario has {more} more as comments."));
    }
    let explained = imported.ignored().iter().take(EXPLAINED).map_while(|field| {
        let (file, line) = field.places.first()?;
        let more = if field.places.len() > 1 { format!(" and {} more", field.places.len() - 1) } else { String::new() };
        Some(format!("{} at {file}:{line}{more}: {}.", field.name(), field.reason?))
    });
    let mut files: OrderedMap<&str, Vec<String>> = OrderedMap::new();
    for Refusal { file, line, message, .. } in skipped {
        let place = if *line > 0 { format!("{file}:{line}") } else { file.clone() };
        files.entry(message).or_default().push(place);
    }
    let refused = files.into_iter().map(|(message, files)| format!("{}: {message}", few(files)));
    fact("Notes", &lines(notes.into_iter().chain(explained))) + &fact("Skipped", &lines(refused))
}

/// Each sentence begins a line.
fn lines(sentences: impl IntoIterator<Item = String>) -> String {
    sentences.into_iter().map(|sentence| wrapped(&sentence, FACT)).collect::<Vec<_>>().join(&format!("\n{FACT}"))
}

fn few(mut names: Vec<String>) -> String {
    let mut seen = OrderedSet::new();
    names.retain(|name| seen.insert(name.clone()));
    let more = names.split_off(names.len().min(NAMED)).len();
    names.join(", ") + &if more > 0 { format!(" and {more} more") } else { String::new() }
}

/// How much the guesses matter, and how well the scenario fits.
pub(crate) fn checks(imported: &Imported, Verification { trials, comparison, .. }: &Verification) -> String {
    let tried = match trials {
        Some(trials) => tried(imported, trials),
        None => fact("Not tried", "At this load it takes too long to try which of the guesses matters."),
    };
    let checked = match comparison {
        Some(comparison) => compared(comparison),
        None if imported.recorded().is_none() => String::new(),
        None => fact("Not checked", "At this load it takes too long to compare the scenario with the recording."),
    };
    tried + &checked
}

/// How much each guess changes what happens when a service is slow.
fn tried(imported: &Imported, trials: &Trials) -> String {
    let guesses = trials.guesses.iter().map(|(guess, seen)| (&*guess.assumed, guess.otherwise, seen));
    let rows = [("all as imported", "", &trials.usual)].into_iter().chain(guesses);
    let rows =
        rows.map(|(assumed, otherwise, seen)| [assumed.into(), otherwise.into(), percent(seen.errors), time(seen.p99)]);
    let table =
        Table::new(["guess", "tried instead", "failed", "p99"]).left(&[0, 1]).widths(&[35, 21, 7, 9]).gap(0).rows(rows);
    let mut lines = vec![format!("if {} is 20 times slower for 10 of 15 seconds:", imported.slowed())];
    lines.extend(table.lines());
    let sentence = match trials.most_important() {
        Some((guess, effect)) => {
            let what = if effect == Effect::Errors { "how many requests fail" } else { "the p99" };
            format!("Check this guess first, because it changes {what} most: {}.", guess.assumed)
        }
        None => "None of these changes the answer by itself.".to_owned(),
    };
    lines.push(wrapped(&sentence, FACT));
    fact("Tried", &lines.join(&format!("\n{FACT}")))
}

/// What was recorded beside what the scenario does.
fn compared(comparison: &Comparison) -> String {
    let Comparison { recorded, simulated, .. } = comparison;
    let rate = |rate: f64| if rate < 100.0 { format!("{rate:.1}/s") } else { format!("{rate:.0}/s") };
    let rows = [
        (Measure::Rate, "rate", recorded.rate.map_or("-".to_owned(), rate), rate(simulated.rate)),
        (Measure::Errors, "errors", percent(recorded.errors), percent(simulated.errors)),
        (Measure::P50, "p50", time(recorded.p50), time(simulated.p50)),
        (Measure::P99, "p99", time(recorded.p99), time(simulated.p99)),
    ];
    let mut table = Table::new(["", "recorded", "simulated"]).widths(&[8, 10, 11]).gap(0);
    let mut differing = Vec::new();
    for (measure, name, recorded, simulated) in rows {
        let differs = comparison.differs(measure);
        let mark = if differs { format!("  {}", styled(DOUBTFUL, "differs")) } else { String::new() };
        table = table.rows([[name.into(), recorded, simulated, mark]]);
        differing.extend(differs.then_some(name));
    }
    let mut text = fact("Checked", &table.lines().join(&format!("\n{FACT}")));
    if !differing.is_empty() {
        let cure = match recorded.requests {
            Some(requests) if requests < FEW => {
                format!("It rests on only {}: import some hundred.", count(requests, "request"))
            }
            _ => "Correct the scenario before you trust its answers.".to_owned(),
        };
        let note = format!("the scenario differs from the recording in {}. {cure}", differing.join(", "));
        let _ = writeln!(text, "{}: {}", styled(DOUBTFUL, "note"), wrapped(&note, "      "));
    }
    text
}

fn time(span: Option<Span>) -> String {
    span.map_or("-".to_owned(), short)
}

fn percent(share: f64) -> String {
    format!("{:.1}%", share * 100.0)
}

/// What the corrections have done.
pub(super) fn corrections(corrected: &faultlab_ops::import::Corrected) -> String {
    let mut text = "The corrections stand at the end of the scenario. Its guesses were not tried.".to_owned();
    if !corrected.added.is_empty() {
        text += &format!(" They add services that no imported file has: {}.", corrected.added.join(", "));
    }
    if !corrected.dropped.is_empty() {
        text += &format!(" They leave out calls that the files state: {}.", corrected.dropped.join(", "));
    }
    fact("Corrected", &wrapped(&text, FACT))
}
