//! What must hold: of each order everything or nothing.

use super::*;

properties! {
    /// An order that is delivered has all its steps, a cancelled one has none
    WHOLE = always(
        "an-order-is-whole-or-nothing",
        "Otherwise a customer pays for nothing, or gets something for nothing."
    );
    /// No step is in force whose earlier steps were given back
    UNPAID = always(
        "nothing-stands-on-what-was-given-back",
        "What was done last rests on what was done before, so it goes first."
    );
    /// Every order ends within 2 s
    ENDS = always("every-order-ends", "Half an order is a customer who calls.");
    /// An order is delivered
    ARRIVES = sometimes("an-order-is-delivered", "Otherwise a shop that does nothing would pass.");
}

/// How long an order may take, crashes included.
const BOUND: Span = Span::from_secs(2);

/// Compares what the shop says of an order with what its services have taken.
#[derive(Clone, Default, Hash)]
pub(super) struct Orders {
    /// How many accepted and ended orders have been looked at.
    read: (usize, usize),
    since: OrderedMap<Id, Time>,
    ended: OrderedMap<Id, End>,
}

/// Which steps of an order are in force.
fn taken(id: Id, world: &World<Msg>) -> [bool; 3] {
    STEPS.map(|step| world.synced(service(step)).taken.get(&id) == Some(&Line::Done(step)))
}

fn list(taken: [bool; 3]) -> String {
    let steps = STEPS.iter().zip(taken).filter(|(_, taken)| *taken).map(|(step, _)| format!("{step:?}"));
    let steps: Vec<String> = steps.collect();
    if steps.is_empty() { "nothing".into() } else { steps.join(", ") }
}

impl Orders {
    fn read_the_books(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let books = world.synced(SHOP);
        self.since.extend(books.accepted.iter().skip(self.read.0).map(|id| (*id, world.now())));
        for (id, end) in books.ended.iter().skip(self.read.1) {
            self.since.remove(id);
            self.ended.insert(*id, *end);
            self.compare(*id, world, findings);
        }
        self.read = (books.accepted.len(), books.ended.len());
        if let Some((id, _)) = self.since.iter().find(|(_, since)| world.now().since(**since) > BOUND) {
            let log = books.open.iter().find(|(order, _)| order.id == *id).map(|(_, log)| log);
            let last = log.and_then(|log| log.last()).map_or("nothing".into(), |line| format!("{line:?}"));
            findings.broken(
                ENDS,
                format!("order {id} is {BOUND} old and has not ended; the last line of its log is {last}"),
            );
        }
    }

    /// An ended order has everything, or nothing.
    fn compare(&self, id: Id, world: &World<Msg>, findings: &mut Findings) {
        let taken = taken(id, world);
        match self.ended.get(&id) {
            Some(End::Delivered) if taken == [true; 3] => findings.happened(ARRIVES),
            Some(End::Cancelled) if taken == [false; 3] => {}
            Some(end) => {
                let end = format!("{end:?}").to_lowercase();
                findings.broken(WHOLE, format!("order {id} is {end}, and in force is {}", list(taken)));
            }
            None => {}
        }
    }

    /// A thing on its way needs its money, and a van its thing.
    fn stand(id: Id, world: &World<Msg>, findings: &mut Findings) {
        let taken = taken(id, world);
        if !taken.is_sorted_by(|a, b| a >= b) {
            findings.broken(UNPAID, format!("of order {id} only this is in force: {}", list(taken)));
        }
    }
}

impl Monitor<Msg> for Orders {
    const PROPERTIES: &'static [Property] = PROPERTIES;

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let changed = world.changed();
        if changed.contains(&SHOP) {
            self.read_the_books(world, findings);
        }
        if SERVICES.iter().any(|service| changed.contains(service)) {
            // Orders have one customer each, who waits: what can change is young.
            for id in self.since.keys() {
                Self::stand(*id, world, findings);
            }
            for id in self.ended.keys().rev().take(2 * CUSTOMERS as usize) {
                self.compare(*id, world, findings);
            }
        }
    }
}
