//! Which failure of the old version is the measure for one of the new.

use super::renames::old_name;
use crate::impact::{Ranking, Row, Scope, Target};

/// The rows of both versions that are compared. Of several, the worst counts.
pub(super) struct Pair<'r> {
    pub(super) new: Vec<&'r Row>,
    /// None if the target is new.
    pub(super) old: Vec<&'r Row>,
    /// Whether they are all zones or all machines of their versions.
    pub(super) is_summary: bool,
    /// Whether the placement is an assumption that differs between the versions. Their shares then differ by that alone.
    pub(super) is_shifted: bool,
}

/// The pairs. Zones or machines that cannot be compared like with like get a note.
pub(super) fn of<'r>(
    after: &'r Ranking,
    before: &'r Ranking,
    renamed: &[(String, String)],
    notes: &mut Vec<String>,
) -> Vec<Pair<'r>> {
    let single = |row: &'r Row, old_rows: &'r [Row]| {
        let old = Vec::from_iter(counterpart(row, old_rows, renamed));
        Pair { new: vec![row], old, is_summary: false, is_shifted: false }
    };
    let mut pairs = Vec::new();
    for (rows, old_rows) in [(&after.rows, &before.rows), (&after.events, &before.events)] {
        pairs.extend(rows.iter().filter(|row| !row.target.scope.is_place()).map(|row| single(row, old_rows)));
    }
    // A slow failover is no new danger if there was none before, and the row of the primary shows if there was a quick one.
    pairs.retain(|pair| !pair.old.is_empty() || !pair.new[0].worst().0.is_long_absence());
    let placement = before.experiment.subject.placement(&str::to_owned);
    let has_moved = after.experiment.subject.placement(&str::to_owned) != placement;
    // Services take their machines in the order of the alphabet, which says nothing about the real ones.
    let is_only_renamed = after.experiment.subject.placement(&|name| old_name(name, renamed)) == placement;
    for scope in [Scope::Zone, Scope::Machine] {
        let [new, old] = [after, before].map(|ranking| {
            let rows = ranking.rows.iter().chain(&ranking.assumed_places);
            rows.filter(|row| row.target.scope == scope).collect::<Vec<_>>()
        });
        let is_assumed = |rows: &[&Row]| rows.iter().all(|row| !row.target.setup.is_empty());
        let place = scope.name();
        let is_newly_declared = is_assumed(&old) && !is_assumed(&new);
        // A zone is no new danger only because a file declares it.
        if new.is_empty() || old.is_empty() || is_newly_declared && !is_crowded(after, &new, &old) {
            if !(new.is_empty() && old.is_empty()) {
                notes.push(format!(
                    "The loss of a {place} is not compared, because only one version says where instances run. Check it \
                     with `faultlab impact` alone."
                ));
            }
            continue;
        }
        if is_newly_declared {
            notes.push(format!("The old version has no `{place}s`, so its instances are taken to be spread evenly."));
        }
        // Once instances have moved, the number of a machine says nothing about what it held before.
        match has_moved || new.iter().any(|row| row.target.assumed.is_some()) {
            true => pairs.push(Pair {
                is_shifted: has_moved && (is_assumed(&new) || is_only_renamed && scope == Scope::Machine),
                is_summary: true,
                new,
                old,
            }),
            false => pairs.extend(new.into_iter().map(|row| single(row, &before.rows))),
        }
    }
    pairs
}

/// Whether a version puts instances on certain machines, or has a place that is a single point of failure where none was.
fn is_crowded(version: &Ranking, new: &[&Row], old: &[&Row]) -> bool {
    let [is_fatal, was_fatal] = [new, old].map(|rows| rows.iter().any(|row| row.is_single_point()));
    is_fatal && !was_fatal
        || version.experiment.subject.services().any(|(_, it)| !it.machines.is_empty() || it.machine.is_some())
}

fn counterpart<'r>(row: &Row, old: &'r [Row], renamed: &[(String, String)]) -> Option<&'r Row> {
    let mut target = row.target.clone();
    target.name = old_name(&target.name, renamed);
    target.services.iter_mut().for_each(|service| service.name = old_name(&service.name, renamed));
    let find =
        |fits: &dyn Fn(&Target) -> bool| old.iter().find(|old| old.losses[0].0 == row.losses[0].0 && fits(&old.target));
    let is_of_service = |old: &Target| {
        [old, &target].iter().all(|it| it.scope.instances().is_some())
            && old.services[0].name == target.services[0].name
    };
    find(&|old| target.is_same(old))
        // A further replica does the work of a replica, and not that of the primary.
        .or_else(|| find(&|old| target.index > 0 && old.index > 0 && is_of_service(old)))
        // A service that had one instance had no row of its own, and its first instance stands for those that it has got.
        .or_else(|| find(&|old| !old.is_service() && is_of_service(old)))
}
