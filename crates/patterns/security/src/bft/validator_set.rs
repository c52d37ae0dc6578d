//! Who the validators are: their voting power, their turns as proposer, and what is wrong with them.

use super::message::{Height, Round, Statement};
use super::{Bug, Config};
use faultlab_scenario::kit::identity::{Identity, Signed};
use std::sync::Arc;

/// How a validator behaves.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Conduct {
    /// One node follows the protocol.
    Correct,
    /// Byzantine: two nodes follow the protocol with the same key, and so contradict each other.
    Twins,
    /// An honest operator runs a second node, in case the first one fails.
    Standby,
    /// Byzantine: it sends nothing.
    Silent,
}

/// What all nodes know about the validators.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct ValidatorSet {
    powers: Arc<[u32]>,
    /// The proposers of one full rotation.
    pub(super) rotation: Arc<[Identity]>,
    /// The least power that makes a quorum.
    pub(super) quorum: u32,
    /// See [`Bug::CountsMessages`].
    counts_messages: bool,
}

impl ValidatorSet {
    /// The set of these settings, without their bug: what an observer knows.
    pub fn new(config: &Config) -> Self {
        let powers: Arc<[u32]> = (0..config.validators).map(|index| config.power(Identity(index))).collect();
        let total: u32 = powers.iter().sum();
        Self { rotation: rotation(&powers), powers, quorum: total * 2 / 3 + 1, counts_messages: false }
    }

    /// The same as the validators' code computes it.
    pub(super) fn with_bug(config: &Config) -> Self {
        let mut set = Self::new(config);
        if config.has(Bug::SmallQuorum) {
            let faulty = (set.total() - 1) / 3;
            set.quorum = 2 * faulty + 1;
        }
        set.counts_messages = config.has(Bug::CountsMessages);
        set
    }

    /// The power of all validators.
    pub fn total(&self) -> u32 {
        self.rotation.len() as u32
    }

    /// The power of these validators, which are all different.
    pub fn power(&self, validators: impl IntoIterator<Item = Identity>) -> u32 {
        validators.into_iter().map(|validator| self.powers[validator.index()]).sum()
    }

    /// Who proposes in this round. Each height and each round moves the rotation on by one.
    pub fn proposer(&self, height: Height, round: Round) -> Identity {
        self.rotation[(height as usize - 1 + round as usize) % self.rotation.len()]
    }

    /// Whether the signers of these statements have more than two thirds of the power. The statements are in the order of their signers.
    pub fn is_quorum<'s>(&self, statements: impl Iterator<Item = &'s Signed<Statement>>) -> bool {
        let mut power = 0;
        let mut previous = None;
        for signer in statements.map(Signed::signer) {
            if previous != Some(signer) || self.counts_messages {
                power += self.powers[signer.index()];
            }
            previous = Some(signer);
        }
        power >= self.quorum
    }
}

/// CometBFT's weighted round robin. Every priority grows by its validator's power. The highest one proposes, and falls by the total.
fn rotation(powers: &[u32]) -> Arc<[Identity]> {
    let total: u32 = powers.iter().sum();
    let mut priorities = vec![0_i64; powers.len()];
    let next = |_| {
        let mut highest = 0;
        for (index, power) in powers.iter().enumerate() {
            priorities[index] += i64::from(*power);
            if priorities[index] > priorities[highest] {
                highest = index;
            }
        }
        priorities[highest] -= i64::from(total);
        Identity(highest as u32)
    };
    (0..total).map(next).collect()
}
