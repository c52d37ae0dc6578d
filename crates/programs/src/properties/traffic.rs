//! Watches how many messages the programs send. It stops a storm, and tells the command how far a slow run has come.

use super::seat;
use crate::SERVER_MESSAGES;
use crate::message::Msg;
use crate::node::Stop;
use faultlab_core::engine::printable::thousands;
use faultlab_core::engine::{NodeId, Time};
use faultlab_core::sim::{Stats, World};
use faultlab_report::words;
use std::sync::PoisonError;

/// The text of the progress is renewed after so many events, and in each simulated second.
const RENEW_AFTER: u64 = 64;

/// Counts the messages of one simulated second.
#[derive(Default)]
pub(super) struct Traffic {
    second: u64,
    /// How many messages were sent before this second.
    earlier: u64,
    /// How many were sent until the previous event.
    sent: u64,
}

impl Traffic {
    pub(super) fn step(&mut self, world: &World<Msg>) {
        let session = seat(world).session();
        let stats = world.stats();
        let second = world.now().since(Time::ZERO).as_nanos() / 1_000_000_000;
        let is_new_second = second != self.second;
        if is_new_second {
            self.second = second;
            self.earlier = self.sent;
        }
        self.sent = stats.note(SERVER_MESSAGES.name);
        if session.stopped().is_some() {
            return;
        }
        let limit = session.plan.config.max_messages;
        if self.sent - self.earlier > limit.into() {
            let sender = world.acted().iter().find(|node| node.0 < session.plan.config.servers());
            session
                .stop(sender.copied().unwrap_or(NodeId(0)), Stop::storm(&thousands(limit.into()), &commonest(stats)));
        }
        if is_new_second || stats.events.is_multiple_of(RENEW_AFTER) {
            let mut progress = session.tape.progress.lock().unwrap_or_else(PoisonError::into_inner);
            // A world that replays the tape is behind the one that recorded it.
            if stats.events > progress.0 {
                *progress = (stats.events, describe(world, self.sent));
            }
        }
    }
}

fn describe(world: &World<Msg>, sent: u64) -> String {
    let time = format!("{} of {} simulated", words::seconds(world.now()), words::seconds(world.until()));
    let operations = thousands(world.stats().invoked);
    match sent {
        0 => format!("{time}, {operations} operations"),
        _ => {
            let commonest = commonest(world.stats());
            format!("{time}, {operations} operations, {} messages between servers; {commonest}", thousands(sent))
        }
    }
}

/// Names the type that most messages have.
pub(super) fn commonest(stats: &Stats) -> String {
    let kinds = stats.kinds();
    let all: u64 = kinds.values().map(|counts| counts.sent).sum();
    match kinds.iter().max_by_key(|(_, counts)| counts.sent) {
        Some((kind, counts)) => format!("the commonest message is `{kind}` ({}%)", counts.sent * 100 / all.max(1)),
        None => "no message was sent".into(),
    }
}
