//! What the tape tells about a store: the state of each server, its elections, and what is committed.

use super::Stage;
use super::client::Note;
use super::disk::Disk;
use super::rules::{self, Checked};
use super::status::{Role, Status, Term};
use crate::message::{Directory, Msg, excerpt};
use crate::node::{Entry, STARTS_AGAIN, Session};
use crate::properties::seat;
use faultlab_core::engine::{NodeId, Span, Time};
use faultlab_core::sim::World;
use faultlab_ptrace::{Content, Event, Packet};
use std::collections::BTreeMap;

const NEARLY_A_HEARTBEAT: Span = Span::from_millis(80);

#[derive(Default)]
pub(super) struct Server {
    /// Its last line, with the whole log.
    pub(super) status: Option<Status>,
    /// Whether it has started again since that line, and when it last did.
    pub(super) is_restarted: bool,
    pub(super) restarted: Option<Time>,
    /// When its role or its term last changed.
    pub(super) changed: Time,
    /// Whether its state has come from a snapshot: its own after a restart, or a leader's.
    pub(super) is_restored: bool,
    /// When it last got bytes from each node, and since when it has sent none although it got some.
    pub(super) heard: BTreeMap<NodeId, Time>,
    pub(super) silent_since: Option<Time>,
    /// When it last sent bytes to another server.
    pub(super) spoke: Time,
    /// When it has heard from a server with a higher term than its own, at most once for each heartbeat.
    pub(super) outranked: Vec<Time>,
    /// Why a client's last attempt with it has failed.
    pub(super) refusal: Option<String>,
    pub(super) disk: Disk,
}

/// What is known of one term.
#[derive(Default)]
pub(super) struct Election {
    /// Each candidate, with the end of its log.
    pub(super) candidates: BTreeMap<NodeId, (Term, usize)>,
    /// Each voter, with its choice.
    pub(super) votes: BTreeMap<NodeId, NodeId>,
    pub(super) leader: Option<Leader>,
}

pub(super) struct Leader {
    pub(super) node: NodeId,
    pub(super) since: Time,
    pub(super) log: Vec<Term>,
}

impl Election {
    pub(super) fn voters(&self, candidate: NodeId) -> impl Iterator<Item = NodeId> {
        self.votes.iter().filter(move |(_, choice)| **choice == candidate).map(|(voter, _)| *voter)
    }
}

pub(super) struct Cluster {
    pub(super) stage: Stage,
    pub(super) now: Time,
    names: Vec<String>,
    pub(super) servers: Vec<Server>,
    pub(super) elections: BTreeMap<Term, Election>,
    /// The term of each committed entry, and when it was committed.
    pub(super) committed: Vec<Term>,
    pub(super) committed_at: Vec<Time>,
    pub(super) clients: rules::Clients,
    pub(super) has_failed: bool,
    /// How many steps of the tape it has read.
    read: usize,
}

fn has_bytes(packet: &Packet) -> bool {
    matches!(packet.content, Content::Data(_) | Content::Datagram(_))
}

impl Cluster {
    pub(super) fn new(stage: Stage) -> Self {
        Self {
            stage,
            now: Time::ZERO,
            names: Vec::new(),
            servers: Vec::new(),
            elections: BTreeMap::new(),
            committed: Vec::new(),
            committed_at: Vec::new(),
            clients: rules::Clients::default(),
            has_failed: false,
            read: 0,
        }
    }

    pub(super) fn majority(&self) -> usize {
        self.servers.len() / 2 + 1
    }

    pub(super) fn server(&self, node: NodeId) -> &Server {
        &self.servers[node.index()]
    }

    /// The servers that have logged their status.
    pub(super) fn statuses(&self) -> impl Iterator<Item = (NodeId, &Status)> {
        (0..).map(NodeId).zip(&self.servers).filter_map(|(node, server)| Some((node, server.status.as_ref()?)))
    }

    /// The leaders of all terms so far.
    pub(super) fn leaders(&self) -> impl DoubleEndedIterator<Item = (Term, &Leader)> {
        self.elections.iter().filter_map(|(term, election)| Some((*term, election.leader.as_ref()?)))
    }

    /// Reads the steps that the programs have made since the last call. Only the first mistake of a run is an error.
    pub(super) fn follow(&mut self, world: &World<Msg>) -> Checked {
        let session = seat(world).session();
        if self.servers.is_empty() {
            self.meet(session);
        }
        self.now = world.now();
        let first = std::mem::replace(&mut self.read, session.steps());
        let mut checked = Ok(());
        for entry in session.tape.entries(first..self.read) {
            let result = match (entry.node as usize) < self.servers.len() {
                true => self.read_server(&entry, world),
                false => self.read_client(&entry),
            };
            checked = checked.and(result);
        }
        match checked {
            Err(finding) if !std::mem::replace(&mut self.has_failed, true) => Err(finding),
            _ => Ok(()),
        }
    }

    fn meet(&mut self, session: &Session) {
        let servers = session.plan.machines.iter().filter(|(_, machine)| machine.job.is_service());
        self.names = servers.map(|(_, machine)| machine.name.clone()).collect();
        self.servers.resize_with(self.names.len(), Server::default);
    }

    fn read_client(&mut self, entry: &Entry) -> Checked {
        let mut notes = entry.step.log.iter().filter_map(|line| Note::read(line));
        notes.try_for_each(|note| rules::on_note(self, NodeId(entry.node), note))
    }

    fn read_server(&mut self, entry: &Entry, world: &World<Msg>) -> Checked {
        let node = NodeId(entry.node);
        let arrived = entry.events.iter().filter_map(|event| match event {
            Event::Packet(packet) if has_bytes(packet) => Some(Directory::node_at(*packet.from.ip())),
            _ => None,
        });
        arrived.for_each(|sender| self.hear(node, sender));
        let servers = self.servers.len();
        let server = &mut self.servers[node.index()];
        if let Some(note) = entry.step.notes.iter().find(|note| note.starts_with(STARTS_AGAIN)) {
            server.disk.restart(note);
            server.is_restarted = true;
            server.restarted = Some(self.now);
            server.silent_since = None;
        }
        server.disk.follow(&entry.events, &entry.step, self.now);
        for packet in entry.step.packets.iter().filter(|packet| has_bytes(packet)) {
            server.silent_since = None;
            if Directory::node_at(*packet.to.ip()).index() < servers {
                server.spoke = self.now;
            }
        }
        let mut checked = Ok(());
        for line in entry.step.log.iter().filter(|_| self.stage.has_raft()).collect::<Vec<_>>() {
            checked = checked.and(match Status::read(line, self.stage, &self.names) {
                Some(Ok(status)) => self.take(node, status, world),
                Some(Err(why)) => rules::unreadable(node, &excerpt(line), &why),
                None => Ok(()),
            });
        }
        checked.and(rules::on_step(self, node, &entry.step, world))
    }

    fn hear(&mut self, node: NodeId, sender: NodeId) {
        let term = |node: NodeId| Some(self.servers.get(node.index())?.status.as_ref()?.term);
        let is_higher = term(sender) > term(node);
        let server = &mut self.servers[node.index()];
        server.heard.insert(sender, self.now);
        server.silent_since.get_or_insert(self.now);
        if is_higher && server.outranked.last().is_none_or(|last| *last + NEARLY_A_HEARTBEAT <= self.now) {
            server.outranked.push(self.now);
        }
    }

    /// Judges a new status, and then keeps it whatever the verdict, so that the narrator can show it.
    fn take(&mut self, node: NodeId, mut new: Status, world: &World<Msg>) -> Checked {
        let old = self.server(node).status.clone().unwrap_or_default();
        // A leader may commit entries and put them into its snapshot between two lines.
        let own = (old.role == Role::Leader && new.snapshot <= new.commit).then(|| old.log.get(..new.snapshot));
        let Some(covered) = self.committed.get(..new.snapshot).or(own.flatten()) else {
            return rules::snapshot_too_far(self, node, new.snapshot);
        };
        new.log.splice(..0, covered.iter().copied());
        self.note_own_entries(node, &old, &new);
        let is_restart = self.server(node).is_restarted;
        let checked = rules::on_status(&rules::Change { cluster: self, node, old: &old, new: &new, is_restart }, world);
        self.record(node, &old, new);
        checked
    }

    /// A leader may have saved entries that it logs only after a restart, or as a follower. It may not even have logged that it has won.
    fn note_own_entries(&mut self, node: NodeId, old: &Status, new: &Status) {
        let majority = self.majority();
        let Some(election) = self.elections.get_mut(&old.term) else { return };
        let has_won = old.role == Role::Candidate && election.voters(node).count() >= majority;
        if has_won && new.log.get(old.log.len()) == Some(&old.term) {
            election.leader.get_or_insert_with(|| Leader { node, since: self.now, log: old.log.clone() });
        }
        if let Some(leader) = election.leader.as_mut().filter(|leader| leader.node == node)
            && let Some(added) = new.log.strip_prefix(&leader.log[..])
        {
            leader.log.extend(added.iter().take_while(|term| **term == old.term));
        }
    }

    fn record(&mut self, node: NodeId, old: &Status, new: Status) {
        let election = self.elections.entry(new.term).or_default();
        if new.role == Role::Candidate || new.vote == Some(node) {
            election.candidates.entry(node).or_insert(new.last());
        }
        if let Some(choice) = new.vote {
            election.votes.entry(node).or_insert(choice);
        }
        if new.role == Role::Leader {
            election.leader.get_or_insert_with(|| Leader { node, since: self.now, log: new.log.clone() });
        }
        self.committed.extend(new.log.iter().take(new.commit).skip(self.committed.len()));
        self.committed_at.resize(self.committed.len(), self.now);

        let server = &mut self.servers[node.index()];
        let is_restart = std::mem::take(&mut server.is_restarted);
        server.is_restored |= new.snapshot > if is_restart { 0 } else { old.log.len() };
        if (old.role, old.term) != (new.role, new.term) {
            server.changed = self.now;
            server.outranked.clear();
        }
        server.status = Some(new);
    }
}
