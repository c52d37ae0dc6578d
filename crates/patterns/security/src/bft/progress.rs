//! Termination: in a fault-free period the chain grows.
//!
//! A chain can stop in two ways. It halts if rounds no longer end, and it is in a livelock if they end without a block.

use super::Config;
use super::evidence::name;
use super::message::{Height, Msg, Round, Timer};
use super::validator::{FANOUT, Validator};
use super::validator_set::{Conduct, ValidatorSet};
use faultlab_check::{Findings, Interest, Monitor, Property};
use faultlab_core::engine::{NodeId, Span, Time};
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_scenario::kit::identity::Identity;

const GROWS: Property = Property::always(
    "the-chain-grows",
    "While nothing goes wrong and correct validators with a quorum run, rounds end, and a block is committed once each has proposed",
    "Tendermint stops rather than forks. It must continue as soon as messages are faster than its timeouts.",
);

/// How many delays of messages, disks and busy nodes a round may take, with the gossip that repairs it.
const DELAYS: u64 = 30;

/// Watches the correct validator that is furthest behind.
pub(super) struct Progress {
    config: Config,
    set: ValidatorSet,
    look_at: Time,
    watch: Option<Watch>,
}

/// What was seen in one fault-free period.
#[derive(Clone, Copy)]
struct Watch {
    since: Time,
    position: (Height, Round),
    moved: Time,
    /// The first round of this height that no earlier fault can have spoilt.
    first_fair: Option<Round>,
}

impl Progress {
    pub(super) fn new(config: &Config) -> Self {
        Self { config: config.clone(), set: ValidatorSet::new(config), look_at: Time::ZERO, watch: None }
    }

    /// How long gossip may take to repair what was lost: a certificate one way, and votes both ways.
    fn repair_time(&self, world: &World<Msg>) -> Span {
        let turns = u64::from(self.config.validators.div_ceil(FANOUT));
        world.on_slowest_clock(self.config.gossip.times(3 * turns)) + world.slowest().times(DELAYS)
    }

    /// The paper's condition for termination. A statement takes three delays: its sync, the network, and the inbox.
    fn timeouts_suffice(&self, world: &World<Msg>, round: Round) -> bool {
        let two_statements = world.slowest().times(6);
        let shortest = |timer| world.on_fastest_clock(self.config.timeout(timer, round));
        let head_start = world.on_slowest_clock(self.config.timeout(Timer::Precommit, round));
        shortest(Timer::Propose) > two_statements + head_start
            && shortest(Timer::Prevote).min(shortest(Timer::Precommit)) > two_statements
    }

    /// `None` if nothing can be demanded now.
    fn look(&self, world: &World<Msg>, findings: &mut Findings) -> Option<Watch> {
        let now = world.now();
        let since = world.fault_free_since().filter(|since| *since <= now)?;
        let runs = |id: &Identity| self.config.conduct(*id) == Conduct::Correct && world.is_up(NodeId(id.0));
        let live: Vec<_> = (0..self.config.validators).map(Identity).filter(runs).collect();
        if self.set.power(live.iter().copied()) < self.set.quorum {
            return None;
        }
        let positions = live.iter().filter_map(|id| Some((world.actor::<Validator>(NodeId(id.0))?.position(), *id)));
        let (position, last) = positions.clone().min()?;
        let (height, round) = position;
        let highest_round = positions.clone().map(|(position, _)| position.1).max()?;

        let same_height = self.watch.filter(|watch| watch.since == since && watch.position.0 == height);
        let mut watch = same_height.unwrap_or(Watch { since, position, moved: now, first_fair: None });
        if watch.position != position {
            watch.position = position;
            watch.moved = now;
        }
        let timers = [Timer::Commit, Timer::Propose, Timer::Prevote, Timer::Precommit];
        let timeouts = timers.iter().fold(Span::ZERO, |sum, timer| sum + self.config.timeout(*timer, highest_round));
        let waited = now.since(watch.moved);
        if waited > world.on_slowest_clock(timeouts) + self.repair_time(world) {
            let text =
                text!("{} has been in round {round} of height {height} for {waited} without any fault", name(last));
            findings.violated(&GROWS, text);
        }

        let is_repaired = now.since(since) > self.repair_time(world) && positions.max()?.0.0 == height;
        // The validators enter the next round at different times, and the one after it together.
        let first = watch.first_fair.unwrap_or(highest_round + 2);
        watch.first_fair = Some(first).filter(|first| is_repaired && self.timeouts_suffice(world, *first));
        let has_proposed = |id: &Identity| (first..round).any(|round| self.set.proposer(height, round) == *id);
        if watch.first_fair.is_some() && self.timeouts_suffice(world, round) && live.iter().all(has_proposed) {
            let rounds = text!("rounds {first} to {} of height {height}", round - 1);
            findings.violated(
                &GROWS,
                text!("every correct validator has proposed in {rounds}, without a fault or a block"),
            );
        }
        Some(watch)
    }
}

impl Monitor<Msg> for Progress {
    fn claims(&self) -> Vec<Property> {
        vec![GROWS]
    }

    fn interest(&self) -> Interest {
        Interest::from_time(self.look_at)
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        if world.now() >= self.look_at {
            self.look_at = world.now() + self.config.gossip;
            self.watch = self.look(world, findings);
        }
    }

    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        // With long timers, no event may have come since the last look.
        let watch = self.watch.or_else(|| self.look(world, findings));
        match watch.map(|watch| watch.position.1) {
            None => findings.untested(GROWS.name, "at the end there was a fault, or no quorum of correct validators"),
            Some(round @ 1..) if !self.timeouts_suffice(world, round) => {
                findings.untested(GROWS.name, "the timeouts are too short for the delays")
            }
            Some(_) => {}
        }
    }
}
