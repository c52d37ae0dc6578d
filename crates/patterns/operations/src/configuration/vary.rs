//! Settings of a sweep's plans: which ones let bugs show.
//!
//! Everything takes fractions of a second, so that many changes fit into a plan of a few seconds. How instances learn of changes is drawn,
//! because each way has bugs of its own.

use super::config::{Config, Follow};
use super::pattern::Load;
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::{Share, Span, SpanRange};
use faultlab_scenario::kit::percent;
use faultlab_scenario::{Class, Pace};

/// Draws other settings.
pub(super) fn settings(config: &mut Config, class: Class, rng: &mut Stream) {
    let millis = Span::from_millis;
    let mut length = |choices: &[u64]| millis(rng.one_of(choices));
    config.copy_every = length(&[20, 100, 300]);
    config.poll_every = length(&[100, 300]);
    config.wait = length(&[200, 500]);
    config.ping_every = length(&[100, 300]);
    config.stage_time = length(&[200, 500]);
    config.check_every = length(&[50, 150]);
    config.stalls_after = length(&[500, 1_000]);
    config.shows_after = length(&[0, 50, 300]);
    config.trial = length(&[0, 100]);
    // What a message and its answer take at worst in the network of this class. Some swarms get less.
    config.request_timeout = if class >= Class::Swarm { length(&[100, 300]) } else { millis(60) };
    config.reconnect = SpanRange::new(Span::ZERO, length(&[10, 100]));
    config.startup = SpanRange::new(millis(10), millis(100));
    config.file = rng.below(2) == 0;
    config.servers = rng.one_of(&[1, 2, 3, 3]);
    config.chained = rng.below(5) == 0;
    config.instances = rng.one_of(&[1, 3, 6]);
    config.retention = rng.one_of(&[2, 3, 100]);
    config.follow = rng.one_of(&[Follow::Poll, Follow::LongPoll, Follow::Blocking, Follow::Watch, Follow::Watch]);
    config.stages = match rng.below(3) {
        0 => Vec::new(),
        1 => vec![percent(50)],
        _ => vec![percent(20), percent(60), Share::ALWAYS],
    };
    config.groups = rng.one_of(&[None, None, Some(config.instances.min(2))]);
    config.validate = rng.below(2) == 0;
    config.keep_last_good = rng.below(4) != 0;
    config.check = rng.below(8) != 0;
    config.pull_every = (rng.below(8) == 0).then(|| millis(300));
}

pub(super) fn load(load: &mut Load, rng: &mut Stream) {
    load.clients = rng.one_of(&[1, 1, 2]);
    load.pace = Pace::closed(Span::ZERO..=Span::from_millis(rng.one_of(&[100, 500, 1_500, 4_000])));
    load.harmful = percent(rng.one_of(&[0, 10, 30]));
    load.malformed = percent(rng.one_of(&[0, 10]));
    load.rollbacks = percent(rng.one_of(&[0, 10, 30]));
    load.restores = percent(rng.one_of(&[0, 0, 20]));
}
