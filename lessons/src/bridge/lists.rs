//! Long lists travel as differences. The log of Raft is an argument of most calls, and has hardly changed since the last one.
//!
//! `{"keep":40,"append":[..]}` stands for the first 40 items of the last long list in this argument, and then the new ones. A host
//! answers in the same way for a list that the function has changed. Only the host for Go knows this form.

use super::{Argument, Function, Shape, wire};
use crate::language::Language;
use serde_json::{Value, json};
use std::collections::BTreeMap;

/// A list with fewer items is sent whole.
const LONG: usize = 8;

/// The digests of the items that a host remembers, for each function and each of its arguments.
#[derive(Default)]
pub(super) struct Lists(BTreeMap<(&'static str, usize), Vec<u128>>);

impl Lists {
    /// The difference that stands for an argument, if that is a long list. The host will remember the list.
    pub(super) fn difference(
        &mut self,
        language: Language,
        (function, place): (&Function, usize),
        argument: &dyn Argument,
    ) -> Option<Value> {
        let shape = function.arguments[place].shape;
        let (Shape::List(item, _) | Shape::Changed(&Shape::List(item, _))) = shape else { return None };
        let items = (language == Language::Go && is_flat(*item)).then(|| argument.digests_of_items())?;
        if items.len() < LONG {
            return None;
        }
        let last = self.0.entry((function.name, place)).or_default();
        let keep = last.iter().zip(&items).take_while(|(old, new)| old == new).count();
        *last = items;
        Some(json!({ "keep": keep, "append": wire::to_language(language, &argument.write_from(keep), shape) }))
    }
}

/// Whether a copy of such a value shares nothing with it, so that an answer cannot change what its host remembers.
fn is_flat(shape: Shape) -> bool {
    match shape {
        Shape::Bool | Shape::Int | Shape::Long | Shape::Millis | Shape::Text => true,
        Shape::Struct(record) => record.fields.iter().all(|field| is_flat(field.shape)),
        _ => false,
    }
}
