//! A run in plain words: who lies, why a block takes long, and what the signatures prove. A height is told as the number of a block.

use super::evidence::{Conviction, Evidence, Offence};
use super::message::{self, Block, Certificate, Change, Height, Msg, Round, Timer};
use super::validator::Validator;
use super::validator_set::Conduct;
use super::{Config, NIL_PREVOTES};
use faultlab_core::actor::{Actor, Input};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::engine::{NodeId, Text, Time};
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_scenario::drawing::Step;
use faultlab_scenario::kit::identity::Identity;
use faultlab_scenario::{Narrator, finished_exchange};

/// What makes a block take long.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Delay {
    NoProposal,
    Locked,
    TooFewVotes { power: u32 },
    NewRound,
}

/// A node after its last step.
#[derive(Default)]
struct Seen {
    position: (Height, Round),
    is_locked: bool,
    /// Where it lacks votes, and how much power it has heard.
    shortage: Option<((Height, Round), u32)>,
    short_since: Time,
    rollbacks: u32,
}

pub(super) struct Story {
    config: Config,
    evidence: Evidence,
    nodes: OrderedMap<NodeId, Seen>,
    /// Many nodes meet the same delay. Only the first one is a key event.
    delays: OrderedSet<(Height, Round, Delay)>,
    nil_prevotes: u64,
    /// The first honest commit at each height.
    chain: OrderedMap<Height, (Block, NodeId)>,
    offenders: OrderedSet<(Height, Identity)>,
    has_forked: bool,
}

impl Story {
    pub(super) fn new(config: &Config) -> Self {
        Self {
            config: config.clone(),
            evidence: Evidence::new(config),
            nodes: OrderedMap::new(),
            delays: OrderedSet::new(),
            nil_prevotes: 0,
            chain: OrderedMap::new(),
            offenders: OrderedSet::new(),
            has_forked: false,
        }
    }

    fn introduce(&self, node: NodeId, step: &mut Step) {
        // The validators are followed by their second nodes, in the same order.
        let first = NodeId(node.0.checked_sub(self.config.validators).unwrap_or(node.0));
        match self.config.conduct(Identity(first.0)) {
            Conduct::Twins if node == first => step.trouble(node, Some("liar with a twin")),
            Conduct::Twins => {
                step.trouble(node, Some(text!("lying twin of {first}")));
                step.key(text!(
                    "{first} is a liar. Its twin {node} signs with the same key, so it can vote both ways."
                ));
            }
            Conduct::Silent if node == first => step.trouble(node, Some("sends nothing")),
            _ => {}
        }
    }

    fn tell_delay(&mut self, (height, round): (Height, Round), delay: Delay, sentence: Text, step: &mut Step) {
        if self.delays.insert((height, round, delay)) { step.key(sentence) } else { step.routine(sentence) }
    }

    fn follow_validator(
        &mut self,
        node: NodeId,
        validator: &Validator,
        input: &Input<Msg>,
        world: &World<Msg>,
        step: &mut Step,
    ) {
        let position @ (height, round) = validator.position();
        let proposer = NodeId(self.evidence.set.proposer(height, round).0);
        let is_locked = validator.role() == "locked";
        let seen = self.nodes.entry(node).or_default();
        let before = std::mem::replace(&mut seen.position, position);
        let was_locked = std::mem::replace(&mut seen.is_locked, is_locked) && before.0 == height;
        let nil_prevotes = std::mem::replace(&mut self.nil_prevotes, world.stats().note(NIL_PREVOTES.name));
        let shortage = validator.power_short_of_quorum().map(|power| (position, power));
        if std::mem::replace(&mut seen.shortage, shortage) != shortage {
            seen.short_since = world.now();
        }
        if *input == Input::Start {
            if std::mem::replace(&mut seen.rollbacks, world.rollbacks(node)) < seen.rollbacks {
                step.key(text!("{node} restarts without writes that its disk had confirmed. It may have forgotten what it has signed and committed."));
            }
            return;
        }
        if height > before.0 {
            step.routine(text!("{node} commits block {}. Next it is the turn of {proposer} to propose.", height - 1));
        } else if round > before.1 {
            let sentence = text!(
                "{node} has no agreement on block {height} yet, and begins round {round}. It is the turn of {proposer} to propose."
            );
            self.tell_delay(position, Delay::NewRound, sentence, step);
        }
        if self.nil_prevotes > nil_prevotes && *input == Input::Timer(Timer::Propose) {
            let sentence = text!(
                "{node} gets no acceptable proposal from {proposer} in time, and votes for no block in round {round}."
            );
            self.tell_delay(position, Delay::NoProposal, sentence, step);
        } else if self.nil_prevotes > nil_prevotes {
            let sentence =
                text!("{node} is locked on another block, so it refuses the proposal of {proposer} in round {round}.");
            self.tell_delay(position, Delay::Locked, sentence, step);
        }
        if is_locked && !was_locked {
            step.routine(text!("{node} counts enough prevotes for a proposal for block {height}, and locks on it."));
        }
        if *input == Input::Timer(Timer::Gossip) {
            self.tell_shortage(node, world, step);
        }
    }

    fn tell_shortage(&mut self, node: NodeId, world: &World<Msg>, step: &mut Step) {
        let seen = self.nodes.entry(node).or_default();
        // For a round trip, the votes may just be on their way.
        let patience = self.config.gossip.max(world.slowest_ever().times(2));
        if let Some(((height, round), power)) = seen.shortage
            && world.now().since(seen.short_since) >= patience
            && self.delays.insert((height, round, Delay::TooFewVotes { power }))
        {
            let total = self.evidence.set.total();
            step.key(text!("{node} is stuck at block {height}. It has votes with {power} of {total} units of voting power, and needs more than two thirds."));
        }
    }

    fn tell_offence(&mut self, conviction: &Conviction, step: &mut Step) {
        let message::Statement { height, round, .. } = *conviction.second;
        if !self.offenders.insert((height, conviction.validator())) {
            return;
        }
        let node = NodeId(conviction.validator().0);
        let sentence = match (conviction.offence, conviction.second.step) {
            (Offence::Amnesia, _) => text!(
                "{node} has voted against its own lock in round {round} of block {height}. Its signatures prove it."
            ),
            (_, message::Step::Propose) => text!(
                "The key of {node} has signed two different proposals in round {round} of block {height}. That counts as proof of lying."
            ),
            _ => text!(
                "The key of {node} has signed two different votes in one step of round {round} of block {height}. That counts as proof of lying."
            ),
        };
        // Liars are expected to lie. The damage is that an honest validator looks like one.
        match (self.config.conduct(conviction.validator()), conviction.offence) {
            (Conduct::Correct, _) | (Conduct::Standby, Offence::Equivocation) => {
                step.trouble(node, Some("convicted by its signatures"));
                step.harm(sentence);
            }
            _ => step.key(sentence),
        }
    }

    fn tell_commit(&mut self, node: NodeId, &Certificate { height, block, .. }: &Certificate, step: &mut Step) {
        let is_first = !self.chain.contains_key(&height);
        let (first_block, first) = *self.chain.entry(height).or_insert((block, node));
        if is_first && self.delays.range((height, 0, Delay::NoProposal)..).next().is_some_and(|it| it.0 == height) {
            step.key(match height {
                1 => text!("The chain begins at last: {node} has committed block 1."),
                _ => text!("The chain grows again: {node} has committed block {height}."),
            });
        }
        if first_block != block {
            self.has_forked = true;
            step.harm(text!(
                "The chain has forked: {first} and {node} have committed different versions of block {height}."
            ));
            let convicted: OrderedSet<_> =
                self.evidence.convictions(height).iter().map(Conviction::validator).collect();
            for validator in &convicted {
                step.key(text!("The signed votes convict {} of its part in the fork.", NodeId(validator.0)));
            }
        }
    }
}

impl Narrator<Msg> for Story {
    fn step(&mut self, world: &World<Msg>, step: &mut Step) {
        if let Some((node, exchange)) = finished_exchange(world) {
            if exchange.input == Input::Start && !self.nodes.contains_key(&node) {
                self.introduce(node, step);
            }
            if let Some(validator) = world.actor::<Validator>(node) {
                self.follow_validator(node, validator, &exchange.input, world, step);
            }
        }
        for node in world.changed() {
            let is_honest = node.0 < self.config.validators && self.config.conduct(Identity(node.0)) != Conduct::Twins;
            for change in world.became_confirmed(*node) {
                // Later blocks belong to two chains, and prove nothing about each other.
                if self.has_forked {
                    return;
                }
                if let Some(signed) = change.statement().filter(|signed| self.evidence.add(signed))
                    && let Some(conviction) = self.evidence.against(signed)
                {
                    self.tell_offence(&conviction, step);
                } else if let (Change::Commit(certificate), true) = (change, is_honest) {
                    self.tell_commit(*node, certificate, step);
                }
            }
        }
    }
}
