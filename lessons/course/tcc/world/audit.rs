//! The lesson's own properties of a house.

use super::*;

/// How long a reservation may last, with an agency that comes back soon.
const FORGOTTEN: Span = Span::from_secs(3);

properties! {
    /// Free, reserved and sold places are as many as the house has
    SUM = always("no-place-appears-or-vanishes", "Places are neither made nor lost.");
    /// An order gets what it wants once, and gives back no more than it got
    ONCE = always("an-order-counts-once", "Calls are repeated.");
    /// A cancelled order holds nothing
    OVER = always("a-cancelled-order-holds-nothing", "What it held would never be released.");
    /// A confirmed order has its places
    SOLD = always("a-confirmed-order-has-its-places", "The other house has sold them as well.");
    /// A try is refused only if places are short or the order is over
    REASON = always("nobody-is-refused-without-a-reason", "An empty house earns nothing.");
    /// No reservation lasts longer than 3 s
    FORGET = always("no-reservation-is-forgotten", "Reserved places cannot be sold to others.");
    /// A trip is sold
    HAPPENED = sometimes("a-trip-is-sold", "Otherwise a house that refuses every order would pass.");
}

/// Follows what each call did to the places, order by order.
#[derive(Clone, Hash)]
pub(super) struct Audit {
    houses: [Books; 2],
}

#[derive(Clone, Hash)]
struct Books {
    /// How many calls have been looked at.
    seen: usize,
    capacity: i64,
    places: Places,
    orders: OrderedMap<OpId, Share>,
}

/// What an order has of a house, by what its calls did.
#[derive(Clone, Copy, Default, Hash)]
struct Share {
    reserved: i64,
    sold: i64,
    since: Time,
    cancelled: bool,
}

impl Books {
    fn new(capacity: i64) -> Self {
        let places = Places { free: capacity, reserved: 0, sold: 0 };
        Self { seen: 0, capacity, places, orders: OrderedMap::new() }
    }

    fn look(&mut self, house: NodeId, called: &Called, world: &World<Msg>, findings: &mut Findings) {
        let Called { order, phase, wanted, could, places, .. } = *called;
        let (before, all) = (self.places, places.free + places.reserved + places.sold);
        self.places = places;
        let share = self.orders.entry(order).or_insert(Share { since: world.now(), ..Share::default() });
        let over = share.cancelled || share.sold > 0;
        let reason = over || share.reserved == 0 && before.free < wanted;
        share.reserved += places.reserved - before.reserved;
        share.sold += places.sold - before.sold;
        share.cancelled |= phase == Phase::Cancel;
        let Share { reserved, sold, cancelled, .. } = *share;
        let confirmed = world.synced(called.agency).decisions.get(&order) == Some(&true);
        let house = &world.info(house).name;
        let mut broken =
            |name, seen: String| findings.broken(name, format!("the {house}: {phase:?} of {order}: {seen}"));
        if all != self.capacity {
            broken(SUM, format!("{places:?} are {all} places of {}", self.capacity));
        }
        if reserved < 0 || sold < 0 || reserved + sold > wanted {
            broken(ONCE, format!("it wants {wanted} and has {reserved} reserved and {sold} sold"));
        }
        if confirmed && phase != Phase::Try && sold == 0 {
            broken(SOLD, format!("it wants {wanted}, the agency has confirmed, and none are sold"));
        }
        if cancelled && reserved + sold > 0 {
            broken(OVER, format!("it was cancelled, and has {reserved} reserved and {sold} sold"));
        }
        if phase == Phase::Try && !could && !reason {
            broken(REASON, format!("it wants {wanted} and has {reserved}, {} are free", before.free));
        }
    }
}

impl Audit {
    pub(super) fn new(capacity: [i64; 2]) -> Self {
        Self { houses: capacity.map(Books::new) }
    }
}

impl Monitor<Msg> for Audit {
    const PROPERTIES: &'static [Property] = PROPERTIES;

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        for house in world.changed().iter().filter(|node| HOUSES.contains(node)) {
            let (name, now) = (&world.info(*house).name, world.now());
            let books = &mut self.houses[house.0 as usize];
            let calls = &world.synced(*house).calls;
            for called in &calls[books.seen..] {
                books.look(*house, called, world, findings);
            }
            books.seen = calls.len();
            let forgotten = |share: &Share| share.reserved > 0 && now.since(share.since) > FORGOTTEN;
            if let Some((order, share)) = books.orders.iter().find(|(_, share)| forgotten(share)) {
                let seen = format!("the {name} has held {} places for {order} since {}", share.reserved, share.since);
                findings.broken(FORGET, seen);
            }
        }
        if world.returned().any(|(_, _, booked)| booked == Some(&true)) {
            findings.happened(HAPPENED);
        }
    }
}
