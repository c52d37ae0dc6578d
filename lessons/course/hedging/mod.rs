//! The gateway of the [shop](crate::worlds::shop) sends a slow call to a second server, within a budget.

mod cases;
mod generated;
mod mistakes;
mod reference;

pub use crate::bridge::Millis;

use crate::prelude::*;
use crate::worlds::shop::{Config, Policy, Request, Status};
use cases::cases;

exercise! {
    /// A hedge costs this many points, and a call earns one.
    pub const PRICE: i64 = 10;

    /// The budget holds at most this many points.
    pub const MOST: i64 = 200;

    /// What the gateway may spend on hedges. At first it is full.
    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub struct Budget {
        /// How many points it has.
        pub points: i64,
    }

    /// The missing part.
    pub trait Hedger: Sync {
        /// How long to wait for an answer before a hedge: the 95th percentile of these latencies. That is the smallest of them
        /// that at least 95 % do not exceed. They are in the order of their arrival, and there is at least one.
        fn delay(&self, latencies: &[Millis]) -> Millis;

        /// A call is sent for the first time. It earns a point.
        fn on_call(&self, budget: &mut Budget);

        /// The delay is over, and a call has no answer. Pays for a hedge if the budget allows it. Returns whether it did.
        fn may_hedge(&self, budget: &mut Budget) -> bool;
    }
}

/// The lesson.
pub static LESSON: Lesson = Lesson::in_shop("hedging", &PART, plug);

/// The delay is computed anew from each so many latencies.
const SAMPLE: usize = 200;

#[derive(Clone, Debug)]
struct Hedges {
    version: Version,
    budget: Budget,
    latencies: Vec<Millis>,
    delay: Millis,
}

fn plug(version: Version, _: &Config) -> Box<dyn Policy> {
    Box::new(Hedges { version, budget: Budget { points: MOST }, latencies: Vec::new(), delay: 100 })
}

impl Policy for Hedges {
    fn on_send(&mut self, request: &Request, _: usize, _: Millis) {
        if request.attempt == 1 {
            PART.get(self.version).on_call(&mut self.budget);
        }
    }

    fn hedge_after(&mut self, request: &Request, _: Millis) -> Option<Millis> {
        (request.attempt == 1).then_some(self.delay)
    }

    fn may_hedge(&mut self, _: &Request, _: Millis) -> bool {
        PART.get(self.version).may_hedge(&mut self.budget)
    }

    fn on_result(&mut self, request: &Request, _: usize, _: Status, latency: Millis, _: Millis) {
        // A first attempt that lost against its hedge counts too. Without the slow ones the delay would shrink with each sample.
        if request.attempt == 1 {
            self.latencies.push(latency);
        }
        if self.latencies.len() == SAMPLE {
            self.delay = PART.get(self.version).delay(&std::mem::take(&mut self.latencies));
        }
    }

    fn show(&self) -> Vec<Line> {
        vec![Line::new("hedges", format!("after {} ms, with {} points", self.delay, self.budget.points))]
    }
}
