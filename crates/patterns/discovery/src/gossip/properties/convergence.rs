//! Liveness: once nothing goes wrong and the operator rests, all members agree.

use super::longest_wait;
use crate::gossip::member::{CATALOG, Member};
use crate::gossip::view::Name;
use crate::gossip::{Config, Detector, Msg, running};
use faultlab_check::{Findings, Memory, Monitor, Property};
use faultlab_core::engine::{NodeId, Span, Text, Time};
use faultlab_core::sim::World;
use faultlab_core::text;

const CONVERGED: Property = Property::always(
    "views-converge-when-healthy",
    "While nothing goes wrong and a seed runs, all members list each other as alive, with the right tags, within a bound",
    "A mistake of the detector must not last, and the sides of a partition must find each other again.",
);

const REPORTED: Property = Property::always(
    "catalog-catches-up",
    "While nothing goes wrong, the catalog has the tag of every member within a bound, if there is a catalog",
    "The member is the source of truth. A lost report or a restart of the catalog must not leave a wrong entry for ever.",
);

/// Those of the nodes that run and do not leave.
fn members(world: &World<Msg>, nodes: impl Iterator<Item = NodeId>) -> Vec<(NodeId, &Member)> {
    nodes.filter_map(|node| Some((node, running(world, node).filter(|member| member.own().is_live())?))).collect()
}

/// The first of these members about which a member is wrong, in words.
fn mistake(member: &Member, members: &[(NodeId, &Member)]) -> Option<Text> {
    let (about, other) = members.iter().find(|(about, other)| member.view().get(*about) != other.own())?;
    Some(text!("lists {} as {:?}, but it is {:?}", Name(*about), member.view().get(*about), other.own()))
}

/// The first member of the core that is wrong about another one, or that lists a stopped node as live.
pub(crate) fn unsettled(world: &World<Msg>, core: &[NodeId]) -> Vec<(NodeId, Text)> {
    let members = members(world, core.iter().copied());
    let stopped: Vec<_> =
        world.ids().filter(|node| !world.info(*node).client && running(world, *node).is_none()).collect();
    let undetected = |member: &Member| {
        let about = stopped.iter().find(|about| member.view().get(**about).is_live())?;
        Some(text!("has not noticed that {} has stopped", Name(*about)))
    };
    Vec::from_iter(
        members
            .iter()
            .find_map(|(node, member)| Some((*node, undetected(member).or_else(|| mistake(member, &members))?))),
    )
}

pub(super) struct Convergence {
    config: Config,
    looked: Time,
    /// When a command last changed a disk or waited for its answer.
    commanded: Time,
}

impl Convergence {
    pub(super) fn new(config: &Config) -> Self {
        Self { config: config.clone(), looked: Time::ZERO, commanded: Time::ZERO }
    }

    /// Whether answers and heartbeats arrive in time if a message takes this long. If not, suspicions never end.
    fn is_fast_enough(&self, delay: Span) -> bool {
        let config = &self.config;
        let gap = (config.probe_interval + delay) * 2;
        match config.detector {
            Detector::Swim => delay * 4 < config.probe_interval,
            Detector::Heartbeat => gap < config.heartbeat_timeout,
            Detector::Phi => gap < config.acceptable_pause,
            Detector::PhiExponential => gap < config.probe_interval * config.phi_threshold.into(),
        }
    }

    fn has_seed(&self, members: &[(NodeId, &Member)]) -> bool {
        members.first().is_some_and(|(node, _)| node.0 < self.config.seeds)
    }

    /// An upper bound for the factor by which a large cluster stretches its periods.
    fn stretch(&self) -> u64 {
        u64::from((self.config.nodes() / 16).max(1).ilog2()) + 1
    }

    /// A member meets every other one twice: to learn what it must refute, and to deliver the refutation.
    fn bound(&self) -> Span {
        let config = &self.config;
        let exchange = (config.sync_interval * self.stretch()).max(config.reconnect_interval);
        longest_wait(config) + (exchange.max(config.probe_interval)) * 2 * (u64::from(config.nodes()) + 1)
    }
}

impl Monitor<Msg> for Convergence {
    fn claims(&self) -> Vec<Property> {
        vec![CONVERGED, REPORTED]
    }

    fn memory(&self) -> Memory<'_, Msg> {
        Memory::timing()
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let now = world.now();
        if !world.history().is_empty()
            || world
                .changed()
                .iter()
                .any(|node| world.unconfirmed(*node) > 0 || !world.became_confirmed(*node).is_empty())
        {
            self.commanded = now;
        }
        if now < self.looked + self.config.probe_interval {
            return;
        }
        self.looked = now;
        let Some(since) = world.fault_free_since() else { return };
        let fault_free = now.since(since.max(self.commanded));
        let has_lasted = |bound: Span| fault_free > bound + world.slowest() * 4;
        let members = members(world, self.config.ids());
        let is_due = self.has_seed(&members) && has_lasted(self.bound()) && self.is_fast_enough(world.slowest());
        if is_due
            && let Some((node, wrong)) = members.iter().find_map(|(node, it)| Some((*node, mistake(it, &members)?)))
        {
            findings.violated(&CONVERGED, text!("after {fault_free} without a fault {} {wrong}", Name(node)));
        }
        let is_due =
            self.config.catalog_interval.is_some_and(|interval| has_lasted(interval * 2 * (self.stretch() + 1)));
        let catalog = running(world, CATALOG).map(Member::catalog).filter(|_| is_due);
        if let Some(catalog) = catalog
            && let Some((node, member)) = members.iter().find(|(node, it)| catalog.get(node) != Some(&it.own().tag))
        {
            let (node, tag) = (Name(*node), member.own().tag);
            findings.violated(
                &REPORTED,
                text!("after {fault_free} without a fault the catalog lacks the tag {tag} of {node}"),
            );
        }
    }

    /// The bounds are minutes long, and begin anew with each fault. So a run must end in the state that they demand.
    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let members = members(world, self.config.ids());
        if !self.has_seed(&members) {
            findings.untested(CONVERGED.name, "no seed was running at the end");
        } else if members.len() < 2 {
            findings.untested(CONVERGED.name, "only one member was running at the end");
        } else if !self.is_fast_enough(world.slowest()) {
            findings.untested(CONVERGED.name, "the delays are too long for the failure detector");
        } else if members.iter().any(|(_, member)| mistake(member, &members).is_some()) {
            findings.untested(
                CONVERGED.name,
                "the views still differed at the end, and only a longer run can tell whether they ever agree",
            );
        }
        if self.config.catalog_interval.is_some() {
            let catalog = running(world, CATALOG).map(Member::catalog);
            if catalog.is_none_or(|tags| members.iter().any(|(node, it)| tags.get(node) != Some(&it.own().tag))) {
                findings.untested(REPORTED.name, "the run ended while the catalog was down or behind");
            }
        }
    }
}
