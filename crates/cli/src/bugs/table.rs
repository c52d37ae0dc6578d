//! The scoreboard as a table.

use super::{Arguments, Line, Shrunk, Story};
use crate::layout::Table;
use crate::numbers::{count, thousands};
use crate::output::{BAD, BOLD, DIM, GOOD, styled};
use crate::sweep_report::percent;
use faultlab_scenario::AnyPattern;
use faultlab_search::explore::scoreboard::Row;
use std::fmt::Write as _;

const HEAD: [&str; 8] =
    ["Planted", "found", "share of seeds", "first", "expected", "events a find", "violated first", "time"];
/// What there is to say of failures that were shrunk.
const SHRUNK: [&str; 5] = ["shrunk to", "by hand", "runs", "events", "in"];
/// So many faults and operations a person takes in at a glance.
const FEW: usize = 10;

/// The scoreboard.
pub(super) fn table(arguments: &Arguments, pattern: &dyn AnyPattern, lines: &[Line]) -> String {
    let head = if arguments.shrink { [&HEAD[..], &SHRUNK].concat() } else { HEAD.to_vec() };
    let of = |line: &Line| if arguments.shrink { [cells(line), sizes(line)].concat() } else { cells(line) };
    let mut rows = Table::new(head).left(&[0, 6]).rows(lines.iter().map(of)).lines();
    let mut out = format!("{}\n\n", styled(DIM, &facts(arguments, pattern, &arguments.order.to_string())));
    out += &(styled(BOLD, &rows.remove(0)) + "\n");
    for (Line { row, .. }, text) in lines.iter().zip(rows) {
        let is_wrong = row.bug.is_some() != (row.found().0 > 0);

        let _ = writeln!(out, "{}", if is_wrong { styled(BAD, &text) } else { text });
    }
    let (found, all) = tell(lines);
    let style = if found == all { GOOD } else { BAD };
    let _ = writeln!(out, "\n{}", styled(style, &format!("{found} of {all} bugs found")));
    if arguments.shrink {
        out.push_str(&shrinking(arguments, lines));
    }
    out
}

/// What was measured, in a line.
pub(super) fn facts(arguments: &Arguments, pattern: &dyn AnyPattern, order: &str) -> String {
    let (seeds, mix) = (count(arguments.seeds, "seed"), arguments.mix(pattern));
    format!("{}, at most {seeds} each from {}, {mix}, order {order}", pattern.name(), arguments.from)
}

/// How many of the bugs were found.
pub(super) fn tell(lines: &[Line]) -> (usize, usize) {
    let bugs = || lines.iter().filter(|line| line.row.bug.is_some());
    (bugs().filter(|line| line.row.found().0 > 0).count(), bugs().count())
}

fn cells(line: &Line) -> Vec<String> {
    let Line { row, took, .. } = line;
    let (found, of) = row.found();
    let (share, low, high) = row.share();
    let expected = row.expected_seeds().map_or("-".into(), |seeds| thousands(libm::ceil(seeds) as u64));
    vec![
        row.bug.map_or("(nothing)", |bug| bug.name).to_owned(),
        format!("{} of {}", thousands(found), thousands(of)),
        format!("{} [{}, {}]", percent(share), percent(low), percent(high)),
        row.first_seed().map_or("-".into(), |seed| seed.to_string()),
        expected,
        row.expected_events().map_or("-".into(), thousands),
        breaks(row),
        format!("{:.1} s", took.as_secs_f64()),
    ]
}

/// What breaks first, and whether it is what the pattern's author said.
fn breaks(row: &Row) -> String {
    let promised = row.bug.map(|bug| bug.caught_by);
    match (row.catcher(), promised) {
        (None, None) => "nothing, as it should be".into(),
        (None, Some(promised)) => format!("nothing (expected: {promised})"),
        (Some((name, _)), None) => format!("{name}: a false alarm"),
        (Some((name, _)), Some(promised)) if name == promised => name.to_owned(),
        (Some((name, _)), Some(promised)) => format!("{name} (expected: {promised})"),
    }
}

/// Faults and operations: `4 + 2`.
pub(super) fn said(story: Story) -> String {
    format!("{} + {}", thousands(story.faults as u64), thousands(story.operations as u64))
}

/// The size of the shrunk scenario, the size of the hand-written one, and what shrinking cost.
fn sizes(line: &Line) -> Vec<String> {
    let Some(Shrunk { left, by_hand, cost, took }) = &line.shrunk else { return vec![String::new(); SHRUNK.len()] };
    vec![
        said(*left),
        by_hand.map_or("-".into(), said),
        thousands(cost.runs.into()),
        thousands(cost.events),
        format!("{:.1} s", took.as_secs_f64()),
    ]
}

/// What the columns about shrinking come to.
fn shrinking(arguments: &Arguments, lines: &[Line]) -> String {
    let all: Vec<&Shrunk> = lines.iter().filter_map(|line| line.shrunk.as_ref()).collect();
    let few = all.iter().filter(|shrunk| shrunk.left.size() <= FEW).count();
    let by_hand = all.iter().filter_map(|shrunk| Some((shrunk.left, shrunk.by_hand?)));
    let near = match by_hand.clone().count() {
        0 => format!("; no scenario written by hand was found in {}", arguments.scenarios.display()),
        some => {
            let near = by_hand.filter(|(left, by_hand)| left.size() <= 2 * by_hand.size()).count();
            let of = if some == all.len() { String::new() } else { format!(" of {some}") };
            format!(", and {near}{of} at most twice as many as what was written by hand")
        }
    };
    let runs = count(all.iter().map(|shrunk| u64::from(shrunk.cost.runs)).sum(), "run");
    let events = count(all.iter().map(|shrunk| shrunk.cost.events).sum(), "event");
    let longest = all.iter().map(|shrunk| shrunk.took.as_secs_f64()).fold(0.0, f64::max);
    format!(
        "Of {} shrunk failures, {few} take at most {FEW} faults and operations until they show{near}\n\
         Shrinking took {runs} and {events}, and the longest search {longest:.1} s\n",
        all.len()
    )
}
