//! The differences between two rankings, and whether they show under other seeds too.

use super::Difference;
use super::pairs::Pair;
use super::respect::Respect;
use super::versions::Versions;
use crate::impact::decline::tried;
use crate::impact::runner::{Runner, Trial};
use crate::impact::{Fault, Loss, Row, Target};
use crate::{Control, Result};
use faultlab_core::engine::Share;
use faultlab_core::engine::ordered::{OrderedSet, Sorting};
use faultlab_experiment::{Change, Count, Paired, Test};
use std::cmp::Reverse;

/// A difference between the two rankings.
pub(super) struct Suspect<'r> {
    pub(super) difference: Difference,
    pub(super) is_worse: bool,
    /// What the target of the difference costs in the new version.
    pub(super) loss: &'r Loss,
    respect: Respect,
    /// What the rankings have counted in that respect, for the new version and the old.
    counts: (Count, Count),
    /// What fails in the new version, and in the old.
    targets: [Vec<&'r Target>; 2],
}

impl Suspect<'_> {
    fn suspected(&self) -> Change {
        if self.is_worse { Change::Worse } else { Change::Better }
    }

    /// Only a change for the worse is worth the runs that a rare loss takes.
    fn paired(&self) -> Paired {
        let (paired, (new, old)) = (Paired::new(Test::NOTABLE, self.suspected()), self.counts);
        match self.respect {
            _ if !self.is_worse => paired,
            Respect::Share(_) | Respect::Destroyed(_) => paired.after(new, old),
            Respect::Outage => paired.after(new, old).rare(true),
            // A median does not tell how many rounds took longer.
            Respect::Time => paired.rare(true),
        }
    }

    /// What is left open if further seeds have not decided it.
    fn doubt(&self, paired: &Paired, next_seed: u64) -> String {
        let happening = self.difference.happening();
        match self.respect {
            Respect::Outage if paired.times_stopped() == 0 => format!(
                "If {happening}, the new version sometimes does not recover. It was worse at first and under {} of {} \
                 further seeds, which chance may explain. Compare again with --set seed={next_seed}, to count more of them.",
                paired.times_worse(),
                Paired::MAX_SEEDS
            ),
            _ => format!("More may be lost if {happening}. {}", tried(paired)),
        }
    }
}

pub(super) fn find<'r>(pair: &Pair<'r>, versions: Versions) -> Vec<Suspect<'r>> {
    pair.new[0].faults().filter_map(|(fault, _)| of_fault(pair, fault, versions)).flatten().collect()
}

fn of_fault<'r>(pair: &Pair<'r>, fault: Fault, versions: Versions) -> Option<Vec<Suspect<'r>>> {
    let losses = |rows: &[&'r Row]| -> Vec<(&'r Target, &'r Loss)> {
        let own = |row: &&'r Row| Some((&row.target, row.faults().find(|(own, _)| *own == fault)?.1));
        rows.iter().filter_map(own).collect()
    };
    let sides = [losses(&pair.new), losses(&pair.old)];
    let [new, old] = sides.each_ref().map(|side| side.iter().map(|it| it.1.clone()).reduce(Loss::worst_with));
    let (new, old) = (&new?, old.as_ref());
    // An assumed zone has fewer faults than a declared one.
    if pair.is_summary && old.is_none() || !new.is_complete || old.is_some_and(|old| !old.is_complete) {
        return None;
    }
    let before = &versions.measure(old, new);
    let worse = Respect::where_worse(new, before).into_iter().map(|respect| (true, respect));
    let better = Respect::where_worse(before, new).into_iter().map(|respect| (false, respect));
    let suspect = |(is_worse, respect): (bool, Respect)| {
        let cost = |loss: &Loss| match respect {
            Respect::Time => (Share::NEVER, Share::NEVER, loss.recovery),
            _ => (loss.outages, loss.share_of(respect.part()), None),
        };
        let (target, loss) = *sides[0].iter().min_by_key(|(_, loss)| Reverse(cost(loss)))?;
        let difference = respect.difference((target, fault), (new, old), is_worse, versions);
        let difference = Difference { is_worst_place: pair.is_summary, ..difference };
        let targets = sides.each_ref().map(|side| side.iter().map(|(target, _)| *target).collect());
        let counts = respect.counts(new, before);
        // A new replica is no better primary.
        let is_comparable = pair.old.first().is_some_and(|old| old.target.index == target.index);
        (is_worse || is_comparable).then_some(Suspect { difference, is_worse, loss, respect, counts, targets })
    };
    let is_news = |(_, respect): &(bool, Respect)| match respect {
        // That is news however the instances are placed.
        Respect::Outage => true,
        Respect::Time if old.is_none() => false,
        _ => !pair.is_shifted,
    };
    Some(worse.chain(better).filter(is_news).filter_map(suspect).collect())
}

/// The first difference of each failure that further seeds confirm. Near saturation, chance decides much of a loss.
pub(super) fn confirmed<'r>(
    suspects: Vec<Suspect<'r>>,
    versions: Versions,
    undecided: &mut Vec<String>,
    control: &mut Control,
) -> Result<Vec<Suspect<'r>>> {
    let mut runner = Runner::new(control);
    let mut seeds = Vec::from_iter(suspects.iter().map(Suspect::paired));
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
                    let old = versions.measure(old.as_ref(), &new);
                    Some(suspect.respect.counts(&new, &old))
                }
                // A new version that breaks down by itself under this seed has lost everything.
                Err(_) => Some([true, false].map(|is_lost| Count::all_if(is_lost, suspect.loss.sample.max(1))).into()),
            }
        };
        Ok(open().map(counts).collect())
    })?;
    let answers = suspects.into_iter().zip(&seeds).map(|(suspect, paired)| (paired.answer(), suspect, paired));
    let mut left = Vec::from_iter(answers);
    left.retain(|(answer, suspect, _)| {
        *answer == suspect.suspected() || suspect.is_worse && *answer == Change::Unknown
    });
    // A failure that is worse in one respect needs no doubt about another, and one in doubt is not called better.
    left.order_by_key(|(answer, suspect, _)| (!suspect.is_worse, *answer == Change::Unknown));
    let mut seen = OrderedSet::new();
    left.retain(|(_, suspect, _)| seen.insert((&suspect.targets[0][0].name, suspect.difference.fault.name())));
    let (open, confirmed): (Vec<_>, Vec<_>) = left.into_iter().partition(|(answer, ..)| *answer == Change::Unknown);
    let next_seed = versions.new.healthy.seed.wrapping_add(Paired::MAX_SEEDS as u64 + 1);
    undecided.extend(open.iter().map(|(_, suspect, paired)| suspect.doubt(paired, next_seed)));
    Ok(confirmed.into_iter().map(|(_, suspect, _)| suspect).collect())
}
