//! Anomalies in sentences that can be checked against the history.

use super::anomaly::{Anomaly, Dependency};
use super::cycles::Cycle;
use super::history::{Action, History, Op, Txn, Workload};
use super::inference::{Edge, Evidence};
use super::isolation;
use super::list_append;
use super::reasons::{Reason, Reasons};

/// What a transaction read of a key in one of its operations.
fn read(history: &History, txn: Txn, op: usize) -> String {
    let op = &history.transaction(txn).ops[op];
    format!("read key {} as {}", history.key(op.key), history.seen(&op.action))
}

/// Why one transaction came before the other, in a sentence.
pub(super) fn dependency(history: &History, edge: &Edge) -> String {
    let Edge { from, to, key, value, before, .. } = *edge;
    let name = history.key(key);
    let list = history.workload == Workload::ListAppend;
    match edge.why {
        Dependency::Ww => {
            format!(
                "{from} appended {before} to key {name}; {to} appended {value} after it, so {from} came before {to}: ww"
            )
        }
        Dependency::Wr => {
            let wrote =
                if list { format!("appended {value} to key {name}") } else { format!("wrote {value} to key {name}") };
            let sees = |action: &Action| match action {
                Action::List(list) => list.contains(&value),
                other => other.value() == Some(Some(value)),
            };
            let read = find_read(history, to, edge, sees);
            let holds = if list { format!(", which holds {value}") } else { String::new() };
            format!("{from} {wrote}; {to} {read}{holds}, so {from} came before {to}: wr")
        }
        Dependency::Rw => {
            let misses = |action: &Action| {
                if list {
                    list_append::misses(action, value)
                } else {
                    action.value().is_some_and(|seen| seen != Some(value))
                }
            };
            let read = find_read(history, from, edge, misses);
            let (wrote, lacks) = if list {
                (format!("appended {value} to key {name}"), format!(", which does not yet hold {value}"))
            } else {
                (format!("wrote {value} to key {name}"), format!(", which is older than {value}"))
            };
            format!("{to} {wrote}; {from} {read}{lacks}, so {from} came before {to}: rw")
        }
        Dependency::Process => {
            let process = history.transaction(from).process;
            format!("process {process} ran {from} and then {to}, so {from} came before {to}: process")
        }
        Dependency::Realtime => realtime(history, from, to),
    }
}

fn realtime(history: &History, from: Txn, to: Txn) -> String {
    let ended = history.transaction(from).completed.unwrap_or(history.transaction(from).invoked);
    let began = history.transaction(to).invoked;
    let when = match (ended.time, began.time) {
        (Some(ended), Some(began)) => format!("at {ended} ns, and {to} began at {began} ns"),
        _ => format!("in line {}, and {to} began in line {}", ended.line, began.line),
    };
    format!("{from} was answered {when}, so {from} came before {to}: realtime")
}

/// The last read of the edge's key by `txn` that `fits`.
fn find_read(history: &History, txn: Txn, edge: &Edge, fits: impl Fn(&Action) -> bool) -> String {
    let ops = &history.transaction(txn).ops;
    let at = ops.iter().rposition(|op| op.key == edge.key && fits(&op.action));
    at.map_or_else(|| format!("read key {}", history.key(edge.key)), |at| read(history, txn, at))
}

/// A cycle, edge by edge, with what follows from it. Adds the transactions that only the reasons name.
pub(super) fn cycle(history: &History, cycle: &Cycle, reasons: &Reasons, txns: &mut Vec<Txn>) -> Vec<String> {
    let mut assumed = false;
    let mut sentence = |edge: &Edge| match reasons.of(edge) {
        None => dependency(history, edge),
        Some(reason) => {
            assumed = true;
            txns.extend(reason.way.iter().flat_map(|edge| [edge.from, edge.to]));
            txns.extend([reason.after.0, reason.via]);
            inferred(history, edge, &reason)
        }
    };
    let mut sentences: Vec<String> = cycle.edges.iter().map(&mut sentence).collect();
    if assumed {
        let weakest: Vec<&str> =
            isolation::weakest_ruled_out(&[cycle.anomaly]).iter().map(|level| level.name()).collect();
        let levels = weakest.join(" and ");
        sentences
            .push(format!("Assumed, as {levels} promises: what a transaction wrote came after what it depends on."));
    }
    let first = cycle.edges[0].from;
    sentences.push(format!("So {first} came before itself, which is a contradiction."));
    sentences
}

/// Why one transaction came before another, where that follows from the order of two writes.
fn inferred(history: &History, edge: &Edge, reason: &Reason) -> String {
    let Edge { from, to, key, value, before, .. } = *edge;
    let name = history.key(key);
    let way: Vec<String> = reason.way.iter().map(|edge| briefly(history, edge)).collect();
    let mut because = way.join(", and ");
    if reason.via != reason.after.0 {
        because.push_str(&format!(", and {} read key {name} as {}", reason.via, reason.after.1));
    }
    match edge.why {
        Dependency::Rw => {
            let read = find_read(history, from, edge, |action| action.value() == Some(Some(before)));
            format!("{from} {read}, and {to} replaced that with {value}, because {because}: rw")
        }
        _ => format!("{from} wrote {before} to key {name} before {to} wrote {value}, because {because}: ww"),
    }
}

/// A dependency in half a sentence.
fn briefly(history: &History, edge: &Edge) -> String {
    let Edge { from, to, key, value, .. } = *edge;
    let name = history.key(key);
    match edge.why {
        Dependency::Ww => format!("{to} wrote {value} to key {name} after {from} had written it"),
        Dependency::Wr => format!("{to} read {value} of key {name} from {from}"),
        Dependency::Rw => format!("{from} did not see {value}, which {to} wrote to key {name}"),
        Dependency::Process => format!("process {} ran {from} before {to}", history.transaction(from).process),
        Dependency::Realtime => format!("{from} ended before {to} began"),
    }
}

/// The longest read of the key in question by `txn`.
fn longest_read(history: &History, evidence: &Evidence, txn: Txn) -> String {
    let length = |op: &Op| if op.key == evidence.key { op.action.list().map(<[i64]>::len) } else { None };
    let ops = history.transaction(txn).ops.iter().enumerate();
    let longest = ops.filter_map(|(at, op)| length(op).map(|length| (length, at))).max();
    longest.map_or_else(|| format!("read key {}", history.key(evidence.key)), |(_, at)| read(history, txn, at))
}

/// An anomaly without a cycle.
pub(super) fn evidence(history: &History, evidence: &Evidence) -> Vec<String> {
    let Evidence { anomaly, key, value, ref txns, op } = *evidence;
    let name = history.key(key);
    let first = txns[0];
    let saw = || format!("{first} {}", read(history, first, op));
    let value = value.map_or_else(|| "nil".to_owned(), |value| value.to_string());
    let wrote = match history.workload {
        Workload::ListAppend => format!("appended {value} to key {name}"),
        Workload::Register => format!("wrote {value} to key {name}"),
    };
    let other = txns.get(1).copied().unwrap_or(first);
    let sentence = match anomaly {
        Anomaly::GarbageRead => format!("{}, but no transaction ever wrote {value} to this key.", saw()),
        Anomaly::DuplicateElements => format!("{}, which holds {value} more than once; it was appended once.", saw()),
        Anomaly::ScrambledWrites => {
            let read = longest_read(history, evidence, other);
            format!(
                "{first} {wrote} later than its other appends to it, so they should stand before {value}, but {other} {read}."
            )
        }
        Anomaly::IncompatibleOrder => {
            let theirs = longest_read(history, evidence, other);
            format!("{}, but {other} {theirs}; neither is a beginning of the other.", saw())
        }
        Anomaly::AbortedRead => format!("{other} {wrote} and aborted, but {}.", saw()),
        Anomaly::DirtyUpdate => {
            format!("{other} aborted, but {first} {wrote} behind what {other} had appended there.")
        }
        Anomaly::IntermediateRead => {
            format!("{other} {wrote} and went on to write the key again, but {}, the state in the middle.", saw())
        }
        Anomaly::FutureRead => format!("{}, but only afterwards the same transaction {wrote}.", saw()),
        Anomaly::Internal => format!(
            "{}, which contradicts what the same transaction had read from or written to the key before.",
            saw()
        ),
        Anomaly::LostUpdate => lost_update(history, evidence, &saw()),
        Anomaly::Cycle(..) => unreachable!("a cycle is told by its edges"),
    };
    vec![sentence]
}

fn lost_update(history: &History, evidence: &Evidence, saw: &str) -> String {
    /// How many other transactions are named.
    const NAMED: usize = 5;
    let (others, name) = (&evidence.txns[1..], history.key(evidence.key));
    if let [other] = others {
        return format!("{saw}, and so did {other}; then both wrote the key, so one of the updates is lost.");
    }
    let mut names: Vec<String> = others.iter().take(NAMED).map(Txn::to_string).collect();
    if others.len() > NAMED {
        names.push(format!("{} more", others.len() - NAMED));
    }
    let last = names.pop().unwrap_or_default();
    let all = evidence.txns.len();
    format!("{saw}, and so did {} and {last}; then all {all} wrote key {name}, so updates are lost.", names.join(", "))
}
