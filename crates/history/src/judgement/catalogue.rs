//! The models by name: one entry for each, in the order in which `faultlab judge --help` lists them.

use super::{Consistency, Judgement, Request, object};
use crate::history::{BadHistory, History};
use crate::linearizability::Order;
use crate::models::{
    Model,
    any::AnyModel,
    cas_register::CasRegister,
    counter::Counter,
    etcd,
    key_value::KeyValue,
    list::List,
    lock::Lock,
    multi_register::MultiRegister,
    mutex::{Mutex, OwnerMutex, ReentrantMutex, TwiceMutex},
    queue::Queue,
    register::Register,
    set::Set,
    unordered_queue::UnorderedQueue,
};
use crate::transactions::{self, Workload};
use crate::workloads::{
    adya, bank, echo, final_sum, growing_set, job_queue, leased_lock, log, long_fork, queues, unique_ids,
};
use faultlab_core::engine::trace::Outcome;

/// What a model is held against.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Criterion {
    /// A [`Consistency`](super::Consistency) that the request names.
    Consistency,
    /// An isolation [`Level`](transactions::Level) that the request names.
    Isolation,
    /// What the model itself demands. Neither option means anything to it.
    Fixed,
}

type Judge = fn(&History, &Request) -> Result<Judgement, BadHistory>;

/// A model that histories can be judged by.
#[derive(Clone, Copy, Debug)]
pub struct Subject {
    pub name: &'static str,
    /// What else it is called: the names of Jepsen's checkers and of Maelstrom's workloads.
    pub aliases: &'static [&'static str],
    /// Its operations, or what it is, in a line.
    pub about: &'static str,
    /// An operation as EDN, without its type and process.
    pub example: &'static str,
    /// What it is held against.
    pub criterion: Criterion,
    judge: Judge,
    /// What [`Subject::orders`] gives; [`no_orders`] for what is no sequential object.
    orders: fn(&History, &Request) -> Vec<Order>,
}

impl Subject {
    pub fn named(name: &str) -> Option<&'static Self> {
        MODELS.iter().find(|subject| subject.name == name || subject.aliases.contains(&name))
    }

    /// Judges a history. One in which no operation succeeded shows nothing, so it does not pass.
    ///
    /// # Errors
    /// The first operation that means nothing to the model, or an initial value that it cannot have.
    pub fn judge(&self, history: &History, request: &Request) -> Result<Judgement, BadHistory> {
        let judgement = (self.judge)(history, request)?;
        let succeeded = || history.operations.iter().filter(|operation| operation.outcome() == Outcome::Ok).count();
        Ok(judgement.of_successes(succeeded))
    }

    /// The order in which the operations on each key can have taken effect, for a page that shows it. Empty if the model has none,
    /// or if the request asks for another consistency than linearizability.
    pub fn orders(&self, history: &History, request: &Request) -> Vec<Order> {
        (self.orders)(history, request)
    }
}

/// For models whose histories are explained by something else than an order.
fn no_orders(_: &History, _: &Request) -> Vec<Order> {
    Vec::new()
}

const fn sequential<M: Model + Default + Into<AnyModel>>(about: &'static str, example: &'static str) -> Subject {
    Subject {
        name: M::NAME,
        aliases: &[],
        about,
        example,
        criterion: Criterion::Consistency,
        judge: object::judge::<M>,
        orders: object::orders::<M>,
    }
}

/// A model with a criterion of its own.
const fn fixed(name: &'static str, about: &'static str, example: &'static str, judge: Judge) -> Subject {
    Subject { name, aliases: &[], about, example, criterion: Criterion::Fixed, judge, orders: no_orders }
}

/// Judges a [workload](crate::workloads), which begins with nothing.
fn workload(
    name: &str,
    judge: fn(&History) -> Result<Judgement, BadHistory>,
    history: &History,
    request: &Request,
) -> Result<Judgement, BadHistory> {
    if request.initial.is_some() {
        let message = format!("a {name} has no initial value that can be chosen");
        return Err(BadHistory::whole(message, "leave the initial value out"));
    }
    judge(history)
}

pub const MODELS: &[Subject] = &[
    sequential::<Register>("read, write", "{:f :write, :value 1}"),
    sequential::<CasRegister>("read, write, cas [expected new]", "{:f :cas, :value [1 2]}"),
    sequential::<KeyValue>("get, put, append, delete, cas, each with a key", "{:f :put, :key \"x\", :value \"a\"}"),
    sequential::<Counter>("read, add", "{:f :add, :value 3}"),
    sequential::<Set>("read, contains, add, remove", "{:f :add, :value 3}"),
    sequential::<Queue>("enqueue, dequeue: first in, first out", "{:f :enqueue, :value 3}"),
    sequential::<Lock>("acquire, release, expire, use: with fencing tokens", "{:f :release, :value 33}"),
    sequential::<List>("read, append", "{:f :append, :value 3}"),
    sequential::<Mutex>("acquire, release: without tokens", "{:f :acquire}"),
    sequential::<OwnerMutex>("the same; only the process that holds it may release it", "{:f :release}"),
    sequential::<ReentrantMutex>("the same; the process that holds it may acquire it again", "{:f :acquire}"),
    sequential::<TwiceMutex>("the same; held at most twice at once", "{:f :acquire}"),
    sequential::<MultiRegister>("registers that are read and written together", "{:f :txn, :value [[:write :x 1]]}"),
    Subject {
        judge: |history, request| match (request.consistency, &request.initial) {
            (Consistency::Linearizable, None) => queues::unordered(history, request.limits()),
            _ => object::judge::<UnorderedQueue>(history, request),
        },
        ..sequential::<UnorderedQueue>("enqueue, dequeue: each value once, in any order", "{:f :dequeue, :value 3}")
    },
    fixed(
        queues::TOTAL,
        "enqueue, dequeue, drain: what goes in comes out",
        "{:f :drain, :value [3 4]}",
        |history, request| workload(queues::TOTAL, queues::total, history, request),
    ),
    Subject {
        aliases: &["set-full", "g-set", "broadcast"],
        ..fixed(
            growing_set::NAME,
            "add or broadcast, read: nothing gets lost",
            "{:f :read, :value [3 4]}",
            |history, request| workload(growing_set::NAME, growing_set::judge, history, request),
        )
    },
    fixed(
        growing_set::EVERYWHERE,
        "add or broadcast, read: in the end every process reads everything",
        "{:f :read, :value [3 4]}",
        |history, request| workload(growing_set::EVERYWHERE, growing_set::judge_everywhere, history, request),
    ),
    fixed(
        growing_set::FINAL,
        "add, read: the last read has everything that was acknowledged",
        "{:f :read, :value [3 4]}",
        |history, request| workload(growing_set::FINAL, growing_set::judge_final, history, request),
    ),
    Subject {
        aliases: &["g-counter", "pn-counter"],
        ..fixed(final_sum::NAME, "add, read: the last reads are right", "{:f :add, :value -3}", |history, request| {
            workload(final_sum::NAME, final_sum::judge, history, request)
        })
    },
    fixed(unique_ids::NAME, "generate: no id is given twice", "{:f :generate, :value 3}", |history, request| {
        workload(unique_ids::NAME, unique_ids::judge, history, request)
    }),
    fixed(echo::NAME, "echo: every answer is what was sent", "{:f :echo, :value 3}", |history, request| {
        workload(echo::NAME, echo::judge, history, request)
    }),
    Subject {
        aliases: &["kafka"],
        ..fixed(
            log::NAME,
            "send, poll, assign: messages with offsets",
            "{:f :send, :value [[:send :x 3]]}",
            |history, request| workload(log::NAME, log::judge, history, request),
        )
    },
    Subject {
        name: "list-append",
        aliases: &["txn-list-append"],
        about: "transactions that read lists and append to them",
        example: "{:f :txn, :value [[:r :x nil] [:append :y 1]]}",
        criterion: Criterion::Isolation,
        judge: |history, request| transactions::judge_recorded(history, Workload::ListAppend, request),
        orders: no_orders,
    },
    Subject {
        name: "rw-register",
        aliases: &["txn-rw-register"],
        about: "transactions that read and write registers",
        example: "{:f :txn, :value [[:r :x nil] [:w :y 1]]}",
        criterion: Criterion::Isolation,
        judge: |history, request| transactions::judge_recorded(history, Workload::Register, request),
        orders: no_orders,
    },
    fixed(
        bank::NAME,
        "transfer, read: the total stays, and no balance is negative",
        "{:f :transfer, :value {:from 0, :to 1, :amount 5}}",
        |history, request| bank::judge(history, request, false),
    ),
    fixed(
        bank::OVERDRAFT,
        "the same, but balances may be negative",
        "{:f :read, :value {0 -5, 1 25}}",
        |history, request| bank::judge(history, request, true),
    ),
    fixed(
        long_fork::NAME,
        "write, read: readers agree about which of two writes came first",
        "{:f :read, :value [[:r 1 1] [:r 2 nil]]}",
        |history, request| workload(long_fork::NAME, long_fork::judge, history, request),
    ),
    fixed(
        adya::NAME,
        "insert: of two inserts that exclude each other, one succeeds",
        "{:f :insert, :value [7 [1 nil]]}",
        |history, request| workload(adya::NAME, adya::judge, history, request),
    ),
    Subject {
        orders: etcd::orders,
        ..fixed(
            etcd::NAME,
            "range, put, delete, txn, leases, compact: linearizable, with etcd's revisions",
            "{:f :put, :value {:key \"a\", :value \"1\"}}",
            etcd::judge,
        )
    },
    fixed(
        leased_lock::NAME,
        "acquire, release: one owner at a time while its lease lasts, and tokens grow",
        "{:f :acquire, :value {:owner 7}}",
        |history, request| workload(leased_lock::NAME, leased_lock::judge, history, request),
    ),
    fixed(
        job_queue::NAME,
        "enqueue, take, acknowledge, drain: a job is delivered until it is done",
        "{:f :acknowledge, :value 3}",
        |history, request| workload(job_queue::NAME, job_queue::judge, history, request),
    ),
];
