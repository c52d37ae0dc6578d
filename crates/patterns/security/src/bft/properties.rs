//! What Tendermint promises about blocks and blame. The monitor reads only what has become durable.

use super::Config;
use super::evidence::{Evidence, Offence, name};
use super::message::{Certificate, Change, Height, Msg, Statement, Step};
use super::validator::Validator;
use super::validator_set::Conduct;
use faultlab_check::{Findings, Monitor, Property, Remark};
use faultlab_core::engine::ordered::OrderedSet;
use faultlab_core::engine::printable::count;
use faultlab_core::engine::{NodeId, Span, Text, Time};
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_scenario::kit::identity::{Identity, Signed};

const AGREEMENT: Property = Property::always(
    "agreement",
    "No two honest validators commit different blocks at one height",
    "A committed block is final. This holds while less than a third of the voting power is Byzantine.",
);
const VALIDITY: Property = Property::always(
    "validity",
    "A committed block was proposed, in its round, by the proposer of that round",
    "Otherwise validators could agree on a block that none of them has checked.",
);
const SIGNS_ONCE: Property = Property::always(
    "no-double-signing",
    "No honest validator signs two statements for one height, round and step",
    "Two such signatures are evidence of equivocation. A chain with slashing takes the validator's stake for them.",
);
const KEEPS_LOCKS: Property = Property::always(
    "no-false-blame",
    "The signed votes never convict a correct validator of breaking its lock",
    "After a fork, a vote against one's own lock counts as guilt.",
);
const ACCOUNTABLE: Property = Property::always(
    "forks-are-accountable",
    "After a fork, the signed votes convict at least a third of the voting power",
    "Agreement cannot hold against so many liars, but they cannot hide.",
);
const COMMITTED: Property = Property::sometimes(
    "a-block-is-committed",
    "A block is committed",
    "Validators that commit nothing never disagree.",
);

/// Compares the chains of the honest validators, and collects the evidence against all.
pub(super) struct Safety {
    config: Config,
    evidence: Evidence,
    /// For each height the first commit, and its node.
    chain: Vec<(Certificate, NodeId)>,
    /// The height of the first fork. What follows it is not judged.
    fork: Option<Height>,
    convicted: OrderedSet<Identity>,
    last_commit: Time,
    longest_stall: Span,
    /// Whether two honest validators have committed at one height.
    has_compared: bool,
    has_honest_signature: bool,
    /// Whether a correct validator has prevoted in a later round than that of its lock.
    has_locked_prevote: bool,
}

impl Safety {
    pub(super) fn new(config: &Config) -> Self {
        Self {
            config: config.clone(),
            evidence: Evidence::new(config),
            chain: Vec::new(),
            fork: None,
            convicted: OrderedSet::new(),
            last_commit: Time::ZERO,
            longest_stall: Span::ZERO,
            has_compared: false,
            has_honest_signature: false,
            has_locked_prevote: false,
        }
    }

    fn examine(&mut self, signed: &Signed<Statement>, findings: &mut Findings) {
        let conduct = self.config.conduct(signed.signer());
        self.has_honest_signature |= matches!(conduct, Conduct::Correct | Conduct::Standby);
        if !self.has_locked_prevote && conduct == Conduct::Correct && signed.step == Step::Prevote {
            self.has_locked_prevote = self.evidence.locks_before(signed).next().is_some();
        }
        let Some(conviction) = self.evidence.against(signed) else { return };
        // After a fork it has those who are to blame for that.
        if self.fork.is_none() {
            self.convicted.insert(conviction.validator());
        }
        match (conviction.offence, conduct) {
            (Offence::Equivocation, Conduct::Correct | Conduct::Standby) => {
                findings.violated(&SIGNS_ONCE, conviction.to_string());
            }
            (Offence::Amnesia, Conduct::Correct) => findings.violated(&KEEPS_LOCKS, conviction.to_string()),
            _ => {}
        }
    }

    fn commit(&mut self, world: &World<Msg>, node: NodeId, certificate: &Certificate, findings: &mut Findings) {
        let Certificate { height, round, block, .. } = *certificate;
        let node_name = |node| &world.info(node).name;
        let proposer = self.evidence.set.proposer(height, round);
        let slot = (height, round, Step::Propose);
        if !self.evidence.log.votes(slot, Some(block)).any(|proposal| proposal.signer() == proposer) {
            let text = text!("{} commits block {block:?}, which {} did not propose", node_name(node), name(proposer));
            findings.violated(&VALIDITY, text);
        }
        if self.fork.is_some() {
            return;
        }
        let first = self.chain.get(height as usize - 1);
        self.has_compared |= first.is_some_and(|(first, other)| *other != node || first.block != block);
        match first {
            None => {
                findings.reached(&COMMITTED);
                self.chain.push((certificate.clone(), node));
                self.longest_stall = self.longest_stall.max(world.now().since(self.last_commit));
                self.last_commit = world.now();
            }
            Some((first, other)) if first.block != block => {
                let (other, node) = (node_name(*other), node_name(node));
                let text = text!(
                    "at height {height}, {other} commits block {:?} and {node} commits block {block:?}",
                    first.block
                );
                findings.violated(&AGREEMENT, text);
                self.blame(height, findings);
            }
            Some(_) => {}
        }
    }

    fn blame(&mut self, height: Height, findings: &mut Findings) {
        self.fork = Some(height);
        self.convicted = self.evidence.convictions(height).iter().map(|conviction| conviction.validator()).collect();
        if self.convicted_power() * 3 < self.evidence.set.total() {
            findings.violated(&ACCOUNTABLE, text!("height {height} has forked, and {}", self.verdict()));
        }
    }

    fn convicted_power(&self) -> u32 {
        self.evidence.set.power(self.convicted.iter().copied())
    }

    fn verdict(&self) -> Text {
        if self.convicted.is_empty() {
            return text!("the signed votes convict no validator");
        }
        let names: Vec<_> = self.convicted.iter().map(|validator| name(*validator)).collect();
        let (power, total) = (self.convicted_power(), self.evidence.set.total());
        text!("the signed votes convict {}, with {power} of {total} units of power", names.join(", "))
    }
}

impl Monitor<Msg> for Safety {
    fn claims(&self) -> Vec<Property> {
        vec![AGREEMENT, VALIDITY, SIGNS_ONCE, KEEPS_LOCKS, ACCOUNTABLE, COMMITTED]
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        for node in world.changed() {
            // The first nodes are the validators. Twins, standbys and signers follow.
            let is_honest = node.0 < self.config.validators && self.config.conduct(Identity(node.0)) != Conduct::Twins;
            for change in world.became_confirmed(*node) {
                if let Some(signed) = change.statement().filter(|signed| self.evidence.add(signed)) {
                    self.examine(signed, findings);
                } else if let (Change::Commit(certificate), true) = (change, is_honest) {
                    self.commit(world, *node, certificate, findings);
                }
            }
        }
    }

    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        if self.chain.is_empty() {
            findings.untested(AGREEMENT.name, "no block was committed");
        } else if !self.has_compared {
            findings.untested(AGREEMENT.name, "only one honest validator committed blocks");
        }
        if !self.has_honest_signature {
            findings.untested(SIGNS_ONCE.name, "no honest validator signed anything");
        }
        if !self.has_locked_prevote {
            findings.untested(KEEPS_LOCKS.name, "no correct validator prevoted while it was locked on a block");
        }
        let blocks = self.fork.map_or(self.chain.len(), |height| height as usize - 1);
        let failed: u64 = self.chain[..blocks].iter().map(|(certificate, _)| u64::from(certificate.round)).sum();
        let last_wait = if self.fork.is_some() { Span::ZERO } else { world.now().since(self.last_commit) };
        if !self.chain.is_empty() && last_wait > self.longest_stall.max(self.config.timeout_commit).times(2) {
            findings.untested("the-chain-grows", "the run ended while the chain was stalled");
        }
        let stall_ms = self.longest_stall.max(last_wait).as_nanos() / 1_000_000;
        let stall = Span::from_millis(stall_ms);
        let positions = world.ids().filter_map(|node| Some(world.actor::<Validator>(node)?.position()));
        let open = positions.filter(|(height, _)| *height as usize > blocks).map(|(_, round)| round).max();
        let since = match open.unwrap_or(0) {
            0 => String::new(),
            rounds => format!(" and {rounds} more at the next height"),
        };
        let text = match self.fork {
            Some(_) => format!("height {blocks} before the fork, after {}", count(failed, "failed round")),
            None if self.chain.is_empty() => format!("no block was committed in {stall}"),
            None => format!(
                "height {blocks}, after {}{since}; the longest time without a block was {stall}",
                count(failed, "failed round")
            ),
        };
        let counts = [("blocks", blocks as u64), ("failed_rounds", failed), ("stall_ms", stall_ms)];
        findings.remark(Remark::new("Chain", text).with_counts(counts));
        if self.fork.is_some() || self.config.has_second_nodes() || !self.convicted.is_empty() {
            let fork = self.fork.map_or("no fork".to_owned(), |height| format!("a fork at height {height}"));
            let counts = [("forks", u64::from(self.fork.is_some())), ("convicted", self.convicted.len() as u64)];
            findings.remark(Remark::new("Blame", format!("{fork}; {}", self.verdict())).with_counts(counts));
        }
    }
}
