//! etcd's key-value API, as its robustness tests model it: keys with revisions, ranges, transactions, leases and compaction.
//!
//! | function | argument | answer |
//! |---|---|---|
//! | `range` | `{:key "a"}`, also with `:end`, `:limit`, `:keys-only`, `:revision` | `:kvs` with `:key`, `:value`, `:mod-revision`, `:version`; `:count` |
//! | `put` | `{:key "a", :value "1"}`, also with `:lease` | |
//! | `delete` | `{:key "a"}` | `:deleted` |
//! | `txn` | `{:if [{:key "a", :mod-revision 2}], :then [[:delete {:key "a"}]], :else []}` | `:succeeded`, `:results` |
//! | `lease-grant`, `lease-revoke` | the lease's number | |
//! | `compact` | a revision | `:compacted`, `:already-compacted` or `:future-revision` |
//!
//! Every other answer is a map that also has the `:revision`. All keys share this counter, so they are judged together. Leases do
//! not expire. Of a read at an earlier revision, only the revision of the answer is checked.

mod request;
mod revisions;
mod store;

use super::{Asked, Model, small};
use crate::Verdict;
use crate::history::{BadHistory, Datum, History};
use crate::judgement::{self, Judgement, linearizable};
use crate::linearizability::{self, Limits, Order};
use faultlab_core::engine::random::Stream;
use faultlab_core::text;
use request::{Request, Step, number};
use revisions::Revisions;
use store::Store;

/// The name of the model.
pub const NAME: &str = "etcd";

/// How many steps the search for a better explanation may take.
const EXPLANATION_STEPS: u64 = 300_000;

/// A keyword.
pub(crate) fn word(name: &str) -> Datum {
    Datum::Word(name.into())
}

/// A map with these keywords.
pub(crate) fn fields(fields: impl IntoIterator<Item = (&'static str, Datum)>) -> Datum {
    Datum::map(fields.into_iter().map(|(name, value)| (word(name), value)))
}

/// Judges a history that begins with an empty cluster.
pub(crate) fn judge(history: &History, request: &judgement::Request) -> Result<Judgement, BadHistory> {
    if request.initial.is_some() {
        return Err(BadHistory::whole("a history of etcd begins with an empty cluster", "leave the initial value out"));
    }
    let revisions = Revisions::of(history);
    if let Some(first) = revisions.first.filter(|first| *first > 2 + revisions.unanswered) {
        return Ok(Judgement::unknown(format!(
            "the lowest revision is {first}, so the cluster was not empty at first, or the operations of a client are missing"
        )));
    }
    let limits = request.limits();
    let mut judgement = linearizable(&Etcd { revisions: Some(revisions) }, history, limits)?;
    match judgement.verdict {
        Verdict::Pass => {
            judgement.headline =
                text!("{}; watches and the keys read at earlier revisions are not checked", judgement.headline)
        }
        Verdict::Fail => {
            // Without what later answers show, the blame falls on the first answer that contradicts the earlier ones.
            let limits = Limits { steps: limits.steps.min(EXPLANATION_STEPS), ..limits };
            let plain = linearizable(&Etcd { revisions: None }, history, limits)?;
            if plain.verdict == Verdict::Fail {
                judgement = plain;
            }
        }
        Verdict::Unknown => {}
    }
    Ok(judgement)
}

/// The order in which the operations can have taken effect.
pub(crate) fn orders(history: &History, request: &judgement::Request) -> Vec<Order> {
    let model = Etcd { revisions: Some(Revisions::of(history)) };
    linearizability::orders(&model, history, request.limits()).unwrap_or_default()
}

fn succeeded(answer: &Datum) -> bool {
    answer.get("succeeded") != Some(&Datum::Bool(false))
}

/// Whether an answer is right, as far as both it and the model's answer have the same entries.
fn agrees(seen: &Datum, right: &Datum) -> bool {
    match (seen, right) {
        (Datum::Map(_), Datum::Map(right)) => right
            .iter()
            .all(|(name, right)| name.word().and_then(|name| seen.get(name)).is_none_or(|seen| agrees(seen, right))),
        (Datum::List(seen), Datum::List(right)) => {
            seen.len() == right.len() && seen.iter().zip(right.iter()).all(|(seen, right)| agrees(seen, right))
        }
        _ => seen == right || seen.word().is_some_and(|seen| right.word() == Some(seen)),
    }
}

/// The model, with what narrows the search.
struct Etcd {
    revisions: Option<Revisions>,
}

#[derive(Clone, PartialEq, Eq)]
struct Op {
    request: Request,
    /// Whether the history has no answer. The explanation of a conflict also hides answers that it has.
    is_unanswered: bool,
}

impl Model for Etcd {
    type State = Store;
    type Op = Op;

    const NAME: &'static str = NAME;

    fn initial(&self) -> Store {
        Store::new()
    }

    fn step(&self, state: &Store, op: &Op, seen: Option<&Datum>) -> Option<Store> {
        let mut next = state.clone();
        let right = next.apply(&op.request);
        match (seen, &self.revisions) {
            (Some(seen), _) => agrees(seen, &right).then_some(next),
            (None, Some(revisions)) if op.is_unanswered && next.revision > state.revision => {
                revisions.admit(state, next)
            }
            (None, _) => Some(next),
        }
    }

    fn read(&self, asked: &Asked<'_>) -> Result<Op, String> {
        let mut request = Request::read(asked.function, asked.input)?;
        if let (None, Some(revisions)) = (asked.answer, &self.revisions) {
            revisions.generalise(&mut request);
        }
        asked.answered("a map with a :revision, or a keyword", |answer| {
            number(answer, "revision").is_some() || answer.word().is_some()
        })?;
        Ok(Op { request, is_unanswered: asked.answer.is_none() })
    }

    fn only_looks(&self, op: &Op, seen: Option<&Datum>) -> bool {
        let reads = |succeeded| op.request.steps(succeeded).iter().all(|step| matches!(step, Step::Range(_)));
        match (&op.request, seen) {
            (Request::Grant(_) | Request::Revoke(_) | Request::Compact(_), _) => false,
            (_, Some(seen)) if seen.get("succeeded").is_some() => reads(succeeded(seen)),
            _ => reads(true) && reads(false),
        }
    }

    fn answer(&self, state: &Store, op: &Op) -> Datum {
        state.clone().apply(&op.request)
    }

    fn tell(&self, state: &Store) -> String {
        let keys = state.keys.len();
        format!("is at revision {} with {keys} {}", state.revision, if keys == 1 { "key" } else { "keys" })
    }

    fn weight(&self, state: &Store) -> usize {
        state.keys.len() * 80
    }

    fn draw(&self, rng: &mut Stream) -> (&'static str, Datum) {
        let key = ("key", Datum::text(&small(rng).to_string()));
        match rng.below(3) {
            0 => ("put", fields([key, ("value", small(rng))])),
            1 => ("delete", fields([key])),
            _ => ("range", fields([key])),
        }
    }
}
