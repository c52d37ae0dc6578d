//! What a leader has been told, and what follows from it: when it commits, and when it steps down.

use super::flow::Flow;
use super::step::{Set, Step, only};
use super::{Ruling, demand};
use crate::raft::Reads;
use crate::raft::disk::Index;
use crate::raft::message::{Appending, CoreTimer, Message};
use faultlab_core::engine::{LocalTime, NodeId};

/// What a server has told its leader since the election, or since it became a member.
#[derive(Clone)]
pub(super) struct Peer {
    pub(super) flow: Flow,
    round: u64,
    /// When it last answered, and whether it has since the last check of the quorum.
    contact: LocalTime,
    answered: bool,
}

#[derive(Default)]
pub(super) struct Leader {
    pub(super) peers: Vec<Peer>,
    /// The index of the first entry of the term.
    pub(super) opening: Index,
    /// The latest round of heartbeats that was sent.
    pub(super) round: u64,
    /// The server that confirmed more entries in this step, if one did.
    pub(super) advanced: Set,
    /// The later round that a server confirmed in this step.
    pub(super) echo: Option<u64>,
}

impl Leader {
    /// The servers of which this is true.
    pub(super) fn those(&self, such: impl Fn(&Peer) -> bool) -> Set {
        self.peers.iter().rev().fold(0, |set, peer| set << 1 | Set::from(such(peer)))
    }

    /// Whether a majority has answered this round of heartbeats.
    pub(super) fn confirmed(&self, step: &Step, round: u64) -> bool {
        step.after.group.majority(self.those(|peer| peer.round >= round) | only(step.node))
    }

    pub(super) fn judge(&mut self, step: &Step) -> Ruling {
        let Step { before, after, .. } = step;
        let unknown = || Peer { flow: Flow::new(before.last.index), round: 0, contact: step.now, answered: false };
        if !before.leads() {
            demand(step.appended(), "a new leader appends an entry")?;
            *self = Self {
                peers: vec![unknown(); step.config.nodes as usize],
                opening: after.last.index,
                ..Self::default()
            };
        }
        (self.advanced, self.echo) = (0, None);
        if before.leads() && after.term == before.term {
            self.listen(step)?;
            self.tenure(step)?;
        }
        let joined = after.group.all() & !before.group.all();
        if joined != 0 {
            let peers = (0..).map(NodeId).zip(&mut self.peers);
            peers.filter(|(node, _)| joined & only(*node) != 0).for_each(|(_, peer)| *peer = unknown());
        }
        if after.leads() { self.sends(step) } else { Ok(()) }
    }

    /// Notes an answer of this term, and judges the commit index.
    fn listen(&mut self, step: &Step) -> Ruling {
        let Step { before, after, node, .. } = *step;
        let alone = before.group.electors() == only(node);
        let mut confirmed = 0;
        if let Some((from, &Message::Appended { term, round, outcome })) = step.received()
            && term == before.term
            && (from != node || alone)
        {
            let peer = &mut self.peers[from.index()];
            (peer.contact, peer.answered) = (step.now, true);
            if outcome != Appending::Deposed && round > peer.round {
                (peer.round, self.echo) = (round, Some(round));
            }
            let known = peer.flow.matched;
            peer.flow.answered(step, outcome);
            if peer.flow.matched > known {
                (self.advanced, confirmed) = (only(from), peer.flow.matched);
            }
        }
        // Only a sole voter must wait for its own disk. Other leaders send an entry after it is durable.
        let holders = |index| self.those(|peer| peer.flow.matched >= index) | if alone { 0 } else { only(node) };
        if after.commit > before.commit {
            let holders = holders(after.commit) & before.group.electors();
            demand(
                holders != 0 && !before.group.far_too_few(holders),
                "a leader commits only what a majority has confirmed",
            )?;
        }
        let late = confirmed > after.commit && confirmed >= self.opening && before.group.majority(holders(confirmed));
        demand(!late, "a leader commits an entry of its term when a majority has confirmed it")
    }

    /// Whether the leader may stay, or step down, within its term (section 6.2 of the dissertation).
    fn tenure(&mut self, step: &Step) -> Ruling {
        let Step { before, after, config, .. } = step;
        if !step.exchange.fired(CoreTimer::Quorum) {
            let removed = before.group.voters & only(step.node) == 0 && before.group_at <= after.commit;
            return demand(
                after.leads() || removed,
                "a leader steps down only for a later term, a lost quorum or its removal",
            );
        }
        let recent =
            |peer: &Peer| config.leader_lease.map_or(peer.answered, |lease| step.now.since(peer.contact) <= lease);
        let heard = self.those(recent) | only(step.node);
        self.peers.iter_mut().for_each(|peer| peer.answered = false);
        let wrong = if after.leads() { before.group.far_too_few(heard) } else { before.group.majority(heard) };
        demand(!wrong, "with `check_quorum`, a leader stays as long as a majority answers, and no longer")
    }

    fn sends(&mut self, step: &Step) -> Ruling {
        let Step { before, after, node, .. } = *step;
        let (beat, round) = (step.exchange.fired(CoreTimer::Heartbeat), self.round);
        if beat {
            demand(step.sent_to_all(before.group.all(), |_| true), "a leader sends a heartbeat to every member")?;
            let peers = (0..).map(NodeId).zip(&mut self.peers);
            peers.filter(|(to, _)| before.group.all() & only(*to) != 0).for_each(|(_, peer)| peer.flow.heartbeat(step));
        }
        for (to, message) in step.exchange.sent() {
            let (Message::Append { round: sent, .. } | Message::InstallSnapshot { round: sent, .. }) = *message else {
                continue;
            };
            let flow = &mut self.peers[to.index()].flow;
            let member = (before.group.all() | after.group.all()) & only(to) != 0;
            demand(to != node && (member || flow.owes_again()), "a leader sends its log only to the other members")?;
            demand(!beat || step.config.reads != Reads::Lease || sent > round, "each heartbeat renews the lease")?;
            flow.sent(step, message)?;
            self.round = sent;
        }
        if step.appended() {
            let waits = matches!(step.sent_to(node), Some(Message::Appended { .. }));
            demand(
                waits == (after.group.electors() == only(node)),
                "a sole voter, and no other, confirms entries to itself",
            )?;
        }
        let owed = self.those(|peer| peer.flow.owes(step)) & after.group.all() & !only(node);
        demand(owed == 0, "a leader sends a member what it lacks or has lost, as soon as its window has room")
    }
}
