//! A bank: commits transfers of its own accounts, tells other banks of them, and carries out what it is told.

use super::bugs::Bug;
use super::config::{Config, Consuming, Publishing};
use super::disk::{Disk, Write};
use super::message::{Event, EventId, Events, Msg, Timer};
use super::{CONSUMED, DUPLICATES_IGNORED, PUBLISHED, PUBLISHED_AGAIN};
use crate::business::{DealId, Ledger, Lines, Party};
use faultlab_core::actor::{Actor, Context, Line};
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::OrderedMap;

/// More than a transfer has events: with fresh numbers for every copy, what is left over tells which event it is.
pub(super) const FRESH: u16 = 128;

/// An event's number without what makes a copy's number fresh.
pub(super) fn origin(id: EventId) -> EventId {
    (id.0, id.1 % FRESH)
}

/// A bank's memory: nothing but its settings. All it knows is on its disk.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Bank {
    /// What its books show at first.
    pub(super) opening: Ledger,
    broker: NodeId,
    config: Config,
    /// With a dual write: what is committed and not sent yet. A crash forgets it.
    unsent: OrderedMap<DealId, Events>,
}

impl Bank {
    pub fn new(party: Party, broker: NodeId, config: &Config) -> Self {
        Self { opening: config.business.opening(party), broker, config: config.clone(), unsent: OrderedMap::new() }
    }

    /// One of its accounts is to pay. The answer is written down with the change, so a repeated question gets the same one.
    fn on_pay(&mut self, from: NodeId, deal: DealId, lines: Lines, events: Events, ctx: &mut Context<Msg>) {
        let bank = &ctx.disk().bank;
        let committed = match bank.answered.get(deal) {
            Some(committed) => *committed,
            None => {
                let covered = bank.ledger.refusal(&lines).is_none();
                if self.config.has(Bug::AnswerBeforeCommit) {
                    ctx.send(from, Msg::Paid { deal, committed: covered });
                }
                match covered {
                    true => self.commit(deal, lines, &events, ctx),
                    false => ctx.write(Write::Refuse { deal }),
                }
                covered
            }
        };
        ctx.send(from, Msg::Paid { deal, committed });
    }

    /// The change and its event. Only an outbox writes the two atomically.
    fn commit(&mut self, deal: DealId, lines: Lines, events: &Events, ctx: &mut Context<Msg>) {
        let early =
            self.config.publishing == Publishing::PublishThenCommit || self.config.has(Bug::PublishBeforeDurable);
        if early {
            self.publish_all(events, ctx);
        }
        let outbox = self.config.publishing == Publishing::Outbox;
        let keep = outbox.then(|| ctx.clock() + self.config.retry_interval);
        ctx.write(Write::Commit { deal, lines, events: events.clone(), keep });
        match self.config.publishing {
            // What a node sends waits for its writes, a message to itself as well: it comes when the commit is on disk.
            Publishing::CommitThenPublish => ctx.send(ctx.id(), Msg::Durable { events: events.clone() }),
            _ if !early => self.publish_all(events, ctx),
            _ => {}
        }
    }

    fn publish_all(&self, events: &Events, ctx: &mut Context<Msg>) {
        events.iter().for_each(|event| self.publish(event.clone(), ctx));
    }

    /// Hands an event to the broker.
    fn publish(&self, event: Event, ctx: &mut Context<Msg>) {
        let id = event.id();
        ctx.count(PUBLISHED, 1);
        ctx.send(self.broker, Msg::Publish { event });
        if self.config.has(Bug::MarkBeforePublished) {
            ctx.write(Write::Mark { id });
        }
    }

    fn on_published(&self, id: EventId, ctx: &mut Context<Msg>) {
        let id = origin(id);
        if ctx.disk().bank.outbox.contains_key(&id) {
            ctx.write(Write::Mark { id });
        }
    }

    /// Another bank's transfer credits one of its accounts. It cannot refuse; it can only have done it already.
    fn on_deliver(&self, from: NodeId, event: Event, ctx: &mut Context<Msg>) {
        let id = event.id();
        let known = ctx.disk().bank.inbox.contains(id);
        if known && self.config.consuming == Consuming::Idempotent && !self.config.has(Bug::NoInbox) {
            ctx.count(DUPLICATES_IGNORED, 1);
        } else {
            if self.config.has(Bug::AnswerBeforeDurable) {
                ctx.send(from, Msg::Delivered { id });
            }
            ctx.count(CONSUMED, 1);
            ctx.write(Write::Consume { event });
        }
        ctx.send(from, Msg::Delivered { id });
    }

    /// The relay: publishes again what the broker does not seem to have. After a crash it finds the same rows, and among them
    /// what it had published and not yet marked.
    fn relay(&self, ctx: &mut Context<Msg>) {
        let now = ctx.clock();
        let due = ctx.disk().bank.outbox.values().filter(|pending| pending.due <= now);
        let due: Vec<Event> = due.map(|pending| pending.event.clone()).collect();
        for mut event in due {
            ctx.count(PUBLISHED_AGAIN, 1);
            ctx.write(Write::Later { id: event.id(), due: now + self.config.retry_interval });
            if self.config.has(Bug::FreshNumber) {
                event.place += FRESH * (1 + ctx.choose(500) as u16);
            }
            self.publish(event, ctx);
        }
        ctx.arm(Timer::Scan, self.config.scan_interval);
    }
}

impl Actor<Msg> for Bank {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        if !ctx.disk().bank.opened {
            ctx.write(Write::Open { ledger: Box::new(self.opening.clone()) });
        }
        if self.config.publishing == Publishing::Outbox {
            ctx.arm(Timer::Scan, self.config.scan_interval);
        }
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match message {
            Msg::Pay { deal, lines, events } => self.on_pay(from, deal, lines, events, ctx),
            Msg::Published { id } => self.on_published(id, ctx),
            Msg::Deliver { event } => self.on_deliver(from, event, ctx),
            Msg::Durable { events } => {
                let Some(deal) = events.first().map(|event| event.deal) else { return };
                self.unsent.insert(deal, events);
                ctx.arm(Timer::Publish(deal), self.config.publish_delay);
            }
            // What is for applications and the broker.
            Msg::Paid { .. } | Msg::Publish { .. } | Msg::Delivered { .. } => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        match timer {
            Timer::Scan => self.relay(ctx),
            Timer::Publish(deal) => {
                let events = self.unsent.remove(&deal).unwrap_or_else(|| [].into());
                self.publish_all(&events, ctx);
            }
            Timer::Wait(_) | Timer::GiveUp(_) => {}
        }
    }

    fn role(&self) -> &'static str {
        "bank"
    }

    fn show(&self, disk: &Disk) -> Vec<Line> {
        let ledger = &disk.bank.ledger;
        let moved = ledger.balances().iter().filter(|(item, balance)| *balance != self.opening.balance(*item));
        let balances = moved.map(|(item, balance)| Line::new(item.to_string(), balance.free.to_string()));
        let outbox: Vec<_> = disk.bank.outbox.keys().collect();
        let sizes = [Line::new("outbox", format!("{outbox:?}")), Line::new("inbox", disk.bank.inbox.len().to_string())];
        balances.chain(sizes).collect()
    }
}
