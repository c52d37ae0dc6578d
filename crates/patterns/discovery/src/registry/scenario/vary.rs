//! Settings of a sweep's plans: which ones let bugs show.
//!
//! Every variant has bugs of its own, so the variant itself is drawn. Leases of a second or two let everything happen within
//! the few seconds that a plan lasts; instances that come and go give the registry something to tell; few changes that are kept
//! make watchers list again.

use super::workload::Load;
use crate::registry::automation::Automation;
use crate::registry::config::{Checks, Config, Deep, Discovery, Kind};
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::{Rate, Share, Span, SpanRange};
use faultlab_scenario::{Class, Pace};

/// Most rare failures come from the class `faults`. It draws the settings too, its timeouts are short, and its faults can outlast a lease.
pub(super) const MIX: &[(Class, u32)] = &[
    (Class::Written, 2),
    (Class::Calm, 10),
    (Class::Faults, 45),
    (Class::Swarm, 23),
    (Class::Storm, 9),
    (Class::Zombies, 11),
];

fn millis(min: u64, max: u64) -> SpanRange {
    SpanRange::new(Span::from_millis(min), Span::from_millis(max))
}

/// Draws other settings.
pub(super) fn settings(config: &mut Config, class: Class, rng: &mut Stream) {
    let rough = class >= Class::Swarm;
    config.registry = rng.one_of(&[Kind::Single, Kind::Raft, Kind::Raft, Kind::Peers, Kind::Peers]);
    config.registries = match config.registry {
        Kind::Single => 1,
        Kind::Raft => rng.one_of(&[1, 3, 3, 5]),
        Kind::Peers => rng.one_of(&[2, 3]),
    };
    config.election_timeout = rng.one_of(&[millis(150, 300), millis(150, 300), millis(300, 1_000)]);
    config.heartbeat = Span::from_millis(40);
    registry(config, rng);
    instances(config, rng);
    clients(config, rng);
    // What a message and its answer take at worst in the network of this class.
    config.request_timeout = if rough { Span::from_millis(300) } else { Span::from_millis(60) };
    config.call_timeout = if rough { Span::from_millis(250) } else { Span::from_millis(60) };
    if class == Class::Calm {
        return everyday_losses(config, rng);
    }
    if rng.below(4) == 0 {
        config.checks = Some(checks(rough, rng));
    }
    if rng.below(4) == 0 {
        config.automation = Some(automation(rng));
        config.discovery = Discovery::Poll;
    }
    // A registry with a log caches no answers.
    if config.registry != Kind::Raft && rng.below(4) == 0 {
        config.response_cache = Span::from_millis(rng.one_of(&[50, 300]));
    }
    config.patience = rng.one_of(&[config.patience, config.patience, Span::from_millis(100)]);
    if let Some(automation) = &mut config.automation {
        // The timeout of the planner fires only in a long round.
        automation.plan_every = rng.one_of(&[automation.plan_every, automation.plan_every, Span::from_millis(700)]);
        automation.self_repair = rng.below(2) == 0;
    }
}

/// Many instances come and go at peers that copy to each other, and now and then a copy is lost: what is not made good shows
/// only if nothing else happens.
fn everyday_losses(config: &mut Config, rng: &mut Stream) {
    config.registry = Kind::Peers;
    config.registries = rng.one_of(&[2, 3]);
    config.lease = Span::from_secs(1);
    config.renew = Some(Span::from_millis(100));
    config.instances = config.services * 6;
    config.lifetime = Some(millis(2_000, 6_000));
    config.discovery = rng.one_of(&[Discovery::Watch, Discovery::Poll]);
}

fn registry(config: &mut Config, rng: &mut Stream) {
    // Short leases of a log end while a leader that was deposed does not know it.
    let shortest = if config.registry == Kind::Raft { 200 } else { 600 };
    let lease = rng.one_of(&[shortest, 300, 1_000, 2_000]);
    config.lease = Span::from_millis(lease);
    config.renew = rng.one_of(&[None, Some(Span::from_millis(lease / 10))]);
    config.sweep = Span::from_millis(rng.one_of(&[20, 100, 300]));
    config.retention = rng.one_of(&[3, 10, 1_000]);
    if config.registry != Kind::Raft && rng.below(2) == 0 {
        config.self_preservation = Some(Share::from_ppm(rng.one_of(&[250_000, 500_000, 850_000])));
        // A window shorter than a lease sees a mass death before the leases end; a longer one does not.
        config.preserve_window = Span::from_millis(rng.one_of(&[lease / 2, lease * 2]));
    }
}

fn instances(config: &mut Config, rng: &mut Stream) {
    config.services = rng.one_of(&[1, 1, 2, 3]);
    config.instances = config.services * rng.one_of(&[1, 2, 2, 6]);
    config.startup = millis(10, 100);
    config.downtime = rng.one_of(&[millis(1, 20), millis(50, 500)]);
    config.drain = Span::from_millis(rng.one_of(&[0, 100]));
    // Where a partition may leave an instance alone with a leader that is deposed, there must not be many.
    if config.registry == Kind::Raft && rng.below(2) == 0 {
        config.services = 1;
        config.instances = rng.one_of(&[1, 2]);
    }
    config.reuse = config.services > 1 && rng.below(2) == 0;
    config.lifetime = match rng.below(3) {
        0 => None,
        1 => Some(millis(300, 2_000)),
        _ => Some(millis(1_000, 6_000)),
    };
    config.say_goodbye = rng.below(4) != 0;
    if rng.below(6) == 0 {
        config.hang = Some(millis(500, 5_000));
    }
}

fn clients(config: &mut Config, rng: &mut Stream) {
    use Discovery::{Blocking, LongPoll, PerCall, Poll, Watch};
    config.discovery = rng.one_of(&[Watch, Watch, Watch, Blocking, LongPoll, Poll, PerCall]);
    config.poll_every = Span::from_millis(rng.one_of(&[100, 100, 500]));
    config.wait = Span::from_millis(rng.one_of(&[200, 200, 1_000]));
    config.ping_every = Span::from_millis(rng.one_of(&[100, 300]));
    config.eject_after = rng.one_of(&[0, 0, 2]);
    config.eject_for = Span::from_secs(1);
    config.fail_open = rng.one_of(&[Share::NEVER, Share::from_ppm(500_000)]);
}

/// Draws another load.
pub(super) fn load(_: &Config, load: &mut Load, _: Class, rng: &mut Stream) {
    load.clients = rng.one_of(&[1, 2, 3, 6]);
    let think = rng.one_of(&[20, 100, 300]);
    load.pace = Pace::closed(Span::ZERO..=Span::from_millis(think));
    // Calls queue up at a client only if they come whatever happens.
    if rng.below(6) == 0 {
        load.pace = Pace { think: None, rate: Some(Rate::per_second(15)), arrivals: None };
    }
}

fn checks(rough: bool, rng: &mut Stream) -> Checks {
    let timeout = Span::from_millis(if rough { 300 } else { 30 });
    Checks {
        every: Span::from_millis(if rough { 300 } else { rng.one_of(&[50, 150]) }),
        timeout,
        rise: rng.one_of(&[1, 2]),
        fall: rng.one_of(&[2, 3]),
        restart_after: rng.one_of(&[0, 3]),
        deep: rng.one_of(&[Deep::Never, Deep::Readiness, Deep::Both]),
    }
}

fn automation(rng: &mut Stream) -> Automation {
    Automation {
        enactors: rng.one_of(&[2, 3]),
        plan_every: Span::from_millis(rng.one_of(&[100, 300])),
        enact_every: millis(50, 300),
        step: rng.one_of(&[millis(1, 20), millis(20, 1_000)]),
        keep: rng.one_of(&[1, 3]),
        version_check: rng.below(2) == 0,
        spare_in_use: true,
        self_repair: true,
    }
}
