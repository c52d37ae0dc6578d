//! Settings that make no sense, found before anything is built from them.

use super::{Checks, Config, Discovery, Kind};
use faultlab_core::engine::{Span, SpanRange};
use faultlab_scenario::SettingProblem;

impl Config {
    /// What is wrong with these settings.
    pub fn problems(&self) -> Vec<SettingProblem> {
        let lengths = [
            ("lease", self.lease),
            ("sweep", self.sweep),
            ("preserve_window", self.preserve_window),
            ("heartbeat", self.heartbeat),
            ("poll_every", self.poll_every),
            ("wait", self.wait),
            ("ping_every", self.ping_every),
            ("request_timeout", self.request_timeout),
            ("call_timeout", self.call_timeout),
            ("renew", self.renew_every()),
        ];
        let zero = lengths.into_iter().filter(|(_, span)| span.is_zero()).map(|(name, _)| {
            let message = format!("`{name}` is zero, and must be longer");
            SettingProblem::config(name, message, "write a length of time such as \"500ms\"")
        });
        let counts = [
            ("registries", self.registries, 1, 99),
            ("services", self.services, 1, 100),
            ("instances", self.instances, 1, 500),
            ("retention", self.retention, 1, 1_000_000),
            ("attempts", self.attempts, 1, 100),
        ];
        let counts = counts.into_iter().filter_map(|(name, value, min, max)| {
            SettingProblem::unless_within(["config", name], value.into(), min, max)
        });
        zero.chain(counts).chain(self.contradictions()).chain(self.checks.iter().flat_map(problems_of_checks)).collect()
    }

    fn contradictions(&self) -> impl Iterator<Item = SettingProblem> {
        let alone = (self.registry == Kind::Single && self.registries != 1).then(|| {
            let message = format!("registry = \"single\" has one server, but `registries` is {}", self.registries);
            SettingProblem::config("registries", message, "write registries = 1, or registry = \"peers\" or \"raft\"")
        });
        let rare = (self.renew_every() >= self.lease).then(|| {
            let message = format!(
                "`renew` is {}, not shorter than `lease`, {}: leases would expire between two renewals",
                self.renew_every(),
                self.lease
            );
            SettingProblem::config("renew", message, "renew at least twice per lease; a third of the lease is usual")
        });
        let eager = (self.registry == Kind::Raft && self.election_timeout.min <= self.heartbeat).then(|| {
            let message = format!(
                "`election_timeout` begins at {}, which is not longer than `heartbeat`, {}: followers would abandon a healthy leader",
                self.election_timeout.min, self.heartbeat
            );
            SettingProblem::config("election_timeout", message, "make it at least three heartbeats long")
        });
        let unbounded = (self.registry == Kind::Raft && !self.response_cache.is_zero()).then(|| {
            let message = "a registry with a log answers from the log and does not cache answers";
            SettingProblem::config("response_cache", message, "leave it out, or write registry = \"peers\"")
        });
        let by_poll = (self.automation.is_some() && self.discovery != Discovery::Poll).then(|| {
            let message = "clients can only poll a zone: a name server does not announce changes";
            SettingProblem::config("discovery", message, "write discovery = \"poll\"")
        });
        let forever = |range: Option<SpanRange>| range.is_some_and(|range| range.min.is_zero());
        let hasty = [("lifetime", self.lifetime), ("hang", self.hang)].into_iter().filter_map(move |(name, range)| {
            let message = format!("`{name}` may be zero, so an instance would stop before it started");
            forever(range).then(|| SettingProblem::config(name, message, "write such as \"10s..30s\""))
        });
        let starts = |life: &SpanRange| life.max <= self.startup.min;
        let stillborn = self.lifetime.filter(starts).map(|life| {
            let message = format!(
                "`lifetime` is at most {life}, and `startup` at least {}: no instance would ever be listed",
                self.startup
            );
            SettingProblem::config("lifetime", message, "make `lifetime` longer than `startup`")
        });
        let mistakes = self.automation.iter().flat_map(|automation| automation.problems());
        [alone, rare, eager, unbounded, by_poll, stillborn].into_iter().flatten().chain(hasty).chain(mistakes)
    }
}

fn problems_of_checks(checks: &Checks) -> impl Iterator<Item = SettingProblem> + use<> {
    let Checks { every, timeout, rise, fall, .. } = *checks;
    let slow = (every.is_zero() || timeout.is_zero() || timeout > every).then(|| {
        let message = format!("a probe every {every} may take {timeout}: each must end before the next begins");
        SettingProblem::config("checks", message, "make `timeout` longer than zero and at most `every`")
    });
    let none = (rise == 0 || fall == 0).then(|| {
        let message = "`rise` and `fall` count results in a row, of which there must be at least one";
        SettingProblem::config("checks", message, "write rise = 1 and fall = 3, say")
    });
    [slow, none].into_iter().flatten()
}

impl Config {
    /// How long a chain of questions may take when nothing gets lost on purpose: a handful of timeouts.
    pub(crate) fn slack(&self) -> Span {
        self.request_timeout.times(8)
    }
}
