#![doc = include_str!("README.md")]
//!
//! Reading order: [`message`], [`server`] (what it remembers), [`client`] (what it sends again), [`properties`].

mod client;
mod message;
mod narrator;
mod properties;
mod server;
pub mod testing;
mod tradeoffs;

use bugs::Bug;
use client::Client;
use faultlab_check::{GoodPath, Monitor, Service};
use faultlab_core::actor::Counter;
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::trace::Outcome;
use faultlab_core::engine::{NodeId, Share, Span};
use faultlab_core::sim::{Cluster, World, workload};
use faultlab_scenario::drawing::Drawing;
use faultlab_scenario::{
    Class, Headline, MAX_CLIENTS, Narrator, Observer, Pace, Pattern, Premises, SettingProblem, Tolerance, Tradeoff,
};
use message::{Answer, Msg};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The delivery guarantee for requests.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Delivery {
    /// Requests are never repeated.
    AtMostOnce,
    /// Requests are repeated until a reply arrives.
    AtLeastOnce,
    /// Requests are repeated, and the server detects repetitions.
    ExactlyOnce,
}

/// How a restarted client chooses new request numbers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Numbering {
    /// It counts its starts on its disk; numbers of a later start are greater.
    Boots,
    /// It continues from its clock, which is correct until the clock is set back.
    Clock,
}

faultlab_scenario::settings! {
    /// `[config]` of an echo scenario.
    pub struct Config in "config" {
        /// The delivery guarantee: "at-most-once", "at-least-once" or "exactly-once".
        delivery: Delivery = Delivery::ExactlyOnce;
        /// How a restarted client chooses new request numbers: "boots" (a count on its disk) or "clock".
        numbering: Numbering = Numbering::Boots;
        /// How long a client waits for a reply before it repeats the request.
        timeout: Span = Span::from_millis(50), above Span::ZERO, sweep [5, 10, 20, 40, 80, 160].map(Span::from_millis);
        /// How long a client tries before it gives up, with an unknown outcome.
        give_up: Span = Span::from_secs(2);
        /// The planted bug, if any.
        #[serde(skip_serializing_if = "Option::is_none")]
        bug: Option<Bug> = None;
    }
}

faultlab_scenario::settings! {
    /// `[workload]` of an echo scenario.
    pub struct Load in "workload" {
        /// How many clients there are.
        clients: u32 = 2, from 1, to MAX_CLIENTS, sweep [1, 2, 3, 4, 5, 6];
        /// When they send requests: { think = "20ms..80ms" } or { rate = "200/s" }.
        pace: Pace = thinking(20, 80), sweep [2, 4, 8, 16, 32, 64, 128].map(|most| thinking(0, most));
        /// How many requests each client makes; no limit if left out.
        #[serde(skip_serializing_if = "Option::is_none")]
        requests: Option<u64> = None;
    }
}

fn thinking(least: u64, most: u64) -> Pace {
    Pace::closed(Span::from_millis(least)..=Span::from_millis(most))
}

/// The bugs that can be planted, each a single `if` at the place whose rule it breaks.
pub mod bugs {
    faultlab_scenario::planted_bugs! {
        "echo";
        RememberOneClient = "remember-one-client", caught by "no-request-is-executed-twice" in "remember_one_client":
            "The server remembers only the last request of the client that asked last: a request that is repeated after another client's request is executed twice. Needs two clients and a lost reply.";
            "One cached reply for all connections; Birrell and Nelson (1984) keep one for each caller.";
        LateCopyAgain = "late-copy-again", caught by "no-request-is-executed-twice" in "late_copy_again":
            "The server treats every number except the last as new: a copy that arrives after the next request is executed again. Needs messages that are reordered by more than a round trip.";
            "A test for equality where numbers ascend. TCP discards segments before its window for this reason.";
        AnyReply = "any-reply", caught by "a-reply-echoes-its-request" in "any_reply":
            "A client accepts any reply as the one that it waits for: the second reply to its last request answers the next one. Needs a request that was sent twice, or a duplicated reply.";
            "DNS resolvers with guessable transaction numbers accepted forged answers (CERT VU#800113).";
    }
}

faultlab_scenario::counters! {
    /// Requests that a client repeated because no reply arrived in time
    RETRIES = "retries";
    /// Requests that the server executed
    EXECUTIONS = "executions";
    /// Requests that were answered from memory, without executing them again
    DUPLICATES_ANSWERED = "duplicates_answered";
}

/// When clients of a sweep give up.
const NEVER: Span = Span::from_secs(3_600);

/// How many delays of messages and disks a request takes.
const STEPS: u64 = 10;

struct Numbers {
    limit: Option<u64>,
}

impl workload::Workload<Msg> for Numbers {
    fn next(&mut self, _client: usize, number: u64, _: &mut Stream) -> Option<message::Echo> {
        self.limit.is_none_or(|limit| number < limit).then_some(message::Echo(number))
    }

    fn outcome(&self, answer: &Answer) -> Outcome {
        match answer {
            Answer::Echoed(_) => Outcome::Ok,
            Answer::NoReply => Outcome::Unknown,
        }
    }
}

/// The pattern.
pub struct Echo;

impl Pattern for Echo {
    type Protocol = Msg;
    type Config = Config;
    type Load = Load;

    const NAME: &'static str = "echo";
    const SUMMARY: &'static str =
        "request and reply over a network that loses messages: at most, at least, exactly once";
    const ESSAY: &'static str = include_str!("README.md");
    const ROLES: &'static [&'static str] = &["server"];
    const CLIENTS_FAIL: bool = true;
    const HEADLINES: &'static [Headline] =
        &[Headline::counter("executions", "executions"), Headline::counter("retries", "retries")];
    const TIMEOUTS: &'static [&'static str] = &["timeout"];

    fn problems(config: &Config, load: &Load) -> Vec<SettingProblem> {
        let hasty = (config.give_up < config.timeout).then(|| {
            let (give_up, timeout) = (config.give_up, config.timeout);
            let message = format!("the client gives up after {give_up}, before its first timeout of {timeout}");
            SettingProblem::config("give_up", message, "make give_up longer than timeout")
        });
        config.problems().into_iter().chain(hasty).chain(load.problems()).chain(load.pace.problem()).collect()
    }

    fn cluster(config: &Config, load: &Load) -> Cluster<Msg> {
        let mut cluster = Cluster::new();
        let server = cluster.server("server", server::Server::new(config));
        for number in 1..=load.clients {
            cluster.client(format!("c{number}"), Client::new(server, config));
        }
        cluster
    }

    fn load(_: &Config, load: &Load) -> (Box<dyn workload::Workload<Msg>>, workload::Pace) {
        (Box::new(Numbers { limit: load.requests }), load.pace.build())
    }

    fn read_op(text: &str) -> Result<message::Echo, String> {
        text.parse()
    }

    fn vary(config: &mut Config, class: Class, rng: &mut Stream) {
        // Drawn faults may keep a server away for longer than any other patience. But a client that never repeats a request
        // must give up, or nothing would show that the request is lost.
        if config.delivery != Delivery::AtMostOnce {
            config.give_up = NEVER;
        }
        config.vary(class, rng);
    }

    fn vary_load(_: &Config, load: &mut Load, class: Class, rng: &mut Stream) {
        load.vary(class, rng);
    }

    fn tolerance(config: &Config) -> Tolerance {
        Tolerance { patience: config.timeout, drift: Share::from_ppm(500_000), any_write_lost: true }
    }

    fn tradeoffs(config: &Config) -> Vec<Tradeoff> {
        tradeoffs::of(config)
    }

    fn monitors(config: &Config, _: &Load) -> Vec<Box<dyn Monitor<Msg>>> {
        let promises = properties::Promises::new(NodeId(0)).with_delivery(config.delivery);
        let mut monitors: Vec<Box<dyn Monitor<Msg>>> = vec![Box::new(promises)];
        // Clients that never give up cannot break `every-request-is-answered`, so these properties take its place.
        if config.give_up >= NEVER && config.delivery != Delivery::AtMostOnce {
            monitors.push(Box::new(Service::new(config.timeout.times(4), STEPS)));
            monitors.push(Box::new(GoodPath::default().zero(RETRIES, config.timeout, 1)));
        }
        monitors
    }

    fn premises(config: &Config, run: &mut Premises) {
        run.clients_are_serial();
        run.need_operations_except(&[]);
        run.need(&["every-request-is-answered"], run.stats.stuck() == 0, properties::STILL_WAITING);
        run.need_success(&["a-reply-echoes-its-request"]);
        run.need(&["no-request-is-executed-twice"], run.has_counted("executions"), "no request was executed");
        let has_met_a_copy = run.stats.note(EXECUTIONS.name) > run.stats.invoked;
        run.need(
            &["no-request-is-executed-twice"],
            config.delivery != Delivery::AtLeastOnce || has_met_a_copy,
            "no request reached the server twice, and at-least-once would execute it again",
        );
        run.need_sound_disks_except(&["every-request-is-answered", "a-reply-echoes-its-request"]);
    }

    fn drawing(_: &Config, _: &Load, _: &World<Msg>) -> Option<Box<dyn Observer<Msg, Drawing>>> {
        Some(narrator::Payments::default().alone())
    }

    fn bugs() -> &'static [faultlab_scenario::Bug] {
        Bug::TABLE
    }

    fn counters() -> &'static [Counter] {
        COUNTERS
    }
}
