//! How a pattern shows its state and tells its events.

use super::observer::Observer;
use faultlab_core::actor::{Exchange, Protocol};
use faultlab_core::engine::NodeId;
use faultlab_core::engine::trace::RecordId;
use faultlab_core::sim::World;
use faultlab_core::sim::fault::{Action, Fault};
use faultlab_core::sim::node_fault::NodeFault;
use faultlab_core::text;
use faultlab_report::drawing::{Drawing, Narration, Step};

/// Follows a run, and says in the pattern's own words what its state is and what happens. The run explorer and the playground show that
/// beside the cluster. [`Pattern::drawing`](super::Pattern::drawing) returns it, [`alone`](Self::alone) or [`beside`](Self::beside) a
/// painter of charts.
///
/// It only reads the world, in which [`World::last_exchange`] is available to it.
pub trait Narrator<P: Protocol>: Sized + 'static {
    /// The titles of its tables, from top to bottom. Others follow in the order in which they are first shown.
    const TABLES: &'static [&'static str] = &[];

    /// Looks at the world after an event.
    fn step(&mut self, world: &World<P>, step: &mut Step);

    /// What gathers a drawing that has only the narration.
    fn alone(self) -> Box<dyn Observer<P, Drawing>> {
        Box::new(Narrated::new(self, None))
    }

    /// What gathers the drawing of this painter, and adds the narration to it.
    fn beside(self, painter: impl Observer<P, Drawing> + 'static) -> Box<dyn Observer<P, Drawing>> {
        Box::new(Narrated::new(self, Some(Box::new(painter))))
    }
}

/// [`World::last_exchange`], unless a write has failed in it. That crashes the node, which then has not done what its handler asked for.
pub fn finished_exchange<P: Protocol>(world: &World<P>) -> Option<(NodeId, &Exchange<P>)> {
    world.last_exchange().filter(|(node, _)| world.is_up(*node))
}

/// Whether a node's timers have run too fast or too slowly, so that a time that it has waited is not the real one.
pub fn has_drifted<P: Protocol>(world: &World<P>, node: NodeId) -> bool {
    world.steady_clock(node).as_nanos() != world.now().as_nanos()
}

/// Whether a node's time of day is wrong, by a drift or a jump.
pub fn has_wrong_clock<P: Protocol>(world: &World<P>, node: NodeId) -> bool {
    world.local_clock(node).as_nanos() != world.now().as_nanos()
}

struct Narrated<P: Protocol, N> {
    narrator: N,
    narration: Narration,
    painter: Option<Box<dyn Observer<P, Drawing>>>,
    stalls: Stalls,
    last_record: Option<RecordId>,
}

impl<P: Protocol, N: Narrator<P>> Narrated<P, N> {
    fn new(narrator: N, painter: Option<Box<dyn Observer<P, Drawing>>>) -> Self {
        Self { narrator, narration: Narration::new(N::TABLES), painter, stalls: Stalls::default(), last_record: None }
    }
}

/// Narrators tell of a message when its handler sends it, but a stalled disk can hold it back for long after that.
#[derive(Default)]
struct Stalls {
    /// How many messages had left their nodes after the last step of a stall.
    sent: u64,
    /// The faults, each with a node, of which it was told that they hold messages back.
    told: Vec<(usize, NodeId)>,
}

impl Stalls {
    /// The fault and the node, if a stalled disk has held back a message of this step.
    fn holding<P: Protocol>(&mut self, world: &World<P>) -> Option<(usize, NodeId)> {
        let is_stalling = |fault: &Fault| {
            matches!(fault.action, Action::Node(_, NodeFault::Stall))
                && fault.at <= world.now()
                && fault.lasts.is_none_or(|span| world.now().since(fault.at) < span)
        };
        let mut stalls = world.faults().iter().enumerate().filter(|(_, fault)| is_stalling(fault)).peekable();
        stalls.peek()?;
        let sent = world.stats().kinds().values().map(|kind| kind.sent).sum();
        let before = std::mem::replace(&mut self.sent, sent);
        let (node, exchange) = finished_exchange(world)?;
        if world.unconfirmed(node) == 0 || sent - before >= exchange.sent().count() as u64 {
            return None;
        }
        let (fault, _) = stalls.find(|(fault, _)| world.fault_targets(*fault).iter().any(|it| it.contains(&node)))?;
        Some((fault, node))
    }

    /// Tells of it the first time, and again whenever the narrator has said something that may sound as if a message had left.
    fn tell(&mut self, (fault, node): (usize, NodeId), has_narrator_spoken: bool, step: &mut Step) {
        let sentence = text!("The disk of {node} is stalled, so what it sends after a write cannot leave yet.");
        if !self.told.contains(&(fault, node)) {
            self.told.push((fault, node));
            step.key(sentence);
        } else if has_narrator_spoken {
            step.routine(sentence);
        }
    }
}

impl<P: Protocol, N: Narrator<P>> Observer<P, Drawing> for Narrated<P, N> {
    fn step(&mut self, world: &World<P>) {
        if let Some(painter) = &mut self.painter {
            painter.step(world);
        }
        // A timer of a paused node leaves no record and changes nothing. A sentence would be shown at the time of an earlier step.
        if self.last_record.replace(world.last_record()) == Some(world.last_record()) {
            return;
        }
        let sentences = self.narration.events.len();
        let Some(mut step) = self.narration.at(world.now(), world.last_record()) else { return };
        self.narrator.step(world, &mut step);
        let has_narrator_spoken = self.narration.events.len() > sentences;
        if let Some(stall) = self.stalls.holding(world)
            && let Some(mut step) = self.narration.at(world.now(), world.last_record())
        {
            self.stalls.tell(stall, has_narrator_spoken, &mut step);
        }
    }

    fn finish(self: Box<Self>, world: &World<P>) -> Drawing {
        let mut drawing = self.painter.map_or_else(|| Drawing::new("state", ""), |painter| painter.finish(world));
        drawing.narration = self.narration;
        drawing.narration.name_nodes(&|node| (node.index() < world.len()).then(|| world.name(node).to_owned()));
        drawing
    }
}
