//! Services that have another name in the new version.

use crate::impact::cures;
use crate::what_if::Subject;
use toml::Table;

/// The services that only one version has each, and that have the same settings or the same callers. The old name comes first.
pub(super) fn renamed(new: &Subject, old: &Subject) -> Vec<(String, String)> {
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

/// What the old version calls a service.
pub(super) fn old_name(name: &str, renamed: &[(String, String)]) -> String {
    renamed.iter().find(|(_, new)| new == name).map_or(name, |(old, _)| old).to_owned()
}

/// What the new version calls a service or one of its endpoints.
pub(super) fn new_name(name: &str, renamed: &[(String, String)]) -> String {
    let (service, endpoint) = name.split_at(name.find('/').unwrap_or(name.len()));
    renamed.iter().find(|(old, _)| old == service).map_or(service, |(_, new)| new).to_owned() + endpoint
}
