//! Read-your-writes, judged from the history alone.

use crate::failover::message::Msg;
use crate::keyspace::{Answer, Key, Op, Value};
use faultlab_check::{Findings, Interest, Monitor, Property};
use faultlab_core::actor::OpId;
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{NodeId, Time};
use faultlab_core::sim::World;
use faultlab_core::text;

const OWN_WRITES: Property = Property::always(
    "clients-read-their-writes",
    "Until it restarts, a client reads no value that one of its own acknowledged writes has replaced",
    "A user who does not see a change believes that it has failed, and makes it again.",
);

/// The writes of one value to one key. The absence of a key counts as a value that was written at the start.
#[derive(Clone, Copy, Default)]
struct Writes {
    /// How many were not acknowledged, and so may take effect at any time.
    open: u32,
    acknowledged_at: Time,
}

#[derive(Default)]
pub(super) struct Sessions {
    values: OrderedMap<(Key, Option<Value>), Writes>,
    /// The latest acknowledged write of each client, incarnation and key, and when it began.
    own: OrderedMap<(NodeId, u32, Key), (Op, Time)>,
    /// The open operations, each with that write as it was when the operation began.
    open: OrderedMap<OpId, (Op, Option<(Op, Time)>)>,
    has_judged: bool,
}

impl Monitor<Msg> for Sessions {
    fn claims(&self) -> Vec<Property> {
        vec![OWN_WRITES]
    }

    fn interest(&self) -> Interest {
        Interest::OPERATIONS
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let session = |client: NodeId, op: Op| (client, world.incarnation(client), op.key());
        for event in world.history() {
            match event {
                HistoryEvent::Invoke { id, client, op, .. } => {
                    self.open.insert(*id, (*op, self.own.get(&session(*client, *op)).copied()));
                    if let Some(value) = op.written() {
                        self.values.entry((op.key(), value)).or_default().open += 1;
                    }
                }
                HistoryEvent::Return { id, client, ret, invoked, time, .. } => match (self.open.remove(id), ret) {
                    (Some((op, _)), Some(Answer::Done)) => {
                        let writes = self.values.entry((op.key(), op.written().flatten())).or_default();
                        *writes = Writes { open: writes.open - 1, acknowledged_at: *time };
                        self.own.insert(session(*client, op), (op, *invoked));
                    }
                    (Some((op, Some((own, began)))), Some(answer @ Answer::Value(value))) => {
                        self.has_judged = true;
                        let writes = self.values.get(&(op.key(), *value)).copied().unwrap_or_default();
                        if writes.open == 0 && writes.acknowledged_at < began {
                            let name = world.name(*client);
                            findings.violated(&OWN_WRITES, text!("{name} read {answer} after its own `{own}`"));
                        }
                    }
                    _ => {}
                },
            }
        }
    }

    fn end(&mut self, _: &World<Msg>, findings: &mut Findings) {
        if !self.has_judged {
            findings.untested(OWN_WRITES.name, "no client read a key that it had written");
        }
    }
}
