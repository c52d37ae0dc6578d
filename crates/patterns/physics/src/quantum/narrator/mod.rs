//! A run in plain words, for each of the two modes.

mod keys;
mod pairs;

pub(super) use keys::Keys;
pub(super) use pairs::Pairs;
