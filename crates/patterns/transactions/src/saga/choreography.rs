//! A saga without an orchestrator: each participant does its part and passes the saga on.
//!
//! The saga travels with its steps, like a parcel with a routing slip. On the way forward, each participant takes its step and passes
//! the saga to the next one. The last participant sends it back to have all steps made final, and a participant that fails sends it
//! back to have them compensated. The saga ends when it has returned to the first participant. A participant writes what it must pass
//! on to its disk before any other node learns that it has taken its step, and sends it again until the receiver has taken it over:
//! an outbox with one receiver.

use super::bugs::Bug;
use super::disk::{Due, Hop, Write};
use super::message::{Msg, Timer};
use super::participant::{Call, Participant};
use super::slip::Slip;
use super::{
    CALLS_AGAIN, CALLS_FAILED, COMPENSATIONS, SAGAS_COMPENSATED, SAGAS_DONE, SAGAS_STARTED, SAGAS_TURNED_BACK,
    STEPS_FAILED, STEPS_TRIED,
};
use crate::barrier::Phase;
use crate::business::DealId;
use faultlab_core::actor::Context;
use faultlab_core::engine::NodeId;

/// A saga on its way to a participant.
#[derive(Clone, Debug)]
pub(super) struct Parcel {
    pub(super) deal: DealId,
    /// Which way it goes.
    pub(super) phase: Phase,
    /// The receiver's place among the steps.
    pub(super) place: usize,
    pub(super) slip: Slip,
}

impl Parcel {
    /// The same saga at another place, or on another way.
    fn at(&self, phase: Phase, place: usize) -> Self {
        Self { phase, place, ..self.clone() }
    }

    fn is_last(&self) -> bool {
        self.place + 1 == self.slip.len()
    }

    fn message(&self) -> Msg {
        Msg::Pass { deal: self.deal, phase: self.phase, place: self.place as u8, slip: self.slip.clone() }
    }

    /// What its receiver has to do.
    fn call(&self) -> Call {
        let lines = self.slip.steps[self.place].lines.clone();
        Call { deal: self.deal, phase: self.phase, place: self.place as u8, lines, retriable: false }
    }
}

/// An application brings a saga to the participant of its first step, or asks what became of it.
pub(super) fn on_start(me: &Participant, client: NodeId, deal: DealId, slip: Slip, ctx: &mut Context<Msg>) {
    if !me.config.choreographed() || slip.place_of(ctx.id()) != Some(0) {
        return;
    }
    let hops = &ctx.disk().hops;
    if let Some(done) = hops.ended.get(&deal).copied() {
        return ctx.send(client, Msg::Ended { deal, done });
    }
    let begun = hops.begun.contains_key(&deal);
    if begun && hops.passed.contains(deal) {
        return;
    }
    if !begun {
        ctx.count(SAGAS_STARTED, 1);
        ctx.write(Write::Begin { deal, client, slip: slip.clone() });
    }
    step(me, &Parcel { deal, phase: Phase::Forward, place: 0, slip }, ctx);
}

/// A neighbour passes a saga on. If this participant has taken it over already, it only confirms that again. Taking over includes passing
/// the saga on: a crash may keep the step and lose the record of passing it on.
pub(super) fn on_pass(me: &Participant, from: NodeId, parcel: &Parcel, ctx: &mut Context<Msg>) {
    let Parcel { deal, phase, .. } = *parcel;
    let books = &ctx.disk().books;
    let failed = phase == Phase::Forward && books.failed.contains(&deal);
    let passed = ctx.disk().hops.passed.get(deal).is_some_and(|way| phase == Phase::Forward || *way == phase);
    let taken_over = passed && (failed || books.barrier.rows(deal).has(phase) && !me.config.has(Bug::RefundTwice));
    match phase {
        _ if taken_over => {}
        Phase::Forward => step(me, parcel, ctx),
        // A compensation that fails for the moment is not taken over: it will be passed again.
        _ if !finish(me, parcel, ctx) => return,
        _ => {}
    }
    ctx.send(from, Msg::Passed { deal, phase });
}

/// Takes the step and passes the saga on, or back.
fn step(me: &Participant, parcel: &Parcel, ctx: &mut Context<Msg>) {
    ctx.count(STEPS_TRIED, 1);
    let next = parcel.at(Phase::Forward, parcel.place + 1);
    if me.config.has(Bug::PassBeforeDurable) && !parcel.is_last() {
        ctx.send(next.slip.node(next.place), next.message());
    }
    if !me.perform(parcel.call(), ctx) {
        ctx.count(STEPS_FAILED, 1);
        ctx.count(SAGAS_TURNED_BACK, 1);
        return before(me, &parcel.at(Phase::Back, parcel.place), ctx);
    }
    match parcel.is_last() {
        false => pass(me, &next, ctx),
        true => {
            finish(me, &parcel.at(Phase::Onward, parcel.place), ctx);
        }
    }
}

/// Compensates the step or makes it final, and passes the saga to the one before. Tells whether it did.
fn finish(me: &Participant, parcel: &Parcel, ctx: &mut Context<Msg>) -> bool {
    let done = me.perform(parcel.call(), ctx);
    match (done, parcel.phase) {
        (false, _) => ctx.count(CALLS_FAILED, 1),
        (true, Phase::Back) => ctx.count(COMPENSATIONS, 1),
        (true, _) => {}
    }
    if done {
        before(me, parcel, ctx);
    }
    done
}

/// Passes the saga to the one before; the first participant ends it.
fn before(me: &Participant, parcel: &Parcel, ctx: &mut Context<Msg>) {
    if parcel.place > 0 {
        return pass(me, &parcel.at(parcel.phase, parcel.place - 1), ctx);
    }
    let deal = parcel.deal;
    let Some((client, _)) = ctx.disk().hops.begun.get(&deal) else { return };
    let client = *client;
    let done = parcel.phase == Phase::Onward;
    ctx.write(Write::Back { deal, done });
    ctx.count(if done { SAGAS_DONE } else { SAGAS_COMPENSATED }, 1);
    ctx.send(client, Msg::Ended { deal, done });
}

/// Passes the saga to its next place, and repeats this until the participant there has taken it over.
fn pass(me: &Participant, parcel: &Parcel, ctx: &mut Context<Msg>) {
    let due = Due { at: ctx.clock() + me.config.retry_interval, interval: me.config.retry_interval.times(2), again: 0 };
    let Parcel { deal, phase, place, slip } = parcel.clone();
    ctx.write(Write::Hop { deal, hop: Box::new(Hop { phase, place: place as u8, slip, due }) });
    ctx.send(parcel.slip.node(parcel.place), parcel.message());
}

/// The neighbour has taken the saga over.
pub(super) fn on_passed(deal: DealId, phase: Phase, ctx: &mut Context<Msg>) {
    if ctx.disk().hops.open.get(&deal).is_some_and(|hop| hop.phase == phase) {
        ctx.write(Write::Passed { deal });
    }
}

/// Passes the sagas again that the next participant has not taken over.
pub(super) fn scan(me: &Participant, ctx: &mut Context<Msg>) {
    let now = ctx.clock();
    let due = ctx.disk().hops.open.iter().filter(|(_, hop)| hop.due.at <= now);
    let due: Vec<(DealId, Hop)> = due.map(|(deal, hop)| (*deal, hop.clone())).collect();
    for (deal, Hop { phase, place, slip, due }) in due {
        ctx.count(CALLS_AGAIN, 1);
        let Due { interval, again, .. } = due;
        let due = Due { at: now + interval, interval: interval.times(2), again: again + 1 };
        ctx.write(Write::Later { deal, due });
        ctx.send(slip.node(usize::from(place)), Msg::Pass { deal, phase, place, slip });
    }
    resume(me, ctx);
    ctx.arm(Timer::Scan, me.config.scan_interval);
}

/// A crash of the first participant may keep its step and lose the record of passing the saga on. The application may not ask again.
fn resume(me: &Participant, ctx: &mut Context<Msg>) {
    let hops = &ctx.disk().hops;
    let stranded = hops.begun.iter().filter(|(deal, _)| !hops.passed.contains(**deal));
    let stranded: Vec<_> = stranded.map(|(deal, (_, slip))| (*deal, slip.clone())).collect();
    for (deal, slip) in stranded {
        step(me, &Parcel { deal, phase: Phase::Forward, place: 0, slip }, ctx);
    }
}
