//! What every program must do, whatever its workload. `traffic` stops storms, `races` reads the logs, and `statements` has the
//! properties that programs state themselves, apart from those in `source_code` that they quote.
//!
//! `answers` judges a workload with the help of `origins`, `evidence`, `recovery` and `wording`. `measures` says what it cost, and `witness`
//! when it failed. `application` judges the test of an application, with its `requests`, the `operations` that it prints, and the reports of
//! `runners`. `overtime` lets a run go on until all that can be judged.

mod answers;
mod application;
mod evidence;
mod measures;
mod operations;
mod origins;
mod overtime;
mod races;
mod recovery;
mod requests;
mod runners;
mod source_code;
mod statements;
mod traffic;
mod unprinted;
mod unused;
mod wording;

pub(super) use answers::Answers;
pub(super) use application::{Application, remotes};
pub(super) use measures::MEASURES;
pub(super) use operations::history;
pub(super) use overtime::overtime;
pub(super) use recovery::runs;
pub(super) use runners::exceptions;
pub(super) use statements::{FALSE_STATEMENT, STATED, is_statement};
pub(super) use unprinted::SCANNER;

use super::application::Test;
use super::machines::Job;
use super::message::{Directory, Msg};
use super::node::{Cause, Remote, Seat, Session, Stop, finding};
use super::settings::{Config, Load, Timing};
use super::store;
use super::workload::Client;
use faultlab_check::{Doubt, Findings, Monitor, Property, Remark};
use faultlab_core::engine::{NodeId, Span, Time};
use faultlab_core::sim::World;
use statements::Statements;
use traffic::Traffic;

pub(super) const RUNNING: Property = Property::always(
    "nodes-keep-running",
    "Every node answers `init` or listens, and none ends by itself",
    "A program that ends has usually met an exception or a message that it does not know.",
);

/// The same for an application.
const SERVING: Property =
    Property { claim: "Every service gets ready, also after a fault, and does not end by itself", ..RUNNING };

const WELL_FORMED: Property = Property::always(
    "messages-are-well-formed",
    "Every line of output is a message to a node that exists",
    "Standard output is the network. Logs that go there, or threads that write at once, corrupt it.",
);

/// Only a run with a report has it. Without one, nothing shows that a program has a detector at all.
pub(super) const NO_RACES: Property = Property::at_end(
    "no-race-reports",
    "No race detector reports a data race in a node's log",
    "Only one thread runs at a time here, so a race does no harm until the program runs elsewhere. Build with `go build -race` to look for one.",
);

/// A service is in a loop if it has failed so often without a fault, the last time so shortly before the end.
const LOOP: (usize, Span) = (3, Span::from_millis(2_500));

pub(super) fn monitors(config: &Config, load: &Load) -> Vec<Box<dyn Monitor<Msg>>> {
    let conduct =
        Box::new(Conduct { traffic: Traffic::default(), is_application: config.is_application(), has_crashed: false });
    match &config.test {
        Some(Test { store: Some(stage), .. }) => vec![conduct, Box::new(store::Checker::new(*stage))],
        Some(test) => vec![conduct, Box::new(Application::new(test))],
        None => {
            vec![conduct, Box::new(Answers::new(Directory::of(config, load), load)), Box::new(Statements::default())]
        }
    }
}

/// Whether every run, or some workload, has a property of this name.
fn is_built_in(name: &str) -> bool {
    let own = [RUNNING, WELL_FORMED, NO_RACES, statements::READABLE];
    let all = own.into_iter().chain(Application::PROPERTIES).chain(Answers::PROMISES);
    let others = [
        "answers-fit",
        faultlab_check::NO_PANIC.name,
        faultlab_scenario::EVERY_FAULT.name,
        faultlab_check::PROGRESS.name,
        faultlab_check::SETTLING.name,
    ];
    all.chain(Doubt::ALL.map(Doubt::property)).map(|property| property.name).chain(others).any(|known| known == name)
}

/// The seat of a server, which leads to the session of them all.
pub(super) fn seat(world: &World<Msg>) -> &Seat {
    &world.actor::<Remote>(NodeId(0)).expect("the first node is a server").seat
}

struct Conduct {
    traffic: Traffic,
    is_application: bool,
    has_crashed: bool,
}

fn programs(world: &World<Msg>) -> impl Iterator<Item = (NodeId, &Remote)> {
    world.ids().filter_map(|node| Some((node, world.actor::<Remote>(node)?)))
}

fn clients(world: &World<Msg>) -> impl Iterator<Item = &Client> {
    world.ids().filter_map(|node| world.actor::<Client>(node))
}

fn services(world: &World<Msg>) -> impl Iterator<Item = (NodeId, &Remote)> {
    programs(world).filter(|(_, remote)| remote.job.is_service())
}

/// Since when a service has had time to get ready. A fault may hold it up, so the time counts from the end of the last one.
fn starting_since(world: &World<Msg>, service: &Remote) -> Option<Time> {
    Some(Time::from_nanos(service.life.unready_since?).max(world.fault_free_since()?))
}

/// Stops the run if a service takes too long to get ready.
fn watch_starts(world: &World<Msg>, session: &Session) {
    let timeout = session.ready_within();
    for (node, service) in services(world) {
        let is_late = starting_since(world, service).is_some_and(|since| since + timeout <= world.now());
        if let Some(stop) = service.unready(Some(timeout)).filter(|_| is_late) {
            session.stop(node, stop);
        }
    }
}

/// How a service has ended, if no fault gave it a reason and its file does not allow that. A job may fail and try again, but not
/// die of a signal. A store has rules of its own, which name the mistake.
fn crash(world: &World<Msg>, node: NodeId) -> Option<&str> {
    let service = world.actor::<Remote>(node).filter(|it| it.job.is_service())?;
    let how = &service.life.exits.last()?.how;
    let plan = &service.seat.session().plan;
    let is_judged = !plan.machines.get(node).may_exit && plan.config.store().is_none();
    (is_judged && (service.job == Job::Service || how.starts_with("signal"))).then_some(how)
}

/// Reports that a node's program has failed. That is a violation unless the simulation may have caused it.
fn blame(property: &Property, node: NodeId, text: String, session: &Session, findings: &mut Findings) {
    let Some(excuse) = session.excuse(node) else { return findings.violated(property, text) };
    let why = format!("{text}; {excuse}");
    // A summary gives the reason of this doubt first.
    findings.doubt(Doubt::Unfaithful, [why.clone()]);
    findings.unknown(property.name, why);
}

/// Stops the run, which is over, for a program that has never got ready or keeps ending.
fn watch_ends(world: &World<Msg>, session: &Session) {
    let calm = world.fault_free_since().unwrap_or(Time::MAX);
    for (node, service) in services(world) {
        let recent: Vec<_> = service.life.failures().filter(|exit| calm <= Time::from_nanos(exit.at)).collect();
        if let Some(last) = recent.last().filter(|_| recent.len() >= LOOP.0)
            && Time::from_nanos(last.at) + LOOP.1 >= world.now()
            && !service.life.has_outlived(&recent, world.steady_clock(node).as_nanos())
        {
            session.stop(node, Stop::crash_loop(recent.len(), &last.how));
        }
    }
    for (node, remote) in programs(world).filter(|(node, _)| world.incarnation(*node) == 0) {
        // A service may still be starting after a fault.
        let may_be_late = remote.job.is_test() || remote.job.is_service() && remote.life.was_ever_ready;
        if let Some(stop) = remote.unready(None).filter(|_| !may_be_late) {
            session.stop(node, stop);
        }
    }
}

impl Monitor<Msg> for Conduct {
    fn claims(&self) -> Vec<Property> {
        if self.is_application { vec![SERVING] } else { vec![RUNNING, WELL_FORMED] }
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        self.traffic.step(world);
        let session = seat(world).session();
        session.stamp(world.now());
        world
            .changed()
            .iter()
            .filter(|node| !world.is_up(**node))
            .for_each(|node| session.power_off(*node, world.now()));
        if self.is_application && session.stopped().is_none() {
            watch_starts(world, session);
            let crashed = |node: &NodeId| Some((*node, crash(world, *node)?));
            // The run goes on, since the test may find more.
            if let Some((node, how)) = world.changed().iter().find_map(crashed).filter(|_| !self.has_crashed) {
                self.has_crashed = true;
                let why = finding(&session.tape.last_words(node, session.steps()));
                let why = why.unwrap_or_else(|| "it gave no reason".into());
                let text = format!("{} ended by itself ({how}): {why}", world.name(node));
                blame(&RUNNING, node, text, session, findings);
            }
        }
        let Some(Stop { cause, message, .. }) = session.stopped() else { return };
        match cause {
            Cause::Down => findings.violated(&RUNNING, message),
            Cause::Malformed => findings.violated(&WELL_FORMED, message),
            Cause::Limit | Cause::Diverged => findings.unknown(RUNNING.name, message),
        }
    }

    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let session = seat(world).session();
        self.step(world, findings);
        watch_ends(world, session);
        self.step(world, findings);
        if let Some(stop) = session.stopped() {
            findings.remark(Remark::new("Stopped", &stop.message));
        }
        let race = races::first(&session.tape);
        if race.is_some() || session.plan.violates.iter().any(|name| name == NO_RACES.name) {
            findings.declare(NO_RACES);
        }
        race.into_iter().for_each(|race| findings.violated(&NO_RACES, race));
        findings.doubt(Doubt::Unfaithful, session.tape.doubts(session.steps()));
        if session.stopped().is_none() {
            untested(Doubt::WorkloadUntested, unused::settings(session), world, findings);
            untested(Doubt::FaultsUntested, session.tape.missed_faults(), world, findings);
            for why in programs(world).filter_map(|(node, server)| still_starts(world, node, server)) {
                findings.unknown(RUNNING.name, why);
            }
        }
        let mut notes = session.tape.remarks();
        notes.extend((session.plan.config.time == Timing::Real).then(|| "a run in real time does not repeat".into()));
        notes.extend(world.ids().find_map(|node| stray(world, node)));
        notes.extend(services(world).filter(|_| !self.has_crashed).filter_map(|(node, it)| restarts(world, node, it)));
        notes.into_iter().for_each(|text| findings.remark(Remark::note(text)));
    }
}

/// Reports what the run has not tested. That does not matter to a file which is there to show a violation.
fn untested(doubt: Doubt, gaps: impl IntoIterator<Item = String>, world: &World<Msg>, findings: &mut Findings) {
    // In a sweep, a seed without faults must not count as one that has tested them.
    let applies = doubt != Doubt::FaultsUntested || !world.faults().is_empty();
    if applies && seat(world).session().plan.violates.is_empty() {
        findings.doubt(doubt, gaps);
    }
}

/// A server that was held up gets its time again, so it may still be starting when the overtime is used up.
fn still_starts(world: &World<Msg>, node: NodeId, server: &Remote) -> Option<String> {
    starting_since(world, server).filter(|_| server.job.listens())?;
    Some(format!("{} was not ready again: it {}; run longer", world.name(node), server.unready(None)?.message))
}

/// An end that the file allows.
fn restarts(world: &World<Msg>, node: NodeId, service: &Remote) -> Option<String> {
    let how = &service.life.exits.last()?.how;
    Some(format!("{} ended by itself ({how}) and was started again", world.name(node)))
}

/// Maelstrom ignores such answers, so they are no violation.
fn stray(world: &World<Msg>, client: NodeId) -> Option<String> {
    let (server, message) = world.actor::<Client>(client)?.stray.as_ref()?;
    let [server, client] = [*server, client].map(|node| &world.info(node).name);
    Some(format!(
        "{server} sent {client} a second answer, or one to no request: {message:?}; answer once, with the `msg_id` as `in_reply_to`"
    ))
}
