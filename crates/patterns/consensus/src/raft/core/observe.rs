//! What hosts and properties may see of a core.

use super::log::Index;
use super::membership::Membership;
use super::{Core, Role, StateMachine};
use faultlab_core::actor::OpId;
use faultlab_core::engine::{LocalTime, NodeId};

impl<S: StateMachine> Core<S> {
    /// A word for the role: `follower`, `pre-candidate`, `candidate` or `leader`; `learner` and `standby` for servers
    /// without a vote.
    pub fn role(&self) -> &'static str {
        match self.role {
            Role::Follower { .. } if !self.may_lead() => {
                if self.parts().learners.and(self.own()).is_empty() {
                    "standby"
                } else {
                    "learner"
                }
            }
            Role::Follower { .. } => "follower",
            Role::PreCandidate { .. } => "pre-candidate",
            Role::Candidate { .. } => "candidate",
            Role::Leader(_) => "leader",
        }
    }

    /// Whether this server takes itself for the leader of the term on its disk.
    pub fn leads(&self) -> bool {
        matches!(self.role, Role::Leader(_))
    }

    /// Up to which index this server knows the log to be committed.
    pub fn commit(&self) -> Index {
        self.commit
    }

    /// Up to which index this server has applied the log.
    pub fn applied(&self) -> Index {
        self.applied
    }

    /// The replicated state, as far as it has been applied.
    pub fn machine(&self) -> &S {
        self.replica.machine()
    }

    /// All servers that may ever take part, in ascending order.
    pub fn members(&self) -> &[NodeId] {
        &self.members
    }

    /// The index of the membership in force, and of the one before it; 0 for the first.
    pub fn membership_indices(&self) -> (Index, Index) {
        self.memberships.last_two()
    }

    /// The membership in force.
    pub(crate) fn membership(&self) -> Membership {
        self.parts().named(&self.members)
    }

    /// All servers that have a vote now, in ascending order.
    pub fn electors(&self) -> Vec<NodeId> {
        let mut electors = Vec::with_capacity(self.members.len());
        for slot in self.parts().electors().iter() {
            electors.push(self.members[slot]);
        }
        electors
    }

    /// Whether this server asks to be elected for the term on its disk.
    pub fn is_candidate(&self) -> bool {
        matches!(self.role, Role::Candidate { .. })
    }

    /// Whether it asks because a leader told it to.
    pub fn was_told_to_campaign(&self) -> bool {
        matches!(self.role, Role::Candidate { told: true, .. })
    }

    /// Whether this server neither leads nor asks to.
    pub fn is_follower(&self) -> bool {
        matches!(self.role, Role::Follower { .. })
    }

    /// The change of the members that this leader has been asked for and has not finished, and since when newcomers catch up, if they
    /// still do.
    pub fn change_under_way(&self) -> Option<(OpId, Option<LocalTime>)> {
        let Role::Leader(leader) = &self.role else { return None };
        leader.change.as_ref().map(|change| (change.op, change.learns_since()))
    }

    /// The transfer of the leadership that this leader has been asked for and has not finished.
    pub fn transfer_under_way(&self) -> Option<OpId> {
        let Role::Leader(leader) = &self.role else { return None };
        leader.transfer.map(|transfer| transfer.op)
    }

    /// When this server last heard from the leader that it follows, by its own clock.
    pub fn heard_leader(&self) -> Option<LocalTime> {
        match self.role {
            Role::Follower { leader: Some(_), heard } => Some(heard),
            _ => None,
        }
    }

    /// The leader as far as this server knows, for clients that asked the wrong one.
    pub fn leader_hint(&self) -> Option<NodeId> {
        match self.role {
            Role::Follower { leader, .. } => leader,
            _ => None,
        }
    }
}
