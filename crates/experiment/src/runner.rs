//! Runs each variant of a world once, however often and from whichever thread it is asked for.

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::fmt;
use std::sync::{Arc, Mutex, PoisonError};

/// The results of the variants that have run. A variant must say all that decides its run, the seed too.
pub struct Runner<V, R> {
    results: Mutex<BTreeMap<V, Arc<Mutex<Option<R>>>>>,
    budget: u64,
}

impl<V: Ord, R: Clone> Runner<V, R> {
    /// With so many events to spend on runs that a question can do without.
    pub fn with_budget(events: u64) -> Self {
        Self { results: Mutex::default(), budget: events }
    }

    /// How many runs of this size the budget pays for. Callers ask in advance, so that no answer depends on the order of its runs.
    pub fn affords(&self, events: u64) -> u64 {
        self.budget / events.max(1)
    }

    pub fn run(&self, variant: V, run: impl FnOnce() -> R) -> R {
        let Ok(result) = self.try_run(variant, || Ok::<_, Infallible>(run()));
        result
    }

    /// An error is not kept. A thread that asks for a variant under way waits for it.
    pub fn try_run<E>(&self, variant: V, run: impl FnOnce() -> Result<R, E>) -> Result<R, E> {
        let slot = self.results.lock().unwrap_or_else(PoisonError::into_inner).entry(variant).or_default().clone();
        let mut slot = slot.lock().unwrap_or_else(PoisonError::into_inner);
        match &*slot {
            Some(known) => Ok(known.clone()),
            None => Ok(slot.insert(run()?).clone()),
        }
    }
}

impl<V: Ord, R: Clone> Default for Runner<V, R> {
    fn default() -> Self {
        Self::with_budget(u64::MAX)
    }
}

impl<V, R> fmt::Debug for Runner<V, R> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Runner").finish_non_exhaustive()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_variant_runs_until_it_has_a_result_and_then_no_more() {
        let runner = Runner::default();
        assert_eq!(runner.try_run("a", || Err("cancelled")), Err("cancelled"));
        assert_eq!(runner.run("a", || runner.run("b", || 1) + 1), 2);
        assert_eq!(["a", "b"].map(|variant| runner.run(variant, || unreachable!())), [2, 1]);
    }
}
