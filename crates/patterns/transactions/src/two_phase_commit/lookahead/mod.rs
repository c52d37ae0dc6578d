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
use faultlab_check::{Lookahead, Property};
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

/// Plays a sample of the requests ahead of the run.
pub(super) fn monitor(config: &Config) -> Lookahead<Msg> {
    let config = config.clone();
    Lookahead::of_operations(
        vec![REPEATS, TERMINATION, TICKETS, RELEASE, SETTINGS],
        |world| world.ids().all(|node| is_ready(world, node)),
        move |fork, client, op| request::play(fork, &config, client, op),
    )
}

/// Whether a node can take an input now. A client or coordinator whose disk has lost a start uses numbers again, and then no rule holds.
fn is_ready(world: &World<Msg>, node: NodeId) -> bool {
    let disk = world.node(node).disk();
    let started = disk.books.is_some() || disk.boots > world.incarnation(node);
    started && world.is_up(node) && !world.is_paused(node) && world.waiting(node) == 0
}
