//! Whether a run tested what its workload is about. A node that does nothing breaks few rules, so a pass needs evidence.

use super::origins::{Event, events, pairs};
use crate::SERVER_MESSAGES;
use crate::message::{Directory, Msg};
use crate::workload::{Function, Kind};
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::engine::trace::Outcome;
use faultlab_core::sim::World;
use faultlab_core::sim::fault::{Action, Fault};
use faultlab_history::history::{Datum, History, Operation};

/// After so many missed chances it is the node that withholds the evidence. With fewer, the run was too short.
pub(super) const ENOUGH_CHANCES: u64 = 10;

/// Something that a run did not show.
pub(super) struct Lack {
    pub(super) text: String,
    /// Whether the verdict is unknown. Otherwise it is chance, and another seed of a sweep may show it.
    pub(super) is_decisive: bool,
}

/// How often a run could have shown something, and whether it did.
#[derive(Clone, Copy, Default)]
struct Evidence {
    chances: u64,
    is_found: bool,
}

impl Evidence {
    fn lack(self, what: &str) -> Option<Lack> {
        let is_decisive = self.chances >= ENOUGH_CHANCES;
        let why = match is_decisive {
            true => format!(", in {} chances", self.chances),
            false => "; run longer, or with a higher rate".into(),
        };
        (!self.is_found).then(|| Lack { text: format!("{what}{why}"), is_decisive })
    }
}

/// What the answers do not show.
pub(super) fn in_answers(kind: Kind, history: &History, directory: Directory) -> Option<Lack> {
    match kind {
        Kind::TxnListAppend | Kind::TxnRwRegister => visible_writes(history, directory),
        Kind::LinKv => visible_values(history),
        Kind::Kafka => visible_commits(history),
        Kind::Lock => second_grant(history),
        Kind::JobQueue => redelivery(history),
        _ => None,
    }
}

/// Reads of keys without a value may succeed although all others fail.
fn visible_values(history: &History) -> Option<Lack> {
    let mut written = OrderedSet::new();
    let mut read = Evidence::default();
    for operation in &history.operations {
        let result = operation.completion.as_ref().filter(|end| end.outcome == Outcome::Ok);
        match history.function(operation) {
            "write" if result.is_some() => _ = written.insert(&operation.key),
            "read" => {
                read.chances += u64::from(written.contains(&&operation.key));
                read.is_found |= result.is_some_and(|end| end.value != Datum::Nil);
            }
            _ => {}
        }
    }
    read.lack("no read returned a value")
}

/// The steps of a transaction: whether each reads, its key and its value.
fn steps(transaction: &Datum) -> impl Iterator<Item = (bool, &Datum, &Datum)> {
    transaction.items().unwrap_or_default().iter().filter_map(|step| match step.items()? {
        [function, key, value] => Some((function.word() == Some("r"), key, value)),
        _ => None,
    })
}

/// Weak isolation levels allow every read to return nothing. So each server must show writes of other transactions, and of other servers.
fn visible_writes(history: &History, directory: Directory) -> Option<Lack> {
    let server = |operation: &Operation| directory.server_of(history.process(operation));
    let mut writers: OrderedMap<(&Datum, &Datum), &Operation> = OrderedMap::new();
    // The servers that have acknowledged a write to each key.
    let mut written: OrderedMap<&Datum, OrderedSet<Option<NodeId>>> = OrderedMap::new();
    let mut stored = Evidence::default();
    let mut replicated: OrderedMap<Option<NodeId>, Evidence> = OrderedMap::new();
    for (_, event) in events(history) {
        match event {
            Event::Begun(writer) => {
                let writes = steps(&writer.input).filter(|(is_read, ..)| !is_read);
                writers.extend(writes.map(|(_, key, value)| ((key, value), writer)));
            }
            Event::Answered(reader, answer) => {
                let here = server(reader);
                let remote = replicated.entry(here).or_default();
                for (_, key, value) in steps(answer).filter(|(is_read, ..)| *is_read) {
                    if let Some(servers) = written.get(&key) {
                        stored.chances += 1;
                        remote.chances += u64::from(servers.iter().any(|other| *other != here));
                    }
                    let values = value.items().unwrap_or(std::slice::from_ref(value));
                    for writer in values.iter().filter_map(|value| writers.get(&(key, value))) {
                        stored.is_found |= writer.invoked != reader.invoked;
                        remote.is_found |= server(writer) != here;
                    }
                }
                for (_, key, _) in steps(answer).filter(|(is_read, ..)| !is_read) {
                    written.entry(key).or_default().insert(here);
                }
            }
        }
    }
    stored.lack("no read saw another transaction's write").or_else(|| {
        let unreached = replicated.iter().filter(|(_, evidence)| replicated.len() > 1 && !evidence.is_found);
        let (server, evidence) = unreached.max_by_key(|(_, evidence)| evidence.chances)?;
        evidence.lack(&format!("no read on {} saw a write from another server", directory.name((*server)?)))
    })
}

/// A node may list an old committed offset, but one that never lists any has not shown that it keeps them.
fn visible_commits(history: &History) -> Option<Lack> {
    let mut committed = OrderedSet::new();
    let mut listed = Evidence::default();
    let is_positive = |(_, offset): &&(Datum, Datum)| offset.int() > Some(0);
    for event in events(history) {
        match event {
            ("commit_offsets", Event::Answered(commit, _)) => {
                committed.extend(pairs(&commit.input).iter().filter(is_positive).map(|(key, _)| key));
            }
            ("assign", Event::Answered(assign, offsets)) => {
                let keys = assign.input.items().unwrap_or_default();
                listed.chances += u64::from(keys.iter().any(|key| committed.contains(&key)));
                listed.is_found |= pairs(offsets).iter().any(|pair| is_positive(&pair));
            }
            _ => {}
        }
    }
    listed.lack("no answer to `list_committed_offsets` had a committed offset")
}

/// A lock that stays with its first owner for ever excludes all others too.
fn second_grant(history: &History) -> Option<Lack> {
    let mut is_granted = false;
    let mut again = Evidence::default();
    for event in events(history) {
        if let ("acquire", Event::Answered(acquire, _)) = event {
            let is_grant = !is_refusal(history, acquire);
            again.chances += u64::from(is_granted);
            again.is_found |= is_granted && is_grant;
            is_granted |= is_grant;
        }
    }
    again.lack("the lock was granted only once")
}

/// A job that does not come back is a violation. So if none came back in a run that passes, no worker left one undone.
fn redelivery(history: &History) -> Option<Lack> {
    let mut delivered = OrderedSet::new();
    let is_found = events(history).any(|event| match event {
        ("take" | "drain", Event::Answered(_, job)) => *job != Datum::Nil && !delivered.insert(job),
        _ => false,
    });
    Evidence { chances: 0, is_found }.lack("no worker abandoned a job, so redelivery was not tested")
}

pub(super) fn asked_servers(world: &World<Msg>) -> OrderedSet<NodeId> {
    super::clients(world).map(|client| client.server).collect()
}

/// Why the partitions of a run have shown nothing.
pub(super) fn untested_partitions(kind: Kind, history: &History, world: &World<Msg>) -> Option<String> {
    let meets = |fault: &Fault, operation: &Operation| {
        let has_begun = operation.ended().is_none_or(|end| end.time >= fault.at);
        has_begun && fault.lasts.is_none_or(|lasts| operation.invoked.time < fault.at + lasts)
    };
    let is_partition = |fault: &&Fault| matches!(fault.action, Action::Partition(_) | Action::Ring(_));
    let partitions: Vec<&Fault> = world.faults().iter().filter(is_partition).collect();
    partitions.first()?;
    if !partitions.iter().any(|fault| history.operations.iter().any(|operation| meets(fault, operation))) {
        return Some("no request was made during a partition; run longer, or with a higher rate".into());
    }
    let has_cut = world.stats().kinds().values().any(|counts| counts.cut > 0);
    (matches!(kind, Kind::Broadcast | Kind::GSet) && !has_cut)
        .then(|| "no partition dropped a message, so retries were not tested".into())
}

/// Why the clients have not tested that the servers share their data.
pub(super) fn untested_servers(kind: Kind, world: &World<Msg>) -> Option<String> {
    let asked = asked_servers(world).len();
    let first_unasked = NodeId(asked as u32);
    if matches!(kind, Kind::Echo | Kind::UniqueIds) {
        return None;
    }
    if world.actor::<super::Remote>(first_unasked).is_some_and(super::Remote::answers_clients) {
        return Some(format!("no client asks {}, so its answers were not tested", world.name(first_unasked)));
    }
    (asked > 1 && world.stats().note(SERVER_MESSAGES.name) == 0)
        .then(|| "the servers sent each other no message, so replication was not tested".into())
}

/// A kind of request that never took effect.
pub(super) fn never_succeeded(history: &History) -> Option<&str> {
    let took_effect = |operation: &Operation| {
        operation.completion.as_ref().is_some_and(|end| end.outcome == Outcome::Ok && !is_refusal(history, operation))
    };
    let succeeded = |function| history.operations.iter().any(|op| op.function == function && took_effect(op));
    (0..).zip(&history.functions).find(|(function, _)| !succeeded(*function)).map(|(_, name)| &**name)
}

/// What all operations of a history do, if they only read or only write. Such a history cannot show that a write was lost.
pub(super) fn one_sided(history: &History) -> Option<&'static str> {
    const READS: &[&str] = &["read", "get", "contains"];
    const WRITES: &[&str] = &["write", "put", "append", "add", "enqueue", "delete", "remove", "transfer"];
    let has_only = |names: &[&str]| history.functions.iter().all(|function| names.contains(&&**function));
    [("reads", READS), ("writes", WRITES)].into_iter().find(|(_, names)| has_only(names)).map(|(verb, _)| verb)
}

/// Whether it is a `cas` that found another value, or a request to a lock that has another owner.
pub(super) fn is_refusal(history: &History, operation: &Operation) -> bool {
    Function::is_conditional(history.function(operation))
        && operation.completion.as_ref().is_some_and(|end| end.value == Datum::Bool(false))
}
