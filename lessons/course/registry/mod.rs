//! A registry, the machines on which services come and go, and shops that look there whom to call.
//!
//! Each machine has an address, and one tenant after the other. A tenant registers, renews its lease, says goodbye and moves out; or the
//! machine crashes without a message. Which instances are struck off the list, how shops follow it and which instances they call is the
//! lesson's part, [`Discovery`].

mod audit;
mod cases;
mod keeper;
mod machine;
mod mistakes;
mod reference;
mod shop;

pub use faultlab_core::engine::{LocalTime, NodeId, Span};

use crate::Lesson;
use crate::part::{REFERENCE, Version};
use crate::prelude::*;
use cases::cases;
use faultlab_check::Monitor;
use faultlab_core::actor::Line;
use faultlab_core::actor::{Actor, Context};
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::trace::Outcome;
use faultlab_core::sim::{Cluster, workload};
use faultlab_scenario::{Counter, NoSettings, Pattern, SettingProblem};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

exercise! {
    /// The service that an instance offers.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
    pub enum Service {
        /// Accepts payments. This is what shops look for.
        Payments,
        /// Stores photos.
        Photos,
    }

    /// An instance of a service at an address, from its start to its end. Printed as `m6.1 Payments`.
    #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
    pub struct Instance {
        /// Its address.
        pub address: NodeId,
        /// Which instance at this address it is, counted from 1. There is only one at a time.
        pub tenant: u64,
        /// What it offers.
        pub service: Service,
    }

    /// What the registry knows of an instance.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
    pub struct Lease {
        /// The instance that has the lease.
        pub instance: Instance,
        /// When the registry last received a message from it.
        pub renewed: LocalTime,
    }

    /// What a shop knows of an instance.
    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub struct Known {
        /// The instance, as the shop's list has it.
        pub instance: Instance,
        /// Whether it failed to answer a call within the last second.
        pub silent: bool,
    }

    /// What a shop does when it is told of a change to the list.
    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub enum Step {
        /// Make the same change to its own list.
        Apply,
        /// Leave its list as it is.
        Ignore,
        /// Ask the registry for the whole list.
        AskForAll,
    }

    /// The missing part.
    pub trait Discovery: Sync {
        /// At the registry, every 50 ms: which instances are removed from the list? A living instance renews its lease four times in its `length`.
        fn expire(&self, leases: &[Lease], length: Span, now: LocalTime) -> Vec<Instance>;

        /// At a shop whose list has all changes up to number `known`: it is told of change `number`. Changes are numbered 1, 2, 3, ..
        /// The registry repeats the last one every 50 ms.
        fn on_change(&self, known: u64, number: u64) -> Step;

        /// At a shop that wants to pay: which instance does it call? The list begins with another one each time, so the first one is fine.
        fn pick(&self, list: &[Known]) -> Option<Instance>;
    }
}

/// The lesson.
pub static LESSON: Lesson = Lesson::new("registry", &Town, &PART);

impl fmt::Debug for Instance {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "m{}.{} {:?}", self.address.0, self.tenant, self.service)
    }
}

/// A change of the registry's list.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Change {
    /// An instance registered.
    Joined(Instance),
    /// An instance said goodbye, or was struck off.
    Left(Instance),
}

impl Change {
    fn make(self, list: &mut BTreeSet<Instance>) {
        match self {
            Self::Joined(instance) => list.insert(instance),
            Self::Left(instance) => list.remove(&instance),
        };
    }
}

/// What they all say.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Msg {
    /// An instance is there, or still there.
    Renew(Instance),
    /// An instance is about to move out.
    Goodbye(Instance),
    /// The registry tells of a change and its number.
    Changed(u64, Change),
    /// A shop wants the whole list.
    AskForAll,
    /// The list, and the number of the last change that it contains.
    List(u64, BTreeSet<Instance>),
    /// A shop calls a service for a customer.
    Call(u64, Service),
    /// Whether it was the right one.
    Answer(u64, bool),
}

/// The timers of all nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Alarm {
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
pub struct Tenants(u64);

/// One tenant more.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Another;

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

/// `[config]`.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Settings {
    /// Whose version runs: `reference`, `naive`, or a mutant's name.
    pub version: String,
    /// How long a lease lasts; it is renewed four times as often.
    pub lease: Span,
}

impl Default for Settings {
    fn default() -> Self {
        Self { version: REFERENCE.to_owned(), lease: Span::from_secs(2) }
    }
}

/// Asks nothing: customers come to the shops by themselves.
struct Nobody;

impl workload::Workload<Msg> for Nobody {
    fn next(&mut self, _: usize, _: u64, _: &mut Stream) -> Option<()> {
        None
    }

    fn outcome(&self, (): &()) -> Outcome {
        Outcome::Ok
    }
}

/// The registry, eight machines and three shops, as scenarios run them.
pub struct Town;

/// Servers come first, in this order.
const REGISTRY: NodeId = NodeId(0);
const MACHINES: std::ops::Range<u32> = 1..9;
const SHOPS: std::ops::Range<u32> = 9..12;
/// Machines that are let to both services.
const SHARED: std::ops::Range<u32> = 1..3;

impl Pattern for Town {
    type Protocol = Msg;
    type Config = Settings;
    type Load = NoSettings;

    const NAME: &'static str = "registry";
    const ROLES: &'static [&'static str] = &["registry", "machine"];

    fn problems(config: &Settings, _: &NoSettings) -> Vec<SettingProblem> {
        let short = config.lease < keeper::LOOK.times(4);
        let problem =
            SettingProblem::config("lease", "the registry looks too seldom for so short a lease", "200ms or more");
        PART.problems(&config.version).into_iter().chain(short.then_some(problem)).collect()
    }

    fn cluster(config: &Settings, _: &NoSettings) -> Cluster<Msg> {
        let version = PART.version(&config.version).expect("settings are checked before they are used");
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

    fn load(_: &Settings, _: &NoSettings) -> (Box<dyn workload::Workload<Msg>>, workload::Pace) {
        (Box::new(Nobody), workload::Pace::Closed { think: Span::ZERO.into() })
    }

    fn monitors(config: &Settings, _: &NoSettings) -> Vec<Box<dyn Monitor<Msg>>> {
        vec![Box::new(audit::Audit::new(config.lease))]
    }

    fn counters() -> &'static [Counter] {
        &[
            Counter { name: "paid", about: "Customers who paid" },
            Counter { name: "went_away", about: "Customers who waited 500 ms and went away" },
            Counter { name: "calls_in_vain", about: "Calls without an answer, or answered by the wrong instance" },
            Counter { name: "lists", about: "Whole lists that the registry sent" },
            Counter { name: "struck_off", about: "Instances that the registry struck off" },
        ]
    }
}
