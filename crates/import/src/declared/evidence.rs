//! What a service is. Readers, the table of products and the relations among services each state [`Fact`]s, which may
//! contradict each other. [`resolve`] decides by their ranks.

use crate::graph::Takes;
use faultlab_core::engine::Span;
use serde::Deserialize;
use std::cmp::Reverse;

/// How much a fact counts, the weakest first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Rank {
    /// Only a name suggests it.
    Name,
    /// One service starts after another.
    StartOrder,
    /// One service has the address of another.
    Addressed,
    /// A file states it, or names a known product.
    Configured,
    /// Traces or metrics show it.
    Measured,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Role {
    /// It answers requests, and nothing more is known.
    #[default]
    Program,
    /// People reach it first. It may be the whole application.
    Front,
    /// A front that leaves the stores to those behind it.
    Pages,
    /// It takes its work from a queue, which may be in a cache.
    Worker,
    /// It works by itself, so no request waits for it.
    Job,
    /// It sends each request on to one of several others.
    Proxy,
    /// The proxy before all services.
    Gateway,
    Cache,
    Broker,
    Database,
    /// A search engine or a store of files.
    Archive,
    /// It does not run, or gets no request. This role and the next two leave a service out, whatever else it is.
    Absent,
    Tool,
    /// It only makes load.
    Load,
}

impl Role {
    pub(super) fn is_store(self) -> bool {
        matches!(self, Self::Cache | Self::Broker | Self::Database | Self::Archive)
    }

    pub(super) fn is_proxy(self) -> bool {
        matches!(self, Self::Proxy | Self::Gateway)
    }

    pub(super) fn is_program(self) -> bool {
        !self.is_store() && !self.is_proxy()
    }

    pub(super) fn is_front(self) -> bool {
        matches!(self, Self::Front | Self::Pages)
    }

    pub(super) fn is_background(self) -> bool {
        matches!(self, Self::Worker | Self::Job)
    }

    /// Whether requests enter the system through it.
    pub(super) fn is_outermost(self) -> bool {
        self.is_front() || self.is_proxy()
    }

    pub(super) fn keeps_data(self) -> bool {
        !self.is_proxy() && self != Self::Pages
    }

    /// A guess of how long an answer takes.
    pub(super) fn time(self) -> Takes {
        let (median, p99) = match self {
            Self::Proxy | Self::Gateway | Self::Cache => (200, 2_000),
            Self::Broker => (1_000, 10_000),
            Self::Database => (2_000, 30_000),
            Self::Archive => (10_000, 100_000),
            _ => (5_000, 50_000),
        };
        Takes::LongTail { median: Span::from_micros(median), p99: Span::from_micros(p99) }
    }
}

/// That a service has a role, or that it does not.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Fact {
    pub(super) role: Role,
    holds: bool,
    pub(super) rank: Rank,
    /// What says so, as a note tells it.
    pub(super) source: &'static str,
}

impl Fact {
    pub(crate) fn is(role: Role, rank: Rank, source: &'static str) -> Self {
        Self { role, holds: true, rank, source }
    }

    pub(super) fn is_not(role: Role, rank: Rank, source: &'static str) -> Self {
        Self { role, holds: false, rank, source }
    }

    /// A file says that a service takes no part in requests.
    pub(crate) fn absent(source: &'static str) -> Self {
        Self::is(Role::Absent, Rank::Configured, source)
    }

    pub(crate) fn proxy() -> Self {
        Self::is(Role::Proxy, Rank::Configured, "it has routes")
    }

    /// The configuration of a program has no server.
    pub(crate) fn consumer() -> Self {
        Self::is(Role::Job, Rank::Configured, "it only reads messages")
    }
}

#[derive(PartialEq)]
pub(crate) struct Verdict {
    pub(super) role: Role,
    /// Why it takes no part in requests.
    pub(super) left_out: Option<&'static str>,
    /// The source of a fact that has overruled its name.
    pub(super) overruled: Option<&'static str>,
}

/// Drops each fact that one of at least its rank denies, and takes the best of the others. Of equals, the first counts.
pub(super) fn resolve(facts: &[Fact]) -> Verdict {
    let denial = |fact: &Fact| facts.iter().find(|it| !it.holds && it.role == fact.role && it.rank >= fact.rank);
    let stated = || facts.iter().filter(|fact| fact.holds);
    let kept = || stated().filter(|fact| denial(fact).is_none());
    let best = |leaves_out: bool| {
        let fitting = kept().filter(|fact| matches!(fact.role, Role::Absent | Role::Tool | Role::Load) == leaves_out);
        fitting.min_by_key(|fact| Reverse(fact.rank))
    };
    let role = match best(false).map(|fact| fact.role).unwrap_or_default() {
        // That it is the gateway contradicts no proxy, and says more.
        Role::Proxy if kept().any(|fact| fact.role == Role::Gateway) => Role::Gateway,
        role => role,
    };
    Verdict {
        role,
        left_out: best(true).map(|fact| fact.source),
        overruled: stated().filter(|fact| fact.rank == Rank::Name).find_map(denial).map(|fact| fact.source),
    }
}
