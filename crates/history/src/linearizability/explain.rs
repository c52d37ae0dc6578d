//! A violation in words, and the few operations that it takes to see it.
//!
//! The search finds a longest legal order and an operation that fits nowhere. That proves the violation and does not explain
//! it. Most violations have a [reason](super::reasons) that fits into a sentence, such as a value that was read and never
//! written. Otherwise the explanation names the [few operations](super::conflict) that contradict each other whatever the
//! others did. In both cases it says what the object holds after the legal order, and what it would have answered.

use super::conflict::core;
use super::search::Call;
use crate::history::{Datum, History};
use crate::models::Model;
use crate::models::reading::Part;
use faultlab_core::engine::Text;
use faultlab_core::text;

/// How many operations of the legal order are shown before the one that fits nowhere.
const SHOWN: usize = 8;

/// Why a history is not linearizable. Operations are named by their place in [`History::operations`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Violation {
    /// The key concerned.
    pub key: Option<Datum>,
    /// A longest legal order of what came before.
    pub order: Vec<u32>,
    /// The operation that fits nowhere.
    pub culprit: u32,
    /// The conflict, in one sentence.
    pub conflict: Text,
    /// What the object holds after the legal order, and what it would answer, in one sentence.
    pub state: String,
    /// How many operations there are on this key.
    pub operations: usize,
    /// The operations that it takes to see the conflict, by their beginnings: the end of the legal order, the operation
    /// that fits nowhere, and what the conflict names.
    pub window: Vec<u32>,
}

/// The `state` of a violation whose cause was not found.
const UNLOCATED: &str = "The search reached its limit before it found the operation at fault.";

impl Violation {
    /// The operations up to the end of `last` have no legal order, and no more is known.
    pub(super) fn unlocated<Op>(history: &History, part: &Part<'_, Op>, last: u32) -> Self {
        let culprit = part.sources[last as usize];
        let told = history.tell(&history.operations[culprit as usize]);
        Self {
            key: part.key.cloned(),
            order: Vec::new(),
            culprit,
            conflict: text!("No legal order explains the operations up to the end of this one: {told}."),
            state: UNLOCATED.into(),
            operations: part.calls.len(),
            window: vec![culprit],
        }
    }

    /// Whether the operation at fault was found. Otherwise a limit ended that search: `order` is empty, and the violation lies
    /// somewhere before the end of `culprit`.
    pub fn is_located(&self) -> bool {
        self.state != UNLOCATED
    }
}

/// Explains what a search found.
pub fn explain<M: Model>(
    model: &M,
    history: &History,
    part: &Part<'_, M::Op>,
    order: &[u32],
    culprit: u32,
) -> Violation {
    let mut state = model.initial();
    let mut last_change = None;
    for place in order {
        let call = &part.calls[*place as usize];
        let next = model.step(&state, &call.op, call.seen).expect("a legal order is legal");
        if next != state {
            last_change = Some(*place);
        }
        state = next;
    }
    let scene = Scene { model, history, part, culprit };
    let right = model.answer(&state, &part.calls[culprit as usize].op);
    let (failure, failed) = scene.failed_cause().unzip();
    let reason = failure.map(|conflict| (conflict, Vec::new())).or_else(|| scene.reason());
    let (conflict, named, context) = match reason {
        Some((conflict, named)) => (conflict, named, SHOWN),
        None => match core(model, &part.calls, culprit, &right) {
            // These say it all.
            Some(core) => (scene.contradiction(&core), core.into_iter().chain(last_change).collect(), 0),
            None => (scene.no_order(), last_change.into_iter().collect(), SHOWN),
        },
    };
    let shown = order.iter().rev().take(context).chain(&named).chain([&culprit]);
    let mut window: Vec<u32> = shown.map(|place| part.sources[*place as usize]).chain(failed).collect();
    window.sort_unstable();
    window.dedup();
    let would = if right == Datum::Nil && scene.seen().is_none() {
        String::new()
    } else {
        format!(", and would answer {right}")
    };
    Violation {
        key: part.key.cloned(),
        order: order.iter().map(|place| part.sources[*place as usize]).collect(),
        culprit: part.sources[culprit as usize],
        conflict,
        state: format!("After the longest legal order the object {}{would}.", model.tell(&state)),
        operations: part.calls.len(),
        window,
    }
}

/// A culprit among the operations on its key.
pub(super) struct Scene<'a, 'b, M: Model> {
    pub(super) model: &'a M,
    pub(super) history: &'a History,
    pub(super) part: &'a Part<'b, M::Op>,
    pub(super) culprit: u32,
}

impl<M: Model> Scene<'_, '_, M> {
    pub(super) fn call(&self, place: u32) -> &Call<'_, M::Op> {
        &self.part.calls[place as usize]
    }

    pub(super) fn name(&self, place: u32) -> Text {
        let operation = &self.history.operations[self.part.sources[place as usize] as usize];
        text!("`{}` of {}", self.history.asked(operation), self.process(place))
    }

    pub(super) fn process(&self, place: u32) -> String {
        self.history.who(self.history.operations[self.part.sources[place as usize] as usize].process)
    }

    pub(super) fn begun(&self, place: u32) -> String {
        self.history.when(self.history.operations[self.part.sources[place as usize] as usize].invoked)
    }

    pub(super) fn ended(&self, place: u32) -> String {
        let operation = &self.history.operations[self.part.sources[place as usize] as usize];
        operation.ended().map_or("never".into(), |at| self.history.when(at))
    }

    /// The value that the culprit must have found.
    pub(super) fn seen(&self) -> Option<Datum> {
        let call = self.call(self.culprit);
        self.model.sees(&call.op, call.seen?)
    }

    /// The places of all calls but the culprit's.
    pub(super) fn others(&self) -> impl Iterator<Item = u32> {
        (0..self.part.calls.len() as u32).filter(|place| *place != self.culprit)
    }

    /// The value that a call may have written; `None` also for a compare-and-set that was told that it did not.
    pub(super) fn written(&self, place: u32) -> Option<&Datum> {
        let call = self.call(place);
        if call.seen == Some(&Datum::Bool(false)) { None } else { self.model.writes(&call.op) }
    }
}
