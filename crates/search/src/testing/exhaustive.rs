//! A test in every order, instead of under many seeds.

use super::regressions::{self, Regressions};
use super::search::{card, page_name};
use super::{Test, TestFailure, again};
use faultlab_check::Verdict;
use faultlab_check::exhaustive::{Coverage, Ending, Options, Strategy};
use faultlab_scenario::{AnyPattern, CheckReport, Counterexample};
use std::fmt::Write as _;

/// A test that does not say gives up here, at about a gigabyte. Counting states and not seconds gives the same verdict on every machine.
const STATES: u64 = 5_000_000;

/// A test that tries every order of events within the bounds of its scenario's `[check]` table. [`Test::exhaustive`] makes one.
#[derive(Clone)]
#[must_use = "nothing is tested before `check`, `must_break` or `run`"]
pub struct Exhaustive {
    test: Test,
    options: Options,
    states: u64,
}

impl Test {
    /// The same test in every order of events, as `faultlab check` tries them. Seeds and mixes play no part in it.
    ///
    /// ```
    /// use faultlab::against::lock::Lock;
    /// use faultlab::testing::Test;
    ///
    /// Test::of(&Lock).scenario("check = { timers = 2, crashes = 1 }").exhaustive().check();
    /// ```
    pub fn exhaustive(self) -> Exhaustive {
        let mut options = Options::default();
        options.only = self.only.clone();
        Exhaustive { options, test: self, states: STATES }
    }
}

impl Exhaustive {
    /// After how many states the search gives up, and the test fails. Default: 5 million.
    pub fn states(mut self, most: u64) -> Self {
        self.states = most;
        self
    }

    /// Searches depth-first.
    pub fn depth_first(mut self) -> Self {
        self.options.strategy = Strategy::DepthFirst;
        self
    }

    /// Searches without symmetry and partial-order reduction.
    pub fn unreduced(mut self) -> Self {
        self.options.reduce = false;
        self
    }

    /// How many threads search. Default: one for each core.
    pub fn jobs(mut self, jobs: usize) -> Self {
        self.options.jobs = jobs;
        self
    }

    /// Searches, and returns what was found and covered. A violation is a report, and no error.
    ///
    /// # Errors
    /// If the scenario has mistakes or cannot be checked.
    pub fn run(&self) -> Result<CheckReport, TestFailure> {
        if self.test.drives {
            return Err(TestFailure::Scenario("a search chooses every event itself: leave out `drive`".into()));
        }
        let scenario = self.test.scenario_of_this_test()?;
        let report = scenario.check(&self.options, &mut |progress| progress.states.max(progress.open) <= self.states);
        report.map_err(|error| TestFailure::Scenario(error.to_string()))
    }

    /// Demands that all properties hold in all states within the bounds, and returns how many states these are.
    ///
    /// # Panics
    /// If a property breaks, with the shortest run that shows it, which is also kept as a scenario. If there are too many states, or a
    /// *sometimes* property is reached in none.
    #[track_caller]
    pub fn check(&self) -> u64 {
        let report = self.run().unwrap_or_else(|trouble| panic!("{trouble}"));
        if let Some(counterexample) = &report.counterexample {
            panic!("{}", self.tell(counterexample));
        }
        assert!(report.verdict == Verdict::Pass, "{}", covered(&report));
        println!("{}", covered(&report));
        report.explored.progress.states
    }

    /// Demands that `property` breaks, and returns the shortest run that shows it. Nothing is kept.
    ///
    /// # Panics
    /// If it does not break, or if something else goes wrong.
    #[track_caller]
    pub fn must_break(&self, property: &str) -> Counterexample {
        let mut this = self.clone();
        this.options.only = vec![property.to_owned()];
        let report = this.run().unwrap_or_else(|trouble| panic!("{trouble}"));
        match report.counterexample {
            Some(found) if self.test.means(property, found.property) => found,
            Some(found) => panic!("`{property}` should break. Instead `{}` does: {}", found.property, found.seen),
            None => panic!("`{property}` should break, but {}", covered(&report)),
        }
    }

    /// Keeps a counterexample, and explains it.
    fn tell(&self, found: &Counterexample) -> String {
        let Test { pattern, regressions: folder, .. } = &self.test;
        let test = regressions::test_name().unwrap_or_else(|| "of a program".into());
        let text = found.document.text(&[format!("Found by the test {test}, which tries every order.")]);
        let file = Regressions::of_this_test(pattern.name(), folder.as_deref()).keep(found.property, &text);
        let page = file.as_deref().ok().map(page_name);
        let explain = |scenario: Box<_>| card(&*scenario, found.property, &again(), page.as_deref());
        let card = pattern.load("the counterexample", &text).map(explain).unwrap_or_default();
        let kept = match file {
            Ok(file) => format!("The scenario that shows it: {}", file.display()),
            Err((file, error)) => format!("It could not be kept in {}: {error}", file.display()),
        };
        format!("`{}` breaks in this order:\n{found}\n{}\n\n{kept}", found.property, card.trim_end())
    }
}

/// What a search without a violation covered.
fn covered(report: &CheckReport) -> String {
    let (states, bounds) = (report.explored.progress.states, report.bounds.join(", "));
    let mut text = match report.explored.ending {
        Ending::Complete => format!("nothing breaks in all {states} states with {bounds}"),
        _ => format!("the search gave up after {states} states with {bounds}: tighten [check], or raise `states`"),
    };
    if !report.operations.is_empty() {
        let _ = write!(text, "\n  the operations: {}", report.operations.join(", "));
    }
    for (claim, coverage) in &report.explored.properties {
        if !matches!(coverage, Coverage::EveryRun | Coverage::Reached | Coverage::Ignored) {
            let _ = write!(text, "\n  {}: {coverage}", claim.name);
        }
    }
    text
}
