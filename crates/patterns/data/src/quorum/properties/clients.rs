//! What clients send and what they are told, compared with the disks.

use super::repairs::{Mechanism, crashes};
use super::{Broken, COMPLETE, Observer, PLACED, SEEN, Write, covers, includes, outcome};
use crate::keyspace::{Answer, Key};
use crate::quorum::client::Client;
use crate::quorum::message::Msg;
use crate::quorum::object::{Dot, Version};
use crate::quorum::server::Server;
use crate::quorum::{ReadRepair, Timestamps};
use faultlab_check::{Findings, Remark};
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::engine::printable::count;
use faultlab_core::engine::{LocalTime, NodeId, Time};
use faultlab_core::sim::World;
use faultlab_core::text;

/// An operation that has not ended.
pub(super) struct Open {
    key: Key,
    /// Its write, once that is sent.
    dot: Option<Dot>,
    /// How many crashes there had been when it began.
    crashes: u32,
    /// Whether it began at once, with a coordinator that waited for no server. Then all replicas are asked.
    asks_all: bool,
}

impl Observer {
    pub(super) fn listen(&mut self, world: &World<Msg>, event: &HistoryEvent<Msg>) -> (NodeId, Result<(), Broken>) {
        match event {
            HistoryEvent::Invoke { id, client, op, .. } => {
                let idle = world.actor::<Client>(*client).filter(|it| it.ops.len() == 1 && it.ops[0].0 == *id);
                let coordinator = idle.and_then(|it| world.actor::<Server>(it.coordinator));
                let asks_all = coordinator.is_some_and(|server| server.detector.0.is_empty());
                self.open
                    .insert(*id, Open { asks_all, key: op.key(), dot: None, crashes: crashes(world, &self.config) });
                (*client, Ok(()))
            }
            HistoryEvent::Return { id, client, ret, invoked, .. } => {
                let result = match (self.open.remove(id), ret) {
                    (Some(open), Some(Answer::Value(_) | Answer::Siblings(_))) => {
                        self.judge_read(world, *client, &open, *invoked)
                    }
                    (Some(open), Some(answer)) => self.judge_write(world, &open, answer),
                    _ => Ok(()),
                };
                (*client, result)
            }
        }
    }

    /// Notes the write that a client has just sent.
    pub(super) fn note_write(&mut self, world: &World<Msg>, node: NodeId) -> Option<()> {
        let client = world.actor::<Client>(node)?;
        let mut version = *client.request.as_ref()?.write.as_ref()?.versions.first()?;
        let open = self.open.get_mut(&client.ops.front()?.0).filter(|open| open.dot.is_none())?;
        open.dot = Some(version.dot);
        let key = open.key;
        if self.config.timestamps == Timestamps::Coordinator {
            // The timestamp is not known here, so the earliest possible one stands for it.
            version.timestamp = LocalTime::default();
        }
        if version.value.is_none() && self.config.drops_tombstones() {
            self.forgettable.insert(key);
        }
        let own = self.writes_until(key, version.dot).next().map(|write| write.version.dot);
        // A client knows its own last write. But if its read covers that and does not show it, the write was gone already.
        let own = own.filter(|dot| !covers(&client.read.clock, *dot));
        for dot in client.read.versions.iter().map(|shown| shown.dot).chain(own) {
            self.writes.entry((key, dot)).and_modify(|write| write.seen = true);
        }
        let context = client.read.clock.clone();
        let sent = world.now();
        let write = Write { version, context, sent, stored: false, refused: false, acknowledged: false, seen: false };
        self.writes.insert((key, version.dot), write);
        Some(())
    }

    fn judge_write(&mut self, world: &World<Msg>, open: &Open, answer: &Answer) -> Result<(), Broken> {
        let key = open.key;
        let Some(write) = open.dot.and_then(|dot| self.writes.get_mut(&(key, dot))) else { return Ok(()) };
        write.acknowledged = *answer == Answer::Done;
        write.refused = *answer == Answer::Refused;
        let version = write.version;
        if write.refused && write.stored {
            return Err((&PLACED, text!("reports {key}={version} as refused, but a server has stored it")));
        }
        if !write.acknowledged {
            return Ok(());
        }
        self.owe(world, Mechanism::Hints { crashes: open.crashes }, key, &[version]);
        self.judge_quorum("has written", key, &version, self.config.w)
    }

    fn judge_read(&mut self, world: &World<Msg>, client: NodeId, open: &Open, began: Time) -> Result<(), Broken> {
        let key = open.key;
        let versions = world.actor::<Client>(client).map_or(&[][..], |client| &client.read.versions);
        if open.asks_all && world.now().since(began) < self.config.retry / 2 {
            self.owe(world, Mechanism::ReadRepair { began }, key, versions);
        }
        let blocks = self.config.read_repair == ReadRepair::Blocking;
        versions
            .iter()
            .filter(|_| blocks)
            .try_for_each(|version| self.judge_quorum("has read", key, version, self.config.r))
    }

    fn judge_quorum(&self, did: &str, key: Key, version: &Version, quorum: u32) -> Result<(), Broken> {
        let stood_in = |server| {
            self.stood_in.get(&(key, server)).is_some_and(|all| all.iter().rev().any(|it| includes(it, version)))
        };
        let copies =
            self.config.servers().filter(|server| self.has(*server, key, version) || stood_in(*server)).count();
        match copies < quorum as usize && self.syncs() {
            true => Err((
                &COMPLETE,
                text!("{did} {key}={version}, which is on {copies} of the {quorum} disks that it needs"),
            )),
            false => Ok(()),
        }
    }

    pub(super) fn count_unseen(&self, world: &World<Msg>, findings: &mut Findings) {
        let is_readable =
            |key, dot| outcome(world, key, &self.config).versions.iter().any(|version| version.dot == dot);
        let unseen = self.writes.iter().filter(|(_, write)| write.acknowledged && !write.seen);
        let values = unseen.filter_map(|(&(key, dot), write)| Some((key, dot, write.version.value?)));
        let gone: Vec<_> = values.filter(|(key, dot, _)| !is_readable(*key, *dot)).collect();
        let text = text!("{} gone before a later writer saw them", count(gone.len() as u64, "acknowledged write"));
        if let Some((key, dot, value)) = gone.first().filter(|_| self.judges_unseen) {
            findings.violated(&SEEN, text!("{text}, such as `put {key}={value}` of c{}", dot.client));
        } else if !gone.is_empty() {
            let name = SEEN.name;
            let note =
                text!("{name} would be violated. To judge it, add no-write-is-lost to `relies_on` in [workload].");
            findings.remark(Remark::note(note));
        }
        findings.remark(Remark::new("Conflicts", text).with_counts([("overwritten", gone.len() as u64)]));
    }
}
