//! Monitors for liveness: something good happens in time.
//!
//! A run is finite, so each of them has a bound. They differ in what must happen, and in the part of the run that they judge.
//!
//! | To demand that | use | Its property | It judges |
//! |---|---|---|---|
//! | every request is answered within a bound | [`Service`] | `served-when-healthy` | each fault-free period |
//! | no request waits for a timeout | [`Service::promptly`] | `prompt-when-healthy` | each fault-free period, once it has lasted |
//! | servers finish work that no client waits for | [`Backlog`] | `work-ends-when-healthy` | each fault-free period |
//! | nothing is retried without a reason | [`GoodPath`] | `no-retry-without-a-fault` | the time before the first fault |
//! | a client that gets no answer gives up | [`Deadline`] | `clients-give-up-in-time` | the whole run, also during faults |
//! | some operation succeeds after the faults | [`Progress`], by `[expect] settles_within` | `progress-after-faults` | the time after the last fault |
//! | a healed part converges while other faults stay | [`Settling`], by `[expect] settle` | `core-settles` | the last phase of the run |
//!
//! Start with [`Service`]. A pattern adds the first five to its monitors, and they judge every plan of a sweep. A scenario switches the last two on.
//! They count only in runs whose faults are those of the scenario, because a drawn plan is harsher.

mod backlog;
mod deadline;
mod good_path;
pub(crate) mod progress;
mod prompt;
mod service;
pub(crate) mod settling;

pub use backlog::{Backlog, Task};
pub use deadline::Deadline;
pub use good_path::GoodPath;
pub use progress::Progress;
pub use service::Service;
pub use settling::Settling;
