//! Votes that are forgotten, and servers that vote twice in a term.

use crate::raft::disk::{RaftDisk, RaftWrite, Term};
use crate::raft::message::Message;
use crate::raft::server::core_of;
use crate::raft::{Msg, Store, Write};
use faultlab_core::actor::Input;
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_scenario::drawing::Step;
use faultlab_scenario::finished_exchange;

#[derive(Default)]
pub(super) struct Votes {
    voters: OrderedMap<NodeId, Voter>,
}

#[derive(Default)]
struct Voter {
    /// For whom it has voted in each term. A vote counts once it is on the disk or has reached another server: before that, a
    /// crash may undo it without harm.
    cast: OrderedMap<Term, Vec<NodeId>>,
    /// The first term in which it was free to vote after its last step.
    free_from: Term,
}

fn free_from(disk: &RaftDisk<Store>) -> Term {
    disk.term + Term::from(disk.vote.is_some())
}

impl Votes {
    pub(super) fn follow(&mut self, world: &World<Msg>, step: &mut Step) {
        for node in world.changed() {
            for write in world.became_confirmed(*node) {
                if let Write::Raft(RaftWrite::Term { term, vote: Some(candidate) }) = *write {
                    self.cast(*node, term, candidate, step);
                }
            }
        }
        let Some((node, exchange)) = finished_exchange(world) else { return };
        let Some((_, disk)) = core_of(world, node) else { return };
        let voter = self.voters.entry(node).or_default();
        let free_before = std::mem::replace(&mut voter.free_from, free_from(disk));
        match exchange.input {
            Input::Start if voter.free_from < free_before => {
                if let Some((term, candidates)) = voter.cast.range(voter.free_from..free_before).next_back()
                    && let Some(candidate) = candidates.last()
                {
                    step.key(match *candidate == node {
true => text!("{node} restarts, and has forgotten that it voted for itself in term {term}. So it can vote again in that term."),
false => text!("{node} restarts, and has forgotten that it voted for {candidate} in term {term}. So it can vote again in that term."),
});
                }
            }
            Input::Message { from, message: Msg::Raft(Message::Vote { term, granted: true, pre: false }) } => {
                let is_new = self.cast(from, term, node, step);
                if is_new && world.is_up(from) && free_from(&world.node(from).disk().raft) <= term {
                    step.key(text!("{node} gets a vote for term {term} that {from} has already forgotten in a crash."));
                }
            }
            // A candidate has voted for itself.
            Input::Message { from, message: Msg::Raft(Message::RequestVote { term, pre: false, .. }) } => {
                self.cast(from, term, from, step);
            }
            _ => {}
        }
    }

    /// Notes a vote, and returns whether it is new.
    fn cast(&mut self, voter: NodeId, term: Term, candidate: NodeId, step: &mut Step) -> bool {
        let candidates = self.voters.entry(voter).or_default().cast.entry(term).or_default();
        if candidates.contains(&candidate) {
            return false;
        }
        match candidates.last() {
            Some(first) => step.key(text!(
                "{voter} has voted twice in term {term}, for {first} and for {candidate}. A server has only one vote in a term."
            )),
            None if voter != candidate => step.routine(text!("{voter} has voted for {candidate} in term {term}.")),
            None => {}
        }
        candidates.push(candidate);
        true
    }
}
