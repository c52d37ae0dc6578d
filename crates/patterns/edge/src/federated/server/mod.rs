//! The server, in two forms: [`Rounds`] waits for its clients, and [`Buffered`] does not. This file has what both need.

mod buffered;
mod rounds;

pub use buffered::Buffered;
pub use rounds::Rounds;

use super::message::{Checkpoint, Job, Msg, Timer};
use super::{Bug, DISCARDED_ROUNDS, Federation, MODELS, USED_UPDATES};
use faultlab_core::actor::{Context, StateLines};
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_scenario::kit::Vector;

/// The requests that have no answer yet, one for each client at most.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Requests(OrderedMap<NodeId, Msg>);

impl Requests {
    fn ask(&mut self, client: NodeId, request: Msg, ctx: &mut Context<Msg>) {
        ctx.send(client, request.clone());
        self.0.insert(client, request);
    }

    /// The request that a message from this client refers to, if it is still open.
    fn open(&self, client: NodeId, job: Job) -> Option<&Msg> {
        self.0.get(&client).filter(|request| request.job() == job)
    }

    fn repeat(&self, client: NodeId, job: Job, ctx: &mut Context<Msg>) {
        if let Some(request) = self.open(client, job) {
            ctx.send(client, request.clone());
        }
    }

    /// Repeats small requests. A model is sent again only to a client that says that it is idle.
    fn retry(&self, federation: &Federation, ctx: &mut Context<Msg>) {
        for (client, request) in self.0.iter() {
            ctx.send(*client, if let Msg::Train { job, .. } = request { Msg::Poll(*job) } else { request.clone() });
        }
        if !federation.is_finished(ctx.disk()) {
            ctx.arm(Timer::Retry, federation.config.retry);
        }
    }

    fn describe(&self, checkpoint: &Checkpoint, lines: &mut StateLines) {
        lines.number("round", checkpoint.round);
        lines.number("models", checkpoint.version.into());
        let clients: Vec<_> = self.0.keys().collect();
        lines.line("waits for", &clients, |words| words.shown(&clients));
    }
}

/// So many of these clients, at random.
fn select(mut clients: Vec<NodeId>, count: usize, ctx: &mut Context<Msg>) -> Vec<NodeId> {
    while clients.len() > count {
        clients.swap_remove(ctx.choose(clients.len() as u64) as usize);
    }
    clients
}

/// Whether updates with these numbers of rows have a mean.
fn has_rows(mut rows: impl Iterator<Item = u32>, federation: &Federation) -> bool {
    rows.any(|rows| rows > 0) || federation.config.has(Bug::ZeroRows)
}

/// Begins a round with the last checkpoint's model. Its number is new, so answers from before a crash do not count.
fn restore(federation: &Federation, ctx: &mut Context<Msg>) {
    let last = ctx.disk();
    let model = if last.round == 0 { Vector::zeros(federation.task.weights()) } else { last.model.clone() };
    ctx.write(Checkpoint { round: last.round + 1, version: last.version, model, used: Vec::new() });
}

/// Ends a round: with the aggregate of these updates, or without a new model.
fn checkpoint(aggregate: Option<Vector>, used: Vec<(NodeId, Job)>, ctx: &mut Context<Msg>) {
    let last = ctx.disk().clone();
    let round = last.round + 1;
    match aggregate {
        Some(change) => {
            ctx.count(MODELS, 1);
            ctx.count(USED_UPDATES, used.len() as u64);
            ctx.write(Checkpoint { round, version: last.version + 1, model: last.model.plus(&change, 1.0), used });
        }
        None => {
            ctx.count(DISCARDED_ROUNDS, 1);
            ctx.write(Checkpoint { round, used: Vec::new(), ..last });
        }
    }
}
