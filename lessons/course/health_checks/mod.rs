//! Probes decide which servers of the [shop](crate::worlds::shop) get requests.

mod cases;
mod generated;
mod mistakes;
mod reference;

use crate::prelude::*;
use crate::worlds::shop::{Config, Endpoint, Policy};
use cases::cases;

exercise! {
    /// A healthy server becomes unhealthy after this many failed probes in a row.
    pub const FALL: i64 = 3;

    /// An unhealthy server becomes healthy after this many good probes in a row.
    pub const RISE: i64 = 2;

    /// What the gateway thinks of a server. At first it is healthy, with a streak of 0.
    #[derive(Clone, Copy, Debug, PartialEq, Eq)]
    pub struct Health {
        /// Whether it counts as healthy.
        pub healthy: bool,
        /// How many probes in a row have contradicted that.
        pub streak: i64,
    }

    /// The missing part.
    pub trait Checker: Sync {
        /// A probe of this server has succeeded, or not. Updates its health.
        fn on_probe(&self, health: &mut Health, ok: bool);

        /// The positions in `servers`, counted from 0, of those that get requests: the healthy ones. But if fewer than half are
        /// healthy, the probes are not to be trusted, and all servers get requests.
        fn usable(&self, servers: &[Health]) -> Vec<usize>;
    }
}

/// The lesson.
pub static LESSON: Lesson = Lesson::in_shop("health-checks", &PART, plug);

const NEW: Health = Health { healthy: true, streak: 0 };

#[derive(Clone, Debug)]
struct Probes {
    version: Version,
    servers: Vec<Health>,
}

fn plug(version: Version, config: &Config) -> Box<dyn Policy> {
    Box::new(Probes { version, servers: vec![NEW; config.servers as usize] })
}

impl Policy for Probes {
    fn on_probe(&mut self, server: usize, ok: bool, _: Millis) {
        PART.get(self.version).on_probe(&mut self.servers[server], ok);
    }

    fn filter(&mut self, servers: &mut Vec<Endpoint>, _: Millis) {
        let usable = PART.get(self.version).usable(&self.servers);
        servers.retain(|endpoint| usable.contains(&endpoint.server));
    }

    fn show(&self) -> Vec<Line> {
        let each: Vec<&str> = self.servers.iter().map(|it| if it.healthy { "healthy" } else { "unhealthy" }).collect();
        vec![Line::new("servers", each.join(", "))]
    }
}
