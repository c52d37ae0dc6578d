//! Settings of a sweep's plans: which ones let bugs show.
//!
//! Lengths of time that suit a plan of ten seconds; steps and compensations that fail, so that sagas turn back; both kinds of
//! coordination. Where others see what may be taken back (`isolation = "none"`), steps fail only before anything is given: what is
//! spent of it otherwise is the price of giving isolation up, and no bug. A file whose own settings make sagas turn back later keeps
//! its isolation.

use super::config::{Concurrency, Config, Coordination, Isolation, Load, Order};
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::{Share, Span, SpanRange};
use faultlab_scenario::{Class, Pace};

/// Draws other settings.
pub(super) fn settings(config: &mut Config, class: Class, rng: &mut Stream) {
    let millis = Span::from_millis;
    let percent = |percent: u32| Share::from_ppm(percent * 10_000);
    let turns_back_late = turns_back_late(config);
    config.request_timeout = millis(rng.one_of(&[50, 200]));
    config.retry_interval = millis(rng.one_of(&[50, 200]));
    config.scan_interval = SpanRange::new(millis(20), millis(rng.one_of(&[30, 200])));
    config.business.balance = rng.one_of(&[30, 200, 1_000]);
    config.refuse = percent(rng.one_of(&[0, 5, 20]));
    config.stumble = percent(rng.one_of(&[0, 20]));
    config.retry_limit = rng.one_of(&[None, Some(0), Some(1)]);
    if class < Class::Swarm {
        return;
    }
    config.business.banks = rng.one_of(&[3, 5]);
    config.business.accounts = rng.one_of(&[2, 10]);
    match rng.below(6) {
        0 => config.concurrency = Concurrency::Parallel,
        1 => config.pivot = true,
        2 => config.compensate_failed = true,
        3 if !turns_back_late => {
            (config.isolation, config.refuse, config.retry_limit) = (Isolation::None, Share::NEVER, None)
        }
        _ => {}
    }
    if config.pivot {
        config.concurrency = Concurrency::Sequential;
    }
    if rng.below(3) == 0 {
        config.coordination = Coordination::Choreographed;
        config.concurrency = Concurrency::Sequential;
        config.pivot = false;
        config.compensate_failed = false;
        config.retry_limit = None;
    }
    // A saga whose calls fail for the moment may take longer than this without any fault.
    if config.stumble == Share::NEVER && !config.pivot {
        config.give_up = rng.one_of(&[config.give_up, config.give_up, millis(500)]);
    }
}

/// Whether what a file says, and a draw cannot change, makes sagas fail after they have given something.
pub(super) fn turns_back_late(config: &Config) -> bool {
    config.refuse != Share::NEVER
        || config.retry_limit.is_some()
        || config.concurrency == Concurrency::Parallel
        || config.order != Order::TakesFirst
}

/// Draws another load.
pub(super) fn load(config: &Config, load: &mut Load, class: Class, rng: &mut Stream) {
    load.deals.spread = rng.one_of(&[2, 3]);
    if class < Class::Swarm {
        return;
    }
    load.deals.spread = rng.one_of(&[2, 3, config.business.banks]);
    load.clients = rng.one_of(&[1, 3, 8]);
    load.pace = Pace::closed(Span::ZERO..=Span::from_millis(rng.one_of(&[2, 20, 100])));
}
