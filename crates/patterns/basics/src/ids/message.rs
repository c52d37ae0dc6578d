//! What clients and generators send, and what they keep on their disks.

use faultlab_core::actor::{Context, Durable, Protocol};
use faultlab_core::debug_as_display;
use faultlab_scenario::kit::client::{self, Reply, Rpc};
use serde::Deserialize;
use std::fmt;

/// An ID. A real one packs the three fields into 64 bits, in this order.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Id {
    pub(super) millis: u64,
    pub(super) worker: u16,
    pub(super) sequence: u32,
}

impl fmt::Display for Id {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}-{}-{}", self.millis, self.worker, self.sequence)
    }
}

debug_as_display!(Id);

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Msg {
    /// A client asks for an ID. A repeated request gets another one, which only leaves a gap.
    Request(u64),
    /// The answer to the request with this number.
    Response(u64, Answer),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Timer {
    Client(client::Timer),
    /// Generator: try again to serve the requests that wait.
    Resume,
}

/// What clients are asked to do: get an ID.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Deserialize)]
pub struct Next;

/// What became of it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Answer {
    Id(Id),
    Refused,
    TimedOut,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub struct Disk {
    /// All timestamps of a generator are below this high-water mark.
    pub(super) mark: u64,
    /// How often a client has started.
    starts: u32,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Change {
    Mark(u64),
    Start,
}

impl Durable for Disk {
    type Write = Change;

    fn apply(&mut self, change: &Change) {
        match *change {
            Change::Mark(mark) => self.mark = mark,
            Change::Start => self.starts += 1,
        }
    }
}

impl Protocol for Msg {
    type Timer = Timer;
    type Op = Next;
    type Ret = Answer;
    type Disk = Disk;

    fn kind(&self) -> &'static str {
        match self {
            Self::Request(_) => "request",
            Self::Response(..) => "response",
        }
    }

    fn kinds() -> Vec<&'static str> {
        vec!["request", "response"]
    }
}

impl From<client::Timer> for Timer {
    fn from(timer: client::Timer) -> Self {
        Self::Client(timer)
    }
}

impl Rpc for Msg {
    const NO_ANSWER: Answer = Answer::TimedOut;
    const REFUSED: Answer = Answer::Refused;

    fn start(ctx: &mut Context<Self>) -> u32 {
        ctx.write(Change::Start);
        ctx.disk().starts
    }

    fn request(number: u64, _: Next) -> Self {
        Self::Request(number)
    }

    fn answer(self) -> Option<(u64, Reply<Answer>)> {
        if let Self::Response(number, answer) = self { Some((number, Reply::Done(answer))) } else { None }
    }
}
