//! The cloud service. It keeps the shadow of each device, stores readings, and feeds them to the twin's filter.

use super::kalman::Estimate;
use super::message::{Answer, Desired, DeviceId, Disk, Document, Msg, Op, Reading, Request, Response, State};
use super::message::{Timer, Write};
use super::mqtt::{Client, Event, Packet, Session};
use super::{Bug, CONFLICTS, Config, DELIVERED, UNSAFE_COMMANDS};
use faultlab_core::actor::{Actor, Context, OpId, StateLines};
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_scenario::kit::Fixed;

/// Subscribes to the readings and to the requests of the gateway, and answers the app.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Shadow {
    config: Fixed<Config>,
    client: Client,
    session: Session,
    estimates: Vec<Option<Estimate>>,
    /// How many requests have come, and those that workers are busy with.
    requests: u64,
    processing: OrderedMap<u64, (DeviceId, Request)>,
}

impl Shadow {
    pub(super) fn new(config: &Fixed<Config>) -> Self {
        Self {
            config: config.clone(),
            client: Client::default(),
            session: Session::new(config.qos, config.in_flight, true),
            estimates: vec![None; config.devices as usize],
            requests: 0,
            processing: OrderedMap::new(),
        }
    }

    /// The twin: for each device, the estimate after its newest reading.
    pub fn estimates(&self) -> &[Option<Estimate>] {
        &self.estimates
    }

    /// The connection on which it has nothing left to answer about this device.
    pub(super) fn idle_connection(&self, device: DeviceId) -> Option<u64> {
        let is_busy = self.processing.values().any(|(about, _)| *about == device);
        self.client.connection.as_ref()?.idle(device).filter(|_| !is_busy)
    }

    fn on_event(&mut self, event: Event, ctx: &mut Context<Msg>) {
        let broker = self.client.connection.as_mut().expect("the event came on it");
        match event {
            // The gateway may have stayed connected, and then does not know that it missed deltas.
            Event::Connected => {
                for device in 1..=self.config.devices {
                    self.on_request(device, Request::Get, ctx);
                }
            }
            Event::Received(Packet::Publish(reading)) => {
                if self.session.receive(reading, false, broker, ctx) {
                    ctx.count(DELIVERED, 1);
                    self.filter(reading);
                }
            }
            Event::Received(Packet::Request(device, request)) => {
                self.requests += 1;
                self.processing.insert(self.requests, (device, request));
                ctx.arm(Timer::Process(self.requests), self.config.processing);
            }
            Event::Received(packet) => self.session.handshake(packet, broker, ctx),
        }
    }

    fn filter(&mut self, reading: Reading) {
        let estimate = &mut self.estimates[reading.device as usize - 1];
        *estimate = Some(match *estimate {
            None => Estimate::first(reading, &self.config),
            Some(known) if known.reading.step < reading.step => known.update(reading, &self.config),
            // A late reading belongs to the history, and does not change the present.
            Some(known) => known,
        });
    }

    fn on_request(&mut self, device: DeviceId, request: Request, ctx: &mut Context<Msg>) {
        match request {
            Request::Get => self.publish(device, Response::Document(ctx.disk().shadow(device).0), ctx),
            Request::Update(state) => self.on_report(device, state, ctx),
        }
    }

    fn on_report(&mut self, device: DeviceId, state: State, ctx: &mut Context<Msg>) {
        let (mut document, last_op) = ctx.disk().shadow(device);
        let is_outdated = |stored: &State| match self.config.has(Bug::ArrivalOrder) {
            true => state.revision == stored.revision,
            false => state.revision <= stored.revision,
        };
        if let Some(stored) = document.reported.filter(is_outdated) {
            return self.publish(device, Response::Rejected(stored.revision), ctx);
        }
        document.reported = Some(state);
        if self.config.conditional && document.desired.take_if(|desired| desired.conflicts_with(&state)).is_some() {
            ctx.count(CONFLICTS, 1);
        }
        self.update(device, document, last_op, ctx);
    }

    /// Stores the next version of a shadow, and publishes it.
    fn update(&mut self, device: DeviceId, mut document: Document, op: Option<OpId>, ctx: &mut Context<Msg>) {
        document.version += 1;
        ctx.write(Write::Shadow(device, document, op));
        let accepted = Response::Accepted(document.version, document.reported.map(|state| state.revision));
        let Some(desired) = document.delta() else { return self.publish(device, accepted, ctx) };
        let mut responses = [accepted, Response::Delta(document.version, desired)];
        // They have different topics, so either may come first.
        if ctx.choose(2) == 1 {
            responses.reverse();
        }
        for response in responses {
            self.publish(device, response, ctx);
        }
    }

    fn publish(&mut self, device: DeviceId, response: Response, ctx: &mut Context<Msg>) {
        self.client.send(Packet::Response(device, response), ctx);
    }

    /// Returns no answer for a request that is not the latest: the network has repeated or delayed it.
    fn on_app(&mut self, id: OpId, op: Op, ctx: &mut Context<Msg>) -> Option<Answer> {
        let (Op::Desire(device, _) | Op::Delete(device)) = op else { return None };
        let (mut document, last_op) = ctx.disk().shadow(device);
        if last_op >= Some(id) {
            return None;
        }
        let Op::Desire(_, setpoint) = op else {
            ctx.write(Write::Shadow(device, Document::default(), Some(id)));
            self.on_request(device, Request::Get, ctx);
            return Some(Answer::Done);
        };
        let estimate = self.estimates[device as usize - 1];
        if estimate.is_some_and(|estimate| estimate.is_unsafe(setpoint, &self.config)) {
            ctx.count(UNSAFE_COMMANDS, 1);
            ctx.write(Write::Shadow(device, document, Some(id)));
            return Some(Answer::Unsafe);
        }
        let based_on = document.reported.map_or(0, |state| state.revision);
        document.desired = Some(Desired { setpoint, based_on, op: id });
        self.update(device, document, Some(id), ctx);
        Some(Answer::Done)
    }
}

impl Actor<Msg> for Shadow {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        self.session.store = ctx.disk().store.clone();
        self.client.start(&self.config, ctx);
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        if let Msg::Do(id, op) = message {
            if let Some(answer) = self.on_app(id, op, ctx) {
                ctx.send(from, Msg::Answer(id, answer));
            }
            return;
        }
        for event in self.client.on_message(&message, &self.config, ctx) {
            self.on_event(event, ctx);
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        let Timer::Process(number) = timer else { return self.client.on_timer(timer, &self.config, ctx) };
        let (device, request) = self.processing.remove(&number).expect("each request has one timer");
        self.on_request(device, request, ctx);
    }

    fn role(&self) -> &'static str {
        if self.client.connection.is_some() { "shadow" } else { "offline" }
    }

    fn describe(&self, disk: &Disk, lines: &mut StateLines) {
        lines.line("broker", self.client.status(), |words| words.text(self.client.status()));
        lines.line("shadows", &disk.shadows, |words| words.shown(&disk.shadows));
    }
}
