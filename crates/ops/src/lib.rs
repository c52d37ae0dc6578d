//! What Faultlab does, as one function for each operation. The command, its server for assistants and the browser all call these.
//!
//! | function | the question that it answers |
//! |---|---|
//! | [`run()`] | What happens in one run of a scenario? |
//! | [`sweep()`] | What breaks under many seeds? |
//! | [`shrink()`] | What is the smallest scenario that still fails? |
//! | [`check()`] | Does any order of events break a property? |
//! | [`impact()`] | Which single failure of an architecture costs most? |
//! | [`capacity()`] | Up to which rate does the objective hold? |
//! | `import()` | Which scenario do these traces or manifests describe? |
//! | [`judge()`] | Is this history linearizable, or serializable? |
//!
//! The first six take a scenario that [`load()`] has read. Each operation also takes its `Options`, and a [`Control`] with the [`Limits`], a
//! callback for the [`Progress`] and a [`Cancellation`] token. It returns a typed result, or an [`Error`] with a cause and a cure.
//!
//! No operation prints, writes a file or looks at a clock. To limit its time, cancel the token from another thread. `sweep`, `shrink` and
//! `check` can also be ended by the callback, and then return what they have found. Results do not depend on the number of threads.

#[cfg(feature = "api")]
pub mod api;
#[cfg(feature = "command")]
pub mod book;
pub mod capacity;
pub mod changes;
pub mod check;
mod control;
mod error;
#[cfg(feature = "command")]
pub mod glomers;
pub mod impact;
#[cfg(feature = "import")]
pub mod import;
#[cfg(feature = "command")]
pub mod journal;
pub mod judge;
mod load;
pub mod run;
pub mod shrink;
#[cfg(feature = "command")]
pub mod store;
pub mod sweep;
mod what_if;

pub use capacity::capacity;
pub use check::check;
pub use control::{Control, Limits, Progress};
pub use error::{Error, Result};
pub use faultlab_core::engine::cancel::Cancellation;
pub use impact::impact;
#[cfg(feature = "import")]
pub use import::import;
pub use judge::judge;
pub use load::load_table;
pub use load::{Loaded, Source, load};
pub use run::run;
pub use shrink::shrink;
pub use sweep::sweep;
