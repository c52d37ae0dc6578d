//! A registry's lists: it caches them as long as it should, and holds a waiting query until there is news or the time is up.

use super::{Duties, Ruling, Turn};
use crate::registry::message::{Msg, Timer};
use crate::registry::name::Service;
use crate::registry::revision::Mark;
use crate::registry::server::Server;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{LocalTime, NodeId, Span};

/// The queries that a registry has received.
#[derive(Default)]
pub(super) struct Lookups {
    /// When it last made a new answer for each service.
    cached: OrderedMap<Service, (LocalTime, Mark)>,
    /// The latest waiting query of each client.
    waiting: OrderedMap<NodeId, (u32, Service, Mark, Span)>,
    /// When the first of those that it holds must be answered.
    due: Option<LocalTime>,
}

impl Lookups {
    pub(super) fn look(&mut self, turn: &Turn, server: &Server, changed: bool) -> Ruling {
        let mut new_wait = turn.fires(Timer::Wait);
        match (turn.received(), turn.sent) {
            (Some((_, Msg::List { service, .. })), [(_, Msg::Listed { mark, .. })]) if server.core().is_none() => {
                let new = (turn.clock(), server.mark());
                let cached = self.cached.entry(*service).or_insert(new);
                if new.0.since(cached.0) >= turn.config.response_cache {
                    *cached = new;
                }
                demand!(*mark == cached.1, "answers as of {mark:?}, but must answer as of {:?}", cached.1);
            }
            (Some((from, &Msg::Await { query, service, since, wait, .. })), _) => {
                self.waiting.insert(from, (query, service, since, wait));
                new_wait = self.due.is_none();
            }
            _ => {}
        }
        if self.waiting.is_empty() {
            return Ok(());
        }
        let news = |service, since: Mark| {
            since.origin != server.mark().origin || server.catalog().touched(service) > since.revision
        };
        // A client that has restarted uses its numbers again.
        for (to, message) in turn.sent.iter().filter(|(to, _)| turn.world.incarnation(*to) == 0) {
            let Some(&(number, service, since, wait)) = self.waiting.get(to) else { continue };
            match *message {
                Msg::Unchanged { query, held } if query == number => {
                    demand!(held >= wait, "holds the query of {} for {held} instead of {wait}", turn.name(*to));
                }
                Msg::Listed { query, .. } | Msg::Stale { query } if query == number => {
                    demand!(
                        news(service, since),
                        "tells {} of a change of {service:?}, which has not changed",
                        turn.name(*to)
                    );
                }
                _ => {}
            }
        }
        for (client, waiter) in server.waiters().filter(|_| changed) {
            demand!(
                !news(waiter.service, waiter.since),
                "lets {} wait although its list has changed",
                turn.name(*client)
            );
        }
        // A clock that is set moves the end of a wait, but no timer. So the later of the two counts.
        let first = server.waiters().map(|(_, waiter)| turn.now + waiter.until.since(turn.clock())).min();
        self.due = if new_wait { first } else { first.and(first.max(self.due)) };
        Ok(())
    }

    pub(super) fn duties(&self, due: Duties) {
        if let Some(end) = self.due {
            due(end, "answered a waiting query");
        }
    }
}
