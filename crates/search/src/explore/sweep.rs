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
use faultlab_scenario::{AnyScenario, Orders};
use std::ops::{ControlFlow, Range};

/// What is swept.
#[derive(Clone, Copy)]
pub struct Sweep<'a> {
    /// The scenario whose plans are drawn.
    pub scenario: &'a dyn AnyScenario,
    /// Of which class each seed is.
    pub mix: Mix,
    /// In which order messages come.
    pub orders: Orders,
    /// How many threads work.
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
}
