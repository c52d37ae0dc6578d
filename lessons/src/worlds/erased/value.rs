//! Plain data of any type, in a box.

use faultlab_core::actor::Data;
use std::any::Any;
use std::cmp::Ordering;
use std::fmt;
use std::hash::{Hash, Hasher};

/// Why unpacking cannot fail.
pub(super) const ONE_PROTOCOL: &str = "all nodes and monitors of a world have the same protocol";

/// A message, an operation, its answer, or a write. It compares, hashes and prints as its content does.
pub(crate) struct Value(Box<dyn AnyData>);

/// What [`Data`] can do, as a trait object.
trait AnyData: Any + fmt::Debug + Send {
    fn copy(&self) -> Value;
    fn compare(&self, other: &Value) -> Ordering;
    fn hash_into(&self, hasher: &mut dyn Hasher);
}

impl<T: Data> AnyData for T {
    fn copy(&self) -> Value {
        Value::new(self.clone())
    }

    fn compare(&self, other: &Value) -> Ordering {
        self.cmp(other.get())
    }

    fn hash_into(&self, mut hasher: &mut dyn Hasher) {
        self.hash(&mut hasher);
    }
}

impl Value {
    pub(crate) fn new(content: impl Data) -> Self {
        Self(Box::new(content))
    }

    pub(crate) fn get<T: Data>(&self) -> &T {
        (&*self.0 as &dyn Any).downcast_ref().expect(ONE_PROTOCOL)
    }

    pub(super) fn take<T: Data>(self) -> T {
        *(self.0 as Box<dyn Any>).downcast().expect(ONE_PROTOCOL)
    }
}

impl Clone for Value {
    fn clone(&self) -> Self {
        self.0.copy()
    }
}

impl Ord for Value {
    fn cmp(&self, other: &Self) -> Ordering {
        self.0.compare(other)
    }
}

impl PartialOrd for Value {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl PartialEq for Value {
    fn eq(&self, other: &Self) -> bool {
        self.cmp(other).is_eq()
    }
}

impl Eq for Value {}

impl Hash for Value {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.0.hash_into(hasher);
    }
}

impl fmt::Debug for Value {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}
