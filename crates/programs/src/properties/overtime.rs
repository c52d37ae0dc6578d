//! A run that cannot be judged when its `duration` is over goes on, up to a bound.

use super::application::{remotes, silence};
use super::requests::Requests;
use super::{clients, crash, programs, runs, seat, starting_since};
use crate::machines::Job;
use crate::message::Msg;
use crate::node::{Phase, Session};
use crate::workload::{Answer, Event, Kind};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{NodeId, Span, Time};
use faultlab_core::sim::World;

/// A run may go on for this long, or for its own `duration` or `ready_within` if that is longer. TCP backs off for no longer than
/// the fault has lasted.
const BOUND: Span = Span::from_secs(60);

/// A run goes on in steps of this length, which grow so that a hopeless one is not looked at hundreds of times.
const FIRST_STEP: Span = Span::from_secs(1);

/// A replay reads what the run waits for from its tape, so that is a text.
const UNSERVED: &str = "has yet to serve new requests";

/// For how much longer the run goes on.
pub(crate) fn overtime(world: &mut World<Msg>) -> Option<Span> {
    let session = seat(world).session();
    let plan = &session.plan;
    let used = world.now().since(Time::ZERO + plan.duration);
    let left = BOUND.max(plan.duration).max(session.ready_within()) - used;
    // The stages of a store have bounds of their own.
    let may_go_on = !left.is_zero() && plan.config.store().is_none() && session.stopped().is_none();
    let lack = may_go_on.then(|| session.goes_on(world.now(), &|| awaited(world, session))).flatten()?;
    let step = FIRST_STEP.max(used / 2).min(left);
    if lack == UNSERVED {
        world.resume_load(step);
    }
    Some(step)
}

/// The node for which the verdict waits, and what it has yet to do.
fn awaited(world: &World<Msg>, session: &Session) -> Option<(NodeId, &'static str)> {
    if world.ids().any(|node| crash(world, node).is_some()) {
        return None;
    }
    let is_calm = world.fault_free_since().is_some();
    let starting = programs(world).find(|(_, it)| it.job.listens() && starting_since(world, it).is_some());
    let checking = remotes(world, Job::Finally).find(|(_, check)| check.life.phase != Phase::Over);
    let reading = clients(world).find(|client| is_calm && client.is_awaited());
    let is_endless = session.plan.config.test.as_ref().is_some_and(|test| test.load_only);
    let mut tests = remotes(world, Job::Test).filter(|(_, test)| test.life.phase == Phase::Running);
    let testing = || {
        let is_stuck = || {
            let requests = Requests::of(world, session);
            requests.in_vain(world, session, None).or_else(|| silence(world, session, &requests)).is_some()
        };
        tests.find(|_| !is_endless || is_stuck()).map(|(node, _)| (node, "is not done"))
    };
    starting
        .map(|(node, _)| (node, "is not ready"))
        .or(checking.map(|(node, _)| (node, "has not ended")))
        .or(reading.map(|client| (client.server, "has yet to answer its last requests")))
        .or_else(testing)
        .or_else(|| Some((unserved(world, session).filter(|_| is_calm)?, UNSERVED)))
}

/// A server that has left its last request unanswered. Or else the first, if no request has succeeded since the last fault, or some
/// kind of request never has.
fn unserved(world: &World<Msg>, session: &Session) -> Option<NodeId> {
    let mut has_succeeded = OrderedMap::new();
    for pair in clients(world).flat_map(|client| client.events.windows(2)) {
        if let [Event::Begun(op), Event::Ended(answer)] = pair {
            *has_succeeded.entry(op.function.name()).or_insert(false) |= matches!(answer, Answer::Ok(_));
        }
    }
    let healed = world.last_fault_change().map(Time::as_nanos);
    let is_served = clients(world).any(|client| client.served_at >= healed) && has_succeeded.values().all(|has| *has);
    // The last reads of these take what they read, so no request may follow them.
    let is_drained = matches!(session.plan.load.kind, Kind::Kafka | Kind::JobQueue);
    let silent = clients(world).find(|client| client.unanswered_at.is_some() && runs(world, client.server));
    let client = silent.or(clients(world).next().filter(|_| !is_served))?;
    (!is_drained && !session.plan.has_operations).then_some(client.server)
}
