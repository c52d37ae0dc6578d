//! Settings of a sweep's plans: which ones let bugs show.

use super::config::{Config, Load};
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::{Span, SpanRange};
use faultlab_scenario::{Class, Pace};

/// Draws other settings.
pub(super) fn settings(config: &mut Config, class: Class, chance: &mut Stream) {
    let millis = Span::from_millis;
    config.retry_interval = millis(chance.one_of(&[20, 100, 500]));
    config.scan_interval = SpanRange::new(millis(10), millis(chance.one_of(&[20, 100])));
    config.business.balance = chance.one_of(&[30, 200, 1_000]);
    if class < Class::Swarm {
        return;
    }
    config.business.banks = chance.one_of(&[2, 3, 5]);
    config.business.accounts = chance.one_of(&[2, 10]);
    config.give_up = chance.one_of(&[config.give_up, config.give_up, millis(500)]);
}

/// Draws another load.
pub(super) fn load(config: &Config, load: &mut Load, class: Class, chance: &mut Stream) {
    if class < Class::Swarm {
        return;
    }
    load.deals.spread = chance.one_of(&[2, config.business.banks]);
    load.clients = chance.one_of(&[1, 3, 8]);
    load.pace = Pace::closed(Span::ZERO..=Span::from_millis(chance.one_of(&[2, 20, 100])));
}
