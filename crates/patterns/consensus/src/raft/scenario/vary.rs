//! Settings of a sweep's plans: which ones let bugs show.
//!
//! Batches of one entry let an old entry reach a majority without the new leader's own, which figure 8 needs; timeouts that
//! lie close together split votes; snapshots after a few entries send followers snapshots all the time; many clients on few keys notice
//! what goes wrong with the data, and impatient ones repeat what was done. In a part of the plans an operator changes the members
//! and hands over the leadership all the while.

use super::timetable::{Handover, Reconfigure};
use super::workload::{Load, Mix};
use crate::raft::{CatchUp, Changes, Config, Reads};
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::{Share, Span, SpanRange};
use faultlab_scenario::{Class, Pace};

/// Rare failures go with many elections and replaced entries for each event, which the last three classes cause. A seed of the first three
/// costs two to three times as many events, because a healthy cluster does more work.
pub(super) const MIX: &[(Class, u32)] = &[
    (Class::Written, 1),
    (Class::Calm, 1),
    (Class::Faults, 1),
    (Class::Swarm, 27),
    (Class::Storm, 40),
    (Class::Zombies, 30),
];

const fn millis(min: u64, max: u64) -> SpanRange {
    SpanRange { min: Span::from_millis(min), max: Span::from_millis(max) }
}

/// Election timeouts, the gentlest first. Storms leave no time for the first two.
const TIMEOUTS: [SpanRange; 6] =
    [millis(500, 520), millis(150, 300), millis(150, 300), millis(150, 180), millis(60, 68), millis(60, 120)];

/// Draws other settings.
pub(super) fn settings(config: &mut Config, class: Class, rng: &mut Stream) {
    if class < Class::Swarm {
        return;
    }
    let storm = class == Class::Storm;
    config.nodes = rng.one_of(&[3, 3, 3, 5, 5, 4]);
    config.max_batch = if storm { rng.one_of(&[1, 1, 8]) } else { rng.one_of(&[1, 8, 64]) };
    config.election_timeout = rng.one_of(if storm { &TIMEOUTS[2..] } else { &TIMEOUTS });
    config.heartbeat = heartbeat(config);
    // Both prevent most elections, and with them what goes wrong in elections.
    let gentle = if storm { 6 } else { 2 };
    config.pre_vote = rng.below(gentle) == 0;
    config.check_quorum = rng.below(gentle) == 0;
    config.max_inflight = if storm { rng.one_of(&[1, 1, 4, 256]) } else { rng.one_of(&[1, 16, 256]) };
    config.snapshot_after = rng.one_of(&[0, 3, 3, 10, 30, 10_000]);
    config.snapshot_keep = rng.one_of(&[0, 0, 2, 20]);
    config.reads = rng.one_of(&[Reads::ReadIndex, Reads::ReadIndex, Reads::Log, Reads::Lease, Reads::Lease]);
    // Leases rest on voters that wait for their leader.
    config.check_quorum |= config.reads == Reads::Lease;
    config.follower_reads = config.reads != Reads::Log && rng.below(4) == 0;
    config.clock_drift = Share::from_ppm(rng.one_of(&[10_000, 100_000, 400_000, 400_000]));
    config.request_timeout = Span::from_millis(rng.one_of(&[60, 100, 300]));
    config.retry_pause = pause(config);
    if class == Class::Zombies {
        return servers_of_the_past(config, rng);
    }
    members(config, rng);
    if class == Class::Swarm && rng.one_of(&[false, false, true]) {
        rare_settings(config, rng);
    }
}

/// Settings that are off by default, and that the profiles or a few users turn on.
fn rare_settings(config: &mut Config, rng: &mut Stream) {
    config.tick = rng.one_of(&[config.tick, Some(Span::from_millis(1))]);
    config.leader_lease = rng.one_of(&[config.leader_lease, Some(config.election_timeout.min)]);
    config.max_inflight_bytes = rng.one_of(&[config.max_inflight_bytes, 208]);
    config.snapshot_work = rng.one_of(&[config.snapshot_work, Span::from_micros(50)]);
}

/// How often leaders speak: two heartbeats must be late for an election. More of them would only make elections rare.
fn heartbeat(config: &Config) -> Span {
    Span::from_nanos(config.election_timeout.min.as_nanos() / 2)
}

/// How long clients wait for an election to end before they ask again. In plans with many elections, clients that hardly wait
/// would make up most of what there is to simulate; those that wait much longer miss what a new leader does first.
fn pause(config: &Config) -> SpanRange {
    let least = config.election_timeout.min.as_nanos();
    SpanRange::new(Span::from_nanos(least / 2), Span::from_nanos(least * 2))
}

/// Settings that keep stale leaders active: promises that rest on time, and other servers that elect quickly and do not agree on when.
fn servers_of_the_past(config: &mut Config, rng: &mut Stream) {
    config.election_timeout = rng.one_of(&[millis(500, 520), millis(150, 180)]);
    config.heartbeat = heartbeat(config);
    config.retry_pause = pause(config);
    config.reads = rng.one_of(&[Reads::ReadIndex, Reads::Lease]);
    config.check_quorum = config.reads == Reads::Lease;
    config.follower_reads = false;
    config.clock_drift = Share::from_ppm(400_000);
    // Some clients have to find the new leader while others still wait for the old one.
    config.request_timeout = Span::from_nanos(config.election_timeout.min.as_nanos() * rng.one_of(&[1, 4, 8]) / 8);
    // Where clocks may run this wrong, leases are too short to matter.
    if rng.below(4) == 0 {
        config.clock_drift = Share::from_ppm(10_000);
    }
}

/// Servers that stand by, and how members change.
fn members(config: &mut Config, rng: &mut Stream) {
    config.standby = rng.one_of(&[0, 0, 0, 1, 1, 2]);
    config.nodes += config.standby.min(1);
    config.changes = rng.one_of(&[Changes::Joint, Changes::Single]);
    config.catch_up = rng.one_of(&[CatchUp::Rounds, CatchUp::NineTenths, CatchUp::Never, CatchUp::Never]);
}

/// What clients ask: as often as not mixed as usual, or mostly writes, or mostly reads, or all there is.
const MIXES: [Mix; 5] = [
    Mix { read: 6, write: 3, compare_and_set: 1, delete: 0 },
    Mix { read: 6, write: 3, compare_and_set: 1, delete: 0 },
    Mix { read: 1, write: 9, compare_and_set: 0, delete: 0 },
    Mix { read: 9, write: 1, compare_and_set: 0, delete: 0 },
    Mix { read: 2, write: 2, compare_and_set: 1, delete: 1 },
];

/// Draws another load.
pub(super) fn load(config: &Config, load: &mut Load, class: Class, rng: &mut Stream) {
    if class < Class::Swarm {
        return;
    }
    if class == Class::Zombies {
        return many_who_read(config, load, rng);
    }
    if class == Class::Swarm && rng.below(3) == 0 {
        return few_who_write(config, load, rng);
    }
    load.clients = rng.one_of(&[1, 2, 3, 4, 6, 6]);
    load.keys = rng.one_of(&[1, 2, 3]);
    load.mix = rng.one_of(&MIXES);
    let think = rng.one_of(&[20, 60, 100]);
    load.pace = Pace::closed(Span::ZERO..=Span::from_millis(think));
    // Without standby servers, members can still leave and return, and leadership can be transferred.
    if config.standby > 0 || rng.below(2) == 0 {
        operator(config, load, rng);
    }
}

/// Many clients that read now and then: some do not know yet that another server leads, and receive old values.
fn many_who_read(config: &Config, load: &mut Load, rng: &mut Stream) {
    load.clients = rng.one_of(&[10, 20, 40]);
    load.keys = 1;
    load.mix = MIXES[3];
    load.pace = Pace::closed(Span::ZERO..=config.election_timeout.min.times(rng.one_of(&[3, 6, 12])));
    if rng.below(2) == 0 {
        hand_over_and_back(config, load, rng);
    }
}

/// A log that grows all the time, so that a transfer target that is told late has missed entries.
fn few_who_write(config: &Config, load: &mut Load, rng: &mut Stream) {
    load.clients = 3;
    load.mix = MIXES[2];
    load.pace = Pace::closed(Span::ZERO..=Span::from_millis(60));
    hand_over_and_back(config, load, rng);
}

/// The leadership goes from hand to hand, and comes back to whom messages from an earlier term still mean.
fn hand_over_and_back(config: &Config, load: &mut Load, rng: &mut Stream) {
    let pause = SpanRange::new(config.election_timeout.min, config.election_timeout.min.times(3));
    let mut at = Span::from_millis(500);
    while load.transfer.len() < MOST_REQUESTS && at < Span::from_secs(8) {
        let to = format!("n{}", 1 + rng.below(config.nodes.into()));
        load.transfer.push(Handover { at, within: Some(config.election_timeout.min), to });
        at = at + rng.span(pause);
    }
}

/// How long the operator pauses between two requests: hardly, a moment, or until what was done has settled.
const PAUSES: [SpanRange; 3] = [millis(0, 30), millis(20, 300), millis(100, 1_500)];

/// The most requests of the operator in one plan.
const MOST_REQUESTS: usize = 60;

/// What an operator wants, over eight seconds.
fn operator(config: &Config, load: &mut Load, rng: &mut Stream) {
    let pauses = rng.one_of(&PAUSES);
    // Requests that cannot be fulfilled are given up in the end: sixty of them, repeated for ever, would crowd out everything else.
    let within = Some(Span::from_millis(rng.one_of(&[300, 1_000])));
    let transfers = rng.one_of(&[1, 5, 10]);
    let mut at = Span::from_millis(300);
    for _ in 0..MOST_REQUESTS {
        // Requests come in bursts.
        let pause = if rng.below(8) == 0 { PAUSES[2] } else { pauses };
        at = at + rng.span(pause);
        if at > Span::from_secs(8) {
            return;
        }
        let number = rng.below(config.nodes.into());
        let name = format!("n{}", number + 1);
        if rng.below(10) < transfers {
            load.transfer.push(Handover { at, within, to: name });
            continue;
        }
        let mut line = Reconfigure { at, within, ..Reconfigure::default() };
        match rng.below(7) {
            0..=2 => line.add = Some(name),
            3 | 4 => line.remove = Some(name),
            5 => line.add_learner = Some(name),
            _ if config.changes == Changes::Single => line.add = Some(name),
            _ => {
                let voters = rng.one_of(&[1, 2, 3, 3]).min(u64::from(config.nodes));
                let others = (0..voters).map(|step| (number + step) % u64::from(config.nodes));
                line.members = Some(others.map(|number| format!("n{}", number + 1)).collect());
            }
        }
        load.reconfigure.push(line);
    }
}
