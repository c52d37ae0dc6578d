//! What every correct node does with one request or timeout.
//!
//! A registry repairs itself: renewals repeat registrations, pings reveal lost changes, and clients try another instance. So a node can
//! omit much, and all lists are still right in the end. These rules try each part alone, on a copy of its node.

use crate::registry::automation::{Automated, Enactor, Planner, ZoneServer};
use crate::registry::checker::Checker;
use crate::registry::client::Client;
use crate::registry::config::Config;
use crate::registry::instance::Instance;
use crate::registry::message::{Answer, Call, Msg, Request, Timer, Told};
use crate::registry::name::{Occupant, Service};
use crate::registry::revision::Mark;
use crate::registry::server::Server;
use faultlab_check::{Fork, Lookahead, Output, Property, Ruling};
use faultlab_core::actor::{Input, OpId};
use faultlab_core::engine::{NodeId, Share, Span};

const ANSWERS: Property = Property::always(
    "registries-answer-truly",
    "A registry confirms only what it has done. If its list is in memory, it answers each request and copies changes to its peers",
    "A missing or wrong answer costs a timeout, a new registration or a whole list.",
);

const LIVES: Property = Property::always(
    "instances-follow-their-life-cycle",
    "An instance serves no call before it is ready. It tries other registries until it is registered, and renews its lease in time",
    "An instance that stays with a dead registry loses its lease. One that answers too early fails calls.",
);

const CALLS: Property = Property::always(
    "clients-follow-their-settings",
    "A client calls instances that are ready, and reports a failure after `attempts` attempts",
    "Retries hide a client that calls the wrong instances, until the load is high.",
);

const CHECKS: Property = Property::always(
    "checks-report-what-they-find",
    "The checker reports an instance after `fall` failed probes, repeats the report, and restarts it after `restart_after`",
    "A wrong result takes a healthy instance out, or leaves a hung one in.",
);

const ENACTED: Property = Property::always(
    "plans-are-made-and-enacted",
    "The planner makes a plan of the registry's lists in each round, and an enactor applies the newest plan to all records",
    "Automation that has stopped breaks nothing at first. Its records point to instances that are long gone.",
);

/// How many timeouts in a row a rule tries at most.
const TIMEOUTS: u32 = 10;

/// An instance that no node of the run has heard of.
const STRANGER: Occupant = Occupant { address: NodeId(u32::MAX), boot: 1 };

type Rule = fn(Fork<Msg>, NodeId, &Config) -> Ruling;

pub(crate) fn monitor(config: &Config) -> Lookahead<Msg> {
    let config = config.clone();
    Lookahead::new(vec![ANSWERS, LIVES, CALLS, CHECKS, ENACTED], move |fork, node| {
        let rules: [(bool, Rule); 6] = [
            (fork.actor::<Server>(node).is_some(), registry),
            (fork.actor::<Instance>(node).is_some(), instance),
            (fork.actor::<Client>(node).is_some(), client),
            (fork.actor::<Checker>(node).is_some(), checker),
            (fork.actor::<Planner>(node).is_some(), planner),
            (fork.actor::<Enactor>(node).is_some(), enactor),
        ];
        rules.iter().find(|(applies, _)| *applies).map_or(Ok(()), |(_, rule)| rule(fork, node, &config))
    })
}

/// The registry that gets this request, and the number of the message.
fn asks(output: &Output<Msg>, request: Request) -> Option<(NodeId, u32)> {
    output.sent.iter().find_map(|packet| match packet.message {
        Msg::Ask { nonce, wish, .. } if wish == request => Some((packet.to, nonce)),
        _ => None,
    })
}

/// Answers a query for a list, if the node has sent one.
fn answer_query(fork: &mut Fork<Msg>, asked: &Output<Msg>, list: &[(Occupant, bool)]) -> Option<Output<Msg>> {
    let packet = asked.sent.first()?;
    let Msg::List { query, .. } = packet.message else { return None };
    let answer = Msg::Listed { query, mark: Mark::default(), list: list.to_vec(), held: Span::ZERO };
    Some(fork.send(packet.to, packet.from, answer))
}

fn registry(mut fork: Fork<Msg>, node: NodeId, config: &Config) -> Ruling {
    let ask = |wish| Msg::Ask { nonce: 1, serial: 1, occupant: STRANGER, service: Service(0), wish };
    let confirms = |output: &Output<Msg>| output.sends(STRANGER.address, &Msg::Told { nonce: 1, answer: Told::Done });
    let renewal = fork.send(STRANGER.address, node, ask(Request::Renew));
    fork.demand(!confirms(&renewal), &ANSWERS, node, "renew a lease that it has never granted")?;
    // With a log, the answer depends on the other servers.
    if fork.actor::<Server>(node).is_some_and(|server| server.core().is_some()) {
        return Ok(());
    }
    for (request, listed) in [(Request::Register, true), (Request::Renew, true), (Request::Deregister, false)] {
        let output = fork.send(STRANGER.address, node, ask(request));
        let lists = fork.actor::<Server>(node).is_some_and(|server| server.catalog().holds(Service(0), STRANGER));
        fork.demand(confirms(&output) && lists == listed, &ANSWERS, node, "not carry out and confirm a request")?;
        let copies = (0..config.registries).map(NodeId).all(|peer| peer == node || output.to(peer).is_some());
        fork.demand(copies, &ANSWERS, node, "not copy a request to all its peers")?;
    }
    Ok(())
}

fn instance(mut fork: Fork<Msg>, node: NodeId, config: &Config) -> Ruling {
    fork.restart(node);
    let service = fork.actor::<Instance>(node).map_or(Service(0), Instance::service);
    let called = fork.send(STRANGER.address, node, Msg::Call { serial: 1, service });
    let serves = called.messages().any(|message| matches!(message, Msg::Called { served: Some(_), .. }));
    fork.demand(!serves, &LIVES, node, "serve a call while it starts")?;

    let first = asks(&fork.fire(node, Timer::Ready), Request::Register);
    let (silent, _) = first.ok_or_else(|| fork.blame(&LIVES, node, "not register"))?;
    let mut retries = (0..TIMEOUTS).filter_map(|_| asks(&fork.fire(node, Timer::Retry), Request::Register));
    let next = retries.find(|(registry, _)| *registry != silent || config.registries == 1);
    let (registry, nonce) = next.ok_or_else(|| fork.blame(&LIVES, node, "wait for a silent registry for ever"))?;

    let listed = fork.send(registry, node, Msg::Told { nonce, answer: Told::Done });
    let in_time = listed.armed(Timer::Renew).is_some_and(|wait| wait.max <= config.renew_every());
    let renewal = asks(&fork.fire(node, Timer::Renew), Request::Renew).filter(|_| in_time);
    let (registry, nonce) = renewal.ok_or_else(|| fork.blame(&LIVES, node, "not renew its lease in time"))?;
    let unknown = fork.send(registry, node, Msg::Told { nonce, answer: Told::Unknown });
    let is_right = asks(&unknown, Request::Register).is_some() || !config.register_again;
    fork.demand(is_right, &LIVES, node, "not register again after an expiry")
}

fn client(mut fork: Fork<Msg>, node: NodeId, config: &Config) -> Ruling {
    let list = [(Occupant { address: NodeId(0), boot: 1 }, false), (STRANGER, true)];
    let fails_open = config.fail_open > Share::from_ppm(500_000);
    let mut asked = fork.restart(node);
    asked.sent.extend(fork.input(node, Input::Op { id: OpId(1), op: Call }).sent);
    let mut output =
        answer_query(&mut fork, &asked, &list).ok_or_else(|| fork.blame(&CALLS, node, "not ask for a list"))?;
    for attempt in 1..=config.attempts.min(TIMEOUTS) {
        fork.demand(fails_open || output.to(STRANGER.address).is_some(), &CALLS, node, "not call the ready instance")?;
        output = fork.fire(node, Timer::Call);
        let due = (attempt == config.attempts).then_some(Answer::Failed);
        fork.demand(output.reply == due, &CALLS, node, "not report a failure after `attempts` attempts")?;
    }
    Ok(())
}

fn checker(mut fork: Fork<Msg>, node: NodeId, config: &Config) -> Ruling {
    let checks = config.checks.unwrap_or_default();
    let address = NodeId(config.registries);
    let occupant = Occupant { address, boot: 1 };
    fork.restart(node);
    for probe in fork.fire(node, Timer::Probe(address)).messages() {
        if let Msg::Probe { nonce, .. } = *probe {
            fork.send(address, node, Msg::Probed { nonce, occupant, service: Service(0), ready: true });
        }
    }
    for failures in 1..=checks.fall.max(checks.restart_after).min(TIMEOUTS) {
        fork.fire(node, Timer::Probe(address));
        let output = fork.fire(node, Timer::Unanswered(address));
        if failures == checks.fall {
            let reports = |output: &Output<Msg>| asks(output, Request::Check(false)).is_some();
            let repeats = reports(&output) && reports(&fork.fire(node, Timer::Retry));
            fork.demand(repeats, &CHECKS, node, "not repeat the report of a failed check")?;
        }
        if failures <= checks.restart_after || checks.restart_after == 0 {
            let restarts = output.sends(address, &Msg::Restart { occupant });
            fork.demand(restarts == (failures == checks.restart_after), &CHECKS, node, "not follow `restart_after`")?;
        }
    }
    Ok(())
}

fn planner(mut fork: Fork<Msg>, node: NodeId, config: &Config) -> Ruling {
    let list = [(STRANGER, true)];
    let mut output = fork.fire(node, Timer::Round);
    for _ in 0..config.services {
        output = answer_query(&mut fork, &output, &list).unwrap_or_default();
    }
    let plans = output.messages().any(|message| match message {
        Msg::Zone(Automated::Put { plan, .. }) => plan.values().all(|planned| *planned == list),
        _ => false,
    });
    fork.demand(plans, &ENACTED, node, "not make a plan of the lists that it gets")
}

fn enactor(mut fork: Fork<Msg>, node: NodeId, config: &Config) -> Ruling {
    let zone = fork.world().ids().find(|id| fork.actor::<ZoneServer>(*id).is_some());
    // Without `self_repair` a record can be stuck.
    let Some(zone) = zone.filter(|_| config.automation.is_some_and(|it| it.self_repair)) else { return Ok(()) };
    fork.restart(node);
    for timer in std::iter::once(Timer::Round).chain((0..config.services).map(|_| Timer::Step)) {
        let output = fork.fire(node, timer);
        fork.deliver_all(&output.sent);
    }
    let zone = &fork.disk(zone).zone;
    let Some((newest, plan)) = zone.plans.last_key_value() else { return Ok(()) };
    let applied = plan.keys().all(|record| zone.records.get(record) >= Some(newest));
    fork.demand(applied, &ENACTED, node, "not apply the newest plan to all records")
}
