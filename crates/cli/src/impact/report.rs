//! A ranking and a comparison as text.

use super::{PAGE, words};
use crate::Context;
use crate::layout::{Columns, FACT, fact, one_line, wrapped};
use crate::numbers::{count, thousands};
use crate::output::{BAD, BOLD, DIM, GOOD, styled};
use crate::text;
use faultlab_check::Verdict;
use faultlab_core::engine::Share;
use faultlab_ops::impact::{Comparison, Difference, Fault, Ranking, Row, Scope};
use std::fmt::Write as _;
use std::path::Path;

/// How many rows and events fit on a screen with the cures.
pub(super) const SHOWN: usize = 10;
const EVENTS_SHOWN: usize = 5;

/// The worst rows or all of them, and their cures. `folder` has the files that were written.
pub(crate) fn text(cx: &Context, ranking: &Ranking, folder: Option<&Path>, is_verbose: bool) -> String {
    let shown = |most| if is_verbose { usize::MAX } else { most };
    let mut out = format!("{}\n", styled(BOLD, &one_line(&ranking.title)));
    let _ = writeln!(out, "{}\n", styled(DIM, &wrapped(&words::method(ranking), "")));
    out += &aligned(&failures(ranking, shown(SHOWN)), ranking.rows.len().saturating_sub(shown(SHOWN)));
    let _ =
        writeln!(out, "\n{}\n", wrapped(&format!("Single points of failure: {}", words::single_points(ranking)), "  "));
    out += &aligned(&events(ranking, shown(EVENTS_SHOWN)), ranking.events.len().saturating_sub(shown(EVENTS_SHOWN)));
    ranking.rows.iter().chain(&ranking.events).filter(|row| !row.cures.is_empty()).for_each(|row| cures(&mut out, row));
    out.push('\n');
    out.extend(words::remarks(ranking).iter().map(|(about, remark)| fact(about, &wrapped(remark, FACT))));
    if let (Some(folder), Some(worst)) = (folder, ranking.rows.first()) {
        out.push_str(&fact("Details", &folder.join(PAGE).display().to_string()));
        out.push_str(&fact("Run a row", &text::replay_written(cx, &folder.join(&worst.target.file))));
    }
    out.trim_end().to_owned() + "\n"
}

/// The cells of a table. The first row is its head.
pub(super) type Table = Vec<Vec<String>>;

/// The first rows of the ranking.
pub(super) fn failures(ranking: &Ranking, most: usize) -> Table {
    let head = ["Requests lost if"].into_iter().chain(Fault::ALL.iter().map(|fault| fault.name())).chain(["recovery"]);
    let lines = ranking.rows.iter().take(most).flat_map(|row| lines(row, row.target.label(), &[words::recovery(row)]));
    [head.map(str::to_owned).collect()].into_iter().chain(lines).collect()
}

/// The first of its events.
pub(super) fn events(ranking: &Ranking, most: usize) -> Table {
    let head = ["In an ordinary week", "lost", "requests", "recovery"].map(str::to_owned).to_vec();
    let event =
        |row| lines(row, words::event(ranking, row), &[thousands(Row::worst(row).1.lost), words::recovery(row)]);
    [head].into_iter().chain(ranking.events.iter().take(most).flat_map(event)).collect()
}

fn lines(row: &Row, label: String, last: &[String]) -> Table {
    let line = |line: words::Line| {
        let cells = line.shares.iter().map(|(share, loss)| words::cell(*share, loss));
        match line.part {
            Some(part) => [format!("  {}", words::whose(part))].into_iter().chain(cells).collect(),
            None => [label.clone()].into_iter().chain(cells).chain(last.iter().cloned()).collect(),
        }
    };
    words::lines(row).into_iter().map(line).collect()
}

/// The first of some differences.
pub(super) fn differences(head: &str, differences: &[Difference], most: usize) -> Table {
    let rows = differences.iter().take(most).map(|difference| words::difference(difference).to_vec());
    [[head, "before", "now"].map(str::to_owned).to_vec()].into_iter().chain(rows).collect()
}

fn aligned(table: &Table, left_out: usize) -> String {
    let more = (left_out > 0).then(|| styled(DIM, &format!("and {left_out} more; --verbose shows all")) + "\n");
    Columns::fit(table, 3, &[0]).with_head(table) + &more.unwrap_or_default()
}

/// The best cure with its lines, and the names of the others that help.
fn cures(out: &mut String, row: &Row) {
    let _ = writeln!(out, "\n{}", styled(BOLD, &words::failure(row)));
    for (number, tried) in row.helpful().enumerate() {
        let cure = &tried.cure;
        let name = if number == 0 { cure.name.to_owned() } else { words::with_timeout(cure) };
        let _ = writeln!(
            out,
            "  {} {}",
            styled(GOOD, "✓"),
            wrapped(&format!("{name}: {}", words::effect(row, tried)), "    ")
        );
        if number > 0 {
            continue;
        }
        let mut indented = |text: &str| text.lines().for_each(|line| _ = writeln!(out, "      {line}"));
        indented(&cure.pasted());
        // As comments, these may be pasted with the rest.
        indented(
            &cure
                .caveat
                .iter()
                .map(|caveat| format!("# {}", wrapped(caveat, FACT).replace(FACT, "# ")))
                .collect::<String>(),
        );
        if !cure.manifests.is_empty() {
            let _ = writeln!(out, "   In your own files:");
            cure.manifests.iter().flat_map(|change| change.lines()).for_each(|line| _ = writeln!(out, "      {line}"));
        }
    }
    let useless = Some(words::useless(row)).filter(|names| !names.is_empty() && row.helpful().next().is_none());
    for line in words::harmful(row).chain(useless.map(|names| format!("no help: {names}"))) {
        let _ = writeln!(out, "  {} {}", styled(BAD, "✗"), wrapped(&line, "    "));
    }
}

/// What has become worse, and what better.
pub(super) fn comparison(comparison: &Comparison, is_verbose: bool) -> String {
    let most = if is_verbose { usize::MAX } else { SHOWN };
    let mut out = format!("{}\n", styled(BOLD, &one_line(&comparison.title)));
    if let Some(ranking) = &comparison.ranking {
        let _ = writeln!(out, "{}", styled(DIM, &wrapped(&words::method(ranking), "")));
    }
    if let Some(decline) = &comparison.without_faults {
        let _ = writeln!(out, "\n{}", wrapped(&format!("Worse even without a fault: {decline}"), "  "));
    }
    for (head, all) in [("More is lost if", &comparison.worse), ("Less is lost if", &comparison.better)] {
        if !all.is_empty() {
            let _ = write!(out, "\n{}", aligned(&differences(head, all, most), all.len().saturating_sub(most)));
        }
    }
    for (happening, cause) in causes(comparison) {
        let _ = writeln!(out, "\n{}\n  {}", styled(BOLD, &format!("If {happening}")), wrapped(cause, "  "));
    }
    let remarks = words::remarks_on(comparison);
    out.extend((!remarks.is_empty()).then_some('\n'));
    out.extend(remarks.iter().map(|(about, remark)| fact(about, &wrapped(remark, FACT))));
    let _ = writeln!(out, "\n{} {}", text::verdict(comparison.verdict()), summary(comparison));
    out
}

/// The worst differences, each with its cause.
pub(super) fn causes(comparison: &Comparison) -> impl Iterator<Item = (String, &str)> {
    comparison.worse.iter().filter_map(|it| Some((words::change(it), it.cause.as_deref()?))).take(3)
}

pub(super) fn summary(comparison: &Comparison) -> String {
    match comparison.worse.len() as u64 {
        _ if comparison.without_faults.is_some() => "it is worse even without a fault".to_owned(),
        0 if comparison.is_complete && comparison.mended.is_some() => "it works again".to_owned(),
        0 if comparison.is_complete => "no failure costs more than before".to_owned(),
        0 => "some runs reached their limit of events".to_owned(),
        1 => "1 failure costs more than before".to_owned(),
        several => format!("{} cost more than before", count(several, "failure")),
    }
}

/// The verdict and its reason if the user has said what loss to tolerate.
pub(super) fn tolerance(ranking: &Ranking, tolerated: Share) -> (Verdict, String) {
    let worse: Vec<&str> = ranking.exceeding(tolerated).map(|row| &*row.target.name).collect();
    let verdict = ranking.verdict(tolerated);
    let reason = match verdict {
        Verdict::Pass => {
            let has_zones = ranking.rows.iter().any(|row| row.target.scope == Scope::Zone);
            let who = if has_zones { "no instance or zone" } else { "no instance" };
            let mut reason = format!("{who} loses more than {tolerated} in a fault of {}", ranking.lasts);
            for row in ranking.events.iter().filter(|row| row.target.assumed.is_some() && row.exceeds(tolerated)) {
                let place = row.target.scope.name();
                let lost = words::percent(row.worst().1.share());
                let _ =
                    write!(reason, ". A {place} may lose {lost}, which counts only if the file has several `{place}s`");
            }
            reason
        }
        Verdict::Unknown if !ranking.untested().is_empty() => {
            format!("too few requests go to {} to show a failure; choose a longer --for", ranking.untested().join(", "))
        }
        Verdict::Unknown if ranking.is_complete() => format!(
            "a loss below {} cannot be told from the failures that the system has anyway; tolerate that much, or choose a longer --for",
            words::percent(ranking.resolution)
        ),
        Verdict::Unknown => "some runs were stopped".to_owned(),
        Verdict::Fail if worse.is_empty() => "the objective is missed even without a fault".to_owned(),
        Verdict::Fail => format!("more than {tolerated} lost, or no recovery: {}", worse.join(", ")),
    };
    (verdict, reason)
}
