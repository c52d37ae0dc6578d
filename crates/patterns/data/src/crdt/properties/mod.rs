//! What replicas promise. After every update and every exchange, the replica is compared with a model and with its peers.
//!
//! | file | what it judges |
//! |---|---|
//! | `model` | nothing: it computes the value that follows from a set of updates |
//! | `updates` | which updates a replica makes and applies, and its value afterwards |
//! | `answers` | what clients are told |
//! | `liveness` | that updates spread while nothing goes wrong |
//! | `cost` | that buffers and traffic stay within their bounds |

mod answers;
mod cost;
mod liveness;
mod model;
mod updates;

pub(super) use cost::Cost;
pub(super) use liveness::{Spread, behind};

use super::message::Msg;
use super::replica::Replica;
use super::types::{Document, Dot, Dots};
use super::{Answer, Config, Op};
use faultlab_check::{Findings, Monitor, Property};
use faultlab_core::actor::OpId;
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::sim::World;
use model::{Event, Model};

const UNIQUE: Property = Property::always(
    "dots-are-unique",
    "No two updates have the same dot",
    "Replicas that have the first update discard the second one as a duplicate.",
);
const CAUSAL: Property = Property::always(
    "updates-arrive-in-causal-order",
    "A replica that has an update also has all updates that its author had",
    "A removal that overtakes its addition removes nothing.",
);
const SPECIFIED: Property = Property::always(
    "value-follows-from-updates",
    "After every exchange, a replica has the value that the data type specifies for its updates",
    "Replicas can agree on a wrong value.",
);
const CONVERGENT: Property = Property::always(
    "same-updates-same-value",
    "After every exchange, replicas that have the same updates have the same value",
    "This is strong eventual consistency. No later message repairs such a difference.",
);
const TRUE: Property = Property::always(
    "replies-are-true",
    "A read returns a value that its replica had, an acknowledged update has its copies, and a replica applies a request once",
    "Clients see only the replies.",
);
const KEPT: Property = Property::at_end(
    "no-update-is-lost",
    "In the end some replica has each acknowledged update",
    "Replicas also converge if all of them lack an update.",
);

/// A replica that is up.
fn replica(world: &World<Msg>, node: NodeId) -> Option<&Replica> {
    world.actor(node).filter(|_| world.is_up(node))
}

/// What the replicas will converge to, including those that are down and still have their disks.
pub(super) fn merged(world: &World<Msg>) -> Document {
    let mut all = Document::default();
    for node in world.ids() {
        let mut recovered = Document::default();
        world.confirmed(node).replay(&mut recovered);
        all.merge(replica(world, node).map_or(&recovered, |replica| &replica.document));
    }
    all
}

/// An update that was made, and what became of it.
struct Made {
    event: Event,
    request: (NodeId, u64),
    /// A bit for each replica that has ever applied it.
    holders: u64,
    acknowledged: bool,
    /// Whether its request was also applied before a restart, so that the acknowledgement may be that of the earlier update.
    applied_again: bool,
}

/// An operation that has not ended.
struct Open {
    op: Op,
    replica: NodeId,
    /// For a read: the values that the replica has had since it began.
    values: Vec<Answer>,
    /// For an update: its dot, or several if the replica lost the first in a crash.
    dots: Vec<Dot>,
}

/// What is known about a replica since its last start.
#[derive(Clone, Default)]
struct View {
    incarnation: Option<u32>,
    seen: Dots,
    model: Model,
    /// The length of its journal. If that changes, the replica has applied something, new or not.
    journal: usize,
    /// The number of the last request of each client that it has applied itself.
    served: OrderedMap<NodeId, u64>,
}

/// Follows every update from its client to all replicas.
pub(super) struct Observer {
    config: Config,
    judges_loss: bool,
    views: Vec<View>,
    made: OrderedMap<Dot, Made>,
    open: OrderedMap<OpId, Open>,
    /// The updates that clients have sent, by client and number.
    requests: OrderedMap<(NodeId, u64), (OpId, Op)>,
    /// The reads that together show the whole value.
    queries: OrderedSet<Op>,
    /// Whether the models cannot tell the right value any more, after a violation. All other rules are still judged.
    derailed: bool,
    /// Whether two updates have the same dot, which then does not show that a replica has both.
    has_reused_dot: bool,
}

impl Observer {
    pub(super) fn new(config: &Config, judges_loss: bool) -> Self {
        Self {
            config: config.clone(),
            judges_loss,
            views: vec![View::default(); config.nodes as usize],
            made: OrderedMap::new(),
            open: OrderedMap::new(),
            requests: OrderedMap::new(),
            queries: OrderedSet::new(),
            derailed: false,
            has_reused_dot: false,
        }
    }
}

impl Monitor<Msg> for Observer {
    fn claims(&self) -> Vec<Property> {
        [UNIQUE, CAUSAL, SPECIFIED, CONVERGENT, TRUE].into_iter().chain(self.judges_loss.then_some(KEPT)).collect()
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        for event in world.history() {
            self.listen(world, event, findings);
        }
        for node in world.acted() {
            match replica(world, *node) {
                Some(replica) => self.judge(world, *node, replica, findings),
                None => self.note_request(world, *node),
            }
        }
    }

    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let all: Vec<Op> = self.queries.iter().copied().collect();
        for node in self.config.replicas() {
            self.compare(world, node, &all, findings);
        }
        self.count_losses(world, findings);
        let why = "after another violation, the updates of a replica could not be followed";
        if self.derailed {
            findings.untested(SPECIFIED.name, why);
            findings.untested(TRUE.name, why);
        }
        if self.has_reused_dot {
            findings.untested(CAUSAL.name, why);
            findings.untested(KEPT.name, why);
        }
    }
}
