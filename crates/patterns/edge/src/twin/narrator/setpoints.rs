//! Setpoints that are asked for, cancelled, undone or stuck.

use crate::twin::UNSAFE_COMMANDS;
use crate::twin::gateway::Gateway;
use crate::twin::message::{DeviceId, Document, GATEWAY, Msg, Op, SHADOW, Timer, Write, node_of};
use crate::twin::properties::is_quiescent;
use faultlab_core::actor::{Actor, Input, OpId};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::engine::{NodeId, Time};
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_scenario::drawing::Step;
use faultlab_scenario::finished_exchange;

#[derive(Default)]
pub(super) struct Setpoints {
    /// Each shadow, and the last request of the app about it.
    shadows: OrderedMap<DeviceId, (Document, Option<OpId>)>,
    desired_at: OrderedMap<OpId, Time>,
    /// When each device was last set by hand, and to what.
    turned: OrderedMap<NodeId, (Time, i32)>,
    /// The requests of which it has been told that they are stuck.
    stuck: OrderedSet<OpId>,
}

impl Setpoints {
    pub(super) fn follow(&mut self, world: &World<Msg>, step: &mut Step) {
        // While the site is connected, setpoints change all the time without harm.
        let is_offline = world.actor::<Gateway>(GATEWAY).is_some_and(|gateway| gateway.role() == "offline");
        let tell = |step: &mut Step, sentence| if is_offline { step.key(sentence) } else { step.routine(sentence) };
        for &node in world.changed() {
            for write in world.became_confirmed(node) {
                match *write {
                    Write::Shadow(device, document, op) => {
                        self.follow_shadow(device, document, op, step);
                        if let Some(desired) = document.desired.filter(|it| !self.desired_at.contains_key(&it.op)) {
                            self.desired_at.insert(desired.op, world.now());
                            let (device, degrees) = (node_of(device), desired.setpoint);
                            tell(
                                step,
                                text!(
                                    "The app asks for {degrees} degrees at {device}, and the cloud stores this request."
                                ),
                            );
                        }
                    }
                    Write::State(state, None) => {
                        self.turned.insert(node, (world.now(), state.setpoint));
                        tell(step, text!("A person sets {node} to {} degrees by hand.", state.setpoint));
                    }
                    Write::State(state, Some(op)) => self.tell_command(node, state.setpoint, op, step),
                    _ => {}
                }
            }
        }
        let Some((_, exchange)) = finished_exchange(world) else { return };
        match exchange.input {
            Input::Timer(Timer::Poll) => self.tell_stuck(world, step),
            Input::Message { message: Msg::Do(_, Op::Desire(device, degrees)), .. }
                if exchange.has_counted(UNSAFE_COMMANDS) =>
            {
                let device = node_of(device);
                step.key(text!("The cloud refuses {degrees} degrees at {device}, because the twin predicts that it could get too hot."));
            }
            _ => {}
        }
    }

    fn follow_shadow(&mut self, device: DeviceId, document: Document, op: Option<OpId>, step: &mut Step) {
        let Some((before, last_op)) = self.shadows.insert(device, (document, op)) else { return };
        let device = node_of(device);
        if before.reported.zip(document.reported).is_some_and(|(before, now)| now.revision < before.revision) {
            step.harm(text!("The cloud replaces a newer report of {device} with an older one."));
        }
        // Only a report changes a shadow without a request of the app.
        if let Some(desired) = before.delta().filter(|_| op == last_op && document.desired.is_none()) {
            step.key(text!("The cloud cancels the request for {} degrees, because the app did not know that {device} was set by hand.", desired.setpoint));
        }
    }

    fn tell_command(&self, node: NodeId, degrees: i32, op: OpId, step: &mut Step) {
        match self.desired_at.get(&op).zip(self.turned.get(&node)) {
            Some((desired, (turned, by_hand))) if desired < turned => step.harm(text!("{node} obeys an old request for {degrees} degrees, and undoes the {by_hand} degrees that a person chose later.")),
            _ => step.routine(text!("{node} takes the {degrees} degrees that the app asked for.")),
        }
    }

    fn tell_stuck(&mut self, world: &World<Msg>, step: &mut Step) {
        for (device, (document, _)) in world.node(SHADOW).disk().shadows.iter() {
            let node = node_of(*device);
            let actual = world.node(node).disk().state.setpoint;
            if let Some(desired) = document.desired.filter(|desired| desired.setpoint != actual)
                && is_quiescent(*device, world) == Some(true)
                && self.stuck.insert(desired.op)
            {
                step.harm(text!("The app has asked for {} degrees, but {node} stays at {actual}. All are connected, and no node does anything about it.", desired.setpoint));
            }
        }
    }
}
