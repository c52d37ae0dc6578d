//! An end or a repeater. It never sees a quantum state: it has only heralds, outcomes and its clock.

use super::news::News;
use crate::quantum::message::{Frame, Herald, LinkPair, Msg, PairId, Port, Timer};
use crate::quantum::{Bug, Config, EXPIRED, TIMEOUTS};
use faultlab_core::actor::{Actor, Context, Line};
use faultlab_core::engine::{LocalTime, NodeId, Span};

/// A pair is still usable at the very moment of its cut-off.
const JUST_AFTER: Span = Span::from_nanos(1);

/// What a node believes about the memories of a port.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum State {
    /// Attempts go on until each memory has a herald.
    Waiting([Option<LinkPair>; 2]),
    /// One pair was measured. The other is usable if both ends report the same bit.
    Purifying {
        kept: LinkPair,
        spent: PairId,
        bit: Option<bool>,
    },
    Holding(LinkPair),
    Swapping(LinkPair),
}

/// A node's side of one link.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Side {
    port: Port,
    prepared: LocalTime,
    /// The moment from which the age of its pair counts.
    born: Option<LocalTime>,
    state: State,
}

/// A node of the chain. It swaps as soon as it holds a pair on each side.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Node {
    config: Config,
    /// An end has one side, and a repeater has two.
    sides: Vec<Side>,
    news: News,
    /// The messages to send again, and how many more times.
    outbox: Vec<(NodeId, Msg, u32)>,
}

impl Node {
    /// The node at this place: Alice is 0.
    pub fn new(config: &Config, place: u32) -> Self {
        let left = (place > 0).then(|| 2 * place as usize - 1);
        let right = (place < config.links()).then_some(2 * place as usize);
        let side = |port| Side { port, prepared: LocalTime::default(), born: None, state: State::Waiting([None; 2]) };
        let sides = left.into_iter().chain(right).map(side).collect();
        Self { config: config.clone(), sides, news: News::default(), outbox: Vec::new() }
    }

    fn side_of(&self, link: usize) -> usize {
        usize::from(self.sides[0].port / 2 != link)
    }

    /// Gives up whatever a side holds, and starts new attempts.
    fn prepare(&mut self, side: usize, ctx: &mut Context<Msg>) {
        let port = self.sides[side].port;
        self.sides[side] = Side { port, prepared: ctx.clock(), born: None, state: State::Waiting([None; 2]) };
        ctx.send(self.config.environment(), Msg::Prepare { port, at: ctx.clock() });
        // A lost herald looks like a run of failed attempts. Only a timeout frees the memory.
        if self.config.has(Bug::NoTimeout) {
            ctx.disarm(Timer::Expire(port));
        } else {
            ctx.arm(Timer::Expire(port), self.config.timeout + JUST_AFTER);
        }
    }

    fn on_herald(&mut self, herald: Herald, ctx: &mut Context<Msg>) {
        let index = self.side_of(herald.link);
        let side = &mut self.sides[index];
        let State::Waiting(pairs) = &mut side.state else { return };
        // A late herald is about a qubit that was erased when the memory was prepared again.
        if herald.prepared[side.port % 2] != side.prepared && !self.config.has(Bug::ReusedMemory) {
            return;
        }
        pairs[herald.memory] = Some(herald.pair);
        match *pairs {
            [Some(pair), _] if !self.config.purify => side.state = State::Holding(pair),
            [Some(kept), Some(spent)] => {
                let kept = LinkPair { born: kept.born.min(spent.born), ..kept };
                side.state = State::Purifying { kept, spent: spent.id, bit: None };
                ctx.send(self.config.environment(), Msg::Purify { port: side.port });
            }
            _ => {}
        }
        self.count_age_from(index, herald.pair.born, ctx);
    }

    /// A pair is as old as its oldest part.
    fn count_age_from(&mut self, side: usize, born: LocalTime, ctx: &mut Context<Msg>) {
        let side = &mut self.sides[side];
        let is_news = |known| if self.config.has(Bug::SwapResetsAge) { born > known } else { born < known };
        if side.born.is_none_or(is_news) {
            side.born = Some(born);
            let left = (born + self.config.cutoff).since(ctx.clock()).min(self.config.cutoff);
            ctx.arm(Timer::Expire(side.port), left + JUST_AFTER);
        }
    }

    fn on_parity(&mut self, port: Port, measured: bool, ctx: &mut Context<Msg>) {
        let side = self.side_of(port / 2);
        if let State::Purifying { kept, spent, bit } = &mut self.sides[side].state {
            *bit = Some(measured);
            let message = Msg::Purified { kept: *kept, spent: *spent, bit: measured };
            let other_end = NodeId((port ^ 1).div_ceil(2) as u32);
            self.announce(other_end, message, ctx);
        }
    }

    fn on_measured(&mut self, outcome: Option<Frame>, ctx: &mut Context<Msg>) {
        let (State::Swapping(left), State::Swapping(right)) = (self.sides[0].state, self.sides[1].state) else {
            return;
        };
        let message = match outcome {
            Some(outcome) => Msg::Swapped { left, right, outcome },
            None => Msg::Discard { left, right },
        };
        let own = ctx.id();
        for node in (0..=self.config.links()).map(NodeId).filter(|node| *node != own) {
            self.announce(node, message.clone(), ctx);
        }
        self.prepare(0, ctx);
        self.prepare(1, ctx);
    }

    /// Sends an outcome now, and again later. An acknowledgement would cost a round trip, in which the pair decays.
    fn announce(&mut self, to: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        if self.config.repeats > 0 {
            if self.outbox.is_empty() {
                ctx.arm(Timer::Repeat, self.config.repeat_every);
            }
            self.outbox.push((to, message.clone(), self.config.repeats));
        }
        ctx.send(to, message);
    }

    fn repeat(&mut self, ctx: &mut Context<Msg>) {
        for (to, message, left) in &mut self.outbox {
            ctx.send(*to, message.clone());
            *left -= 1;
        }
        self.outbox.retain(|(.., left)| *left > 0);
        if !self.outbox.is_empty() {
            ctx.arm(Timer::Repeat, self.config.repeat_every);
        }
    }

    /// Keeps or discards a purified pair, once the bits of both ends are known.
    fn finish_purification(&mut self, side: usize, ctx: &mut Context<Msg>) {
        let State::Purifying { kept, spent, bit: Some(bit) } = self.sides[side].state else { return };
        let Some(theirs) = self.news.about(kept).parity else { return };
        let is_responder = self.sides[side].port % 2 == 1;
        if theirs == (spent, bit) || is_responder && self.config.has(Bug::PurificationUnchecked) {
            self.sides[side].state = State::Holding(kept);
        } else {
            self.prepare(side, ctx);
        }
    }

    /// Applies the news to the pair that a side holds. An end delivers it when it reaches the other end.
    fn review(&mut self, side: usize, ctx: &mut Context<Msg>) {
        let Side { port, state: State::Holding(own), .. } = self.sides[side] else { return };
        let segment = self.news.follow(own, 1 - port % 2);
        for link in &segment.links {
            self.count_age_from(side, link.born, ctx);
        }
        // The timer is not enough: a node that was paused handles older messages first.
        let has_expired = self.sides[side].born.is_some_and(|born| ctx.clock().since(born) > self.config.cutoff);
        if has_expired || segment.destroyed {
            if has_expired {
                ctx.count(EXPIRED, 1);
            }
            return self.prepare(side, ctx);
        }
        let needed = if self.config.has(Bug::EarlyDelivery) { self.config.links().min(2) } else { self.config.links() };
        if self.sides.len() == 1 && segment.links.len() >= needed as usize {
            let far = segment.links[segment.links.len() - 1];
            let name = if port == 0 { [own.id, far.id] } else { [far.id, own.id] };
            ctx.send(self.config.environment(), Msg::Deliver { port, name, frame: segment.frame });
            self.prepare(side, ctx);
        }
    }

    fn swap_if_ready(&mut self, ctx: &mut Context<Msg>) {
        let [left, right] = &mut self.sides[..] else { return };
        if let (State::Holding(a), State::Holding(b)) = (left.state, right.state) {
            left.state = State::Swapping(a);
            right.state = State::Swapping(b);
            ctx.send(self.config.environment(), Msg::Swap { port: left.port });
        }
    }
}

impl Actor<Msg> for Node {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        for side in 0..self.sides.len() {
            self.prepare(side, ctx);
        }
    }

    fn on_message(&mut self, _: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match message {
            Msg::Herald(herald) => self.on_herald(herald, ctx),
            Msg::Parity { port, bit } => self.on_parity(port, bit, ctx),
            Msg::Measured(outcome) => self.on_measured(outcome, ctx),
            Msg::Purified { kept, spent, bit } => self.news.about(kept).parity = Some((spent, bit)),
            Msg::Swapped { left, right, outcome } => {
                self.news.about(left).joined[1] = Some((right, outcome));
                self.news.about(right).joined[0] = Some((left, outcome));
            }
            Msg::Discard { left, right } => {
                self.news.about(left).destroyed = true;
                self.news.about(right).destroyed = true;
            }
            _ => {}
        }
        for side in 0..self.sides.len() {
            self.finish_purification(side, ctx);
            self.review(side, ctx);
        }
        self.swap_if_ready(ctx);
        self.news.forget(ctx.clock(), self.config.cutoff.times(u64::from(self.config.links())));
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        let Timer::Expire(port) = timer else { return self.repeat(ctx) };
        let side = self.side_of(port / 2);
        ctx.count(if self.sides[side].born.is_some() { EXPIRED } else { TIMEOUTS }, 1);
        self.prepare(side, ctx);
    }

    fn role(&self) -> &'static str {
        if self.sides.len() == 1 { "end" } else { "repeater" }
    }

    fn show(&self, (): &()) -> Vec<Line> {
        let line = |side: &Side| Line::new(["right link", "left link"][side.port % 2], format!("{:?}", side.state));
        self.sides.iter().map(line).collect()
    }
}
