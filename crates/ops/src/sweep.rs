//! Many seeds of a scenario, each with settings and faults of its own.

use crate::{Control, Error, Limits, Loaded, Progress, Result};
use faultlab_check::Verdict;
use faultlab_core::engine::digest::Digest;
use faultlab_search::explore::mix::Mix;
use faultlab_search::explore::outcome::Outcome;
use faultlab_search::explore::sweep::Sweep;
use faultlab_search::explore::tally::{Example, Subject, Summary, Tally};
use std::ops::{ControlFlow, Range};

/// Which seeds are run.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Options {
    /// All seeds of the sweep: by default the first thousand.
    pub seeds: Range<u64>,
    /// If these seeds are one part of a sweep: how many all parts have together.
    pub total: Option<u64>,
    /// The shares of the classes of plans, in place of the pattern's own.
    pub mix: Option<Mix>,
    /// Whether the sweep ends at its first failure.
    pub fail_fast: bool,
    /// A sweep to continue, whose seeds are not run again. It must have the same scenario, limit of events, mix and first seed.
    pub earlier: Option<Swept>,
}

impl Default for Options {
    fn default() -> Self {
        Self { seeds: 0..1_000, total: None, mix: None, fail_fast: false, earlier: None }
    }
}

/// What a sweep found.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Swept {
    /// What broke and how often, and what was measured. It does not know of seeds that were left out, so take the
    /// [`verdict`](Self::verdict) from here.
    pub tally: Tally,
    /// Whether the callback ended the sweep before its last seed or, with `fail_fast`, before its first failure.
    pub was_interrupted: bool,
    subject: Subject,
    /// How many seeds are known to be the first ones. A caller can add others to the tally.
    done: u64,
}

impl Swept {
    /// The sweep before its first seed. To continue one whose outcomes you have stored, [`add`](Self::add) them.
    ///
    /// # Errors
    /// If the limits forbid the scenario.
    pub fn begin(loaded: &Loaded, options: &Options, limits: &Limits) -> Result<Self> {
        let bounded = loaded.bounded(limits)?;
        let scenario = bounded.as_ref().unwrap_or(loaded).scenario();
        let subject = Subject {
            pattern: scenario.pattern().into(),
            title: scenario.title().into(),
            file_digest: format!("{:032x}", Digest::of(&scenario.document().text(&[]))),
            mix: mix(loaded, options).to_string(),
            order: loaded.source().orders.to_string(),
            from: options.seeds.start,
            seeds: options.seeds.end.saturating_sub(options.seeds.start),
        };
        Ok(Self { tally: Tally::default(), was_interrupted: true, subject, done: 0 })
    }

    /// Counts a stored outcome. It does not tell of which scenario it is, so you vouch for that.
    ///
    /// # Errors
    /// If it is not of the next seed.
    pub fn add(&mut self, outcome: &Outcome) -> Result<()> {
        let next = self.subject.from.saturating_add(self.done);
        if outcome.seed != next {
            let message = format!("this outcome is of seed {}, where seed {next} should follow", outcome.seed);
            return Err(Error::input(message, "continue the sweep without it, and without those after it"));
        }
        self.tally.add(outcome);
        self.done += 1;
        self.was_interrupted = self.done < self.subject.seeds;
        Ok(())
    }

    fn is_beginning_of(&self, whole: &Subject) -> bool {
        let is_same = Subject { seeds: whole.seeds, ..self.subject.clone() } == *whole;
        is_same && self.done == self.tally.verdicts().seeds && self.done <= whole.seeds
    }

    /// The verdict. It is no pass unless seeds were run, and none was left out.
    pub fn verdict(&self) -> Verdict {
        match self.tally.verdict() {
            Verdict::Pass if self.was_interrupted || self.tally.verdicts().seeds == 0 => Verdict::Unknown,
            verdict => verdict,
        }
    }

    /// The failure with the lowest seed, and the property that broke first in it.
    pub fn first_failure(&self) -> Option<(&str, &Example)> {
        let properties = self.tally.properties().iter();
        let examples = properties.filter_map(|(name, property)| Some((name.as_str(), property.first.as_ref()?)));
        examples.min_by_key(|(_, example)| example.seed)
    }

    /// All numbers, with confidence intervals.
    pub fn summary(&self) -> Summary {
        Summary { verdict: self.verdict(), ..self.tally.summary(&self.subject) }
    }
}

/// Draws a plan for each seed and runs it. The seed and the class of the source play no part.
///
/// Bounds in `[expect]` apply only to the seeds that run the file as written. If the file's own seed misses one, the sweep is no pass.
///
/// # Errors
/// If the earlier sweep is not the beginning of this one, the limits forbid the scenario, or the token is cancelled.
pub fn sweep(loaded: &Loaded, options: &Options, control: &mut Control) -> Result<Swept> {
    control.perform_on(loaded, |loaded, control| {
        let Options { seeds, fail_fast, .. } = options;
        let scenario = loaded.scenario();
        let mix = mix(loaded, options);
        let orders = loaded.source().orders;
        let sweep = Sweep { scenario, mix, orders, jobs: control.limits.threads };
        let next_seed = |tally: &Tally| seeds.start.saturating_add(tally.verdicts().seeds);
        let is_over = |tally: &Tally| next_seed(tally) >= seeds.end || (*fail_fast && tally.verdicts().failed > 0);
        let announce = |tally: &Tally, control: &mut Control| {
            if is_over(tally) {
                return ControlFlow::Break(());
            }
            let seed = next_seed(tally);
            control.report(Progress::Seed { seed, class: mix.class(seed), so_far: tally.verdicts() })
        };

        let Swept { mut tally, subject, .. } = Swept::begin(loaded, options, &control.limits)?;
        if let Some(earlier) = &options.earlier {
            if !earlier.is_beginning_of(&subject) {
                let help = "continue it with the same scenario, limits, mix and first seed, or begin anew";
                return Err(Error::input("the earlier sweep is not the beginning of this one", help));
            }
            tally = earlier.tally.clone();
        }
        if announce(&tally, control).is_continue() {
            let total = options.total.unwrap_or(subject.seeds);
            sweep.judge(next_seed(&tally)..seeds.end, total, &|_| true, &mut |outcome| {
                control.report(Progress::Outcome(&outcome))?;
                tally.add(&outcome);
                announce(&tally, control)
            });
        }
        Ok(Swept { was_interrupted: !is_over(&tally), done: tally.verdicts().seeds, tally, subject })
    })
}

fn mix(loaded: &Loaded, options: &Options) -> Mix {
    options.mix.unwrap_or_else(|| Mix::of(loaded.pattern()))
}
