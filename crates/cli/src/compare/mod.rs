//! `faultlab compare`: two runs in one page, on the same axis of time.

mod same_faults;

use super::explorer::{self, Ready};
use super::files::{self, Place};
use super::numbers::{count, moment};
use super::output::{self};
use super::{Context, Exit, programs, text};
use faultlab_core::sim::End;
use faultlab_report::timeline::Interval;
use faultlab_scenario::{AnyScenario, Class, Orders, RunOptions, RunReport};
use same_faults::Figures;
use std::path::{Path, PathBuf};

/// Show two runs side by side, such as a naive and a correct version, two seeds or two settings
///
/// The command simulates both runs. One page shows them on the same time axis and marks the first difference. Without B, the second run
/// is scenario A with the changes of --set and --other-seed. The verdicts do not affect the exit code.
#[derive(clap::Args)]
pub(super) struct Arguments {
    /// A scenario file
    #[arg(value_name = "A")]
    left: PathBuf,

    /// A second scenario file [default: A]
    #[arg(value_name = "B", required_unless_present_any = ["set", "other_seed"])]
    right: Option<PathBuf>,

    /// Use this seed for both runs, instead of the scenarios' seeds
    #[arg(long, value_name = "N", value_parser = super::run::seed, allow_negative_numbers = true)]
    seed: Option<u64>,

    /// Use this seed for the second run
    #[arg(long, value_name = "N", value_parser = super::run::seed, allow_negative_numbers = true)]
    other_seed: Option<u64>,

    /// Change a setting of the second run, such as config.pre_vote=true or network.loss=1%. An empty value, as in config.bug=, removes the
    /// setting. The option may be repeated
    #[arg(long, value_name = "KEY=VALUE")]
    set: Vec<String>,

    /// Give B the faults, network, disks and duration of A, and compare their latency and recovery. For a model and real servers
    #[arg(long, requires = "right")]
    same_faults: bool,

    /// With --same-faults: measure so many seeds in a row. The page shows the first
    #[arg(long, value_name = "N", requires = "same_faults", value_parser = clap::value_parser!(u32).range(1..))]
    seeds: Option<u32>,

    /// The part of long runs that the page shows in full
    #[arg(long, value_name = "FROM..TO", value_parser = explorer::window)]
    window: Option<Interval>,

    /// Folder for the page: DIR/compare/<A>--<B>/report.html
    #[arg(long, value_name = "DIR", default_value = "out")]
    out: PathBuf,

    /// Open the page in a browser
    #[arg(long)]
    open: bool,
}

/// One of the two runs.
struct Side {
    scenario: Box<dyn AnyScenario>,
    options: RunOptions,
    report: RunReport,
}

pub(super) fn run(cx: &Context, arguments: &Arguments) -> super::Result {
    let right = arguments.right.as_deref().unwrap_or(&arguments.left);
    let written = files::load(cx, &arguments.left)?;
    let mut changed = load_changed(cx, right, &arguments.set)?;
    if arguments.same_faults {
        changed = same_faults::transfer(cx, &*written, &*changed, right)?;
        programs::check(cx, &arguments.left, &*written)?;
        programs::check(cx, right, &*changed)?;
    }
    let one = Side::run(written, arguments.seed, arguments.window)?;
    let other = Side::run(changed, arguments.other_seed.or(arguments.seed), arguments.window)?;
    let page = page(cx, &one, &other, arguments.window);
    let name = |path: &Path| files::results_of(cx, path).display().to_string().replace("/variants/", "-");
    let folder = arguments.out.join("compare").join(format!("{}--{}", name(&arguments.left), name(right)));
    files::keep_inputs(&folder.join("report.html"), &[arguments.left.as_path(), right])?;
    files::write_at(cx, &folder.join("report.html"), Place::Results, page)?;
    output::result(&told(arguments, right, &one.report, &other.report))?;
    if arguments.same_faults {
        let figures = [&one, &other].map(|side| side.figures(arguments.seeds.unwrap_or(1)));
        output::result(&format!("\n{}", same_faults::table(&figures)))?;
    }
    let place = folder.join("report.html");
    output::wrote(&place);
    if arguments.open {
        explorer::open(&place);
    }
    Ok(Exit::Passed)
}

impl Side {
    fn run(scenario: Box<dyn AnyScenario>, seed: Option<u64>, window: Option<Interval>) -> super::Result<Self> {
        explorer::check_window(window, &*scenario)?;
        // Programs keep their logs with the scenario of that seed.
        let scenario = match seed.filter(|_| faultlab_programs::Scenario::of(&*scenario).is_some()) {
            Some(seed) => scenario.draw(Class::Written, Orders::default(), seed),
            None => scenario,
        };
        let options = RunOptions { seed, trace: true };
        let mut report = scenario.run(&options);
        scenario.check_causes(&mut report);
        Ok(Self { scenario, options, report })
    }

    /// The figures of this run, and of the seeds that follow.
    fn figures(&self, seeds: u32) -> Vec<Figures> {
        let options = |step: u32| RunOptions { seed: Some(self.report.seed.wrapping_add(step.into())), trace: true };
        let others = (1..seeds).map(|step| Figures::of(&self.scenario.run(&options(step))));
        [Figures::of(&self.report)].into_iter().chain(others).collect()
    }

    fn ready<'a>(&'a self, cx: &'a Context, window: Option<Interval>) -> Ready<'a> {
        Ready::new(cx, &*self.scenario, &self.options, &self.report, window, || None).expect("a trace was kept")
    }
}

fn page(cx: &Context, one: &Side, other: &Side, window: Option<Interval>) -> String {
    faultlab_render::explorer::compare(&one.ready(cx, window).shown(), &other.ready(cx, window).shown())
}

/// The scenario with some of its settings changed.
fn load_changed(cx: &Context, path: &Path, changes: &[String]) -> super::Result<Box<dyn AnyScenario>> {
    let loaded = files::open(cx, path)?;
    if changes.is_empty() {
        return Ok(loaded.into_scenario());
    }
    let mut table = faultlab_ops::changes::table_of(&loaded.text(), changes)?;
    // Only one run is shown, and a change need not suit the others.
    table.remove("variants");
    tell(&mut table, changes);
    Ok(faultlab_ops::load_table(&cx.patterns, &loaded.source().name, &table, changes)?.0)
}

/// Says in the title what was changed, so that the runs can be told apart. What breaks as the file stands need not break any more, so it
/// is no longer expected to.
fn tell(table: &mut toml::Table, changes: &[String]) {
    let words = changes.iter().map(|change| match change.split_once('=') {
        Some((key, "")) => format!("without {key}"),
        _ => format!("with {change}"),
    });
    if let Some(toml::Value::String(title)) = table.get_mut("title") {
        *title = format!("{title}, {}", words.collect::<Vec<_>>().join(", "));
    }
    let expect = table.get_mut("expect").and_then(toml::Value::as_table_mut);
    if let Some(expect) = expect.filter(|_| !changes.iter().any(|change| change.starts_with("expect"))) {
        expect.remove("violates");
    }
}

/// The verdicts, and where the runs part.
fn told(arguments: &Arguments, right: &Path, one: &RunReport, other: &RunReport) -> String {
    let parts = if arguments.same_faults { String::new() } else { parts(one, other) + "\n" };
    format!("A {}B {}{parts}", text::line(&arguments.left, one), text::line(right, other))
}

fn parts(one: &RunReport, other: &RunReport) -> String {
    let traces = [one, other].map(|report| report.trace.as_ref().expect("a trace was kept"));
    let common = traces[0].records.iter().zip(&traces[1].records).take_while(|(one, other)| one == other).count();
    let records = count(common as u64, "record");
    let is_cut = traces.iter().any(|trace| trace.records.len() == common && trace.left_out > 0);
    let first = traces.iter().filter_map(|trace| trace.records.get(common)).map(|record| record.time).min();
    match first.filter(|_| !is_cut) {
        Some(time) => format!("They part at {}, after {records} in common", moment(time)),
        // A digest covers the whole run.
        None if is_cut && one.digest != other.digest => {
            format!("They part after the {records} that a trace keeps; raise `trace` in [limits] to see where")
        }
        None if is_cut || one.end == End::EventLimit || other.end == End::EventLimit => {
            format!("The first {records} agree. A limit was reached, so the rest is unknown")
        }
        None => "They are the same, record by record".into(),
    }
}
