//! Identities, twins and signatures: what it takes to test a protocol against nodes that lie.
//!
//! *Twins* are two nodes with one identity and one key. Both run correct code, and both get the messages for that identity. To all others
//! they look like one node that contradicts itself and forgets what it has said (Bano and others, arXiv:2004.10617). So a test needs no
//! code for an attacker.
//!
//! A signature needs no cryptography here: the type system keeps a node from making one without the key.

use faultlab_core::actor::{Context, Protocol};
use faultlab_core::engine::NodeId;
use std::fmt;
use std::ops::Deref;
use std::sync::Arc;

/// Who a node is to the others, counted from zero.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Identity(pub u32);

impl Identity {
    /// Its place in a list of all identities.
    pub fn index(self) -> usize {
        self.0 as usize
    }
}

/// Like the first node that has it, so that traces show the name of that node.
impl fmt::Debug for Identity {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(&NodeId(self.0), f)
    }
}

/// The identity of each node. The first nodes of the cluster have one each, and their twins follow.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Roster {
    identities: u32,
    twins: Arc<[Identity]>,
}

impl Roster {
    /// The roster, and the key of each node. Give an actor only its own key.
    ///
    /// # Panics
    /// If a twin has an identity that does not exist.
    pub fn deal(identities: u32, twins: &[Identity]) -> (Self, Vec<Key>) {
        assert!(twins.iter().all(|twin| twin.0 < identities), "a twin shares one of the {identities} identities");
        let roster = Self { identities, twins: twins.into() };
        let keys = roster.members().map(|(_, identity)| Key(identity)).collect();
        (roster, keys)
    }

    /// How many identities there are.
    pub fn len(&self) -> usize {
        self.identities as usize
    }

    /// Whether there is none.
    pub fn is_empty(&self) -> bool {
        self.identities == 0
    }

    /// All identities.
    pub fn identities(&self) -> impl Iterator<Item = Identity> + use<> {
        (0..self.identities).map(Identity)
    }

    /// The identity of a node; `None` for one that is not on the roster, such as a client.
    pub fn identity(&self, node: NodeId) -> Option<Identity> {
        self.members().nth(node.index()).map(|(_, identity)| identity)
    }

    /// The nodes that have this identity.
    pub fn nodes(&self, identity: Identity) -> impl Iterator<Item = NodeId> {
        self.members().filter(move |(_, other)| *other == identity).map(|(node, _)| node)
    }

    /// Sends a message to all nodes that have this identity.
    pub fn send<P: Protocol>(&self, ctx: &mut Context<P>, to: Identity, message: P) {
        self.nodes(to).for_each(|node| ctx.send(node, message.clone()));
    }

    /// Sends a message to all other nodes on the roster.
    pub fn broadcast<P: Protocol>(&self, ctx: &mut Context<P>, message: P) {
        let sender = ctx.id();
        self.members().filter(|(node, _)| *node != sender).for_each(|(node, _)| ctx.send(node, message.clone()));
    }

    fn members(&self) -> impl Iterator<Item = (NodeId, Identity)> {
        (0..).map(NodeId).zip(self.identities().chain(self.twins.iter().copied()))
    }
}

/// The right to sign for an identity.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Key(Identity);

impl Key {
    /// For whom it signs.
    pub fn identity(&self) -> Identity {
        self.0
    }

    /// Signs a value.
    pub fn sign<T>(&self, value: T) -> Signed<T> {
        Signed { signer: self.0, value }
    }
}

/// A value with its signature. Any node can copy and forward it. None can change or forge it.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Signed<T> {
    signer: Identity,
    value: T,
}

impl<T> Signed<T> {
    /// Who signed it.
    pub fn signer(&self) -> Identity {
        self.signer
    }

    /// What was signed.
    pub fn value(&self) -> &T {
        &self.value
    }
}

impl<T> Deref for Signed<T> {
    type Target = T;

    fn deref(&self) -> &T {
        &self.value
    }
}

impl<T: fmt::Debug> fmt::Debug for Signed<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?} signed by {:?}", self.value, self.signer)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn twins_share_an_identity_and_a_key() {
        let (roster, keys) = Roster::deal(3, &[Identity(1)]);
        assert!(roster.nodes(Identity(1)).eq([NodeId(1), NodeId(3)]));
        assert_eq!([3, 4].map(|node| roster.identity(NodeId(node))), [Some(Identity(1)), None]);
        assert_eq!(keys[1].sign("block"), keys[3].sign("block"));
        assert_ne!(keys[1].sign("block"), keys[2].sign("block"));
    }
}
