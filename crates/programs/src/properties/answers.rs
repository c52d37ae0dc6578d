//! Records what clients saw, and has it judged by the same judges as `faultlab judge`.

use super::recovery::{self, Served};
use super::wording::{self, STRICTER};
use super::{evidence, measures, origins, seat, untested};
use crate::message::{Directory, Msg};
use crate::settings::Load;
use crate::workload::{Answer, Audience, Client, Event, Kind};
use faultlab_check::{Doubt, FailedHistory, Findings, Monitor, Property, Remark, Verdict};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::trace::Outcome;
use faultlab_core::engine::{NodeId, Time};
use faultlab_core::sim::World;
use faultlab_history::history::{BadHistory, Datum, History, Recorder};
use faultlab_history::judgement::{Judgement, Request, Subject};
use faultlab_history::workloads::{echo, final_sum, growing_set, job_queue, leased_lock, log, unique_ids};

const FIT: Property = Property::always(
    "answers-fit",
    "Every answer has exactly the fields of its type, and each kind of request succeeds at least once",
    "A node that refuses everything breaks no other property.",
);
const ECHOED: Property = Property::at_end(
    "echoes-match",
    "Every request is answered with its own text",
    "It shows that the node speaks the protocol.",
);
const UNIQUE: Property =
    Property::at_end("ids-are-unique", "No id is given twice", "Two records with one id overwrite each other.");
const COMPLETE: Property = Property::at_end(
    "sets-converge",
    "The last reads have every acknowledged value, once, and nothing invented",
    "A message that is sent only once is lost in a partition.",
);
const SUMMED: Property = Property::at_end(
    "counters-converge",
    "Every last read is the sum of the additions",
    "An addition must count exactly once on every node.",
);
const LINEARIZABLE: Property = Property::at_end(
    "linearizable",
    "Each key behaves like a single register",
    "Clients must not notice that there are replicas.",
);
const ISOLATED: Property = Property::at_end(
    "transactions-are-isolated",
    "There is no anomaly that the isolation level excludes",
    "Applications rely on the level to keep their own invariants.",
);
const ORDERED: Property = Property::at_end(
    "logs-are-consistent",
    "Every acknowledged message has one offset, and is polled in order",
    "A consumer knows only its offset, so it cannot notice a message that it has missed.",
);
const EXCLUSIVE: Property = Property::at_end(
    "locks-are-exclusive",
    "One owner at a time holds the lock, and its fencing tokens grow",
    "Two holders overwrite each other's work, and a token that does not grow cannot keep the older one out.",
);
const DELIVERED: Property = Property::at_end(
    "jobs-are-delivered",
    "Every enqueued job is delivered until a worker acknowledges it, and none is invented",
    "A worker may die with a job in its hands, and the producer has long forgotten that job.",
);

/// The property of a workload, and the model that judges it.
fn promise(kind: Kind) -> (Property, &'static str) {
    match kind {
        Kind::Echo => (ECHOED, echo::NAME),
        Kind::UniqueIds => (UNIQUE, unique_ids::NAME),
        Kind::Broadcast | Kind::GSet => (COMPLETE, growing_set::EVERYWHERE),
        Kind::GCounter | Kind::PnCounter => (SUMMED, final_sum::NAME),
        Kind::LinKv => (LINEARIZABLE, "cas-register"),
        Kind::TxnListAppend => (ISOLATED, "list-append"),
        Kind::TxnRwRegister => (ISOLATED, "rw-register"),
        Kind::Kafka => (ORDERED, log::NAME),
        Kind::Lock => (EXCLUSIVE, leased_lock::NAME),
        Kind::JobQueue => (DELIVERED, job_queue::NAME),
    }
}

pub(crate) struct Answers {
    directory: Directory,
    kind: Kind,
    levels: Vec<Request>,
    recorder: Recorder,
    /// How many events of each client are recorded.
    recorded: OrderedMap<NodeId, usize>,
    served: Served,
}

impl Answers {
    pub(crate) fn new(directory: Directory, load: &Load) -> Self {
        let levels = load.isolation.iter().filter_map(|name| Request::default().with_level(name)).collect();
        let recorder = Recorder::named(promise(load.kind).1);
        Self { directory, kind: load.kind, levels, recorder, recorded: OrderedMap::new(), served: Served::default() }
    }

    /// The property of each workload.
    pub(crate) const PROMISES: [Property; 9] =
        [ECHOED, UNIQUE, COMPLETE, SUMMED, LINEARIZABLE, ISOLATED, ORDERED, EXCLUSIVE, DELIVERED];

    fn audience(&self) -> Audience {
        Audience::of(self.kind, self.directory.drivers().next().is_some())
    }

    fn record(&mut self, world: &World<Msg>, node: NodeId, client: &Client, findings: &mut Findings) {
        let name = &world.info(node).name;
        let process = self.recorder.process(name);
        for event in &client.events[self.recorded.insert(node, client.events.len()).unwrap_or(0)..] {
            match event {
                Event::Begun(op) => {
                    let (function, (key, input)) = (self.recorder.function(op.function.name()), op.recorded());
                    self.recorder.begin(process, function, key, input, world.now());
                }
                Event::Ended(Answer::Ok(value)) => self.recorder.end(process, Outcome::Ok, value.clone(), world.now()),
                // The request had no effect, and the error says something about the value too.
                Event::Ended(Answer::Mismatch(_)) => {
                    self.recorder.end(process, Outcome::Ok, Datum::Bool(false), world.now())
                }
                Event::Ended(other) => self.recorder.end(process, other.outcome(), Datum::Nil, world.now()),
            }
            if matches!(event, Event::Ended(Answer::Ok(_))) {
                self.served.note(world, client.server);
            }
            if let Event::Ended(Answer::Misfit(why)) = event {
                findings.violated(&FIT, format!("{name}: {why}"));
            }
        }
    }

    /// The judgement of a history that a client has left incomplete.
    fn gap(&self, world: &World<Msg>) -> Option<Judgement> {
        self.directory.clients().find_map(|node| {
            let (name, client) = (&world.info(node).name, world.actor::<Client>(node)?);
            if world.incarnation(node) > 0 {
                return Some(Judgement::unknown(format!("{name} crashed; let faults target servers only")));
            }
            let is_fault_free =
                world.fault_free_since().is_some_and(|since| Some(since.since(Time::ZERO)) < client.last_reads_at);
            if let Some(refusal) = client.refusal.as_ref().filter(|_| !client.is_finished && is_fault_free) {
                // For a log, Maelstrom reports the messages that were never read.
                let note = if self.kind == Kind::Kafka { "" } else { self.audience().aside(STRICTER) };
                let headline =
                    format!("the last reads of {name} failed ({refusal:?}), although no fault was left{note}");
                return Some(Judgement { verdict: Verdict::Fail, ..Judgement::unknown(headline) });
            }
            let is_waiting = self.kind == Kind::Echo && matches!(client.events.last(), Some(Event::Begun(_)));
            let has_failed = || client.events.iter().any(|event| matches!(event, Event::Ended(Answer::Error { .. })));
            let doubt = format!("the last request of {name} was still open at the end; run longer");
            (!client.is_finished || is_waiting && !has_failed()).then(|| Judgement::unknown(doubt))
        })
    }

    /// The worst judgement under all isolation levels.
    fn judgement(&self, world: &World<Msg>) -> Result<Judgement, BadHistory> {
        let subject = Subject::named(promise(self.kind).1).expect("every workload has a model");
        let judge = |level: &Request| {
            subject.judge(
                self.recorder.history(),
                &Request { cancellation: world.cancellation().cloned(), ..level.clone() },
            )
        };
        let all = self.levels.iter().map(judge).collect::<Result<Vec<_>, _>>()?;
        let rank = |judgement: &Judgement| (judgement.verdict == Verdict::Fail, judgement.verdict == Verdict::Unknown);
        Ok(all.into_iter().max_by_key(rank).expect("the settings name a level"))
    }

    fn judge(&self, world: &World<Msg>, findings: &mut Findings) {
        let claim = promise(self.kind).0;
        let judgement = self.gap(world).map_or_else(|| self.judgement(world), Ok);
        let judgement = judgement.unwrap_or_else(|bad| {
            findings.violated(&FIT, bad.message);
            Judgement::unknown("an answer does not fit its request")
        });
        let history = self.recorder.history();
        if judgement.verdict == Verdict::Fail {
            // The last reads are the witness of the other workloads.
            if !self.kind.has_last_reads() {
                let (model, levels) = (promise(self.kind).1, self.levels.clone());
                let failed = FailedHistory { property: claim.name, model, levels, history: history.clone() };
                findings.observations().failed_history = Some(failed);
            }
            return findings.violated(&claim, wording::failure(self.kind, history, &judgement, self.audience()));
        }
        if let Some(finding) = origins::unexplained(self.kind, history) {
            return findings.violated(&claim, finding + self.audience().aside(STRICTER));
        }
        let mut headline = String::from(judgement.headline);
        if judgement.verdict == Verdict::Unknown {
            findings.unknown(claim.name, &headline);
        } else {
            untested(Doubt::FaultsUntested, evidence::untested_partitions(self.kind, history, world), world, findings);
            untested(Doubt::WorkloadUntested, evidence::untested_servers(self.kind, world), world, findings);
            let lacks = [
                (Doubt::FaultsUntested, self.served.lack(self.kind, world)),
                (Doubt::WorkloadUntested, recovery::outage(history, world)),
                (Doubt::WorkloadUntested, recovery::silence(world)),
                (Doubt::WorkloadUntested, evidence::in_answers(self.kind, history, self.directory)),
            ];
            for (doubt, lack) in lacks.into_iter().filter_map(|(doubt, lack)| Some((doubt, lack?))) {
                if lack.is_decisive {
                    let text = lack.text + self.audience().aside(" (Maelstrom does not check this)");
                    findings.unknown(claim.name, &text);
                    headline = format!("{text} · {headline}");
                } else {
                    untested(doubt, [lack.text], world, findings);
                }
            }
        }
        if let Some(function) = evidence::never_succeeded(history) {
            headline = format!("no `{function}` succeeded · {headline}");
            findings.unknown(FIT.name, &headline);
        }
        findings.remark(Remark::new("History", headline));
    }
}

impl Monitor<Msg> for Answers {
    fn claims(&self) -> Vec<Property> {
        vec![FIT, promise(self.kind).0]
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        for node in world.changed().iter().filter(|node| world.incarnation(**node) == 0) {
            if let Some(client) = world.actor::<Client>(*node) {
                self.record(world, *node, client, findings);
            }
        }
    }

    fn history(&self) -> Option<&History> {
        Some(self.recorder.history())
    }

    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        if let Some(stop) = seat(world).session().stopped() {
            return self.claims().iter().for_each(|claim| findings.unknown(claim.name, &stop.message));
        }
        self.judge(world, findings);
        findings.remark(measures::remark(self.kind, self.recorder.history(), world.stats()));
    }
}
