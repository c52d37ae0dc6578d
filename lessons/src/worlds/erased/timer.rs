//! A timer of any lesson. Timers must be `Copy`, so they cannot be boxed: an enum lists their types.

use super::Erasable;
use super::value::ONE_PROTOCOL;
use std::fmt;
use std::hash::{Hash, Hasher};

/// A type of timers that [`Name`] lists.
#[diagnostic::on_unimplemented(note = "add `{Self}` to the list in lessons/src/worlds/erased/timer.rs")]
pub(crate) trait Listed {
    fn pack(self) -> Name;
    fn unpack(name: Name) -> Self;
}

macro_rules! timers {
    ($($variant:ident($timer:ty),)+) => {
        /// A lesson's own value for a timer. It hashes and prints without the variant.
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
        pub(crate) enum Name {
            $($variant($timer)),+
        }

        $(impl Listed for $timer {
            fn pack(self) -> Name {
                Name::$variant(self)
            }

            fn unpack(name: Name) -> Self {
                let Name::$variant(timer) = name else { unreachable!("{ONE_PROTOCOL}") };
                timer
            }
        })+

        impl Hash for Timer {
            fn hash<H: Hasher>(&self, hasher: &mut H) {
                match &self.name {
                    $(Name::$variant(timer) => timer.hash(hasher)),+
                }
            }
        }

        impl fmt::Debug for Timer {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                match &self.name {
                    $(Name::$variant(timer) => timer.fmt(f)),+
                }
            }
        }
    };
}

// Most worlds have one timer for each node, which is `()`.
timers! {
    Only(()),
    Breaker(crate::breaker::world::Alarm),
    Election(crate::election::world::Alarm),
    Ping(crate::ping::world::Alarm),
    Raft(crate::worlds::raft::Alarm),
    Registry(crate::registry::world::Alarm),
    Saga(crate::saga::world::Alarm),
    Shop(crate::worlds::shop::Timer),
    Tcc(crate::tcc::world::Alarm),
    TwoPhaseCommit(crate::two_phase_commit::world::Alarm),
    WarmUp(crate::warm_up::world::Silence),
}

/// A timer, as the simulator has it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Timer {
    pub(super) name: Name,
    pub(super) is_work: bool,
}

impl Timer {
    pub(super) fn new<P: Erasable>(timer: P::Timer) -> Self {
        Self { name: timer.pack(), is_work: P::is_work(&timer) }
    }
}
