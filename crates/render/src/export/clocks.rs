//! Vector clocks (Fidge 1988, Mattern 1989) for a part of a trace.
//!
//! A clock counts, for each node, how many of its *chosen* records could have influenced this one. What was not chosen counts
//! nothing, but passes on what it knows: so two records are ordered by their clocks exactly if one could have influenced the other,
//! whatever was left out between them.

use super::{Part, cause};
use faultlab_core::engine::trace::{Record, Trace};
use std::rc::Rc;

/// How many chosen records of each node could have influenced a record, itself included.
pub(super) type Clock = Rc<[u32]>;

/// Calls `visit` with each chosen record that happened on a node, and its clock.
pub(super) fn each<'t>(
    trace: &'t Trace,
    part: &Part,
    chosen: impl Fn(&Record) -> bool,
    mut visit: impl FnMut(&'t Record, &Clock),
) {
    let zero: Clock = vec![0; trace.header.nodes.len()].into();
    let mut now = vec![zero.clone(); trace.header.nodes.len()];
    let mut of: Vec<Clock> = Vec::new();
    let end = part.time(trace).to;
    for record in trace.records.iter().take_while(|record| record.time <= end) {
        let mine = record.node.and_then(|node| now.get(node.index()));
        let heard = cause(trace, record).and_then(|row| of.get(row));
        let mut clock = merged(mine.unwrap_or(&zero), heard.unwrap_or(&zero));
        if let Some(node) = record.node.filter(|node| node.index() < now.len()) {
            if part.holds(record) && chosen(record) {
                let mut counted = clock.to_vec();
                counted[node.index()] += 1;
                clock = counted.into();
                visit(record, &clock);
            }
            now[node.index()] = clock.clone();
        }
        of.push(clock);
    }
}

/// The greater of both in each place; most often that is one of them.
fn merged(one: &Clock, other: &Clock) -> Clock {
    if Rc::ptr_eq(one, other) || other.iter().zip(one.iter()).all(|(other, one)| other <= one) {
        return one.clone();
    }
    one.iter().zip(other.iter()).map(|(one, other)| *one.max(other)).collect()
}
