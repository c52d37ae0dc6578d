//! Who leaves a registry's list, and why.
//!
//! Three reasons are good: the instance deregistered, its lease ended, or a later instance lives at its address. The monitor compares the list before
//! and after each change, and knows the reason from elsewhere: from the instance itself, and from what the registry was told. What the
//! registry gives as the reason does not count.

use super::accounts::Account;
use crate::registry::config::{Config, Kind as Registry};
use crate::registry::instance::{Instance, Phase, Promise};
use crate::registry::message::Msg;
use crate::registry::name::{Occupant, Service};
use crate::registry::server::Server;
use faultlab_check::{Findings, Kind, Property};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::engine::{NodeId, Span};
use faultlab_core::sim::World;

const KEPT: &str = "a-renewed-lease-is-kept";
const REASON: &str = "instances-leave-for-a-reason";

pub(super) const CLAIMS: &[Property] = &[
    Property {
        name: KEPT,
        claim: "If a registry confirms a registration or a renewal, it lists the instance until its lease ends, measured from the time when \
                the instance sent the request",
        why: "An instance that runs and renews its lease must stay reachable.",
        kind: Kind::Always,
    },
    Property {
        name: REASON,
        claim: "An instance leaves a registry's list only after it deregistered, after a whole lease without a renewal, or when a later \
                instance registers at its address",
        why: "A late message about an earlier instance must not touch its successor.",
        kind: Kind::Always,
    },
];

/// Who is listed: by service and address, which occupant and whether checks let it take calls.
pub(super) type Lists = OrderedMap<(Service, NodeId), (u32, bool)>;

/// What instances know of their own registrations.
#[derive(Debug)]
pub struct Departures {
    shared: bool,
    lease: Span,
    /// Who has begun to deregister.
    leaving: OrderedSet<Occupant>,
    /// The latest confirmation that each instance has received.
    confirmed: OrderedMap<NodeId, (u32, Promise)>,
}

impl Departures {
    pub(super) fn new(config: &Config) -> Self {
        let (leaving, confirmed) = (OrderedSet::new(), OrderedMap::new());
        Self { shared: config.registry == Registry::Raft, lease: config.lease, leaving, confirmed }
    }

    pub(super) fn look_at_instance(
        &mut self,
        world: &World<Msg>,
        node: NodeId,
        instance: &Instance,
        accounts: &OrderedMap<NodeId, Account>,
        findings: &mut Findings,
    ) {
        let occupant = Occupant { address: node, boot: instance.boot() };
        if instance.phase() == Phase::Leaving {
            self.leaving.insert(occupant);
        }
        let Some(promise) = instance.promise() else { return };
        if self.confirmed.insert(node, (occupant.boot, promise)) == Some((occupant.boot, promise)) {
            return;
        }
        let (Some(server), Some(account)) = (world.actor::<Server>(promise.by), accounts.get(&promise.by)) else {
            return;
        };
        let left = promise.until.since(world.local_clock(node));
        // A lease that has ended by now promises nothing, nor does a registry that has restarted since it was asked.
        let holds = !left.is_zero() && left <= self.lease && world.is_up(promise.by);
        if !holds || world.now().since(account.started()) < self.lease - left {
            return;
        }
        let service = instance.service();
        if !server.catalog().records().any(|(of, listed, _)| (of, listed) == (service, occupant)) {
            let name = &world.info(promise.by).name;
            let text = format!("{name} confirmed that it lists {occupant:?} of {service:?}, but it does not");
            findings.broken(KEPT, text);
        }
    }

    /// A registry's list has changed.
    pub(super) fn look_at_change(
        &self,
        world: &World<Msg>,
        registry: NodeId,
        (before, after): (&Lists, &Lists),
        account: &mut Account,
        findings: &mut Findings,
    ) {
        let name = &world.info(registry).name;
        for ((service, address), (boot, _)) in before {
            let occupant = Occupant { address: *address, boot: *boot };
            match after.get(&(*service, *address)) {
                Some((later, _)) if later >= boot => {}
                Some((earlier, _)) => {
                    let earlier = Occupant { boot: *earlier, ..occupant };
                    let text = format!(
                        "{name} replaced {occupant:?} of {service:?} by {earlier:?}, which had started before it"
                    );
                    findings.broken(REASON, text);
                }
                None if self.leaving.contains(&occupant) => {}
                None => self.look_at_expiry(world, registry, occupant, account, findings),
            }
        }
        // What was not asked for comes from another registry, with the lease that was left there.
        for ((service, address), (boot, _)) in after {
            let occupant = Occupant { address: *address, boot: *boot };
            let known = before.get(&(*service, *address)).is_some_and(|(before, _)| before == boot);
            if !known && account.news().is_none_or(|news| news.occupant != occupant) {
                account.copied(occupant);
            }
        }
    }

    /// An instance that never deregistered is listed no longer: its lease must have ended.
    fn look_at_expiry(
        &self,
        world: &World<Msg>,
        registry: NodeId,
        occupant: Occupant,
        account: &Account,
        findings: &mut Findings,
    ) {
        let (name, lease) = (&world.info(registry).name, self.lease);
        let clock = world.local_clock(occupant.address);
        // A registry that has started anew knows nothing of what it promised before.
        let renewed_here = |promise: &Promise| {
            let ago = lease - promise.until.since(clock);
            promise.by == registry && world.now().since(account.started()) >= ago
        };
        let instance = world.actor::<Instance>(occupant.address).filter(|instance| instance.boot() == occupant.boot);
        let promise = instance.and_then(Instance::promise);
        if let Some(promise) = promise.filter(|promise| clock < promise.until && (self.shared || renewed_here(promise)))
        {
            let text = format!(
                "{name} expired {occupant:?} {} before the end of the lease that {} had confirmed",
                promise.until.since(clock),
                world.info(promise.by).name
            );
            return findings.broken(KEPT, text);
        }
        // A registry refuses an instance whose successor has deregistered.
        if self.leaving.range(occupant..).next().is_some_and(|later| later.address == occupant.address) {
            return;
        }
        // With a log, a renewal counts only once it is confirmed.
        if let Some(silence) = account.silence(occupant).filter(|silence| !self.shared && *silence <= lease) {
            let text = format!("{name} removed {occupant:?} {silence} after it had heard of it; leases last {lease}");
            findings.broken(REASON, text);
        }
    }
}
