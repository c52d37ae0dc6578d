//! Looks for reads that miss a write of a transaction that they have seen.

use super::super::anomaly::{Dependency, Shape};
use super::super::budget::OutOfBudget;
use super::super::history::{Action, History, Key, Status, Txn, Workload};
use super::super::inference::{Edge, Inference, PROVED, Write, Writes};
use super::super::report::Example;
use super::super::{Options, cycles, orders};
use super::Visibility;
use super::past::Past;
use super::stories::Narrator;

/// A read of what other transactions wrote.
struct Read {
    op: usize,
    key: Key,
    /// The writes that it shows, one of each transaction, by transaction.
    shown: Vec<Write>,
}

/// A read that does not show the write of a transaction that it has seen.
#[derive(Clone, Copy)]
pub(super) struct Miss {
    pub(super) reader: Txn,
    pub(super) op: usize,
    pub(super) writer: Txn,
}

/// How often a history breaks the rule of a level, and the first occurrences.
pub(super) fn violations(
    history: &History,
    level: Visibility,
    options: &Options,
) -> Result<(u64, Vec<Example>), OutOfBudget> {
    let mut budget = options.budget();
    let writes = Writes::new(history);
    let sources = sources(history, &writes, level);
    let is_causal = level >= Visibility::CausalCerone;
    let past = if is_causal { Some(Past::new(history, &sources, &mut budget)?) } else { None };
    let narrator = Narrator { history, sources: &sources };
    let mut certain: Vec<Miss> = Vec::new();
    // A read of a register may show a later write instead. Each such order is an edge, which refers to its miss.
    let mut overwritten: Vec<Miss> = Vec::new();
    let mut edges: Vec<Edge> = Vec::new();
    for (reader, _) in history.numbered() {
        let reads = reads(history, &writes, reader);
        let direct = if is_causal { Vec::new() } else { written_by_sources(history, &reads) };
        for read in &reads {
            let seen = match &past {
                Some(past) => past.last_writers(reader, read.key, &mut budget)?,
                None => seen_directly(&direct, read, level),
            };
            let is_missed = |writer: &Txn| read.shown.binary_search_by_key(writer, |write| write.txn).is_err();
            for writer in seen.into_iter().filter(is_missed) {
                let miss = Miss { reader, op: read.op, writer };
                match read.shown.first().filter(|_| history.workload == Workload::Register) {
                    None => certain.push(miss),
                    Some(later) => {
                        let order = overwritten.len() as u32;
                        edges.push(Edge { from: writer, order, ..edge(later, read.key, later.txn, Dependency::Ww) });
                        overwritten.push(miss);
                    }
                }
            }
        }
    }
    if !certain.is_empty() {
        let examples = certain.iter().take(options.examples).map(|miss| narrator.miss(*miss)).collect();
        return Ok((certain.len() as u64, examples));
    }
    edges.extend(sources.iter().flatten());
    let shape = (level.base().clock(), Shape::G1c);
    let found = cycles::contradictions(sources.len(), &edges, shape, options.examples, &mut budget);
    if found.counts.is_empty() && !found.cut_short.is_empty() {
        return Err(OutOfBudget);
    }
    let examples = found.cycles.iter().map(|cycle| narrator.cycle(&cycle.edges, &overwritten)).collect();
    Ok((found.counts.values().sum(), examples))
}

/// A dependency of `to` on a write.
fn edge(write: &Write, key: Key, to: Txn, why: Dependency) -> Edge {
    Edge { from: write.txn, to, why, key, before: 0, value: write.value, order: PROVED }
}

/// The reads of a transaction, if it committed.
fn reads(history: &History, writes: &Writes, reader: Txn) -> Vec<Read> {
    let transaction = history.transaction(reader);
    let mut reads = Vec::new();
    for (op, read) in transaction.ops.iter().enumerate().filter(|_| transaction.status == Status::Ok) {
        let values: &[i64] = match &read.action {
            Action::List(values) => values,
            Action::Value(value) => std::slice::from_ref(value),
            Action::Nothing => &[],
            _ => continue,
        };
        let mut shown: Vec<Write> = values.iter().filter_map(|value| writes.find(read.key, *value)).collect();
        // A register that holds the reader's own write shows nothing of the others.
        if history.workload == Workload::Register && shown.iter().any(|write| write.txn == reader) {
            continue;
        }
        shown.retain(|write| write.txn != reader);
        shown.sort_unstable_by_key(|write| (write.txn, write.op));
        shown.dedup_by_key(|write| write.txn);
        reads.push(Read { op, key: read.key, shown });
    }
    reads
}

/// For each transaction, the dependencies that lead to it: what it read first, and then the order of its client.
fn sources(history: &History, writes: &Writes, level: Visibility) -> Vec<Vec<Edge>> {
    let mut inference = Inference::new(history, 0);
    for (reader, _) in history.numbered() {
        for read in reads(history, writes, reader) {
            for write in &read.shown {
                inference.saw(history, write.txn);
                inference.edge(edge(write, read.key, reader, Dependency::Wr));
            }
        }
    }
    if level == Visibility::Causal {
        orders::processes(history, &mut inference);
    }
    let mut sources = vec![Vec::new(); history.transactions.len()];
    inference.edges.into_iter().for_each(|edge| sources[edge.to.index()].push(edge));
    sources
}

/// The keys that were written by the transactions that these reads show: each with its writer and the first read that shows it.
fn written_by_sources(history: &History, reads: &[Read]) -> Vec<(Key, Txn, usize)> {
    let mut written = Vec::new();
    for read in reads {
        for source in &read.shown {
            let writes = history.transaction(source.txn).ops.iter().filter(|op| op.action.written().is_some());
            written.extend(writes.map(|write| (write.key, source.txn, read.op)));
        }
    }
    written.sort_unstable();
    written.dedup_by_key(|(key, writer, _)| (*key, *writer));
    written
}

/// The writers of its key that a read has seen, at a level that is not transitive.
fn seen_directly(written: &[(Key, Txn, usize)], read: &Read, level: Visibility) -> Vec<Txn> {
    let first = written.partition_point(|(key, ..)| *key < read.key);
    let of_key = written[first..].iter().take_while(|(key, ..)| *key == read.key);
    of_key.filter(|(.., op)| level == Visibility::ReadAtomic || *op < read.op).map(|(_, writer, _)| *writer).collect()
}
