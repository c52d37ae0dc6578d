//! A run in the terms of its application: requests and their answers, timeouts and retries, faults, and the lines of the logs.
//!
//! It is read from the tape. `connections` finds what became of each request, `operations` tells those of a workload, and `excerpt`
//! chooses the lines that explain a finding.

mod connections;
mod datagrams;
mod excerpt;
mod operations;

use super::message::{Directory, excerpt as shortened};
use super::node::{Entry, Plan, STARTS_AGAIN, Tape};
use super::properties::is_statement;
use super::store::client::Note;
use connections::Connection;
use faultlab_core::engine::{NodeId, Span, Time};
use faultlab_ptrace::{Content, DiskRequest, Event, Trouble};
use std::collections::{BTreeMap, BTreeSet};
use std::net::SocketAddrV4;

/// A message that takes longer than this to reach its reader has a note.
const LATE: Span = Span::from_millis(100);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    /// A request, an answer, or the end of a connection before the answer. All three have the number of the request.
    Request(usize),
    Answer(usize),
    NoAnswer(usize),
    /// A driver is asked for an operation of the workload, and answers.
    Operation,
    Result,
    Log,
    /// A line of a log that gives its server another role.
    Role,
    /// A fault, or what it did to a machine.
    Incident,
}

#[derive(Clone, Debug)]
pub(super) struct Line {
    pub(super) time: Time,
    /// Who did it. A fault has no node.
    pub(super) node: Option<NodeId>,
    pub(super) kind: Kind,
    /// What stands between the node and the content, such as `→ db`, and what follows the content.
    lead: String,
    content: String,
    remark: String,
    /// Whether its program has just got a reset.
    is_after_reset: bool,
}

impl Line {
    fn new(time: Time, node: Option<NodeId>, kind: Kind, lead: String, content: String) -> Self {
        Self { time, node, kind, lead, content, remark: String::new(), is_after_reset: false }
    }

    /// Whether it is the beginning of a fault.
    fn is_fault(&self) -> bool {
        self.node.is_none() && self.content.starts_with("begins")
    }

    /// What its node did.
    pub(super) fn text(&self) -> String {
        format!("{}{}{}", self.lead, shortened(&self.content), self.remark)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Outcome {
    Open,
    Answered,
    /// An error of HTTP that is the client's own, such as 404 or 409, and unlike 408 and 429. The server works.
    Refused,
    Error,
    Unanswered,
}

impl Outcome {
    fn of(is_error: bool, answer: &str) -> Self {
        match is_error {
            false => Self::Answered,
            true if answer.starts_with('4') && !answer.starts_with("408") && !answer.starts_with("429") => {
                Self::Refused
            }
            true => Self::Error,
        }
    }
}

#[derive(Clone, Debug)]
pub(super) struct Request {
    pub(super) client: NodeId,
    pub(super) server: NodeId,
    /// If it is one of HTTP.
    pub(super) method: Option<&'static str>,
    /// The client's end of its connection.
    socket: SocketAddrV4,
    /// Whether it only sets its connection up.
    pub(super) is_preamble: bool,
    /// Whether it may wait for its answer for ever, although its server works.
    pub(super) is_blocking: bool,
    pub(super) is_decoded: bool,
    pub(super) begun: Time,
    /// When its server sent the answer, even if that came too late.
    pub(super) answered: Option<Time>,
    pub(super) outcome: Outcome,
}

impl Request {
    /// A client that asks whether something exists yet has its answer in a 404.
    fn has_failed(&self) -> bool {
        match self.outcome {
            Outcome::Open | Outcome::Answered => false,
            Outcome::Refused => self.method != Some("GET"),
            Outcome::Error | Outcome::Unanswered => true,
        }
    }
}

/// An attempt to connect that has failed.
pub(super) struct Unconnected {
    pub(super) client: NodeId,
    pub(super) server: NodeId,
    /// When the client found that out.
    pub(super) time: Time,
}

#[derive(Default)]
pub(super) struct Story {
    pub(super) lines: Vec<Line>,
    pub(super) requests: Vec<Request>,
    pub(super) unconnected: Vec<Unconnected>,
    names: BTreeMap<NodeId, String>,
    /// They ask anew for each operation, so none of their requests is a retry.
    drivers: BTreeSet<NodeId>,
    roles: BTreeMap<u32, &'static str>,
    /// The nodes whose present program has got `SIGTERM`.
    ending: BTreeSet<NodeId>,
    connections: BTreeMap<connections::Key, Connection>,
    /// The last request of each client with each text and digest.
    asked: BTreeMap<(NodeId, String, u128), usize>,
}

fn node_of(address: SocketAddrV4) -> NodeId {
    Directory::node_at(*address.ip())
}

impl Story {
    pub(super) fn of(tape: &Tape) -> Self {
        let names = tape.plan().into_iter().flat_map(|plan| plan.machines.iter());
        let mut story = Self { names: names.map(|(node, it)| (node, it.name.clone())).collect(), ..Self::default() };
        let entries = tape.timed();
        for ((time, entry), plan) in entries.iter().zip(tape.plan().into_iter().cycle()) {
            let first = story.lines.len();
            story.read(*time, entry, plan);
            if entry.events.iter().any(|event| matches!(event, Event::Packet(it) if it.content == Content::Reset)) {
                story.lines[first..].iter_mut().for_each(|line| line.is_after_reset = true);
            }
        }
        let end = entries.last().map_or(Time::ZERO, |(time, _)| *time);
        for line in story.connections.values().flat_map(Connection::unread) {
            if story.lines[line].time + LATE < end {
                story.lines[line].remark += " (never read)";
            }
        }
        tape.faults().into_iter().for_each(|(time, text)| story.insert_fault(time, text));
        story
    }

    /// Among the lines of its moment a fault stands behind what it has waited for, and before what it causes.
    fn insert_fault(&mut self, time: Time, content: String) {
        let is_reset = content.starts_with("begins: reset");
        let fault = Line::new(time, None, Kind::Incident, String::new(), content);
        let first = self.lines.partition_point(|line| line.time < time);
        let is_effect = |line: &Line| line.kind == Kind::Incident || is_reset && line.is_after_reset;
        let is_earlier = |line: &&Line| line.node.is_none() || fault.is_fault() && !is_effect(line);
        let earlier = self.lines[first..].iter().take_while(|line| line.time == time).take_while(is_earlier).count();
        self.lines.insert(first + earlier, fault);
    }

    /// The name of a node; `fault` for none.
    pub(super) fn name(&self, node: Option<NodeId>) -> &str {
        node.and_then(|node| self.names.get(&node)).map_or("fault", String::as_str)
    }

    /// A line with its time and its node.
    pub(super) fn tell(&self, line: &Line) -> String {
        let millis = line.time.as_nanos() / 1_000_000;
        format!("{:>3}.{:03}  {} {}", millis / 1_000, millis % 1_000, self.name(line.node), line.text())
    }

    fn add(&mut self, time: Time, node: Option<NodeId>, kind: Kind, lead: String, content: String) {
        self.lines.push(Line::new(time, node, kind, lead, content));
    }

    fn read(&mut self, time: Time, entry: &Entry, plan: &Plan) {
        let node = Some(NodeId(entry.node));
        self.read_operation(time, entry, plan);
        for event in &entry.events {
            let incident = match event {
                Event::Packet(packet) => {
                    self.arrive(time, packet);
                    continue;
                }
                Event::Terminate => {
                    self.ending.extend(node);
                    "gets SIGTERM"
                }
                Event::Suspend => "is suspended",
                Event::Resume => "goes on, and its threads may read their connections in any order",
                Event::SyncFailed(_) => "gets EIO from a sync, and the data is gone",
                _ => continue,
            };
            self.add(time, node, Kind::Incident, String::new(), incident.into());
        }
        let step = &entry.step;
        if step.notes.iter().any(|note| note.starts_with(STARTS_AGAIN)) {
            self.ending.remove(&NodeId(entry.node));
            // The new process waits for none of the answers that the old one has asked for.
            let own = self.connections.iter_mut().filter(|((client, _), _)| Some(node_of(*client)) == node);
            own.for_each(|(_, connection)| connection.has_ended = true);
        }
        let refusals =
            step.disk.iter().filter_map(|it| if let DiskRequest::Refused(text) = it { Some(text) } else { None });
        for note in step.notes.iter().chain(refusals) {
            self.add(time, node, Kind::Incident, String::new(), note.clone());
        }
        for line in step.log.iter().filter(|line| !line.is_empty() && !is_statement(line) && Note::read(line).is_none())
        {
            let role = plan.config.role_in(line);
            let is_new = role.is_some_and(|role| self.roles.insert(entry.node, role) != Some(role));
            self.add(time, node, if is_new { Kind::Role } else { Kind::Log }, "logs: ".into(), line.clone());
        }
        step.packets.iter().for_each(|packet| self.leave(time, packet));
        self.read_results(time, entry, plan);
        if let Some(Trouble::Ended(how)) = &step.trouble {
            self.add(time, node, Kind::Incident, String::new(), format!("ends ({how})"));
        }
    }
}
