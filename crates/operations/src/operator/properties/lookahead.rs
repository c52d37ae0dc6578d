//! What each node would do with a late, repeated or missing message. A new list mends all of these, and so hides a mistake.

use super::super::api::ApiServer;
use super::super::catalog::{Event, Interest};
use super::super::controller::Operator;
use super::super::host::Host;
use super::super::informer::Informer;
use super::super::message::{Answer, Msg, Op, Refusal, STORE, Ticket, Timer, Write};
use super::super::object::{Body, Key, Lease, Member, Object, Revision};
use super::super::{Config, RECONCILES, Trigger};
use faultlab_check::{Fork, Lookahead, Output, Property, Ruling};
use faultlab_core::actor::{Input, OpId};
use faultlab_core::engine::NodeId;

const WATCHES: Property = Property::always(
    "watches-are-maintained",
    "Servers send bookmarks to their watchers only, and a watcher mends each gap with one request",
    "A watch that breaks is noticed by its silence in the end, but that takes long and costs a list.",
);
const REQUESTS: Property = Property::always(
    "requests-are-followed-up",
    "A node waits for each answer with a timeout, then asks another server, and repeats nothing without a reason",
    "A node that stays with a dead API server makes no change, and one that repeats itself overloads the others.",
);

/// A number that no object and no operation of a run has.
const UNUSED: u64 = u64::MAX / 2;

pub(in super::super) fn monitor(config: &Config) -> Lookahead<Msg> {
    let config = config.clone();
    Lookahead::new(vec![WATCHES, REQUESTS], move |fork, node| {
        let world = fork.world();
        if node == STORE {
            store(fork)
        } else if let Some(api) = world.actor::<ApiServer>(node) {
            serves(fork.clone(), node, api.informer().catalog.revision)?;
            watches(fork, node, api.informer(), &config)
        } else if let Some(operator) = world.actor::<Operator>(node) {
            watches(fork.clone(), node, operator.informer(), &config)?;
            elects(fork.clone(), node, operator)?;
            works(fork, node, operator, &config)
        } else if let Some(host) = world.actor::<Host>(node) {
            watches(fork.clone(), node, host.informer(), &config)?;
            stops(fork, node, host.informer())
        } else {
            user(fork, node)
        }
    })
}

/// The last node, which no server has a watch of.
fn stranger(fork: &Fork<Msg>) -> NodeId {
    NodeId(fork.world().len() as u32 - 1)
}

fn object(key: Key, version: Revision, body: Body) -> Object {
    Object { key, uid: UNUSED, version, owner: 0, deleting: false, body }
}

fn opens_watch(output: &Output<Msg>) -> bool {
    output.messages().any(|message| matches!(message, Msg::Watch { .. }))
}

/// Whether a node asks another server for its copy.
fn turns(output: &Output<Msg>) -> bool {
    opens_watch(output) || output.messages().any(|it| matches!(it, Msg::List { interest: Interest::All, .. }))
}

/// The store or an API server, whose copy is at this revision.
fn serves(mut fork: Fork<Msg>, node: NodeId, revision: Revision) -> Ruling {
    let (watcher, set) = (stranger(&fork), fork.world().timers(node).any(|(timer, _)| timer == Timer::Bookmark));
    fork.send(watcher, node, Msg::Watch { after: revision, interest: Interest::All });
    let marked = fork.fire(node, Timer::Bookmark);
    let marks = set && marked.to(watcher).is_some() && marked.armed(Timer::Bookmark).is_some();
    fork.demand(marks, &WATCHES, node, "stop sending bookmarks")?;
    fork.send(watcher, node, Msg::Unwatch);
    let forgets = fork.fire(node, Timer::Bookmark).to(watcher).is_none();
    fork.demand(forgets, &WATCHES, node, "go on serving a watch that has ended")
}

fn store(mut fork: Fork<Msg>) -> Ruling {
    let (user, catalog) = (stranger(&fork), &fork.world().node(STORE).disk().catalog);
    serves(fork.clone(), STORE, catalog.revision)?;
    let after = catalog.revision - catalog.remembered() as u64;
    let refuses = fork.send(user, STORE, Msg::Watch { after, interest: Interest::All }).sends(user, &Msg::TooOld);
    fork.demand(!refuses, &WATCHES, STORE, "refuse a watch whose changes it still has")?;
    let by = Ticket { node: user, op: UNUSED, number: 1 };
    let mut answers =
        || fork.send(user, STORE, Msg::Write { by, write: Write::Remove(Key::Lease, UNUSED) }).to(user).is_some();
    let once = answers() && !answers();
    fork.demand(once, &REQUESTS, STORE, "judge the copy of a write that it has refused")
}

/// Any node with a copy.
fn watches(mut fork: Fork<Msg>, node: NodeId, informer: &Informer, config: &Config) -> Ruling {
    let (server, revision, other) = (informer.server(), informer.catalog.revision, stranger(&fork));
    let bookmark = |after| Msg::Events { after, upto: after, events: Vec::new() };
    let leaves = fork.send(other, node, bookmark(revision)).sends(other, &Msg::Unwatch);
    fork.demand(leaves, &WATCHES, node, "not end its watch at a former server")?;
    if informer.listing().is_none() {
        let mut mends = |after| opens_watch(&fork.send(server, node, bookmark(after)));
        let requests = [revision, revision + 1, revision + 1, revision, revision + 1].map(&mut mends);
        fork.demand(requests == [false, true, false, false, true], &WATCHES, node, "not ask once for each gap")?;
        let output = fork.send(server, node, Msg::TooOld);
        let latest = config.latest_lists && revision == 0;
        let lists = output.messages().any(|it| matches!(it, Msg::List { latest: asked, .. } if *asked == latest));
        fork.demand(lists, &WATCHES, node, "not list the copy of its server after a watch has fallen behind")?;
    }
    if fork.actor::<ApiServer>(node).is_some() && revision > 0 {
        let by = Ticket { node: other, op: 0, number: UNUSED };
        let list = Msg::List { by, interest: Interest::Lease, latest: false, least: 0 };
        let answers = fork.send(other, node, list).to(other).is_some();
        fork.demand(answers, &WATCHES, node, "not serve its copy while it lists again")?;
    }
    let again = fork.fire(node, Timer::Silence).messages().any(|message| matches!(message, Msg::List { .. }));
    fork.demand(again, &REQUESTS, node, "not repeat a list that has no answer")
}

/// A request for the lease gets no answer, and the next one shows that the operator holds the lease.
fn elects(mut fork: Fork<Msg>, node: NodeId, operator: &Operator) -> Ruling {
    fork.fire(node, Timer::Elect);
    let output = fork.fire(node, Timer::Elect);
    fork.demand(turns(&output), &REQUESTS, node, "stay with an API server that does not answer")?;
    let Some((to, by)) = output.sent.iter().find_map(|packet| match packet.message {
        Msg::List { by, interest: Interest::Lease, .. } => Some((packet.to, by)),
        _ => None,
    }) else {
        return Err(fork.blame(&REQUESTS, node, "not read the lease after a request without an answer"));
    };
    let objects = vec![object(Key::Lease, UNUSED, Body::Lease(Lease { holder: node, turns: 1, renewals: 0 }))];
    let output = fork.send(to, node, Msg::Listed { by, revision: UNUSED, objects });
    let now = fork.world().steady_clock(node);
    let stays = fork.actor::<Operator>(node).is_some_and(|later| later.leads(now) == operator.leads(now));
    fork.demand(stays && !output.sent.is_empty(), &REQUESTS, node, "not keep and renew its own lease")
}

fn works(mut fork: Fork<Msg>, node: NodeId, operator: &Operator, config: &Config) -> Ruling {
    let world = fork.world();
    if !config.resync.is_zero() {
        let output = fork.clone().fire(node, Timer::Resync);
        let goes_on =
            world.timers(node).any(|(timer, _)| timer == Timer::Resync) && output.arms(Timer::Resync, config.resync);
        let idle = operator.job().is_none() && operator.has_seen_all() && operator.leads(world.steady_clock(node));
        let clusters = operator.informer().catalog.objects.keys().any(|key| key.cluster().is_some());
        let looks = output.counts(RECONCILES) || !(idle && clusters && config.trigger == Trigger::Level);
        fork.demand(goes_on && looks, &REQUESTS, node, "ignore `resync`")?;
    }
    if operator.job().is_some() {
        let waits = fork.fire(node, Timer::Act).arms(Timer::Reply, config.timeout);
        let goes_on = waits && turns(&fork.fire(node, Timer::Reply));
        fork.demand(goes_on, &REQUESTS, node, "not turn to another API server after a write without an answer")?;
    }
    Ok(())
}

/// A member is placed on the host, and deleted before it runs.
fn stops(mut fork: Fork<Msg>, node: NodeId, informer: &Informer) -> Ruling {
    if informer.listing().is_some() {
        return Ok(());
    }
    let mut change = |after: Revision, deleting| {
        let body = Body::Member(Member { host: node, release: 1, ready: false });
        let object = Object { deleting, ..object(Key::Member(u32::MAX, 0, 0), after + 1, body) };
        let event = Event { revision: after + 1, by: Ticket { node, op: 0, number: 0 }, object, gone: false };
        fork.send(informer.server(), node, Msg::Events { after, upto: after + 1, events: vec![event] })
    };
    let revision = informer.catalog.revision;
    let [_, deleted, again] = [change(revision, false), change(revision + 1, true), change(revision + 2, true)];
    let once = deleted.armed(Timer::Stopped(UNUSED)).is_some() && again.armed(Timer::Stopped(UNUSED)).is_none();
    fork.demand(once && deleted.disarms(Timer::Started(UNUSED)), &REQUESTS, node, "not stop a member exactly once")?;
    let mut reports = || {
        let output = fork.fire(node, Timer::Stopped(UNUSED));
        output.messages().any(|message| matches!(message, Msg::Write { write: Write::Remove(_, UNUSED), .. }))
    };
    let once = reports() && !reports();
    fork.demand(once, &REQUESTS, node, "not report exactly once that a member has stopped")
}

/// The user gives up what it is doing, and begins an operation. Returns its first request.
fn begin(fork: &mut Fork<Msg>, node: NodeId, op: Op) -> Ruling<(NodeId, Ticket)> {
    fork.fire(node, Timer::GiveUp);
    match fork.input(node, Input::Op { id: OpId(UNUSED), op }).sent.first().map(|it| (it.to, &it.message)) {
        Some((server, Msg::List { by, .. })) => Ok((server, *by)),
        _ => Err(fork.blame(&REQUESTS, node, "not read a cluster before it changes it")),
    }
}

fn user(mut fork: Fork<Msg>, node: NodeId) -> Ruling {
    let (server, by) = begin(&mut fork, node, Op::Evict { cluster: 0, slot: 0 })?;
    let body = Body::Member(Member { host: node, release: 1, ready: true });
    let objects = vec![Object { deleting: true, ..object(Key::Member(0, 0, 0), 1, body) }];
    let refuses = fork.send(server, node, Msg::Listed { by, revision: 1, objects }).reply == Some(Answer::Refused);
    fork.demand(refuses, &REQUESTS, node, "evict a member that is being deleted")?;

    let (server, read) = begin(&mut fork, node, Op::Scale { cluster: 0, members: 1 })?;
    let output = fork.send(server, node, Msg::Listed { by: read, revision: 0, objects: Vec::new() });
    let Some(&Msg::Write { by: write, .. }) = output.messages().next() else {
        return Err(fork.blame(&REQUESTS, node, "not create a cluster that it wants"));
    };
    let reads = matches!(fork.clone().fire(node, Timer::Retry).messages().next(), Some(Msg::List { .. }));
    fork.demand(reads, &REQUESTS, node, "create a cluster again without a look whether it was made")?;
    let mut asks = |by| !fork.send(server, node, Msg::Wrote { by, result: Err(Refusal::Exists) }).sent.is_empty();
    let follows = !asks(read) && asks(write);
    fork.demand(follows, &REQUESTS, node, "not ask again exactly when its last request is refused")
}
