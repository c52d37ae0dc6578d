//! A registry's watches: each is an unbroken series of messages, and ends only by compaction or by the silence of its client.

use super::{Ruling, Turn};
use crate::registry::message::{Msg, Timer};
use crate::registry::name::Service;
use crate::registry::revision::{Mark, Revision};
use crate::registry::server::Server;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{LocalTime, NodeId};

/// A watch ends after so many intervals without a ping.
const SILENCE: u64 = 10;

struct Watch {
    query: u32,
    service: Service,
    /// Where the last message ended.
    told: Mark,
    heard: LocalTime,
}

/// The watches that a registry has accepted.
#[derive(Default)]
pub(super) struct Watchers {
    all: OrderedMap<NodeId, Watch>,
    /// The revision before this step.
    revision: Revision,
}

impl Watchers {
    pub(super) fn look(&mut self, turn: &Turn, server: &Server, changed: bool) -> Ruling {
        let (mark, mut begins) = (server.mark(), false);
        let mut needed = Mark { revision: std::mem::replace(&mut self.revision, mark.revision), ..mark };
        match turn.received() {
            Some((from, &Msg::Watch { query, service, after })) if turn.sent.is_empty() => {
                self.all.insert(from, Watch { query, service, told: after, heard: turn.clock() });
                (needed, begins) = (after, true);
            }
            Some((from, Msg::Ping { query })) => match self.of(from, *query) {
                Some(watch) => watch.heard = turn.clock(),
                None => {
                    demand!(!turn.sent.is_empty(), "does not say at once that it has no such watch");
                }
            },
            _ if turn.fires(Timer::Sweep) => {
                self.all.retain(|_, watch| turn.clock().since(watch.heard) <= turn.config.ping_every.times(SILENCE))
            }
            _ => {}
        }
        let behind = |watch: &Watch| server.catalog().touched(watch.service) > watch.told.revision;
        for (to, message) in server.sent() {
            match *message {
                Msg::Events { query, after, upto, .. } | Msg::Pong { query, after, upto } => {
                    let continues = |watch: &&mut Watch| {
                        watch.told.revision == after && behind(watch) == matches!(message, Msg::Events { .. })
                    };
                    let Some(watch) = self.of(*to, query).filter(continues) else {
                        return Err(format!("sends \"{message:?}\", which continues no watch of {}", turn.name(*to)));
                    };
                    watch.told.revision = upto;
                }
                Msg::NoWatch { query } => {
                    demand!(self.of(*to, query).is_none(), "has lost the watch of {}", turn.name(*to));
                }
                Msg::Compacted { .. } => {
                    let oldest = Mark { revision: mark.revision.saturating_sub(turn.config.retention.into()), ..mark };
                    demand!(
                        !(oldest..=mark).contains(&needed),
                        "ends the watch of {}, but has all changes after {needed:?}",
                        turn.name(*to)
                    );
                    self.all.remove(to);
                }
                _ => {}
            }
        }
        if changed || begins {
            for (client, watch) in &self.all {
                let up_to_date = !behind(watch) && watch.told.revision <= mark.revision;
                demand!(
                    up_to_date,
                    "is at {mark:?}, but leaves the watch of {} at {:?}",
                    turn.name(*client),
                    watch.told
                );
            }
        }
        Ok(())
    }

    fn of(&mut self, client: NodeId, query: u32) -> Option<&mut Watch> {
        self.all.get_mut(&client).filter(|watch| watch.query == query)
    }
}
