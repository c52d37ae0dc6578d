//! A run in plain words. Each request stands for a payment, because a reader sees at once what is wrong with paying twice.

use super::message::{Answer, Msg, RequestId, Timer, Write};
use super::server::Server;
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::actor::{Exchange, Input};
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_scenario::drawing::{Cell, Ink, Step};
use faultlab_scenario::{Narrator, finished_exchange};

const BILLS: &str = "Bills, if each request costs $10";
const LATEST: &str = "The latest request of each client";
const PRICE: u64 = 10;

/// What a client has ordered, and what it was charged.
#[derive(Default)]
struct Bill {
    requests: Vec<Request>,
    charges: u64,
    /// Charges for a request that was paid already, or that was never made.
    wrong_charges: u64,
}

struct Request {
    id: RequestId,
    text: u64,
    sendings: u64,
    executions: u64,
    /// Whether the client got its reply, once it no longer waits.
    is_answered: Option<bool>,
    has_wrong_reply: bool,
}

#[derive(Default)]
pub(super) struct Payments {
    bills: OrderedMap<NodeId, Bill>,
    /// How many requests the server had executed since its start.
    executions: u64,
}

impl Payments {
    /// Tells of a request that the server has answered from its memory, or ignored.
    fn serve(&mut self, server: &Server, is_syncing: bool, exchange: &Exchange<Msg>, step: &mut Step) {
        let before = std::mem::replace(&mut self.executions, server.executions());
        let Input::Message { from: client, message: Msg::Request { id, .. } } = exchange.input else { return };
        let bill = self.bills.entry(client).or_default();
        let Some(place) = bill.place_of(id).filter(|_| server.executions() == before) else { return };
        let number = place + 1;
        step.key(match (bill.requests[place].executions, exchange.sent().next()) {
            // An execution is told only when it is on the disk.
            (0, Some(_)) if is_syncing => {
                text!("The server has already begun request {number} of {client}, and does not begin it again.")
            }
            (0, Some(_)) => {
                text!("The server mistakes request {number} of {client} for an earlier one, and sends the old reply.")
            }
            (0, None) => {
                text!("The server takes request {number} of {client} for an old one, and does not execute it.")
            }
            _ => text!("The server recognises request {number} of {client}, and does not execute it again."),
        });
    }
}

impl Bill {
    fn place_of(&self, id: RequestId) -> Option<usize> {
        self.requests.iter().rposition(|request| request.id == id)
    }

    fn charge(&mut self, client: NodeId, id: RequestId, text: u64, step: &mut Step) {
        self.charges += 1;
        let Some(place) = self.place_of(id) else {
            self.wrong_charges += 1;
            return step.harm(text!("The server executes a damaged request, which {client} never made."));
        };
        let number = place + 1;
        self.requests[place].executions += 1;
        if self.requests[place].executions > 1 {
            self.wrong_charges += 1;
            step.harm(text!("The server executes request {number} again, and charges {client} $10 too much."));
        } else if self.requests[place].text != text {
            step.harm(text!("The server executes request {number} of {client}, which was damaged on its way."));
        } else {
            step.routine(text!("The server executes request {number}, and charges {client} $10."));
        }
    }

    fn send(&mut self, client: NodeId, id: RequestId, text: u64, is_retry: bool, step: &mut Step) {
        if !is_retry || self.requests.is_empty() {
            self.requests.push(Request {
                id,
                text,
                sendings: 0,
                executions: 0,
                is_answered: None,
                has_wrong_reply: false,
            });
        }
        let number = self.requests.len();
        let request = &mut self.requests[number - 1];
        request.sendings += 1;
        match (request.sendings, request.executions) {
            (1, _) => step.routine(text!("{client} sends request {number}.")),
            (_, 0) => step.key(text!("{client} gets no reply in time, and sends request {number} again.")),
            _ => step.key(text!(
                "The server has executed request {number}, but the reply has not reached {client}. So {client} sends the request again."
            )),
        }
    }

    fn end(&mut self, client: NodeId, answer: Option<&Answer>, step: &mut Step) {
        let number = self.requests.len();
        let Some(request) = self.requests.last_mut().filter(|request| request.is_answered.is_none()) else { return };
        request.is_answered = Some(matches!(answer, Some(Answer::Echoed(_))));
        match (answer, request.executions) {
            (Some(Answer::Echoed(_)), 0) => {
                request.has_wrong_reply = true;
                step.harm(text!("{client} gets a reply to request {number}, which the server has not executed."));
            }
            (Some(Answer::Echoed(text)), _) if *text != request.text => {
                request.has_wrong_reply = true;
                step.harm(text!("{client} accepts a wrong reply to request {number}: it does not echo what was sent."));
            }
            (Some(Answer::Echoed(_)), _) => step.routine(text!("{client} gets the reply to request {number}.")),
            (Some(Answer::NoReply), 0) => {
                step.key(text!("{client} gives up on request {number}, which the server has not executed."));
            }
            (Some(Answer::NoReply), _) => {
                step.key(text!("{client} gives up on request {number}, although the server has executed it."));
            }
            (None, _) => {}
        }
    }

    fn show(&self, client: NodeId, step: &mut Step) {
        let name = client.to_string();
        let mut bill = vec![
            Cell::new(text!("ordered for ${}", PRICE * self.requests.len() as u64), Ink::Plain),
            Cell::new(text!("charged ${}", PRICE * self.charges), Ink::Plain),
        ];
        if self.wrong_charges > 0 {
            bill.push(Cell::new(text!("${} too much", PRICE * self.wrong_charges), Ink::Wrong));
            // Without these, the sums would seem not to add up.
            let uncharged = self.requests.len() as u64 + self.wrong_charges - self.charges;
            if uncharged > 0 {
                bill.push(Cell::new(text!("${} of orders not charged", PRICE * uncharged), Ink::Pending));
            }
        }
        step.show(BILLS, &name, bill);
        step.show(LATEST, &name, self.requests.last().map_or_else(Vec::new, |it| it.cells(self.requests.len())));
    }
}

impl Request {
    fn cells(&self, number: usize) -> Vec<Cell> {
        let mut cells = vec![Cell::new(text!("request {number}"), Ink::Plain)];
        if self.sendings > 1 {
            cells.push(Cell::new(text!("sent {} times", self.sendings), Ink::Pending));
        }
        cells.push(match self.executions {
            0 => Cell::new("not executed", Ink::Quiet),
            1 => Cell::new("executed once", Ink::Done),
            times => Cell::new(text!("executed {times} times"), Ink::Wrong),
        });
        cells.push(match self.is_answered {
            None => Cell::new("no reply yet", Ink::Pending),
            Some(true) if self.has_wrong_reply => Cell::new("wrong reply", Ink::Wrong),
            Some(true) => Cell::new("answered", Ink::Done),
            Some(false) => Cell::new("given up", Ink::Pending),
        });
        cells
    }
}

impl Narrator<Msg> for Payments {
    const TABLES: &[&str] = &[BILLS, LATEST];

    fn step(&mut self, world: &World<Msg>, step: &mut Step) {
        // A crash undoes an execution that is not on the disk yet, so only those on the disk are charges.
        for write in world.changed().iter().flat_map(|node| world.became_confirmed(*node)) {
            if let Write::Executed { client, id, text } = *write {
                let bill = self.bills.entry(client).or_default();
                bill.charge(client, id, text, step);
                bill.show(client, step);
            }
        }
        // An answer can make room for the next request in the same step, so it comes first.
        for event in world.history() {
            if let HistoryEvent::Return { client, ret, .. } = event {
                let bill = self.bills.entry(*client).or_default();
                bill.end(*client, ret.as_ref(), step);
                bill.show(*client, step);
            }
        }
        let Some((node, exchange)) = finished_exchange(world) else { return };
        if let Some(server) = world.actor::<Server>(node) {
            return self.serve(server, world.unconfirmed(node) > 0, exchange, step);
        }
        let bill = self.bills.entry(node).or_default();
        for (_, message) in exchange.sent() {
            if let Msg::Request { id, text } = message {
                bill.send(node, *id, *text, exchange.input == Input::Timer(Timer::Retry), step);
            }
        }
        bill.show(node, step);
    }
}
