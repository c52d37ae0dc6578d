//! What each node would do with a late, repeated or missing message. The end of a lease mends all of these, and so hides a mistake.

use super::Config;
use super::client::Client;
use super::message::{Add, Answer, LOCK, Msg, STORAGE, Timer, Token};
use super::server::LockService;
use faultlab_check::{Fork, Lookahead, Property, Ruling};
use faultlab_core::actor::{Input, OpId};
use faultlab_core::engine::{LocalTime, NodeId, Span};

const KEEPS: Property = Property::always(
    "clients-keep-to-their-leases",
    "A client uses and renews a lease at once, stops when it ends, and gives back a grant that it does not need",
    "Otherwise all other clients wait until the lease has ended.",
);
const ANSWERS: Property = Property::always(
    "servers-answer-as-configured",
    "The storage answers each write, and the lock stays closed for `lock_delay` after a lease that was not released",
    "A client that gets no answer cannot tell whether its addition was made.",
);

/// An operation and a token that no run reaches.
const OP: OpId = OpId(u64::MAX);
const TOKEN: Token = u64::MAX / 2;

pub(super) fn monitor(config: &Config) -> Lookahead<Msg> {
    let config = config.clone();
    Lookahead::new(vec![KEEPS, ANSWERS], move |fork, node| match node {
        LOCK => lock(fork, &config),
        STORAGE => storage(fork, &config),
        _ => client(fork, node, &config),
    })
}

fn lock(mut fork: Fork<Msg>, config: &Config) -> Ruling {
    let Some((holder, _)) = fork.actor(LOCK).and_then(LockService::holder) else { return Ok(()) };
    fork.fire(LOCK, Timer::Expire);
    let grants = !fork.send(holder, LOCK, Msg::Acquire(OP, LocalTime::default())).sent.is_empty();
    fork.demand(grants == config.lock_delay.is_zero(), &ANSWERS, LOCK, "ignore `lock_delay`")
}

fn storage(mut fork: Fork<Msg>, config: &Config) -> Ruling {
    let client = NodeId(STORAGE.0 + 1);
    let mut answers = |token, answer| fork.send(client, STORAGE, Msg::Write(token, 0)).sends(client, &answer);
    let confirms = answers(TOKEN, Msg::Written(TOKEN)) && answers(TOKEN, Msg::Written(TOKEN));
    let rejects = !config.fencing || answers(TOKEN - 1, Msg::Rejected(TOKEN - 1));
    fork.demand(confirms, &ANSWERS, STORAGE, "not confirm a write and its copy")?;
    fork.demand(rejects, &ANSWERS, STORAGE, "not reject a write with an old token")
}

/// The client gives up what it is doing, and begins another addition.
fn client(mut fork: Fork<Msg>, node: NodeId, config: &Config) -> Ruling {
    if fork.actor(node).and_then(Client::op).is_some() {
        let output = fork.fire(node, Timer::GiveUp);
        let stops = output.reply.is_some() && output.disarms(Timer::Retry) && output.disarms(Timer::Renew);
        fork.demand(stops, &KEEPS, node, "go on after it has given up")?;
    }
    returns_late_grant(fork.clone(), node)?;
    let asked = fork.input(node, Input::Op { id: OP, op: Add });
    let Some(&Msg::Acquire(_, sent)) = asked.messages().next() else {
        return Err(fork.blame(&KEEPS, node, "not ask for the lock"));
    };
    returns_late_grant(fork.clone(), node)?;
    let granted = fork.send(LOCK, node, Msg::Granted(OP, sent, TOKEN));
    fork.demand(granted.sends(STORAGE, &Msg::Read(TOKEN)), &KEEPS, node, "not read at once when it gets the lock")?;
    let renewed = fork.fire(node, Timer::Renew);
    let renews = renewed.to(LOCK).is_some() && renewed.arms(Timer::Renew, config.renew_every());
    fork.demand(renews, &KEEPS, node, "stop renewing its lease")?;
    let ignores = fork.send(LOCK, node, Msg::Granted(OP, sent, TOKEN - 1)).is_empty()
        && fork.send(STORAGE, node, Msg::Rejected(TOKEN - 1)).is_empty();
    fork.demand(ignores, &KEEPS, node, "act on a late answer about an earlier lease")?;
    let rejected = fork.clone().send(STORAGE, node, Msg::Rejected(TOKEN)).reply.is_some();
    fork.demand(rejected, &KEEPS, node, "go on after the storage has rejected its token")?;
    fork.send(STORAGE, node, Msg::Value(TOKEN, 0));
    let mut late = fork.clone();
    late.wait(config.lease + Span::from_nanos(1));
    let checks = late.fire(node, Timer::Worked).reply == Some(Answer::NotAdded);
    fork.demand(checks, &KEEPS, node, "go on after work that has outlasted its lease")?;
    fork.fire(node, Timer::Worked);
    for timer in [Timer::Lapse(sent), Timer::GiveUp] {
        let ends = fork.clone().fire(node, timer).reply == Some(Answer::Unknown);
        fork.demand(ends, &KEEPS, node, "go on writing when its time is over")?;
    }
    Ok(())
}

fn returns_late_grant(mut fork: Fork<Msg>, node: NodeId) -> Ruling {
    let output = fork.send(LOCK, node, Msg::Granted(OpId(0), LocalTime::default(), TOKEN));
    fork.demand(output.sends(LOCK, &Msg::Release(TOKEN)), &KEEPS, node, "keep a grant for an earlier operation")
}
