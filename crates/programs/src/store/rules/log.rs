//! What may leave a log, and what may enter it.

use super::super::cluster::Leader;
use super::super::status::{Role, Status, Term};
use super::{Change, Checked, RAFT, common, forgotten, shown_beside, violated};

pub(super) fn check(change: &Change) -> Checked {
    let Change { node, old, new, is_restart, .. } = *change;
    if new.snapshot < old.snapshot && !is_restart {
        let text = format!("the snapshot of {node} covered {} entries, and now covers {}", old.snapshot, new.snapshot);
        return violated(&RAFT, "snapshot-goes-back", text);
    }
    let kept = common(&old.log, &new.log);
    if kept < old.log.len() {
        check_removal(change, kept)?;
    }
    if kept < new.log.len() && new.role != Role::Leader {
        check_addition(change)?;
    }
    Ok(())
}

/// An entry may go only if a leader that the server still had to obey does not have it.
fn check_removal(&Change { cluster, node, old, new, is_restart }: &Change, kept: usize) -> Checked {
    let (index, term) = (kept + 1, old.log[kept]);
    let mut leaders = cluster.leaders().filter(|(led, _)| (old.term..=new.term).contains(led));
    if leaders.any(|(_, leader)| leader.node != node && leader.log.get(kept) != Some(&term)) {
        return Ok(());
    }
    let logs = format!("its log {}", before_and_after(old, new));
    if is_restart {
        let text = format!("{node} has lost entry {index} of term {term} in its restart: {logs}");
        return forgotten(cluster, node, &RAFT, "forgets-log", &text);
    }
    let is_source = |(led, leader): (Term, &Leader)| led < old.term && leader.log.starts_with(&new.log);
    if kept < new.log.len() && cluster.leaders().any(is_source) {
        let text = format!("{node} is in term {}, and replaces entry {index} for a leader of an older term", old.term);
        return violated(&RAFT, "obeys-old-leader", format!("{text}: {logs}"));
    }
    let mistake = match new.role {
        _ if new.snapshot > old.snapshot => "snapshot-cuts-log",
        Role::Leader => "leader-rewrites-log",
        _ => "cuts-matching-entries",
    };
    violated(
        &RAFT,
        mistake,
        format!("{node} drops entry {index} of term {term}, which conflicts with no leader: {logs}"),
    )
}

/// After a follower has taken entries, its log is the beginning of its leader's.
fn check_addition(&Change { cluster, node, old, new, is_restart }: &Change) -> Checked {
    let sources = || cluster.leaders().filter(|(_, leader)| leader.log.starts_with(&new.log));
    if sources().any(|(term, _)| term >= old.term) {
        return Ok(());
    }
    if is_restart {
        let known = cluster.leaders().map(|(_, leader)| common(&leader.log, &new.log)).max().unwrap_or(0);
        let text = format!("{node} has started again with a log that no leader had, from entry {} on", known + 1);
        let text = format!("{text}: it {}", before_and_after(old, new));
        // It has saved a leader's snapshot, and still has its own entries behind that.
        if new.snapshot > old.snapshot && known >= new.snapshot && old.log.get(known) == new.log.get(known) {
            return violated(&RAFT, "keeps-conflicting-tail", text);
        }
        return forgotten(cluster, node, &RAFT, "forgets-log", &text);
    }
    if let Some((term, leader)) = sources().next_back() {
        let text =
            format!("{node} is in term {}, and takes entries from {}, which led term {term}", old.term, leader.node);
        return violated(&RAFT, "obeys-old-leader", text);
    }
    let mut text = format!("the log of {node} {}", before_and_after(old, new));
    let Some((term, leader)) = cluster.leaders().rfind(|(term, _)| *term <= new.term) else {
        return violated(&RAFT, "misplaces-entries", format!("{text}, although no server has led yet"));
    };
    let leaders_log = shown_beside(&leader.log, &new.log);
    text += &format!("; that of {}, the leader of term {term}, is {leaders_log}", leader.node);
    let last = new.log.len() - 1;
    let mistake = match old.log.get(last) {
        _ if leader.log.get(last) == new.log.last() => "no-consistency-check",
        Some(term) if *term == new.log[last] => "keeps-conflicting-tail",
        _ => "misplaces-entries",
    };
    violated(&RAFT, mistake, text)
}

fn before_and_after(old: &Status, new: &Status) -> String {
    format!("was {}, and is {}", shown_beside(&old.log, &new.log), shown_beside(&new.log, &old.log))
}
