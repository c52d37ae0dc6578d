//! Settings of a sweep's plans: which ones let bugs show.
//!
//! dtm's lengths of time are made for days; a plan of ten seconds needs timeouts that a late message, a pause or a crash outlasts.
//! Accounts with little in them refuse, and few of them are met by many.

use super::config::{Config, Load, OnExpiry};
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::{Span, SpanRange};
use faultlab_scenario::{Class, Pace};

/// Draws other settings.
pub(super) fn settings(config: &mut Config, class: Class, rng: &mut Stream) {
    let millis = Span::from_millis;
    config.request_timeout = millis(rng.one_of(&[30, 100, 400]));
    config.timeout_to_fail = millis(rng.one_of(&[100, 500, 1_500]));
    config.retry_interval = millis(rng.one_of(&[50, 200]));
    config.scan_interval = SpanRange::new(millis(20), millis(rng.one_of(&[30, 200])));
    config.business.balance = rng.one_of(&[30, 200, 1_000]);
    if class < Class::Swarm {
        return;
    }
    config.expiry = rng.one_of(&[None, None, Some(millis(30)), Some(millis(300))]);
    config.on_expiry = OnExpiry::Ask;
    config.business.banks = rng.one_of(&[2, 3, 5]);
    config.business.accounts = rng.one_of(&[2, 10]);
    config.give_up = rng.one_of(&[config.give_up, config.give_up, millis(500)]);
}

/// Draws another load.
pub(super) fn load(config: &Config, load: &mut Load, class: Class, rng: &mut Stream) {
    if class < Class::Swarm {
        return;
    }
    load.clients = rng.one_of(&[1, 3, 8]);
    load.deals.spread = rng.one_of(&[2, config.business.banks]);
    load.pace = Pace::closed(Span::ZERO..=Span::from_millis(rng.one_of(&[2, 20, 100])));
}
