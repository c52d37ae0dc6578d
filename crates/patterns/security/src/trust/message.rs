//! Certificates and bundles, what the nodes of a mesh say, and what they keep on their disks.

use faultlab_core::actor::{Durable, OpId, Protocol};
use faultlab_core::engine::{LocalTime, NodeId};
use serde::Deserialize;

/// The certificate authority, which is the first node.
pub const AUTHORITY: NodeId = NodeId(0);
/// The control plane, which is the second. The proxies follow.
pub const CONTROL: NodeId = NodeId(1);

/// The node of the proxy with this number, from 1.
pub const fn proxy(number: u32) -> NodeId {
    NodeId(CONTROL.0 + number)
}

/// A root's own certificate, or one that a root has signed for a proxy.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Certificate {
    /// The number of the root, from 1.
    pub root: u32,
    /// When it was made, by the authority's clock.
    pub issued: LocalTime,
    /// When it becomes valid.
    pub not_before: LocalTime,
    /// When it expires.
    pub not_after: LocalTime,
}

/// The roots that shall be trusted.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Roots {
    /// Grows with each change.
    pub version: u32,
    pub certificates: Vec<Certificate>,
}

impl Roots {
    pub fn get(&self, root: u32) -> Option<&Certificate> {
        self.certificates.iter().find(|certificate| certificate.root == root)
    }
}

/// What the control plane pushes to every proxy.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Bundle {
    /// Grows with each push.
    pub version: u32,
    pub roots: Roots,
    /// The policy: all proxies may call each other, except this one.
    pub denied: Option<NodeId>,
}

/// Why a proxy opens no connection.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Refusal {
    /// One side has no certificate yet.
    NoCertificate,
    /// The certificate's root is not in the bundle.
    UnknownRoot,
    /// The certificate or its root has expired.
    Expired,
    NotYetValid,
    Denied,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub enum Msg {
    /// A proxy asks the authority for a certificate.
    Sign,
    Issued(Certificate),
    /// The authority asks the control plane to distribute these roots.
    Distribute(Roots),
    /// Every proxy has them.
    Distributed(Roots),
    /// To a proxy.
    Push(Bundle),
    /// The proxy has the bundle with this version.
    Ack(u32),
    /// The caller opens a connection for this call, and shows its certificate.
    Hello(OpId, Certificate),
    /// The callee accepts it, and shows its own.
    Welcome(OpId, Certificate),
    /// The callee does not accept it.
    Refused(OpId, Refusal),
    /// A call on an open connection.
    Request(OpId),
    Response(OpId),
    /// The callee has closed the connection, or forgotten it.
    Reset(OpId),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// Authority: a root is due to be made or retired.
    Rotate,
    /// Authority and control plane: repeat what was not confirmed.
    Retry,
    /// Control plane: it has gathered changes for long enough.
    Push,
    /// Control plane: an administrator withdraws the permission of p1.
    Withdraw,
    /// Proxy: ask for a certificate.
    Renew,
    /// Proxy: this call has taken too long.
    GiveUp(OpId),
}

/// A call to the proxy with this number.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Deserialize)]
pub struct Call(pub u32);

/// How a call ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub enum Answer {
    /// It was served.
    Served,
    /// One side refused the connection.
    Refused(Refusal),
    /// No answer came.
    TimedOut,
}

/// What survives a crash. A proxy keeps its key and its certificate in memory only.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    /// Authority: its roots.
    pub roots: Roots,
    /// Authority: the root that signs, and since when.
    pub signing: Option<(Certificate, LocalTime)>,
    /// Control plane: the last bundle that it has pushed. Proxy: the last that it has received.
    pub bundle: Bundle,
    /// Control plane: when it first started.
    pub installed: Option<LocalTime>,
    /// Control plane: the proxy whose permission is withdrawn.
    pub withdrawn: Option<NodeId>,
}

/// A change of the field with the same name.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Change {
    /// A root was made or retired.
    Roots(Roots),
    /// Another root signs from now on.
    Signing(Certificate, LocalTime),
    Bundle(Bundle),
    /// The first start.
    Installed(LocalTime),
    Withdrawn(NodeId),
}

impl Durable for Disk {
    type Write = Change;

    fn apply(&mut self, change: &Change) {
        match change {
            Change::Roots(roots) => self.roots = roots.clone(),
            Change::Signing(root, since) => self.signing = Some((*root, *since)),
            Change::Bundle(bundle) => self.bundle = bundle.clone(),
            Change::Installed(time) => self.installed = Some(*time),
            Change::Withdrawn(proxy) => self.withdrawn = Some(*proxy),
        }
    }
}

impl Protocol for Msg {
    type Timer = Timer;
    type Op = Call;
    type Ret = Answer;
    type Disk = Disk;

    fn kind(&self) -> &'static str {
        match self {
            Self::Sign | Self::Issued(_) => "certificate",
            Self::Distribute(_) | Self::Distributed(_) => "roots",
            Self::Push(_) | Self::Ack(_) => "push",
            Self::Hello(..) | Self::Welcome(..) | Self::Refused(..) => "handshake",
            Self::Request(_) | Self::Response(_) | Self::Reset(_) => "call",
        }
    }

    fn kinds() -> Vec<&'static str> {
        vec!["certificate", "roots", "push", "handshake", "call"]
    }
}
