//! The settings that give up a guarantee, and their cures.

use super::{Config, Rotation};
use faultlab_scenario::{Hazard, Tradeoff};

const SERVED: &[&str] = &["permitted-calls-succeed"];

pub(super) fn of(config: &Config) -> Vec<Tradeoff> {
    let rotation = |rotation, reason| {
        Tradeoff::when(config.rotation == rotation, &["rotation"])
            .gives_up(SERVED, reason)
            .cure("rotation = \"staged\"")
    };
    vec![
        rotation(Rotation::Never, "when the root expires, all certificates expire with it")
            .only_with(Hazard::RunLongerThan(config.root_lifetime)),
        rotation(Rotation::Replace, "proxies refuse each other until all have the new root and a certificate from it"),
        rotation(Rotation::Overlap, "the new root signs before every proxy trusts it"),
        Tradeoff::when(!config.recheck, &["recheck"])
            .gives_up(&["withdrawn-permissions-end"], "the policy applies only to new connections")
            .cure("recheck = true"),
        Tradeoff::when(true, &["backdate", "renew_at"])
            .gives_up(
                SERVED,
                "a clock is wrong by more than these margins, so good certificates look too new or expired",
            )
            .cure("better clocks; a longer `backdate` helps if a proxy's clock is behind the authority's, and an earlier `renew_at` and `rotate_at` if it is ahead")
            .only_with(Hazard::WrongClocks),
    ]
}
