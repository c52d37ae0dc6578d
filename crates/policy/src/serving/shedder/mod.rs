//! Rules that refuse requests when a server has too much to do, and find out by themselves when that is.
//!
//! A fixed limit is wrong as soon as the code, the machine or the callers change. These rules measure instead:
//!
//! | rule | looks at | and decides |
//! |---|---|---|
//! | [`Codel`] | how long requests waited in the queue | which of them to drop |
//! | [`Aimd`] | whether requests fail or take too long | how many may run at once |
//! | [`Vegas`] | how much longer they take than on an idle server | the same |
//! | [`Gradient2`] | how much longer they take than in the last minutes | the same |
//! | [`AdaptiveShedder`] | the processor, answers a second, the quickest answers | whether to let a request in |
//!
//! The limits are for a [`Bulkhead`](super::Bulkhead), or for the number of workers. Each rule comes with the settings that its authors
//! published.

mod adaptive;
mod aimd;
mod codel;
mod gradient;
mod vegas;

pub use adaptive::AdaptiveShedder;
pub use aimd::Aimd;
pub use codel::Codel;
pub use gradient::Gradient2;
pub use vegas::Vegas;
