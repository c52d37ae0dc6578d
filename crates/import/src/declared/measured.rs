//! With traces or metrics, the calls are known. The files then only add sizes and policies.

use super::directory::{self, Directory, first_label};
use super::evidence::{Fact, Rank, Role};
use super::products;
use super::{Component, Entry, Inventory, Route, addresses, calls};
use crate::graph::{ALWAYS, Graph, Service, Way};
use crate::numbers::{list, listing};
use crate::policy::{self, CallProfile, CallSettings, Failures, hides_retries};
use faultlab_core::engine::ordered::{OrderedSet, Sorting};

impl Inventory {
    /// Tells whether workloads with these names are different components.
    pub(crate) fn are_apart(&self) -> impl Fn(&[&str]) -> bool + use<> {
        let directory = Directory::of(&self.components);
        move |workloads| {
            let found = workloads.iter().map(|workload| directory.find(workload, ""));
            found.filter(|places| !places.is_empty()).collect::<OrderedSet<_>>().len() > 1
        }
    }

    /// Gives the services of a measured graph their sizes, and its calls their policies.
    pub(crate) fn complete(mut self, graph: &mut Graph) {
        let directory = Directory::of(&self.components);
        let found: Vec<Vec<usize>> =
            graph.services.iter_mut().map(|service| self.components_of(service, &directory)).collect();
        let seen: OrderedSet<usize> = found.iter().flatten().copied().collect();
        self.about.extend(self.unrecorded_calls(graph, &found));
        let mut unseen = Vec::new();
        for (_, component) in self.components.iter_mut().enumerate().filter(|(place, _)| !seen.contains(place)) {
            component.sources.iter().for_each(|source| source.dismiss());
            // The recorded clients have come through an ingress controller, even if that is not recorded.
            let routes = component.backends.iter().filter(|_| component.is_proxy && component.operation.pod.is_some());
            self.entries.extend(routes.map(|backend| Entry::to(backend.host.clone(), backend.policy)));
            component.facts.push(Fact::is(Role::Absent, Rank::Measured, "in no recorded request"));
            let is_namesake = component.states_namespace && directory.find(&component.name, "").len() > 1;
            unseen.push(if is_namesake {
                format!("{}.{}", component.name, component.namespace)
            } else {
                component.workload().filter(|_| component.operation.pod.is_some()).unwrap_or(&component.name).to_owned()
            });
        }
        self.settle_mesh();
        graph.mesh = self.mesh;
        graph.about.append(&mut self.about);
        self.add_sizes(graph, &found);
        self.add_policies(graph, &found, &directory);
        let mut lists = self.routes.iter().map(|route| &route.to).chain(self.entries.iter().map(|entry| &entry.to));
        if lists.any(|to| to.len() > 1) {
            graph.about.push(
                "The weights of your routes are not used, because the calls are those of the recording.".to_owned(),
            );
        }
        if !unseen.is_empty() {
            graph.about.push(format!("Left out, declared but in none of these calls: {}.", list(&unseen)));
        }
    }

    /// Notes on the calls that the files state and the recording lacks. A mesh counts no calls over plain TCP, and does not know
    /// a caller without a sidecar.
    fn unrecorded_calls(&self, graph: &Graph, found: &[Vec<usize>]) -> Vec<String> {
        let stated = calls::stated(&self.components);
        let asked: OrderedSet<usize> = graph.asked.keys().flat_map(|target| &found[target.service]).copied().collect();
        let mut of_stores = OrderedSet::new();
        let mut of_programs = OrderedSet::new();
        for (service, places) in graph.services.iter().zip(found) {
            let called = || service.calls().map(|call| &found[call.to.service]);
            let own = places.iter().flat_map(|place| &stated[*place]);
            let missing = own.filter(|(to, ..)| !places.contains(to) && called().all(|places| !places.contains(to)));
            let (stores, mut programs): (Vec<_>, Vec<_>) = missing.partition(|(.., is_store)| *is_store);
            let shown = |(_, name, _): &(usize, String, bool)| format!("{} calls {name}", service.name);
            // A recording may know a store under any name.
            if stores.len() > called().filter(|places| places.is_empty()).count() {
                of_stores.extend(stores.into_iter().map(shown));
            }
            programs.retain(|(to, ..)| asked.contains(to));
            of_programs.extend(programs.into_iter().map(shown));
        }
        let stores = listing("Left out, calls of stores that your files state and the recording lacks", of_stores);
        let programs = listing(
            "Your files state these calls, and the recording has requests of clients in their place",
            of_programs,
        );
        let cure =
            " If the caller is only missing from it, add the call, and take these requests out of `ask` and the rate.";
        stores
            .map(|note| note + " Add those that requests make.")
            .into_iter()
            .chain(programs.map(|note| note + cure))
            .collect()
    }

    /// The components that a recorded name means. Those of several namespaces are separate systems.
    fn components_of(&self, service: &mut Service, directory: &Directory) -> Vec<usize> {
        // Its name is often the label `app`, which a chart's workloads or all versions of a service have in common.
        let is_recorded =
            |it: &Component| it.workload().is_some_and(|name| service.workloads.iter().any(|it| it == name));
        let has_workload = |it: &Component| is_recorded(it) || it.versions.iter().any(is_recorded);
        let mut places =
            Vec::from_iter((0..self.components.len()).filter(|place| has_workload(&self.components[*place])));
        if places.is_empty() {
            places = directory.alike(&service.known_as);
        }
        if let Some(name) = service.known_as.strip_suffix("-worker").filter(|_| places.is_empty()) {
            places = directory.alike(name);
            places.retain(|place| products::is_worker(&self.components[*place].name));
        }
        if places.is_empty() {
            places
                .extend(self.only(|it| it.app.as_ref().is_some_and(|app| directory::is_named(app, &service.known_as))));
        }
        let preferred: [&dyn Fn(&Component) -> bool; 3] = [
            &|component| !component.is_absent(),
            &|component| component.namespace == service.namespace,
            &|component| !products::is_worker(&component.name),
        ];
        for is_preferred in preferred {
            if places.iter().any(|place| is_preferred(&self.components[*place])) {
                places.retain(|place| is_preferred(&self.components[*place]));
            }
        }
        let homes: OrderedSet<&str> = places.iter().map(|place| &*self.components[*place].namespace).collect();
        let pods = |home: &&&str| {
            let own = self.components.iter().filter(|component| component.namespace == **home);
            own.filter_map(|component| component.instances).fold(0, u64::saturating_add)
        };
        if let Some(home) = homes.iter().filter(|_| homes.len() > 1).max_by_key(pods) {
            places.retain(|place| self.components[*place].namespace == *home);
            service.notes.push(format!(
                "Several namespaces have it. The largest, {home}, is a guess: import only the recorded one."
            ));
        }
        places
    }

    /// `found` has the components of each service.
    fn add_sizes(&self, graph: &mut Graph, found: &[Vec<usize>]) {
        let mut undeclared = Vec::new();
        for (service, places) in graph.services.iter_mut().zip(found) {
            let Some(component) = places.first().map(|first| &self.components[*first]) else {
                undeclared.push(service.name.clone());
                service.event_driven |= products::is_gateway(&service.known_as);
                continue;
            };
            let is_shared = found.iter().filter(|other| *other == places).count() > 1;
            let is_named =
                |it: &&Component| it.workload().is_some_and(|name| directory::is_named(name, &service.known_as));
            let version = component.versions.iter().find(is_named).filter(|_| is_shared);
            if is_shared && version.is_none() {
                service.notes.push(format!("Another recorded service also has all instances of {}.", component.name));
            }
            let component = version.unwrap_or(component);
            if component.states_namespace && !service.namespace.is_empty() && service.namespace != component.namespace {
                let [recorded, declared] = [&service.namespace, &component.namespace];
                service
                    .notes
                    .push(format!("It was recorded in the namespace {recorded}, and has the manifests of {declared}."));
            }
            component.describe(service);
            let of_each = (places.len() > 1).then_some(1);
            let instances = places.iter().filter_map(|place| self.components[*place].instances.or(of_each));
            let instances = version.map_or(instances.reduce(u64::saturating_add), |version| version.instances);
            // With an autoscaler, the files have only bounds.
            let max = component.operation.scale.map_or(u64::MAX, |scale| scale.max.into());
            let seen = service.instances.filter(|_| component.may_be_scaled || component.operation.scale.is_some());
            let scaled = seen.map(|seen| seen.min(max).max(instances.unwrap_or(1)));
            service.instances = scaled.or(instances).filter(|sum| *sum > 0).or(service.instances);
            if places.len() > 1 {
                service
                    .notes
                    .push("The recording does not tell its versions apart, so all pods get equal shares, and no settings of their subsets.".to_owned());
            }
        }
        if !undeclared.is_empty() && !self.components.is_empty() {
            graph.about.push(format!(
                "No file declares a server for these, so they have the instances that were seen, or one: {}.",
                list(&undeclared)
            ));
        }
    }

    /// The Services before these pods, first that which their callers use: the recorded one, that whose address they have, or
    /// else that with the recorded name.
    fn services_of(&self, pods: &[usize], name: &str, callers: &[usize], through: Option<&str>) -> Vec<&str> {
        let aliases = pods.iter().flat_map(|place| &self.components[*place].aliases);
        let mut hosts =
            Vec::from_iter(OrderedSet::from_iter(aliases.filter(|it| it.ends_with(".svc")).map(String::as_str)));
        if hosts.len() > 1 {
            let settings = callers.iter().flat_map(|place| self.components[*place].environment());
            let addresses: Vec<&str> = settings.flat_map(|(name, value)| addresses::hosts(name, value)).collect();
            let is_addressed = |host: &str| addresses.iter().any(|address| directory::is_alike(address, host));
            let is_recorded = |host: &str| through.map(first_label) == Some(first_label(host));
            hosts.order_by_key(|host| {
                (!is_recorded(host), !is_addressed(host), !directory::is_alike(name, host), host.len())
            });
        }
        hosts
    }

    fn add_policies(&self, graph: &mut Graph, found: &[Vec<usize>], directory: &Directory) {
        let names: Vec<String> = graph.services.iter().map(|service| service.known_as.clone()).collect();
        // The services of the graph that a host of the files means.
        let named = |host: &str| {
            let places = directory.find(host, "");
            let service = host.split('#').next().filter(|_| places.is_empty());
            let is_it = |it: &usize| {
                service.is_some_and(|name| {
                    (found[*it].is_empty() || !host.ends_with(".svc")) && directory::is_named(name, &names[*it])
                }) || places.iter().any(|place| found[*it].contains(place))
            };
            Vec::from_iter((0..names.len()).filter(is_it))
        };
        let mut routes: Vec<Vec<&Route>> = vec![Vec::new(); names.len()];
        for route in self.routes.iter().filter(|route| !super::routing::is_misplaced(route, directory)) {
            let hosts = route.to.iter().map(|(host, _)| host).chain([&route.host]);
            // The policy of a subset is not that of all versions.
            let applies =
                |service: &usize| !route.host.contains('#') || found[*service] == directory.find(&route.host, "");
            hosts.flat_map(|host| named(host)).filter(applies).for_each(|service| routes[service].push(route));
        }
        super::routing::report_unused(&self.routes, routes.iter().flatten().copied());
        // A gateway has its own routes, and shares only the policies of destinations with sidecars.
        let routed = |service: usize, mesh, is_sidecar: bool, callers: &[usize], through: Option<&str>| {
            let hosts = self.services_of(&found[service], &names[service], callers, through);
            let own = routes[service].iter().copied().filter(|route| route.applies_in(mesh));
            let (destinations, directing): (Vec<_>, Vec<_>) = own.partition(|route| route.to.is_empty());
            let directing = if is_sidecar { &directing[..] } else { &[] };
            CallSettings { profile: mesh, ..policy_of_call(&hosts, through.is_some(), directing, &destinations) }
        };
        let mut of_gateway: Vec<Option<CallSettings>> = vec![None; names.len()];
        for entry in &self.entries {
            for service in entry.to.iter().filter(|(_, weight)| *weight > 0).flat_map(|(host, _)| named(host)) {
                let policy = entry.policy.or(&routed(service, entry.policy.profile, false, &[], None));
                if *of_gateway[service].get_or_insert(policy) != policy {
                    graph.about.push(format!(
                        "The routes to {} differ in timeouts or retries. All requests take the first.",
                        names[service]
                    ));
                }
            }
        }
        graph.about.dedup();
        let roots = graph.roots();
        let errors: Vec<u64> = graph.services.iter().map(|service| service.work.errors).collect();
        let is_store = |service: &Service| service.is_stateful || products::role(&service.name, "").is_store();
        let stores = Vec::from_iter(graph.services.iter().map(is_store));
        for (index, (service, places)) in graph.services.iter_mut().zip(found).enumerate() {
            let is_gateway = places.is_empty() && roots.contains(&index) || products::is_gateway(&service.known_as);
            let components = || places.iter().map(|place| &self.components[*place]);
            let mesh = components().find_map(|component| component.mesh).or(self.mesh);
            let backends = components().flat_map(|component| &component.backends);
            let backends: Vec<_> = backends.map(|backend| (named(&backend.host), backend.policy)).collect();
            let through = std::mem::take(&mut service.through);
            let calls = service.works_mut().flat_map(|work| work.stages.iter_mut().flatten());
            for call in calls.filter(|call| call.way != Way::Queued) {
                let own = backends
                    .iter()
                    .find(|(services, _)| services.contains(&call.to.service))
                    .map(|(_, policy)| *policy);
                let own = own.or(components().next().filter(|_| !stores[call.to.service]).map(|it| it.usual_policy));
                // What the traces show of a policy is a lower bound, so the files count more.
                let was_retried = call.policy.retries.is_some();
                let sidecar = of_gateway[call.to.service].filter(|_| is_gateway).unwrap_or_else(|| {
                    routed(call.to.service, mesh, true, places, through.get(&call.to.service).map(String::as_str))
                });
                call.policy = policy::through(own.unwrap_or_default(), sidecar).or(&call.policy);
                call.hides_retries = own.is_some_and(|own| hides_retries(own, sidecar));
                // Linkerd's metrics count each attempt, and the scenario would repeat the failed ones once more.
                if graph.counts_attempts
                    && call.policy.profile == Some(CallProfile::Linkerd)
                    && call.policy.retries > Some(0)
                {
                    call.share = (call.share * ALWAYS.saturating_sub(errors[call.to.service]) / ALWAYS).max(1);
                    call.optional = false;
                }
                // By default a mesh would not repeat the errors that were seen to be repeated.
                if was_retried && call.policy.profile.is_some() {
                    call.policy.retry_on = call.policy.retry_on.or(Some(Failures::ALL));
                }
            }
        }
        let of_clients =
            |service: usize| of_gateway[service].unwrap_or_else(|| routed(service, self.mesh, true, &[], None));
        graph.set_clients(
            graph.asked.iter().map(|(target, weight)| (*target, *weight, of_clients(target.service))).collect(),
        );
    }
}

/// The policy of a call of the first of these Services, which have the same pods. A recording names the Service to which a route has
/// led, and the policy of a destination is that of the same.
fn policy_of_call(hosts: &[&str], is_recorded: bool, directing: &[&Route], destinations: &[&Route]) -> CallSettings {
    // `cart#v1.shop.svc` is a subset of `cart.shop.svc`.
    let position = |host: &str| {
        let name = host.split(['.', '#']).next();
        hosts.iter().position(|own| Some(first_label(own)) == name)
    };
    let target = |route: &Route| {
        let own = route.to.iter().rev().filter_map(|(host, weight)| Some((position(host)?, *weight)));
        own.filter(|(_, weight)| *weight > 0).max_by_key(|(_, weight)| *weight).map(|(position, _)| position)
    };
    let route = directing.iter().find(|route| position(&route.host).is_none_or(|position| position == 0));
    let route = route.or_else(|| directing.iter().find(|route| is_recorded && target(route) == Some(0)));
    let reached = route.and_then(|route| target(route)).unwrap_or(0);
    let destination = destinations.iter().find(|rule| position(&rule.host).is_none_or(|position| position == reached));
    let [of_route, of_destination] = [route, destination].map(|rule| rule.map(|rule| rule.policy).unwrap_or_default());
    of_route.or(&of_destination)
}
