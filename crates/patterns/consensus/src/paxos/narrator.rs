//! A run in plain words: the promises and votes of the acceptors, and what is chosen.

use super::acceptor::Acceptor;
use super::message::{Msg, Proposal};
use super::properties::Tally;
use faultlab_core::engine::NodeId;
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_scenario::drawing::{Cell, Ink, Step};
use faultlab_scenario::{Narrator, finished_exchange};

const ACCEPTORS: &str = "Acceptors, in their latest slot";
const CHOSEN: &str = "Chosen";

pub(super) struct Ballots(pub(super) Tally);

/// Each value has a colour of its own.
fn ink(value: char) -> Ink {
    Ink::Series(value as usize % 8)
}

fn acceptor_cells(acceptor: &Acceptor) -> Vec<Cell> {
    let Some((slot, record)) = acceptor.slots.last_key_value() else { return vec![Cell::new("empty", Ink::Quiet)] };
    let vote = match record.accepted {
        Some(Proposal { ballot, value }) => Cell::new(text!("accepted {value} in ballot {ballot}"), ink(value)),
        None => Cell::new("accepted nothing", Ink::Quiet),
    };
    let promise = Cell::new(text!("promised {}", record.promised), Ink::Plain);
    vec![Cell::new(text!("slot {slot}"), Ink::Quiet), promise, vote]
}

/// Tells the first message that a node has sent in this step. A proposer sends the same to all.
fn tell(node: NodeId, sent: &Msg, step: &mut Step) {
    step.routine(match *sent {
        Msg::Prepare(slot, ballot) => text!("{node} prepares ballot {ballot} for slot {slot}."),
        Msg::Promise(_, ballot, None) => text!("{node} promises ballot {ballot}, and reports no vote."),
        Msg::Promise(_, ballot, Some(vote)) => {
            text!("{node} promises ballot {ballot}, and reports {} from ballot {}.", vote.value, vote.ballot)
        }
        Msg::Accept(_, Proposal { ballot, value }) => text!("{node} proposes {value} in ballot {ballot}."),
        Msg::Accepted(_, ballot) => text!("{node} accepts the proposal of ballot {ballot}."),
        Msg::Rejected(_, ballot, rival) => text!("{node} rejects ballot {ballot}, because it has promised {rival}."),
    });
}

impl Narrator<Msg> for Ballots {
    const TABLES: &[&str] = &[ACCEPTORS, CHOSEN];

    fn step(&mut self, world: &World<Msg>, step: &mut Step) {
        for (id, acceptor) in world.actors::<Acceptor>() {
            let cells = if world.is_up(id) { acceptor_cells(acceptor) } else { vec![Cell::new("down", Ink::Quiet)] };
            step.show(ACCEPTORS, id.to_string(), cells);
        }
        if let Some((node, exchange)) = finished_exchange(world)
            && let Some((_, sent)) = exchange.sent().next()
        {
            tell(node, sent, step);
        }
        for (slot, Proposal { ballot, value }) in self.0.count(world) {
            let cell = if let Some([first, _, ..]) = self.0.chosen.get(&slot).map(Vec::as_slice) {
                step.harm(text!("Ballot {ballot} chooses {value} for slot {slot}, although {first} was chosen."));
                Cell::new(text!("both {first} and {value}"), Ink::Wrong)
            } else {
                step.key(text!("A majority has accepted ballot {ballot}, so {value} is chosen for slot {slot}."));
                Cell::new(value.to_string(), ink(value))
            };
            step.show(CHOSEN, "last choice", vec![Cell::new(text!("slot {slot}"), Ink::Quiet), cell]);
        }
    }
}
