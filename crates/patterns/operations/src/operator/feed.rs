//! Serves lists and watches out of a catalog: for the store, and for API servers, which have a copy.

use super::catalog::{Catalog, Interest};
use super::message::Msg;
use super::object::Revision;
use faultlab_core::actor::Context;
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::OrderedMap;

/// Those who watch.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Feed {
    watchers: OrderedMap<NodeId, Watcher>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Watcher {
    interest: Interest,
    /// The last change that it was told, or that does not concern it.
    seen: Revision,
    /// The revision that it was told last.
    told: Revision,
}

/// Messages, and whom they are for.
pub type News = Vec<(NodeId, Msg)>;

impl Feed {
    /// A node wants to hear of all changes after a revision. It has one watch at a time.
    pub fn watch(&mut self, node: NodeId, after: Revision, interest: Interest, catalog: &Catalog) -> News {
        self.watchers.insert(node, Watcher { interest, seen: after, told: after });
        self.publish(catalog)
    }

    /// A node watches elsewhere.
    pub fn end(&mut self, node: NodeId) {
        self.watchers.remove(&node);
    }

    /// Tells every watcher what is new to it.
    pub fn publish(&mut self, catalog: &Catalog) -> News {
        let mut news = Vec::new();
        self.watchers.retain(|node, watcher| {
            if watcher.seen >= catalog.revision {
                return true;
            }
            let Some(events) = catalog.since(watcher.seen, watcher.interest) else {
                news.push((*node, Msg::TooOld));
                return false;
            };
            watcher.seen = catalog.revision;
            if !events.is_empty() {
                news.push((*node, Msg::Events { after: watcher.told, upto: catalog.revision, events }));
                watcher.told = catalog.revision;
            }
            true
        });
        news
    }

    /// Tells every watcher which revision it has reached. So a node notices that its watch is broken, and one that sees few changes does not
    /// fall so far behind that it must list again.
    pub fn bookmark(&mut self, catalog: &Catalog) -> News {
        let bookmark = |(node, watcher): (&NodeId, &mut Watcher)| {
            let after = watcher.told;
            let upto = catalog.revision.max(watcher.told);
            watcher.told = upto;
            (*node, Msg::Events { after, upto, events: Vec::new() })
        };
        self.watchers.iter_mut().map(bookmark).collect()
    }
}

pub fn send(news: News, ctx: &mut Context<Msg>) {
    news.into_iter().for_each(|(node, message)| ctx.send(node, message));
}
