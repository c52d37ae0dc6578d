//! The settings that give up a guarantee, and their cures.

use super::Config;
use faultlab_scenario::{Hazard, Tradeoff};

pub(super) fn of(config: &Config) -> Vec<Tradeoff> {
    vec![
        Tradeoff::when(!config.fencing, &["fencing"])
            .gives_up(&["no-addition-is-lost"], "the storage accepts a write that arrives after its lease has ended")
            .cure("fencing = true"),
        Tradeoff::when(true, &["lease"])
            .gives_up(
                &["one-lease-at-a-time"],
                "with clocks that drift by more than 5%, a client trusts its lease for too long",
            )
            .cure("better clocks; `fencing` protects the data meanwhile")
            .only_with(Hazard::DriftingClocks),
    ]
}
