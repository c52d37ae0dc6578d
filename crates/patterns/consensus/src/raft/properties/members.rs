//! What must be true while the members change, watched from outside.
//!
//! As [`Safety`](super::Safety), it looks at one server when an event changed it, and at no more than its role,
//! its term and the memberships in its log.

use super::watch::{Look, Watcher};
use crate::raft::StateMachine;
use crate::raft::disk::{Content, Index, Term};
use faultlab_check::{Findings, Kind, Property};
use faultlab_core::actor::Protocol;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::engine::{NodeId, Span};
use faultlab_core::text;
use std::mem;

const ONE_AT_A_TIME: &str = "one-change-at-a-time";
const OWN_FIRST: &str = "own-entry-before-change";
const UNDISTURBED: &str = "removed-servers-disturb-nobody";
const CONTENT: &str = "followers-keep-a-leader-that-works";
const COMPLETED: &str = "membership-changes-are-completed";

/// A server as it was when it was last looked at.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
struct Seen {
    term: Term,
    /// The index of the membership in force.
    membership: Index,
}

/// Watches the members of a cluster.
#[derive(Clone, Debug, Hash)]
pub struct Members {
    /// For how long a server that has heard its leader must not listen to candidates; `None` if it may always listen.
    patience: Option<Span>,
    servers: Vec<Seen>,
    /// The latest membership that is committed, and its index; `None` while it is the first.
    committed: Option<(Index, Vec<NodeId>)>,
    /// Who asked of its own accord to be elected in which term.
    candidates: OrderedMap<Term, Vec<NodeId>>,
    /// The terms that a server has adopted, or that a leader asked for. Only the first server to adopt a term must have heard
    /// of it from a candidate. All servers listen to a candidate that a leader told to call an election.
    taken_over: OrderedSet<Term>,
    /// Whether a server has ever had a membership in its log.
    changed: bool,
}

impl Members {
    /// A watcher of who takes part. With `check_quorum`, the servers' `patience` is the least election timeout.
    pub fn new(patience: Option<Span>) -> Self {
        Self {
            patience,
            servers: Vec::new(),
            committed: None,
            candidates: OrderedMap::new(),
            taken_over: OrderedSet::new(),
            changed: false,
        }
    }

    /// A leader changed the members.
    fn look_at_change<P: Protocol, S: StateMachine>(look: &Look<P, S>, findings: &mut Findings) {
        let Look { core, disk, .. } = look;
        let (name, (membership, before_it)) = (look.name(), core.membership_indices());
        if before_it > core.commit() {
            let text =
                text!("{name} appended a membership at {membership} while the one at {before_it} was not committed");
            findings.broken(ONE_AT_A_TIME, text);
        }
        if disk.term_at(core.commit()) != Some(disk.term) {
            let text = text!(
                "{name} appended a membership at {membership} and had committed nothing of its term, {}",
                disk.term
            );
            findings.broken(OWN_FIRST, text);
        }
    }

    /// The membership in force is committed, and so is an entry of the leader's own term: then the next step is taken at once.
    fn look_at_completion<P: Protocol, S: StateMachine>(look: &Look<P, S>, findings: &mut Findings) {
        let Look { core, disk, node, .. } = look;
        let (at, _) = core.membership_indices();
        if at == 0 || at > core.commit() || disk.term_at(core.commit()) != Some(disk.term) {
            return;
        }
        let Some(Content::Membership(membership)) = disk.entry(at).map(|entry| &entry.content) else { return };
        if !membership.outgoing.is_empty() {
            let text = text!("{} leads on with the joint membership at {at}, which is committed", look.name());
            findings.broken(COMPLETED, text);
        } else if !membership.voters.contains(node) {
            let text = text!("{} leads on, although entry {at}, which is committed, removed it", look.name());
            findings.broken(COMPLETED, text);
        }
    }

    /// A server took over a term that it did not begin itself. If it ever did anything but follow, an answer to what it asked
    /// then may come at any time, and any answer of a later term deposes its leader, rightly.
    fn look_at_term<P: Protocol, S: StateMachine>(&self, look: &Look<P, S>, findings: &mut Findings) {
        let (Some(patience), Some(heard)) = (self.patience, look.heard.filter(|_| !look.asked)) else { return };
        let term = look.disk.term;
        let Some(candidates) = self.candidates.get(&term) else { return };
        let content = look.world.local_clock(look.node).since(heard) < patience;
        // A server that is to be the only voter elects itself, and the others hear of it as its followers.
        if content && !self.changed {
            let (name, by) = (look.name(), &look.world.info(candidates[0]).name);
            let text = text!("{name} had just heard its leader, and gave it up for term {term}, begun by {by}");
            findings.broken(CONTENT, text);
        }
        let Some((_, members)) = &self.committed else { return };
        let strangers = candidates.iter().all(|candidate| !members.contains(candidate));
        if content && strangers && members.contains(&look.node) {
            let (name, by) = (look.name(), &look.world.info(candidates[0]).name);
            let text = text!(
                "{name} had just heard its leader, and gave it up for term {term}, begun by {by}, which had been removed"
            );
            findings.broken(UNDISTURBED, text);
        }
    }
}

impl<P: Protocol, S: StateMachine> Watcher<P, S> for Members {
    fn claims(&self) -> Vec<Property> {
        vec![
            Property {
                name: ONE_AT_A_TIME,
                claim: "A leader starts a membership change only after the previous one is committed",
                why: "Majorities of two memberships that are two changes apart need not share a server.",
                kind: Kind::Always,
            },
            Property {
                name: OWN_FIRST,
                claim: "A leader starts a membership change only after it has committed an entry of its own term",
                why: "Until then a change of its predecessor may still take effect, and the two majorities need not share a server.",
                kind: Kind::Always,
            },
            Property {
                name: UNDISTURBED,
                claim: "With `check_quorum`, a member that has always been a follower and has just heard from its leader does not abandon it for a removed server",
                why: "A removed server may not know that it was removed, and keeps starting elections.",
                kind: Kind::Always,
            },
            Property {
                name: CONTENT,
                claim: "With `check_quorum`, and until the members change, a server that has always been a follower and has just heard from its leader takes part in no election that the leader did not call",
                why: "Otherwise one server that lost contact interrupts the service for all others, and leases are void.",
                kind: Kind::Always,
            },
            Property {
                name: COMPLETED,
                claim: "Once a joint membership is committed, its leader appends the next one; once a leader's removal is committed, it leads no more",
                why: "A joint membership needs two majorities for everything. A leader that was removed does not count itself, and may be switched off.",
                kind: Kind::Always,
            },
        ]
    }

    fn look(&mut self, look: &Look<P, S>, findings: &mut Findings) {
        let Look { world, node, core, disk, restarted, .. } = *look;
        if self.servers.len() <= node.index() {
            self.servers.resize(world.len(), Seen::default());
        }
        let (membership, _) = core.membership_indices();
        self.changed |= membership > 0;
        let now = Seen { term: disk.term, membership };
        let before = mem::replace(&mut self.servers[node.index()], now);
        let newest = self.committed.as_ref().is_none_or(|(at, _)| *at < membership);
        if (1..=core.commit()).contains(&membership) && newest {
            self.committed = Some((membership, core.electors()));
        }
        if core.leads() && membership > before.membership && !restarted {
            Self::look_at_change(look, findings);
        }
        if core.leads() && membership > 0 {
            Self::look_at_completion(look, findings);
        }
        if now.term <= before.term || self.patience.is_none() {
            return;
        }
        if core.is_candidate() {
            if core.was_told_to_campaign() {
                self.taken_over.insert(now.term);
            }
            self.candidates.entry(now.term).or_default().push(node);
        } else if self.taken_over.insert(now.term) && !restarted {
            self.look_at_term(look, findings);
        }
    }
}
