//! The operations of a node that have not ended.
//!
//! They begin in the order of their numbers and end in any order. An open loop with a slow service has thousands at once, so an
//! operation that ends is only marked; its place is freed when all before it have ended, or when most places are of ended ones and these are
//! more than a thousand.

use crate::actor::OpId;
use crate::engine::Time;
use crate::engine::trace::RecordId;
use std::collections::VecDeque;

/// An operation that has not ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct OpenOp {
    pub(super) id: OpId,
    pub(super) invoked: Time,
    pub(super) record: RecordId,
}

/// So many ended operations keep their places in any case: without gaps, an operation is found by its number.
const MARKED: usize = 1_000;

/// The open operations of a node.
#[derive(Clone, Debug, Default)]
pub(super) struct OpenOps {
    /// In ascending order, with marks on those that have ended. The first one has not.
    list: VecDeque<(OpenOp, bool)>,
    ended: usize,
}

impl OpenOps {
    /// An operation begins. Its number is higher than that of every earlier one.
    #[inline]
    pub(super) fn begin(&mut self, op: OpenOp) {
        assert!(self.list.back().is_none_or(|(last, _)| last.id < op.id), "operations begin in their order");
        self.list.push_back((op, false));
    }

    /// An operation ends; `None` if it is not open.
    pub(super) fn end(&mut self, id: OpId) -> Option<OpenOp> {
        let place = self.place(id)?;
        let (op, ended) = &mut self.list[place];
        if std::mem::replace(ended, true) {
            return None;
        }
        let op = *op;
        self.ended += 1;
        while let Some((_, true)) = self.list.front() {
            self.list.pop_front();
            self.ended -= 1;
        }
        if self.ended > (self.list.len() / 2).max(MARKED) {
            self.list.retain(|(_, ended)| !ended);
            self.ended = 0;
        }
        Some(op)
    }

    /// Where the operation stands. Its number tells that if one client is asked for everything.
    #[inline]
    fn place(&self, id: OpId) -> Option<usize> {
        let guess = id.0.checked_sub(self.list.front()?.0.id.0)? as usize;
        match self.list.get(guess) {
            Some((op, _)) if op.id == id => Some(guess),
            _ => self.list.binary_search_by_key(&id, |(op, _)| op.id).ok(),
        }
    }

    /// The open operations, in the order in which they began.
    pub(super) fn iter(&self) -> impl Iterator<Item = &OpenOp> {
        self.list.iter().filter(|(_, ended)| !ended).map(|(op, _)| op)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::random::{Domain, Stream};

    /// Operations begin and end under numbers with this distance.
    fn check(distance: usize) {
        let mut rng = Stream::new(5, Domain::Client, 0);
        let (mut open, mut plain) = (OpenOps::default(), Vec::<u64>::new());
        for number in (1..5_000).step_by(distance) {
            open.begin(OpenOp { id: OpId(number), invoked: Time::ZERO, record: RecordId(number) });
            plain.push(number);
            // In every other thousand more operations begin than end.
            while !plain.is_empty() && rng.below(100) < if number / 1_000 % 2 == 0 { 40 } else { 55 } {
                let id = plain.remove(rng.below(plain.len() as u64) as usize);
                assert_eq!(open.end(OpId(id)).map(|op| op.record), Some(RecordId(id)));
                assert_eq!(open.end(OpId(id)), None, "an operation ends once");
            }
            assert!(open.iter().map(|op| op.id.0).eq(plain.iter().copied()));
            assert!(open.list.len() <= 2 * plain.len() + MARKED, "places of ended operations are freed");
        }
        assert_eq!(open.end(OpId(9_999)), None);
    }

    #[test]
    fn operations_end_once_and_in_any_order() {
        check(1);
    }

    #[test]
    fn operations_of_several_clients_have_gaps_between_their_numbers() {
        check(3);
    }
}
