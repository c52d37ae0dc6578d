//! Discovery: how a client's list follows the registry's.
//!
//! | way | the client | a change arrives after | what it costs |
//! |---|---|---|---|
//! | per call | asks before each call, keeps nothing | no time | every call needs the registry |
//! | poll | asks now and then | up to the interval, half of it on average | a question each interval |
//! | long poll | asks, and is told that there is something new | a round trip or two | a question each time the wait is over |
//! | blocking | the same, and the answer brings the list | half a round trip | the same |
//! | watch | is told of each change | half a round trip | a ping now and then |
//!
//! A client takes a list for as fresh as the moment when it *asked*, plus what the registry says it kept the question:
//! the answer shows the registry's state at some later moment, and this is the only bound that needs no clock but its own.

use super::Client;
use crate::registry::bugs::Bug;
use crate::registry::config::Discovery;
use crate::registry::counters::{DISCOVERY_TIMEOUTS, RELISTS, REWATCHES, WATCHES_BROKEN};
use crate::registry::message::{Answer, Listed, Msg, Timer};
use crate::registry::revision::{Event, Mark, Revision};
use faultlab_core::actor::Context;
use faultlab_core::engine::{LocalTime, NodeId, Span, SpanRange};
use std::sync::Arc;

/// What a client waits for from a registry.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Wait {
    List,
    News,
    /// Changes: a watch stands.
    Changes,
    /// Nothing: it asks again later.
    Nothing,
}

/// The questions of a client.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Asking {
    sources: Arc<[NodeId]>,
    source: usize,
    /// The number of the question that is open, or of the watch.
    query: u32,
    waits: Wait,
    asked: LocalTime,
    /// When the ping that has not been answered was sent.
    pinged: Option<LocalTime>,
    redirected: bool,
    /// The latest revision that the registry has announced under the number of another watch.
    announced: Revision,
}

impl Asking {
    /// Asks these, the `number`-th first.
    pub(super) fn new(sources: Arc<[NodeId]>, number: usize) -> Self {
        let source = number % sources.len();
        Self {
            sources,
            source,
            query: 0,
            waits: Wait::Nothing,
            asked: LocalTime::default(),
            pinged: None,
            redirected: false,
            announced: 0,
        }
    }

    fn to(&self) -> NodeId {
        self.sources[self.source]
    }

    fn next_source(&mut self) {
        self.source = (self.source + 1) % self.sources.len();
        self.redirected = false;
    }

    /// A new question: answers to earlier ones count no more.
    fn open(&mut self, waits: Wait, now: LocalTime) -> u32 {
        self.query += 1;
        self.waits = waits;
        self.asked = now;
        self.pinged = None;
        self.announced = 0;
        self.query
    }
}

impl Client {
    /// The number of its watch, if it has one, and whether a ping waits for its answer.
    pub(crate) fn current_watch(&self) -> Option<(u32, bool)> {
        (self.asking.waits == Wait::Changes).then_some((self.asking.query, self.asking.pinged.is_some()))
    }

    /// Begins to follow the registry.
    pub(super) fn start_discovery(&mut self, ctx: &mut Context<Msg>) {
        if self.config.discovery != Discovery::PerCall {
            self.ask_list(ctx);
        }
    }

    pub(super) fn ask_list(&mut self, ctx: &mut Context<Msg>) {
        let query = self.asking.open(Wait::List, ctx.clock());
        ctx.send(self.asking.to(), Msg::List { query, service: self.service });
        ctx.arm(Timer::Refresh, self.config.request_timeout);
    }

    /// The question was not answered, or it is time for the next.
    pub(super) fn refresh(&mut self, ctx: &mut Context<Msg>) {
        match self.asking.waits {
            Wait::Nothing => {}
            // A registry that is silent may be down: the next one.
            Wait::List | Wait::News | Wait::Changes => {
                ctx.count(DISCOVERY_TIMEOUTS, 1);
                self.asking.next_source();
                if self.call_waits() {
                    return self.end(Answer::Failed, ctx);
                }
            }
        }
        if self.config.discovery != Discovery::PerCall {
            self.ask_list(ctx);
        }
    }

    /// Waits for news, from the list on that it has.
    fn await_news(&mut self, full: bool, ctx: &mut Context<Msg>) {
        let Some(since) = self.cache.mark() else { return self.ask_list(ctx) };
        let now = ctx.clock();
        let query = self.asking.open(Wait::News, now);
        // Consul adds up to a sixteenth, so that clients do not march in step.
        let most = self.config.wait.as_nanos() / 16;
        let wait = self.config.wait + Span::from_nanos(ctx.choose(most + 1));
        ctx.send(self.asking.to(), Msg::Await { query, service: self.service, since, wait, full });
        ctx.arm(Timer::Refresh, wait + self.config.request_timeout);
    }

    /// Watches from the list on that it has.
    fn watch(&mut self, ctx: &mut Context<Msg>) {
        let Some(after) = self.cache.mark() else { return self.ask_list(ctx) };
        let query = self.asking.open(Wait::Changes, ctx.clock());
        ctx.send(self.asking.to(), Msg::Watch { query, service: self.service, after });
        ctx.disarm(Timer::Refresh);
        self.ping(ctx);
    }

    /// Asks whether the watch is alive; if the last time was not answered, watches elsewhere.
    pub(super) fn ping(&mut self, ctx: &mut Context<Msg>) {
        if self.asking.waits != Wait::Changes {
            return;
        }
        if self.asking.pinged.is_some() {
            ctx.count(WATCHES_BROKEN, 1);
            self.asking.next_source();
            return self.watch(ctx);
        }
        self.asking.pinged = Some(ctx.clock());
        ctx.send(self.asking.to(), Msg::Ping { query: self.asking.query });
        ctx.arm(Timer::Ping, self.config.request_timeout);
    }

    pub(super) fn on_news(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        let current = |query: u32| query == self.asking.query && from == self.asking.to();
        match message {
            Msg::Listed { query, mark, list, held } if current(query) => self.on_listed(mark, list, held, ctx),
            Msg::Unchanged { query, held } if current(query) => {
                self.cache.confirm(self.asking.asked + held);
                self.next_question(ctx);
            }
            Msg::Stale { query } if current(query) => self.ask_list(ctx),
            Msg::Events { query, after, upto, events } if current(query) => self.on_events(after, upto, &events, ctx),
            Msg::Pong { query, after, upto } if current(query) => self.on_pong(after, upto, ctx),
            Msg::NoWatch { query } if current(query) => self.watch_again(ctx),
            Msg::Compacted { query } if current(query) => {
                ctx.count(RELISTS, 1);
                self.ask_list(ctx);
            }
            Msg::Elsewhere { query, leader } if current(query) => self.on_elsewhere(leader, ctx),
            Msg::Events { upto, .. } if from == self.asking.to() => self.on_other_watch(upto, ctx),
            Msg::Compacted { .. } if from == self.asking.to() => self.on_other_watch(Revision::MAX, ctx),
            // An answer to an earlier question, or a stray.
            _ => {}
        }
    }

    fn on_listed(&mut self, mark: Mark, list: Listed, held: Span, ctx: &mut Context<Msg>) {
        if self.asking.waits == Wait::Nothing {
            return;
        }
        // A server that is behind the one asked before has an older list of the same history.
        let older = self.cache.mark().is_some_and(|own| own.origin == mark.origin && own.revision > mark.revision);
        if !older {
            self.cache.adopt(mark, list, self.keeps_last_good());
            self.cache.confirm(self.asking.asked + held);
            self.list_came(ctx);
        }
        self.next_question(ctx);
    }

    /// Whether an empty list leaves the last list that was not empty in use.
    fn keeps_last_good(&self) -> bool {
        self.config.keep_last_good && self.config.bug != Some(Bug::BelievesEmptyLists)
    }

    /// The question was answered: goes on as this client does.
    fn next_question(&mut self, ctx: &mut Context<Msg>) {
        self.asking.redirected = false;
        match self.config.discovery {
            Discovery::PerCall => {
                self.asking.waits = Wait::Nothing;
                ctx.disarm(Timer::Refresh);
                if self.call_waits() {
                    self.attempt(ctx);
                }
            }
            Discovery::Poll => {
                self.asking.waits = Wait::Nothing;
                ctx.arm(Timer::Refresh, self.config.poll_every);
            }
            Discovery::LongPoll => self.await_news(false, ctx),
            Discovery::Blocking => self.await_news(true, ctx),
            Discovery::Watch => self.watch(ctx),
        }
    }

    /// Changes came. They continue the list, or are known already, or there is a gap.
    fn on_events(&mut self, after: Revision, upto: Revision, events: &[Event], ctx: &mut Context<Msg>) {
        let Some(own) = self.cache.mark() else { return };
        if own.revision == after || (own.revision < after && self.config.bug == Some(Bug::IgnoresGaps)) {
            self.cache.follow(Mark { revision: upto, ..own }, events, self.keeps_last_good());
            self.list_came(ctx);
        } else if own.revision < after {
            self.watch_again(ctx);
        }
    }

    /// The registry serves another watch of this client. A late request may have put that one in the place of the present
    /// one, and a ping finds out. The registry cannot refuse lower numbers, because a client that restarts begins at 1.
    fn on_other_watch(&mut self, upto: Revision, ctx: &mut Context<Msg>) {
        if self.cache.mark().is_none_or(|own| own.revision >= upto) {
            return;
        }
        match self.asking.pinged {
            Some(_) => self.asking.announced = self.asking.announced.max(upto),
            None => self.ping(ctx),
        }
    }

    /// The registry has come so far, and has told this watcher everything up to `after`.
    fn on_pong(&mut self, after: Revision, upto: Revision, ctx: &mut Context<Msg>) {
        let Some(pinged) = self.asking.pinged.take() else { return };
        // Changes are of no use to a client that has dropped its list.
        let Some(own) = self.cache.mark() else { return self.ask_list(ctx) };
        if own.revision < after && self.config.bug != Some(Bug::IgnoresGaps) {
            return self.watch_again(ctx);
        }
        self.cache.follow(Mark { revision: upto.max(own.revision), ..own }, &[], self.keeps_last_good());
        // The answer may have been under way for long, so only the time of the ping is certain.
        self.cache.confirm(pinged);
        // This answer is older than what came for another watch, so it does not show that the present one still stands.
        if std::mem::take(&mut self.asking.announced) > upto {
            return self.ping(ctx);
        }
        ctx.arm(Timer::Ping, self.config.ping_every);
    }

    /// Something was missed: the same again from where this client stands.
    fn watch_again(&mut self, ctx: &mut Context<Msg>) {
        ctx.count(REWATCHES, 1);
        self.watch(ctx);
    }

    /// This registry cannot answer now: the one that it names, or another after a while.
    fn on_elsewhere(&mut self, leader: Option<NodeId>, ctx: &mut Context<Msg>) {
        let place = leader.and_then(|leader| self.asking.sources.iter().position(|source| *source == leader));
        if self.asking.waits == Wait::Changes {
            // The watch stands; only its ping found no leader. The next one may.
            return;
        }
        match place {
            // Only the first redirect is followed at once, because two registries may name each other.
            Some(place) if !self.asking.redirected => {
                self.asking.source = place;
                self.asking.redirected = true;
                self.ask_list(ctx);
            }
            _ => {
                self.asking.open(Wait::List, ctx.clock());
                let least = self.config.request_timeout;
                ctx.arm(Timer::Refresh, SpanRange::new(Span::from_nanos(least.as_nanos() / 2), least));
            }
        }
    }
}
