//! Compares the log with which each primary begins with the writes that earlier primaries have acknowledged.

use crate::keyspace::Op;
use crate::replication::log::{Position, Term};
use faultlab_check::{Findings, Property};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::text;

pub(super) const COMPLETE: Property = Property::always(
    "new-primaries-are-complete",
    "A new primary has every write that an earlier primary acknowledges",
    "All replicas discard what the primary lacks. Clients do not notice the loss if the key is soon written again.",
);

/// The primaries of one group.
#[derive(Default)]
pub(super) struct Succession {
    /// Where the log of each primary ended when it was promoted.
    bases: OrderedMap<Term, Position>,
    /// The last write of each term that was acknowledged.
    acknowledged: OrderedMap<Term, (Position, Op)>,
}

impl Succession {
    pub(super) fn promoted(&mut self, term: Term, base: Position, findings: &mut Findings) {
        self.bases.insert(term, base);
        if let Some((_, write)) = self.acknowledged.range(..term).next_back() {
            compare(*write, term, base, findings);
        }
    }

    pub(super) fn acknowledged(&mut self, at: Position, op: Op, findings: &mut Findings) {
        let last = self.acknowledged.entry(at.term).or_insert((at, op));
        *last = (at, op).max(*last);
        for (term, base) in self.bases.iter().rev().take_while(|(term, _)| **term > at.term) {
            compare((at, op), *term, *base, findings);
        }
    }
}

fn compare((at, op): (Position, Op), Term { epoch, .. }: Term, base: Position, findings: &mut Findings) {
    if base < at {
        findings.violated(
            &COMPLETE,
            text!(
                "`{op}` was acknowledged as entry {at}, and the primary of epoch {epoch} began with a log up to {base}"
            ),
        );
    }
}
