//! What every program must do, whatever its workload. `traffic` stops storms, and `races` reads the logs.
//!
//! `answers` judges the workload with the help of `origins`, `evidence` and `wording`. `measures` says what it cost.

mod answers;
mod evidence;
mod measures;
mod origins;
mod races;
mod traffic;
mod wording;

pub(super) use answers::Answers;
pub(super) use measures::MEASURES;

use super::message::Msg;
use super::node::{Cause, Remote, Seat, Stop};
use super::settings::Timing;
use super::workload::Client;
use faultlab_check::{Findings, Monitor, Property, Remark};
use faultlab_core::engine::NodeId;
use faultlab_core::sim::World;
use traffic::Traffic;

const RUNNING: Property = Property::always(
    "nodes-keep-running",
    "Every node answers `init` or listens, and none ends by itself",
    "A program that ends has usually met an exception or a message that it does not know.",
);

const WELL_FORMED: Property = Property::always(
    "messages-are-well-formed",
    "Every line of output is a message to a node that exists",
    "Standard output is the network. Logs that go there, or threads that write at once, corrupt it.",
);

const NO_RACES: Property = Property::at_end(
    "no-race-reports",
    "No race detector reports a data race in a node's log",
    "Only one thread runs at a time here, so a race does no harm until the program runs elsewhere. Build with `go build -race` to look for one.",
);

/// The seat of a server, which leads to the session of them all.
pub(super) fn seat(world: &World<Msg>) -> &Seat {
    &world.actor::<Remote>(NodeId(0)).expect("the first node is a server").seat
}

#[derive(Default)]
pub(super) struct Conduct {
    traffic: Traffic,
}

impl Monitor<Msg> for Conduct {
    fn claims(&self) -> Vec<Property> {
        vec![RUNNING, WELL_FORMED, NO_RACES]
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        self.traffic.step(world);
        seat(world).session().stamp(world.now());
        let Some(Stop { cause, message, .. }) = seat(world).session().stopped() else { return };
        match cause {
            Cause::Down => findings.violated(&RUNNING, message),
            Cause::Malformed => findings.violated(&WELL_FORMED, message),
            Cause::Limit | Cause::Diverged => findings.unknown(RUNNING.name, message),
        }
    }

    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let session = seat(world).session();
        for node in world.ids().filter(|node| world.incarnation(*node) == 0) {
            if let Some(stop) = world.actor::<Remote>(node).and_then(|remote| remote.unready(None)) {
                session.stop(node, stop);
            }
        }
        self.step(world, findings);
        if let Some(stop) = session.stopped() {
            findings.remark(Remark::new("Stopped", &stop.message));
        }
        if let Some(race) = races::first(&session.tape) {
            findings.violated(&NO_RACES, race);
        }
        let mut warnings = session.tape.warnings();
        warnings.extend((session.config.time == Timing::Real).then(|| "a run in real time does not repeat".into()));
        warnings.extend(world.ids().find_map(|node| stray(world, node)));
        if !warnings.is_empty() {
            findings.remark(Remark::new("Warning", warnings.join(" · ")));
        }
    }
}

/// Maelstrom ignores such answers, so they are no violation.
fn stray(world: &World<Msg>, client: NodeId) -> Option<String> {
    let (server, message) = world.actor::<Client>(client)?.stray.as_ref()?;
    let [server, client] = [*server, client].map(|node| &world.info(node).name);
    Some(format!(
        "{server} sent {client} a second answer, or one to no request: {message:?}; answer once, with the `msg_id` as `in_reply_to`"
    ))
}
