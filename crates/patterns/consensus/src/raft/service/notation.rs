//! How the values of the service look in traces and conversations: short, and for people only.
//!
//! A client's number for an operation is written as its start and its count since, `1.7`.

use super::admin::AdminRequest;
use super::server::{Answer, Msg, Op, Reply, Serial, Timer, Write};
use super::store::{Command, Key, Output, Value};
use crate::raft::core::notation::Or;
use faultlab_core::debug_as_display;
use std::fmt::{Debug, Display, Formatter, Result};

impl Debug for AdminRequest {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            Self::Add(node) => write!(f, "add {node}"),
            Self::AddLearner(node) => write!(f, "add {node} as a learner"),
            Self::Remove(node) => write!(f, "remove {node}"),
            Self::Become(servers) => {
                write!(f, "members become")?;
                servers.iter().try_for_each(|node| write!(f, " {node}"))
            }
            Self::Lead(node) => write!(f, "let {node} lead"),
        }
    }
}

impl Debug for Msg {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            Self::Raft(message) => message.fmt(f),
            Self::Request { serial, op } => write!(f, "request {serial:?} {op:?}"),
            Self::Response { serial, reply } => write!(f, "response {serial:?} {reply:?}"),
        }
    }
}

impl Debug for Timer {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            Self::Raft(timer) => timer.fmt(f),
            Self::Retry => write!(f, "Retry"),
            Self::GiveUp(op) => write!(f, "GiveUp({op})"),
            Self::Step(number) => write!(f, "Step({number})"),
        }
    }
}

impl Debug for Serial {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        write!(f, "{}.{}", self.boot, self.number)
    }
}

impl Debug for Reply {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            Self::Done { output, revision } => write!(f, "{output:?} at {revision}"),
            Self::NotLeader { leader } => write!(f, "not the leader; that is {}", Or(*leader, "unknown")),
            Self::Arranged => write!(f, "arranged"),
            Self::Refused { why } => write!(f, "refused: {why}"),
        }
    }
}

impl Debug for Answer {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            Self::Done { output, revision } => write!(f, "{output:?} at {revision}"),
            Self::Arranged => write!(f, "arranged"),
            Self::Declined { why } => write!(f, "declined: {why}"),
            Self::Refused => write!(f, "refused"),
            Self::TimedOut => write!(f, "timed out"),
        }
    }
}

impl Debug for Op {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            Self::Get { key } => write!(f, "get {key}"),
            Self::Change(command) => command.fmt(f),
            Self::Admin(request) => request.fmt(f),
        }
    }
}

impl Debug for Command {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            // By far the most common command. Recordings of states contain it again and again, so avoid the cost
            // of `write!`.
            Self::Put { key, value } => {
                f.write_str("put ")?;
                Display::fmt(key, f)?;
                f.write_str("=")?;
                Display::fmt(value, f)
            }
            Self::Delete { key } => write!(f, "delete {key}"),
            Self::CompareAndSet { key, expected, value } => {
                write!(f, "cas {key}={}->{value}", Or(*expected, "none"))
            }
        }
    }
}

impl Debug for Output {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            Self::Value(value) => write!(f, "{}", Or(*value, "none")),
            Self::Done => write!(f, "done"),
            Self::Swapped(true) => write!(f, "swapped"),
            Self::Swapped(false) => write!(f, "not swapped"),
        }
    }
}

debug_as_display!(Key, Value);

impl Debug for Write {
    fn fmt(&self, f: &mut Formatter<'_>) -> Result {
        match self {
            Self::Raft(write) => write.fmt(f),
            Self::Boot => write!(f, "boot"),
        }
    }
}
