//! What the control plane does while nothing goes wrong: one operator leads, clusters get further, and no node repeats anything.
//!
//! Timeouts and new lists mend nearly every mistake in the end, so the bounds here leave no room for them. They apply once every broken
//! watch has been noticed, and only while the network is fast enough for the timeouts of the scenario.

use super::super::catalog::{Catalog, Event};
use super::super::controller::Operator;
use super::super::message::{Change, Msg, STORE};
use super::super::object::Key;
use super::super::{Config, Load, Trigger};
use super::convergence::{CONVERGES, Convergence, READY, unfinished};
use super::copies::{self, Copies};
use super::rules;
use super::traffic::Traffic;
use super::work::{self, Work};
use faultlab_check::{Findings, Monitor, Property};
use faultlab_core::engine::{LocalTime, NodeId, Span, Time};
use faultlab_core::sim::World;
use faultlab_core::text;

const LED: Property = Property::always(
    "an-operator-leads",
    "While nothing goes wrong, an operator gets the lease within a bound, and keeps it",
    "Without a leader no cluster changes.",
);
pub(super) const FRUGAL: Property = Property::always(
    "no-needless-work",
    "While nothing goes wrong, nodes keep their API server and their watches, and users need no retry",
    "Retries and lists hide a broken watch, and overload the store.",
);

/// How long this time may take on a slow clock.
pub(super) fn slowly(span: Span) -> Span {
    span + span / 4
}

/// How long an unfinished cluster may go without a change, besides the delays of messages.
fn longest_step(config: &Config) -> Span {
    // The copies of the operator and of a host may each wait for two bookmarks.
    slowly(config.start.max.max(config.stop.max) + config.work.times(2) + config.bookmarks.times(4))
}

fn leads(world: &World<Msg>, node: NodeId) -> bool {
    world.is_up(node) && world.actor::<Operator>(node).is_some_and(|it| it.leads(world.steady_clock(node)))
}

/// Follows the copies and the operators, and judges liveness.
pub(in super::super) struct Liveness {
    pub(super) config: Config,
    pub(super) nodes: [Vec<NodeId>; 3],
    store: Catalog,
    pub(super) copies: Copies,
    work: Work,
    pub(super) traffic: Traffic,
    convergence: Convergence,
    /// The last change of anything but the lease, and when the lease last changed hands or lapsed.
    pub(super) changed: Time,
    elected: Time,
    /// The last look, what the clocks showed then, and when one last was too wrong.
    looked: Time,
    clocks: Vec<LocalTime>,
    drifted: Time,
    look_at: Time,
    /// Whether the store has lost changes that other nodes may have seen. Only convergence is judged then.
    void: bool,
    /// What the run has exercised.
    has_finished_cluster: bool,
    has_judged_copies: bool,
    has_judged_leader: bool,
}

impl Liveness {
    pub(in super::super) fn new(config: &Config, load: &Load) -> Self {
        let zero = Time::ZERO;
        Self {
            config: config.clone(),
            nodes: config.nodes(),
            store: Catalog::default(),
            copies: Copies::new(config),
            work: Work::new(config),
            traffic: Traffic::default(),
            convergence: Convergence::new(config, load),
            changed: zero,
            elected: zero,
            looked: zero,
            clocks: Vec::new(),
            drifted: zero,
            look_at: zero,
            void: false,
            has_finished_cluster: false,
            has_judged_copies: false,
            has_judged_leader: false,
        }
    }

    fn note(&mut self, event: &Event, now: Time, findings: &mut Findings) {
        self.copies.note(event, &self.store, now);
        self.store.apply(event, 0);
        self.traffic.changed = now;
        if let Some(cluster) = event.object.key.cluster() {
            self.changed = now;
            let is_finished = self.convergence.follow(cluster, event, &self.store, now, findings);
            self.work.note(cluster, is_finished, &self.store);
            // A deleted cluster is as wished too, but does not show that a member can become ready.
            self.has_finished_cluster |= is_finished && self.store.get(Key::Cluster(cluster)).is_some();
        } else if event.object.lease().is_some_and(|lease| lease.renewals == 0) {
            self.elected = now;
        }
    }

    /// Since when nothing has gone wrong, and no clock was wrong by more than a sixth.
    fn since(&mut self, world: &World<Msg>) -> Option<Time> {
        let (healed, now) = (world.fault_free_since()?, world.now());
        let span = now.since(std::mem::replace(&mut self.looked, now));
        self.clocks.resize(world.len(), LocalTime::default());
        for (node, clock) in world.ids().zip(&mut self.clocks) {
            let shown = world.steady_clock(node);
            if !(span - span / 6..=span + span / 6).contains(&shown.since(std::mem::replace(clock, shown))) {
                self.drifted = now;
            }
        }
        Some(healed.max(self.drifted))
    }

    fn look(&mut self, world: &World<Msg>, findings: &mut Findings) -> Option<()> {
        let healed = self.since(world)?;
        let (config, now, delays) = (&self.config, world.now(), world.slowest().times(12));
        let down = self.nodes.each_ref().map(|nodes| nodes.iter().filter(|node| !world.is_up(**node)).count() as u64);
        let patience = config.timeout.min(config.renew_every()).min(config.silence - slowly(slowly(config.bookmarks)));
        let can_work = world.is_up(STORE) && down[0] < config.api_servers.into() && delays < patience;
        if !can_work || now < healed + delays || world.ids().any(|node| world.waiting(node) > 0) {
            return None;
        }
        let has_lists = self.copies.have_lists(healed, delays, world, findings);
        // A node may try each server that is down, and a late message may end the watch that it has just opened.
        let attempt = slowly(config.silence.max(config.timeout).max(config.renew_every())) + delays;
        let settled = if healed == Time::ZERO {
            self.copies.listed + delays
        } else {
            healed.max(self.copies.listed) + attempt.times(2 + 2 * down[0])
        };
        if !has_lists || now < settled {
            return None;
        }
        // The copy of an old message may come at any time, and end a watch.
        let kinds = world.stats().kinds();
        let repeated = kinds.get("watch").is_some_and(|counts| counts.duplicated > 0);
        let broken = if repeated { attempt.times(1 + down[0]) } else { Span::ZERO };
        self.copies.look(settled, delays + broken, config, world, findings);
        self.has_judged_copies = true;
        let elected = settled + slowly(config.lease + config.renew_every().times(2)) + delays;
        let is_led = self.nodes[1].iter().any(|node| leads(world, *node));
        // The store refuses the copy of a renewal. If that answer comes first several times in a row, the leader stops for a moment.
        let may_lapse = kinds.get("write").is_some_and(|counts| counts.duplicated > 0);
        if may_lapse && !is_led {
            self.elected = now;
        }
        let is_due = now > elected && !may_lapse;
        self.has_judged_leader |= (is_led || is_due) && !may_lapse && down[1] < config.operators.into();
        if down[1] < config.operators.into() && is_due && (!is_led || self.elected > elected) {
            findings.violated(&LED, text!("nothing has gone wrong since {healed}, and no operator has kept the lease"));
        }
        let pretends =
            |node: &&NodeId| world.is_up(**node) && world.node(**node).role() == "leader" && !leads(world, **node);
        if let Some(node) = self.nodes[1].iter().find(pretends).filter(|_| is_due) {
            findings.violated(
                &LED,
                text!("{} still has the role of the leader, and its lease has ended", world.info(*node).name),
            );
        }
        let working = (is_led && down[2] == 0 && config.trigger == Trigger::Level).then_some(settled.max(self.elected));
        let since = working.unwrap_or(now).max(self.changed).max(self.work.rests_until);
        if now > since + longest_step(config) + delays.times(4) + broken
            && let Some((_, text)) = unfinished(&self.store)
        {
            findings.violated(&CONVERGES, text!("nothing has gone wrong or changed since {since}, and {text}"));
        }
        let is_exact = kinds.values().all(|counts| counts.duplicated == 0);
        is_exact.then(|| self.count(settled, working, world, findings))
    }
}

impl Monitor<Msg> for Liveness {
    fn claims(&self) -> Vec<Property> {
        vec![CONVERGES, READY, copies::TRUE, copies::FRESH, LED, FRUGAL, work::RULES, rules::JUSTIFIED]
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        if world.changed().contains(&STORE) {
            for change in world.became_confirmed(STORE) {
                if let Change::Commit(event, _) = change {
                    self.void |= event.revision != self.store.revision + 1;
                    if !self.void {
                        rules::judge(event, &self.store, &self.config, findings);
                    }
                    self.note(event, world.now(), findings);
                }
            }
            self.void |= !world.is_up(STORE)
                && world.confirmed(STORE).catalog.revision < self.store.revision.max(self.copies.newest);
        }
        self.convergence.look(&self.store, &self.config, world, findings);
        if self.void {
            return;
        }
        for node in world.acted().iter().filter(|node| **node != STORE) {
            self.copies.follow(*node, self.store.revision, &self.config, world, findings);
            if self.nodes[1].contains(node) && self.config.trigger == Trigger::Level {
                self.work.follow(*node, &self.store, world, findings);
            }
        }
        if world.now() >= self.look_at {
            self.look_at = world.now() + self.config.bookmarks / 2;
            if self.look(world, findings).is_none() {
                self.traffic.forget();
            }
        }
    }

    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        if self.void {
            for property in [copies::FRESH, LED, rules::JUSTIFIED] {
                findings.untested(property.name, "the store lost changes, which suspends it");
            }
        }
        if !self.has_judged_copies {
            findings
                .untested(copies::FRESH.name, "no healthy period was long enough, with delays that suit the timeouts");
        } else if self.copies.lag_by(longest_step(&self.config), world) {
            findings.untested(copies::FRESH.name, "the run ended while a copy was far behind the store");
        }
        if !self.has_judged_leader {
            findings
                .untested(LED.name, "no operator led in a healthy period with short delays and no duplicated writes");
        } else if !self.nodes[1].iter().any(|node| leads(world, *node)) {
            findings.untested(LED.name, "the run ended while no operator led");
        }
        let step = longest_step(&self.config);
        let is_stalled =
            world.now().since(self.changed) > step || self.convergence.has_waited(step.times(2), world.now());
        if unfinished(&self.store).is_some() && (is_stalled || !self.has_finished_cluster) {
            findings.untested(CONVERGES.name, "the run ended while a cluster was not in its desired state");
        }
    }
}
