//! The settings that give up a guarantee, and their cures.

use super::{Attack, Config};
use faultlab_scenario::Tradeoff;

pub(super) fn of(config: &Config) -> Vec<Tradeoff> {
    vec![
        Tradeoff::when(config.attack == Some(Attack::DoubleSpend), &["attack", "confirmations"])
            .gives_up(
                &["accepted-payments-stay"],
                "a secret chain overtakes any number of confirmations with some probability",
            )
            .cure("more confirmations; `faultlab reproduce chain-double-spend` gives the probability"),
        Tradeoff::when(config.attack == Some(Attack::Race), &["attack", "confirmations"])
            .gives_up(
                &["accepted-payments-stay"],
                "a chain that the merchant does not see yet may have the rival payment",
            )
            .cure("more confirmations, and against partitions pause_if_slower = 2"),
    ]
}
