//! The store: makes changes one after the other, and refuses those whose conditions do not hold.
//!
//! It stands for etcd and for the checks of the API servers together. etcd is a group of servers that agree by Raft, which is a pattern
//! of its own; here it is one server with a disk.

use super::Config;
use super::catalog::{Catalog, Event};
use super::feed::{self, Feed};
use super::message::{Change, Disk, Msg, Refusal, Ticket, Timer, Write};
use super::object::{Body, Key, Object, Uid};
use faultlab_core::actor::{Actor, Context, Line};
use faultlab_core::engine::NodeId;

/// The store's memory.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Store {
    pub(super) config: Config,
    feed: Feed,
}

impl Store {
    /// A store without watchers.
    pub fn new(config: &Config) -> Self {
        Self { config: config.clone(), feed: Feed::default() }
    }

    fn write(&mut self, from: NodeId, by: Ticket, write: Write, ctx: &mut Context<Msg>) {
        // A late copy of a refused write could succeed now, after its user was told that it failed.
        if ctx.disk().knows(by) {
            return;
        }
        let result = judge(&ctx.disk().catalog, write).map(|(object, gone)| {
            let revision = ctx.disk().catalog.revision + 1;
            let object =
                Object { uid: if object.uid == 0 { revision } else { object.uid }, version: revision, ..object };
            ctx.write(Change::Commit(Event { revision, by, object, gone }, self.config.history as usize));
            revision
        });
        if result.is_err() && by.op > 0 {
            ctx.write(Change::Refused(by));
        }
        ctx.send(from, Msg::Wrote { by, result });
        feed::send(self.feed.publish(&ctx.disk().catalog), ctx);
    }
}

/// The object after the change and whether it is gone, or why the change is refused.
fn judge(catalog: &Catalog, write: Write) -> Result<(Object, bool), Refusal> {
    let found = |key| catalog.get(key).copied().ok_or(Refusal::Missing);
    match write {
        Write::Create(key, owner, body) => {
            if catalog.get(key).is_some() {
                return Err(Refusal::Exists);
            }
            if !admits(catalog, key, owner) {
                return Err(Refusal::Forbidden);
            }
            Ok((Object { key, uid: 0, version: 0, owner, deleting: false, body }, false))
        }
        Write::Update(key, version, body) => {
            let object = found(key)?;
            if version.is_some_and(|version| version != object.version) {
                return Err(Refusal::Conflict);
            }
            let released = matches!(body, Body::Cluster(_, status) if !status.held);
            Ok((Object { body, ..object }, object.deleting && released))
        }
        Write::Delete(key, uid) => {
            let object = found(key)?;
            if object.deleting || uid.is_some_and(|uid| uid != object.uid) {
                return Err(Refusal::Missing);
            }
            let waits = match object.body {
                Body::Cluster(_, status) => status.held,
                Body::Member(_) => true,
                Body::Volume | Body::Lease(_) => false,
            };
            Ok((Object { deleting: true, ..object }, !waits))
        }
        Write::Remove(key, uid) => {
            let object = found(key)?;
            if object.uid == uid { Ok((object, true)) } else { Err(Refusal::Missing) }
        }
    }
}

/// Whether an object may be made: what belongs to a cluster needs one that exists, stays, and has such a slot. In Kubernetes an admission
/// webhook can check this; for namespaces that are being deleted it is built in.
fn admits(catalog: &Catalog, key: Key, owner: Uid) -> bool {
    let Some((slot, cluster)) = key.slot().zip(key.cluster()) else { return true };
    let owns = |object: &&Object| object.uid == owner && !object.deleting;
    let size = catalog.get(Key::Cluster(cluster)).filter(owns).and_then(Object::cluster).map(|(_, status)| status.size);
    size.is_some_and(|size| slot < size)
}

impl Actor<Msg> for Store {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        ctx.arm(Timer::Bookmark, self.config.bookmarks);
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match message {
            Msg::Write { by, write } => self.write(from, by, write, ctx),
            Msg::List { by, interest, .. } => {
                ctx.work(self.config.list_cost);
                let revision = ctx.disk().catalog.revision;
                let objects = ctx.disk().catalog.select(interest);
                ctx.send(from, Msg::Listed { by, revision, objects });
            }
            Msg::Watch { after, interest } => {
                feed::send(self.feed.watch(from, after, interest, &ctx.disk().catalog), ctx);
            }
            Msg::Unwatch => self.feed.end(from),
            _ => {}
        }
    }

    fn on_timer(&mut self, _: Timer, ctx: &mut Context<Msg>) {
        feed::send(self.feed.bookmark(&ctx.disk().catalog), ctx);
        ctx.arm(Timer::Bookmark, self.config.bookmarks);
    }

    fn role(&self) -> &'static str {
        "store"
    }

    fn show(&self, disk: &Disk) -> Vec<Line> {
        let object = |object: &Object| Line::new(format!("{:?}", object.key), format!("{:?}", object.body));
        let revision = Line::new("revision", disk.catalog.revision.to_string());
        std::iter::once(revision).chain(disk.catalog.objects.values().map(object)).collect()
    }
}
