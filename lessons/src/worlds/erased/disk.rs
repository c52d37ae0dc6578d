//! The disk of any lesson, and a write to it.

use super::value::{ONE_PROTOCOL, Value};
use faultlab_core::actor::Durable;
use std::any::Any;
use std::cell::Cell;
use std::fmt;
use std::hash::{Hash, Hasher};

/// Makes the empty disk of a lesson.
type MakeEmpty = fn() -> Box<dyn AnyDisk>;

thread_local! {
    /// The simulator makes disks by `Default`, which cannot be told the lesson. It does so on the thread that has just built the lesson's
    /// cluster, and a thread runs one world at a time. So the cluster leaves the type of its disks here.
    static MAKE_EMPTY: Cell<MakeEmpty> = const { Cell::new(make_empty::<()>) };
}

/// The disks that this thread makes from now on are of the type `D`.
pub(super) fn use_disks<D: Durable>() {
    MAKE_EMPTY.set(make_empty::<D>);
}

fn make_empty<D: Durable>() -> Box<dyn AnyDisk> {
    Box::new(D::default())
}

/// A disk. It compares, hashes and prints as its content does.
pub(crate) struct Disk(Box<dyn AnyDisk>);

/// What [`Durable`] can do, as a trait object.
trait AnyDisk: Any + fmt::Debug + Send {
    fn copy(&self) -> Disk;
    fn equals(&self, other: &Disk) -> bool;
    fn hash_into(&self, hasher: &mut dyn Hasher);
    fn apply_value(&mut self, write: &Value);
}

impl<D: Durable> AnyDisk for D {
    fn copy(&self) -> Disk {
        Disk(Box::new(self.clone()))
    }

    fn equals(&self, other: &Disk) -> bool {
        self == other.get()
    }

    fn hash_into(&self, mut hasher: &mut dyn Hasher) {
        self.hash(&mut hasher);
    }

    fn apply_value(&mut self, write: &Value) {
        self.apply(write.get());
    }
}

impl Disk {
    pub(super) fn get<D: Durable>(&self) -> &D {
        (&*self.0 as &dyn Any).downcast_ref().expect(ONE_PROTOCOL)
    }
}

impl Durable for Disk {
    type Write = Value;

    fn apply(&mut self, write: &Value) {
        self.0.apply_value(write);
    }
}

impl Default for Disk {
    fn default() -> Self {
        Self(MAKE_EMPTY.get()())
    }
}

impl Clone for Disk {
    fn clone(&self) -> Self {
        self.0.copy()
    }
}

impl PartialEq for Disk {
    fn eq(&self, other: &Self) -> bool {
        self.0.equals(other)
    }
}

impl Eq for Disk {}

impl Hash for Disk {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.0.hash_into(hasher);
    }
}

impl fmt::Debug for Disk {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}
