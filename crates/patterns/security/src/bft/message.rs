//! What validators sign and send, and what they keep on their disks.

use faultlab_core::actor::{Durable, Protocol};
use faultlab_scenario::kit::identity::Signed;
use std::fmt;
use std::sync::Arc;

/// The number of a block in the chain, from 1.
pub type Height = u32;
/// The number of an attempt to agree on one block, from 0.
pub type Round = u32;

/// A block, known by its hash.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Block(pub u32);

impl fmt::Debug for Block {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "#{:06x}", self.0)
    }
}

/// The three steps of a round.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Step {
    /// One validator proposes a block.
    Propose,
    /// All say whether they can accept it.
    Prevote,
    /// All say whether they have seen a quorum of prevotes for it.
    Precommit,
}

impl Step {
    /// The name of the step's message.
    pub fn word(self) -> &'static str {
        match self {
            Self::Propose => "proposal",
            Self::Prevote => "prevote",
            Self::Precommit => "precommit",
        }
    }
}

/// A height, a round and a step. A correct validator signs at most one statement for each.
pub type Slot = (Height, Round, Step);

/// A proposal or a vote.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Statement {
    pub height: Height,
    pub round: Round,
    pub step: Step,
    /// The block; `None` is a vote for nil.
    pub block: Option<Block>,
    /// In a proposal: the earlier round in which the block had a quorum of prevotes.
    pub valid_round: Option<Round>,
}

impl Statement {
    /// Where it belongs.
    pub fn slot(&self) -> Slot {
        (self.height, self.round, self.step)
    }
}

impl fmt::Debug for Statement {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} h{} r{} ", self.step.word(), self.height, self.round)?;
        match self.block {
            Some(block) => write!(f, "{block:?}")?,
            None => f.write_str("nil")?,
        }
        self.valid_round.map_or(Ok(()), |round| write!(f, " valid in r{round}"))
    }
}

/// The proof that a block is committed: a quorum of precommits from one round.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Certificate {
    pub height: Height,
    /// The round of the precommits.
    pub round: Round,
    pub block: Block,
    /// The precommits, in the order of their signers.
    pub precommits: Arc<[Signed<Statement>]>,
}

impl fmt::Debug for Certificate {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "h{} r{} {:?} with {} precommits", self.height, self.round, self.block, self.precommits.len())
    }
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub enum Msg {
    /// A proposal, a prevote or a precommit, from its signer to all.
    Says(Signed<Statement>),
    /// The sender is still at this height, and relays all that it has seen there.
    Gossip(Height, Arc<[Signed<Statement>]>),
    /// The next blocks, for a validator that is behind.
    Commit(Vec<Certificate>),
    /// To a remote signer: sign this.
    Sign(Statement),
    /// From the remote signer: what it has signed for that slot.
    Signature(Signed<Statement>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// No acceptable proposal came.
    Propose,
    /// A quorum has prevoted, but not for one block.
    Prevote,
    /// A quorum has precommitted, but not for one block.
    Precommit,
    /// The pause after a block is over.
    Commit,
    /// The height takes long, so messages may have been lost.
    Gossip,
}

/// A block, and the round in which it had a quorum of prevotes. Tendermint calls such a quorum a polka.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Polka {
    pub round: Round,
    pub block: Block,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    /// The committed blocks.
    pub chain: Vec<Certificate>,
    /// The write-ahead log: all statements about later heights.
    pub log: Vec<Signed<Statement>>,
    /// The node's last signature. It signs only for later slots.
    pub last_signed: Option<Signed<Statement>>,
    /// The last block that it has precommitted at this height.
    pub lock: Option<Polka>,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Change {
    /// A statement has arrived.
    Log(Signed<Statement>),
    /// The node has signed one. A precommit for a block locks it.
    Sign(Signed<Statement>),
    /// A remote signer has signed one. It keeps neither a log nor a lock.
    SignRemotely(Signed<Statement>),
    Commit(Certificate),
}

impl Change {
    pub fn statement(&self) -> Option<&Signed<Statement>> {
        match self {
            Self::Log(signed) | Self::Sign(signed) | Self::SignRemotely(signed) => Some(signed),
            Self::Commit(_) => None,
        }
    }
}

impl Durable for Disk {
    type Write = Change;

    fn apply(&mut self, change: &Change) {
        match change {
            Change::Log(signed) => self.log.push(*signed),
            Change::Sign(signed) => {
                self.log.push(*signed);
                self.last_signed = Some(*signed);
                if let (Step::Precommit, Some(block)) = (signed.step, signed.block) {
                    self.lock = Some(Polka { round: signed.round, block });
                }
            }
            Change::SignRemotely(signed) => self.last_signed = Some(*signed),
            Change::Commit(certificate) => {
                self.chain.push(certificate.clone());
                self.log.retain(|signed| signed.height > certificate.height);
                self.lock = None;
            }
        }
    }
}

/// The bytes of a signed statement.
const STATEMENT: usize = 128;

impl Protocol for Msg {
    type Timer = Timer;
    type Op = ();
    type Ret = ();
    type Disk = Disk;

    const HAS_PHASES: bool = true;

    fn kind(&self) -> &'static str {
        match self {
            Self::Says(signed) => signed.step.word(),
            Self::Gossip(..) => "gossip",
            Self::Commit(_) => "commit",
            Self::Sign(_) | Self::Signature(_) => "signer",
        }
    }

    fn kinds() -> Vec<&'static str> {
        vec!["proposal", "prevote", "precommit", "gossip", "commit", "signer"]
    }

    fn size(&self) -> u32 {
        let statements = match self {
            Self::Gossip(_, statements) => statements.len().max(1),
            Self::Commit(certificates) => certificates.iter().map(|certificate| certificate.precommits.len()).sum(),
            _ => 1,
        };
        u32::try_from(statements * STATEMENT).unwrap_or(u32::MAX)
    }

    fn phase(&self) -> Option<u64> {
        let Self::Says(signed) = self else { return None };
        Some((u64::from(signed.height) << 32) + u64::from(signed.round) * 3 + signed.step as u64)
    }
}
