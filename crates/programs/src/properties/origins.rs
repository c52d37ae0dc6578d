//! Every value in an answer must come from a request. These rules cover the fields that the judges of the workloads do not look at.
//!
//! None of them asks for a recent value: a correct node may answer from any earlier state.

use crate::workload::Kind;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::engine::trace::Outcome;
use faultlab_history::history::{Datum, History, Operation};

/// The first answer that no request explains.
pub(super) fn unexplained(kind: Kind, history: &History) -> Option<String> {
    match kind {
        Kind::Broadcast | Kind::GSet => early_element(history),
        Kind::GCounter | Kind::PnCounter => impossible_count(history),
        Kind::Kafka => misplaced_poll(history).or_else(|| invented_commit(history)),
        _ => None,
    }
}

/// The beginning of an operation, or its successful end.
pub(super) enum Event<'a> {
    Begun(&'a Operation),
    Answered(&'a Operation, &'a Datum),
}

/// The events of a history in their order, each with its function. An operation that certainly failed has none.
pub(super) fn events(history: &History) -> impl Iterator<Item = (&str, Event<'_>)> {
    let mut events = Vec::new();
    for operation in history.operations.iter().filter(|operation| operation.outcome() != Outcome::Failed) {
        let function = history.function(operation);
        events.push((operation.invoked.order, function, Event::Begun(operation)));
        if let Some(end) = operation.completion.as_ref().filter(|end| end.outcome == Outcome::Ok) {
            events.push((end.at.order, function, Event::Answered(operation, &end.value)));
        }
    }
    events.sort_unstable_by_key(|(order, ..)| *order);
    events.into_iter().map(|(_, function, event)| (function, event))
}

/// The keys and values of a map.
pub(super) fn pairs(map: &Datum) -> &[(Datum, Datum)] {
    if let Datum::Map(pairs) = map { pairs } else { &[] }
}

/// The client of an operation, and when it got the answer.
fn by(history: &History, operation: &Operation) -> String {
    format!("{}, {}", history.process(operation), history.when(operation.ended().unwrap_or(operation.invoked)))
}

/// A read of a set has an element that was added only later.
fn early_element(history: &History) -> Option<String> {
    let mut added = OrderedSet::new();
    for event in events(history) {
        match event {
            ("read", Event::Answered(read, elements)) => {
                if let Some(element) = elements.items()?.iter().find(|element| !added.contains(element)) {
                    return Some(format!("a read has {element} before any client sent it ({})", by(history, read)));
                }
            }
            ("add" | "broadcast", Event::Begun(add)) => {
                added.insert(&add.input);
            }
            _ => {}
        }
    }
    None
}

/// A read of a counter is lower or higher than any choice among the additions so far.
fn impossible_count(history: &History) -> Option<String> {
    let mut lowest = 0_i128;
    let mut highest = 0_i128;
    for event in events(history) {
        match event {
            ("add", Event::Begun(add)) => {
                let delta = i128::from(add.input.int()?);
                lowest += delta.min(0);
                highest += delta.max(0);
            }
            ("read", Event::Answered(read, count)) if !(lowest..=highest).contains(&count.int()?.into()) => {
                let by = by(history, read);
                return Some(format!("a read is {count} ({by}), but the additions so far allow {lowest} to {highest}"));
            }
            _ => {}
        }
    }
    None
}

/// A poll does not begin at the offset that its client asked for.
fn misplaced_poll(history: &History) -> Option<String> {
    // For each key the acknowledged offsets, and when each was acknowledged.
    let mut logs: OrderedMap<&Datum, Vec<(i64, u32)>> = OrderedMap::new();
    for event in events(history) {
        match event {
            ("send", Event::Answered(send, offset)) => {
                logs.entry(send.input.get("key")?).or_default().push((offset.int()?, send.ended()?.order));
            }
            ("poll", Event::Answered(poll, batches)) => {
                for (key, batch) in pairs(batches) {
                    let asked = key.word().and_then(|key| poll.input.get(key)?.int());
                    let first = batch.items().and_then(|batch| batch.first()?.items()?.first()?.int());
                    let Some((asked, first)) = asked.zip(first) else { continue };
                    let is_skipped =
                        |(offset, at): &&(i64, u32)| (asked..first).contains(offset) && *at < poll.invoked.order;
                    let end = match logs.get(&key).and_then(|log| log.iter().find(is_skipped)) {
                        Some((offset, _)) => format!(", past the acknowledged offset {offset}"),
                        None if first < asked => String::new(),
                        None => continue,
                    };
                    let by = by(history, poll);
                    return Some(format!("a poll of key {key} from offset {asked} begins at {first}{end} ({by})"));
                }
            }
            _ => {}
        }
    }
    None
}

/// A committed offset is listed that no client committed.
fn invented_commit(history: &History) -> Option<String> {
    let mut committed = OrderedSet::new();
    for event in events(history) {
        match event {
            ("commit_offsets", Event::Begun(commit)) => {
                committed.extend(pairs(&commit.input).iter().filter_map(|(key, offset)| Some((key, offset.int()?))));
            }
            ("assign", Event::Answered(assign, listed)) => {
                for (key, offset) in pairs(listed) {
                    // Nodes say 0 or -1 for a key without a commit, and the protocol allows the offset after the committed one.
                    let offset = offset.int()?;
                    if offset > 0 && !committed.contains(&(key, offset)) && !committed.contains(&(key, offset - 1)) {
                        let by = by(history, assign);
                        return Some(format!(
                            "key {key} is listed with offset {offset}, which no client committed ({by})"
                        ));
                    }
                }
            }
            _ => {}
        }
    }
    None
}
