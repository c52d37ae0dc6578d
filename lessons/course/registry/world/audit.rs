//! What must hold: the registry's list is held against who lives, the shops' lists against the registry's.

use super::keeper::Registry;
use super::machine::Machine;
use super::shop::{PATIENCE, Shop};
use super::*;

/// How long news may take, on top of what a lease takes.
const NEWS: Span = Span::from_secs(1);

properties! {
    /// Every customer can pay within 500 ms
    SERVED = always("every-customer-can-pay", "That is what the registry is for.");
    /// An instance that is gone leaves the list within a lease and a second, unless hardly any renewals arrive
    DEAD = always("the-dead-leave-the-list", "A customer waits for each call to a dead instance.");
    /// No instance is struck off before its lease has ended
    KEPT = always("a-lease-is-kept", "A lease is a promise.");
    /// Half of the machines that are up, or more, are on the registry's list
    ALIVE = always("the-living-stay-on-the-list", "If all instances seem dead at once, the fault is in the registry.");
    /// A shop's list is one that the registry had
    WHOLE = always("a-shops-list-is-one-that-the-registry-had", "The next change does not replace a missed one.");
    /// A shop that hears the registry is no more than a second behind
    FRESH = always("shops-keep-up", "A shop that has missed a change must ask.");
    /// Payments go to the present tenant of an address, as far as the shop's list shows
    RIGHT = always("calls-go-to-the-tenant-on-the-list", "Addresses are reused.");
    /// A customer pays
    PAYS = sometimes("a-customer-pays", "Otherwise a shop that never calls would pass.");
}

/// Looks at all lists.
#[derive(Clone, Hash)]
pub(super) struct Audit {
    lease: Span,
    /// How many were struck off.
    struck_off: usize,
    /// Since when instances on the list are known to be dead.
    dead: OrderedMap<Instance, Time>,
    /// When the registry last missed the renewals of several who live: then it cannot tell who is dead.
    deaf: Time,
    /// The registry's list after each number of changes.
    lists: Vec<OrderedSet<Instance>>,
    shops: Vec<Seen>,
}

/// What was seen of a shop.
#[derive(Clone, Copy, Default, Hash)]
struct Seen {
    calls: u64,
    went_away: u64,
    /// Since when it has been told of changes that its list lacks.
    behind: Option<Time>,
}

impl Audit {
    pub(super) fn new(lease: Span) -> Self {
        let shops = vec![Seen::default(); SHOPS.len()];
        Self { lease, struck_off: 0, dead: OrderedMap::new(), deaf: Time::ZERO, lists: vec![OrderedSet::new()], shops }
    }

    fn look_at_the_registry(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let Some(registry) = world.actor::<Registry>(REGISTRY) else { return };
        for change in &registry.changes[self.lists.len() - 1..] {
            let mut list = self.lists.last().cloned().unwrap_or_default();
            change.make(&mut list);
            self.lists.push(list);
        }
        for (instance, silence) in &registry.struck_off[self.struck_off..] {
            // At exactly its length a lease may end or not.
            if *silence < self.lease {
                let (tenant, name) = (instance.tenant, &world.info(instance.address).name);
                findings.broken(KEPT, format!("tenant {tenant} of {name} was struck off after a silence of {silence}"));
            }
        }
        self.struck_off = registry.struck_off.len();
        let (now, clock) = (world.now(), world.local_clock(REGISTRY));
        let living: Vec<NodeId> = MACHINES.map(NodeId).filter(|machine| world.is_up(*machine)).collect();
        let heard = |machine: NodeId| {
            let leases = registry.leases.iter().filter(|lease| lease.instance.address == machine);
            leases.map(|lease| lease.renewed).max()
        };
        let missed = |machine: &NodeId| heard(*machine).is_some_and(|at| clock.since(at).times(2) > self.lease);
        if living.iter().filter(|machine| missed(machine)).count() > 1 {
            self.deaf = now;
        }
        let listed = living.iter().filter(|machine| heard(**machine).is_some()).count();
        if listed * 2 < living.len() && now > Time::ZERO + NEWS {
            let seen = format!("{} machines are up, {listed} of them on the list", living.len());
            findings.broken(ALIVE, seen);
        }
        self.look_for_the_dead(registry, world, findings);
    }

    fn look_for_the_dead(&mut self, registry: &Registry, world: &World<Msg>, findings: &mut Findings) {
        let lives = |instance: &Instance| {
            let machine = world.actor::<Machine>(instance.address);
            world.is_up(instance.address) && machine.is_some_and(|machine| machine.tenant == Some(*instance))
        };
        let now = world.now();
        self.dead.retain(|instance, _| registry.leases.iter().any(|lease| lease.instance == *instance));
        for instance in registry.leases.iter().map(|lease| lease.instance).filter(|instance| !lives(instance)) {
            let since = *self.dead.entry(instance).or_insert(now);
            if now.since(since.max(self.deaf)) > self.lease + NEWS {
                let name = &world.info(instance.address).name;
                let gone = now.since(since);
                findings.broken(DEAD, format!("tenant {} of {name} has been gone for {gone}", instance.tenant));
            }
        }
    }

    fn look_at_a_shop(&mut self, id: NodeId, world: &World<Msg>, findings: &mut Findings) {
        let Some(shop) = world.actor::<Shop>(id) else { return };
        let (seen, name) = (&mut self.shops[(id.0 - SHOPS.start) as usize], &world.info(id).name);
        let [paid, went_away] = shop.ended;
        if paid > 0 {
            findings.happened(PAYS);
        }
        if went_away > seen.went_away {
            seen.went_away = went_away;
            findings.broken(SERVED, format!("a customer of {name} waited for {PATIENCE} and went away"));
        }
        let known = shop.known.unwrap_or_default();
        let list = self.lists.get(known as usize);
        if list.is_some_and(|list| *list != shop.list) {
            let seen = format!("{name} takes its list for that after change {known}, and it is another one");
            findings.broken(WHOLE, seen);
        }
        let (told, heard) = shop.told;
        // Who cannot hear the registry can do nothing about it.
        let behind = told > known && world.local_clock(id).since(heard).times(2) < NEWS;
        seen.behind = behind.then(|| seen.behind.unwrap_or(world.now()));
        if seen.behind.is_some_and(|since| world.now().since(since) > NEWS) {
            findings.broken(FRESH, format!("{name} was told of change {told} and still has the list after {known}"));
        }
        if shop.called.1 > seen.calls {
            seen.calls = shop.called.1;
            if let Some(called) = shop.called.0 {
                right(called, shop, name, findings);
            }
        }
    }
}

/// Whether a shop could have known better than to make this call.
fn right(called: Instance, shop: &Shop, name: &str, findings: &mut Findings) {
    let Instance { address, tenant, service } = called;
    if service != Service::Payments {
        findings.broken(RIGHT, format!("{name} wants to pay and calls {service:?}"));
    }
    if let Some(new) = shop.list.iter().find(|other| other.address == address && other.tenant > tenant) {
        let (new, does) = (new.tenant, new.service);
        let seen =
            format!("{name} calls tenant {tenant} of an address where tenant {new} lives now, who does {does:?}");
        findings.broken(RIGHT, seen);
    }
}

impl Monitor<Msg> for Audit {
    const PROPERTIES: &'static [Property] = PROPERTIES;

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        for node in world.changed() {
            match node.0 {
                0 => self.look_at_the_registry(world, findings),
                id if SHOPS.contains(&id) => self.look_at_a_shop(*node, world, findings),
                _ => {}
            }
        }
    }
}
