//! Reasons for a violation that fit into a sentence.
//!
//! Of a register or a store: the value that was read was never written, was written only later, or had been overwritten by
//! something acknowledged before the read began. Of a queue: the value was never put in, had been taken out already, or was
//! not the next. Of both: only an operation that was reported as failed explains it. For everything else the sentence names the operations that contradict each other.

use super::explain::Scene;
use super::search::NEVER;
use crate::models::Model;
use crate::models::collection::Access;
use crate::models::reading::failed_write;
use faultlab_core::engine::Text;
use faultlab_core::text;

/// How many operations a sentence names.
const NAMED: usize = 3;

impl<M: Model> Scene<'_, '_, M> {
    /// The sentence about a failed operation that alone explains the culprit's answer, and its place in the history.
    pub(super) fn failed_cause(&self) -> Option<(Text, u32)> {
        let culprit = self.call(self.culprit);
        let seen = self.seen().or_else(|| culprit.seen.cloned()).filter(|seen| *seen != self.model.first_value())?;
        let is_source = |place: u32| self.written(place) == Some(&seen) && self.call(place).begin < culprit.end;
        if self.others().any(is_source) {
            return None;
        }
        let place = failed_write(self.model, self.history, self.part, &seen, culprit.end)?;
        let failed = &self.history.operations[place as usize];
        let sentence = text!(
            "{} ended at {} and shows the effect of `{}` of {}, which was reported as failed at {}.",
            self.name(self.culprit),
            self.ended(self.culprit),
            self.history.asked(failed).trim_end_matches(" → failed"),
            self.history.who(failed.process),
            self.history.when(failed.ended()?),
        );
        Some((sentence, place))
    }

    /// A reason that fits into a sentence, with the calls that it names.
    pub(super) fn reason(&self) -> Option<(Text, Vec<u32>)> {
        let seen = self.seen()?;
        // With operations whose effect depends on what was there, a value may come about without being written.
        let simple = |place: u32| {
            let call = self.call(place);
            self.model.only_looks(&call.op, call.seen) || self.model.writes(&call.op).is_some()
        };
        if !self.others().all(simple) {
            return None;
        }
        let culprit = self.call(self.culprit);
        let (name, at) = (self.name(self.culprit), self.ended(self.culprit));
        let writers: Vec<u32> = self.others().filter(|place| self.written(*place) == Some(&seen)).collect();
        let in_time: Vec<u32> = writers.iter().copied().filter(|place| self.call(*place).begin < culprit.end).collect();
        let at_first = seen == self.model.first_value();
        if in_time.is_empty() && !at_first {
            let what = match writers.first() {
                None => text!("{name} ended at {at}, but nothing ever wrote {seen}."),
                Some(first) => text!(
                    "{name} ended at {at}, but nothing wrote {seen} before {} began at {}.",
                    self.name(*first),
                    self.begun(*first)
                ),
            };
            return Some((what, writers.into_iter().take(1).collect()));
        }
        // Something certain and finished that lies wholly between every writing of the value and the culprit.
        let latest_writer_end = in_time.iter().map(|place| self.call(*place).end).max().map_or(-1, i64::from);
        let overwrites = |place: &u32| {
            let call = self.call(*place);
            let other = self.written(*place).is_some_and(|value| *value != seen);
            call.end != NEVER && other && call.end < culprit.begin && i64::from(call.begin) > latest_writer_end
        };
        let over = self.others().filter(overwrites).max_by_key(|place| self.call(*place).end)?;
        let value = self.written(over).expect("what overwrites writes");
        let what = text!(
            "{name} ended at {at}, but {value} was acknowledged to {} at {}, before it began at {}, and nothing wrote {seen} after {value}.",
            self.process(over),
            self.ended(over),
            self.begun(self.culprit),
        );
        let source = in_time.into_iter().max_by_key(|place| self.call(*place).end);
        Some((what, [Some(over), source].into_iter().flatten().collect()))
    }

    /// What contradicts the culprit, given the operations that contradict each other.
    pub(super) fn contradiction(&self, core: &[u32]) -> Text {
        let (name, at) = (self.name(self.culprit), self.ended(self.culprit));
        if let Some(what) = self.of_queue(core) {
            return text!("{name} ended at {at}, but {what}.");
        }
        let others: Vec<u32> = core.iter().copied().filter(|place| *place != self.culprit).collect();
        match others.as_slice() {
            [] => text!("{name} ended at {at}, but none of the operations that had begun by then explains it."),
            [other] => text!(
                "{name} ended at {at} and contradicts {}: no order explains both, whatever the other operations did.",
                self.name(*other)
            ),
            others if others.len() <= NAMED => {
                let names: Vec<Text> = others.iter().map(|place| self.name(*place)).collect();
                let (last, first) = names.split_last().expect("there are several");
                text!(
                    "{name} ended at {at} and contradicts {} and {last}: no order explains all {}, whatever the other operations did.",
                    Text::join(first, ", "),
                    core.len()
                )
            }
            others => text!(
                "{name} ended at {at} and contradicts {} other operations: no order explains all {}, whatever the rest did.",
                others.len(),
                core.len()
            ),
        }
    }

    /// Nothing short is known.
    pub(super) fn no_order(&self) -> Text {
        let end = self.call(self.culprit).end;
        let begun = self.part.calls.iter().filter(|call| call.begin < end).count();
        let (name, at) = (self.name(self.culprit), self.ended(self.culprit));
        text!("{name} ended at {at}, but no order of the {begun} operations that had begun by then explains it.")
    }

    /// Why a value should not have come out of a queue, or why something should.
    fn of_queue(&self, core: &[u32]) -> Option<Text> {
        let access = |place: u32| self.model.access(&self.call(place).op, self.call(place).seen);
        let of = |wanted: Access<'_>| {
            core.iter().copied().filter(|place| access(*place) == Some(wanted)).collect::<Vec<_>>()
        };
        let culprit = self.call(self.culprit);
        let others = core.iter().copied().filter(|place| *place != self.culprit);
        match access(self.culprit)? {
            Access::Take(Some(value)) => {
                let (puts, takes) = (of(Access::Put(value)), of(Access::Take(Some(value))));
                let before = takes.iter().copied().find(|place| *place != self.culprit);
                match (puts.as_slice(), before) {
                    ([], _) => Some(text!("nothing had put {value} in before")),
                    ([_], Some(before)) => {
                        let (taker, at) = (self.name(before), self.ended(before));
                        Some(text!("{value} was put in once, and {taker}, which ended at {at}, took it out as well"))
                    }
                    ([put], None) => {
                        let rest: Vec<u32> = others.filter(|place| place != put).collect();
                        let [other] = rest.as_slice() else { return None };
                        let Some(Access::Put(first)) = access(*other) else { return None };
                        let earlier = self.call(*other).end < self.call(*put).begin;
                        earlier.then(|| {
                            text!(
                                "{first} was put in before {value}, by {}, and nothing had taken it out",
                                self.name(*other)
                            )
                        })
                    }
                    _ => None,
                }
            }
            Access::FindEmpty => {
                let rest: Vec<u32> = others.collect();
                let [other] = rest.as_slice() else { return None };
                let Some(Access::Put(value)) = access(*other) else { return None };
                let there = self.call(*other).end < culprit.begin;
                there.then(|| text!("{} had put {value} in, and nothing had taken it out", self.name(*other)))
            }
            _ => None,
        }
    }
}
