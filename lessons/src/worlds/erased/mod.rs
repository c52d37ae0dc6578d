//! One protocol for all lessons, so that the simulator is compiled once for them.
//!
//! The simulator is generic over its protocol, and is compiled again for each one. So it runs every lesson as the protocol [`Erased`],
//! whose messages, operations and disks are boxes around the lesson's own values. A box hashes and prints as its content does. A run
//! therefore has the digest and the trace that it would have without boxes.
//!
//! A lesson never sees a box. It is written with the [`Actor`], [`Context`], [`Cluster`], [`Monitor`] and [`World`] of this module,
//! which look like the library's, and pack and unpack the values. Of a lesson's [`Protocol`], only its types, `kind` and `is_work` count.

mod actor;
mod disk;
mod monitor;
mod timer;
mod value;

pub(crate) use actor::{Actor, Cluster, Context};
pub(crate) use monitor::{AnyMonitor, Monitor, World, always, invariant};
pub(crate) use value::Value;

use faultlab_core::actor::Protocol;
use std::fmt;
use std::hash::{Hash, Hasher};

/// The protocol of a lesson. Every protocol is one whose timers are listed in [`timer`].
pub(crate) trait Erasable: Protocol<Timer: timer::Listed> {}

impl<P: Protocol<Timer: timer::Listed>> Erasable for P {}

/// A message of any lesson.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Erased {
    message: Value,
    kind: &'static str,
}

impl Erased {
    fn new(message: impl Protocol) -> Self {
        Self { kind: message.kind(), message: Value::new(message) }
    }
}

impl Hash for Erased {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.message.hash(hasher);
    }
}

impl fmt::Debug for Erased {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.message.fmt(f)
    }
}

impl Protocol for Erased {
    type Timer = timer::Timer;
    type Op = Value;
    type Ret = Value;
    type Disk = disk::Disk;

    // For the shop. `Scene::load` refuses the fault `errors` in the other worlds.
    const FAILS_REQUESTS: bool = true;

    fn kind(&self) -> &'static str {
        self.kind
    }

    fn is_work(timer: &timer::Timer) -> bool {
        timer.is_work
    }
}
