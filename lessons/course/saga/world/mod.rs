//! The shop, its services, the club and the customers: what they say and keep, and how scenarios set them up.

mod nodes;
mod orders;
mod points;

use super::*;
use nodes::{Consumer, Customer, Orchestrator, Service};
use std::collections::VecDeque;
use std::fmt;

counters! {
    /// Orders that ended
    ORDERS = "orders";
    /// Orders that ended with all their steps
    DELIVERED = "delivered";
    /// Steps that a service was told to take back
    GIVEN_BACK = "given_back";
}

/// An order's number.
type Id = u64;

/// An order, and who will refuse it: no money, nothing on the shelf, no place in the van.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Order {
    id: Id,
    refused: [bool; 3],
}

impl fmt::Debug for Order {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "order {}", self.id)
    }
}

/// What shop, services, club and customers say.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Msg {
    /// A customer orders.
    Order(Order),
    /// The shop asks for a step.
    Do(Order, Step),
    /// The shop takes a step back.
    Undo(Order, Step),
    /// The service's answer: done, refused or undone.
    Answer(Id, Line),
    /// The shop tells the club that there is an order.
    Event(Id),
    /// The club has it.
    Confirmed(Id),
    /// The shop tells the customer.
    Ended(Id, End),
}

/// The timers of all nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Alarm {
    /// The shop repeats calls without an answer, and looks into its outbox.
    Round,
    /// The shop does the next thing with a new order.
    Accept(Order),
    /// A customer has waited long enough.
    Leave,
}

/// What is on a disk: the shop has orders and an outbox, a service what it took, the club its points.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Disk {
    open: OrderedMap<Order, Vec<Line>>,
    accepted: Vec<Id>,
    ended: Vec<(Id, End)>,
    outbox: OrderedSet<Id>,
    taken: OrderedMap<Id, Line>,
    points: Vec<Id>,
}

/// A change of a disk.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Record {
    /// The shop accepts an order, perhaps with an event.
    Accepted(Order, bool),
    /// It knows more about it.
    Noted(Order, Line),
    /// It has ended.
    Ended(Order, End),
    /// An event has left the outbox.
    Removed(Id),
    /// A service has done, refused or undone its step.
    Service(Id, Line),
    /// The club credits a point.
    Point(Id),
}

impl Durable for Disk {
    type Write = Record;

    fn apply(&mut self, record: &Record) {
        match *record {
            Record::Accepted(order, event) => {
                self.open.insert(order, Vec::new());
                self.accepted.push(order.id);
                if event {
                    self.outbox.insert(order.id);
                }
            }
            Record::Noted(order, line) => self.open.entry(order).or_default().push(line),
            Record::Ended(order, end) => {
                self.open.remove(&order);
                self.ended.push((order.id, end));
            }
            Record::Removed(id) => drop(self.outbox.remove(&id)),
            Record::Service(id, line) => drop(self.taken.insert(id, line)),
            Record::Point(id) => self.points.push(id),
        }
    }
}

impl Protocol for Msg {
    type Timer = Alarm;
    type Op = Order;
    type Ret = Option<End>;
    type Disk = Disk;

    fn kind(&self) -> &'static str {
        match self {
            Self::Order(_) => "order",
            Self::Do(..) => "do",
            Self::Undo(..) => "undo",
            Self::Answer(_, Line::Undone(_)) => "undone",
            Self::Answer(..) => "answer",
            Self::Event(_) => "event",
            Self::Confirmed(_) => "confirmed",
            Self::Ended(..) => "ended",
        }
    }
}

const SHOP: NodeId = NodeId(0);
const SERVICES: [NodeId; 3] = [NodeId(1), NodeId(2), NodeId(3)];
const CLUB: NodeId = NodeId(4);
const CUSTOMERS: u32 = 2;
const ROUND: Span = Span::from_millis(20);
/// How often a service is asked for a step before the shop gives up on it.
const ATTEMPTS: u32 = 4;
const PATIENCE: Span = Span::from_millis(500);

/// Who does a step.
fn service(step: Step) -> NodeId {
    SERVICES[step as usize]
}

/// Whose order it is.
fn customer(id: Id) -> NodeId {
    NodeId(5 + (id % 100) as u32)
}

settings! {
    /// `[workload]`.
    pub(super) struct Shopping {
        /// The share of steps that a service refuses: no money, nothing on the shelf, no place in the van.
        refused: Share = Share::NEVER;
    }
}

/// The shop, its services, the club and two customers, as scenarios run them.
pub(super) struct Market;

impl Small<Shopping> for Market {
    type Protocol = Msg;
    type Config = Plain;

    const NAME: &'static str = "saga";
    const ROLES: &'static [&'static str] = &["shop", "service", "club"];
    const COUNTERS: &'static [Counter] = COUNTERS;

    fn problems(config: &Plain) -> Vec<SettingProblem> {
        PART.problems(&config.version)
    }

    fn cluster(config: &Plain) -> Cluster<Msg> {
        let version = PART.checked(&config.version);
        let mut cluster = Cluster::new();
        cluster.server("shop", Orchestrator { version, accepting: OrderedMap::new(), asked: OrderedMap::new() });
        for name in ["bank", "stock", "courier"] {
            cluster.server(name, Service);
        }
        cluster.server("club", Consumer { version });
        for number in 1..=CUSTOMERS {
            cluster.client(format!("c{number}"), Customer { open: None });
        }
        cluster
    }

    fn monitors(_: &Plain) -> Vec<AnyMonitor> {
        vec![orders::Orders::default().boxed(), points::Points::default().boxed()]
    }

    fn pace(_: &Plain) -> Pace {
        Pace::Closed { think: (Span::ZERO..=Span::from_millis(20)).into() }
    }

    fn ask(_: &Plain, shopping: &Shopping, turn: Turn) -> Option<Order> {
        let refused = STEPS.map(|_| turn.chance.happens(shopping.refused));
        Some(Order { id: turn.number * 100 + turn.client, refused })
    }

    fn outcome(told: &Option<End>) -> Outcome {
        match told {
            Some(End::Delivered) => Outcome::Ok,
            Some(End::Cancelled) => Outcome::Failed,
            None => Outcome::Unknown,
        }
    }
}
