//! Transactions: which isolation level a history of transactions can have come from.
//!
//! A database promises that transactions take effect as if one after the other, or something weaker. From outside one
//! sees only what each client asked and was told. This module works out what *must* have happened: which transaction
//! came before which, from what the reads returned; and if that forms a cycle, no order explains the history, and
//! the shape of the cycle says which promise is broken. The method is Elle's (Kingsbury and Alvaro, VLDB 2020), the
//! theory Adya's (1999).
//!
//! It needs no model and no search through orders, so it is fast, and what it reports is certain: every arrow is
//! proved by a read. What it is not is complete for every history. It is for lists whose order of versions is fully
//! observed; where reads are missing, arrows are, and a broken promise may go unnoticed. A level that is not ruled out
//! is therefore called possible, never proved.
//!
//! Reading order: [`history`] and [`builder`] (what is known), [`edn`], `recorded` and `operations` (how it is written
//! down), `initial`, `list_append` and `rw_register` (what it proves), `orders` (what clients and clocks prove), `cycles`, `pattern` and
//! `web` (where it contradicts itself), `versions` and `reach` (in which order registers were written), [`anomaly`] (what a
//! contradiction is called), [`isolation`] (what it rules out), [`report`], `stories` and `reasons` (saying so).
//! `visibility` has the levels that are defined by what a transaction must see, and `elle` the
//! differences from Elle.

pub mod anomaly;
mod budget;
pub mod builder;
mod cycles;
pub mod edn;
mod elle;
pub mod history;
mod inference;
mod initial;
pub mod isolation;
mod judgement;
mod list_append;
mod operations;
mod orders;
mod pattern;
mod reach;
mod reasons;
mod recorded;
pub mod report;
mod rw_register;
mod stories;
#[cfg(test)]
mod tests;
mod versions;
mod visibility;
mod web;

pub use anomaly::{Anomaly, Clock, Dependency, Shape};
pub use history::{History, Workload};
pub use isolation::Level;
pub use judgement::{judge_edn, judge_recorded};
pub use report::Report;
pub use visibility::Visibility;

use super::history::BadHistory;
use budget::Budget;
use faultlab_core::engine::cancel::Cancellation;
use inference::{Inference, Writes};
use reasons::Reasons;
use versions::Orders;

/// How to judge.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Options<'a> {
    /// What the history is made of; without it, the first operation that tells decides.
    pub workload: Option<Workload>,
    /// The level that is demanded.
    pub level: Level,
    /// Whether the order in which each client ran its transactions counts. A level that depends on it turns it on.
    pub process: bool,
    /// Whether the order of real time counts. A level that depends on it turns it on.
    pub realtime: bool,
    /// How many occurrences of each anomaly are told.
    pub examples: usize,
    /// How many steps the search for cycles may take before the verdict is unknown.
    pub budget: u64,
    pub cancellation: Option<&'a Cancellation>,
}

impl Default for Options<'_> {
    fn default() -> Self {
        Self {
            workload: None,
            level: Level::StrictSerializable,
            process: true,
            realtime: true,
            examples: 3,
            budget: 50_000_000,
            cancellation: None,
        }
    }
}

impl Options<'_> {
    fn budget(&self) -> Budget<'_> {
        Budget { steps: self.budget, cancellation: self.cancellation }
    }

    /// The orders that count.
    fn clocks(&self) -> Vec<Clock> {
        let mut clocks = vec![Clock::Data];
        let needs = self.level.clock();
        if self.process || needs == Clock::Process {
            clocks.push(Clock::Process);
        }
        if self.realtime || needs == Clock::Realtime {
            clocks.push(Clock::Realtime);
        }
        clocks
    }
}

/// Judges a history in Jepsen's notation.
///
/// # Errors
///
/// If the text is no such history: with the line and what was expected there.
pub fn judge(text: &str, options: &Options) -> Result<Report, BadHistory> {
    Ok(check(&edn::read(text, options.workload)?, options))
}

/// Judges a history.
pub fn check(history: &History, options: &Options) -> Report {
    let writes = Writes::new(history);
    let mut inference = Inference::new(history, options.examples);
    let registers = match history.workload {
        Workload::ListAppend => {
            list_append::infer(history, &writes, &mut inference);
            None
        }
        Workload::Register => Some(rw_register::infer(history, &writes, &mut inference)),
    };
    let mut clocks = options.clocks();
    if !history.shows_realtime() {
        clocks.retain(|clock| *clock != Clock::Realtime);
    }
    if clocks.contains(&Clock::Process) {
        orders::processes(history, &mut inference);
    }
    if clocks.contains(&Clock::Realtime) {
        orders::realtime(history, &mut inference);
    }
    let (examples, budget) = (options.examples, options.budget());
    let mut orders = registers.map(Orders::new);
    let mut found = match &mut orders {
        Some(orders) => orders.search(&inference.edges, &clocks, examples, budget),
        None => cycles::search(history.transactions.len(), &inference.edges, &clocks, examples, budget),
    };
    found.cycles.iter_mut().for_each(|cycle| orders::shorten(history, cycle));
    let reasons = Reasons { orders: orders.as_ref(), proved: &inference.edges };
    report::report(history, options.level, &clocks, &inference, &found, &reasons)
}
