//! What the files leave open: hosts that none of them declares, and whether they state enough calls at all.

use super::System;
use super::links::Links;
use super::settings::Address;
use crate::declared::evidence::{Rank, Role};
use crate::declared::products;
use crate::declared::{Component, Route, addresses};
use crate::graph::{Graph, Way};
use crate::names::valid;
use crate::numbers::{few, list, listing};
use crate::policy::CallProfile;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};

/// The components that each calls.
pub(super) type Calls = OrderedMap<usize, OrderedSet<usize>>;

impl System<'_> {
    pub(super) fn note_gaps(&self, graph: &mut Graph, routes: &[Route]) {
        self.note_inner_proxies(graph);
        self.note_unknown_hosts(graph);
        self.note_other_namespaces(graph);
        self.note_namesakes(graph, routes);
    }

    /// What is doubtful about a component that gets this name.
    pub(super) fn remarks(&self, component: &Component, name: &str) -> Vec<String> {
        let Component { name: own, namespace, image, .. } = component;
        let is_namesake = component.states_namespace
            && name != valid(own, "service")
            && self.components.iter().any(|it| it.name == *own && it.namespace != *namespace);
        let names_product = products::protocol(image).is_some() && component.has_container();
        let is_doubtful = names_product && products::may_use_store(own, image) && component.role().is_store();
        let flags = "Its callers are guessed to go on with default flags if it fails, so their calls are optional.";
        let store = "Its image is guessed to be that of a store. If it is a program, take out `stateful` and any `database`, and add its calls.";
        let remarks = [
            is_namesake.then(|| format!("This is {own} in the namespace {namespace}.")),
            component.serves_flags().then(|| flags.to_owned()),
            is_doubtful.then(|| store.to_owned()),
        ];
        remarks.into_iter().flatten().collect()
    }

    /// The stores that run elsewhere, such as a managed database. Each has its product's name, as a host may be secret.
    pub(super) fn managed_stores(&self) -> Vec<Component> {
        let mut stores = Vec::new();
        let mut hosts = OrderedSet::new();
        let mut by_value = OrderedMap::new();
        for address in self.places().flat_map(|place| self.used_addresses(place)) {
            // In a cluster, a chart or an operator often installs the store.
            let is_installed = || {
                self.components[address.holders[0]].operation.pod.is_some()
                    && address.host.contains('-')
                    && products::store(&address.host).is_some()
            };
            if address.target.is_some() || !addresses::is_outside(&address.host) && !is_installed() {
                continue;
            }
            let Some((product, alias)) = address.store_alias().filter(|(_, alias)| hosts.insert(alias.clone())) else {
                continue;
            };
            // The hosts in one setting are the servers of one store.
            let index = *by_value.entry((address.value, address.namespace)).or_insert(stores.len());
            if index == stores.len() {
                let name = format!("external-{product}");
                let is_opaque = products::role(product, product) != Role::Archive;
                stores.push(Component { name, image: product.to_owned(), is_opaque, ..Component::default() });
            }
            stores[index].aliases.push(alias);
            stores[index].instances = Some(stores[index].aliases.len() as u64);
        }
        stores
    }

    /// Names the settings, and not their values, that lead to no service of the scenario.
    fn note_unknown_hosts(&self, graph: &mut Graph) {
        let mut unknown: OrderedMap<&str, Vec<String>> = OrderedMap::new();
        for place in self.places() {
            let component = &self.components[place];
            // Beside a known host, another word of the same setting is more likely a part of a password.
            let known = self.addresses.held_by(place).filter(|address| address.target.is_some());
            let known: OrderedSet<_> = known.map(|address| (address.name, address.value)).collect();
            let undeclared = self.used_addresses(place).filter(|address| {
                !known.contains(&(address.name, address.value))
                    && address.target.is_none()
                    && addresses::is_remote(address.key, address.value, &address.host)
                    && !products::is_tool_image(&address.host)
                    && self.routing.reached(&address.host, Some(component)).is_empty()
            });
            let unset = component
                .settings
                .iter()
                .filter(|(name, value)| !self.is_store(place) && addresses::is_unset(name, value));
            for name in undeclared.map(Address::shown).chain(unset.map(|(name, _)| name.as_str())) {
                unknown.entry(name).or_default().push(component.name.clone());
            }
        }
        unknown.values_mut().for_each(Vec::dedup);
        let shown = |(name, holders): (&&str, &Vec<String>)| match &**holders {
            [only] => format!("{name} of {only}"),
            all => format!("{name} of ({})", few(all)),
        };
        let settings: Vec<String> = unknown.iter().map(shown).collect();
        if !settings.is_empty() {
            graph.about.push(format!(
                "Calls may be missing, because these hosts are unset or name no imported service: {}.",
                few(&settings)
            ));
        }
    }

    /// The files of one system may be applied to other namespaces than they name, so a short name is taken to reach across them.
    fn note_other_namespaces(&self, graph: &mut Graph) {
        let mut calls = Calls::new();
        for from in self.places().filter(|place| self.components[*place].states_namespace) {
            let home = &self.components[from].namespace;
            let is_elsewhere = |host: &str, to: usize| {
                let called = &self.components[to];
                called.states_namespace
                    && called.namespace != *home
                    && !host.contains(['.', '#'])
                    && !called.aliases.contains(&format!("{host}.{home}.svc"))
            };
            let targets = self.used_addresses(from).filter_map(|it| it.target.filter(|to| is_elsewhere(&it.host, *to)));
            targets.for_each(|to| _ = calls.entry(from).or_default().insert(to));
        }
        note_calls(graph, "These use a short name of another namespace, which Kubernetes would not find", &calls);
    }

    /// A workload without a namespace answers to its name in any, although it runs in only one.
    fn note_namesakes(&self, graph: &mut Graph, routes: &[Route]) {
        // A workload's own name in another namespace is no call here.
        let own = |from| self.addresses.held_by(from).filter(move |it| it.target == Some(from));
        let of_calls = self.places().flat_map(|from| self.used_addresses(from).chain(own(from)));
        let of_calls = of_calls.filter_map(|it| Some((it.target?, &*it.host)));
        let of_routes =
            routes.iter().flat_map(|it| self.directory.find(&it.host, "").into_iter().map(|to| (to, &*it.host)));
        let mut homes: OrderedMap<usize, OrderedSet<&str>> = OrderedMap::new();
        for (to, host) in of_calls.chain(of_routes) {
            let called = &self.components[to];
            if called.operation.pod.is_some() && !called.states_namespace {
                let named = host.split_once(".svc").and_then(|(name, _)| name.rsplit('.').next());
                homes.entry(to).or_default().insert(named.unwrap_or(&called.namespace));
            }
        }
        let mut counts: OrderedMap<&str, usize> = OrderedMap::new();
        homes.values().flatten().for_each(|home| *counts.entry(home).or_default() += 1);
        // A namespace in the addresses of several workloads is probably that to which they are applied.
        let usual =
            counts.iter().filter(|(_, count)| **count > 1).max_by_key(|(_, count)| **count).map(|(home, _)| *home);
        let doubtful = homes.iter().filter(|(to, homes)| {
            homes.len() > 1 || homes.iter().any(|home| *home != self.components[**to].namespace && Some(*home) != usual)
        });
        let names = Vec::from_iter(
            doubtful.map(|(to, homes)| format!("{} ({})", graph.services[*to].name, list(&Vec::from_iter(homes)))),
        );
        let title =
            "These state no namespace, so they are guessed to be meant by addresses and rules for these namespaces";
        graph.about.extend(listing(title, names));
    }

    /// A program knows which port or path of a proxy it calls, and the scenario does not.
    fn note_inner_proxies(&self, graph: &mut Graph) {
        let has_routes = |place: usize| {
            self.roles[place].is_proxy()
                && graph.services[place].calls().filter(|call| call.way == Way::OneOf).count() > 1
        };
        let programs = self.places().filter(|place| self.roles[*place].keeps_data());
        let called = programs.flat_map(|place| graph.services[place].calls()).map(|call| call.to.service);
        let proxies: OrderedSet<&str> =
            called.filter(|place| has_routes(*place)).map(|place| &*graph.services[place].name).collect();
        if !proxies.is_empty() {
            graph.about.push(format!(
                "Each call of {} takes any of its routes here, whatever its port or path. Correct the callers that use only some.",
                list(&Vec::from_iter(proxies))
            ));
        }
    }

    /// The first note, if too many services have no stated caller. `entered` are those that an ingress names.
    pub(super) fn too_little(
        &self,
        links: &Links,
        entered: &OrderedSet<usize>,
        mesh: Option<CallProfile>,
    ) -> Option<String> {
        let needs_caller = |place: &usize| {
            let role = self.roles[*place];
            let has_broker = links.called[*place].keys().any(|to| self.roles[*to] == Role::Broker);
            !role.is_outermost() && !role.is_background() && !entered.contains(place) && !has_broker
        };
        let is_stated = |(to, rank): (&usize, &Rank)| (*rank > Rank::Name).then_some(*to);
        let called: OrderedSet<usize> = links.called.iter().flatten().filter_map(is_stated).collect();
        let uncalled = self.places().filter(|place| !called.contains(place)).filter(needs_caller).count();
        let all = self.components.len();
        if uncalled < 3 || 2 * uncalled < self.places().filter(needs_caller).count() {
            return None;
        }
        let mut settings = self.components.iter().flat_map(|component| &component.settings);
        let source = if mesh.is_some() {
            "your mesh's metrics from Prometheus"
        } else if settings.any(|(name, _)| name.starts_with("SPRING_"))
            && self.components.iter().all(|it| it.backends.is_empty())
        {
            "the application.yml of each service"
        } else {
            "traces of a few hundred requests"
        };
        Some(format!(
            "The files say too little to rank anything: they name no caller of {uncalled} of the {all} services. Import {source} with them."
        ))
    }
}

/// Adds a note with the calls of each caller, if there are any.
pub(super) fn note_calls(graph: &mut Graph, title: &str, calls: &Calls) {
    let name = |place: &usize| &*graph.services[*place].name;
    let shown = |(from, to): (&usize, &OrderedSet<usize>)| match &*Vec::from_iter(to.iter().map(name)) {
        [only] => format!("{} calls {only}", name(from)),
        names => format!("{} calls ({})", name(from), list(names)),
    };
    graph.about.extend(listing(title, calls.iter().map(shown)));
}
