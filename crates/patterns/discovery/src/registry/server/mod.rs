//! A registry server: keeps a catalogue, gives leases, answers and tells.
//!
//! What differs between the variants is where the catalogue lives. Alone or among peers it is in the server's own memory: a
//! change takes effect at once, a crash forgets everything, and the instances' next renewals, which it does not recognise,
//! make them register again. With a log it is what a Raft core has applied: changes and questions pass through the core
//! and are answered when it says so, and only the leader minds the leases.
//!
//! | file | what it contains | after |
//! |---|---|---|
//! | `replicated` | questions to the core of a replicated log, and its answers | etcd, Consul |
//! | `registration` | registrations, renewals and deregistrations | etcd, Eureka |
//! | `expiry` | removing instances whose lease has ended | etcd, Eureka |
//! | [`preservation`] | suspending expiry when most leases end at once | Eureka's self-preservation |
//! | `queries` | answering questions, now or later | etcd's linearizable reads, Eureka's response cache |
//! | [`waiting`] | holding a question until there is news | Consul's blocking queries, the long poll of Nacos' configuration service |
//! | [`watch`] | sending every change, in order | etcd's watch |
//! | [`peers`] | copying to other registries, best effort | Eureka's peer replication |

mod expiry;
pub mod peers;
pub mod preservation;
mod queries;
mod registration;
mod replicated;
pub mod waiting;
pub mod watch;

use super::bugs::Bug;
use super::config::{Config, Kind};
use super::disk::{Disk, Write};
use super::lease::Leases;
use super::message::{Listed, Msg, Request, Timer};
use super::name::{Occupant, Service};
use super::revision::{Change, Mark, Origin, Revision};
use super::store::{Catalog, Command, Output};
use super::words::place;
use faultlab_consensus::raft::disk::RaftDisk;
use faultlab_consensus::raft::{Core, StateMachine};
use faultlab_core::actor::{Actor, Context, Line, OpId};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::engine::{LocalTime, NodeId};
use faultlab_core::sim::World;
use peers::Peers;
use preservation::Preservation;
use replicated::Open;
use std::sync::Arc;
use waiting::{Waiter, Waiting};
use watch::Watches;

/// Where the list of instances is stored.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Hold {
    /// In memory.
    Local(Catalog),
    /// In a replicated log.
    Log(Box<Core<Catalog>>),
}

impl Hold {
    fn catalog(&self) -> &Catalog {
        match self {
            Self::Local(catalog) => catalog,
            Self::Log(core) => core.machine(),
        }
    }
}

/// What a server has heard, for properties and not for decisions.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Heard {
    /// How many messages told it that an instance lives.
    pub count: u64,
    /// Of whom the last one told.
    pub last: Option<Occupant>,
    /// Whether at its last look it kept instances whose leases had ended.
    pub keeps_overdue: bool,
    /// How many it expired at its last look, and of how many.
    pub expired: (usize, usize),
    /// How often it has looked.
    pub looks: u64,
}

/// The latest message that asked for something on behalf of an instance, for properties and not for decisions.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Received {
    /// How many there have been since the server started.
    pub count: u64,
    pub occupant: Occupant,
    pub wish: Request,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Server {
    config: Arc<Config>,
    hold: Hold,
    origin: Origin,
    boot: u32,
    leases: Leases,
    watches: Watches,
    waiting: Waiting,
    preservation: Option<Preservation>,
    peers: Peers,
    /// The latest answers, and when they were made, if they are kept.
    responses: OrderedMap<Service, (LocalTime, Mark, Listed)>,
    /// The term in which it leads.
    leads: Option<u64>,
    /// Up to here watchers and leases have followed the catalogue.
    followed: Revision,
    open: OrderedMap<OpId, Open>,
    /// How many operations it has asked of its core since it started.
    asked: u32,
    /// How many changes it has proposed itself since it started.
    proposed: u32,
    heard: Heard,
    received: Option<Received>,
}

impl Server {
    /// One of `servers`.
    pub fn new(servers: &Arc<[NodeId]>, config: &Arc<Config>) -> Self {
        let catalog = Catalog::new(config.retention, config.bug);
        let hold = match config.registry {
            Kind::Raft => {
                let core = Core::new(servers.iter().copied(), catalog, config.core());
                Hold::Log(Box::new(if config.is_like_hashicorp() { core.like_hashicorp() } else { core }))
            }
            Kind::Single | Kind::Peers => Hold::Local(catalog),
        };
        let counts = |threshold| Preservation::new(threshold, config.preserve_window, config.renew_every(), config.bug);
        Self {
            hold,
            origin: Origin::SHARED,
            boot: 0,
            leases: Leases::new(config.lease, config.bug),
            watches: Watches::default(),
            waiting: Waiting::default(),
            preservation: config.self_preservation.map(counts),
            peers: Peers::new(Arc::clone(servers)),
            responses: OrderedMap::new(),
            leads: None,
            followed: 0,
            open: OrderedMap::new(),
            asked: 0,
            proposed: 0,
            heard: Heard::default(),
            received: None,
            config: Arc::clone(config),
        }
    }

    /// What it knows.
    pub fn catalog(&self) -> &Catalog {
        self.hold.catalog()
    }

    /// Its part in the consensus, if it shares a log.
    pub fn core(&self) -> Option<&Core<Catalog>> {
        match &self.hold {
            Hold::Local(_) => None,
            Hold::Log(core) => Some(core),
        }
    }

    /// How far it has come, and in which history.
    pub fn mark(&self) -> Mark {
        Mark { origin: self.origin, revision: self.catalog().revision() }
    }

    /// The term in which it leads, if it shares a log.
    pub fn leads(&self) -> Option<u64> {
        self.leads
    }

    pub fn heard(&self) -> &Heard {
        &self.heard
    }

    /// The latest message about an instance, from an instance, a checker or a peer.
    pub fn received(&self) -> Option<Received> {
        self.received
    }

    fn planted(&self, bug: Bug) -> bool {
        self.config.bug == Some(bug)
    }

    /// Whether it is this server that minds the leases.
    fn minds_leases(&self) -> bool {
        matches!(self.hold, Hold::Local(_)) || self.leads.is_some()
    }

    /// Something told it that an instance lives.
    fn hear(&mut self, occupant: Occupant) {
        self.heard.count += 1;
        self.heard.last = Some(occupant);
    }

    /// Self-preservation counts renewals.
    fn count_renewal(&mut self, request: Request, now: LocalTime) {
        if let Some(preservation) = self.preservation.as_mut().filter(|_| request == Request::Renew) {
            preservation.count(now);
        }
    }

    /// Applies a change to a catalogue in memory; `None` if it is in a log.
    fn apply_here(&mut self, command: &Command, ctx: &mut Context<Msg>) -> Option<Output> {
        let Hold::Local(catalog) = &mut self.hold else { return None };
        let output = catalog.apply(command);
        self.follow(ctx);
        Some(output)
    }

    /// The catalogue may have changed: leases, watchers and questions that wait follow.
    fn follow(&mut self, ctx: &mut Context<Msg>) {
        let revision = self.catalog().revision();
        if revision == self.followed {
            return;
        }
        let Self { hold, leases, watches, followed, .. } = self;
        let catalog = hold.catalog();
        let now = ctx.clock();
        match catalog.since(*followed) {
            Ok(events) => {
                for event in events {
                    match event.change {
                        Change::Put { occupant, .. } => leases.grant_if_absent(occupant, now),
                        Change::Remove { occupant, .. } => leases.end(occupant),
                    }
                }
            }
            // A snapshot was installed, or one batch of the log held more changes than the catalogue keeps.
            Err(_) => {
                watches.jump(catalog, ctx);
                let listed: OrderedSet<_> = catalog.records().map(|(_, occupant, _)| occupant).collect();
                leases.retain(|occupant| listed.contains(&occupant));
                listed.into_iter().for_each(|occupant| leases.grant_if_absent(occupant, now));
            }
        }
        *followed = revision;
        watches.serve(catalog, ctx);
        self.wake_waiters(ctx);
    }
}

impl Actor<Msg> for Server {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        ctx.write(Write::Boot);
        self.boot = ctx.disk().boots;
        if let Some(preservation) = &mut self.preservation {
            preservation.begin(ctx.clock());
        }
        ctx.arm(Timer::Sweep, self.config.sweep);
        match &self.hold {
            Hold::Local(_) => {
                // Revisions start at 0 again, so clients must see that they belong to another history.
                self.origin = Origin::of(ctx.id().0, self.boot);
                // At the first start no peer knows more.
                if self.config.registry == Kind::Peers && self.boot > 1 {
                    self.ask_a_peer(ctx);
                }
            }
            Hold::Log(_) => self.drive(ctx, |core, inner| core.on_start(inner)),
        }
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        if let Msg::Ask { occupant, wish: request, .. } | Msg::Copy { occupant, wish: request, .. } = message {
            let count = self.received.map_or(0, |latest| latest.count) + 1;
            self.received = Some(Received { count, occupant, wish: request });
        }
        match message {
            Msg::Raft(message) => self.drive(ctx, |core, inner| core.on_message(from, message, inner)),
            Msg::Ask { nonce, serial, occupant, service, wish: request } => {
                self.on_ask(from, nonce, serial, occupant, service, request, ctx);
            }
            Msg::List { query, .. } | Msg::Await { query, .. } | Msg::Watch { query, .. } | Msg::Ping { query }
                if self.peers.is_newcomer() =>
            {
                // Its list is still empty, and a client might believe it.
                ctx.send(from, Msg::Elsewhere { query, leader: None });
            }
            Msg::List { query, service } => self.on_list(from, query, service, ctx),
            Msg::Await { query, service, since, wait, full } => {
                let now = ctx.clock();
                let waiter = Waiter { query, service, since, came: now, until: now + wait, full };
                self.on_await(from, waiter, ctx);
            }
            Msg::Watch { query, service, after } => self.on_watch(from, query, service, after, ctx),
            Msg::Ping { query } => self.on_ping(from, query, ctx),
            Msg::Copy { occupant, service, wish: request } => self.on_copy(from, occupant, service, request, ctx),
            Msg::Unheard { occupant, service } => self.on_unheard(from, occupant, service, ctx),
            Msg::Sync { query } => self.on_sync(from, query, ctx),
            Msg::Synced { query, all } => self.on_synced(query, all, ctx),
            // Meant for others: a stray.
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        match timer {
            Timer::Raft(timer) => self.drive(ctx, |core, inner| core.on_timer(timer, inner)),
            Timer::Sweep => self.sweep(ctx),
            Timer::Wait => self.waits_are_over(ctx),
            Timer::Sync => self.ask_a_peer(ctx),
            _ => {}
        }
    }

    fn show(&self, _: &Disk) -> Vec<Line> {
        let mut lines = vec![
            Line::new("as of", place(self.mark())),
            Line::new("leases", self.leases.len().to_string()),
            Line::new("keeps some whose lease has ended", if self.heard.keeps_overdue { "yes" } else { "no" }),
        ];
        let listed = self.catalog().records().map(|(service, occupant, record)| {
            Line::new(format!("{service:?} {occupant:?}"), if record.ready { "ready" } else { "not ready" })
        });
        lines.extend(listed);
        lines
    }

    fn role(&self) -> &'static str {
        match &self.hold {
            Hold::Local(_) => "registry",
            Hold::Log(core) => core.role(),
        }
    }
}

/// Where registries with a log keep their cores, for [`Watch`](faultlab_consensus::raft::watch::Watch).
pub fn core_of(world: &World<Msg>, node: NodeId) -> Option<(&Core<Catalog>, &RaftDisk<Catalog>)> {
    Some((world.actor::<Server>(node)?.core()?, &world.node(node).disk().raft))
}
