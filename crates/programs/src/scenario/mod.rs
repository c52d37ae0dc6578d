//! A scenario of programs. It wraps an ordinary scenario of [`Nodes`], and differs from it in five ways:
//!
//! - It has a tape, so that its programs run once however often the run is looked at.
//! - It finds files beside the scenario, and fills in defaults that depend on the duration (`file`).
//! - It refuses faults that cannot be injected into a program (`refusals`).
//! - A sweep draws only the faults that the program claims to tolerate (`plans`). It may be `guided` by its earlier runs, or try each
//!   of the `crash_points`.
//! - It tells a failure by the requests and the logs of its programs (`explanation`).

mod crash_points;
mod explanation;
mod file;
mod findings;
mod guided;
mod overlaps;
mod pattern;
mod plans;
mod refusals;

pub use file::commands;
pub use pattern::Process;

use super::machines::{Machine, possible_programs};
use super::message::Msg;
use super::node::{Plan, Session, Stop, Tape, last_of, setup};
use super::properties::{self, seat};
use super::settings::Timing;
use super::{Nodes, consent};
use faultlab_core::engine::cancel::Cancellation;
use faultlab_core::engine::trace::RecordId;
use faultlab_core::engine::{NodeId, Span};
use faultlab_core::sim::End;
use faultlab_ptrace::{Step, Trouble};
use faultlab_report::failure::Failure;
use faultlab_report::states::States;
use faultlab_report::timeline::Interval;
use faultlab_scenario::{
    Added, AnyPattern, AnyScenario, Class, Cutoff, Document, Orders, Problem, RunOptions, RunReport, ScenarioError,
};
use file::File;
use std::any::Any;
use std::path::PathBuf;
use std::sync::{Arc, OnceLock};

pub struct Scenario {
    file: File,
    variants: Vec<(String, File)>,
    /// The scenario of the completed file, and the same for the replay of a tape of version 1.
    inner: Box<dyn AnyScenario>,
    former: OnceLock<Box<dyn AnyScenario>>,
    /// Its number, if it is a crash point or a guided plan. That stands for its seed.
    point: Option<u64>,
    /// The guided plans that were derived from it so far.
    search: Arc<guided::Search>,
    /// If it is such a plan: where its first run leaves what later plans need to know.
    observed: Option<guided::Observed>,
    tape: Arc<Tape>,
    recorded: OnceLock<()>,
    /// Under which file system its failure shows.
    disk: OnceLock<String>,
}

/// The ordinary scenario that runs a file with this tape.
fn ordinary(file: &File, seed: Option<u64>, tape: &Arc<Tape>) -> Result<Box<dyn AnyScenario>, ScenarioError> {
    let plan = Arc::<OnceLock<Arc<Plan>>>::default();
    let mut added = Added::default();
    let (shared_plan, shared_tape) = (plan.clone(), tape.clone());
    added.world::<Msg>(move |make| {
        let mut world = make();
        world.allow_overtime(properties::overtime);
        let plan = shared_plan.get().expect("it is set before any run");
        seat(&world).attach(Session::new(plan.clone(), shared_tape.clone()));
        world
    });
    let written = Nodes.load_with("", &file.completed(tape.rules().is_version_1).text(&[]), &added)?;
    let seed = seed.unwrap_or(written.seed());
    plan.get_or_init(|| Arc::new(file.plan(seed)));
    Ok(written.draw(Class::Written, Orders::default(), seed).with_cancellation(file.cancellation.as_ref()))
}

impl Scenario {
    fn new(file: File, seed: Option<u64>) -> Result<Self, ScenarioError> {
        let tape = Arc::default();
        Ok(Self {
            inner: ordinary(&file, seed, &tape)?,
            file,
            variants: Vec::new(),
            former: OnceLock::new(),
            point: None,
            search: Arc::default(),
            observed: None,
            tape,
            recorded: OnceLock::new(),
            disk: OnceLock::new(),
        })
    }

    /// The scenario that its runs use.
    fn running(&self) -> &dyn AnyScenario {
        &**self.former.get().unwrap_or(&self.inner)
    }

    /// Lets it replay the tape in a file, and start no program.
    pub fn replay(&self, file: &mut dyn std::io::Read) -> serde_json::Result<()> {
        self.tape.read(file)?;
        if self.tape.rules().is_version_1
            && let Ok(former) = ordinary(&self.file, Some(self.inner.seed()), &self.tape)
        {
            self.former.get_or_init(|| former);
        }
        Ok(())
    }

    /// The scenario behind the trait, if it is one of programs.
    pub fn of(scenario: &dyn AnyScenario) -> Option<&Self> {
        scenario.as_any()?.downcast_ref()
    }

    pub fn tape(&self) -> &Tape {
        &self.tape
    }

    /// What it runs, with its environment variables.
    pub fn command(&self) -> String {
        consent::command_line(&self.file.config)
    }

    /// The name under which it was loaded.
    pub fn origin(&self) -> &str {
        &self.file.origin
    }

    pub fn is_in_real_time(&self) -> bool {
        self.file.config.time == Timing::Real
    }

    /// Whether its processes can be killed or suspended.
    pub fn is_in_simulated_time(&self) -> bool {
        self.file.config.time == Timing::Simulated
    }

    /// Whether it has `tolerates`, although sweeps draw their faults from its `[nemesis]`.
    pub fn ignores_tolerates(&self) -> bool {
        self.file.config.tolerates.is_some() && self.file.document.0.contains_key("nemesis")
    }

    /// Under which file system its run has failed, if a power failure has lost anything in it.
    pub fn disk(&self) -> Option<&str> {
        self.disk.get().map(String::as_str)
    }

    /// The operations that its test has printed, as a file for `faultlab judge`.
    pub fn history(&self) -> Option<String> {
        Some(properties::history(&self.tape, self.file.config.test.as_ref()?.model.as_ref()?))
    }

    /// For each service or other program: its name, its executable and the other files in its command, and its `PATH`.
    pub fn programs(&self) -> Vec<(String, Vec<PathBuf>, String)> {
        let plan = self.file.plan(0);
        let describe = |(node, machine): (NodeId, &Machine)| {
            let launch = plan.machines.start_of(node, &plan.config).launch;
            let arguments =
                launch.command[1..].iter().map(PathBuf::from).filter(|path| path.is_absolute() && path.is_file());
            let own = launch.env.iter().find(|(name, _)| name == "PATH").map(|(_, path)| path.clone());
            let path = own.unwrap_or_else(faultlab_ptrace::Launch::inherited_path);
            let in_path = |word| std::env::split_paths(&path).map(|it| it.join(word)).find(|file| file.is_file());
            let script = launch.command.iter().skip(1).filter(|_| matches!(&*launch.command[0], "sh" | "bash"));
            let in_script = script.flat_map(|text| possible_programs(text)).filter_map(in_path);
            let files = [launch.executable().ok()?].into_iter().chain(arguments).chain(in_script).collect();
            Some((machine.service.clone(), files, path))
        };
        distinct(&plan).into_iter().filter_map(describe).collect()
    }

    /// Why a program cannot be started, with its place in the scenario's text. It runs the setups, and no other program.
    pub fn obstacle(&self, text: &str) -> Option<Problem> {
        let plan = self.file.plan(0);
        distinct(&plan).into_iter().find_map(|(node, machine)| {
            let start = plan.machines.start_of(node, &plan.config);
            let launch = |folder| consent::start(&plan, &start.launch, &start.machine, &folder, 0).map(drop);
            let (key, program, failure) = match plan.config.time {
                Timing::Told | Timing::Real => (machine.key, &start.launch, start.launch.executable().err()?.into()),
                Timing::Simulated => match setup::new_folder(&plan, node, &start) {
                    Ok(folder) => (machine.key, &start.launch, Step::from(launch(folder).err()?)),
                    Err(step) if matches!(step.trouble, Some(Trouble::NoUser(_))) => ("user", &start.launch, *step),
                    Err(step) => ("setup", start.setup.as_ref().unwrap_or(&start.launch), *step),
                },
            };
            let trouble = failure.trouble.as_ref()?;
            let Stop { message, help, .. } = Stop::of(trouble, machine.job, false);
            let (message, help) = match (key, trouble) {
                ("setup", Trouble::Ended(how)) => {
                    (format!("the setup of `{}` failed ({how})", machine.service), SETUP_HELP)
                }
                ("setup", Trouble::NotRun(why)) if why == setup::ENDLESS => (
                    format!("the setup of `{}` failed: {why}", machine.service),
                    "a setup must end; start the server in `command`",
                ),
                ("setup", Trouble::Slow) => (
                    format!("the setup of `{}` took more than {} times `max_time` of real time", machine.service, setup::PATIENCE),
                    "raise `max_time` in [config] if the setup is large or the machine is busy; otherwise look for a loop that never waits",
                ),
                _ => (format!("`{}` {message}", program.command[0]), help),
            };
            let said = last_of(failure.log.iter())
                .into_iter()
                .filter(|line| !line.is_empty())
                .map(|line| format!("its log: {line}"));
            let said: Vec<String> =
                said.chain(failure.notices.iter().filter_map(|it| Some(format!("it {}", it.doubt().or(it.remark())?)))).collect();
            let help = [&said[said.len().saturating_sub(8)..], &[help.to_owned()]].concat().join("\n");
            let path: Vec<&str> = machine.table.iter().map(String::as_str).chain([key]).collect();
            Some(Problem::new(refusals::locate(text, &path), message, help))
        })
    }

    /// The same scenario under another seed, which needs another tape.
    fn reseeded(&self, seed: u64) -> Self {
        let copy = |seed| Self::new(self.file.clone(), Some(seed)).expect("the file was read before");
        if self.file.config.crash_points {
            crash_points::draw(self, seed)
        } else if self.file.config.guided {
            guided::draw(self, seed)
        } else if self.point == Some(seed) {
            Self { point: self.point, ..copy(self.inner.seed()) }
        } else {
            copy(seed)
        }
    }

    /// Whether a seed is the number of a plan that is derived from other runs.
    fn has_numbered_plans(&self) -> bool {
        self.file.config.crash_points || self.file.config.guided
    }
}

const SETUP_HELP: &str =
    "it runs in the service's empty folder, with no other service; one that refuses to run as root needs a `user`";

/// The first node for each command of the file.
fn distinct(plan: &Plan) -> Vec<(NodeId, &Machine)> {
    let mut found: Vec<(NodeId, &Machine)> = Vec::new();
    // A built-in client has none.
    for (node, machine) in plan.machines.iter().filter(|(_, machine)| !machine.command.is_empty()) {
        if found.iter().all(|(_, other)| (&other.table, other.key) != (&machine.table, machine.key)) {
            found.push((node, machine));
        }
    }
    found
}

impl AnyScenario for Scenario {
    fn run(&self, options: &RunOptions) -> RunReport {
        if let Some(seed) = options.seed.filter(|seed| *seed != self.seed()) {
            return self.reseeded(seed).run(options);
        }
        let options = &RunOptions { seed: None, ..*options };
        let mut first = None;
        self.recorded.get_or_init(|| first = Some(guided::observing(self, || self.running().run(options))));
        self.complete(first.unwrap_or_else(|| self.running().run(options)), options)
    }

    /// A run that is cancelled leaves a part of a tape, so the copy shares only a whole one.
    fn with_cancellation(&self, cancellation: Option<&Cancellation>) -> Box<dyn AnyScenario> {
        let file = File { cancellation: cancellation.cloned(), ..self.file.clone() };
        let tape = if self.recorded.get().is_some() { self.tape.clone() } else { Arc::default() };
        Box::new(Self {
            inner: ordinary(&file, Some(self.inner.seed()), &tape).expect("the file was read before"),
            file,
            variants: self.variants.clone(),
            former: OnceLock::new(),
            point: self.point,
            search: self.search.clone(),
            observed: self.observed.clone(),
            tape,
            recorded: self.recorded.clone(),
            disk: self.disk.clone(),
        })
    }

    fn seed(&self) -> u64 {
        self.point.unwrap_or(self.inner.seed())
    }

    /// This card names what was drawn in its own way.
    fn card_with(&self, failure: &Failure, _: Vec<(&'static str, String)>, replay: &str) -> String {
        self.tell(failure, replay)
    }

    fn shrinking_pattern(&self) -> Option<Box<dyn AnyPattern + '_>> {
        Some(Box::new(pattern::Candidates::new(&self.file, &self.explicit(&[]))))
    }

    /// A run that is cut off leaves a part of a tape, so it gets a tape of its own. A whole one is kept for later runs.
    fn run_until(&self, seed: u64, cutoff: Cutoff) -> RunReport {
        let copy = self.reseeded(seed);
        // The number of a plan is not the seed of its run.
        let report = RunReport { seed, ..copy.inner.run_until(copy.inner.seed(), cutoff) };
        if report.end == End::Finished && seed == self.seed() && !self.has_numbered_plans() {
            self.tape.adopt(&copy.tape);
        }
        report
    }

    fn states(&self, options: &RunOptions, window: Interval, last: RecordId) -> States {
        if let Some(seed) = options.seed.filter(|seed| *seed != self.seed()) {
            return self.reseeded(seed).states(options, window, last);
        }
        self.recorded.get_or_init(|| drop(self.running().run(&RunOptions::default())));
        self.running().states(&RunOptions { seed: None, ..*options }, window, last)
    }

    fn draw(&self, class: Class, orders: Orders, seed: u64) -> Box<dyn AnyScenario> {
        let is_drawn = class != Class::Written && !self.has_numbered_plans();
        Box::new(if is_drawn { plans::draw(self, class, orders, seed) } else { self.reseeded(seed) })
    }

    fn numbered_plans(&self) -> Option<u64> {
        self.runs_of_crash_points().or(self.is_guided().then_some(1))
    }

    fn document(&self) -> Document {
        file::with(self.file.document.clone(), &self.inner.document(), &["seed"])
    }

    fn explicit(&self, targets: &[Vec<Vec<String>>]) -> Document {
        file::with(self.document(), &self.inner.explicit(targets), &["nemesis", "fault", "expect"])
    }

    fn variants(&self) -> Vec<&str> {
        self.variants.iter().map(|(name, _)| name.as_str()).collect()
    }

    fn variant(&self, name: &str) -> Option<Box<dyn AnyScenario>> {
        let (_, file) = self.variants.iter().find(|(known, _)| known == name)?;
        Some(Box::new(Self::new(File { cancellation: self.file.cancellation.clone(), ..file.clone() }, None).ok()?))
    }

    fn as_any(&self) -> Option<&dyn Any> {
        Some(self)
    }

    fn story_in(&self, report: &RunReport) -> Option<faultlab_scenario::Story> {
        self.inner.story_in(report)
    }

    faultlab_scenario::forward! { |this| this.inner;
        title: &str, about: &str,
        pattern: &'static str, duration: Span, violates: &[String],
        nodes: Vec<(String, bool)>, faults: Vec<&'static str>
    }
}
