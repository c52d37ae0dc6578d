//! Which order of messages finds bugs sooner: the scoreboard under several, side by side.

use super::json::{Comparison, ComparisonRow, Json, OrderStandings, Rate};
use super::table::facts;
use super::{Arguments, our_fault, row, scenario};
use crate::Context;
use crate::Exit;
use crate::layout::Table;
use crate::numbers::thousands;
use crate::output::{self, BOLD, DIM, styled};
use faultlab_scenario::{AnyPattern, Bug};
use faultlab_search::explore::scoreboard::{Row, Standing, Standings};
use std::fmt::Write as _;

/// One bug under each order.
struct Line {
    bug: Bug,
    rows: Vec<Row>,
}

/// Measures each bug under each order, and shows how they compare with the first.
pub(super) fn show(
    cx: &Context,
    arguments: &Arguments,
    pattern: &dyn AnyPattern,
    planted: &[Option<Bug>],
) -> crate::Result {
    let mut lines = Vec::new();
    for bug in planted.iter().flatten() {
        let scenario = scenario(pattern, Some(bug))?;
        let orders = arguments.compare.iter();
        let rows = orders.map(|orders| row(cx, arguments, pattern, &*scenario, Some(*bug), *orders).0).collect();
        // A line that was interrupted compares nothing.
        if cx.interrupt.asked() {
            break;
        }
        lines.push(Line { bug: *bug, rows });
    }
    match arguments.json {
        true => output::data(&crate::json::line(&json_of(cx, arguments, pattern, &lines)))?,
        false => output::result(&text(arguments, pattern, &lines))?,
    }
    if let Some(exit) = our_fault(lines.iter().flat_map(|line| &line.rows)) {
        return Ok(exit);
    }
    Ok(if cx.interrupt.asked() { Exit::Unknown } else { Exit::Passed })
}

/// Expected seeds with their interval: `84 [48, 146]`; above its lower end if it was not found.
fn expected(row: &Row) -> String {
    let number = |seeds: f64| thousands(libm::ceil(seeds) as u64);
    let (_, low, high) = row.share();
    match row.expected_seeds() {
        Some(seeds) => format!("{} [{}, {}]", number(seeds), number(1.0 / high), number(1.0 / low)),
        None => format!("> {}", number(1.0 / high)),
    }
}

fn text(arguments: &Arguments, pattern: &dyn AnyPattern, lines: &[Line]) -> String {
    let orders: Vec<String> = arguments.compare.iter().map(ToString::to_string).collect();
    let head = ["Planted".to_owned()].into_iter().chain(orders.iter().cloned());
    let cells = |line: &Line| {
        let first = &line.rows[0];
        let marked = |row: &Row| match row.against(first) {
            Standing::Sooner => format!("{} +", expected(row)),
            Standing::Later => format!("{} -", expected(row)),
            Standing::Alike => format!("{}  ", expected(row)),
        };
        [line.bug.name.to_owned()].into_iter().chain(line.rows.iter().map(marked)).collect::<Vec<_>>()
    };

    let mut out = format!("{}\n\n", styled(DIM, &facts(arguments, pattern, &orders.join(" against "))));
    out.push_str(
        "Expected seeds, with 95 % confidence intervals; + and - where they lie apart from the first one's\n\n",
    );
    out.push_str(&Table::new(head).rows(lines.iter().map(cells)).to_string());
    out.push('\n');
    for (place, order) in orders.iter().enumerate().skip(1) {
        let Standings { sooner, later, alike, only, missed, factor } = standings(lines, place);
        let apart = format!("sooner for {sooner}, later for {later}, no difference to be seen for {alike}");
        let found = format!("{only} found that {} missed, {missed} the other way round", orders[0]);
        let mean = factor.map_or(String::new(), |factor| {
            format!("; {factor:.2} times the expected seeds of {} (geometric mean over what both found)", orders[0])
        });
        let _ = writeln!(out, "{}: {apart}; {found}{mean}", styled(BOLD, order));
    }
    out
}

fn standings(lines: &[Line], place: usize) -> Standings {
    Standings::of(lines.iter().map(|line| (&line.rows[place], &line.rows[0])))
}

fn json_of(cx: &Context, arguments: &Arguments, pattern: &dyn AnyPattern, lines: &[Line]) -> Json<Comparison> {
    let orders: Vec<String> = arguments.compare.iter().map(ToString::to_string).collect();
    let row = |line: &Line| ComparisonRow { bug: line.bug.name, orders: line.rows.iter().map(Rate::of).collect() };
    let against = |index: usize| OrderStandings { order: orders[index].clone(), standings: standings(lines, index) };
    let against_the_first = (1..orders.len()).map(against).collect();
    Json::new(cx, arguments, pattern, Comparison { orders, rows: lines.iter().map(row).collect(), against_the_first })
}
