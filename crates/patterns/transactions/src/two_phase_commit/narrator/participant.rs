//! What is told of participants: their votes, their doubts, and whom their locks keep waiting.

use super::branch::{Branch, brings_work, check_atomicity, check_decision, holds_locks, takes_work};
use super::{Votes, abort_cell};
use crate::business::narrator::Transaction;
use crate::two_phase_commit::FORCED_WRITES;
use crate::two_phase_commit::config::Phases;
use crate::two_phase_commit::message::{Msg, Timer};
use crate::two_phase_commit::participant::Participant;
use crate::two_phase_commit::txn::Txn;
use faultlab_core::actor::{Effect, Exchange, Input};
use faultlab_core::engine::NodeId;
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_scenario::drawing::{Cell, Ink, Step};

impl Votes {
    pub(super) fn participant_acts(
        &mut self,
        world: &World<Msg>,
        node: NodeId,
        exchange: &Exchange<Msg>,
        step: &mut Step,
    ) {
        let Some(participant) = world.actor::<Participant>(node) else { return };
        let subject = match exchange.input {
            Input::Message {
                message: Msg::Work { txn, .. } | Msg::Prepare { txn, .. } | Msg::Inquire { txn }, ..
            }
            | Input::Timer(Timer::Participate(txn)) => Some(txn),
            _ => None,
        };
        for txn in subject.into_iter().chain(participant.touched().iter().copied()) {
            if self.follow_late_work(world, node, txn, exchange, step) {
                continue;
            }
            let obstacle = self.obstacle(world, node, participant, txn);
            let coordinator = self.coordinator_of(txn);
            let Some(transaction) = self.board.get_mut(txn.deal()) else { continue };
            let state = world.node(node).disk().branches.get(txn).map(|branch| branch.state);
            let before = transaction.stage(node);
            // A coordinator that has lost its disk counts its ids from the beginning again.
            let is_ignored = before == Branch::Unreached
                && transaction.outcome.is_none()
                && world.rollbacks(coordinator) > 0
                && brings_work(txn, &exchange.input)
                && !takes_work(txn, exchange);
            let after = match is_ignored {
                true => Branch::Ignored,
                false => before.next(txn, participant, state, exchange, world.now()),
            };
            if after != before {
                transaction.set(node, after);
                // A coordinator that has restarted presumes an abort, and has no step of its own for it.
                if after == Branch::Aborted
                    && before.is_in_doubt()
                    && matches!(exchange.input, Input::Message { from, .. } if from == coordinator)
                {
                    transaction.status = Some(match transaction.outcome {
                        Some(true) => Cell::new(text!("{coordinator}: commit, but later answers abort"), Ink::Wrong),
                        _ => abort_cell(coordinator),
                    });
                }
                tell_change(transaction, node, before, &exchange.input, obstacle, step);
                // With three phases, participants may commit without the coordinator.
                if after == Branch::Committing && self.config.phases == Phases::Two && world.is_up(coordinator) {
                    check_decision(transaction, node, coordinator, step);
                }
                check_atomicity(transaction, coordinator, step);
            }
        }
        self.follow_locals(node, exchange, step);
        if exchange.input == Input::Start && !participant.doubts.is_empty() {
            step.key(text!(
                "{node} restarts, and finds a yes vote without a decision in its log. It is in doubt again."
            ));
        }
        if let Some(txn) = subject {
            self.tell_doubt(world, node, txn, &exchange.input, step);
        }
    }

    /// Follows transactions with one participant. If that answers "done" without a write, it has recognised a retry.
    fn follow_locals(&mut self, node: NodeId, exchange: &Exchange<Msg>, step: &mut Step) {
        let mut has_written = false;
        for effect in &exchange.effects {
            if let Effect::Send { message: Msg::LocalEnd { txn, refused: None, seen: None }, .. } = effect {
                match has_written {
                    true => self.unsynced.entry(node).or_default().push_back(*txn),
                    false => self.tell_repeat(node, *txn, step),
                }
            }
            // An exchange leaves writes out, but the count of this one comes right before its answer.
            has_written = matches!(effect, Effect::Note { name, .. } if *name == FORCED_WRITES.name);
        }
    }

    fn tell_repeat(&mut self, node: NodeId, txn: Txn, step: &mut Step) {
        let Some(transaction) = self.board.get_mut(txn.deal()) else { return };
        // A copy of the message that it has just carried out belongs to the same transaction.
        let is_copy = self.unsynced.get(&node).is_some_and(|unsynced| unsynced.contains(&txn));
        if transaction.stage(node) == Branch::Alone && !is_copy {
            transaction.set(node, Branch::Repeated);
            let number = transaction.number;
            transaction.key(
                step,
                text!(
                    "{node} has already carried out the request of transaction {number}, so it only repeats its answer."
                ),
            );
        }
    }

    /// Tells of work that reaches a participant when its part in the transaction is over. Returns whether the exchange is about such work,
    /// which changes nothing about how the transaction has ended.
    fn follow_late_work(
        &mut self,
        world: &World<Msg>,
        node: NodeId,
        txn: Txn,
        exchange: &Exchange<Msg>,
        step: &mut Step,
    ) -> bool {
        let coordinator = self.coordinator_of(txn);
        let Some(transaction) = self.board.get_mut(txn.deal()) else { return false };
        let number = transaction.number;
        let is_working = world.actor::<Participant>(node).is_some_and(|it| it.working.contains(txn));
        let is_over = transaction.outcome.is_some()
            || transaction.status == Some(abort_cell(coordinator))
            || matches!(transaction.stage(node), Branch::VotedNo | Branch::ReadOnly);
        if is_over && takes_work(txn, exchange) {
            if is_working {
                self.late_work.insert((node, txn));
                transaction.key_always(step, text!(
                    "The work of transaction {number} reaches {node} late. {node} takes it for new, and asks for locks that nobody needs."
                ));
            }
            return true;
        }
        if is_working {
            return self.late_work.contains(&(node, txn));
        }
        // If it has voted yes on the late work, it is in doubt like any other.
        let is_dropped = self.late_work.remove(&(node, txn)) && !world.node(node).disk().branches.contains(txn);
        if is_dropped {
            transaction.key(step, text!("{node} drops the late work of transaction {number}, and releases its locks."));
        }
        is_dropped
    }

    /// The number of a transaction that locks something that `txn` needs, and whose decision is overdue.
    fn obstacle(&self, world: &World<Msg>, node: NodeId, participant: &Participant, txn: Txn) -> Option<usize> {
        let lines = self.board.get(txn.deal())?.lines(node);
        let locks = participant.locks().held();
        let needed = locks.filter(|(item, holder)| *holder != txn && lines.iter().any(|line| line.item == *item));
        let mut holders = needed.filter_map(|(_, holder)| self.board.get(holder.deal()));
        let holder = holders.find(|holder| match holder.stage(node) {
            Branch::InDoubt { since, .. } => world.now().since(since) > self.config.inquire,
            branch => branch == Branch::Blocked,
        });
        holder.map(|holder| holder.number)
    }

    /// Tells of a participant that stays in doubt after a timeout, or after a question.
    fn tell_doubt(&mut self, world: &World<Msg>, node: NodeId, txn: Txn, input: &Input<Msg>, step: &mut Step) {
        let coordinator = self.coordinator_of(txn);
        let Some(transaction) = self.board.get_mut(txn.deal()) else { return };
        let Branch::InDoubt { since, .. } = transaction.stage(node) else { return };
        let number = transaction.number;
        let holds_locks = world.actor::<Participant>(node).is_some_and(|it| holds_locks(it, txn));
        // Without its yes vote, it would have given up and released its locks by now.
        let is_blocked = !world.is_up(coordinator) && world.now().since(since) > self.config.idle_timeout;
        match (input, self.config.phases) {
            (Input::Timer(_), _) if is_blocked && holds_locks => {
                transaction.set(node, Branch::Blocked);
                transaction.harm(step, text!(
                    "{node} is blocked: {coordinator} is down, and nobody tells it how transaction {number} ends. Its locks keep other transactions out."
                ));
            }
            (Input::Timer(_), Phases::Two) if holds_locks => transaction.key(step, text!(
                "{node} has voted yes on transaction {number}, but hears no decision. It may neither commit nor abort, so it keeps its locks."
            )),
            (Input::Timer(_), _) => transaction
                .key(step, text!("{node} hears no decision on transaction {number}, and asks for it.")),
            (Input::Message { from, message: Msg::Inquire { .. } }, _) => transaction
                .key(step, text!("{from} asks {node} about transaction {number}, but {node} is in doubt too.")),
            _ => {}
        }
    }

    /// A crash leaves only what is on the disk.
    pub(super) fn participant_crashes(&mut self, world: &World<Msg>, node: NodeId, step: &mut Step) {
        self.late_work.retain(|(other, _)| *other != node);
        self.unsynced.remove(&node);
        for deal in self.board.open() {
            let txn = Txn(deal.0);
            let coordinator = self.coordinator_of(txn);
            let Some(transaction) = self.board.get_mut(deal) else { continue };
            let (before, number) = (transaction.stage(node), transaction.number);
            let is_logged = world.confirmed(node).branches.contains(txn);
            if before == Branch::Committing && is_logged {
                transaction.set(node, Branch::InDoubt { since: world.now(), is_pre_committed: false });
            } else if !is_logged && world.rollbacks(node) > 0 && (before.is_in_doubt() || before == Branch::Committing)
            {
                transaction.set(node, Branch::Forgotten { is_committed: false });
                transaction.key(step, text!("{node} has lost its yes vote on transaction {number} in the crash."));
                check_atomicity(transaction, coordinator, step);
            } else if !is_logged
                && (before.is_in_doubt() || matches!(before, Branch::Waiting | Branch::Locked | Branch::Committing))
            {
                transaction.set(node, Branch::Aborted);
                transaction
                    .key(step, text!("{node} crashes with no vote on its disk, and forgets transaction {number}."));
                check_atomicity(transaction, coordinator, step);
            }
        }
    }
}

fn tell_change(
    transaction: &mut Transaction<Branch>,
    node: NodeId,
    before: Branch,
    input: &Input<Msg>,
    obstacle: Option<usize>,
    step: &mut Step,
) {
    let number = transaction.number;
    let after = transaction.stage(node);
    if before.is_in_doubt() && !after.is_in_doubt() {
        return tell_end_of_doubt(transaction, node, after == Branch::Committing, input, step);
    }
    match (after, obstacle) {
        (Branch::Waiting, Some(holder)) => transaction.key(step, text!(
            "Transaction {number} waits at {node}. It needs a lock that is held by transaction {holder}, which is still in doubt."
        )),
        (Branch::LockRefused, Some(holder)) => transaction.key(step, text!(
            "{node} refuses transaction {number}. It needs a lock that is held by transaction {holder}, which is still in doubt."
        )),
        (Branch::Waiting, _) => transaction.tell(step, text!("Transaction {number} waits for a lock at {node}.")),
        (Branch::LockRefused, _) => {
            transaction.tell(step, text!("{node} refuses transaction {number}, because another one holds a lock that it needs."));
        }
        (Branch::Locked, _) if before == Branch::Waiting && transaction.outcome.is_none() => transaction.tell(step, text!("Transaction {number} gets its locks at {node}.")),
        (Branch::Ignored, _) => transaction.key(step, text!(
            "{node} ignores transaction {number}, because it takes its id for that of an earlier transaction."
        )),
        (Branch::VotedNo, _) => {
            transaction.tell(step, text!("{node} votes no on transaction {number}, because too little is available."));
        }
        (Branch::LeftLocks, _) => {
            transaction.harm(step, text!("{node} votes no on transaction {number}, but does not release its locks."));
        }
        (Branch::InDoubt { .. }, _) if before.is_in_doubt() => {
            transaction.tell(step, text!("{node} learns that all have voted yes on transaction {number}, and pre-commits."));
        }
        // This changes its role, which needs a reason even outside the sample. A restart has a sentence of its own.
        (Branch::InDoubt { .. }, _) if *input != Input::Start => transaction
            .tell_always(step, text!("{node} votes yes on transaction {number}, and is in doubt until it hears the decision.")),
        (Branch::Aborted, _) if matches!(input, Input::Timer(_)) => transaction
            .key(step, text!("{node} is not asked for its vote on transaction {number} in time, so it aborts it and releases its locks.")),
        _ => {}
    }
}

fn tell_end_of_doubt(
    transaction: &mut Transaction<Branch>,
    node: NodeId,
    commits: bool,
    input: &Input<Msg>,
    step: &mut Step,
) {
    let number = transaction.number;
    match (input, commits) {
        (Input::Message { from, .. }, true) => transaction.tell_always(
            step,
            text!("{from} tells {node} to commit transaction {number}. {node} commits, and releases its locks."),
        ),
        (Input::Message { from, .. }, false) => transaction.tell_always(
            step,
            text!("{from} tells {node} to abort transaction {number}. {node} aborts, and releases its locks."),
        ),
        (_, true) => transaction.key_always(
            step,
            text!("{node} stops waiting for the decision, and commits transaction {number} on its own."),
        ),
        (_, false) => transaction.key_always(
            step,
            text!("{node} stops waiting for the decision, and aborts transaction {number} on its own."),
        ),
    }
}
