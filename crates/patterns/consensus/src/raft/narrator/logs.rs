//! Entries that are overwritten or lost.

use crate::raft::disk::{Index, RaftDisk, Term};
use crate::raft::message::{Appending, Message};
use crate::raft::{Core, Msg, Store};
use faultlab_core::actor::Input;
use faultlab_core::engine::NodeId;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_scenario::drawing::Step;

#[derive(Default)]
pub(super) struct Logs {
    servers: OrderedMap<NodeId, Seen>,
    /// For each entry from the first: its fingerprint where it was first applied, and the term in which that happened.
    committed: Vec<(u64, Term)>,
}

/// A server after its last step.
#[derive(Default)]
struct Seen {
    /// The fingerprint of each entry from the first; `None` for those that came in a snapshot.
    log: Vec<Option<u64>>,
    /// On how many of them a leader has counted. A crash may take the others without harm.
    promised: usize,
    leads: bool,
    has_diverged: bool,
}

impl Seen {
    /// How many entries are still as they were.
    fn unchanged(&self, disk: &RaftDisk<Store>) -> usize {
        let mut same = self.log.len().min(disk.last_index() as usize);
        while same as Index > disk.start().index && self.log[same - 1] != disk.fingerprint(same as Index) {
            same -= 1;
        }
        same
    }
}

impl Logs {
    pub(super) fn note_acknowledgement(&mut self, world: &World<Msg>, input: &Input<Msg>) {
        // In a later term the follower may have replaced these entries rightly.
        if let Input::Message { from, message: Msg::Raft(Message::Appended { term, outcome, .. }) } = *input
            && let Appending::Matched { index } = outcome
            && term == world.node(from).disk().raft.term
            && let Some(seen) = self.servers.get_mut(&from)
        {
            seen.promised = seen.promised.max(seen.log.len().min(index as usize));
        }
    }

    /// Returns whether the server has just become the leader.
    pub(super) fn follow(
        &mut self,
        node: NodeId,
        core: &Core<Store>,
        disk: &RaftDisk<Store>,
        input: &Input<Msg>,
        step: &mut Step,
    ) -> bool {
        self.follow_log(node, disk, *input == Input::Start, step);
        self.follow_applied(node, core.applied(), disk, step);
        let seen = self.servers.entry(node).or_default();
        let has_led = std::mem::replace(&mut seen.leads, core.leads());
        if core.leads() {
            seen.promised = seen.promised.max(core.commit() as usize);
            if !has_led {
                self.check_new_leader(node, disk, step);
            }
        }
        core.leads() && !has_led
    }

    fn follow_log(&mut self, node: NodeId, disk: &RaftDisk<Store>, has_restarted: bool, step: &mut Step) {
        let seen = self.servers.entry(node).or_default();
        let same = seen.unchanged(disk);
        let first = same + 1;
        if has_restarted && same < seen.promised {
            step.key(match disk.last_index() {
                0 => text!("{node} restarts with an empty log. It has lost entries on which the cluster counted."),
                _ => text!(
                    "{node} restarts, and has lost its log from entry {first} on. The cluster counted on that entry."
                ),
            });
        } else if !has_restarted && let Some(old) = seen.log.get(same) {
            match self.committed.get(same).filter(|(fingerprint, _)| Some(*fingerprint) == *old) {
                None => step.routine(text!(
                    "{node} drops its log from entry {first} on, in favour of the leader's. Nothing of it was committed."
                )),
                // A late append may replace a copy of an entry that others have committed in a later term.
                Some((_, term)) if *term > disk.term => {}
                Some(_) if disk.last_index() == same as Index => {
                    step.harm(text!("{node} erases its log from entry {first} on, although that entry was committed."));
                }
                Some(_) => step.harm(text!(
                    "{node} overwrites its log from entry {first} on, although that entry was committed."
                )),
            }
        }
        seen.promised = seen.promised.min(same);
        seen.log.truncate(same);
        seen.log.extend((first as Index..=disk.last_index()).map(|index| disk.fingerprint(index)));
    }

    fn follow_applied(&mut self, node: NodeId, applied: Index, disk: &RaftDisk<Store>, step: &mut Step) {
        let seen = self.servers.entry(node).or_default();
        let known = applied.min(self.committed.len() as Index);
        // The fingerprint of an entry stands for all before it.
        if !seen.has_diverged
            && let Some((committed, _)) = self.committed[..known as usize].last()
            && disk.fingerprint(known).is_some_and(|own| own != *committed)
        {
            seen.has_diverged = true;
            step.harm(text!("{node} applies an entry that contradicts one that was committed earlier."));
        }
        let new = (known + 1..=applied).map_while(|index| disk.fingerprint(index));
        self.committed.extend(new.map(|fingerprint| (fingerprint, disk.term)));
    }

    fn check_new_leader(&self, node: NodeId, disk: &RaftDisk<Store>, step: &mut Step) {
        // What was committed in this term or a later one was not committed yet when the votes were cast.
        let Some(last) = self.committed.iter().rposition(|(_, term)| *term < disk.term) else { return };
        let index = last as Index + 1;
        if index >= disk.start().index && disk.fingerprint(index) != Some(self.committed[last].0) {
            step.harm(text!("The new leader {node} lacks entry {index}, which was committed and must never be lost."));
        }
    }
}
