//! The messages that a node's machine sends, and not its program: segments of connections, probes and ends of syncs.

use super::wire;
use faultlab_core::actor::{FaultNews, ProcessFault};
use faultlab_core::engine::digest::Digest;
use faultlab_ptrace::Content;
use std::fmt;
use std::net::SocketAddrV4;

/// How many characters of a segment are shown.
const SHOWN: usize = 120;

/// The bytes of the headers of IP and TCP.
const HEADERS: usize = 40;

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Signal {
    Segment(Segment),
    /// A node asks whether another is ready, and that one says that it is.
    Probe,
    Ready,
    /// A node tells itself that the sync with this number has ended.
    Synced(u64),
    /// A fault of its process begins or ends.
    Fault(FaultNews),
}

/// A packet with what makes its connection reliable.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) struct Segment {
    pub(super) from: SocketAddrV4,
    pub(super) to: SocketAddrV4,
    /// Random numbers for the two ends, which tell this connection from earlier ones between the same ports. 0 is not known yet.
    pub(super) from_tag: u64,
    pub(super) to_tag: u64,
    pub(super) number: u64,
    /// How many segments its sender has received in order.
    pub(super) ack: u64,
    /// `None` if it only acknowledges.
    pub(super) content: Option<Content>,
}

impl Signal {
    pub(super) fn kind(&self) -> &'static str {
        match self {
            Self::Probe => "probe",
            Self::Ready => "ready",
            Self::Synced(_) => "synced",
            Self::Fault(FaultNews::Begins { fault, .. }) => fault.word(),
            Self::Fault(FaultNews::Ends { fault: ProcessFault::Suspend, .. }) => "resume",
            Self::Fault(FaultNews::Ends { .. }) => "may_start",
            Self::Segment(segment) => match segment.content {
                None => "tcp_ack",
                Some(Content::Open) => "tcp_open",
                Some(Content::Accept) => "tcp_accept",
                Some(Content::Data(_)) => "tcp_data",
                Some(Content::Window(_)) => "tcp_window",
                Some(Content::Close) => "tcp_close",
                Some(Content::Datagram(_)) => "udp",
                Some(_) => "tcp_reset",
            },
        }
    }

    fn bytes(&self) -> &[u8] {
        match self {
            Self::Segment(Segment { content: Some(Content::Data(bytes) | Content::Datagram(bytes)), .. }) => bytes,
            _ => &[],
        }
    }

    pub(super) fn size(&self) -> usize {
        HEADERS + self.bytes().len()
    }
}

/// The kind, the ports, the number and what the bytes say: `tcp_data 40001→6379 #1 "SET a 1"`.
impl fmt::Debug for Signal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.kind())?;
        let Self::Segment(Segment { from, to, number, ack, content, .. }) = self else { return Ok(()) };
        write!(f, " {}→{}", from.port(), to.port())?;
        match content {
            None => write!(f, " before #{ack}")?,
            Some(Content::Datagram(_) | Content::Reset) => {}
            Some(_) => write!(f, " #{number}")?,
        }
        let bytes = self.bytes();
        if !bytes.is_empty() {
            let shown: String = wire::summarise(bytes).chars().take(SHOWN).collect();
            // Traces are compared by their text, so it must depend on what is left out.
            write!(f, " {shown:?} ({} bytes, digest {:08x})", bytes.len(), Digest::of(&bytes) as u32)?;
        }
        Ok(())
    }
}
