//! What the three delivery guarantees promise.

use super::Delivery;
use super::message::{Answer, Echo, Msg, RequestId, Write};
use faultlab_check::{Findings, Memory, Monitor, Property};
use faultlab_core::actor::OpId;
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::engine::{NodeId, Time};
use faultlab_core::sim::World;
use faultlab_core::text;

const NO_REPEAT: Property = Property::always(
    "no-request-is-executed-twice",
    "No request is executed twice",
    "A payment that is executed twice is the typical damage of a retry without deduplication.",
);
const NO_LOSS: Property = Property::always(
    "every-request-is-answered",
    "Every request is answered before its client gives up",
    "Without retries, each lost message is a lost request.",
);
const ECHO: Property = Property::always(
    "a-reply-echoes-its-request",
    "A reply echoes the request that it answers",
    "A late reply must not be mistaken for the answer to a later request.",
);
const HAPPENED: Property = Property::sometimes(
    "a-request-completes",
    "A request completes",
    "A server that does nothing would satisfy all other properties.",
);

pub(super) const STILL_WAITING: &str = "the run ended before waiting clients could give up";

/// How many executions of each client are remembered: copies of a request that come later than that go unnoticed, and in
/// exchange a long run needs no more memory than a short one.
const REMEMBERED: usize = 1_000;

/// Watches what the server executes and what clients return.
///
/// An execution counts once it is durable. A crash before that undoes it, and then the request must be executed again.
#[derive(Clone, Hash)]
pub struct Promises {
    server: NodeId,
    asks_once: bool,
    executed: OrderedMap<NodeId, OrderedSet<RequestId>>,
    asked: OrderedMap<OpId, u64>,
}

impl Promises {
    /// Watches this server and its clients.
    pub fn new(server: NodeId) -> Self {
        Self { server, asks_once: false, executed: OrderedMap::new(), asked: OrderedMap::new() }
    }

    pub(super) fn with_delivery(self, delivery: Delivery) -> Self {
        Self { asks_once: delivery == Delivery::AtMostOnce, ..self }
    }

    fn watch_server(&mut self, world: &World<Msg>, findings: &mut Findings) {
        // An empty disk is new, or it was wiped, with all effects.
        if world.confirmed(self.server).last.is_empty() {
            self.executed.clear();
        }
        for write in world.became_confirmed(self.server) {
            if let Write::Executed { client, id, .. } = write {
                self.executed(world, *client, *id, findings);
            }
        }
    }

    fn executed(&mut self, world: &World<Msg>, client: NodeId, id: RequestId, findings: &mut Findings) {
        let executed = self.executed.entry(client).or_default();
        if !executed.insert(id) {
            let name = &world.info(client).name;
            findings.violated(&NO_REPEAT, text!("the server executed request {} of {name} a second time", id.0));
        }
        if executed.len() > REMEMBERED {
            executed.pop_first();
        }
    }

    fn watch_clients(&mut self, world: &World<Msg>, findings: &mut Findings) {
        for event in world.history() {
            match event {
                HistoryEvent::Invoke { id, op: Echo(text), .. } => {
                    self.asked.insert(*id, *text);
                }
                HistoryEvent::Return { id, client, ret, .. } => {
                    let asked = self.asked.remove(id);
                    match ret {
                        Some(Answer::Echoed(text)) if has_executed_nothing(world, self.server) => {
                            findings.violated(&ECHO, text!("the client received {text}, but no request was executed"));
                        }
                        Some(Answer::Echoed(text)) if Some(*text) == asked => findings.reached(&HAPPENED),
                        Some(Answer::Echoed(text)) => {
                            let asked = asked.map_or("nothing".to_owned(), |asked| asked.to_string());
                            findings.violated(&ECHO, text!("the client sent {asked} and received {text}"));
                        }
                        Some(Answer::NoReply) => {
                            let name = &world.info(*client).name;
                            findings.violated(&NO_LOSS, text!("{name} gave up waiting for a reply"));
                        }
                        None => {}
                    }
                }
            }
        }
    }
}

/// Whether the server has never executed a request. After a crash its disk may be empty for other reasons.
fn has_executed_nothing(world: &World<Msg>, server: NodeId) -> bool {
    world.node(server).disk().last.is_empty() && world.is_up(server) && world.incarnation(server) == 0
}

impl Monitor<Msg> for Promises {
    fn claims(&self) -> Vec<Property> {
        vec![NO_REPEAT, NO_LOSS, ECHO, HAPPENED]
    }

    fn memory(&self) -> Memory<'_, Msg> {
        Memory::of(self)
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        if world.changed().contains(&self.server) {
            self.watch_server(world, findings);
        }
        if !world.history().is_empty() {
            self.watch_clients(world, findings);
        }
    }

    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let server = self.server;
        // Even without faults, the healthy period begins only after the first syncs of the clients.
        let started = Time::ZERO + world.slowest_ever();
        let may_be_lost = self.asks_once && world.fault_free_since().is_none_or(|since| since > started);
        let is_away = !world.is_up(server) || world.is_paused(server);
        let is_cut_off = |client| world.is_cut(client, server) || world.is_cut(server, client);
        if world.open_ops().any(|(client, _)| may_be_lost || is_away || is_cut_off(client)) {
            findings.untested(NO_LOSS.name, STILL_WAITING);
        }
    }
}
