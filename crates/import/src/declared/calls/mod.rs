//! Who calls whom, from what the files state.
//!
//! 1. `settings` finds the addresses that each component has, and `sharing` those that it only has because all do.
//! 2. `relations` adds what these say about the roles of components.
//! 3. `links` weighs the evidence for each call, of which `names` has the weakest, and `stages` makes the calls.
//! 4. `consumers` adds queues, `clients` lets clients ask what has no caller, and `gaps` says what is missing.

mod clients;
mod consumers;
mod gaps;
mod links;
mod names;
mod relations;
mod settings;
mod sharing;
mod stages;

pub(super) use relations::add_facts;

use super::directory::Directory;
use super::evidence::Role;
use super::routing::Routing;
use super::{Component, Inventory, Route, addresses, products};
use crate::graph::{Graph, Pace, Service, Work};
use crate::names::{distinct, valid};
use crate::numbers::listing;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use links::Links;
use settings::{Address, Addresses};
use sharing::Sharing;
use std::ops::Range;

/// The inventory, with what is looked up in it often.
struct System<'i> {
    components: &'i [Component],
    roles: Vec<Role>,
    /// The programs by what they are about: `cart` for `cart-service`.
    programs: OrderedMap<String, Vec<usize>>,
    directory: Directory,
    routing: Routing<'i>,
    addresses: Addresses<'i>,
    sharing: Sharing,
    /// For each component, those that start before it.
    awaited: Vec<OrderedSet<usize>>,
    /// For each component, its backends and those whose addresses it uses.
    stated: Vec<OrderedSet<usize>>,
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
    let system = System::of(&inventory.components, &[]);
    let unused = inventory.destinations().filter(|(_, weight)| *weight == 0);
    let standbys = unused.flat_map(|(host, _)| system.directory.find(host, "")).collect();
    let managed = system.managed_stores();
    let declared = inventory.components.len();
    inventory.components.extend(managed);
    let system = System::of(&inventory.components, &inventory.routes);
    let links = Links::of(&system);
    let mut graph = Graph { about: inventory.about, calls_are_guessed: true, mesh: inventory.mesh, ..Graph::default() };
    let names = distinct(system.components.iter().map(|component| valid(&component.name, "service")));
    graph.about.extend(listing("Known only by their addresses, so set their instances", &names[declared..]));
    for (place, (component, name)) in system.components.iter().zip(names).enumerate() {
        let mut service = Service {
            notes: system.remarks(component, &name),
            name,
            known_as: component.name.clone(),
            instances: component.instances,
            called: system.routing.called(place).map(|to| to.policy).unwrap_or_default(),
            work: Work { time: Some(system.roles[place].time()), errors: 0, stages: links.stages(place) },
            ..Service::default()
        };
        component.describe(&mut service);
        graph.services.push(service);
    }
    let entries = system.routing.entered(&inventory.entries);
    let entered = entries.iter().map(|entry| entry.place).collect();
    let too_little = system.too_little(&links, &entered, graph.mesh);
    let title = "Several services share these addresses, so who calls which is a guess";
    graph.about.extend(listing(title, &system.sharing.doubtful));
    let basis = links.report(&mut graph);
    system.connect_consumers(&mut graph, &entered);
    system.note_gaps(&mut graph, &inventory.routes);
    system.find_clients(&mut graph, &entries, &standbys);
    graph.about.insert(0, too_little.unwrap_or(basis));
    let note = "A guess: set how often your clients ask.".to_owned();
    graph.pace = Pace { is_guess: true, per_thousand_seconds: 50_000, note };
    graph
}

impl<'i> System<'i> {
    fn of(components: &'i [Component], routes: &'i [Route]) -> Self {
        let directory = Directory::of(components);
        let mut system = Self {
            components,
            roles: components.iter().map(Component::role).collect(),
            programs: OrderedMap::new(),
            routing: Routing::of(components, routes),
            addresses: Addresses::of(components, &directory),
            directory,
            sharing: Sharing::default(),
            awaited: Vec::new(),
            stated: Vec::new(),
        };
        for (place, component) in components.iter().enumerate() {
            let topic = products::topic(&component.name);
            if system.roles[place].is_program() && !topic.is_empty() {
                system.programs.entry(topic).or_default().push(place);
            }
            let awaited = component.depends_on.iter().flat_map(|host| system.find(host, place)).collect();
            system.awaited.push(awaited);
        }
        system.sharing = Sharing::of(&system);
        for (place, component) in components.iter().enumerate() {
            let backends = component.backends.iter().flat_map(|backend| system.find(&backend.host, place));
            let stated = backends.chain(system.used_addresses(place).filter_map(|address| address.target)).collect();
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

    fn is_store(&self, place: usize) -> bool {
        self.roles[place].is_store()
    }

    /// The addresses to which a component sends requests.
    fn used_addresses(&self, place: usize) -> impl Iterator<Item = &Address<'i>> {
        // The addresses that a store has are those of its peers.
        let held = if self.is_store(place) { &[][..] } else { &self.addresses.held[place] };
        let used = held.iter().filter(move |index| self.sharing.uses(place, **index));
        used.map(|index| &self.addresses.all[*index]).filter(move |address| {
            let is_store = address.target.is_some_and(|to| self.is_store(to));
            let is_link = !self.roles[place].is_outermost() && !is_store && addresses::is_link(address.name);
            address.target != Some(place) && !is_link
        })
    }
}

/// The item, if there is exactly one.
fn only(mut places: impl Iterator<Item = usize>) -> Option<usize> {
    places.next().filter(|_| places.next().is_none())
}
