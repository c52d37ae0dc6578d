//! Which component each backend of a proxy or a client is. Those that no file declares get one.

use super::addresses::is_outside;
use super::directory::{self, Directory};
use super::evidence::{Fact, Role};
use super::products;
use super::{Backend, Component, Inventory, published_alias};
use crate::configured::{Address, port_alias};
use crate::numbers::listing;
use crate::policy::Balancing;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use std::rc::Rc;

impl Inventory {
    /// Gives each backend a component, whether a file declares one or not, and tells that what its callers know about it.
    pub(crate) fn find_backends(&mut self) {
        let directory = Directory::of(&self.components);
        self.components.iter_mut().for_each(|proxy| proxy.tell_outside_servers_apart(&directory));
        self.tell_ports_apart(&directory);
        self.tell_namesakes_apart(&directory);
        let mut implied: OrderedMap<String, Component> = OrderedMap::new();
        for from in 0..self.components.len() {
            let caller = &self.components[from];
            if caller.is_absent() || caller.instances == Some(0) {
                continue;
            }
            let name = caller.name.clone();
            let mut backends = std::mem::take(&mut self.components[from].backends);
            for backend in &mut backends {
                backend.host = self.host_of(backend, from, &directory);
                let found = directory.find(&backend.host, &self.components[from].namespace);
                if found.is_empty() {
                    implied
                        .entry(backend.host.to_lowercase())
                        .or_insert_with(|| backend.implied())
                        .learn(backend, &name);
                }
                for to in found.into_iter().filter(|to| *to != from) {
                    self.components[to].learn(backend, &name);
                }
            }
            self.components[from].backends = backends;
        }
        if self.components.iter().any(Component::has_container) {
            let title = "No container has the address of these, so each is a service of its own";
            self.about.extend(listing(title, OrderedSet::from_iter(implied.values().map(|it| &it.name))));
        }
        self.components.extend(implied.into_values());
    }

    /// A host that is called at several ports may be a machine with several servers, as in `dev:3306` and `dev:6379`.
    fn tell_ports_apart(&mut self, directory: &Directory) {
        let mut ports: OrderedMap<String, OrderedSet<u16>> = OrderedMap::new();
        for backend in self.components.iter().flat_map(|component| &component.backends) {
            ports.entry(backend.host.clone()).or_default().extend(backend.port);
        }
        // A broker or a store of files has several ports. A database or a cache has one.
        let has_several = |host: &str| matches!(products::role(host, host), Role::Broker | Role::Archive);
        ports.retain(|host, ports| ports.len() > 1 && !has_several(host));
        let has_container: Vec<bool> = self.components.iter().map(Component::has_container).collect();
        let mut machines = OrderedSet::new();
        for Component { backends, namespace, .. } in &mut self.components {
            for backend in backends.iter_mut().filter(|backend| ports.contains_key(&backend.host)) {
                let Some(port) = backend.port else { continue };
                let alias = port_alias(port);
                let found = directory.find(&backend.host, namespace);
                // One container may run several programs, each of which has its own configuration.
                let is_apart =
                    |program: &usize| found.iter().all(|host| has_container[*host] && !has_container[*program]);
                if matches!(&*directory.find(&alias, namespace), [program] if is_apart(program)) {
                    backend.host = alias;
                } else if found.is_empty() && backend.name.eq_ignore_ascii_case(&backend.host) {
                    backend.name = format!("{}-{port}", backend.host);
                    machines.insert(std::mem::replace(&mut backend.host, backend.name.clone()));
                }
            }
        }
        self.about.extend(listing("No file says what runs on these hosts, so each port is a service", machines));
    }

    /// The name of an upstream holds only in its proxy, and a store with a number has that of its product. So the servers tell which
    /// backends with one name are the same.
    fn tell_namesakes_apart(&mut self, directory: &Directory) {
        let mut namesakes: OrderedMap<String, Vec<OrderedSet<String>>> = OrderedMap::new();
        let mut numbers = OrderedMap::new();
        for Component { backends, namespace, .. } in &mut self.components {
            for backend in backends.iter_mut().filter(|backend| !backend.servers.is_empty()) {
                if backend.host != backend.name && !directory.find(&backend.host, namespace).is_empty() {
                    continue;
                }
                let number = *numbers.entry((backend.name.clone(), Rc::clone(&backend.servers))).or_insert_with(|| {
                    let hosts = OrderedSet::from_iter(backend.servers.iter().map(|it| Address::of(it).host.to_owned()));
                    let known = namesakes.entry(backend.name.clone()).or_default();
                    known.iter().position(|other| hosts.iter().any(|host| other.contains(host))).unwrap_or_else(|| {
                        known.push(hosts);
                        known.len() - 1
                    })
                });
                if number > 0 {
                    backend.name = format!("{}-{}", backend.name, number + 1);
                    Address::of(&backend.servers[0]).host.clone_into(&mut backend.host);
                }
            }
        }
    }

    /// The host under which a backend is declared, or else its name.
    fn host_of(&self, backend: &Backend, from: usize, directory: &Directory) -> String {
        let caller = &self.components[from];
        let found = directory.find(&backend.host, &caller.namespace);
        // A port on which several programs listen does not tell them apart.
        let is_ambiguous = backend.host.starts_with("port#") && (found.len() > 1 || found == [from]);
        if !found.is_empty() && !is_ambiguous {
            return backend.host.clone();
        }
        // A store on the developer's machine is known only by its product.
        let is_unnamed = !backend.image.is_empty() && backend.host.starts_with(&backend.image);
        let is_product = |store: &Component| {
            let is_same =
                products::protocol(&store.image).is_some_and(|it| Some(it) == products::protocol(&backend.image));
            (is_same || store.image.contains(&backend.image)) && store.role().is_store()
        };
        let published = backend.port.filter(|_| is_unnamed).map(|port| directory.find(&published_alias(port), ""));
        if let Some([store]) =
            published.as_deref().filter(|found| found.iter().all(|it| is_product(&self.components[*it])))
        {
            return self.components[*store].name.clone();
        }
        let declared = match *directory.alike(&backend.name) {
            [one] if one != from && !backend.name.contains('.') => Some(one),
            [] if is_unnamed => self
                .only(|store| caller.depends_on.contains(&store.name) && is_product(store))
                .or_else(|| self.only(is_product)),
            // goctl names the Service of a program so.
            [] => backend
                .name
                .strip_suffix("-svc")
                .and_then(|name| self.only(|it| it.listens && directory::is_named(&it.name, name)))
                .filter(|place| *place != from),
            _ => None,
        };
        declared.map_or(&backend.name, |place| &self.components[place].name).clone()
    }

    /// All backends, each with the components that it reaches.
    pub(crate) fn backends_mut(&mut self) -> Vec<(&mut Backend, Vec<usize>)> {
        let directory = Directory::of(&self.components);
        let mut all = Vec::new();
        for caller in &mut self.components {
            for backend in &mut caller.backends {
                let found = directory.find(&backend.host, &caller.namespace);
                all.push((backend, found));
            }
        }
        all
    }
}

impl Backend {
    fn implied(&self) -> Component {
        Component {
            name: self.name.clone(),
            origin: Some(format!("backend/{}", self.name)),
            image: self.image.clone(),
            instances: self.instances,
            ..Component::default()
        }
    }
}

impl Component {
    /// The servers of an upstream that are no containers become a service of their own, even if others are, or if a container
    /// has the name of the upstream.
    fn tell_outside_servers_apart(&mut self, directory: &Directory) {
        let listed = self.backends.iter().enumerate().filter(|(_, it)| self.is_proxy && !it.servers.is_empty());
        let (inside, outside): (Vec<_>, Vec<_>) =
            listed.partition(|(_, it)| it.container(directory, &self.namespace).is_some());
        let with_containers: OrderedSet<String> = inside.iter().map(|(_, backend)| backend.name.clone()).collect();
        let outside = Vec::from_iter(outside.iter().map(|(index, backend)| (*index, backend.name.clone())));
        let mixed = outside.iter().map(|(_, upstream)| upstream).filter(|it| with_containers.contains(*it));
        OrderedSet::from_iter(mixed).into_iter().for_each(|upstream| self.keep_apart(upstream, directory));
        for (index, upstream) in outside {
            let backend = &mut self.backends[index];
            // `api.shop` may well be the container `api` in another deployment.
            let has_domain = Address::of(&backend.host).is_named() && backend.host.contains('.');
            let is_elsewhere =
                is_outside(&backend.host) || has_domain && !directory::is_alike(&backend.host, &upstream);
            if (with_containers.contains(&upstream) || is_elsewhere) && !directory.alike(&upstream).is_empty() {
                backend.name = format!("external-{upstream}");
                backend.host.clone_from(&backend.name);
            }
        }
    }

    /// Takes what the file of a caller says about it. What is known already counts more, and a note names the difference.
    fn learn(&mut self, backend: &Backend, caller: &str) {
        if self.is_consumer() {
            self.facts.retain(|fact| *fact != Fact::consumer());
            self.notes.push(format!("It seems to only read messages, but {caller} calls it. Set its `workers`."));
        }
        let told = &backend.operation;
        // A proxy may list one container several times.
        self.instances = self.instances.or(backend.instances.filter(|_| !self.has_container()));
        let own = &mut self.operation;
        own.complete(told);
        let is_weighted = backend.policy.balancer == Some(Balancing::WeightedRoundRobin);
        if own.weights.is_empty() && is_weighted && self.instances == Some(told.weights.len() as u64) {
            own.weights.clone_from(&told.weights);
        }
        let differences = [
            ("number of instances", backend.instances.is_some_and(|told| told > 1 && Some(told) != self.instances)),
            ("weights", !told.weights.is_empty() && told.weights != own.weights),
            ("health check", told.probe.is_some() && told.probe != own.probe),
            ("workers", told.workers.is_some() && told.workers != own.workers),
            ("queue", told.queue.is_some() && told.queue != own.queue),
            ("rate limit", told.limit.is_some() && told.limit != own.limit),
        ];
        for (what, _) in differences.into_iter().filter(|(_, differs)| *differs) {
            let note = format!(
                "It does not get the {what} that {caller} states for it, because its container or another route says otherwise."
            );
            if !self.notes.contains(&note) {
                self.notes.push(note);
            }
        }
    }
}
