//! The gateway of the site. It stores and forwards readings, and synchronises each device with its shadow.

use super::config::End;
use super::message::{Desired, DeviceId, Disk, GATEWAY, Msg, Reading, Request, Response, State, Timer, node_of};
use super::mqtt::{Change, Client, Event, Packet, Session};
use super::{Bug, Config, DROPPED_AT_GATEWAY, READINGS};
use faultlab_core::actor::{Actor, Context, StateLines};
use faultlab_core::engine::NodeId;
use faultlab_scenario::kit::Fixed;

/// Speaks radio to the devices and MQTT to the broker.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Gateway {
    config: Fixed<Config>,
    client: Client,
    session: Session,
    proxies: Vec<Proxy>,
}

/// What the gateway knows of a device and of its shadow.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
struct Proxy {
    state: Option<State>,
    /// The revision that the shadow has.
    reported: Option<u64>,
    /// Whether the shadow was fetched on this connection.
    fetched: bool,
    /// Deltas up to this version are old.
    version: u64,
    /// The last desired value that it has learned.
    desired: Option<Desired>,
}

impl Proxy {
    /// The state that the shadow does not have yet.
    fn report(&self) -> Option<State> {
        self.state.filter(|state| self.reported < Some(state.revision))
    }

    /// The command for a device that lacks its desired value.
    fn command(&self, conditional: bool) -> Option<Msg> {
        let (desired, state) = self.desired.zip(self.state)?;
        let is_cancelled = conditional && desired.conflicts_with(&state);
        (desired.setpoint != state.setpoint && !is_cancelled).then_some(Msg::Set(desired, state.revision))
    }
}

impl Gateway {
    pub(super) fn new(config: &Fixed<Config>) -> Self {
        let session = Session::new(config.qos, config.in_flight, true);
        let proxies = vec![Proxy::default(); config.devices as usize];
        Self { config: config.clone(), client: Client::default(), session, proxies }
    }

    fn store_and_forward(&mut self, reading: Reading, ctx: &mut Context<Msg>) {
        // The radio may repeat or delay a frame.
        if !self.session.is_newer(&reading) {
            return;
        }
        ctx.count(READINGS, 1);
        if self.config.qos == 0 {
            self.session.change(Change::Receive { reading, queue: false, remember: false }, ctx);
            ctx.count(DROPPED_AT_GATEWAY, u64::from(self.client.connection.is_none()));
            return self.client.send(Packet::Publish(reading), ctx);
        }
        let is_full = self.session.queued() >= self.config.buffer as usize;
        ctx.count(DROPPED_AT_GATEWAY, u64::from(is_full));
        let evicted = self.session.oldest().filter(|_| is_full && self.config.drop == End::Oldest);
        if let Some(oldest) = evicted {
            self.session.change(Change::Evict(oldest), ctx);
        }
        let queue = !is_full || evicted.is_some();
        self.session.change(Change::Receive { reading, queue, remember: false }, ctx);
    }

    fn on_status(&mut self, device: DeviceId, state: State, ctx: &mut Context<Msg>) {
        let proxy = &mut self.proxies[device as usize - 1];
        if proxy.state.is_none_or(|known| known.revision < state.revision) {
            proxy.state = Some(state);
            self.ask_shadow(device, ctx);
        }
    }

    fn on_response(&mut self, device: DeviceId, response: Response) {
        let proxy = &mut self.proxies[device as usize - 1];
        match response {
            Response::Document(document) => {
                // The version may be lower than the last one: the shadow may have been deleted.
                let least = if self.config.has(Bug::DeletedVersion) { proxy.version } else { 0 };
                proxy.version = document.version.max(least);
                proxy.fetched = true;
                proxy.desired = document.desired;
                proxy.reported = document.reported.map(|state| state.revision);
            }
            Response::Accepted(version, revision) => {
                proxy.reported = revision;
                if self.config.has(Bug::AcceptedHidesDelta) {
                    proxy.version = version;
                }
            }
            Response::Rejected(revision) => proxy.reported = Some(revision),
            Response::Delta(version, desired) if version > proxy.version => {
                proxy.version = version;
                proxy.desired = Some(desired);
            }
            Response::Delta(..) => {}
        }
    }

    /// Deltas have QoS 0, so those of the time without a connection are gone. Only the whole shadow tells what was missed.
    fn on_connected(&mut self, ctx: &mut Context<Msg>) {
        for device in 1..=self.config.devices {
            if !self.config.has(Bug::NoGet) {
                self.proxies[device as usize - 1].fetched = false;
            }
            self.ask_shadow(device, ctx);
        }
    }

    /// Sends the requests that have no answer yet.
    fn ask_shadow(&mut self, device: DeviceId, ctx: &mut Context<Msg>) {
        let proxy = self.proxies[device as usize - 1];
        if !proxy.fetched {
            self.client.send(Packet::Request(device, Request::Get), ctx);
        }
        if let Some(state) = proxy.report() {
            self.client.send(Packet::Request(device, Request::Update(state)), ctx);
        }
    }

    /// The connection on which it has nothing left to ask, send or set, if the device is in this state.
    pub(super) fn idle_connection(&self, device: DeviceId, state: State) -> Option<u64> {
        let proxy = &self.proxies[device as usize - 1];
        let is_idle = proxy.fetched
            && proxy.state == Some(state)
            && proxy.report().is_none()
            && proxy.command(self.config.conditional).is_none();
        self.client.connection.as_ref()?.idle(device).filter(|_| is_idle)
    }

    fn on_event(&mut self, event: Event, ctx: &mut Context<Msg>) {
        let broker = self.client.connection.as_mut().expect("the event came on it");
        match event {
            Event::Connected => {
                self.session.resume(broker, ctx);
                self.on_connected(ctx);
            }
            Event::Received(Packet::Response(device, response)) => self.on_response(device, response),
            Event::Received(packet) => self.session.handshake(packet, broker, ctx),
        }
    }
}

impl Actor<Msg> for Gateway {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        self.session.store = ctx.disk().store.clone();
        self.client.start(&self.config, ctx);
        self.on_timer(Timer::Poll, ctx);
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        match message {
            Msg::Reading(reading) => self.store_and_forward(reading, ctx),
            Msg::Status(state) => self.on_status(from.0 - GATEWAY.0, state, ctx),
            _ => {
                for event in self.client.on_message(&message, &self.config, ctx) {
                    self.on_event(event, ctx);
                }
            }
        }
        if let Some(broker) = &mut self.client.connection {
            self.session.flush(self.config.send, broker, ctx);
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        if timer != Timer::Poll {
            return self.client.on_timer(timer, &self.config, ctx);
        }
        for device in 1..=self.config.devices {
            let command = self.proxies[device as usize - 1].command(self.config.conditional);
            ctx.send(node_of(device), command.unwrap_or(Msg::Poll));
            self.ask_shadow(device, ctx);
        }
        ctx.arm(Timer::Poll, self.config.poll);
    }

    fn role(&self) -> &'static str {
        if self.client.connection.is_some() { "gateway" } else { "offline" }
    }

    fn describe(&self, _: &Disk, lines: &mut StateLines) {
        lines.line("broker", self.client.status(), |words| words.text(self.client.status()));
        self.session.describe(lines);
        lines.line("devices", &self.proxies, |words| words.shown(&self.proxies));
    }
}
