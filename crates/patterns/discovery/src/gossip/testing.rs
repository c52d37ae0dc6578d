//! What a test sees of members that gossip.

use super::member;
use super::view::Status;
use faultlab_core::engine::NodeId;
use faultlab_core::sim::World;

pub use super::Gossip;

/// The messages of the pattern. A test needs only the name, for `World<Msg>`.
pub type Msg = super::Msg;

/// A member that is running and has joined the group.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Member<'w> {
    /// The node, for faults such as [`World::crash`].
    pub id: NodeId,
    /// Its name, such as `n1`.
    pub name: &'w str,
    /// The members that it takes for alive, itself included.
    pub alive: Vec<&'w str>,
    /// Those that it suspects.
    pub suspected: Vec<&'w str>,
    /// Those that it takes for dead. A member that has said goodbye is not among them.
    pub dead: Vec<&'w str>,
    /// Its leader, if the members elect one.
    pub leader: Option<&'w str>,
}

/// The methods that a `World<Msg>` has in a test of `gossip`.
pub trait View: AsRef<World<Msg>> {
    /// The members that are running and have joined the group.
    fn members(&self) -> Vec<Member<'_>> {
        let world = self.as_ref();
        let inside = world.running::<member::Member>().filter(|(_, member)| member.is_inside());
        let members = inside.map(|(id, member)| {
            let with = |status: Status| {
                let all = world.actors::<member::Member>().map(|(other, _)| other);
                all.filter(|other| member.view().get(*other).status == status).map(|other| world.name(other)).collect()
            };
            Member {
                id,
                name: world.name(id),
                alive: with(Status::Alive),
                suspected: with(Status::Suspect),
                dead: with(Status::Dead),
                leader: member.leader().map(|leader| world.name(leader)),
            }
        });
        members.collect()
    }
}

impl View for World<Msg> {}
