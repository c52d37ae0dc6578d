//! Each record that becomes durable, compared with what the disk had before.

use super::repairs::Mechanism;
use super::{Broken, DELIVERED, FORWARD, Observer, PLACED, covers, ever_replicas, includes};
use crate::keyspace::Key;
use crate::quorum::disk::Record;
use crate::quorum::message::Msg;
use crate::quorum::object::{Dot, Object, Version};
use faultlab_core::engine::NodeId;
use faultlab_core::sim::World;
use faultlab_core::text;

impl Observer {
    pub(super) fn judge_record(&mut self, world: &World<Msg>, server: NodeId, record: &Record) -> Result<(), Broken> {
        match record {
            Record::Object(key, object) => {
                self.owe_from(world, server, *key, object);
                self.judge_copy(*key, server, server, object)
            }
            Record::Hint(home, key, object) => {
                if self.config.sloppy {
                    self.stood_in.entry((*key, server)).or_default().push(object.clone());
                } else if self.config.hint_window.is_zero() {
                    return Err((&PLACED, text!("keeps a hint for {key}, although hints are switched off")));
                }
                self.judge_copy(*key, server, *home, object)
            }
            Record::Purge(key) => {
                let old = self.copies.remove(&(*key, server, server)).unwrap_or_default();
                let (grace, now) =
                    (self.config.tombstone_grace, world.local_clock(server).max(self.latest[server.index()]));
                let reaps = self.config.reap_after.is_some();
                let expired = |it: &Version| {
                    it.value.is_none() && (reaps || grace.is_some_and(|grace| it.timestamp + grace <= now))
                };
                match old.versions.iter().all(expired) {
                    true => Ok(()),
                    false => Err((&FORWARD, text!("removes {key}={old}, and keeps no tombstone"))),
                }
            }
            Record::Delivered(home, key) => {
                let hint = self.copies.remove(&(*key, server, *home)).unwrap_or_default();
                match !self.syncs() || hint.versions.iter().all(|version| self.has(*home, *key, version)) {
                    true => Ok(()),
                    false => {
                        Err((&DELIVERED, text!("drops the hint {key}={hint}, which {} lacks", world.info(*home).name)))
                    }
                }
            }
            Record::Expired(home, key) => {
                let hint = self.copies.remove(&(*key, server, *home)).unwrap_or_default();
                match !self.syncs() || hint.versions.iter().all(|version| self.may_have_expired(world, server, version))
                {
                    true => Ok(()),
                    false => Err((&DELIVERED, text!("drops the hint {key}={hint} before it has expired"))),
                }
            }
            Record::Start | Record::Refusal(..) | Record::Sync | Record::Ring(_) => Ok(()),
        }
    }

    /// A server has lost its disk. Anti-entropy owes it all that the other replicas have.
    pub(super) fn note_wipe(&mut self, world: &World<Msg>, wiped: NodeId) {
        self.copies.retain(|(_, server, _), _| *server != wiped);
        self.debts.clear();
        for server in self.config.servers() {
            for (key, object) in &world.confirmed(server).objects {
                self.owe_from(world, server, *key, object);
            }
        }
    }

    /// Anti-entropy spreads what a server has, unless a join takes the key from it first.
    fn owe_from(&mut self, world: &World<Msg>, server: NodeId, key: Key, object: &Object) {
        if self.replicas(key).any(|replica| replica == server) {
            self.owe(world, Mechanism::AntiEntropy, key, &object.versions);
        }
    }

    fn judge_copy(&mut self, key: Key, server: NodeId, home: NodeId, new: &Object) -> Result<(), Broken> {
        let old = self.copies.insert((key, server, home), new.clone()).unwrap_or_default();
        if !ever_replicas(&self.config, key).any(|replica| replica == home) {
            return Err((&PLACED, text!("stores {key} for n{}, which is none of its replicas", home.0 + 1)));
        }
        for version in &new.versions {
            let write = self.writes.get_mut(&(key, version.dot)).filter(|write| !write.refused);
            write.ok_or_else(|| (&PLACED, text!("stores {key}={version}, which was refused or never sent")))?.stored =
                true;
        }
        self.flaw(key, &old, new).map_or(Ok(()), |flaw| Err((&FORWARD, text!("replaces {key}={old} by {new}, {flaw}"))))
    }

    /// What is wrong with a step from one object to the next.
    fn flaw(&self, key: Key, old: &Object, new: &Object) -> Option<&'static str> {
        if !self.config.has_vector_clocks() {
            let is_newer = matches!(&new.versions[..], [only] if !includes(old, only));
            return (!is_newer).then_some("which is not newer");
        }
        let lists = |object: &Object, version: &Version| object.versions.iter().any(|own| own.dot == version.dot);
        // The clock names the last write of each client, and stands for its earlier ones too.
        let known = || new.clock.iter().flat_map(|dot| self.writes_until(key, *dot)).map(|write| write.version.dot);
        let is_replaced = |version: &Version| known().any(|dot| self.replaces(key, dot, version.dot));
        let has_rival = |version: &Version| {
            new.versions.iter().filter(|it| it.dot == version.dot || self.replaces(key, it.dot, version.dot)).count()
                > 1
        };
        let latest =
            new.clock.iter().filter(|dot| !covers(&old.clock, **dot)).filter_map(|dot| self.writes.get(&(key, *dot)));
        let mut candidates = old.versions.iter().chain(latest.map(|write| &write.version));
        let flaws = [
            (old.clock.iter().any(|dot| !covers(&new.clock, *dot)), "whose vector clock is behind"),
            (candidates.any(|it| !lists(new, it) && !is_replaced(it)), "and drops a concurrent write"),
            (
                new.versions.iter().any(|it| covers(&old.clock, it.dot) && !lists(old, it)),
                "and revives a replaced write",
            ),
            (new.versions.iter().any(has_rival), "whose siblings are not concurrent"),
        ];
        flaws.into_iter().find(|(found, _)| *found).map(|(_, flaw)| flaw)
    }

    /// Whether the client of one write knew the other.
    fn replaces(&self, key: Key, new: Dot, old: Dot) -> bool {
        new.client == old.client && new.number > old.number || covers(&self.writes[&(key, new)].context, old)
    }
}
