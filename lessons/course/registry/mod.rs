//! A registry, the machines on which services come and go, and shops that look there whom to call.
//!
//! Each machine has an address, and one tenant after the other. A tenant registers, renews its lease, says goodbye and moves out; or the
//! machine crashes without a message. Which instances are struck off the list, how shops follow it and which instances they call is the
//! lesson's part, [`Discovery`].

mod cases;
mod generated;
mod mistakes;
mod reference;
pub(crate) mod world;

pub use faultlab_core::engine::{LocalTime, NodeId, Span};

use crate::prelude::*;
use cases::cases;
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
        /// If more than half of the instances have been silent for about half a lease, the fault is probably in the network, and none is removed.
        fn expire(&self, leases: &[Lease], length: Span, now: LocalTime) -> Vec<Instance>;

        /// At a shop whose list has all changes up to number `known`: it is told of change `number`. Changes are numbered 1, 2, 3, ..
        /// The registry repeats the last one every 50 ms.
        fn on_change(&self, known: u64, number: u64) -> Step;

        /// At a shop that wants to pay: which instance does it call? The list begins with another one each time, so the first one is fine.
        /// A silent instance is better than none.
        fn pick(&self, list: &[Known]) -> Option<Instance>;
    }
}

/// The lesson.
pub static LESSON: Lesson = Lesson::new("registry", &Simulated::<world::Town>::PATTERN, &PART);

impl fmt::Debug for Instance {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "m{}.{} {:?}", self.address.0, self.tenant, self.service)
    }
}
