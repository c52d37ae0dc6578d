//! The network: what becomes of a message.
//!
//! Each directed link has settings (latency distribution, loss, duplication, reordering, order) and remembers how many messages
//! it has carried. The delivery of the n-th message on a link is a pure function of seed, link and n, so editing anything
//! elsewhere leaves it alone. The one thing that links of a sender share is a cap on its messages in flight, which
//! keeps a storm (every duplicate begets a reply, which is duplicated) finite. The cap is by sender and not by link, so that an
//! arrival needs no look at its link.
//!
//! A cut stops messages when they are sent; those already on the wire arrive. A node reaches itself at once and always.
//!
//! A message asks one question of a network that is well: whether it is. Cuts ([`reach`]), windows ([`window`]), limited
//! bandwidth ([`pipe`]) and an order of messages ([`order`]) are looked at only while there are any.

mod links;
pub mod order;
pub mod pipe;
pub mod reach;
pub mod window;

use super::NodeId;
use super::distribution::Distribution;
use super::random::{Domain, Draws};
use super::time::{Span, SpanRange, Time};
use super::trace::Delivery;
use super::units::Share;
use links::Links;
use order::Order;
use pipe::{Bandwidth, Pipes};
use reach::{Cut, CutId, Reach};
use window::{Change, Scope, Sent, Treated, WindowId, Windows};

/// How a directed link treats its messages.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LinkSettings {
    pub latency: Distribution,
    /// The share of messages that vanish.
    pub loss: Share,
    /// The share of messages that arrive twice.
    pub duplicate: Share,
    /// The share of messages that are held up, so that later ones overtake them.
    pub reorder: Share,
    /// How long a message that is held up is held up.
    pub reorder_delay: SpanRange,
    /// Whether messages arrive in the order in which they were sent.
    pub fifo: bool,
    /// How much it carries; no limit if `None`.
    pub bandwidth: Option<Bandwidth>,
}

/// What the network sees of a message.
#[derive(Clone, Copy, Debug)]
pub struct Parcel {
    pub kind: &'static str,
    /// How many bytes it takes.
    pub size: u32,
}

impl Default for LinkSettings {
    fn default() -> Self {
        Self {
            latency: Distribution::Uniform(SpanRange::new(Span::from_millis(1), Span::from_millis(10))),
            loss: Share::NEVER,
            duplicate: Share::NEVER,
            reorder: Share::NEVER,
            reorder_delay: SpanRange::new(Span::ZERO, Span::from_millis(50)),
            fifo: false,
            bandwidth: None,
        }
    }
}

/// How many messages of one sender may be in flight unless a scenario says otherwise.
pub const MAX_IN_FLIGHT: u32 = 10_000;

/// How long a message travels between nodes of a core that must converge.
const CORE_LATENCY: Span = Span::from_millis(1);

/// The questions that a message's draws answer. Part of the trace format: never renumber.
mod question {
    pub(super) const LATENCY: u64 = 0;
    pub(super) const LOSS: u64 = 1;
    pub(super) const DUPLICATE: u64 = 2;
    pub(super) const SECOND_LATENCY: u64 = 3;
    pub(super) const REORDER: u64 = 4;
    pub(super) const REORDER_DELAY: u64 = 5;
    pub(super) const PRIORITY: u64 = 6;
}

/// The network between the nodes of one run.
#[derive(Clone, Debug)]
pub struct Network {
    seed: u64,
    /// Every distinct setting, the default one first.
    settings: Vec<LinkSettings>,
    /// For each (from, to) its setting; empty while all links are alike.
    class: Vec<u16>,
    nodes: u32,
    links: Links,
    /// Whether any message meets anything but the settings of its link.
    odd: bool,
    /// Whether that goes for all links. Cuts and windows concern only some.
    all_odd: bool,
    /// Once the run settles, which nodes reach each other quickly and always; empty before that.
    core: Vec<bool>,
    /// The nodes whose links are instant and lose nothing.
    environments: Vec<NodeId>,
    reach: Reach,
    windows: Windows,
    pipes: Pipes,
    /// Which messages are held back; none if `None`.
    order: Option<Order>,
    /// For each sender how many of its messages are on their way.
    in_flight: Vec<u32>,
    max_in_flight: u32,
}

impl Network {
    /// A network between `nodes` nodes whose links are all alike. What a sender sends while `max_in_flight` of its
    /// messages are on their way is dropped.
    pub fn new(seed: u64, nodes: u32, settings: LinkSettings, max_in_flight: u32) -> Self {
        let mut network = Self {
            seed,
            settings: vec![settings],
            class: Vec::new(),
            nodes,
            links: Links::new(seed, nodes),
            odd: false,
            all_odd: false,
            core: Vec::new(),
            environments: Vec::new(),
            reach: Reach::default(),
            windows: Windows::default(),
            pipes: Pipes::default(),
            order: None,
            in_flight: vec![0; nodes as usize],
            max_in_flight,
        };
        network.look();
        network
    }

    /// Sets the flags by which messages see that something is wrong.
    fn look(&mut self) {
        let narrow = self.settings.iter().any(|settings| settings.bandwidth.is_some()) || self.pipes.limits_nodes();
        let orderly = self.order.is_some() || !self.core.is_empty() || !self.environments.is_empty();
        self.all_odd = narrow || orderly;
        self.odd = self.all_odd || !self.reach.is_whole() || !self.windows.is_empty();
    }

    /// Holds messages back so that they come in this order, except those between nodes of a core that must converge.
    pub fn set_order(&mut self, order: Order) {
        self.order = Some(order);
        self.look();
    }

    /// Makes the links of this node instant and lossless, whatever else is set.
    pub(crate) fn add_environment(&mut self, node: NodeId) {
        self.environments.push(node);
        self.look();
    }

    /// Whether this node is such a one.
    pub(crate) fn is_environment(&self, node: NodeId) -> bool {
        self.environments.contains(&node)
    }

    /// All that the node sends shares a line of this bandwidth, and all that it receives shares another.
    pub(crate) fn limit_node(&mut self, node: NodeId, bandwidth: Bandwidth) {
        self.pipes.limit_node(node, bandwidth);
        self.look();
    }

    /// Gives the link from `from` to `to` settings of its own.
    ///
    /// # Panics
    /// If a run has more than 65,535 distinct settings.
    pub fn set_link(&mut self, from: NodeId, to: NodeId, settings: &LinkSettings) {
        let known = self.settings.iter().position(|known| known == settings);
        let class = known.unwrap_or_else(|| {
            self.settings.push(settings.clone());
            self.settings.len() - 1
        });
        if self.class.is_empty() {
            self.class = vec![0; self.nodes as usize * self.nodes as usize];
        }
        self.class[from.index() * self.nodes as usize + to.index()] =
            u16::try_from(class).expect("a run has at most 65,535 distinct link settings");
        self.look();
    }

    /// Which of the distinct settings the link from `from` to `to` has.
    #[inline]
    fn class(&self, from: NodeId, to: NodeId) -> usize {
        match self.class.is_empty() {
            true => 0,
            false => usize::from(self.class[from.index() * self.nodes as usize + to.index()]),
        }
    }

    /// Sends a message that simply arrives once, as most do, and returns when. Changes nothing and returns `None` if anything else may
    /// become of it.
    // Each pattern has its own copy: every message comes by here.
    #[inline(always)]
    pub(crate) fn send_plainly(&mut self, now: Time, from: NodeId, to: NodeId) -> Option<Time> {
        if self.odd && self.is_odd(from, to) || self.in_flight[from.index()] >= self.max_in_flight {
            return None;
        }
        let mut at = now;
        if from != to {
            let settings = &self.settings[self.class(from, to)];
            let (place, draws) = self.links.peek(from, to);
            if draws.happens(question::LOSS, settings.loss) || draws.happens(question::DUPLICATE, settings.duplicate) {
                return None;
            }
            self.links.count(place);
            at = in_order(settings, &mut self.links, place, now + latency(settings, draws));
        }
        self.in_flight[from.index()] += 1;
        Some(at)
    }

    /// Whether the messages of this link meet anything but its settings.
    fn is_odd(&self, from: NodeId, to: NodeId) -> bool {
        self.all_odd || self.reach.stops(from, to) || self.windows.cover(from, to)
    }

    /// Sends a message, which may belong to a phase of its protocol. Each arrival that the delivery names must be
    /// answered by one call of [`arrived`](Self::arrived), and so must a clogged message when it arrives after all.
    pub(crate) fn send_in_phase(
        &mut self,
        now: Time,
        (from, to): (NodeId, NodeId),
        parcel: Parcel,
        phase: Option<u64>,
    ) -> Delivery {
        if from == to {
            return self.send_safely(from, now);
        }
        if self.is_environment(from) || self.is_environment(to) {
            self.in_flight[from.index()] += 1;
            return Delivery::Arrives { at: now };
        }
        if self.in_core(from, to) {
            return self.send_safely(from, now + CORE_LATENCY);
        }
        let (place, draws) = self.links.peek(from, to);
        self.links.count(place);
        if self.reach.stops(from, to) {
            return Delivery::Cut;
        }
        let settings = self.settings[self.class(from, to)].clone();
        let phase = phase.map(|phase| Draws::key(self.seed, Domain::Fault, phase));
        let treated = self.windows.treat((from, to), Sent { parcel, draws, phase }, settings);
        let Treated { settings, dropped, delay, duplicated, copy_delay, corrupted, altered, clogged } = treated;
        if dropped {
            return Delivery::Dropped;
        }
        if draws.happens(question::LOSS, settings.loss) {
            return Delivery::Lost;
        }
        if corrupted {
            return Delivery::Corrupted;
        }
        let in_flight = self.in_flight[from.index()];
        if in_flight >= self.max_in_flight {
            return Delivery::Capped;
        }
        if let Some((by, place)) = clogged {
            self.in_flight[from.index()] = in_flight + 1;
            return Delivery::Clogged { by, place };
        }
        let Some(leaves) = self.pipes.pass(now, (from, to), parcel.size, settings.bandwidth) else {
            return Delivery::Overflowed;
        };
        let held = self.order.as_ref().map_or(Span::ZERO, |order| {
            order.delay(self.seed, self.nodes, now, (from, to), draws.bits(question::PRIORITY))
        });
        let due = leaves + delay + held + latency(&settings, draws);
        let at = in_order(&settings, &mut self.links, place, due);
        self.in_flight[from.index()] = in_flight + 1;
        if let Some(by) = altered {
            return Delivery::Altered { at, by };
        }
        let twice = duplicated || draws.happens(question::DUPLICATE, settings.duplicate);
        if twice && in_flight + 1 < self.max_in_flight {
            self.in_flight[from.index()] = in_flight + 2;
            // It is late from `due` on. From `at` on, the delays of all copies would add up on a link that keeps the order.
            let again = due + copy_delay + settings.latency.draw(draws.bits(question::SECOND_LATENCY));
            let again = in_order(&settings, &mut self.links, place, again);
            return Delivery::Duplicated { at, again };
        }
        Delivery::Arrives { at }
    }

    /// From now on messages between these nodes take a millisecond and none is lost; other links stay as they are.
    pub fn settle(&mut self, core: &[NodeId]) {
        self.core = vec![false; self.nodes as usize];
        core.iter().for_each(|node| self.core[node.index()] = true);
        self.look();
    }

    fn in_core(&self, from: NodeId, to: NodeId) -> bool {
        let within = |node: NodeId| self.core.get(node.index()).copied().unwrap_or(false);
        within(from) && within(to)
    }

    /// Sends a message that no fault and no setting of a link concerns.
    fn send_safely(&mut self, from: NodeId, at: Time) -> Delivery {
        if self.in_flight[from.index()] >= self.max_in_flight {
            return Delivery::Capped;
        }
        self.in_flight[from.index()] += 1;
        Delivery::Arrives { at }
    }

    /// A message of this sender is no longer in flight.
    #[inline]
    pub fn arrived(&mut self, from: NodeId) {
        self.in_flight[from.index()] -= 1;
    }

    /// Stops messages between some nodes until [`heal`](Self::heal).
    pub fn cut(&mut self, cut: &Cut) -> CutId {
        let id = self.reach.add(self.nodes, cut);
        self.look();
        id
    }

    pub fn heal(&mut self, cut: CutId) {
        self.reach.remove(cut);
        self.look();
    }

    /// Whether a message from `from` would be stopped on its way to `to` just now.
    #[inline]
    pub fn is_cut(&self, from: NodeId, to: NodeId) -> bool {
        self.odd && !self.in_core(from, to) && self.reach.stops(from, to)
    }

    /// Changes what messages of some links meet until [`close`](Self::close). The number is the caller's; `key` is what the
    /// window's random draws follow from.
    pub fn open(&mut self, id: WindowId, scope: &Scope, change: Change, key: u64) {
        self.windows.open(self.nodes, id, scope, change, key);
        self.look();
    }

    /// Copies of messages that this window will make arrive so much later than usual.
    pub fn delay_copies(&mut self, id: WindowId, by: SpanRange) {
        self.windows.delay_copies(id, by);
    }

    /// How much later than usual the copies of a window arrive, if that was said.
    pub fn lateness_of_copies(&self, id: WindowId) -> Option<SpanRange> {
        self.windows.lateness_of_copies(id)
    }

    /// Ends a window; tells how many messages it met.
    pub fn close(&mut self, id: WindowId) -> u64 {
        let met = self.windows.close(id);
        self.look();
        met
    }

    /// How many messages an open window has met.
    pub fn met(&self, id: WindowId) -> u64 {
        self.windows.met(id)
    }

    /// The open window that holds up messages from `from` to `to`.
    pub fn clogs(&self, from: NodeId, to: NodeId) -> Option<WindowId> {
        self.windows.clogs(from, to)
    }
}

/// How long a message takes if no other holds it up.
#[inline(always)]
fn latency(settings: &LinkSettings, draws: Draws) -> Span {
    let mut delay = settings.latency.draw(draws.bits(question::LATENCY));
    if draws.happens(question::REORDER, settings.reorder) {
        delay = delay + Distribution::from(settings.reorder_delay).draw(draws.bits(question::REORDER_DELAY));
    }
    delay
}

/// When a message arrives that is due at some time. On a link that keeps the order, it waits for the one before it.
#[inline(always)]
fn in_order(settings: &LinkSettings, links: &mut Links, place: usize, due: Time) -> Time {
    if !settings.fifo {
        return due;
    }
    let last = links.last_arrival(place);
    *last = due.max(*last);
    *last
}

#[cfg(test)]
mod tests;
