//! The broker: keeps what it is given, and delivers it until it is acknowledged, at least once.

use super::bugs::Bug;
use super::config::Config;
use super::disk::{Disk, Write};
use super::message::{Event, EventId, Msg, Timer};
use super::{DELIVERED_AGAIN, PUBLISHED_TWICE};
use faultlab_core::actor::{Actor, Context, Line};
use faultlab_core::engine::NodeId;

/// The broker's memory: nothing but its settings.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Broker {
    config: Config,
}

impl Broker {
    pub fn new(config: &Config) -> Self {
        Self { config: config.clone() }
    }

    /// A bank publishes an event. One that the broker has already is only confirmed: it sorts out what its producers repeat, as
    /// far as they repeat it under the same number. Consumers get it twice all the same when their answers are late.
    fn on_publish(&self, from: NodeId, event: Event, ctx: &mut Context<Msg>) {
        let id = event.id();
        let queue = &ctx.disk().queue;
        if !queue.open.contains_key(&id) && !queue.delivered.contains(id) {
            if self.config.has(Bug::BrokerAnswersEarly) {
                ctx.send(from, Msg::Published { id });
            }
            let due = ctx.clock() + self.config.retry_interval;
            ctx.write(Write::Accept { event: event.clone(), due });
            ctx.send(event.to, Msg::Deliver { event });
        } else {
            ctx.count(PUBLISHED_TWICE, 1);
        }
        ctx.send(from, Msg::Published { id });
    }

    fn on_delivered(&self, id: EventId, ctx: &mut Context<Msg>) {
        if ctx.disk().queue.open.contains_key(&id) {
            ctx.write(Write::Delivered { id });
        }
    }

    /// Delivers again what is not acknowledged.
    fn scan(&self, ctx: &mut Context<Msg>) {
        let now = ctx.clock();
        let due = ctx.disk().queue.open.values().filter(|pending| pending.due <= now);
        let due: Vec<Event> = due.map(|pending| pending.event.clone()).collect();
        for event in due {
            ctx.count(DELIVERED_AGAIN, 1);
            ctx.write(Write::Later { id: event.id(), due: now + self.config.retry_interval });
            ctx.send(event.to, Msg::Deliver { event });
        }
        ctx.arm(Timer::Scan, self.config.scan_interval);
    }
}

impl Actor<Msg> for Broker {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        ctx.arm(Timer::Scan, self.config.scan_interval);
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match message {
            Msg::Publish { event } => self.on_publish(from, event, ctx),
            Msg::Delivered { id } => self.on_delivered(id, ctx),
            // What is for applications and banks.
            Msg::Pay { .. } | Msg::Paid { .. } | Msg::Durable { .. } | Msg::Published { .. } | Msg::Deliver { .. } => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        if timer == Timer::Scan {
            self.scan(ctx);
        }
    }

    fn role(&self) -> &'static str {
        "broker"
    }

    fn show(&self, disk: &Disk) -> Vec<Line> {
        let open: Vec<_> = disk.queue.open.keys().collect();
        vec![
            Line::new("to deliver", format!("{open:?}")),
            Line::new("delivered", disk.queue.delivered.len().to_string()),
        ]
    }
}
