//! What `faultlab judge` prints: a verdict and its reasons for each file, a table for several, or lines of JSON.

use crate::Exit;
use crate::layout::Table;
use crate::output::{BAD, DIM, DOUBTFUL, GOOD, styled};
use faultlab_check::Verdict;
use faultlab_history::judgement::{Assessment, Criterion, Judged, Request, Subject};
use faultlab_ops::api::{json, results};
use std::fmt::Write as _;
use std::path::Path;

/// One file, for the table at the end.
pub(super) struct Row<'a> {
    pub(super) path: &'a Path,
    pub(super) outcome: Result<Judged, Exit>,
}

fn verdict(verdict: Verdict) -> String {
    let (style, word) = match verdict {
        Verdict::Pass => (GOOD, "PASS"),
        Verdict::Fail => (BAD, "VIOLATION"),
        Verdict::Unknown => (DOUBTFUL, "UNKNOWN"),
    };
    styled(style, word)
}

/// The verdict of a file and its reasons.
pub(crate) fn summary(path: &Path, assessment: &Assessment) -> String {
    let Judged { model, operations, judgement } = &assessment.judged;
    let verdict = verdict(judgement.verdict);
    let of_transactions = Subject::named(model).is_some_and(|subject| subject.criterion == Criterion::Isolation);
    let unit = if of_transactions { "transactions" } else { "operations" };
    let keys = assessment.keys.filter(|keys| *keys > 1).map_or(String::new(), |keys| format!(" on {keys} keys"));
    let facts = styled(DIM, &format!("({model}, {operations} {unit}{keys})"));
    let mut out = format!("{verdict} {}: {} {facts}\n", path.display(), judgement.headline);
    // The headline has said it.
    let mut lines = judgement.text.lines().skip_while(|line| judgement.headline.ends_with(line)).peekable();
    if lines.peek().is_some() {
        let _ = writeln!(out);
        for line in lines {
            let _ = writeln!(out, "  {line}");
        }
        let _ = writeln!(out);
    }
    out
}

/// The same as a line of JSON.
pub(super) fn json(path: &Path, assessment: &Assessment, request: &Request) -> String {
    json::line(&json::value(results::judge::summary(&path.display().to_string(), assessment, request)))
}

/// The verdicts of several files.
pub(super) fn table(rows: &[Row]) -> String {
    let mut table = Vec::new();
    for Row { path, outcome } in rows {
        let path = path.display().to_string();
        table.push(match outcome {
            Err(_) => vec![styled(BAD, "ERROR"), path],
            Ok(Judged { model, operations, judgement }) => {
                vec![verdict(judgement.verdict), path, model.to_string(), operations.to_string()]
            }
        });
    }
    let models = table.iter().filter_map(|row| row.get(2)).map(String::len).fold(12, usize::max);
    let table =
        Table::new(["Verdict", "History", "model", "operations"]).left(&[0, 1]).widths(&[9, 0, models]).rows(table);
    let mut out = format!("\n{table}");
    let count = |wanted: Verdict| {
        let is = |row: &&Row| row.outcome.as_ref().is_ok_and(|judged| judged.judgement.verdict == wanted);
        rows.iter().filter(is).count()
    };
    let errors = rows.iter().filter(|row| row.outcome.is_err()).count();
    let _ = writeln!(
        out,
        "\n{} passed, {} in violation, {} unknown, {errors} in error",
        count(Verdict::Pass),
        count(Verdict::Fail),
        count(Verdict::Unknown)
    );
    out
}
