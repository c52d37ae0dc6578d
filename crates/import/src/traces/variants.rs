//! Requests that share the name of a span and do different things.
//!
//! Many tracers name a request only by its method, Istio by its host, and all of GraphQL has one path. As one operation, each
//! caller would seem to need what only the others do.

use super::profile::{OFTEN, Profile};
use super::visits::Visit;
use super::{Name, Names, Recording, Side};
use faultlab_core::engine::ordered::OrderedMap;

/// Through how many services in a row the difference between two callers is followed.
const DEPTH: usize = 8;

/// Gives the requests of an operation several names where their path or their caller tells what they do.
pub(super) fn tell_apart(visits: &mut [Visit], names: &mut Names) {
    split(visits, names, "", |visits, place| visits[place].subject);
    split(visits, names, "for-", |visits, place| Some(visits[visits[place].parent?].service));
    for _ in 0..DEPTH {
        if !split(visits, names, "for-", |visits, place| Some(visits[visits[place].parent?].operation)) {
            break;
        }
    }
}

/// Appends `word` and the key of a visit to its operation, if visits with different keys differ. Tells whether any do.
fn split(visits: &mut [Visit], names: &mut Names, word: &str, key: impl Fn(&[Visit], usize) -> Option<Name>) -> bool {
    let mut operations: OrderedMap<(Name, Name), OrderedMap<Option<Name>, Vec<usize>>> = OrderedMap::new();
    for (place, visit) in visits.iter().enumerate() {
        let groups = operations.entry((visit.service, visit.operation)).or_default();
        groups.entry(key(visits, place)).or_default().push(place);
    }
    let mut has_split = false;
    for ((_, operation), mut groups) in operations.into_iter().filter(|(_, groups)| groups.len() > 1) {
        let is_rare = |places: &[usize]| (places.len() as u64) < OFTEN;
        let rare = Vec::from_iter(groups.values().filter(|places| is_rare(places)).flatten().copied());
        groups.retain(|_, places| !is_rare(places));
        groups.entry(None).or_default().extend(rare);
        let profiles = Vec::from_iter(groups.values().map(|places| Profile::of(places, visits)));
        let usual = profiles.iter().max_by_key(|profile| profile.requests);
        if !usual.is_some_and(|usual| profiles.iter().any(|profile| profile.differs_from(usual))) {
            continue;
        }
        has_split = true;
        for (key, places) in groups.into_iter().filter_map(|(key, places)| Some((key?, places))) {
            let title = format!("{}-{word}{}", names.get(operation), names.get(key));
            let name = names.titled(&title, &format!("{operation} {key}"));
            places.into_iter().for_each(|place| visits[place].operation = name);
        }
    }
    has_split
}

/// Gives a request that comes back to an operation another name, as when services call each other through their gateway. With
/// one name the two would be a cycle.
pub(super) fn name_inner_requests(Recording { spans, names, .. }: &mut Recording, tree: &[(usize, Option<usize>)]) {
    /// How many requests above one are searched.
    const SEARCHED: usize = 16;
    let mut outer: Vec<Option<usize>> = vec![None; spans.len()];
    let mut inner = Vec::new();
    for &(place, parent) in tree {
        let Some(parent) = parent else { continue };
        outer[place] = if spans[parent].side == Side::Server { Some(parent) } else { outer[parent] };
        let span = &spans[place];
        let is_same =
            |other: &usize| (spans[*other].service, spans[*other].operation) == (span.service, span.operation);
        let mut above = std::iter::successors(outer[place], |other| outer[*other]).take(SEARCHED);
        inner.extend((span.side == Side::Server && above.any(|other| is_same(&other))).then_some(place));
    }
    for place in inner {
        let outer = spans[place].operation;
        spans[place].operation = names.titled(&format!("{}-inner", names.get(outer)), &outer.to_string());
    }
}
