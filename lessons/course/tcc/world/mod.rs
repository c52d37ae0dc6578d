//! The houses and the agencies: what they say and keep, and how scenarios set them up.

mod agency;
mod audit;
mod house;
mod judge;

use super::*;
use std::fmt;

counters! {
    /// Tries that reserved places
    RESERVED = "reserved";
    /// Tries that were refused
    REFUSED = "refused";
    /// Calls that an agency made again
    CALLED_AGAIN = "called_again";
    /// Questions of houses about old reservations
    ASKED = "asked";
    /// How long reservations lasted that were confirmed, in milliseconds, all together
    HELD_MS = "held_ms";
    /// Reservations that were confirmed
    CONFIRMED = "confirmed";
}

/// What agencies and houses say.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Msg {
    /// An agency calls a house for an order that wants this many places.
    Call(OpId, Phase, i64),
    /// The house has dealt with it. Whether it could.
    Answer(OpId, Phase, bool),
    /// A house asks what became of an order.
    Ask(OpId, i64),
}

/// The timers of all nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Alarm {
    /// An agency repeats its calls to houses that have not answered.
    Again(OpId),
    /// An agency has waited too long for a reservation.
    GiveUp(OpId),
    /// A house looks for old reservations.
    Look,
}

/// A customer wants this many seats and beds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Book(i64);

/// What survives a crash: the books of a house, or the decisions of an agency.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Disk {
    /// The places; none before the first call.
    places: Option<Places>,
    rows: OrderedMap<OpId, Kept>,
    calls: Vec<Called>,
    /// Whether an order is confirmed.
    decisions: OrderedMap<OpId, bool>,
}

/// A call that a house has dealt with.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Called {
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
pub(super) enum Record {
    /// A house writes down a call, and what it wants to remember of the order.
    Called(Called, Option<Row>),
    /// An agency has decided whether an order is confirmed.
    Decided(OpId, bool),
}

impl Durable for Disk {
    type Write = Record;

    fn apply(&mut self, record: &Record) {
        match record {
            Record::Called(called, row) => {
                self.places = Some(called.places);
                self.calls.push(*called);
                if let Some(row) = *row {
                    self.rows.entry(called.order).or_insert(Kept { row, first: *called }).row = row;
                }
            }
            Record::Decided(order, confirmed) => drop(self.decisions.insert(*order, *confirmed)),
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

settings! {
    /// `[config]`.
    pub(super) struct Config {
        /// Whose version runs: `reference`, or the name of a mistake.
        version: String = REFERENCE.into();
        /// Whose `property` judges the run, in place of the lesson's own properties.
        judge: Option<String> = None;
        /// How many places the hall and the hotel have.
        capacity: [u32; 2] = [1000; 2];
    }
}

/// Two houses and two agencies, as scenarios run them.
pub(super) struct Trips;

/// Servers come first.
const HOUSES: [NodeId; 2] = [NodeId(0), NodeId(1)];

impl Small for Trips {
    type Protocol = Msg;
    type Config = Config;

    const NAME: &'static str = "tcc";
    const ROLES: &'static [&'static str] = &["house"];
    const COUNTERS: &'static [Counter] = COUNTERS;

    fn problems(config: &Config) -> Vec<SettingProblem> {
        std::iter::once(&config.version).chain(&config.judge).flat_map(|name| PART.problems(name)).collect()
    }

    fn cluster(config: &Config) -> Cluster<Msg> {
        let version = PART.checked(&config.version);
        let mut cluster = Cluster::new();
        for (name, capacity) in ["hall", "hotel"].into_iter().zip(config.capacity) {
            cluster.server(name, house::House { version, capacity: i64::from(capacity) });
        }
        for number in 1..=2 {
            cluster.client(format!("agency{number}"), agency::Agency::default());
        }
        cluster
    }

    fn monitors(config: &Config) -> Vec<AnyMonitor> {
        let capacity = config.capacity.map(i64::from);
        match &config.judge {
            Some(judge) => vec![judge::Judge::new(PART.checked(judge), capacity).boxed()],
            None => vec![audit::Audit::new(capacity).boxed()],
        }
    }

    fn pace(_: &Config) -> Pace {
        Pace::Poisson { rate: Rate::per_second(60) }
    }

    /// One, two or three friends.
    fn ask(_: &Config, _: &NoSettings, turn: Turn) -> Option<Book> {
        Some(Book(1 + turn.chance.below(3) as i64))
    }

    fn outcome(booked: &bool) -> Outcome {
        if *booked { Outcome::Ok } else { Outcome::Failed }
    }
}
