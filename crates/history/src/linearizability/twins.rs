//! Operations that ask the same and were answered the same: twins.
//!
//! If two twins may both be next, it makes no difference which is: in any legal order they can change places, provided
//! that the one that ends first comes first. So the search tries that one alone. With few different values this takes most
//! of its branches away.

use super::pending::Pending;

/// How far back a twin is looked for. Farther ones are missed, which costs time and nothing else.
const REACH: usize = 64;

const NONE: u32 = u32::MAX;

/// For each operation the nearest twin that goes before it.
pub(super) struct Twins {
    /// Of operations that ended: the last twin to end before it, if they overlap.
    ended: Vec<u32>,
    /// Of open operations: the last twin to begin before it.
    open: Vec<u32>,
}

impl Twins {
    /// Finds the twins among `pending` operations; `alike` and `only_looks` ask about places in the history.
    pub(super) fn new(pending: &Pending, alike: impl Fn(u32, u32) -> bool, only_looks: impl Fn(u32) -> bool) -> Self {
        let place = |i: u32| pending.ended[i as usize];
        let mut ended = vec![NONE; pending.ended.len()];
        let mut over: Vec<u32> = Vec::new();
        for i in pending.ends().into_iter().filter(|i| !only_looks(place(*i))) {
            let begin = pending.span(i).0;
            let overlapping = over.iter().rev().take(REACH).take_while(|j| pending.span(**j).1 > begin);
            let twin = overlapping.copied().find(|j| alike(place(*j), place(i)));
            ended[i as usize] = twin.unwrap_or(NONE);
            over.push(i);
        }
        let open = &pending.open;
        let before = |i: usize| (0..i).rev().take(4 * REACH).find(|j| alike(open[*j], open[i]));
        let open = (0..open.len()).map(|i| before(i).map_or(NONE, |j| j as u32)).collect();
        Self { ended, open }
    }

    /// Whether a twin may be next that ends earlier.
    #[inline]
    pub(super) fn forbid(&self, pending: &Pending, number: u32) -> bool {
        let mut twin = self.ended[number as usize];
        while twin != NONE {
            if !pending.is_placed(twin) && pending.span(twin).0 < pending.first_end() {
                return true;
            }
            twin = self.ended[twin as usize];
        }
        false
    }

    /// Whether a twin that began earlier is still open.
    pub(super) fn forbid_open(&self, pending: &Pending, number: u32) -> bool {
        let twin = self.open[number as usize];
        twin != NONE && !pending.is_open_placed(twin)
    }
}
