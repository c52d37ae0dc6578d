//! Why a server changes its role.

use crate::raft::disk::Term;
use crate::raft::message::{CoreTimer, Message};
use crate::raft::{Core, Msg, Store, Timer};
use faultlab_core::actor::Input;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::engine::{NodeId, Text};
use faultlab_core::text;
use faultlab_scenario::drawing::Step;

#[derive(Default)]
pub(super) struct Roles {
    servers: OrderedMap<NodeId, Seen>,
    /// The first leader of each term.
    leaders: OrderedMap<Term, NodeId>,
}

/// A server after its last step.
#[derive(Default)]
struct Seen {
    /// Empty before its first start.
    role: &'static str,
    term: Term,
    /// The others that have granted the vote or pre-vote for which it asks now. The server's own count may be wrong.
    supporters: OrderedSet<NodeId>,
}

/// What the votes for a server amount to.
enum Tally {
    Alone,
    Majority { votes: usize, voters: usize },
    BothMajorities,
    TooFew { votes: usize, voters: usize },
}

impl Roles {
    pub(super) fn follow(&mut self, node: NodeId, core: &Core<Store>, term: Term, input: &Input<Msg>, step: &mut Step) {
        let seen = self.servers.entry(node).or_default();
        let role = core.role();
        seen.count(input);
        // Pre-votes and the votes of an earlier term elect nobody.
        if *input == Input::Timer(Timer::Raft(CoreTimer::Election)) || core.leads() && term != seen.term {
            seen.supporters.clear();
        }
        if role != seen.role && !seen.role.is_empty() {
            step.key(seen.explain(node, core, term, input));
        } else if core.is_candidate() && term != seen.term {
            step.routine(text!("{node} has not won its election, and calls another one for term {term}."));
        }
        if role != seen.role || term != seen.term {
            seen.supporters.clear();
            if core.leads()
                && let first = *self.leaders.entry(term).or_insert(node)
                && first != node
            {
                step.harm(text!(
                    "Term {term} has had two leaders, {first} and {node}. Raft allows only one in a term."
                ));
            }
        }
        seen.role = role;
        seen.term = term;
    }
}

impl Seen {
    fn count(&mut self, input: &Input<Msg>) {
        let Input::Message { from, message: Msg::Raft(Message::Vote { term, granted: true, pre }) } = *input else {
            return;
        };
        let is_asked_for = match self.role {
            "pre-candidate" => pre && term == self.term + 1,
            "candidate" => !pre && term == self.term,
            _ => false,
        };
        if is_asked_for {
            self.supporters.insert(from);
        }
    }

    fn tally(&self, node: NodeId, core: &Core<Store>) -> Tally {
        let votes_among = |set: &[NodeId]| set.iter().filter(|it| **it == node || self.supporters.contains(it)).count();
        let wins = |set: &[NodeId]| set.is_empty() || 2 * votes_among(set) > set.len();
        let members = core.membership();
        let electors = core.electors();
        let votes = votes_among(&electors);
        let voters = electors.len();
        if electors == [node] {
            Tally::Alone
        } else if !wins(&members.voters) || !wins(&members.outgoing) {
            Tally::TooFew { votes, voters }
        } else if members.outgoing.is_empty() {
            Tally::Majority { votes, voters }
        } else {
            Tally::BothMajorities
        }
    }

    /// Why the server has another role than it had.
    fn explain(&self, node: NodeId, core: &Core<Store>, term: Term, input: &Input<Msg>) -> Text {
        match (self.role, core.role()) {
            (_, "leader") => self.explain_victory(node, core, term),
            (_, "candidate") => self.explain_candidacy(node, core, term, input),
            (_, "pre-candidate") if core.electors() == [node] => {
                text!("{node} has no leader when its election timeout ends, and prepares an election.")
            }
            ("candidate", "pre-candidate") => text!(
                "{node} has not won the election for term {term} in time. It asks the others whether they would vote for it in a new one."
            ),
            (_, "pre-candidate") => text!(
                "{node} has not heard from a leader within its election timeout. It asks the others whether they would vote for it."
            ),
            ("leader" | "candidate" | "pre-candidate", _) => self.explain_retreat(node, term, input),
            (_, "learner") => text!("{node} becomes a learner: its log lists it as a member without a vote."),
            (_, "standby") => text!("{node} stands by: its log does not list it as a member."),
            _ if core.electors().contains(&node) => {
                text!("{node} becomes a follower: its log lists it as a member with a vote.")
            }
            _ => text!("{node} is a follower until it learns that the loss of its right to vote is committed."),
        }
    }

    fn explain_victory(&self, node: NodeId, core: &Core<Store>, term: Term) -> Text {
        match self.tally(node, core) {
            Tally::Alone => text!("{node} is the only server with a vote, and becomes the leader for term {term}."),
            Tally::Majority { votes, voters } => {
                text!("{node} has {votes} of {voters} votes, a majority, and becomes the leader for term {term}.")
            }
            Tally::BothMajorities => text!(
                "{node} has a majority of both the old and the new members, and becomes the leader for term {term}."
            ),
            Tally::TooFew { votes, voters } => text!(
                "{node} makes itself the leader for term {term} with only {votes} of {voters} votes, which is not enough."
            ),
        }
    }

    fn explain_candidacy(&self, node: NodeId, core: &Core<Store>, term: Term, input: &Input<Msg>) -> Text {
        match (input, self.tally(node, core)) {
            (Input::Message { from, message: Msg::Raft(Message::TimeoutNow { .. }) }, _) => {
                text!("{from} hands over to {node}, which calls an election for a new term of office, term {term}.")
            }
            (Input::Timer(_), _) => text!(
                "{node} has not heard from a leader within its election timeout. It calls an election for a new term of office, term {term}."
            ),
            (_, Tally::Majority { votes, voters }) => text!(
                "{votes} of {voters} servers would vote for {node}, so it calls an election for a new term of office, term {term}."
            ),
            _ => text!("{node} expects to win, so it calls an election for a new term of office, term {term}."),
        }
    }

    /// Why the server no longer leads, or no longer asks to.
    fn explain_retreat(&self, node: NodeId, term: Term, input: &Input<Msg>) -> Text {
        let has_led = self.role == "leader";
        let own = self.term;
        match input {
            Input::Start if has_led => {
                text!("{node} restarts, and no longer leads: a role does not survive a crash.")
            }
            Input::Start => text!("{node} restarts, and no longer asks for votes: a role does not survive a crash."),
            Input::Timer(Timer::Raft(CoreTimer::Quorum)) => {
                text!("{node} has not heard from a majority of the servers in time, so it steps down as leader.")
            }
            Input::Message { from, .. } if has_led && term > own => text!(
                "{node} learns from {from} that term {term} has begun. It was elected only for term {own}, so it steps down."
            ),
            // A leader has no other reason left.
            _ if has_led => {
                text!("{node} has committed its own removal from the voters, so it steps down as leader.")
            }
            Input::Message { from, message: Msg::Raft(Message::Append { .. } | Message::InstallSnapshot { .. }) } => {
                text!("{node} hears from {from}, the leader for term {term}. It stops asking for votes, and follows.")
            }
            Input::Message { from, .. } => {
                text!("{node} learns from {from} that the newer term {term} has begun, so it stops asking for votes.")
            }
            _ => text!("{node} has no vote any more, so it stops asking for votes."),
        }
    }
}
