//! What must be true of every transaction, watched from outside.
//!
//! The monitor knows each transaction by what the logs say about it: how far each participant has got, and whether its
//! coordinator has decided. A transaction counts as *decided* from the moment when the commit record is durable, or a
//! participant has carried it out; as *refused* when its coordinator gave it up, or lost its memory before it had decided. It looks
//! only at transactions that an input touched, and forgets those that are over.

mod answers;
mod blocking;
mod decisions;
mod participants;

use super::claims::{self, SURVIVAL, TOLD};
use super::config::{Config, Phases};
use super::disk::State;
use super::message::Msg;
use super::txn::{Decision, Serial, Txn};
use crate::business::{Audit, DealId, Receipts, Totals};
use faultlab_check::{Findings, Memory, Monitor, Property};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::table::Table;
use faultlab_core::engine::{NodeId, Span, Time};
use faultlab_core::sim::World;

/// How often a participant in doubt may ask in vain on a network that loses messages.
const INQUIRIES: u64 = 15;

/// A transaction as it was seen last.
#[derive(Clone, Debug, Default, Hash)]
struct Seen {
    /// The client's number for it.
    deal: Option<DealId>,
    branches: Vec<Place>,
    decided: bool,
    refused: bool,
    /// The incarnation of its coordinator, if it is refused only because the one before has crashed.
    orphaned_in: Option<u32>,
    /// Whether a client was told that it is committed.
    acknowledged: bool,
    /// A participant whose vote was missing when it was committed.
    without_vote: Option<NodeId>,
}

/// A transaction at one participant.
#[derive(Clone, Debug, Default, Hash)]
struct Place {
    party: u32,
    /// The request for which it has voted. A coordinator that has lost its disk may give the same id to another.
    deal: Option<DealId>,
    state: Option<State>,
    /// What is held for it there will change.
    effect: Totals,
    /// How it ended there, if it ever did.
    ever: Option<Decision>,
    /// Whether it voted yes there and was then aborted.
    has_withdrawn: bool,
    /// Whether its commit is on the disk there. Without a barrier that can be long after the transaction is over.
    is_entered: bool,
    /// Since when it has held or wanted locks there, if it does.
    since: Option<Time>,
}

/// Watches coordinators, participants and clients.
#[derive(Clone, Hash)]
pub struct Promises {
    phases: Phases,
    /// For how long the timeouts let a transaction hold its locks.
    patience: Span,
    parties: u32,
    servers: u32,
    audit: Audit,
    txns: Table<Txn, Seen>,
    /// By server.
    incarnations: Vec<u32>,
    /// By coordinator: older transactions are over.
    marks: Vec<Txn>,
    /// Transactions that are decided and whose record is not durable yet.
    deciding: Vec<Txn>,
    /// For each participant and client: the last request that the participant has carried out alone.
    locals: OrderedMap<(NodeId, NodeId), Serial>,
    receipts: Receipts,
}

impl Promises {
    /// Watches the servers of this configuration.
    pub fn new(config: &Config) -> Self {
        let parties = config.business.parties();
        let servers = parties + config.coordinators;
        Self {
            phases: config.phases,
            patience: config.vote_timeout.times(2) + config.idle_timeout + config.inquire.times(INQUIRIES),
            parties,
            servers,
            audit: Audit::new(&config.business),
            txns: Table::default(),
            incarnations: vec![0; servers as usize],
            marks: vec![Txn::default(); config.coordinators as usize],
            deciding: Vec::new(),
            locals: OrderedMap::new(),
            receipts: Receipts::new(&config.business, &TOLD, &SURVIVAL),
        }
    }

    /// Whether the server restarted since it was last seen.
    fn restarted(&mut self, world: &World<Msg>, node: NodeId) -> bool {
        let now = world.incarnation(node);
        std::mem::replace(&mut self.incarnations[node.index()], now) != now
    }
}

/// A client's request among those of all clients.
fn number(client: NodeId, serial: Serial) -> DealId {
    DealId(u64::from(client.0) << 48 | serial.0)
}

impl Monitor<Msg> for Promises {
    fn claims(&self) -> Vec<Property> {
        claims::all()
    }

    fn memory(&self) -> Memory<'_, Msg> {
        Memory::of(self)
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let acted = !world.acted().is_empty();
        let mut looked = false;
        for node in world.changed() {
            match node.0 {
                party if party < self.parties => {
                    if acted {
                        self.participant(world, *node, findings);
                    }
                    if !world.became_confirmed(*node).is_empty() {
                        self.entered(world, *node, findings);
                    }
                }
                server if (self.parties..self.servers).contains(&server) => self.coordinator(world, *node, findings),
                _ => continue,
            }
            looked = true;
        }
        if looked {
            self.audit.judge(findings);
        }
        // A client that is paused is asked without acting.
        if acted || !world.history().is_empty() {
            self.clients(world, findings);
        }
    }

    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        for node in (0..self.parties).map(NodeId) {
            let books = world.confirmed(node).books.iter();
            books.for_each(|books| self.receipts.close(&world.info(node).name, books, findings));
        }
        self.missing_parts(world, findings);
        self.receipts.end(findings);
        self.audit.end(findings);
        self.judge_locks(world, findings);
    }
}
