//! Whether operators are told the truth.

use super::account::{Account, Origin};
use super::has_lost_writes;
use super::{TRUE, name};
use crate::configuration::config::Config;
use crate::configuration::disk::Write;
use crate::configuration::message::{Answer, Change, Msg};
use crate::configuration::operator::Operator;
use crate::configuration::release::{Quality, Version};
use faultlab_check::Findings;
use faultlab_core::actor::OpId;
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::ordered::OrderedSet;
use faultlab_core::engine::{NodeId, Text};
use faultlab_core::sim::World;
use faultlab_core::text;

/// A request: the operator, and the number that it gave.
type Request = (NodeId, u64);

/// Compares what operators are told with what was released.
#[derive(Debug)]
pub(super) struct Answers {
    /// The first operator; all others follow.
    first: NodeId,
    operators: u32,
    /// Whether the centre refuses what cannot be read.
    validates: bool,
    /// The request of each operation that waits for an answer, and what it asks for.
    open: OrderedMap<OpId, (Change, Option<Request>)>,
    /// What came of each request, and whether the operator was told that it is refused.
    released: OrderedMap<Request, Version>,
    refused: OrderedSet<Request>,
}

impl Answers {
    pub(super) fn new(config: &Config, operators: u32) -> Self {
        let first = NodeId(config.servers + config.instances);
        let validates = config.validate;
        Self {
            first,
            operators,
            validates,
            open: OrderedMap::new(),
            released: OrderedMap::new(),
            refused: OrderedSet::new(),
        }
    }

    /// Something has become durable at the first server.
    pub(super) fn compare(&mut self, write: &Write, world: &World<Msg>, findings: &mut Findings) {
        let Write::Release { release, by: Some(request), .. } = write else { return };
        let (version, name) = (release.version, || name(world, request.0));
        if let Some(earlier) = self.released.insert(*request, version) {
            let text = text!("one request of {} led to {earlier} and to {version}", name());
            findings.violated(&TRUE, text);
        }
        if self.refused.contains(request) {
            findings.violated(&TRUE, text!("{} was told of a refusal, and {version} was released", name()));
        }
    }

    /// The centre refuses a change if, and only if, there is a reason.
    pub(super) fn refusal(
        &self,
        write: &Write,
        account: &Account,
        config: &Config,
        world: &World<Msg>,
        findings: &mut Findings,
    ) {
        let (request, refused) = match write {
            Write::Refuse(operator, number) => ((*operator, *number), true),
            Write::Release { by: Some(request), .. } => (*request, false),
            _ => return,
        };
        let asked = self.open.values().find(|(_, open)| *open == Some(request));
        // A crash may have taken back the write that was the reason.
        let stand = account.stand(world.now()).filter(|_| !has_lost_writes(world));
        let Some(((change, _), stand)) = asked.zip(stand) else { return };
        let has_reason = match change {
            Change::Publish(quality) => {
                stand.stage < config.last_stage() || self.validates && *quality == Quality::Malformed
            }
            Change::Rollback => account
                .find(stand.latest)
                .is_some_and(|entry| matches!(entry.origin, Origin::Deployed | Origin::Restored)),
            Change::Restore => false,
        };
        if refused != has_reason {
            let (did, name) =
                (if refused { "refused without a reason" } else { "had to refuse" }, name(world, request.0));
            findings
                .violated(&TRUE, text!("{name} asked for {change:?} after {}, which the centre {did}", stand.latest));
        }
    }

    /// Operators begin and end operations.
    pub(super) fn listen(&mut self, account: &Account, world: &World<Msg>, findings: &mut Findings) {
        for event in world.history() {
            match event {
                HistoryEvent::Invoke { id, op, .. } => _ = self.open.insert(*id, (*op, None)),
                HistoryEvent::Return { id, client, ret, .. } => {
                    let Some((change, Some(request))) = self.open.remove(id) else { continue };
                    if let Some(text) = self.lie(change, request, *ret, account, world) {
                        findings.violated(&TRUE, text!("{} {text}", name(world, *client)));
                    }
                }
            }
        }
        for node in world.acted().iter().filter(|node| (self.first.0..self.first.0 + self.operators).contains(&node.0))
        {
            let latest = world.actor::<Operator>(*node).and_then(Operator::latest);
            if let Some((op, number)) = latest
                && let Some((_, request)) = self.open.get_mut(&op)
            {
                *request = Some((*node, number));
            }
        }
    }

    /// What is wrong with an answer.
    fn lie(
        &mut self,
        change: Change,
        request: Request,
        answer: Option<Answer>,
        account: &Account,
        world: &World<Msg>,
    ) -> Option<Text> {
        let released = self.released.get(&request).copied();
        match (answer?, released) {
            (Answer::Released(told), Some(version)) if told == version => {
                // The origin follows from the revision before, which a crash may have taken back.
                let entry = account.find(version).filter(|_| !has_lost_writes(world))?;
                let fits = match change {
                    Change::Publish(Quality::Malformed) if self.validates => false,
                    Change::Publish(quality) => entry.origin == Origin::Published && entry.release.quality() == quality,
                    Change::Rollback => entry.origin == Origin::RolledBack,
                    Change::Restore => entry.origin == Origin::Restored,
                };
                (!fits).then(|| text!("asked for {change:?}, and {:?} was released", entry.release))
            }
            (Answer::Released(told), _) => Some(text!("was told that {told} was released, and it was not")),
            (Answer::Refused, Some(version)) => {
                Some(text!("was told that its change was refused, and {version} was released"))
            }
            (Answer::Refused, None) => {
                self.refused.insert(request);
                None
            }
            (Answer::Unknown, _) => None,
        }
    }
}
