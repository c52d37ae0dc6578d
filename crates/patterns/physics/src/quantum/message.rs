//! What nodes tell each other, and what they do to their hardware.

use faultlab_core::actor::Protocol;
use faultlab_core::engine::LocalTime;
use std::fmt;
use std::ops::BitXor;
use std::sync::Arc;

/// The name of a pair that a link has made. Names are never reused, and ascend with time.
pub type PairId = u64;

/// A Pauli frame: the correction that turns a pair into the agreed Bell state. One bit stands for X, the other for Z.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Frame(pub(super) u8);

impl BitXor for Frame {
    type Output = Self;

    fn bitxor(self, other: Self) -> Self {
        Self(self.0 ^ other.0)
    }
}

impl fmt::Debug for Frame {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(["I", "X", "Z", "Y"][usize::from(self.0)])
    }
}

/// What a herald says about a new pair.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct LinkPair {
    pub(super) id: PairId,
    pub(super) born: LocalTime,
    pub(super) frame: Frame,
}

impl fmt::Debug for LinkPair {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "p{}:{:?}@{}", self.id, self.frame, self.born)
    }
}

/// A node's memories for one link. Link `i` has port `2i` at its left end, and port `2i + 1` at its right end.
pub type Port = usize;

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Herald {
    pub(super) link: usize,
    pub(super) memory: usize,
    /// When the left and the right node prepared the memory. This tells one use of a memory from the next.
    pub(super) prepared: [LocalTime; 2],
    pub(super) pair: LinkPair,
}

/// Bits, one in each byte. Traces show only how many.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Bits(pub(super) Arc<[u8]>);

impl FromIterator<u8> for Bits {
    fn from_iter<I: IntoIterator<Item = u8>>(bits: I) -> Self {
        Self(bits.into_iter().collect())
    }
}

impl fmt::Debug for Bits {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "[{} bits]", self.0.len())
    }
}

/// The messages. Those to and from the environment are local: they stand for a node's own hardware.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub enum Msg {
    /// To the hardware: reset the memories of a port, and emit photons until an attempt succeeds.
    Prepare { port: Port, at: LocalTime },
    /// The detectors of a station have clicked.
    Click(Herald),
    /// From a station to both ends of its link.
    Herald(Herald),
    /// To the hardware: measure the second memory of a port against the first.
    Purify { port: Port },
    /// The outcome of that measurement.
    Parity { port: Port, bit: bool },
    /// To the other end of the link. The purification has succeeded if both ends measured the same bit.
    Purified { kept: LinkPair, spent: PairId, bit: bool },
    /// To the hardware: a Bell measurement of this port and the next.
    Swap { port: Port },
    /// Its outcome; `None` if it failed.
    Measured(Option<Frame>),
    /// From a repeater to all nodes: it has joined these pairs.
    Swapped { left: LinkPair, right: LinkPair, outcome: Frame },
    /// From a repeater to all nodes: its swap has destroyed these pairs.
    Discard { left: LinkPair, right: LinkPair },
    /// An end hands its qubit to the application. It names the pair by its first and last link.
    Deliver { port: Port, name: [PairId; 2], frame: Frame },

    /// Alice starts a block of pulses.
    Transmit,
    /// What an end has sent or measured, for the pulses that Bob detected.
    Pulses { block: u64, bits: Bits, bases: Bits },
    /// Bob announces his bases.
    Bases { block: u64, bases: Bits },
    /// Alice announces hers, and discloses a sample of the sifted bits.
    Sample { block: u64, bases: Bits, sample: Bits },
    /// Bob has found so many errors among the sampled bits.
    Errors { block: u64, errors: u64, sampled: u64 },
    /// Alice discloses `leak` parity bits, and asks for a key of this length. `parities` stands for them: only Bob's decoder reads it.
    Syndrome { block: u64, parities: Bits, leak: u64, length: u64, hash: u64 },
    /// Bob says whether his corrected key has that hash.
    Confirm { block: u64, equal: bool },
    /// An end hands a key to the application.
    Key { block: u64, length: u64, hash: u64 },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// An attempt succeeds on this link, for this memory.
    Success(usize, usize),
    /// A port has waited for too long, or its pair has passed the cut-off.
    Expire(Port),
    /// Outcomes are sent again.
    Repeat,
    /// The last pulse of a block arrives.
    Detected,
    /// Alice abandons a block.
    Abandon,
}

impl Protocol for Msg {
    type Timer = Timer;
    type Op = ();
    type Ret = ();
    type Disk = ();

    fn kind(&self) -> &'static str {
        match self {
            Self::Herald(_) => "herald",
            Self::Purified { .. } => "purified",
            Self::Swapped { .. } => "swapped",
            Self::Discard { .. } => "discard",
            Self::Bases { .. } => "bases",
            Self::Sample { .. } => "sample",
            Self::Errors { .. } => "errors",
            Self::Syndrome { .. } => "syndrome",
            Self::Confirm { .. } => "confirm",
            _ => "hardware",
        }
    }

    fn kinds() -> Vec<&'static str> {
        vec!["herald", "purified", "swapped", "discard", "bases", "sample", "errors", "syndrome", "confirm", "hardware"]
    }

    fn size(&self) -> u32 {
        let bits = match self {
            Self::Bases { bases, .. } => bases.0.len() as u64,
            Self::Sample { bases, sample, .. } => (bases.0.len() + sample.0.len()) as u64,
            Self::Syndrome { leak, .. } => *leak,
            _ => 0,
        };
        64 + (bits / 8) as u32
    }
}
