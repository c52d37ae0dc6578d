//! Settings of a sweep's plans: which ones let bugs show.
//!
//! Few accounts make transactions meet; looks at all accounts notice money that is under way; two coordinators, patience
//! shorter than a message's journey and both kinds of termination bring about what a steady service does not.

use super::config::{Config, Load, Termination};
use super::locks::Waiting;
use crate::business::{DealMix, Traffic};
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::{Rate, Share, Span};
use faultlab_scenario::{Class, Pace};

/// Draws other settings.
///
/// Never three phases: they promise less, and break it under partitions.
pub(super) fn settings(config: &mut Config, class: Class, rng: &mut Stream) {
    if class < Class::Swarm {
        return;
    }
    let millis = |rng: &mut Stream, choices: &[u64]| Span::from_millis(rng.one_of(choices));
    config.business.banks = rng.one_of(&[2, 2, 3, 4]);
    config.business.accounts = rng.one_of(&[1, 1, 2, 4]);
    config.business.balance = rng.one_of(&[40, 200, 1_000]);
    config.business.products = rng.one_of(&[0, 0, 0, 2]);
    config.business.stock = 20;
    config.business.places = 30;
    config.coordinators = rng.one_of(&[1, 1, 2]);
    config.termination = rng.one_of(&[Termination::Coordinator, Termination::Cooperative, Termination::Cooperative]);
    config.read_only = rng.below(4) > 0;
    config.locks = rng.one_of(&[Waiting::Queue, Waiting::WaitDie, Waiting::NoWait]);
    config.vote_timeout = millis(rng, &[50, 200, 1_000]);
    config.idle_timeout = millis(rng, &[50, 300, 1_000]);
    config.inquire = millis(rng, &[20, 100, 300]);
    config.resend = millis(rng, &[20, 100, 300]);
    config.retry = millis(rng, &[50, 200, 1_000]);
    config.give_up = rng.one_of(&[config.give_up, config.give_up, Span::from_secs(1)]);
    config.one_phase = rng.below(5) > 0;
}

/// Draws another load.
pub(super) fn load(config: &Config, load: &mut Load, class: Class, rng: &mut Stream) {
    if class < Class::Swarm {
        return;
    }
    let spread = rng.one_of(&[2, 2, config.business.banks]);
    let shop = u32::from(config.business.products > 0);
    load.deals = Traffic {
        mix: DealMix { transfer: 6, order: 4 * shop, look: rng.one_of(&[0, 2, 4]) },
        spread,
        most: rng.one_of(&[5, 50]),
        hot: Share::from_ppm(rng.one_of(&[0, 500_000])),
        local: if config.business.accounts > 1 { Share::from_ppm(100_000) } else { Share::NEVER },
        surety: if spread < config.business.banks { Share::from_ppm(300_000) } else { Share::NEVER },
    };
    load.clients = rng.one_of(&[1, 2, 4, 8]);
    load.pace = Pace::closed(Span::ZERO..=Span::from_millis(rng.one_of(&[2, 20, 100])));
    // Local transactions then queue behind each other, and behind those in doubt.
    if config.business.accounts > 1 && rng.below(3) == 0 {
        load.deals.local = Share::from_ppm(500_000);
    }
    // Only in an open loop do requests wait at their client.
    if rng.below(8) == 0 {
        load.pace = Pace { think: None, rate: Some(Rate::per_second(100)), arrivals: None };
    }
}
