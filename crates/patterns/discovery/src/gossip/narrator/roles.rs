//! Why members join, leave, and begin or cease to lead.

use super::CLUSTER;
use crate::gossip::message::{Msg, Timer};
use crate::gossip::{Config, running};
use faultlab_core::actor::Input;
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_scenario::drawing::{Cell, Ink, Step};
use faultlab_scenario::finished_exchange;

pub(super) struct Roles {
    has_elections: bool,
    roles: OrderedMap<NodeId, &'static str>,
    leaders: OrderedSet<NodeId>,
}

impl Roles {
    pub(super) fn new(config: &Config) -> Self {
        Self { has_elections: config.election.is_some(), roles: OrderedMap::new(), leaders: OrderedSet::new() }
    }

    pub(super) fn follow(&mut self, node: NodeId, world: &World<Msg>, step: &mut Step) {
        let new = world.node(node).role();
        let old = self.roles.insert(node, new).unwrap_or("outside");
        if old == new {
            return;
        }
        if let Some((_, exchange)) = finished_exchange(world).filter(|(actor, _)| *actor == node) {
            tell(node, old, new, &exchange.input, step);
        }
        if self.has_elections {
            self.follow_leaders(node, world, step);
        }
    }

    fn follow_leaders(&mut self, node: NodeId, world: &World<Msg>, step: &mut Step) {
        self.leaders.remove(&node);
        if running(world, node).is_some_and(|member| member.leader() == Some(node)) {
            if let Some(other) = self.leaders.first() {
                step.harm(text!("{node} and {other} both lead now."));
            }
            self.leaders.insert(node);
        }
        let cells = match self.leaders.len() {
            0 => vec![Cell::new("nobody", Ink::Pending)],
            1 => self.leaders.iter().map(|leader| Cell::new(leader.to_string(), Ink::Done)).collect(),
            _ => self.leaders.iter().map(|leader| Cell::new(text!("{leader} thinks it leads"), Ink::Wrong)).collect(),
        };
        step.show(CLUSTER, "leader", cells);
    }
}

fn tell(node: NodeId, old: &str, new: &str, input: &Input<Msg>, step: &mut Step) {
    step.key(match (old, new, input) {
        (_, "joining", _) => text!("{node} begins to join the cluster. It knows only the addresses of the seeds."),
        (_, "leaving", _) => text!("{node} tells the others that it leaves."),
        (_, "outside", Input::Timer(Timer::Depart)) => text!("{node} has had time to say goodbye, and stops."),
        (_, "outside", _) => text!("{node} is killed, and tells nobody."),
        ("leaving", _, _) => text!("{node} is asked to stay, and takes its goodbye back."),
        (_, "leader", Input::Timer(Timer::Victory)) => {
            text!("{node} hears no objection from a higher member, so it becomes the leader.")
        }
        (_, "leader", _) => text!("The name of {node} has travelled around the ring, so it becomes the leader."),
        ("leader", _, Input::Message { from, message: Msg::Elected }) => {
            text!("{node} hears that {from} has won an election, and stops leading.")
        }
        ("joining", _, Input::Message { from, .. }) => text!("{node} gets the view of {from}, and is a member."),
        _ => return,
    });
}
