//! Graphs that are too large to simulate lose their rarest calls.
//!
//! The sum of a thousand services' traffic has every call that was ever made. A request that made all of them would lead to billions of others. A
//! scenario may have a million for each, so calls that few requests make are left out until there are no more.

use super::graph::{ALWAYS, Call, Graph, Row};

/// The most calls that one request may lead to, as the pattern has it.
const MOST: u64 = 1_000_000;

/// Shares of requests in parts per million. Calls that fewer make are left out, if need be.
const SHARES: [u64; 10] = [1_000, 2_000, 5_000, 10_000, 20_000, 50_000, 100_000, 200_000, 500_000, ALWAYS];

/// Leaves out calls, and says so.
pub(super) fn thin(graph: &mut Graph) {
    let mut least = 0;
    for share in SHARES {
        if largest(graph) <= MOST {
            break;
        }
        least = share;
        graph.keep_calls(|_, call| call.share >= share);
    }
    if least > 0 {
        let percent = faultlab_core::engine::Share::from_ppm(least as u32);
        graph.about.push(format!(
            "Calls that fewer than {percent} of a service's requests make are left out: there were too many."
        ));
    }
}

/// How many calls a request leads to at most.
fn largest(graph: &Graph) -> u64 {
    let (row, works) = (Row::of(graph), graph.works());
    let (_, order) = row.levels(&works);
    let mut sizes = vec![0_u64; works.len()];
    for place in order.into_iter().rev() {
        let size = |call: &Call| call.times.saturating_mul(sizes[row.place(call.to)].saturating_add(1));
        sizes[place] = works[place].stages.iter().flatten().map(size).fold(0, u64::saturating_add);
    }
    sizes.into_iter().max().unwrap_or(0)
}
