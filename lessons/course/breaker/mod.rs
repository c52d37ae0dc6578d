//! A login service, three web servers that ask it, and the visitors who come to them.
//!
//! The service logs in 20 visitors a second, and 15 come. If it stops for a while, the web servers ask again and again, and that is more
//! than it can do when it is back. When a web server asks, and when it asks again, is the lesson's part, [`Calls`].

mod cases;
mod mistakes;
mod nodes;
mod policy;
mod reference;
mod watch;

pub use faultlab_core::engine::{LocalTime, Span};

use crate::Lesson;
use crate::part::{REFERENCE, Version};
use crate::prelude::*;
use cases::cases;
use faultlab_check::Monitor;
use faultlab_core::actor::{Actor, Context};
use faultlab_core::sim::{Cluster, workload};
use faultlab_scenario::{Counter, NoSettings, Pattern, SettingProblem};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

exercise! {
    /// A breaker opens after this many failures in a row.
    pub const LIMIT: u32 = 5;

    /// How long an open breaker rests before it lets a request pass.
    pub const REST: Span = Span::from_secs(5);

    /// The breaker of a web server. Each web server has its own.
    #[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
    pub enum Breaker {
        /// Every request passes.
        Closed {
            /// How many requests have failed since the last success.
            failures: u32,
        },
        /// No request passes until the rest is over.
        Open {
            /// When it opened.
            since: LocalTime,
        },
        /// One request has passed to try the service. No other one passes until its result is known.
        HalfOpen,
    }

    /// The missing part.
    pub trait Calls: Sync {
        /// The web server wants to send a request. Does the breaker let it pass? This may change the breaker.
        fn may_pass(&self, breaker: &mut Breaker, now: LocalTime) -> bool;

        /// A request that passed has ended. `ok` is false if it failed, or if no answer came within a second. While the breaker is open,
        /// results of requests from before may still arrive. They change nothing.
        fn on_result(&self, breaker: &mut Breaker, now: LocalTime, ok: bool);

        /// A request has failed. May the web server send it again? In the last ten seconds it had so many `requests`, and sent so many
        /// `retries` besides. It may send one more if there were fewer retries than a tenth of the requests.
        fn may_retry(&self, requests: u64, retries: u64) -> bool;
    }
}

/// The lesson.
pub static LESSON: Lesson = Lesson::new("breaker", &Site, &PART).with_policy(policy::plug);

/// What web servers and the login service say. A visitor has a number, and so has each attempt to log this visitor in.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Msg {
    /// A visitor wants to log in.
    LogIn(u64, u32),
    /// Whether this worked.
    Result(u64, u32, bool),
}

/// The timers of all nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Alarm {
    /// The next visitor comes.
    Visitor,
    /// No answer for a visitor has come in time.
    Late(u64),
}

impl Protocol for Msg {
    type Timer = Alarm;
    type Op = ();
    type Ret = ();
    type Disk = ();

    fn kind(&self) -> &'static str {
        match self {
            Self::LogIn(..) => "log-in",
            Self::Result(..) => "result",
        }
    }
}

/// `[config]`.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Settings {
    /// Whose version runs: `reference`, `naive`, or a mutant's name.
    pub version: String,
    /// How many visitors come a second, at all web servers together.
    pub visitors: u64,
    /// One account in so many can never be logged in; 0 for none.
    pub broken: u64,
}

impl Default for Settings {
    fn default() -> Self {
        Self { version: REFERENCE.to_owned(), visitors: 15, broken: 0 }
    }
}

/// The login service and three web servers, as scenarios run them.
pub struct Site;

/// Servers come first.
const LOGIN: NodeId = NodeId(0);
const WEBS: u32 = 3;

impl Pattern for Site {
    type Protocol = Msg;
    type Config = Settings;
    type Load = NoSettings;

    const NAME: &'static str = "breaker";
    const ROLES: &'static [&'static str] = &["login"];

    fn problems(config: &Settings, _: &NoSettings) -> Vec<SettingProblem> {
        let wrong = !(1..=100).contains(&config.visitors);
        let problem =
            SettingProblem::config("visitors", "so many visitors are not simulated", "a number from 1 to 100");
        PART.problems(&config.version).into_iter().chain(wrong.then_some(problem)).collect()
    }

    fn cluster(config: &Settings, _: &NoSettings) -> Cluster<Msg> {
        let version = PART.version(&config.version).expect("settings are checked before they are used");
        let mut cluster = Cluster::new();
        cluster.server("login", nodes::Login { broken: config.broken });
        let every = Span::from_nanos(u64::from(WEBS) * 1_000_000_000 / config.visitors);
        for number in 1..=WEBS {
            cluster.client(format!("web{number}"), nodes::Web::new(version, every));
        }
        cluster
    }

    fn load(_: &Settings, _: &NoSettings) -> (Box<dyn workload::Workload<Msg>>, workload::Pace) {
        (Box::new(workload::Nothing), workload::Pace::Closed { think: Span::ZERO.into() })
    }

    fn monitors(config: &Settings, _: &NoSettings) -> Vec<Box<dyn Monitor<Msg>>> {
        vec![Box::new(watch::Watch::new(config.broken))]
    }

    fn counters() -> &'static [Counter] {
        &[
            Counter { name: "logged_in", about: "Visitors who got in" },
            Counter { name: "turned_away", about: "Visitors who did not" },
            Counter { name: "sent_again", about: "Requests that a web server sent again" },
            Counter { name: "in_vain", about: "Requests without an answer within a second" },
            Counter { name: "too_late", about: "Answers that came after more than a second" },
        ]
    }
}
