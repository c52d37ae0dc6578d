//! The differences between two rankings, and whether they show under other seeds too.

use super::Difference;
use super::pairs::Pair;
use super::versions::Versions;
use crate::impact::loss::is_notably_more;
use crate::impact::runner::{Runner, Trial};
use crate::impact::{Fault, Loss, Part, Row, Target};
use crate::{Control, Result};
use faultlab_core::engine::{Share, Span};
use std::cmp::Reverse;

/// Near saturation, chance decides much of a loss. So a difference counts only if it shows again under two of three further seeds.
const CONFIRMATIONS: u64 = 2;

/// A difference under the file's own seed.
pub(super) struct Suspect<'r> {
    pub(super) difference: Difference,
    pub(super) is_worse: bool,
    /// What the target of the difference costs in the new version.
    pub(super) loss: &'r Loss,
    /// What fails in the new version, and in the old.
    targets: [Vec<&'r Target>; 2],
    /// Under how many further seeds it has shown.
    shown: u64,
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
            None => (loss.is_lasting(), loss.share_of(difference.part.as_deref()).0, None),
        };
        let (target, loss) = *sides[0].iter().min_by_key(|(_, loss)| Reverse(cost(loss)))?;
        let difference = Difference { target: target.clone(), is_worst_place: pair.is_summary, ..difference };
        let targets = sides.map(|side| side.into_iter().map(|(target, _)| target).collect());
        // A new replica is no better primary.
        let is_comparable = pair.old.first().is_some_and(|old| old.target.index == target.index);
        (is_worse || is_comparable).then_some(Suspect { difference, is_worse, loss, targets, shown: 0 })
    };
    pair.new[0].faults().filter_map(|(fault, _)| suspect(fault)).collect()
}

/// The differences that show under other seeds too.
pub(super) fn confirmed<'r>(
    mut suspects: Vec<Suspect<'r>>,
    versions: Versions,
    control: &mut Control,
) -> Result<Vec<Suspect<'r>>> {
    let mut runner = Runner::new(control);
    for round in 1..=CONFIRMATIONS + 1 {
        let is_open = |suspect: &&mut Suspect| suspect.shown < CONFIRMATIONS && suspect.shown + 2 >= round;
        let mut open: Vec<&mut Suspect> = suspects.iter_mut().filter(is_open).collect();
        if open.is_empty() {
            break;
        }
        // TOML has no greater numbers.
        let seed = [format!("seed={}", versions.new.healthy.seed.wrapping_add(round) & i64::MAX as u64)];
        let reseeded = [versions.new.with(&seed)?, versions.old.with(&seed)?];
        let mut trials: Vec<Trial> = Vec::new();
        for Suspect { targets, difference, .. } in open.iter().map(|suspect| &**suspect) {
            for (version, targets) in reseeded.iter().zip(targets) {
                trials.extend(targets.iter().map(|target| (version, *target, difference.fault)));
            }
        }
        let mut losses = runner.run(&trials)?.into_iter();
        for suspect in &mut open {
            let [new, old] = suspect.targets.each_ref().map(|targets| {
                let own = losses.by_ref().take(targets.len());
                own.reduce(|worst, loss| Ok(worst?.worst_with(loss?))).transpose()
            });
            let Difference { target, fault, .. } = &suspect.difference;
            let shows = match (new, old) {
                (Ok(Some(new)), Ok(old)) if new.is_complete && old.iter().all(|old| old.is_complete) => {
                    let again = difference(target, *fault, &new, old.as_ref(), versions);
                    again.is_some_and(|(is_worse, _)| is_worse == suspect.is_worse)
                }
                // A version may break down by itself under this seed, or its run may be stopped. That acquits no change.
                _ => suspect.is_worse,
            };
            suspect.shown += u64::from(shows);
        }
    }
    suspects.retain(|suspect| suspect.shown >= CONFIRMATIONS);
    Ok(suspects)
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
    let before = &old.map_or(Loss { recovery: Some(Span::ZERO), ..Loss::default() }, |old| versions.measure(old, new));
    let difference = |part: Option<&str>| Difference {
        target: target.clone(),
        is_worst_place: false,
        fault,
        part: part.map(str::to_owned),
        old: old.map(|old| (if part.is_some() { before } else { old }.share_of(part).0, !old.is_lasting())),
        new: (new.share_of(part).0, !new.is_lasting()),
        is_of_destroyed: false,
        recovery: None,
        cause: None,
    };
    // One standard deviation is enough, because the other seeds must show the same. Endpoints that lose no more than all requests are
    // many, and need more.
    let measure = |part: &Part| if part.stands_out { 1 } else { 4 };
    let parts = || new.parts.iter().chain(&before.parts).map(|part| (Some(&*part.name), measure(part)));
    let greatest = |more: &Loss, less: &Loss| {
        let notable = parts()
            .chain([(None, 1)])
            .filter(|(part, deviations)| is_notably_more(more.share_of(*part), less.share_of(*part), *deviations));
        let changed = notable.max_by_key(|(part, deviations)| (Reverse(*deviations), difference(*part).size()));
        let changed = changed.map(|(part, _)| difference(part));
        changed.or_else(|| (more.is_lasting() && !less.is_lasting()).then(|| difference(None)))
    };
    // A message that comes late and one that never comes are both lost, so one can take the place of the other unseen.
    let destroys = |more: &Loss, less: &Loss| {
        let is_more = |it: &&Part| is_notably_more(more.destroyed_of(&it.name), less.destroyed_of(&it.name), 1);
        let queue = &more.parts.iter().filter(is_more).max_by_key(|part| part.destroyed)?.name;
        let side = |loss: &Loss| (loss.destroyed_of(queue).0, !loss.is_lasting());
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
