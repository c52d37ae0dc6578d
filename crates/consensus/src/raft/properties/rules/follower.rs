//! What a server does with appends and snapshots: figures 2 and 13 of the paper.

use super::step::Step;
use super::{Ruling, demand};
use crate::raft::disk::{Index, Position};
use crate::raft::message::{Appending, Message};
use faultlab_core::actor::Effect;
use faultlab_core::engine::ordered::OrderedMap;

#[derive(Default)]
pub(super) struct Follower {
    /// The appends of this term that came too early: the index before each, and its last index.
    early: OrderedMap<Index, Index>,
    /// Whether the server lacks entries that it has confirmed or committed. The properties of safety judge what follows.
    pub(super) diverged: bool,
}

impl Follower {
    pub(super) fn judge(&mut self, step: &Step) -> Ruling {
        let Step { before, after, disk, .. } = step;
        demand(step.core.applied() == after.commit, "a server applies what is committed")?;
        self.diverged = after.commit > after.last.index;
        if after.snapshot != before.snapshot {
            snapshot(step)?;
        }
        if after.term != before.term {
            self.early.clear();
        }
        let Some((from, message)) = step.received() else { return Ok(()) };
        let (Message::Append { term, round, .. } | Message::InstallSnapshot { term, round, .. }) = *message else {
            return Ok(());
        };
        let outcome = match step.sent_to(from) {
            Some(&Message::Appended { term, round: echo, outcome }) if (term, echo) == (after.term, round) => outcome,
            _ => return demand(before.leads() && term == before.term, "a server answers every append and snapshot"),
        };
        if term < before.term {
            return demand(
                outcome == Appending::Deposed && !step.wrote(),
                "a server refuses a leader of an earlier term",
            );
        }
        match (message, outcome) {
            (Message::Append { prev, entries, commit, .. }, Appending::Matched { index }) => {
                let mut end = prev.index + entries.len() as Index;
                let mut brought =
                    (prev.index..).zip([prev.term].into_iter().chain(entries.iter().map(|entry| entry.term)));
                self.diverged |= brought.any(|(at, term)| at >= disk.start().index && disk.term_at(at) != Some(term));
                while let Some((_, last)) = self.early.pop_first_if(|prev| *prev <= end) {
                    end = end.max(last);
                }
                demand(index == end, "a follower confirms an append, and the early ones that follow it")?;
                let known = index.min(*commit).min(after.last.index);
                demand(after.commit >= known, "a follower commits what its leader has committed")
            }
            (Message::Append { prev, entries, .. }, Appending::Conflict { .. }) => {
                if !entries.is_empty() && self.early.len() + 1 < step.config.max_inflight as usize {
                    self.early.insert(prev.index, prev.index + entries.len() as Index);
                }
                refusal(step, *prev, outcome)
            }
            (Message::InstallSnapshot { snapshot, .. }, Appending::Matched { index }) => {
                demand((snapshot.last.index..=after.commit).contains(&index), "a follower confirms a snapshot")
            }
            _ => Err("a server accepts the leader of its term"),
        }
    }
}

/// The server refused an append that follows `prev`.
fn refusal(Step { disk, .. }: &Step, prev: Position, outcome: Appending) -> Ruling {
    let term = disk.term_at(prev.index);
    demand(
        prev.index >= disk.start().index && term != Some(prev.term),
        "a follower accepts entries that follow its log",
    )?;
    let same_term = (disk.start().index + 1..prev.index).rev().take_while(|index| disk.term_at(*index) == term);
    let first = if term.is_some() { same_term.last().unwrap_or(prev.index) } else { disk.last_index() + 1 };
    let true_hint = Appending::Conflict { prev: prev.index, term, first };
    // Two leaders of one term may have left a log in which a term begins twice.
    let mixed = || !disk.entries().is_sorted_by_key(|entry| entry.term);
    demand(outcome == true_hint || mixed(), "a refusal says where the log ends, or where the conflicting term begins")
}

/// The server has a new snapshot.
fn snapshot(step: &Step) -> Ruling {
    let Step { before, after, config, .. } = step;
    let installed = matches!(step.received(), Some((_, Message::InstallSnapshot { .. })));
    let due = config.snapshot_after > 0 && after.snapshot.saturating_sub(before.snapshot) >= config.snapshot_after;
    demand(installed || due, "a server takes a snapshot only after `snapshot_after` entries")?;
    let worked = step.exchange.effects.contains(&Effect::Work(config.snapshot_work));
    demand(worked != config.snapshot_work.is_zero(), "a snapshot keeps a server busy for `snapshot_work`")
}
