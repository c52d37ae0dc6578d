//! What must hold: a shop whose machines work serves its customers.

use super::gateway::Gateway;
use super::*;

/// So many customers in a row must not go without their page.
const STREAK: usize = 10;

/// The property `customers-are-served`, which holds from `recovery` after the last fault.
pub(super) fn customers_are_served(recovery: Span) -> AnyMonitor {
    let claim = "Once the shop has had time to recover from faults, no ten customers in a row go without their page";
    always("customers-are-served", claim, move |world: &World<Msg>| {
        if world.fault_free_since().is_none_or(|since| world.now() < since + recovery) {
            return Ok(());
        }
        for id in world.changed() {
            let unserved = world.actor::<Gateway>(*id).map_or(&[][..], |gateway| &gateway.unserved);
            if let Some(last) = unserved.last().filter(|_| unserved.len() >= STREAK) {
                let name = &world.info(*id).name;
                return Err(format!("{name} has not served ten customers in a row. The last one sent request {last}"));
            }
        }
        Ok(())
    })
}
