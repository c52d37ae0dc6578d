//! A caller's pool of connections to a service.
//!
//! A connection carries one request at a time and stays with its instance, even when that is no longer listed. Only a new connection asks
//! the balancer. Opening and closing one takes no messages: what the service does with idle connections follows from its settings.

use super::Calls;
use crate::config::calls::Pool as Rules;
use crate::events::{Mishap, NodeEvent};
use crate::message::{Failure, Msg, Status, Timer};
use crate::slab::SlabKey;
use crate::{POOL_TIMEOUTS, RETRIES};
use faultlab_core::actor::Context;
use faultlab_core::engine::{LocalTime, Span};
use faultlab_policy::calling::Deadlines;
use std::collections::VecDeque;

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Pool {
    rules: Rules,
    /// After which time the service closes an idle connection.
    closed_after: Span,
    /// The connection that was used last comes last, and is used next.
    idle: Vec<Idle>,
    in_use: u32,
    /// The calls that wait for a connection, and some that have ended meanwhile.
    waiting: VecDeque<SlabKey>,
    /// Until when they wait, each with the number of the attempts that it has made.
    deadlines: Deadlines<(SlabKey, u32)>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
struct Idle {
    instance: u32,
    opened: LocalTime,
    since: LocalTime,
}

/// A connection that has carried a request before.
#[derive(Clone, Copy)]
pub(super) struct Reused {
    pub(super) instance: u32,
    pub(super) opened: LocalTime,
    /// Whether the service has closed it, and the caller has not noticed.
    pub(super) is_closed: bool,
}

impl Pool {
    pub(crate) fn new(rules: Rules, closed_after: Option<Span>) -> Self {
        Self {
            rules,
            closed_after: closed_after.unwrap_or(Span::MAX),
            idle: Vec::new(),
            in_use: 0,
            waiting: VecDeque::new(),
            deadlines: Deadlines::default(),
        }
    }

    pub(super) fn is_exhausted(&self) -> bool {
        self.in_use >= self.rules.size
    }

    /// Takes a connection for a request; `None` is a new one.
    pub(super) fn take(&mut self, now: LocalTime, is_avoided: impl Fn(u32) -> bool) -> Option<Reused> {
        self.in_use += 1;
        let Rules { idle_timeout, lifetime, notices_after, .. } = self.rules;
        let kept_for = idle_timeout.unwrap_or(Span::MAX).min(self.closed_after + notices_after);
        while let Some(place) = self.idle.iter().rposition(|idle| !is_avoided(idle.instance)) {
            let Idle { instance, opened, since } = self.idle.remove(place);
            let idle_for = now.since(since);
            if idle_for < kept_for && lifetime.is_none_or(|lifetime| now.since(opened) < lifetime) {
                return Some(Reused { instance, opened, is_closed: idle_for >= self.closed_after });
            }
        }
        // Connections to avoided instances make room for the new one.
        self.idle.truncate((self.rules.size - self.in_use) as usize);
        None
    }

    /// A request has ended, and its connection is free or closed.
    pub(super) fn give_back(&mut self, now: LocalTime, instance: u32, opened: LocalTime, failure: Option<Failure>) {
        self.in_use -= 1;
        match failure {
            // The process is gone, and all its connections with it.
            Some(Failure::Refused | Failure::Reset) => self.idle.retain(|idle| idle.instance != instance),
            // The answer may still come, so no other request can use the connection.
            Some(Failure::Timeout) => {}
            Some(Failure::Error) if self.rules.close_on_error => {}
            _ => self.idle.push(Idle { instance, opened, since: now }),
        }
    }
}

impl<T: Copy> Calls<T> {
    /// A call finds all connections in use. It has so much time `left` for other reasons.
    pub(super) fn wait_for_connection(&mut self, id: SlabKey, left: Span, ctx: &mut Context<Msg>) {
        let call = self.calls.get_mut(id).expect("a call that goes on has not ended");
        // A call whose hedge is under way waits for that.
        if call.open > 0 || std::mem::replace(&mut call.needs_connection, true) {
            return;
        }
        let route = call.need.route;
        let pool = self.routes[route as usize].pool.as_mut().expect("the pool is exhausted");
        self.mishaps.push(Mishap::PoolExhausted(route));
        pool.waiting.push_back(id);
        if let Some(after) = pool.deadlines.begin(ctx.steady(), pool.rules.wait.min(left), (id, call.made)) {
            ctx.arm(Timer::Pool(route), after);
        }
    }

    /// Gives the free connections of a route to the calls that have waited longest.
    pub(super) fn hand_out_connections(&mut self, route: u32, ctx: &mut Context<Msg>) {
        while let Some(pool) = self.routes[route as usize].pool.as_mut().filter(|pool| !pool.is_exhausted())
            && let Some(id) = pool.waiting.pop_front()
        {
            if let Some(call) = self.calls.get_mut(id).filter(|call| call.needs_connection) {
                call.needs_connection = false;
                let counter = (call.made > 0).then_some(RETRIES);
                self.attempt(id, counter, ctx);
            }
        }
    }

    /// Ends the calls that have waited too long for a connection.
    pub(super) fn stop_waiting(&mut self, route: u32, ctx: &mut Context<Msg>) {
        let now = ctx.steady();
        while let Some(pool) = &mut self.routes[route as usize].pool {
            let waits = |(id, made)| self.calls.get(id).is_some_and(|call| call.needs_connection && call.made == made);
            let Some((id, _)) = pool.deadlines.late(now, waits) else {
                if let Some(after) = pool.deadlines.again(now) {
                    ctx.arm(Timer::Pool(route), after);
                }
                return;
            };
            ctx.count(POOL_TIMEOUTS, 1);
            self.deeds.push(NodeEvent::Withheld { call: id, status: Status::TimedOut });
            self.finish(id, Status::TimedOut, ctx);
        }
    }

    /// About how many calls wait for a connection.
    pub(crate) fn waiting_for_connections(&self) -> usize {
        self.routes.iter().filter_map(|route| route.pool.as_ref()).map(|pool| pool.waiting.len()).sum()
    }

    /// The program ends, and the next one begins without connections.
    pub(crate) fn close_connections(&mut self) {
        for pool in self.routes.iter_mut().filter_map(|route| route.pool.as_mut()) {
            pool.idle.clear();
        }
    }
}
