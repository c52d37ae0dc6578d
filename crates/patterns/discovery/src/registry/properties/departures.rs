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
use faultlab_core::engine::{NodeId, Span, Time};
use faultlab_core::sim::World;
use faultlab_core::text;

pub(super) const KEPT: &str = "a-renewed-lease-is-kept";
const REASON: &str = "instances-leave-for-a-reason";

pub(super) const CLAIMS: &[Property] = &[
    Property {
        name: KEPT,
        claim: "If a registry confirms a registration or a renewal, it lists the instance until its lease ends, measured from the time when \
                the instance sent the request, on the fastest clock",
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
    /// Whether the end of a process counts as a deregistration.
    notices_exits: bool,
    /// Who has begun to deregister.
    leaving: OrderedSet<Occupant>,
    /// The latest confirmation that each instance has received.
    confirmed: OrderedMap<NodeId, Confirmation>,
    /// How far the clock of each instance was set, and when that was last seen to change.
    steps: OrderedMap<NodeId, (u64, Time)>,
}

/// A promise that an instance has received.
#[derive(Clone, Copy, Debug)]
struct Confirmation {
    boot: u32,
    promise: Promise,
    /// The earliest simulated time at which it may have sent its request; `None` if its clock was set meanwhile.
    sent: Option<Time>,
}

/// Whether the process of an instance has exited or crashed.
fn has_ended(world: &World<Msg>, occupant: Occupant) -> bool {
    let runs = |instance: &Instance| instance.boot() == occupant.boot && instance.phase() != Phase::Away;
    !world.is_up(occupant.address) || !world.actor(occupant.address).is_some_and(runs)
}

impl Departures {
    pub(super) fn new(config: &Config) -> Self {
        Self {
            shared: config.registry == Registry::Raft,
            lease: config.lease,
            notices_exits: config.notices_exits(),
            leaving: OrderedSet::new(),
            confirmed: OrderedMap::new(),
            steps: OrderedMap::new(),
        }
    }

    /// When the instance's clock was last seen to be set, if ever.
    fn last_step(&mut self, world: &World<Msg>, node: NodeId) -> Option<Time> {
        let set_by = world.local_clock(node).as_nanos().wrapping_sub(world.steady_clock(node).as_nanos());
        let (known, at) = self.steps.entry(node).or_insert((set_by, Time::ZERO));
        if std::mem::replace(known, set_by) != set_by {
            *at = world.now();
        }
        Some(*at).filter(|at| *at > Time::ZERO)
    }

    /// When the instance sent the request for a promise that it has just received. The promise names a time on the instance's clock,
    /// and the registry does not know that clock.
    fn sent(&self, world: &World<Msg>, node: NodeId, promise: Promise, stepped: Option<Time>) -> Option<Time> {
        if stepped.is_some_and(|at| world.now().since(at) <= world.on_slowest_clock(self.lease)) {
            return None;
        }
        let left = promise.until.since(world.local_clock(node));
        let ago = world.on_slowest_clock(self.lease - left);
        (!left.is_zero()).then(|| Time::from_nanos(world.now().as_nanos().saturating_sub(ago.as_nanos())))
    }

    /// For how much longer a registry must list an instance that sent its request at this time.
    fn left(&self, world: &World<Msg>, sent: Time) -> Span {
        (sent + world.on_fastest_clock(self.lease)).since(world.now())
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
        let stepped = self.last_step(world, node);
        let Some(promise) = instance.promise() else { return };
        if self.confirmed.get(&node).is_some_and(|known| (known.boot, known.promise) == (occupant.boot, promise)) {
            return;
        }
        let sent = self.sent(world, node, promise, stepped);
        self.confirmed.insert(node, Confirmation { boot: occupant.boot, promise, sent });
        let (Some(server), Some(account)) = (world.actor::<Server>(promise.by), accounts.get(&promise.by)) else {
            return;
        };
        // A lease that has ended by now promises nothing, nor does a registry that has restarted since it was asked.
        let holds = |sent: Time| !self.left(world, sent).is_zero() && account.started() <= sent;
        if !world.is_up(promise.by) || !sent.is_some_and(holds) {
            return;
        }
        let service = instance.service();
        if !server.catalog().records().any(|(of, listed, _)| (of, listed) == (service, occupant)) {
            let name = &world.info(promise.by).name;
            let text = text!("{name} confirmed that it lists {occupant:?} of {service:?}, but it does not");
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
                    let text = text!(
                        "{name} replaced {occupant:?} of {service:?} by {earlier:?}, which had started before it"
                    );
                    findings.broken(REASON, text);
                }
                None if self.leaving.contains(&occupant) => {}
                None if self.notices_exits && has_ended(world, occupant) => {}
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
        let instance = world.actor::<Instance>(occupant.address).filter(|instance| instance.boot() == occupant.boot);
        let promise = instance.and_then(Instance::promise);
        let confirmed = self.confirmed.get(&occupant.address).filter(|known| Some(known.promise) == promise);
        // A registry that has started anew knows nothing of what it promised before.
        if let Some(&Confirmation { promise, sent: Some(sent), .. }) = confirmed
            && !self.left(world, sent).is_zero()
            && (self.shared || promise.by == registry && account.started() <= sent)
        {
            let text = text!(
                "{name} expired {occupant:?} {} before the end of the lease that {} had confirmed",
                self.left(world, sent),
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
            let text = text!("{name} removed {occupant:?} {silence} after it had heard of it; leases last {lease}");
            findings.broken(REASON, text);
        }
    }
}
