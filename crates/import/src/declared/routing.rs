//! Where the calls of a host go and how they are made, by the rules of meshes and gateways.

use super::directory::{Directory, first_label};
use super::{Component, Entry, Inventory, Route};
use crate::graph::{ALWAYS, Graph, Target};
use crate::numbers::{list, listing};
use crate::policy::CallSettings;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use std::rc::Rc;

/// A component that gets calls.
#[derive(Clone, Copy)]
pub(super) struct Destination {
    pub(super) place: usize,
    /// In parts per million.
    pub(super) share: u64,
    pub(super) policy: CallSettings,
}

pub(super) struct Routing<'i> {
    components: &'i [Component],
    directory: Directory,
    /// The routes that have destinations, by the first label of their host.
    directing: OrderedMap<&'i str, Vec<&'i Route>>,
    /// The first route that sends calls to each component, as to a canary with a Service of its own.
    leading: OrderedMap<usize, &'i Route>,
    /// The other routes, by the components that they are about.
    policies: OrderedMap<usize, Vec<&'i Route>>,
}

impl<'i> Routing<'i> {
    pub(super) fn of(components: &'i [Component], routes: &'i [Route]) -> Self {
        let directory = Directory::of(components);
        let mut directing: OrderedMap<&str, Vec<&Route>> = OrderedMap::new();
        let mut policies: OrderedMap<usize, Vec<&Route>> = OrderedMap::new();
        let mut leading = OrderedMap::new();
        for route in routes {
            if !route.to.is_empty() {
                let reached =
                    route.to.iter().filter(|(_, weight)| *weight > 0).flat_map(|(host, _)| directory.find(host, ""));
                reached.for_each(|place| _ = leading.entry(place).or_insert(route));
                directing.entry(first_label(&route.host)).or_default().push(route);
                continue;
            }
            directory
                .find(&route.host, "")
                .into_iter()
                .for_each(|place| policies.entry(place).or_default().push(route));
        }
        Self { components, directory, directing, leading, policies }
    }

    /// The components that get the calls which a caller makes of a host. Without a caller, all rules apply.
    pub(super) fn reached(&self, host: &str, caller: Option<&Component>) -> Vec<Destination> {
        let namespace = caller.map_or("", |caller| &caller.namespace);
        let applies = |route: &Route| caller.is_none_or(|caller| route.applies_in(caller.mesh));
        let found = self.directory.find(host, namespace);
        // The rules for the target of an ExternalName hold for that name too.
        let mut names = found.iter().flat_map(|place| &self.components[*place].external_names);
        let host = names.find(|(name, _)| name == first_label(host)).map_or(host, |(_, target)| target);
        let is_its = |route: &&&Route| {
            let is_same = !found.is_empty() || route.host.starts_with(host) || host.starts_with(&route.host);
            applies(route) && is_same && self.directory.find(&route.host, "") == found
        };
        let route = self.directing.get(first_label(host)).into_iter().flatten().find(is_its);
        let mut reached = route.map_or(Vec::new(), |route| self.spread(&route.to, namespace));
        if reached.is_empty() {
            reached = self.spread(&[(host.to_owned(), 1)], namespace);
        }
        let own = [(host.to_owned(), 1)];
        let hosts = route.map_or(&own[..], |route| &route.to);
        for to in &mut reached {
            let applies = |route: &Route| applies(route) && !self.is_for_other_service(route, to.place, hosts);
            to.policy = route.map(|route| route.policy).unwrap_or_default().or(&self.policy_of(to.place, &applies));
            to.policy.profile = caller.map_or(to.policy.profile, |caller| caller.mesh);
        }
        reached
    }

    /// The components of hosts with weights. Several behind one host share its calls by their instances.
    fn spread(&self, hosts: &[(String, u64)], namespace: &str) -> Vec<Destination> {
        let instances = |place: &usize| u128::from(self.components[*place].instances.unwrap_or(1).clamp(1, ALWAYS));
        let mut weights: OrderedMap<usize, u128> = OrderedMap::new();
        for (host, weight) in hosts.iter().filter(|(_, weight)| *weight > 0) {
            let found = self.directory.find(host, namespace);
            let all: u128 = found.iter().map(instances).sum();
            for place in found {
                *weights.entry(place).or_default() +=
                    u128::from(*weight) * u128::from(ALWAYS) * instances(&place) / all;
            }
        }
        let all = weights.values().sum::<u128>().max(1);
        let share = |weight: u128| (weight * u128::from(ALWAYS) / all) as u64;
        weights
            .into_iter()
            .map(|(place, weight)| Destination { place, share: share(weight), policy: CallSettings::default() })
            .collect()
    }

    /// Whether a rule is for one Service or subset of a component, and most calls of these hosts reach its pods by another.
    fn is_for_other_service(&self, rule: &Route, place: usize, hosts: &[(String, u64)]) -> bool {
        let Component { aliases, namespace, .. } = &self.components[place];
        let service = |host: &str| format!("{}.{namespace}.svc", host.split(['.', '#']).next().unwrap_or_default());
        let leads_here =
            |host: &str| aliases.contains(&service(host)) && self.directory.find(host, namespace).contains(&place);
        let called = hosts.iter().rev().filter(|(host, weight)| *weight > 0 && leads_here(host));
        let Some((host, _)) = called.max_by_key(|(_, weight)| *weight) else { return false };
        let is_meant = match rule.host.contains('#') {
            true => first_label(host) == first_label(&rule.host),
            false => service(host) == service(&rule.host),
        };
        aliases.contains(&service(&rule.host)) && !is_meant
    }

    fn policy_of(&self, place: usize, applies: &dyn Fn(&Route) -> bool) -> CallSettings {
        // That of a subset comes before that of its service, and replaces it.
        let route = self.policies.get(&place).into_iter().flatten().find(|route| applies(route));
        route.map(|route| route.policy).unwrap_or_default()
    }

    /// What a component gets of the calls to its service, whoever makes them. None if the rules send them all elsewhere.
    pub(super) fn called(&self, place: usize) -> Option<Destination> {
        let component = &self.components[place];
        let names = component.aliases.iter().chain([&component.name]);
        let routes = names.filter_map(|name| self.directing.get(name.as_str())).flatten();
        let by = |route: &&Route| self.reached(&route.host, None).into_iter().find(|to| to.place == place);
        let directly = || Destination { place, share: ALWAYS, policy: self.policy_of(place, &|_| true) };
        match routes.into_iter().find(|route| self.directory.find(&route.host, "").contains(&place)) {
            Some(route) => by(route),
            None => Some(self.leading.get(&place).and_then(by).unwrap_or_else(directly)),
        }
    }

    /// Where gateways send clients. No file says how many requests take a route, so all routes count alike.
    pub(super) fn entered(&self, entries: &[Entry]) -> Vec<Destination> {
        let mut entered = Vec::new();
        for entry in entries {
            for to in self.spread(&entry.to, "") {
                let applies = |route: &Route| {
                    route.applies_in(entry.policy.profile) && !self.is_for_other_service(route, to.place, &entry.to)
                };
                entered.push(Destination { policy: entry.policy.or(&self.policy_of(to.place, &applies)), ..to });
            }
        }
        entered
    }

    /// Makes clients ask these components.
    pub(super) fn ask(&self, graph: &mut Graph, asked: &OrderedSet<usize>, entered: &[Destination]) {
        let mut routes = Vec::new();
        for place in asked {
            let own: Vec<Destination> = entered.iter().copied().filter(|to| to.place == *place).collect();
            // That clients ask a service without a route is a guess, and no reason to call it in another way.
            let like_others = |to: Destination| match entered.first() {
                Some(first) if to.policy == CallSettings::default() => Destination { policy: first.policy, ..to },
                _ => to,
            };
            routes.extend(if own.is_empty() { Vec::from_iter(self.called(*place).map(like_others)) } else { own });
        }
        let is_even = routes.iter().all(|to| to.share == routes[0].share);
        let weight = |to: &Destination| if is_even { 1 } else { ((to.share + 5_000) / 10_000).max(1) };
        graph.set_clients(routes.iter().map(|to| (Target::service(to.place), weight(to), to.policy)).collect());
    }
}

/// Reports the rules that are about no component, and the destinations that are none.
pub(super) fn report_loose_ends(inventory: &mut Inventory) {
    let directory = Directory::of(&inventory.components);
    let runs =
        |host: &str| directory.find(host, "").iter().any(|place| inventory.components[*place].instances != Some(0));
    let used = inventory.routes.iter().filter(|route| {
        runs(&route.host)
            || route.to.iter().any(|(host, _)| runs(host))
                && !route.host.contains('*')
                && !is_misplaced(route, &directory)
    });
    report_unused(&inventory.routes, used);
    let mut directed = OrderedMap::new();
    for route in inventory.routes.iter().filter(|route| !route.to.is_empty()) {
        if !Rc::ptr_eq(directed.entry((route.mesh, &route.host)).or_insert(&route.source), &route.source) {
            route.source.ignore("an earlier route has the same host, and takes its calls here");
        }
    }
    inventory.routes.retain(|route| !is_misplaced(route, &directory));
    let is_absent = |host: &&String| {
        let found = directory.find(host, "");
        !found.is_empty() && found.iter().all(|place| inventory.components[*place].is_absent())
    };
    let stated = inventory.entries.iter().filter(|entry| entry.policy != CallSettings::default());
    let hosts =
        stated.flat_map(|entry| &entry.to).map(|(host, _)| host).filter(is_absent).map(|host| first_label(host));
    let title = "Routes lead clients to these, which are left out. So the timeouts and retries of those routes are too";
    let note = listing(title, OrderedSet::from_iter(hosts));
    inventory.about.extend(note);
    let lost = inventory.destinations().filter(|(host, weight)| *weight > 0 && !runs(host));
    let lost: OrderedSet<String> =
        lost.map(|(host, _)| host.strip_suffix(".svc").map_or(&**host, first_label).replace('#', " subset ")).collect();
    if !lost.is_empty() {
        let names = list(&Vec::from_iter(lost));
        inventory.about.push(format!(
            "Routes lead to these, but no imported pod answers there, so their share is left out: {names}."
        ));
    }
}

/// Says how the weights of routes differ from real ones.
pub(super) fn note_weights(inventory: &mut Inventory) {
    let directory = Directory::of(&inventory.components);
    let mut has_versions = false;
    let mut same_pods = OrderedSet::new();
    for (index, to) in
        inventory.routes.iter().map(|it| &it.to).chain(inventory.entries.iter().map(|it| &it.to)).enumerate()
    {
        let hosts = to.iter().filter(|(_, weight)| *weight > 0);
        let reached = Vec::from_iter(hosts.flat_map(|(host, _)| directory.find(host, "")));
        let mut seen = OrderedSet::new();
        same_pods.extend(
            reached.iter().filter(|place| !seen.insert(**place)).map(|place| &inventory.components[*place].name),
        );
        has_versions |= index < inventory.routes.len() && seen.len() > 1;
    }
    let title =
        "Several destinations of a route have the pods of these, so all calls have the settings of the greatest weight";
    let redrawn = "A request keeps to the version that a route chose for it. A real one draws again when a service further up \
                   repeats it, so such retries help less here.";
    let notes = listing(title, same_pods).into_iter().chain(has_versions.then(|| redrawn.to_owned()));
    inventory.about.extend(notes);
}

/// Whether a rule names a service in a namespace that does not have it, as a short name in the wrong one does.
pub(super) fn is_misplaced(route: &Route, directory: &Directory) -> bool {
    let is_there = |host| !directory.find(host, "").is_empty();
    route.host.ends_with(".svc") && !is_there(&route.host) && is_there(first_label(&route.host))
}

/// One object may have several routes, and is ignored if none of them is used.
pub(super) fn report_unused<'r>(routes: &[Route], used: impl Iterator<Item = &'r Route>) {
    let used: OrderedSet<_> = used.map(|route| Rc::as_ptr(&route.source)).collect();
    let unused = routes.iter().filter(|route| !used.contains(&Rc::as_ptr(&route.source)));
    for route in unused {
        route.source.ignore(match route.host.contains('*') && !route.to.is_empty() {
            true => "a route for a host with a wildcard is not simulated",
            false => "no imported service has its host in that namespace",
        });
    }
}
