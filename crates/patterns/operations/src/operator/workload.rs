//! What users do: they create clusters, change them, evict members, and delete clusters.

use super::Load;
use super::message::{Answer, Msg, Op};
use faultlab_core::engine::random::Stream;
use faultlab_core::engine::trace::Outcome;
use faultlab_core::sim::workload::Workload;

/// So many changes of each user, drawn at random.
pub(super) struct Changes {
    clusters: u32,
    members: u32,
    changes: u64,
    resize_only: bool,
}

impl Changes {
    pub(super) fn new(load: &Load) -> Self {
        Self {
            clusters: load.clusters,
            members: load.members,
            changes: load.changes.into(),
            resize_only: load.resize_only,
        }
    }
}

impl Workload<Msg> for Changes {
    fn next(&mut self, _: usize, number: u64, rng: &mut Stream) -> Option<Op> {
        let mut up_to = |most: u32| rng.below(most.into()) as u32;
        let cluster = 1 + up_to(self.clusters);
        let kind = up_to(if self.resize_only { 5 } else { 10 });
        let op = match kind {
            0..5 => Op::Scale { cluster, members: 1 + up_to(self.members) },
            5..7 => Op::Upgrade { cluster },
            7..9 => Op::Evict { cluster, slot: up_to(self.members) },
            _ => Op::Delete { cluster },
        };
        (number < self.changes).then_some(op)
    }

    fn outcome(&self, answer: &Answer) -> Outcome {
        match answer {
            Answer::Done => Outcome::Ok,
            Answer::Refused => Outcome::Failed,
            Answer::Unknown => Outcome::Unknown,
        }
    }
}
