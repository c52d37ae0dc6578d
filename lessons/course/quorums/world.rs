//! Three replicas and two clients. Each operation first asks a quorum for its records, and then may store one at a quorum.

use super::{PART, Record};
use crate::prelude::*;

const REPLICAS: u32 = 3;

counters! {
    /// Operations of the client in the west that succeeded
    WEST = "west_served";
    /// Operations of the client in the east that succeeded
    EAST = "east_served";
    /// Operations that found no quorum in time
    REFUSED = "refused";
}

/// Each message has the number of its operation.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Msg {
    Get(i64),
    Found(i64, Record),
    Put(i64, Record),
    Stored(i64),
}

protocol!(Msg);

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Replica {
    version: Version,
    record: Record,
}

impl Actor<Msg> for Replica {
    fn on_message(&mut self, client: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match message {
            Msg::Get(operation) => ctx.send(client, Msg::Found(operation, self.record)),
            Msg::Put(operation, record) => {
                self.record = PART.get(self.version).newest(&[self.record, record]);
                ctx.send(client, Msg::Stored(operation));
            }
            Msg::Found(..) | Msg::Stored(_) => {}
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
struct Client {
    version: Version,
    operation: i64,
    is_write: bool,
    /// The answers in the present phase of the operation.
    answers: OrderedMap<NodeId, Record>,
    /// What the second phase stores.
    storing: Option<Record>,
    /// What the operation has read or written, once it is complete.
    result: Option<Record>,
}

impl Client {
    fn ask_all(&mut self, message: &Msg, ctx: &mut Context<Msg>) {
        self.answers.clear();
        (0..REPLICAS).for_each(|replica| ctx.send(NodeId(replica), message.clone()));
    }
}

impl Actor<Msg> for Client {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        ctx.arm((), Span::from_millis(10));
    }

    fn on_timer(&mut self, (): (), ctx: &mut Context<Msg>) {
        if self.result.take().is_none() && self.operation > 10 {
            ctx.count(REFUSED, 1);
        }
        self.operation += 10;
        self.is_write = ctx.choose(3) == 0;
        self.storing = None;
        self.ask_all(&Msg::Get(self.operation), ctx);
        ctx.arm((), Span::from_millis(200));
    }

    fn on_message(&mut self, replica: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        let part = PART.get(self.version);
        let (operation, record) = match (message, self.storing) {
            (Msg::Found(operation, record), None) | (Msg::Stored(operation), Some(record)) => (operation, record),
            _ => return,
        };
        if operation != self.operation || self.result.is_some() {
            return;
        }
        self.answers.insert(replica, record);
        if (self.answers.len() as i64) < part.quorum(REPLICAS.into()) {
            return;
        }
        let records: Vec<Record> = self.answers.values().copied().collect();
        let newest = part.newest(&records);
        if self.storing.is_none() && (self.is_write || part.must_repair(&records)) {
            let written = Record { version: newest.version.saturating_add(1), write: operation };
            let record = if self.is_write { written } else { newest };
            self.storing = Some(record);
            return self.ask_all(&Msg::Put(operation, record), ctx);
        }
        self.result = Some(newest);
        ctx.count(if ctx.id().0 == REPLICAS { WEST } else { EAST }, 1);
        ctx.arm((), Span::from_millis(20)..=Span::from_millis(100));
    }
}

pub(super) struct Store;

impl Small for Store {
    type Protocol = Msg;
    type Config = Plain;

    const NAME: &'static str = "quorums";
    const COUNTERS: &'static [Counter] = COUNTERS;

    fn problems(config: &Plain) -> Vec<SettingProblem> {
        PART.problems(&config.version)
    }

    fn cluster(config: &Plain) -> Cluster<Msg> {
        let version = PART.checked(&config.version);
        let mut cluster = Cluster::new();
        for number in 1..=REPLICAS {
            cluster.server(format!("replica{number}"), Replica { version, record: Record::default() });
        }
        for (operation, name) in [(1, "west"), (2, "east")] {
            let answers = OrderedMap::new();
            cluster.client(name, Client { version, operation, is_write: false, answers, storing: None, result: None });
        }
        cluster
    }

    fn monitors(_: &Plain) -> Vec<AnyMonitor> {
        // The newest record of any complete operation, and what that was when each operation began.
        let (mut newest, mut before) = (Record::default(), OrderedMap::new());
        let claim = "No operation ends with an older record than one that was complete when it began";
        vec![always("nothing-is-stale", claim, move |world: &World<Msg>| {
            for client in world.changed().iter().filter_map(|id| world.actor::<Client>(*id)) {
                let known = *before.entry(client.operation).or_insert(newest);
                let Some(result) = client.result else { continue };
                if result < known {
                    return Err(format!("operation {} ended with {result:?}, after {known:?}", client.operation));
                }
                newest = newest.max(result);
            }
            Ok(())
        })]
    }
}
