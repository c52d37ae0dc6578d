//! Lookahead: each means of recovery works by itself.
//!
//! Two-phase commit has several means against each fault, and one hides the failure of another. If participants do not answer each
//! other, the coordinator answers after its restart. If an abort frees no lock, a timeout does. So for a few requests of each run this
//! monitor plays the transaction on copies of the nodes, from the state that the run has reached. At each stage it also tries what
//! could happen there: a repeated message, a timeout, a restart. The run itself does not change, so a finding says what a node *would* do.
//!
//! [`request`] has the rules for the client, [`transaction`] follows the coordinator, and [`branch`] has the rules for a participant.
//! Atomicity and isolation are left to [`properties`](super::properties).

mod branch;
mod request;
mod transaction;

use super::config::Config;
use super::message::Msg;
use super::participant::Participant;
use faultlab_check::{Findings, Interest, Memory, Monitor, Property};
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::engine::NodeId;
use faultlab_core::sim::World;

type Fork<'w> = faultlab_check::Fork<'w, Msg>;
type Output = faultlab_check::Output<Msg>;
type Packet = faultlab_check::Packet<Msg>;

fn participant<'f>(fork: &'f Fork, id: NodeId) -> &'f Participant {
    fork.actor(id).expect("only participants get work")
}

const REPEATS: Property = Property::always(
    "repeats-are-harmless",
    "A repeated request gets the same answer, and a late message revives nothing",
    "A node cannot tell a lost request from a lost answer, so it asks again.",
);
const TERMINATION: Property = Property::always(
    "known-outcomes-are-shared",
    "A server that knows the outcome, or may still abort, answers a participant that waits",
    "A participant in doubt keeps its locks until one server answers.",
);
const TICKETS: Property = Property::always(
    "lost-locks-mean-no",
    "A participant that has lost the locks of a transaction votes no, even if it has them again",
    "Another transaction may have changed the items in between.",
);
const RELEASE: Property = Property::always(
    "ended-work-is-released",
    "A node drops a transaction when its part ends, and deletes its record when it has ended everywhere",
    "Locks that wait for a timeout delay other transactions, and old records fill the disk.",
);
const SETTINGS: Property = Property::always(
    "settings-take-effect",
    "Nodes follow `locks`, `phases`, `one_phase`, `read_only`, `termination` and their timeouts",
    "A protocol that ignores them is still atomic, but it waits, aborts or writes more.",
);

/// The first operation that is played, and the factor between the numbers of two such operations. Copies of nodes are costly.
const SAMPLE: u64 = 4;

/// Plays a sample of the requests ahead of the run.
pub(super) struct Lookahead {
    config: Config,
    next: u64,
}

impl Lookahead {
    pub(super) fn new(config: &Config) -> Self {
        Self { config: config.clone(), next: SAMPLE }
    }
}

/// Whether a node can take an input now. A client or coordinator whose disk has lost a start uses numbers again, and then no rule holds.
fn is_ready(world: &World<Msg>, node: NodeId) -> bool {
    let disk = world.node(node).disk();
    let started = disk.books.is_some() || disk.boots > world.incarnation(node);
    started && world.is_up(node) && !world.is_paused(node) && world.waiting(node) == 0
}

impl Monitor<Msg> for Lookahead {
    fn claims(&self) -> Vec<Property> {
        vec![REPEATS, TERMINATION, TICKETS, RELEASE, SETTINGS]
    }

    /// The model checker leaves it out, because the sample is no part of a state.
    fn memory(&self) -> Memory<'_, Msg> {
        Memory::timing()
    }

    fn interest(&self) -> Interest {
        Interest::OPERATIONS
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let Some(HistoryEvent::Invoke { id, client, .. }) = world.history().last() else { return };
        if id.0 < self.next || !world.ids().all(|node| is_ready(world, node)) {
            return;
        }
        self.next = id.0 * SAMPLE;
        if let Err((claim, text)) = request::play(Fork::new(world), &self.config, *client, *id) {
            findings.violated(claim, format!("in a continuation of {id} of {}, {text}", world.info(*client).name));
        }
    }
}
