//! The settings of the shop.

use super::policy::Policies;
use crate::part::{AnyPart, unknown_version};
use crate::prelude::*;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// `[config]`.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[non_exhaustive]
pub struct Config {
    /// Whose version runs: `reference`, or the name of a mistake. A policy that has no such version runs its reference.
    pub version: String,
    /// The lessons whose exercises run in this version, in the order in which they are asked.
    pub policies: Vec<String>,
    /// Further lessons, whose references run.
    pub given: Vec<String>,
    /// How many visits come a second.
    pub rate: u64,
    /// How many different customers there are.
    pub customers: u64,
    /// How long a caller waits for a page. This is the deadline of its requests.
    pub patience: Span,
    /// Programs that call the shop too.
    pub bots: Vec<Bot>,
    /// How many gateways share the visits. Each has its own policies.
    pub gateways: u64,
    /// How many calls a page needs. All must succeed.
    pub fanout: u64,
    /// How long a gateway waits for an answer, unless a policy decides.
    pub timeout: Span,
    /// How often it sends a call that fails, without a pause, unless a policy decides.
    pub attempts: u32,
    /// How often it probes each server. A probe without an answer by the next one has failed.
    pub probe: Option<Span>,
    /// How often its policies look at the servers, and may change their number.
    pub tick: Option<Span>,
    /// How many servers there are.
    pub servers: u64,
    /// How many of them run at first. Default: all.
    pub running: Option<u64>,
    /// How long a server takes to start.
    pub boot: Span,
    /// How many requests a server works on at once.
    pub workers: u64,
    /// How many more wait. Further ones are lost.
    pub queue: u64,
    /// How long the work on a request takes.
    pub work: SpanRange,
    /// The share of attempts that take `slow_work` instead.
    pub slow: Share,
    /// How long these take.
    pub slow_work: Span,
    /// The share of calls that fail on every server, however often they are sent.
    pub broken: Share,
    /// Switches on the property `customers-are-served`, which holds from this long after the last fault.
    pub recovery: Option<Span>,
}

/// A program that sends requests at a steady rate. It is one caller, and comes to each gateway.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct Bot {
    /// How many requests it sends a second.
    pub rate: u64,
    /// When it begins.
    #[serde(default)]
    pub from: Span,
    /// How many requests it sends to each gateway. Default: it never stops.
    #[serde(default)]
    pub requests: Option<u64>,
    /// Whether it waits as long as a gateway says when it is not admitted.
    #[serde(default)]
    pub polite: bool,
}

impl Default for Config {
    fn default() -> Self {
        Self {
            version: REFERENCE.to_owned(),
            policies: Vec::new(),
            given: Vec::new(),
            rate: 30,
            customers: 100,
            patience: Span::from_secs(1),
            bots: Vec::new(),
            gateways: 1,
            fanout: 1,
            timeout: Span::from_secs(1),
            attempts: 1,
            probe: None,
            tick: None,
            servers: 3,
            running: None,
            boot: Span::from_secs(5),
            workers: 1,
            queue: 100,
            work: Span::from_millis(50).into(),
            slow: Share::NEVER,
            slow_work: Span::from_secs(1),
            broken: Share::NEVER,
            recovery: None,
        }
    }
}

impl Config {
    /// New policies for one node.
    pub(super) fn plug(&self) -> Policies {
        let chosen = self.policies.iter().map(|name| (name, self.version.as_str()));
        let given = self.given.iter().map(|name| (name, REFERENCE));
        let plug = |(name, version): (&String, &str)| {
            let lesson = Lesson::named(name)?;
            let version = lesson.part?.find(version).or(lesson.part?.find(REFERENCE))?;
            Some(lesson.plug?(version, self))
        };
        Policies(chosen.chain(given).filter_map(plug).collect())
    }

    pub(super) fn problems(&self) -> Vec<SettingProblem> {
        let period = |period: Option<Span>| period.map_or(1, |period| millis(period) as u64);
        let bots = self.bots.iter().map(|bot| ("bots", bot.rate, 1, 1000));
        let ranges = [
            ("rate", self.rate, 1, 1000),
            ("customers", self.customers, 1, 1000),
            ("gateways", self.gateways, 1, 9),
            ("fanout", self.fanout, 1, 100),
            ("servers", self.servers, 1, 100),
            ("running", self.running.unwrap_or(1), 1, self.servers),
            ("workers", self.workers, 1, 100),
            ("probe", period(self.probe), 1, 3_600_000),
            ("tick", period(self.tick), 1, 3_600_000),
        ];
        let outside = |(name, value, min, max)| SettingProblem::unless_within(["config", name], value, min, max);
        let mut problems: Vec<SettingProblem> = ranges.into_iter().chain(bots).filter_map(outside).collect();
        for name in self.policies.iter().chain(&self.given) {
            if Lesson::named(name).is_none_or(|lesson| lesson.plug.is_none()) {
                let known = crate::ALL.iter().filter(|lesson| lesson.plug.is_some()).map(|lesson| lesson.name());
                let help = format!("choose from {}", known.collect::<Vec<_>>().join(", "));
                problems.push(SettingProblem::config("policies", format!("there is no policy `{name}`"), help));
            }
        }
        let parts: Vec<&dyn AnyPart> = self.policies.iter().filter_map(|name| Lesson::named(name)?.part).collect();
        if self.version != REFERENCE && !parts.is_empty() && parts.iter().all(|part| part.find(&self.version).is_none())
        {
            let known: Vec<&str> = parts.iter().flat_map(|part| part.names()).collect();
            problems.push(unknown_version(&self.version, &known));
        }
        problems
    }
}
