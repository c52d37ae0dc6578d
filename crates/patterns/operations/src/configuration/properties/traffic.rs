//! How many messages the centre and its instances need while nothing goes wrong.
//!
//! Timeouts and polls hide mistakes: an instance whose watch never works still gets every revision, only at a higher cost. So timeouts
//! and questions are counted from the moment at which all instances are in touch with a server.

use super::{FRUGAL, Watchman};
use crate::configuration::TIMEOUTS;
use crate::configuration::message::Msg;
use faultlab_check::{Findings, GoodPath};
use faultlab_core::engine::{Span, Time};
use faultlab_core::sim::World;
use faultlab_core::text;

/// The counts at the beginning of the time that is judged.
#[derive(Clone, Copy, Debug, Default)]
pub(super) struct Traffic {
    since: Time,
    questions: u64,
    timeouts: u64,
}

impl Watchman {
    /// Compares the messages of a fault-free period with the settings.
    pub(super) fn count_messages(&mut self, healed: Time, world: &World<Msg>, findings: &mut Findings) {
        let (config, now) = (&self.config, world.now());
        let (timeouts, delays) = (world.stats().note(TIMEOUTS.name), world.slowest().times(6));
        let questions = GoodPath::sent(world.stats(), "get") + GoodPath::sent(world.stats(), "await");
        let before = self.traffic;
        if before.since < self.in_touch(healed, world) + config.cycle() {
            self.traffic = Traffic { since: now, questions, timeouts };
            return;
        }
        if !self.answers_in_time(world) {
            return;
        }
        let span = now.since(before.since);
        if timeouts > before.timeouts {
            return findings
                .violated(&FRUGAL, text!("a question timed out, after {} without a fault", now.since(healed)));
        }
        let spreads = config.known_within() + delays.times(config.servers.into());
        let (changes, _) = self.account.changes_after(before.since, spreads, config.retention);
        // How many questions a change costs is the choice of an implementation, so the count begins anew.
        if changes > 0 {
            self.traffic = Traffic { since: now, questions, timeouts };
            return;
        }
        let intervals =
            |every: Span| (span + span / 10 + delays).as_nanos() / world.on_fastest_clock(every).as_nanos().max(1) + 1;
        let instances = config.all_instances().filter(|node| world.is_up(*node)).count() as u64;
        let allowed = instances * (intervals(config.cycle()) + config.pull_every.map_or(0, intervals));
        let asked = questions - before.questions;
        if asked > allowed {
            let text = text!("instances asked {asked} times in {span} without a change, and {allowed} are enough");
            findings.violated(&FRUGAL, text);
        }
    }
}
