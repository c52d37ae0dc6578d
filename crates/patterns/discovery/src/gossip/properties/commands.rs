//! A command reaches a running member, and then stays in effect until the next one.

use crate::gossip::message::{Answer, Change, Command};
use crate::gossip::view::Name;
use crate::gossip::{Msg, running};
use faultlab_check::{Findings, Monitor, Property};
use faultlab_core::actor::OpId;
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{NodeId, Span, Time};
use faultlab_core::sim::World;
use faultlab_core::text;

const OBEYED: Property = Property::always(
    "commands-stay-in-effect",
    "A member follows the last command that it has acknowledged, also after a restart",
    "A member that has left must not return because it restarts, or because an old command arrives late.",
);

const DELIVERED: Property = Property::always(
    "commands-arrive-when-healthy",
    "The last command to a member that is up times out only after a fault, and only after the operator has repeated it",
    "An operator whose commands never arrive would satisfy all other properties.",
);

/// When the operator gives up.
pub(super) const GIVE_UP: Span = Span::from_secs(1);

/// Whether the operator's last attempt, a fifth of that time ago on its clock, must have been answered.
fn is_reachable(world: &World<Msg>, node: NodeId) -> bool {
    let is_fault_free = world.fault_free_since().is_some_and(|since| since + GIVE_UP / 2 < world.now());
    let is_idle = world.ids().all(|node| world.waiting(node) == 0) && world.unconfirmed(node) == 0;
    is_fault_free && is_idle && world.is_up(node) && world.slowest() * 100 < GIVE_UP
}

pub(super) struct Commands {
    founders: u32,
    /// The last command to each member, whether it was acknowledged, and when it was given.
    last: OrderedMap<NodeId, (OpId, Command, bool, Time)>,
}

impl Commands {
    pub(super) fn new(founders: u32) -> Self {
        Self { founders, last: OrderedMap::new() }
    }
}

impl Monitor<Msg> for Commands {
    fn claims(&self) -> Vec<Property> {
        vec![OBEYED, DELIVERED]
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let mut answered = None;
        for event in world.history() {
            match event {
                HistoryEvent::Invoke { id, op, .. } => _ = self.last.insert(op.member, (*id, *op, false, world.now())),
                HistoryEvent::Return { id, ret, .. } => {
                    if let Some((_, command, is_done, given)) = self.last.values_mut().find(|(last, ..)| last == id) {
                        *is_done = *ret == Some(Answer::Done);
                        answered = Some(command.member);
                        // A clock runs at most twice as fast as it should.
                        let waited = world.now().since(*given);
                        if *ret == Some(Answer::TimedOut)
                            && (waited < GIVE_UP / 3 || is_reachable(world, command.member))
                        {
                            findings.violated(&DELIVERED, text!("`{command:?}` timed out needlessly, after {waited}"));
                        }
                    }
                }
            }
        }
        for node in world.acted().iter().chain(&answered) {
            if node.0 >= self.founders && !self.last.contains_key(node) && running(world, *node).is_some() {
                findings.violated(&OBEYED, text!("the spare {} takes part without a command", Name(*node)));
            }
            let Some((_, command, true, _)) = self.last.get(node).filter(|_| world.is_up(*node)) else { continue };
            let own = running(world, *node).map(|member| member.own()).filter(|own| own.is_live());
            let follows = match command.change {
                Change::Join => own.is_some(),
                Change::Leave => own.is_none(),
                Change::Kill => running(world, *node).is_none(),
                Change::Tag(tag) => own.is_none_or(|own| own.tag == tag),
            };
            if !follows {
                let state = own.map_or("no member".into(), |own| text!("{own:?}"));
                findings.violated(&OBEYED, text!("{} acknowledged `{command:?}`, and is {state}", Name(*node)));
            }
        }
    }
}
