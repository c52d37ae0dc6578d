//! The registry, the machines and the shops: what they say, and how scenarios set them up.

mod audit;
mod keeper;
mod machine;
mod shop;

use super::*;

counters! {
    /// Customers who paid
    PAID = "paid";
    /// Customers who waited 500 ms and went away
    WENT_AWAY = "went_away";
    /// Calls without an answer, or answered by the wrong instance
    CALLS_IN_VAIN = "calls_in_vain";
    /// Whole lists that the registry sent
    LISTS = "lists";
    /// Instances that the registry struck off
    STRUCK_OFF = "struck_off";
}

/// A change of the registry's list.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Change {
    /// An instance registered.
    Joined(Instance),
    /// An instance said goodbye, or was struck off.
    Left(Instance),
}

impl Change {
    fn make(self, list: &mut OrderedSet<Instance>) {
        match self {
            Self::Joined(instance) => list.insert(instance),
            Self::Left(instance) => list.remove(&instance),
        };
    }
}

/// What they all say.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Msg {
    /// An instance is there, or still there.
    Renew(Instance),
    /// An instance is about to move out.
    Goodbye(Instance),
    /// The registry tells of a change and its number.
    Changed(u64, Change),
    /// A shop wants the whole list.
    AskForAll,
    /// The list, and the number of the last change that it contains.
    List(u64, OrderedSet<Instance>),
    /// A shop calls a service for a customer.
    Call(u64, Service),
    /// Whether it was the right one.
    Answer(u64, bool),
}

/// The timers of all nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Alarm {
    /// The registry looks through its leases.
    Look,
    /// An instance renews.
    Renew,
    /// The next tenant moves in.
    MoveIn,
    /// The next customer wants to pay.
    Customer,
    /// A call for a customer was not answered.
    Silence(u64),
    /// The payment has taken so long that the customer leaves.
    Leave(u64),
}

/// How many tenants a machine has had: on its disk, because a crash must not make two tenants look alike.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Tenants(u64);

/// One tenant more.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Another;

impl Durable for Tenants {
    type Write = Another;

    fn apply(&mut self, _: &Another) {
        self.0 += 1;
    }
}

impl Protocol for Msg {
    type Timer = Alarm;
    type Op = ();
    type Ret = ();
    type Disk = Tenants;

    fn kind(&self) -> &'static str {
        match self {
            Self::Renew(_) => "renew",
            Self::Goodbye(_) => "goodbye",
            Self::Changed(..) => "change",
            Self::AskForAll => "ask",
            Self::List(..) => "list",
            Self::Call(..) => "call",
            Self::Answer(..) => "answer",
        }
    }
}

settings! {
    /// `[config]`.
    pub(super) struct Config in "config" {
        /// Whose version runs: `reference`, or the name of a mistake.
        version: String = REFERENCE.into();
        /// How long a lease lasts. It is renewed four times as often, and the registry must look between two renewals.
        lease: Span = Span::from_secs(2), from keeper::LOOK.times(4);
    }
}

/// The registry, eight machines and three shops, as scenarios run them.
pub(super) struct Town;

/// Servers come first, in this order.
const REGISTRY: NodeId = NodeId(0);
const MACHINES: std::ops::Range<u32> = 1..9;
const SHOPS: std::ops::Range<u32> = 9..12;
/// Machines that are let to both services.
const SHARED: std::ops::Range<u32> = 1..3;

impl Small for Town {
    type Protocol = Msg;
    type Config = Config;

    const NAME: &'static str = "registry";
    const ROLES: &'static [&'static str] = &["registry", "machine"];
    const COUNTERS: &'static [Counter] = COUNTERS;

    fn problems(config: &Config) -> Vec<SettingProblem> {
        [PART.problems(&config.version), config.problems()].concat()
    }

    fn cluster(config: &Config) -> Cluster<Msg> {
        let version = PART.checked(&config.version);
        let length = config.lease;
        let mut cluster = Cluster::new();
        cluster.server("registry", keeper::Registry::new(version, length));
        let every = Span::from_nanos(length.as_nanos() / 4);
        for number in MACHINES {
            cluster.server(format!("m{number}"), machine::Machine::new(every));
        }
        for number in 1..=SHOPS.len() {
            cluster.client(format!("shop{number}"), shop::Shop::new(version));
        }
        cluster
    }

    fn monitors(config: &Config) -> Vec<AnyMonitor> {
        vec![audit::Audit::new(config.lease).boxed()]
    }
}
