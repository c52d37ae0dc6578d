//! How soon planted bugs are found: the measure of a sweep, and of the properties that it judges by.
//!
//! A bug that is planted and not found says that plans are too gentle or properties too weak; a failure of the correct version that one
//! of them is wrong. Both are measured from the same scenario, which says nothing but what is planted, so that everything else
//! is drawn.

use super::mix::Mix;
use super::statistics::wilson;
use super::sweep::Sweep;
use super::tally::{Property, Tally};
use faultlab_scenario::{AnyPattern, AnyScenario, Bug, Orders, ScenarioError};
use std::ops::{ControlFlow, Range};

/// How many finds settle how often a bug is found: the share is then known to within some 20 %.
pub const ENOUGH: u64 = 100;

/// How much a row of the scoreboard may cost.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Effort {
    pub seeds: Range<u64>,
    /// How many failing ones are enough.
    pub enough: u64,
    pub jobs: usize,
}

/// One row: a bug, or the correct version, and what a sweep of it found.
#[derive(Clone, Debug)]
pub struct Row {
    /// What was planted.
    pub bug: Option<Bug>,
    /// What was found.
    pub tally: Tally,
    /// Whether the sweep was stopped early.
    pub stopped: bool,
}

/// The text of the scenario with this bug.
pub fn text(pattern: &dyn AnyPattern, bug: Option<&Bug>) -> String {
    let planted = bug.map_or(String::new(), |bug| format!("\n[config]\nbug = \"{}\"\n", bug.name));
    let title = bug.map_or("Nothing is planted".to_owned(), |bug| format!("Planted: {}", bug.name));
    format!("title    = \"{title}\"\npattern  = \"{}\"\nduration = \"10s\"\n{planted}", pattern.name())
}

/// The scenario with this bug.
///
/// # Errors
/// If the pattern has no such bug, or needs settings that have no defaults.
pub fn scenario(pattern: &dyn AnyPattern, bug: Option<&Bug>) -> Result<Box<dyn AnyScenario>, ScenarioError> {
    pattern.load(bug.map_or("nothing planted", |bug| bug.name), &text(pattern, bug))
}

/// Sweeps one row. `stop` is called now and then and returns whether to stop; `hear` gets the number of failures after each
/// seed.
pub fn measure(
    scenario: &dyn AnyScenario,
    bug: Option<Bug>,
    (mix, orders): (Mix, Orders),
    effort: &Effort,
    stop: &dyn Fn() -> bool,
    hear: &mut dyn FnMut(u64),
) -> Row {
    let mut tally = Tally::default();
    let sweep = Sweep { scenario, mix, orders, jobs: effort.jobs };
    let all = sweep.run(effort.seeds.clone(), stop, &mut |outcome| {
        tally.add(&outcome);
        let found = tally.verdicts().failed;
        hear(found);
        if found < effort.enough { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
    });
    let stopped = !all && tally.verdicts().failed < effort.enough;
    Row { bug, tally, stopped }
}

impl Row {
    /// How many seeds found it, and of how many.
    pub fn found(&self) -> (u64, u64) {
        let verdicts = self.tally.verdicts();
        (verdicts.failed, verdicts.seeds)
    }

    /// The share of seeds that find it, with the 95 % confidence interval.
    pub fn share(&self) -> (f64, f64, f64) {
        let (found, of) = self.found();
        let (low, high) = wilson(found, of);
        (found as f64 / of.max(1) as f64, low, high)
    }

    /// How many seeds it takes on average to find it; none if it was not found.
    pub fn expected_seeds(&self) -> Option<f64> {
        let (found, of) = self.found();
        (found > 0).then(|| of as f64 / found as f64)
    }

    /// How many events it takes on average to find it; none if it was not found. Unlike a time, it is the same on every machine.
    pub fn expected_events(&self) -> Option<u64> {
        let events = self.tally.events().checked_div(self.found().0.into())?;
        Some(u64::try_from(events).unwrap_or(u64::MAX))
    }

    /// The first seed that finds it.
    pub fn first_seed(&self) -> Option<u64> {
        self.tally.properties().values().filter_map(|property| property.first.as_ref()).map(|first| first.seed).min()
    }

    /// The property that breaks first most often; of several the first by name.
    pub fn catcher(&self) -> Option<(&str, &Property)> {
        let properties = self.tally.properties().iter().filter(|(_, property)| property.broken_first > 0);
        let best = properties.min_by_key(|(_, property)| std::cmp::Reverse(property.broken_first));
        best.map(|(name, property)| (name.as_str(), property))
    }
}

/// How one measurement of a bug compares with another.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Standing {
    /// It finds the bug sooner: the confidence intervals lie apart.
    Sooner,
    /// It finds the bug later, likewise.
    Later,
    /// The intervals overlap.
    Alike,
}

impl Row {
    /// How this row compares with another of the same bug.
    pub fn against(&self, other: &Self) -> Standing {
        let ((_, low, high), (_, other_low, other_high)) = (self.share(), other.share());
        match (low > other_high, high < other_low) {
            (true, _) => Standing::Sooner,
            (_, true) => Standing::Later,
            _ => Standing::Alike,
        }
    }
}

/// How many rows compare how with others.
#[derive(Clone, Copy, Debug, Default, PartialEq, serde::Serialize)]
pub struct Standings {
    /// Bugs that are found sooner.
    pub sooner: u32,
    /// Bugs that are found later.
    pub later: u32,
    /// Bugs of which one cannot tell.
    pub alike: u32,
    /// Bugs that only these rows found.
    #[serde(rename = "only_this")]
    pub only: u32,
    /// Bugs that only the others found.
    #[serde(rename = "only_first")]
    pub missed: u32,
    /// How many times as many seeds it takes, the geometric mean over bugs that both found.
    pub factor: Option<f64>,
}

impl Standings {
    /// Counts pairs of a row and the one that it is compared with.
    pub fn of<'a>(pairs: impl Iterator<Item = (&'a Row, &'a Row)>) -> Self {
        let mut standings = Self::default();
        let (mut logarithms, mut both) = (0.0, 0.0);
        for (row, other) in pairs {
            match row.against(other) {
                Standing::Sooner => standings.sooner += 1,
                Standing::Later => standings.later += 1,
                Standing::Alike => standings.alike += 1,
            }
            match (row.expected_seeds(), other.expected_seeds()) {
                (Some(seeds), Some(others)) => {
                    logarithms += libm::log(seeds / others);
                    both += 1.0;
                }
                (Some(_), None) => standings.only += 1,
                (None, Some(_)) => standings.missed += 1,
                (None, None) => {}
            }
        }
        standings.factor = (both > 0.0).then(|| libm::exp(logarithms / both));
        standings
    }
}
