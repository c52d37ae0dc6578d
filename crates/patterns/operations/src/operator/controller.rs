//! The operator: brings together its copy of the objects, the work queue, the lease and the rules of [`reconcile`].
//!
//! An operator that does not lead keeps its copy up to date, and does nothing else. The leader takes one cluster after the other from its
//! queue, asks [`reconcile::next`] for the next change, and sends it. Between looking and sending some time passes, in which it may be
//! paused, lose its lease, or miss a change. It cannot notice that; the conditions of its writes protect the objects.
//!
//! It looks at a cluster again only when its copy shows its own last write. Otherwise it would make the same change twice.

use super::catalog::Interest;
use super::elector::Elector;
use super::informer::{Changed, Informer};
use super::message::{Disk, Msg, Refusal, Ticket, Timer, Write};
use super::object::Revision;
use super::queue::Queue;
use super::reconcile;
use super::{Bug, Config, FAILURES, RECONCILES, Trigger, WRITES, edge};
use faultlab_core::actor::{Actor, Context, Line};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{LocalTime, NodeId};

/// An operator's memory. Its disk only counts its starts.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Operator {
    config: Config,
    hosts: Vec<NodeId>,
    informer: Informer,
    elector: Elector,
    queue: Queue,
    /// What it is about to write, or has written without an answer so far.
    current: Option<Job>,
    /// Its last write to each cluster that its copy does not show yet.
    unseen: OrderedMap<u32, Revision>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Job {
    cluster: u32,
    write: Write,
    /// The number of the request, once it is sent.
    number: Option<u64>,
    /// The server that it went to.
    server: NodeId,
}

impl Operator {
    /// An operator that talks to these API servers, and places members on these hosts.
    pub fn new(config: &Config, servers: Vec<NodeId>, hosts: Vec<NodeId>) -> Self {
        Self {
            config: config.clone(),
            hosts,
            informer: Informer::new(servers, Interest::All, 0),
            elector: Elector::default(),
            queue: Queue::default(),
            current: None,
            unseen: OrderedMap::new(),
        }
    }

    /// Whether it considers itself the leader at this time on its clock that is never set.
    pub fn leads(&self, now: LocalTime) -> bool {
        self.elector.leads(now, &self.config)
    }

    pub fn informer(&self) -> &Informer {
        &self.informer
    }

    /// How many clusters wait in its queue.
    pub fn waiting(&self) -> usize {
        self.queue.waiting()
    }

    /// The write that it works on, and whether that is sent.
    pub(super) fn job(&self) -> Option<(Write, bool)> {
        self.current.map(|job| (job.write, job.number.is_some()))
    }

    /// Whether its copy shows all of its own writes.
    pub(super) fn has_seen_all(&self) -> bool {
        self.unseen.is_empty()
    }

    /// Its copy has changed.
    fn look(&mut self, changed: &[Changed], ctx: &mut Context<Msg>) {
        if self.config.trigger == Trigger::Edge {
            return self.react(changed, ctx);
        }
        for (before, after) in changed {
            if let Some(cluster) = after.or(*before).and_then(|object| object.key.cluster()) {
                self.queue.add(cluster);
            }
        }
        let revision = self.informer.catalog.revision;
        let seen = self.unseen.iter().filter(|(_, write)| **write <= revision).map(|(cluster, _)| *cluster);
        for cluster in seen.collect::<Vec<_>>() {
            self.unseen.remove(&cluster);
            self.queue.add(cluster);
        }
        self.work(ctx);
    }

    /// Does what each change calls for.
    fn react(&mut self, changed: &[Changed], ctx: &mut Context<Msg>) {
        if !self.leads(ctx.steady()) {
            return;
        }
        for change in changed {
            for write in edge::react(change, &self.informer.catalog, &self.hosts, &self.config) {
                let by = self.informer.ticket(ctx);
                ctx.count(WRITES, 1);
                ctx.send(self.informer.server(), Msg::Write { by, write });
            }
        }
    }

    /// Looks at all clusters: after it became the leader, and from time to time.
    fn look_at_all(&mut self, ctx: &mut Context<Msg>) {
        let objects: Vec<Changed> =
            self.informer.catalog.objects.values().map(|object| (None, Some(*object))).collect();
        self.look(&objects, ctx);
    }

    /// Takes clusters from the queue until there is something to write.
    fn work(&mut self, ctx: &mut Context<Msg>) {
        while self.current.is_none() && self.leads(ctx.steady()) {
            let Some(cluster) = self.queue.take() else { return };
            if self.unseen.contains_key(&cluster) {
                self.queue.done();
                continue;
            }
            ctx.count(RECONCILES, 1);
            let fresh = self.informer.ticket(ctx).number;
            match reconcile::next(&self.informer.catalog, cluster, &self.hosts, fresh, &self.config) {
                None => {
                    self.queue.forget(cluster);
                    self.queue.done();
                }
                Some(write) => {
                    self.current = Some(Job { cluster, write, number: None, server: self.informer.server() });
                    ctx.arm(Timer::Act, self.config.work);
                }
            }
        }
    }

    fn act(&mut self, ctx: &mut Context<Msg>) {
        let by = self.informer.ticket(ctx);
        let Some(job) = &mut self.current else { return };
        job.number = Some(by.number);
        job.server = self.informer.server();
        ctx.count(WRITES, 1);
        ctx.send(self.informer.server(), Msg::Write { by, write: job.write });
        ctx.arm(Timer::Reply, self.config.timeout);
    }

    fn wrote(&mut self, by: Ticket, result: Result<Revision, Refusal>, ctx: &mut Context<Msg>) {
        if self.elector.expects(by) {
            let led = self.leads(ctx.steady());
            if self.elector.on_wrote(result.ok(), &self.config, ctx) && !led {
                self.look_at_all(ctx);
            }
            return;
        }
        let Some(job) = self.current.take_if(|job| job.number == Some(by.number)) else { return };
        ctx.disarm(Timer::Reply);
        match result {
            Ok(revision) => {
                self.queue.forget(job.cluster);
                self.queue.done();
                match self.config.has(Bug::GeneratedNames) || self.config.has(Bug::ReplaceUnmarked) {
                    true => self.queue.add(job.cluster),
                    false => _ = self.unseen.insert(job.cluster, revision),
                }
                self.look(&[], ctx);
            }
            Err(_) => self.failed(job.cluster, ctx),
        }
    }

    /// A write was refused, or not answered. The cluster comes back after a pause.
    fn failed(&mut self, cluster: u32, ctx: &mut Context<Msg>) {
        ctx.count(FAILURES, 1);
        if !self.config.has(Bug::SwallowedError) {
            let pause = self.queue.pause(cluster, ctx.steady(), &self.config);
            ctx.arm(Timer::Again(cluster), pause);
        }
        self.queue.done();
        self.work(ctx);
    }
}

impl Actor<Msg> for Operator {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        self.informer.start(&self.config, ctx);
        self.elector.start(&self.config, ctx);
        if !self.config.resync.is_zero() {
            ctx.arm(Timer::Resync, self.config.resync);
        }
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match message {
            Msg::Listed { by, objects, .. } if self.elector.expects(by) => {
                self.elector.on_list(&objects, &self.config, &mut self.informer, ctx);
            }
            Msg::Listed { by, revision, objects } => {
                if let Some(changed) = self.informer.on_list(by, revision, &objects, &self.config, ctx) {
                    self.look(&changed, ctx);
                }
            }
            Msg::Events { after, upto, events } => {
                let changed = self.informer.on_events(from, after, upto, &events, &self.config, ctx);
                self.look(&changed, ctx);
            }
            Msg::TooOld => self.informer.on_too_old(&self.config, ctx),
            Msg::Wrote { by, result } => self.wrote(by, result, ctx),
            Msg::List { .. } | Msg::Watch { .. } | Msg::Unwatch | Msg::Write { .. } => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        match timer {
            Timer::Silence => self.informer.turn(&self.config, ctx),
            Timer::Elect => self.elector.on_timer(&self.config, &mut self.informer, ctx),
            Timer::Act => self.act(ctx),
            Timer::Reply => {
                if let Some(job) = self.current.take() {
                    self.informer.leave(job.server, &self.config, ctx);
                    self.failed(job.cluster, ctx);
                }
            }
            Timer::Again(cluster) => {
                self.queue.add(cluster);
                self.work(ctx);
            }
            Timer::Resync => {
                self.look_at_all(ctx);
                ctx.arm(Timer::Resync, self.config.resync);
            }
            _ => {}
        }
    }

    fn role(&self) -> &'static str {
        if self.elector.has_led() { "leader" } else { "standby" }
    }

    fn show(&self, _: &Disk) -> Vec<Line> {
        let doing = self.current.map_or("nothing".to_owned(), |job| format!("{:?}", job.write));
        vec![
            Line::new("revision of its copy", self.informer.catalog.revision.to_string()),
            Line::new("queue", self.queue.waiting().to_string()),
            Line::new("writes", doing),
        ]
    }
}
