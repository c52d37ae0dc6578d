//! The picture of a run: entangled pairs over time, or the error rates and keys of BB84.

use super::bb84::{ALICE, error_rate};
use super::chain::physics::{Pair, Physics};
use super::config::probability;
use super::message::Msg;
use super::{Config, names, werner};
use faultlab_core::engine::{Span, Time};
use faultlab_core::sim::World;
use faultlab_scenario::Observer;
use faultlab_scenario::drawing::{Axis, Drawing, Ink, Panel, Point, Shape, seconds};

/// How many pairs the second panel shows. More would be too thin to read.
const SHOWN: usize = 36;
/// In how many parts the width of that panel is drawn, each with its own fidelity.
const SLICES: u64 = 90;

const LINK: Ink = Ink::Series(0);
const SWAPPED: Ink = Ink::Series(1);
const GOOD: Ink = Ink::Series(2);

/// The painter of a chain.
pub(super) fn pairs(config: &Config) -> impl Observer<Msg, Drawing> + use<> {
    Pairs { config: config.clone(), lives: Vec::new(), delivered: Vec::new(), sum: 0.0 }
}

/// The painter of BB84.
pub(super) fn blocks() -> impl Observer<Msg, Drawing> {
    Blocks { rates: Vec::new(), bits: vec![(0.0, 0.0)] }
}

/// A pair from its creation until it is swapped, purified, delivered or discarded.
struct Life {
    pair: Pair,
    from: Time,
    until: Option<Time>,
}

struct Pairs {
    config: Config,
    lives: Vec<Life>,
    /// The time and fidelity of each delivered pair.
    delivered: Vec<Point>,
    sum: f64,
}

impl Pairs {
    fn draw(&self, life: &Life, end: Time, panel: &mut Panel) {
        let [top, bottom] = life.pair.nodes.map(|node| node as f64);
        let ink = if bottom - top > 1.0 { SWAPPED } else { LINK };
        let until = life.until.unwrap_or(end).min(end);
        let slice = Span::from_nanos((end.as_nanos() / SLICES).max(1));
        let mut from = life.from;
        while from < until {
            let to = (from + slice).min(until);
            let w = werner::decayed(life.pair.state.0.get(), from.since(life.from), self.config.coherence);
            let bar = Shape::Bar { from: (seconds(from), top + 0.04), to: (seconds(to), bottom - 0.04) };
            panel.add(bar, ink).fade((5.0 + 95.0 * w) as _);
            from = to;
        }
        let time = seconds(life.from);
        panel.add(Shape::Link { from: (time, top), to: (time, bottom) }, ink);
    }
}

impl Observer<Msg, Drawing> for Pairs {
    fn step(&mut self, world: &World<Msg>) {
        let Some(physics) = world.actor::<Physics>(self.config.environment()) else { return };
        let (count, sum) = physics.delivered();
        if count > self.delivered.len() as u64 {
            self.delivered.push((seconds(world.now()), sum - self.sum));
            self.sum = sum;
        }
        let is_same = |a: &Pair, b: &Pair| (a.name, a.state) == (b.name, b.state);
        for life in self.lives.iter_mut().filter(|life| life.until.is_none()) {
            if !physics.pairs().any(|pair| is_same(pair, &life.pair)) {
                life.until = Some(world.now());
            }
        }
        for pair in physics.pairs() {
            if self.lives.len() < SHOWN && !self.lives.iter().any(|life| is_same(pair, &life.pair)) {
                self.lives.push(Life { pair: pair.clone(), from: world.now(), until: None });
            }
        }
    }

    fn finish(self: Box<Self>, world: &World<Msg>) -> Drawing {
        let end = self.lives.get(SHOWN - 1).map_or(world.now(), |last| last.from);
        let mut pairs = Panel::new(Axis::Between(Time::ZERO, end), Axis::Names(names(&self.config))).height(240);
        for life in &self.lives {
            self.draw(life, end, &mut pairs);
        }
        for (time, _) in self.delivered.iter().filter(|(time, _)| *time <= seconds(end)) {
            pairs.add(Shape::Ring((*time, 0.0)), GOOD);
            pairs.add(Shape::Ring((*time, f64::from(self.config.links()))), GOOD);
        }
        let least = probability(self.config.min_fidelity);
        let (good, bad) = self.delivered.iter().copied().partition(|(_, fidelity)| *fidelity >= least);
        let mut fidelity = Panel::new(Axis::Time, Axis::Numbers("fidelity at delivery".into())).height(150);
        fidelity.add(Shape::Line(vec![(0.0, least), (seconds(world.now()), least)]), Ink::Quiet);
        fidelity.add(Shape::Dots(good), GOOD);
        fidelity.add(Shape::Dots(bad), Ink::Wrong);
        Drawing::new("pairs", "the fidelity of all delivered pairs, and the first pairs as they decay and are swapped")
            .panel(fidelity)
            .panel(pairs)
            .key(LINK, "pair on one link")
            .key(SWAPPED, "swapped pair")
            .key(GOOD, "delivered")
            .key(Ink::Quiet, "min_fidelity")
            .key(Ink::Wrong, "too noisy")
    }
}

struct Blocks {
    /// The error rate of each sample, in percent.
    rates: Vec<Point>,
    /// The key bits so far.
    bits: Vec<Point>,
}

impl Observer<Msg, Drawing> for Blocks {
    fn step(&mut self, world: &World<Msg>) {
        let Some((node, exchange)) = world.last_exchange() else { return };
        let now = seconds(world.now());
        for (_, message) in exchange.sent() {
            match *message {
                Msg::Errors { errors, sampled, .. } => self.rates.push((now, 100.0 * error_rate(errors, sampled))),
                Msg::Key { length, .. } if node == ALICE => {
                    let before = self.bits[self.bits.len() - 1].1;
                    self.bits.push((now, before + length as f64));
                }
                _ => {}
            }
        }
    }

    fn finish(mut self: Box<Self>, world: &World<Msg>) -> Drawing {
        let end = seconds(world.now());
        let mut rates = Panel::new(Axis::Time, Axis::Numbers("errors in the sample, %".into())).height(180);
        rates.add(Shape::Line(vec![(0.0, 11.0), (end, 11.0)]), Ink::Wrong);
        rates.add(Shape::Dots(self.rates), LINK);
        self.bits.push((end, self.bits[self.bits.len() - 1].1));
        let mut bits = Panel::new(Axis::Time, Axis::Numbers("key bits".into())).height(150);
        bits.add(Shape::Steps(self.bits), GOOD);
        Drawing::new("keys", "the error rate of each block, and the secret key that results")
            .panel(rates)
            .panel(bits)
            .key(LINK, "block")
            .key(Ink::Wrong, "11%: no key above")
            .key(GOOD, "confirmed key")
    }
}
