//! The messages between clients and the server, and what both keep on their disks.

use faultlab_core::actor::{Durable, Protocol};
use faultlab_core::engine::NodeId;
use faultlab_core::engine::random::Stream;
use faultlab_scenario::kit::client;
use std::collections::BTreeMap;
use std::fmt;
use std::str::FromStr;

/// The number of a request, unique for its client and ascending.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct RequestId(pub u64);

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Msg {
    /// A client asks the server to execute something. It is sent again under the same number when no reply comes in time, so the
    /// server may receive it never, once or often, and after requests with a higher number.
    Request {
        id: RequestId,
        /// What is to be echoed.
        text: u64,
    },
    /// The server has executed the request with this number, now or earlier.
    Reply { id: RequestId, text: u64 },
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    /// No reply came in time.
    Retry,
    /// The operation has taken too long altogether.
    GiveUp,
}

/// A client has one request open at a time, so its timers need no number.
impl From<client::Timer> for Timer {
    fn from(timer: client::Timer) -> Self {
        match timer {
            client::Timer::Retry(_) => Self::Retry,
            client::Timer::GiveUp(_) => Self::GiveUp,
        }
    }
}

/// What a client is asked to do: have this echoed.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Echo(pub u64);

impl fmt::Debug for Echo {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "echo {}", self.0)
    }
}

impl FromStr for Echo {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let number = text.strip_prefix("echo ").and_then(|number| number.trim().parse().ok());
        number.map(Self).ok_or_else(|| "write such as \"echo 7\"".to_owned())
    }
}

/// What a client returns.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Answer {
    /// The server executed it.
    Echoed(u64),
    /// No reply came. The server may have executed it or not.
    NoReply,
}

/// What survives a crash: on the server, what it has executed for each client; on a client, how often it has started.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Memory {
    /// The last request of each client, with its reply.
    pub last: BTreeMap<NodeId, (RequestId, u64)>,
    /// How many requests were executed, repetitions included.
    pub executions: u64,
    /// How often this client has started.
    pub boots: u32,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Write {
    /// The server executed a request. The effect and the memory of it are written together, so that no crash can come between.
    Executed {
        client: NodeId,
        id: RequestId,
        text: u64,
    },
    Boot,
}

impl Durable for Memory {
    type Write = Write;

    fn apply(&mut self, write: &Write) {
        match write {
            Write::Executed { client, id, text } => {
                self.last.insert(*client, (*id, *text));
                self.executions += 1;
            }
            Write::Boot => self.boots += 1,
        }
    }
}

impl Protocol for Msg {
    type Timer = Timer;
    type Op = Echo;
    type Ret = Answer;
    type Disk = Memory;

    fn kind(&self) -> &'static str {
        match self {
            Self::Request { .. } => "request",
            Self::Reply { .. } => "reply",
        }
    }

    fn kinds() -> Vec<&'static str> {
        vec!["request", "reply"]
    }

    const CORRUPTIBLE: bool = true;

    /// Flips one bit of the number or of the text, each bit equally likely.
    fn corrupt(&mut self, rng: &mut Stream) -> bool {
        let (Self::Request { id, text } | Self::Reply { id, text }) = self;
        let bit = rng.below(128);
        match bit < 64 {
            true => id.0 ^= 1 << bit,
            false => *text ^= 1 << (bit - 64),
        }
        true
    }
}
