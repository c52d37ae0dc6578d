//! Settings of a sweep's plans: which ones let bugs show.

use super::config::{Config, Load};
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::{Span, SpanRange};
use faultlab_scenario::{Class, Pace};

/// Draws other settings.
pub(super) fn settings(config: &mut Config, class: Class, rng: &mut Stream) {
    let millis = Span::from_millis;
    config.retry_interval = millis(rng.one_of(&[20, 100, 500]));
    config.scan_interval = SpanRange::new(millis(10), millis(rng.one_of(&[20, 100])));
    config.business.balance = rng.one_of(&[30, 200, 1_000]);
    if class < Class::Swarm {
        return;
    }
    config.business.banks = rng.one_of(&[2, 3, 5]);
    config.business.accounts = rng.one_of(&[2, 10]);
    config.give_up = rng.one_of(&[config.give_up, config.give_up, millis(500)]);
}

/// Draws another load.
pub(super) fn load(config: &Config, load: &mut Load, class: Class, rng: &mut Stream) {
    if class < Class::Swarm {
        return;
    }
    load.deals.spread = rng.one_of(&[2, config.business.banks]);
    load.clients = rng.one_of(&[1, 3, 8]);
    load.pace = Pace::closed(Span::ZERO..=Span::from_millis(rng.one_of(&[2, 20, 100])));
}
