//! The settings of scenario files.

use super::bugs::Bug;
use crate::business::{Business, Traffic};
use faultlab_core::engine::{Share, Span, SpanRange};
use faultlab_scenario::{MAX_CLIENTS, Pace, SettingProblem};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// How a change and its event are written.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Publishing {
    /// A dual write: the change is committed, then the event is sent once.
    CommitThenPublish,
    /// A dual write in the other order: the event is sent, then the change is committed.
    PublishThenCommit,
    /// The event is written to a table in the transaction of the change. A relay publishes the events of this table until the broker
    /// has stored them, and marks them.
    Outbox,
}

/// What a consumer does with a repeated event.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum Consuming {
    /// It stores the number of each event in an inbox, in the transaction of its effect, and ignores repeated events.
    Idempotent,
    /// It executes every event that arrives.
    Naive,
}

faultlab_scenario::settings! {
    /// `[config]` of an outbox scenario.
    #[derive(Hash)]
    pub struct Config in "config" {
        /// The banks: { banks = 3, accounts = 10, balance = 1000 }. This pattern has no shop.
        business: Business = Business::default();
        /// How a change and its event are written: "outbox", "commit-then-publish" or "publish-then-commit".
        publishing: Publishing = Publishing::Outbox;
        /// What a consumer does with a repeated event: "idempotent" (ignore it) or "naive" (execute it again).
        consuming: Consuming = Consuming::Idempotent;
        /// With "commit-then-publish": the time between the commit and the sending of the event.
        publish_delay: Span = Span::from_millis(1);
        /// How long to wait for an answer before a message is repeated: by a relay to the broker, by the broker to a consumer, by an
        /// application to its bank.
        retry_interval: Span = Span::from_millis(500), from Span::from_millis(1);
        /// How often tables are scanned for messages to repeat. This delay adds to `retry_interval`.
        scan_interval: SpanRange = SpanRange::new(Span::from_millis(100), Span::from_millis(200)), from Span::from_millis(1).into();
        /// How long an application waits before it reports an unknown outcome.
        give_up: Span = Span::from_secs(30), from Span::from_millis(1);
        /// A bug to plant: `faultlab explain outbox` lists them.
        #[serde(skip_serializing_if = "Option::is_none")]
        bug: Option<Bug> = None;
    }
}

faultlab_scenario::settings! {
    /// `[workload]` of an outbox scenario.
    pub struct Load in "workload" {
        /// How many applications there are.
        #[schemars(range(max = 1000))]
        clients: u32 = 3, to MAX_CLIENTS;
        /// Which transfers they request: { spread = 2, most = 20 }.
        deals: Traffic = Traffic::default();
        /// When they request them: { think = "20ms..80ms" } after each answer, or at a fixed { rate = "200/s" }.
        pace: Pace = Pace::closed(Span::from_millis(20)..=Span::from_millis(80));
    }
}

impl Config {
    pub(super) fn has(&self, bug: Bug) -> bool {
        self.bug == Some(bug)
    }
}

/// Settings that are out of range, or that ask for what this pattern cannot do.
pub(super) fn problems(config: &Config, load: &Load) -> Vec<SettingProblem> {
    let shop = (config.business.products > 0).then(|| {
        let message = "this pattern has no warehouse and no courier";
        SettingProblem::config("business", message, "leave `products` out of the business")
    });
    let others = (load.deals.mix.look > 0 || load.deals.mix.order > 0).then(|| {
        let message = "this pattern needs transactions in which one bank decides and the others cannot refuse, and only transfers are such";
        SettingProblem::workload("deals", message, "leave `look` and `order` out of the mix, or use the pattern `saga`")
    });
    let surety = (load.deals.surety != Share::NEVER).then(|| {
        let message = "a guarantor's bank could refuse after the payer's bank has committed";
        SettingProblem::workload("deals", message, "leave `surety` out, or use the pattern `saga`")
    });
    let contradictions = [shop, others, surety, load.pace.problem()].into_iter().flatten();
    let ranges =
        [config.problems(), config.business.problems(), load.problems(), load.deals.problems(&config.business)];
    contradictions.chain(ranges.into_iter().flatten()).collect()
}
