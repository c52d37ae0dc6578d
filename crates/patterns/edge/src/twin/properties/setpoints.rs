//! Neither the shadow nor the device goes back to an older setpoint.

use crate::twin::message::{Msg, SHADOW, Write, node_of};
use faultlab_check::{Findings, Monitor, Property, Remark};
use faultlab_core::actor::OpId;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::engine::{NodeId, Time};
use faultlab_core::sim::World;
use faultlab_core::text;

const MONOTONIC: Property = Property::always(
    "reported-state-never-goes-back",
    "Until it is deleted, a shadow never replaces a reported state by an older one",
    "Apps and rules act on the reported state. An old one can stay until the device changes again.",
);

const HAND: Property = Property::always(
    "a-change-by-hand-stands",
    "A desired value that was stored before a change by hand never replaces that change",
    "A person at the device knows more than a request that has waited in the cloud.",
);

#[derive(Default)]
pub(in crate::twin) struct Setpoints {
    conditional: bool,
    /// The reported revision in each shadow.
    reported: OrderedMap<u32, Option<u64>>,
    /// When each desired value was stored.
    desired_at: OrderedMap<OpId, Time>,
    /// When each device was last changed by hand.
    turned_at: OrderedMap<NodeId, Time>,
    overridden: u64,
    /// The devices for which a desired value was stored, and whether one of them was then changed by hand.
    desired_for: OrderedSet<NodeId>,
    has_turned_later: bool,
    has_replaced_report: bool,
}

impl Setpoints {
    pub(in crate::twin) fn new(conditional: bool) -> Self {
        Self { conditional, ..Self::default() }
    }

    /// Whether a shadow still desires a value from before the last change by hand at its device.
    fn has_old_desire(&self, world: &World<Msg>) -> bool {
        world.node(SHADOW).disk().shadows.iter().any(|(device, (document, _))| {
            let node = node_of(*device);
            let desired = document.desired.filter(|it| it.setpoint != world.node(node).disk().state.setpoint);
            let times = desired.and_then(|it| self.desired_at.get(&it.op)).zip(self.turned_at.get(&node));
            times.is_some_and(|(desired, turned)| desired < turned)
        })
    }

    fn on_write(&mut self, node: NodeId, write: &Write, world: &World<Msg>, findings: &mut Findings) {
        match write {
            Write::Shadow(device, document, _) => {
                let revision = document.reported.map(|state| state.revision);
                let before = self.reported.insert(*device, revision).flatten();
                self.has_replaced_report |= before.zip(revision).is_some_and(|(before, now)| before != now);
                if let Some((before, now)) = before.zip(revision).filter(|(before, now)| now < before) {
                    let what = text!("the shadow of d{device} went from revision {before} back to {now}");
                    findings.violated(&MONOTONIC, what);
                }
                if let Some(desired) = document.desired {
                    self.desired_at.entry(desired.op).or_insert(world.now());
                    self.desired_for.insert(node_of(*device));
                }
            }
            Write::State(_, None) => {
                self.turned_at.insert(node, world.now());
                self.has_turned_later |= self.desired_for.contains(&node);
            }
            Write::State(state, Some(op)) => {
                let times = self.desired_at.get(op).zip(self.turned_at.get(&node));
                if let Some((desired, turned)) = times.filter(|(desired, turned)| desired < turned) {
                    self.overridden += 1;
                    let (name, setpoint) = (&world.info(node).name, state.setpoint);
                    let what = text!(
                        "{name} was set by hand at {turned}, and now takes the setpoint {setpoint}, which was desired at {desired}"
                    );
                    findings.violated(&HAND, what);
                }
            }
            _ => {}
        }
    }
}

impl Monitor<Msg> for Setpoints {
    fn claims(&self) -> Vec<Property> {
        vec![MONOTONIC, HAND]
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        for node in world.changed() {
            for write in world.became_confirmed(*node) {
                self.on_write(*node, write, world, findings);
            }
        }
    }

    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        if self.turned_at.is_empty() {
            findings.untested(HAND.name, "nothing was changed by hand");
        } else if !self.has_turned_later {
            findings.untested(HAND.name, "no change by hand came after a desired value for the same device");
        } else if !self.conditional && self.overridden == 0 && self.has_old_desire(world) {
            findings.untested(HAND.name, "at the end, an older desired value was waiting to replace a change by hand");
        }
        if !self.has_replaced_report {
            findings.untested(MONOTONIC.name, "no reported state was replaced");
        }
        let shadows = &world.node(SHADOW).disk().shadows;
        let pending = shadows.values().filter(|(document, _)| document.delta().is_some()).count() as u64;
        let text =
            format!("desired and not reported at the end: {pending}; changes by hand overridden: {}", self.overridden);
        findings.remark(
            Remark::new("Setpoints", text).with_counts([("pending", pending), ("overridden", self.overridden)]),
        );
    }
}
