//! A summary of a server for reports of broken properties: the state that decides which candidate it votes for,
//! which leader it follows and which entries it takes for committed.

use super::disk::RaftDisk;
use super::log::Content;
use super::{Core, Role, StateMachine};
use faultlab_core::actor::StateLines;
use faultlab_core::actor::line::Words;
use faultlab_core::engine::NodeId;
use faultlab_core::engine::digest::Digest;

/// How many entries at the end of the log are told. What servers disagree about is there.
const ENTRIES: usize = 4;

/// Tells the lines of a server with this core and this disk.
pub(crate) fn standing<S: StateMachine>(core: &Core<S>, disk: &RaftDisk<S>, lines: &mut StateLines) {
    let log = (disk.start().index, disk.last_index());
    lines.number("term", disk.term);
    lines.line("voted for", disk.vote, |words| somebody(disk.vote, words));
    lines.number("commit", core.commit());
    lines.number("applied", core.applied);
    lines.line("log", log, |words| length(disk, words));
    lines.line("its end", (log, disk.fingerprint(log.1)), |words| end(disk, words));
    match &core.role {
        Role::Follower { leader, .. } => lines.line("follows", leader, |words| somebody(*leader, words)),
        Role::PreCandidate { votes } | Role::Candidate { votes, .. } => {
            lines.number("votes so far", votes.count() as u64);
        }
        Role::Leader(leader) => {
            let mut matched = Digest::default();
            leader.progress.iter().for_each(|progress| matched.word(progress.matched));
            lines.line("logs known to agree up to", matched.value(), |words| {
                let known = core.members.iter().zip(&leader.progress).enumerate();
                known.fold(words, |words, (place, (node, progress))| {
                    words.text(if place > 0 { ", " } else { "" }).node(*node).text(" ").number(progress.matched)
                })
            });
        }
    }
}

fn somebody(node: Option<NodeId>, words: Words) -> Words {
    match node {
        Some(node) => words.node(node),
        None => words.text("none"),
    }
}

/// How long the log is, and where it begins if its beginning was cut off.
fn length<S: StateMachine>(disk: &RaftDisk<S>, words: Words) -> Words {
    let count = disk.entries().len() as u64;
    let entries = words.number(count).text(if count == 1 { " entry" } else { " entries" });
    match disk.start().index {
        0 => entries,
        start => entries.text(" after a snapshot's ").number(start),
    }
}

/// The last entries, each with its index and its term: `157@1 put k0=3, 158@2 empty`.
fn end<S: StateMachine>(disk: &RaftDisk<S>, mut words: Words) -> Words {
    let entries = disk.entries();
    let start = disk.start().index;
    if entries.is_empty() {
        return words.text("nothing");
    }
    let first = entries.len().saturating_sub(ENTRIES);
    for (place, entry) in entries.iter().enumerate().skip(first) {
        let comma = if place > first { ", " } else { "" };
        words = words.text(comma).number(start + place as u64 + 1).text("@").number(entry.term).text(" ");
        words = match &entry.content {
            Content::Empty => words.text("empty"),
            Content::Command(proposal) => words.shown(&proposal.command),
            Content::Membership(parts) => words.shown(parts),
        };
    }
    words
}
