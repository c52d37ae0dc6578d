//! The property of a house that a version of the exercise contains.

use super::*;
use crate::cases::said;
use std::panic::{self, AssertUnwindSafe};

properties! {
    /// The property that you wrote holds
    YOURS = always("your-property", "It is a test, and it is tested here.");
}

/// Checks a run with the property that a version contains.
#[derive(Clone, Hash)]
pub(super) struct Judge {
    judge: Version,
    capacity: [i64; 2],
    houses: [Heard; 2],
}

/// What a house has heard of orders.
#[derive(Clone, Default, Hash)]
struct Heard {
    seen: usize,
    orders: Vec<Order>,
    /// Where in `orders` an order stands.
    place: OrderedMap<OpId, usize>,
}

impl Judge {
    pub(super) fn new(judge: Version, capacity: [i64; 2]) -> Self {
        Self { judge, capacity, houses: Default::default() }
    }
}

impl Heard {
    fn hear(&mut self, called: &Called) {
        let place = *self.place.entry(called.order).or_insert(self.orders.len());
        if place == self.orders.len() {
            self.orders.push(Order { wanted: called.wanted, calls: Vec::new() });
        }
        if called.could {
            self.orders[place].calls.push(called.phase);
        }
    }
}

impl Monitor<Msg> for Judge {
    const PROPERTIES: &'static [Property] = PROPERTIES;

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        for house in world.changed().iter().filter(|node| HOUSES.contains(node)) {
            let (heard, capacity) = (&mut self.houses[house.0 as usize], self.capacity[house.0 as usize]);
            let calls = &world.synced(*house).calls;
            for called in &calls[heard.seen..] {
                heard.hear(called);
                let sight = Sight { capacity, places: called.places, orders: &heard.orders };
                // An assertion that fails is a way of saying no.
                let judged = panic::catch_unwind(AssertUnwindSafe(|| PART.get(self.judge).property(&sight)));
                if let Err(seen) = judged.unwrap_or_else(|panic| Err(said(&*panic))) {
                    let Called { order, phase, .. } = called;
                    let name = &world.info(*house).name;
                    findings.broken(YOURS, format!("the {name}, after {phase:?} of {order}: {seen}"));
                }
            }
            heard.seen = calls.len();
        }
    }
}
