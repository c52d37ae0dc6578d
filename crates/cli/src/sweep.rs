//! `faultlab sweep`: thousands of seeds, and what breaks under them.

use super::files::Batch;
use super::journal::{self, Journal};
use super::numbers::{how_many, jobs};
use super::output::{self, BOLD, DIM, Failure, styled};
use super::part::Part;
use super::run::ci;
use super::sweep_report::{self, Explanation, Shown};
use super::{Context, Exit, files, junit, programs, progress};
use faultlab_ops::Limits;
use faultlab_ops::sweep::{self, Swept};
use faultlab_ops::{Loaded, Progress};
use faultlab_programs::Scenario;
use faultlab_scenario::{AnyScenario, Class, Orders};
use faultlab_search::explore::journal::Header;
use faultlab_search::explore::mix::Mix;
use faultlab_search::explore::tally::{OurFault, Subject};
use indicatif::ProgressBar;
use std::ops::Range;
use std::path::PathBuf;
use std::time::{Duration, Instant};

/// Run thousands of seeds, and report which properties break, how often, and the smallest example
///
/// Each seed generates a plan from the scenario: settings, network and faults. The seed and the mix determine the class of the plan.
/// Bounds in `[expect]` apply only to the seeds that run the file as written. The results do not depend on the number of
/// jobs. To continue an interrupted sweep, run the same command again. To extend a complete one, increase `--seeds`. A sweep of real programs
/// always starts again, since they may have changed. If an event that must happen at least once happens under no seed, the verdict is unknown.
#[derive(Clone, clap::Args)]
pub(super) struct Arguments {
    /// The scenario file
    #[arg(value_name = "FILE")]
    file: PathBuf,

    /// Number of seeds [default: 1000, or all crash points]
    #[arg(long, value_name = "N", value_parser = how_many, allow_negative_numbers = true)]
    seeds: Option<u64>,

    /// The first seed
    #[arg(long, value_name = "K", default_value_t = 0, value_parser = super::run::seed, allow_negative_numbers = true)]
    from: u64,

    /// Number of seeds that run in parallel [default: the number of cores]
    #[arg(long, value_name = "J", value_parser = jobs, allow_negative_numbers = true)]
    jobs: Option<u32>,

    /// Classes of plans: written, calm, faults, swarm, storm or zombies, or a mix with weights such as swarm=50,storm=50
    /// [default: the mix of the pattern]
    #[arg(long, value_name = "MIX")]
    mix: Option<Mix>,

    /// Order of message delivery: random, pct, pct:DEPTH or pos, or a mix with weights such as random=60,pct=40
    #[arg(long, value_name = "ORDER", default_value_t = Orders::default())]
    order: Orders,

    /// Stop after the first failure
    #[arg(long)]
    fail_fast: bool,

    /// For real programs: record a healthy run, and then kill the server or cut its power after each write, rename and sync of that
    /// run in turn. Each seed is one such fault
    #[arg(long, conflicts_with_all = ["mix", "order"])]
    crash_points: bool,

    /// For real programs: aim the faults of later seeds at rare moments of earlier runs, such as a new kind of log line or a
    /// reconnection. This finds bugs that need several faults in a row
    #[arg(long, conflicts_with_all = ["mix", "order", "crash_points"])]
    guided: bool,

    /// Also write a JUnit file, with a test for each scenario and variant
    #[arg(long, value_name = "FILE", num_args = 0..=1, default_missing_value = "junit.xml")]
    junit: Option<PathBuf>,

    /// Folder for the results: DIR/<pattern>/<scenario>/sweep/
    #[arg(long, value_name = "DIR", default_value = "out")]
    out: PathBuf,

    /// Run one part of the seeds, such as 2/8 for the second of eight; `faultlab merge` combines the parts. In an array of a scheduler,
    /// such as Slurm or Kubernetes, `auto` takes the part from there; `auto/8` also says how many there are
    #[arg(long, value_name = "K/N", visible_alias = "part")]
    shard: Option<Part>,

    /// The same as numbers, once the scheduler was asked.
    #[arg(skip)]
    part: Option<(u64, u64)>,

    /// Start again from the first seed, and delete the results of an earlier sweep
    #[arg(long)]
    fresh: bool,

    /// Also write the charts as PNG
    #[arg(long)]
    png: bool,

    /// Print the summary as JSON
    #[arg(long, conflicts_with = "quiet")]
    json: bool,

    /// Print one line
    #[arg(long, short)]
    quiet: bool,

    /// Print all details: every class, property and distribution, and how the first property broke
    #[arg(long, short, conflicts_with_all = ["json", "quiet"])]
    verbose: bool,
}

const SEEDS: u64 = 1_000;

impl Arguments {
    /// The setting for which an option stands. The commands that replay a seed then have it too.
    pub(super) fn implied_change(&self) -> Option<&'static str> {
        self.crash_points.then_some("config.crash_points=true").or(self.guided.then_some("config.guided=true"))
    }
}

/// The seeds from `from` on.
pub(super) fn seeds(from: u64, count: u64) -> super::Result<Range<u64>> {
    let end = from.checked_add(count).ok_or_else(|| {
        let message = format!("{count} seeds from {from} are too many: the largest seed is {}", u64::MAX - 1);
        Failure::input(message, "choose a smaller --from or fewer --seeds")
    })?;
    Ok(from..end)
}

pub(super) fn run(cx: &Context, arguments: &Arguments) -> super::Result {
    #[allow(clippy::disallowed_methods, reason = "the command may read the environment")]
    let variable = |name: &str| std::env::var(name).ok();
    let part = arguments.shard.map(|part| part.resolve(&variable)).transpose()?;
    let arguments = &Arguments { part, ..arguments.clone() };
    let files = files::with_variants(cx, vec![arguments.file.clone()]);
    junit::begin(cx, arguments.junit.as_deref(), &files)?;
    // Several sweeps are compared, so each has a line.
    let quiet = arguments.quiet || files.len() > 1 && !arguments.json && !arguments.verbose;
    let mut worst = Exit::Passed;
    for (index, file) in files.iter().enumerate() {
        let result = one(cx, &Arguments { file: file.clone(), quiet, ..arguments.clone() });
        let test = result.as_ref().map(|(_, test)| test.clone());
        junit::note(cx, index, test.unwrap_or_else(|failure| ci::Outcome::of(cx, file, Err(failure))));
        worst = worst.max(result?.0);
        if cx.interrupt.asked() {
            break;
        }
    }
    Ok(worst)
}

/// Sweeps the seeds of one scenario or variant.
fn one(cx: &Context, arguments: &Arguments) -> super::Result<(Exit, ci::Outcome)> {
    let loaded = files::open_plan(cx, &arguments.file, None, Class::Written, arguments.order)?;
    let scenario = loaded.scenario();
    programs::check_repeatable(cx, &arguments.file, scenario, "a sweep")?;
    let fresh = arguments.fresh || !can_continue(scenario);
    let folder = folder(cx, arguments, scenario);
    files::check_results(cx, &folder, |name| name != journal::NAME)?;
    let (mix, count) = if arguments.crash_points {
        let left = programs::crash_points(&arguments.file, scenario, arguments.from)?;
        (Mix::only(Class::Written), arguments.seeds.map_or(left, |seeds| seeds.min(left)))
    } else if Scenario::of(scenario).is_some_and(Scenario::is_guided) {
        (Mix::only(Class::Written), arguments.seeds.unwrap_or(SEEDS))
    } else {
        (arguments.mix.unwrap_or_else(|| Mix::of(loaded.pattern())), arguments.seeds.unwrap_or(SEEDS))
    };
    let header = header(arguments, scenario, &loaded.text(), mix, count)?;
    let mut options = sweep::Options::default();
    options.seeds = header.part();
    options.total = Some(count);
    options.mix = Some(mix);
    options.fail_fast = arguments.fail_fast;
    let mut earlier = Swept::begin(&loaded, &options, &Limits::default())?;
    let mut count = |outcome| earlier.add(&outcome).expect("a journal has its seeds in order");
    let (mut journal, left) = Journal::open(cx, &folder, &header, scenario, fresh, &mut count)?;
    // The summary of fewer seeds would pass for that of this sweep, if it is interrupted.
    if fresh || !left.is_empty() {
        sweep_report::forget(cx, &folder)?;
    }
    let done = earlier.tally.verdicts().seeds;
    options.earlier = Some(earlier);
    let all = options.seeds.end - options.seeds.start;
    assert_eq!(done + (left.end - left.start), all, "a journal has the first seeds of its part, without a gap");
    if done > 0 {
        output::note(&format!("Continuing {}: {done} of {all} seeds are done", folder.display()));
    }
    cx.interrupt.listen();
    let begun = Instant::now();
    let bar = progress::seeds(all, done, arguments.quiet);
    let swept = work(cx, &loaded, &options, arguments.jobs, &bar, &mut journal);
    bar.finish_and_clear();
    let swept = swept?;
    finish(cx, arguments, scenario, mix, &header, &swept, (swept.tally.verdicts().seeds - done, begun.elapsed()))
}

/// A program may have changed although its scenario has not, so earlier results say nothing about it.
fn can_continue(scenario: &dyn AnyScenario) -> bool {
    Scenario::of(scenario).is_none()
}

fn header(
    arguments: &Arguments,
    scenario: &dyn AnyScenario,
    text: &str,
    mix: Mix,
    count: u64,
) -> super::Result<Header> {
    let (part, parts) = arguments.part.unwrap_or((1, 1));
    if parts > count {
        let message = format!("{count} seeds cannot be divided into {parts} parts");
        return Err(Failure::input(message, "choose fewer parts in --shard, or more --seeds"));
    }
    let seeds = seeds(arguments.from, count)?;
    let (file, drawn) = (arguments.file.display().to_string(), (mix, arguments.order));
    // A probe would start all programs once for each class. Their sweeps are never continued, so only parts need one.
    Ok(match Scenario::of(scenario).is_some() && parts == 1 {
        true => Header::unprobed(scenario, &file, text, drawn, seeds, (part, parts)),
        false => {
            Header::new(scenario, &file, text, drawn, seeds, (part, parts)).with_programs(programs::digests(scenario))
        }
    })
}

fn folder(cx: &Context, arguments: &Arguments, scenario: &dyn AnyScenario) -> PathBuf {
    let folder = arguments.out.join(scenario.pattern()).join(files::results_of(cx, &arguments.file));
    match arguments.part {
        Some((part, parts)) => folder.join(format!("sweep-{part}of{parts}")),
        None => folder.join("sweep"),
    }
}

/// Runs the seeds that are left, and notes each outcome in the journal.
fn work(
    cx: &Context,
    loaded: &Loaded,
    options: &sweep::Options,
    jobs: Option<u32>,
    bar: &ProgressBar,
    journal: &mut Journal,
) -> super::Result<Swept> {
    let mut noted = Ok(());
    // A signal cancels the runs that are under way, since they may take minutes. A cancelled sweep returns nothing.
    let mut kept = options.earlier.clone().expect("the sweep has begun");
    let follow = |progress: Progress<'_>| {
        match progress {
            Progress::Outcome(outcome) => {
                kept.add(outcome).expect("seeds come in order");
                noted = journal.note(outcome);
            }
            Progress::Seed { so_far, .. } => {
                bar.set_position(so_far.seeds);
                bar.set_message(format!("{} failed", so_far.failed));
            }
            _ => {}
        }
        progress::stop_if(noted.is_err())
    };
    let control = progress::control(jobs).with_cancellation(cx.interrupt.token.clone());
    let swept = sweep::sweep(loaded, options, &mut control.with_progress(follow));
    let swept = if matches!(swept, Err(Failure::Cancelled)) { Ok(kept) } else { swept };
    noted.map_err(|error| journal.broke_off(&error)).and(swept)
}

fn finish(
    cx: &Context,
    arguments: &Arguments,
    scenario: &dyn AnyScenario,
    mix: Mix,
    header: &Header,
    swept: &Swept,
    (ran, took): (u64, Duration),
) -> super::Result<(Exit, ci::Outcome)> {
    let subject = Subject::from(header);
    let tally = &swept.tally;
    let complete = !swept.was_interrupted;
    let explain = || Explanation::of(cx, &arguments.file, scenario, (mix, arguments.order), subject.from, tally);
    let explanation = if complete { explain() } else { Explanation::default() };
    let folder = folder(cx, arguments, scenario);
    let shown = Shown {
        cx,
        file: &arguments.file,
        version: &header.version,
        subject: &subject,
        tally,
        complete,
        can_continue: can_continue(scenario),
        explanation: &explanation,
        folder: &folder,
    };
    // What was found is printed even if it cannot be written.
    let written = if complete { write(&shown, arguments.png) } else { Ok(()) };
    let rate = ran as f64 / took.as_secs_f64().max(1e-9);
    let speed = format!("Ran {ran} seeds in {:.1} s, {rate:.0} a second", took.as_secs_f64());
    let speed = Some(styled(DIM, &speed)).filter(|_| ran > 0 && !arguments.quiet);
    let brief = !arguments.verbose && !arguments.quiet && !arguments.json;
    // On one screen the verdict comes last, so notes come before.
    speed.iter().filter(|_| brief).for_each(|speed| output::note(speed));
    sweep_report::print(&shown, (arguments.json, arguments.quiet, arguments.verbose))?;
    if !brief {
        speed.iter().for_each(|speed| output::note(speed));
        output::note(&match complete {
            true if written.is_err() => "The summary was not written".into(),
            true => format!("Wrote {}", styled(BOLD, &folder.display().to_string())),
            false if shown.can_continue => "Interrupted: run the same command again to continue".into(),
            false => format!("Interrupted: {}", sweep_report::STARTS_AGAIN),
        });
    }
    written.map(|()| (exit(&shown), shown.as_test()))
}

fn write(shown: &Shown<'_>, png: bool) -> super::Result<()> {
    let mut batch = Batch::new(shown.cx, shown.folder)?;
    sweep_report::add(&mut batch, shown, png)?;
    batch.finish()
}

/// What the exit code is to tell. A fault of ours outranks everything: what was not run was not judged.
pub(super) fn exit(shown: &Shown<'_>) -> Exit {
    if let Some(fault) = shown.tally.our_fault() {
        let OurFault { seed, class, said } = fault;
        output::note(&format!(
            "faultlab: this is a fault of faultlab, not of your scenario: seed {seed} of class {class} broke it: {said}"
        ));
        output::note("Please report it together with the command line and the scenario file.");
        return Exit::OurFault;
    }
    shown.verdict().into()
}
