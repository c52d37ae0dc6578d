//! The environment of a chain: the pairs as they really are. It carries out what nodes ask, whether or not that makes sense.

use crate::quantum::chance::{attempts, happens};
use crate::quantum::config::probability;
use crate::quantum::message::{Frame, Herald, LinkPair, Msg, PairId, Port, Timer};
use crate::quantum::{ATTEMPTS, Config, FAILED_PURIFICATIONS, FAILED_SWAPS, LINK_PAIRS, NOISY_PAIRS, PAIRS, werner};
use faultlab_core::actor::{Actor, Context, Line};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{LocalTime, NodeId, Span};
use faultlab_scenario::kit::Real;

/// Later than the end of any run, in nanoseconds.
const NEVER: u64 = 1 << 62;

/// A memory: its port, and its place there.
type Address = (Port, usize);

/// Two entangled qubits.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Pair {
    /// The first and the last link pair that it was made from.
    pub name: [PairId; 2],
    /// The places of the two nodes that it joins.
    pub nodes: [usize; 2],
    /// When its oldest part was made.
    pub born: LocalTime,
    /// The correction that it needs.
    pub frame: Frame,
    /// The Werner parameter, and the moment at which it had that value.
    pub(crate) state: (Real, LocalTime),
    /// The memories of its left and right qubit, until these are used or erased.
    holders: [Option<Address>; 2],
    /// Whether one end has delivered its qubit.
    half_delivered: bool,
    /// The purification that one end has begun: the spent pair, its Werner parameter, and the measured bit.
    purification: Option<(PairId, Real, bool)>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Memory {
    Empty,
    /// It takes part in attempts, since its node prepared it at this time.
    Emitting(LocalTime),
    Entangled(PairId),
}

/// The fibres, the memories and their pairs.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Physics {
    config: Config,
    /// By port.
    memories: Vec<[Memory; 2]>,
    /// By link and memory: how many attempts lead to the next success, once that is drawn.
    attempts: Vec<[Option<u64>; 2]>,
    /// By the first part of their names.
    pairs: OrderedMap<PairId, Pair>,
    made: PairId,
    delivered: u64,
    fidelity_sum: Real,
}

impl Physics {
    pub fn new(config: &Config) -> Self {
        let links = config.links() as usize;
        Self {
            config: config.clone(),
            memories: vec![[Memory::Empty; 2]; 2 * links],
            attempts: vec![[None; 2]; links],
            pairs: OrderedMap::new(),
            made: 0,
            delivered: 0,
            fidelity_sum: Real::ZERO,
        }
    }

    /// The pairs of which a memory still holds a qubit.
    pub fn pairs(&self) -> impl Iterator<Item = &Pair> {
        self.pairs.values()
    }

    /// The pair in a memory of a port.
    pub fn pair_in(&self, port: Port, memory: usize) -> Option<&Pair> {
        let Memory::Entangled(id) = self.memories[port][memory] else { return None };
        self.pairs.get(&id)
    }

    /// The Werner parameter of a pair at this time.
    pub fn werner(&self, pair: &Pair, now: LocalTime) -> f64 {
        let (w, at) = pair.state;
        werner::decayed(w.get(), now.since(at), self.config.coherence)
    }

    /// How many pairs both ends have delivered, and the sum of their fidelities.
    pub fn delivered(&self) -> (u64, f64) {
        (self.delivered, self.fidelity_sum.get())
    }

    /// Empties a memory, and returns the pair that its qubit belonged to.
    fn take(&mut self, (port, memory): Address) -> Option<Pair> {
        let Memory::Entangled(id) = std::mem::replace(&mut self.memories[port][memory], Memory::Empty) else {
            return None;
        };
        let mut pair = self.pairs.remove(&id)?;
        pair.holders[port % 2] = None;
        Some(pair)
    }

    /// Keeps a pair for as long as a memory holds a qubit of it.
    fn store(&mut self, pair: Pair) {
        for (port, memory) in pair.holders.into_iter().flatten() {
            self.memories[port][memory] = Memory::Entangled(pair.name[0]);
        }
        if pair.holders != [None; 2] {
            self.pairs.insert(pair.name[0], pair);
        }
    }

    fn erase(&mut self, address: Address) {
        if let Some(pair) = self.take(address) {
            self.store(pair);
        }
    }

    /// When the two ends of a link prepared a memory, if both emit photons.
    fn emitting(&self, link: usize, memory: usize) -> Option<[LocalTime; 2]> {
        match (self.memories[2 * link][memory], self.memories[2 * link + 1][memory]) {
            (Memory::Emitting(left), Memory::Emitting(right)) => Some([left, right]),
            _ => None,
        }
    }

    fn prepare(&mut self, port: Port, at: LocalTime, ctx: &mut Context<Msg>) {
        let link = port / 2;
        for memory in 0..self.config.memories() {
            self.erase((port, memory));
            self.memories[port][memory] = Memory::Emitting(at);
            if self.emitting(link, memory).is_some() && self.attempts[link][memory].is_none() {
                let attempts = attempts(self.config.attempt_success(), ctx);
                self.attempts[link][memory] = Some(attempts);
                // All links share one grid of slots. The first attempt is in the next slot.
                let slot = self.config.slot().as_nanos();
                let wait = attempts.saturating_mul(slot).min(NEVER) - ctx.clock().as_nanos() % slot;
                ctx.arm(Timer::Success(link, memory), Span::from_nanos(wait));
            }
        }
    }

    fn entangle(&mut self, link: usize, memory: usize, ctx: &mut Context<Msg>) {
        ctx.count(ATTEMPTS, self.attempts[link][memory].take().unwrap_or(0));
        let Some(prepared) = self.emitting(link, memory) else { return };
        self.made += 1;
        // The two detectors that can click stand for two Bell states, which differ by Z.
        let pair = LinkPair { id: self.made, born: ctx.clock(), frame: Frame(2 * ctx.choose(2) as u8) };
        self.store(Pair {
            name: [pair.id; 2],
            nodes: [link, link + 1],
            born: pair.born,
            frame: pair.frame,
            state: (Real::new(werner::parameter(probability(self.config.fidelity))), pair.born),
            holders: [Some((2 * link, memory)), Some((2 * link + 1, memory))],
            half_delivered: false,
            purification: None,
        });
        ctx.count(LINK_PAIRS, 1);
        ctx.send(self.config.station(link as u32), Msg::Click(Herald { link, memory, prepared, pair }));
    }

    /// One end's half of BBPSSW. The first end measures a random bit. The second measures the same bit if the purification succeeds.
    fn purify(&mut self, port: Port, ctx: &mut Context<Msg>) -> bool {
        let now = ctx.clock();
        let mut bit = ctx.choose(2) == 1;
        let spent = self.pair_in(port, 1).map(|pair| (pair.name[0], self.werner(pair, now), pair.born));
        self.erase((port, 1));
        let (Some((spent, spent_w, spent_born)), Some(mut kept)) = (spent, self.pair_in(port, 0).cloned()) else {
            return bit;
        };
        kept.born = kept.born.min(spent_born);
        match kept.purification.take() {
            None => kept.purification = Some((spent, Real::new(spent_w), bit)),
            Some((their_spent, spent_w, their_bit)) => {
                let (a, b) = (self.werner(&kept, now), spent_w.get());
                let succeeds = their_spent == spent && happens(werner::purification_success(a, b), ctx);
                kept.state = (if succeeds { Real::new(werner::purified(a, b)) } else { Real::ZERO }, now);
                bit = their_bit ^ !succeeds;
                if !succeeds {
                    ctx.count(FAILED_PURIFICATIONS, 1);
                }
            }
        }
        self.store(kept);
        bit
    }

    /// A Bell measurement. The outer qubits of the two pairs become one pair, or noise if the measurement fails.
    fn swap(&mut self, port: Port, ctx: &mut Context<Msg>) -> Option<Frame> {
        let now = ctx.clock();
        let outcome = Frame(ctx.choose(4) as u8);
        let succeeds = happens(probability(self.config.swap_success), ctx);
        if !succeeds {
            ctx.count(FAILED_SWAPS, 1);
        }
        match (self.take((port, 0)), self.take((port + 1, 0))) {
            (Some(left), Some(right)) => {
                let w = if succeeds { self.werner(&left, now) * self.werner(&right, now) } else { 0.0 };
                self.store(Pair {
                    name: [left.name[0], right.name[1]],
                    nodes: [left.nodes[0], right.nodes[1]],
                    born: left.born.min(right.born),
                    frame: left.frame ^ outcome ^ right.frame,
                    state: (Real::new(w), now),
                    holders: [left.holders[0], right.holders[1]],
                    half_delivered: false,
                    purification: None,
                });
            }
            (left, right) => left.into_iter().chain(right).for_each(|pair| self.store(pair)),
        }
        succeeds.then_some(outcome)
    }

    fn deliver(&mut self, port: Port, ctx: &mut Context<Msg>) {
        let Some(mut pair) = self.take((port, 0)) else { return };
        if pair.half_delivered {
            let fidelity = werner::fidelity(self.werner(&pair, ctx.clock()));
            self.delivered += 1;
            self.fidelity_sum += Real::new(fidelity);
            if fidelity < probability(self.config.min_fidelity) {
                ctx.count(NOISY_PAIRS, 1);
            }
            ctx.count(PAIRS, 1);
        }
        pair.half_delivered = true;
        self.store(pair);
    }
}

impl Actor<Msg> for Physics {
    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match message {
            Msg::Prepare { port, at } => self.prepare(port, at, ctx),
            Msg::Deliver { port, .. } => self.deliver(port, ctx),
            Msg::Purify { port } => {
                let bit = self.purify(port, ctx);
                ctx.send(from, Msg::Parity { port, bit });
            }
            Msg::Swap { port } => {
                let outcome = self.swap(port, ctx);
                ctx.send(from, Msg::Measured(outcome));
            }
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        if let Timer::Success(link, memory) = timer {
            self.entangle(link, memory, ctx);
        }
    }

    fn show(&self, (): &()) -> Vec<Line> {
        let line = |pair: &Pair| {
            let Pair { name: [first, last], nodes: [left, right], frame, .. } = pair;
            let fidelity = werner::fidelity(pair.state.0.get());
            Line::new(
                format!("p{first}/p{last}"),
                format!("nodes {left} and {right}, frame {frame:?}, fidelity {fidelity:.3}"),
            )
        };
        self.pairs().map(line).collect()
    }
}
