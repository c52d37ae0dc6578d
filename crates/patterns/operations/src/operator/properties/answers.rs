//! What users are told is true.

use super::super::Config;
use super::super::catalog::{Catalog, Event};
use super::super::message::{Answer, Change, Msg, Op, STORE};
use super::super::object::{Body, Key, Object};
use faultlab_check::{Findings, Monitor, Property};
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{LocalTime, NodeId, Span};
use faultlab_core::sim::World;
use faultlab_core::text;

const TRUE: Property = Property::always(
    "answers-are-true",
    "A change that a user reports as done was made as asked, one that was refused was impossible and is never made, and none is made twice",
    "A user who is told wrongly that a change failed makes it again.",
);
const DONE: Property = Property::sometimes(
    "a-change-succeeds",
    "A user changes something",
    "A control plane that refuses everything would satisfy most other properties.",
);

/// Compares what users report with what the store has written.
pub struct Answers {
    /// How often each operation was written, and whether it was refused.
    operations: OrderedMap<u64, (u32, bool)>,
    open: OrderedMap<u64, Open>,
    catalog: Catalog,
    give_up: Span,
}

/// An operation that has not ended.
struct Open {
    op: Op,
    user: NodeId,
    since: LocalTime,
    /// Whether it was impossible at some moment, or its user was busy.
    may_fail: bool,
    /// Whether it has changed the desired state of a cluster that was there.
    updated: bool,
}

/// The object that an operation is about.
fn target(op: Op, catalog: &Catalog) -> Option<&Object> {
    match op {
        Op::Evict { cluster, slot } => catalog.members(cluster).find(|member| member.key.slot() == Some(slot)),
        _ => catalog.get(Key::Cluster(op.cluster())),
    }
}

fn is_possible(op: Op, catalog: &Catalog) -> bool {
    target(op, catalog).map_or(matches!(op, Op::Scale { .. }), |object| !object.deleting)
}

/// Whether this change of the catalog carries the operation out.
fn fits(op: Op, event: &Event, catalog: &Catalog) -> bool {
    let (object, old) = (&event.object, target(op, catalog).and_then(Object::cluster));
    object.key.cluster() == Some(op.cluster())
        && match (op, object.body) {
            (Op::Scale { members, .. }, Body::Cluster(spec, _)) => spec.members == members && !object.deleting,
            (Op::Upgrade { .. }, Body::Cluster(spec, _)) => {
                old.is_some_and(|(old, _)| spec.release == old.release + 1) && !object.deleting
            }
            (Op::Evict { slot, .. }, Body::Member(_)) => object.key.slot() == Some(slot) && object.deleting,
            (Op::Delete { .. }, Body::Cluster(..)) => object.deleting,
            _ => false,
        }
}

impl Answers {
    /// Watches the users of this control plane.
    pub fn new(config: &Config) -> Self {
        Self {
            operations: OrderedMap::new(),
            open: OrderedMap::new(),
            catalog: Catalog::default(),
            give_up: config.give_up,
        }
    }

    /// The store has changed a cluster, a member or a volume.
    fn follow(&mut self, event: &Event, findings: &mut Findings) {
        if let Some(open) = self.open.get_mut(&event.by.op) {
            open.updated = event.object.uid != event.revision;
            if !fits(open.op, event, &self.catalog) {
                findings.violated(&TRUE, text!("a user asked for {:?}, and the store made {event:?}", open.op));
            }
        }
        self.catalog.apply(event, 0);
        self.open.values_mut().for_each(|open| open.may_fail |= !is_possible(open.op, &self.catalog));
    }

    /// An operation fails only for a reason.
    fn listen(&mut self, event: &HistoryEvent<Msg>, world: &World<Msg>, findings: &mut Findings) {
        match *event {
            HistoryEvent::Invoke { id, client, op, .. } => {
                let may_fail = !is_possible(op, &self.catalog) || self.open.values().any(|open| open.user == client);
                self.open.insert(
                    id.0,
                    Open { op, user: client, since: world.steady_clock(client), may_fail, updated: false },
                );
            }
            HistoryEvent::Return { id, ret, .. } => {
                let Some(Open { op, user, since, may_fail, updated }) = self.open.remove(&id.0) else { return };
                let shows =
                    target(op, &self.catalog).and_then(Object::cluster).is_some_and(|(spec, _)| spec.by == id.0);
                let had_time = world.steady_clock(user).since(since) < self.give_up / 2;
                let wrong = match ret {
                    Some(Answer::Refused) if !may_fail => "refused, and it was possible all the time",
                    Some(Answer::Unknown) if updated && shows && had_time => {
                        "unknown, and the cluster shows that it was made"
                    }
                    _ => return,
                };
                findings.violated(&TRUE, text!("{} reported {op:?} as {wrong}", world.info(user).name));
            }
        }
    }
}

/// More operations than this are not remembered.
const REMEMBERED: usize = 10_000;

impl Monitor<Msg> for Answers {
    fn claims(&self) -> Vec<Property> {
        vec![TRUE, DONE]
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        for change in world.became_confirmed(STORE) {
            let Change::Commit(event, _) = change else { continue };
            if event.object.key != Key::Lease {
                self.follow(event, findings);
            }
            if event.by.op == 0 {
                continue;
            }
            let (written, refused) = self.operations.entry(event.by.op).or_default();
            *written += 1;
            if *refused {
                findings.violated(&TRUE, text!("operation {} was written after it had been refused", event.by.op));
            } else if *written > 1 {
                findings.violated(&TRUE, text!("operation {} was written {written} times", event.by.op));
            }
        }
        for event in world.history() {
            self.listen(event, world, findings);
            let HistoryEvent::Return { id, ret: Some(answer), .. } = event else { continue };
            let (written, refused) = self.operations.entry(id.0).or_default();
            match answer {
                Answer::Done if *written == 0 => {
                    findings.violated(&TRUE, text!("operation {} was reported as done, and nothing was written", id.0));
                }
                Answer::Refused if *written > 0 => {
                    findings.violated(&TRUE, text!("operation {} was reported as refused, and it was written", id.0));
                }
                Answer::Done => findings.reached(&DONE),
                Answer::Refused => *refused = true,
                Answer::Unknown => {}
            }
        }
        if self.operations.len() > REMEMBERED {
            self.operations.pop_first();
        }
    }
}
