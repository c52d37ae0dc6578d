//! What the store keeps: the desired state of clusters, their members and volumes, and the lease of the operators.

use faultlab_core::engine::NodeId;

/// The number of a change. Each change of the store has the next one, and an object's version is that of its last change.
pub type Revision = u64;

/// Tells an object from a later one with the same name: the revision that made it.
pub type Uid = u64;

/// The name of an object.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Key {
    /// A cluster, by its number.
    Cluster(u32),
    /// The lease that the leading operator holds.
    Lease,
    /// A member: its cluster, its slot in there, and a number that is 0 if the name follows from the slot.
    Member(u32, u32, u64),
    /// The volume of a slot: the cluster and the slot.
    Volume(u32, u32),
}

impl Key {
    /// The cluster that the object is or belongs to.
    pub fn cluster(self) -> Option<u32> {
        match self {
            Self::Cluster(cluster) | Self::Member(cluster, ..) | Self::Volume(cluster, _) => Some(cluster),
            Self::Lease => None,
        }
    }

    /// The slot of a member or a volume.
    pub fn slot(self) -> Option<u32> {
        match self {
            Self::Member(_, slot, _) | Self::Volume(_, slot) => Some(slot),
            Self::Cluster(_) | Self::Lease => None,
        }
    }
}

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Object {
    pub key: Key,
    /// Which object of this name it is.
    pub uid: Uid,
    /// Its last change.
    pub version: Revision,
    /// The cluster that it belongs to, by its [`Uid`]; 0 if none.
    pub owner: Uid,
    /// Whether it is to go, as soon as nothing holds it any more.
    pub deleting: bool,
    pub body: Body,
}

/// What an object says.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Body {
    Cluster(Spec, Status),
    Lease(Lease),
    Member(Member),
    Volume,
}

/// The desired state of a cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Spec {
    pub members: u32,
    /// Which release they run.
    pub release: u32,
    /// The operation that changed the desired state last.
    pub by: u64,
}

/// What the operator notes about a cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Status {
    /// The finalizer: whether the cluster must stay until the operator has cleaned up.
    pub held: bool,
    /// How many slots the cluster has. What lies beyond may be deleted.
    pub size: u32,
    /// The member that is being replaced, because it runs an old release; 0 if none.
    pub replacing: Uid,
    /// The members and the release that were reported as ready last.
    pub ready: (u32, u32),
    /// How often the status was written without need: see [`Bug::StatusHeartbeat`](super::Bug::StatusHeartbeat).
    pub beats: u64,
}

/// Who leads.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Lease {
    /// The operator that leads.
    pub holder: NodeId,
    /// How often the lease has changed hands.
    pub turns: u64,
    /// How often this holder has renewed it.
    pub renewals: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Member {
    pub host: NodeId,
    /// The release that it runs.
    pub release: u32,
    /// Whether its host has reported it as running.
    pub ready: bool,
}

impl Object {
    /// Desired state and status, if it is a cluster.
    pub fn cluster(&self) -> Option<(Spec, Status)> {
        if let Body::Cluster(spec, status) = self.body { Some((spec, status)) } else { None }
    }

    /// The member, if it is one.
    pub fn member(&self) -> Option<Member> {
        if let Body::Member(member) = self.body { Some(member) } else { None }
    }

    /// The lease, if it is that.
    pub fn lease(&self) -> Option<Lease> {
        if let Body::Lease(lease) = self.body { Some(lease) } else { None }
    }
}
