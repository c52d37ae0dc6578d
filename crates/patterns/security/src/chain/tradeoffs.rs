//! The settings that give up a guarantee, and their cures.

use super::{Attack, Config};
use faultlab_check::intern;
use faultlab_scenario::Tradeoff;
use faultlab_scenario::kit::percent;

pub(super) fn of(config: &Config) -> Vec<Tradeoff> {
    let spends_twice = config.attack == Some(Attack::DoubleSpend);
    let has_half = config.attacker_power >= percent(50);
    let more = intern(&format!("confirmations = {}", (2 * config.confirmations).max(6)));
    // `attack` is not among the keys, because a replay without the attacker shows nothing about a cure.
    vec![
        Tradeoff::when(spends_twice && has_half, &["attacker_power"])
            .gives_up(
                &["accepted-payments-stay"],
                "with half of the hash power or more, a secret chain keeps up with any number of confirmations",
            )
            .cure("more honest hash power than the attacker has, and then enough confirmations"),
        Tradeoff::when(spends_twice && !has_half, &["confirmations"])
            .gives_up(
                &["accepted-payments-stay"],
                "a secret chain overtakes any number of confirmations with some probability",
            )
            .cure("more confirmations; `faultlab reproduce chain-double-spend` gives the probability. No number helps while so many miners are away that the attacker has half of the remaining power").for_example(more),
        Tradeoff::when(config.attack == Some(Attack::Race), &["confirmations"])
            .gives_up(
                &["accepted-payments-stay"],
                "a chain that the merchant does not see yet may have the rival payment",
            )
            .cure("more confirmations; in a partition, more than the merchant's side can mine meanwhile. With many confirmations, `pause_if_slower` makes it rarer, unless a short `retarget` speeds up that side. If many blocks are stale, use a longer `interval` or smaller blocks").for_example(more),
    ]
}
