//! Automation that repairs: what a person on call would do, done by a program.
//!
//! A **runbook** looks at a gauge of a service and asks for an action when it is no longer normal. It is a node of its own, so what it knows
//! is some seconds old, and several runbooks know nothing of each other. The **controller** carries out the action, unless a limit, an
//! owner or a dry run forbids it, and keeps a **record** of both.
//!
//! Such automation causes outages as well as it ends them:
//!
//! - Two runbooks undo each other's work, because each sees only its own gauge. One owner, or a pause between actions, ends that.
//! - A restart does not help, and is repeated until no instance is left. A limit ends that.
//! - A restart empties a cache that was slow because others were empty.
//! - A list of instances is replaced by an older one, and then deleted because it is old: see [`directory`].
//!
//! | module | what it contains |
//! |---|---|
//! | [`runbook`], [`watch`] | the node that looks, and how it judges what it sees |
//! | [`guard`] | what a controller may do, and the record |
//! | [`directory`] | how lists of instances reach callers through workers and a shared directory |
//! | [`properties`] | what must hold |
//!
//! `controller/heal.rs` carries out the actions.

pub mod directory;
pub mod guard;
pub mod properties;
pub mod runbook;
pub mod watch;

use faultlab_core::engine::ordered::OrderedMap;
use std::sync::Arc;

/// What nodes send each other for this.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Talk {
    /// A runbook asks an instance for its gauges.
    Ask,
    /// An instance tells them.
    Told(Told),
    /// A runbook asks a controller to act.
    Order(Order),
    /// A controller gives a plan to a worker: a list of instances for the directory.
    Plan(Plan),
    /// A worker asks the directory which plan is in use.
    Compare,
    /// The directory tells the number of the plan. There is none if it was deleted.
    InUse(Option<u64>),
    /// A worker writes a plan into the directory.
    Apply(Plan),
    /// The directory has the plan of this number now.
    Applied(u64),
    /// A worker deletes all plans with smaller numbers.
    CleanUp(u64),
}

/// What an instance has done since it started, and what it is doing.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Told {
    /// Whether it takes requests.
    pub serves: bool,
    /// Requests that were answered.
    pub done: u64,
    pub failed: u64,
    /// How long all requests have been there together, in nanoseconds; it wraps around.
    pub stayed: u64,
    /// Requests that wait for a worker.
    pub waiting: u64,
    pub workers: u64,
}

/// What a runbook wants.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Order {
    /// Which runbook, by the order of their names.
    pub runbook: u32,
    /// What it is about: the place of an instance or the number of a zone, depending on the action.
    pub about: u32,
    /// What its gauge showed.
    pub value: i64,
}

/// A list of instances on its way to the directory.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Plan {
    /// When it was made, in nanoseconds by the controller's clock. A newer plan has a greater number.
    pub number: u64,
    /// The instances, by their places.
    pub usable: Arc<[u32]>,
}

/// Groups of instances that are judged together.
type Groups<T> = OrderedMap<u32, T>;
