//! Synchronous training: select clients, wait for their updates, aggregate.

use super::{Requests, checkpoint, has_rows, restore, select};
use crate::federated::config::Secure;
use crate::federated::learning::aggregate;
use crate::federated::masks::{self, Member, Share};
use crate::federated::message::{Change, Checkpoint, Job, Msg, Timer};
use crate::federated::{Bug, Federation, LATE_UPDATES};
use faultlab_core::actor::{Actor, Context, StateLines};
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_scenario::kit::Fixed;
use faultlab_scenario::kit::Vector;
use std::sync::Arc;

/// A server that trains in rounds.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Rounds {
    federation: Fixed<Federation>,
    round: Round,
    /// The clients whose last update was late.
    late: OrderedSet<NodeId>,
}

/// What the server has gathered in this round.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Round {
    job: Job,
    phase: Phase,
    is_overdue: bool,
    requests: Requests,
    cohort: Vec<Member>,
    /// In the order of the clients, so that sums do not depend on the order of arrival.
    updates: OrderedMap<NodeId, (Job, Change, u32)>,
    reveals: OrderedMap<NodeId, Vec<Share>>,
}

/// Only secure aggregation has `Sharing` and `Unmasking`. Each phase has the whole deadline.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
enum Phase {
    Sharing,
    Training,
    Unmasking,
    #[default]
    Finished,
}

impl Rounds {
    pub(in crate::federated) fn new(federation: &Fixed<Federation>) -> Self {
        Self { federation: federation.clone(), round: Round::default(), late: OrderedSet::new() }
    }

    fn begin_round(&mut self, ctx: &mut Context<Msg>) {
        self.round = Round { job: Job { round: ctx.disk().round, turn: 0 }, ..Round::default() };
        if self.federation.is_finished(ctx.disk()) {
            return ctx.disarm(Timer::Deadline);
        }
        let clients = select(self.federation.clients().collect(), self.federation.per_round(), ctx);
        match self.federation.config.secure {
            Secure::Off => self.train(clients, ctx),
            _ => self.begin_phase(Phase::Sharing, clients, &Msg::Invite(self.round.job), ctx),
        }
    }

    fn train(&mut self, clients: Vec<NodeId>, ctx: &mut Context<Msg>) {
        let model = ctx.disk().model.clone();
        let cohort = self.round.cohort.as_slice().into();
        let request = Msg::Train { job: self.round.job, model, cohort, bytes: self.federation.bytes() };
        self.begin_phase(Phase::Training, clients, &request, ctx);
    }

    fn ask_to_unmask(&mut self, ctx: &mut Context<Msg>) {
        let survivors: Arc<[NodeId]> = self.round.updates.keys().copied().collect();
        self.begin_phase(Phase::Unmasking, survivors.to_vec(), &Msg::Unmask(self.round.job, survivors), ctx);
    }

    fn begin_phase(&mut self, phase: Phase, clients: Vec<NodeId>, request: &Msg, ctx: &mut Context<Msg>) {
        let config = &self.federation.config;
        self.round.phase = phase;
        self.round.is_overdue = false;
        self.round.requests = Requests::default();
        for client in clients {
            let mut request = request.clone();
            if let Msg::Train { job, .. } = &mut request {
                job.round -= u64::from(config.has(Bug::StaleRound) && self.late.contains(&client));
            }
            self.round.requests.ask(client, request, ctx);
        }
        ctx.arm(Timer::Deadline, config.deadline);
        ctx.arm(Timer::Retry, config.retry);
    }

    fn on_update(&mut self, from: NodeId, update: (Job, Change, u32), ctx: &mut Context<Msg>) {
        let config = &self.federation.config;
        let round = &mut self.round;
        let is_current = update.0 == round.job || config.has(Bug::LateUpdate);
        if is_current && round.updates.contains_key(&from) {
            return;
        }
        if is_current && round.phase == Phase::Training && round.requests.0.remove(&from).is_some() {
            self.late.remove(&from);
            round.updates.insert(from, update);
        } else if is_current && round.phase == Phase::Unmasking && config.has(Bug::BothSecrets) {
            round.updates.insert(from, update);
            round.reveals.clear();
            self.ask_to_unmask(ctx);
        } else {
            self.late.insert(from);
            ctx.count(LATE_UPDATES, 1);
        }
    }

    /// Ends the phase if it has its answers, can get no more, or has passed its deadline.
    fn advance(&mut self, ctx: &mut Context<Msg>) {
        let config = &self.federation.config;
        let round = &self.round;
        let least = config.min_updates as usize;
        let (answers, goal) = match round.phase {
            Phase::Sharing => (round.cohort.len(), usize::MAX),
            Phase::Training => (round.updates.len(), config.goal.map_or(usize::MAX, |goal| goal as usize)),
            Phase::Unmasking => (round.reveals.len(), least),
            Phase::Finished => return,
        };
        if answers < goal && !round.requests.0.is_empty() && !round.is_overdue {
            return;
        }
        let has_mean = has_rows(round.updates.values().map(|(_, _, rows)| *rows), &self.federation);
        match round.phase {
            _ if answers < least => self.end_round(None, ctx),
            Phase::Sharing => self.train(round.cohort.iter().map(|member| member.client).collect(), ctx),
            _ if !has_mean => self.end_round(None, ctx),
            Phase::Training if config.secure == Secure::Shares => self.ask_to_unmask(ctx),
            _ => self.end_round(self.aggregate(), ctx),
        }
    }

    fn aggregate(&self) -> Option<Vector> {
        let config = &self.federation.config;
        let mut plain = Vec::new();
        let mut masked = Vec::new();
        for (client, (_, change, rows)) in self.round.updates.iter() {
            match change {
                Change::Plain(change) => plain.push((change.clone(), *rows)),
                Change::Masked(change) => masked.push((*client, change)),
            }
        }
        if config.secure == Secure::Off {
            return Some(aggregate(&plain, config));
        }
        let reveals: Vec<&[Share]> = self.round.reveals.values().map(Vec::as_slice).collect();
        masks::unmask(&masked, &self.round.cohort, &reveals, config)
    }

    fn end_round(&mut self, aggregate: Option<Vector>, ctx: &mut Context<Msg>) {
        let used = self.round.updates.iter().map(|(client, (job, ..))| (*client, *job)).collect();
        checkpoint(aggregate, used, ctx);
        self.begin_round(ctx);
    }
}

impl Actor<Msg> for Rounds {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        restore(&self.federation, ctx);
        self.begin_round(ctx);
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        let round = &mut self.round;
        let is_awaited = round.requests.open(from, message.job()).is_some();
        match (message, round.phase) {
            (Msg::Update { job, change, rows, .. }, _) => self.on_update(from, (job, change, rows), ctx),
            (Msg::Idle(job), _) => return round.requests.repeat(from, job, ctx),
            (Msg::Shares(_, member), Phase::Sharing) if is_awaited => {
                round.requests.0.remove(&from);
                round.cohort.push(member);
            }
            (Msg::Reveal(_, shares), Phase::Unmasking) if is_awaited => {
                round.requests.0.remove(&from);
                round.reveals.insert(from, shares);
            }
            (Msg::Decline(_), _) if is_awaited => _ = round.requests.0.remove(&from),
            _ => return,
        }
        self.advance(ctx);
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        if timer == Timer::Retry {
            return self.round.requests.retry(&self.federation, ctx);
        }
        self.round.is_overdue = true;
        if !self.federation.config.has(Bug::WaitsAfterDeadline) {
            self.advance(ctx);
        }
    }

    fn role(&self) -> &'static str {
        "server"
    }

    fn describe(&self, checkpoint: &Checkpoint, lines: &mut StateLines) {
        lines.line("phase", self.round.phase, |words| words.shown(&self.round.phase));
        self.round.requests.describe(checkpoint, lines);
    }
}
