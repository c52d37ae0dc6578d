//! List and watch: keeps a copy of the objects that a node is interested in.
//!
//! The node lists the objects once, and then hears of each change. Each message of a watch says up to which revision the receiver must know
//! everything, so a gap is noticed. A watch that breaks without a word is noticed only by its silence.
//!
//! A copy never goes back in time while the node runs: a server whose own copy is older than that of the node does not answer. After a
//! restart the node knows no revision, and takes what it gets, unless it insists on the latest.

use super::catalog::{Catalog, Event, Interest};
use super::message::{Change, Msg, Ticket, Timer};
use super::object::{Object, Revision};
use super::{Config, LISTS};
use faultlab_core::actor::Context;
use faultlab_core::engine::{NodeId, Span, SpanRange};

/// So many requests have numbers of their own between two starts of a node.
const REQUESTS: u64 = 1_000_000;

/// An object that has changed: before and after.
pub type Changed = (Option<Object>, Option<Object>);

/// The copy of a node.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Informer {
    servers: Vec<NodeId>,
    /// The place of the server that is asked now.
    at: usize,
    interest: Interest,
    /// How many changes the copy remembers.
    keep: usize,
    state: State,
    /// How many lists in a row have not come in time.
    failures: u32,
    /// The number of the last request of this node.
    number: u64,
    pub catalog: Catalog,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum State {
    /// It waits for the list with this number.
    Listing(u64),
    Watching,
    /// It has noticed a gap, and asked for what is missing.
    Mending,
}

impl Informer {
    /// An empty copy. It comes from the first of these servers, until that does not answer.
    pub fn new(servers: Vec<NodeId>, interest: Interest, keep: usize) -> Self {
        let catalog = Catalog::default();
        Self { servers, at: 0, interest, keep, state: State::Watching, failures: 0, number: 0, catalog }
    }

    /// The node starts. Its requests get other numbers than before its restart, so that no late answer to one of those is taken for new.
    pub fn start(&mut self, config: &Config, ctx: &mut Context<Msg>) {
        ctx.write(Change::Start);
        self.number = u64::from(ctx.disk().starts - 1) * REQUESTS;
        self.at = ctx.id().index() % self.servers.len();
        self.list(config, ctx);
    }

    /// The server that is asked now.
    pub fn server(&self) -> NodeId {
        self.servers[self.at]
    }

    /// Names a new request of this node.
    pub fn ticket(&mut self, ctx: &Context<Msg>) -> Ticket {
        self.number += 1;
        Ticket { node: ctx.id(), op: 0, number: self.number }
    }

    /// Whether there is a copy already.
    pub fn is_synced(&self) -> bool {
        self.catalog.revision > 0 || self.state == State::Watching
    }

    /// The number of the list that it waits for.
    pub(super) fn listing(&self) -> Option<u64> {
        match self.state {
            State::Listing(number) => Some(number),
            State::Watching | State::Mending => None,
        }
    }

    fn list(&mut self, config: &Config, ctx: &mut Context<Msg>) {
        let by = self.ticket(ctx);
        self.state = State::Listing(by.number);
        let least = self.catalog.revision;
        ctx.count(LISTS, 1);
        ctx.send(
            self.server(),
            Msg::List { by, interest: self.interest, latest: config.latest_lists && least == 0, least },
        );
        ctx.arm(Timer::Silence, self.patience(config));
    }

    /// How long it waits for a list. With backoff it waits twice as long each time, and for a time drawn at random.
    fn patience(&self, config: &Config) -> SpanRange {
        const LONGEST: Span = Span::from_secs(30);
        match config.list_backoff {
            true => {
                let least = config.timeout.times(1 << self.failures.min(10)).min(LONGEST.max(config.timeout));
                SpanRange::new(least, least.times(2))
            }
            false => config.timeout.into(),
        }
    }

    fn watch(&self, config: &Config, ctx: &mut Context<Msg>) {
        ctx.send(self.server(), Msg::Watch { after: self.catalog.revision, interest: self.interest });
        ctx.arm(Timer::Silence, config.silence);
    }

    /// A request to this server has no answer. The node may have left it already, because its watch was silent. To turn again would
    /// leave a server that works, and with two servers it would always lead back to the dead one.
    pub(super) fn leave(&mut self, server: NodeId, config: &Config, ctx: &mut Context<Msg>) {
        if server == self.server() {
            self.turn(config, ctx);
        }
    }

    /// No list has come in time, the watch is silent, or the server does not answer: the node turns to the next one.
    pub fn turn(&mut self, config: &Config, ctx: &mut Context<Msg>) {
        self.at = (self.at + 1) % self.servers.len();
        if let State::Listing(_) = self.state {
            self.failures += 1;
            self.list(config, ctx);
        } else {
            self.watch(config, ctx);
        }
    }

    /// A list has come; `None` if it is not the one that the node waits for.
    pub fn on_list(
        &mut self,
        by: Ticket,
        revision: Revision,
        objects: &[Object],
        config: &Config,
        ctx: &mut Context<Msg>,
    ) -> Option<Vec<Changed>> {
        if self.state != State::Listing(by.number) {
            return None;
        }
        let before = std::mem::take(&mut self.catalog.objects);
        self.catalog.replace(revision, objects);
        let after = &self.catalog.objects;
        let gone = before.values().filter(|old| !after.contains_key(&old.key)).map(|old| (Some(*old), None));
        let other =
            after.values().map(|new| (before.get(&new.key).copied(), Some(*new))).filter(|(old, new)| old != new);
        let changed = gone.chain(other).collect();
        self.state = State::Watching;
        self.failures = 0;
        self.watch(config, ctx);
        Some(changed)
    }

    pub fn on_events(
        &mut self,
        from: NodeId,
        after: Revision,
        upto: Revision,
        events: &[Event],
        config: &Config,
        ctx: &mut Context<Msg>,
    ) -> Vec<Changed> {
        if from != self.server() {
            ctx.send(from, Msg::Unwatch);
            return Vec::new();
        }
        if let State::Listing(_) = self.state {
            return Vec::new();
        }
        // A message was lost. Later ones show the same gap, so only the first asks again.
        if after > self.catalog.revision {
            if self.state == State::Watching {
                self.state = State::Mending;
                self.watch(config, ctx);
            }
            return Vec::new();
        }
        self.state = State::Watching;
        ctx.arm(Timer::Silence, config.silence);
        let mut changed = Vec::new();
        for event in events.iter().filter(|event| event.revision > self.catalog.revision).copied().collect::<Vec<_>>() {
            let before = self.catalog.get(event.object.key).copied();
            self.catalog.apply(&event, self.keep);
            changed.push((before, (!event.gone).then_some(event.object)));
        }
        self.catalog.revision = self.catalog.revision.max(upto);
        changed
    }

    /// The changes that the node misses are forgotten.
    pub fn on_too_old(&mut self, config: &Config, ctx: &mut Context<Msg>) {
        if !matches!(self.state, State::Listing(_)) {
            self.list(config, ctx);
        }
    }
}
