//! The settings that give up a guarantee, and their cures.

use super::config::probability;
use super::{Config, Mode};
use faultlab_check::intern;
use faultlab_core::engine::Span;
use faultlab_scenario::kit::percent;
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
            .cure(better_links(config)),
        Tradeoff::when(
            may_be_too_noisy && !is_too_noisy,
            &["cutoff", "coherence", "repeaters", "fidelity", "min_fidelity"],
        )
        .gives_up(
            &["fidelity-is-reached"],
            "the noise of links, swaps and waiting adds up to a pair below `min_fidelity`",
        )
        .cure(shorter_cutoff(config)),
        Tradeoff::when(is_chain, &["cutoff"])
            .gives_up(
                &["pairs-are-fresh", "fidelity-is-reached"],
                "a node whose clock is behind takes old pairs for young ones",
            )
            .cure("clocks that show the true time, with which heralds are stamped")
            .only_with(Hazard::WrongClocks),
        Tradeoff::when(is_chain, &["cutoff"])
            .gives_up(&["something-is-delivered"], "a node whose clock is ahead takes young pairs for expired ones")
            .cure("clocks that show the true time, with which heralds are stamped")
            .only_with(Hazard::WrongClocks),
    ]
}

/// The lowest `fidelity` with which a pair is good enough at the cut-off.
fn better_links(config: &Config) -> &'static str {
    let with = |fidelity: u32| Config { fidelity: percent(fidelity), ..config.clone() };
    let others = if config.repeaters > 0 { "; or fewer `repeaters`" } else { "" };
    match (25..=100).find(|fidelity| with(*fidelity).worst_fidelity() >= probability(config.min_fidelity)) {
        Some(fidelity) => intern(&format!("fidelity = \"{fidelity}%\"{others}")),
        None => "fidelity = \"100%\"; and a shorter `cutoff`",
    }
}

/// The longest `cutoff` of 5s, 2s, 1s, 500ms and so on that leaves a pair good enough.
fn shorter_cutoff(config: &Config) -> &'static str {
    let mut cutoffs =
        (0..10).rev().flat_map(|zeros| [5, 2, 1].map(|digit| Span::from_nanos(digit * 10_u64.pow(zeros))));
    match cutoffs.find(|cutoff| config.fidelity_after(*cutoff) >= probability(config.min_fidelity)) {
        Some(cutoff) => intern(&format!("cutoff = \"{cutoff}\"; or a longer `coherence`")),
        None => "a lower `min_fidelity`",
    }
}
