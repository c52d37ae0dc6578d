//! Watches: a registry tells of every change as it happens.
//!
//! A watcher has a list as of some revision and wants all that follows, in order and without gaps. Messages get lost, so
//! each says after which revision it continues, and a watcher that has not come so far has missed something: it asks again
//! from where it stands. If that has been compacted away, or belongs to another history, only the whole list helps.
//!
//! Silence is no news only if it is not a broken wire. So a watcher pings, and the answer says that nothing else has happened:
//! etcd's progress notifications on request (`WatchProgressRequest`).

use crate::registry::counters::{WATCH_EVENTS, WATCHES_REFUSED};
use crate::registry::message::Msg;
use crate::registry::name::Service;
use crate::registry::revision::{Mark, Origin, Revision};
use crate::registry::store::Catalog;
use faultlab_core::actor::Context;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{LocalTime, NodeId, Span};

/// Who watches, as its registry knows it.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Watcher {
    query: u32,
    service: Service,
    /// What it knows if it got everything that it was told.
    told: Revision,
    /// Up to here all that concerns it was told.
    seen: Revision,
    /// When it was last heard.
    heard: LocalTime,
}

/// All watchers of a registry; each node watches once.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Watches {
    all: OrderedMap<NodeId, Watcher>,
}

impl Watches {
    /// A client starts to watch from `after` on, perhaps again.
    #[expect(clippy::too_many_arguments, reason = "a watch has that many sides")]
    pub fn begin(
        &mut self,
        from: NodeId,
        query: u32,
        service: Service,
        after: Mark,
        origin: Origin,
        catalog: &Catalog,
        ctx: &mut Context<Msg>,
    ) {
        let told = after.revision;
        // A revision of another history says nothing about which changes the client has.
        if after.origin != origin || catalog.since(told).is_err() {
            self.all.remove(&from);
            ctx.count(WATCHES_REFUSED, 1);
            return ctx.send(from, Msg::Compacted { query });
        }
        let mut watcher = Watcher { query, service, told, seen: told, heard: ctx.clock() };
        watcher.tell(from, catalog, ctx);
        self.all.insert(from, watcher);
    }

    /// The catalogue has changed: notifies the watchers that it concerns.
    pub fn serve(&mut self, catalog: &Catalog, ctx: &mut Context<Msg>) {
        for (client, watcher) in self.all.iter_mut() {
            watcher.tell(*client, catalog, ctx);
        }
    }

    /// The catalogue has jumped to a later state: clients that missed changes must request the list.
    pub fn jump(&mut self, catalog: &Catalog, ctx: &mut Context<Msg>) {
        self.all.retain(|client, watcher| {
            let keeps_up = catalog.since(watcher.seen).is_ok();
            if !keeps_up {
                ctx.send(*client, Msg::Compacted { query: watcher.query });
            }
            keeps_up
        });
    }

    /// Whether this node has this watch here; if so it is alive.
    pub fn hears(&mut self, from: NodeId, query: u32, now: LocalTime) -> bool {
        let watcher = self.all.get_mut(&from).filter(|watcher| watcher.query == query);
        watcher.map(|watcher| watcher.heard = now).is_some()
    }

    /// Tells a watcher how far the catalogue has come.
    pub fn pong(&mut self, from: NodeId, query: u32, catalog: &Catalog, ctx: &mut Context<Msg>) {
        match self.all.get_mut(&from).filter(|watcher| watcher.query == query) {
            Some(watcher) => {
                let after = watcher.told;
                let upto = catalog.revision();
                watcher.told = upto;
                ctx.send(from, Msg::Pong { query, after, upto });
            }
            None => ctx.send(from, Msg::NoWatch { query }),
        }
    }

    /// Forgets watchers that have been silent for so long.
    pub fn forget_silent(&mut self, silence: Span, now: LocalTime) {
        self.all.retain(|_, watcher| now.since(watcher.heard) <= silence);
    }
}

impl Watcher {
    /// Tells what has happened since it was told last.
    fn tell(&mut self, client: NodeId, catalog: &Catalog, ctx: &mut Context<Msg>) {
        let upto = catalog.revision();
        if catalog.touched(self.service) > self.seen
            && let Ok(events) = catalog.since(self.seen)
        {
            let events = events.filter(|event| event.service == self.service).copied().collect();
            ctx.count(WATCH_EVENTS, 1);
            ctx.send(client, Msg::Events { query: self.query, after: self.told, upto, events });
            self.told = upto;
        }
        self.seen = upto;
    }
}
