//! What must hold of the work of an operator that acts upon the state, whatever the network does.
//!
//! The next event or the next leader hides that an operator forgot a cluster. So the leader is judged whenever it is idle and its copy
//! is up to date: no cluster may then wait for it, unless that cluster rests after a failure.

use super::super::Config;
use super::super::catalog::Catalog;
use super::super::controller::Operator;
use super::super::message::{Msg, Timer, Write};
use super::super::object::{Body, Key, Object};
use super::convergence::{CONVERGES, missing};
use faultlab_check::{Findings, Property};
use faultlab_core::engine::ordered::OrderedSet;
use faultlab_core::engine::{NodeId, Time};
use faultlab_core::sim::World;
use faultlab_core::text;

pub(super) const RULES: Property = Property::always(
    "operators-work-as-configured",
    "Only the leader plans writes, and none that its copy shows to be needless. It spreads members over the hosts",
    "Each of these limits the harm of a fault, so runs without that fault do not show that it is missing.",
);

/// An operator, as it was after its last event.
#[derive(Clone, Default)]
struct Seen {
    incarnation: Option<u32>,
    /// Whether its machine takes time for each event. Its timers are then set later, and are not judged.
    defers: bool,
    /// Its write, and whether that was sent.
    job: Option<(Write, bool)>,
}

/// Follows the operators.
pub(super) struct Work {
    seen: Vec<Seen>,
    hosts: Vec<NodeId>,
    /// The clusters that are not finished, and wait for no host.
    waiting: OrderedSet<u32>,
    /// All clusters so far.
    known: OrderedSet<u32>,
    /// When the last pause after a failure ends.
    pub(super) rests_until: Time,
}

impl Work {
    pub(super) fn new(config: &Config) -> Self {
        let [.., hosts] = config.nodes();
        Self {
            seen: vec![Seen::default(); hosts[0].index()],
            hosts,
            waiting: OrderedSet::new(),
            known: OrderedSet::new(),
            rests_until: Time::ZERO,
        }
    }

    /// A cluster has changed in the store.
    pub(super) fn note(&mut self, cluster: u32, is_finished: bool, store: &Catalog) {
        self.known.insert(cluster);
        let works = |object: &Object| !object.deleting && object.member().is_some_and(|member| member.ready);
        let unreported = |object: &Object| {
            object.cluster().is_some_and(|(spec, status)| status.ready != (spec.members, spec.release))
        };
        let waits = store.members(cluster).all(works)
            && store.get(Key::Cluster(cluster)).is_some_and(|object| unreported(object) || !is_finished);
        if waits {
            self.waiting.insert(cluster)
        } else {
            self.waiting.remove(&cluster)
        };
    }

    /// An operator has handled an event.
    pub(super) fn follow(&mut self, node: NodeId, store: &Catalog, world: &World<Msg>, findings: &mut Findings) {
        let Some(operator) = world.actor::<Operator>(node).filter(|_| world.is_up(node)) else { return };
        let (seen, name, copy) = (&mut self.seen[node.index()], &world.info(node).name, &operator.informer().catalog);
        if seen.incarnation != Some(world.incarnation(node)) {
            *seen = Seen {
                incarnation: Some(world.incarnation(node)),
                defers: world.timers(node).next().is_none(),
                ..Seen::default()
            };
        }
        let (job, leads) = (operator.job(), operator.leads(world.steady_clock(node)));
        let before = std::mem::replace(&mut seen.job, job);
        let armed = |cluster| world.timers(node).find(|(timer, _)| *timer == Timer::Again(cluster));
        if let Some((write, false)) = job.filter(|_| job != before) {
            let wrong = if leads { flaw(write, copy, &self.hosts) } else { Some("does not lead") };
            if let Some(wrong) = wrong {
                findings.violated(&RULES, text!("{name} plans {write:?}, and {wrong}"));
            }
        }
        let (queued, known) = (operator.waiting() + usize::from(job.is_some()), self.known.len());
        if queued > known && copy.revision <= store.revision {
            findings.violated(&RULES, text!("{name} has {queued} entries in its work queue for {known} clusters"));
        }
        if seen.defers {
            self.rests_until = Time::MAX;
            return;
        }
        let pauses = world.timers(node).filter(|(timer, _)| matches!(timer, Timer::Again(_)));
        self.rests_until = pauses.filter_map(|(_, due)| due).fold(self.rests_until, Time::max);
        if leads
            && job.is_none()
            && copy.revision == store.revision
            && let Some(cluster) = self.waiting.iter().find(|cluster| armed(**cluster).is_none())
        {
            let missing = missing(store, *cluster).unwrap_or_else(|| text!("is not reported as ready"));
            findings.violated(
                &CONVERGES,
                text!("{name} leads and plans nothing, and sees that cluster {cluster} {missing}"),
            );
        }
    }
}

/// What is wrong with a write that an operator plans with this copy.
fn flaw(write: Write, copy: &Catalog, hosts: &[NodeId]) -> Option<&'static str> {
    let load =
        |host: NodeId| copy.objects.values().filter_map(Object::member).filter(|member| member.host == host).count();
    match write {
        Write::Create(key, ..) if copy.get(key).is_some() => Some("sees that the object exists"),
        Write::Delete(key, _) if copy.get(key).is_none_or(|object| object.deleting) => {
            Some("sees that the object is deleted")
        }
        Write::Delete(key @ Key::Member(cluster, slot, _), _) => {
            let object = copy.get(key)?;
            let (spec, status) = copy
                .get(Key::Cluster(cluster))
                .filter(|owner| owner.uid == object.owner && !owner.deleting)?
                .cluster()?;
            let is_needed =
                slot < status.size && object.uid != status.replacing && object.member()?.release == spec.release;
            is_needed.then_some("the member is in its desired state")
        }
        Write::Create(_, _, Body::Member(member)) => {
            let own = load(member.host);
            hosts.iter().any(|host| load(*host) < own).then_some("another host has fewer members")
        }
        _ => None,
    }
}
