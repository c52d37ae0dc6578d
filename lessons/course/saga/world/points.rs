//! What must hold: one point for each order, and no event that stays in the outbox.

use super::*;

properties! {
    /// No order earns two points
    ONE = always("no-order-earns-two-points", "Events come twice.");
    /// Every order earns its point within 500 ms
    EARNED = always("every-order-earns-its-point", "A lost event goes unnoticed until the points are counted.");
    /// No point is credited for an order that does not exist
    REAL = always("no-point-without-an-order", "An event must not tell of what never happened.");
    /// Every event leaves the outbox within 500 ms
    EMPTY = always("events-leave-the-outbox", "What is sent for ever is a bill that grows.");
}

/// Compares the club's points with the shop's orders.
#[derive(Clone, Default, Hash)]
pub(super) struct Points {
    /// How many orders and points have been looked at.
    read: (usize, usize),
    credited: OrderedSet<Id>,
    accepted: OrderedSet<Id>,
    /// Orders without a point, points without an order, and events in the outbox, each since when.
    unpaired: OrderedMap<Id, Time>,
    waiting: OrderedMap<Id, Time>,
    /// The event in which something last happened to an order, its point or its event in the outbox.
    last: OrderedMap<Id, RecordId>,
    /// How many orders and points there were, and what was in the outbox, before this event.
    before: (usize, usize, OrderedSet<Id>),
}

impl Points {
    /// A failure here is a silence: its story is that of what happened last.
    fn follow(&mut self, world: &World<Msg>) {
        let (shop, club) = (world.disk(SHOP), world.disk(CLUB));
        let (orders, points, outbox) = &self.before;
        let new = shop.accepted.iter().skip(*orders).chain(club.points.iter().skip(*points));
        self.last.extend(new.chain(outbox.difference(&shop.outbox)).map(|id| (*id, world.last_record())));
        self.before = (shop.accepted.len(), club.points.len(), shop.outbox.clone());
    }

    fn pair(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let (orders, points) = (&world.synced(SHOP).accepted, &world.synced(CLUB).points);
        for id in orders.iter().skip(self.read.0) {
            self.accepted.insert(*id);
            self.unpaired.insert(*id, world.now());
        }
        for id in points.iter().skip(self.read.1) {
            if !self.credited.insert(*id) {
                findings.broken(ONE, format!("the club has credited a second point for order {id}"));
            }
            self.unpaired.insert(*id, world.now());
        }
        self.read = (orders.len(), points.len());
        self.unpaired.retain(|id, _| !(self.accepted.contains(id) && self.credited.contains(id)));
        if let Some(id) = first_late(&self.unpaired, world) {
            let (name, said) = match self.accepted.contains(&id) {
                true => (EARNED, format!("{PATIENCE} after order {id} the club has no point for it")),
                false => (REAL, format!("the club has credited a point for order {id}, which the shop does not have")),
            };
            findings.broken_against(name, self.last[&id], said);
        }
    }

    fn look_into_the_outbox(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let outbox = &world.synced(SHOP).outbox;
        self.waiting.retain(|id, _| outbox.contains(id));
        for id in outbox {
            self.waiting.entry(*id).or_insert(world.now());
        }
        if let Some(id) = first_late(&self.waiting, world) {
            let said = format!("the event of order {id} is still in the outbox after {PATIENCE}");
            findings.broken_against(EMPTY, self.last[&id], said);
        }
    }
}

/// The first that has waited for too long.
fn first_late(since: &OrderedMap<Id, Time>, world: &World<Msg>) -> Option<Id> {
    since.iter().find(|(_, since)| world.now().since(**since) > PATIENCE).map(|(id, _)| *id)
}

impl Monitor<Msg> for Points {
    const PROPERTIES: &'static [Property] = PROPERTIES;

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        if world.changed().contains(&SHOP) || world.changed().contains(&CLUB) {
            self.follow(world);
            self.pair(world, findings);
            self.look_into_the_outbox(world, findings);
        }
    }
}
