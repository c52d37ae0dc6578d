//! An API server: passes writes on to the store, and serves lists and watches from its own copy, which may lag behind.

use super::Config;
use super::catalog::Interest;
use super::feed::{self, Feed};
use super::informer::Informer;
use super::message::{Disk, Msg, STORE, Timer};
use faultlab_core::actor::{Actor, Context, Line};
use faultlab_core::engine::NodeId;

/// An API server's memory. Its disk only counts its starts.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct ApiServer {
    config: Config,
    informer: Informer,
    feed: Feed,
}

impl ApiServer {
    /// An API server without a copy.
    pub fn new(config: &Config) -> Self {
        let informer = Informer::new(vec![STORE], Interest::All, config.history as usize);
        Self { config: config.clone(), informer, feed: Feed::default() }
    }

    pub fn informer(&self) -> &Informer {
        &self.informer
    }
}

impl Actor<Msg> for ApiServer {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        self.informer.start(&self.config, ctx);
        ctx.arm(Timer::Bookmark, self.config.bookmarks);
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match message {
            Msg::Write { .. } => ctx.send(STORE, message),
            Msg::List { latest: true, .. } => ctx.send(STORE, message),
            Msg::Wrote { by, .. } => ctx.send(by.node, message),
            Msg::Listed { by, revision, ref objects } => {
                if by.node != ctx.id() {
                    ctx.send(by.node, message);
                } else if self.informer.on_list(by, revision, objects, &self.config, ctx).is_some() {
                    feed::send(self.feed.publish(&self.informer.catalog), ctx);
                }
            }
            Msg::List { by, interest, least, .. } => {
                let catalog = &self.informer.catalog;
                if self.informer.is_synced() && catalog.revision >= least {
                    ctx.work(self.config.list_cost);
                    ctx.send(from, Msg::Listed { by, revision: catalog.revision, objects: catalog.select(interest) });
                }
            }
            Msg::Watch { after, interest } => {
                feed::send(self.feed.watch(from, after, interest, &self.informer.catalog), ctx);
            }
            Msg::Unwatch => self.feed.end(from),
            Msg::Events { after, upto, events } => {
                self.informer.on_events(from, after, upto, &events, &self.config, ctx);
                feed::send(self.feed.publish(&self.informer.catalog), ctx);
            }
            Msg::TooOld => self.informer.on_too_old(&self.config, ctx),
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        match timer {
            Timer::Bookmark => {
                feed::send(self.feed.bookmark(&self.informer.catalog), ctx);
                ctx.arm(Timer::Bookmark, self.config.bookmarks);
            }
            _ => self.informer.turn(&self.config, ctx),
        }
    }

    fn role(&self) -> &'static str {
        "api"
    }

    fn show(&self, _: &Disk) -> Vec<Line> {
        vec![Line::new("revision of its copy", self.informer.catalog.revision.to_string())]
    }
}
