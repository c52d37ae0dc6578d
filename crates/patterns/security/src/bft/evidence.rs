//! What signed statements prove against their signers. It takes no trust in any node.

use super::Config;
use super::log::Log;
use super::message::{Height, Statement, Step};
use super::validator_set::ValidatorSet;
use faultlab_scenario::kit::identity::{Identity, Signed};
use std::fmt;

/// The two ways to cause a fork.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Offence {
    /// Two statements for one slot.
    Equivocation,
    /// A prevote against the signer's own lock, without a polka that frees it.
    Amnesia,
}

/// Two statements that no correct validator signs both.
#[derive(Clone, Debug)]
pub(super) struct Conviction {
    pub(super) offence: Offence,
    pub(super) first: Signed<Statement>,
    pub(super) second: Signed<Statement>,
}

impl Conviction {
    pub(super) fn validator(&self) -> Identity {
        self.first.signer()
    }
}

impl fmt::Display for Conviction {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} signed {:?} and {:?}", name(self.validator()), self.first.value(), self.second.value())?;
        match self.offence {
            Offence::Equivocation => Ok(()),
            Offence::Amnesia => f.write_str(", with no quorum of prevotes for that block in between"),
        }
    }
}

/// The name of a validator, and of its first node.
pub(super) fn name(validator: Identity) -> String {
    format!("v{}", validator.0 + 1)
}

/// All statements that any node has stored.
pub(super) struct Evidence {
    pub(super) set: ValidatorSet,
    pub(super) log: Log,
}

impl Evidence {
    pub(super) fn new(config: &Config) -> Self {
        Self { set: ValidatorSet::new(config), log: Log::default() }
    }

    /// Adds a statement, and tells whether it is new.
    pub(super) fn add(&mut self, signed: &Signed<Statement>) -> bool {
        let is_new = !self.log.contains(signed);
        if is_new {
            self.log.insert(*signed);
        }
        is_new
    }

    /// What this statement proves, together with an earlier one of its signer.
    pub(super) fn against(&self, second: &Signed<Statement>) -> Option<Conviction> {
        let convict = |offence, first: &Signed<Statement>| Conviction { offence, first: *first, second: *second };
        let is_own = |first: &&Signed<Statement>| first.signer() == second.signer();
        if let Some(first) = self.log.at(second.slot()).iter().filter(is_own).find(|first| *first != second) {
            return Some(convict(Offence::Equivocation, first));
        }
        if second.step != Step::Prevote || second.block.is_none() {
            return None;
        }
        let has_polka = |round| self.log.has_quorum(&self.set, (second.height, round, Step::Prevote), second.block);
        let mut locks = self.locks_before(second);
        let broken = locks.find(|lock| lock.block != second.block && !(lock.round..second.round).any(has_polka))?;
        Some(convict(Offence::Amnesia, broken))
    }

    /// The precommits for a block that the signer of a vote has made in earlier rounds of its height.
    pub(super) fn locks_before(&self, vote: &Signed<Statement>) -> impl Iterator<Item = &Signed<Statement>> {
        let earlier = self.log.of_height(vote.height).take_while(|it| it.round < vote.round);
        earlier.filter(|it| it.signer() == vote.signer() && it.step == Step::Precommit && it.block.is_some())
    }

    /// All that the statements of a height prove.
    pub(super) fn convictions(&self, height: Height) -> Vec<Conviction> {
        self.log.of_height(height).filter_map(|signed| self.against(signed)).collect()
    }
}
