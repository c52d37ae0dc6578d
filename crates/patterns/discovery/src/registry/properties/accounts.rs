//! What each registry was told, as the monitor counts it.
//!
//! A registry decides by what it was told when: whose lease has ended, and whether so few instances renew that it should doubt
//! itself. The monitor keeps an account of its own, from the messages alone. So a registry that counts wrongly cannot
//! excuse itself with its own count.

use crate::registry::message::{Msg, Request};
use crate::registry::name::Occupant;
use crate::registry::revision::Origin;
use crate::registry::server::{Received, Server};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{LocalTime, NodeId, Span, Time};
use faultlab_core::sim::World;
use std::collections::VecDeque;

/// The account of one registry since its last start. Its own clock counts, because it decides by that.
#[derive(Debug, Default)]
pub(super) struct Account {
    /// How often it has crashed, whether it has started again, and the history that it began.
    start: Option<(u32, bool, Origin)>,
    started: Time,
    began: LocalTime,
    clock: LocalTime,
    /// Whether its clock was set back, so that the periods of its count are unknown.
    set_back: bool,
    count: u64,
    news: Option<Received>,
    /// When instances renewed, in the latest periods.
    renewals: VecDeque<LocalTime>,
    /// When it was last told that an instance lives.
    heard: OrderedMap<Occupant, LocalTime>,
}

impl Account {
    /// Looks at the registry after a step, and remembers the renewals of the last two `periods`.
    pub(super) fn look_at(&mut self, world: &World<Msg>, node: NodeId, server: &Server, period: Span) {
        let start = Some((world.incarnation(node), world.is_up(node), server.mark().origin));
        let clock = world.local_clock(node);
        if self.start != start {
            *self = Self { start, started: world.now(), began: clock, clock, ..Self::default() };
        }
        self.set_back |= clock < self.clock;
        self.clock = clock;
        self.news = server.received().filter(|latest| latest.count != self.count);
        let Some(Received { count, occupant, wish: request }) = self.news else { return };
        self.count = count;
        if matches!(request, Request::Register | Request::Renew) {
            self.heard.insert(occupant, clock);
        }
        if request == Request::Renew {
            self.renewals.push_back(clock);
            while self.renewals.front().is_some_and(|first| clock.since(*first) > period.times(2)) {
                self.renewals.pop_front();
            }
        }
    }

    pub(super) fn started(&self) -> Time {
        self.started
    }

    /// The message about an instance that it has just received.
    pub(super) fn news(&self) -> Option<Received> {
        self.news
    }

    /// How long ago it was told that this instance lives; `None` if it never was.
    pub(super) fn silence(&self, occupant: Occupant) -> Option<Span> {
        self.heard.get(&occupant).map(|heard| self.clock.since(*heard))
    }

    /// What it knows of this instance it has from another registry, so what it heard before does not count.
    pub(super) fn copied(&mut self, occupant: Occupant) {
        self.heard.remove(&occupant);
    }

    /// How many instances renewed in the whole period before the present one. `Ok(None)` in the first period.
    ///
    /// # Errors
    /// If that is unknown, because its clock was set back.
    pub(super) fn renewals_before(&self, period: Span) -> Result<Option<u64>, ()> {
        if self.set_back {
            return Err(());
        }
        let periods = self.clock.since(self.began).as_nanos() / period.as_nanos();
        let Some(before) = periods.checked_sub(1) else { return Ok(None) };
        let (from, until) = (self.began + period.times(before), self.began + period.times(periods));
        Ok(Some(self.renewals.iter().filter(|at| (from..until).contains(*at)).count() as u64))
    }
}
