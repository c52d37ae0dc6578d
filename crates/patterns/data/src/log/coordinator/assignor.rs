//! Which consumer reads which partition. The numbers of partitions differ by at most one.

use crate::log::protocol::disk::Member;
use crate::log::protocol::set::Set;
use crate::log::{Bug, Config};
use faultlab_core::engine::ordered::Sorting;
use std::cmp::Reverse;

/// Each member keeps what it owns, up to its quota, and fills the quota with partitions that have no owner.
///
/// In an eager rebalance no member owns anything, so each gets a range. In a cooperative one a partition that has to move is assigned
/// to no member at first. Its owner gives it up and joins again, and the second round finds it free.
pub(super) fn assign(config: &Config, members: &mut [Member]) {
    let partitions = config.partitions as usize;
    let count = members.len();
    let quota = |rank: usize| partitions / count + usize::from(rank < partitions % count);
    // The larger quotas go to those who own most, so that the fewest partitions move.
    members.order_by_key(|member| (Reverse(member.owned.len()), member.node));
    let mut free: Set = (0..config.partitions).collect();
    for (rank, member) in members.iter_mut().enumerate() {
        member.assigned = member.owned.iter().take(quota(rank)).collect();
        free = free - if config.has(Bug::AssignsBeforeRevoked) { member.assigned } else { member.owned };
    }
    let mut free = free.iter();
    for (rank, member) in members.iter_mut().enumerate() {
        let room = quota(rank) - member.assigned.len() as usize;
        member.assigned = member.assigned | free.by_ref().take(room).collect();
    }
}
