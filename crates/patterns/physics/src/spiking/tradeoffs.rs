//! The settings that give up a guarantee, and their cures.

use super::{Config, Synchronisation};
use faultlab_scenario::Tradeoff;

pub(super) fn of(config: &Config) -> Vec<Tradeoff> {
    vec![
        Tradeoff::when(config.sync == Synchronisation::Free, &["sync"])
            .gives_up(&["spikes-equal-one-core"], "a core does not wait for spikes that are late or lost")
            .cure("sync = \"barrier\", or a greater `slowdown`"),
    ]
}
