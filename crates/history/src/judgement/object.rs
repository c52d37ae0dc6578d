//! Judging a sequential object: against the consistency that was asked for, and in words if it is broken.

use super::{Consistency, Judgement, Request, jepsen};
use crate::history::{BadHistory, Datum, History};
use crate::linearizability::{self, Limits, Linearizability, NEVER, Order, Violation};
use crate::models::{Model, any::AnyModel, reading::failed_write, reading::parts, starting::Starting};
use crate::story::{Picture, Story};
use crate::{Verdict, convergence, sequential, sessions};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::trace::Outcome;
use faultlab_core::text;
use serde_json::{Value, json};

/// Judges a history of the object `M`, which begins as the request says.
pub(super) fn judge<M: Default + Into<AnyModel>>(
    history: &History,
    request: &Request,
) -> Result<Judgement, BadHistory> {
    judge_any(M::default().into(), history, request)
}

fn judge_any(any: AnyModel, history: &History, request: &Request) -> Result<Judgement, BadHistory> {
    if request.initial.is_some() {
        return against(&starting(any, request)?, history, request);
    }
    let model = Starting::as_usual(any);
    let judgement = against(&model, history, request)?;
    if judgement.verdict != Verdict::Fail {
        return Ok(judgement);
    }
    if model.is_never_nil() && judgement.detail["culprit"].get("answer").is_some_and(Value::is_null) {
        let lenient = against(&model, &jepsen::without_nil_reads(history), request)?;
        if lenient.verdict == Verdict::Pass {
            return Ok(judgement.unlike_jepsen(jepsen::NIL_READ));
        }
    }
    let Some(value) = first_seen(&model, history)? else { return Ok(judgement) };
    let Ok(other) = Starting::with(any, &value) else { return Ok(judgement) };
    let passes = against(&other, history, request).is_ok_and(|judgement| judgement.verdict == Verdict::Pass);
    Ok(if passes { of_first_value(judgement, &model.first_value(), &value) } else { judgement })
}

fn against<M: Model>(model: &M, history: &History, request: &Request) -> Result<Judgement, BadHistory> {
    match request.consistency {
        Consistency::Linearizable => linearizable(model, history, request.limits()),
        Consistency::Sequential => sequential::judge(model, history, request.limits()),
        Consistency::Session => sessions::judge(model, history),
        Consistency::Convergence => convergence::judge(model, history),
    }
}

/// The value that clients saw before anything could have brought it about; `None` if there is none, or several.
fn first_seen<M: Model>(model: &M, history: &History) -> Result<Option<Datum>, BadHistory> {
    let mut found: Option<Datum> = None;
    for part in parts(model, history)? {
        // When each value was first written, and when first something happened that writes no whole value.
        let mut written: OrderedMap<&Datum, u32> = OrderedMap::new();
        let mut changed = NEVER;
        for call in &part.calls {
            match model.writes(&call.op) {
                Some(value) => drop(written.entry(value).or_insert(call.begin)),
                None if !model.only_looks(&call.op, call.seen) => changed = changed.min(call.begin),
                None => {}
            }
        }
        for call in &part.calls {
            let Some(seen) = call.seen.filter(|_| call.end < changed) else { continue };
            let look = || model.only_looks(&call.op, None).then(|| seen.clone());
            let Some(value) = model.sees(&call.op, seen).or_else(look) else { continue };
            let unwritten = written.get(&value).is_none_or(|begin| *begin > call.end);
            if !unwritten || value == model.first_value() {
                continue;
            }
            match &found {
                Some(other) if *other == value => {}
                Some(_) => return Ok(None),
                // A write that was reported as failed and took effect is a bug, which another first value would hide.
                None if failed_write(model, history, &part, &value, call.end).is_some() => return Ok(None),
                None => found = Some(value),
            }
        }
    }
    Ok(found)
}

/// The judgement of a history that only its first value contradicts.
fn of_first_value(judgement: Judgement, first: &Datum, seen: &Datum) -> Judgement {
    let headline = text!("{} It passes with `--initial {seen}`.", judgement.headline);
    let text = format!(
        "{}\nThe first value is the only contradiction: the object is taken to begin with {first}, and clients saw {seen} \
         before anything wrote it. If it began with {seen}, say so with `--initial {seen}`.\n",
        judgement.text
    );
    Judgement { headline, text, ..judgement }
}

/// The order in which the operations on each key can have taken effect.
pub(super) fn orders<M: Default + Into<AnyModel>>(history: &History, request: &Request) -> Vec<Order> {
    orders_of_any(M::default().into(), history, request)
}

fn orders_of_any(any: AnyModel, history: &History, request: &Request) -> Vec<Order> {
    let orders = |model| linearizability::orders(&model, history, request.limits());
    match request.consistency {
        // What the model cannot read has no order; the judgement says why.
        Consistency::Linearizable => starting(any, request).and_then(orders).unwrap_or_default(),
        _ => Vec::new(),
    }
}

/// The object as it is at first.
fn starting(any: AnyModel, request: &Request) -> Result<Starting<AnyModel>, BadHistory> {
    let Some(value) = &request.initial else { return Ok(Starting::as_usual(any)) };
    Starting::with(any, value)
        .map_err(|message| BadHistory::whole(message, "give an initial value that the model can hold, or leave it out"))
}

/// Judges whether a history is linearizable.
pub fn linearizable<M: Model>(model: &M, history: &History, limits: Limits) -> Result<Judgement, BadHistory> {
    let (answer, doubt) = linearizability::examine(model, history, limits)?;
    Ok(match answer {
        Linearizability::Holds { keys: 0 | 1 } => Judgement::pass("linearizable"),
        Linearizability::Holds { keys } => Judgement::pass(format!("linearizable, each of {keys} keys")),
        Linearizability::Unknown { .. } => {
            let doubt = doubt.expect("an unknown answer comes with its doubt");
            Judgement { text: doubt.advice(history), ..Judgement::unknown(doubt.headline()) }
        }
        Linearizability::Broken(violation) => broken(history, &violation),
    })
}

fn broken(history: &History, violation: &Violation) -> Judgement {
    let of_key = violation.key.as_ref().map_or(String::new(), |key| format!(" of key {key}"));
    let shown = |place: &u32| violation.window.contains(place);
    let tell = |place: u32| history.tell(&history.operations[place as usize]);
    let culprit = tell(violation.culprit);
    let mut text = format!("{}\n{}\n\nThe longest legal order{of_key}", violation.conflict, violation.state);
    let first = violation.order.iter().position(shown).unwrap_or(violation.order.len());
    text.push_str(&format!(" has {} of {} operations", violation.order.len(), violation.operations));
    text.push_str(if first > 0 { "; of these the ones that matter:\n" } else { ":\n" });
    for (place, operation) in (1..).zip(&violation.order).filter(|(_, operation)| shown(operation)) {
        text.push_str(&format!("  {place:>4}. {}\n", tell(*operation)));
    }
    text.push_str(&format!("     ✗ {culprit}   fits nowhere\n"));
    let rest = |place: &&u32| **place != violation.culprit && !violation.order.contains(place);
    let rest: Vec<String> =
        violation.window.iter().filter(rest).map(|place| format!("       {}\n", tell(*place))).collect();
    if !rest.is_empty() {
        text.push_str(&format!("Not placed:\n{}", rest.concat()));
    }
    let has_failed = |place: &&u32| history.operations[**place as usize].outcome() == Outcome::Failed;
    let failed = violation.window.iter().find(has_failed);
    if failed.is_some() {
        text.push_str(
            "\n`fail` promises that an operation took no effect. If its client could not know that, record `info`.\n",
        );
    }
    let key = violation.key.as_ref().map_or(String::new(), |key| format!(" (key {key})"));
    let title = format!("Not linearizable{key}: one operation fits nowhere");
    let story = Story::of(
        history,
        title,
        violation.conflict.to_string(),
        &violation.window,
        &violation.order,
        &[violation.culprit],
    );
    let one = |place: &u32| {
        let operation = &history.operations[*place as usize];
        json!({
            "process": history.process(operation),
            "f": history.function(operation),
            "key": operation.key,
            "input": operation.input,
            "answer": operation.completion.as_ref().map(|end| &end.value),
            "line": operation.invoked.line,
            "end_line": operation.ended().map(|at| at.line),
            "text": history.tell(operation),
        })
    };
    let mut detail = json!({
        "key": violation.key,
        "conflict": violation.conflict,
        "state": violation.state,
        "culprit": one(&violation.culprit),
        "placed": violation.order.len(),
        "operations": violation.operations,
        "order": violation.order.iter().filter(|place| shown(place)).map(one).collect::<Vec<_>>(),
    });
    if let Some(failed) = failed {
        detail["failed"] = one(failed);
    }
    let headline = text!("not linearizable: {}", violation.conflict);
    if !violation.is_located() {
        detail["located"] = false.into();
        let text = format!("{}\n{} A larger `--budget` may find it.\n", violation.conflict, violation.state);
        return Judgement { verdict: Verdict::Fail, headline, text, detail, picture: None };
    }
    Judgement { verdict: Verdict::Fail, headline, text, detail, picture: Some(Picture::Lanes(story)) }
}
