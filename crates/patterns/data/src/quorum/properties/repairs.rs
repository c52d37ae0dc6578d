//! Each repair mechanism owes certain versions to all replicas. A debt is due when nothing has gone wrong for long enough.

use super::service::{all_up, is_quick};
use super::{DELIVERED, Observer, REPAIRED, includes};
use crate::keyspace::Key;
use crate::quorum::message::Msg;
use crate::quorum::object::Version;
use crate::quorum::server::Server;
use crate::quorum::{Config, ReadRepair};
use faultlab_check::Findings;
use faultlab_core::engine::{LocalTime, NodeId, Span, Time};
use faultlab_core::sim::World;
use faultlab_core::text;

const LOOK_EVERY: Span = Span::from_millis(100);

#[derive(Clone, Copy)]
pub(super) enum Mechanism {
    /// Owes every version that a replica has.
    AntiEntropy,
    /// Owes an acknowledged write, unless a crash may have stopped its coordinator. There had been so many before.
    Hints { crashes: u32 },
    /// Owes the result of a read that began at this time, if all replicas took part.
    ReadRepair { began: Time },
}

pub(super) struct Debt {
    mechanism: Mechanism,
    key: Key,
    version: Version,
    since: Time,
}

/// A hint expires by the clock of the server that keeps it.
#[derive(Clone, Default)]
pub(super) struct HintKeeper {
    has_hints: bool,
    /// The latest time that its clock has shown in a step that began or ended with hints.
    latest: Option<LocalTime>,
}

impl HintKeeper {
    pub(super) fn observe(&mut self, world: &World<Msg>, server: NodeId) {
        let had_hints = self.has_hints;
        self.has_hints = !world.node(server).disk().hints.is_empty();
        if had_hints || self.has_hints {
            self.latest = self.latest.max(Some(world.local_clock(server)));
        }
    }
}

pub(super) fn crashes(world: &World<Msg>, config: &Config) -> u32 {
    config.servers().map(|server| world.incarnation(server)).sum()
}

impl Mechanism {
    /// Whether it is switched on, and nothing has happened that excuses it.
    fn applies(self, world: &World<Msg>, config: &Config) -> bool {
        match self {
            Self::AntiEntropy => !config.anti_entropy.is_zero(),
            Self::Hints { crashes: before } => {
                world.now().since(Time::ZERO).times(2) < config.hint_window && crashes(world, config) == before
            }
            Self::ReadRepair { began } => {
                let settled = world.fault_free_since().is_some_and(|healed| healed < began);
                config.read_repair == ReadRepair::Background && settled && is_quick(world, config)
            }
        }
    }

    /// Its name, how long its timers run, and how many delays of messages and disks it may take besides.
    fn terms(self, config: &Config) -> (&'static str, Span, u64) {
        match self {
            Self::AntiEntropy => {
                // A server has n ranges, and those of servers that have not joined. It shares each with n - 1 others.
                let pairs = (config.n + config.join.len() as u32) * (config.n - 1);
                let rounds = config.exchanges.map_or(1, |most| pairs.div_ceil(most).max(1));
                ("anti-entropy", config.anti_entropy.times(rounds.into()), 24)
            }
            Self::Hints { .. } => {
                ("hinted handoff", config.timeout.times(config.attempts()) + config.handoff_every.times(2), 24)
            }
            Self::ReadRepair { .. } => ("read repair", Span::ZERO, 12),
        }
    }
}

impl Observer {
    pub(super) fn owe(&mut self, world: &World<Msg>, mechanism: Mechanism, key: Key, versions: &[Version]) {
        if mechanism.applies(world, &self.config) {
            self.debts.extend(versions.iter().map(|&version| Debt { mechanism, key, version, since: world.now() }));
        }
    }

    /// Whether the clock of this server has allowed it to drop a hint with this version.
    pub(super) fn may_have_expired(&self, world: &World<Msg>, server: NodeId, version: &Version) -> bool {
        let Some(ttl) = self.config.hint_ttl() else { return false };
        let keeper = &self.hint_keepers[server.index()];
        let now = keeper.has_hints.then(|| world.local_clock(server));
        Some(version.timestamp + ttl) <= keeper.latest.max(now)
    }

    pub(super) fn note_untested_repairs(&self, world: &World<Msg>, findings: &mut Findings) {
        // Younger writes are on their way to the replicas.
        let in_flight = self.config.timeout + self.config.sync_every.times(2) + world.slowest().times(24);
        let is_old = |since: Time| world.now().since(since) > in_flight.min(world.now().since(Time::ZERO) / 2);
        let is_missing = |key: Key, version: &Version| self.replicas(key).any(|it| !self.has(it, key, version));
        // Some writes are no debt of any mechanism, such as those after the end of `hint_window`.
        let mut writes = self.writes.iter().filter(|(_, write)| write.acknowledged && is_old(write.sent));
        if self.debts.iter().any(|debt| is_old(debt.since) && is_missing(debt.key, &debt.version))
            || writes.any(|(&(key, _), write)| is_missing(key, &write.version))
        {
            findings.untested(REPAIRED.name, "a replica still lacked a write at the end, and no repair was overdue");
        } else if !self.has_judged_debt {
            findings.untested(REPAIRED.name, "in healthy periods, no repair mechanism was responsible for a write");
        }
    }

    /// Also while faults last, a recent write is on its way to each replica: in an open round, or as a hint.
    fn check_hints(&self, world: &World<Msg>, findings: &mut Findings) {
        let config = &self.config;
        let recent = |debt: &&Debt| world.now().since(debt.since) < config.timeout.times(2) + LOOK_EVERY;
        let hinted =
            |debt: &&Debt| matches!(debt.mechanism, Mechanism::Hints { .. }) && debt.mechanism.applies(world, config);
        for Debt { key, version, .. } in self.debts.iter().rev().take_while(recent).filter(hinted) {
            let carries = |node: NodeId, home: NodeId| {
                let disk = world.node(node).disk();
                let copy = if node == home { disk.objects.get(key) } else { disk.hints.get(&(home, *key)) };
                let sends = |server: &Server| server.rounds.values().any(|round| round.key == *key);
                copy.is_some_and(|copy| includes(copy, version)) || world.actor(node).is_some_and(sends)
            };
            let is_forgotten =
                |home: &NodeId| !self.has(*home, *key, version) && !config.servers().any(|node| carries(node, *home));
            if let Some(home) = self.replicas(*key).find(is_forgotten).filter(|_| self.syncs()) {
                findings.violated(
                    &DELIVERED,
                    text!("{} lacks {key}={version}, and no server keeps a hint for it", world.info(home).name),
                );
            }
        }
    }

    pub(super) fn collect_debts(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let (now, config) = (world.now(), &self.config);
        if now < self.look_at {
            return;
        }
        self.look_at = now + LOOK_EVERY;
        let mut debts = std::mem::take(&mut self.debts);
        debts.retain(|debt| {
            let has_expired = |server| self.may_have_expired(world, server, &debt.version);
            !matches!(debt.mechanism, Mechanism::Hints { .. }) || !config.servers().any(has_expired)
        });
        self.debts = debts;
        self.check_hints(world, findings);
        let Some(healed) = world.fault_free_since().filter(|_| all_up(world, config)) else { return };
        let mut debts = std::mem::take(&mut self.debts);
        let mut has_judged = false;
        debts.retain(|&Debt { mechanism, key, version, since }| {
            let lacking = self.replicas(key).find(|replica| !self.has(*replica, key, &version));
            has_judged |= lacking.is_none();
            let Some(replica) = lacking.filter(|_| mechanism.applies(world, config)) else { return false };
            let ((name, timers, steps), waited) = (mechanism.terms(config), now.since(since.max(healed)));
            // Clocks may run at half the speed.
            let is_due = waited > (timers + config.sync_every).times(2) + world.slowest().times(steps);
            if is_due {
                has_judged = true;
                let replica = &world.info(replica).name;
                findings.violated(
                    &REPAIRED,
                    text!("{name} has not brought {key}={version} to {replica} in {waited} without any fault"),
                );
            }
            !is_due
        });
        self.has_judged_debt |= has_judged;
        self.debts = debts;
    }
}
