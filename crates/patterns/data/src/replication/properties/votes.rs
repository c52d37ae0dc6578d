//! The votes of a run, as the disks of the voters show them.

use faultlab_check::{Findings, Property};
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::text;

pub(crate) const ONE_VOTE: Property = Property::always(
    "one-vote-per-epoch",
    "Each vote of a server is in a later epoch than its previous vote",
    "Otherwise two candidates can both have a majority.",
);
pub(crate) const ELECTED: Property = Property::always(
    "promotions-have-a-quorum",
    "A server becomes the primary only after a quorum has agreed in that epoch",
    "Without a quorum, each side of a partition promotes its own primary.",
);

#[derive(Default)]
pub(crate) struct Votes {
    latest: OrderedMap<NodeId, u64>,
    voters: OrderedMap<(u64, NodeId), Vec<NodeId>>,
}

impl Votes {
    /// A vote of the server with this name has become durable.
    pub(crate) fn cast(
        &mut self,
        (voter, name): (NodeId, &str),
        epoch: u64,
        candidate: NodeId,
        findings: &mut Findings,
    ) {
        if let Some(before) = self.latest.insert(voter, epoch).filter(|before| *before >= epoch) {
            findings
                .violated(&ONE_VOTE, text!("{name} votes in epoch {epoch}, and has already voted in epoch {before}"));
        }
        self.voters.entry((epoch, candidate)).or_default().push(voter);
    }

    /// The servers that have voted for a candidate.
    pub(crate) fn voters(&self, epoch: u64, candidate: NodeId) -> &[NodeId] {
        self.voters.get(&(epoch, candidate)).map_or(&[], Vec::as_slice)
    }
}
