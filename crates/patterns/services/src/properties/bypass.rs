//! Faults of links that the calls in a mesh do not use.
//!
//! A proxy is a node of its own. So a partition between two services leaves the way from the caller's proxy to the other one open.

use super::recovery::RECOVERS;
use crate::message::Msg;
use faultlab_check::Findings;
use faultlab_core::engine::NodeId;
use faultlab_core::sim::fault::Action;
use faultlab_core::sim::{World, names};
use faultlab_core::text;

/// Recovery is unknown if a fault separates a caller from another service, and leaves out the caller's proxies.
pub(super) fn note(callers: &[(NodeId, Vec<NodeId>)], world: &World<Msg>, findings: &mut Findings) {
    let service = |node: NodeId| {
        let name = world.info(node).name.as_str();
        names::family(name).unwrap_or(name)
    };
    for (place, fault) in world.faults().iter().enumerate() {
        if !matches!(fault.action, Action::Partition(_) | Action::OneWay(_) | Action::Window(..)) {
            continue;
        }
        let targets = || world.fault_targets(place).iter().flatten().copied();
        let is_bypassed = |(caller, proxies): &&(NodeId, Vec<NodeId>)| {
            targets().any(|node| node == *caller)
                && targets().all(|node| !proxies.contains(&node))
                && targets().any(|node| !world.info(node).client && service(node) != service(*caller))
        };
        if let Some((caller, proxies)) = callers.iter().find(is_bypassed) {
            let (word, caller, proxy) = (fault.action.word(), service(*caller), service(proxies[0]));
            let why = text!(
                "`{word}` does not affect the calls of {caller}, because {proxy} makes them; name {proxy} in the fault too"
            );
            return findings.unknown(RECOVERS.name, why);
        }
    }
}
