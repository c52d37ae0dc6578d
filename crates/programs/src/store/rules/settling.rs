//! When the faults are over, one leader stays, the others catch up, and the clients get their answers.

use super::super::cluster::{Cluster, Election};
use super::super::status::{Role, Status};
use super::super::{SNAPSHOT_EVERY, Stage};
use super::{Change, Checked, SETTLES, common, shown, shown_beside, status_of, violated};
use crate::machines::Job;
use crate::message::Msg;
use crate::node::Phase;
use crate::properties::{remotes, seat};
use faultlab_check::Findings;
use faultlab_core::engine::{NodeId, Span, Time};
use faultlab_core::sim::World;

/// The time for several elections, with timeouts of 300 to 600 ms.
const PATIENCE: Span = Span::from_millis(2_400);

/// A leader has reached all others within this time, and no election timeout is shorter.
const ESTABLISHED: Span = Span::from_millis(250);

/// A server hangs if it gets requests, and sends nothing for so long.
const SILENCE: Span = Span::from_secs(1);

/// Whether the faults have been over for long enough. A server that stays down is no excuse.
fn is_calm(world: &World<Msg>) -> bool {
    let plan = &seat(world).session().plan;
    let since = if plan.has_endless_fault { Some(Time::ZERO + plan.until) } else { world.fault_free_since() };
    since.is_some_and(|since| since + PATIENCE <= world.now())
}

/// No election begins while a leader reaches everyone.
pub(super) fn check_peace(&Change { cluster, node, old, new, .. }: &Change, world: &World<Msg>) -> Checked {
    let begins = new.role == Role::Candidate && new.term > old.term;
    if !begins || !world.faults().is_empty() && !is_calm(world) {
        return Ok(());
    }
    let leader = cluster.elections.get(&old.term).and_then(|election| election.leader.as_ref());
    let Some(leader) = leader.filter(|leader| leader.since + ESTABLISHED <= cluster.now && world.is_up(leader.node))
    else {
        return Ok(());
    };
    check_contact(cluster)?;
    check_silence(cluster, leader.node)?;
    check_heartbeats(cluster, leader.node)?;
    let text = format!("{node} begins an election, although {} leads term {} and can reach it", leader.node, old.term);
    violated(&SETTLES, "needless-election", text)
}

pub(super) fn check(cluster: &Cluster, world: &World<Msg>, findings: &mut Findings) -> Checked {
    let up: Vec<NodeId> = (0..cluster.servers.len() as u32).map(NodeId).filter(|node| world.is_up(*node)).collect();
    let until = Time::ZERO + seat(world).session().plan.until;
    if !is_calm(world) || until + PATIENCE > world.now() || up.len() < cluster.majority() {
        let cure = format!("run for {PATIENCE} after `until` and after the last fault, with a majority of the servers");
        findings.unknown(SETTLES.name, format!("the store had no time to settle; {cure}"));
        return Ok(());
    }
    let waiting = remotes(world, Job::Test).find(|(_, client)| client.life.phase != Phase::Over);
    let waiting = waiting.map(|(client, _)| client);
    let mut checked = Ok(());
    if cluster.stage.has_raft() {
        if let Some(node) = up.iter().find(|node| cluster.server(**node).is_restarted) {
            return violated(&SETTLES, "no-status", format!("{node} has logged no status since it started again"));
        }
        let statuses = up.iter().map(|node| Ok((*node, status_of(cluster, *node)?)));
        checked = check_agreement(cluster, &statuses.collect::<Result<Vec<_>, _>>()?, waiting.is_some());
    }
    if let Some(client) = waiting {
        let refusals =
            up.iter().filter_map(|node| Some(format!("{node}: {}", cluster.server(*node).refusal.as_ref()?)));
        let text = format!("{client} still waits for an answer; {}", refusals.collect::<Vec<_>>().join("; "));
        checked = checked.and(violated(&SETTLES, "no-answer", text));
    }
    // Servers without contact, or one that hangs, explain whatever else is wrong.
    checked.or_else(|finding| {
        check_contact(cluster)?;
        up.iter().try_for_each(|node| check_silence(cluster, *node))?;
        if let Some((leader, _)) = latest_leader(cluster.statuses().filter(|(node, _)| up.contains(node))) {
            check_heartbeats(cluster, leader)?;
        }
        Err(finding)
    })
}

fn latest_leader<'a>(servers: impl Iterator<Item = (NodeId, &'a Status)>) -> Option<(NodeId, &'a Status)> {
    servers.filter(|(_, status)| status.role == Role::Leader).max_by_key(|(_, status)| status.term)
}

/// Whether no server has changed its role or its term for long.
fn is_idle(cluster: &Cluster) -> bool {
    cluster.servers.iter().all(|server| server.changed + SILENCE <= cluster.now)
}

/// Whether servers that hold elections get any messages. This and the next two only name the cause of another finding.
fn check_contact(cluster: &Cluster) -> Checked {
    let heard = cluster.servers.iter().flat_map(|server| &server.heard);
    let last = heard.filter(|(sender, _)| sender.index() < cluster.servers.len()).map(|(_, time)| *time).max();
    if is_idle(cluster) || cluster.servers.len() == 1 || last.unwrap_or(Time::ZERO) + SILENCE > cluster.now {
        return Ok(());
    }
    violated(&SETTLES, "peers-unreachable", format!("no server has got a message from another for {SILENCE}"))
}

/// A leader that has passed the stage of heartbeats hangs if they end, even if its handlers still time out.
pub(super) fn check_heartbeats(cluster: &Cluster, leader: NodeId) -> Checked {
    let last = cluster.server(leader).spoke;
    if cluster.stage == Stage::Election || last + ESTABLISHED > cluster.now {
        return Ok(());
    }
    violated(&SETTLES, "hangs", format!("{leader} leads, and has sent nothing to another server since {last}"))
}

fn check_silence(cluster: &Cluster, node: NodeId) -> Checked {
    match cluster.server(node).silent_since.filter(|since| *since + SILENCE <= cluster.now) {
        Some(since) => {
            violated(&SETTLES, "hangs", format!("{node} got a request at {since}, and has sent nothing since"))
        }
        None => Ok(()),
    }
}

fn check_agreement(cluster: &Cluster, servers: &[(NodeId, &Status)], is_awaited: bool) -> Checked {
    let Some((leader, leading)) = latest_leader(servers.iter().copied()) else {
        return explain_vacancy(cluster);
    };
    for &(node, status) in servers.iter().filter(|(node, _)| *node != leader) {
        check_follower((leader, leading), (node, status))?;
    }
    let (entries, commit) = (leading.log.len(), leading.commit);
    if cluster.stage == Stage::Replication && cluster.leaders().all(|(_, leader)| leader.log.len() < 2) {
        return violated(&SETTLES, "never-appends", "clients have sent writes, and no leader's log has grown".into());
    }
    if is_awaited && cluster.stage >= Stage::Commit && commit < entries {
        let mistake = if leading.last().0 < leading.term { "no-entry-of-own-term" } else { "never-commits" };
        let text = format!("{leader} leads term {} with the log {}", leading.term, shown(&leading.log));
        return violated(&SETTLES, mistake, format!("{text}, and has committed only {commit} entries"));
    }
    let is_long = |status: &Status| status.commit.saturating_sub(status.snapshot) > 2 * SNAPSHOT_EVERY;
    match servers.iter().find(|(_, status)| cluster.stage == Stage::Snapshots && is_long(status)) {
        Some((node, Status { commit, snapshot, .. })) => {
            let text = format!("{node} has committed {commit} entries, and its snapshot covers {snapshot}");
            violated(&SETTLES, "never-compacts", text)
        }
        None => Ok(()),
    }
}

fn check_follower((leader, leading): (NodeId, &Status), (node, status): (NodeId, &Status)) -> Checked {
    let leads = format!("{leader} leads term {}", leading.term);
    if (status.role, status.term) != (Role::Follower, leading.term) {
        let mistake = match status.role {
            Role::Leader => "old-leader-stays",
            Role::Candidate if status.term == leading.term => "candidate-stays",
            _ => "left-behind",
        };
        let text = format!("{leads}, and {node} is still a {} in term {}", status.role.word(), status.term);
        return violated(&SETTLES, mistake, text);
    }
    // Entries of an older term may stay behind the leader's last until it has new ones to put there.
    let same = common(&status.log, &leading.log);
    if same < leading.log.len() {
        // No line has the term of a snapshot. A wrong one fails the check of the previous entry.
        let ends_in_old_term = status.log[..status.snapshot].last().is_some_and(|term| *term < status.term);
        let mistake = match same < leading.snapshot {
            true => "sends-no-snapshot",
            false if ends_in_old_term => "snapshot-has-wrong-term",
            false => "never-catches-up",
        };
        let (leaders, own) = (shown_beside(&leading.log, &status.log), shown_beside(&status.log, &leading.log));
        let text = format!("{leads} with the log {leaders}, and {node} still has {own}");
        return violated(&SETTLES, mistake, text);
    }
    if status.commit < leading.commit {
        let text = format!("{leads} and has committed {} entries, but {node} only {}", leading.commit, status.commit);
        return violated(&SETTLES, "follower-never-commits", text);
    }
    Ok(())
}

/// Why there is no leader, by the last few elections.
fn explain_vacancy(cluster: &Cluster) -> Checked {
    let held = cluster.elections.iter().rev().filter(|(_, election)| !election.candidates.is_empty());
    let last: Vec<(_, &Election)> = held.take(3).collect();
    let winner = |election: &Election| {
        election.candidates.keys().copied().find(|node| election.voters(*node).count() >= cluster.majority())
    };
    let undeclared = last.iter().filter(|(_, election)| election.leader.is_none());
    let ignored = undeclared.filter_map(|(term, election)| Some((term, winner(election)?))).next();
    let (mistake, why) = match (last.first(), ignored) {
        (_, Some((term, node))) => ("ignores-majority", format!("although {node} had a majority in term {term}")),
        (None, _) => ("never-times-out", "and none has become a candidate".into()),
        (Some((term, _)), _) if is_idle(cluster) => {
            ("never-times-out", format!("and no election has followed term {term}"))
        }
        (Some((term, _)), _) if last.iter().all(|(_, election)| election.candidates.len() > 1) => {
            ("split-votes", format!("since candidates have split the votes up to term {term}"))
        }
        (Some((term, _)), _) => ("no-leader", format!("after elections up to term {term}")),
    };
    violated(&SETTLES, mistake, format!("no server leads when the faults are long over, {why}"))
}
