//! The differences between two rankings, and whether they show under other seeds too.

use super::Difference;
use super::pairs::Pair;
use super::versions::Versions;
use crate::impact::decline::tried;
use crate::impact::runner::{Runner, Trial};
use crate::impact::{Fault, Loss, Part, Row, Target};
use crate::{Control, Result};
use faultlab_core::engine::{Share, Span};
use faultlab_experiment::{Change, Count, Paired, Test};
use std::cmp::Reverse;

/// A difference under the file's own seed.
pub(super) struct Suspect<'r> {
    pub(super) difference: Difference,
    pub(super) is_worse: bool,
    /// What the target of the difference costs in the new version.
    pub(super) loss: &'r Loss,
    /// What fails in the new version, and in the old.
    targets: [Vec<&'r Target>; 2],
}

impl Suspect<'_> {
    /// What differs, in the losses of a further seed. Whether a system recovers, or takes much longer for it, is all or nothing.
    fn counts(&self, new: &Loss, old: &Loss) -> (Count, Count) {
        let all_if = |is_so: bool| Count { all: 100, bad: 100 * u64::from(is_so) };
        let Difference { part, recovery, is_of_destroyed, old: before, new: (_, recovers), .. } = &self.difference;
        if recovery.is_some() {
            let is_slower =
                |own: &Loss, other: &Loss| own.is_lasting() && !other.is_lasting() || lasts_much_longer(own, other);
            return (all_if(is_slower(new, old)), all_if(is_slower(old, new)));
        }
        if *recovers != before.is_none_or(|(_, recovered)| recovered) && *recovers != self.is_worse {
            return (all_if(new.is_lasting()), all_if(old.is_lasting()));
        }
        let count = |loss: &Loss| match part {
            Some(queue) if *is_of_destroyed => loss.destroyed_of(queue),
            part => loss.count_of(part.as_deref()),
        };
        with_samples(count(new), count(old))
    }
}

/// A part that lost nothing has the sample of the other run.
fn with_samples(one: Count, other: Count) -> (Count, Count) {
    let filled = |own: Count| if own.all == 0 { Count { all: one.all + other.all, bad: 0 } } else { own };
    (filled(one), filled(other))
}

/// What a failure costs in a version that does not have its target.
fn nothing() -> Loss {
    Loss { recovery: Some(Span::ZERO), ..Loss::default() }
}

pub(super) fn find<'r>(pair: &Pair<'r>, versions: Versions) -> Vec<Suspect<'r>> {
    let suspect = |fault| {
        let losses = |rows: &[&'r Row]| -> Vec<(&'r Target, &'r Loss)> {
            let own = |row: &&'r Row| Some((&row.target, row.faults().find(|(own, _)| *own == fault)?.1));
            rows.iter().filter_map(own).collect()
        };
        let sides = [losses(&pair.new), losses(&pair.old)];
        let [new, old] = sides.each_ref().map(|side| side.iter().map(|it| it.1.clone()).reduce(Loss::worst_with));
        let new = new?;
        // An assumed zone has fewer faults than a declared one.
        if pair.is_summary && old.is_none() {
            return None;
        }
        // An outage that lasts is news however the instances are placed.
        if pair.is_shifted && old.as_ref().is_some_and(|old| old.is_lasting() == new.is_lasting()) {
            return None;
        }
        let (is_worse, difference) = difference(sides[0][0].0, fault, &new, old.as_ref(), versions)?;
        let cost = |loss: &Loss| match difference.recovery {
            Some(_) => (false, Share::NEVER, loss.recovery),
            None => (loss.is_lasting(), loss.count_of(difference.part.as_deref()).share(), None),
        };
        let (target, loss) = *sides[0].iter().min_by_key(|(_, loss)| Reverse(cost(loss)))?;
        let difference = Difference { target: target.clone(), is_worst_place: pair.is_summary, ..difference };
        let targets = sides.map(|side| side.into_iter().map(|(target, _)| target).collect());
        // A new replica is no better primary.
        let is_comparable = pair.old.first().is_some_and(|old| old.target.index == target.index);
        (is_worse || is_comparable).then_some(Suspect { difference, is_worse, loss, targets })
    };
    pair.new[0].faults().filter_map(|(fault, _)| suspect(fault)).collect()
}

/// The differences that further seeds confirm. Near saturation, chance decides much of a loss.
pub(super) fn confirmed<'r>(
    suspects: Vec<Suspect<'r>>,
    versions: Versions,
    undecided: &mut Vec<String>,
    control: &mut Control,
) -> Result<Vec<Suspect<'r>>> {
    let mut runner = Runner::new(control);
    let suspected = |suspect: &Suspect| if suspect.is_worse { Change::Worse } else { Change::Better };
    let mut seeds = Vec::from_iter(suspects.iter().map(|suspect| Paired::new(Test::NOTABLE, suspected(suspect))));
    Paired::decide(&mut seeds, versions.new.healthy.seed, |seed, open| -> Result<_> {
        let open = || open.iter().map(|index| &suspects[*index]);
        let reseeded = [versions.new.with_seed(seed)?, versions.old.with_seed(seed)?];
        let mut trials: Vec<Trial> = Vec::new();
        for Suspect { targets, difference, .. } in open() {
            for (version, targets) in reseeded.iter().zip(targets) {
                trials.extend(targets.iter().map(|target| (version, *target, difference.fault)));
            }
        }
        let mut losses = runner.run_once(&trials)?.into_iter();
        let counts = |suspect: &Suspect| {
            let [new, old] = suspect.targets.each_ref().map(|targets| {
                let own = losses.by_ref().take(targets.len());
                own.reduce(|worst, loss| Ok(worst?.worst_with(loss?))).transpose()
            });
            let old = old.ok().filter(|old| old.iter().all(|old| old.is_complete))?;
            match new {
                Ok(new) => {
                    let new = new.filter(|new| new.is_complete)?;
                    Some(suspect.counts(&new, &old.map_or_else(nothing, |old| versions.measure(&old, &new))))
                }
                // A new version that breaks down by itself under this seed has lost everything.
                Err(_) => Some((Count { all: 100, bad: 100 }, Count { all: 100, bad: 0 })),
            }
        };
        Ok(open().map(counts).collect())
    })?;
    for (Suspect { difference, is_worse, .. }, paired) in suspects.iter().zip(&seeds) {
        if *is_worse && paired.answer() == Change::Unknown {
            let happening = difference.target.happening(difference.fault);
            undecided.push(format!("More may be lost if {happening}. {}", tried(paired)));
        }
    }
    let confirmed = suspects.into_iter().zip(seeds).filter(|(suspect, paired)| paired.answer() == suspected(suspect));
    Ok(confirmed.map(|(suspect, _)| suspect).collect())
}

/// The greatest notable difference between two losses, and whether it is for the worse.
fn difference(
    target: &Target,
    fault: Fault,
    new: &Loss,
    old: Option<&Loss>,
    versions: Versions,
) -> Option<(bool, Difference)> {
    if !new.is_complete || old.is_some_and(|old| !old.is_complete) {
        return None;
    }
    let before = &old.map_or_else(nothing, |old| versions.measure(old, new));
    let difference = |part: Option<&str>| Difference {
        target: target.clone(),
        is_worst_place: false,
        fault,
        part: part.map(str::to_owned),
        old: old.map(|old| (if part.is_some() { before } else { old }.count_of(part).share(), !old.is_lasting())),
        new: (new.count_of(part).share(), !new.is_lasting()),
        is_of_destroyed: false,
        recovery: None,
        cause: None,
    };
    // A hint is enough, because further seeds must show the same. Endpoints that lose no more than all requests are many, and need more.
    let is_more = |more: Count, less: Count, is_hint_enough: bool| {
        let (more, less) = with_samples(more, less);
        let change = Test::NOTABLE.compare(more, less);
        let is_hint = change == Change::Unknown && more.bad > Count::with_share(less.share(), more.all).bad + 2;
        change == Change::Worse || is_hint && is_hint_enough
    };
    let parts = || new.parts.iter().chain(&before.parts).map(|part| (Some(&*part.name), part.stands_out));
    let greatest = |more: &Loss, less: &Loss| {
        let all = parts().chain([(None, true)]);
        let notable = all.filter(|(part, stands_out)| is_more(more.count_of(*part), less.count_of(*part), *stands_out));
        let changed = notable.max_by_key(|(part, stands_out)| (*stands_out, difference(*part).size()));
        let changed = changed.map(|(part, _)| difference(part));
        changed.or_else(|| (more.is_lasting() && !less.is_lasting()).then(|| difference(None)))
    };
    // A message that comes late and one that never comes are both lost, so one can take the place of the other unseen.
    let destroys = |more: &Loss, less: &Loss| {
        let is_more = |it: &&Part| is_more(more.destroyed_of(&it.name), less.destroyed_of(&it.name), true);
        let queue = &more.parts.iter().filter(is_more).max_by_key(|part| part.destroyed)?.name;
        let side = |loss: &Loss| (loss.destroyed_of(queue).share(), !loss.is_lasting());
        Some(Difference {
            old: old.map(|_| side(before)),
            new: side(new),
            is_of_destroyed: true,
            ..difference(Some(queue))
        })
    };
    // A queue that throws its backlog away is soon rid of it.
    let by_time = |more: &Loss, less: &Loss| {
        let recovery = Some([old?.recovery?, new.recovery?]);
        let is_longer = lasts_much_longer(more, less) && destroys(less, more).is_none();
        is_longer.then(|| Difference { recovery, ..difference(None) })
    };
    let changed = |more, less| greatest(more, less).or_else(|| destroys(more, less)).or_else(|| by_time(more, less));
    changed(new, before).map(|worse| (true, worse)).or_else(|| Some((false, changed(before, new)?)))
}

/// A backlog loses no requests, so it must take twice as long as the other and ten seconds more.
fn lasts_much_longer(own: &Loss, other: &Loss) -> bool {
    own.is_longer_outage_than(other)
        || own.recovery.zip(other.recovery).is_some_and(|(own, other)| own > other.times(2) + Span::from_secs(10))
}
