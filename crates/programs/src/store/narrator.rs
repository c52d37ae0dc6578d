//! The servers of a store in tables, and their elections and logs in sentences.

use super::Stage;
use super::cluster::Cluster;
use super::rules::common;
use super::status::{Role, Status};
use crate::message::Msg;
use crate::properties::runs;
use faultlab_core::engine::NodeId;
use faultlab_core::sim::World;
use faultlab_scenario::Narrator;
use faultlab_scenario::drawing::{Cell, Ink, Step};
use std::collections::{BTreeMap, BTreeSet};

const SERVERS: &str = "Servers";
const LOGS: &str = "Terms of the entries; committed ones are coloured";

pub(crate) struct Story {
    cluster: Cluster,
    told: BTreeMap<NodeId, Status>,
    /// The servers whose last status is that of a process that has ended.
    down: BTreeSet<NodeId>,
}

impl Story {
    pub(crate) fn new(stage: Stage) -> Option<Self> {
        stage.has_raft().then(|| Self { cluster: Cluster::new(stage), told: BTreeMap::new(), down: BTreeSet::new() })
    }
}

impl Narrator<Msg> for Story {
    const TABLES: &[&str] = &[SERVERS, LOGS];

    fn step(&mut self, world: &World<Msg>, step: &mut Step) {
        let checked = self.cluster.follow(world);
        if self.told.is_empty() {
            // Rows keep the order in which they were first shown.
            for node in (0..self.cluster.servers.len() as u32).map(NodeId) {
                [SERVERS, LOGS].into_iter().for_each(|table| step.show(table, node.to_string(), Vec::new()));
            }
        }
        for (node, new) in self.cluster.statuses() {
            let is_down = !runs(world, node) || self.cluster.server(node).is_restarted;
            let has_turned = if is_down { self.down.insert(node) } else { self.down.remove(&node) };
            if has_turned || self.told.get(&node) != Some(new) {
                let old = self.told.insert(node, new.clone()).unwrap_or_default();
                // A finding tells the same in more words.
                if checked.is_ok() {
                    tell_election(node, &old, new, step);
                    tell_log(node, &old, new, step);
                }
                show(node, new, is_down, step);
            }
        }
        if let Err(finding) = checked {
            step.harm(finding.text + ".");
        }
    }
}

fn tell_election(node: NodeId, old: &Status, new: &Status, step: &mut Step) {
    let term = new.term;
    if (old.role, old.term) != (new.role, term) {
        match new.role {
            Role::Leader => step.key(format!("{node} becomes the leader of term {term}.")),
            Role::Candidate => step.key(format!("{node} becomes a candidate in term {term}.")),
            Role::Follower if old.role == Role::Follower => step.routine(format!("{node} is now in term {term}.")),
            Role::Follower => step.key(format!("{node} becomes a follower in term {term}.")),
        }
    }
    if let Some(choice) = new.vote.filter(|choice| *choice != node && (old.term, old.vote) != (term, new.vote)) {
        step.key(format!("{node} votes for {choice} in term {term}."));
    }
}

fn tell_log(node: NodeId, old: &Status, new: &Status, step: &mut Step) {
    let kept = common(&old.log, &new.log);
    let (term, last) = new.last();
    if kept < old.log.len() {
        step.key(format!("{node} drops its log from entry {} on.", kept + 1));
    }
    if new.snapshot > old.snapshot.max(kept) {
        step.key(format!("{node} installs a snapshot up to entry {}.", new.snapshot));
    } else if new.snapshot > old.snapshot {
        step.routine(format!("{node} saves a snapshot up to entry {}.", new.snapshot));
    }
    if last > kept.max(new.snapshot) {
        step.routine(format!("{node} saves its log up to entry {last}, which has term {term}."));
    }
    if new.commit > old.commit {
        step.routine(format!("{node} commits up to entry {}.", new.commit));
    }
}

fn show(node: NodeId, status: &Status, is_down: bool, step: &mut Step) {
    let word = status.role.word();
    let role = match status.role {
        _ if is_down => Cell::new(format!("down, was {word}"), Ink::Quiet),
        Role::Leader => Cell::new(word, Ink::Done),
        Role::Candidate => Cell::new(word, Ink::Pending),
        Role::Follower => Cell::new(word, Ink::Plain),
    };
    let mut cells = vec![role, Cell::new(format!("term {}", status.term), Ink::Plain)];
    cells.extend(status.vote.map(|choice| Cell::new(format!("voted for {choice}"), Ink::Quiet)));
    cells.extend((status.commit > 0).then(|| Cell::new(format!("commit {}", status.commit), Ink::Quiet)));
    step.show(SERVERS, node.to_string(), cells);

    let snapshot = (status.snapshot > 0).then(|| Cell::new(format!("snapshot {}", status.snapshot), Ink::Quiet));
    let entries = status.log.iter().enumerate().skip(status.snapshot).map(|(index, term)| {
        Cell::new(term.to_string(), if index < status.commit { Ink::Series(*term as usize) } else { Ink::Plain })
    });
    step.show(LOGS, node.to_string(), snapshot.into_iter().chain(entries).collect());
}
