//! A node that is a program. Its actor turns messages into lines and lines into messages, and keeps one timer for the program. It is also
//! the program's machine: it carries its connections, and passes the changes of its files to the simulated disk.

mod session;
mod stop;
mod tape;
mod transport;

pub(super) use session::{Seat, Session};
#[doc(hidden)]
pub use stop::{Cause, Stop};
pub(super) use tape::Tape;

use super::SERVER_MESSAGES;
use super::disk::{Disk, Write};
use super::message::{Directory, Msg, OPERATOR, Timer, excerpt, surplus};
use super::segment::Signal;
use super::servers::ROLES;
use super::settings::{Config, Load, Timing};
use super::workload::{Kind, Topology};
use faultlab_core::actor::{Actor, Context, Protocol, StateLines};
use faultlab_core::engine::{NodeId, Span};
use faultlab_history::history::Datum;
use serde_json::{Value, json};
use std::collections::VecDeque;
use std::net::SocketAddrV4;
use tether::{Clocks, DiskRequest, Event, Packet, Step};
use transport::Transport;

/// How long a program has to answer `init`, and then `topology`.
const SETUP_TIMEOUT: Span = Span::from_secs(10);

/// How often a driver asks whether its server listens.
const PROBE_INTERVAL: Span = Span::from_millis(100);

/// The labels of the lines of the log that a node's state shows.
const LOG_LABELS: [&str; 3] = ["log", "log, 1 before", "log, 2 before"];

/// What a program is for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
enum Job {
    /// It answers clients itself.
    Node,
    /// It has sockets and speaks no JSON. It has yet to listen on `port`, if there is one.
    Server { port: Option<u16> },
    /// It speaks for a client, once that client's server has listened.
    Driver { is_server_ready: bool },
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Remote {
    job: Job,
    directory: Directory,
    topology: Option<Topology>,
    is_told: bool,
    /// The type and the `msg_id` of the operator's request that the program has yet to answer.
    awaited: Option<(&'static str, i64)>,
    /// Requests of clients that came before it was ready.
    held: Vec<Msg>,
    /// When its timer fires, by its steady clock.
    wake: Option<u64>,
    /// The end of its log, the newest line first.
    log: VecDeque<String>,
    role: &'static str,
    transport: Transport,
    /// The addresses on which it listens.
    listens: Vec<SocketAddrV4>,
    /// The seed of this start, and how many changes its files have had since.
    boot: u64,
    changes: u64,
    pub(super) seat: Seat,
}

impl Remote {
    pub(super) fn new(node: NodeId, config: &Config, load: &Load, seat: Seat) -> Self {
        let directory = Directory::of(config, load);
        let (job, role) = match config.has_driver() {
            false => (Job::Node, "node"),
            true if directory.is_driver(node) => (Job::Driver { is_server_ready: false }, "driver"),
            true => (Job::Server { port: config.port_of(node) }, "node"),
        };
        Self {
            job,
            directory,
            topology: (load.kind == Kind::Broadcast).then_some(config.topology),
            is_told: config.time == Timing::Told,
            awaited: None,
            held: Vec::new(),
            wake: None,
            log: VecDeque::new(),
            role,
            transport: Transport::new(directory),
            listens: Vec::new(),
            boot: 0,
            changes: 0,
            seat,
        }
    }

    pub(super) fn answers_clients(&self) -> bool {
        self.job == Job::Node
    }

    /// Why the run must stop if the program is not ready after this time, or at the end.
    pub(super) fn unready(&self, timeout: Option<Span>) -> Option<Stop> {
        match self.job {
            Job::Server { port } => port.map(|port| Stop::deaf(port, &self.listens, timeout)),
            _ => self.awaited.map(|(kind, _)| Stop::silent(kind, timeout)),
        }
    }

    fn setup_timeout(&self) -> Span {
        if let Job::Server { .. } = self.job { self.seat.session().config.ready_within } else { SETUP_TIMEOUT }
    }

    fn names(&self) -> Vec<String> {
        self.directory.servers().map(|server| self.directory.name(server)).collect()
    }

    fn deliver(&mut self, src: &str, body: &str, ctx: &mut Context<Msg>) {
        let dest = self.directory.name(ctx.id());
        // Maelstrom numbers its messages, and some programs demand the number.
        let id = self.seat.session().steps();
        self.step(Some(format!(r#"{{"id":{id},"src":"{src}","dest":"{dest}","body":{body}}}"#)), Vec::new(), ctx);
    }

    fn deliver_packets(&mut self, packets: Vec<Packet>, ctx: &mut Context<Msg>) {
        if packets.is_empty() {
            return self.transport.arm(ctx);
        }
        self.step(None, packets.into_iter().map(Event::Packet).collect(), ctx);
    }

    /// Lets the program work, and carries out what it wrote.
    fn step(&mut self, input: Option<String>, events: Vec<Event>, ctx: &mut Context<Msg>) {
        let clocks = Clocks { steady: ctx.steady().as_nanos(), wall: ctx.clock().as_nanos() };
        let Some(step) = self.seat.step(ctx.id(), clocks, input, events) else { return };
        self.read_log(&step.log);
        if let Some(trouble) = &step.trouble {
            let is_server = matches!(self.job, Job::Server { .. });
            let stop = if is_server { Stop::of_server(trouble) } else { Stop::of(trouble, self.is_told) };
            return self.seat.session().stop(ctx.id(), stop);
        }
        if std::mem::replace(&mut self.wake, step.wake) != step.wake {
            match step.wake {
                Some(wake) => ctx.arm(Timer::Wake, Span::from_nanos(wake.saturating_sub(clocks.steady))),
                None => ctx.disarm(Timer::Wake),
            }
        }
        self.use_machine(&step, ctx);
        self.send(&step.output, ctx);
    }

    fn read_log(&mut self, lines: &[String]) {
        for line in &lines[lines.len().saturating_sub(LOG_LABELS.len())..] {
            self.log.push_front(excerpt(line));
        }
        self.log.truncate(LOG_LABELS.len());
        let roles = &self.seat.session().config.roles;
        let role_in =
            |line: &String| ROLES.iter().find(|role| roles.get(**role).is_some_and(|text| line.contains(text)));
        if !matches!(self.job, Job::Driver { .. }) {
            self.role = lines.iter().rev().find_map(role_in).map_or(self.role, |role| *role);
        }
    }

    /// Carries out what the program asked of its disk and its sockets.
    fn use_machine(&mut self, step: &Step, ctx: &mut Context<Msg>) {
        for request in &step.disk {
            match request {
                DiskRequest::Change(text) => {
                    ctx.write_lazily(Write::Change {
                        boot: self.boot,
                        number: self.changes,
                        text: text.as_str().into(),
                    });
                    self.changes += 1;
                }
                DiskRequest::Sync(number) | DiskRequest::SyncOf(number, _) => {
                    // The world holds this message back until the write is durable.
                    ctx.write(Write::Sync);
                    ctx.send(ctx.id(), Msg::signal(ctx.id(), Signal::Synced(*number)));
                }
                _ => {}
            }
        }
        step.packets.iter().for_each(|packet| self.transport.send(packet, ctx));
        self.transport.arm(ctx);
        if let Job::Server { port: Some(port) } = self.job {
            self.listens.extend(&step.listens);
            if step.listens.iter().any(|at| !at.ip().is_loopback() && [0, at.port()].contains(&port)) {
                self.job = Job::Server { port: None };
                ctx.disarm(Timer::Timeout);
            }
        }
    }

    fn probe(&self, ctx: &mut Context<Msg>) {
        ctx.send(self.directory.server_behind(ctx.id()), Msg::signal(ctx.id(), Signal::Probe));
        ctx.arm(Timer::Probe, PROBE_INTERVAL);
    }

    fn on_signal(&mut self, from: NodeId, signal: &Signal, ctx: &mut Context<Msg>) {
        match signal {
            Signal::Segment(segment) => {
                let packets = self.transport.receive(segment, ctx);
                self.deliver_packets(packets, ctx);
            }
            Signal::Synced(number) => self.step(None, vec![Event::Synced(*number)], ctx),
            Signal::Probe if self.unready(None).is_none() => ctx.send(from, Msg::signal(ctx.id(), Signal::Ready)),
            Signal::Probe => {}
            Signal::Ready => {
                self.job = Job::Driver { is_server_ready: true };
                ctx.disarm(Timer::Probe);
                self.release_held(ctx);
            }
        }
    }

    fn send(&mut self, lines: &[String], ctx: &mut Context<Msg>) {
        let mut to_servers = 0;
        let mut to_operator = Vec::new();
        for line in lines.iter().filter(|line| !line.is_empty()) {
            match Msg::parse(line, ctx.id(), self.directory) {
                Ok((Some(to), message)) => {
                    to_servers += u64::from(!self.directory.is_client(to));
                    ctx.send(to, message);
                }
                Ok((None, answer)) => to_operator.push(answer),
                Err(wrong) => return self.seat.session().stop(ctx.id(), Stop::malformed(line, &wrong)),
            }
        }
        if to_servers > 0 {
            ctx.count(SERVER_MESSAGES, to_servers);
        }
        to_operator.iter().for_each(|answer| self.on_setup_answer(answer, ctx));
    }

    /// Sends a request of the operator.
    fn set_up(&mut self, (kind, id): (&'static str, i64), mut body: Value, ctx: &mut Context<Msg>) {
        body["type"] = kind.into();
        body["msg_id"] = id.into();
        self.awaited = Some((kind, id));
        ctx.arm(Timer::Timeout, SETUP_TIMEOUT);
        self.deliver(OPERATOR, &body.to_string(), ctx);
    }

    fn on_setup_answer(&mut self, answer: &Msg, ctx: &mut Context<Msg>) {
        let in_reply_to = answer.fields().get("in_reply_to").and_then(Datum::int);
        let Some((kind, id)) = self.awaited.filter(|(_, id)| in_reply_to.is_none_or(|other| other == *id)) else {
            return;
        };
        // Maelstrom has a schema for `topology_ok`, and none for `init_ok`.
        let has_surplus = kind == "topology" && surplus(&answer.fields(), None).is_some();
        if in_reply_to.is_none() || has_surplus || answer.kind().strip_suffix("_ok") != Some(kind) {
            return self.seat.session().stop(ctx.id(), Stop::refused(kind, &answer.body));
        }
        if let Some(topology) = self.topology.take() {
            return self.set_up(("topology", id + 1), json!({ "topology": topology.of(&self.names()) }), ctx);
        }
        self.awaited = None;
        ctx.disarm(Timer::Timeout);
        self.release_held(ctx);
    }

    fn release_held(&mut self, ctx: &mut Context<Msg>) {
        for request in std::mem::take(&mut self.held) {
            self.on_message(request.src, request, ctx);
        }
    }
}

impl Actor<Msg> for Remote {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        // JavaScript counts exactly up to here.
        let seed = ctx.choose(1 << 53);
        self.boot = seed;
        self.seat.start(ctx.id(), seed, ctx.disk());
        if !ctx.disk().has_folder {
            ctx.write(Write::NewFolder);
        }
        match self.job {
            Job::Server { port } => {
                if port.is_some() {
                    ctx.arm(Timer::Timeout, self.setup_timeout());
                }
                return self.step(None, Vec::new(), ctx);
            }
            Job::Driver { .. } => self.probe(ctx),
            Job::Node => {}
        }
        let mut init = json!({ "node_id": self.directory.name(ctx.id()), "node_ids": self.names() });
        if self.is_told {
            init["seed"] = seed.into();
        }
        self.set_up(("init", 1), init, ctx);
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        if let Some(signal) = &message.signal {
            return self.on_signal(from, signal, ctx);
        }
        let is_ready = self.awaited.is_none() && self.job != Job::Driver { is_server_ready: false };
        if !is_ready && self.directory.is_client(from) {
            return self.held.push(message);
        }
        self.deliver(&self.directory.name(message.src), &message.body, ctx);
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        match timer {
            Timer::Timeout => {
                if let Some(stop) = self.unready(Some(self.setup_timeout())) {
                    self.seat.session().stop(ctx.id(), stop);
                }
            }
            Timer::Transport => {
                let packets = self.transport.on_timer(ctx);
                self.deliver_packets(packets, ctx);
            }
            Timer::Probe => self.probe(ctx),
            Timer::Wake | Timer::LastReads => {
                self.wake = None;
                self.step(None, Vec::new(), ctx);
            }
        }
    }

    fn role(&self) -> &'static str {
        self.role
    }

    fn describe(&self, _: &Disk, sheet: &mut StateLines) {
        sheet.line("program", (self.job, self.awaited), |words| match (self.job, self.awaited) {
            (_, Some((kind, _))) => words.text("has not answered ").text(kind),
            (Job::Server { port: Some(_) }, _) => words.text("does not listen yet"),
            (Job::Server { port: None }, _) => words.text("running"),
            (Job::Driver { is_server_ready: false }, _) => words.text("waits for its server"),
            _ => words.text("initialised"),
        });
        if let counts @ (open @ 1.., stalled) = self.transport.counts() {
            sheet.line("connections", counts, |words| words.shown(&open).text(", ").shown(&stalled).text(" stalled"));
        }
        for (label, line) in LOG_LABELS.into_iter().zip(&self.log) {
            sheet.line(label, line, |words| words.text(line));
        }
    }
}
