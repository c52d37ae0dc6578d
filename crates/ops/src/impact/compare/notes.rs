//! The changes whose effect a comparison may not show.

use super::renames::old_name;
use super::versions::Versions;
use crate::changes::get;
use crate::impact::experiment::Experiment;
use crate::impact::{Ranking, Row, Scope};
use crate::what_if::{Subject, all_named};
use faultlab_architecture::{Guessed, Service};
use faultlab_core::engine::Span;
use faultlab_core::engine::ordered::OrderedSet;
use toml::{Table, Value};

/// The settings for whose times a run waits, however long they are. And those in which "500m" is half a core.
const NO_CONCERN: [&str; 7] = ["startup", "failover", "pre_stop", "grace", "release.at", "cores", "cpu_limit"];

/// What the two files show.
pub(super) fn of_files(new: &Experiment, old: &Experiment, renamed: &[(String, String)]) -> Vec<String> {
    let looser = looser_objective(new, old);
    let old = &old.subject;
    let gone = gone(&new.subject, old, renamed).filter(|(_, service)| service.origin.is_none());
    let mut notes =
        Vec::from_iter(gone.map(|(name, _)| format!("{name} is gone. Check that nothing needs it any more.")));
    let is_written = |kind: &str| get(&new.subject.written, &["config", &format!("{kind}s")]).is_some();
    let dropped = ["zone", "machine"].into_iter().filter(|kind| old.places(kind) > Some(1) && !is_written(kind));
    notes.extend(
        dropped.map(|kind| format!("The file no longer has `{kind}s`. Check that the instances are still spread.")),
    );
    notes.extend(crowded_zone(&new.subject, old));
    notes.extend(unread_change(&new.subject, old));
    notes.extend(looser);
    let is_idle = |name| new.healthy.graph().and_then(|it| it.service(name)).is_some_and(|it| it.total.requests == 0);
    for (name, settings) in new.subject.services() {
        match old.service(&old_name(name, renamed)) {
            None if is_idle(name) && settings.load.is_none() => {
                notes.push(format!("{name} is new, and no request reaches it. Check who calls it."))
            }
            Some(before)
                if before.cpu_limit != settings.cpu_limit && new.subject.config.guessed.contains(&Guessed::Time) =>
            {
                notes.push(format!(
                    "The CPU limit of {name} has changed, but the import guesses so little load or CPU time that a limit suffices. \
                     Correct the rate, and its `time` and `wait`, to see the effect."
                ));
            }
            _ => {}
        }
    }
    notes
}

/// The services that only the old version has.
fn gone<'o>(
    new: &Subject,
    old: &'o Subject,
    renamed: &[(String, String)],
) -> impl Iterator<Item = (&'o str, &'o Service)> {
    old.services().filter(|(name, _)| new.services().all(|(own, _)| old_name(own, renamed) != *name))
}

/// An import leaves out the calls to a service that no longer runs, so their failures do not show.
pub(super) fn unexplained_absences(new: &Subject, old: &Subject, renamed: &[(String, String)]) -> Vec<String> {
    let imported = gone(new, old, renamed).filter(|(_, service)| service.origin.is_some());
    let doubt = |(name, _)| format!("{name} is gone, and an import cannot tell whether something still needs it.");
    imported.map(doubt).collect()
}

/// What the two rankings show.
pub(super) fn of_rankings(new: &Ranking, old: &Ranking, renamed: &[(String, String)]) -> Vec<String> {
    [more_single_points(new, old), new_single_points(new, old, renamed), stopped_event(new, old)]
        .into_iter()
        .flatten()
        .collect()
}

/// An endpoint or a queue that is new has no former self.
pub(super) fn added_parts(versions: Versions) -> Option<String> {
    let names: Vec<&str> =
        versions.new.standards.0.keys().map(String::as_str).filter(|it| versions.is_added(it)).collect();
    (!names.is_empty()).then(|| {
        format!(
            "New here: {}. In each failure, that is compared with the endpoint or queue that lost most before.",
            names.join(", ")
        )
    })
}

fn stopped_event(new: &Ranking, old: &Ranking) -> Option<String> {
    let row = new.events.iter().chain(&old.events).find(|row| !row.worst().1.is_complete)?;
    Some(format!(
        "It is not compared what happens if {}, because a run reached its limit of events. Raise it with --set \
         limits.events=100000000.",
        row.target.happening(row.worst().0)
    ))
}

/// A change of a time that is longer than the faults may have no effect within them.
pub(super) fn long_times(new: &Experiment, old: &Experiment) -> Option<String> {
    let mut changed = Vec::new();
    changed_times("config", [new, old].map(|version| version.subject.complete.get("config")), &mut changed);
    changed.retain(|(key, time)| *time > new.lasts && !NO_CONCERN.iter().any(|end| key.ends_with(end)));
    // The long form of a setting has defaults that its short form leaves out. Those are no change.
    let is_written = |name: &str| [new, old].iter().any(|it| !all_named(&it.subject.written, name).is_empty());
    changed.retain(|(key, _)| key.rsplit('.').next().is_some_and(is_written));
    let (key, time) = changed.into_iter().max_by_key(|(_, time)| *time)?;
    Some(format!(
        "{key} has changed, and its {time} are longer than the faults of {}. A longer --for may show an effect.",
        new.lasts
    ))
}

/// A queue that gives up sooner loses nothing in a fault that its deliveries outlast.
pub(super) fn fewer_deliveries(Versions { new, old, renamed }: Versions) -> Option<String> {
    let patience = |version: &Experiment, queue: &str| {
        let queue = version.subject.config.queues.get(queue)?;
        Some(queue.deliveries.map_or(Span::MAX, |deliveries| queue.redeliver_after.times(deliveries.into())))
    };
    new.subject.consumers().find_map(|(queue, _)| {
        let (now, before) = (patience(new, queue)?, patience(old, &old_name(queue, renamed))?);
        (now < before)
            .then(|| format!("{queue} now gives up a message after about {now}, so a longer outage loses messages."))
    })
}

/// Collects the keys below this one whose times differ between two versions, each with the longer time.
fn changed_times(key: &str, versions: [Option<&Value>; 2], changed: &mut Vec<(String, Span)>) {
    if versions[0] == versions[1] {
        return;
    }
    let present = || versions.into_iter().flatten();
    changed.extend(present().filter_map(|it| it.as_str()?.parse().ok()).max().map(|time| (key.to_owned(), time)));
    // All that belongs to a new service or call would count as changed.
    if versions.contains(&None) {
        return;
    }
    let names: OrderedSet<&String> = present().filter_map(Value::as_table).flat_map(Table::keys).collect();
    for name in names.iter() {
        changed_times(&format!("{key}.{name}"), versions.map(|it| it?.get(name.as_str())), changed);
    }
    for index in 0..present().filter_map(Value::as_array).map(Vec::len).max().unwrap_or(0) {
        changed_times(&format!("{key}.{index}"), versions.map(|it| it?.get(index)), changed);
    }
}

/// A change that an import does not read would pass in silence.
fn unread_change(new: &Subject, old: &Subject) -> Option<String> {
    let is_imported = new.services().any(|(_, settings)| settings.origin.is_some());
    let is_same = new.config == old.config && new.load == old.load;
    let text = "Both versions have the same services and load. If the imported files differ, the import has not read that change, and \
                nothing has tested it.";
    (is_imported && is_same).then(|| text.to_owned())
}

/// A change cannot pass by moving the measure.
fn looser_objective(new: &Experiment, old: &Experiment) -> Option<String> {
    let before = old.late_after().filter(|before| new.late_after().is_none_or(|now| now > *before))?;
    Some(format!("The old version's objective on latency is stricter, so its {before} count for both."))
}

/// A service that few requests need, or that lies behind a queue, loses too little to count as worse.
fn new_single_points(new: &Ranking, old: &Ranking, renamed: &[(String, String)]) -> Option<String> {
    let had_several = |name: &&str| old.experiment.subject.instances(&old_name(name, renamed)) > Some(1);
    let alone = new.rows.iter().filter(|row| row.target.scope == Scope::Instance { of: 1 });
    let note = |row: &Row| {
        let name = Some(row.target.services[0].name.as_str()).filter(had_several)?;
        Some(match row.is_single_point() {
            true => format!("Only one instance is left of {name}, which is a single point of failure."),
            false => {
                format!("Only one instance is left of {name}. Check what an outage of more than {} costs.", new.lasts)
            }
        })
    };
    alone.filter_map(note).reduce(|all, note| format!("{all} {note}"))
}

/// The worst zone or machine hides a second one that has become as bad.
fn more_single_points(new: &Ranking, old: &Ranking) -> Option<String> {
    let [now, before] = [new, old].map(|ranking| {
        let places = ranking.rows.iter().filter(|row| row.target.scope.is_place() && row.is_single_point());
        places.map(|row| row.target.name.as_str()).collect::<Vec<_>>()
    });
    (now.len() > before.len() && !before.is_empty()).then(|| {
        format!("More places are single points of failure: {}, and before only {}.", now.join(", "), before.join(", "))
    })
}

/// A further instance can make the loss of a zone worse, which few expect.
fn crowded_zone(new: &Subject, old: &Subject) -> Option<String> {
    let zones = new.places("zone").filter(|zones| *zones > 1 && old.places("zone") == Some(*zones))?;
    new.services().find_map(|(name, _)| {
        let (now, before) = (new.instances(name)?, old.instances(name)?);
        let [most, most_before] = [now, before].map(|instances| instances.div_ceil(zones));
        (now > before && most * before > most_before * now).then(|| {
            format!(
                "One zone now has {most} of the {now} instances of {name}, and before it had {most_before} of {before}."
            )
        })
    })
}
