//! Callers that keep a connection to each instance, as gRPC does.
//!
//! An instance whose connection was refused or reset gets no requests. The caller tries to connect again after growing waits. Such a try is
//! a [`Msg::Probe`], which only an instance that serves answers.

use super::Calls;
use crate::message::{Msg, Timer};
use faultlab_core::actor::Context;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{LocalTime, NodeId};
use faultlab_policy::calling::Backoff;

/// The instances of a route that have no connection.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(crate) struct Broken {
    backoff: Backoff,
    /// For each of them the number of tries so far, and the time of the next.
    tries: OrderedMap<u32, (u32, LocalTime)>,
}

impl Broken {
    pub(crate) fn new(backoff: Backoff) -> Self {
        Self { backoff, tries: OrderedMap::new() }
    }

    pub(super) fn contains(&self, instance: u32) -> bool {
        self.tries.contains_key(&instance)
    }

    /// The connection to an instance has failed. The first try is due at once.
    pub(super) fn add(&mut self, now: LocalTime, instance: u32) {
        self.tries.entry(instance).or_insert((0, now));
    }

    /// Forgets instances that are no longer listed. Another one may take their place.
    pub(super) fn list(&mut self, listed: &[u32]) {
        self.tries.retain(|instance, _| listed.contains(instance));
    }

    /// Forgets all instances. Returns whether there were any.
    pub(super) fn clear(&mut self) -> bool {
        !std::mem::take(&mut self.tries).is_empty()
    }

    /// Whether the instance had no connection until now.
    pub(super) fn remove(&mut self, instance: u32) -> bool {
        self.tries.remove(&instance).is_some()
    }
}

impl<T: Copy> Calls<T> {
    /// Makes the tries that are due, and sets the timer for the next.
    pub(super) fn reconnect(&mut self, ctx: &mut Context<Msg>) {
        let now = ctx.steady();
        let mut next: Option<LocalTime> = None;
        for route in &mut self.routes {
            let Some(Broken { backoff, tries }) = &mut route.broken else { continue };
            for (instance, (made, due)) in tries.iter_mut() {
                if *due <= now {
                    *made = made.saturating_add(1);
                    *due = now + backoff.after(*made, ctx);
                    ctx.send(route.plan.to[*instance as usize], Msg::Probe { number: u64::from(*made) });
                }
                next = Some(next.map_or(*due, |next| next.min(*due)));
            }
        }
        if let Some(next) = next {
            ctx.arm(Timer::Reconnect, next.since(now));
        }
    }

    /// An instance has accepted a connection.
    pub(crate) fn connected(&mut self, now: LocalTime, node: NodeId) {
        for route in &mut self.routes {
            if let Some(instance) = route.plan.to.iter().position(|other| *other == node) {
                route.connected(now, instance as u32);
            }
        }
    }
}
