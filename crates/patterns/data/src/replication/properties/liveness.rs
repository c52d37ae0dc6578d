//! What must happen, and what must not, once nothing has gone wrong for a while. Servers may stay down meanwhile.

use super::{Promises, Quorums, STEPS, all_up, is_quick, prevailing};
use crate::keyspace::Key;
use crate::replication::log::{Contents, Position};
use crate::replication::{REFUSALS, Replicated};
use faultlab_check::{Findings, Memory, Monitor, Property};
use faultlab_core::actor::OpId;
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::trace::Outcome;
use faultlab_core::engine::{NodeId, Time};
use faultlab_core::sim::World;
use faultlab_core::text;

const SUCCEED: Property = Property::always(
    "operations-succeed-when-healthy",
    "When enough servers run and have recovered, no operation is refused or times out",
    "A store may answer reads and still refuse all writes, or all keys of one server.",
);
const PROMPT: Property = Property::always(
    "operations-wait-for-no-timer",
    "When all servers run and have recovered, an operation takes only the time of its messages and disk writes",
    "Heartbeats and retries hide a message that was never sent. Each operation then takes much longer.",
);
const STABLE: Property = Property::always(
    "healthy-primaries-stay",
    "While nothing goes wrong, a primary that runs is not replaced",
    "Each failover may lose writes.",
);
const REPLACED: Property = Property::always(
    "failed-primaries-are-replaced",
    "A primary that is down is replaced within a bound, if enough other servers run",
    "Its keys cannot be read or written until then.",
);
const REFUSES: Property = Property::always(
    "isolated-primaries-refuse",
    "A primary stops executing writes within a bound when the servers that it needs are down",
    "It cannot tell their crash from a partition, behind which it is being replaced.",
);

/// How many pauses an operation may need with all its redirections.
const PAUSES: u64 = 3;
/// How many operations are timed at once. Each costs time at every look.
const MOST_TIMED: usize = 4;

pub(super) struct Liveness<Q> {
    promises: Promises,
    quorums: Q,
    /// Where the prevailing log of each group ended at the last look.
    ends: Vec<Position>,
    last_failover: Time,
    /// Whether a running primary has ever had to refuse writes.
    was_isolated: bool,
    /// Whether a primary that was down has been replaced, or was due for that.
    has_judged_failover: bool,
    /// Whether an operation has ended that had to succeed.
    has_judged_operation: bool,
    /// When the last operation that failed had begun, unless one has since succeeded in a recovered store.
    last_failure: Option<Time>,
    /// Whether that operation was not in `open`, as when too few servers ran to serve its key.
    was_excused: bool,
    look_at: Time,
    /// When the first success, and the first failure, of each client in a recovered store began and ended.
    firsts: OrderedMap<(NodeId, bool), (Time, Time)>,
    /// The open operations that began in a recovered store.
    open: OrderedMap<OpId, Key>,
    /// Some of them that the store has had no reason to defer.
    urgent: OrderedMap<OpId, Key>,
}

impl<Q> Liveness<Q> {
    pub(super) fn new(promises: Promises, quorums: Q) -> Self {
        let ends = vec![Position::default(); promises.groups.len()];
        Self {
            promises,
            quorums,
            ends,
            last_failover: Time::ZERO,
            was_isolated: false,
            has_judged_failover: false,
            has_judged_operation: false,
            last_failure: None,
            was_excused: false,
            look_at: Time::ZERO,
            firsts: OrderedMap::new(),
            open: OrderedMap::new(),
            urgent: OrderedMap::new(),
        }
    }

    fn returned<P: Replicated>(&mut self, world: &World<P>, event: &HistoryEvent<P>, findings: &mut Findings)
    where
        Q: Quorums<P>,
    {
        let HistoryEvent::Return { id, client, ret, outcome, invoked, .. } = event else { return };
        if ret.is_some() && *outcome != Outcome::Ok {
            self.last_failure = Some(*invoked);
            self.was_excused = !self.open.contains_key(id);
        }
        let Some(key) = self.open.remove(id) else { return };
        let Promises { retry, give_up, recovery, .. } = self.promises;
        let healthy_at = |time: Time| self.promises.healthy_for(world, time).min(time.since(self.last_failover));
        let (is_urgent, healthy_for) = (self.urgent.remove(id).is_some(), healthy_at(*invoked));
        let Some(answer) = ret.as_ref().filter(|_| healthy_for > recovery) else { return };
        // An idle client hears of no failover. It needs one operation to find the new primary.
        let (succeeded, this) = (*outcome == Outcome::Ok, (*invoked, world.now()));
        let first = self.firsts.entry((*client, succeeded)).or_insert(this);
        if healthy_at(first.0) <= recovery {
            *first = this;
        }
        let (is_informed, name) = (first.1 < *invoked, &world.info(*client).name);
        let (took, needed) = (world.now().since(*invoked), world.slowest().times(STEPS));
        if succeeded && is_informed && is_urgent && took > needed && all_up(world) {
            findings.violated(&PROMPT, text!("{name} waited {took} for {id}, and {needed} was enough time"));
        }
        let is_patient = give_up > retry.times(PAUSES) + needed;
        let must_succeed = || is_patient && (all_up(world) || is_informed && self.quorums.can_serve(world, key));
        self.has_judged_operation = self.has_judged_operation || must_succeed();
        // A shard that works does not vouch for one that still lacks servers.
        let is_over = |began: Time| !self.was_excused || healthy_at(began) <= recovery;
        if succeeded && self.last_failure.is_some_and(is_over) && must_succeed() {
            self.last_failure = None;
        }
        if !succeeded && must_succeed() {
            findings.violated(
                &SUCCEED,
                text!("{name} reports {id} as {answer}, although nothing had gone wrong for {healthy_for}"),
            );
        }
    }

    /// Operations that succeeded at first do not vouch for a store that fails until the end.
    fn note_failure<P: Replicated>(world: &World<P>, began: Time, findings: &mut Findings) {
        let why = "operations failed or timed out, and the store was not seen to recover";
        findings.untested(SUCCEED.name, why);
        if world.fault_free_since().is_none_or(|since| since <= began) {
            findings.untested("served-when-healthy", why);
        }
    }

    fn look<P: Replicated>(&mut self, world: &World<P>, group: usize, findings: &mut Findings)
    where
        Q: Quorums<P>,
    {
        let log = prevailing(world, self.promises.groups[group].iter().copied());
        let before = std::mem::replace(&mut self.ends[group], log.position());
        let (primary, healthy_for) = (before.term.primary, self.promises.healthy_for(world, world.now()));
        let name = &world.info(primary).name;
        if before.offset == 0 {
            return;
        }
        if log.position().term != before.term {
            self.last_failover = world.now();
            self.has_judged_failover |= !world.is_up(primary);
            if healthy_for > self.promises.recovery && all_up(world) {
                findings
                    .violated(&STABLE, text!("{name} was replaced, although nothing had gone wrong for {healthy_for}"));
            }
        }
        let healthy_for = healthy_for.min(world.now().since(self.last_failover));
        if healthy_for > self.promises.failover && !world.is_up(primary) && self.quorums.can_replace(world, primary) {
            self.has_judged_failover = true;
            findings.violated(
                &REPLACED,
                text!("{name} has been down for more than {healthy_for}, and is still the primary"),
            );
        }
        let must_refuse = healthy_for > self.promises.detection && self.quorums.must_refuse(world, primary);
        self.was_isolated |= must_refuse && world.is_up(primary);
        let new = log.backlog.iter().rev().take_while(|entry| entry.position > before);
        if let Some(op) = new.filter_map(|entry| entry.change.as_ref()).find_map(P::Contents::op)
            && must_refuse
        {
            findings.violated(
                &REFUSES,
                text!("{name} executed `{op}`, although servers that it needs have been down for {healthy_for}"),
            );
        }
    }
}

impl<P: Replicated, Q: Quorums<P>> Monitor<P> for Liveness<Q> {
    fn claims(&self) -> Vec<Property> {
        vec![SUCCEED, PROMPT, STABLE, REPLACED, REFUSES]
    }

    fn memory(&self) -> Memory<'_, P> {
        Memory::timing()
    }

    fn step(&mut self, world: &World<P>, findings: &mut Findings) {
        if world.now() >= self.look_at || world.changed().iter().any(|node| !world.became_confirmed(*node).is_empty()) {
            self.look_at = world.now() + self.promises.timeout / 4;
            (0..self.ends.len()).for_each(|group| self.look(world, group, findings));
            self.urgent.retain(|_, key| !self.quorums.may_defer(world, *key));
        }
        for event in world.history() {
            if let HistoryEvent::Invoke { id, op, .. } = event
                && self.promises.healthy_for(world, world.now()) > self.promises.recovery
                // The key may move to a group that can serve it while the operation waits.
                && (all_up(world) || self.quorums.can_serve(world, op.key()))
            {
                self.open.insert(*id, op.key());
                if self.urgent.len() < MOST_TIMED && !self.quorums.may_defer(world, op.key()) {
                    self.urgent.insert(*id, op.key());
                }
            }
            self.returned(world, event, findings);
        }
    }

    fn end(&mut self, world: &World<P>, findings: &mut Findings) {
        if !self.has_judged_operation {
            if !is_quick(world, self.promises.timeout) {
                for property in [SUCCEED.name, PROMPT.name, STABLE.name, "work-ends-when-healthy"] {
                    findings.untested(property, "messages or disks were too slow for the timeouts");
                }
            }
            findings.untested(SUCCEED.name, "no operation met a recovered store with enough time for its retries");
        }
        if let Some(began) = self.last_failure {
            Self::note_failure(world, began, findings);
        }
        if self.ends.iter().any(|end| end.offset > 0 && !world.is_up(end.term.primary)) {
            findings.untested(REPLACED.name, "a primary was down at the end, and had not been replaced");
        } else if !self.has_judged_failover {
            findings.untested(REPLACED.name, "no active primary was replaced while it was down");
        }
        if !self.was_isolated || world.stats().note(REFUSALS.name) == 0 {
            findings.untested(REFUSES.name, "under these settings and faults, no primary had to refuse");
        }
    }
}
