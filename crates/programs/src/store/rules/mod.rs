//! The classical mistakes, by what they do. `book/src/store/mistakes.md` has the advice for each name.
//!
//! Whether something is a mistake follows from Raft's rules and from the interface. Which one it is, is often a guess.
//!
//! | file | looks at |
//! |---|---|
//! | `election`, `log`, `commit` | two successive status lines of a server |
//! | `answers` | the notes of the clients |
//! | `settling` | the cluster when the faults are over |

mod answers;
mod commit;
mod election;
mod log;
mod settling;

pub(super) use answers::{Clients, on_note};

use super::Stage;
use super::cluster::Cluster;
use super::disk::Cause;
use super::status::{Status, Term};
use crate::message::{Msg, excerpt};
use crate::node::finding;
use crate::properties::{exceptions, seat};
use faultlab_check::{Findings, Property};
use faultlab_core::engine::NodeId;
use faultlab_core::sim::World;
use faultlab_ptrace::{Step, Trouble};

const RAFT: Property = Property::always(
    "store-follows-raft",
    "The terms, votes, logs and commit indexes that the servers log follow Raft's rules",
    "A broken rule loses data only in rare runs, but it shows at once.",
);

const ANSWERS: Property = Property::always(
    "store-answers-rightly",
    "Clients get answers that a single server could have given, and each write takes effect once",
    "That is what a store is for, however many servers it has.",
);

const SETTLES: Property = Property::always(
    "store-settles",
    "No server ends by itself, and after the faults the servers agree and answer",
    "A store that does nothing would break no other rule.",
);

pub(crate) const PROPERTIES: [Property; 3] = [RAFT, ANSWERS, SETTLES];

pub(super) struct Finding {
    pub(super) property: &'static Property,
    pub(super) mistake: &'static str,
    pub(super) text: String,
}

pub(super) type Checked = Result<(), Finding>;

fn violated(property: &'static Property, mistake: &'static str, text: String) -> Checked {
    Err(Finding { property, mistake, text })
}

/// A server's new status, which the cluster does not have yet.
pub(super) struct Change<'a> {
    pub(super) cluster: &'a Cluster,
    pub(super) node: NodeId,
    pub(super) old: &'a Status,
    pub(super) new: &'a Status,
    pub(super) is_restart: bool,
}

pub(super) fn on_status(change: &Change, world: &World<Msg>) -> Checked {
    election::check(change)?;
    log::check(change)?;
    commit::check(change)?;
    settling::check_peace(change, world)
}

/// What can be wrong without a new status. No fault of the track gives a server a reason to end.
pub(super) fn on_step(cluster: &Cluster, node: NodeId, step: &Step, world: &World<Msg>) -> Checked {
    // Go's HTTP server survives the panic of a handler, but the locks that this one held may stay taken.
    if let Some(line) = step.log.iter().find(|line| line.contains("http: panic serving")) {
        return violated(&SETTLES, "ends-by-itself", format!("{node} logged: {}", excerpt(line)));
    }
    election::check_deference(cluster, node)?;
    let Some(Trouble::Ended(how)) = &step.trouble else { return Ok(()) };
    let session = seat(world).session();
    let log = session.tape.last_words(node, session.steps());
    let server = cluster.server(node);
    if server.heard.is_empty() && server.restarted.is_none() {
        // An interpreter names the file and the line before its message.
        let last: Vec<&str> = log[log.len().saturating_sub(4)..].iter().map(|line| line.trim()).collect();
        return violated(&SETTLES, "does-not-run", format!("{node} ended at its start ({how}): {}", last.join(" | ")));
    }
    let why = finding(&log).unwrap_or_else(|| "it logged nothing".into());
    let is_starting = server.heard.values().all(|time| Some(*time) < server.restarted);
    let mistake = match is_starting {
        true if server.disk.has_ever_lost() => "fails-on-torn-record",
        true => "fails-at-restart",
        false => "ends-by-itself",
    };
    violated(&SETTLES, mistake, format!("{node} ended ({how}): {why}"))
}

/// The first exception that a server has logged, apart from those of broken connections. In Python and Java it ends only its thread.
pub(super) fn exception(cluster: &Cluster, world: &World<Msg>) -> Option<String> {
    let is_usual =
        |line: &str| ["Connect", "BrokenPipe", "Timeout", "Socket", "IOExc"].iter().any(|it| line.contains(it));
    let session = seat(world).session();
    (0..cluster.servers.len() as u32).map(NodeId).find_map(|node| {
        session.tape.read_log(node, session.steps(), |log| {
            let line = exceptions(log).find(|line| !is_usual(line))?;
            Some(format!("{node} has logged `{}`, which may be the real cause", excerpt(line)))
        })
    })
}

pub(super) fn at_end(cluster: &Cluster, world: &World<Msg>, findings: &mut Findings) -> Checked {
    if cluster.stage.has_reads() {
        answers::check_history(cluster, world, findings)?;
    }
    settling::check(cluster, world, findings)
}

pub(super) fn unreadable(node: NodeId, line: &str, why: &str) -> Checked {
    violated(&RAFT, "unreadable-status", format!("{node} logged `{line}`, but {why}"))
}

pub(super) fn snapshot_too_far(cluster: &Cluster, node: NodeId, snapshot: usize) -> Checked {
    let committed = cluster.committed.len();
    let text = format!("the snapshot of {node} covers {snapshot} entries, and only {committed} are committed");
    violated(&RAFT, "snapshot-too-far", text)
}

/// The last status of a server that has had time to log one. An answer may arrive after its server has started again, so that of the
/// process before counts too.
fn status_of(cluster: &Cluster, node: NodeId) -> Result<&Status, Finding> {
    cluster.server(node).status.as_ref().ok_or_else(|| Finding {
        property: &RAFT,
        mistake: "no-status",
        text: format!("{node} has logged no line with `raft-status role=`"),
    })
}

/// A server has lost something in a restart. The mistake is the `usual` one unless its disk points to another.
fn forgotten(cluster: &Cluster, node: NodeId, property: &'static Property, usual: &'static str, text: &str) -> Checked {
    let disk = &cluster.server(node).disk;
    let mistake = match disk.cause() {
        Cause::NothingWritten => "nothing-saved",
        Cause::FolderNotSynced => "folder-not-synced",
        Cause::NoSync => "no-sync",
        // The earlier stages have passed, so what is new is the likely cause.
        _ if cluster.stage == Stage::Snapshots => "snapshot-not-atomic",
        Cause::NameNotSynced => "no-sync",
        // Later stages have other reasons to forget, and this mistake would have shown before them.
        Cause::TornRecord if cluster.stage == Stage::Disk => "writes-behind-torn-record",
        Cause::TornRecord | Cause::Unknown => usual,
    };
    let loss = disk.loss.as_ref().map(|loss| format!("; the power failure took back: {loss}")).unwrap_or_default();
    violated(property, mistake, format!("{text}{loss}"))
}

/// How many entries two logs have in common from their beginning.
pub(super) fn common(one: &[Term], other: &[Term]) -> usize {
    one.iter().zip(other).take_while(|(one, other)| one == other).count()
}

/// The terms of a log as a status line has them, or those of its end.
fn shown(log: &[Term]) -> String {
    shown_beside(log, log)
}

/// The same, but with the first entry in which the log differs from the `other`.
fn shown_beside(log: &[Term], other: &[Term]) -> String {
    const MOST: usize = 12;
    const BEFORE_DIFFERENCE: usize = 2;
    let entries = log.len();
    let start = entries.saturating_sub(MOST).min(common(log, other).saturating_sub(BEFORE_DIFFERENCE));
    let terms = log[start..].iter().take(MOST).map(Term::to_string).collect::<Vec<_>>().join(",");
    match (start, start + MOST < entries) {
        (0, false) => format!("[{terms}]"),
        (0, true) => format!("[{terms},…] of {entries} entries"),
        (_, false) => format!("[…,{terms}] of {entries} entries"),
        (_, true) => format!("[…,{terms},…] from entry {} of {entries}", start + 1),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn two_logs_with_the_same_end_are_shown_where_they_differ() {
        let log = |stale: Term| [vec![1; 5], vec![stale], vec![3; 20]].concat();
        assert_eq!(shown(&log(1)), shown(&log(2)));
        assert_eq!(shown_beside(&log(2), &log(1)), "[…,1,1,2,3,3,3,3,3,3,3,3,3,…] from entry 4 of 26");
        assert_eq!(shown_beside(&[1, 2], &log(1)), "[1,2]");
    }
}
