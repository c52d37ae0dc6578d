//! The answers that clients got, and what the server that gave a wrong one was doing.

use super::super::Stage;
use super::super::client::{Note, Reply, Wrong};
use super::super::cluster::Cluster;
use super::super::disk::Cause;
use super::super::status::Role;
use super::{ANSWERS, Checked, forgotten, status_of, violated};
use crate::message::Msg;
use crate::properties::{history, seat};
use faultlab_check::{Findings, Remark, Verdict};
use faultlab_core::engine::{NodeId, Span, Time};
use faultlab_core::sim::World;
use faultlab_history::judgement::{self, Request};
use std::collections::{BTreeMap, BTreeSet};

/// Two heartbeats. A leader that has heard from no majority for so long is cut off.
const CUT_OFF: Span = Span::from_millis(200);

#[derive(Default)]
pub(in super::super) struct Clients {
    sessions: BTreeSet<i64>,
    /// The last write of each client that took effect.
    writes: BTreeMap<NodeId, Write>,
    /// When each value for the shared key was first sent.
    offers: BTreeMap<String, Time>,
}

struct Write {
    server: NodeId,
    acknowledged: Time,
    /// Whether its server changed its role or its term between the request and the answer.
    is_doubtful: bool,
}

pub(in super::super) fn on_note(cluster: &mut Cluster, client: NodeId, note: Note) -> Checked {
    match note {
        Note::Refused { server, why } => {
            cluster.servers[server as usize].refusal = Some(why);
            Ok(())
        }
        Note::Session { reply, number } if !cluster.clients.sessions.insert(number) => violated(
            &ANSWERS,
            "session-numbers-repeat",
            format!("{} opens session {number} for a second client", reply.node()),
        ),
        Note::Session { .. } => Ok(()),
        Note::Written { reply, is_first_attempt } => {
            let is_doubtful = cluster.server(reply.node()).changed > reply.asked();
            let write = Write { server: reply.node(), acknowledged: cluster.now, is_doubtful };
            cluster.clients.writes.insert(client, write);
            if is_first_attempt { check_write(cluster, client, reply) } else { Ok(()) }
        }
        Note::Read { reply } => check_read(cluster, client, reply),
        Note::Offered { value } => {
            cluster.clients.offers.insert(value, cluster.now);
            Ok(())
        }
        Note::Seen { reply, value } => check_durability(cluster, client, reply, &value),
        Note::Wrong { reply, kind, text } => {
            let text = format!("{client} asked {}: {text}", reply.node());
            let has_stepped_down = cluster.stage.has_raft() && cluster.server(reply.node()).changed > reply.asked();
            let is_doubtful = cluster.clients.writes.get(&client).is_some_and(|write| write.is_doubtful);
            match kind {
                Wrong::Interface | Wrong::PutRefused | Wrong::Swapped | Wrong::Lost if has_stepped_down => {
                    violated(&ANSWERS, "answers-for-lost-entry", format!("{text}; its term ended meanwhile"))
                }
                Wrong::PutRefused if cluster.server(reply.node()).is_restored => {
                    violated(&ANSWERS, "snapshot-lacks-sessions", text)
                }
                Wrong::Interface | Wrong::PutRefused => violated(&ANSWERS, "wrong-interface", text),
                Wrong::Silence => violated(&ANSWERS, "hangs", text),
                Wrong::Swapped => violated(&ANSWERS, "cas-ignores-from", text),
                Wrong::LateCopy if is_doubtful && cluster.stage.has_raft() => {
                    explain_loss(cluster, client, reply, &text)
                }
                Wrong::LateCopy => violated(&ANSWERS, "applies-late-copy", text),
                Wrong::Repeated | Wrong::SessionLost => explain_session(cluster, client, reply, &text),
                Wrong::Stale => explain_read(cluster, reply, &text).and(explain_loss(cluster, client, reply, &text)),
                Wrong::Lost => explain_loss(cluster, client, reply, &text),
            }
        }
    }
}

/// A new write needs a new entry, so something must have been committed while it waited.
fn check_write(cluster: &Cluster, client: NodeId, reply: Reply) -> Checked {
    if !cluster.stage.has_raft() || cluster.committed_at.last().is_some_and(|time| *time >= reply.asked()) {
        return Ok(());
    }
    let server = reply.node();
    status_of(cluster, server)?;
    let mistake =
        if cluster.server(server).changed > reply.asked() { "answers-for-lost-entry" } else { "answers-before-commit" };
    let text = format!("{server} confirms a write of {client}, and no server has committed an entry since it was sent");
    violated(&ANSWERS, mistake, text)
}

/// Whether such a read is stale is a matter of luck, so it is a mistake in any case.
fn check_read(cluster: &Cluster, client: NodeId, reply: Reply) -> Checked {
    let server = reply.node();
    if !cluster.stage.has_raft() || status_of(cluster, server)?.role != Role::Leader {
        return Ok(());
    }
    if let Some(why) = successor(cluster, reply) {
        let text = format!("{server} answers a read of {client} that was sent when it had been replaced; {why}");
        return violated(&ANSWERS, "reads-without-majority", text);
    }
    let is_recent = |time: Time| time >= reply.asked() || time + CUT_OFF > cluster.now;
    let heard = &cluster.server(server).heard;
    let peers = heard.iter().filter(|(peer, time)| peer.index() < cluster.servers.len() && is_recent(**time));
    if peers.count() + 1 >= cluster.majority() {
        return Ok(());
    }
    let text = format!("{server} answers a read of {client}, although it has heard from no majority for {CUT_OFF}");
    violated(&ANSWERS, "reads-without-majority", format!("{text}; it would not know if it had been replaced"))
}

/// Which server led a higher term than that of the one that has answered, already when that one was asked.
fn successor(cluster: &Cluster, reply: Reply) -> Option<String> {
    let own = cluster.server(reply.node()).status.as_ref()?.term;
    let (term, leader) = cluster.leaders().rfind(|(term, leader)| *term > own && leader.since <= reply.asked())?;
    Some(format!("{} leads term {term}", leader.node))
}

/// A power failure would take such a value back, but hardly ever between the two reads that would show it.
fn check_durability(cluster: &Cluster, client: NodeId, reply: Reply, value: &str) -> Checked {
    let server = reply.node();
    match cluster.clients.offers.get(value) {
        Some(sent) if cluster.stage == Stage::Disk && cluster.server(server).disk.is_behind(*sent) => {
            let text = format!("{client} reads {value:?} from {server}, which still waits for the sync of that write");
            violated(&ANSWERS, "reads-before-sync", text)
        }
        _ => Ok(()),
    }
}

/// The reason for a stale read, if the server was in no state to answer it.
fn explain_read(cluster: &Cluster, reply: Reply, text: &str) -> Checked {
    if !cluster.stage.has_raft() {
        return Ok(());
    }
    let server = reply.node();
    let status = status_of(cluster, server)?;
    let committed = cluster.committed_at.partition_point(|time| *time <= reply.asked());
    // A leader may have learnt of its successor right after it answered.
    let has_just_changed = cluster.server(server).changed > reply.asked();
    let (mistake, why) = match (status.role, successor(cluster, reply)) {
        (Role::Leader, Some(why)) => ("reads-without-majority", why),
        (Role::Leader, None) if status.commit < committed => (
            "reads-before-first-commit",
            format!("{server} knew of {} of {committed} committed entries", status.commit),
        ),
        (Role::Leader, None) => return Ok(()),
        _ if has_just_changed => ("reads-without-majority", format!("{server} had been replaced")),
        (role, _) => ("follower-answers-reads", format!("{server} is a {}", role.word())),
    };
    violated(&ANSWERS, mistake, format!("{text}; {why}"))
}

/// Whether the server has started again since the client's last write.
fn has_restarted(cluster: &Cluster, client: NodeId, server: NodeId) -> bool {
    let restarted = cluster.server(server).restarted;
    restarted.is_some() && restarted >= cluster.clients.writes.get(&client).map(|write| write.acknowledged)
}

fn explain_loss(cluster: &Cluster, client: NodeId, reply: Reply, text: &str) -> Checked {
    let server = reply.node();
    let write = cluster.clients.writes.get(&client);
    let confirmed = write.map(|write| format!("; {} confirmed that at {}", write.server, write.acknowledged));
    let text = format!("{text}{}", confirmed.unwrap_or_default());
    if !cluster.stage.has_raft() && has_restarted(cluster, client, server) {
        return forgotten(cluster, server, &ANSWERS, "forgets-writes", &text);
    }
    let mistake = match write {
        Some(Write { is_doubtful: true, .. }) => "answers-for-lost-entry",
        _ if cluster.server(server).is_restored => "snapshot-lacks-values",
        _ => "wrong-value",
    };
    violated(&ANSWERS, mistake, text)
}

fn explain_session(cluster: &Cluster, client: NodeId, reply: Reply, text: &str) -> Checked {
    let server = cluster.server(reply.node());
    if !cluster.stage.has_raft() && server.restarted.is_some() {
        return match server.disk.cause() {
            Cause::TornRecord if !has_restarted(cluster, client, reply.node()) => {
                violated(&ANSWERS, "forgets-sessions", text.into())
            }
            _ => forgotten(cluster, reply.node(), &ANSWERS, "forgets-sessions", text),
        };
    }
    let mistake = match cluster.leaders().count() {
        _ if server.is_restored => "snapshot-lacks-sessions",
        2.. => "sessions-not-replicated",
        _ => "applies-twice",
    };
    violated(&ANSWERS, mistake, text.into())
}

/// Each client knows what its own key must hold. The key that they share needs the judge of histories.
pub(super) fn check_history(cluster: &Cluster, world: &World<Msg>, findings: &mut Findings) -> Checked {
    const MODEL: &str = "cas-register";
    let text = history(&seat(world).session().tape, MODEL);
    // The first line is the header.
    if text.lines().count() == 1 {
        return Ok(());
    }
    let Ok(assessment) = judgement::assess(&text, None, Some(MODEL), &Request::default()) else {
        findings.unknown(ANSWERS.name, "the history cannot be judged");
        return Ok(());
    };
    let judgement = assessment.judged.judgement;
    match judgement.verdict {
        Verdict::Pass => findings.remark(Remark::new("History", judgement.headline)),
        Verdict::Unknown => findings.unknown(ANSWERS.name, judgement.headline),
        Verdict::Fail if cluster.servers.iter().any(|server| server.is_restored) => {
            return violated(&ANSWERS, "snapshot-lacks-values", judgement.headline.into());
        }
        Verdict::Fail if !cluster.stage.has_raft() && cluster.servers[0].restarted.is_some() => {
            return forgotten(cluster, NodeId(0), &ANSWERS, "forgets-writes", &judgement.headline);
        }
        Verdict::Fail => return violated(&ANSWERS, "not-linearizable", judgement.headline.into()),
    }
    Ok(())
}
