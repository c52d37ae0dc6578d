//! A server of the centre: keeps the revisions, and tells instances which one to run.
//!
//! The first server decides: `changes` has the requests of operators, and `rollout` the stages. The others keep a copy in memory, as
//! configuration services in front of a database do. They ask for a newer one every now and then, so they lag behind, and after a restart
//! they have nothing until the first copy arrives.
//!
//! An instance that polls is answered at once. Other questions are held until there is a newer revision for this instance:
//!
//! | question | answer | as in |
//! |---|---|---|
//! | long poll | that something has changed; the instance then asks for it | Nacos, Apollo |
//! | blocking query | the settings | Consul |
//! | watch | what has changed, again and again | etcd |

mod changes;
mod rollout;

use crate::configuration::bugs::Bug;
use crate::configuration::config::{Config, Follow};
use crate::configuration::disk::{Disk, Write};
use crate::configuration::message::{FIRST, Msg, Timer};
use crate::configuration::release::{Book, Release, Version};
use faultlab_core::actor::{Actor, Context, Line};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{NodeId, Span};
use rollout::Rollout;
use std::sync::Arc;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Server {
    config: Arc<Config>,
    /// The server that it copies from; `None` for the first.
    source: Option<NodeId>,
    copy: Option<Arc<Book>>,
    held: OrderedMap<NodeId, Held>,
    rollout: Rollout,
}

/// A question that is held.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Held {
    question: u64,
    known: Version,
    by: Follow,
}

impl Server {
    /// Server number `number`, counted from 0.
    pub fn new(number: u32, config: &Arc<Config>) -> Self {
        let before = number.checked_sub(1).map(NodeId);
        let source = before.map(|before| if config.chained { before } else { FIRST });
        Self { config: Arc::clone(config), source, copy: None, held: OrderedMap::new(), rollout: Rollout::default() }
    }

    /// The revisions that it knows.
    pub fn book<'a>(&'a self, disk: &'a Disk) -> Option<&'a Arc<Book>> {
        if self.source.is_some() { self.copy.as_ref() } else { disk.book.as_ref() }
    }

    /// The revision that this instance is to run.
    fn meant<'a>(&self, book: &'a Book, instance: NodeId) -> &'a Arc<Release> {
        if self.config.stage_of(instance) <= book.stage() { book.latest() } else { book.before() }
    }

    fn ask_source(&self, source: NodeId, ctx: &mut Context<Msg>) {
        ctx.send(source, Msg::Copy(self.copy.as_ref().map(|copy| copy.mark()).unwrap_or_default()));
    }

    /// An instance wants to know when there is something newer than `known`.
    fn hold(&mut self, instance: NodeId, held: Held, ctx: &mut Context<Msg>) {
        let Some(book) = self.book(ctx.disk()).cloned() else {
            return ctx.send(instance, Msg::Settings(held.question, None));
        };
        self.held.insert(instance, held);
        // The change may have happened between two questions of this instance.
        let has_news = self.meant(&book, instance).version > held.known;
        if has_news && !self.config.has(Bug::WaitsForNextChange) {
            return self.tell(instance, &book, ctx);
        }
        let lasts = match held.by {
            Follow::Watch => {
                ctx.send(instance, Msg::Unchanged(held.question));
                // An instance that asks no more has left.
                self.config.ping_every.times(3)
            }
            _ => self.config.wait,
        };
        ctx.arm(Timer::Hold(instance), lasts);
    }

    /// Tells every node that waits for it that there is a newer revision.
    fn spread(&mut self, ctx: &mut Context<Msg>) {
        let Some(book) = self.book(ctx.disk()).cloned() else { return };
        let behind = |(instance, held): (&NodeId, &Held)| {
            (self.meant(&book, *instance).version > held.known).then_some(*instance)
        };
        let behind: Vec<NodeId> = self.held.iter().filter_map(behind).collect();
        for instance in behind {
            self.tell(instance, &book, ctx);
        }
    }

    /// Answers a question that is held.
    fn tell(&mut self, instance: NodeId, book: &Book, ctx: &mut Context<Msg>) {
        let meant = Arc::clone(self.meant(book, instance));
        let Some(Held { question, known, by }) = self.held.remove(&instance) else { return };
        let message = match by {
            Follow::LongPoll => Msg::Changed(question),
            Follow::Watch => match self.changes_since(known, book) {
                Some(before) => {
                    self.held.insert(instance, Held { question, known: meant.version, by });
                    ctx.arm(Timer::Hold(instance), self.config.ping_every.times(3));
                    let changes = meant.since(before);
                    return ctx.send(instance, Msg::Changes(question, known, meant.version, changes));
                }
                None => Msg::Compacted(question),
            },
            Follow::Blocking | Follow::Poll => Msg::Settings(question, Some(meant)),
        };
        ctx.disarm(Timer::Hold(instance));
        ctx.send(instance, message);
    }

    /// The revision with which to compare for a node that has `known`.
    fn changes_since<'a>(&self, known: Version, book: &'a Book) -> Option<&'a Release> {
        let oldest = self.config.has(Bug::SkipsCompacted).then(|| book.oldest());
        book.find(known).or(oldest).map(|release| &**release)
    }
}

impl Actor<Msg> for Server {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        match self.source {
            None => self.start_first(ctx),
            Some(source) => {
                self.ask_source(source, ctx);
                // Servers that start together do not copy at the same moments.
                ctx.arm(Timer::Copy, Span::ZERO..=self.config.copy_every);
            }
        }
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match message {
            Msg::Get(question) => {
                let release = self.book(ctx.disk()).map(|book| Arc::clone(self.meant(book, from)));
                ctx.send(from, Msg::Settings(question, release));
            }
            Msg::Await(question, known, by) => self.hold(from, Held { question, known, by }, ctx),
            Msg::Copy(known) => {
                if let Some(book) = self.book(ctx.disk()).filter(|book| book.mark() > known).cloned() {
                    ctx.send(from, Msg::Copied(book));
                }
            }
            // An answer may come late.
            Msg::Copied(book) if self.copy.as_ref().is_none_or(|copy| copy.mark() < book.mark()) => {
                self.copy = Some(book);
                self.spread(ctx);
            }
            Msg::Change(number, change) => self.decide(from, number, change, ctx),
            Msg::Health(round, version, works) => self.hear(from, round, version, works, ctx),
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        match timer {
            Timer::Copy => {
                if let Some(source) = self.source {
                    self.ask_source(source, ctx);
                    ctx.arm(Timer::Copy, self.config.copy_every);
                }
            }
            Timer::Hold(instance) => {
                if let Some(held) = self.held.remove(&instance).filter(|held| held.by != Follow::Watch) {
                    ctx.send(instance, Msg::Unchanged(held.question));
                }
            }
            Timer::Check => self.check(ctx),
            Timer::Stage => self.close_stage(ctx),
            Timer::Stall => self.withdraw(ctx),
            _ => {}
        }
    }

    fn role(&self) -> &'static str {
        if self.source.is_some() { "copy" } else { "first" }
    }

    fn show(&self, disk: &Disk) -> Vec<Line> {
        let Some(book) = self.book(disk) else { return vec![Line::new("settings", "none yet")] };
        let mut lines = vec![Line::new("latest", format!("{:?}", book.latest()))];
        if book.stage() < self.config.last_stage() {
            let stage = book.stage() + 1;
            let stages = self.config.last_stage();
            lines.push(Line::new("rolled out", format!("stage {stage} of {stages}; others run {:?}", book.before())));
        }
        lines.push(Line::new("questions held", self.held.len().to_string()));
        lines
    }
}

/// Writes that a revision is released.
fn written(release: Release, stage: u32, by: Option<(NodeId, u64)>, config: &Config) -> Write {
    Write::Release { release: Arc::new(release), stage, by, keep: config.retention }
}
