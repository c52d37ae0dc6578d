//! The desk, a bank, a customer. What they decide is the lesson's part; this file does it.

use super::*;

/// Collects votes and decides: the coordinator.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Coordinator {
    pub(super) version: Version,
    pub(super) voting: OrderedMap<Id, [Option<Vote>; 2]>,
    /// Who has done what was decided.
    pub(super) done: OrderedSet<(Id, NodeId)>,
}

impl Coordinator {
    fn decide(&mut self, id: Id, waited: bool, ctx: &mut Context<Msg>) {
        let Some(votes) = self.voting.get(&id) else { return };
        let what = PART.get(self.version).on_votes(*votes, waited);
        if what.is_empty() {
            return;
        }
        self.voting.remove(&id);
        ctx.disarm(Alarm::Waited(id));
        for what in what {
            match what {
                Desk::Write(decision) => {
                    ctx.count(ABORTS_WRITTEN, (decision == Decision::Abort).into());
                    ctx.write(Record::Decided(id, decision));
                }
                Desk::Tell(decision) => tell(id, decision, ctx),
            }
        }
    }

    fn is_done(&mut self, id: Id, bank: NodeId, ctx: &mut Context<Msg>) {
        self.done.insert((id, bank));
        if ctx.disk().log.contains_key(&id) && BANKS.iter().all(|bank| self.done.contains(&(id, *bank))) {
            // Neither bank will ask about it any more.
            ctx.write_lazily(Record::Over(id));
        }
    }
}

fn tell(id: Id, decision: Decision, ctx: &mut Context<Msg>) {
    for bank in BANKS {
        ctx.send(bank, Msg::Decide(id, decision));
    }
    ctx.send(customer(id), Msg::Answer(id, decision));
}

impl Actor<Msg> for Coordinator {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        for (id, written) in ctx.disk().log.clone() {
            if let Some(decision) = PART.get(self.version).recover(Some(written), false) {
                tell(id, decision, ctx);
            }
        }
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match message {
            Msg::Order(transfer) => {
                self.voting.insert(transfer.id, [None; 2]);
                BANKS.iter().for_each(|bank| ctx.send(*bank, Msg::Prepare(transfer)));
                ctx.arm(Alarm::Waited(transfer.id), ENOUGH);
            }
            Msg::Vote(id, vote) => {
                let place = BANKS.iter().position(|bank| *bank == from);
                if let (Some(votes), Some(place)) = (self.voting.get_mut(&id), place) {
                    votes[place] = Some(vote);
                    self.decide(id, false, ctx);
                }
            }
            Msg::Ask(id) => {
                let written = ctx.disk().log.get(&id).copied();
                let said = PART.get(self.version).recover(written, self.voting.contains_key(&id));
                if let Some(decision) = said {
                    ctx.send(from, Msg::Decide(id, decision));
                }
            }
            Msg::Settled(id) => self.is_done(id, from, ctx),
            _ => {}
        }
    }

    fn on_timer(&mut self, alarm: Alarm, ctx: &mut Context<Msg>) {
        if let Alarm::Waited(id) = alarm {
            ctx.arm(alarm, ENOUGH);
            self.decide(id, true, ctx);
        }
    }

    fn role(&self) -> &'static str {
        "desk"
    }
}

/// Promises and settles: a participant.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Participant {
    pub(super) version: Version,
    /// Since when it has been in doubt about what it has not heard of in time.
    pub(super) doubts: OrderedMap<Id, LocalTime>,
}

impl Participant {
    fn perform(&mut self, id: Id, change: i64, what: Vec<Bank>, ctx: &mut Context<Msg>) {
        for what in what {
            match what {
                Bank::Promise => {
                    ctx.write(Record::Promised(id, change));
                    ctx.arm(Alarm::Silence(id), SILENCE);
                }
                Bank::Vote(vote) => ctx.send(DESK, Msg::Vote(id, vote)),
                Bank::Ask => ctx.send(DESK, Msg::Ask(id)),
                Bank::Settle(decision) => self.settle(id, decision, ctx),
            }
        }
    }

    fn settle(&mut self, id: Id, decision: Decision, ctx: &mut Context<Msg>) {
        let promised = ctx.disk().promised.contains_key(&id);
        if promised || (decision == Decision::Commit && !ctx.disk().has_settled(id)) {
            // What it has no record of, it cannot carry out.
            ctx.write(Record::Settled(id, if promised { decision } else { Decision::Abort }));
            ctx.disarm(Alarm::Silence(id));
        }
        if let Some(since) = self.doubts.remove(&id) {
            ctx.count(DOUBTS, 1);
            ctx.count(DOUBT_MS, ctx.clock().since(since).as_nanos() / 1_000_000);
        }
        ctx.send(DESK, Msg::Settled(id));
    }
}

impl Actor<Msg> for Participant {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        for id in ctx.disk().promised.clone().into_keys() {
            ctx.arm(Alarm::Silence(id), SILENCE);
        }
    }

    fn on_message(&mut self, _: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match message {
            Msg::Prepare(Transfer { id, from, amount })
                if !ctx.disk().promised.contains_key(&id) && !ctx.disk().has_settled(id) =>
            {
                let change = if from == ctx.id() { -amount } else { amount };
                let what = PART.get(self.version).on_prepare(ctx.disk().allows(id, change));
                self.perform(id, change, what, ctx);
            }
            Msg::Decide(id, decision) => self.settle(id, decision, ctx),
            _ => {}
        }
    }

    fn on_timer(&mut self, alarm: Alarm, ctx: &mut Context<Msg>) {
        if let Alarm::Silence(id) = alarm
            && let Some(change) = ctx.disk().promised.get(&id).copied()
        {
            self.doubts.entry(id).or_insert(ctx.clock());
            ctx.arm(alarm, SILENCE);
            self.perform(id, change, PART.get(self.version).on_silence(), ctx);
        }
    }

    fn role(&self) -> &'static str {
        "bank"
    }
}

/// Orders one transfer after the other.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Customer {
    pub(super) version: Version,
    pub(super) open: Option<(OpId, Id)>,
}

impl Customer {
    fn end(&mut self, told: Told, ctx: &mut Context<Msg>) {
        if let Some((op, _)) = self.open.take() {
            ctx.disarm(Alarm::NoAnswer);
            ctx.reply(op, told);
        }
    }
}

impl Actor<Msg> for Customer {
    fn on_op(&mut self, op: OpId, transfer: Transfer, ctx: &mut Context<Msg>) {
        self.open = Some((op, transfer.id));
        ctx.send(DESK, Msg::Order(transfer));
        ctx.arm(Alarm::NoAnswer, PATIENCE);
    }

    fn on_message(&mut self, _: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        if let (Msg::Answer(id, decision), Some((_, open))) = (message, self.open)
            && id == open
        {
            self.end(if decision == Decision::Commit { Told::Done } else { Told::Refused }, ctx);
        }
    }

    fn on_timer(&mut self, _: Alarm, ctx: &mut Context<Msg>) {
        self.end(PART.get(self.version).on_no_answer(), ctx);
    }

    fn role(&self) -> &'static str {
        "customer"
    }
}
