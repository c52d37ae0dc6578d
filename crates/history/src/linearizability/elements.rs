//! A set taken apart into its elements.
//!
//! Whether a value is in a set has nothing to do with the other values, so each value is an object of its own, as keys are,
//! unless a read sees the whole set at one moment.

use crate::models::Model;
use crate::models::collection::{Access, Collection};
use crate::models::reading::Part;
use faultlab_core::engine::ordered::OrderedMap;

/// The operations on each value of a set; `None` if it is no set, or is read as a whole.
pub(super) fn split<'a, M: Model>(model: &M, part: &Part<'a, M::Op>) -> Option<Vec<Part<'a, M::Op>>> {
    if model.collection() != Some(Collection::Set) {
        return None;
    }
    let mut elements = OrderedMap::new();
    for (call, source) in part.calls.iter().zip(&part.sources) {
        let (Access::Put(value) | Access::Remove(value) | Access::Contains(value, _)) =
            model.access(&call.op, call.seen)?
        else {
            return None;
        };
        let new = || Part { key: part.key, calls: Vec::new(), sources: Vec::new() };
        let element = elements.entry(value).or_insert_with(new);
        element.calls.push(call.clone());
        element.sources.push(*source);
    }
    Some(elements.into_values().collect())
}
