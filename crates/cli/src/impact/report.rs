//! The ranking as text.

use super::PAGE;
use crate::layout::{Columns, FACT, fact, one_line, wrapped};
use crate::numbers::{count, short, thousands};
use crate::output::{BAD, BOLD, DIM, GOOD, styled};
use crate::text;
use faultlab_check::Verdict;
use faultlab_core::engine::{Share, Span};
use faultlab_ops::impact::{Fault, Loss, Ranking, Row};
use std::fmt::Write as _;
use std::path::Path;

/// How many rows fit on a screen with the cures.
const SHOWN: usize = 10;

/// The worst rows or all of them, and their cures. `folder` has the files that were written.
pub(crate) fn text(ranking: &Ranking, folder: Option<&Path>, is_verbose: bool) -> String {
    let rows = &ranking.rows;
    let mut out = format!("{}\n", styled(BOLD, &one_line(&ranking.title)));
    let _ = writeln!(out, "{}\n", styled(DIM, &wrapped(&method(ranking), "")));
    let shown = if is_verbose { rows } else { &rows[..rows.len().min(SHOWN)] };
    let head = ["Requests lost if"].into_iter().chain(Fault::ALL.iter().map(|fault| fault.name())).chain(["recovery"]);
    let mut table = vec![head.map(str::to_owned).collect::<Vec<_>>()];
    for row in shown {
        let cells = row.losses().iter().map(share).chain([recovery(row)]);
        table.push([row.target.label()].into_iter().chain(cells).collect());
    }
    out += &Columns::fit(&table, 3, &[0]).with_head(&table);
    if rows.len() > shown.len() {
        let more = format!("and {} more; --verbose shows all", rows.len() - shown.len());
        let _ = writeln!(out, "{}", styled(DIM, &more));
    }
    let _ = writeln!(out, "\n{}", wrapped(&format!("Single points of failure: {}", single_points(ranking)), "  "));
    rows.iter().filter(|row| !row.cures.is_empty()).for_each(|row| cures(&mut out, row));
    out.push('\n');
    if !ranking.is_complete() {
        let stopped = "runs with a ? reached their limit of events; raise it with --set limits.events=100000000";
        out.push_str(&fact("Unknown", &wrapped(stopped, FACT)));
    }
    out.push_str(&fact("Caution", &wrapped(caution(ranking), FACT)));
    if let (Some(folder), Some(worst)) = (folder, rows.first()) {
        out.push_str(&fact("Details", &folder.join(PAGE).display().to_string()));
        out.push_str(&fact("Run a row", &text::replay(&folder.join(&worst.target.file), "")));
    }
    out.trim_end().to_owned() + "\n"
}

/// What was tried, and what the shares refer to.
pub(super) fn method(ranking: &Ranking) -> String {
    let Ranking { lasts, slow, peak, rows, .. } = ranking;
    let failures = count((rows.len() * Fault::ALL.len()) as u64, "failure");
    let peak = peak.map(|peak| format!(" at the peak of {peak}")).unwrap_or_default();
    let requests = thousands(ranking.requests);
    format!(
        "{failures} of {lasts} each; slow is {slow} times slower. 100% is the {requests} requests of that time{peak}."
    )
}

/// Where the model may be too kind to this file; empty if it is not.
pub(super) fn caution(ranking: &Ranking) -> &'static str {
    match ranking.may_hide_failures() {
        true => {
            "a call with a `share` is drawn anew for each retry, so retries hide its failure. If a request always needs the call, \
             give that request an endpoint of its own"
        }
        false => "",
    }
}

/// The lost requests as a share: `0`, `0.4%`, `37%`.
pub(super) fn share(loss: &Loss) -> String {
    match loss.per_mille() {
        _ if !loss.is_complete => "?".to_owned(),
        0 => "0".to_owned(),
        small @ 1..100 => format!("{}.{}%", small / 10, small % 10),
        large => format!("{}%", (large + 5) / 10),
    }
}

/// The slowest recovery of a row.
pub(super) fn recovery(row: &Row) -> String {
    let lasting: Vec<&str> =
        row.faults().filter(|(_, loss)| loss.is_lasting()).map(|(fault, _)| fault.name()).collect();
    match row.losses().iter().filter_map(|loss| loss.recovery).max() {
        _ if lasting.len() == Fault::ALL.len() => "none".to_owned(),
        _ if !lasting.is_empty() => format!("none after {}", lasting.join(", ")),
        _ if row.losses().iter().any(|loss| !loss.is_complete) => "?".to_owned(),
        Some(Span::ZERO) => "at once".to_owned(),
        Some(slowest) => short(slowest),
        None => "?".to_owned(),
    }
}

pub(super) fn single_points(ranking: &Ranking) -> String {
    let points = ranking.single_points();
    if points.is_empty() { "none".to_owned() } else { points.join(", ") }
}

/// A loss in words: `37% lost, no recovery`.
pub(super) fn outcome(loss: &Loss) -> String {
    let lost = if loss.lost == 0 { "nothing".to_owned() } else { share(loss) };
    format!("{lost} lost{}", if loss.is_lasting() { ", no recovery" } else { "" })
}

/// The worst failure of a row, as a sentence without its end.
pub(crate) fn failure(row: &Row) -> String {
    let (fault, loss) = row.worst();
    let whole = if row.target.is_service() { "all of " } else { "" };
    format!("If {whole}{} {}: {}", row.target.name, fault.verb(), outcome(loss))
}

/// The cures that did not help, by name.
pub(super) fn useless(row: &Row) -> String {
    let useless = row.cures.iter().filter(|(_, loss)| !loss.is_better_than(row.worst().1));
    useless.map(|(cure, _)| cure.name).collect::<Vec<_>>().join("; ")
}

/// The best cure with its lines, and the names of the others that help.
fn cures(out: &mut String, row: &Row) {
    let _ = writeln!(out, "\n{}", styled(BOLD, &failure(row)));
    for (number, (cure, loss)) in row.helpful().enumerate() {
        let _ = writeln!(out, "  {} {}: {}", styled(GOOD, "✓"), cure.name, outcome(loss));
        for change in cure.changes.iter().filter(|_| number == 0) {
            let _ = writeln!(out, "      {change}");
        }
    }
    if row.helpful().next().is_none() {
        let _ = writeln!(out, "  {} {}", styled(BAD, "✗"), wrapped(&format!("no help: {}", useless(row)), "    "));
    }
}

/// The last line if the user has said what loss to tolerate.
pub(super) fn verdict(ranking: &Ranking, tolerated: Share) -> String {
    let worse: Vec<&str> =
        ranking.rows.iter().filter(|row| row.exceeds(tolerated)).map(|row| &*row.target.name).collect();
    let verdict = ranking.verdict(tolerated);
    let reason = match verdict {
        Verdict::Pass => format!("no instance or zone loses more than {tolerated}"),
        Verdict::Unknown => "some runs were stopped".to_owned(),
        Verdict::Fail => format!("more than {tolerated} lost, or no recovery: {}", worse.join(", ")),
    };
    format!("\n{} {}\n", text::verdict(verdict), wrapped(&reason, "     "))
}
