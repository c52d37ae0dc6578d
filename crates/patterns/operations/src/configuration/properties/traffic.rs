//! How many messages the centre and its instances need while nothing goes wrong.
//!
//! Timeouts and polls hide mistakes: an instance whose watch never works still gets every revision, only at a higher cost. So messages are
//! counted from the moment at which all instances are in touch with a server, and compared with the time and the changes since then.

use super::{FRUGAL, Watchman, at_most};
use crate::configuration::TIMEOUTS;
use crate::configuration::config::Follow;
use crate::configuration::message::Msg;
use faultlab_check::Findings;
use faultlab_core::engine::{Span, Time};
use faultlab_core::sim::World;

/// The kinds of messages that are counted.
pub(super) const KINDS: [&str; 4] = ["get", "await", "news", "copied"];

/// The counts at the beginning of the time that is judged.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Traffic {
    since: Time,
    sent: [u64; 4],
    timeouts: u64,
}

impl Watchman {
    /// Compares the messages of a fault-free period with the settings.
    pub(super) fn count_messages(&mut self, sent: [u64; 4], healed: Time, world: &World<Msg>, findings: &mut Findings) {
        let (config, now) = (&self.config, world.now());
        let (timeouts, delays) = (world.stats().note(TIMEOUTS.name), world.slowest().times(6));
        let before = self.traffic;
        if before.since < self.in_touch(healed, world) + config.cycle() {
            self.traffic = Traffic { since: now, sent, timeouts };
            return;
        }
        if !self.answers_in_time(world) {
            return;
        }
        let span = now.since(before.since);
        if timeouts > before.timeouts {
            return findings
                .violated(&FRUGAL, format!("a question timed out, after {} without a fault", now.since(healed)));
        }
        let instances = config.all_instances().filter(|node| world.is_up(*node)).count() as u64;
        let most =
            |every: Span| (span + span / 10 + delays).as_nanos() / world.on_fastest_clock(every).as_nanos().max(1) + 1;
        let least = |every: Span| (span.as_nanos() / (at_most(every, world) + delays).as_nanos()).saturating_sub(1);
        let spreads = config.known_within() + delays.times(config.servers.into());
        let (changes, hard) = self.account.changes_after(before.since, spreads, config.retention);
        let (cycles, pulls) = (most(config.cycle()), config.pull_every.map_or(0, most));
        let [gets, awaits, news] = match config.follow {
            Follow::Poll => [cycles, 0, 0],
            Follow::LongPoll => [changes, cycles + changes, changes],
            Follow::Blocking => [0, cycles + changes, 0],
            // A ping can cross a change, which is then sent again.
            Follow::Watch => [2 * hard, cycles + 2 * hard, 2 * changes + hard],
        };
        let copies = changes * u64::from(config.servers - 1) * (2 + delays.as_nanos() / config.copy_every.as_nanos());
        // A server that an instance has left after a timeout keeps its watch for as long as changes come.
        let tellers = if timeouts > 0 && config.follow == Follow::Watch { config.servers } else { 1 };
        let allowed = [
            instances * config.pull_every.map_or(0, least)..=instances * (gets + pulls),
            0..=instances * awaits,
            // A server does not know which instances are down.
            0..=u64::from(config.instances) * u64::from(tellers) * news,
            0..=copies,
        ];
        for (place, allowed) in allowed.into_iter().enumerate() {
            let (kind, count) = (KINDS[place], sent[place] - before.sent[place]);
            if !allowed.contains(&count) {
                let (least, most) = allowed.into_inner();
                let seen = format!("{count} messages of the kind `{kind}` were sent in {span} with {changes} changes");
                findings.violated(&FRUGAL, format!("{seen}, and the settings call for {least} to {most}"));
            }
        }
    }
}
