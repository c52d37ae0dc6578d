//! Runs many failures, and tries cures: whether each helps, what it leaves, and what it makes worse.

use super::decline::decline;
use super::experiment::Experiment;
use super::loss::{NEARLY_ALL, with_samples};
use super::{
    Cure, Fault, Harm, Loss, Measured, Row, Scope, Target, Tried, cures, events, guesses, headroom, manifests, targets,
};
use crate::{Control, Error, Progress, Result};
use faultlab_architecture::service_in;
use faultlab_core::engine::ordered::{OrderedSet, Sorting};
use faultlab_experiment::{Change, Count, Paired, Test};
use std::collections::BTreeMap;

/// Against how many failures of other rows a cure is tried, at most.
pub(super) const NEIGHBOURS: usize = 40;

pub(super) struct Runner<'r, 'c> {
    control: &'r mut Control<'c>,
    done: usize,
}

/// A failure in a system.
pub(super) type Trial<'t> = (&'t Experiment, &'t Target, Fault);

/// A cure with the system that has it. That has its own healthy runs, so it gives the numbers that the user gets who pastes the cure.
type Candidate = (Tried, Experiment);

impl<'r, 'c> Runner<'r, 'c> {
    pub(super) fn new(control: &'r mut Control<'c>) -> Self {
        Self { control, done: 0 }
    }

    pub(super) fn each<T: Send>(&mut self, count: usize, work: &(dyn Fn(usize) -> T + Sync)) -> Result<Vec<T>> {
        self.each_heard(count, work, &mut |_, _, _| Ok(()))
    }

    /// The same, where `hear` gets each result at once, with its number.
    fn each_heard<T: Send>(
        &mut self,
        count: usize,
        work: &(dyn Fn(usize) -> T + Sync),
        hear: &mut dyn FnMut(&mut Control<'c>, usize, &T) -> Result<()>,
    ) -> Result<Vec<T>> {
        let planned = Some(self.done + count);
        self.control.step(self.done, planned)?;
        let mut results = Vec::new();
        self.control.each(count, work, &mut |control, result| {
            hear(control, results.len(), &result)?;
            results.push(result);
            self.done += 1;
            control.step(self.done, planned)
        })?;
        Ok(results)
    }

    /// The first round of each, in the same order. A trial has an error if its changes contradict the file's own settings.
    pub(super) fn run_once(&mut self, trials: &[Trial]) -> Result<Vec<Result<Loss>>> {
        self.each(trials.len(), &|number| trials[number].0.run_once(trials[number].1, trials[number].2))
    }

    /// The same with all rounds, and the caller hears of each loss.
    pub(super) fn run_aloud(&mut self, trials: &[Trial]) -> Result<Vec<Result<Loss>>> {
        let attempt = |number: usize| trials[number].0.run(trials[number].1, trials[number].2);
        self.each_heard(trials.len(), &attempt, &mut |control, number, loss| {
            let ((_, target, fault), Ok(loss)) = (trials[number], loss) else { return Ok(()) };
            let (done, planned) = (number as u64 + 1, trials.len() as u64);
            control
                .report(Progress::Failure { target, fault, loss, done, planned })
                .continue_value()
                .ok_or(Error::Cancelled)
        })
    }

    /// The same, where only the trials are run that were not `measured` before.
    pub(super) fn complete(&mut self, trials: &[Trial], measured: &[Measured]) -> Result<Vec<Result<Loss>>> {
        let known = BTreeMap::from_iter(measured.iter().map(|Measured { index, loss }| (*index, loss)));
        let missing = trials.iter().enumerate().filter(|(index, _)| !known.contains_key(index));
        let mut fresh = self.run_aloud(&Vec::from_iter(missing.map(|(_, trial)| *trial)))?.into_iter();
        let loss = |(index, (experiment, target, fault)): (usize, &Trial)| match known.get(&index) {
            Some(&loss) => Ok(Loss { guessed: guesses::of(experiment, target, *fault), ..loss.clone() }),
            None => fresh.next().expect("each missing trial was run"),
        };
        Ok(trials.iter().enumerate().map(loss).collect())
    }

    /// A note for each failure that does more harm the longer it lasts.
    pub(super) fn prolong(&mut self, experiment: &Experiment, rows: &[Row]) -> Result<Vec<String>> {
        let suspects = headroom::suspects(experiment, rows);
        let notes = self.each(suspects.len(), &|number| {
            let (target, fault, loss) = suspects[number];
            headroom::growing(experiment, target, fault, loss)
        })?;
        // The first zone and the first machine stand for the others.
        let mut seen = OrderedSet::new();
        let notes = suspects.iter().zip(notes).filter_map(|((target, ..), note)| Some((target, note.transpose()?)));
        let notes = notes.filter(|(target, _)| !target.scope.is_place() || seen.insert(target.scope.name()));
        notes.map(|(_, note)| note).collect()
    }

    /// Tries cures for some of `all` rows, and puts the best one first in each.
    pub(super) fn cure(&mut self, experiment: &Experiment, rows: &mut [&mut Row], all: &[Row]) -> Result<()> {
        for row in rows {
            let (fault, uncured) = row.worst();
            let cures = cures::of(experiment, &row.target, fault, uncured);
            let (fallbacks, usual): (Vec<_>, Vec<_>) = cures.into_iter().partition(|cure| cure.is_fallback);
            let mut candidates = self.against_the_row(experiment, row, &usual)?;
            self.choose(experiment, row, &mut candidates, all)?;
            if !fallbacks.is_empty() && candidates.iter().any(|(tried, _)| !tried.helps && tried.harm.is_some()) {
                candidates.extend(self.against_the_row(experiment, row, &fallbacks)?);
                self.choose(experiment, row, &mut candidates, all)?;
            }
            row.cures = candidates.into_iter().map(|(tried, _)| tried).collect();
            row.cures.order_by_key(|tried| !tried.helps);
        }
        Ok(())
    }

    /// Puts the best cures first, and refuses them one by one until one does no greater harm elsewhere.
    fn choose(&mut self, experiment: &Experiment, row: &Row, candidates: &mut [Candidate], all: &[Row]) -> Result<()> {
        let longest = all.iter().flat_map(Row::losses).map(|loss| loss.duration).max().unwrap_or_default();
        // Among cures that differ by less than is notable, the simpler one stays in front.
        let cost = |loss: &Loss| (loss.is_lasting(), loss.share().as_ppm() / Test::NOTABLE.margin().as_ppm());
        candidates.order_by_key(|(tried, _)| {
            let worst = tried.remains.as_ref().map_or(&tried.loss, |(_, loss)| loss);
            (!tried.helps, cost(worst), cost(&tried.loss))
        });
        // Only the cure that is recommended is worth the runs.
        for (tried, system) in candidates.iter_mut().filter(|(tried, _)| tried.helps) {
            if system.check_health().is_err()
                || decline(system, experiment, &str::to_owned)?.is_some()
                || system.collapses_within(longest)
            {
                tried.helps = false;
                continue;
            }
            if tried.cure.is_harmless() {
                break;
            }
            tried.harm = self.harm(experiment, system, &row.target, all)?;
            tried.helps = !tried.harm.as_ref().is_some_and(|harm| harm.outweighs(row.worst().1, &tried.loss));
            if tried.helps {
                break;
            }
        }
        Ok(())
    }

    /// Tries cures against the worst fault of a row, and then the others. Those that contradict the file's own settings are left out.
    fn against_the_row(&mut self, experiment: &Experiment, row: &Row, cures: &[Cure]) -> Result<Vec<Candidate>> {
        let (fault, uncured) = row.worst();
        let candidates = self.each(cures.len(), &|number| {
            let mut cure = cures[number].clone();
            let system = experiment.with(&cure.interventions).ok()?;
            let target = moved(&system, &row.target, fault)?;
            let is_better = |loss: &Loss| loss.is_better_than(uncured) && !loss.is_lasting();
            let loss = system.run_if(&target, fault, &|first| is_better(&first.clone().judged_like(uncured)));
            let loss = loss.ok()?.judged_like(uncured);
            cure.manifests = manifests::of(&experiment.subject, &target, &cure);
            let is_sound = !Test::ANY.is_worse(system.usual_loss(), experiment.usual_loss())
                && (uncured.meets_breakdown || !loss.meets_breakdown)
                && (uncured.lasts_sometimes() || !loss.lasts_sometimes());
            let helps = is_sound && is_better(&loss);
            Some((Tried { cure, loss, helps, remains: None, harm: None, target }, system))
        })?;
        let mut candidates: Vec<Candidate> = candidates.into_iter().flatten().collect();
        self.against_the_others(experiment, row, &mut candidates)?;
        Ok(candidates)
    }

    /// Tries the cures that help against the other faults of their row.
    fn against_the_others(&mut self, uncured: &Experiment, row: &Row, candidates: &mut [Candidate]) -> Result<()> {
        let others = Vec::from_iter(row.faults().filter(|(fault, _)| *fault != row.worst().0));
        for (tried, system) in candidates.iter_mut().filter(|(tried, _)| tried.helps) {
            let is_worse = |loss: &Loss| loss.is_notably_worse_than(&tried.loss);
            let worse = self.each(others.len(), &|number| {
                let (fault, before) = others[number];
                side_effect((system, &tried.target, fault), before, &is_worse)
            })?;
            let worse = Vec::from_iter(worse.into_iter().flatten());
            tried.remains = worse.iter().max_by_key(|it| it.after.severity()).map(|it| (it.fault, it.after.clone()));
            // No gain makes up for an outage that does not end.
            let outages = worse.into_iter().filter(|it| it.after.is_lasting() && !it.before.is_lasting());
            tried.harm = self.greatest(outages.map(|harm| (harm, &row.target)).collect(), system, uncured)?;
            tried.helps = tried.harm.is_none();
        }
        Ok(())
    }

    /// The worst that a cure does to other failures. Timeouts and retries do harm where the service that they guard is short of
    /// capacity: in a peak, in its rollout, when all of it is slow or starts again, and when it loses a zone or a machine. A
    /// failover does harm if a caller is cut off together with the primary. And retries can keep down what lies behind the service.
    fn harm(&mut self, uncured: &Experiment, system: &Experiment, own: &Target, all: &[Row]) -> Result<Option<Harm>> {
        let behind = uncured.behind(own);
        // A call that chooses among several services has one timeout for all.
        let calls = cures::callers(&system.subject, own);
        let alike: Vec<&str> = calls.into_iter().flat_map(|(_, call)| call.targets()).collect();
        let is_near = |target: &Target| {
            let mut guarded = alike.iter().copied().chain(own.services.iter().map(|own| own.name.as_str()));
            guarded.any(|name| target.services.iter().any(|service| service_in(name) == service.name))
        };
        // An only instance was all of its service. With a second one, the failure of both is a row of its own.
        let now = targets::of(&system.subject, false);
        let grown = |target: &Target| {
            let is_whole = |it: &&Target| it.is_service() && it.name == target.services[0].name;
            (target.scope == Scope::Instance { of: 1 }).then(|| now.iter().find(is_whole))?
        };
        let is_behind = |target: &Target| target.services.iter().any(|service| behind.contains(&service.name.as_str()));
        let mut neighbours = Vec::new();
        for row in all {
            let target = grown(&row.target).filter(|_| !row.worst().0.is_long_absence()).unwrap_or(&row.target);
            for (fault, before) in row.faults().filter(|(_, loss)| loss.is_complete && !loss.is_lasting()) {
                let strains = match (target.scope, fault) {
                    (_, Fault::Peak) => true,
                    (_, Fault::Rollout) => is_near(target),
                    (Scope::Service { .. } | Scope::Instance { of: 1 }, Fault::Slow | Fault::Crash) => is_near(target),
                    (Scope::Zone | Scope::Machine, Fault::Crash | Fault::CutOff) => is_near(target),
                    _ => false,
                };
                if strains || is_near(target) || is_behind(target) {
                    neighbours.push((target, fault, before, strains, &row.target));
                }
            }
        }
        // Zones and machines are much alike, so they are the first to be left out. Then come the failures that can hardly cost more.
        neighbours.order_by_key(|(target, fault, before, strains, _)| {
            (!strains, target.scope.is_place(), before.of_all >= NEARLY_ALL, *fault == Fault::Errors)
        });
        neighbours.truncate(NEIGHBOURS);
        let in_system = |(target, fault, before, _, was)| Some((moved(system, target, fault)?, fault, before, was));
        let neighbours: Vec<(Target, Fault, &Loss, &Target)> = neighbours.into_iter().filter_map(in_system).collect();
        let harms = self.each(neighbours.len(), &|number| {
            let (target, fault, before, was) = &neighbours[number];
            Some((side_effect((system, target, *fault), before, &|after| is_harm(after, before))?, *was))
        })?;
        self.greatest(harms.into_iter().flatten().collect(), system, uncured)
    }

    /// The greatest harm that is no chance. Each comes with its target in the uncured system.
    fn greatest(
        &mut self,
        mut harms: Vec<(Harm, &Target)>,
        system: &Experiment,
        uncured: &Experiment,
    ) -> Result<Option<Harm>> {
        harms.order_by_key(|(harm, _)| harm.size());
        while let Some((harm, was)) = harms.pop() {
            // A new outage that does not end is too high a price, even if only some seeds have it.
            if harm.after.is_lasting() && harm.before.always_recovers()
                || self.recurs(&harm, [(system, &harm.target, harm.fault), (uncured, was, harm.fault)])?
            {
                return Ok(Some(harm));
            }
        }
        Ok(None)
    }

    /// Whether further seeds do not clear a cure of its harm. Near saturation, chance decides much of a loss.
    fn recurs(&mut self, Harm { before, after, .. }: &Harm, trials: [Trial; 2]) -> Result<bool> {
        let (new, old) = shares(after, before);
        let mut paired = [Paired::new(Test::NOTABLE, Change::Worse).after(new, old).rare(after.is_lasting())];
        Paired::decide(&mut paired, trials[0].0.healthy.seed, |seed, _| -> Result<_> {
            let losses =
                self.each(2, &|side| trials[side].0.with_seed(seed)?.run_once(trials[side].1, trials[side].2))?;
            let pair = |after: &Loss, before: &Loss| match [is_harm(after, before), is_harm(before, after)] {
                [false, false] => shares(after, before),
                // An outage that lasts or is longer has no share.
                harms => harms.map(|is_so| Count::all_if(is_so, after.sample.max(1))).into(),
            };
            Ok(vec![match &losses[..] {
                [Ok(after), Ok(before)] if after.is_complete && before.is_complete => Some(pair(after, before)),
                _ => None,
            }])
        })?;
        Ok(paired[0].answer() != Change::Same)
    }
}

/// What another failure costs with a cure, if that is bad. Where the system always recovered before, one seed without recovery is enough.
fn side_effect((system, target, fault): Trial, before: &Loss, is_bad: &dyn Fn(&Loss) -> bool) -> Option<Harm> {
    let needs_rounds = |first: &Loss| is_bad(first) && (!first.is_lasting() || before.lasts_sometimes());
    let loss = system.run_if(target, fault, &needs_rounds).ok()?;
    let is_new_outage = loss.lasts_sometimes() && before.always_recovers();
    let after = Loss { recovery: loss.recovery.filter(|_| !is_new_outage), ..loss };
    is_bad(&after).then(|| Harm { target: target.clone(), fault, before: before.clone(), after })
}

/// What a failure loses with a cure and without, of the endpoint by which the first is judged.
fn shares(after: &Loss, before: &Loss) -> (Count, Count) {
    let count = |loss: &Loss| loss.count_of(after.leading_part().map(|part| &*part.name)).times(loss.rounds);
    with_samples(count(after), count(before))
}

fn is_harm(after: &Loss, before: &Loss) -> bool {
    after.is_notably_worse_than(before) || after.is_longer_outage_than(before)
}

/// What has become of a target in the system with a cure.
fn moved(system: &Experiment, target: &Target, fault: Fault) -> Option<Target> {
    let is_same = |other: &Target| other.is_same(target);
    match fault {
        Fault::Peak | Fault::Growth | Fault::LongPeak => Some(target.clone()),
        // What was assumed about it must not undo a cure that says how instances stop.
        Fault::Rollout => {
            let rollout = events::rollouts(&system.subject).into_iter().find(is_same)?;
            Some(Target { file: target.file.clone(), ..rollout })
        }
        _ => {
            let assumed = if target.setup.is_empty() { None } else { Some(system.subject.with(&target.setup).ok()?) };
            let nodes = targets::of(assumed.as_ref().unwrap_or(&system.subject), true).into_iter().find(is_same)?.nodes;
            Some(Target { nodes, ..target.clone() })
        }
    }
}
