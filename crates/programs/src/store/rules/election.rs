//! Terms, votes, and who may lead.

use super::super::Stage;
use super::super::cluster::Cluster;
use super::super::status::Role;
use super::settling::check_heartbeats;
use super::{Change, Checked, RAFT, forgotten, violated};
use faultlab_core::engine::NodeId;
use std::collections::BTreeSet;

pub(super) fn check(change: &Change) -> Checked {
    check_memory(change)?;
    check_vote(change)?;
    check_leader(change)
}

/// Each message has the term of its sender. A few may be older than that term, or be pre-votes.
pub(super) fn check_deference(cluster: &Cluster, node: NodeId) -> Checked {
    const ENOUGH: usize = 7;
    let server = cluster.server(node);
    match &server.status {
        Some(status) if status.role == Role::Leader && server.outranked.len() >= ENOUGH => {
            let (term, since) = (status.term, server.outranked[0]);
            check_heartbeats(cluster, node)?;
            let text = format!("{node} still leads term {term}, although it has heard from higher terms since {since}");
            violated(&RAFT, "old-leader-stays", text)
        }
        _ => Ok(()),
    }
}

/// A term never falls, and a vote stands for the whole term.
fn check_memory(&Change { cluster, node, old, new, is_restart }: &Change) -> Checked {
    let term = old.term;
    if new.term < term {
        let text = format!("{node} was in term {term}, and is in term {}", new.term);
        return match is_restart {
            true => forgotten(cluster, node, &RAFT, "forgets-term", &format!("{text} after its restart")),
            false => violated(&RAFT, "term-goes-back", format!("{text} now")),
        };
    }
    let Some(first) = old.vote.filter(|_| new.term == term && new.vote != old.vote) else { return Ok(()) };
    let leader = cluster.elections[&term].leader.as_ref().map(|leader| leader.node);
    let text = format!("{node} voted for {first} in term {term}");
    match new.vote {
        // Some stores keep the leader in this field, which cannot elect another.
        Some(_) if new.vote == leader => Ok(()),
        _ if is_restart => forgotten(
            cluster,
            node,
            &RAFT,
            "forgets-vote",
            &format!("{text}, and is free to vote again after its restart"),
        ),
        Some(second) => violated(&RAFT, "votes-twice", format!("{text}, and now votes for {second} in the same term")),
        None => violated(&RAFT, "clears-vote", format!("{text}, and is now free to vote again in the same term")),
    }
}

fn check_vote(&Change { cluster, node, old, new, is_restart }: &Change) -> Checked {
    let term = new.term;
    let Some(choice) = new.vote.filter(|_| (old.term, old.vote) != (term, new.vote)) else { return Ok(()) };
    // A candidate may have lost its power after it saved its vote, and before it logged it.
    if choice == node && (new.role != Role::Follower || is_restart) {
        return Ok(());
    }
    let election = cluster.elections.get(&term);
    let Some(theirs) = election.and_then(|election| election.candidates.get(&choice)) else {
        let has_stood_before = cluster.elections.range(..term).any(|(_, it)| it.candidates.contains_key(&choice));
        let mistake = match old.term == term {
            _ if old.vote == new.vote => "keeps-old-vote",
            true if has_stood_before => "votes-for-old-term",
            _ => "status-too-late",
        };
        let text = format!("{node} has a vote for {choice} in term {term}, in which {choice} is no candidate");
        return violated(&RAFT, mistake, text);
    };
    let own = old.last().min(new.last());
    let is_decided = election.is_some_and(|election| election.leader.is_some());
    if cluster.stage < Stage::Commit || is_decided || *theirs >= own {
        return Ok(());
    }
    let mistake = if theirs.1 >= own.1 { "compares-only-length" } else { "votes-for-stale-log" };
    let [theirs, own] = [*theirs, own].map(|(term, index)| format!("entry {index} of term {term}"));
    let text =
        format!("{node} votes for {choice} in term {term}, whose log ends with {theirs}; its own ends with {own}");
    violated(&RAFT, mistake, text)
}

fn check_leader(&Change { cluster, node, old, new, is_restart }: &Change) -> Checked {
    let term = new.term;
    if new.role != Role::Leader {
        return Ok(());
    }
    if is_restart && old.term == term && cluster.servers.len() > 1 {
        return violated(&RAFT, "restarts-as-leader", format!("{node} starts again as the leader of term {term}"));
    }
    if (old.role, old.term) == (Role::Leader, term) {
        return Ok(());
    }
    let mut voters: BTreeSet<NodeId> = cluster.elections.get(&term).iter().flat_map(|it| it.voters(node)).collect();
    voters.insert(node);
    let (votes, servers) = (voters.len(), cluster.servers.len());
    let text = format!("{node} leads term {term}, in which {votes} of {servers} servers have logged a vote for it");
    if votes >= cluster.majority() {
        return match new.vote == Some(node) {
            true => Ok(()),
            false => violated(&RAFT, "no-own-vote", format!("{node} leads term {term}, and has not voted for itself")),
        };
    }
    let lost = cluster.elections.range(..term).rev().take_while(|(_, election)| election.leader.is_none());
    voters.extend(lost.flat_map(|(_, election)| election.voters(node)));
    let mistake = match old.role {
        Role::Leader => "keeps-leading",
        _ if voters.len() >= cluster.majority() => "counts-old-votes",
        _ if votes * 2 == servers => "half-is-no-majority",
        _ => "leads-without-majority",
    };
    violated(&RAFT, mistake, text)
}
