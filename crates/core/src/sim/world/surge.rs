//! Surges: clients are asked several times as often until the fault ends.

use super::{Event, World};
use crate::actor::Protocol;
use crate::engine::{Factor, NodeId};
use crate::sim::workload::Driver;

impl<P: Protocol> World<P> {
    /// The clients that a surge meets: those that are asked at a pace, and not at listed moments.
    pub(super) fn paced_clients(&self) -> Vec<NodeId> {
        self.driver.as_ref().map(Driver::paced).unwrap_or_default()
    }

    /// A surge begins (`Some`) or ends (`None`). What clients are to be asked next comes sooner or later from now on.
    pub(super) fn surge(&mut self, fault: usize, times: Option<Factor>) {
        let Some(driver) = &mut self.driver else { return };
        driver.surge(fault, times);
        for client in 0..driver.clients() {
            let Some((event, at)) = driver.hasten(client, self.now) else { continue };
            let pending = event.is_some_and(|event| self.queue.time_of(event).is_some());
            match (event.filter(|_| pending), at) {
                (Some(event), Some(at)) => {
                    self.queue.reschedule(event, at);
                }
                (Some(event), None) => {
                    self.queue.cancel(event);
                }
                (None, Some(at)) => driver.asks(client, self.queue.push(at, Event::Ask(client))),
                (None, None) => {}
            }
        }
    }
}
