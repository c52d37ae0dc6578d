//! Rules of single steps that every correct Raft satisfies: figure 2 of the paper, tried on copies of nodes.
//!
//! Timeouts and retries hide a forgotten answer or a needless refusal, so the other properties miss such mistakes. The rules do not
//! repeat the conditions of safety, such as one vote per term: [`Safety`](super::Safety) judges those, and shows the harm. Choices of
//! this implementation, such as flow control, are recorded in `conversations/`.

use crate::raft::disk::{Content, Entries, Entry, Index, Position, RaftDisk, Term};
use crate::raft::message::{Appending, CoreTimer, Message};
use crate::raft::{Client, Command, Config, Core, Key, Msg, Op, Server, Store, Timer};
use faultlab_check::{Fork, Lookahead, Output, Packet, Property, Ruling};
use faultlab_core::actor::{Input, OpId};
use faultlab_core::engine::NodeId;
use std::collections::VecDeque;

const SERVERS: Property = Property::always(
    "servers-follow-the-rules",
    "A server answers each request, adopts later terms, obeys no earlier one, and leads if all vote for it",
    "Timeouts and retries hide a forgotten message or a needless refusal. The cluster is then slower, and survives fewer faults.",
);
const CLIENTS: Property = Property::always(
    "clients-follow-the-rules",
    "A client repeats an unanswered command under the same number, and tries another server",
    "A client that stays with a dead server gets no answer, and a command with a new number takes effect twice.",
);

const ELECTION: Timer = Timer::Raft(CoreTimer::Election);
const HEARTBEAT: Timer = Timer::Raft(CoreTimer::Heartbeat);

pub(crate) fn monitor(config: &Config) -> Lookahead<Msg> {
    let servers = config.nodes;
    let polls = config.is_like_hashicorp();
    Lookahead::new(vec![SERVERS, CLIENTS], move |mut fork, node| {
        if fork.actor::<Client>(node).is_some() {
            return client_retries(fork, node, servers);
        }
        if node.0 >= servers || servers == 1 {
            return Ok(());
        }
        // The rules send their messages in the name of this server.
        let peer = NodeId((node.0 + 1) % servers);
        ignores_earlier_terms(fork.clone(), node, peer)?;
        adopts_later_terms(&fork, node, peer)?;
        votes(fork.clone(), node, peer)?;
        follows(fork.clone(), node, peer, polls)?;
        if polls && !core(&fork, node).leads() {
            // Its timer would find that the leader was heard a moment ago. A later term makes it forget that leader.
            let term = disk(&fork, node).term + 1;
            fork.send(peer, node, Msg::Raft(Message::Vote { term, granted: false, pre: false }));
        }
        leads(fork, node)
    })
}

fn ignores_earlier_terms(mut fork: Fork<Msg>, node: NodeId, peer: NodeId) -> Ruling {
    let current = disk(&fork, node).term;
    let Some(term) = current.checked_sub(1) else { return Ok(()) };
    let last = disk(&fork, node).last();
    let state = |core: &Core<Store>| (core.role(), core.leader_hint(), core.commit());
    let before = state(core(&fork, node));
    for message in [
        Message::RequestVote { term, last, pre: false, transfer: true },
        append(term, last),
        Message::TimeoutNow { term },
        Message::Vote { term, granted: true, pre: false },
        Message::Appended { term, round: 0, outcome: Appending::Matched { index: last.index } },
    ] {
        let is_request = matches!(message, Message::RequestVote { .. } | Message::Append { .. });
        let output = fork.send(peer, node, Msg::Raft(message));
        let unchanged = !output.writes() && output.armed(ELECTION).is_none() && state(core(&fork, node)) == before;
        fork.demand(unchanged, &SERVERS, node, "obey a message from an earlier term")?;
        let refuses = match answer(&output, peer) {
            Some(Message::Vote { term, granted: false, .. }) => *term == current,
            Some(Message::Appended { term, outcome: Appending::Deposed, .. }) => *term == current,
            _ => false,
        };
        fork.demand(refuses || !is_request, &SERVERS, node, "not tell a stale server its term")?;
    }
    Ok(())
}

fn adopts_later_terms(fork: &Fork<Msg>, node: NodeId, peer: NodeId) -> Ruling {
    let term = disk(fork, node).term + 1;
    let refusal = Message::Appended { term, round: 0, outcome: Appending::Deposed };
    for message in [Message::Vote { term, granted: false, pre: false }, refusal] {
        let mut copy = fork.clone();
        copy.send(peer, node, Msg::Raft(message));
        let adopts = disk(&copy, node).term == term && core(&copy, node).is_follower();
        fork.demand(adopts, &SERVERS, node, "not adopt a later term as a follower")?;
    }
    Ok(())
}

fn votes(mut fork: Fork<Msg>, node: NodeId, peer: NodeId) -> Ruling {
    let term = disk(&fork, node).term + 1;
    let last = disk(&fork, node).last();
    for pre in [true, false] {
        let output = fork.send(peer, node, Msg::Raft(Message::RequestVote { term, last, pre, transfer: false }));
        let answers = matches!(answer(&output, peer), Some(Message::Vote { pre: kind, .. }) if *kind == pre);
        fork.demand(answers, &SERVERS, node, "not answer a request for a vote")?;
        fork.demand(!pre || !output.writes(), &SERVERS, node, "change its term or its vote for a pre-vote")?;
    }
    // A server that hears its leader may refuse the requests above, but not one that the leader has asked for.
    let term = term + 1;
    let output = fork.send(peer, node, Msg::Raft(Message::RequestVote { term, last, pre: false, transfer: true }));
    let grants = answer(&output, peer) == Some(&Message::Vote { term, granted: true, pre: false });
    fork.demand(grants, &SERVERS, node, "refuse its free vote to a candidate with a complete log")?;
    let writes = disk(&fork, node).term == term && disk(&fork, node).vote == Some(peer);
    fork.demand(writes, &SERVERS, node, "not write its vote")?;
    fork.demand(output.armed(ELECTION).is_some(), &SERVERS, node, "not restart its timeout when it votes")
}

fn follows(mut fork: Fork<Msg>, node: NodeId, peer: NodeId, polls: bool) -> Ruling {
    let term = disk(&fork, node).term + 1;
    let last = disk(&fork, node).last();
    let index = last.index + 1;
    let output = fork.send(peer, node, Msg::Raft(append(term, last)));
    let follows = disk(&fork, node).term == term && core(&fork, node).leader_hint() == Some(peer);
    fork.demand(follows, &SERVERS, node, "not follow the leader of a later term")?;
    let confirmation = Message::Appended { term, round: 0, outcome: Appending::Matched { index } };
    let confirms = answer(&output, peer) == Some(&confirmation);
    fork.demand(confirms, &SERVERS, node, "not confirm an entry that follows its log")?;
    fork.demand(core(&fork, node).commit() >= index, &SERVERS, node, "not commit what its leader has committed")?;
    let output = fork.send(peer, node, Msg::Raft(append(term, Position { term, index: index + 1 })));
    fork.demand(answer(&output, peer).is_some(), &SERVERS, node, "not answer an append that leaves a gap")?;
    if polls {
        let output = fork.fire(node, ELECTION);
        let waits = output.armed(ELECTION).is_some() && core(&fork, node).leader_hint() == Some(peer);
        return fork.demand(waits, &SERVERS, node, "give up a leader that it has just heard");
    }
    fork.demand(output.armed(ELECTION).is_some(), &SERVERS, node, "not restart its timeout when it hears its leader")
}

fn leads(mut fork: Fork<Msg>, node: NodeId) -> Ruling {
    let voters = core(&fork, node).electors();
    let reaches_all = |output: &Output<Msg>| voters.iter().all(|to| *to == node || output.to(*to).is_some());
    if core(&fork, node).leads() {
        let output = fork.fire(node, HEARTBEAT);
        let beats = reaches_all(&output) && output.armed(HEARTBEAT).is_some();
        return fork.demand(beats, &SERVERS, node, "not keep sending heartbeats to every voter");
    }
    if !voters.contains(&node) {
        return Ok(());
    }
    let last = disk(&fork, node).last_index();
    let output = fork.fire(node, ELECTION);
    fork.demand(reaches_all(&output), &SERVERS, node, "not ask every voter after its election timeout")?;
    let waits = core(&fork, node).leads() || output.armed(ELECTION).is_some();
    fork.demand(waits, &SERVERS, node, "never repeat an election that fails")?;
    agree_to_all(&mut fork, node, output.sent);
    fork.demand(core(&fork, node).commit() > last, &SERVERS, node, "commit nothing, although all servers agree")
}

/// Grants each request for a vote and confirms each append, until the server sends no more of them.
fn agree_to_all(fork: &mut Fork<Msg>, node: NodeId, sent: Vec<Packet<Msg>>) {
    let mut queue = VecDeque::from(sent);
    while let Some(Packet { to, message, .. }) = queue.pop_front() {
        let answer = match message {
            Msg::Raft(own) if to == node => own,
            Msg::Raft(Message::RequestVote { term, pre, .. }) => Message::Vote { term, granted: true, pre },
            Msg::Raft(Message::Append { term, prev, entries, round, .. }) => {
                let index = prev.index + entries.len() as Index;
                Message::Appended { term, round, outcome: Appending::Matched { index } }
            }
            _ => continue,
        };
        queue.extend(fork.send(to, node, Msg::Raft(answer)).sent);
    }
}

fn answer(output: &Output<Msg>, to: NodeId) -> Option<&Message<Store>> {
    let Msg::Raft(message) = &output.to(to)?.message else { return None };
    Some(message)
}

fn core<'f>(fork: &'f Fork<Msg>, node: NodeId) -> &'f Core<Store> {
    fork.actor::<Server>(node).expect("the first nodes are servers").core()
}

fn disk<'f>(fork: &'f Fork<Msg>, node: NodeId) -> &'f RaftDisk<Store> {
    &fork.disk(node).raft
}

/// An append of one committed entry.
fn append(term: Term, prev: Position) -> Message<Store> {
    let entries = Entries::from(Entry { term, content: Content::Empty });
    Message::Append { term, prev, entries, commit: prev.index + 1, round: 0 }
}

fn client_retries(mut fork: Fork<Msg>, node: NodeId, servers: u32) -> Ruling {
    // After a restart no earlier operation is in the way.
    fork.restart(node);
    let first = fork.input(node, Input::Op { id: OpId(u64::MAX), op: Op::Change(Command::Delete { key: Key(1) }) });
    let second = fork.fire(node, Timer::Retry);
    let waits = first.armed(Timer::Retry).is_some() && second.armed(Timer::Retry).is_some();
    let (Some(first), Some(second), true) = (first.sent.first(), second.sent.first(), waits) else {
        return Err(fork.blame(&CLIENTS, node, "not repeat a command that gets no answer"));
    };
    fork.demand(first.message == second.message, &CLIENTS, node, "repeat a command under another number")?;
    fork.demand(first.to != second.to || servers == 1, &CLIENTS, node, "stay with a server that does not answer")
}
