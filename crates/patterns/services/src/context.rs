//! What messages say about the trace that they are a part of.
//!
//! In reality this stands in headers. Here it is an [`Aside`]: no node acts on a trace, so a run is the same with and without tracing.
//! It is there in every run, because spans are made of messages that are sent anyway.

pub use crate::config::tracing::Propagation;
use faultlab_core::engine::{NodeId, Span};
use std::collections::BTreeSet;
use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::Mutex;

/// Something for the readers of a trace. Its hash is empty, so the digest of a run and the model checker do not see it.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Aside<T>(pub T);

impl<T> Hash for Aside<T> {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

impl<T: fmt::Debug> fmt::Debug for Aside<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

/// What a request asks for, and how its trace goes on there.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Target {
    /// The service, or one of its endpoints: `orders/pay`.
    pub name: String,
    /// The headers that the request has.
    pub headers: Propagation,
    /// Whether the service reads them. Otherwise a new trace begins there.
    pub is_read: bool,
}

impl Target {
    /// The same target for as long as the process lives. There are as many as calls in scenario files, and a message then holds no
    /// more than a reference.
    pub fn keep(self) -> &'static Self {
        static KEPT: Mutex<BTreeSet<&'static Target>> = Mutex::new(BTreeSet::new());
        let mut kept = KEPT.lock().unwrap_or_else(std::sync::PoisonError::into_inner);
        if let Some(known) = kept.get(&self) {
            return known;
        }
        let new: &'static Self = Box::leak(Box::new(self));
        kept.insert(new);
        new
    }
}

/// A request to an instance: who made it, and the number of the attempt.
pub type Served = (NodeId, u32);

/// Of what a request is a part.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct SpanContext {
    pub target: &'static Target,
    /// The request that the caller serves; `None` for a client.
    pub part_of: Option<Served>,
    /// The number of the call at its caller. All attempts have it.
    pub call: u32,
    pub attempt: Nth,
}

/// Which attempt of a call a request is.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Nth {
    First,
    /// One after a failure.
    Retry,
    /// One beside a slow one.
    Hedge,
}

/// As in `orders/pay for #3:817 call 5 retry b3 unread`. `report::spans` and the run explorer read this.
impl fmt::Debug for SpanContext {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.target.name)?;
        if let Some((from, number)) = self.part_of {
            write!(f, " for {from}:{number}")?;
        }
        write!(f, " call {}", self.call)?;
        f.write_str(match self.attempt {
            Nth::First => "",
            Nth::Retry => " retry",
            Nth::Hedge => " hedge",
        })?;
        f.write_str(match self.target.headers {
            Propagation::W3c => "",
            Propagation::B3 => " b3",
            Propagation::Both => " w3c+b3",
            Propagation::None => " untraced",
        })?;
        f.write_str(if self.target.is_read { "" } else { " unread" })
    }
}

/// How long an instance had a request, apart from the calls that it made.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Spent {
    /// The request waited for a worker, and then the worker took its time. No node acts on these lengths.
    Handled { queued: Aside<Span>, worked: Aside<Span> },
    /// No program gave the reply, because the connection was refused or reset. This tells the
    /// [kinds of failure](crate::message::Failure) apart that share a status.
    ConnectionFailed,
}

impl fmt::Debug for Spent {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Handled { queued, worked } => write!(f, "{} queued {} worked", queued.0, worked.0),
            Self::ConnectionFailed => f.write_str("no connection"),
        }
    }
}
