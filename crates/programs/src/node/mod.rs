//! A node that is a program. Its actor is the program's machine: it carries its connections, passes the changes of its files to the
//! simulated disk, and keeps one timer for it.
//!
//! | file | job |
//! |---|---|
//! | this one | the actor, and one step of its program |
//! | `life` | starts, ends and restarts of the program, and the faults of its process |
//! | `lines` | Maelstrom's protocol: messages as lines, and the requests that come first |
//! | `transport/` | a small TCP |
//! | `session`, `tape` | the real programs and folders of a world, and the record of what they did |
//! | `setup`, `damage` | how a folder begins, and how a fault damages it |
//! | `stop`, `finding` | why the programs of a run were stopped, and what the end of a log says |

mod damage;
mod finding;
mod life;
mod lines;
mod migrate;
mod session;
pub(super) mod setup;
mod stop;
mod tape;
mod transport;

pub(super) use finding::{LATER, finding};
pub(super) use life::{Phase, SUCCESS};
pub(super) use session::{LOST, Plan, STARTS_AGAIN, Seat, Session};
pub(super) use stop::SERVICE_HAS_ENDED;
pub use stop::{Cause, Stop};
pub(super) use tape::{Entry, Tape, call_and_files, last_of, lock};

use super::disk::{Disk, Write};
use super::machines::{Job, Machine};
use super::message::{Directory, Msg, Timer, excerpt};
use super::segment::Signal;
use super::settings::{Config, Load, Timing};
use super::workload::{Kind, Topology};
use faultlab_core::actor::{Actor, Condition, Context, Cue, StateLines};
use faultlab_core::engine::{NodeId, Span};
use faultlab_ptrace::{Clocks, Content, DiskRequest, Event, Packet, Step};
use life::Life;
use std::collections::VecDeque;
use transport::Transport;

/// The labels of the lines of the log that a node's state shows.
const LOG_LABELS: [&str; 3] = ["log", "log, 1 before", "log, 2 before"];

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct Remote {
    node: NodeId,
    pub(super) job: Job,
    directory: Directory,
    pub(super) life: Life,
    /// The topology that `broadcast` suggests, and whether the program has yet to be told of it.
    topology: Option<Topology>,
    needs_topology: bool,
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
    condition: Condition,
    /// Whether the program was told that its disk is full.
    knows_disk_is_full: bool,
    pub(super) seat: Seat,
}

/// The role of a program until its log gives it another.
fn usual_role(job: Job) -> &'static str {
    match job {
        Job::Node | Job::Server => "node",
        Job::Driver => "driver",
        Job::Service | Job::Once => "service",
        Job::Test | Job::Finally => "test",
    }
}

fn clocks(ctx: &Context<Msg>) -> Clocks {
    Clocks { steady: ctx.steady().as_nanos(), wall: ctx.clock().as_nanos() }
}

impl Remote {
    pub(super) fn new(node: NodeId, job: Job, config: &Config, load: &Load, seat: Seat) -> Self {
        let directory = Directory::of(config, load);
        Self {
            node,
            job,
            directory,
            life: Life::default(),
            topology: (load.kind == Kind::Broadcast).then_some(config.topology),
            needs_topology: false,
            is_told: config.time == Timing::Told,
            awaited: None,
            held: Vec::new(),
            wake: None,
            log: VecDeque::new(),
            role: usual_role(job),
            transport: Transport::new(directory),
            condition: Condition::default(),
            knows_disk_is_full: false,
            seat,
        }
    }

    pub(super) fn answers_clients(&self) -> bool {
        self.job == Job::Node
    }

    fn machine(&self) -> &Machine {
        self.seat.session().plan.machines.get(self.node)
    }

    fn stop(&self, stop: Stop) {
        self.seat.session().stop(self.node, stop);
    }

    fn deliver_packets(&mut self, packets: Vec<Packet>, ctx: &mut Context<Msg>) {
        if self.life.phase == Phase::Running && !packets.is_empty() {
            return self.step(None, packets.into_iter().map(Event::Packet).collect(), ctx);
        }
        // Without a program the kernel answers, and has no socket for anything.
        for Packet { from, to, content, .. } in packets {
            if matches!(content, Content::Open | Content::Accept | Content::Data(_)) {
                self.transport.abort((to, from), ctx);
            }
        }
        self.transport.arm(ctx);
    }

    /// Lets the program work, and carries out what it wrote.
    fn step(&mut self, input: Option<String>, mut events: Vec<Event>, ctx: &mut Context<Msg>) {
        if self.life.phase != Phase::Running {
            return;
        }
        let is_full = self.condition.is_disk_full && self.keeps_files();
        if std::mem::replace(&mut self.knows_disk_is_full, is_full) != is_full {
            events.insert(0, Event::DiskFull(is_full));
        }
        let clocks = clocks(ctx);
        let Some(step) = self.seat.step(self.node, clocks, input, events) else { return };
        self.read_log(&step.log);
        if step.disk.iter().any(|request| matches!(request, DiskRequest::Refused(_))) {
            self.on_disk_error();
        }
        if let Some(stop) = step.trouble.as_ref().and_then(|trouble| self.stop_for(trouble)) {
            return self.stop(stop);
        }
        if std::mem::replace(&mut self.wake, step.wake) != step.wake {
            match step.wake {
                Some(wake) => ctx.arm(Timer::Wake, Span::from_nanos(wake.saturating_sub(clocks.steady))),
                None => ctx.disarm(Timer::Wake),
            }
        }
        self.use_machine(&step, ctx);
        self.notice_readiness(&step, ctx);
        self.send(&step.output, ctx);
        if let Some(ending) = &step.trouble {
            self.on_exit(ending, ctx);
        }
    }

    fn read_log(&mut self, lines: &[String]) {
        for line in &lines[lines.len().saturating_sub(LOG_LABELS.len())..] {
            self.log.push_front(excerpt(line));
        }
        self.log.truncate(LOG_LABELS.len());
        let config = &self.seat.session().plan.config;
        if self.job != Job::Driver && !self.job.is_test() {
            self.role = lines.iter().rev().find_map(|line| config.role_in(line)).unwrap_or(self.role);
        }
    }

    /// Carries out what the program asked of its disk and its sockets.
    fn use_machine(&mut self, step: &Step, ctx: &mut Context<Msg>) {
        for request in &step.disk {
            let (number, text) = match request {
                DiskRequest::Change(text) => {
                    ctx.write_lazily(Write::Call(text.as_str().into()));
                    continue;
                }
                DiskRequest::SyncOf(number, text) => (*number, text.as_str()),
                DiskRequest::Sync(number) => (*number, "fsync"),
                _ => continue,
            };
            // The world holds this message back until the write is durable.
            ctx.write(Write::Call(text.into()));
            ctx.send(self.node, Msg::signal(self.node, Signal::Synced(number)));
        }
        for packet in &step.packets {
            // In the runs of old tapes a reset could overtake the bytes before it.
            if packet.content == Content::Reset && !self.seat.session().tape.rules().is_version_1 {
                self.transport.abort((packet.from, packet.to), ctx);
            } else {
                self.transport.send(packet, ctx);
            }
        }
        self.transport.arm(ctx);
    }

    fn on_signal(&mut self, from: NodeId, signal: &Signal, ctx: &mut Context<Msg>) {
        match signal {
            Signal::Segment(segment) => {
                let packets = self.transport.receive(segment, ctx);
                self.deliver_packets(packets, ctx);
            }
            Signal::Synced(number) => {
                let event = match self.condition {
                    _ if !self.keeps_files() => Event::Synced(*number),
                    Condition { syncs_fail: true, .. } => Event::SyncFailed(*number),
                    Condition { syncs_lie: true, .. } => Event::SyncFaked(*number),
                    _ => Event::Synced(*number),
                };
                if matches!(event, Event::SyncFailed(_)) {
                    self.on_disk_error();
                }
                self.step(None, vec![event], ctx);
            }
            Signal::Probe if self.life.is_ready => ctx.send(from, Msg::signal(self.node, Signal::Ready)),
            Signal::Probe => {}
            Signal::Ready => self.on_ready(from, ctx),
            Signal::Fault(news) => self.on_fault(news, ctx),
        }
    }
}

impl Actor<Msg> for Remote {
    fn on_start(&mut self, ctx: &mut Context<Msg>) {
        self.boot(ctx);
    }

    fn on_message(&mut self, from: NodeId, message: Msg, ctx: &mut Context<Msg>) {
        self.seat.forget_steps();
        match &message.signal {
            Some(signal) => self.on_signal(from, signal, ctx),
            None => self.on_line(from, message, ctx),
        }
    }

    fn on_timer(&mut self, timer: Timer, ctx: &mut Context<Msg>) {
        self.seat.forget_steps();
        match timer {
            Timer::Timeout => self.on_timeout(ctx),
            Timer::Transport => {
                let packets = self.transport.on_timer(ctx);
                self.seat.session().note_backoff(ctx.steady().as_nanos(), self.transport.last_repetition());
                self.deliver_packets(packets, ctx);
            }
            Timer::Probe => {
                self.life.has_waited = true;
                self.probe(ctx);
            }
            Timer::Wake | Timer::LastReads => {
                self.wake = None;
                self.step(None, Vec::new(), ctx);
            }
            Timer::Launch => self.on_due(ctx),
            Timer::Grace => self.on_end_of_grace(ctx),
            Timer::EndOfTest => self.end_test(ctx),
        }
    }

    fn on_condition(&mut self, condition: Condition) {
        self.condition = condition;
        self.life.was_held_up |= condition.is_held_up;
    }

    fn has_given(&self, cue: &Cue) -> bool {
        self.seat.last_steps().iter().any(|entry| entry.gives(cue))
    }

    /// In the runs of old tapes a failing disk stopped the node.
    fn keeps_files(&self) -> bool {
        !self.seat.session().tape.rules().is_version_1
    }

    fn role(&self) -> &'static str {
        self.role
    }

    fn is_present(&self) -> bool {
        self.life.phase != Phase::Over
    }

    fn describe(&self, _: &Disk, sheet: &mut StateLines) {
        let Life { phase, is_ready, after, exits, .. } = &self.life;
        let is_suspended = self.life.is_suspended();
        let state = (phase, is_ready, is_suspended, after, self.awaited);
        sheet.line("program", state, |words| match (phase, self.awaited) {
            _ if is_suspended => words.text("suspended"),
            (_, Some((kind, _))) => words.text("has not answered ").text(kind),
            (Phase::Over, _) => words.text("has ended"),
            (Phase::Waiting, _) => match after.first() {
                Some(other) => words.text("waits for ").node(*other),
                None => words.text("waits for its start"),
            },
            _ if self.job == Job::Driver && !after.is_empty() => words.text("waits for its server"),
            _ if self.job.speaks_json() => words.text("initialised"),
            _ if *is_ready => words.text("running"),
            _ => words.text("does not listen yet"),
        });
        if let Some(life::Exit { how, .. }) = exits.last() {
            sheet.line("last exit", exits.len(), |words| words.text(how));
        }
        // The kernel may still be closing those of a program that has ended.
        if let counts @ (open @ 1.., stalled) = self.transport.counts()
            && *phase != Phase::Over
        {
            sheet.line("connections", counts, |words| words.shown(&open).text(", ").shown(&stalled).text(" stalled"));
        }
        for (label, line) in LOG_LABELS.into_iter().zip(&self.log) {
            sheet.line(label, line, |words| words.text(line));
        }
    }
}
