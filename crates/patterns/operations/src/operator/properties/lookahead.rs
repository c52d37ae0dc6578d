//! What each node would do with a late, repeated or missing message. A new list mends all of these, and so hides a mistake.

use super::super::api::ApiServer;
use super::super::catalog::Interest;
use super::super::controller::Operator;
use super::super::host::Host;
use super::super::informer::Informer;
use super::super::message::{Msg, Op, STORE, Timer};
use super::super::object::Revision;
use super::super::{Config, RECONCILES, Trigger};
use faultlab_check::{Fork, Lookahead, Output, Property, Ruling};
use faultlab_core::actor::{Input, OpId};
use faultlab_core::engine::NodeId;

const WATCHES: Property = Property::always(
    "watches-are-maintained",
    "Servers send bookmarks to their watchers only, and a watcher mends each gap",
    "A watch that breaks is noticed by its silence in the end, but that takes long and costs a list.",
);
const REQUESTS: Property = Property::always(
    "requests-are-followed-up",
    "A node waits for each answer with a timeout, and then asks another server",
    "A node that stays with a dead API server makes no change.",
);

/// An operation that no run reaches.
const UNUSED: OpId = OpId(u64::MAX / 2);

pub(in super::super) fn monitor(config: &Config) -> Lookahead<Msg> {
    let config = config.clone();
    Lookahead::new(vec![WATCHES, REQUESTS], move |fork, node| {
        let world = fork.world();
        if node == STORE {
            store(fork)
        } else if let Some(api) = world.actor::<ApiServer>(node) {
            serves(fork.clone(), node, api.informer().catalog.revision)?;
            watches(fork, node, api.informer())
        } else if let Some(operator) = world.actor::<Operator>(node) {
            watches(fork.clone(), node, operator.informer())?;
            elects(fork.clone(), node)?;
            works(fork, node, operator, &config)
        } else if let Some(host) = world.actor::<Host>(node) {
            watches(fork, node, host.informer())
        } else {
            user(fork, node)
        }
    })
}

/// The last node, which no server has a watch of.
fn stranger(fork: &Fork<Msg>) -> NodeId {
    NodeId(fork.world().len() as u32 - 1)
}

fn asks_for_copy(output: &Output<Msg>) -> bool {
    output
        .messages()
        .any(|it| matches!(it, Msg::Watch { .. } | Msg::List { interest: Interest::All | Interest::Host(_), .. }))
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
    fork.demand(!refuses, &WATCHES, STORE, "refuse a watch whose changes it still has")
}

/// Any node with a copy.
fn watches(mut fork: Fork<Msg>, node: NodeId, informer: &Informer) -> Ruling {
    if informer.listing().is_none() {
        let (server, after) = (informer.server(), informer.catalog.revision);
        fork.send(server, node, Msg::Events { after, upto: after, events: Vec::new() });
        let gap = Msg::Events { after: after + 1, upto: after + 1, events: Vec::new() };
        let mends = asks_for_copy(&fork.send(server, node, gap));
        fork.demand(mends, &WATCHES, node, "ignore a gap in its watch")?;
        let lists = fork.send(server, node, Msg::TooOld).messages().any(|it| matches!(it, Msg::List { .. }));
        fork.demand(lists, &WATCHES, node, "not list again after a watch has fallen behind")?;
    }
    let again = fork.fire(node, Timer::Silence).messages().any(|message| matches!(message, Msg::List { .. }));
    fork.demand(again, &REQUESTS, node, "not repeat a list that has no answer")
}

/// A request for the lease gets no answer.
fn elects(mut fork: Fork<Msg>, node: NodeId) -> Ruling {
    fork.fire(node, Timer::Elect);
    let turns = asks_for_copy(&fork.fire(node, Timer::Elect));
    fork.demand(turns, &REQUESTS, node, "stay with an API server that does not answer")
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
        let goes_on = waits && asks_for_copy(&fork.fire(node, Timer::Reply));
        fork.demand(goes_on, &REQUESTS, node, "not turn to another API server after a write without an answer")?;
    }
    Ok(())
}

/// A user creates a cluster and gets no answer. The cluster may have been made and deleted meanwhile.
fn user(mut fork: Fork<Msg>, node: NodeId) -> Ruling {
    fork.fire(node, Timer::GiveUp);
    let read = fork.input(node, Input::Op { id: UNUSED, op: Op::Scale { cluster: 0, members: 1 } });
    let Some((server, &Msg::List { by, .. })) = read.sent.first().map(|it| (it.to, &it.message)) else {
        return Err(fork.blame(&REQUESTS, node, "not read a cluster before it changes it"));
    };
    let output = fork.send(server, node, Msg::Listed { by, revision: 0, objects: Vec::new() });
    let creates = matches!(output.messages().next(), Some(Msg::Write { .. }));
    fork.demand(creates, &REQUESTS, node, "not create a cluster that it wants")?;
    let reads = matches!(fork.fire(node, Timer::Retry).messages().next(), Some(Msg::List { .. }));
    fork.demand(reads, &REQUESTS, node, "create a cluster again without checking whether it exists")
}
