//! What federated training promises: the right aggregate, privacy, progress, and a model that learns.

mod aggregation;
mod learning;
mod privacy;
mod progress;

pub(super) use aggregation::Aggregation;
pub(super) use learning::Learning;
pub(super) use privacy::Privacy;
pub(super) use progress::Progress;

use super::message::{Checkpoint, Msg, SERVER};
use faultlab_core::sim::World;

/// Notices each new checkpoint of the server.
#[derive(Default)]
pub(super) struct Checkpoints {
    last: Checkpoint,
}

impl Checkpoints {
    /// If the last event has made a new model: the checkpoint before it, and the new one.
    pub(super) fn new_model<'w>(&mut self, world: &'w World<Msg>) -> Option<(Checkpoint, &'w Checkpoint)> {
        let now = world.node(SERVER).disk();
        if (now.round, now.version) == (self.last.round, self.last.version) {
            return None;
        }
        let before = std::mem::replace(&mut self.last, now.clone());
        (now.version > before.version).then_some((before, now))
    }
}
