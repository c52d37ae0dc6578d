//! `faultlab bugs`: how soon a sweep finds what is planted.

mod board;
mod compare;
mod json;
mod table;

use super::files;
use super::numbers::{how_many, jobs};
use super::output::{self, Failure};
use super::progress::{self, threads};
use super::sweep::seeds;
use super::{Context, Exit};
use faultlab_core::engine::trace::RecordKind;
use faultlab_scenario::{AnyPattern, AnyScenario, Bug, Orders, RunOptions, nearest};
use faultlab_search::explore::mix::Mix;
use faultlab_search::explore::scoreboard::{self, ENOUGH, Effort, Row};
use faultlab_search::explore::shrink::{self, Budget, Cost};
use faultlab_search::explore::tally::OurFault;
use std::path::PathBuf;
use std::time::{Duration, Instant};

/// Measure how many seeds and events a sweep needs to find each planted bug of a pattern
///
/// The command also sweeps the correct version. A violation there is a false alarm, and the exit code is 1. A bug that is not found is
/// reported in the table, and is not a failure.
#[derive(clap::Args)]
pub(super) struct Arguments {
    /// The pattern
    #[arg(value_name = "PATTERN")]
    pattern: String,

    /// Maximum number of seeds per bug
    #[arg(long, value_name = "N", default_value_t = 1_000, value_parser = how_many, allow_negative_numbers = true)]
    seeds: u64,

    /// The first seed
    #[arg(long, value_name = "K", default_value_t = 0, value_parser = super::run::seed, allow_negative_numbers = true)]
    from: u64,

    /// Number of runs in parallel [default: the number of cores]
    #[arg(long, value_name = "J", value_parser = jobs, allow_negative_numbers = true)]
    jobs: Option<u32>,

    /// Classes of plans: written, calm, faults, swarm, storm or zombies, or a mix with weights such as swarm=50,storm=50
    /// [default: the mix of the pattern]
    #[arg(long, value_name = "MIX")]
    mix: Option<Mix>,

    /// Order of message delivery: random, pct, pct:DEPTH or pos, or a mix with weights such as random=60,pct=40
    #[arg(long, value_name = "ORDER", default_value_t = Orders::default())]
    order: Orders,

    /// Compare these orders of message delivery with the first of them
    #[arg(long, value_name = "ORDER", num_args = 2.., conflicts_with_all = ["order", "shrink", "png"])]
    compare: Vec<Orders>,

    /// Measure only these bugs, and not the correct version
    #[arg(long, value_name = "NAME", num_args = 1..)]
    bug: Vec<String>,

    /// Run all seeds; the default is to stop after a hundred failures
    #[arg(long)]
    full: bool,

    /// Shrink one failure per bug, and compare it with the scenario that was written by hand
    #[arg(long)]
    shrink: bool,

    /// The folder with the scenarios that were written by hand
    #[arg(long, value_name = "PATH", default_value = "scenarios")]
    scenarios: PathBuf,

    /// Folder for the results: DIR/<pattern>/bugs/
    #[arg(long, value_name = "DIR", default_value = "out")]
    out: PathBuf,

    /// Also write the chart as PNG
    #[arg(long)]
    png: bool,

    /// Print JSON
    #[arg(long)]
    json: bool,
}

impl Arguments {
    fn mix(&self, pattern: &dyn AnyPattern) -> Mix {
        self.mix.unwrap_or_else(|| Mix::of(pattern))
    }
}

/// A row of the table.
struct Line {
    row: Row,
    took: Duration,
    shrunk: Option<Shrunk>,
}

/// What is left of a failure.
struct Shrunk {
    left: Story,
    /// What the scenario written by hand takes, if there is one.
    by_hand: Option<Story>,
    cost: Cost,
    took: Duration,
}

/// What happens until a bug shows.
#[derive(Clone, Copy, serde::Serialize)]
struct Story {
    faults: usize,
    operations: usize,
}

pub(super) fn run(cx: &Context, arguments: &Arguments) -> super::Result {
    let pattern = pattern(cx, &arguments.pattern)?;
    let planted = planted(pattern, &arguments.bug)?;
    seeds(arguments.from, arguments.seeds)?;
    cx.interrupt.listen();
    match arguments.compare.is_empty() {
        true => board::show(cx, arguments, pattern, &planted),
        false => compare::show(cx, arguments, pattern, &planted),
    }
}

/// The first seed under which Faultlab itself broke, told; then nothing that was measured counts.
fn our_fault<'r>(rows: impl Iterator<Item = &'r Row>) -> Option<Exit> {
    let OurFault { seed, class, said } = rows.filter_map(|row| row.tally.our_fault()).next()?;
    let what = format!("seed {seed} of class {class} broke it: {said}");
    output::note(&format!("faultlab: this is a fault of faultlab, not of your scenario: {what}"));
    Some(Exit::OurFault)
}

fn pattern(cx: &Context, name: &str) -> super::Result<&'static dyn AnyPattern> {
    cx.pattern(name).ok_or_else(|| {
        let names: Vec<_> = cx.patterns.iter().map(|pattern| pattern.name()).collect();
        let help = match nearest(name, names.iter().copied()) {
            Some(best) => format!("did you mean `{best}`?"),
            None => format!("the patterns are: {}", names.join(", ")),
        };
        Failure::input(format!("there is no pattern `{name}`"), help)
    })
}

/// The bugs to measure, after the correct version if all are.
fn planted(pattern: &dyn AnyPattern, names: &[String]) -> super::Result<Vec<Option<Bug>>> {
    let all = pattern.bugs();
    if names.is_empty() {
        return Ok([None].into_iter().chain(all.iter().copied().map(Some)).collect());
    }
    let find = |name: &String| {
        all.iter().copied().find(|bug| bug.name == name).map(Some).ok_or_else(|| {
            let known = || all.iter().map(|bug| bug.name);
            let help = match nearest(name, known()) {
                Some(best) => format!("did you mean `{best}`?"),
                None if all.is_empty() => "no bug can be planted in this pattern".into(),
                None => format!("the bugs are: {}", known().collect::<Vec<_>>().join(", ")),
            };
            Failure::input(format!("there is no bug `{name}` to plant in `{}`", pattern.name()), help)
        })
    };
    names.iter().map(find).collect()
}

/// Sweeps one row of the table, and tells how long it took.
fn row(
    cx: &Context,
    arguments: &Arguments,
    pattern: &dyn AnyPattern,
    scenario: &dyn AnyScenario,
    bug: Option<Bug>,
    orders: Orders,
) -> (Row, Duration) {
    // A false alarm is looked for under all seeds.
    let enough = if arguments.full || bug.is_none() { u64::MAX } else { ENOUGH };
    let seeds = arguments.from..arguments.from + arguments.seeds;
    let effort = Effort { seeds, enough, jobs: threads(arguments.jobs) };
    let bar = progress::seeds(arguments.seeds, 0, false);
    let begun = Instant::now();
    let name = bug.map_or("nothing planted", |bug| bug.name);
    let row = scoreboard::measure(
        scenario,
        bug,
        (arguments.mix(pattern), orders),
        &effort,
        &|| cx.interrupt.asked(),
        &mut |found| {
            bar.inc(1);
            bar.set_message(format!("{name}: {found} found"));
        },
    );
    bar.finish_and_clear();
    (row, begun.elapsed())
}

/// One line of the scoreboard.
fn line(cx: &Context, arguments: &Arguments, pattern: &dyn AnyPattern, bug: Option<Bug>) -> super::Result<Line> {
    let scenario = scenario(pattern, bug.as_ref())?;
    let (row, took) = row(cx, arguments, pattern, &*scenario, bug, arguments.order);
    let shrunk = if arguments.shrink { shrunk(cx, arguments, pattern, &*scenario, &row) } else { None };
    Ok(Line { row, took, shrunk })
}

fn scenario(pattern: &dyn AnyPattern, bug: Option<&Bug>) -> super::Result<Box<dyn AnyScenario>> {
    scoreboard::scenario(pattern, bug).map_err(|error| match pattern.bugs() {
        [] => Failure::input(
            format!("`{}` has no planted bugs", pattern.name()),
            "`faultlab sweep FILE` looks for real ones",
        ),
        _ => Failure::Scenario(Box::new(error)),
    })
}

/// The failure with the fewest events, shrunk, beside the hand-written scenario that shows the same bug.
fn shrunk(
    cx: &Context,
    arguments: &Arguments,
    pattern: &dyn AnyPattern,
    scenario: &dyn AnyScenario,
    row: &Row,
) -> Option<Shrunk> {
    let (property, counts) = row.catcher()?;
    let example = counts.fewest_events.as_ref()?;
    let plan = scenario.draw(example.class, arguments.order, example.seed);
    let begun = Instant::now();
    let mut watch = |_: &shrink::Progress| !cx.interrupt.asked() && begun.elapsed() < Duration::from_secs(60);
    let jobs = threads(arguments.jobs);
    let (found, cost) = shrink::shrink_on(jobs, pattern, &*plan, Some(property), Budget::default(), &mut watch).ok()?;
    let took = begun.elapsed();
    let left = Story::of(&*pattern.load("shrunk", &found.document.text(&[])).ok()?)?;
    let file = row.bug.map(|bug| arguments.scenarios.join(bug.scenario)).filter(|file| file.is_file());
    // A file of another pattern shows nothing about this bug, and could start a program.
    let written =
        file.and_then(|file| files::load(cx, &file).ok()).filter(|written| written.pattern() == pattern.name());
    let by_hand = written.and_then(|written| Story::of(&*written));
    Some(Shrunk { left, by_hand, cost, took })
}

impl Story {
    /// What had happened when the first property broke.
    fn of(scenario: &dyn AnyScenario) -> Option<Self> {
        let report = scenario.run(&RunOptions { trace: true, ..RunOptions::default() });
        let broken = report.failures.iter().map(|failure| failure.when).min()?;
        let records =
            || report.trace.iter().flat_map(|trace| &trace.records).take_while(|record| record.time <= broken);
        let faults = records().filter(|record| matches!(record.what, RecordKind::FaultBegin { .. })).count();
        let operations = records().filter(|record| matches!(record.what, RecordKind::Invoke { .. })).count();
        Some(Self { faults, operations })
    }

    fn size(self) -> usize {
        self.faults + self.operations
    }
}
