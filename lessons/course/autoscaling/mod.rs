//! The number of servers in the [shop](crate::worlds::shop) follows its load.

mod cases;
mod generated;
mod mistakes;
mod reference;

pub use crate::bridge::Millis;

use crate::prelude::*;
use crate::worlds::shop::{Config, Fleet, Policy};
use cases::cases;

exercise! {
    /// A server should get at most this many requests a second. It can serve 20.
    pub const TARGET: i64 = 14;

    /// At least this many servers run.
    pub const FEWEST: i64 = 2;

    /// At most this many run.
    pub const MOST: i64 = 10;

    /// A need counts until it is this old. At exactly this age it no longer does.
    pub const WINDOW: Millis = 10_000;

    /// How many servers were needed at some time.
    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub struct Need {
        /// When.
        pub at: Millis,
        /// The result of `needed` then.
        pub servers: i64,
    }

    /// The missing part.
    pub trait Autoscaler: Sync {
        /// How many servers are needed for so many requests a second: the fewest that keep to the target, within both limits.
        fn needed(&self, rate: i64) -> i64;

        /// How many servers should run or start: the highest need that still counts. The needs are in the order of their times,
        /// and the last one is from `now`.
        fn stabilise(&self, needs: &[Need], now: Millis) -> i64;
    }
}

/// The lesson.
pub static LESSON: Lesson = Lesson::in_shop("autoscaling", &PART, plug);

/// How many needs the autoscaler keeps: more than its window holds.
const KEPT: usize = 30;

#[derive(Clone, Debug)]
struct Scaler {
    version: Version,
    needs: Vec<Need>,
}

fn plug(version: Version, _: &Config) -> Box<dyn Policy> {
    Box::new(Scaler { version, needs: Vec::new() })
}

impl Policy for Scaler {
    fn scale(&mut self, fleet: &Fleet, now: Millis) -> Option<usize> {
        let part = PART.get(self.version);
        let elapsed = now - self.needs.last().map_or(0, |need| need.at);
        self.needs.push(Need { at: now, servers: part.needed(fleet.sent as i64 * 1000 / elapsed.max(1)) });
        self.needs.drain(..self.needs.len().saturating_sub(KEPT));
        Some(part.stabilise(&self.needs, now).max(0) as usize)
    }

    fn show(&self) -> Vec<Line> {
        let each: Vec<String> = self.needs.iter().map(|need| need.servers.to_string()).collect();
        vec![Line::new("needs", each.join(" "))]
    }
}
