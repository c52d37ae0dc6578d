//! Services, queues and endpoints that have another name in the new version.

use crate::changes::{entries, get};
use crate::impact::cures;
use crate::what_if::Subject;
use toml::{Table, Value};

/// All that has a new name. The old name comes first.
pub(super) fn renamed(new: &Subject, old: &Subject) -> Vec<(String, String)> {
    let mut pairs = services(new, old);
    let queues = [new, old].map(|subject| get(&subject.complete, &["config", "queues"]));
    pairs.extend(entries_of(queues).into_iter().map(|(old, new)| (old.to_owned(), new.to_owned())));
    for (name, settings) in new.services() {
        let former = old_name(name, &pairs);
        let before = get(&old.complete, &["config", "services", &former, "endpoints"]);
        let endpoints = entries_of([settings.get("endpoints"), before]).into_iter();
        pairs.extend(endpoints.map(|(old, new)| (format!("{former}/{old}"), format!("{name}/{new}"))));
    }
    pairs
}

/// The entries of a table that are gone, each with one that has come: with the same settings, or the only one that is left. The new
/// table comes first.
fn entries_of([new, old]: [Option<&Value>; 2]) -> Vec<(&str, &str)> {
    let [mut added, mut gone] = [(new, old), (old, new)].map(|(own, other)| {
        entries(own).filter(|(name, _)| other.and_then(|other| other.get(name)).is_none()).collect::<Vec<_>>()
    });
    let mut pairs = Vec::new();
    gone.retain(|(name, settings)| {
        let place = added.iter().position(|(_, other)| other == settings);
        pairs.extend(place.map(|place| (name.as_str(), added.remove(place).0.as_str())));
        place.is_none()
    });
    if let ([(old, _)], [(new, _)]) = (&gone[..], &added[..]) {
        pairs.push((old, new));
    }
    pairs
}

/// The services that only one version has each, and that have the same settings or the same callers.
fn services(new: &Subject, old: &Subject) -> Vec<(String, String)> {
    let only = |own: &Subject, other: &Subject| -> Vec<(String, Table)> {
        let own = own.services().filter(|(name, _)| other.services().all(|(other, _)| other != *name));
        own.map(|(name, settings)| (name.to_owned(), settings.clone())).collect()
    };
    let mut added = only(new, old);
    let mut pairs = Vec::new();
    for (name, settings) in only(old, new) {
        // The targets of its calls may have been renamed with it.
        let is_alike = |other: &Table| {
            let mut keys =
                settings.keys().chain(other.keys()).filter(|key| !["origin", "calls"].contains(&key.as_str()));
            keys.all(|key| settings.get(key) == other.get(key))
                && settings.contains_key("calls") == other.contains_key("calls")
        };
        let has_its_callers =
            |other: &str| !callers(old, &name).is_empty() && callers(old, &name) == callers(new, other);
        let place = added.iter().position(|(_, other)| is_alike(other));
        let place = place.or_else(|| added.iter().position(|(other, _)| has_its_callers(other)));
        pairs.extend(place.map(|place| (name, added.remove(place).0)));
    }
    pairs
}

fn callers<'s>(subject: &'s Subject, service: &str) -> Vec<&'s str> {
    cures::calls_of(&subject.written, service).into_iter().map(|(caller, _)| caller).collect()
}

/// What the old version calls a service, a queue or an endpoint.
pub(super) fn old_name(name: &str, renamed: &[(String, String)]) -> String {
    translated(name, |name| renamed.iter().find(|(_, new)| new == name).map(|(old, _)| old.clone()))
}

/// What the new version calls it.
pub(super) fn new_name(name: &str, renamed: &[(String, String)]) -> String {
    translated(name, |name| renamed.iter().find(|(old, _)| old == name).map(|(_, new)| new.clone()))
}

/// An endpoint is also renamed with its service.
fn translated(name: &str, other: impl Fn(&str) -> Option<String>) -> String {
    let (service, endpoint) = name.split_at(name.find('/').unwrap_or(name.len()));
    other(name).or_else(|| Some(other(service)? + endpoint)).unwrap_or_else(|| name.to_owned())
}
