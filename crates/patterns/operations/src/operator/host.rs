//! A host, with its agent (the kubelet of Kubernetes): runs the members that are placed on it.
//!
//! A member that is deleted stays in the store until its host has stopped it. So its successor, which uses the same volume, cannot start
//! before. This holds only if a host never runs what was removed long ago, and so it must not believe an old list after a restart.

use super::Config;
use super::catalog::Interest;
use super::informer::Informer;
use super::message::{Disk, Msg, Timer, Write};
use super::object::{Body, Key, Member, Object, Uid};
use faultlab_core::actor::{Actor, Context, Line};
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};

/// A host's memory. Its members end with it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Host {
    config: Config,
    informer: Informer,
    processes: OrderedMap<Uid, Process>,
    /// What it has told the store lately: that a member runs, or that it has stopped.
    told: OrderedSet<(Uid, bool)>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Process {
    key: Key,
    phase: Phase,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Phase {
    Starting,
    Running,
    Stopping,
}

impl Host {
    /// A host without members, which talks to these API servers.
    pub fn new(config: &Config, id: NodeId, servers: Vec<NodeId>) -> Self {
        Self {
            config: config.clone(),
            informer: Informer::new(servers, Interest::Host(id), 0),
            processes: OrderedMap::new(),
            told: OrderedSet::new(),
        }
    }

    /// The cluster and the slot of each member that uses its volume now.
    pub fn running(&self) -> impl Iterator<Item = (u32, u32)> {
        self.processes.values().filter_map(|process| process.key.cluster().zip(process.key.slot()))
    }

    pub(super) fn informer(&self) -> &Informer {
        &self.informer
    }

    /// Starts what should run, stops what should not, and tells the store.
    fn sync(&mut self, ctx: &mut Context<Msg>) {
        for object in self.informer.catalog.select(Interest::Host(ctx.id())) {
            let Some(member) = object.member() else { continue };
            match (object.deleting, self.processes.get(&object.uid).map(|process| process.phase)) {
                (false, None) => {
                    self.processes.insert(object.uid, Process { key: object.key, phase: Phase::Starting });
                    ctx.arm(Timer::Started(object.uid), self.config.start);
                }
                (false, Some(Phase::Running)) if !member.ready => {
                    let body = Body::Member(Member { ready: true, ..member });
                    self.tell(&object, true, Write::Update(object.key, Some(object.version), body), ctx);
                }
                (true, None) => self.tell(&object, false, Write::Remove(object.key, object.uid), ctx),
                _ => {}
            }
        }
        let catalog = &self.informer.catalog;
        let stays = |uid: Uid, key: Key| catalog.get(key).is_some_and(|object| object.uid == uid && !object.deleting);
        for (uid, process) in self.processes.iter_mut() {
            if process.phase != Phase::Stopping && !stays(*uid, process.key) {
                process.phase = Phase::Stopping;
                ctx.disarm(Timer::Started(*uid));
                ctx.arm(Timer::Stopped(*uid), self.config.stop);
            }
        }
    }

    fn tell(&mut self, object: &Object, runs: bool, write: Write, ctx: &mut Context<Msg>) {
        if self.told.insert((object.uid, runs)) {
            let by = self.informer.ticket(ctx);
            ctx.send(self.informer.server(), Msg::Write { by, write });
            ctx.arm(Timer::Report, self.config.timeout);
        }
    }
}

impl Actor<Msg> for Host {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        self.informer.start(&self.config, ctx);
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        let has_changed = match message {
            Msg::Listed { by, revision, objects } => {
                self.informer.on_list(by, revision, &objects, &self.config, ctx).is_some()
            }
            Msg::Events { after, upto, events } => {
                !self.informer.on_events(from, after, upto, &events, &self.config, ctx).is_empty()
            }
            Msg::TooOld => {
                self.informer.on_too_old(&self.config, ctx);
                false
            }
            _ => false,
        };
        if has_changed {
            self.sync(ctx);
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        match timer {
            Timer::Started(uid) => {
                if let Some(process) = self.processes.get_mut(&uid) {
                    process.phase = Phase::Running;
                }
            }
            Timer::Stopped(uid) => _ = self.processes.remove(&uid),
            // What was told may have been lost or refused.
            Timer::Report => self.told.clear(),
            _ => return self.informer.turn(&self.config, ctx),
        }
        self.sync(ctx);
    }

    fn role(&self) -> &'static str {
        "host"
    }

    fn show(&self, _: &Disk) -> Vec<Line> {
        let line = |process: &Process| Line::new(format!("{:?}", process.key), format!("{:?}", process.phase));
        self.processes.values().map(line).collect()
    }
}
