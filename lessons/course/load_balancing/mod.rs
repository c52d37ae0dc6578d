//! The better of two random servers, at the gateway of the [shop](crate::worlds::shop).

mod cases;
mod generated;
mod mistakes;
mod reference;

pub use crate::bridge::Millis;

use crate::prelude::*;
use crate::worlds::shop::{Config, Endpoint, Policy, Request, Status};
use cases::cases;

exercise! {
    /// A failed request counts as if it had taken this long.
    pub const PENALTY: Millis = 1000;

    /// What the gateway knows of a server is stale once it has sent it nothing for this long.
    pub const STALE: Millis = 3000;

    /// What the gateway knows of a server.
    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub struct Server {
        /// How many of the gateway's requests it has not answered.
        pub in_flight: i64,
        /// Its average latency. At least 1.
        pub latency: Millis,
        /// How long ago it got its last request.
        pub idle: Millis,
    }

    /// The missing part.
    pub trait Balancer: Sync {
        /// Servers are numbered from 0 to `count` - 1, and there are at least two. `first` was drawn already. Uses `random`, a number
        /// from 0 to about two billion, to draw one of the others. Each must be equally likely.
        fn second(&self, count: i64, first: i64, random: i64) -> i64;

        /// How long a new request would take at this server: its latency for each request in flight, and once more for the new one.
        /// A stale server costs 0, so that it is tried again. The cheaper of two servers gets the request.
        fn cost(&self, server: &Server) -> i64;

        /// A request has ended. Returns the new average latency: three quarters of the old one, and a quarter of this request's.
        fn observe(&self, average: Millis, latency: Millis, ok: bool) -> Millis;
    }
}

/// The lesson.
pub static LESSON: Lesson = Lesson::in_shop("load-balancing", &PART, plug);

#[derive(Clone, Debug)]
struct TwoChoices {
    version: Version,
    /// For each server its average latency, and when it got its last request.
    servers: Vec<(Millis, Millis)>,
}

fn plug(version: Version, config: &Config) -> Box<dyn Policy> {
    Box::new(TwoChoices { version, servers: vec![(millis(config.work.max), 0); config.servers as usize] })
}

impl Policy for TwoChoices {
    fn pick(&mut self, _: &Request, servers: &[Endpoint], now: Millis, random: u64) -> Option<usize> {
        let (part, count) = (PART.get(self.version), servers.len() as u64);
        if count == 1 {
            return Some(0);
        }
        let first = (random % count) as usize;
        let second = part.second(count as i64, first as i64, (random / count) as i64) as usize;
        let cost = |endpoint: &Endpoint| {
            let (latency, used) = self.servers[endpoint.server];
            // Whole tenths of a second spare calls to other languages.
            part.cost(&Server { in_flight: endpoint.in_flight as i64, latency, idle: (now - used) / 100 * 100 })
        };
        Some(if cost(servers.get(second)?) < cost(&servers[first]) { second } else { first })
    }

    fn on_send(&mut self, _: &Request, server: usize, now: Millis) {
        self.servers[server].1 = now;
    }

    fn on_result(&mut self, _: &Request, server: usize, status: Status, latency: Millis, _: Millis) {
        let ok = matches!(status, Status::Ok | Status::Cancelled);
        let average = &mut self.servers[server].0;
        *average = PART.get(self.version).observe(*average, latency, ok).clamp(1, 1_000_000);
    }

    fn show(&self) -> Vec<Line> {
        let each: Vec<String> = self.servers.iter().map(|(latency, _)| format!("{latency} ms")).collect();
        vec![Line::new("average latencies", each.join(", "))]
    }
}
