//! What a lock promises, with and without the help of what it guards.

use super::client::Client;
use super::message::{Answer, Change, LOCK, Msg, STORAGE, Token};
use super::server::LockService;
use faultlab_check::{Findings, Memory, Monitor, Property, Remark, Task};
use faultlab_core::actor::OpId;
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::sim::World;
use faultlab_core::text;

const NOTHING_LOST: Property = Property::always(
    "no-addition-is-lost",
    "Every write adds 1 to the number that is there",
    "Two clients that read the same number overwrite each other's addition. The lock is there to prevent this.",
);
const ALONE: Property = Property::always(
    "one-lease-at-a-time",
    "No two clients trust their leases at the same time",
    "Otherwise they use the storage together, although nothing went wrong.",
);
const ASCENDING: Property = Property::always(
    "tokens-ascend",
    "Each grant has a larger token than all before",
    "A storage recognises late requests by their smaller token.",
);
const TOLD: Property = Property::always(
    "answers-are-true",
    "An addition that a client reports as made was written, and one that it reports as not made never is",
    "After a failure is reported, the caller tries again. If the first attempt was written all the same, the addition is made twice.",
);
const ADDED: Property = Property::sometimes(
    "an-addition-succeeds",
    "An addition succeeds",
    "A lock that is never granted would satisfy all other properties.",
);

/// Watches the clients, the lock service and the storage.
#[derive(Clone, Hash)]
pub struct Exclusion {
    clients: Vec<NodeId>,
    granted: Token,
    /// The most clients that have trusted their leases at the same time.
    max_holders: u64,
}

impl Exclusion {
    /// Watches so many clients, which come after the two servers.
    pub fn new(clients: u32) -> Self {
        Self {
            clients: (0..clients).map(|client| NodeId(STORAGE.0 + 1 + client)).collect(),
            granted: 0,
            max_holders: 0,
        }
    }
}

/// Delays of messages and disks that must fit into a lease, so that it can be renewed in time.
const IN_TIME: u64 = 8;

/// Under which conditions a client writes within a bound: both servers run, leases can be renewed in time, and meanwhile no other client
/// writes. Clients compete for the lock, so one of them may wait for longer while others are served.
pub(super) fn standstill(world: &World<Msg>) -> Option<u64> {
    let lease = world.actor::<LockService>(LOCK)?.lease();
    let serves = world.is_up(LOCK) && world.is_up(STORAGE) && world.slowest().times(IN_TIME) < lease;
    serves.then_some(world.confirmed(STORAGE).writes)
}

/// A lock that is held for a client that is done with it. The end of the lease would free it too, but all others wait so long. A release
/// that was lost earlier has this effect, so the fault-free period must have lasted for longer than a lease.
pub(super) fn kept(world: &World<Msg>) -> Vec<Task> {
    let service = world.actor::<LockService>(LOCK);
    let service = service
        .filter(|it| world.fault_free_since().is_some_and(|since| world.now().since(since) > it.lease().times(2)));
    let held = service.and_then(LockService::holder);
    let over = |(client, op): &(NodeId, OpId)| {
        world.is_up(*client) && world.actor::<Client>(*client).is_some_and(|client| client.op() != Some(*op))
    };
    let task =
        |(client, op): (NodeId, OpId)| Task::new(LOCK, text!("holds the lock for {op} of {}", world.info(client).name));
    held.filter(over).map(task).into_iter().collect()
}

/// More grants than this are not remembered: a late write of one that is older goes unnoticed.
const REMEMBERED: usize = 10_000;

/// Compares what clients report with what the storage wrote.
#[derive(Clone, Default, Hash)]
pub struct Answers {
    /// The latest grant of each client. A busy client refuses other operations, which have no grant.
    grants: OrderedMap<NodeId, Grant>,
    /// The tokens that clients have held.
    held: OrderedSet<Token>,
    /// Those of operations that were reported as not made.
    denied: OrderedSet<Token>,
    /// The largest token that was granted twice. Up to it, a write may be that of another operation.
    repeated: Token,
}

#[derive(Clone, Copy, Hash)]
struct Grant {
    op: OpId,
    token: Token,
    /// Whether something has been written under the token since.
    is_used: bool,
}

impl Answers {
    fn report(&mut self, client: &str, grant: Option<Grant>, answer: &Answer, findings: &mut Findings) {
        let (token, written) = grant.map_or((0, false), |grant| (grant.token, grant.is_used));
        let text = match answer {
            Answer::Added if !written => {
                text!("{client} reports its addition under token {token}, and nothing is on disk")
            }
            Answer::NotAdded if token > self.repeated && written => {
                text!("{client} reports no addition, but one was written under token {token}")
            }
            Answer::NotAdded => {
                self.denied.insert(token);
                return;
            }
            _ => return,
        };
        findings.violated(&TOLD, text);
    }
}

impl Monitor<Msg> for Answers {
    fn claims(&self) -> Vec<Property> {
        vec![TOLD]
    }

    fn memory(&self) -> Memory<'_, Msg> {
        Memory::of(self)
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        for change in world.became_confirmed(STORAGE) {
            let Change::Number(token, _) = change else { continue };
            self.grants.values_mut().for_each(|grant| grant.is_used |= grant.token == *token);
            if *token > self.repeated && self.denied.contains(token) {
                let text = text!(
                    "the addition under token {token} was written after its client had reported that it was not made"
                );
                findings.violated(&TOLD, text);
            }
        }
        for event in world.history() {
            match event {
                HistoryEvent::Invoke { client, .. } => {
                    if self.grants.get(client).map(|grant| grant.op) != running(world, *client) {
                        self.grants.remove(client);
                    }
                }
                HistoryEvent::Return { id, client, ret: Some(answer), .. } => {
                    let grant = self.grants.get(client).filter(|grant| grant.op == *id).copied();
                    self.report(&world.info(*client).name, grant, answer, findings);
                }
                HistoryEvent::Return { .. } => {}
            }
        }
        for client in world.acted() {
            if let Some(token) = holds(world, *client)
                && let Some(op) = running(world, *client)
                && self.grants.get(client).is_none_or(|known| (known.op, known.token) != (op, token))
            {
                self.grants.insert(*client, Grant { op, token, is_used: false });
                if !self.held.insert(token) {
                    self.repeated = self.repeated.max(token);
                }
            }
        }
        for tokens in [&mut self.held, &mut self.denied] {
            if tokens.len() > REMEMBERED {
                tokens.pop_first();
            }
        }
    }

    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        if self.repeated > 0 {
            findings.untested(TOLD.name, "a token was granted twice, so writes cannot be told apart");
        } else if world.stats().ok + world.stats().failed == 0 {
            findings.untested(TOLD.name, "no client reported an addition as made or as not made");
        }
    }
}

/// The operation that a client is carrying out.
fn running(world: &World<Msg>, client: NodeId) -> Option<OpId> {
    world.actor::<Client>(client)?.op()
}

fn holds(world: &World<Msg>, client: NodeId) -> Option<Token> {
    let actor = world.actor::<Client>(client).filter(|_| world.is_up(client))?;
    actor.holds(world.local_clock(client), world.steady_clock(client))
}

impl Monitor<Msg> for Exclusion {
    fn claims(&self) -> Vec<Property> {
        vec![NOTHING_LOST, ALONE, ASCENDING, ADDED]
    }

    fn memory(&self) -> Memory<'_, Msg> {
        Memory::of(self)
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        for node in world.changed() {
            match *node {
                STORAGE => {
                    let disk = world.confirmed(STORAGE);
                    if disk.number != disk.writes {
                        let text =
                            text!("the storage has made {} writes, and the number is {}", disk.writes, disk.number);
                        findings.violated(&NOTHING_LOST, text);
                    }
                }
                LOCK => {
                    let granted = world.confirmed(LOCK).granted;
                    if granted < self.granted {
                        let text = match world.is_up(LOCK) {
                            true => text!("token {granted} was granted after token {}", self.granted),
                            false => text!(
                                "the lock service has forgotten token {} in a crash, and goes on after {granted}",
                                self.granted
                            ),
                        };
                        findings.violated(&ASCENDING, text);
                    } else if world.became_confirmed(LOCK).contains(&Change::Grant(self.granted)) {
                        findings.violated(&ASCENDING, text!("token {} was granted twice", self.granted));
                    }
                    self.granted = granted;
                }
                client => {
                    let Some(token) = holds(world, client) else { continue };
                    let others = self.clients.iter().filter(|other| **other != client);
                    let mut others = others.filter_map(|other| Some((other, holds(world, *other)?)));
                    self.max_holders = self.max_holders.max(1 + others.clone().count() as u64);
                    if let Some((other, with)) = others.next() {
                        let name = |node: NodeId| &world.info(node).name;
                        let (one, other) = (name(client), name(*other));
                        let text = text!("{one} trusts token {token}, and {other} trusts token {with}");
                        findings.violated(&ALONE, text);
                    }
                }
            }
        }
        // Without a barrier a token is in use before a sync confirms it, and a crash can take it back.
        let used = world.confirmed(STORAGE).fence;
        if used > self.granted.max(world.node(LOCK).disk().granted) {
            findings.violated(&ASCENDING, text!("the lock service has forgotten token {used}, which is in use"));
        }
        let added = |event: &HistoryEvent<Msg>| matches!(event, HistoryEvent::Return { ret: Some(Answer::Added), .. });
        if world.history().iter().any(added) {
            findings.reached(&ADDED);
        }
    }

    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let disk = world.confirmed(STORAGE);
        let lost = disk.writes.saturating_sub(disk.number);
        let counts = [("max_holders", self.max_holders), ("lost", lost), ("written", disk.writes)];
        findings.remark(Remark::new("Lock", "").with_counts(counts));
        if self.clients.len() == 1 {
            findings.untested(ALONE.name, "there is only one client");
        }
        if world.confirmed(STORAGE).writes < 2 {
            if world.rollbacks(STORAGE) > 0 {
                findings.untested(
                    NOTHING_LOST.name,
                    "the storage lost writes in a crash, and fewer than two additions are left",
                );
            } else {
                findings.untested(NOTHING_LOST.name, "fewer than two additions were written");
            }
        }
        if world.actor::<LockService>(LOCK).is_some_and(|it| world.longest_fault_free() <= it.lease().times(2)) {
            findings.untested("work-ends-when-healthy", "no healthy period was longer than two leases");
        }
    }
}
