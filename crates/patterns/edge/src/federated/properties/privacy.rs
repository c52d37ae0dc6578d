//! What a curious server could learn from all messages that reach it.

use crate::federated::masks::Secret;
use crate::federated::message::{Change, Job, Msg, SERVER};
use faultlab_check::{Findings, Monitor, Property};
use faultlab_core::actor::Input;
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::sim::World;
use faultlab_core::text;

const PRIVATE: Property = Property::always(
    "no-client-is-unmasked",
    "With secure aggregation, the server never has a client's masked update and enough shares of both its secrets",
    "With all three it can remove every mask, and an update reveals much about the rows behind it.",
);

pub(in crate::federated) struct Privacy {
    threshold: usize,
    masked: OrderedSet<(Job, NodeId)>,
    /// Who has revealed a share of each secret.
    holders: OrderedMap<(Job, Secret), OrderedSet<NodeId>>,
}

impl Privacy {
    pub(in crate::federated) fn new(threshold: u32) -> Self {
        Self { threshold: threshold as usize, masked: OrderedSet::new(), holders: OrderedMap::new() }
    }

    fn check(&self, job: Job, client: NodeId, findings: &mut Findings) {
        let knows = |secret| self.holders.get(&(job, secret)).is_some_and(|holders| holders.len() >= self.threshold);
        if knows(Secret::Key(client)) && knows(Secret::Seed(client)) && self.masked.contains(&(job, client)) {
            let what = text!("in round {} the server has the update, the key and the seed of c{}", job.round, client.0);
            findings.violated(&PRIVATE, what);
        }
    }
}

impl Monitor<Msg> for Privacy {
    fn claims(&self) -> Vec<Property> {
        vec![PRIVATE]
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let Some((SERVER, exchange)) = world.last_exchange() else { return };
        let Input::Message { from, message } = &exchange.input else { return };
        match message {
            Msg::Update { job, change: Change::Masked(_), .. } => {
                self.masked.insert((*job, *from));
                self.check(*job, *from, findings);
            }
            Msg::Reveal(job, shares) => {
                for share in shares {
                    self.holders.entry((*job, share.of)).or_default().insert(*from);
                    let (Secret::Key(owner) | Secret::Seed(owner)) = share.of;
                    self.check(*job, owner, findings);
                }
            }
            _ => {}
        }
    }
}
