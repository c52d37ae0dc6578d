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
pub(super) fn settings(config: &mut Config, class: Class, chance: &mut Stream) {
    if class < Class::Swarm {
        return;
    }
    let millis = |chance: &mut Stream, choices: &[u64]| Span::from_millis(chance.one_of(choices));
    config.business.banks = chance.one_of(&[2, 2, 3, 4]);
    config.business.accounts = chance.one_of(&[1, 1, 2, 4]);
    config.business.balance = chance.one_of(&[40, 200, 1_000]);
    config.business.products = chance.one_of(&[0, 0, 0, 2]);
    (config.business.stock, config.business.places) = (20, 30);
    config.coordinators = chance.one_of(&[1, 1, 2]);
    config.termination = chance.one_of(&[Termination::Coordinator, Termination::Cooperative, Termination::Cooperative]);
    config.read_only = chance.below(4) > 0;
    config.locks = chance.one_of(&[Waiting::Queue, Waiting::WaitDie, Waiting::NoWait]);
    config.vote_timeout = millis(chance, &[50, 200, 1_000]);
    config.idle_timeout = millis(chance, &[50, 300, 1_000]);
    config.inquire = millis(chance, &[20, 100, 300]);
    config.resend = millis(chance, &[20, 100, 300]);
    config.retry = millis(chance, &[50, 200, 1_000]);
    config.give_up = chance.one_of(&[config.give_up, config.give_up, Span::from_secs(1)]);
    config.one_phase = chance.below(5) > 0;
}

/// Draws another load.
pub(super) fn load(config: &Config, load: &mut Load, class: Class, chance: &mut Stream) {
    if class < Class::Swarm {
        return;
    }
    let spread = chance.one_of(&[2, 2, config.business.banks]);
    let shop = u32::from(config.business.products > 0);
    load.deals = Traffic {
        mix: DealMix { transfer: 6, order: 4 * shop, look: chance.one_of(&[0, 2, 4]) },
        spread,
        most: chance.one_of(&[5, 50]),
        hot: Share::from_ppm(chance.one_of(&[0, 500_000])),
        local: if config.business.accounts > 1 { Share::from_ppm(100_000) } else { Share::NEVER },
        surety: if spread < config.business.banks { Share::from_ppm(300_000) } else { Share::NEVER },
    };
    load.clients = chance.one_of(&[1, 2, 4, 8]);
    load.pace = Pace::closed(Span::ZERO..=Span::from_millis(chance.one_of(&[2, 20, 100])));
    // Local transactions then queue behind each other, and behind those in doubt.
    if config.business.accounts > 1 && chance.below(3) == 0 {
        load.deals.local = Share::from_ppm(500_000);
    }
    // Only in an open loop do requests wait at their client.
    if chance.below(8) == 0 {
        load.pace = Pace { think: None, rate: Some(Rate::per_second(100)), arrivals: None };
    }
}
