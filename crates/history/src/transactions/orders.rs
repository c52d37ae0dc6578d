//! Orders beyond the data: what a client did first, and what the clock says.
//!
//! *Process*: a client runs one transaction at a time, so each comes before its next.
//!
//! *Realtime*: a transaction that was answered before another was asked for comes before it. Drawn in full that is
//! quadratic, so only the arrows that follow from no others are kept: going through the events in order, a *frontier*
//! holds the completed transactions that no completed transaction follows yet. A new transaction gets an arrow from each
//! of the frontier; when it completes, it replaces those in the frontier that it follows. With `c` clients a transaction
//! gets at most `c` arrows, and a path exists between two transactions exactly when one ended before the other began.

use super::anomaly::{Anomaly, Clock, Dependency, Shape};
use super::cycles::Cycle;
use super::history::{History, Key, Status, Txn};
use super::inference::{Edge, Inference, PROVED};
use faultlab_core::engine::ordered::OrderedMap;

fn edge(from: Txn, to: Txn, why: Dependency) -> Edge {
    Edge { from, to, why, key: Key(0), before: 0, value: 0, order: PROVED }
}

/// Draws the order of each client.
pub(super) fn processes(history: &History, inference: &mut Inference) {
    let mut last: OrderedMap<i64, Txn> = OrderedMap::new();
    for (txn, transaction) in history.numbered().filter(|(txn, _)| inference.present[txn.index()]) {
        if let Some(from) = last.get(&transaction.process) {
            inference.edges.push(edge(*from, txn, Dependency::Process));
        }
        // It is unknown when a transaction of unknown outcome took effect, so it comes before nothing.
        if transaction.status == Status::Ok {
            last.insert(transaction.process, txn);
        }
    }
}

/// Draws the order of real time.
pub(super) fn realtime(history: &History, inference: &mut Inference) {
    let mut events: Vec<(u32, Txn, bool)> = Vec::with_capacity(history.transactions.len() * 2);
    for (txn, transaction) in history.numbered().filter(|(txn, _)| inference.present[txn.index()]) {
        events.push((transaction.invoked.place, txn, false));
        if let (Status::Ok, Some(completed)) = (transaction.status, transaction.completed) {
            events.push((completed.place, txn, true));
        }
    }
    events.sort_unstable();
    let mut frontier: Vec<Txn> = Vec::new();
    for (_, txn, completes) in events {
        if completes {
            let invoked = history.transaction(txn).invoked.place;
            let after = |other: &Txn| history.transaction(*other).completed.is_some_and(|done| done.place > invoked);
            frontier.retain(after);
            frontier.push(txn);
        } else {
            inference.edges.extend(frontier.iter().map(|from| edge(*from, txn, Dependency::Realtime)));
        }
    }
}

/// Replaces detours of a cycle by the order of its clock. The search knows only the edges that follow from no others, so it
/// takes many steps where a look at the clock is enough.
pub(super) fn shorten(history: &History, cycle: &mut Cycle) {
    let Anomaly::Cycle(clock, shape) = cycle.anomaly else { return };
    let why = match clock {
        Clock::Data => return,
        Clock::Process => Dependency::Process,
        Clock::Realtime => Dependency::Realtime,
    };
    let before = |from: Txn, to: Txn| {
        let (from, to) = (history.transaction(from), history.transaction(to));
        let ended = from.completed.filter(|_| from.status == Status::Ok);
        ended.is_some_and(|ended| ended.place < to.invoked.place)
            && (clock == Clock::Realtime || from.process == to.process)
    };
    // What makes the shape must stay.
    let needed = |edge: &Edge| match shape {
        Shape::G0 => edge.why == Dependency::Ww,
        Shape::G1c => edge.why == Dependency::Wr,
        _ => edge.why == Dependency::Rw,
    };
    while let Some((start, length)) = detour(&cycle.edges, before, needed) {
        cycle.edges.rotate_left(start);
        let (from, to) = (cycle.edges[0].from, cycle.edges[length - 1].to);
        cycle.edges.splice(..length, [edge(from, to, why)]);
    }
}

/// The longest part of a cycle that the clock can replace: where it begins, and how many edges it has.
fn detour(edges: &[Edge], before: impl Fn(Txn, Txn) -> bool, needed: impl Fn(&Edge) -> bool) -> Option<(usize, usize)> {
    let count = edges.len();
    let at = |place: usize| &edges[place % count];
    let fits = |start: usize, length: usize| {
        let inside = (start..start + length).any(|place| at(place).why == Dependency::Rw);
        let outside = (start + length..start + count).any(|place| needed(at(place)));
        !inside && outside && before(at(start).from, at(start + length - 1).to)
    };
    (2..count).rev().find_map(|length| (0..count).find(|start| fits(*start, length)).map(|start| (start, length)))
}
