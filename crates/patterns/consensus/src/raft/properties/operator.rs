//! What the operator is told is so.
//!
//! An operator that is told that a server has left switches it off. So each request that is reported as carried out is compared with who
//! took part, and who led, while the operator asked.

use crate::raft::admin::{Admin, AdminRequest};
use crate::raft::disk::{Content, Index};
use crate::raft::membership::Membership;
use crate::raft::server::core_of;
use crate::raft::{Config, Msg};
use faultlab_check::{Findings, Interest, Memory, Monitor, Property};
use faultlab_core::engine::{NodeId, Time};
use faultlab_core::sim::World;
use faultlab_core::text;

const TOLD: Property = Property::always(
    "the-operator-is-told-the-truth",
    "What the operator is told to be so was so at some moment since it asked",
    "An operator switches off a server that has left, and relies on one that was added.",
);

/// Watches an operator, the memberships and the leaders.
#[derive(Clone, Hash)]
pub struct Operator {
    active: bool,
    /// The memberships that were committed, by their indices, and since when each is known to be.
    committed: Vec<(Index, Time, Membership)>,
    /// When each server last led.
    led: Vec<Option<Time>>,
    /// For each request since when the operator has asked.
    asked: Vec<Option<Time>>,
}

impl Operator {
    /// A watcher of a cluster with these settings, whose operator has so many requests.
    pub fn new(config: &Config, requests: usize) -> Self {
        if requests == 0 {
            // The model checker copies its memory at every step, so it keeps none.
            return Self { active: false, committed: Vec::new(), led: Vec::new(), asked: Vec::new() };
        }
        let voters = (0..config.voters() as u32).map(NodeId).collect();
        let first = Membership { voters, ..Membership::default() };
        let committed = vec![(0, Time::ZERO, first)];
        Self { active: true, committed, led: vec![None; config.nodes as usize], asked: vec![None; requests] }
    }

    /// Notes who leads and who takes part, as far as this server knows.
    fn note(&mut self, world: &World<Msg>, node: NodeId) {
        let Some((core, disk)) = core_of(world, node) else { return };
        if core.leads()
            && let Some(led) = self.led.get_mut(node.index())
        {
            *led = Some(world.now());
        }
        let (index, _) = core.membership_indices();
        let known = self.committed.last().is_some_and(|(latest, ..)| index <= *latest);
        if known || index > core.commit() {
            return;
        }
        if let Some(Content::Membership(membership)) = disk.entry(index).map(|entry| &entry.content) {
            self.committed.push((index, world.now(), Membership::clone(membership)));
        }
    }

    /// Whether it was so at some moment from `since` on.
    fn was_fulfilled(&self, request: AdminRequest, since: Time) -> bool {
        if let AdminRequest::Lead(node) = request {
            return self.led.get(node.index()).is_some_and(|led| *led >= Some(since));
        }
        let first = self.committed.partition_point(|(_, at, _)| *at <= since).saturating_sub(1);
        let mut meanwhile = self.committed[first..].iter().filter(|(.., members)| members.outgoing.is_empty());
        meanwhile.any(|(.., Membership { voters, learners, .. })| match request {
            AdminRequest::Add(node) => voters.contains(&node),
            AdminRequest::AddLearner(node) => learners.contains(&node) && !voters.contains(&node),
            AdminRequest::Remove(node) => !voters.contains(&node) && !learners.contains(&node),
            AdminRequest::Become(servers) => servers.iter().eq(voters.iter().copied()),
            AdminRequest::Lead(_) => false,
        })
    }
}

impl Monitor<Msg> for Operator {
    fn claims(&self) -> Vec<Property> {
        vec![TOLD]
    }

    fn memory(&self) -> Memory<'_, Msg> {
        Memory::of(self)
    }

    fn interest(&self) -> Interest {
        if self.active { Interest::ALL } else { Interest::NONE }
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        if !self.active {
            return;
        }
        for node in world.acted() {
            if !world.info(*node).client {
                self.note(world, *node);
                continue;
            }
            let Some(admin) = world.actor::<Admin>(*node) else { continue };
            for number in admin.asks() {
                let number = number as usize;
                if self.asked.len() <= number {
                    self.asked.resize(number + 1, None);
                }
                self.asked[number].get_or_insert(world.now());
            }
            // A request that was just carried out was asked before, so it is judged once.
            for (number, request) in admin.arranged() {
                let Some(since) = self.asked.get_mut(number as usize).and_then(Option::take) else { continue };
                if !self.was_fulfilled(request, since) {
                    findings.violated(&TOLD, text!("the operator was told that `{request:?}` is so, and it was not"));
                }
            }
        }
    }
}
