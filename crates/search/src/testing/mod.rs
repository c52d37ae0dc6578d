//! Property tests. The facade's module `testing` describes them for users.

pub mod conversations;
mod drive;
mod exhaustive;
mod fixed;
mod foreign;
mod outcome;
mod page;
pub mod part;
mod property;
mod regressions;
mod repeat;
mod search;
pub mod service;
pub mod store;
mod tested;
#[cfg(test)]
mod tests;

#[doc(inline)]
pub use crate::__ensure as ensure;
pub use exhaustive::Exhaustive;
pub use foreign::Foreign;
pub use outcome::{Broken, Found, Passed, TestFailure};
pub use property::{Always, always, invariant};

use crate::explore::mix::Mix;
use faultlab_check::Monitor;
use faultlab_core::actor::Protocol;
use faultlab_core::sim::World;
use faultlab_scenario::{AnyPattern, Class, Document, System, SystemPattern};
use regressions::Regressions;
use serde::Serialize;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use tested::Tested;

/// How many seeds a test runs at least if it does not say. A bug that needs two coincidences is easily missed by a hundred.
const SEEDS: u64 = 1_000;

/// A test of a small protocol goes on until it has handled so many events, which takes about a second. Counting events and not
/// seconds gives the same result on every machine.
const EVENTS: u64 = 1_000_000;

/// However few events its runs have, a test that does not say ends here.
const MOST_SEEDS: u64 = 20_000;

/// How many candidates a failure is shrunk by: some seconds at most.
const CANDIDATES: u32 = 2_000;

/// A property test: a pattern, a scenario of it, and how much to look at.
#[derive(Clone)]
pub struct Test {
    pattern: Tested,
    text: String,
    /// Sections that the test has as values.
    values: Vec<(&'static str, Result<toml::Value, String>)>,
    /// How many seeds, if the test says so.
    seeds: Option<u64>,
    mix: Option<Mix>,
    /// Whether the test has a function that drives the world.
    drives: bool,
    only: Vec<String>,
    /// The properties that it has added as functions.
    own: Vec<&'static str>,
    regressions: Option<PathBuf>,
    candidates: u32,
    /// How many of the first seeds are run twice.
    repeats: u64,
    file: Option<ScenarioFile>,
}

/// The file of a scenario that names other files.
#[derive(Clone)]
struct ScenarioFile {
    path: PathBuf,
    relocate: Arc<Relocate>,
}

/// Rewrites the paths in a scenario that is to be stored in this folder.
type Relocate = dyn Fn(&mut Document, &Path) + Send + Sync;

impl Test {
    /// A test of `pattern` under its default settings.
    pub fn of(pattern: &'static dyn AnyPattern) -> Self {
        Self::testing(Tested::known(pattern))
    }

    /// A test of a system that is a value, with its settings in its fields.
    pub fn system(system: impl System) -> Self {
        Self::testing(Tested::own(SystemPattern::new(system)))
    }

    /// A test of the scenario in a file. `relocate` rewrites the paths in a failure for the folder in which it is stored.
    pub fn of_file(
        pattern: impl AnyPattern + Send + 'static,
        path: PathBuf,
        text: String,
        relocate: impl Fn(&mut Document, &Path) + Send + Sync + 'static,
    ) -> Self {
        let file = Some(ScenarioFile { path, relocate: Arc::new(relocate) });
        Self { text, file, ..Self::testing(Tested::own(pattern)) }
    }

    fn testing(pattern: Tested) -> Self {
        Self {
            pattern,
            text: String::new(),
            values: Vec::new(),
            seeds: None,
            mix: None,
            drives: false,
            only: Vec::new(),
            own: Vec::new(),
            regressions: None,
            candidates: CANDIDATES,
            repeats: 0,
            file: None,
        }
    }

    /// What stands in a scenario file: settings, workload, network, faults. Title and pattern may be left out, and a run takes 5 s
    /// unless `duration` says otherwise. A second call replaces the text of the first.
    pub fn scenario(mut self, text: &str) -> Self {
        self.text = text.to_owned();
        self
    }

    /// The settings of the pattern as a value, in place of `[config]` in the text.
    pub fn config(self, settings: impl Serialize) -> Self {
        self.value("config", settings)
    }

    /// The settings of its load as a value, in place of `[workload]` in the text.
    pub fn workload(self, settings: impl Serialize) -> Self {
        self.value("workload", settings)
    }

    fn value(mut self, section: &'static str, settings: impl Serialize) -> Self {
        let value = toml::Value::try_from(settings).map_err(|error| error.to_string());
        self.values.push((section, value));
        self
    }

    /// Adds a property beside those of the pattern. `monitor` makes one for each run:
    ///
    /// ```
    /// use faultlab::against::raft::{Msg, Raft};
    /// use faultlab::sim::World;
    /// use faultlab::testing::{Test, always};
    ///
    /// let few = || always("one-leader", "Only one server is leader at a time", |world: &World<Msg>| {
    ///     let leaders = world.ids().filter(|id| world.is_up(*id) && world.node(*id).role() == "leader").count();
    ///     if leaders < 2 { Ok(()) } else { Err(format!("{leaders} servers are leader")) }
    /// });
    /// // Raft allows two leaders, in different terms.
    /// Test::of(&Raft).scenario("duration = '5s'").also(few).must_break("one-leader");
    /// ```
    ///
    /// The test fails if the monitor is for another protocol than that of the pattern.
    pub fn also<P: Protocol, M: Monitor<P> + 'static>(
        mut self,
        monitor: impl Fn() -> M + Send + Sync + 'static,
    ) -> Self {
        self.pattern.added.monitor::<P, M>(monitor);
        self
    }

    /// Lets a function drive the world of each run: it waits until it sees something, and then crashes a node, holds messages or asks a client.
    ///
    /// ```
    /// use faultlab::against::raft::{Msg, Raft};
    /// use faultlab::prelude::*;
    /// use faultlab::sim::World;
    /// use faultlab::testing::Test;
    ///
    /// fn leader(world: &World<Msg>) -> Option<NodeId> {
    ///     world.ids().find(|id| world.is_up(*id) && world.node(*id).role() == "leader")
    /// }
    ///
    /// Test::of(&Raft)
    ///     .scenario("duration = '10s'")
    ///     .drive(|world: &mut World<Msg>| {
    ///         assert!(world.run_until(|world| leader(world).is_some()), "no server became leader");
    ///         let first = leader(world).unwrap();
    ///         world.crash(first);
    ///         assert!(world.run_until(|world| leader(world).is_some()), "no other server became leader");
    ///     })
    ///     .seeds(20)
    ///     .check();
    /// ```
    ///
    /// The function runs under each seed. An assertion that fails in it is a violation like any other: it is shrunk, explained and kept. So the
    /// function must do the same when it sees the same, and is called many times. When it returns, the run goes on to its end.
    ///
    /// Nothing else goes wrong in these runs but what the scenario says, unless the test has a [`mix`](Self::mix).
    ///
    /// # Panics
    /// If the test has such a function already.
    #[track_caller]
    pub fn drive<P: Protocol>(mut self, act: impl Fn(&mut World<P>) + Send + Sync + 'static) -> Self {
        assert!(!self.drives, "a test has one function that drives");
        self.drives = true;
        self.pattern.added.monitor::<P, _>(|| drive::Assertions);
        self.pattern.added.world::<P>(move |make| drive::rehearse(make, &act));
        self
    }

    /// The world of the test's scenario under one seed, at its beginning. A test that drives it sees one run and nothing more; see
    /// [`drive`](Self::drive) for many.
    ///
    /// # Panics
    /// If the scenario has mistakes, or if `P` is not the protocol of the pattern.
    #[track_caller]
    pub fn world<P: Protocol>(&self, seed: u64) -> World<P> {
        let scenario = self.scenario_of_this_test().unwrap_or_else(|trouble| panic!("{trouble}"));
        let world = scenario.world(seed).and_then(|world| world.downcast().ok());
        let wanted = std::any::type_name::<P>();
        *world.unwrap_or_else(|| panic!("the pattern `{}` does not have the protocol {wanted}", scenario.pattern()))
    }

    /// How many seeds. If this is not said, 1,000, and more if a second has room for them. The variable `FAULTLAB_SEEDS` takes precedence.
    pub fn seeds(mut self, count: u64) -> Self {
        self.seeds = Some(count);
        self
    }

    /// Of which classes plans are drawn. The default is the general mix, so a seed of a test keeps its class from version to version.
    /// [`Mix::of`] gives the one that `faultlab sweep` uses for a pattern.
    pub fn mix(mut self, mix: Mix) -> Self {
        self.mix = Some(mix);
        self
    }

    /// Draws no faults and no settings. Seeds then differ only in the times of messages and in the random choices of the nodes.
    pub fn as_written(self) -> Self {
        self.mix(Mix::only(Class::Written))
    }

    /// Runs each of the first `count` seeds twice before the search, and fails with the first difference between the two runs.
    ///
    /// An actor that reads the real clock or iterates over a `HashMap` does not repeat its run. Its failures can then be neither
    /// shrunk nor replayed.
    pub fn repeat(mut self, count: u64) -> Self {
        self.repeats = count;
        self
    }

    fn shares(&self) -> Mix {
        self.mix.unwrap_or_else(|| if self.drives { Mix::only(Class::Written) } else { Mix::default() })
    }

    /// The properties and bounds that count; all of them if not said. `no-panic` always does.
    pub fn only(mut self, properties: &[&str]) -> Self {
        self.only = properties.iter().map(|name| (*name).to_owned()).collect();
        self
    }

    /// Where failures are kept; `faultlab-regressions` beside Cargo.toml if not said.
    pub fn regressions(mut self, folder: impl Into<PathBuf>) -> Self {
        self.regressions = Some(folder.into());
        self
    }

    /// How many candidates a failure is shrunk by; 0 leaves it as it was found.
    pub fn shrink_by(mut self, candidates: u32) -> Self {
        self.candidates = candidates;
        self
    }

    /// Runs the test.
    ///
    /// # Panics
    /// If a property breaks, with the whole story; if the scenario has mistakes; if a run could not be judged to its end.
    #[track_caller]
    pub fn check(&self) {
        match self.run() {
            Ok(passed) => println!("{passed}"),
            Err(trouble) => panic!("{trouble}"),
        }
    }

    /// Runs the test, for those who want to look at what it finds.
    ///
    /// # Errors
    /// [`TestFailure`] says what went wrong.
    pub fn run(&self) -> Result<Passed, TestFailure> {
        // Tests in a `main` have no names, so their files tell them apart.
        let stem = self.file.as_ref().and_then(|file| file.path.file_stem()?.to_str());
        let kept = Regressions::of_this_test(stem.unwrap_or(self.pattern.name()), self.regressions.as_deref());
        for (file, text) in kept.read().map_err(TestFailure::File)? {
            self.replay(file, &text)?;
        }
        let (count, from) = (number("FAULTLAB_SEEDS")?.or(self.seeds), number("FAULTLAB_FROM")?.unwrap_or(0));
        self.search(from, count, Some(&kept))
    }

    /// Demands that `property` breaks, and tells how. A test that has never failed proves little; this one shows, with a
    /// version of the program that is known to be wrong, that the property would notice. Nothing is kept, and the environment
    /// is not asked.
    ///
    /// # Panics
    /// If it holds under all seeds, or if something else goes wrong.
    #[track_caller]
    pub fn must_break(&self, property: &str) -> Broken {
        let this = Self { only: vec![property.to_owned()], ..self.clone() };
        match this.search(0, this.seeds, None) {
            Err(TestFailure::Broken(broken)) if self.means(property, &broken.property) => *broken,
            Err(trouble) => panic!("`{property}` should break. Instead: {trouble}"),
            Ok(passed) => panic!("`{property}` should break, but {passed}"),
        }
    }
}

/// How the test that is running is run again.
fn again() -> String {
    format!("cargo test {}", regressions::test_name().unwrap_or_default()).trim_end().to_owned()
}

/// A whole number from the environment.
#[allow(clippy::disallowed_methods, reason = "a test runner passes nothing else on to its tests")]
fn number(variable: &str) -> Result<Option<u64>, TestFailure> {
    let Ok(text) = std::env::var(variable) else { return Ok(None) };
    let number = text.trim().replace('_', "").parse();
    number
        .map(Some)
        .map_err(|_| TestFailure::Scenario(format!("{variable}={text} is no whole number: write {variable}=1000")))
}
