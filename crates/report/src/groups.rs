//! Which nodes a gauge's track stands for.
//!
//! A [`Track`] names one node. Where a gauge is added up over the instances of a service, only the first instance has a
//! track. Otherwise all of them have one, if need be an empty one. So the tracks themselves tell one case from the other.

use faultlab_core::engine::NodeId;
use faultlab_core::engine::trace::{NodeInfo, Track};
use faultlab_core::sim::names::family;

/// The name of the group whose values this track adds up; `None` if it is the track of a single node.
pub fn summed<'n>(nodes: &'n [NodeInfo], tracks: &[Track], track: &Track) -> Option<&'n str> {
    let group = family(&nodes.get(track.node.index())?.name)?;
    let is_other = |node: NodeId| node != track.node && family(&nodes[node.index()].name) == Some(group);
    let mut others = (0..nodes.len() as u32).map(NodeId).filter(|node| is_other(*node)).peekable();
    let has_track = |node| tracks.iter().any(|other| other.gauge == track.gauge && other.node == node);
    (others.peek().is_some() && !others.any(has_track)).then_some(group)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_track_stands_for_its_node_or_for_all_of_a_name() {
        let node = |name: &str| NodeInfo { name: name.into(), client: false, region: None };
        let nodes = ["shop-1", "db-1", "shop-2"].map(node);
        let track = |gauge, node| Track { gauge, about: "", node: NodeId(node), points: Vec::new() };
        let tracks = [track("busy", 0), track("busy", 1), track("term", 0), track("term", 2)];
        let groups = tracks.each_ref().map(|track| summed(&nodes, &tracks, track));
        assert_eq!(groups, [Some("shop"), None, None, None]);
    }
}
