//! A search under way: the best candidate so far, and the ways in which a pass proposes better ones.

use super::draft::Draft;
use super::trials::{Trial, Tried};
use super::{Budget, Cost, Found, Progress, Size, end};
use crate::explore::parallel;
use faultlab_core::engine::Span;
use faultlab_core::engine::ordered::OrderedSet;
use faultlab_scenario::{Document, RunOptions, RunReport};
use std::ops::{ControlFlow, Range};

/// Makes the candidate at a place from the best so far.
pub(super) type Change<'c> = &'c (dyn Fn(usize, &Draft) -> Draft + Sync);

/// To build a world and judge it takes about as long as so many events.
const SETUP: u64 = 100;

pub(super) struct Search<'a> {
    pub(super) trial: Trial<'a>,
    pub(super) best: Draft,
    pub(super) found: Found,
    pub(super) pass: &'static str,
    pub(super) cost: Cost,
    /// The part of the [work](Self::work) that went into other seeds.
    pub(super) work_on_seeds: u64,
    /// The latest end of the load that has hidden the violation.
    pub(super) too_soon: Span,
    pub(super) accepted: u32,
    pub(super) stopped: bool,
    /// The best before a detour.
    fallback: Option<(Draft, Found)>,
    /// The digests of the candidates that were run.
    tried: OrderedSet<u128>,
    /// The seed of the scenario that is shrunk.
    seed: u64,
    jobs: usize,
    budget: Budget<'a>,
    watch: &'a mut dyn FnMut(&Progress) -> bool,
}

impl<'a> Search<'a> {
    pub(super) fn new(
        trial: Trial<'a>,
        (best, found): (Draft, Found),
        jobs: usize,
        budget: Budget<'a>,
        watch: &'a mut dyn FnMut(&Progress) -> bool,
    ) -> Self {
        let tried = [best.digest()].into_iter().collect();
        Self {
            seed: best.seed(),
            trial,
            best,
            found,
            pass: "",
            cost: Cost::default(),
            work_on_seeds: 0,
            too_soon: Span::ZERO,
            accepted: 0,
            stopped: budget.runs == 0,
            fallback: None,
            tried,
            jobs,
            budget,
            watch,
        }
    }

    /// Takes the candidate if it breaks the same property.
    pub(super) fn attempt(&mut self, candidate: &Draft) -> bool {
        self.attempt_first(1, &|_, _| candidate.clone())
    }

    /// The same for a change to the document of the best so far.
    pub(super) fn attempt_edit(&mut self, change: impl FnOnce(&mut Document)) -> bool {
        self.attempt(&self.best.edited(change))
    }

    /// Makes the first of so many changes that leaves the property broken. Whether there was one.
    pub(super) fn attempt_first(&mut self, changes: usize, change: Change<'_>) -> bool {
        self.attempt_within(0..changes, u64::MAX, change).is_some()
    }

    /// Makes each of so many changes, one after the other, unless the property no longer breaks with it.
    pub(super) fn attempt_each(&mut self, changes: usize, change: Change<'_>) {
        let mut next = 0;
        while let Some(taken) = self.attempt_within(next..changes, u64::MAX, change) {
            next = taken + 1;
            // The property may break sooner now, and a shorter run makes all further candidates cheaper.
            end::trim(self);
        }
    }

    /// Makes the first change of each group that leaves the property broken. All are tried as one list, which keeps the threads busy.
    pub(super) fn attempt_groups<T: Sync>(&mut self, groups: &[Vec<T>], change: &(dyn Fn(&T, &mut Document) + Sync)) {
        let changes: Vec<(usize, &T)> =
            groups.iter().enumerate().flat_map(|(group, all)| all.iter().map(move |one| (group, one))).collect();
        let change = |place: usize, best: &Draft| best.edited(|document| change(changes[place].1, document));
        let mut next = 0;
        while let Some(taken) = self.attempt_within(next..changes.len(), u64::MAX, &change) {
            next = changes.partition_point(|(group, _)| *group <= changes[taken].0);
        }
    }

    /// Makes the first change that leaves the property broken, and tells its place. It gives up after so much `work` in vain, in events.
    pub(super) fn attempt_within(&mut self, places: Range<usize>, mut work: u64, change: Change<'_>) -> Option<usize> {
        if self.stopped || work == 0 {
            return None;
        }
        let (mut trial, best) = (self.trial, self.best.clone());
        trial.extent = best.scenario(&trial).map_or(trial.extent, |best| trial.extent.with_nodes_of(best));
        let before = std::mem::take(&mut self.tried);
        let attempt = |place| {
            let candidate = change(place as usize, &best);
            let digest = candidate.digest();
            if before.contains(&digest) { None } else { trial.run(candidate, digest) }
        };
        let mut now = OrderedSet::new();
        let mut taken = None;
        let is_accepted = |tried: &Option<Tried>| tried.as_ref().is_some_and(|tried| tried.accepted.is_some());
        let places = places.start as u64..places.end as u64;
        parallel::until_hit(places, self.jobs, &attempt, is_accepted, &mut |place, tried| {
            let Some(tried) = tried.filter(|tried| now.insert(tried.digest)) else { return ControlFlow::Continue(()) };
            if let Some((draft, found)) = tried.accepted {
                self.best = draft;
                self.found = found;
                self.accepted += 1;
                taken = Some(place as usize);
            }
            self.count(tried.events);
            work = work.saturating_sub(SETUP + tried.events);
            if taken.is_some() || self.stopped || work == 0 {
                ControlFlow::Break(())
            } else {
                ControlFlow::Continue(())
            }
        });
        self.tried = before;
        self.tried.extend(now);
        taken
    }

    /// What the search has taken so far, in events.
    pub(super) fn work(&self) -> u64 {
        self.cost.events + SETUP * u64::from(self.cost.runs)
    }

    /// How many more candidates may run.
    pub(super) fn runs_left(&self) -> usize {
        self.budget.runs.saturating_sub(self.cost.runs) as usize
    }

    /// Counts a run, and asks whether to go on.
    fn count(&mut self, events: u64) {
        self.cost.runs += 1;
        self.cost.events += events;
        let size = self.smaller_fallback().map_or(&self.best, |(draft, _)| draft).size();
        let progress = Progress { pass: self.pass, runs: self.cost.runs, accepted: self.accepted, size };
        self.stopped = !(self.watch)(&progress) || self.cost.runs >= self.budget.runs;
    }

    /// Lets `passes` search from another start, and keeps the smaller of the two results.
    pub(super) fn detour(&mut self, (draft, found): (Draft, Found), passes: fn(&mut Self)) {
        self.fallback = Some((std::mem::replace(&mut self.best, draft), std::mem::replace(&mut self.found, found)));
        passes(self);
        if let Some(fallback) = self.smaller_fallback().cloned() {
            (self.best, self.found) = fallback;
        }
        self.fallback = None;
    }

    /// The best before a detour, unless the detour has found better.
    fn smaller_fallback(&self) -> Option<&(Draft, Found)> {
        let length =
            |size: Size| (size.operations.is_none(), size.faults + size.operations.unwrap_or(0), size.settings);
        self.fallback.as_ref().filter(|(draft, _)| length(draft.size()) <= length(self.size()))
    }

    /// Whether a cut has needed another seed.
    pub(super) fn is_reseeded(&self) -> bool {
        self.best.seed() != self.seed
    }

    /// How large the best so far is.
    pub(super) fn size(&self) -> Size {
        self.best.size()
    }

    /// The run of the best so far with its trace, unless the search was stopped.
    pub(super) fn traced(&self) -> Option<RunReport> {
        if self.stopped { None } else { self.whole_run(true) }
    }

    /// The run of the best so far, to its end. The candidate's own scenario may have a tape, and then no program is started.
    pub(super) fn whole_run(&self, trace: bool) -> Option<RunReport> {
        Some(self.best.scenario(&self.trial)?.run(&RunOptions { seed: Some(self.best.seed()), trace }))
    }
}
