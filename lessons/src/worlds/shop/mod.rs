//! A web shop: the world of all lessons on calls.
//!
//! ```text
//!  customers ──┐                 ┌──▶ server1
//!              ├──▶ gateway1 ────┼──▶ server2      each with a queue and workers
//!       bots ──┘                 └──▶ server3
//! ```
//!
//! The shop has no protection of its own. A scenario names the lessons whose exercises it runs as [policies](Policy), one or several:
//! `config.policies = ["rate-limiting"]`. Visits of customers are the operations of a run, so `[expect]` can bound `success_rate` and
//! `latency_p99`, and the fault `surge` brings more of them. Servers can crash, pause, be `slow`, and answer with `errors`.

mod config;
mod fleet;
mod gateway;
mod policy;
mod server;
mod watch;

pub use config::{Bot, Config};
pub use policy::{Endpoint, Fleet, Plug, Policy, Queue, Request, Retry, Status};

use crate::prelude::*;

counters! {
    /// Customers who got their page in time
    SERVED = "served";
    /// Customers who got an error, or left without an answer
    FAILED = "failed";
    /// Customers whom a gateway did not admit
    LIMITED = "limited";
    /// Requests of bots that were served
    BOTS_SERVED = "bots_served";
    /// Requests of bots that a gateway did not admit
    BOTS_LIMITED = "bots_limited";
    /// Requests that were sent to a server, with retries and hedges
    SENT = "sent";
    /// Requests that were sent again after a failure
    RETRIES = "retries";
    /// Requests that were sent to a second server while the first had not answered
    HEDGES = "hedges";
    /// Requests for which the policies left no server
    NOT_SENT = "not_sent";
    /// Requests without an answer within the timeout
    TIMEOUTS = "timeouts";
    /// Requests that a server answered with an error
    ERRORS = "errors";
    /// Requests that a server rejected without work
    SHED = "shed";
    /// Requests that were lost because a queue was full
    OVERFLOWS = "overflows";
    /// Requests that a server finished after their deadline
    WASTED = "wasted";
    /// Servers that were started or stopped
    SCALINGS = "scalings";
    /// For how long servers ran or started, in all; counted at each `tick`
    SERVER_MS = "server_ms";
}

/// What gateways and servers say.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Msg {
    /// Do this.
    Call(Request),
    /// How it ended.
    Reply(Request, Status),
    /// Another attempt has succeeded, so this one need not begin.
    Cancel(Request),
    /// Are you well? With the number of the round.
    Probe(u64),
    /// The answer to a probe.
    Health(u64, bool),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// This bot sends its next request.
    Bot(usize),
    /// The caller of this visit leaves.
    Deadline(u64),
    /// No answer has come for this attempt.
    Timeout(Request),
    /// This call is sent again.
    Retry(u64),
    /// This call may be sent to a second server.
    Hedge(u64),
    /// The next round of probes.
    Probe,
    /// Policies look at the servers.
    Tick,
    /// This server has started.
    Started(usize),
    /// The worker with this number has finished.
    Work(usize),
}

/// A customer wants a page.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Visit {
    customer: u64,
}

impl Protocol for Msg {
    type Timer = Timer;
    type Op = Visit;
    /// Whether the customer was served.
    type Ret = bool;
    type Disk = ();

    fn kind(&self) -> &'static str {
        match self {
            Self::Call(_) => "call",
            Self::Reply(..) => "reply",
            Self::Cancel(_) => "cancel",
            Self::Probe(_) => "probe",
            Self::Health(..) => "health",
        }
    }

    fn is_work(timer: &Timer) -> bool {
        matches!(timer, Timer::Work(_))
    }
}

/// Whether something with this probability happens.
fn happens(share: Share, ctx: &mut Context<Msg>) -> bool {
    share != Share::NEVER && ctx.choose(1_000_000) < u64::from(share.as_ppm())
}

/// The shop, as scenarios run it.
pub(crate) struct Shop;

/// The pattern of the shop.
pub(crate) static SHOP: Simulated<Shop> = Simulated::PATTERN;

impl Small for Shop {
    type Protocol = Msg;
    type Config = Config;

    const NAME: &'static str = "shop";
    const ROLES: &'static [&'static str] = &["server"];
    const COUNTERS: &'static [Counter] = COUNTERS;
    const WORKS: bool = true;

    fn problems(config: &Config) -> Vec<SettingProblem> {
        config.problems()
    }

    fn cluster(config: &Config) -> Cluster<Msg> {
        let mut cluster = Cluster::new();
        // Servers come first, so the number of a server is that of its node.
        for number in 1..=config.servers {
            cluster.server(format!("server{number}"), server::Server::new(config));
        }
        for number in 1..=config.gateways {
            cluster.client(format!("gateway{number}"), gateway::Gateway::new(config));
        }
        cluster
    }

    fn monitors(config: &Config) -> Vec<AnyMonitor> {
        config.recovery.into_iter().map(watch::customers_are_served).collect()
    }

    fn pace(config: &Config) -> Pace {
        Pace::Poisson { rate: Rate::per_second(config.rate) }
    }

    fn ask(config: &Config, _: &NoSettings, turn: Turn) -> Option<Visit> {
        Some(Visit { customer: 1 + turn.chance.below(config.customers) })
    }

    fn outcome(served: &bool) -> Outcome {
        if *served { Outcome::Ok } else { Outcome::Failed }
    }
}
