//! Links that no message passes.

use super::{Draw, Drawn, FaultKind, Whom, fits, links_between, links_in, no_problems};
use crate::tables::select::Selector;
use faultlab_core::sim::fault::{Action, Targets};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

pub(crate) static PARTITION: FaultKind = FaultKind {
    name: "partition",
    whom: Whom::Groups,
    harms: true,
    action: |fault| {
        let groups = fault.partition.as_ref()?;
        Some(Action::Partition(groups.iter().map(|group| group.0.clone()).collect()))
    },
    problems: |fault, _| {
        let help = "write such as partition = [[\"n1\"], \"rest\"]";
        let few = fault.partition.iter().filter(|groups| groups.len() < 2);
        few.map(|_| ("partition", "a partition needs at least two groups".to_owned(), help)).collect()
    },
    misfit: fits,
    drawn: Drawn::Alone(&[&DRAW_PARTITION]),
};

pub(crate) static DRAW_PARTITION: Draw = Draw {
    place: 1,
    servers: 1,
    fill: |fault, targets, rng| fault.partition = Some(vec![targets.some(rng), targets.others(rng)]),
};

/// Links that lose all messages, while the other direction works.
#[derive(Clone, Debug, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct OneWayTable {
    /// The senders whose messages are lost. "rest" is all servers that are not receivers.
    pub from: Selector,
    /// The receivers. Their own messages still arrive. "rest" is all servers that are not senders.
    pub to: Selector,
}

pub(crate) static ONE_WAY: FaultKind = FaultKind {
    name: "one_way",
    whom: links_in!(one_way),
    harms: false,
    action: |fault| {
        let OneWayTable { from, to } = fault.one_way.as_deref()?;
        Some(Action::OneWay(links_between(from, to, false)))
    },
    problems: no_problems,
    misfit: fits,
    drawn: Drawn::Alone(&[&DRAW_ONE_WAY]),
};

pub(crate) static DRAW_ONE_WAY: Draw = Draw {
    place: 7,
    servers: 1,
    fill: |fault, targets, rng| {
        let (from, to) = targets.one_end(rng);
        fault.one_way = Some(Box::new(OneWayTable { from, to }));
    },
};

pub(crate) static BRIDGE: FaultKind = FaultKind {
    name: "bridge",
    whom: Whom::LinksOf(|fault| fault.bridge.as_ref()),
    harms: false,
    action: |fault| fault.bridge.as_ref().map(|who| Action::Bridge(who.0.clone())),
    problems: no_problems,
    misfit: |fault, nodes| {
        let bridge = fault.bridge.as_ref()?.fixed_nodes(nodes)?;
        let servers = nodes.iter().filter(|info| !info.client).count();
        let others = servers - bridge.iter().filter(|node| !nodes[**node].client).count();
        let message = format!("a bridge needs at least two other servers, there are {others}");
        (others < 2).then_some(("bridge", message, "leave at least two servers that are not on the bridge"))
    },
    drawn: Drawn::Alone(&[&Draw {
        place: 9,
        servers: 3,
        fill: |fault, _, _| fault.bridge = Some(Selector(Targets::Random(1))),
    }]),
};

pub(crate) static RING: FaultKind = FaultKind {
    name: "ring",
    whom: Whom::LinksOf(|fault| fault.ring.as_ref()),
    harms: false,
    action: |fault| fault.ring.as_ref().map(|who| Action::Ring(who.0.clone())),
    problems: no_problems,
    misfit: |fault, nodes| {
        let ring = fault.ring.as_ref()?.fixed_nodes(nodes)?;
        let message = format!("a ring needs at least 4 nodes, this one has {}", ring.len());
        (ring.len() < 4).then_some(("ring", message, "name at least four nodes, or run more servers"))
    },
    drawn: Drawn::Alone(&[&Draw {
        place: 10,
        servers: 4,
        fill: |fault, _, _| fault.ring = Some(Selector(Targets::All)),
    }]),
};
