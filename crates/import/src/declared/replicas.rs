//! Containers such as `app1` and `app2` among which a proxy balances. Calls fail over only within a service, so they become its instances.

use super::directory::Directory;
use super::{Backend, Component, Inventory, products};
use crate::configured::container_at;
use crate::numbers::{clamped, list};
use crate::policy::{Balancing, keep_part_of_limits};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use std::rc::Rc;

impl Inventory {
    /// Tells how many instances the host has that a container names.
    pub(crate) fn replicas(&self) -> impl Fn(&str, Option<usize>) -> Option<u64> + use<> {
        self.counter(|container| container.instances.or(container.has_container().then_some(1)))
    }

    /// The same for the addresses of a host. Docker gives a name those of all replicas, and Kubernetes gives a Service one.
    pub(crate) fn addresses(&self) -> impl Fn(&str, Option<usize>) -> Option<u64> + use<> {
        self.counter(|container| container.instances.filter(|_| container.operation.pod.is_none()))
    }

    fn counter(&self, count: fn(&Component) -> Option<u64>) -> impl Fn(&str, Option<usize>) -> Option<u64> + use<> {
        let directory = Directory::of(&self.components);
        let namespaces: Vec<_> = self.components.iter().map(|container| container.namespace.clone()).collect();
        let counts: Vec<_> = self.components.iter().map(count).collect();
        let of_compose: Vec<bool> = self.components.iter().map(Component::is_of_compose).collect();
        move |host, caller| match &*directory.find(host, caller.map_or("", |caller| &namespaces[caller])) {
            [_] if directory.service_of_container(host).is_some() => None,
            [one] => counts[*one],
            // Containers may share an alias.
            all if all.iter().all(|it| of_compose[*it]) => {
                all.iter().map(|it| counts[*it].unwrap_or(1)).reduce(u64::saturating_add)
            }
            _ => None,
        }
    }

    /// The first container of an upstream stands for all. The others are left without a name, so that indexes stay valid.
    pub(crate) fn merge_replicas(&mut self) {
        let directory = Directory::of(&self.components);
        let replicas = self.replicas();
        let mut upstreams: OrderedMap<(usize, String), OrderedSet<usize>> = OrderedMap::new();
        for (index, proxy) in self.components.iter().enumerate().filter(|(_, component)| component.is_proxy) {
            for backend in &proxy.backends {
                let servers = directory.find(&backend.host, &proxy.namespace);
                if servers.len() == 1 || servers.iter().all(|server| self.components[*server].is_of_compose()) {
                    upstreams.entry((index, backend.name.clone())).or_default().extend(servers);
                }
            }
        }
        for ((proxy, name), servers) in upstreams.iter().filter(|(_, servers)| servers.len() > 1) {
            let is_apart =
                |other: &OrderedSet<usize>| other != servers && other.iter().any(|one| servers.contains(one));
            let indexes: Vec<usize> = servers.iter().copied().collect();
            let containers: Vec<&Component> = indexes.iter().map(|index| &self.components[*index]).collect();
            // Another upstream has merged them already.
            if containers[1].name.is_empty() {
                continue;
            }
            // The balancer `first` would make standbys of the primary's own replicas too.
            let backends = || self.components[*proxy].backends.iter().filter(|backend| backend.name == *name);
            let has_standby =
                backends().any(|backend| backend.weight == 0 && backend.policy.balancer == Some(Balancing::First));
            if has_standby && backends().any(|it| it.weight > 0 && replicas(&it.host, Some(*proxy)) > Some(1)) {
                let proxy = &mut self.components[*proxy];
                proxy.backends.iter_mut().filter(|it| it.name == *name).for_each(|it| it.policy.balancer = None);
                proxy.keep_apart(name, &directory);
            } else if containers.iter().all(|one| one.is_replica_of(containers[0])) && !upstreams.values().any(is_apart)
            {
                self.merge(&indexes, &directory);
            } else {
                self.components[*proxy].keep_apart(name, &directory);
            }
        }
    }

    /// Containers such as `cart-1` and `cart-2` with one program of a framework register under one name.
    pub(crate) fn merge_twins(&mut self) {
        let directory = Directory::of(&self.components);
        // A route to one of them asks no registry. A client with a list of them has only the host of the first.
        let backends = self
            .components
            .iter()
            .flat_map(|it| it.backends.iter().filter(|to| it.is_proxy || to.instances <= Some(1)));
        let hosts = backends.map(|backend| backend.host.clone());
        let chosen: OrderedSet<String> = hosts.filter(|host| host.ends_with(|it: char| it.is_ascii_digit())).collect();
        for first in 0..self.components.len() {
            let own = &self.components[first];
            if own.operation.profile.is_none() || own.operation.pod.is_some() {
                continue;
            }
            let is_replica = |twin: &usize| {
                let twin = &self.components[*twin];
                twin.is_replica_of(own) && products::without_replica(&twin.name) == products::without_replica(&own.name)
            };
            let indexes: Vec<usize> =
                [first].into_iter().chain(self.twins(first).into_iter().filter(is_replica)).collect();
            if indexes.len() > 1 && indexes.iter().all(|index| !chosen.contains(&self.components[*index].name)) {
                self.merge(&indexes, &directory);
            }
        }
    }

    fn merge(&mut self, indexes: &[usize], directory: &Directory) {
        let mut merged = std::mem::take(&mut self.components[indexes[0]]);
        let mut names = vec![merged.name.clone()];
        for index in &indexes[1..] {
            let replica = std::mem::take(&mut self.components[*index]);
            merged.instances = Some(merged.instances.unwrap_or(1).saturating_add(replica.instances.unwrap_or(1)));
            merged.aliases.extend(replica.aliases);
            names.push(replica.name);
        }
        let stem = names[0].trim_end_matches(|character: char| !character.is_alphabetic());
        if !stem.is_empty() && directory.find(stem, &merged.namespace).iter().all(|other| indexes.contains(other)) {
            stem.clone_into(&mut merged.name);
        }
        merged.notes.push(format!(
            "Its instances are {}. All make the calls of the first, and a caller of one reaches all.",
            list(&names)
        ));
        merged.aliases.extend(names);
        self.components[indexes[0]] = merged;
    }
}

impl Component {
    fn is_replica_of(&self, other: &Self) -> bool {
        let is_named_alike = products::without_replica(&self.name) == products::without_replica(&other.name);
        let is_same = self.image == other.image && (is_named_alike || !self.image.is_empty())
            || self.build.is_some() && is_named_alike;
        let runs = !self.is_absent() && self.instances != Some(0);
        is_same && runs && self.operation == other.operation && !self.role().is_store()
    }

    /// Gives each container of an upstream only its own part of what a proxy says about the whole. The other servers are one more part.
    pub(super) fn keep_apart(&mut self, upstream: &str, directory: &Directory) {
        if !self.upstreams_apart.insert(upstream.to_owned()) {
            return;
        }
        self.notes.push(format!(
            "The servers of {upstream} are separate services here, so no call fails over among them, and each has a fixed part of any limit."
        ));
        let mut backends = Vec::from_iter(self.backends.iter_mut().filter(|backend| backend.name == upstream));
        let mut weights: OrderedMap<Option<usize>, u64> = OrderedMap::new();
        backends
            .iter()
            .for_each(|it| *weights.entry(it.container(directory, &self.namespace)).or_default() += it.weight);
        // All routes to an upstream have the same servers.
        let all = backends.first().map(|first| Rc::clone(&first.servers)).unwrap_or_default();
        let owners: OrderedMap<&String, _> =
            all.iter().map(|it| (it, container_of(it, directory, &self.namespace))).collect();
        let mut counts: OrderedMap<Option<usize>, u64> = OrderedMap::new();
        all.iter().for_each(|server| *counts.entry(owners[server]).or_default() += 1);
        let whole = weights.values().sum();
        for backend in &mut backends {
            let container = backend.container(directory, &self.namespace);
            let is_own = |server: &String| owners.get(server) == Some(&container);
            let servers = counts.get(&container).copied().unwrap_or(1);
            keep_part_of_limits(&mut backend.policy, clamped(servers), weights[&container], whole);
            backend.instances = Some(servers).filter(|servers| container.is_none() && *servers > 1);
            let all = std::mem::take(&mut backend.operation.weights).into_iter().zip(&*backend.servers);
            let own = all.filter(|(_, server)| backend.instances.is_some() && is_own(server));
            backend.operation.weights = own.map(|(weight, _)| weight).collect();
        }
    }
}

impl Backend {
    /// The container that it is. A server with only a number has the name of its upstream as its host, which a container may have too.
    pub(super) fn container(&self, directory: &Directory, namespace: &str) -> Option<usize> {
        let named = directory.find(&self.host, namespace).first().copied();
        let is_listed = || self.servers.iter().any(|server| container_of(server, directory, namespace) == named);
        named.filter(|_| self.host != self.name || is_listed())
    }
}

fn container_of(server: &str, directory: &Directory, namespace: &str) -> Option<usize> {
    directory.find(&container_at(server)?, namespace).first().copied()
}
