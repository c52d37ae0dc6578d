//! A client of the broker: it connects, and connects again.

use super::{Connection, Packet};
use crate::twin::message::{BROKER, Msg, Timer, Write};
use crate::twin::{Config, DISCONNECTS};
use faultlab_core::actor::Context;

/// What a client tells its program.
pub(in crate::twin) enum Event {
    Connected,
    Received(Packet),
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(in crate::twin) struct Client {
    pub(in crate::twin) connection: Option<Connection>,
}

impl Client {
    pub(in crate::twin) fn start(&mut self, config: &Config, ctx: &mut Context<Msg>) {
        ctx.write(Write::Connection);
        self.on_timer(Timer::Connect, config, ctx);
    }

    /// Sends a packet of QoS 0. Without a connection it is lost.
    pub(in crate::twin) fn send(&mut self, packet: Packet, ctx: &mut Context<Msg>) {
        if let Some(connection) = &mut self.connection {
            connection.send(packet, ctx);
        }
    }

    pub(in crate::twin) fn on_message(&mut self, message: &Msg, config: &Config, ctx: &mut Context<Msg>) -> Vec<Event> {
        match (message, &mut self.connection) {
            (Msg::Connack(attempt, id), None) if *attempt == ctx.disk().connections => {
                self.connection = Some(Connection::new(*id, BROKER, ctx.steady()));
                ctx.disarm(Timer::Connect);
                ctx.arm(Timer::Tick, config.tick());
                vec![Event::Connected]
            }
            (Msg::Reset(id), Some(connection)) if *id == connection.id => {
                self.close(config, ctx);
                Vec::new()
            }
            (_, Some(connection)) => {
                connection.receive(message, ctx.steady()).into_iter().flatten().map(Event::Received).collect()
            }
            (_, None) => Vec::new(),
        }
    }

    pub(in crate::twin) fn on_timer(&mut self, timer: Timer, config: &Config, ctx: &mut Context<Msg>) {
        match (timer, &mut self.connection) {
            (Timer::Connect, None) => {
                ctx.send(BROKER, Msg::Connect(ctx.disk().connections));
                ctx.arm(Timer::Connect, config.reconnect);
            }
            (Timer::Tick, Some(connection)) => match connection.tick(config, ctx) {
                true => ctx.arm(Timer::Tick, config.tick()),
                false => self.close(config, ctx),
            },
            _ => {}
        }
    }

    pub(in crate::twin) fn status(&self) -> &'static str {
        if self.connection.is_some() { "connected" } else { "connecting" }
    }

    fn close(&mut self, config: &Config, ctx: &mut Context<Msg>) {
        self.connection = None;
        ctx.count(DISCONNECTS, 1);
        // A late answer to the last attempt must not open the old connection again.
        ctx.write(Write::Connection);
        ctx.arm(Timer::Connect, config.reconnect);
    }
}
