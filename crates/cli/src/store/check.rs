//! The runs of a stage: first its named scenarios, then its sweep.

use super::project::{self, Project};

use crate::layout::fact;
use crate::numbers::count;
use crate::output::{self, BAD, BOLD, GOOD, styled};
use crate::{Context, Exit, Result, consent, files, programs, progress, run};
use faultlab_check::Verdict;
use faultlab_core::engine::Time;
use faultlab_ops::store::{Scenario, Stage, Store, Track};
use faultlab_render::text::Dictionary;
use faultlab_scenario::{AnyScenario, Class, RunOptions};

use faultlab_search::explore::outcome::Outcome;

use std::ops::Range;
use std::path::{Path, PathBuf};

pub(super) struct Checker<'a> {
    pub(super) cx: &'a Context,
    pub(super) track: &'a Track,
    pub(super) store: Store<'a>,
    pub(super) words: &'a Dictionary,
    pub(super) shrinks: bool,
}

/// The runs that have passed, or the exit code after a failure has been told.
pub(super) type Runs = std::result::Result<Vec<Outcome>, Exit>;

impl<'a> Checker<'a> {
    /// Builds the store.
    pub(super) fn new(cx: &'a Context, track: &'a Track, project: &'a Project, words: &'a Dictionary) -> Result<Self> {
        project.build(cx)?;
        let store = Store {
            patterns: &cx.patterns,
            command: &project.run,
            permit: Box::new(|program| consent::give(cx, program)),
        };
        Ok(Self { cx, track, store, words, shrinks: true })
    }

    pub(super) fn check(&self, stage: &Stage, seeds: Option<u64>) -> Result {
        let usual = stage.sweep.seeds;
        let seeds = seeds.unwrap_or(usual);
        if let Err(exit) = self.run_stage(stage, seeds)? {
            return Ok(exit);
        }
        if seeds < usual {
            output::result(&format!("\nThe stage counts as passed with {usual} seeds or more.\n"))?;
            return Ok(Exit::Unknown);
        }
        let next = match self.track.next(&project::passed()) {
            Some(next) => format!("faultlab store show {}", next.name),
            None => "faultlab store prove".into(),
        };
        let verdict = styled(GOOD, &self.words.tr("Your store has passed this stage."));
        output::result(&format!("\n{verdict}\n{}", fact(&self.words.tr("Next"), &next)))?;
        Ok(Exit::Passed)
    }

    /// Prints a line for each scenario, and notes the result.
    pub(super) fn run_stage(&self, stage: &Stage, seeds: u64) -> Result<Runs> {
        output::result(&format!("{}\n", styled(BOLD, &stage.title(self.words))))?;

        let mut passed = Vec::new();
        for (scenario, seeds) in stage.checks(seeds) {
            match self.run_seeds(stage, scenario, seeds, &mut |_| false)? {
                Ok(outcomes) => passed.extend(outcomes),
                Err(exit) => return project::note(self.cx, &stage.name, false).map(|()| Err(exit)),
            }
        }
        if seeds >= stage.sweep.seeds {
            project::note(self.cx, &stage.name, true)?;
        }
        Ok(Ok(passed))
    }

    /// Runs one scenario, and writes its page whatever the verdict.
    pub(super) fn look_at(&self, stage: &Stage, scenario: &Scenario, seeds: Option<u64>) -> Result {
        let seeds = 0..seeds.unwrap_or(scenario.seeds);
        if let Err(exit) = self.run_seeds(stage, scenario, seeds, &mut |_| false)? {
            return Ok(exit);
        }
        let plan = self.store.load(stage, scenario, Class::Written, 0)?.plan();
        let page = save(self.cx, &*plan, &folder_of(stage), Time::ZERO)?;
        output::result(&fact(&self.words.tr("Page"), &page))?;
        Ok(Exit::Passed)
    }

    /// Stops at the first run that does not pass and tells it, or when `is_enough` says so after a run.
    pub(super) fn run_seeds(
        &self,
        stage: &Stage,
        scenario: &Scenario,
        seeds: Range<u64>,
        is_enough: &mut dyn FnMut(&Outcome) -> bool,
    ) -> Result<Runs> {
        files::check_results(self.cx, &folder_of(stage), |_| true)?;

        let bar = progress::spinner();
        let mut runs = 0;
        let outcomes = self.store.run(stage, scenario, seeds, &mut |outcome| {
            runs += 1;
            bar.set_message(format!("{}: {}", scenario.name, count(runs, "run")));
            is_enough(outcome)
        });
        bar.finish_and_clear();
        let outcomes = outcomes?;
        let Some(failed) = outcomes.last().filter(|outcome| outcome.verdict != Verdict::Pass) else {
            let runs = self.words.fill("runs: {1}", &[&outcomes.len().to_string()]);
            output::result(&format!("  {} {:24}{runs}\n", styled(GOOD, "✓"), scenario.name))?;
            return Ok(Ok(outcomes));
        };
        output::result(&format!("  {} {:24}seed {}\n\n", styled(BAD, "✗"), scenario.name, failed.seed))?;
        self.tell(stage, &self.store.load(stage, scenario, failed.class, failed.seed)?).map(Err)
    }
}

pub(super) fn folder_of(stage: &Stage) -> PathBuf {
    Path::new("out/store").join(&stage.name)
}

pub(super) const SCENARIO: &str = "scenario.toml";

/// Writes a plan as a scenario, with all files of its run. Returns the address of its cluster at this moment.
pub(super) fn save(cx: &Context, plan: &dyn AnyScenario, folder: &Path, moment: Time) -> Result<String> {
    let place = folder.join(SCENARIO);
    run::record(cx, plan, &place, folder)?;
    let struck = plan.run(&RunOptions { seed: None, trace: true }).struck;
    // The folder must exist before paths can be made relative to it.
    files::write_at(cx, &place, files::Place::Results, programs::portable(plan.explicit(&struck), &place).text(&[]))?;
    let millis = moment.as_nanos().div_ceil(1_000_000);
    Ok(format!("{}#cluster&at={}.{:03}", folder.join("report.html").display(), millis / 1_000, millis % 1_000))
}
