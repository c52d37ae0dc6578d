//! The settings that give up a guarantee, and their cures.

use super::config::{Config, Isolation};
use super::vary::turns_back_late;
use faultlab_scenario::{Hazard, Tradeoff};

pub(super) fn of(config: &Config) -> Vec<Tradeoff> {
    vec![
        Tradeoff::when(!config.barrier, &["barrier"])
            .gives_up(
                &[
                    "a-compensation-follows-its-step",
                    "each-call-takes-effect-once",
                    "each-deal-takes-effect-once",
                    "nothing-outlives-its-saga",
                    "all-done-or-all-compensated",
                    "a-failure-is-final",
                    "steps-go-in-order",
                    "compensations-go-in-reverse",
                    "money-is-conserved",
                    "nothing-is-overdrawn",
                    "orders-add-up",
                ],
                "participants execute repeated, empty and late calls",
            )
            .cure("barrier = true"),
        Tradeoff::when(config.isolation == Isolation::None && turns_back_late(config), &["isolation"])
            .gives_up(&["nothing-is-overdrawn"], "others spend a credit that a compensation then takes back")
            .cure("isolation = \"semantic-lock\""),
        Tradeoff::when(true, &["retry_interval"])
            .gives_up(
                &["served-when-healthy"],
                "a call is repeated at a stored time, which a clock that is set back reaches late",
            )
            .cure("right clocks")
            .only_with(Hazard::SetClocks),
    ]
}
