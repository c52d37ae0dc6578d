//! Leases end: no registry goes on listing an instance that it has not heard of for too long, nor drops too many at once.
//!
//! Self-preservation allows both exceptions, so the monitor counts renewals by itself: what a registry believes to be allowed does
//! not matter.

use super::accounts::Account;
use super::liveness::FaultFree;
use crate::registry::config::{Config, Kind as Registry};
use crate::registry::message::{Msg, Request};
use crate::registry::name::Occupant;
use crate::registry::server::Server;
use faultlab_check::{Findings, Kind, Property};
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::{NodeId, Share, Span, Time};
use faultlab_core::sim::World;
use faultlab_core::text;

const BOUND: &str = "no-lease-outlives-its-bound";
const MASS: &str = "mass-expiry-is-refused";

pub(super) const CLAIMS: &[Property] = &[
    Property {
        name: BOUND,
        claim: "After each sweep, a registry lists no instance whose lease has expired. The lease is measured from the last renewal; with \
                a log, from the leader's election at the earliest, and the expiry may take a few timeouts to be committed. \
                Self-preservation suspends this rule",
        why: "Each call to a dead instance costs the client a timeout.",
        kind: Kind::Always,
    },
    Property {
        name: MASS,
        claim: "A registry with self-preservation never expires more instances in one sweep than its threshold allows, and none after a \
                period with too few renewals",
        why: "If all instances seem to die at once, the fault is probably in the registry.",
        kind: Kind::Always,
    },
];

/// How many delays of messages and disks it takes to commit an expiry.
const COMMIT_STEPS: u64 = 8;

/// The settings of self-preservation.
#[derive(Clone, Copy, Debug)]
struct Doubt {
    threshold: Share,
    period: Span,
    renew_every: Span,
}

/// Who was heard when.
#[derive(Debug)]
pub struct Bounds {
    shared: bool,
    lease: Span,
    /// How long the end of a lease may take to be committed.
    commit: Span,
    doubt: Option<Doubt>,
    heard: OrderedMap<Occupant, Time>,
    seen: OrderedMap<NodeId, Seen>,
}

/// A server as it was.
#[derive(Clone, Copy, Debug, Default)]
struct Seen {
    incarnation: u32,
    /// How often it had checked its leases.
    looks: u64,
    /// How many instances it had listed.
    listed: usize,
    /// In which term it leads, and since when.
    leads: Option<(u64, Time)>,
    /// When self-preservation last made it keep an instance.
    kept: Time,
}

impl Bounds {
    pub(super) fn new(config: &Config) -> Self {
        let commit =
            config.sweep.times(2) + config.slack() + config.election_timeout.max + config.grace_after_election();
        let (period, renew_every) = (config.preserve_window, config.renew_every());
        Self {
            shared: config.registry == Registry::Raft,
            lease: config.lease,
            commit,
            doubt: config.self_preservation.map(|threshold| Doubt { threshold, period, renew_every }),
            heard: OrderedMap::new(),
            seen: OrderedMap::new(),
        }
    }

    pub(super) fn look_at(
        &mut self,
        world: &World<Msg>,
        node: NodeId,
        (server, account): (&Server, &Account),
        fault_free: &FaultFree,
        findings: &mut Findings,
    ) {
        let now = world.now();
        if let Some(news) = account.news().filter(|news| matches!(news.wish, Request::Register | Request::Renew)) {
            self.heard.insert(news.occupant, now);
        }
        let seen = self.seen.entry(node).or_default();
        let incarnation = world.incarnation(node);
        if seen.incarnation != incarnation {
            *seen = Seen { incarnation, ..Seen::default() };
        }
        if server.leads() != seen.leads.map(|(term, _)| term) {
            seen.leads = server.leads().map(|term| (term, now));
        }
        let listed = std::mem::replace(&mut seen.listed, server.catalog().len());
        let looks = server.heard().looks;
        if looks != std::mem::replace(&mut seen.looks, looks) {
            // With a log, instances leave the list only when their expiry is committed.
            let expired = match self.shared {
                true => server.heard().expired,
                false => (listed.saturating_sub(server.catalog().len()), listed),
            };
            let allowed = self.allowed(&world.info(node).name, expired, account, findings);
            self.look_at_look(world, node, (server, account), (expired.0, allowed), fault_free, findings);
        }
    }

    /// Self-preservation, or a log without a majority, can keep an expired instance listed until the end.
    pub(super) fn end(&self, world: &World<Msg>, findings: &mut Findings) {
        let lease = world.on_slowest_clock(self.lease);
        let has_expired = |occupant: Occupant| self.heard.get(&occupant).is_some_and(|at| *at + lease < world.now());
        let mut servers = world.ids().filter(|node| world.is_up(*node)).filter_map(|node| world.actor::<Server>(node));
        if servers.any(|server| server.catalog().records().any(|(_, occupant, _)| has_expired(occupant))) {
            findings.untested(BOUND, "the run ended while a registry listed an instance whose lease had expired");
        }
    }

    /// How many of its instances a registry may expire in this sweep, after it has expired some; `None` if that is unknown.
    fn allowed(
        &self,
        name: &str,
        (expired, of): (usize, usize),
        account: &Account,
        findings: &mut Findings,
    ) -> Option<usize> {
        let Some(Doubt { threshold, period, renew_every }) = self.doubt else { return Some(usize::MAX) };
        let share = |amount: u64| (u128::from(amount) * u128::from(threshold.as_ppm()) / 1_000_000) as u64;
        let cap = of - share(of as u64) as usize;
        if expired > cap {
            findings.broken(MASS, text!("{name} expired {expired} of {of} instances in one sweep; the limit is {cap}"));
        }
        let expected = of as u64 * period.as_nanos() / renew_every.as_nanos();
        let doubts = match account.renewals_before(period).ok()? {
            None => text!("in the first {period} after its start, when it did not know how many renew"),
            Some(came) if came <= share(expected) => {
                text!("after {period} with {came} renewals; it should have expected {expected}")
            }
            Some(_) => return Some(cap),
        };
        if expired > 0 {
            findings.broken(MASS, text!("{name} expired {expired} of {of} instances {doubts}"));
        }
        Some(0)
    }

    /// The server has looked whose lease has ended.
    fn look_at_look(
        &mut self,
        world: &World<Msg>,
        node: NodeId,
        (server, account): (&Server, &Account),
        (expired, allowed): (usize, Option<usize>),
        fault_free: &FaultFree,
        findings: &mut Findings,
    ) {
        let (now, name) = (world.now(), &world.info(node).name);
        let overdue = |occupant| account.silence(occupant).is_none_or(|silence| silence > self.lease);
        let may_keep = match allowed {
            Some(usize::MAX) => false,
            Some(allowed) => {
                expired + server.catalog().records().filter(|(_, occupant, _)| overdue(*occupant)).count() > allowed
            }
            None => server.heard().keeps_overdue,
        };
        let seen = self.seen.entry(node).or_default();
        if may_keep {
            seen.kept = now;
            return;
        }
        let lease = world.on_slowest_clock(self.lease);
        let commit = world.on_slowest_clock(self.commit) + world.slowest_ever().times(COMMIT_STEPS);
        for (service, occupant, _) in server.catalog().records() {
            let heard = self.heard.get(&occupant).copied().unwrap_or_default();
            let (end, known) = match (self.shared, seen.leads) {
                (false, _) => (heard + lease, now),
                (true, Some((_, elected))) => {
                    let end = (heard.max(elected) + lease).max(seen.kept);
                    (end.max(fault_free.since()) + commit, fault_free.known())
                }
                (true, None) => return,
            };
            if end < known {
                let text = text!(
                    "{name} lists {occupant:?} of {service:?}, whose last renewal was at {heard}, {} ago",
                    now.since(heard)
                );
                return findings.broken(BOUND, text);
            }
        }
    }
}
