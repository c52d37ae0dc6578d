//! A state machine of another crate, as a part of an actor.
//!
//! Many protocol crates do no I/O: they are handed messages and expired timers, and return what to send and when to wake them. Such a crate runs in
//! an actor as it is. The example `wrapped_crate` shows a whole one.

use std::fmt;
use std::hash::{Hash, Hasher};
use std::ops::{Deref, DerefMut};

/// Holds a value that is not plain data, such as the state machine of another crate.
///
/// An actor must be copied, compared and hashed, and the types of other crates often cannot be. This holder makes up for it:
///
/// - It is empty until [`start`](Self::start), which belongs into `on_start`. A copy is empty too. Faultlab copies an actor only before it starts,
///   so that a crash begins with a fresh one.
/// - All holders are equal. What properties, reports and the run explorer shall see of the machine stands beside it in the actor, as plain data:
///   for example its role, or the members that it knows.
pub struct Foreign<T>(Option<T>);

impl<T> Foreign<T> {
    /// Holds nothing yet.
    pub const fn new() -> Self {
        Self(None)
    }

    /// Holds this from now on.
    pub fn start(&mut self, value: T) -> &mut T {
        self.0.insert(value)
    }
}

impl<T> Default for Foreign<T> {
    fn default() -> Self {
        Self::new()
    }
}

impl<T> Deref for Foreign<T> {
    type Target = T;

    /// # Panics
    /// Before [`start`](Self::start).
    fn deref(&self) -> &T {
        self.0.as_ref().expect("`Foreign::start` belongs into `on_start`")
    }
}

impl<T> DerefMut for Foreign<T> {
    fn deref_mut(&mut self) -> &mut T {
        self.0.as_mut().expect("`Foreign::start` belongs into `on_start`")
    }
}

impl<T> Clone for Foreign<T> {
    fn clone(&self) -> Self {
        Self(None)
    }
}

impl<T> PartialEq for Foreign<T> {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl<T> Eq for Foreign<T> {}

impl<T> Hash for Foreign<T> {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

impl<T> fmt::Debug for Foreign<T> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("..")
    }
}
