//! A concert hall, a hotel, and agencies that sell a seat and a bed together or not at all.
//!
//! An agency *tries* to reserve at both houses. If both can, it *confirms*, otherwise it *cancels*; and because messages get lost
//! it calls each of them until it has an answer. What a house does with a call that comes first, twice, late or for nothing is the
//! lesson's part, [`Reservation`].

mod agency;
mod audit;
mod cases;
mod house;
mod mistakes;
mod reference;

use crate::Lesson;
use crate::part::{REFERENCE, Version};
use crate::prelude::*;
use cases::cases;
use faultlab_check::Monitor;
use faultlab_core::actor::{Actor, Context};
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::trace::Outcome;
use faultlab_core::sim::{Cluster, workload};
use faultlab_scenario::{Counter, NoSettings, Pattern, SettingProblem};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fmt;

exercise! {
    /// The places of a house: seats or beds.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
    pub struct Places {
        /// Available.
        pub free: i64,
        /// Set aside for orders that are not decided yet.
        pub reserved: i64,
        /// Sold for good.
        pub sold: i64,
    }

    /// What a house has stored about an order, in the same write as its places.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
    pub enum Row {
        /// Its places are reserved.
        Reserved,
        /// It was confirmed.
        Confirmed,
        /// It was cancelled.
        Cancelled,
    }

    /// What a house does about a reservation after half a second without a call.
    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub enum Expiry {
        /// Wait for the agency to call.
        Wait,
        /// Cancel it without asking.
        Release,
        /// Ask the agency for its decision.
        Ask,
    }

    /// The kind of a call from an agency.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
    pub enum Phase {
        /// Reserve.
        Try,
        /// Sell what is reserved.
        Confirm,
        /// Release what is reserved.
        Cancel,
    }

    /// An order, as a house knows it.
    #[derive(Clone, Debug, PartialEq, Eq)]
    pub struct Order {
        /// How many places it wants.
        pub wanted: i64,
        /// The calls for it, in their order, without refused tries.
        pub calls: Vec<Phase>,
    }

    /// What a property sees: one house after a call.
    #[derive(Clone, Copy, Debug)]
    pub struct Sight<'a> {
        /// How many places the house has.
        pub capacity: i64,
        /// How many of them the house considers free, reserved and sold.
        pub places: Places,
        /// All orders that the house knows.
        pub orders: &'a [Order],
    }

    /// The missing part. `row` is what you have stored about this order. Changes to it are stored together with `places`.
    pub trait Reservation: Sync {
        /// An agency wants to reserve this many places. Returns whether they are reserved.
        fn on_try(&self, places: &mut Places, row: &mut Option<Row>, wanted: i64) -> bool;

        /// Both houses have reserved, so the places are sold.
        fn on_confirm(&self, places: &mut Places, row: &mut Option<Row>, wanted: i64);

        /// The order is cancelled.
        fn on_cancel(&self, places: &mut Places, row: &mut Option<Row>, wanted: i64);

        /// A reservation has waited for half a second. Returns what to do.
        fn on_expiry(&self) -> Expiry;

        /// What must be true of a house after every call; an error describes what is wrong. This is a test, and it is graded by the
        /// mistakes that it finds.
        fn property(&self, sight: &Sight) -> Result<(), String>;
    }
}

/// The lesson.
pub static LESSON: Lesson = Lesson::new("tcc", &Trips, &PART);

/// What agencies and houses say.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Msg {
    /// An agency calls a house for an order that wants this many places.
    Call(OpId, Phase, i64),
    /// The house has dealt with it. Whether it could.
    Answer(OpId, Phase, bool),
    /// A house asks what became of an order.
    Ask(OpId, i64),
}

/// The timers of all nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Alarm {
    /// An agency repeats its calls to houses that have not answered.
    Again(OpId),
    /// An agency has waited too long for a reservation.
    GiveUp(OpId),
    /// A house looks for old reservations.
    Look,
}

/// A customer wants this many seats and beds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Book(i64);

/// What survives a crash: the books of a house, or the decisions of an agency.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    /// The places; none before the first call.
    places: Option<Places>,
    rows: BTreeMap<OpId, Kept>,
    calls: Vec<Called>,
    /// Whether an order is confirmed.
    decisions: BTreeMap<OpId, bool>,
}

/// A call that a house has dealt with.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Called {
    order: OpId,
    agency: NodeId,
    phase: Phase,
    wanted: i64,
    could: bool,
    at: LocalTime,
    /// What the house had afterwards.
    places: Places,
}

impl fmt::Debug for Called {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Places { free, reserved, sold } = self.places;
        write!(f, "{free} free, {reserved} reserved, {sold} sold")
    }
}

/// What a house remembers of an order, and the call for which it began to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Kept {
    row: Row,
    first: Called,
}

/// A line in the books of a house or an agency.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Line {
    /// A house writes down a call, and what it wants to remember of the order.
    Called(Called, Option<Row>),
    /// An agency has decided whether an order is confirmed.
    Decided(OpId, bool),
}

impl Durable for Disk {
    type Write = Line;

    fn apply(&mut self, line: &Line) {
        match line {
            Line::Called(called, row) => {
                self.places = Some(called.places);
                self.calls.push(*called);
                if let Some(row) = *row {
                    self.rows.entry(called.order).or_insert(Kept { row, first: *called }).row = row;
                }
            }
            Line::Decided(order, confirmed) => drop(self.decisions.insert(*order, *confirmed)),
        }
    }
}

impl Protocol for Msg {
    type Timer = Alarm;
    type Op = Book;
    /// Whether seats and beds are theirs.
    type Ret = bool;
    type Disk = Disk;

    fn kind(&self) -> &'static str {
        match self {
            Self::Call(_, Phase::Try, _) => "try",
            Self::Call(_, Phase::Confirm, _) => "confirm",
            Self::Call(_, Phase::Cancel, _) => "cancel",
            Self::Answer(..) => "answer",
            Self::Ask(..) => "ask",
        }
    }
}

/// `[config]`.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Settings {
    /// Whose version runs: `reference`, `naive`, or a mutant's name.
    pub version: String,
    /// Whose `property` judges the run, in place of the lesson's own properties.
    pub judge: Option<String>,
    /// How many places the hall and the hotel have.
    pub capacity: [u32; 2],
}

impl Default for Settings {
    fn default() -> Self {
        Self { version: REFERENCE.to_owned(), judge: None, capacity: [1000; 2] }
    }
}

/// One, two or three friends.
struct Friends;

impl workload::Workload<Msg> for Friends {
    fn next(&mut self, _: usize, _: u64, chance: &mut Stream) -> Option<Book> {
        Some(Book(1 + chance.below(3) as i64))
    }

    fn outcome(&self, booked: &bool) -> Outcome {
        if *booked { Outcome::Ok } else { Outcome::Failed }
    }
}

/// Two houses and two agencies, as scenarios run them.
pub struct Trips;

/// Servers come first.
const HOUSES: [NodeId; 2] = [NodeId(0), NodeId(1)];

impl Pattern for Trips {
    type Protocol = Msg;
    type Config = Settings;
    type Load = NoSettings;

    const NAME: &'static str = "tcc";
    const ROLES: &'static [&'static str] = &["house"];

    fn problems(config: &Settings, _: &NoSettings) -> Vec<SettingProblem> {
        let judge = config.judge.as_ref().and_then(|judge| PART.problems(judge).pop());
        PART.problems(&config.version).into_iter().chain(judge).collect()
    }

    fn cluster(config: &Settings, _: &NoSettings) -> Cluster<Msg> {
        let version = PART.version(&config.version).expect("settings are checked before they are used");
        let mut cluster = Cluster::new();
        for (name, capacity) in ["hall", "hotel"].into_iter().zip(config.capacity) {
            cluster.server(name, house::House { version, capacity: i64::from(capacity) });
        }
        for number in 1..=2 {
            cluster.client(format!("agency{number}"), agency::Agency::default());
        }
        cluster
    }

    fn load(_: &Settings, _: &NoSettings) -> (Box<dyn workload::Workload<Msg>>, workload::Pace) {
        (Box::new(Friends), workload::Pace::Poisson { rate: Rate::per_second(60) })
    }

    fn monitors(config: &Settings, _: &NoSettings) -> Vec<Box<dyn Monitor<Msg>>> {
        let capacity = config.capacity.map(i64::from);
        match config.judge.as_ref().and_then(|judge| PART.version(judge)) {
            Some(judge) => vec![Box::new(audit::Judge::new(judge, capacity))],
            None => vec![Box::new(audit::Audit::new(capacity))],
        }
    }

    fn counters() -> &'static [Counter] {
        &[
            Counter { name: "reserved", about: "Tries that reserved places" },
            Counter { name: "refused", about: "Tries that were refused" },
            Counter { name: "called_again", about: "Calls that an agency made again" },
            Counter { name: "asked", about: "Questions of houses about old reservations" },
            Counter {
                name: "held_ms",
                about: "How long reservations lasted that were confirmed, in milliseconds, all together",
            },
            Counter { name: "confirmed", about: "Reservations that were confirmed" },
        ]
    }
}
