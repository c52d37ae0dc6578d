//! The properties of a saga, observed from outside.
//!
//! Participants and the nodes that end sagas keep journals of what they have done. The monitor reads the new and durable entries
//! after each event, so it sees every change once, in order, and none that a crash takes back.

use super::application::Application;
use super::config::{Config, Coordination};
use super::disk::{Disk, Due, Entry, Log, Mark};
use super::liveness::calls;
use super::message::{Answer, Msg};
use crate::barrier::Phase;
use crate::business::receipts::TWICE;
use crate::business::{self, Audit, DealId, Party, Receipts, Totals};
use faultlab_check::{Findings, Kind, Memory, Monitor, Property};
use faultlab_core::actor::Journal;
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::engine::table::Table;
use faultlab_core::engine::{NodeId, Span};
use faultlab_core::sim::World;
use faultlab_core::text;

const RECORD: Property = Property::always(
    "no-step-without-a-record",
    "A step is taken only if its saga is in the orchestrator's log",
    "Without the log entry the saga could be neither continued nor compensated after a crash.",
);
const ONCE: Property = Property::always(
    "each-call-takes-effect-once",
    "A participant takes, settles and compensates a step at most once each",
    "Calls are repeated until they are answered. A refund that is paid twice is the classic mistake.",
);
const FOLLOWS: Property = Property::always(
    "a-compensation-follows-its-step",
    "A participant compensates only what it has taken",
    "Otherwise it would refund money that was never paid.",
);
const OUTLIVES: Property = Property::always(
    "nothing-outlives-its-saga",
    "No step is taken after its saga has ended",
    "Such a step is never compensated.",
);
const WHOLE: Property = Property::always(
    "all-done-or-all-compensated",
    "When a saga ends, all its steps are done, or every completed step is compensated",
    "T1 .. Tn, or T1 .. Tj Cj .. C1: the guarantee of Garcia-Molina and Salem (1987), section 2.",
);
const ORDER: Property = Property::always(
    "steps-go-in-order",
    "In a sequential saga no step is taken before the one before it",
    "A step may rely on what the ones before it have done.",
);
const REVERSE: Property = Property::always(
    "compensations-go-in-reverse",
    "In a sequential saga no step is compensated before those after it",
    "A later step may depend on an earlier one, so it must be undone first.",
);
const PIVOT: Property = Property::always(
    "no-way-back-past-the-pivot",
    "A saga whose pivot is done does not turn back",
    "Steps after the pivot cannot fail permanently, and steps before it can no longer be undone.",
);
const TOLD: Property = Property::always(
    "clients-are-told-the-end",
    "Applications receive the outcome that is in the log, and it is carried out",
    "An application ships goods when it receives this answer.",
);
const HAPPENED: Property = Property::sometimes(
    "a-saga-is-done",
    "A saga is done",
    "An orchestrator that compensates every saga would satisfy all other properties.",
);

/// How many delays of messages and disks it takes until a call is answered.
const STEPS: u64 = 12;

/// What has been seen of a saga. Steps are bits by place.
#[derive(Clone, Copy, Debug, Default, Hash)]
struct Seen {
    taken: u128,
    settled: u128,
    compensated: u128,
    ended: Option<bool>,
    /// What its steps change, as far as they were taken.
    sum: Totals,
}

/// Watches the parties of a business, and the orchestrator if there is one.
#[derive(Clone, Hash)]
pub struct Promises {
    orchestrator: Option<NodeId>,
    sequential: bool,
    locks: bool,
    retry_interval: Span,
    /// Whether there is no barrier, and no completed call has arrived again.
    is_spared: bool,
    names: Vec<String>,
    /// How much of each party's journal of changes has been read.
    read: Vec<usize>,
    /// How much of each journal of ends has been read; the orchestrator's is the last.
    ends: Vec<usize>,
    sagas: Table<DealId, Seen>,
    audit: Audit,
    receipts: Receipts,
}

impl Promises {
    /// Watches a cluster with these settings.
    pub fn new(config: &Config) -> Self {
        let parties = config.business.parties();
        let orchestrated = config.coordination == Coordination::Orchestrated;
        Self {
            orchestrator: orchestrated.then_some(NodeId(parties)),
            sequential: config.sequential(),
            locks: config.locks(),
            retry_interval: config.retry_interval,
            is_spared: !config.barrier,
            names: (0..parties).map(|party| config.business.name(Party(party))).collect(),
            read: vec![0; parties as usize],
            ends: vec![0; parties as usize + 1],
            sagas: Table::default(),
            audit: Audit::new(&config.business),
            receipts: Receipts::new(&config.business, &TOLD, &TOLD),
        }
    }

    /// What a party has changed since it was last looked at.
    fn look_at_party(&mut self, party: NodeId, world: &World<Msg>, findings: &mut Findings) {
        let Disk { books, hops, .. } = world.confirmed(party);
        if !books.opened {
            return;
        }
        let known = (self.read[party.index()], self.ends[party.index()]);
        if known == (books.journal.count(), hops.journal.count()) && known.0 > 0 {
            return;
        }
        // A disk that shows less than before was wiped, and what it promised with it.
        let from = std::mem::replace(&mut self.read[party.index()], books.journal.count());
        let log = self.orchestrator.map(|orchestrator| &world.confirmed(orchestrator).log);
        for entry in books.journal.since(from) {
            self.changed(party, entry, log, findings);
        }
        self.hear(party.index(), &hops.journal, None, findings);
        self.audit.look(Party(party.0), &self.names[party.index()], &books.ledger, findings);
        self.receipts.compare(&self.names[party.index()], &books.ledger, findings);
        self.audit.judge(findings);
    }

    /// A party has changed its books.
    fn changed(&mut self, party: NodeId, entry: &Entry, log: Option<&Log>, findings: &mut Findings) {
        let Entry { deal, phase, place, lines } = entry;
        let (name, step, bit) = (&self.names[party.index()], place + 1, 1_u128 << place);
        let locks = self.locks;
        let seen = self.sagas.get_or_insert_with(*deal, Seen::default);
        let (set, word) = match phase {
            Phase::Forward => (&mut seen.taken, "taken"),
            Phase::Onward => (&mut seen.settled, "settled"),
            Phase::Back => (&mut seen.compensated, "compensated"),
        };
        let again = *set & bit != 0;
        *set |= bit;
        self.is_spared &= !again;
        let totals = Totals::of(lines);
        match phase {
            _ if again => findings.violated(&ONCE, text!("{name} has {word} step {step} of {deal:?} a second time")),
            Phase::Back if seen.taken & bit == 0 => {
                findings.violated(&FOLLOWS, text!("{name} compensated step {step} of {deal:?}, but had not taken it"));
            }
            // What is pending is not in the books' sums yet, and what is not pending is at once.
            Phase::Forward if !locks => self.audit.pending(|pending| *pending -= totals),
            Phase::Onward if locks => self.audit.pending(|pending| *pending -= totals),
            Phase::Back if !locks => self.audit.pending(|pending| *pending += totals),
            _ => {}
        }
        // With locks the books change when a step becomes final, without them at once.
        if !again && *phase == if locks { Phase::Onward } else { Phase::Forward } {
            self.receipts.entered(Party(party.0), *deal, false);
        } else if !again && !locks && *phase == Phase::Back {
            self.receipts.entered(Party(party.0), *deal, true);
        }
        match phase {
            Phase::Forward if !again => {
                seen.sum += totals;
                let seen = *seen;
                self.taken(party, entry, seen, log, findings);
            }
            Phase::Back if self.sequential => {
                let later = seen.taken & !seen.compensated & !(bit | (bit - 1));
                if later != 0 {
                    let other = later.trailing_zeros() + 1;
                    let text = text!("step {step} of {deal:?} was compensated before step {other}");
                    findings.violated(&REVERSE, text);
                }
            }
            _ => {}
        }
    }

    /// A step was taken for the first time.
    fn taken(&self, party: NodeId, entry: &Entry, seen: Seen, log: Option<&Log>, findings: &mut Findings) {
        let Entry { deal, place, .. } = entry;
        let name = &self.names[party.index()];
        let step = place + 1;
        if seen.ended.is_some() {
            findings.violated(&OUTLIVES, text!("{name} took step {step} of {deal:?} after the saga had ended"));
        }
        if self.sequential && seen.taken & ((1 << place) - 1) != (1 << place) - 1 {
            findings.violated(&ORDER, text!("{name} took step {step} of {deal:?} before an earlier step"));
        }
        if log.is_some_and(|log| !log.open.contains(*deal) && log.done(*deal).is_none()) {
            findings.violated(&RECORD, text!("{name} took step {step} of {deal:?}, which is not in the log"));
        }
    }

    /// What has been said about sagas in a journal since it was last read.
    fn hear(&mut self, place: usize, journal: &Journal<(DealId, Mark)>, log: Option<&Log>, findings: &mut Findings) {
        let from = std::mem::replace(&mut self.ends[place], journal.count());
        for (deal, mark) in journal.since(from) {
            match mark {
                Mark::Turned(left) => {
                    let slip = log.and_then(|log| log.open.get(*deal)).map(|saga| &saga.slip);
                    let passed = slip.and_then(|slip| slip.pivot).is_some_and(|pivot| left & 1 << pivot == 0);
                    if passed {
                        findings.violated(&PIVOT, text!("{deal:?} turns back although its pivot is done"));
                    }
                }
                Mark::Ended { done, steps } => self.ended(*deal, *done, (1 << steps) - 1, findings),
            }
        }
    }

    fn ended(&mut self, deal: DealId, done: bool, all: u128, findings: &mut Findings) {
        let seen = self.sagas.get_or_insert_with(deal, Seen::default);
        seen.ended = Some(done);
        let steps = |set: u128| set.trailing_zeros() + 1;
        let wrong = match done {
            true if seen.taken != all => Some((all & !seen.taken, "was not taken")),
            true if seen.compensated != 0 => Some((seen.compensated, "is compensated")),
            true if self.locks && seen.settled != all => Some((all & !seen.settled, "is still pending")),
            false if seen.taken & !seen.compensated != 0 => {
                Some((seen.taken & !seen.compensated, "is not compensated"))
            }
            _ => None,
        };
        if let Some((set, what)) = wrong {
            let end = if done { "done" } else { "compensated" };
            findings.violated(&WHOLE, text!("{deal:?} has ended as {end}, and step {} {what}", steps(set)));
        }
        if done {
            let sum = seen.sum;
            self.audit.pending(|pending| *pending += sum);
            self.receipts.took_effect(deal, findings);
            findings.reached(&HAPPENED);
        }
    }

    /// Whether a node has a call of an open saga that should have been answered by now.
    fn has_stalled(&self, node: NodeId, world: &World<Msg>) -> bool {
        let slack = world.slowest_ever().times(STEPS);
        // A call is first due one interval after it was made, and later than that if the clock was set back since.
        let first_due = world.local_clock(node) + self.retry_interval;
        let is_late = |due: Due| due.again > 0 || due.at + slack < first_due || due.at > first_due;
        let is_open = |deal: DealId| self.sagas.get(deal).is_none_or(|seen| seen.ended.is_none());
        calls(world, node).any(|(deal, due)| is_late(due) && is_open(deal))
    }

    fn told(&self, answer: Answer, world: &World<Msg>, findings: &mut Findings) {
        let (deal, done) = match answer {
            Answer::Done(deal) => (deal, true),
            Answer::Compensated(deal) => (deal, false),
            Answer::Refused | Answer::Unknown(_) => return,
        };
        let logged = match self.orchestrator {
            Some(orchestrator) => world.confirmed(orchestrator).log.done(deal),
            None => {
                (0..self.read.len() as u32).find_map(|id| world.confirmed(NodeId(id)).hops.ended.get(&deal).copied())
            }
        };
        if logged != Some(done) {
            let log = match logged {
                None => "does not say that it has ended",
                Some(true) => "says that it is done",
                Some(false) => "says that it is compensated",
            };
            findings.violated(&TOLD, text!("the application was told \"{answer:?}\", but the log {log}"));
        }
    }
}

impl Monitor<Msg> for Promises {
    fn claims(&self) -> Vec<Property> {
        let own = [RECORD, ONCE, FOLLOWS, OUTLIVES, WHOLE, ORDER, REVERSE, PIVOT, TOLD, HAPPENED];
        own.into_iter().chain(business::claims(Kind::Always)).chain([TWICE]).collect()
    }

    fn memory(&self) -> Memory<'_, Msg> {
        Memory::of(self)
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        for node in world.changed() {
            if node.index() < self.read.len() {
                self.look_at_party(*node, world, findings);
            } else if Some(*node) == self.orchestrator {
                let log = &world.confirmed(*node).log;
                if log.journal.count() != self.ends[node.index()] {
                    self.hear(node.index(), &log.journal, Some(log), findings);
                    self.audit.judge(findings);
                }
            }
        }
        for event in world.history() {
            if let HistoryEvent::Return { ret: Some(answer), .. } = event {
                self.told(*answer, world, findings);
            }
        }
        let latest = |world: &World<Msg>, client| world.actor::<Application>(client)?.latest();
        let first = self.orchestrator.map_or(self.names.len() as u32, |orchestrator| orchestrator.0 + 1);
        self.receipts.follow(world, first, latest, |answer| answer.outcome(), findings);
    }

    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        for (party, name) in self.names.iter().enumerate() {
            self.receipts.close(name, &world.confirmed(NodeId(party as u32)).books.ledger, findings);
        }
        self.receipts.end(findings);
        self.audit.end(findings);
        if self.sagas.iter().all(|(_, seen)| seen.taken == 0) {
            for property in
                [ONCE.name, OUTLIVES.name, WHOLE.name, PIVOT.name, "money-is-conserved", "nothing-is-overdrawn"]
            {
                findings.untested(property, "no step was taken");
            }
        }
        if self.sagas.iter().all(|(_, seen)| seen.ended.is_none()) {
            for property in [OUTLIVES, WHOLE, TOLD] {
                findings.untested(property.name, "no saga ended");
            }
        }
        if world.ids().any(|node| self.has_stalled(node, world)) {
            for property in [WHOLE.name, "served-when-healthy", "work-ends-when-healthy"] {
                findings.untested(property, "a saga had stalled when the run ended");
            }
        }
        if self.is_spared {
            findings.untested(ONCE.name, "there is no `barrier`, and no completed call arrived again");
        }
        if self.sagas.iter().all(|(_, seen)| seen.taken <= 1) {
            findings.untested(ORDER.name, "no saga took a second step");
        }
        if self.sequential && self.sagas.iter().all(|(_, seen)| seen.compensated.count_ones() < 2) {
            findings.untested(REVERSE.name, "no saga compensated two steps");
        }
    }
}
