//! What a node has heard about pairs, and what it can conclude about its own.
//!
//! A repeater reports each swap to all nodes, by the names of the two link pairs. A node follows these reports from its own pair
//! outwards. So swaps may happen at the same moment, and reports may arrive in any order.

use crate::quantum::message::{Frame, LinkPair, PairId};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{LocalTime, Span};

/// What is known about one link pair.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Report {
    born: LocalTime,
    /// The pairs that it was joined with on its left and on its right, with the outcomes of these swaps.
    pub(super) joined: [Option<(LinkPair, Frame)>; 2],
    pub(super) destroyed: bool,
    /// The pair that the other end spent to purify this one, and the bit that it measured.
    pub(super) parity: Option<(PairId, bool)>,
}

/// The link pairs that swaps have joined into one pair, as far as a node knows.
pub(super) struct Segment {
    /// From the node's own link outwards.
    pub(super) links: Vec<LinkPair>,
    pub(super) frame: Frame,
    pub(super) destroyed: bool,
}

/// The reports that a node has received.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct News(OrderedMap<PairId, Report>);

impl News {
    pub(super) fn about(&mut self, pair: LinkPair) -> &mut Report {
        self.0.entry(pair.id).or_insert_with(|| Report { born: pair.born, ..Report::default() })
    }

    /// Follows the swaps from a pair to the left (0) or to the right (1).
    pub(super) fn follow(&self, own: LinkPair, direction: usize) -> Segment {
        let mut segment = Segment { links: vec![own], frame: own.frame, destroyed: false };
        let mut last = own;
        while let Some(report) = self.0.get(&last.id) {
            segment.destroyed |= report.destroyed;
            let Some((next, outcome)) = report.joined[direction] else { break };
            segment.frame = segment.frame ^ outcome ^ next.frame;
            segment.links.push(next);
            last = next;
        }
        segment
    }

    /// Forgets the pairs that are older than `age`.
    pub(super) fn forget(&mut self, now: LocalTime, age: Span) {
        while self.0.first_key_value().is_some_and(|(_, report)| now.since(report.born) > age) {
            self.0.pop_first();
        }
    }
}
