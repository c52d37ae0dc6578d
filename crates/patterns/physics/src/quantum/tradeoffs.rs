//! The settings that give up a guarantee, and their cures.

use super::config::probability;
use super::{Config, Mode};
use faultlab_core::engine::Span;
use faultlab_scenario::{Hazard, Tradeoff};

pub(super) fn of(config: &Config) -> Vec<Tradeoff> {
    let is_chain = config.mode == Mode::Chain;
    let may_be_too_noisy = is_chain && config.worst_fidelity() < probability(config.min_fidelity);
    let is_too_noisy = may_be_too_noisy && config.fidelity_after(Span::ZERO) < probability(config.min_fidelity);
    vec![
        Tradeoff::when(is_too_noisy, &["repeaters", "fidelity", "min_fidelity"])
            .gives_up(
                &["fidelity-is-reached"],
                "even without waiting, the noise of the links adds up to a pair below `min_fidelity`",
            )
            .cure(if config.repeaters > 0 {
                "links of a higher `fidelity`, or fewer `repeaters`"
            } else {
                "a link of a higher `fidelity`"
            }),
        Tradeoff::when(
            may_be_too_noisy && !is_too_noisy,
            &["cutoff", "coherence", "repeaters", "fidelity", "min_fidelity"],
        )
        .gives_up(
            &["fidelity-is-reached"],
            "the noise of links, swaps and waiting adds up to a pair below `min_fidelity`",
        )
        .cure("a shorter `cutoff`, or a longer `coherence`"),
        Tradeoff::when(is_chain, &["cutoff"])
            .gives_up(
                &["pairs-are-fresh", "fidelity-is-reached"],
                "a node whose clock is behind takes old pairs for young ones",
            )
            .cure("synchronised clocks")
            .only_with(Hazard::WrongClocks),
        Tradeoff::when(is_chain, &["cutoff"])
            .gives_up(&["something-is-delivered"], "a node whose clock is ahead takes young pairs for expired ones")
            .cure("synchronised clocks")
            .only_with(Hazard::WrongClocks),
    ]
}
