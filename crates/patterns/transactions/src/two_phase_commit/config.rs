//! The settings of scenario files.

use super::bugs::Bug;
use super::locks::Waiting;
use crate::business::{Business, Traffic};
use faultlab_core::engine::Span;
use faultlab_scenario::{MAX_CLIENTS, Pace, SettingProblem};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The number of phases.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Phases {
    /// Prepare, decide: blocks when the coordinator fails in between.
    Two,
    /// Prepare, pre-commit, decide: never blocks, provided that no running node is considered dead (Skeen, 1981).
    Three,
}

/// Which nodes a participant in doubt asks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Termination {
    /// The coordinator.
    Coordinator,
    /// The coordinator and the other participants, one of whom may know.
    Cooperative,
}

faultlab_scenario::settings! {
    /// `[config]` of a two-phase commit.
    #[derive(Hash)]
    pub struct Config in "config" {
        /// The banks and the shop: { banks = 3, accounts = 10, balance = 1000 }, and { products = 5 } for orders.
        business: Business = Business::default();
        /// How many coordinators there are; clients use them in turn.
        #[schemars(range(min = 1, max = 100))]
        coordinators: u32 = 1, from 1, to 100;
        /// How many phases it takes to commit: "two", or "three".
        phases: Phases = Phases::Two;
        /// Which nodes a participant in doubt asks: the "coordinator", or all participants ("cooperative"). With three phases it
        /// always asks all.
        termination: Termination = Termination::Cooperative;
        /// Whether a read-only participant leaves the transaction after its vote.
        read_only: bool = true;
        /// Whether a transaction with a single participant commits there directly, without phases.
        one_phase: bool = true;
        /// What a transaction does when another one holds a lock that it needs: "queue", "wait-die" or "no-wait".
        locks: Waiting = Waiting::WaitDie;
        /// How long a coordinator waits for locks, and again for votes, before it aborts.
        vote_timeout: Span = Span::from_millis(500), above Span::ZERO;
        /// How long a participant waits for the request to vote before it aborts and releases its locks.
        idle_timeout: Span = Span::from_secs(1), above Span::ZERO;
        /// How long a participant waits for the decision after a yes vote before it asks, and between two such questions.
        inquire: Span = Span::from_millis(200), above Span::ZERO;
        /// How long a coordinator waits for acknowledgements before it sends its decision again.
        resend: Span = Span::from_millis(200), above Span::ZERO;
        /// How long a client waits for an answer before it repeats its request.
        retry: Span = Span::from_millis(500), above Span::ZERO;
        /// How long a client tries before it gives up with an unknown outcome.
        give_up: Span = Span::from_secs(5);
        /// The planted bug, if any.
        #[serde(skip_serializing_if = "Option::is_none")]
        bug: Option<Bug> = None;
    }
}

faultlab_scenario::settings! {
    /// `[workload]` of a two-phase commit.
    pub struct Load in "workload" {
        /// How many clients there are.
        #[schemars(range(max = 1000))]
        clients: u32 = 4, to MAX_CLIENTS;
        /// Which transactions they request: { mix = { transfer = 8, look = 1 }, spread = 2, hot = "30%", local = "10%" }.
        deals: Traffic = Traffic::default();
        /// When they request them: { think = "20ms..80ms" } after each answer, or at a fixed { rate = "200/s" }.
        pace: Pace = Pace::closed(Span::ZERO..=Span::from_millis(20));
    }
}

impl Config {
    pub(super) fn has(&self, bug: Bug) -> bool {
        self.bug == Some(bug)
    }
}

/// Settings that are out of range or contradict each other.
pub(super) fn problems(config: &Config, load: &Load) -> Vec<SettingProblem> {
    let hasty = (config.give_up < config.retry).then(|| {
        let message = format!("clients give up after {}, before they ask again after {}", config.give_up, config.retry);
        SettingProblem::config("give_up", message, "make give_up longer than retry")
    });
    let business = config.business.problems();
    let deals = if business.is_empty() { load.deals.problems(&config.business) } else { Vec::new() };
    let ranges = [business, config.problems(), load.problems(), deals].into_iter().flatten();
    ranges.chain(hasty).chain(load.pace.problem()).collect()
}
