//! For nodes that run real programs: faults of their processes, and what a fault may wait for in them.

use crate::engine::Span;
use crate::engine::Text;
use crate::text;

/// What a fault does to the process of a node. Its machine stays up.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub enum ProcessFault {
    /// It gets `SIGTERM`, and `SIGKILL` after the grace period.
    Terminate(Span),
    /// It gets `SIGKILL`.
    Kill,
    /// Its connections are reset.
    Reset {
        /// Only those with this service or node.
        peer: Option<String>,
        /// Only those with this port at one end.
        port: Option<u16>,
    },
    /// One of its files is damaged.
    CorruptFile {
        /// A glob for the name of the file.
        file: String,
        /// Whether the file is cut short. Otherwise one bit flips.
        truncates: bool,
    },
    /// It stands still until the fault ends, as after `SIGSTOP`.
    Suspend,
}

impl ProcessFault {
    /// Its kind in a word: the key under which scenario files have it.
    pub fn word(&self) -> &'static str {
        match self {
            Self::Terminate(_) => "terminate",
            Self::Kill => "kill",
            Self::Reset { .. } => "reset",
            Self::CorruptFile { .. } => "corrupt_file",
            Self::Suspend => "suspend",
        }
    }

    pub(crate) fn describe(&self, whom: &Text) -> Text {
        match self {
            Self::Terminate(grace) => text!("terminate {whom}, with {grace} of grace"),
            Self::Kill => text!("kill {whom}"),
            Self::Reset { peer, port } => {
                let peer = peer.as_ref().map(|peer| text!(" with {peer}")).unwrap_or_default();
                let port = port.map(|port| text!(" on port {port}")).unwrap_or_default();
                text!("reset the connections of {whom}{peer}{port}")
            }
            Self::CorruptFile { file, truncates: true } => text!("cut {file} short on {whom}"),
            Self::CorruptFile { file, truncates: false } => text!("flip a bit of {file} on {whom}"),
            Self::Suspend => text!("suspend {whom}"),
        }
    }
}

/// What a node is told of such a fault. The `index` in the plan tells it from others of its kind.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum FaultNews {
    /// If it `lasts`, the node is told of its end too, unless its power fails before.
    Begins {
        index: usize,
        fault: ProcessFault,
        lasts: bool,
    },
    Ends {
        index: usize,
        fault: ProcessFault,
    },
}

/// Something that a program does, and a fault waits for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Cue {
    /// It logs a line with this text.
    Log(String),
    /// It sends or receives these bytes.
    Bytes(String),
    /// It changes or syncs a file.
    Disk {
        /// Only with this system call, or with one of several that are separated by `|`.
        call: Option<String>,
        /// Only a file whose name matches this glob.
        file: Option<String>,
    },
}
