//! A replica: serves its clients from its own document. `exchange` has what it says to its peers.

mod exchange;
mod log;
mod show;

use super::disk::{Disk, Record, Sessions};
use super::message::{Change, Msg, Timer};
use super::types::{Document, Dot, Dots, Identity};
use super::{Answer, Bug, Config, Op, Replication, UPDATES};
use faultlab_core::actor::{Actor, Context, Line};
use faultlab_core::engine::{NodeId, Span};
use log::Log;
use std::collections::VecDeque;
use std::sync::Arc;

/// A snapshot replaces a journal that is longer than this.
pub(super) const JOURNAL: usize = 32;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Replica {
    pub(super) config: Config,
    identity: Identity,
    pub(super) document: Document,
    pub(super) sessions: Sessions,
    pub(super) log: Log,
    /// Changes that wait for an update that they depend on, with their senders.
    pub(super) held_back: VecDeque<(NodeId, Arc<Change>)>,
    /// The updates that wait for more copies.
    pub(super) unconfirmed: Sessions,
    /// The updates that each peer has reported.
    confirmed: Vec<Dots>,
}

impl Replica {
    pub(super) fn new(config: &Config) -> Self {
        Self {
            config: config.clone(),
            identity: Identity::default(),
            document: Document::with(config.bug),
            sessions: Sessions::new(),
            log: Log::default(),
            held_back: VecDeque::new(),
            unconfirmed: Sessions::new(),
            confirmed: vec![Dots::default(); config.nodes as usize],
        }
    }

    fn on_request(&mut self, client: NodeId, number: u64, op: Op, ctx: &mut Context<Msg>) {
        if op.is_read() {
            return ctx.send(client, Msg::Reply(number, self.document.read(op)));
        }
        if self.sessions.get(&client).is_none_or(|(last, _)| *last < number) {
            self.update(client, number, op, ctx);
        }
        self.unconfirmed.insert(client, self.sessions[&client]);
        self.acknowledge(ctx);
    }

    fn update(&mut self, client: NodeId, number: u64, op: Op, ctx: &mut Context<Msg>) {
        ctx.count(UPDATES, 1);
        let update = self.document.prepare(op, self.identity, ctx.clock());
        let after = self.document.seen().clone();
        let session = (number, update.dot);
        self.document.apply(&update);
        self.sessions.insert(client, session);
        let change = Arc::new(match self.config.replication {
            Replication::State => Change::State(self.document.clone()),
            Replication::Deltas => Change::Delta(self.document.delta(&update), after),
            Replication::Operations => Change::Operation(update, after),
        });
        self.keep(&change, Some((client, session)), ctx);
        if self.config.push {
            self.peers(ctx).for_each(|peer| exchange::send(peer, vec![change.clone()], ctx));
        }
    }

    /// Puts a change that was applied into the log and on the disk.
    fn keep(&mut self, change: &Arc<Change>, session: Option<(NodeId, (u64, Dot))>, ctx: &mut Context<Msg>) {
        self.log.push(change, self.config.buffer);
        if self.config.durable {
            ctx.write(Record::Change(change.clone(), session));
        }
        if ctx.disk().journal.len() > JOURNAL {
            ctx.write(Record::Snapshot(self.state()));
        }
    }

    /// Answers the clients whose updates have enough copies.
    fn acknowledge(&mut self, ctx: &mut Context<Msg>) {
        self.unconfirmed.retain(|client, &mut (number, dot)| {
            let copies = self.confirmed.iter().filter(|seen| seen.contains(dot)).count() + 1;
            let is_safe = copies >= self.config.copies as usize;
            if is_safe {
                ctx.send(*client, Msg::Reply(number, Answer::DONE));
            }
            !is_safe
        });
    }

    fn state(&self) -> Arc<Change> {
        Arc::new(Change::State(self.document.clone()))
    }

    fn peers(&self, ctx: &Context<Msg>) -> impl Iterator<Item = NodeId> + use<> {
        let me = ctx.id();
        self.config.replicas().filter(move |peer| *peer != me)
    }
}

impl Actor<Msg> for Replica {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        // A real replica draws its identity at random. One that has lost the count of its starts goes on from the time, which is more.
        let millis = ctx.steady().as_nanos() / 1_000_000;
        if !self.config.durable && ctx.disk().starts == 0 && millis > 0 {
            ctx.write(Record::Starts(millis as u32));
        }
        ctx.write(Record::Start);
        let life = if self.config.durable || self.config.has(Bug::ReusedIdentity) { 1 } else { ctx.disk().starts };
        self.identity = Identity::new(ctx.id().0, life);
        ctx.disk().replay(&mut self.document);
        self.sessions = ctx.disk().sessions.clone();
        self.log = Log::after(self.document.seen());
        ctx.arm(Timer::AntiEntropy, Span::ZERO..=self.config.anti_entropy);
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match message {
            Msg::Request(number, op) => self.on_request(from, number, op, ctx),
            Msg::Pull(seen) => self.on_pull(from, &seen, ctx),
            Msg::Changes(changes) => changes.into_iter().for_each(|change| self.on_change(from, change, ctx)),
            Msg::Confirm(seen) => self.on_confirm(from, &seen, ctx),
            Msg::Reply(..) => {}
        }
    }

    fn on_timer(&mut self, _: Timer, ctx: &mut Context<Msg>) {
        self.peers(ctx).for_each(|peer| ctx.send(peer, Msg::Pull(self.document.seen().clone())));
        ctx.arm(Timer::AntiEntropy, self.config.anti_entropy);
    }

    fn role(&self) -> &'static str {
        "replica"
    }

    fn show(&self, _: &Disk) -> Vec<Line> {
        self.lines()
    }
}
