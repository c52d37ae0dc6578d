//! `faultlab run`: run scenarios, print summaries, write pages, traces and charts.

pub(crate) mod ci;
mod results;
mod variants;

pub(super) use results::CARDS;

use super::explorer::{self, Ready};
use super::files::{self, Sibling};
use super::layout::{FACT, fact, wrapped};
use super::output::{self, Failure, Report as _};
use super::text::{Run, Table};
use super::{Context, Exit, junit, programs, text, verify};
use faultlab_core::engine::ordered::OrderedSet;
use faultlab_core::engine::trace::{Record, RecordKind};
use faultlab_ops::{self as ops, Control};
use faultlab_render::charts::Course;
use faultlab_render::text::Locale;
use faultlab_report::timeline::{self, Interval};
use faultlab_report::words;
use faultlab_scenario::{AnyScenario, Class, Misfit, Orders, RunOptions, RunReport};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant};

/// Run scenarios, check their properties, and write a page, a trace and charts
///
/// Each run has its own folder below `--out`. It contains `report.html` for any browser, `summary.json`, `trace.jsonl`, charts, and
/// `history.jsonl` for `faultlab judge`. If a property breaks, `failure.txt` explains how. If PATH is a folder, all scenarios below it
/// run. Several runs are printed as a table.
#[derive(clap::Args)]
pub(super) struct Arguments {
    /// Scenario files, or folders with scenario files
    #[arg(required = true, value_name = "PATH")]
    paths: Vec<PathBuf>,

    /// Use this seed instead of the scenario's seed
    #[arg(long, value_name = "N", value_parser = seed, allow_negative_numbers = true)]
    seed: Option<u64>,

    /// Generate the plan from the seed, as a sweep does: written (no change to the file), calm, faults, swarm, storm or zombies
    #[arg(long, value_name = "CLASS", default_value = "written")]
    class: Class,

    /// With --class: the order of message delivery, as in a sweep: random, pct, pct:DEPTH or pos, or a mix with weights
    #[arg(long, value_name = "ORDER", default_value_t = Orders::default())]
    order: Orders,

    /// Save the run as a scenario with fixed fault times and node names
    #[arg(long, value_name = "FILE", conflicts_with = "no_files")]
    write_explicit: Option<PathBuf>,

    /// Folder for the results: DIR/<pattern>/<scenario>/
    #[arg(long, value_name = "DIR", default_value = "out")]
    out: PathBuf,

    /// Write no files
    #[arg(long, conflicts_with_all = ["png", "out"])]
    no_files: bool,

    /// Write the trace, the charts and the summary, but no page
    #[arg(long, conflicts_with_all = ["no_files", "open", "window"])]
    no_page: bool,

    /// Run each scenario again in a new process, and compare the traces
    #[arg(long, conflicts_with = "no_files")]
    verify: bool,

    /// For programs as nodes: replay the tape.jsonl of an earlier run, and start no program
    #[arg(long, value_name = "FILE", conflicts_with = "verify")]
    tape: Option<PathBuf>,
    /// Do not ask before scenarios in a folder start programs
    #[arg(long, short)]
    yes: bool,
    /// Open the run's page in a browser
    #[arg(long, conflicts_with = "no_files")]
    open: bool,

    /// The part of a long run that the page shows in full, such as 10s..12s
    #[arg(long, value_name = "FROM..TO", value_parser = explorer::window, conflicts_with = "no_files")]
    window: Option<Interval>,

    /// The language of the page: `en` or `zh-CN` [default: the variable FAULTLAB_LANG, or `en`]
    #[arg(long, value_name = "LANG", conflicts_with_all = ["no_files", "no_page"])]
    lang: Option<Locale>,

    /// Also write the charts as PNG
    #[arg(long)]
    png: bool,

    /// Also write the results as a JUnit file, which most CI systems show
    #[arg(long, value_name = "FILE")]
    junit: Option<PathBuf>,

    /// Also print annotations for GitHub Actions, which show what failed beside the lines of the scenario
    #[arg(long)]
    github: bool,

    /// Print the summary as JSON, one line per run
    #[arg(long, conflicts_with = "quiet")]
    json: bool,

    /// Print one line per run
    #[arg(long, short)]
    quiet: bool,

    /// Print all details: every property, message kind and counter, and how the first property broke
    #[arg(long, short, conflicts_with_all = ["json", "quiet"])]
    verbose: bool,
}

pub(super) fn seed(text: &str) -> Result<u64, String> {
    let seed = text.parse().ok().filter(|seed| i64::try_from(*seed).is_ok());
    seed.ok_or_else(|| format!("a seed is a whole number from 0 to {}", i64::MAX))
}

/// One run, for the table at the end.
struct Row {
    outcome: Result<RunReport, Exit>,
    /// What it means that a self-check broke.
    blame: Option<String>,
    /// The guarantees that hold although a setting gives them up.
    unpromised: Vec<(&'static str, String)>,
    /// Whether the run was found to be repeatable; passed if this was not checked.
    verified: Exit,
    folder: Option<PathBuf>,
    course: Option<Course>,
}

pub(super) fn run(cx: &Context, arguments: &Arguments) -> super::Result {
    // The command may end before it knows the scenarios in these paths.
    junit::begin(cx, arguments.junit.as_deref(), &arguments.paths)?;
    let files = files::find(cx, &arguments.paths)?;
    if files.len() > 1 && arguments.write_explicit.is_some() {
        let message = "--write-explicit writes one scenario, but several were given";
        return Err(Failure::input(message, "name one file"));
    }
    if files.len() > 1 && arguments.open {
        return Err(Failure::input("--open opens one page, but several scenarios were given", "name one file"));
    }
    // One file was asked for, so its variants are left out.
    let is_single = arguments.write_explicit.is_some() || arguments.tape.is_some();
    let paths = if is_single { files } else { files::with_variants(cx, files) };
    if !arguments.yes && arguments.tape.is_none() {
        let is_named = |path: &Path| arguments.paths.iter().any(|named| files::file_of(named) == files::file_of(path));
        programs::confirm(cx, paths.iter().filter(|path| !is_named(path)))?;
    }
    let several = paths.len() > 1;
    let mut table = several.then(|| Table::of(cx, &paths)).filter(|_| !arguments.json && !arguments.quiet);
    if let Some(place) = &arguments.write_explicit {
        files::keep_inputs(place, &paths)?;
        files::check_file(cx, place)?;
    }
    junit::begin(cx, arguments.junit.as_deref(), &paths)?;
    let mut names = OrderedSet::new();
    let mut rows = Vec::new();
    for place in 0..paths.len() {
        let is_in_table = table.is_some() && !arguments.verbose;
        rows.push(one(cx, &paths, place, arguments, &mut names, is_in_table)?);
        if let Some(table) = table.as_mut().filter(|_| is_in_table) {
            output::result(&table.rows(&runs(&rows)))?;
        }
    }
    let charts = variants::write_charts(cx, &paths, &rows, arguments.png)?;
    if let Some(table) = &mut table {
        output::result(&end(table, &rows, &charts, arguments))?;
    }
    Ok(exit(&rows))
}

/// Runs one scenario and prints what came of it, unless a table will.
fn one(
    cx: &Context,
    paths: &[PathBuf],
    place: usize,
    arguments: &Arguments,
    names: &mut OrderedSet<PathBuf>,
    is_in_table: bool,
) -> super::Result<Row> {
    let (path, first) = (paths[place].clone(), place == 0);
    let outcome = simulate(cx, &path, &files::siblings(cx, paths, place), arguments, names);
    let is_for_ci = arguments.github || arguments.junit.is_some();
    let ci = is_for_ci.then(|| ci::Outcome::of(cx, &path, outcome.as_ref().map(|done| &done.report)));
    let outcome = outcome.map_err(Failure::report);
    if let Some(ci) = ci.as_ref().filter(|_| arguments.github) {
        ci::annotate(&path, ci);
    }
    ci.into_iter().for_each(|outcome| junit::note(cx, place, outcome));
    if let (false, Ok(done)) = (is_in_table, &outcome) {
        print(cx, &path, arguments, done, first)?;
    }
    // The page of a file leads to those of its variants.
    if let (true, Ok(Done { folder: Some(folder), .. })) = (arguments.open && first, &outcome) {
        explorer::open(&folder.join(results::PAGE));
    }
    let verified = match &outcome {
        Ok(Done { report, folder: Some(folder), .. }) if arguments.verify => {
            verify::verify(cx, &path, report.seed, (arguments.class, arguments.order), folder)
                .unwrap_or_else(Failure::report)
        }
        Ok(done) => done.replayed,
        Err(_) => Exit::Passed,
    };
    let blame = outcome.as_ref().ok().and_then(|done| text::first_blame(cx, &*done.scenario, &done.report));
    let unpromised =
        outcome.as_ref().map(|done| text::unpromised(cx, &*done.scenario, &done.report)).unwrap_or_default();
    let (folder, course) = outcome.as_ref().map(|done| (done.folder.clone(), done.course.clone())).unwrap_or_default();
    Ok(Row { outcome: outcome.map(|done| done.report), blame, unpromised, verified, folder, course })
}

fn runs(rows: &[Row]) -> Vec<Run<'_>> {
    rows.iter()
        .map(|row| Run { report: row.outcome.as_ref().ok(), blame: row.blame.as_deref(), unpromised: &row.unpromised })
        .collect()
}

/// What is printed after several runs: how many came to which verdict, and where their files are.
fn end(table: &mut Table<'_>, rows: &[Row], charts: &[PathBuf], arguments: &Arguments) -> String {
    let runs = runs(rows);
    let total = Table::total(&runs);
    if arguments.verbose {
        return format!("\n{}{total}", table.rows(&runs));
    }
    let files = if arguments.no_files { String::new() } else { fact("Files", &arguments.out.display().to_string()) };
    let gap = if files.is_empty() { "" } else { "\n" };
    let chart = if let [only] = charts { fact("Chart", &only.display().to_string()) } else { String::new() };
    format!("{gap}{files}{chart}{total}")
}

fn exit(rows: &[Row]) -> Exit {
    let exit = |row: &Row| match &row.outcome {
        Ok(report) => report.verdict.into(),
        Err(exit) => *exit,
    };
    rows.iter().map(|row| exit(row).max(row.verified)).max().unwrap_or(Exit::Passed)
}

/// A run, how long it took, where its files are, and the record of its first violation.
struct Done {
    scenario: Arc<dyn AnyScenario>,
    report: RunReport,
    took: Duration,
    folder: Option<PathBuf>,
    broken: Option<u64>,
    /// Where its trace is cut, and how to get all of it.
    cut: Option<String>,
    /// Whether it agreed with its tape; passed if it has none.
    replayed: Exit,
    /// What the chart of variants shows of it, if its file has any.
    course: Option<Course>,
}

fn simulate(
    cx: &Context,
    path: &Path,
    siblings: &[Sibling],
    arguments: &Arguments,
    names: &mut OrderedSet<PathBuf>,
) -> super::Result<Done> {
    let loaded = files::open_plan(cx, path, arguments.seed, arguments.class, arguments.order)?;
    programs::prepare_plan(cx, loaded.scenario(), arguments.seed, arguments.tape.is_some())?;
    let scenario = loaded.plan();
    explorer::check_window(arguments.window, &*scenario)?;
    match &arguments.tape {
        Some(tape) => programs::replay(&*scenario, tape)?,
        None if arguments.verify => programs::check_repeatable(cx, path, &*scenario, "--verify")?,
        None => programs::check(cx, path, &*scenario)?,
    }
    let planned = arguments.out.join(scenario.pattern()).join(files::results_of(cx, path));
    let folder = (!arguments.no_files).then(|| unique(planned.clone(), names));
    if let Some(folder) = &folder {
        files::check_results(cx, folder, |name| results::NAMES.contains(&name))?;
    }
    let options = RunOptions { seed: arguments.seed, trace: !arguments.no_files };
    let (report, took, broken, cut, course) = std::thread::scope(|scope| -> super::Result<_> {
        let shown = !arguments.no_files && !arguments.no_page;
        let states = shown.then(|| scope.spawn(|| explorer::states(&*scenario, &options, arguments.window)));
        let begun = Instant::now();
        let mut wanted = ops::run::Options::default();
        wanted.trace = options.trace;
        wanted.controls = false;
        let mut report = programs::with_progress(&*scenario, || ops::run(&loaded, &wanted, &mut Control::default()))?;
        let took = begun.elapsed();
        // Only now, so that the speed is that of one run.
        scenario.check_causes(&mut report);
        if let Some(place) = &arguments.write_explicit {
            write_explicit(cx, place, path, arguments, &*scenario, &report)?;
        }
        if let Some(misfit) = scenario.story_in(&report).and_then(|story| story.misfit) {
            warn_of_story(cx, path, &misfit);
        }
        let broken = first_violation(&report).filter(|_| shown);
        let cut = cut(&report);
        let course = if siblings.is_empty() { None } else { variants::course(path, &report) };
        if let Some(folder) = &folder {
            // If another scenario of this command has the same name, a link might lead to the wrong page.
            let siblings = if *folder == planned { siblings } else { &[] };
            // Scripts that set the variable to another language ran before pages knew it, so that is no mistake.
            let locale = Locale::chosen(arguments.lang).unwrap_or_default();
            let page = || {
                let states = states?;
                let states = || Some(states.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)));
                Some(
                    Ready::new(cx, &*scenario, &options, &report, arguments.window, states)?
                        .beside(siblings)
                        .page_in(locale),
                )
            };
            let again = text::replay(cx, path, &replay(arguments));
            results::write(cx, &*scenario, &report, page, folder, &again, arguments.png)
                .map_err(|refused| refused.or("--no-files to write nothing"))?;
            // A folder of scenarios should not keep all their traces in memory.
            report.trace = None;
        }
        Ok((report, took, broken, cut, course))
    })?;
    let replayed = programs::explain_stop(&*scenario);
    Ok(Done { scenario, report, took, folder, broken, cut, replayed, course })
}

/// A story that no longer fits says nothing about the system, so it does not change the verdict.
fn warn_of_story(cx: &Context, path: &Path, Misfit { list, index, message, help, .. }: &Misfit) {
    let keys = ["story".to_owned(), (*list).to_owned(), index.to_string()];
    let line = files::text_of(cx, path).and_then(|text| ci::line_of(&text, &keys)).unwrap_or(1);
    let file = files::file_of(path);
    let step = format!("{}{}", index + 1, if *list == "cured" { " with the cure" } else { "" });
    output::note(&format!("note: {}:{line}: the story is not told, because of its step {step}", file.display()));
    output::note(&format!("  cause: {message}\n  help: {help}"));
}

/// Runs the scenario at `path` for another command, and writes all that a run leaves. Returns the address of its page.
pub(super) fn record(cx: &Context, scenario: &dyn AnyScenario, path: &Path, folder: &Path) -> super::Result<String> {
    let options = RunOptions { seed: None, trace: true };
    let mut report = scenario.run(&options);
    scenario.check_causes(&mut report);
    let shown = || Some(Ready::new(cx, scenario, &options, &report, None, || None)?.page());
    results::write(cx, scenario, &report, shown, folder, &text::replay_written(cx, path), false)?;
    Ok(page(folder, first_violation(&report)))
}

/// Where the trace of a run with a call graph is cut, and how to get all of it. Such runs keep a short trace by default.
fn cut(report: &RunReport) -> Option<String> {
    let trace = report.trace.as_ref().filter(|trace| trace.left_out > 0 && report.graph().is_some())?;
    let last = timeline::ends(trace).1?;
    let all = (trace.records.len() as u64 + trace.left_out).next_multiple_of(10_000);
    Some(format!("ends at {}; --set limits.trace={all} keeps all of it", words::seconds(last)))
}

/// The record of the first violation that is told.
fn first_violation(report: &RunReport) -> Option<u64> {
    let told = report.failures.first()?.property;
    let is_it = |record: &&Record| matches!(&record.what, RecordKind::Violation { property, .. } if property == told);
    report.trace.as_ref()?.records.iter().find(is_it).map(|record| record.id.0)
}

/// The options that give the same run again.
fn replay(arguments: &Arguments) -> String {
    let seed = arguments.seed.map(|seed| format!(" --seed {seed}")).unwrap_or_default();
    match arguments.class {
        Class::Written => seed,
        class => format!("{seed} --class {class}{}", text::order_option(&arguments.order.to_string())),
    }
}

/// Writes the run as a scenario of explicit faults.
fn write_explicit(
    cx: &Context,
    place: &Path,
    path: &Path,
    arguments: &Arguments,
    scenario: &dyn AnyScenario,
    report: &RunReport,
) -> super::Result<()> {
    let remark = format!("The run of {}{}, with fixed fault times.", path.display(), replay(arguments));
    files::write(cx, place, &programs::portable(scenario.explicit(&report.struck), place).text(&[remark]))?;
    output::wrote(place);
    Ok(())
}

fn print(cx: &Context, path: &Path, arguments: &Arguments, done: &Done, first: bool) -> super::Result<()> {
    let Done { scenario, report, took, folder, broken, cut, .. } = done;
    if arguments.json {
        return output::data(&json(cx, path, &**scenario, report));
    }
    if arguments.quiet {
        return output::result(&text::line(path, report));
    }
    let details = folder.as_ref().map(|folder| match arguments.no_page {
        true => folder.display().to_string(),
        // The call graph says more about a bad run than the moment at which it was judged.
        false if report.graph().is_some() && !arguments.verbose => page(folder, None),
        false => page(folder, *broken),
    });
    let options = replay(arguments);
    if !arguments.verbose {
        let pointers = [
            ("Details", details.unwrap_or_default()),
            ("Trace", wrapped(cut.as_deref().unwrap_or_default(), FACT)),
            ("Replay", text::replay(cx, path, &options)),
        ];
        let pointers: String = pointers.iter().map(|(name, text)| fact(name, text)).collect();
        let brief = text::brief(cx, &**scenario, report);
        return output::result(&format!("{brief}{pointers}\n{}\n", text::conclusion(report)));
    }
    let gap = if first { "" } else { "\n" };
    output::result(&format!("{gap}{}", text::full(cx, path, &**scenario, report, &options)))?;
    output::note(&text::speed(report, *took));
    if let Some(cut) = cut {
        output::note(&format!("The trace {cut}"));
    }
    if let Some(folder) = folder {
        output::wrote(folder);
        if let (Some(page), Some(_)) = (details, broken) {
            output::note(&format!("What led to it: {page}"));
        }
    }
    Ok(())
}

/// Where the run can be looked at: at its first violation, if there is one.
fn page(folder: &Path, broken: Option<u64>) -> String {
    let event = broken.map(|record| format!("#event={record}&past")).unwrap_or_default();
    format!("{}{event}", folder.join(results::PAGE).display())
}

/// A folder that no other run of this command has: scenarios in different folders may share a name.
fn unique(folder: PathBuf, names: &mut OrderedSet<PathBuf>) -> PathBuf {
    let numbered = |number: u32| match number {
        1 => folder.clone(),
        _ => PathBuf::from(format!("{}-{number}", folder.display())),
    };
    let free = (1..).map(numbered).find(|candidate| !names.contains(candidate)).expect("there are numbers enough");
    names.insert(free.clone());
    free
}

fn json(cx: &Context, path: &Path, scenario: &dyn AnyScenario, report: &RunReport) -> String {
    #[derive(serde::Serialize)]
    struct Line<'a> {
        file: String,
        #[serde(flatten)]
        summary: text::Json<'a>,
    }

    let line = Line { file: path.display().to_string(), summary: text::Json::of(cx, scenario, report) };
    crate::json::line(&line)
}
