//! Why one version of a register came before another: the shortest way from one transaction to the other.

use super::anomaly::Shape;
use super::history::Txn;
use super::inference::Edge;
use super::pattern::STATES;
use super::versions::{Order, Orders};

/// The grounds of the orders that edges follow from.
pub(super) struct Reasons<'a> {
    /// `None` where the history itself shows all orders.
    pub(super) orders: Option<&'a Orders>,
    pub(super) proved: &'a [Edge],
}

/// Why a version came before another.
pub(super) struct Reason {
    /// Who wrote the later version, and what.
    pub(super) after: (Txn, i64),
    /// The dependencies that lead from the writer of the earlier version to `via`.
    pub(super) way: Vec<Edge>,
    /// Who wrote or read the later version at their end.
    pub(super) via: Txn,
}

impl Reasons<'_> {
    /// The reason for an edge; `None` if the edge needs none.
    pub(super) fn of(&self, edge: &Edge) -> Option<Reason> {
        let orders = self.orders?;
        let order = orders.order(edge)?;
        let version = |version: u32| &orders.registers.versions[version as usize];
        let (from, after) = (version(order.reached.before).txn, version(order.reached.after));
        let reads = order.reached.via != after.txn;
        let way = way(&orders.grounds(order, self.proved), order, from, reads, orders.registers.transactions);
        Some(Reason { after: (after.txn, after.value), way, via: order.reached.via })
    }
}

/// The shortest way, by breadth-first search over pairs of a transaction and what the pattern remembers.
fn way(edges: &[Edge], order: &Order, from: Txn, reads: bool, transactions: usize) -> Vec<Edge> {
    let (pattern, to) = (order.premise.pattern(), order.reached.via);
    let mut leaving: Vec<u32> = (0..edges.len() as u32).collect();
    leaving.sort_by_key(|at| edges[*at as usize].from);
    let of = |txn: Txn| {
        let first = leaving.partition_point(|at| edges[*at as usize].from < txn);
        leaving[first..].iter().copied().take_while(move |at| edges[*at as usize].from == txn)
    };
    let start = from.index() * STATES + usize::from(if reads { pattern.closed_by_rw() } else { 0 });
    let mut came: Vec<Option<(u32, usize)>> = vec![None; transactions * STATES];
    let mut queue = std::collections::VecDeque::from([start]);
    while let Some(node) = queue.pop_front() {
        let (txn, state) = (Txn((node / STATES) as u32), (node % STATES) as u8);
        if txn == to && !(reads && order.premise.shape == Shape::GNonadjacent && pattern.ends_with_rw(state)) {
            let (mut way, mut node) = (Vec::new(), node);
            while let Some((edge, before)) = came[node].filter(|_| node != start) {
                way.push(edges[edge as usize]);
                node = before;
            }
            way.reverse();
            return way;
        }
        for at in of(txn) {
            let edge = &edges[at as usize];
            let Some(next) = pattern.step(state, edge.why) else { continue };
            let next = edge.to.index() * STATES + usize::from(next);
            if next != start && came[next].is_none() {
                came[next] = Some((at, node));
                queue.push_back(next);
            }
        }
    }
    Vec::new()
}
