//! The physical side: the plant, its devices, and the user.

use super::Config;
use super::config::Noise;
use super::message::{Answer, BROKER, DeviceId, Disk, GATEWAY, INITIAL, Msg, Op, Reading, SHADOW, State};
use super::message::{Timer, Write, node_of};
use faultlab_core::actor::{Actor, Context, OpId, StateLines};
use faultlab_core::engine::{NodeId, Time};
use faultlab_scenario::kit::Fixed;
use faultlab_scenario::kit::Real;
use faultlab_scenario::kit::real::normal;

/// The true temperatures. No fault affects the plant, and it goes on while its devices are down.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Plant {
    config: Fixed<Config>,
    step: u64,
    next_step_at: Time,
    temperatures: Vec<Real>,
    setpoints: Vec<i32>,
}

impl Plant {
    pub(super) fn new(config: &Fixed<Config>) -> Self {
        let devices = config.devices as usize;
        Self {
            config: config.clone(),
            step: 0,
            next_step_at: Time::ZERO,
            temperatures: vec![f64::from(INITIAL).into(); devices],
            setpoints: vec![INITIAL; devices],
        }
    }

    /// How many steps it has taken.
    pub fn step(&self) -> u64 {
        self.step
    }

    /// The true temperature at each device.
    pub fn temperatures(&self) -> &[Real] {
        &self.temperatures
    }

    fn schedule(&mut self, ctx: &mut Context<Msg>) {
        let period = self.config.period.distribution().draw(ctx.choose(u64::MAX));
        self.next_step_at += period;
        ctx.arm(Timer::Step, period);
    }
}

impl Actor<Msg> for Plant {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        self.schedule(ctx);
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match message {
            Msg::Actuate(setpoint) => self.setpoints[from.index() - GATEWAY.index() - 1] = setpoint,
            Msg::Do(_, Op::Turn(device, _)) => ctx.send(node_of(device), message),
            _ => {}
        }
    }

    fn on_timer(&mut self, _: Timer, ctx: &mut Context<Msg>) {
        self.step += 1;
        let config = &self.config;
        for (device, (temperature, setpoint)) in (1..).zip(self.temperatures.iter_mut().zip(&self.setpoints)) {
            let noise = Real::new(match config.noise {
                Noise::Normal => normal(ctx),
                Noise::Steps => [-1.0, 1.0][ctx.choose(2) as usize],
            });
            let input = config.gain * f64::from(*setpoint).into();
            *temperature = config.inertia * *temperature + input + config.process_noise.sqrt() * noise;
            let measured = *temperature + config.sensor_noise.sqrt() * normal(ctx).into();
            ctx.send(node_of(device), Msg::Sample(self.step, self.next_step_at, measured));
        }
        self.schedule(ctx);
    }

    fn role(&self) -> &'static str {
        "plant"
    }

    fn describe(&self, _: &Disk, lines: &mut StateLines) {
        lines.line("temperatures", &self.temperatures, |words| words.shown(&self.temperatures));
    }
}

/// A thermostat. It keeps its setpoint across a restart, and no readings.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Device {
    config: Fixed<Config>,
    id: DeviceId,
    last_sent: Option<Reading>,
}

impl Device {
    pub(super) fn new(config: &Fixed<Config>, id: DeviceId) -> Self {
        Self { config: config.clone(), id, last_sent: None }
    }

    fn is_due(&self, reading: &Reading) -> bool {
        self.last_sent.is_none_or(|last| {
            reading.step - last.step >= self.config.report_every.into()
                && (reading.value - last.value).abs() >= self.config.dead_band
        })
    }

    fn set(&self, setpoint: i32, op: Option<OpId>, ctx: &mut Context<Msg>) {
        let old = ctx.disk().state;
        let revision = old.revision + 1;
        let by_hand = if op.is_none() { revision } else { old.by_hand };
        ctx.write(Write::State(State { setpoint, revision, by_hand }, op));
        ctx.send(self.config.plant(), Msg::Actuate(setpoint));
    }
}

impl Actor<Msg> for Device {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        ctx.send(self.config.plant(), Msg::Actuate(ctx.disk().state.setpoint));
    }

    fn on_message(&mut self, _: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        let state = ctx.disk().state;
        match message {
            Msg::Sample(step, taken, value) => {
                let reading = Reading { device: self.id, step, taken, value, setpoint: state.setpoint };
                if self.is_due(&reading) {
                    self.last_sent = Some(reading);
                    ctx.send(GATEWAY, Msg::Reading(reading));
                }
                return;
            }
            Msg::Do(_, Op::Turn(_, setpoint)) => self.set(setpoint, None, ctx),
            // The revision makes a repeated or late command harmless.
            Msg::Set(desired, revision) if revision == state.revision && desired.setpoint != state.setpoint => {
                self.set(desired.setpoint, Some(desired.op), ctx);
            }
            _ => {}
        }
        ctx.send(GATEWAY, Msg::Status(ctx.disk().state));
    }

    fn role(&self) -> &'static str {
        "device"
    }

    fn describe(&self, disk: &Disk, lines: &mut StateLines) {
        lines.line("state", disk.state, |words| words.shown(&disk.state));
    }
}

/// The user, with an app and a hand.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct App {
    config: Fixed<Config>,
}

impl App {
    pub(super) fn new(config: &Fixed<Config>) -> Self {
        Self { config: config.clone() }
    }
}

impl Actor<Msg> for App {
    fn on_op(&mut self, id: OpId, op: Op, ctx: &mut Context<Msg>) {
        if let Op::Turn(..) = op {
            ctx.send(self.config.plant(), Msg::Do(id, op));
            return ctx.reply(id, Answer::Done);
        }
        ctx.send(if op == Op::Save { BROKER } else { SHADOW }, Msg::Do(id, op));
        ctx.arm(Timer::GiveUp(id), self.config.timeout);
    }

    fn on_message(&mut self, _: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        if let Msg::Answer(id, answer) = message {
            ctx.disarm(Timer::GiveUp(id));
            ctx.reply(id, answer);
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        if let Timer::GiveUp(id) = timer {
            ctx.reply(id, Answer::Unknown);
        }
    }

    fn role(&self) -> &'static str {
        "app"
    }

    fn describe(&self, _: &Disk, lines: &mut StateLines) {
        lines.line("waits", (), |words| words.text("for the user"));
    }
}
