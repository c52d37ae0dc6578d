//! The settings that sweeps try.
//!
//! Drawn faults last for a second at most, and a member with the default timers is declared dead after six. So sweeps shorten all
//! timers together. Large clusters keep their settings, because short timers would multiply their messages.

use super::config::{Config, Detector, Dissemination, ProbeOrder};
use faultlab_core::engine::Span;
use faultlab_core::engine::random::Stream;
use faultlab_scenario::Class;

/// The largest cluster whose settings are drawn.
const SMALL: u32 = 9;

pub(super) fn config(config: &mut Config, class: Class, rng: &mut Stream) {
    use {Detector::*, Dissemination::*};
    if class < Class::Swarm || config.members > SMALL {
        return;
    }
    let interval = Span::from_millis(rng.one_of(&[60, 100, 200]));
    let dissemination = rng.one_of(&[Push, Push, Push, Pull, PushPull]);
    *config = Config {
        members: rng.one_of(&[3, 3, 4, 5]),
        spares: rng.one_of(&[0, 0, 1]),
        seeds: rng.one_of(&[1, 2]),
        detector: rng.one_of(&[Swim, Swim, Swim, Swim, Swim, Heartbeat, Phi, PhiExponential]),
        probe_interval: interval,
        probe_timeout: interval / 2,
        probe_order: rng.one_of(&[ProbeOrder::RoundRobin, ProbeOrder::RoundRobin, ProbeOrder::Random]),
        indirect_checks: rng.one_of(&[0, 1, 3]),
        awareness_max: rng.one_of(&[1, 1, 2, 8]),
        heartbeat_timeout: interval * 3,
        min_deviation: interval / 10,
        acceptable_pause: interval * 3,
        suspicion_mult: rng.one_of(&[1, 1, 3, 4]),
        suspicion_max_mult: rng.one_of(&[1, 2, 6]),
        dissemination,
        gossip_interval: if dissemination == Push { interval / 2 } else { interval * 2 },
        fanout: rng.one_of(&[1, 2]),
        retransmit_mult: rng.one_of(&[1, 4]),
        lose_interest: rng.one_of(&[None, None, None, None, Some(1), Some(2)]).filter(|_| dissemination == Push),
        packet_rumours: rng.one_of(&[1, 32]),
        gossip_to_dead: interval * rng.one_of(&[0, 0, 30]),
        sync_interval: interval * 2,
        reconnect_interval: interval * 2,
        catalog_interval: rng.one_of(&[None, None, Some(interval * 4)]),
        ..*config
    };
}
