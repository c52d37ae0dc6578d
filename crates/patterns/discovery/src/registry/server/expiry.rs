//! Who is no longer listed, because its lease has ended.

use super::replicated::Open;
use super::{Hold, Server};
use crate::registry::counters::EXPIRIES;
use crate::registry::message::{Msg, Timer, serial};
use crate::registry::name::{Occupant, Service};
use crate::registry::store::Command;
use faultlab_consensus::raft::message::CoreOp;
use faultlab_core::actor::Context;

/// How many intervals of its pings a watcher may be silent before it is forgotten.
const SILENCE: u64 = 10;

impl Server {
    /// The time to look has come.
    pub(super) fn sweep(&mut self, ctx: &mut Context<Msg>) {
        ctx.arm(Timer::Sweep, self.config.sweep);
        self.watches.forget_silent(self.config.ping_every.times(SILENCE), ctx.clock());
        if self.minds_leases() {
            let all = self.ended_leases(ctx);
            if !all.is_empty() {
                self.expire(all, ctx);
            }
        }
    }

    /// Whose lease has ended, as far as self-preservation lets it count.
    fn ended_leases(&mut self, ctx: &Context<Msg>) -> Vec<(Service, Occupant)> {
        let now = ctx.clock();
        let overdue: Vec<Occupant> = self.leases.overdue(now).collect();
        let known = self.catalog().len();
        let allowed = match &mut self.preservation {
            Some(preservation) if !overdue.is_empty() => preservation.allows(known, now),
            _ => usize::MAX,
        };
        let ended = |(_, occupant, _): &(Service, Occupant, _)| overdue.contains(occupant);
        let all: Vec<_> = self.catalog().records().filter(ended).map(|(service, it, _)| (service, it)).collect();
        // An instance that was replaced at its address is not listed any more, so its lease does not matter.
        let replaced = |occupant: &&Occupant| !all.iter().any(|(_, listed)| listed == *occupant);
        overdue.iter().filter(replaced).for_each(|occupant| self.leases.end(*occupant));
        self.heard.keeps_overdue = all.len() > allowed;
        let all: Vec<_> = all.into_iter().take(allowed).collect();
        self.heard.looks += 1;
        self.heard.expired = (all.len(), known);
        all
    }

    fn expire(&mut self, all: Vec<(Service, Occupant)>, ctx: &mut Context<Msg>) {
        ctx.count(EXPIRIES, all.len() as u64);
        match &self.hold {
            Hold::Local(_) => {
                self.apply_here(&Command::Expire(all), ctx);
            }
            Hold::Log(_) => {
                let ending: Vec<_> = all.iter().map(|(_, occupant)| *occupant).collect();
                // A renewal that was confirmed from now on would be undone when the log applies the expiry.
                ending.iter().for_each(|occupant| self.leases.begin_to_end(*occupant));
                self.proposed += 1;
                let sequence = serial(self.boot, self.proposed);
                let client = ctx.id();
                let command = Command::Expire(all);
                self.ask(Open::Expiry(ending), CoreOp::Propose { client, sequence, command }, ctx);
            }
        }
    }
}
