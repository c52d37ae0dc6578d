//! The questions that are answered by a search, each under several seeds.

use super::answer::{Answer, Search, Trial};
use super::search::{self, Side};
use super::setting::{self, Setting};
use crate::what_if::{Normal, Subject};
use crate::{Control, Result};
use faultlab_check::{PROGRESS, SETTLING};
use faultlab_core::engine::{Rate, Span};
use faultlab_core::sim::End;
use faultlab_scenario::{PropertyReport, RunOptions, RunReport, Status};

/// A search does not lower the rate to fewer requests than this in a run. So few could meet an objective by chance.
const FEWEST: u64 = 100;

/// Runs a value with a seed, and tells whether the condition held.
type Try<'t> = &'t (dyn Fn(u64, u64) -> Option<(bool, RunReport)> + Sync);

/// A condition, and where the search for its edge begins.
pub(super) struct Question<'q> {
    pub(super) start: u64,
    pub(super) side: Option<Side>,
    pub(super) attempt: Try<'q>,
}

pub(super) struct Searcher<'s, 'c> {
    pub(super) seeds: Vec<u64>,
    /// How many runs all searches have made so far.
    pub(super) runs: usize,
    pub(super) control: &'s mut Control<'c>,
}

impl Searcher<'_, '_> {
    /// The first seed doubles its way to the edge. The others begin there with small steps, which saves half of their runs.
    pub(super) fn answer(&mut self, questions: &[Question]) -> Result<Vec<Answer>> {
        let seeds = self.seeds.clone();
        let first = |number: usize| {
            let Question { start, side, attempt } = questions[number];
            search(seeds[0], (start, 100), side, attempt)
        };
        let firsts = self.search_all(questions.len(), &first)?;
        let mut others = Vec::new();
        for (question, first) in firsts.iter().enumerate() {
            let Some((limit, side)) = first.edge.and_then(|edge| Some((edge.holds()?, edge.side()))) else { continue };
            others.extend(seeds[1..].iter().map(|seed| (question, *seed, limit, side)));
        }
        let other = |number: usize| {
            let (question, seed, limit, side) = others[number];
            search(seed, (limit, 2), side, questions[question].attempt)
        };
        let mut answers: Vec<Answer> = firsts.into_iter().map(|first| Answer(vec![first])).collect();
        for (search, (question, ..)) in self.search_all(others.len(), &other)?.into_iter().zip(&others) {
            answers[*question].0.push(search);
        }
        Ok(answers)
    }

    fn search_all(&mut self, count: usize, search: &(dyn Fn(usize) -> Search + Sync)) -> Result<Vec<Search>> {
        let mut searches = Vec::new();
        self.control.each(count, search, &mut |control, search| {
            self.runs += search.trials.len();
            searches.push(search);
            control.step(self.runs, None)
        })?;
        Ok(searches)
    }
}

fn search(seed: u64, (start, step): (u64, u64), side: Option<Side>, attempt: Try) -> Search {
    let mut trials = Vec::new();
    let mut cut_short_at = None;
    let edge = search::edge(start, step, side, &mut |value| {
        let (holds, report) = attempt(value, seed)?;
        if report.end != End::Finished {
            cut_short_at.get_or_insert(value);
            return None;
        }
        trials.push(Trial { value, report });
        Some(holds)
    });
    Search { seed, edge, trials, cut_short_at }
}

/// What of `[expect]` a run does not meet.
pub(super) fn unmet(run: &RunReport) -> impl Iterator<Item = &str> {
    let bounds = run.expectations.iter().filter(|bound| bound.status == Status::Unmet).map(|bound| &*bound.name);
    let properties = expected_properties(run).filter(|property| property.status == Status::Unmet);
    bounds.chain(properties.map(|property| property.judged.claim.name))
}

/// The properties that `[expect]` has asked for, by `settles_within` or `settle`.
pub(super) fn expected_properties(run: &RunReport) -> impl Iterator<Item = &PropertyReport> {
    run.properties.iter().filter(|property| [PROGRESS.name, SETTLING.name].contains(&property.judged.claim.name))
}

/// Whether `[expect]` holds with this value of the setting.
pub(super) fn objective(subject: &Subject, setting: &Setting, value: u64, seed: u64) -> Option<(bool, RunReport)> {
    let scenario = subject.read(&setting.changes(subject, value)?).ok()?;
    let run = scenario.run_with_graph(&RunOptions { seed: Some(seed), trace: false });
    let holds = unmet(&run).next().is_none();
    let is_too_quiet = setting.key.is_none() && value < setting.start && run.stats.invoked < FEWEST;
    (run.end != End::Finished || !is_too_quiet).then_some((holds, run))
}

/// An overload for the first quarter of a run, and a lower rate after it.
#[derive(Debug)]
#[non_exhaustive]
pub struct Overload {
    subject: Subject,
    normal: Normal,
    /// The rate of the overload.
    pub peak: Rate,
    /// How long it lasts.
    pub lasts: Span,
    /// How long the system then has to recover.
    pub watched: Span,
}

impl Overload {
    /// Finds a rate that really overloads the system. A strict objective can fail long before anything saturates.
    pub(super) fn new(subject: &Subject, capacity: u64, at_capacity: &RunReport) -> Option<Self> {
        let subject = subject.with(&subject.at_rate(setting::rate(capacity))).ok()?;
        let lasts = at_capacity.duration / 4;
        let normal = Normal::of(at_capacity);
        let peak = [2, 4, 8, 16].map(|factor| setting::rate(capacity * factor)).into_iter().find(|peak| {
            let changes = [format!("workload.pace.rate=\"{peak}\""), format!("duration=\"{lasts}\"")];
            let run = subject.without(&["expect"]).run(&changes, None);
            run.is_ok_and(|run| run.end == End::Finished && !normal.at(*peak).holds_before(&run, lasts))
        })?;
        Some(Self { subject, normal, peak, lasts, watched: at_capacity.duration - lasts })
    }

    /// Whether the system recovers if the load falls to this rate.
    pub(super) fn recovers(&self, millihertz: u64, seed: u64) -> Option<(bool, RunReport)> {
        let rate = setting::rate(millihertz);
        let points = [(self.lasts, self.peak), (self.lasts + Span::from_millis(1), rate)];
        let run = self.subject.run(&[setting::curve(&points)], Some(seed)).ok()?;
        let recovers = self.normal.at(rate).recovery(&run, self.lasts).is_some();
        Some((recovers, run))
    }
}
