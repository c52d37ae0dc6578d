//! How a pattern shows its state and tells its events.

use super::observer::Observer;
use faultlab_core::actor::Protocol;
use faultlab_core::sim::World;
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
        Box::new(Narrated { narrator: self, narration: Narration::new(Self::TABLES), painter: None })
    }

    /// What gathers the drawing of this painter, and adds the narration to it.
    fn beside(self, painter: impl Observer<P, Drawing> + 'static) -> Box<dyn Observer<P, Drawing>> {
        Box::new(Narrated { narrator: self, narration: Narration::new(Self::TABLES), painter: Some(Box::new(painter)) })
    }
}

struct Narrated<P: Protocol, N> {
    narrator: N,
    narration: Narration,
    painter: Option<Box<dyn Observer<P, Drawing>>>,
}

impl<P: Protocol, N: Narrator<P>> Observer<P, Drawing> for Narrated<P, N> {
    fn step(&mut self, world: &World<P>) {
        if let Some(painter) = &mut self.painter {
            painter.step(world);
        }
        if let Some(mut step) = self.narration.at(world.now(), world.last_record()) {
            self.narrator.step(world, &mut step);
        }
    }

    fn finish(self: Box<Self>, world: &World<P>) -> Drawing {
        let mut drawing = self.painter.map_or_else(|| Drawing::new("state", ""), |painter| painter.finish(world));
        drawing.narration = self.narration;
        drawing.narration.name_nodes(&|node| (node.index() < world.len()).then(|| world.name(node).to_owned()));
        drawing
    }
}
