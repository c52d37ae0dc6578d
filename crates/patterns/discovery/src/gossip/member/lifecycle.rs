//! Starting, joining and leaving.
//!
//! The first members know each other from the beginning. Every later start is a join: the member knows only the seeds. It has also
//! forgotten its incarnation, and catches up when it refutes what the others remember about it.

use super::{Member, Phase};
use crate::gossip::Detector;
use crate::gossip::message::{Change, Intent, Msg, Timer};
use crate::gossip::view::{Record, Status, View};
use faultlab_core::actor::{Context, OpId};
use faultlab_core::engine::{NodeId, Span};

/// How many rounds of gossip a member stays after it has announced that it leaves: 1 s by default, as in Serf.
const FAREWELL_ROUNDS: u64 = 5;

impl Member {
    pub(super) fn start(&mut self, ctx: &mut Context<Msg>) {
        match ctx.disk().0 {
            Some(Intent { inside: true, tag, .. }) => self.join(Record { tag, ..Record::FIRST }, ctx),
            Some(_) => {}
            None => {
                let inside = self.own().is_live();
                ctx.write(Intent { inside, ..Intent::default() });
                if inside {
                    self.found(ctx);
                }
            }
        }
    }

    /// Begins as one of the first members.
    fn found(&mut self, ctx: &mut Context<Msg>) {
        self.phase = Phase::Joined;
        self.start_timers(ctx);
        ctx.arm(Timer::Reconnect, Span::ZERO..=self.config.reconnect_interval);
        if self.config.detector != Detector::Swim {
            for node in self.others_after(self.id) {
                self.await_heartbeat(node, ctx);
            }
        }
    }

    fn join(&mut self, own: Record, ctx: &mut Context<Msg>) {
        *self = Self::new(self.id, self.config.clone(), View::new(self.config.nodes(), 0));
        self.phase = Phase::Joining;
        self.announce(own, ctx);
        self.start_timers(ctx);
        self.reconnect(ctx);
    }

    /// Each timer begins at a random moment, so that the members do not send in bursts.
    fn start_timers(&mut self, ctx: &mut Context<Msg>) {
        ctx.arm(Timer::Period, Span::ZERO..=self.config.probe_interval);
        ctx.arm(Timer::Sync, Span::ZERO..=self.config.sync_period(self.view.live()));
        if self.config.election.is_some() {
            ctx.arm(Timer::Election, Span::ZERO..=self.config.probe_interval);
        }
        self.resume_gossip(ctx);
        self.report(ctx);
    }

    pub(super) fn on_command(&mut self, from: NodeId, id: OpId, change: Change, ctx: &mut Context<Msg>) {
        let mut intent = ctx.disk().0.unwrap_or_default();
        if id > intent.command {
            intent.command = id;
            match change {
                Change::Join => intent.inside = true,
                Change::Leave => intent.inside = false,
                Change::Kill => {
                    intent.inside = false;
                    self.phase = Phase::Outside;
                }
                Change::Tag(tag) => intent.tag = tag,
            }
            ctx.write(intent);
            self.follow(intent, ctx);
        }
        // A repeated command is acknowledged again, because the first answer may be lost.
        if id == intent.command {
            ctx.send(from, Msg::Done(id));
        }
    }

    /// Tells the cluster what the operator has changed.
    fn follow(&mut self, Intent { inside, tag, .. }: Intent, ctx: &mut Context<Msg>) {
        let alive = Record { incarnation: self.own().incarnation + 1, status: Status::Alive, tag };
        match (self.is_inside(), inside) {
            (false, false) => {}
            (false, true) => {
                // A member that was killed while it was leaving still has this timer.
                ctx.disarm(Timer::Depart);
                self.join(alive, ctx);
            }
            (true, true) => {
                self.announce(alive, ctx);
                self.report(ctx);
                ctx.disarm(Timer::Depart);
            }
            (true, false) => {
                self.announce(alive.with(Status::Left), ctx);
                self.ballot.leader = None;
                ctx.arm(Timer::Depart, self.config.gossip_interval * FAREWELL_ROUNDS);
            }
        }
    }
}
