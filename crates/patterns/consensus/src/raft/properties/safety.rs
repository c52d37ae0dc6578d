//! What must be true of every cluster: the paper's figure 3, watched from outside.
//!
//! The monitor sees every server's disk and role after each event, so it can state the five properties as the paper
//! does. What it costs depends only on what an event changed: it keeps the fingerprints of each server's log, finds by
//! comparing them from the end what is new, and compares whole logs by the fingerprint of their last entry.
//!
//! Logs are cut off at their beginning by snapshots. A fingerprint stands for the whole log up to its entry, also for
//! what is no longer there, so this changes little: a log is compared as far as it goes, and [`Snapshots`] looks whether
//! what replaced the rest says the same.
//!
//! It watches cores, whatever actor hosts them; the host says where they are ([`View`](super::watch::View)).

use super::tail::Tail;
use super::watch::{Look, Watcher};
use crate::raft::disk::{Index, RaftDisk, Term};
use crate::raft::{Core, StateMachine};
use faultlab_check::{Findings, Kind, Property};
use faultlab_core::actor::Protocol;
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::trace::RecordId;
use faultlab_core::sim::World;
use faultlab_core::text;
use std::mem;

const ELECTION_SAFETY: &str = "election-safety";
const APPEND_ONLY: &str = "leader-append-only";
const LOG_MATCHING: &str = "log-matching";
const COMPLETENESS: &str = "leader-completeness";
const STATE_MACHINE_SAFETY: &str = "state-machine-safety";
const SURVIVAL: &str = "committed-entries-survive";
const FORWARD: &str = "commit-never-goes-back";
const ELECTED: &str = "a-leader-is-elected";

/// A server as it was when it was last looked at.
#[derive(Clone, Debug, Default, Hash)]
struct Seen {
    /// The fingerprint at each index of its log that it still has.
    log: Tail<u64>,
    leads: Option<Term>,
    commit: Index,
    applied: Index,
}

/// An entry that has been applied somewhere.
#[derive(Clone, Copy, Debug, Hash)]
struct Committed {
    /// The fingerprint of the log up to it.
    fingerprint: u64,
    /// The term in which it was committed, which is its own or a later one.
    term: Term,
    /// Who applied it first.
    node: NodeId,
    /// The event upon which it did.
    record: RecordId,
}

/// Watches the logs and roles of all servers. What every server has cut off its log is forgotten here too.
#[derive(Clone, Debug, Default, Hash)]
pub struct Safety {
    servers: Vec<Seen>,
    past: Past,
}

/// What the cluster has been through.
#[derive(Clone, Debug, Default, Hash)]
struct Past {
    leaders: OrderedMap<Term, (NodeId, RecordId)>,
    /// For each index, every entry ever seen there: its term, and the fingerprint of the log up to it.
    seen: Tail<Vec<(Term, u64)>>,
    committed: Tail<Committed>,
}

impl Safety {
    /// Forgets what all servers have cut off.
    fn forget<P: Protocol, S: StateMachine>(&mut self, look: &Look<P, S>) {
        if let Some(start) = look.disks().map(|disk| disk.start().index).min() {
            self.past.seen.cut(start);
            self.past.committed.cut(start);
        }
    }
}

impl Past {
    /// A server's log is not what it was.
    fn look_at_log<P: Protocol, S: StateMachine>(
        &mut self,
        world: &World<P>,
        node: NodeId,
        server: &mut Seen,
        disk: &RaftDisk<S>,
        restarted: bool,
        findings: &mut Findings,
    ) {
        let name = &world.info(node).name;
        let (start, before) = (disk.start().index, server.log.end());
        let mut same = before.min(disk.last_index());
        while same > start.max(server.log.start()) && server.log.get(same).copied() != disk.fingerprint(same) {
            same -= 1;
        }
        if same < before && !restarted {
            if server.leads == Some(disk.term) {
                let text = text!("{name} leads term {} and replaced entry {} of its own log", disk.term, same + 1);
                findings.broken(APPEND_ONLY, text);
            }
            let index = same.max(server.log.start()) + 1;
            // A late append of a leader that was deposed before the entry was committed may still replace it.
            let lost =
                |entry: &&Committed| Some(&entry.fingerprint) == server.log.get(index) && entry.term <= disk.term;
            if let Some(committed) = self.committed.get(index).filter(lost) {
                let by = &world.info(committed.node).name;
                let text = text!("{name} replaced entry {index} of its log, which {by} has applied");
                findings.broken_against(SURVIVAL, committed.record, text);
            }
        }
        if same < start || start < server.log.start() {
            server.log.restart(start);
            same = start;
        }
        server.log.truncate(same);
        for index in same + 1..=disk.last_index() {
            let (Some(term), Some(fingerprint)) = (disk.term_at(index), disk.fingerprint(index)) else { break };
            server.log.push(fingerprint);
            if self.seen.end() < index {
                self.seen.push(Vec::new());
            }
            let Some(seen) = self.seen.get_mut(index) else { continue };
            match seen.iter().find(|(other, _)| *other == term) {
                None => seen.push((term, fingerprint)),
                Some((_, other)) if *other == fingerprint => {}
                Some(_) => {
                    let text = text!(
                        "{name} has an entry of term {term} at index {index}, and so has another server, but their logs differ up to there"
                    );
                    findings.broken(LOG_MATCHING, text);
                }
            }
        }
    }

    /// A server has applied more of its log.
    fn look_at_applied<P: Protocol, S: StateMachine>(
        &mut self,
        world: &World<P>,
        node: NodeId,
        server: &mut Seen,
        applied: Index,
        disk: &RaftDisk<S>,
        findings: &mut Findings,
    ) {
        let known = applied.min(self.committed.end());
        // The fingerprint of the last entry stands for all before it.
        if let (Some(committed), Some(fingerprint)) = (self.committed.get(known), disk.fingerprint(known))
            && committed.fingerprint != fingerprint
        {
            let (name, by) = (&world.info(node).name, &world.info(committed.node).name);
            let text = match node == committed.node {
                true => text!("{name} has applied other entries than before its restart, at or before index {known}"),
                false => text!("{name} and {by} have applied different entries at or before index {known}"),
            };
            findings.broken_against(STATE_MACHINE_SAFETY, committed.record, text);
        }
        for index in known + 1..=applied {
            let Some(fingerprint) = disk.fingerprint(index) else { break };
            self.committed.push(Committed { fingerprint, term: disk.term, node, record: world.last_record() });
        }
        server.applied = applied;
    }

    /// A server begins to lead.
    fn look_at_leader<P: Protocol, S: StateMachine>(
        &mut self,
        world: &World<P>,
        node: NodeId,
        term: Term,
        disk: &RaftDisk<S>,
        findings: &mut Findings,
    ) {
        findings.happened(ELECTED);
        let name = &world.info(node).name;
        let (first, record) = *self.leaders.entry(term).or_insert((node, world.last_record()));
        if first != node {
            let text = text!("{name} and {} were both elected in term {term}", world.info(first).name);
            findings.broken_against(ELECTION_SAFETY, record, text);
        }
        // What was committed in this term or later ones was not yet committed when the votes were cast.
        let Some((index, committed)) = self.committed.last_where(|committed| committed.term < term) else { return };
        let cut = index < disk.start().index;
        if !cut && disk.fingerprint(index) != Some(committed.fingerprint) {
            let by = &world.info(committed.node).name;
            let mut seen = self.seen.get(index).into_iter().flatten();
            let own = seen.find(|(_, fingerprint)| *fingerprint == committed.fingerprint).map_or(0, |(term, _)| *term);
            let text = text!(
                "{name} leads term {term} without entry {index} of term {}, which {by} applied in term {}",
                own,
                committed.term
            );
            findings.broken_against(COMPLETENESS, committed.record, text);
        }
    }
}

/// A server knows less than it did.
fn look_at_retreat<S: StateMachine>(name: &str, server: &mut Seen, core: &Core<S>, findings: &mut Findings) {
    let text = text!(
        "{name} had committed up to {} and applied up to {}, and now only up to {} and {}",
        server.commit,
        server.applied,
        core.commit(),
        core.applied()
    );
    findings.broken(FORWARD, text);
    server.applied = server.applied.min(core.applied());
}

impl<P: Protocol, S: StateMachine> Watcher<P, S> for Safety {
    fn claims(&self) -> Vec<Property> {
        let always = |name, claim, why| Property { name, claim, why, kind: Kind::Always };
        vec![
            always(
                ELECTION_SAFETY,
                "At most one leader is elected in a term",
                "Two leaders of one term would write different entries at the same index, and no server could tell which one is right.",
            ),
            always(
                APPEND_ONLY,
                "A leader never replaces or removes an entry of its own log",
                "Followers copy the leader's log, so existing entries must not change.",
            ),
            always(
                LOG_MATCHING,
                "If two logs have an entry of the same term at the same index, they are the same up to it",
                "So a follower compares one entry before the new ones instead of the whole log.",
            ),
            always(
                COMPLETENESS,
                "A leader has every entry that was committed in earlier terms",
                "Followers copy the leader's log, so an entry that it lacks is lost.",
            ),
            always(
                STATE_MACHINE_SAFETY,
                "All servers apply the same entries at the same indices",
                "This is the purpose of Raft: all servers hold the same state.",
            ),
            always(
                SURVIVAL,
                "A running server never replaces an entry that was committed in its own term or an earlier one",
                "A client may have been told that the command took effect.",
            ),
            always(
                FORWARD,
                "The commit index and the applied index of a running server never decrease",
                "Clients have received answers that depend on these entries.",
            ),
            Property {
                name: ELECTED,
                claim: "A leader is elected",
                why: "A cluster without a leader would satisfy all properties above.",
                kind: Kind::Sometimes,
            },
        ]
    }

    /// Looks at a server's log, at what it has applied, and at its role.
    fn look(&mut self, look: &Look<P, S>, findings: &mut Findings) {
        let Look { world, node, core, disk, restarted, .. } = *look;
        if self.servers.len() <= node.index() {
            self.servers.resize(world.len(), Seen::default());
        }
        let (server, past) = (&mut self.servers[node.index()], &mut self.past);
        if restarted {
            server.leads = None;
            server.commit = 0;
            server.applied = 0;
        }
        let (start, last) = (disk.start().index, disk.last_index());
        if core.commit() < server.commit || core.applied() < server.applied {
            look_at_retreat(look.name(), server, core, findings);
        }
        let empty = server.log.start() == start && start == last;
        let same = server.log.end() == last && (empty || server.log.get(last).copied() == disk.fingerprint(last));
        if !same {
            past.look_at_log(world, node, server, disk, restarted, findings);
        }
        let cut = server.log.start() < start;
        if cut {
            server.log.cut(start);
        }
        if core.applied() > server.applied {
            past.look_at_applied(world, node, server, core.applied(), disk, findings);
        }
        server.commit = core.commit();
        let leads = core.leads().then_some(disk.term);
        if leads != mem::replace(&mut server.leads, leads)
            && let Some(term) = leads
        {
            past.look_at_leader(world, node, term, disk, findings);
        }
        if cut {
            self.forget(look);
        }
    }
}
