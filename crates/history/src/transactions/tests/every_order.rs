//! The judge of registers against trying every order of their versions, at every level.
//!
//! Adya's levels exclude cycles in a graph that has one order of the versions of each key. A history is possible at a level if
//! any such order leaves a graph without them. A small history has few orders, so all can be tried.

use super::brute_force::draw;
use crate::transactions::anomaly::{Anomaly, Clock, Shape};
use crate::transactions::history::{Action, History, Key, Status};
use crate::transactions::{Level, Options, Workload, check, isolation};

/// A relation between at most 16 transactions: a set of successors for each.
type Relation = [u16; 16];

fn union(left: &Relation, right: &Relation) -> Relation {
    std::array::from_fn(|at| left[at] | right[at])
}

/// First one step of `left`, then one of `right`.
fn compose(left: &Relation, right: &Relation) -> Relation {
    let after = |set: u16| (0..16).filter(|at| set & (1 << at) != 0).fold(0, |all, at| all | right[at]);
    std::array::from_fn(|at| after(left[at]))
}

fn has_cycle(relation: &Relation) -> bool {
    let mut closure = *relation;
    for middle in 0..16 {
        for from in 0..16 {
            if closure[from] & (1 << middle) != 0 {
                closure[from] |= closure[middle];
            }
        }
    }
    (0..16).any(|at| closure[at] & (1 << at) != 0)
}

fn closure_and_self(relation: &Relation) -> Relation {
    let mut closure: Relation = std::array::from_fn(|at| relation[at] | 1 << at);
    for _ in 0..4 {
        closure = compose(&closure, &closure);
    }
    closure
}

/// The mildest shape that a graph has no cycle below of: all shapes that it has.
fn shapes(ww: &Relation, wr: &Relation, rw: &Relation, clock: &Relation) -> Vec<Shape> {
    let writes = union(ww, clock);
    let flow = union(&writes, wr);
    let back = compose(rw, &closure_and_self(&flow));
    let hop = union(&flow, &compose(&flow, rw));
    let single = (0..16).any(|at| back[at] & (1 << at) != 0);
    let found = [
        has_cycle(&writes),
        has_cycle(&flow),
        has_cycle(&flow) || single,
        has_cycle(&hop),
        has_cycle(&union(&flow, rw)),
    ];
    Shape::ALL.into_iter().zip(found).filter(|(_, found)| *found).map(|(shape, _)| shape).collect()
}

/// Every way to put the items in order.
fn permutations(items: &[i64]) -> Vec<Vec<i64>> {
    if items.is_empty() {
        return vec![Vec::new()];
    }
    let mut all = Vec::new();
    for at in 0..items.len() {
        let mut rest = items.to_vec();
        let first = rest.remove(at);
        all.extend(permutations(&rest).into_iter().map(|mut order| {
            order.insert(0, first);
            order
        }));
    }
    all
}

/// The levels at which a history of committed transactions is possible; `None` if it has too many orders to try.
fn possible(history: &History) -> Option<Vec<Level>> {
    let count = history.transactions.len();
    let last = |key: Key, txn: usize| {
        let ops = history.transactions[txn].ops.iter().rev();
        ops.filter(|op| op.key == key).find_map(|op| op.action.written())
    };
    let writer = |key, value| (0..count).find(|txn| last(key, *txn) == Some(value));
    let mut orders: Vec<Vec<(Key, Vec<i64>)>> = vec![Vec::new()];
    for key in (0..history.keys.len() as u32).map(Key) {
        let versions: Vec<i64> = (0..count).filter_map(|txn| last(key, txn)).collect();
        if versions.len() > 4 || orders.len() > 600 {
            return None;
        }
        let with = |order: &Vec<(Key, Vec<i64>)>, versions| order.iter().cloned().chain([(key, versions)]).collect();
        orders = orders
            .iter()
            .flat_map(|order| permutations(&versions).into_iter().map(move |versions| with(order, versions)))
            .collect();
    }
    let (mut process, mut realtime): (Relation, Relation) = ([0; 16], [0; 16]);
    for (from, first) in history.transactions.iter().enumerate() {
        for (to, second) in history.transactions.iter().enumerate() {
            if first.completed?.place < second.invoked.place {
                realtime[from] |= 1 << to;
                process[from] |= u16::from(first.process == second.process) << to;
            }
        }
    }
    let clocks = [(Clock::Data, [0; 16]), (Clock::Process, process), (Clock::Realtime, realtime)];
    let mut levels = Vec::new();
    for order in &orders {
        let (mut ww, mut wr, mut rw): (Relation, Relation, Relation) = ([0; 16], [0; 16], [0; 16]);
        for (key, versions) in order {
            let writers: Vec<usize> = versions.iter().filter_map(|value| writer(*key, *value)).collect();
            writers.windows(2).for_each(|pair| ww[pair[0]] |= 1 << pair[1]);
            for (txn, transaction) in history.transactions.iter().enumerate() {
                for op in transaction.ops.iter().take_while(|op| op.key != *key || op.action.written().is_none()) {
                    let seen = match op.action {
                        Action::Value(value) if op.key == *key => versions.iter().position(|one| *one == value)? + 1,
                        Action::Nothing if op.key == *key => 0,
                        _ => continue,
                    };
                    if seen > 0 {
                        wr[writers[seen - 1]] |= 1 << txn;
                    }
                    if let Some(next) = writers.get(seen).filter(|next| **next != txn) {
                        rw[txn] |= 1 << next;
                    }
                }
            }
        }
        let found: Vec<Anomaly> = clocks
            .iter()
            .flat_map(|(clock, edges)| {
                shapes(&ww, &wr, &rw, edges).into_iter().map(|shape| Anomaly::Cycle(*clock, shape))
            })
            .collect();
        let holds = |level: &&Level| !found.iter().any(|anomaly| isolation::rules_out(*anomaly, **level));
        levels.extend(Level::ALL.iter().filter(holds).copied());
    }
    Some(levels)
}

#[test]
#[ignore = "long"]
fn a_level_is_ruled_out_only_if_no_order_of_versions_saves_it() {
    let (mut compared, mut agreed, mut ruled_out) = (0, 0, 0);
    for seed in 0..20_000 {
        let history = draw(seed, Workload::Register);
        if history.transactions.iter().any(|transaction| transaction.status != Status::Ok) {
            continue;
        }
        let report = check(&history, &Options::default());
        let names: Vec<Anomaly> = report.anomalies.iter().map(|found| found.anomaly).collect();
        if names.iter().any(|anomaly| !matches!(anomaly, Anomaly::Cycle(..) | Anomaly::LostUpdate)) {
            continue;
        }
        let Some(possible) = possible(&history) else { continue };
        for level in Level::ALL.iter().filter(|level| **level != Level::CursorStability) {
            let out = names.iter().any(|anomaly| isolation::rules_out(*anomaly, *level));
            let history = crate::generate::edn(&history);
            assert!(!out || !possible.contains(level), "seed {seed}: {level} is possible, yet\n{report}\n{history}");
            compared += 1;
            agreed += u32::from(out != possible.contains(level));
            ruled_out += u32::from(out);
        }
    }
    assert!(ruled_out >= 3_000, "only {ruled_out} levels were ruled out");
    assert!(compared - agreed <= ruled_out / 100, "{} of {compared} levels are undecided", compared - agreed);
}
