//! Runs many seeds on many threads, and reports their outcomes in order.
//!
//! Each run is single-threaded, and a thread that is free takes the next seed. Outcomes are handed over in the order of
//! their seeds, through a buffer of fixed size. So the number of threads does not change the results: sums, first
//! failures and files are equal to the byte.
//!
//! Seeds are independent. Continuing copies of a run from rare moments, such as two leaders at once, finds no more for as many events.
//! Each seed gets a new world too: building and dropping one is about 1 % of a run of Raft.

use super::mix::Mix;
use super::outcome::Outcome;
use super::parallel;
use super::tally::NO_FAULT;
use faultlab_check::Kind;
use faultlab_scenario::{AnyScenario, Orders, RunOptions, Status};
use std::cell::LazyCell;
use std::ops::{ControlFlow, Range};

/// What is swept.
#[derive(Clone, Copy)]
pub struct Sweep<'a> {
    /// The scenario whose plans are drawn.
    pub scenario: &'a dyn AnyScenario,
    /// Of which class each seed is.
    pub mix: Mix,
    pub orders: Orders,
    pub jobs: usize,
}

impl Sweep<'_> {
    /// Runs these seeds. `hear` gets each outcome, in the order of the seeds, and decides whether to go on; `stop` is called now and
    /// then and returns whether to stop. Returns whether all seeds were run.
    pub fn run(
        &self,
        seeds: Range<u64>,
        stop: &dyn Fn() -> bool,
        hear: &mut dyn FnMut(Outcome) -> ControlFlow<()>,
    ) -> bool {
        let run = |seed| Outcome::guarded(self.scenario, self.mix.class(seed), self.orders, seed);
        let mut hand_over = |_, outcome| if stop() { ControlFlow::Break(()) } else { hear(outcome) };
        seeds.is_empty() || !stop() && parallel::in_order(seeds, self.jobs, &run, &mut hand_over).is_continue()
    }

    /// As [`run`](Self::run), for a sweep that is to have a verdict: an outcome that violates nothing has its [`gap`](Outcome::gap).
    /// All parts of the sweep together have `total` seeds, and `counts` selects the properties and bounds that matter.
    pub fn judge(
        &self,
        seeds: Range<u64>,
        total: u64,
        counts: &dyn Fn(&str) -> bool,
        hear: &mut dyn FnMut(Outcome) -> ControlFlow<()>,
    ) {
        // Each of these may take a run.
        let plans = LazyCell::new(|| self.scenario.numbered_plans());
        let own_seed = LazyCell::new(|| self.gap_of_own_seed(counts));
        self.run(seeds, &|| false, &mut |mut outcome| {
            if !outcome.violated().any(counts) {
                let gap = match *plans {
                    Some(all) if total < all => {
                        Some(format!("only {total} of the {all} runs of --crash-points were made"))
                    }
                    // The tally asks for faults only where they are drawn, and crash points are not.
                    Some(_) if outcome.troubles.is_empty() => own_seed.clone().or(Some(NO_FAULT.into())),
                    _ => own_seed.clone(),
                };
                outcome.gap = gap.or(outcome.gap);
            }
            hear(outcome)
        });
    }

    /// Some bounds apply only to the file's own seed, and chance or the mix may leave out the class that judges the others.
    fn gap_of_own_seed(&self, counts: &dyn Fn(&str) -> bool) -> Option<String> {
        let own = self.scenario.run(&RunOptions::default());
        let bounds = own.expectations.iter().map(|bound| (bound.name.as_str(), bound.status));
        let recovery = own.properties.iter().filter(|it| it.judged.claim.kind == Kind::Settles);
        let all = bounds.chain(recovery.map(|it| (it.judged.claim.name, it.status)));
        // What a file expects must have been judged. Patterns also check recovery unasked, even where no fault strikes.
        let expect = self.scenario.document().0.remove("expect");
        let has_objective = expect.iter().filter_map(toml::Value::as_table).flatten().any(|(key, _)| key != "ignores");
        let mut unmet =
            all.filter(|(_, status)| *status == Status::Unmet || *status == Status::Unknown && has_objective);
        let (name, _) = unmet.find(|(name, _)| counts(name) && self.scenario.violates().iter().all(|it| it != name))?;
        Some(format!("the scenario does not pass {name} under its own seed; `faultlab run` says why"))
    }
}
