//! Whether the services work again at the end of a run.
//!
//! Operations that end are easy to judge. One that has no timeout may never end, so those that have waited for very long count as well: as many as
//! begin in a tenth of the run. Otherwise a service whose callers all wait for ever would seem to work.

use crate::message::Msg;
use faultlab_check::{Findings, Kind, Property};
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::engine::trace::Outcome;
use faultlab_core::engine::{Span, Time};

pub(super) const RECOVERS: Property = Property {
    name: "it-recovers",
    claim: "In the last tenth of the run, nine of ten operations succeed",
    why: "A failure must end with its cause. If retries keep a service overloaded, it stays down after the cause is gone.",
    kind: Kind::Settles,
};

pub(super) const ANSWERED: Property = Property::sometimes(
    "an-operation-succeeds",
    "An operation succeeds",
    "A run in which nothing succeeds proves nothing.",
);

/// An operation that has waited for so long and for a tenth of the run is stuck.
const STUCK: Span = Span::from_secs(10);

/// The operations of the last part of a run.
#[derive(Default)]
pub(super) struct Recovery {
    /// Of those that began and ended in the last tenth: how many, and how many succeeded.
    ended: u64,
    succeeded: u64,
    /// How many wait that are stuck if they wait until the end.
    waiting: u64,
    /// How many of these began in the last tenth of the run in which an operation can be stuck.
    sample: u64,
}

/// Since when an operation counts that ends, and before when one is stuck that does not.
fn bounds(end: Time) -> (Time, Time) {
    let late = end.as_nanos() / 10 * 9;
    let patient = end.as_nanos().saturating_sub(STUCK.as_nanos());
    (Time::from_nanos(late), Time::from_nanos(late.min(patient)))
}

impl Recovery {
    /// Takes in what a client saw in a run that ends at `end`.
    pub(super) fn saw(&mut self, event: &HistoryEvent<Msg>, end: Time) {
        let (late, stuck) = bounds(end);
        let in_sample = |began: Time| began.as_nanos() + end.as_nanos() / 10 >= stuck.as_nanos();
        match event {
            HistoryEvent::Invoke { time, .. } if *time < stuck => {
                self.waiting += 1;
                self.sample += u64::from(in_sample(*time));
            }
            HistoryEvent::Return { invoked, .. } if *invoked < stuck => {
                self.waiting -= 1;
                self.sample -= u64::from(in_sample(*invoked));
            }
            HistoryEvent::Return { invoked, outcome, .. } if *invoked >= late => {
                self.ended += 1;
                self.succeeded += u64::from(*outcome == Outcome::Ok);
            }
            _ => {}
        }
    }

    /// The verdict at the end of the run.
    pub(super) fn judge(&self, findings: &mut Findings) {
        let Self { ended, succeeded, waiting, sample } = *self;
        if ended == 0 && waiting == 0 {
            findings.unknown(RECOVERS.name, "no operation began and ended in the last tenth of the run");
        } else if ended > 0 && succeeded * 10 >= (ended + sample) * 9 {
            findings.reached(&RECOVERS);
        } else {
            let stuck = match waiting {
                0 => String::new(),
                _ => format!(", and {waiting} from before that still wait"),
            };
            let text = format!("of {ended} operations in the last tenth of the run, {succeeded} succeeded{stuck}");
            findings.violated(&RECOVERS, text);
        }
    }
}
