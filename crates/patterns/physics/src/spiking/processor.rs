//! A core: it computes its neurons step by step, and exchanges their spikes with the other cores.
//!
//! A spike takes effect one synaptic delay after it was fired. So a core can compute a whole interval of that length from the spikes of
//! the interval before. This is the *lookahead* of conservative parallel simulation.

use super::layout::Layout;
use super::message::{Fired, Msg, Step, Timer};
use super::neurons::Population;
use super::{Bug, Config, EARLY, LATE, RETRIES, Synchronisation};
use faultlab_core::actor::{Actor, Context, Line, StateLines};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{LocalTime, NodeId};
use std::ops::Range;

/// The most intervals in one replay.
const REPLAYED: u64 = 4;

/// How many spikes of one interval have arrived from one core, and how many it says that it sent.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
struct Tally {
    received: u64,
    sent: Option<u64>,
}

/// A core. After a crash it computes everything again from step 0, with spikes that the other cores replay.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Core {
    config: Config,
    index: usize,
    range: Range<u32>,
    router: NodeId,
    /// The other cores whose spikes it gets.
    sources: Vec<usize>,
    /// The synaptic delay, in steps.
    delay: Step,
    /// Wired when the core starts, so that loading a scenario stays quick.
    neurons: Option<Population>,
    /// Its own spikes in each step so far.
    log: Vec<Fired>,
    /// Spikes that have not taken effect yet, by their step and core.
    pending: OrderedMap<(Step, usize), Fired>,
    /// The input of the last step, with the steps in which it was fired.
    input: Vec<(Step, Fired)>,
    /// By interval and core.
    tallies: OrderedMap<(u64, usize), Tally>,
    /// When its clock allows the next step.
    due: LocalTime,
    /// The latest step that another core is known to have reached.
    front: Step,
    is_waiting: bool,
}

impl Core {
    pub(super) fn new(config: &Config, layout: &Layout, index: usize) -> Self {
        Self {
            config: config.clone(),
            index,
            range: layout.cores[index].clone(),
            router: layout.router_of(index),
            sources: (0..layout.cores.len()).filter(|source| layout.listens(index, *source)).collect(),
            delay: config.steps(config.delay),
            neurons: None,
            log: Vec::new(),
            pending: OrderedMap::new(),
            input: Vec::new(),
            tallies: OrderedMap::new(),
            due: LocalTime::default(),
            front: 0,
            is_waiting: false,
        }
    }

    /// The neurons that it holds.
    pub fn range(&self) -> Range<u32> {
        self.range.clone()
    }

    /// The step that it computes next.
    pub fn step(&self) -> Step {
        self.log.len() as Step
    }

    /// Its spikes in each step so far.
    pub fn log(&self) -> &[Fired] {
        &self.log
    }

    /// The input of its last step, with the steps in which it was fired.
    pub fn input(&self) -> &[(Step, Fired)] {
        &self.input
    }

    /// A core for whose spikes it waits.
    pub(super) fn awaited(&self) -> Option<NodeId> {
        self.missing().next().map(|source| NodeId(source as u32))
    }

    fn is_free(&self) -> bool {
        self.config.sync == Synchronisation::Free
    }

    /// Whether it is far behind, as after a restart. It then ignores its clock, and asks for spikes at once.
    fn is_catching_up(&self) -> bool {
        !self.is_free() && self.step() + 2 * self.delay <= self.front
    }

    /// The sources whose spikes it needs before the next step.
    fn missing(&self) -> impl Iterator<Item = usize> {
        let must_wait = !self.is_free() && self.step() > 0 && self.step().is_multiple_of(self.delay);
        self.sources.iter().copied().filter(move |source| must_wait && !self.has_all_of(*source))
    }

    /// Whether all spikes of a source from the interval before have arrived.
    fn has_all_of(&self, source: usize) -> bool {
        let tally = self.tallies.get(&(self.step() / self.delay - 1, source)).copied().unwrap_or_default();
        // Packets overtake each other and get lost, so the end of an interval proves nothing without its count.
        tally.sent.is_some_and(|sent| tally.received >= sent || self.config.has(Bug::BarrierOvertakes))
    }

    /// Sets the timer for the next step, or begins to wait.
    fn schedule(&mut self, ctx: &mut Context<Msg>) {
        if self.missing().next().is_none() {
            if std::mem::take(&mut self.is_waiting) {
                ctx.disarm(Timer::Retry);
            }
            if self.is_catching_up() {
                self.due = self.due.min(ctx.steady());
            }
            ctx.arm(Timer::Step, self.due.since(ctx.steady()));
        } else if !self.is_waiting {
            self.is_waiting = true;
            if self.is_catching_up() { self.ask(ctx) } else { ctx.arm(Timer::Retry, self.config.retry) }
        }
    }

    fn ask(&self, ctx: &mut Context<Msg>) {
        for source in self.missing() {
            ctx.count(RETRIES, 1);
            ctx.send(NodeId(source as u32), Msg::Missing { interval: self.step() / self.delay - 1 });
        }
        ctx.arm(Timer::Retry, self.config.retry);
    }

    fn compute(&mut self, ctx: &mut Context<Msg>) {
        let step = self.step();
        let Some(neurons) = &mut self.neurons else { return };
        let delay = self.delay - u64::from(self.config.has(Bug::DelayTooShort));
        let mut events = 0;
        self.input.clear();
        while let Some(((fired_at, _), fired)) = self.pending.pop_first_if(|(fired_at, _)| fired_at + delay <= step) {
            events += neurons.receive(&fired);
            self.input.push((fired_at, fired));
        }
        let fired = neurons.advance(step);
        self.log.push(fired.clone());
        self.due = self.due + self.config.tick();
        self.schedule(ctx);

        // Its packets leave when the work is done.
        ctx.work(self.config.neuron_time.times(self.range.len() as u64) + self.config.synapse_time.times(events));
        if !fired.0.is_empty() {
            self.pending.insert((step, self.index), fired.clone());
            ctx.send(self.router, Msg::Spikes { core: self.index, step, fired });
        }
        if !self.is_free() && self.step().is_multiple_of(self.delay) {
            let interval = step / self.delay;
            let count = count(&self.log[(interval * self.delay) as usize..]);
            ctx.send(self.router, Msg::Done { core: self.index, interval, count });
            self.tallies.retain(|(other, _), _| *other >= interval);
        }
    }

    fn accept(&mut self, core: usize, step: Step, fired: Fired, ctx: &mut Context<Msg>) {
        let spikes = fired.0.len() as u64;
        self.front = self.front.max(step);
        if step + self.delay < self.step() {
            // A core that waits has applied these spikes already.
            if self.is_free() {
                ctx.count(LATE, spikes);
            }
            return;
        }
        // A free-running core has a ring of future inputs, two delays long.
        if self.is_free() && step > self.step() + self.delay {
            return ctx.count(EARLY, spikes);
        }
        if let Some(known) = self.pending.get_mut(&(step, core)) {
            if self.config.has(Bug::RepeatCountsTwice) {
                *known = Fired([&known.0[..], &fired.0[..]].concat().into());
            }
            return;
        }
        self.pending.insert((step, core), fired);
        if !self.is_free() {
            self.tallies.entry((step / self.delay, core)).or_default().received += spikes;
        }
    }

    /// Sends the finished intervals from this one on.
    fn replay(&self, to: NodeId, interval: u64, ctx: &mut Context<Msg>) {
        let end = (self.step() / self.delay).min(interval + REPLAYED);
        if interval < end {
            let steps = self.log[(interval * self.delay) as usize..(end * self.delay) as usize].to_vec();
            ctx.send(to, Msg::Replay { interval, steps });
        }
    }

    fn close(&mut self, core: usize, interval: u64, count: u64) {
        self.front = self.front.max((interval + 1) * self.delay);
        self.tallies.entry((interval, core)).or_default().sent = Some(count);
    }
}

fn count(steps: &[Fired]) -> u64 {
    steps.iter().map(|fired| fired.0.len() as u64).sum()
}

impl Actor<Msg> for Core {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        self.neurons = Some(Population::new(&self.config, self.range()));
        self.due = ctx.steady() + self.config.tick();
        self.schedule(ctx);
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match message {
            Msg::Spikes { core, step, fired } => self.accept(core, step, fired, ctx),
            Msg::Done { core, interval, count } => self.close(core, interval, count),
            Msg::Missing { interval } => {
                self.front = self.front.max((interval + 1) * self.delay);
                self.replay(from, interval, ctx);
            }
            Msg::Replay { interval, steps } => {
                for (interval, steps) in (interval..).zip(steps.chunks(self.delay as usize)) {
                    self.close(from.index(), interval, count(steps));
                }
                for (step, fired) in (interval * self.delay..).zip(steps).filter(|(_, fired)| !fired.0.is_empty()) {
                    self.accept(from.index(), step, fired, ctx);
                }
            }
        }
        if self.is_waiting {
            self.schedule(ctx);
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        if timer == Timer::Step { self.compute(ctx) } else { self.ask(ctx) }
    }

    fn role(&self) -> &'static str {
        "core"
    }

    /// With `show`, a page would hash all neurons after each event to see whether these lines may have changed.
    fn describe(&self, (): &(), lines: &mut StateLines) {
        lines.ready(Line::new("next step", self.step().to_string()));
        let missing: Vec<_> = self.missing().map(|source| format!("core-{}", source + 1)).collect();
        if !missing.is_empty() {
            lines.ready(Line::new("waits for", missing.join(", ")));
        }
    }
}
