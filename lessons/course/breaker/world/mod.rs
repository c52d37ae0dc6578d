//! The login service and its web servers: what they say, and how scenarios set them up.

mod nodes;
mod watch;

use super::*;

counters! {
    /// Visitors who got in
    LOGGED_IN = "logged_in";
    /// Visitors who did not
    TURNED_AWAY = "turned_away";
    /// Requests that a web server sent again
    SENT_AGAIN = "sent_again";
    /// Requests without an answer within a second
    IN_VAIN = "in_vain";
    /// Answers that came after more than a second
    TOO_LATE = "too_late";
}

/// What web servers and the login service say. A visitor has a number, and so has each attempt to log this visitor in.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Msg {
    /// A visitor wants to log in.
    LogIn(u64, u32),
    /// Whether this worked.
    Result(u64, u32, bool),
}

/// The timers of all nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Alarm {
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

settings! {
    /// `[config]`.
    pub(super) struct Config in "config" {
        /// Whose version runs: `reference`, or the name of a mistake.
        version: String = REFERENCE.into();
        /// How many visitors come a second, at all web servers together.
        visitors: u64 = 15, from 1, to 100;
        /// One account in so many can never be logged in; 0 for none.
        broken: u64 = 0;
    }
}

/// The login service and three web servers, as scenarios run them.
pub(super) struct Site;

/// Servers come first.
const LOGIN: NodeId = NodeId(0);
const WEBS: u32 = 3;

impl Small for Site {
    type Protocol = Msg;
    type Config = Config;

    const NAME: &'static str = "breaker";
    const ROLES: &'static [&'static str] = &["login"];
    const COUNTERS: &'static [Counter] = COUNTERS;

    fn problems(config: &Config) -> Vec<SettingProblem> {
        [PART.problems(&config.version), config.problems()].concat()
    }

    fn cluster(config: &Config) -> Cluster<Msg> {
        let version = PART.checked(&config.version);
        let mut cluster = Cluster::new();
        cluster.server("login", nodes::Login { broken: config.broken });
        let every = Span::from_nanos(u64::from(WEBS) * 1_000_000_000 / config.visitors);
        for number in 1..=WEBS {
            cluster.client(format!("web{number}"), nodes::Web::new(version, every));
        }
        cluster
    }

    fn monitors(config: &Config) -> Vec<AnyMonitor> {
        vec![watch::Watch::new(config.broken).boxed()]
    }
}
