//! One transaction from its request to its end, with the rules for its coordinator. It stops where it must wait for a lock.

use super::super::config::{Config, Phases};
use super::super::message::{Msg, Timer};
use super::super::txn::{Decision, Txn};
use super::branch::Branch;
use super::{Fork, Output, Packet, RELEASE, REPEATS, SETTINGS, TERMINATION, participant, request};
use faultlab_check::Ruling;
use faultlab_core::engine::NodeId;

/// How many timeouts a participant needs to end three phases by itself: it asks, pre-commits, lets the others catch up, and decides.
const ROUNDS: usize = 4;

/// Plays the request `begin`. Its client sends `next` after it.
pub(super) fn play(mut fork: Fork, config: &Config, begin: &Packet, next: &Packet) -> Ruling {
    let (client, coordinator) = (begin.from, begin.to);
    let begun = fork.deliver(begin);
    let branches: Vec<Branch> = begun.sent.iter().filter_map(|work| Branch::new(config, work)).collect();
    let Some(first) = branches.first() else { return Ok(()) };
    let (txn, timer) = (first.txn, Timer::Coordinate(first.txn));
    let local = matches!(first.work.message, Msg::Local { .. });
    fork.demand(local == (config.one_phase && branches.len() == 1), &SETTINGS, coordinator, "ignore `one_phase`")?;
    let timeout = if local { config.resend } else { config.vote_timeout };
    fork.demand(begun.arms(timer, timeout), &SETTINGS, coordinator, "begin with the wrong timeout")?;
    if local {
        let Some(end) = first.decide_alone(&mut fork)? else { return Ok(()) };
        let output = fork.deliver(&end);
        return request::repeat(&mut fork, begin, &output);
    }
    first.overtaken(fork.clone(), next)?;
    let overdue = fork.clone().fire(coordinator, timer);
    let told = |branch: &Branch| overdue.sends(branch.node, &Msg::Decide { txn, decision: Decision::Abort });
    fork.demand(branches.iter().all(told), &TERMINATION, coordinator, "time out, and not tell all participants")?;

    let mut locked = Output::default();
    let mut restarted = fork.restarted(coordinator);
    for branch in &branches {
        let Some(worked) = branch.lock(&mut fork)? else { return Ok(()) };
        locked = fork.deliver(&worked);
        if locked.to(client).is_some() {
            return request::repeat(&mut fork, begin, &locked);
        }
        presume_abort(&mut restarted, txn, &worked)?;
    }
    fork.demand(locked.arms(timer, config.vote_timeout), &SETTINGS, coordinator, "not wait `vote_timeout` for votes")?;
    first.lose_locks(fork.clone())?;
    first.time_out(fork.clone(), next)?;

    let mut voted = Output::default();
    for (branch, prepare) in branches.iter().zip(&locked.sent) {
        let [vote, again] = branch.vote(&mut fork, prepare)?;
        voted = fork.deliver(&vote);
        if participant(&fork, vote.from).knows(txn) {
            presume_abort(&mut restarted, txn, &vote)?;
            branch.ask(&fork, &branches)?;
        }
        let ignored = fork.deliver(&again).to(client).is_none();
        fork.demand(ignored, &REPEATS, coordinator, "count a second vote of one participant")?;
        if voted.to(client).is_some() {
            break;
        }
    }
    request::repeat(&mut fork, begin, &voted)?;
    if fork.disk(coordinator).log.get(txn).is_some_and(|logged| logged.decided) {
        let output = fork.send(first.node, coordinator, Msg::Inquire { txn });
        let answers = output.sends(first.node, &Msg::Decide { txn, decision: Decision::Commit });
        fork.demand(answers, &TERMINATION, coordinator, "not answer a question about a commit in its log")?;
    }
    if config.phases == Phases::Three && branches.iter().any(|branch| branch.is_open(&fork)) {
        (0..2).try_for_each(|arrive| terminate(fork.clone(), &branches, voted.sent.iter().take(arrive)))?;
    }
    fork.deliver_all(&voted.sent);
    fork.demand(!fork.disk(coordinator).log.contains(txn), &RELEASE, coordinator, "not finish without a timeout")?;
    first.forget(fork, next)
}

/// A participant with locks reports to a coordinator that has lost the transaction in a crash.
fn presume_abort(fork: &mut Fork, txn: Txn, report: &Packet) -> Ruling {
    let aborts = fork.deliver(report).sends(report.from, &Msg::Decide { txn, decision: Decision::Abort });
    fork.demand(aborts, &TERMINATION, report.to, "not abort a transaction that it has lost in a crash")
}

/// Three phases do not block: the coordinator crashes after the votes, and only some of its last messages `arrive`.
fn terminate<'p>(mut fork: Fork, branches: &[Branch], arrive: impl Iterator<Item = &'p Packet>) -> Ruling {
    let (txn, coordinator) = (branches[0].txn, branches[0].work.from);
    arrive.for_each(|packet| drop(fork.deliver(packet)));
    recover(fork.restarted(coordinator), txn, coordinator)?;
    fork.take_down(coordinator);
    for branch in (0..ROUNDS).flat_map(|_| branches) {
        if branch.is_open(&fork) {
            let output = fork.fire(branch.node, Timer::Participate(txn));
            fork.deliver_all(&output.sent);
        }
    }
    if let Some(branch) = branches.iter().find(|branch| branch.is_open(&fork)) {
        return Err(fork.blame(&SETTINGS, branch.node, "block without its coordinator, although `phases` is three"));
    }
    recover(fork.restarted(coordinator), txn, coordinator)
}

/// A coordinator that has restarted ends the transaction with the help of the participants.
fn recover(mut fork: Fork, txn: Txn, coordinator: NodeId) -> Ruling {
    let output = fork.fire(coordinator, Timer::Coordinate(txn));
    fork.deliver_all(&output.sent);
    fork.demand(!fork.disk(coordinator).log.contains(txn), &RELEASE, coordinator, "not finish after a restart")
}
