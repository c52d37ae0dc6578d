//! How a caller bounds an operation, follows it and stops it.

use crate::{Cancellation, Error, Loaded, Result, impact};
use faultlab_check::exhaustive;
use faultlab_scenario::Class;
use faultlab_search::explore::outcome::Outcome;
use faultlab_search::explore::tally::Verdicts;
use faultlab_search::explore::{parallel, shrink};
use std::ops::ControlFlow;

/// More threads gain nothing, and each needs memory.
const MOST_THREADS: usize = 1_024;

/// What an operation may use. The default allows all cores, and whatever the scenario asks for.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub struct Limits {
    /// The most threads, the calling one included. It counts as 1 at least and 1,024 at most.
    pub threads: usize,
    /// The most bytes of a scenario's text. A longer one is refused. Changes and data files do not count.
    pub bytes: usize,
    /// The most events of a run, whatever its file says. Then the run stops, and its verdict is unknown. `check`, `judge` and
    /// `import` make no runs.
    pub events: u64,
    /// Whether a scenario may have the pattern `process`, which starts programs.
    pub allows_programs: bool,
}

impl Default for Limits {
    fn default() -> Self {
        Self { threads: parallel::cores(), bytes: usize::MAX, events: u64::MAX, allows_programs: true }
    }
}

/// How far an operation has come.
#[derive(Clone, Copy, Debug)]
#[non_exhaustive]
pub enum Progress<'a> {
    /// `run`, `impact` and `capacity` count runs, `import` files, and `judge` isolation levels. None of them reports within a
    /// step, and `capacity` reports only after each search.
    #[non_exhaustive]
    Steps {
        /// How many are done.
        done: u64,
        /// How many there will be, if that is known. The number may grow.
        planned: Option<u64>,
    },
    /// `impact` has tried a failure of the system as it is. Its cures come later.
    #[non_exhaustive]
    Failure {
        /// What failed.
        target: &'a impact::Target,
        /// How.
        fault: impact::Fault,
        /// What that cost.
        loss: &'a impact::Loss,
        /// How many failures have been tried, with this one.
        done: u64,
        /// How many there are.
        planned: u64,
    },
    /// A sweep waits for this seed. With one thread, its run has not begun yet.
    #[non_exhaustive]
    Seed {
        /// The next seed.
        seed: u64,
        /// The class of its plan.
        class: Class,
        /// The verdicts of the seeds before it.
        so_far: Verdicts,
    },
    /// A seed of a sweep has been run. If the callback breaks, this outcome is not counted.
    Outcome(&'a Outcome),
    /// Shrinking has tried a candidate.
    Shrinking(&'a shrink::Progress),
    /// The model checker has visited more states.
    Checking(&'a exhaustive::Progress),
}

type Callback<'a> = Box<dyn FnMut(Progress<'_>) -> ControlFlow<()> + 'a>;

/// The limits, the progress callback and the cancellation token of an operation.
#[derive(Default)]
pub struct Control<'a> {
    pub(crate) limits: Limits,
    pub(crate) cancellation: Option<Cancellation>,
    callback: Option<Callback<'a>>,
}

impl<'a> Control<'a> {
    /// The same with these limits.
    #[must_use]
    pub fn with_limits(self, limits: Limits) -> Self {
        let threads = limits.threads.clamp(1, MOST_THREADS);
        Self { limits: Limits { threads, ..limits }, ..self }
    }

    /// The same with this token. Once it is cancelled, the operation stops in the middle of its runs and returns [`Error::Cancelled`].
    #[must_use]
    pub fn with_cancellation(self, cancellation: Cancellation) -> Self {
        Self { cancellation: Some(cancellation), ..self }
    }

    /// The same with a callback, which is called on the calling thread.
    ///
    /// If it breaks, `sweep`, `shrink` and `check` return what they have found, and say that it is incomplete. A `check` that raises its
    /// bounds answers for the last bounds that it has completed. The other operations have no partial result, and return [`Error::Cancelled`].
    #[must_use]
    pub fn with_progress(self, callback: impl FnMut(Progress<'_>) -> ControlFlow<()> + 'a) -> Self {
        Self { callback: Some(Box::new(callback)), ..self }
    }

    fn is_cancelled(&self) -> bool {
        self.cancellation.as_ref().is_some_and(Cancellation::is_cancelled)
    }

    /// Tells the caller. Nothing is told after a cancellation, since it may come from a run that was cut short.
    pub(crate) fn report(&mut self, progress: Progress<'_>) -> ControlFlow<()> {
        if self.is_cancelled() {
            return ControlFlow::Break(());
        }
        self.callback.as_mut().map_or(ControlFlow::Continue(()), |callback| callback(progress))
    }

    /// The same for an operation that has no partial result.
    pub(crate) fn step(&mut self, done: usize, planned: Option<usize>) -> Result<()> {
        let progress = Progress::Steps { done: done as u64, planned: planned.map(|planned| planned as u64) };
        self.report(progress).continue_value().ok_or(Error::Cancelled)
    }

    /// Does so many tasks on all threads, and gives each result to `hear` in order. The first error ends the work.
    pub(crate) fn each<T: Send>(
        &mut self,
        count: usize,
        work: &(dyn Fn(usize) -> T + Sync),
        hear: &mut dyn FnMut(&mut Self, T) -> Result<()>,
    ) -> Result<()> {
        parallel::try_each(count, self.limits.threads, work, &mut |_, result| hear(self, result))
    }

    /// Does the work of an operation. Whatever it returns after a cancellation may rest on runs that were cut short.
    pub(crate) fn perform<T>(&mut self, work: impl FnOnce(&mut Self) -> Result<T>) -> Result<T> {
        let result = (!self.is_cancelled()).then(|| work(self));
        result.filter(|_| !self.is_cancelled()).unwrap_or(Err(Error::Cancelled))
    }

    /// The same for an operation on a scenario, which may have been loaded under wider limits than these. `work` gets a scenario whose
    /// runs have these limits and the token.
    pub(crate) fn perform_on<T>(
        &mut self,
        loaded: &Loaded,
        work: impl FnOnce(&Loaded, &mut Self) -> Result<T>,
    ) -> Result<T> {
        let bounded = loaded.bounded(&self.limits)?;
        let loaded = bounded.as_ref().unwrap_or(loaded);
        let cancellable = self.cancellation.as_ref().map(|token| loaded.with_cancellation(token));
        let result = self.perform(|control| work(cancellable.as_ref().unwrap_or(loaded), control))?;
        // Only now is it certain that no run of the plan was cut short.
        cancellable.inspect(|copy| loaded.adopt_plan(copy));
        Ok(result)
    }
}
