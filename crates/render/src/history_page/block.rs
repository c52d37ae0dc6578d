//! A history as one block of bytes. The format is told in the [module above](super).

use super::page::Shown;
use crate::disturbances::{Disturbance, disturbances};
use crate::html::{Column, Sections};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::trace::Outcome;
use faultlab_history::history::{Datum, History, Moment, Operation};
use faultlab_history::linearizability::{Order, Reach};
use faultlab_history::transactions::Workload;
use faultlab_report::texts::Texts;
use serde::Serialize;

const VERSION: u32 = 1;

/// Longer arguments and answers are cut off: a list of ten thousand elements is unreadable, and each read repeats it.
const LONGEST: usize = 2_000;

/// What is small.
#[derive(Serialize)]
struct Head<'a> {
    version: u32,
    faultlab: &'a str,
    title: &'a str,
    model: &'a str,
    verdict: &'static str,
    headline: &'a str,
    text: &'a str,
    detail: &'a serde_json::Value,
    /// Whether there are times. If not, only the order of events is known.
    timed: bool,
    /// Whether operations are transactions.
    transactions: bool,
    /// The time of the first event.
    begin: u64,
    operations: usize,
    events: u32,
    processes: Vec<&'a str>,
    functions: Vec<&'a str>,
    keys: Vec<String>,
    nemesis: Vec<DisturbanceHead>,
    orders: Vec<OrderHead<'a>>,
}

/// What there is to say about the order of a key.
#[derive(Serialize)]
struct OrderHead<'a> {
    /// A place among the keys.
    key: Option<usize>,
    operations: usize,
    reach: &'static str,
    steps: usize,
    /// After how many of the first steps the state is left out.
    silent: usize,
    initial: &'a str,
    /// Why there is no legal order.
    #[serde(skip_serializing_if = "Option::is_none")]
    violation: Option<ViolationHead<'a>>,
}

#[derive(Serialize)]
struct ViolationHead<'a> {
    culprit: u32,
    conflict: &'a str,
    state: &'a str,
    /// The operations that it takes to see the conflict.
    window: &'a [u32],
}

impl<'a> OrderHead<'a> {
    fn of(order: &'a Order, keys: &OrderedMap<&Datum, usize>) -> Self {
        let (reach, violation) = match &order.reach {
            Reach::Whole => ("whole", None),
            Reach::Unknown => ("unknown", None),
            Reach::Stuck(violation) => ("stuck", Some(&**violation)),
        };
        Self {
            key: order.key.as_ref().map(|key| keys[key]),
            operations: order.operations,
            reach,
            steps: order.steps.len(),
            silent: order.steps.len() - order.states.len(),
            initial: &order.initial,
            violation: violation.map(|violation| ViolationHead {
                culprit: violation.culprit,
                conflict: &violation.conflict,
                state: &violation.state,
                window: &violation.window,
            }),
        }
    }
}

#[derive(Serialize)]
struct DisturbanceHead {
    text: String,
    from: MomentHead,
    to: Option<MomentHead>,
}

/// A moment that is no event of a client.
#[derive(Serialize)]
struct MomentHead {
    /// The next event of a client.
    event: u32,
    /// Nanoseconds since the first event of a client.
    time: i64,
}

impl DisturbanceHead {
    fn of(Disturbance { text, from, to }: Disturbance, begin: u64) -> Self {
        let head = |at: Moment| MomentHead { event: at.order, time: at.time.as_nanos().wrapping_sub(begin) as i64 };
        Self { text, from: head(from), to: to.map(head) }
    }
}

/// The block of a history, compressed.
pub(super) fn encode(shown: &Shown) -> Vec<u8> {
    let Shown { title, history, judged, orders, nemesis } = *shown;
    let keys = keys(history);
    let judgement = &judged.judgement;
    let transactions = [Workload::ListAppend, Workload::Register].iter().any(|known| known.word() == judged.model);
    let begin = if history.timed { first_time(history) } else { 0 };
    let head = Head {
        version: VERSION,
        faultlab: env!("CARGO_PKG_VERSION"),
        title,
        model: judged.model,
        verdict: judgement.verdict.word(),
        headline: &judgement.headline,
        text: &judgement.text,
        detail: &judgement.detail,
        timed: history.timed,
        transactions,
        begin,
        operations: history.operations.len(),
        events: history.events,
        processes: history.processes.iter().map(|name| &**name).collect(),
        functions: history.functions.iter().map(|name| &**name).collect(),
        keys: keys.keys().map(|key| key.to_string()).collect(),
        nemesis: disturbances(nemesis).into_iter().map(|one| DisturbanceHead::of(one, begin)).collect(),
        orders: orders.iter().map(|order| OrderHead::of(order, &keys)).collect(),
    };
    let mut texts = Texts::default();
    let mut rows = Rows { transactions, ..Rows::default() };
    for operation in &history.operations {
        rows.add(operation, operation.key.as_ref().map(|key| keys[key]), &mut texts);
    }
    let (steps, states) = steps(orders, &mut texts);
    let mut sections = Sections::new();
    sections.json(&head);
    sections.texts(&texts);
    for column in rows.columns.iter().chain([&steps, &states]) {
        sections.column(column);
    }
    sections.finish()
}

/// All keys in order, with their places.
fn keys(history: &History) -> OrderedMap<&Datum, usize> {
    let mut keys: OrderedMap<&Datum, usize> =
        history.operations.iter().filter_map(|operation| Some((operation.key.as_ref()?, 0))).collect();
    for (number, place) in keys.values_mut().enumerate() {
        *place = number;
    }
    keys
}

fn first_time(history: &History) -> u64 {
    history.operations.iter().map(|operation| operation.invoked.time.as_nanos()).min().unwrap_or(0)
}

/// A signed difference as a number of the format.
fn signed(from: u64, to: u64) -> u64 {
    let forward = to.wrapping_sub(from) as i64;
    (forward.wrapping_shl(1) ^ (forward >> 63)) as u64
}

#[derive(Default)]
struct Rows {
    columns: [Column; 12],
    transactions: bool,
    order: u32,
    line: u32,
    time: Option<u64>,
}

impl Rows {
    fn add(&mut self, operation: &Operation, key: Option<usize>, texts: &mut Texts) {
        let [process, function, of_key, argument, answer, outcome, invoked, completed, line, last_line, time, duration] =
            &mut self.columns;
        let words = if self.transactions { small_operations } else { Datum::to_string };
        let mut number = |value: &Datum| u64::from(texts.number(&shortened(&words(value))));
        let begin = operation.invoked;
        let end = operation.completion.as_ref();
        process.put(u64::from(operation.process));
        function.put(u64::from(operation.function));
        of_key.put(key.map_or(0, |key| 1 + key as u64));
        argument.put(number(&operation.input));
        answer.put(number(end.map_or(&Datum::Nil, |end| &end.value)));
        outcome.put(match end.map(|end| end.outcome) {
            Some(Outcome::Ok) => 0,
            Some(Outcome::Failed) => 1,
            Some(Outcome::Unknown) => 2,
            None => 3,
        });
        invoked.put(u64::from(begin.order - self.order));
        completed.put(end.map_or(0, |end| u64::from(end.at.order - begin.order)));
        line.put(signed(u64::from(self.line), u64::from(begin.line)));
        last_line.put(end.map_or(0, |end| signed(u64::from(begin.line), u64::from(end.at.line))));
        let now = begin.time.as_nanos();
        time.put(signed(self.time.unwrap_or(now), now));
        duration.put(end.map_or(0, |end| signed(now, end.at.time.as_nanos())));
        (self.order, self.line, self.time) = (begin.order, begin.line, Some(now));
    }
}

/// The steps of all orders one after the other, and the states after them.
fn steps(orders: &[Order], texts: &mut Texts) -> (Column, Column) {
    let (mut steps, mut states) = (Column::default(), Column::default());
    for order in orders {
        let mut before = 0;
        let silent = order.steps.len() - order.states.len();
        for (place, step) in order.steps.iter().enumerate() {
            steps.put(signed(u64::from(before), u64::from(*step)));
            before = *step;
            let state = place.checked_sub(silent).and_then(|place| order.states[place].as_deref());
            states.put(state.map_or(0, |state| 1 + u64::from(texts.number(&shortened(state)))));
        }
    }
    (steps, states)
}

/// The small operations of a transaction, told apart by dots: `append x 1 · r x [1]`.
fn small_operations(value: &Datum) -> String {
    let words = |op: &Datum| match op.items() {
        Some([function, rest @ ..]) => {
            let rest: Vec<String> = rest.iter().map(Datum::to_string).collect();
            format!("{} {}", function.word().unwrap_or("?"), rest.join(" "))
        }
        _ => op.to_string(),
    };
    let all = value.items().map(|ops| ops.iter().map(words).collect::<Vec<_>>().join(" \u{b7} "));
    all.unwrap_or_else(|| value.to_string())
}

fn shortened(text: &str) -> String {
    match text.char_indices().nth(LONGEST) {
        None => text.to_owned(),
        Some((end, _)) => format!("{}\u{2026} ({} more letters)", &text[..end], text[end..].chars().count()),
    }
}
