//! Where an exercise plugs into the shop.

use super::Config;
use crate::prelude::*;
use std::fmt::{self, Debug};
use std::hash::{Hash, Hasher};
use std::ops::{Deref, DerefMut};

/// Makes a lesson's policy, which runs this version of its exercise.
pub type Plug = fn(Version, &Config) -> Box<dyn Policy>;

/// One attempt of a call.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub struct Request {
    /// The number of the call. Retries and hedges keep it.
    pub id: u64,
    /// How many attempts have been sent, with this one.
    pub attempt: u32,
    /// Who wants it: customers are numbered from 1, and bots from 1001.
    pub caller: u64,
    /// When it came to the gateway.
    pub arrived: Millis,
    /// When the caller stops waiting.
    pub deadline: Millis,
    /// Whether every server fails on it.
    pub(super) broken: bool,
}

impl Request {
    /// The number of the first bot.
    pub(super) const BOTS: u64 = 1001;

    /// Whether a bot wants it, and not a customer.
    pub fn is_from_bot(&self) -> bool {
        self.caller >= Self::BOTS
    }
}

impl Debug for Request {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "request {}", self.id)?;
        if self.attempt > 1 { write!(f, ", attempt {}", self.attempt) } else { Ok(()) }
    }
}

/// How an attempt ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub enum Status {
    /// The server did it.
    Ok,
    /// The server failed.
    Error,
    /// The server rejected it without work.
    Shed,
    Timeout,
    /// Another attempt of the call succeeded first.
    Cancelled,
}

/// A server that can get a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Endpoint {
    /// Its number, from 0.
    pub server: usize,
    /// How many requests of this gateway it has not answered.
    pub in_flight: usize,
    /// Whether it got an earlier attempt of this call.
    pub tried: bool,
}

/// What follows a failed attempt.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Retry {
    /// Another one, after this pause. No call gets more than ten attempts.
    After(Millis),
    /// The call fails.
    Never,
}

/// The servers, as a gateway sees them at a tick.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Fleet {
    /// How many get requests.
    pub running: usize,
    /// How many are starting.
    pub starting: usize,
    /// How many requests have no answer yet.
    pub in_flight: usize,
    /// How many requests were sent since the last tick.
    pub sent: u64,
}

/// The load of a server.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Queue {
    /// How many other requests wait.
    pub waiting: usize,
    /// How many workers are busy.
    pub busy: usize,
    /// How long the oldest request has waited; in [`Policy::begin`], the one in question.
    pub waited: Millis,
}

/// The decisions of gateways and servers, in the order in which a request meets them. A policy overrides those of its lesson.
///
/// Each node has its own copy, which a crash resets. Of several policies, all must agree to a question with yes or no. For a question with
/// an `Option`, the first answer counts. `random` is a random number below 2^31.
#[allow(unused_variables, reason = "the names document the arguments")]
pub trait Policy: Debug + Send + Copied {
    /// A visit arrives at the gateway. An error rejects it, and says how long the caller should wait.
    fn admit(&mut self, request: &Request, now: Millis) -> Result<(), Millis> {
        Ok(())
    }

    /// Removes the servers that should get no requests.
    fn filter(&mut self, servers: &mut Vec<Endpoint>, now: Millis) {}

    /// The place in `servers` of the one that gets the request. The list is not empty. Default: in turn, and untried ones first.
    fn pick(&mut self, request: &Request, servers: &[Endpoint], now: Millis, random: u64) -> Option<usize> {
        None
    }

    /// Whether the request may go to the server that was picked. If not, another one is picked.
    fn may_send(&mut self, request: &Request, server: usize, now: Millis) -> bool {
        true
    }

    /// An attempt is sent. [`on_result`](Self::on_result) follows exactly once.
    fn on_send(&mut self, request: &Request, server: usize, now: Millis) {}

    /// How long to wait for the answer. Default: the setting `timeout`.
    fn timeout(&mut self, request: &Request, now: Millis) -> Option<Millis> {
        None
    }

    /// After how long without an answer to send the call to another server too. Default: never.
    fn hedge_after(&mut self, request: &Request, now: Millis) -> Option<Millis> {
        None
    }

    /// That time is over. Whether the hedge is sent.
    fn may_hedge(&mut self, request: &Request, now: Millis) -> bool {
        true
    }

    /// An attempt has ended, `latency` after it was sent.
    fn on_result(&mut self, request: &Request, server: usize, status: Status, latency: Millis, now: Millis) {}

    /// The last open attempt of a call has failed. Its caller may have left. Default: the setting `attempts`.
    fn retry(&mut self, request: &Request, status: Status, now: Millis, random: u64) -> Option<Retry> {
        None
    }

    /// Whether that retry is within the budget.
    fn may_retry(&mut self, request: &Request, now: Millis) -> bool {
        true
    }

    /// A probe of a server has succeeded, or not. Needs the setting `probe`.
    fn on_probe(&mut self, server: usize, ok: bool, now: Millis) {}

    /// How many servers should run or start. Needs the setting `tick`. Default: as many as now.
    fn scale(&mut self, fleet: &Fleet, now: Millis) -> Option<usize> {
        None
    }

    /// At a server: whether a request may join the queue. If not, it is shed.
    fn accept(&mut self, request: &Request, queue: &Queue, now: Millis) -> bool {
        true
    }

    /// At a server: whether a worker begins with a request from the queue. If not, it is shed.
    fn begin(&mut self, request: &Request, queue: &Queue, now: Millis) -> bool {
        true
    }

    /// Its state in a few lines, for readers of a failure.
    fn show(&self) -> Vec<Line> {
        Vec::new()
    }
}

/// Lets nodes copy their policies. A policy gets it by deriving `Clone`.
pub trait Copied {
    /// A copy.
    fn copied(&self) -> Box<dyn Policy>;
}

impl<T: Policy + Clone + 'static> Copied for T {
    fn copied(&self) -> Box<dyn Policy> {
        Box::new(self.clone())
    }
}

/// The policies of a node. Actors must be comparable, so two are equal if `Debug` shows the same.
#[derive(Debug)]
pub(super) struct Policies(pub(super) Vec<Box<dyn Policy>>);

impl Deref for Policies {
    type Target = [Box<dyn Policy>];

    fn deref(&self) -> &Self::Target {
        &self.0
    }
}

impl DerefMut for Policies {
    fn deref_mut(&mut self) -> &mut Self::Target {
        &mut self.0
    }
}

impl Clone for Policies {
    fn clone(&self) -> Self {
        Self(self.iter().map(|policy| policy.copied()).collect())
    }
}

impl PartialEq for Policies {
    fn eq(&self, other: &Self) -> bool {
        format!("{self:?}") == format!("{other:?}")
    }
}

impl Eq for Policies {}

impl Hash for Policies {
    fn hash<H: Hasher>(&self, state: &mut H) {
        format!("{self:?}").hash(state);
    }
}
