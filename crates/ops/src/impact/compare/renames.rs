//! Services, queues and endpoints that have another name in the new version.

use crate::what_if::Subject;
use faultlab_architecture::Service;
use std::collections::BTreeMap;

/// All that has a new name. The old name comes first.
pub(super) fn renamed(new: &Subject, old: &Subject) -> Vec<(String, String)> {
    let mut pairs = services(new, old);
    let queues = entries(&new.config.queues, &old.config.queues).into_iter();
    pairs.extend(queues.map(|(old, new)| (old.to_owned(), new.to_owned())));
    for (name, service) in new.services() {
        let former = old_name(name, &pairs);
        let endpoints = old.service(&former).into_iter().flat_map(|it| entries(&service.endpoints, &it.endpoints));
        pairs.extend(endpoints.map(|(old, new)| (format!("{former}/{old}"), format!("{name}/{new}"))));
    }
    pairs
}

/// The entries that only the first table has.
fn only<'t, T>(own: &'t BTreeMap<String, T>, other: &BTreeMap<String, T>) -> Vec<(&'t str, &'t T)> {
    own.iter().filter(|(name, _)| !other.contains_key(*name)).map(|(name, entry)| (name.as_str(), entry)).collect()
}

/// The entries of a table that are gone, each with one that has come: with the same settings, or the only one that is left.
fn entries<'t, T: PartialEq>(new: &'t BTreeMap<String, T>, old: &'t BTreeMap<String, T>) -> Vec<(&'t str, &'t str)> {
    let (mut added, mut gone) = (only(new, old), only(old, new));
    let mut pairs = Vec::new();
    gone.retain(|(name, settings)| {
        let index = added.iter().position(|(_, other)| other == settings);
        pairs.extend(index.map(|index| (*name, added.remove(index).0)));
        index.is_none()
    });
    if let ([(old, _)], [(new, _)]) = (&gone[..], &added[..]) {
        pairs.push((old, new));
    }
    pairs
}

/// The services that only one version has each, and that have the same settings or the same callers.
fn services(new: &Subject, old: &Subject) -> Vec<(String, String)> {
    // The targets of its calls may have been renamed with it.
    let bare = |it: &Service| (it.calls.is_empty(), Service { origin: None, calls: Vec::new(), ..it.clone() });
    let mut added = only(&new.config.services, &old.config.services);
    let mut pairs = Vec::new();
    for (name, service) in only(&old.config.services, &new.config.services) {
        let has_its_callers = |other: &str| !callers(old, name).is_empty() && callers(old, name) == callers(new, other);
        let index = added.iter().position(|(_, other)| bare(other) == bare(service));
        let index = index.or_else(|| added.iter().position(|(other, _)| has_its_callers(other)));
        pairs.extend(index.map(|index| (name.to_owned(), added.remove(index).0.to_owned())));
    }
    pairs
}

fn callers<'s>(subject: &'s Subject, service: &str) -> Vec<&'s str> {
    subject.callers(service).into_iter().map(|(caller, _)| caller).collect()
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
