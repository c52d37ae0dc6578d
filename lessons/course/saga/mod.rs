//! A shop that takes orders, three services that each do a part, and a club that credits points.
//!
//! An order takes money, a thing from the shelf, and a place in the courier's van, one after the other and each for good. If one of them is
//! refused, or no answer comes, what was taken is given back. For each order that the shop accepts, the club credits a point. The club has
//! its own books. What comes next, and what is written and sent in which order, is the lesson's part, [`Shopkeeper`].

mod cases;
mod mistakes;
mod nodes;
mod reference;
mod watch;

use crate::Lesson;
use crate::prelude::*;
use crate::worlds::small::Plain as Settings;
use cases::cases;
use faultlab_check::Monitor;
use faultlab_core::actor::{Actor, Context};
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::trace::Outcome;
use faultlab_core::sim::{Cluster, workload};
use faultlab_scenario::{Counter, Pattern, SettingProblem};
use nodes::{Consumer, Customer, Orchestrator, Service};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::fmt;

exercise! {
    /// A step of an order. Each belongs to another service.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
    pub enum Step {
        /// The bank takes the money.
        Pay,
        /// The warehouse takes the goods from the shelf.
        Pack,
        /// The courier reserves a place in the van.
        Book,
    }

    /// The steps in their order.
    pub const STEPS: [Step; 3] = [Step::Pay, Step::Pack, Step::Book];

    /// A line of the shop's log about an order.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
    pub enum Line {
        /// The step is done.
        Done(Step),
        /// The service has refused, and changed nothing.
        Refused(Step),
        /// The service was called repeatedly and has not answered.
        Silent(Step),
        /// The step was undone, if it had been done.
        Undone(Step),
    }

    /// How an order ends.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
    pub enum End {
        /// All steps are done.
        Delivered,
        /// No step is done, or all were undone.
        Cancelled,
    }

    /// What comes next.
    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub enum Next {
        /// Ask a service to do its step.
        Do(Step),
        /// Ask a service to undo its step. The call is repeated until it answers.
        Undo(Step),
        /// The order is over.
        End(End),
    }

    /// What the shop can do with a new order.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
    pub enum Shop {
        /// Write the order to disk.
        Accept,
        /// Write the order and, in the same write, an event for the club into the outbox.
        AcceptWithEvent,
        /// Send the event to the club, once.
        Publish,
    }

    /// What the relay can do with an event in the outbox.
    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub enum Relay {
        /// Send it to the club.
        Publish,
        /// Remove it from the outbox.
        Remove,
    }

    /// What the club can do with an event.
    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub enum Club {
        /// Store a point and, in the same write, its order.
        Credit,
        /// Tell the shop that the event has arrived.
        Confirm,
    }

    /// The missing part. Lists are carried out in their order.
    pub trait Shopkeeper: Sync {
        /// What comes next for an order. `log` has the lines about it, oldest first. Called after each new line, and after a crash.
        fn next(&self, log: &[Line]) -> Next;

        /// A new order has arrived. Between two entries of this list a few milliseconds pass, and the shop may crash.
        fn on_order(&self) -> Vec<Shop>;

        /// An event is in the outbox. Called every 20 ms, and at once when the club has `confirmed` it.
        fn relay(&self, confirmed: bool) -> Vec<Relay>;

        /// The club has received an event. `known`: it has already credited a point for this order.
        fn on_event(&self, known: bool) -> Vec<Club>;
    }
}

/// The lesson.
pub static LESSON: Lesson = Lesson::new("saga", &Market, &PART);

/// An order's number.
type Id = u64;

/// An order, and who will refuse it: no money, nothing on the shelf, no place in the van.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Order {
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
pub enum Msg {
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
pub enum Alarm {
    /// The shop repeats calls without an answer, and looks into its outbox.
    Round,
    /// The shop does the next thing with a new order.
    Accept(Order),
    /// A customer has waited long enough.
    Leave,
}

/// What is on a disk: the shop has orders and an outbox, a service what it took, the club its points.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    open: BTreeMap<Order, Vec<Line>>,
    accepted: Vec<Id>,
    ended: Vec<(Id, End)>,
    outbox: BTreeSet<Id>,
    taken: BTreeMap<Id, Line>,
    points: Vec<Id>,
}

/// A change of a disk.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Record {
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

/// `[workload]`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Shopping {
    /// The share of steps that a service refuses: no money, nothing on the shelf, no place in the van.
    pub refused: Share,
}

impl workload::Workload<Msg> for Shopping {
    fn next(&mut self, client: usize, number: u64, chance: &mut Stream) -> Option<Order> {
        let refused = STEPS.map(|_| chance.happens(self.refused));
        Some(Order { id: (number + 1) * 100 + client as u64, refused })
    }

    fn outcome(&self, told: &Option<End>) -> Outcome {
        match told {
            Some(End::Delivered) => Outcome::Ok,
            Some(End::Cancelled) => Outcome::Failed,
            None => Outcome::Unknown,
        }
    }
}

/// The shop, its services, the club and two customers, as scenarios run them.
pub(crate) struct Market;

impl Pattern for Market {
    type Protocol = Msg;
    type Config = Settings;
    type Load = Shopping;

    const NAME: &'static str = "saga";
    const ROLES: &'static [&'static str] = &["shop", "service", "club"];

    fn problems(config: &Settings, _: &Shopping) -> Vec<SettingProblem> {
        PART.problems(&config.version)
    }

    fn cluster(config: &Settings, _: &Shopping) -> Cluster<Msg> {
        let version = PART.version(&config.version).expect("settings are checked before they are used");
        let mut cluster = Cluster::new();
        cluster.server("shop", Orchestrator { version, accepting: BTreeMap::new(), asked: BTreeMap::new() });
        for name in ["bank", "stock", "courier"] {
            cluster.server(name, Service);
        }
        cluster.server("club", Consumer { version });
        for number in 1..=CUSTOMERS {
            cluster.client(format!("c{number}"), Customer { open: None });
        }
        cluster
    }

    fn load(_: &Settings, load: &Shopping) -> (Box<dyn workload::Workload<Msg>>, workload::Pace) {
        (Box::new(load.clone()), workload::Pace::Closed { think: (Span::ZERO..=Span::from_millis(20)).into() })
    }

    fn monitors(_: &Settings, _: &Shopping) -> Vec<Box<dyn Monitor<Msg>>> {
        vec![Box::new(watch::Orders::default()), Box::new(watch::Points::default())]
    }

    fn counters() -> &'static [Counter] {
        &[
            Counter { name: "orders", about: "Orders that ended" },
            Counter { name: "delivered", about: "Orders that ended with all their steps" },
            Counter { name: "given_back", about: "Steps that a service was told to take back" },
        ]
    }
}
