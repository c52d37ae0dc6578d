//! The rules of suspicions: when one begins, and how Lifeguard's confirmations shorten it.

use super::{Ruling, Step, WITNESS, must};
use crate::gossip::message::{Rumour, Timer};
use crate::gossip::view::{Record, Status};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::engine::{LocalTime, NodeId};

#[derive(Default)]
pub(super) struct Suspicions(OrderedMap<NodeId, Case>);

struct Case {
    since: LocalTime,
    accusers: OrderedSet<NodeId>,
    /// How many confirmations count.
    wanted: usize,
}

impl Suspicions {
    /// `missed` is the member that the witness's own detector gives up on.
    pub(super) fn judge(&mut self, step: &Step, missed: Option<(NodeId, Record)>) -> Ruling {
        let missed = missed.filter(|(node, _)| step.before.get(*node).is_live());
        let own = missed.map(|(node, record)| Rumour::accusation(node, record, WITNESS));
        must(own.is_none_or(|own| step.record(own.about) >= own.record), "suspect the silent member")?;
        let mut live = step.others().filter(|node| step.before.get(*node).is_live() != step.record(*node).is_live());
        // If members come or go in the same step, the size of the cluster at the start of a suspicion is unknown.
        let is_steady = step.changed.is_empty() || live.next().is_none();
        for node in &step.changed {
            self.0.remove(node);
            if step.record(*node).status == Status::Suspect {
                let has_cause = own.is_some_and(|own| own.about == *node) || step.told(*node) >= step.record(*node);
                must(has_cause, "suspect only a member that is silent or accused")?;
                if is_steady {
                    self.0.insert(*node, Case::open(step));
                }
            }
        }
        self.0.iter_mut().try_for_each(|(node, case)| {
            let rumour =
                step.heard().iter().chain(&own).find(|it| it.about == *node && it.record == step.record(*node));
            case.judge(step, *node, rumour.and_then(|rumour| rumour.accuser))
        })
    }
}

impl Case {
    /// memberlist wants `suspicion_mult` - 2 confirmations, if there are so many members besides the accuser and the suspect.
    fn open(step: &Step) -> Self {
        let wanted = step.config.suspicion_mult.saturating_sub(2);
        let wanted = if wanted + 2 <= step.member.view().live() { wanted as usize } else { 0 };
        Self { since: step.clock, accusers: OrderedSet::new(), wanted }
    }

    fn judge(&mut self, step: &Step, node: NodeId, accuser: Option<NodeId>) -> Ruling {
        let (config, armed) = (step.config, step.armed(Timer::Suspicion(node)));
        let is_open = config.suspicion_max_mult > 1 && self.accusers.len() <= self.wanted;
        let confirms = is_open && accuser.is_some_and(|accuser| self.accusers.insert(accuser));
        let is_due = confirms || step.changed.contains(&node);
        must(
            armed.is_some() == is_due,
            "set the timer of a suspicion at its start and for each new confirmation only",
        )?;
        let Some(remaining) = armed else { return Ok(()) };
        // Clusters with a transcript are too small for the logarithm of their size to matter.
        let shortest = config.probe_interval * config.suspicion_mult.into();
        let (longest, age) = (shortest * config.suspicion_max_mult.into(), step.clock.since(self.since));
        let fits = match self.accusers.len().saturating_sub(1) {
            confirmations if confirmations == self.wanted => age + remaining == shortest.max(age),
            0 => age + remaining == longest.max(age),
            _ => shortest < age + remaining && (age + remaining < longest || remaining.is_zero()),
        };
        must(fits, "give the suspect the time that its confirmations leave")
    }
}
