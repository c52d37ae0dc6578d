//! The settings that give up a guarantee, and their cures.

use super::validator_set::{Conduct, ValidatorSet};
use super::{Config, Standby};
use faultlab_scenario::Tradeoff;
use faultlab_scenario::kit::identity::Identity;

pub(super) fn of(config: &Config) -> Vec<Tradeoff> {
    let set = ValidatorSet::new(config);
    let has_a_third = |conducts: &[Conduct]| {
        let validators = (0..config.validators).map(Identity).filter(|id| conducts.contains(&config.conduct(*id)));
        set.power(validators) * 3 >= set.total()
    };
    let twins_fork = has_a_third(&[Conduct::Twins]);
    let twins_keys: &[&str] = if config.powers.is_empty() { &["twins", "validators"] } else { &["twins", "powers"] };
    vec![
        Tradeoff::when(twins_fork, twins_keys)
            .gives_up(
                &["agreement"],
                "with a third of the voting power, validators that vote twice can complete two quorums",
            )
            .cure("more validators, or less power for the twins"),
        Tradeoff::when(!twins_fork && has_a_third(&[Conduct::Twins, Conduct::Standby]), &["standby"])
            .gives_up(&["agreement"], "a standby does not share its validator's lock, so it counts as Byzantine power")
            .cure("no standby, or less power for its validator"),
        Tradeoff::when(config.standby == Some(Standby::CopiedKey), &["standby"])
            .gives_up(&["no-double-signing"], "neither node knows what the other has signed")
            .cure("standby = \"remote-signer\""),
        Tradeoff::when(
            has_a_third(&[Conduct::Silent]),
            if config.powers.is_empty() { &["silent", "validators"] } else { &["silent", "powers"] },
        )
        .gives_up(&["a-block-is-committed"], "a third of the voting power or more is silent, so the rest is no quorum")
        .cure("more validators, or fewer silent ones"),
        Tradeoff::when(config.timeout_delta.is_zero(), &["timeout_delta"])
            .gives_up(&["a-block-is-committed"], "timeouts never grow, so every round fails if messages take longer")
            .cure("timeout_delta = \"500ms\"; or longer timeouts"),
    ]
}
