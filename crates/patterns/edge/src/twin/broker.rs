//! The MQTT broker between the gateway and the shadow service.

use super::config::{End, Persistence};
use super::message::{Answer, DeviceId, Disk, GATEWAY, Msg, Op, Reading, SHADOW, Timer, Write};
use super::mqtt::{Connection, Packet, Session, Store};
use super::{ACKNOWLEDGED, Bug, Config, DROPPED_AT_BROKER};
use faultlab_core::actor::{Actor, Context, StateLines};
use faultlab_core::engine::NodeId;
use faultlab_scenario::kit::Fixed;

/// Acknowledges readings, queues them for the twin, and passes shadow messages on.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Broker {
    config: Fixed<Config>,
    session: Session,
    gateway: Peer,
    shadow: Peer,
}

/// A client, as the broker knows it.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Peer {
    attempt: u64,
    connection: Option<Connection>,
}

impl Peer {
    /// Sends a packet of QoS 0, and tells whether the client is connected.
    fn send(&mut self, packet: Packet, ctx: &mut Context<Msg>) -> bool {
        let Some(connection) = &mut self.connection else { return false };
        connection.send(packet, ctx);
        true
    }
}

impl Broker {
    pub(super) fn new(config: &Fixed<Config>) -> Self {
        let session = Session::new(config.qos, config.in_flight, config.persistence == Persistence::BeforeAck);
        Self { config: config.clone(), session, gateway: Peer::default(), shadow: Peer::default() }
    }

    /// Its session, as it is in memory.
    pub fn store(&self) -> &Store {
        &self.session.store
    }

    /// The connections of the gateway and the shadow service, if it has nothing to pass on about this device.
    pub(super) fn idle_connections(&self, device: DeviceId) -> Option<(u64, u64)> {
        self.gateway.connection.as_ref()?.idle(device).zip(self.shadow.connection.as_ref()?.idle(device))
    }

    fn connect(&mut self, from: NodeId, attempt: u64, ctx: &mut Context<Msg>) {
        let peer = if from == GATEWAY { &mut self.gateway } else { &mut self.shadow };
        if attempt < peer.attempt {
            return;
        }
        if let Some(connection) = peer.connection.as_ref().filter(|_| attempt == peer.attempt) {
            return ctx.send(from, Msg::Connack(attempt, connection.id));
        }
        ctx.write(Write::Connection);
        let id = ctx.disk().connections;
        ctx.send(from, Msg::Connack(attempt, id));
        peer.attempt = attempt;
        let connection = peer.connection.insert(Connection::new(id, from, ctx.steady()));
        if from == SHADOW {
            self.session.resume(connection, ctx);
        } else if self.config.has(Bug::ForgetsQos2) {
            self.session.forget_unreleased();
        }
    }

    fn receive(&mut self, from: NodeId, id: u64, message: &Msg, ctx: &mut Context<Msg>) {
        let peer = if from == GATEWAY { &mut self.gateway } else { &mut self.shadow };
        let packets = peer.connection.as_mut().and_then(|connection| connection.receive(message, ctx.steady()));
        let Some(packets) = packets else { return ctx.send(from, Msg::Reset(id)) };
        for packet in packets {
            match packet {
                Packet::Publish(reading) => self.publish(reading, ctx),
                Packet::Request(..) => _ = self.shadow.send(packet, ctx),
                Packet::Response(..) => _ = self.gateway.send(packet, ctx),
                _ => {
                    let peer = if from == GATEWAY { &mut self.gateway } else { &mut self.shadow };
                    self.session.handshake(packet, peer.connection.as_mut().expect("the packet came on it"), ctx);
                }
            }
            self.flush(ctx);
        }
    }

    fn publish(&mut self, reading: Reading, ctx: &mut Context<Msg>) {
        if self.config.qos == 0 {
            if !self.shadow.send(Packet::Publish(reading), ctx) {
                ctx.count(DROPPED_AT_BROKER, 1);
            }
            return;
        }
        // The publisher gets its acknowledgement even if the subscriber's queue is full.
        let has_room = self.session.queued() < self.config.queue as usize;
        let gateway = self.gateway.connection.as_mut().expect("the reading came on it");
        if self.session.receive(reading, has_room, gateway, ctx) {
            ctx.count(ACKNOWLEDGED, 1);
            ctx.count(DROPPED_AT_BROKER, u64::from(!has_room));
        }
    }

    fn flush(&mut self, ctx: &mut Context<Msg>) {
        if let Some(shadow) = &mut self.shadow.connection {
            self.session.flush(End::Oldest, shadow, ctx);
        }
    }

    fn save(&self, ctx: &mut Context<Msg>) {
        if self.config.persistence == Persistence::Periodic {
            ctx.write(Write::Snapshot(Box::new(self.session.store.clone())));
            ctx.arm(Timer::Save, self.config.autosave);
        }
    }
}

impl Actor<Msg> for Broker {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        self.session.store = ctx.disk().store.clone();
        ctx.arm(Timer::Tick, self.config.tick());
        if self.config.persistence == Persistence::Periodic {
            ctx.arm(Timer::Save, self.config.autosave);
        }
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match message {
            Msg::Connect(attempt) => {
                self.connect(from, attempt, ctx);
                self.flush(ctx);
            }
            Msg::Segment { connection, .. } | Msg::Ack(connection, _) => self.receive(from, connection, &message, ctx),
            Msg::Do(id, Op::Save) => {
                self.save(ctx);
                ctx.send(from, Msg::Answer(id, Answer::Done));
            }
            _ => {}
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        if timer == Timer::Save {
            return self.save(ctx);
        }
        for peer in [&mut self.gateway, &mut self.shadow] {
            peer.connection.take_if(|connection| !connection.tick(&self.config, ctx));
        }
        ctx.arm(Timer::Tick, self.config.tick());
    }

    fn role(&self) -> &'static str {
        "broker"
    }

    fn describe(&self, _: &Disk, lines: &mut StateLines) {
        for (label, peer) in [("gateway", &self.gateway), ("shadow", &self.shadow)] {
            let status = if peer.connection.is_some() { "connected" } else { "away" };
            lines.line(label, status, |words| words.text(status));
        }
        self.session.describe(lines);
    }
}
