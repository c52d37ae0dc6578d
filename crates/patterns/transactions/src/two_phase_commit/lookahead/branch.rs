//! The rules for one participant of a transaction.

use super::super::config::{Config, Phases, Termination};
use super::super::disk::State;
use super::super::locks::Waiting;
use super::super::message::{Msg, Timer, Vote};
use super::super::txn::{Decision, Txn};
use super::{Fork, Packet, RELEASE, REPEATS, SETTINGS, TERMINATION, TICKETS, participant};
use crate::business::{Item, Lines};
use faultlab_check::Ruling;
use faultlab_core::engine::NodeId;

/// A transaction at one participant.
pub(super) struct Branch<'a> {
    config: &'a Config,
    /// The request for its locks.
    pub(super) work: &'a Packet,
    pub(super) node: NodeId,
    pub(super) txn: Txn,
    coordinator: NodeId,
    lines: &'a Lines,
    mark: Txn,
}

fn changes(lines: &Lines, item: Item) -> bool {
    lines.iter().any(|line| line.item == item && !line.only_looks())
}

impl<'a> Branch<'a> {
    pub(super) fn new(config: &'a Config, work: &'a Packet) -> Option<Self> {
        let (Msg::Work { txn, lines, mark } | Msg::Local { txn, lines, mark, .. }) = &work.message else { return None };
        Some(Self { config, work, node: work.to, txn: *txn, coordinator: work.from, lines, mark: *mark })
    }

    pub(super) fn is_open(&self, fork: &Fork) -> bool {
        participant(fork, self.node).knows(self.txn)
    }

    fn state(&self, fork: &Fork) -> Option<State> {
        fork.disk(self.node).branches.get(self.txn).map(|branch| branch.state)
    }

    fn only_reads(&self) -> bool {
        self.lines.iter().all(|line| line.only_looks())
    }

    /// Whether the participant answers a question with this decision.
    fn answers(&self, fork: &mut Fork, decision: Decision) -> bool {
        let Self { txn, node, coordinator, .. } = *self;
        fork.send(coordinator, node, Msg::Inquire { txn }).sends(coordinator, &Msg::Decide { txn, decision })
    }

    /// Asks for the locks, and returns the answer unless the transaction waits.
    pub(super) fn lock(&self, fork: &mut Fork) -> Ruling<Option<Packet>> {
        let answer = fork.deliver(self.work).to(self.coordinator).cloned();
        let (participant, books) = (participant(fork, self.node), fork.disk(self.node).ledger());
        let locks = participant.locks();
        let rivals = |item| locks.held().chain(locks.waiting()).filter(move |(on, by)| *on == item && *by != self.txn);
        let lines = |txn| participant.working.get(txn).map(|work| &work.lines).or(books.held(txn.deal()));
        let writes = |(item, txn)| lines(txn).is_none_or(|lines| changes(lines, item));
        let contended = |item| rivals(item).any(|rival| changes(self.lines, item) || writes(rival));
        let may_wait = |item| match self.config.locks {
            Waiting::WaitDie => rivals(item).all(|(_, rival)| rival.age() > self.txn.age()),
            policy => policy == Waiting::Queue,
        };
        let has_cause = |waits| self.lines.iter().any(|line| contended(line.item) && may_wait(line.item) == waits);
        let (holds, mistake) = match answer.as_ref().map(|answer| &answer.message) {
            None => (self.is_open(fork) && has_cause(true), "not answer, where `locks` allows no wait"),
            Some(Msg::Worked { locks: Err(_), .. }) => (has_cause(false), "refuse, where `locks` allows no refusal"),
            Some(_) => return Ok(answer),
        };
        fork.demand(holds, &SETTINGS, self.node, mistake).map(|()| answer)
    }

    /// The only participant gets its request twice. Returns its answer unless the transaction waits.
    pub(super) fn decide_alone(&self, fork: &mut Fork) -> Ruling<Option<Packet>> {
        let Some(end) = self.lock(fork)? else { return Ok(None) };
        fork.demand(!self.is_open(fork), &RELEASE, self.node, "keep a transaction that it has decided alone")?;
        let commits = |end: &Packet| matches!(end.message, Msg::LocalEnd { refused: None, .. });
        let same = fork.deliver(self.work).to(self.coordinator).map(commits) == Some(commits(&end));
        fork.demand(same, &REPEATS, self.node, "not repeat what it has decided alone").map(|()| Some(end))
    }

    /// The client's next transaction arrives first. Then come the request for locks, and a question before the vote.
    pub(super) fn overtaken(&self, mut fork: Fork, next: &Packet) -> Ruling {
        fork.deliver_all(std::slice::from_ref(next));
        self.lock(&mut fork)?;
        let aborts = self.answers(&mut fork, Decision::Abort) && self.answers(&mut fork, Decision::Abort);
        fork.demand(aborts, &TERMINATION, self.node, "not answer each question before its vote with an abort")?;
        self.stays_closed(&mut fork)
    }

    fn stays_closed(&self, fork: &mut Fork) -> Ruling {
        fork.deliver(self.work);
        fork.demand(!self.is_open(fork), &REPEATS, self.node, "take locks for a transaction that it has ended")
    }

    /// The participant loses its locks by a timeout and by crashes. Each time a late copy of the request takes them again.
    pub(super) fn lose_locks(&self, mut fork: Fork) -> Ruling {
        let Self { txn, node, coordinator, .. } = *self;
        for crashes in [false, true, true] {
            let Some(ticket) = participant(&fork, node).working.get(txn).map(|work| work.ticket) else { break };
            if crashes {
                fork = fork.restarted(node);
            } else {
                fork.fire(node, Timer::Participate(txn));
            }
            fork.deliver(self.work);
            let output = fork.send(coordinator, node, Msg::Prepare { txn, ticket, peers: [].into() });
            let refuses = output.sent.iter().any(|vote| matches!(vote.message, Msg::Vote { vote: Vote::No(_), .. }));
            fork.demand(refuses, &TICKETS, node, "not vote no after it has lost its locks")?;
        }
        fork.send(coordinator, node, Msg::Decide { txn, decision: Decision::Abort });
        fork.demand(!self.is_open(&fork), &RELEASE, node, "keep a transaction after its abort")
    }

    /// No request to vote arrives, while the client's next transaction wants the same locks.
    pub(super) fn time_out(&self, mut fork: Fork, next: &Packet) -> Ruling {
        let begun = fork.deliver(next);
        let Some(rival) = begun.to(self.node).and_then(|work| Branch::new(self.config, work)) else { return Ok(()) };
        if rival.lock(&mut fork)?.is_some() {
            return Ok(());
        }
        let answers = fork.fire(self.node, Timer::Participate(self.txn)).to(self.coordinator).is_some();
        let waits = participant(&fork, self.node).locks().waiting().any(|(_, txn)| txn == rival.txn);
        fork.demand(answers || waits, &RELEASE, self.node, "not pass its locks on after `idle_timeout`")
    }

    /// The request to vote arrives twice. Returns both votes.
    pub(super) fn vote(&self, fork: &mut Fork, prepare: &Packet) -> Ruling<[Packet; 2]> {
        let (first, second) = (fork.deliver(prepare), fork.deliver(prepare));
        let mut votes = first.sent.iter().chain(&second.sent).filter_map(|packet| match &packet.message {
            Msg::Vote { vote, .. } => Some((packet, vote)),
            _ => None,
        });
        let (Some((one, vote)), Some((other, again))) = (votes.next(), votes.next()) else {
            return Err(fork.blame(&REPEATS, self.node, "not answer each request to vote"));
        };
        let leaves = self.config.read_only && self.only_reads();
        let follows = matches!((vote, leaves), (Vote::No(_), _) | (Vote::Yes(_), false) | (Vote::ReadOnly(_), true));
        fork.demand(follows, &SETTINGS, self.node, "ignore `read_only`")?;
        if matches!(vote, Vote::Yes(_)) {
            fork.demand(vote == again, &REPEATS, self.node, "not repeat its yes vote")?;
            let waits = first.arms(Timer::Participate(self.txn), self.config.inquire);
            fork.demand(waits, &SETTINGS, self.node, "not wait `inquire` for the decision")?;
        } else {
            fork.demand(!self.is_open(fork), &RELEASE, self.node, "keep a transaction that it has left by its vote")?;
        }
        Ok([one.clone(), other.clone()])
    }

    /// No decision arrives. Participants that only read may have left, and would answer with an abort.
    pub(super) fn ask(&self, fork: &Fork, all: &[Self]) -> Ruling {
        let mut fork = fork.clone();
        let output = fork.fire(self.node, Timer::Participate(self.txn));
        let asks = |node| output.sends(node, &Msg::Inquire { txn: self.txn });
        let alone = (self.config.termination, self.config.phases) == (Termination::Coordinator, Phases::Two);
        let mut peers = all.iter().filter(|peer| peer.node != self.node);
        let follows = asks(self.coordinator) && peers.all(|peer| asks(peer.node) != (alone || peer.only_reads()));
        fork.demand(follows || !self.is_open(&fork), &SETTINGS, self.node, "ask other nodes than `termination` names")
    }

    /// After a commit, the client's next transaction may tell the participant that this one has ended everywhere.
    pub(super) fn forget(&self, mut fork: Fork, next: &Packet) -> Ruling {
        if self.state(&fork) != Some(State::Committed) {
            return Ok(());
        }
        let answers = self.answers(&mut fork, Decision::Commit);
        fork.demand(answers, &TERMINATION, self.node, "not answer a question about its commit")?;
        let begun = fork.deliver(next);
        fork.deliver_all(&begun.sent);
        let later = begun.to(self.node).and_then(|work| Branch::new(self.config, work));
        let told = later.is_some_and(|later| later.mark > self.txn && later.state(&fork) == Some(State::Committed));
        fork.demand(!told || self.state(&fork).is_none(), &RELEASE, self.node, "keep a record below the mark")?;
        let denies = self.answers(&mut fork, Decision::Abort);
        fork.demand(!denies, &REPEATS, self.node, "answer a late question about its commit with an abort")?;
        self.stays_closed(&mut fork)
    }
}
