//! The settings of a sweep's plans.
//!
//! The three repair mechanisms hide each other's bugs, so each is often switched off. Weak settings are drawn too. They promise less, and
//! are judged by what they promise.

use super::{Config, Conflicts, ReadRepair, Timestamps};
use faultlab_core::engine::Span;
use faultlab_core::engine::random::Stream;
use faultlab_scenario::Class;

/// Draws other settings. A profile stands for a product, so its settings stay.
pub(super) fn settings(config: &mut Config, class: Class, rng: &mut Stream) {
    if config.profile.is_some() || class < Class::Swarm {
        return;
    }
    let mut length = |choices: &[u64]| Span::from_millis(rng.one_of(choices));
    config.hint_window = length(&[0, 500, 3_600_000, 3_600_000]);
    config.handoff_every = length(&[100, 250]);
    config.anti_entropy = length(&[0, 0, 200, 400]);
    config.sync_every = length(&[0, 0, 0, 0, 0, 0, 0, 200]);
    config.tombstone_grace = Some(length(&[0, 0, 0, 0, 0, 0, 0, 500])).filter(|grace| !grace.is_zero());
    config.timeout = length(&[100, 200]);
    config.suspect_after = length(&[50, 200, 600]);
    config.give_up = length(&[500, 1_000]);
    (config.n, config.r, config.w) = rng.one_of(&[(3, 2, 2), (3, 2, 2), (3, 2, 2), (3, 1, 1), (2, 1, 2), (2, 2, 1)]);
    config.nodes = rng.one_of(&[3, 4, 5]);
    config.sloppy = rng.below(3) == 0 && config.nodes > config.n;
    config.sticky = rng.below(4) == 0;
    let (by_time, siblings) = (Conflicts::Timestamps, Conflicts::Siblings);
    config.conflicts = rng.one_of(&[by_time, by_time, siblings, siblings, Conflicts::NewestSibling]);
    config.timestamps = if rng.below(5) == 0 { Timestamps::Coordinator } else { Timestamps::Client };
    config.read_repair = rng.one_of(&[ReadRepair::Off, ReadRepair::Background, ReadRepair::Blocking]);
}
