//! What a test sees of a model and the clients that train it.

use super::client::Client;
use faultlab_core::sim::World;

pub use super::Federated;

/// The messages of the pattern. A test needs only the name, for `World<Msg>`.
pub type Msg = super::message::Msg;

/// The model on the disk of the server.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct Model<'w> {
    /// How many new models the server has made.
    pub version: u32,
    /// The round that has begun. Rounds that were discarded count too.
    pub round: u64,
    /// The Euclidean length of its weights. It grows without bound if training diverges.
    pub norm: f64,
    /// The clients whose updates the last round has added to it.
    pub contributors: Vec<&'w str>,
}

/// The methods that a `World<Msg>` has in a test of `federated`.
pub trait View: AsRef<World<Msg>> {
    /// The latest durable model.
    fn model(&self) -> Model<'_> {
        let world = self.as_ref();
        let checkpoint = world.confirmed(world.id_of("server"));
        Model {
            version: checkpoint.version,
            round: checkpoint.round,
            norm: checkpoint.model.norm(),
            contributors: checkpoint.used.iter().map(|(client, _)| world.name(*client)).collect(),
        }
    }

    /// The clients that are training.
    fn training(&self) -> Vec<&str> {
        let world = self.as_ref();
        let training = world.running::<Client>().filter(|(_, client)| client.is_training());
        training.map(|(id, _)| world.name(id)).collect()
    }
}

impl View for World<Msg> {}
