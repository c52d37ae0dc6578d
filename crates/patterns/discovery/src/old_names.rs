//! The names of version 0.1.0. Programs that use them keep working, and the documentation shows only the present ones.

pub use crate::registry::message::Request as Wish;

#[doc(hidden)]
pub mod calm {
    pub use crate::registry::properties::liveness::FaultFree as Calm;
}
