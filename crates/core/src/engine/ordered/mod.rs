//! Maps and sets in the order of their keys, and sorting, that compile quickly.
//!
//! The compiler makes a copy of a collection's code for each type of its entries, and this project has several hundred such types.
//! [`OrderedMap`] keeps its entries in sorted chunks, which takes less code than a `BTreeMap` and is as quick for what is done here.
//! With `BTreeMap` in its place, Faultlab's crates take about 4 % longer to compile, and the unoptimised command is an eighth larger.
//! Sorting is done once for all types: a list of places is sorted, and then the entries are swapped.
//!
//! A map compares, hashes and prints like a `BTreeMap` with the same entries. Public interfaces keep the standard types.

mod map;
mod set;
mod sorting;

pub use map::OrderedMap;
pub use set::OrderedSet;
pub use sorting::Sorting;

#[cfg(test)]
fn rng(seed: u64) -> super::random::Stream {
    super::random::Stream::new(seed, super::random::Domain::Client, 0)
}
