//! Liveness: while nothing goes wrong, devices and shadows come to agree, and waiting readings move.

use crate::twin::broker::Broker;
use crate::twin::gateway::Gateway;
use crate::twin::message::{BROKER, DeviceId, GATEWAY, Msg, SHADOW, node_of};
use crate::twin::shadow::Shadow;
use crate::twin::{Config, DELIVERED};
use faultlab_check::{Findings, Interest, Memory, Monitor, Property};
use faultlab_core::actor::OpId;
use faultlab_core::engine::{Span, Time};
use faultlab_core::sim::World;
use faultlab_core::text;

const AGREE: Property = Property::always(
    "device-and-shadow-agree",
    "When all are connected and nothing about a device is under way or due, it has its desired state and its shadow reports that",
    "A difference that no node knows of stays until the next change, while every connection looks healthy.",
);

const CONVERGE: Property = Property::always(
    "devices-converge-when-healthy",
    "While nothing goes wrong and delays are far below the keep-alive, each device reaches its desired state and reports it within a bound",
    "This is what a shadow is for: the app writes once, whether the device is online or not.",
);

const DRAIN: Property = Property::always(
    "buffers-drain-when-healthy",
    "Under the same conditions, readings reach the twin as long as any wait",
    "A session that is stuck loses no reading at first, but its buffer fills.",
);

/// How many delays of messages and disks it may take to reconnect, fetch a shadow, set a device and report it.
const STEPS: u64 = 30;

pub(in crate::twin) struct Convergence {
    keep_alive: Span,
    /// The timeouts that may have to pass first.
    timeouts: Span,
    look_at: Time,
    /// For each device: the last operations on it, and the last time at which it agreed with its shadow or got another one.
    devices: Vec<((Option<OpId>, u64), Time)>,
    /// For each device, the last time at which it agreed with its shadow.
    agreed_at: Vec<Time>,
    /// How many readings were delivered, and the last time at which that changed or none waited.
    flow: (u64, Time),
    was_quiescent: bool,
    /// Whether a device has agreed with its shadow, or was overdue, while the bound applied.
    has_judged: bool,
}

impl Convergence {
    pub(in crate::twin) fn new(config: &Config) -> Self {
        // Each end of a broken connection may need half a keep-alive and a tick to notice.
        let reconnect = config.keep_alive + config.tick().times(2) + config.reconnect.max;
        let timeouts = reconnect + config.retransmit.times(8) + config.poll.times(5) + config.processing.max.times(4);
        let devices = vec![((None, 0), Time::ZERO); config.devices as usize];
        Self {
            keep_alive: config.keep_alive,
            timeouts,
            look_at: Time::ZERO,
            devices,
            agreed_at: vec![Time::ZERO; config.devices as usize],
            flow: (0, Time::ZERO),
            was_quiescent: false,
            has_judged: false,
        }
    }

    /// For how long the system has been healthy since `since`, if that is longer than the bound.
    fn overdue(&self, since: Time, world: &World<Msg>) -> Option<Span> {
        let waited = world.now().since(world.fault_free_since()?.max(since));
        let bound = world.on_slowest_clock(self.timeouts) + world.slowest().times(STEPS);
        (waited > bound && self.is_healthy(world)).then_some(waited)
    }

    fn is_healthy(&self, world: &World<Msg>) -> bool {
        let is_fault_free = world.fault_free_since().is_some();
        is_fault_free && self.connections_last(world.slowest(), world) && world.ids().all(|id| world.is_up(id))
    }

    fn connections_last(&self, delay: Span, world: &World<Msg>) -> bool {
        delay.times(6) < world.on_fastest_clock(self.keep_alive)
    }

    fn look_at_device(&mut self, device: DeviceId, world: &World<Msg>, findings: &mut Findings) {
        let (document, last_op) = world.node(SHADOW).disk().shadow(device);
        let state = world.node(node_of(device)).disk().state;
        let wanted = document.desired.map(|desired| desired.setpoint).filter(|wanted| *wanted != state.setpoint);
        let (operations, _) = self.devices[device as usize - 1];
        let agrees = wanted.is_none() && document.reported == Some(state);
        if agrees || operations != (last_op, state.by_hand) {
            self.devices[device as usize - 1] = ((last_op, state.by_hand), world.now());
        }
        self.was_quiescent = self.was_quiescent || is_quiescent(device, world) == Some(true);
        if agrees {
            self.agreed_at[device as usize - 1] = world.now();
            self.has_judged = self.has_judged || self.is_healthy(world);
            return;
        }
        let difference = || {
            let shadow = wanted.map_or("does not report it".into(), |wanted| text!("desires {wanted}"));
            text!("d{device} has the setpoint {}, and its shadow {shadow}", state.setpoint)
        };
        if is_quiescent(device, world) == Some(true) {
            findings.violated(&AGREE, text!("{}, but no node is doing anything about it", difference()));
        }
        if let Some(waited) = self.overdue(self.devices[device as usize - 1].1, world) {
            self.has_judged = true;
            findings.violated(&CONVERGE, text!("after {waited} without a fault, {}", difference()));
        }
    }
}

/// Whether both clients are connected, and no message about this device is under way or due.
pub(in crate::twin) fn is_quiescent(device: DeviceId, world: &World<Msg>) -> Option<bool> {
    let state = world.node(node_of(device)).disk().state;
    let gateway = world.actor::<Gateway>(GATEWAY)?.idle_connection(device, state)?;
    let shadow = world.actor::<Shadow>(SHADOW)?.idle_connection(device)?;
    Some(world.actor::<Broker>(BROKER)?.idle_connections(device)? == (gateway, shadow))
}

impl Monitor<Msg> for Convergence {
    fn claims(&self) -> Vec<Property> {
        vec![AGREE, CONVERGE, DRAIN]
    }

    fn memory(&self) -> Memory<'_, Msg> {
        Memory::timing()
    }

    fn interest(&self) -> Interest {
        Interest::from_time(self.look_at)
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        if world.now() < self.look_at {
            return;
        }
        self.look_at = world.now() + self.timeouts / 32;
        for device in 1..=self.devices.len() as u32 {
            self.look_at_device(device, world, findings);
        }
        let at_broker = world.actor::<Broker>(BROKER).map_or(0, |broker| broker.store().held().count());
        let waiting = world.node(GATEWAY).disk().store.held().count() + at_broker;
        let delivered = world.stats().note(DELIVERED.name);
        if waiting == 0 || delivered != self.flow.0 {
            self.flow = (delivered, world.now());
        } else if let Some(waited) = self.overdue(self.flow.1, world) {
            findings
                .violated(&DRAIN, text!("{waiting} readings wait, and none has arrived in {waited} without a fault"));
        }
    }

    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        if !self.was_quiescent {
            findings.untested(AGREE.name, "no device was seen connected and with nothing in flight");
        }
        // The latest change may be on its way at the end of any run.
        let patience = (self.timeouts / 4).min(world.now().since(Time::ZERO) / 2);
        if !self.has_judged {
            let why = match self.connections_last(world.slowest_ever(), world) {
                true => "no healthy period with all nodes up was long enough",
                false => "`keep_alive` is too short for the delays",
            };
            findings.untested(CONVERGE.name, why);
        } else if self.agreed_at.iter().any(|at| world.now().since(*at) > patience) {
            findings.untested(CONVERGE.name, "a device differed from its shadow until the end, within the bound");
        }
    }
}
