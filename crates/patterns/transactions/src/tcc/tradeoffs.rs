//! The settings that give up a guarantee, and their cures.

use super::config::{Config, OnExpiry};
use faultlab_scenario::{Hazard, Tradeoff};

/// What breaks if calls are forgotten too early.
const FORGOTTEN: &[&str] = &[
    "no-reservation-outlives-its-transaction",
    "each-call-takes-effect-once",
    "each-deal-takes-effect-once",
    "a-decision-stands",
    "confirmed-everywhere-or-nowhere",
    "a-confirm-follows-its-try",
    "clients-are-told-the-decision",
    "money-is-conserved",
    "nothing-is-overdrawn",
    "orders-add-up",
    "work-ends-when-healthy",
];

pub(super) fn of(config: &Config) -> Vec<Tradeoff> {
    vec![
        Tradeoff::when(config.expiry.is_some() && config.on_expiry == OnExpiry::Release, &["on_expiry"])
            .gives_up(
                &[
                    "confirmed-everywhere-or-nowhere",
                    "a-confirm-follows-its-try",
                    "clients-are-told-the-decision",
                    "money-is-conserved",
                    "nothing-is-overdrawn",
                    "orders-add-up",
                ],
                "a participant releases a reservation that the manager may confirm",
            )
            .cure("on_expiry = \"ask\""),
        Tradeoff::when(true, &["keep"])
            .gives_up(FORGOTTEN, "a call that arrives later than this looks like a new one")
            .cure("a `keep` of more than twice the longest outage or series of losses, plus `timeout_to_fail`, `retry_interval` and the scans, because each retry waits twice as long as the last")
            .only_with(Hazard::RunLongerThan(config.keep)),
        Tradeoff::when(config.keep < Config::default().keep, &["keep"])
            .gives_up(FORGOTTEN, "a node whose clock jumps ahead forgets calls early, and a late one looks new")
            .cure("right clocks")
            .only_with(Hazard::WrongClocks),
    ]
}
