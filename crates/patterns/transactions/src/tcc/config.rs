//! The settings of scenario files, with the defaults of dtm.

use super::bugs::Bug;
use crate::business::{Business, Traffic};
use faultlab_core::engine::{Span, SpanRange};
use faultlab_scenario::{MAX_CLIENTS, Pace, SettingProblem};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// What a participant does with an expired reservation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Deserialize, Serialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum OnExpiry {
    /// It asks the manager for the outcome, and keeps the reservation until it receives it.
    Ask,
    /// It releases the reservation by itself, regardless of the manager's decision.
    Release,
}

faultlab_scenario::settings! {
    /// `[config]` of a TCC scenario. Lengths of time are as in dtm's `dtmsvr/config/config.go` unless another source is named.
    #[derive(Hash)]
    pub struct Config in "config" {
        /// The banks, and the shop if there is one: { banks = 3, accounts = 10, balance = 1000 }.
        business: Business = Business::default();
        /// How long an application waits for an answer, from "1ms": of the manager, or to a try. dtm's `RequestTimeout`.
        request_timeout: Span = Span::from_secs(3), from Span::from_millis(1);
        /// How long an application waits for the manager's decision before it reports an unknown outcome; at least `request_timeout`.
        give_up: Span = Span::from_secs(60);
        /// How old a transaction may become before the manager cancels it because its application has neither submitted nor
        /// aborted it. dtm's `TimeoutToFail`.
        timeout_to_fail: Span = Span::from_secs(35), from Span::from_millis(1);
        /// How long after its decision the manager repeats unanswered calls. The interval doubles with each
        /// repetition: 10 s, 20 s, 40 s. dtm's `RetryInterval`; dtm
        /// doubles it before the first repetition, so it waits 20 s first.
        retry_interval: Span = Span::from_secs(10), from Span::from_millis(1);
        /// How often the manager looks for transactions that are due, and participants for reservations that have expired; drawn anew
        /// each time. It adds to every one of the lengths above. dtm's `TransCronInterval`.
        scan_interval: SpanRange = SpanRange::new(Span::from_secs(2), Span::from_secs(3)), from Span::from_millis(1).into();
        /// How long participants remember the calls that they have answered, and the manager transactions that have ended. dtm's
        /// `DataExpire`: seven days.
        keep: Span = Span::from_secs(7 * 24 * 3_600), from Span::from_millis(1);
        /// How long a reservation lasts before `on_expiry` applies; for ever if left out, as in dtm. Atomikos'
        /// TCC for REST gives every reservation a deadline.
        #[serde(skip_serializing_if = "Option::is_none")]
        expiry: Option<Span> = None;
        /// What a participant does with an expired reservation: "ask" the manager, or "release" it by itself.
        on_expiry: OnExpiry = OnExpiry::Ask;
        /// A bug to plant: `faultlab explain tcc` lists them.
        #[serde(skip_serializing_if = "Option::is_none")]
        bug: Option<Bug> = None;
    }
}

faultlab_scenario::settings! {
    /// `[workload]` of a TCC scenario.
    pub struct Load in "workload" {
        /// How many applications there are.
        #[schemars(range(max = 1000))]
        clients: u32 = 3, to MAX_CLIENTS;
        /// Which transactions they request: { mix = { transfer = 9, order = 1 }, spread = 2 }. Read-only transactions (`look`) are not supported.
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
    let expiry = config.expiry.is_some_and(|expiry| expiry < Span::from_millis(1)).then(|| {
        SettingProblem::config("expiry", "`expiry` is less than 1ms", "write such as \"3s\", or leave it out")
    });
    let patience = (config.give_up < config.request_timeout).then(|| {
        let (give_up, timeout) = (config.give_up, config.request_timeout);
        let message = format!("an application gives up after {give_up}, before it has waited {timeout} for one answer");
        SettingProblem::config("give_up", message, "make give_up longer than request_timeout")
    });
    let looks = (load.deals.mix.look > 0).then(|| {
        let message = "a read-only transaction (`look`) reserves nothing, so there is nothing to confirm or to cancel";
        SettingProblem::workload("deals", message, "leave `look` out of the mix, or use two-phase commit")
    });
    let contradictions = [expiry, patience, looks, load.pace.problem()].into_iter().flatten();
    let ranges =
        [config.problems(), config.business.problems(), load.problems(), load.deals.problems(&config.business)];
    contradictions.chain(ranges.into_iter().flatten()).collect()
}
