//! Whether the servers work again after their faults. One that only fails requests breaks no promise of a history.

use super::evidence::{ENOUGH_CHANCES, Lack, asked_servers};
use crate::message::Msg;
use crate::node::{Phase, Remote};
use crate::workload::Kind;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::trace::Outcome;
use faultlab_core::engine::{NodeId, Span};
use faultlab_core::sim::World;
use faultlab_history::history::{History, Operation};
use faultlab_report::words;

/// A correct system may fail all requests for so long after a fault, as during an election.
const PATIENCE: Span = Span::from_secs(3);

/// How often a server's machine has started again, and how often its program has since then.
type Restarts = (u32, u32);

/// For each server, its restarts at the last request that succeeded.
#[derive(Default)]
pub(super) struct Served(OrderedMap<NodeId, Restarts>);

impl Served {
    pub(super) fn note(&mut self, world: &World<Msg>, server: NodeId) {
        self.0.insert(server, restarts(world, server));
    }

    /// The servers that no client has seen since their restart. If these are all of them, they may have lost everything unnoticed.
    /// That is not decisive if each of them has shown that it survives an earlier restart.
    pub(super) fn lack(&self, kind: Kind, world: &World<Msg>) -> Option<Lack> {
        let asked = asked_servers(world);
        let untested: Vec<_> = asked.iter().filter(|server| self.is_untested(world, **server)).collect();
        let name = &world.info(**untested.first()?).name;
        let has_recovered_before = |server: &NodeId| self.0.get(server).is_some_and(|restarts| *restarts != (0, 0));
        let is_decisive = untested.len() == asked.len()
            && !asked.iter().all(has_recovered_before)
            && !matches!(kind, Kind::Echo | Kind::UniqueIds);
        let text = match untested.len() {
            1 => format!("no request to {name} succeeded after its restart, so nothing shows that it recovers"),
            count => format!(
                "no request to {count} servers succeeded after their restarts, so nothing shows that they recover"
            ),
        };
        Some(Lack { text: text + if is_decisive { "; run longer" } else { "" }, is_decisive })
    }

    /// Whether the server runs again, and no request has succeeded since.
    fn is_untested(&self, world: &World<Msg>, server: NodeId) -> bool {
        runs(world, server) && restarts(world, server) != self.0.get(&server).copied().unwrap_or_default()
    }
}

fn restarts(world: &World<Msg>, server: NodeId) -> Restarts {
    (world.incarnation(server), world.actor::<Remote>(server).map_or(0, |remote| remote.life.restarts))
}

/// Whether a node has power, and its program has not ended.
pub(crate) fn runs(world: &World<Msg>, node: NodeId) -> bool {
    world.is_up(node) && world.actor::<Remote>(node).is_none_or(|remote| remote.life.phase == Phase::Running)
}

/// A server that runs, and has not answered the last request of its client although the faults were over.
pub(super) fn silence(world: &World<Msg>) -> Option<Lack> {
    let calm = world.fault_free_since()?.as_nanos();
    let client = super::clients(world).find(|it| it.unanswered_at >= Some(calm) && runs(world, it.server))?;
    let text =
        format!("{} did not answer its last request, without any fault; see why in its log", world.name(client.server));
    Some(Lack { text, is_decisive: true })
}

/// The last requests of a run, if they have all failed without a fault. If only those of one kind have, that is not decisive: a server
/// that has become a replica is right to refuse writes.
pub(super) fn outage(history: &History, world: &World<Msg>) -> Option<Lack> {
    let calm = world.fault_free_since().filter(|_| world.ids().all(|node| runs(world, node)))?;
    let outcome = |operation: &Operation| operation.completion.as_ref().map(|end| end.outcome);
    let of = |function: Option<&str>| {
        let is_meant = |operation: &&Operation| function.is_none_or(|name| history.function(operation) == name);
        let ended = history.operations.iter().rev().filter(is_meant).filter(|it| outcome(it).is_some());
        let failed: Vec<_> =
            ended.take_while(|it| it.invoked.time >= calm && outcome(it) != Some(Outcome::Ok)).collect();
        let length = failed.first()?.invoked.time.since(failed.last()?.invoked.time);
        let kind = function.map(|name| format!(" `{name}`")).unwrap_or_default();
        (length >= PATIENCE).then(|| Lack {
            text: format!(
                "the last {}{kind} requests all failed, in {} without a fault; see why in the logs, or run longer if recovery is slow",
                failed.len(),
                words::short(length)
            ),
            is_decisive: function.is_none() && failed.len() as u64 >= ENOUGH_CHANCES,
        })
    };
    // A `cas` also fails if its key has no value yet.
    of(None).or_else(|| history.functions.iter().filter(|name| &***name != "cas").find_map(|name| of(Some(name))))
}
