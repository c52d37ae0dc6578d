//! The settings that give up a guarantee, and their cures.

use super::{Config, Synchronisation};
use faultlab_scenario::Tradeoff;

pub(super) fn of(config: &Config) -> Vec<Tradeoff> {
    vec![
        Tradeoff::when(config.sync == Synchronisation::Free, &["sync"])
            .gives_up(
                &["spikes-equal-one-core"],
                "cores do not wait for each other, so they miss spikes that are late, early or lost",
            )
            .cure("sync = \"barrier\"; a greater `slowdown` helps only if cores, routers or links are too slow"),
    ]
}
