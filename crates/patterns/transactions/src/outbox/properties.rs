//! What an outbox promises, watched from outside.
//!
//! Banks and the broker keep journals of what they have done. The monitor reads what is new and durable in them after each event, so it
//! sees every change once, in order, and none that a crash takes back.

use super::application::Application;
use super::bank::FRESH;
use super::config::{Config, Consuming, Publishing};
use super::disk::{Entry, Mark};
use super::message::{Answer, Event, EventId, Msg};
use super::words::Id;
use crate::business::receipts::TWICE;
use crate::business::{self, Audit, DealId, Party, Receipts, Totals};
use faultlab_check::{Findings, Kind, Memory, Monitor, Property};
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::engine::table::Table;
use faultlab_core::engine::{NodeId, Span, Time};
use faultlab_core::sim::World;
use faultlab_core::text;

const LOST: Property = Property::always(
    "no-event-is-lost",
    "Every event of a committed change is at the broker or waiting to be published",
    "Otherwise the money has left one account and never reaches the other, and no node can detect it.",
);
const PHANTOM: Property = Property::always(
    "no-event-without-its-change",
    "The broker has no event of a change before that is committed",
    "Otherwise consumers act on a change that never happened.",
);
const ONCE: Property = Property::always(
    "each-event-takes-effect-once",
    "Each event takes effect once at its consumer",
    "Brokers deliver at least once, and relays publish at least once.",
);
const DONE: Property = Property::always(
    "what-is-acknowledged-is-done",
    "An event that its consumer has acknowledged has taken effect",
    "The broker deletes acknowledged events.",
);
const TOLD: Property = Property::always(
    "clients-are-told-what-is-committed",
    "Applications receive success only for transfers that are committed, and a refusal only for others",
    "An application ships goods when it receives this answer.",
);
const HAPPENED: Property = Property::sometimes(
    "an-event-takes-effect",
    "An event takes effect",
    "A bank that publishes nothing would satisfy all other properties.",
);

/// How many delays of messages and disks it takes until the broker has stored an event.
const STEPS: u64 = 8;

/// What has been seen of a transfer. Its events are bits by place.
#[derive(Clone, Copy, Debug, Default, Hash)]
struct Seen {
    /// The bank that has committed it, and when.
    committed: Option<(NodeId, Time)>,
    /// Events that are committed and that the broker has not accepted.
    owed: u128,
    accepted: u128,
    consumed: u128,
}

/// Watches the banks of a business, and the broker that follows them.
#[derive(Clone, Hash)]
pub struct Promises {
    broker: NodeId,
    keeps: bool,
    /// Whether consumers are naive, and no event has reached one twice.
    is_spared: bool,
    publish_delay: Span,
    names: Vec<String>,
    /// How much of each journal has been read; the broker's is the last.
    read: Vec<usize>,
    deals: Table<DealId, Seen>,
    audit: Audit,
    receipts: Receipts,
}

impl Promises {
    /// Watches a cluster with these settings.
    pub fn new(config: &Config) -> Self {
        let parties = config.business.parties();
        Self {
            broker: NodeId(parties),
            keeps: config.publishing == Publishing::Outbox,
            is_spared: config.consuming == Consuming::Naive,
            publish_delay: config.publish_delay,
            names: (0..parties).map(|party| config.business.name(Party(party))).collect(),
            read: vec![0; parties as usize + 1],
            deals: Table::default(),
            audit: Audit::new(&config.business),
            receipts: Receipts::new(&config.business, &TOLD, &TOLD),
        }
    }

    fn seen(&self, deal: DealId) -> Seen {
        self.deals.get(deal).copied().unwrap_or_default()
    }

    /// What a bank has done since it was last looked at.
    fn look_at_bank(&mut self, node: NodeId, world: &World<Msg>, findings: &mut Findings) {
        let bank = &world.confirmed(node).bank;
        if !bank.opened {
            return;
        }
        // A disk that shows less than before was wiped, and what it promised with it.
        let from = std::mem::replace(&mut self.read[node.index()], bank.journal.count());
        if from == bank.journal.count() && from > 0 {
            return;
        }
        for entry in bank.journal.since(from) {
            match entry {
                Entry::Committed { deal, events, .. } => {
                    let seen = self.deals.get_or_insert_with(*deal, Seen::default);
                    seen.committed = Some((node, world.now()));
                    self.receipts.took_effect(*deal, findings);
                    self.receipts.entered(Party(node.0), *deal, false);
                    for event in events.iter() {
                        self.audit.pending(|pending| *pending += Totals::of(&event.lines));
                        seen.owed |= bit(event.id()) & !seen.accepted;
                    }
                }
                Entry::Marked(id) if self.seen(id.0).owed & bit(*id) != 0 => {
                    let name = &self.names[node.index()];
                    let text = text!(
                        "{name} has marked event {} as published, but the broker does not have it on disk",
                        Id(*id)
                    );
                    findings.violated(&LOST, text);
                }
                Entry::Marked(_) => {}
                Entry::Consumed(event) => self.consumed(node, event, findings),
            }
        }
        self.audit.look(Party(node.0), &self.names[node.index()], &bank.ledger, findings);
        self.receipts.compare(&self.names[node.index()], &bank.ledger, findings);
        self.audit.judge(findings);
    }

    /// A bank has carried an event out.
    fn consumed(&mut self, node: NodeId, event: &Event, findings: &mut Findings) {
        findings.reached(&HAPPENED);
        let name = &self.names[node.index()];
        let (seen, bit) = (self.deals.get_or_insert_with(event.deal, Seen::default), bit(event.id()));
        let again = seen.consumed & bit != 0;
        seen.consumed |= bit;
        if again {
            self.is_spared = false;
            let text = text!("{name} has credited {:?} for {:?} a second time", event.lines, event.deal);
            findings.violated(&ONCE, text);
            return;
        }
        if seen.committed.is_some() {
            self.audit.pending(|pending| *pending -= Totals::of(&event.lines));
        }
        self.receipts.entered(Party(node.0), event.deal, false);
    }

    /// What the broker has accepted and delivered since it was last looked at.
    fn look_at_broker(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let queue = &world.confirmed(self.broker).queue;
        let place = self.broker.index();
        let from = std::mem::replace(&mut self.read[place], queue.journal.count());
        for mark in queue.journal.since(from) {
            match mark {
                Mark::Accepted(id) => {
                    let seen = self.deals.get_or_insert_with(id.0, Seen::default);
                    seen.owed &= !bit(*id);
                    seen.accepted |= bit(*id);
                    if !queue.open.contains_key(id) && !queue.delivered.contains(*id) {
                        findings
                            .violated(&LOST, text!("the broker has accepted event {}, but has not kept it", Id(*id)));
                    }
                    if seen.committed.is_none() {
                        let text = text!("the broker has event {}, but {:?} is not committed yet", Id(*id), id.0);
                        findings.violated(&PHANTOM, text);
                    }
                }
                Mark::Delivered(id) if self.seen(id.0).consumed & bit(*id) == 0 => {
                    let text = text!("event {} was acknowledged, but its effect is not on disk", Id(*id));
                    findings.violated(&DONE, text);
                }
                Mark::Delivered(_) => {}
            }
        }
    }

    /// The events of a transfer that no consumer has carried out, and that the broker does not have. It may have had them before it lost
    /// its disk.
    fn missing(&self, deal: DealId, seen: &Seen, world: &World<Msg>) -> u128 {
        if world.rollbacks(self.broker) == 0 {
            return seen.owed;
        }
        let open = &world.confirmed(self.broker).queue.open;
        let kept = open.range((deal, 0)..(deal, FRESH)).fold(0, |kept: u128, (id, _)| kept | bit(*id));
        (seen.owed | seen.accepted & !kept) & !seen.consumed
    }

    fn told(&self, answer: Answer, findings: &mut Findings) {
        if let Answer::Committed(deal) = answer
            && self.seen(deal).committed.is_none()
        {
            findings.violated(&TOLD, text!("the application received success for {deal:?}, but it is not committed"));
        }
    }
}

/// An event's bit among those of its transfer; a copy under a fresh number has that of its original.
fn bit((_, place): EventId) -> u128 {
    1 << (place % FRESH)
}

impl Monitor<Msg> for Promises {
    fn claims(&self) -> Vec<Property> {
        let own = [LOST, PHANTOM, ONCE, DONE, TOLD, HAPPENED];
        own.into_iter().chain(business::claims(Kind::Always)).chain([TWICE]).collect()
    }

    fn memory(&self) -> Memory<'_, Msg> {
        Memory::of(self)
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        for node in world.changed() {
            if *node == self.broker {
                self.look_at_broker(world, findings);
            } else if node.0 < self.broker.0 {
                self.look_at_bank(*node, world, findings);
            }
        }
        for event in world.history() {
            if let HistoryEvent::Return { ret: Some(answer), .. } = event {
                self.told(*answer, findings);
            }
        }
        let latest = |world: &World<Msg>, client| world.actor::<Application>(client)?.latest();
        self.receipts.follow(world, self.broker.0 + 1, latest, |answer| answer.outcome(), findings);
    }

    /// An event that the broker lacks must be in the outbox. Without one it is stored nowhere: if it has not arrived after a while, it is lost.
    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        for (party, name) in self.names.iter().enumerate() {
            self.receipts.close(name, &world.confirmed(NodeId(party as u32)).bank.ledger, findings);
        }
        self.receipts.end(findings);
        self.audit.end(findings);
        let owed =
            self.deals.iter().filter_map(|(deal, seen)| Some((deal, self.missing(deal, seen, world), seen.committed?)));
        let owed: Vec<_> = owed.filter(|(_, events, _)| *events != 0).collect();
        // A fault may have held an event up until it ended.
        let is_clogged = world.fault_free_since().is_none() && world.stats().kinds().values().any(|it| it.clogged > 0);
        let is_held_up = is_clogged || world.is_paused(self.broker);
        let changed = if is_held_up { world.now() } else { world.last_fault_change().unwrap_or(Time::ZERO) };
        let under_way =
            world.on_slowest_clock(self.publish_delay) + world.slowest_ever().max(world.slowest()).times(STEPS);
        // A broker whose disk has stalled has events that no sync has confirmed yet.
        let is_at_broker =
            |id: EventId| world.is_up(self.broker) && world.node(self.broker).disk().queue.open.contains_key(&id);
        let is_lost = |&(deal, events, (bank, since)): &(DealId, u128, (NodeId, Time))| match self.keeps {
            true => !world.confirmed(bank).bank.outbox.contains_key(&(deal, events.trailing_zeros() as u16)),
            false if is_at_broker((deal, events.trailing_zeros() as u16)) => false,
            false => since.max(changed) + under_way < world.now(),
        };
        if self.deals.iter().all(|(_, seen)| seen.accepted == 0) {
            findings.untested(PHANTOM.name, "the broker stored no event");
            if owed.is_empty() {
                findings.untested(LOST.name, "no committed transfer had an event");
            }
        }
        if self.is_spared {
            findings.untested(ONCE.name, "consumers are naive, and no event reached one twice");
        }
        let is_stalled = |seen: &Seen| {
            let is_old = seen.committed.is_some_and(|(_, since)| since + under_way < world.now());
            is_old && (seen.owed | seen.accepted) & !seen.consumed != 0
        };
        if self.deals.iter().any(|(_, seen)| is_stalled(seen)) {
            findings.untested("work-ends-when-healthy", "an event had stalled on its way when the run ended");
        }
        let is_overdue = |(_, _, (_, since)): (DealId, u128, (NodeId, Time))| since + under_way < world.now();
        if self.deals.iter().all(|(_, seen)| seen.committed.is_none()) {
            findings.untested(LOST.name, "no transfer was committed");
        } else if !self.keeps && changed + under_way >= world.now() && owed.iter().copied().any(is_overdue) {
            findings
                .untested(LOST.name, "the broker lacked an event, which a fault just before the end may have delayed");
        } else if !self.keeps {
            findings.untested(LOST.name, "there is no outbox, and no crash or loss had hit an event by the end");
        }
        let lost = owed.into_iter().filter(is_lost);
        if let Some((deal, events, (bank, since))) = lost.clone().min_by_key(|(_, _, (_, since))| *since) {
            findings.untested("money-is-conserved", "the money of a lost event still counts as on its way");
            let (id, name) = (Id((deal, events.trailing_zeros() as u16)), &self.names[bank.index()]);
            let count: u32 = lost.map(|(_, events, _)| events.count_ones()).sum();
            let text = text!("lost events: {count}; the first is {id} of {name}, committed at {since}");
            findings.violated(&LOST, text);
        }
    }
}
