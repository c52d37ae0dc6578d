//! A scenario of programs. It wraps an ordinary scenario of [`Nodes`], and differs from it in four ways:
//!
//! - It has a tape, so that its programs run once however often the run is looked at.
//! - It finds files beside the scenario, and fills in defaults that depend on the duration (`file`).
//! - It refuses faults that cannot be injected into a program (`refusals`).
//! - A sweep draws only the faults that the program claims to tolerate (`plans`).

mod file;
mod pattern;
mod plans;
mod refusals;

#[doc(hidden)]
pub use file::commands;
pub use pattern::Process;

use super::message::{Directory, Msg};
use super::node::{Session, Stop, Tape};
use super::properties::seat;
use super::settings::Timing;
use super::{Nodes, consent};
use faultlab_check::Verdict;
use faultlab_core::engine::trace::RecordId;
use faultlab_core::engine::{NodeId, Span};
use faultlab_report::states::States;
use faultlab_report::timeline::Interval;
use faultlab_scenario::{
    Added, AnyPattern, AnyScenario, Class, Cutoff, Document, Orders, Problem, RunOptions, RunReport, ScenarioError,
    Status,
};
use file::File;
use std::any::Any;
use std::sync::{Arc, OnceLock};

#[doc(hidden)]
pub struct Scenario {
    file: File,
    variants: Vec<(String, File)>,
    /// The scenario of the completed file.
    inner: Box<dyn AnyScenario>,
    tape: Arc<Tape>,
    recorded: OnceLock<()>,
}

impl Scenario {
    fn new(file: File, seed: Option<u64>) -> Result<Self, ScenarioError> {
        let (tape, mut added) = (Arc::<Tape>::default(), Added::default());
        let (config, shared) = (file.config.clone(), tape.clone());
        let origin = file.origin.clone();
        let directory = Directory::of(&file.config, &file.load);
        let tears_writes = file.tears_writes();
        added.world::<Msg>(move |make| {
            let world = make();
            seat(&world).attach(Session::new(origin.clone(), config.clone(), directory, tears_writes, shared.clone()));
            world
        });
        let inner = Nodes.load_with("", &file.completed().text(&[]), &added)?;
        let inner = inner.draw(Class::Written, Orders::default(), seed.unwrap_or(inner.seed()));
        Ok(Self { file, variants: Vec::new(), inner, tape, recorded: OnceLock::new() })
    }

    /// The scenario behind the trait, if it is one of programs.
    #[doc(hidden)]
    pub fn of(scenario: &dyn AnyScenario) -> Option<&Self> {
        scenario.as_any()?.downcast_ref()
    }

    #[doc(hidden)]
    pub fn tape(&self) -> &Tape {
        &self.tape
    }

    /// What it runs, with its environment variables.
    #[doc(hidden)]
    pub fn command(&self) -> String {
        consent::command_line(&self.file.config)
    }

    /// The name under which it was loaded.
    #[doc(hidden)]
    pub fn origin(&self) -> &str {
        &self.file.origin
    }

    #[doc(hidden)]
    pub fn is_in_real_time(&self) -> bool {
        self.file.config.time == Timing::Real
    }

    /// Why a program cannot be started, with its place in the scenario's text. It executes no instruction of any program.
    #[doc(hidden)]
    pub fn obstacle(&self, text: &str) -> Option<Problem> {
        let config = &self.file.config;
        let directory = Directory::of(config, &self.file.load);
        let path_of = |node: NodeId| match config.program_of(node) {
            _ if directory.is_driver(node) => "config.driver".into(),
            Some(place) => format!("config.program.{place}.command"),
            None => "config.command".to_owned(),
        };
        let mut tried = Vec::new();
        directory.machines().find_map(|node| {
            let path = Some(path_of(node)).filter(|path| !tried.contains(path))?;
            tried.push(path.clone());
            let start = config.start_of(node, directory);
            let try_in = |folder| consent::start(self.origin(), config, &start, &folder, 0);
            let trouble = match config.time {
                Timing::Simulated => tether::Folder::new().and_then(try_in).err()?,
                Timing::Told | Timing::Real => start.launch.executable().err()?,
            };
            let Stop { message, help, .. } = Stop::of(&trouble, false);
            let place = refusals::locate(text, &path.split('.').collect::<Vec<_>>());
            Some(Problem::new(place, format!("`{}` {message}", start.launch.command[0]), help.to_owned()))
        })
    }

    /// The same scenario under another seed, which needs another tape.
    fn reseeded(&self, seed: u64) -> Self {
        Self::new(self.file.clone(), Some(seed)).expect("the file was read before")
    }
}

/// Numbers that were measured after the programs had been stopped say nothing about them.
fn without_bounds(mut report: RunReport) -> RunReport {
    report.expectations.iter_mut().for_each(|expectation| expectation.status = Status::Unknown);
    if !report.expectations.is_empty() && report.properties.iter().all(|property| property.status != Status::Unmet) {
        report.verdict = Verdict::Unknown;
    }
    report
}

impl AnyScenario for Scenario {
    fn run(&self, options: &RunOptions) -> RunReport {
        if let Some(seed) = options.seed.filter(|seed| *seed != self.seed()) {
            return self.reseeded(seed).run(options);
        }
        let mut first = None;
        self.recorded.get_or_init(|| first = Some(self.inner.run(options)));
        let report = first.unwrap_or_else(|| self.inner.run(options));
        if self.tape.stop().is_some() { without_bounds(report) } else { report }
    }

    fn shrinking_pattern(&self) -> Option<Box<dyn AnyPattern + '_>> {
        Some(Box::new(pattern::Candidates(&self.file)))
    }

    /// A run that is cut off leaves a part of a tape, so it gets a tape of its own.
    fn run_until(&self, seed: u64, cutoff: Cutoff) -> RunReport {
        self.reseeded(seed).inner.run_until(seed, cutoff)
    }

    fn states(&self, options: &RunOptions, window: Interval, last: RecordId) -> States {
        if let Some(seed) = options.seed.filter(|seed| *seed != self.seed()) {
            return self.reseeded(seed).states(options, window, last);
        }
        self.recorded.get_or_init(|| drop(self.inner.run(&RunOptions::default())));
        self.inner.states(options, window, last)
    }

    fn draw(&self, class: Class, orders: Orders, seed: u64) -> Box<dyn AnyScenario> {
        Box::new(if class == Class::Written { self.reseeded(seed) } else { plans::draw(self, class, orders, seed) })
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
        Some(Box::new(Self::new(file.clone(), None).ok()?))
    }

    fn as_any(&self) -> Option<&dyn Any> {
        Some(self)
    }

    faultlab_scenario::forward! { |this| this.inner;
        title: &str, about: &str, pattern: &'static str, seed: u64, duration: Span, violates: &[String],
        nodes: Vec<(String, bool)>, faults: Vec<&'static str>
    }
}
