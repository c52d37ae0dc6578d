//! The order of what is under way: randomness that looks for bugs of order, and not only for late messages.
//!
//! Latencies that are drawn for each message alike seldom let one message wait while several others pass it, or one node lag
//! behind on one link through a whole election; many bugs need just that. Two published ways to draw schedules are
//! offered, carried over from schedulers that choose the next step to a network that says how long each message travels.
//! What they would hold back travels longer, by [`Order::within`] at most, so that the timeouts of those who
//! wait keep their meaning.
//!
//! - **Probabilistic concurrency testing** (PCT: Burckhardt et al., ASPLOS 2010; for messages Ozkan et al., OOPSLA 2018). Each
//!   directed link is a chain of messages and has a random priority; the lower it is, the longer its messages travel. At `depth - 1` random
//!   moments the priority of a random link falls below all others. A scheduler does this once a run, in which a bug
//!   that takes `depth` ordered steps among `n` chains of `k` steps is met with a chance of at least `1 / (n k^(depth - 1))`; a simulated run is
//!   long, so everything is drawn anew `every` so often, and `k` stays small.
//! - **Partial-order sampling** (POS: Yuan, Yang, Gu, CAV 2018). Each message has a random priority of its own, which is drawn anew whenever
//!   another message to the same node was quicker; that is, whichever message is under way comes next with the same chance, however long it has
//!   waited. The one distribution of delays with that quality is the exponential one, which remembers nothing: so it needs no drawing
//!   anew. It is cut off at `within`, four times its mean.
//!
//! The delay of a message is a pure function of seed, link, ordinal (POS) or moment (PCT), as all that becomes of it is.

use crate::engine::NodeId;
use crate::engine::distribution::Distribution;
use crate::engine::random::{Domain, Draws, scale};
use crate::engine::time::{Span, Time};

/// How messages are put in order.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Policy {
    /// Links have priorities, of which `depth - 1` fall at random moments; all are drawn anew `every` so often.
    Pct {
        /// How many steps in the right order it takes to meet a bug.
        depth: u32,
        /// How long priorities last; not zero.
        every: Span,
    },
    /// Each message has a priority of its own.
    Pos,
}

/// The most changes of priority between two draws of all of them.
pub const DEEPEST: u32 = 16;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Order {
    policy: Policy,
    within: Span,
    /// The distribution of single messages' delays.
    distribution: Distribution,
}

/// How many times the mean delay of a single message fits the longest.
const MEANS: u64 = 4;

impl Order {
    /// Messages are put in order by `policy`, and travel longer by `within` at most.
    pub fn new(policy: Policy, within: Span) -> Self {
        Self { policy, within, distribution: Distribution::exponential(Span::from_nanos(within.as_nanos() / MEANS)) }
    }

    /// How much longer a message travels that is sent now.
    pub(super) fn delay(&self, seed: u64, nodes: u32, now: Time, link: (NodeId, NodeId), own: u64) -> Span {
        match self.policy {
            Policy::Pos => self.distribution.draw(own).min(self.within),
            Policy::Pct { depth, every } => self.rank(&Draw::at(seed, nodes, now, every), link, depth),
        }
    }

    /// A link's place in the order as a delay: the quicker half for those that have their first priority, the slower half for those that
    /// fell, the later the slower.
    fn rank(&self, draw: &Draw, link: (NodeId, NodeId), depth: u32) -> Span {
        let half = self.within.as_nanos() / 2;
        let fell = (1..depth).rev().find(|change| draw.falls(*change, link));
        Span::from_nanos(match fell {
            Some(change) => half + half / u64::from(depth - 1) * u64::from(change),
            None => scale(draw.priority(link), half),
        })
    }
}

/// The priorities that were drawn last, and how much time has passed since.
struct Draw {
    seed: u64,
    nodes: u32,
    number: u64,
    passed: Span,
    every: Span,
}

/// The entity of the changes of priority, which no link is.
const CHANGES: u64 = u64::MAX;

impl Draw {
    fn at(seed: u64, nodes: u32, now: Time, every: Span) -> Self {
        let (now, length) = (now.as_nanos(), every.as_nanos().max(1));
        Self { seed, nodes, number: now / length, passed: Span::from_nanos(now % length), every }
    }

    fn priority(&self, (from, to): (NodeId, NodeId)) -> u64 {
        let link = u64::from(from.0) << 32 | u64::from(to.0);
        Draws::of(Draws::key(self.seed, Domain::Order, link), self.number).bits(0)
    }

    /// Whether this change has hit the link already.
    fn falls(&self, change: u32, (from, to): (NodeId, NodeId)) -> bool {
        let ordinal = self.number.wrapping_mul(u64::from(DEEPEST)).wrapping_add(u64::from(change));
        let draws = Draws::of(Draws::key(self.seed, Domain::Order, CHANGES), ordinal);
        let node = |question| NodeId(scale(draws.bits(question), u64::from(self.nodes)) as u32);
        scale(draws.bits(0), self.every.as_nanos()) <= self.passed.as_nanos() && (node(1), node(2)) == (from, to)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const NODES: u32 = 3;

    fn links() -> impl Iterator<Item = (NodeId, NodeId)> {
        (0..NODES).flat_map(|from| (0..NODES).map(move |to| (NodeId(from), NodeId(to)))).filter(|(from, to)| from != to)
    }

    fn millis(count: u64) -> Time {
        Time::ZERO + Span::from_millis(count)
    }

    #[test]
    fn a_link_keeps_its_priority_until_it_falls_or_all_are_drawn_anew() {
        let order = Order::new(Policy::Pct { depth: 1, every: Span::from_millis(100) }, Span::from_millis(40));
        let at = |moment, link| order.delay(7, NODES, millis(moment), link, 0);
        let mut renewed = 0;
        for link in links() {
            assert_eq!(at(0, link), at(99, link), "without changes nothing falls");
            assert!(at(0, link) < Span::from_millis(20));
            renewed += usize::from(at(99, link) != at(100, link));
        }
        assert_eq!(renewed, links().count());
    }

    #[test]
    fn links_fall_below_all_others_and_later_ones_deeper() {
        let order = Order::new(Policy::Pct { depth: 4, every: Span::from_millis(100) }, Span::from_millis(60));
        let (mut fell, mut depths) = (0, crate::engine::ordered::OrderedSet::new());
        for draw in 0..200 {
            for link in links() {
                let [begin, end] = [0, 99].map(|passed| order.delay(1, NODES, millis(draw * 100 + passed), link, 0));
                assert!(end <= order.within);
                if end != begin {
                    assert!(end >= Span::from_millis(40) && end > begin, "{begin} became {end}");
                    fell += 1;
                    depths.insert(end);
                }
            }
        }
        // Three changes, of which a third hits a node's way to itself.
        assert!((300..450).contains(&fell), "{fell} links fell in 200 draws");
        assert_eq!(depths.into_iter().collect::<Vec<_>>(), [40, 50, 60].map(Span::from_millis));
    }

    /// What waits has the same chance as what was sent just now: of two messages, one sent half a mean later, each comes first
    /// half of the time among those cases in which the first is still under way.
    #[test]
    fn a_message_that_waits_is_as_likely_to_be_next_as_a_fresh_one() {
        let order = Order::new(Policy::Pos, Span::from_millis(80));
        let link = (NodeId(0), NodeId(1));
        let delay = |n| order.delay(1, NODES, Time::ZERO, link, Draws::of(9, n).bits(0));
        let (mut both, mut older) = (0_u32, 0_u32);
        for n in 0..20_000 {
            let (first, second) = (delay(2 * n), Span::from_millis(10) + delay(2 * n + 1));
            assert!(first <= order.within);
            if first > Span::from_millis(10) {
                both += 1;
                older += u32::from(first < second);
            }
        }
        let percent = older * 100 / both;
        assert!((47..=53).contains(&percent), "the older message was first in {percent} % of {both} cases");
    }
}
