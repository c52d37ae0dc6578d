//! What may happen in a run, and how often.

use faultlab_core::engine::NodeId;

/// A set of nodes is one word.
pub const MOST_NODES: usize = 32;

/// So many timers can have a bound of their own.
pub const MOST_NAMED: usize = BUDGETS - NAMED;

/// Every permutation of servers that are alike is tried, and 7 have 5,040.
pub const MOST_ALIKE: usize = 7;

/// The places of what a state counts.
pub(super) const CRASHES: usize = 0;
pub(super) const LOSSES: usize = 1;
pub(super) const DUPLICATES: usize = 2;
pub(super) const TIMERS: usize = 3;
pub(super) const OPERATIONS: usize = 4;
pub(super) const NAMED: usize = 5;
pub(super) const BUDGETS: usize = 16;

/// The bounds of a search. `None` is any number.
pub struct Bounds {
    pub names: Vec<String>,
    pub is_client: Vec<bool>,
    pub crashes: u8,
    pub may_crash: Vec<bool>,
    /// Losses that are steps of their own. Elsewhere a lost message is one that has not arrived yet.
    pub losses: u8,
    pub duplicates: Option<u8>,
    /// For all timers that are not named.
    pub timers: Option<u8>,
    pub named_timers: Vec<(String, Option<u8>)>,
    /// Messages in flight on one link.
    pub messages: Option<u8>,
    /// Whether messages stay in flight when a timer fires.
    pub late_messages: bool,
    /// For each receiver the set of senders whose messages keep their order.
    pub fifo: Vec<u32>,
    /// How many values of one choice are tried.
    pub choices: u64,
    pub clocks_run: bool,
    pub syncs_at_once: bool,
    pub asks_at_once: bool,
    pub alike: Vec<NodeId>,
    pub liveness: bool,
    /// The properties that do not count.
    pub ignored: Vec<String>,
}

impl Bounds {
    /// The budget that a timer uses: that of the longest key which is part of a text such as `n1 election`.
    pub(super) fn budget_of(&self, node: NodeId, timer: &str) -> usize {
        let name = format!("{} {timer}", self.names[node.index()]).to_lowercase();
        let named = self.named_timers.iter().enumerate().filter(|(_, (key, _))| name.contains(&key.to_lowercase()));
        named.max_by_key(|(_, (key, _))| key.len()).map_or(TIMERS, |(place, _)| NAMED + place)
    }

    /// Whether the file names the timers of this budget, and lets none fire. A fair run does without them.
    pub(super) fn is_off(&self, budget: usize) -> bool {
        budget >= NAMED && self.named_timers[budget - NAMED].1 == Some(0)
    }

    /// Uses one unit of a budget, and tells whether there was one.
    #[inline]
    pub(super) fn spend(&self, used: &mut [u8; BUDGETS], budget: usize) -> bool {
        let most = match budget {
            CRASHES => Some(self.crashes),
            LOSSES => Some(self.losses),
            DUPLICATES => self.duplicates,
            TIMERS => self.timers,
            named => self.named_timers[named - NAMED].1,
        };
        let Some(most) = most else { return true };
        let left = used[budget] < most;
        used[budget] += u8::from(left);
        left
    }

    /// Whether a link keeps the order of its messages. The one from a node to itself always does.
    #[inline]
    pub(super) fn is_fifo(&self, from: usize, to: usize) -> bool {
        from == to || self.fifo[to] >> from & 1 == 1
    }

    pub(super) fn counts(&self, property: &str) -> bool {
        !self.ignored.iter().any(|ignored| ignored == property)
    }
}
