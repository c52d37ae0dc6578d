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

pub(super) fn config(config: &mut Config, class: Class, chance: &mut Stream) {
    use {Detector::*, Dissemination::*};
    if class < Class::Swarm || config.members > SMALL {
        return;
    }
    let interval = Span::from_millis(chance.one_of(&[60, 100, 200]));
    let dissemination = chance.one_of(&[Push, Push, Push, Pull, PushPull]);
    *config = Config {
        members: chance.one_of(&[3, 3, 4, 5]),
        spares: chance.one_of(&[0, 0, 1]),
        seeds: chance.one_of(&[1, 2]),
        detector: chance.one_of(&[Swim, Swim, Swim, Swim, Swim, Heartbeat, Phi, PhiExponential]),
        probe_interval: interval,
        probe_timeout: interval / 2,
        probe_order: chance.one_of(&[ProbeOrder::RoundRobin, ProbeOrder::RoundRobin, ProbeOrder::Random]),
        indirect_checks: chance.one_of(&[0, 1, 3]),
        awareness_max: chance.one_of(&[1, 1, 2, 8]),
        heartbeat_timeout: interval * 3,
        min_deviation: interval / 10,
        acceptable_pause: interval * 3,
        suspicion_mult: chance.one_of(&[1, 1, 3, 4]),
        suspicion_max_mult: chance.one_of(&[1, 2, 6]),
        dissemination,
        gossip_interval: if dissemination == Push { interval / 2 } else { interval * 2 },
        fanout: chance.one_of(&[1, 2]),
        retransmit_mult: chance.one_of(&[1, 4]),
        lose_interest: chance.one_of(&[None, None, None, None, Some(1), Some(2)]).filter(|_| dissemination == Push),
        packet_rumours: chance.one_of(&[1, 32]),
        gossip_to_dead: interval * chance.one_of(&[0, 0, 30]),
        sync_interval: interval * 2,
        reconnect_interval: interval * 2,
        catalog_interval: chance.one_of(&[None, None, Some(interval * 4)]),
        ..*config
    };
}
