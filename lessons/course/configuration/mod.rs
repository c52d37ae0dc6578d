//! A setting that reaches eight servers in stages, and is taken back if it harms them.

mod generated;
mod mistakes;
mod reference;
mod world;

pub use crate::bridge::Millis;

use crate::prelude::*;

exercise! {
    /// A valid timeout is from 1 to this many milliseconds.
    pub const LONGEST: Millis = 60_000;

    /// The configuration of a server.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
    pub struct Config {
        /// Each publication has a higher version than the last.
        pub version: i64,
        /// How long the server waits for its database.
        pub timeout: Millis,
    }

    /// The missing part.
    pub trait Rollout: Sync {
        /// At a server: a configuration arrives. Does it replace the current one? Only if it is newer and valid.
        fn accepts(&self, current: &Config, incoming: &Config) -> bool;

        /// At the centre: so many servers run the new configuration and are well. How many should have it next?
        /// One at first, then twice as many each time, and never more than all.
        fn next_stage(&self, updated: i64, all: i64) -> i64;

        /// At the centre: `bad` harms the servers. Returns what to publish, so that they have the settings of `good` again.
        fn roll_back(&self, good: &Config, bad: &Config) -> Config;
    }
}

/// The lesson.
pub static LESSON: Lesson = Lesson::new("configuration", &Simulated::<world::Fleet>::PATTERN, &PART);

#[rustfmt::skip]
fn cases(part: &dyn Rollout, cases: &mut Cases<'_>) {
    let current = Config { version: 11, timeout: 500 };
    cases.table("the result of `accepts`", |(version, timeout)| part.accepts(&current, &Config { version, timeout }), [
        ("newer", "The server has version 11. Version 12 arrives", (12, 800), true),
        ("newer", "The server has version 11. Version 10 arrives", (10, 800), false),
        ("newer", "The server has version 11. Version 11 arrives again", (11, 500), false),
        ("gap", "The server has version 11. Version 14 arrives", (14, 800), true),
        ("valid", "A newer version has the timeout 0", (12, 0), false),
        ("valid", "A newer version has the timeout -5", (12, -5), false),
        ("valid", "A newer version has the timeout 60001", (12, 60_001), false),
        ("valid", "A newer version has the timeout 1", (12, 1), true),
        ("valid", "A newer version has the timeout 60000", (12, 60_000), true),
    ]);
    cases.table("the next stage", |(updated, all)| part.next_stage(updated, all), [
        ("first", "0 of 100 servers are updated", (0, 100), 1),
        ("doubles", "1 of 100 servers is updated", (1, 100), 2),
        ("doubles", "16 of 100 servers are updated", (16, 100), 32),
        ("all", "64 of 100 servers are updated", (64, 100), 100),
        ("all", "100 of 100 servers are updated", (100, 100), 100),
    ]);
    let given = "Version 11 had the timeout 500. Version 14 has the timeout 5, and harms the servers";
    let published = || part.roll_back(&current, &Config { version: 14, timeout: 5 });
    cases.equal("old-settings", given, "the timeout that is published", 500, || published().timeout);
    cases.accept("new-version", given, "the version that is published", "above 14", || published().version, |version| *version > 14);
}
