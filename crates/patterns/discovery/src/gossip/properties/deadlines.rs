//! What a member must finish by itself, whatever the network does: detect a failure, and stop repeating a rumour.
//!
//! The monitor lists these duties in every probe interval, and times each by its member's clock. A member that is paused or busy begins
//! again at zero.

use super::{digits, longest_wait};
use crate::gossip::member::Member;
use crate::gossip::view::{Name, Record, Status, View};
use crate::gossip::{Config, Detector, Dissemination, Msg, ProbeOrder, running};
use faultlab_check::{Findings, Memory, Monitor, Property};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{LocalTime, NodeId, Span, Time};
use faultlab_core::sim::World;
use faultlab_core::text;

const COMPLETE: Property = Property::always(
    "failures-are-detected",
    "Every member suspects a stopped member within a bound, and declares it dead within another",
    "This is strong completeness. Requests go to a crashed member for as long as a view lists it.",
);

const QUIET: Property = Property::always(
    "rumours-end",
    "A member whose view does not change stops spreading rumours within a bound",
    "Old rumours fill the packets and delay new ones. The load must not grow with the age of the cluster.",
);

/// What one member has to finish, and since when.
#[derive(Clone, Default)]
struct Duties {
    /// The stopped members that it lists as live.
    undetected: OrderedMap<NodeId, (Record, LocalTime)>,
    /// Its view, while it has rumours and a member to send them to.
    gossiping: Option<(View, LocalTime)>,
}

pub(super) struct Deadlines {
    config: Config,
    looked: Time,
    /// When each node last ran as a member.
    active: Vec<Time>,
    duties: Vec<Duties>,
}

impl Deadlines {
    pub(super) fn new(config: &Config) -> Self {
        let nodes = config.nodes() as usize;
        Self {
            config: config.clone(),
            looked: Time::ZERO,
            active: vec![Time::ZERO; nodes],
            duties: vec![Duties::default(); nodes],
        }
    }

    /// How long a stopped member may keep this status in a view.
    fn limit(&self, status: Status) -> Span {
        let config = &self.config;
        let nodes = u64::from(config.nodes());
        let suspicion = u64::from(config.suspicion_mult * config.suspicion_max_mult) * digits(config);
        match (status, config.detector, config.probe_order) {
            (Status::Suspect, ..) => config.probe_interval * (suspicion + 2),
            (_, Detector::Swim, ProbeOrder::RoundRobin) => longest_wait(config) * 2 * nodes,
            // Random probes have no bound. They miss a member for this long once in e^30 times.
            (_, Detector::Swim, ProbeOrder::Random) => longest_wait(config) * 30 * nodes,
            _ => longest_wait(config) + config.probe_interval * 2,
        }
    }

    /// How long it may take to send a rumour about every member often enough. Confirmations queue a rumour again while a suspicion lasts.
    fn gossip_limit(&self) -> Span {
        let config = &self.config;
        let packets =
            u64::from(config.nodes().div_ceil(config.packet_rumours) * config.retransmit_mult) * digits(config);
        let gap =
            if config.dissemination == Dissemination::Pull { longest_wait(config) } else { config.gossip_interval };
        gap * 2 * (packets + 1) + self.limit(Status::Suspect)
    }

    fn judge_detection(
        &mut self,
        world: &World<Msg>,
        node: NodeId,
        view: &View,
        stopped: &[NodeId],
        findings: &mut Findings,
    ) {
        let clock = world.steady_clock(node);
        // A late heartbeat rightly keeps a stopped member alive.
        let is_fault_free = world.fault_free_since().is_some_and(|since| since + world.slowest() <= self.looked);
        let is_due = |status| {
            status == Status::Suspect
                || status == Status::Alive && (is_fault_free || self.config.detector == Detector::Swim)
        };
        let before = std::mem::take(&mut self.duties[node.index()].undetected);
        for about in stopped.iter().filter(|about| is_due(view.get(**about).status)) {
            let record = view.get(*about);
            let since = before.get(about).filter(|(old, _)| *old == record).map_or(clock, |(_, since)| *since);
            self.duties[node.index()].undetected.insert(*about, (record, since));
            let waited = clock.since(since);
            if waited > self.limit(record.status) + world.slowest() * 2 {
                let (node, about) = (Name(node), Name(*about));
                findings.violated(
                    &COMPLETE,
                    text!("{about} has stopped, and {node} has listed it as {record:?} for {waited} since"),
                );
            }
        }
    }

    fn judge_gossip(&mut self, world: &World<Msg>, node: NodeId, member: &Member, findings: &mut Findings) {
        let before = self.duties[node.index()].gossiping.take();
        if member.backlog() == 0 || member.view().live() < 2 {
            return;
        }
        let clock = world.steady_clock(node);
        let since =
            before.filter(|(view, _)| view.differences(member.view()).is_empty()).map_or(clock, |(_, since)| since);
        self.duties[node.index()].gossiping = Some((member.view().clone(), since));
        if clock.since(since) > self.gossip_limit() {
            findings.violated(
                &QUIET,
                text!("{} still spreads rumours {} after its view last changed", Name(node), clock.since(since)),
            );
        }
    }
}

impl Monitor<Msg> for Deadlines {
    fn claims(&self) -> Vec<Property> {
        vec![COMPLETE, QUIET]
    }

    fn memory(&self) -> Memory<'_, Msg> {
        Memory::timing()
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let is_held_up = |node| world.is_paused(node) || world.waiting(node) > 0;
        for node in world.acted().iter().filter(|node| node.0 < self.config.nodes()) {
            let runs = running(world, *node).is_some();
            if runs {
                self.active[node.index()] = world.now();
            }
            if !runs || is_held_up(*node) {
                self.duties[node.index()] = Duties::default();
            }
        }
        if world.now() < self.looked + self.config.probe_interval {
            return;
        }
        let has_stopped = |node: &NodeId| self.active[node.index()] < self.looked && running(world, *node).is_none();
        let stopped: Vec<_> = self.config.ids().filter(has_stopped).collect();
        for node in self.config.ids() {
            match running(world, node).filter(|_| !is_held_up(node)) {
                Some(member) => {
                    self.judge_detection(world, node, member.view(), &stopped, findings);
                    self.judge_gossip(world, node, member, findings);
                }
                None => self.duties[node.index()] = Duties::default(),
            }
        }
        self.looked = world.now();
    }

    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let stopped: Vec<_> = self.config.ids().filter(|node| running(world, *node).is_none()).collect();
        let mut members = self.config.ids().filter_map(|node| running(world, node));
        if members.any(|member| stopped.iter().any(|about| member.view().get(*about).is_live())) {
            findings.untested(COMPLETE.name, "the run ended while a view still listed a stopped member");
        }
    }
}
