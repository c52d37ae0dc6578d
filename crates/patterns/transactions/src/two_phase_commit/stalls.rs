//! In a fault-free period, a transaction waits only for locks that others hold, and is aborted only for a cause.
//!
//! An abort is always safe, and every timeout ends in one. So a lost wake-up or a forgotten vote breaks no rule of safety. This monitor
//! lists now and then what waits without a reason. A wait that is on three lists in a row has outlasted every message.

use super::client::Client;
use super::coordinator::{Coordinator, Stage};
use super::message::{Answer, Msg, Timer};
use super::participant::Participant;
use super::txn::{Txn, Why};
use super::{GIVEN_UP, IDLE_ABORTS, INQUIRIES, RESENDS};
use faultlab_check::{Findings, Interest, Memory, Monitor, Property};
use faultlab_core::actor::OpId;
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::engine::{NodeId, Span, Time};
use faultlab_core::sim::World;
use faultlab_core::text;

const MOVES: Property = Property::always(
    "no-stall-when-healthy",
    "While nothing goes wrong, a transaction waits only for locks that others hold, and every wait has a timeout",
    "A transaction that stalls keeps its locks until a timeout aborts it.",
);
const CAUSE: Property = Property::always(
    "aborts-have-a-cause",
    "Until the first fault or timeout, no participant forgets a transaction",
    "A protocol that aborts good transactions is atomic, and of no use.",
);

/// How many delays of messages and disks lie between two lists: more than one way from a node to another takes.
const STEPS: u64 = 6;
const LISTS: u8 = 3;

/// What waits without a reason.
#[derive(Clone, Copy, PartialEq)]
enum Stall {
    Server(NodeId, &'static str, Txn),
    Client(NodeId, OpId),
}

/// A time without faults. What began before it may have lost a message, and then must wait for a timeout.
struct Period {
    /// When it began, and how many transactions participants had dropped. They tell no coordinator, so that ends such a period too.
    id: (Time, u64),
    /// The coordinators, each with its first transaction since then.
    first: Vec<(NodeId, Txn)>,
    /// The last operation before it.
    before: OpId,
    /// The last list, and on how many lists each stall has been.
    stalls: Vec<(Stall, u8)>,
}

/// Watches for stalls and for aborts without a cause.
#[derive(Default)]
pub(super) struct Stalls {
    period: Option<Period>,
    slowest: Span,
    looked: Time,
    look_at: Time,
}

impl Period {
    fn new(id: (Time, u64), world: &World<Msg>) -> Self {
        let first = world.ids().filter_map(|node| Some((node, world.actor::<Coordinator>(node)?.next))).collect();
        Self { id, first, before: OpId(world.stats().invoked), stalls: Vec::new() }
    }

    fn list(&self, world: &World<Msg>) -> Vec<Stall> {
        let mut stalls = Vec::new();
        for node in world.ids().filter(|node| !world.info(*node).client) {
            let mut add = |what, txn| stalls.push(Stall::Server(node, what, txn));
            if let Some(participant) = world.actor::<Participant>(node) {
                self.participant(world, node, participant, &mut add);
            } else if let Some(coordinator) = world.actor::<Coordinator>(node) {
                self.coordinator(world, node, coordinator, &mut add);
                stalls.extend(self.clients(world, coordinator));
            }
        }
        stalls
    }

    fn participant(&self, world: &World<Msg>, node: NodeId, it: &Participant, add: &mut dyn FnMut(&'static str, Txn)) {
        for (txn, work) in it.working.iter() {
            let taken = |item| it.locks().held().any(|(held, by)| held == item && by != txn);
            if work.lines.get(work.locked).is_some_and(|line| !taken(line.item)) {
                add("waits for a free lock for", txn);
            }
        }
        for (txn, _) in it.doubts.iter() {
            let (coordinator, first) = self.first[txn.coordinator() as usize];
            if !has_timer(world, node, Timer::Participate(txn)) {
                add("has no timeout for", txn);
            } else if txn >= first && world.actor::<Coordinator>(coordinator).is_some_and(|it| !it.knows(txn)) {
                add("has not received the decision about", txn);
            }
        }
    }

    fn coordinator(&self, world: &World<Msg>, node: NodeId, it: &Coordinator, add: &mut dyn FnMut(&'static str, Txn)) {
        if let Some((txn, _)) = world.node(node).disk().log.iter().find(|(txn, _)| !it.knows(*txn)) {
            add("does nothing about the open log record of", txn);
        }
        for (txn, active) in it.active.iter() {
            let mut participants = active.parts.iter().filter_map(|member| world.actor::<Participant>(member.node));
            let queued = participants.any(|it| it.locks().waiting().any(|(_, waits)| waits == txn));
            match active.stage {
                _ if !has_timer(world, node, Timer::Coordinate(txn)) => add("has no timeout for", txn),
                _ if queued || txn < self.first[txn.coordinator() as usize].1 => {}
                Stage::Locking | Stage::Local => add("waits for the participants of", txn),
                Stage::Voting => add("waits for votes for", txn),
                Stage::Committing => add("waits for acknowledgements of", txn),
                // With three phases a participant may abort by itself, and is silent then.
                Stage::PreCommitting | Stage::Asking => {}
            }
        }
    }

    /// Clients that wait for a transaction that the coordinator has finished.
    fn clients(&self, world: &World<Msg>, it: &Coordinator) -> impl Iterator<Item = Stall> {
        it.told.iter().filter_map(move |(client, (last, _))| {
            let (op, serial) = world.actor::<Client>(*client)?.latest()?;
            let runs = || it.active.iter().any(|(_, active)| active.client == Some((*client, serial)));
            (op > self.before && serial == *last && !runs()).then_some(Stall::Client(*client, op))
        })
    }
}

fn has_timer(world: &World<Msg>, node: NodeId, timer: Timer) -> bool {
    world.timers(node).any(|(armed, _)| armed == timer)
}

impl Stalls {
    fn look(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let now = world.now();
        let since = world.fault_free_since().filter(|since| *since <= now);
        if since.is_some() {
            self.slowest = self.slowest.max(world.slowest());
        }
        let pause = Span::from_millis(30) + self.slowest.times(STEPS);
        self.look_at = self.looked + pause;
        if now < self.look_at {
            return;
        }
        self.looked = now;
        self.look_at = now + pause;
        let Some(since) = since.filter(|_| world.ids().all(|id| world.is_up(id) && !world.is_busy(id))) else {
            return;
        };
        let id = (since, world.stats().note(IDLE_ABORTS.name));
        let Some(period) = self.period.as_mut().filter(|period| period.id == id) else {
            self.period = Some(Period::new(id, world));
            return;
        };
        let lists = |stall| period.stalls.iter().find(|(known, _)| *known == stall).map_or(0, |(_, lists)| *lists);
        period.stalls = period.list(world).into_iter().map(|stall| (stall, lists(stall) + 1)).collect();
        let text = match period.stalls.iter().find(|(_, lists)| *lists == LISTS) {
            Some((Stall::Server(node, what, txn), _)) => text!("{} {what} {txn}", world.info(*node).name),
            Some((Stall::Client(node, op), _)) => {
                text!("{} has not received the outcome of {op}", world.info(*node).name)
            }
            None => return,
        };
        findings.violated(&MOVES, text!("{text}, and nothing has gone wrong for {}", now.since(since)));
        self.look_at = Time::MAX;
    }
}

/// Whether the run has had no fault, no copy of a message and no timeout that lets a participant drop a transaction.
fn is_undisturbed(world: &World<Msg>) -> bool {
    world.fault_free_since() == Some(Time::ZERO)
        && [IDLE_ABORTS, INQUIRIES, RESENDS, GIVEN_UP].iter().all(|counter| world.stats().note(counter.name) == 0)
        && world.stats().kinds().values().all(|counts| counts.duplicated == 0)
}

impl Monitor<Msg> for Stalls {
    fn claims(&self) -> Vec<Property> {
        vec![MOVES, CAUSE]
    }

    fn memory(&self) -> Memory<'_, Msg> {
        Memory::timing()
    }

    fn interest(&self) -> Interest {
        Interest::from_time(self.look_at).or_operations()
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        if world.now() >= self.look_at {
            self.look(world, findings);
        }
        for event in world.history() {
            if let HistoryEvent::Return { id, ret: Some(Answer::Aborted(Why::Forgotten)), .. } = event
                && is_undisturbed(world)
            {
                findings.violated(&CAUSE, text!("a participant has forgotten the transaction of {id}"));
            }
        }
    }
}
