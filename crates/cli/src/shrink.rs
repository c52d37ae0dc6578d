//! `faultlab shrink`: the least that still breaks the same property, as a scenario file.

use super::files::{self, Batch, Place};
use super::numbers::{count, jobs, moment};
use super::output::{self, BOLD, DIM, Failure, styled};
use super::{Context, Exit, programs, progress, text};
use faultlab_ops::{self as ops, Loaded, Progress};
use faultlab_programs::Scenario;
use faultlab_scenario::{AnyPattern, AnyScenario, Class, Document, Orders, RunOptions};
use faultlab_search::explore::shrink::{Budget, ShrinkError, Shrunk, Size};
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

/// Find the smallest scenario that still breaks the same property
///
/// The search removes settings, faults, operations, clients and servers, and reduces numbers, while the same property is the first
/// to break. The result is a scenario with explicit faults and operations. It expects the violation, so `faultlab run` passes if the
/// property breaks. A second file explains the failure. Ctrl-C keeps the smallest scenario so far.
#[derive(clap::Args)]
pub(super) struct Arguments {
    /// The scenario file
    #[arg(value_name = "FILE")]
    file: PathBuf,

    /// The seed that fails, instead of the scenario's seed
    #[arg(long, value_name = "N", value_parser = super::run::seed, allow_negative_numbers = true)]
    seed: Option<u64>,

    /// The class of that seed's plan: written, calm, faults, swarm, storm or zombies
    #[arg(long, value_name = "CLASS", default_value = "written")]
    class: Class,

    /// Order of message delivery: random, pct, pct:DEPTH or pos, or a mix with weights such as random=60,pct=40
    #[arg(long, value_name = "ORDER", default_value_t = Orders::default())]
    order: Orders,

    /// The property that must still break [default: the property that breaks first]
    #[arg(long, value_name = "NAME")]
    property: Option<String>,

    /// The file to write [default: shrunk.toml in the folder of `run`]
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,

    /// Maximum number of candidates to try
    #[arg(long, value_name = "N", default_value_t = Budget::default().runs, value_parser = clap::value_parser!(u32).range(1..))]
    runs: u32,

    /// Maximum time in seconds [default: 60, or for programs the time of 100 runs if that is longer]
    #[arg(long, value_name = "SECONDS", value_parser = clap::value_parser!(u64).range(1..))]
    within: Option<u64>,

    /// Number of candidates that run in parallel; the result does not depend on it [default: the number of cores]
    #[arg(long, value_name = "J", value_parser = jobs, allow_negative_numbers = true)]
    jobs: Option<u32>,

    /// Print the result as JSON
    #[arg(long)]
    json: bool,
}

pub(super) fn run(cx: &Context, arguments: &Arguments) -> super::Result {
    let loaded = files::open_plan(cx, &arguments.file, arguments.seed, arguments.class, arguments.order)?;
    programs::prepare_plan(cx, loaded.scenario(), arguments.seed, false)?;
    programs::check_repeatable(cx, &arguments.file, loaded.scenario(), "shrinking")?;
    let place = place(cx, arguments, loaded.scenario());
    files::keep_inputs(&place, &[&arguments.file])?;
    let kind = if arguments.out.is_some() { Place::Named } else { Place::Results };
    let card_place = place.with_extension("failure.txt");
    let batch = open(cx, &place, &card_place, kind)?;
    let plan = loaded.plan();
    let within = time_limit(&*plan, arguments.within);
    let begun = Instant::now();
    let bar = progress::spinner();
    let follow = |progress: Progress<'_>| {
        if let Progress::Shrinking(now) = progress {
            bar.set_message(format!("{}, {} tried, {} cuts: {}", now.pass, now.runs, now.accepted, say(&now.size)));
        }
        progress::stop_if(cx.interrupt.asked() || begun.elapsed() >= within)
    };
    cx.interrupt.listen();
    let mut options = ops::shrink::Options::default();
    options.property.clone_from(&arguments.property);
    options.runs = arguments.runs;
    let found = ops::shrink(&loaded, &options, &mut progress::control(arguments.jobs).with_progress(follow));
    bar.finish_and_clear();
    let shrunk = found.map_err(|failure| with_advice(cx, arguments, &*plan, failure))?;
    let document = programs::portable(shrunk.document.clone(), &place).text(&remarks(arguments, &*plan, &shrunk));
    // The card takes another run, and a CI job that has sent SIGTERM may not wait for it.
    let written = write(batch, &place, &document);
    let card = card(cx, loaded.pattern(), &shrunk, &place);
    let written = written.and_then(|()| card.iter().try_for_each(|card| files::write_at(cx, &card_place, kind, card)));
    match arguments.json {
        true => output::data(&json(arguments, &loaded, &shrunk, &place))?,
        false => {
            output::data(&document)?;
            if let Some(card) = card {
                output::note(&format!("\n{card}"));
            }
            output::note(&summary(&shrunk, begun.elapsed()));
        }
    }
    // What was found is printed even if there is no room to write it down.
    written?;
    output::note(&written_to(cx, &place));
    Ok(Exit::Passed)
}

/// How long the search may take. For programs that follows from the time of a run, whose tape the search uses again.
fn time_limit(scenario: &dyn AnyScenario, wanted: Option<u64>) -> Duration {
    const USUAL: u64 = 60;
    const RUNS: u32 = 100;
    if Scenario::of(scenario).is_none() {
        return Duration::from_secs(wanted.unwrap_or(USUAL));
    }
    let begun = Instant::now();
    scenario.run(&RunOptions::default());
    let took = begun.elapsed();
    let within = wanted.unwrap_or(USUAL.max((took * RUNS).as_secs()));
    let took = took.as_secs_f64();
    let runs = within as f64 / took;
    output::note(&styled(
        DIM,
        &format!("A run takes {took:.2} s, so --within {within} allows about {runs:.0} of this size"),
    ));
    Duration::from_secs(within)
}

/// How the property breaks in what is left.
fn card(cx: &Context, pattern: &dyn AnyPattern, shrunk: &Shrunk, place: &Path) -> Option<String> {
    let scenario = pattern.load("shrunk", &shrunk.document.text(&[])).ok()?;
    let report = scenario.run(&RunOptions { trace: true, ..RunOptions::default() });
    let failure = report.failures.iter().find(|failure| failure.property == shrunk.property)?;
    Some(text::card(cx, &*scenario, &report, failure, &text::replay_written(cx, place)))
}

/// Makes sure before the search that the scenario and its card have a place. The card of an earlier scenario goes with that.
fn open(cx: &Context, place: &Path, card: &Path, kind: Place) -> super::Result<Batch> {
    if place.file_name().is_none() || place.is_dir() {
        return Err(Failure::input(format!("{} is not a file", place.display()), "give --out the name of a file"));
    }
    let (folder, card_name) = files::split(card)?;
    match kind {
        Place::Named => [place, card].into_iter().try_for_each(|place| files::check_file(cx, place))?,
        _ => files::check_results(cx, folder, |name| place.ends_with(name) || name == card_name)?,
    }
    let mut batch = Batch::at(cx, folder, kind)?;
    batch.without(&card_name);
    Ok(batch)
}

fn write(mut batch: Batch, place: &Path, document: &str) -> super::Result<()> {
    batch.put(&files::split(place)?.1, document)?;
    batch.finish()
}

/// A plan in which nothing breaks is named, with the command that looks for another.
fn with_advice(cx: &Context, arguments: &Arguments, plan: &dyn AnyScenario, failure: Failure) -> Failure {
    let Failure::Shrink(ShrinkError::NothingBreaks) = failure else { return failure };
    let sweep = text::command(cx, "sweep", &arguments.file, "");
    let help =
        format!("seed {} of class `{}` passes: `{sweep}` can find seeds that fail", plan.seed(), arguments.class);
    Failure::input(failure.message(), help)
}

/// Beside the results of `run`, unless the command names a place.
fn place(cx: &Context, arguments: &Arguments, scenario: &dyn AnyScenario) -> PathBuf {
    arguments.out.clone().unwrap_or_else(|| {
        let folder = Path::new("out").join(scenario.pattern()).join(files::results_of(cx, &arguments.file));
        folder.join("shrunk.toml")
    })
}

/// What the file says about itself.
fn remarks(arguments: &Arguments, scenario: &dyn AnyScenario, shrunk: &Shrunk) -> Vec<String> {
    let drawn = match arguments.class {
        Class::Written => format!("seed {}", scenario.seed()),
        class => format!("seed {} of class `{class}`", scenario.seed()),
    };
    let seed_in = |document: &Document| document.0.get("seed").and_then(toml::Value::as_integer);
    let drawn = match seed_in(&shrunk.document).filter(|seed| u64::try_from(*seed) != Ok(scenario.seed())) {
        // A guided plan keeps the seed of the run that it varies.
        Some(seed) if seed_in(&scenario.document()) == Some(seed) => format!("{drawn} (its plan has seed {seed})"),
        Some(seed) => format!("{drawn} (seed {seed} needs less to violate it)"),
        None => drawn,
    };
    vec![
        format!("The smallest scenario found from {}, {drawn},", arguments.file.display()),
        format!(
            "that still violates `{}`: {} and {}.",
            shrunk.property,
            count_faults(&shrunk.sizes.1),
            count_asked(&shrunk.sizes.1)
        ),
    ]
}

fn count_faults(size: &Size) -> String {
    count(size.faults as u64, "fault").into()
}

fn count_asked(size: &Size) -> String {
    size.operations
        .map_or("the operations of its workload".into(), |operations| count(operations as u64, "operation").into())
}

fn say(size: &Size) -> String {
    format!("{}, {}, {}", count_faults(size), count_asked(size), count(size.settings as u64, "setting"))
}

fn summary(shrunk: &Shrunk, took: Duration) -> String {
    let stopped = if shrunk.finished { "" } else { "; stopped early, so a smaller one may exist" };
    let effort = format!("{} in {:.1} s{stopped}", count(shrunk.runs.into(), "run"), took.as_secs_f64());
    format!(
        "{} at {}: {}\nFrom {} and {} to {} and {} ({effort})",
        styled(BOLD, shrunk.property),
        moment(shrunk.time),
        shrunk.text,
        say(&shrunk.sizes.0),
        count(shrunk.events.0, "event"),
        say(&shrunk.sizes.1),
        count(shrunk.events.1, "event"),
    )
}

fn written_to(cx: &Context, place: &Path) -> String {
    let name = styled(BOLD, &place.display().to_string());
    format!("Wrote {name}\n{} {}", styled(DIM, "Replay"), text::replay_written(cx, place))
}

fn json(arguments: &Arguments, loaded: &Loaded, shrunk: &Shrunk, place: &Path) -> String {
    let mut value = crate::json::value(ops::api::results::shrink::ShrinkSummary::of(loaded, shrunk));
    value["file"] = arguments.file.display().to_string().into();
    value["wrote"] = place.display().to_string().into();
    crate::json::line(&value)
}
