//! The steps of a saga, in their order.

use super::config::Order;
use crate::business::{Business, Deal, Part};
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::Sorting;
use std::sync::Arc;

/// The steps of a saga, shared rather than copied: the log, the messages and the participants hold the same.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Slip {
    /// What each participant has to do, in the order in which the steps are taken.
    pub steps: Arc<[Part]>,
    /// The place of the pivot: once this step is done there is no way back.
    pub pivot: Option<u8>,
}

impl Slip {
    /// The steps of a deal, in this order. The pivot, if there is to be one, is the last step that takes something.
    pub fn of(deal: &Deal, business: &Business, order: Order, pivot: bool) -> Self {
        let mut steps = deal.parts(business);
        let takes = |part: &Part| part.lines.iter().any(|line| line.effect() < 0);
        if order == Order::TakesFirst {
            // The check of a surety can fail, so it too must come before the pivot, and before anything is given.
            let checks = |part: &Part| part.lines.iter().filter(|line| line.only_looks()).count();
            steps.order_by_key(|part| (checks(part) < part.lines.len(), !takes(part), checks(part) == 0));
        }
        let pivot = steps.iter().rposition(takes).filter(|_| pivot).map(|place| place as u8);
        Self { steps: steps.into(), pivot }
    }

    pub fn len(&self) -> usize {
        self.steps.len()
    }

    /// Never: a deal has parts.
    pub fn is_empty(&self) -> bool {
        self.steps.is_empty()
    }

    /// Who takes the step at this place.
    pub fn node(&self, place: usize) -> NodeId {
        NodeId(self.steps[place].party.0)
    }

    /// The place of a participant's step.
    pub fn place_of(&self, node: NodeId) -> Option<usize> {
        self.steps.iter().position(|part| part.party.0 == node.0)
    }

    /// Whether the step at this place comes after the pivot: it cannot fail for good.
    pub fn retriable(&self, place: usize) -> bool {
        self.pivot.is_some_and(|pivot| place > usize::from(pivot))
    }

    /// A set of all steps, as bits by place.
    pub fn all(&self) -> u128 {
        (1 << self.len()) - 1
    }
}
