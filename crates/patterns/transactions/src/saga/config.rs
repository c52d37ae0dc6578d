//! The settings of scenario files.

use super::bugs::Bug;
use crate::business::{Business, Traffic};
use faultlab_core::engine::{Share, Span, SpanRange};
use faultlab_scenario::{MAX_CLIENTS, Pace, SettingProblem};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Which node decides on the next step.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Coordination {
    /// An orchestrator calls every participant and keeps the saga's log.
    Orchestrated,
    /// None: each participant does its step and passes the saga on to the next participant, or back.
    Choreographed,
}

/// Which steps may run at the same time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Concurrency {
    /// One step after the other; compensations in the reverse order.
    Sequential,
    /// All steps at once, and all compensations.
    Parallel,
}

/// In which order the steps of a saga are taken.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Order {
    /// Debits first, credits last, so every credit is already paid for. Richardson calls it the pessimistic
    /// view.
    TakesFirst,
    /// By party: bank1, bank2, ..., warehouse, courier.
    ByParty,
}

/// What other sagas see of a running saga.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Isolation {
    /// All its effects at once, including those that may be compensated.
    None,
    /// Credits are marked as pending and cannot be spent until the saga has ended.
    SemanticLock,
}

faultlab_scenario::settings! {
    /// `[config]` of a saga scenario.
    #[derive(Hash)]
    pub struct Config in "config" {
        /// The banks, and the shop if there is one: { banks = 3, accounts = 10, balance = 1000 }.
        business: Business = Business::default();
        /// Which node decides on the next step: "orchestrated" (dtm, go-saga, Temporal) or "choreographed" (services that react to each other's events).
        coordination: Coordination = Coordination::Orchestrated;
        /// Which steps may run at the same time: "sequential", or "parallel" as with dtm's `concurrent`. A choreography is
        /// sequential.
        concurrency: Concurrency = Concurrency::Sequential;
        /// In which order steps are taken: "takes-first" or "by-party".
        order: Order = Order::TakesFirst;
        /// Whether the last debit is the pivot. Once it is done, the saga continues to its end, and steps after it are
        /// repeated until they succeed. Only with `order = "takes-first"` and one step after the other.
        pivot: bool = false;
        /// Whether the step that failed is compensated as well: true in dtm and go-saga, false in Steno.
        compensate_failed: bool = false;
        /// The isolation of running sagas: "none" (others see all effects) or "semantic-lock".
        isolation: Isolation = Isolation::SemanticLock;
        /// Whether participants detect repeated, empty and late calls by dtm's barrier. go-saga leaves this to the steps.
        barrier: bool = true;
        /// The probability that a step fails permanently, in addition to steps that the balances forbid: "5%".
        refuse: Share = Share::NEVER;
        /// The probability that a call to compensate fails temporarily: "20%".
        stumble: Share = Share::NEVER;
        /// How long after the last answer unanswered calls are repeated. The interval doubles with each
        /// repetition: 10 s, 20 s, 40 s. dtm's `RetryInterval`; dtm
        /// doubles it before the first repetition, so it waits 20 s first.
        retry_interval: Span = Span::from_secs(10), from Span::from_millis(1);
        /// How often a step with an unknown outcome is repeated before the saga turns back and compensates it as if it had been
        /// taken; without limit if left out. dtm's `RetryLimit`.
        #[serde(skip_serializing_if = "Option::is_none")]
        retry_limit: Option<u32> = None;
        /// How often the orchestrator, or a participant of a choreography, looks for sagas that are due. dtm's `TransCronInterval`.
        scan_interval: SpanRange = SpanRange::new(Span::from_secs(2), Span::from_secs(3)), from Span::from_millis(1).into();
        /// How long an application waits for an answer before it repeats its request. dtm's `RequestTimeout`.
        request_timeout: Span = Span::from_secs(3), from Span::from_millis(1);
        /// How long an application waits for the end of its saga before it reports an unknown outcome.
        give_up: Span = Span::from_secs(60);
        /// A bug to plant: `faultlab explain saga` lists them.
        #[serde(skip_serializing_if = "Option::is_none")]
        bug: Option<Bug> = None;
    }
}

faultlab_scenario::settings! {
    /// `[workload]` of a saga scenario.
    pub struct Load in "workload" {
        /// How many applications there are.
        #[schemars(range(max = 1000))]
        clients: u32 = 3, to MAX_CLIENTS;
        /// Which sagas they request: { mix = { transfer = 9, order = 1 }, spread = 2 }. Read-only sagas (`look`) are not supported.
        deals: Traffic = Traffic::default();
        /// When they request them: { think = "20ms..80ms" } after each answer, or at a fixed { rate = "200/s" }.
        pace: Pace = Pace::closed(Span::from_millis(20)..=Span::from_millis(80));
    }
}

impl Config {
    /// Whether steps are taken one after the other.
    pub fn sequential(&self) -> bool {
        self.concurrency == Concurrency::Sequential
    }

    /// Whether what is given stays pending until the saga has ended.
    pub fn locks(&self) -> bool {
        self.isolation == Isolation::SemanticLock
    }

    pub(super) fn choreographed(&self) -> bool {
        self.coordination == Coordination::Choreographed
    }

    pub(super) fn has(&self, bug: Bug) -> bool {
        self.bug == Some(bug)
    }
}

/// Settings that are out of range, that contradict each other, or that ask for what this pattern cannot do.
pub(super) fn problems(config: &Config, load: &Load) -> Vec<SettingProblem> {
    let patience = (config.give_up < config.request_timeout).then(|| {
        let (give_up, timeout) = (config.give_up, config.request_timeout);
        let message = format!("an application gives up after {give_up}, before it has waited {timeout} for one answer");
        SettingProblem::config("give_up", message, "make give_up longer than request_timeout")
    });
    let looks = (load.deals.mix.look > 0).then(|| {
        let message = "a read-only transaction (`look`) changes nothing, so there is nothing to compensate";
        SettingProblem::workload("deals", message, "leave `look` out of the mix, or use two-phase commit")
    });
    let wrong =
        |wrong: bool, name, message: &str, help: &str| wrong.then(|| SettingProblem::config(name, message, help));
    let choreographed = config.choreographed();
    let contradictions = [
        patience,
        wrong(
            choreographed && !config.sequential(),
            "concurrency",
            "in a choreography each participant passes the saga on to the next, so steps cannot run in parallel",
            "write concurrency = \"sequential\", or have the saga orchestrated",
        ),
        wrong(
            choreographed && (config.retry_limit.is_some() || config.compensate_failed || config.pivot),
            "coordination",
            "`retry_limit`, `compensate_failed` and `pivot` are settings of the orchestrator, and a choreography has none",
            "leave them out, or have the saga orchestrated",
        ),
        wrong(
            choreographed && !config.barrier,
            "barrier",
            "participants of a choreography need the barrier to recognise sagas that they have already accepted",
            "leave the barrier on, or have the saga orchestrated",
        ),
        wrong(
            config.pivot && (config.order != Order::TakesFirst || !config.sequential()),
            "pivot",
            "a pivot needs sequential steps with debits first",
            "write order = \"takes-first\" and concurrency = \"sequential\"",
        ),
        looks,
        load.pace.problem(),
    ];
    let ranges =
        [config.problems(), config.business.problems(), load.problems(), load.deals.problems(&config.business)];
    contradictions.into_iter().flatten().chain(ranges.into_iter().flatten()).collect()
}
