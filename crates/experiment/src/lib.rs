//! The reasoning behind every experiment: run the same world again with one thing changed, and compare.
//!
//! A [`Runner`] makes each run once. Any change makes a run take another course, so two runs always differ somewhat. A [`Test`] tells a
//! real difference from chance, [`Paired`] repeats it under further seeds, and [`minimal`] finds the changes that are needed.
//! [`unsteady_slices`] tells for how long a system must warm up first, and [`is_mean_known`] whether a number needs more seeds.

mod count;
mod mean;
mod minimal;
mod paired;
mod runner;
mod steady;
mod test;

pub use count::Count;
pub use mean::is_mean_known;
pub use minimal::minimal;
pub use paired::Paired;
pub use runner::Runner;
pub use steady::unsteady_slices;
pub use test::{Change, Test};
