//! The course in which a learner builds a replicated store.
//!
//! `track` has the stages and their pages, a [`Store`] runs the learner's program in their scenarios,
//! and a [`Diagnosis`] says why a run failed. The rules by which a run is judged are in
//! `faultlab-programs`, so that `faultlab run` repeats a failure.

mod diagnosis;
mod track;

pub use diagnosis::{Diagnosis, Event};
pub use track::{Scenario, Stage, Track, item, prose};

use crate::{Error, Limits, Loaded, Result, Source};
use faultlab_check::Verdict;
use faultlab_scenario::{Catalogue, Class, Orders, Problem};
use faultlab_search::explore::mix::Mix;
use faultlab_search::explore::outcome::Outcome;
use faultlab_search::explore::parallel::{cores, stop_if};
use faultlab_search::explore::sweep::Sweep;
use std::ops::Range;

/// The learner's file that says how to build and run the store.
pub const FILE: &str = "store.toml";

/// The named scenarios have the first seeds, so a sweep takes others.
const FIRST_RANDOM_SEED: u64 = 1_000;

/// Each of its classes has faults.
const MIX: &str = "faults=30,swarm=30,storm=30,zombies=10";

/// The kinds of faults that count as crashes and partitions.
const COUNTED: [&str; 3] = ["crash", "kill", "partition"];

/// The crashes and partitions of a run.
pub fn counted(outcome: &Outcome) -> u64 {
    COUNTED.iter().filter_map(|kind| outcome.troubles.get(*kind)).sum()
}

/// The seeds of the last sweep, which ends when the store has survived enough faults. They lie
/// beyond those of any stage.
pub const PROOF_SEEDS: Range<u64> = 1_000_000..i64::MAX as u64;

impl Stage {
    /// What a store must pass, with the seeds of each: the named scenarios, and then a sweep.
    pub fn checks(&self, random_seeds: u64) -> impl Iterator<Item = (&Scenario, Range<u64>)> {
        let named = self.scenarios.iter().map(|scenario| (scenario, 0..scenario.seeds));
        named.chain([(&self.sweep, FIRST_RANDOM_SEED..FIRST_RANDOM_SEED.saturating_add(random_seeds))])
    }
}

pub struct Store<'a> {
    pub patterns: &'a Catalogue,
    /// The command that runs one server.
    pub command: &'a str,
    /// Tells the gate for programs that the user wants this one to start.
    pub permit: Box<dyn Fn(&faultlab_programs::Scenario) + Sync + 'a>,
}

impl Store<'_> {
    /// Runs seeds until one does not pass, which is then the last outcome, or until `is_enough` says so.
    pub fn run(
        &self,
        stage: &Stage,
        scenario: &Scenario,
        seeds: Range<u64>,
        is_enough: &mut dyn FnMut(&Outcome) -> bool,
    ) -> Result<Vec<Outcome>> {
        let loaded = self.load(stage, scenario, Class::Written, 0)?;
        let is_random = !scenario.tolerates.is_empty();
        let mix = if is_random { MIX.parse().expect("it is a mix") } else { Mix::only(Class::Written) };
        let sweep = Sweep { scenario: loaded.scenario(), mix, orders: Orders::default(), jobs: cores() };
        let mut outcomes = Vec::new();
        sweep.run(seeds, &|| false, &mut |outcome| {
            let is_last = outcome.verdict != Verdict::Pass || is_enough(&outcome);
            outcomes.push(outcome);
            stop_if(is_last)
        });
        Ok(outcomes)
    }

    /// The paths in the store's command begin at the present folder.
    pub fn load(&self, stage: &Stage, scenario: &Scenario, class: Class, seed: u64) -> Result<Loaded> {
        // The user wrote one line of this scenario, so any problem is in that line.
        let refuse = |problem: &Problem| {
            let help = format!("correct `run` in {}: {}", FILE, problem.help.as_deref().unwrap_or_default());
            Error::input(format!("your store cannot be started: {}", problem.message), help)
        };
        let text = stage.file(scenario, self.command);
        let mut source = Source::new(FILE, &text);
        source.class = class;
        source.seed = Some(seed);
        let loaded = crate::load(self.patterns, source, &Limits::default()).map_err(|failure| match failure {
            Error::Scenario(error) => refuse(error.problems().next().expect("an error has one")),
            other => other,
        })?;
        let program = faultlab_programs::Scenario::of(loaded.scenario()).expect("its pattern is `process`");
        (self.permit)(program);
        program.obstacle(&text).map_or(Ok(()), |problem| Err(refuse(&problem)))?;
        Ok(loaded)
    }
}
