//! When a registry is quiescent: there is a leader, and every instance of the core that can be listed is listed.

use crate::registry::instance::{Instance, Phase};
use crate::registry::message::Msg;
use crate::registry::server::Server;
use faultlab_core::engine::NodeId;
use faultlab_core::sim::World;

/// Who of the core has not come to rest, and what it waits for.
pub(crate) fn unsettled(world: &World<Msg>, core: &[NodeId]) -> Vec<(NodeId, String)> {
    let servers = || core.iter().filter_map(|node| Some((*node, world.actor::<Server>(*node)?)));
    let led = servers().next().is_none() || servers().any(|(_, server)| server.core().is_none_or(|core| core.leads()));
    let leaderless = servers().filter(|_| !led).map(|(node, _)| (node, "waits for a leader".to_owned()));
    let unlisted = core.iter().filter_map(|node| {
        let instance = world.actor::<Instance>(*node)?;
        let waits = match instance.phase() {
            Phase::Registering => "waits to be listed",
            Phase::Leaving => "waits to say goodbye",
            _ => return None,
        };
        Some((*node, waits.to_owned()))
    });
    leaderless.chain(unlisted).collect()
}
