//! Who calls whom, from what the files state.
//!
//! `settings` finds the addresses that each component has, `sharing` those that it only has because all do, and `hints`
//! makes calls of the rest. `defaults` and `consumers` add what names give away, and say so in a note. No other call is
//! made up: `clients` lets clients ask what has no caller, and `gaps` says what is missing.

mod clients;
mod consumers;
mod defaults;
mod gaps;
mod hints;
mod settings;
mod sharing;

use super::directory::Directory;
use super::products::{self, Role};
use super::routing::Routing;
use super::{Component, Inventory, Route};
use crate::graph::{ALWAYS, Call, Graph, Pace, Service, Way, Work};
use crate::names::{distinct, valid};
use crate::numbers::{list, listing};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use settings::Addresses;
use sharing::Sharing;
use std::ops::Range;

/// The inventory, with what is looked up in it often.
struct System<'i> {
    components: &'i [Component],
    roles: Vec<Role>,
    workers: OrderedSet<usize>,
    fronts: OrderedSet<usize>,
    /// The programs by what they are about: `cart` for `cart-service`.
    programs: OrderedMap<String, Vec<usize>>,
    directory: Directory,
    routing: Routing<'i>,
    addresses: Addresses<'i>,
    sharing: Sharing,
    /// For each component, those whose addresses it uses.
    addressed: Vec<OrderedSet<usize>>,
    /// The same with the backends of its own configuration.
    stated: Vec<OrderedSet<usize>>,
}

/// The components that take part in requests even if they are named like tools, because a program calls them.
pub(super) fn addressed(components: &[Component]) -> OrderedSet<usize> {
    let system = System::of(components, &[]);
    let mut addressed = OrderedSet::new();
    let mut routed = OrderedSet::new();
    let mut programs = 0;
    let mut dependents = vec![0; components.len()];
    for place in system.places().filter(|place| components[*place].tool().is_none()) {
        let called = system.stated[place].iter().copied();
        if system.roles[place] == Role::Program {
            programs += 1;
            addressed.extend(called);
            let mut needed = system.awaited(place);
            needed.extend(system.addressed[place].iter().copied());
            needed.iter().for_each(|other| dependents[*other] += 1);
        } else {
            routed.extend(called);
        }
    }
    // A `registry` may hold gifts or images, and an `admin` may be a page for the staff. It is a tool if most programs
    // or three need it, or if none does and its name is the usual one of the tool.
    for place in system.places().filter(|place| products::may_be_registry(system.name(*place))) {
        let name = system.name(place);
        let is_usual = match products::may_be_monitor(name) {
            true => name == "admin-server" && !routed.contains(&place),
            false => !name.contains(['-', '_']),
        };
        let has_data = system.stated[place].iter().any(|other| system.is_store(*other));
        if has_data && dependents[place] > 0 && !is_usual {
            addressed.insert(place);
        } else if dependents[place] >= 2 && 2 * dependents[place] > programs.min(5) {
            addressed.remove(&place);
        } else if dependents[place] > 0 || !is_usual {
            addressed.insert(place);
        }
    }
    addressed
}

/// For each component, the indexes and names of those that it has addresses of, and whether they are stores. Stores that run
/// elsewhere come after all components.
pub(super) fn stated(components: &[Component]) -> Vec<Vec<(usize, String, bool)>> {
    let all = [components, &System::of(components, &[]).managed_stores()].concat();
    let system = System::of(&all, &[]);
    let named = |stated: &OrderedSet<usize>| {
        stated.iter().map(|to| (*to, all[*to].name.clone(), system.is_store(*to))).collect()
    };
    system.stated.iter().map(named).collect()
}

/// The graph of an inventory in which all components take part in requests.
pub(super) fn graph(mut inventory: Inventory) -> Graph {
    let managed = System::of(&inventory.components, &[]).managed_stores();
    let declared = inventory.components.len();
    inventory.components.extend(managed);
    let system = System::of(&inventory.components, &inventory.routes);
    let mut graph = Graph { about: inventory.about, calls_are_guessed: true, mesh: inventory.mesh, ..Graph::default() };
    let names = distinct(system.components.iter().map(|component| valid(&component.name, "service")));
    graph.about.extend(listing("Known only by their addresses, so set their instances", &names[declared..]));
    for (place, (component, name)) in system.components.iter().zip(names).enumerate() {
        let role = system.roles[place];
        let is_namesake = component.states_namespace
            && name != valid(&component.name, "service")
            && system.components.iter().any(|it| it.name == component.name && it.namespace != component.namespace);
        let home = is_namesake.then(|| format!("This is {} in the namespace {}.", component.name, component.namespace));
        let flags = products::serves_flags(&component.image).then(|| {
            "Its callers are guessed to go on with default flags if it fails, so their calls are optional.".to_owned()
        });
        let names_product = products::protocol(&component.image).is_some() && component.has_container();
        let has_replicas = component.failover().is_some() && component.instances > Some(1);
        let is_doubtful = role.is_store()
            && (names_product || has_replicas)
            && products::may_use_store(&component.name, &component.image);
        let doubt = is_doubtful.then(|| {
            "Its image is guessed to be that of a store. If it is a program, take out `stateful` and any `database`, and add its calls.".to_owned()
        });
        graph.services.push(Service {
            name,
            known_as: component.name.clone(),
            instances: component.instances,
            operation: component.operation.clone(),
            notes: home.into_iter().chain(flags).chain(doubt).chain(component.notes.iter().cloned()).collect(),
            origin: component.origin.clone(),
            is_stateful: component.is_stateful(),
            called: system.routing.called(place).map(|to| to.policy).unwrap_or_default(),
            failover: component.failover(),
            is_opaque: component.is_opaque,
            event_driven: component.is_event_driven(),
            work: Work { time: Some(role.time()), errors: 0, stages: system.stages(place) },
            ..Service::default()
        });
    }
    let entries = system.routing.entered(&inventory.entries);
    let entered = entries.iter().map(|entry| entry.place).collect();
    let too_little = system.too_little(&graph, &entered);
    if !system.sharing.doubtful.is_empty() {
        let lists = list(&Vec::from_iter(&system.sharing.doubtful));
        graph.about.push(format!("Several services share these addresses, so who calls which is a guess: {lists}."));
    }
    system.guess_by_names(&mut graph);
    let basis = system.note_evidence(&mut graph);
    system.let_proxies_choose(&mut graph);
    system.connect_consumers(&mut graph, &entered);
    system.note_inner_proxies(&mut graph);
    system.note_addresses_of_proxies(&mut graph);
    system.note_unknown_hosts(&mut graph);
    system.note_other_namespaces(&mut graph);
    system.note_namesakes(&mut graph, &inventory.routes);
    system.find_clients(&mut graph, &entries);
    graph.about.insert(0, too_little.unwrap_or(basis));
    let note = "A guess: set how often your clients ask.".to_owned();
    graph.pace = Pace { is_guess: true, per_thousand_seconds: 50_000, note };
    graph
}

impl<'i> System<'i> {
    fn of(components: &'i [Component], all_routes: &'i [Route]) -> Self {
        let directory = Directory::of(components);
        let mut system = Self {
            components,
            roles: components.iter().map(Component::role).collect(),
            workers: OrderedSet::new(),
            fronts: OrderedSet::new(),
            programs: OrderedMap::new(),
            routing: Routing::of(components, all_routes),
            addresses: Addresses::of(components, &directory),
            directory,
            sharing: Sharing::default(),
            addressed: Vec::new(),
            stated: Vec::new(),
        };
        for (place, Component { name, is_consumer, .. }) in components.iter().enumerate() {
            let is_program = system.roles[place] == Role::Program;
            if *is_consumer || is_program && (system.takes_jobs(place) || products::is_worker(name)) {
                system.workers.insert(place);
            } else if is_program && products::is_front(name) {
                system.fronts.insert(place);
            }
            let subject = products::subject(name);
            if is_program && !subject.is_empty() {
                system.programs.entry(subject).or_default().push(place);
            }
        }
        system.sharing = Sharing::of(&system);
        let addressed = |place| system.used_addresses(place).filter_map(|address| address.target).collect();
        system.addressed = system.places().map(addressed).collect();
        for (place, component) in components.iter().enumerate() {
            let backends = component.backends.iter().flat_map(|backend| system.find(&backend.host, place));
            let stated: OrderedSet<usize> = backends.chain(system.addressed[place].iter().copied()).collect();
            system.stated.push(stated);
        }
        system
    }

    fn places(&self) -> Range<usize> {
        0..self.components.len()
    }

    fn name(&self, place: usize) -> &'i str {
        &self.components[place].name
    }

    fn find(&self, host: &str, caller: usize) -> Vec<usize> {
        self.directory.find(host, &self.components[caller].namespace)
    }

    /// What starts before a component.
    fn awaited(&self, place: usize) -> OrderedSet<usize> {
        self.components[place].depends_on.iter().flat_map(|host| self.find(host, place)).collect()
    }

    fn is_store(&self, place: usize) -> bool {
        self.roles[place].is_store()
    }

    fn is_worker(&self, place: usize) -> bool {
        self.workers.contains(&place)
    }

    fn takes_jobs(&self, place: usize) -> bool {
        let component = &self.components[place];
        products::takes_jobs(&component.name, component.commands().next().unwrap_or_default())
    }

    fn is_front(&self, place: usize) -> bool {
        self.fronts.contains(&place)
    }

    fn is_outermost(&self, place: usize) -> bool {
        self.is_front(place) || self.roles[place] == Role::Proxy
    }

    /// Whether requests enter the system through a proxy, as they do not through a `payment-gateway`.
    fn is_entrance(&self, place: usize) -> bool {
        let Component { name, image, .. } = &self.components[place];
        self.roles[place] == Role::Proxy
            && (products::is_proxy_image(image) || products::is_proxy_image(name) || products::is_api_gateway(name))
    }

    /// Whether a component leaves the stores to those behind it. A front named `web` is often the whole application.
    fn keeps_no_data(&self, place: usize) -> bool {
        self.is_entrance(place) || products::is_user_interface(self.name(place))
    }

    /// A proxy sends each request to exactly one backend. The stores that it has are its own.
    fn let_proxies_choose(&self, graph: &mut Graph) {
        let programs = graph.services.iter().zip(&self.roles).filter(|(_, role)| **role == Role::Program);
        let inner: OrderedSet<usize> =
            programs.flat_map(|(service, _)| service.calls()).map(|call| call.to.service).collect();
        for (place, service) in graph.services.iter_mut().enumerate() {
            let component = &self.components[place];
            let is_certain = component.is_proxy || self.is_entrance(place);
            if self.roles[place] != Role::Proxy || !is_certain && inner.contains(&place) {
                continue;
            }
            let calls: Vec<Call> = service.work.stages.drain(..).flatten().collect();
            let has_programs = calls.iter().any(|call| !self.roles[call.to.service].is_store());
            let filters: Vec<_> = component.backends.iter().filter(|backend| backend.is_filter).collect();
            // A route may lead to the service of a filter too, but its share is multiplied by a weight.
            let is_filter = |call: &Call| {
                filters.iter().any(|filter| self.find(&filter.host, place).contains(&call.to.service))
                    && call.share <= ALWAYS
            };
            let is_own = |call: &Call| {
                is_filter(call) || has_programs && !component.is_proxy && self.roles[call.to.service].is_store()
            };
            let (stores, mut backends): (Vec<Call>, Vec<Call>) = calls.into_iter().partition(is_own);
            let all: u128 = backends.iter().map(|call| u128::from(call.share)).sum();
            for call in &mut backends {
                call.share = (u128::from(call.share) * u128::from(ALWAYS) / all.max(1)) as u64;
                call.way = Way::OneOf;
            }
            service.work.stages = stores.into_iter().map(|call| vec![call]).collect();
            if !backends.is_empty() {
                service.work.stages.push(backends);
            }
        }
    }
}
