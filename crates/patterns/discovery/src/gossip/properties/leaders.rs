//! What users expect of an election, and what an election without a majority cannot give.

use super::unsettled;
use crate::gossip::view::Name;
use crate::gossip::{Msg, running};
use faultlab_check::{Findings, Monitor, Property};
use faultlab_core::engine::NodeId;
use faultlab_core::sim::World;
use faultlab_core::text;

const UNIQUE: Property = Property::always(
    "one-leader-at-a-time",
    "No two members lead at the same time, if there are elections",
    "Two leaders both write. Bully and ring elections break this in a partition, because they ask no majority.",
);

#[derive(Default)]
pub(super) struct Leaders {
    /// The member that was last seen to lead.
    last: Option<NodeId>,
}

impl Monitor<Msg> for Leaders {
    fn claims(&self) -> Vec<Property> {
        vec![UNIQUE]
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let leads = |node: &NodeId| running(world, *node).is_some_and(|member| member.leader() == Some(*node));
        for node in world.acted().iter().copied().filter(leads) {
            if let Some(other) = self.last.replace(node).filter(|other| *other != node && leads(other)) {
                findings.violated(&UNIQUE, text!("{} leads while {} still does", Name(node), Name(other)));
            }
        }
    }

    /// A second leader appears only after the first was declared dead, which can take half a minute.
    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let Some(leader) = self.last else { return };
        let members: Vec<_> = world.ids().filter(|node| running(world, *node).is_some()).collect();
        let is_cut_off = members.iter().any(|node| world.is_cut(leader, *node) || world.is_cut(*node, leader));
        if is_cut_off || !unsettled(world, &members).is_empty() {
            findings.untested(UNIQUE.name, "the run ended while a view was wrong or a link to the leader was cut");
        } else if running(world, leader).is_none() {
            findings.untested(UNIQUE.name, "the run ended before a stopped leader was replaced");
        }
    }
}
