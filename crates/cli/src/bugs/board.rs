//! The scoreboard: measured, printed, and written down as JSON and as a chart.

use super::json::{Board, BoardRow, Json};
use super::table::{said, table, tell};
use super::{Arguments, Line, line, our_fault};
use crate::files::{self, Batch};
use crate::numbers::count;
use crate::output::{self};

use crate::{Context, Exit};
use faultlab_render::charts::{self, Rate, Rates};
use faultlab_scenario::{AnyPattern, Bug};

/// Measures one row after the other, and shows them.
pub(super) fn show(
    cx: &Context,
    arguments: &Arguments,
    pattern: &dyn AnyPattern,
    planted: &[Option<Bug>],
) -> crate::Result {
    let folder = arguments.out.join(pattern.name()).join("bugs");
    // Made before hours of work, not after them.
    files::check_results(cx, &folder, |_| true)?;
    let batch = Batch::new(cx, &folder)?;
    let mut lines = Vec::new();
    for bug in planted.iter().take_while(|_| !cx.interrupt.asked()) {
        lines.push(line(cx, arguments, pattern, *bug)?);
    }
    let interrupted = cx.interrupt.asked();
    let rows = lines.iter().map(BoardRow::of).collect();
    let board = Json::new(cx, arguments, pattern, Board { order: arguments.order.to_string(), rows });
    match arguments.json {
        true => output::data(&crate::json::line(&board))?,
        false => output::result(&table(arguments, pattern, &lines))?,
    }
    match interrupted {
        true => output::note("Interrupted: nothing was written"),
        false => {
            write(batch, arguments, pattern, &lines, &board)?;
            output::wrote(&folder);
        }
    }
    if let Some(exit) = our_fault(lines.iter().map(|line| &line.row)) {
        return Ok(exit);
    }
    let alarm = lines.iter().any(|line| line.row.bug.is_none() && line.row.found().0 > 0);
    let doubt = lines.iter().any(|line| line.row.bug.is_none() && line.row.tally.verdicts().unknown > 0);
    Ok(match (alarm, doubt || interrupted) {
        (true, _) => Exit::Violated,
        (false, true) => Exit::Unknown,
        (false, false) => Exit::Passed,
    })
}

fn write(
    mut batch: Batch,
    arguments: &Arguments,
    pattern: &dyn AnyPattern,
    lines: &[Line],
    board: &Json<Board>,
) -> crate::Result<()> {
    batch.put("bugs.json", crate::json::pretty(board))?;
    let rates = rates(arguments, pattern, lines);
    crate::charts::add(&mut batch, "bugs", arguments.png, |format| charts::draw_rates(&rates, format))?;
    batch.finish()
}

fn rates(arguments: &Arguments, pattern: &dyn AnyPattern, lines: &[Line]) -> Rates {
    let rate = |Line { row, shrunk, .. }: &Line| {
        let ((count, of), (_, low, high)) = (row.found(), row.share());
        let first = row.first_seed().map_or(String::new(), |seed| format!(", first seed {seed}"));
        let by = row.catcher().map_or(String::new(), |(name, _)| format!(", by {name}"));
        let left = shrunk.as_ref().map_or(String::new(), |shrunk| format!(", shrunk to {}", said(shrunk.left)));
        let name = row.bug.map_or("nothing planted", |bug| bug.name).to_owned();
        Rate { name, count, of, interval: (low, high), note: format!("{first}{by}{left}") }
    };
    let (found, all) = tell(lines);
    Rates {
        title: format!("Bugs planted in {}, and the share of seeds that finds them: {found} of {all}", pattern.name()),
        origin: format!(
            "faultlab bugs {}  ·  at most {} each  ·  {}  ·  order {}  ·  Faultlab {}",
            pattern.name(),
            count(arguments.seeds, "seed"),
            arguments.mix(pattern),
            arguments.order,
            env!("CARGO_PKG_VERSION")
        ),
        rows: lines.iter().map(rate).collect(),
    }
}
