//! The lists of registries, DNS records and clients, and why instances enter and leave them.

use super::{CLIENTS, Fate, REGISTRY, fate};
use crate::registry::automation::{Version, ZoneServer};
use crate::registry::client::Client;
use crate::registry::config::Config;
use crate::registry::disk::Write;
use crate::registry::instance::{Instance, Phase};
use crate::registry::message::{Listed, Msg};
use crate::registry::name::{Occupant, Service};
use crate::registry::revision::{Change, Mark, Origin, Revision};
use crate::registry::server::Server;
use faultlab_core::actor::{Actor, Exchange, Input};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::engine::{NodeId, Text};
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_scenario::drawing::{Cell, Ink, Step};
use faultlab_scenario::has_wrong_clock;

/// How many registries, records and clients have a row.
const MOST_ROWS: usize = 3;
/// Of more instances in the same state, a row has only the number.
const MOST_NAMES: usize = 5;

/// The state of a list, its length, and whether it comes with a warning.
type RowSource = (Option<Mark>, usize, bool);

#[derive(Default)]
pub(super) struct Lists {
    /// The nodes that have rows, and what those were last made from.
    rows: Vec<(NodeId, RowSource)>,
    /// Up to where each history was told. Registries with a log share one.
    told: OrderedMap<Origin, Revision>,
    /// Each peer finds an expiry for itself, and only the first is told.
    expired: OrderedSet<Occupant>,
    /// The role of each registry, and whether it keeps instances whose leases have run out.
    registries: OrderedMap<NodeId, (&'static str, bool)>,
    /// The plan that each DNS record follows.
    plans: OrderedMap<u32, Version>,
    has_shown: bool,
}

impl Lists {
    pub(super) fn new(config: &Config, world: &World<Msg>) -> Self {
        // The records of a zone take the place of all registries but one.
        let registries = if config.automation.is_some() { 1 } else { MOST_ROWS };
        let registries = world.actors::<Server>().map(|(node, _)| node).take(registries);
        let zones = world.actors::<ZoneServer>().map(|(node, _)| node);
        let clients = world.actors::<Client>().map(|(node, _)| node).take(MOST_ROWS);
        let rows = registries.chain(zones).chain(clients).map(|node| (node, Default::default()));
        Self { rows: rows.collect(), ..Self::default() }
    }

    pub(super) fn follow_registry(
        &mut self,
        node: NodeId,
        server: &Server,
        exchange: Option<&Exchange<Msg>>,
        world: &World<Msg>,
        step: &mut Step,
    ) {
        let keeps_overdue = server.heard().keeps_overdue;
        let before = self.registries.insert(node, (server.role(), keeps_overdue));
        let Some(((role, kept_overdue), exchange)) = before.zip(exchange) else { return };
        if role != server.role() {
            tell_role(node, role, server.role(), step);
        }
        if exchange.input == Input::Start && server.core().is_none() && world.incarnation(node) > 0 {
            step.key(text!("{node} starts with an empty list, because it keeps the list only in memory."));
        }
        let Mark { origin, revision } = server.mark();
        let told = self.told.entry(origin).or_default();
        let news = server.catalog().latest_changes().take_while(|event| event.revision > *told);
        let changes: Vec<Change> = news.map(|event| event.change).collect();
        *told = revision.max(*told);
        self.tell_changes(node, changes.into_iter().rev(), world, step);
        if keeps_overdue && !kept_overdue {
            step.key(text!("Self-preservation keeps {node} from removing instances whose leases have run out."));
        }
    }

    fn tell_changes(
        &mut self,
        node: NodeId,
        changes: impl Iterator<Item = Change>,
        world: &World<Msg>,
        step: &mut Step,
    ) {
        let mut victims = Vec::new();
        for change in changes {
            let (Change::Put { occupant, .. } | Change::Remove { occupant, .. }) = change;
            let (address, fate) = (occupant.address, fate(occupant, world));
            let is_dead = matches!(fate, Fate::Dead | Fate::Replaced);
            match change {
                Change::Put { ready: true, .. } if is_dead => {
                    step.key(text!("{node} lists an instance at {address} that is already dead."));
                }
                Change::Put { .. } => _ = self.expired.remove(&occupant),
                Change::Remove { expired: false, .. } if is_dead => {
                    step.key(text!(
                        "{node} hears that the instance at {address} has ended, and removes it from the list."
                    ));
                }
                Change::Remove { expired: false, .. } => {
                    step.routine(text!("{node} removes {address}, which has deregistered."))
                }
                Change::Remove { .. } if !self.expired.insert(occupant) => {}
                Change::Remove { .. } if fate == Fate::Runs && world.actor(address).is_some_and(wants_calls) => {
                    victims.push(address)
                }
                Change::Remove { .. } if has_wrong_clock(world, node) => {
                    step.key(text!("By its own clock, {node} finds that the lease of {address} has run out. It removes it from the list."));
                }
                Change::Remove { .. } if is_dead => {
                    step.key(text!(
                        "The lease of the dead instance at {address} has run out, so {node} removes it from the list."
                    ));
                }
                Change::Remove { .. } => {
                    step.key(text!("The lease of {address} has run out, so {node} removes it from the list."))
                }
            }
        }
        match victims[..] {
            [] => {}
            [victim] => step.harm(text!(
                "{node} considers the lease of {victim} expired and removes it, although {victim} is running."
            )),
            _ => step.harm(text!(
                "{node} considers the leases of {} instances expired and removes them, although they are running.",
                victims.len()
            )),
        }
    }

    pub(super) fn follow_zone(&mut self, node: NodeId, world: &World<Msg>, step: &mut Step) {
        // A zone that has lost its disk begins anew.
        self.plans.retain(|record, _| world.confirmed(node).zone.records.contains_key(record));
        for write in world.became_confirmed(node) {
            match write {
                Write::Apply(record, plan) if self.plans.insert(*record, *plan) > Some(*plan) => {
                    step.key(text!("An old plan replaces a newer one in the DNS record of service {record}."));
                }
                Write::Delete(plan) => {
                    for (record, _) in self.plans.iter().filter(|(_, followed)| *followed == plan) {
                        step.harm(text!("A clean-up deletes the plan that the DNS record of service {record} uses, so the record is empty."));
                    }
                }
                _ => {}
            }
        }
    }

    /// Shows the lists that have changed, or all if the fate of an instance may have.
    pub(super) fn show(&mut self, all: bool, world: &World<Msg>, step: &mut Step) {
        // Rows keep the order in which they were first shown, so all are shown at the first step.
        let all = !std::mem::replace(&mut self.has_shown, true) || all;
        for (node, shown) in self.rows.iter_mut().filter(|(node, _)| all || world.changed().contains(node)) {
            let node = *node;
            let mut is_due = |source| std::mem::replace(shown, source) != source || all;
            let (title, list, service, warning) = if let Some(server) = world.actor::<Server>(node) {
                let (catalog, keeps_overdue) = (server.catalog(), server.heard().keeps_overdue);
                if !is_due((world.is_up(node).then(|| server.mark()), catalog.len(), keeps_overdue)) {
                    continue;
                }
                let list = catalog.records().map(|(_, occupant, record)| (occupant, record.ready)).collect();
                (REGISTRY, list, None, keeps_overdue.then_some("self-preservation"))
            } else if let Some(client) = world.actor::<Client>(node) {
                let (cache, is_old) = (client.cache(), client.picked().last.is_some_and(|(_, is_old)| is_old));
                if !is_due((cache.mark(), cache.len(), is_old)) {
                    continue;
                }
                let warning = (is_old && !cache.is_empty()).then_some("may be out of date");
                (CLIENTS, cache.usable().collect(), Some(client.service()), warning)
            } else {
                if all || !world.became_confirmed(node).is_empty() {
                    show_zone(node, world, step);
                }
                continue;
            };
            let mut cells =
                if world.is_up(node) { cells(&list, service, world) } else { vec![Cell::new("down", Ink::Quiet)] };
            cells.extend(warning.map(|text| Cell::new(text, Ink::Pending)));
            step.show(title, node.to_string(), cells);
        }
    }
}

fn tell_role(node: NodeId, old: &str, new: &str, step: &mut Step) {
    match (old, new) {
        (_, "leader") => step.key(text!("{node} wins the election of the registries, and now watches the leases.")),
        ("leader", _) => step.key(text!("{node} no longer leads the registries.")),
        (_, "pre-candidate") => {
            step.routine(text!("{node} hears from no leader, and asks whether it could win an election."))
        }
        (_, "candidate") => step.routine(text!("{node} calls an election.")),
        _ => step.routine(text!("{node} gives up its election, and follows.")),
    }
}

fn wants_calls(instance: &Instance) -> bool {
    instance.serves() && matches!(instance.phase(), Phase::Registering | Phase::Listed)
}

fn show_zone(node: NodeId, world: &World<Msg>, step: &mut Step) {
    let zone = &world.confirmed(node).zone;
    for record in 0..MOST_ROWS as u32 {
        let cells = match zone.answer(record) {
            Some(list) => cells(list, Some(Service(record)), world),
            None if zone.records.contains_key(&record) => vec![Cell::new("empty: its plan was deleted", Ink::Wrong)],
            None => Vec::new(),
        };
        step.show(REGISTRY, text!("DNS, service {record}"), cells);
    }
}

/// A list of one service or of all, with a cell for the instances in each state.
fn cells(list: &Listed, service: Option<Service>, world: &World<Msg>) -> Vec<Cell> {
    // Clients do not call an instance that is not ready, so its fate matters little.
    let mut groups: OrderedMap<Option<Fate>, Vec<NodeId>> = OrderedMap::new();
    for (occupant, is_ready) in list {
        groups.entry(is_ready.then(|| fate(*occupant, world))).or_default().push(occupant.address);
    }
    let cell = |(fate, nodes): (&Option<Fate>, &Vec<NodeId>)| match fate {
        Some(Fate::Runs) => Cell::new(text!("running: {}", who(nodes)), Ink::Done),
        Some(Fate::Paused) => Cell::new(text!("paused: {}", who(nodes)), Ink::Pending),
        Some(Fate::Hangs) => Cell::new(text!("hung but listed: {}", who(nodes)), Ink::Wrong),
        Some(Fate::Dead) => Cell::new(text!("dead but listed: {}", who(nodes)), Ink::Wrong),
        Some(Fate::Replaced) => Cell::new(text!("replaced but listed: {}", who(nodes)), Ink::Wrong),
        None => Cell::new(text!("not ready: {}", who(nodes)), Ink::Pending),
    };
    let mut cells: Vec<Cell> = groups.iter().map(cell).collect();
    if list.is_empty() {
        cells.push(Cell::new("empty", Ink::Quiet));
    }
    let listed: OrderedSet<Occupant> = list.iter().map(|(occupant, _)| *occupant).collect();
    let is_missing = |(address, instance): &(NodeId, &Instance)| {
        wants_calls(instance)
            && !world.is_paused(*address)
            && service.is_none_or(|service| service == instance.service())
            && !listed.contains(&Occupant { address: *address, boot: instance.boot() })
    };
    let missing: Vec<NodeId> = world.running::<Instance>().filter(is_missing).map(|(node, _)| node).collect();
    if !missing.is_empty() {
        cells.push(Cell::new(text!("running but not listed: {}", who(&missing)), Ink::Pending));
    }
    cells
}

fn who(nodes: &[NodeId]) -> Text {
    match nodes.len() {
        ..=MOST_NAMES => nodes.iter().map(NodeId::to_string).collect::<Vec<_>>().join(", ").into(),
        count => count.to_string().into(),
    }
}
