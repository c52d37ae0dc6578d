//! The faults of a run, as its call graph has them.

use crate::message::Msg;
use faultlab_core::engine::ordered::Sorting;
use faultlab_core::engine::trace::NodeInfo;
use faultlab_core::engine::{NodeId, Span, Text, Time};
use faultlab_core::sim::fault::Action;
use faultlab_core::sim::{World, names};
use faultlab_report::graph::{Call, FaultTarget, Health, Numbers, PartedCall, Service, USERS};
use faultlab_report::timeline::Interval;
use std::collections::{BTreeMap, BTreeSet};

/// A run that is over, with its numbers.
pub(super) struct Run<'a> {
    pub(super) world: &'a World<Msg>,
    pub(super) service_of: &'a [Option<usize>],
    pub(super) services: &'a [Service],
    pub(super) calls: &'a [Call],
    pub(super) slice: Span,
}

impl Run<'_> {
    /// The faults that began, each in a few words and with its time, and their targets.
    pub(super) fn faults(&self, began: &[Option<Time>]) -> (Vec<(Text, Interval)>, Vec<FaultTarget>) {
        let describe = |(fault, began): (usize, &Option<Time>)| {
            let (from, end) = ((*began)?, self.world.now());
            let to = self.world.faults()[fault].lasts.map_or(end, |lasts| (from + lasts).min(end));
            let during = Interval { from, to };
            Some(((in_words(self.world, fault), during), self.target(fault, during)))
        };
        began.iter().enumerate().filter_map(describe).unzip()
    }

    fn target(&self, fault: usize, during: Interval) -> FaultTarget {
        let sides = self.world.fault_targets(fault);
        let health = trouble(&self.world.faults()[fault].action);
        let calls: Vec<PartedCall> = self.calls.iter().filter_map(|call| self.parted(call, sides)).collect();
        if health == Some(Health::CutOff) {
            let services = self.cut_off(&calls, sides, during).into_iter().collect();
            return FaultTarget { fault, services, instances: Vec::new(), calls, health };
        }
        let services_of = |side: &Vec<NodeId>| side.iter().filter_map(|node| self.service_of[node.index()]).collect();
        let named: Vec<BTreeSet<usize>> = sides.iter().map(services_of).collect();
        // One side of a link is often all the rest.
        let fewest = named.iter().map(BTreeSet::len).min();
        let all: BTreeSet<usize> = named.into_iter().filter(|side| Some(side.len()) == fewest).flatten().collect();
        let mut services: Vec<usize> = all.into_iter().filter(|service| *service != USERS).collect();
        // A bad link is the trouble of the service that is called through it, and not of its caller.
        let is_called = |service: &usize| calls.iter().any(|call| call.to == *service);
        if services.iter().any(is_called) {
            services.retain(is_called);
        }
        let hit = |service: &usize| self.instances(*service, sides).count() as u32;
        FaultTarget { fault, instances: services.iter().map(hit).collect(), services, calls, health }
    }

    /// The instances of a service on the sides of a fault, each with the number of its side.
    fn instances(&self, service: usize, sides: &[Vec<NodeId>]) -> impl Iterator<Item = (usize, NodeId)> {
        let all = sides.iter().enumerate().flat_map(|(side, nodes)| nodes.iter().map(move |node| (side, *node)));
        all.filter(move |(_, node)| self.service_of[node.index()] == Some(service))
    }

    /// What of a call goes from one side of a fault to another.
    fn parted(&self, call: &Call, sides: &[Vec<NodeId>]) -> Option<PartedCall> {
        let parted_from = |service: usize, peer: usize| {
            let peers: BTreeSet<usize> = self.instances(peer, sides).map(|(side, _)| side).collect();
            let own = self.instances(service, sides).filter(|(side, _)| peers.iter().any(|other| other != side));
            own.map(|(_, node)| node).collect::<Vec<_>>()
        };
        let (callers, instances) = (parted_from(call.from, call.to), parted_from(call.to, call.from));
        (!callers.is_empty()).then_some(PartedCall { from: call.from, to: call.to, callers, instances })
    }

    /// The services whose requests have met the partition of these calls. Behind one that users cannot reach, it meets only batch jobs and
    /// the requests that were under way, so a service there counts only if no other does.
    fn cut_off(&self, calls: &[PartedCall], sides: &[Vec<NodeId>], during: Interval) -> BTreeSet<usize> {
        let is_met = |call: &&PartedCall| {
            let slices = &self.services[call.to].slices;
            Numbers::over(&slices[during.slices(self.slice, slices.len())]).cut > 0
        };
        let reached = self.reached_by_users(sides);
        let is_reached = |call: &&PartedCall| call.callers.iter().any(|node| reached.contains(node));
        let (first, behind): (Vec<_>, Vec<_>) = calls.iter().filter(is_met).partition(is_reached);
        if first.is_empty() { behind } else { first }.iter().map(|call| call.to).collect()
    }

    /// The nodes to which requests of users get without crossing a partition.
    fn reached_by_users(&self, sides: &[Vec<NodeId>]) -> BTreeSet<NodeId> {
        let mut groups: BTreeMap<(usize, Option<usize>), Vec<NodeId>> = BTreeMap::new();
        for node in self.world.ids() {
            let Some(service) = self.service_of[node.index()] else { continue };
            groups.entry((service, sides.iter().position(|side| side.contains(&node)))).or_default().push(node);
        }
        let mut groups = Vec::from_iter(groups);
        let mut reached = BTreeSet::new();
        let mut open = vec![(USERS, None)];
        while let Some((service, from)) = open.pop() {
            // A node on no side reaches all, and all reach it.
            let is_near = |side: Option<usize>| from.zip(side).is_none_or(|(from, side)| from == side);
            for ((_, side), nodes) in groups.extract_if(.., |((other, side), _)| *other == service && is_near(*side)) {
                reached.extend(nodes);
                open.extend(self.calls.iter().filter(|call| call.from == service).map(|call| (call.to, side)));
            }
        }
        reached
    }
}

/// As in "crash db-1", "partition db from api" or "degrade api to db". Faults with the same words are checked as one.
fn in_words(world: &World<Msg>, fault: usize) -> Text {
    let action = &world.faults()[fault].action;
    let mut sides: Vec<&Vec<NodeId>> = world.fault_targets(fault).iter().collect();
    let word = action.word();
    if let (Action::OneWay(_) | Action::Window(..), [from, to]) = (action, &sides[..])
        && let ([from], [to]) = (&names_of(world, from)[..], &names_of(world, to)[..])
    {
        return Text::join([word, from, "to", to], " ");
    }
    // The smaller side says more. The other one may be all the rest.
    sides.order_by_key(|side| side.len());
    let mut words = vec![word];
    words.extend(sides.first().into_iter().flat_map(|side| names_of(world, side)));
    if let (Action::Partition(_), [_, other]) = (action, &sides[..])
        && let [other] = names_of(world, other)[..]
    {
        words.extend(["from", other]);
    }
    Text::join(words, " ")
}

fn names_of<'w>(world: &'w World<Msg>, group: &[NodeId]) -> Vec<&'w str> {
    let servers = Vec::from_iter(group.iter().map(|node| world.info(*node)).filter(|info| !info.client));
    let instances: Vec<&str> = servers.iter().map(|info| info.name.as_str()).collect();
    let services = names::short(instances.iter().copied());
    let count = |is_chosen: &dyn Fn(&NodeInfo) -> bool| {
        world.ids().map(|node| world.info(node)).filter(|info| !info.client && is_chosen(info)).count()
    };
    let is_of_these = |info: &NodeInfo| {
        services.contains(&info.name.as_str())
            || names::family(&info.name).is_some_and(|family| services.contains(&family))
    };
    if count(&is_of_these) == servers.len() {
        return services;
    }
    let is_all = |place: &&str| {
        servers.iter().all(|info| info.lies_in(place)) && count(&|info| info.lies_in(place)) == servers.len()
    };
    // A zone or a machine.
    let mut places = servers.iter().take(1).flat_map(|info| &info.region).flat_map(|region| region.split('/'));
    match places.find(is_all) {
        Some(place) if servers.len() > 1 => vec![place],
        _ if servers.len() > 3 => [vec!["some of"], services].concat(),
        _ => instances,
    }
}

fn trouble(action: &Action) -> Option<Health> {
    match (action, action.word()) {
        (Action::Crash(_), _) => Some(Health::Down),
        (Action::Pause(_), _) => Some(Health::Paused),
        (Action::Partition(_) | Action::OneWay(_), _) => Some(Health::CutOff),
        (Action::Window(..), _) => Some(Health::Network),
        (_, "slow") => Some(Health::Slow),
        (_, "errors") => Some(Health::Failing),
        _ => None,
    }
}
