//! Which instance a key belongs to: by hash, so that all clients agree without asking anyone.
//!
//! Caches and sessions want the same key at the same instance every time. `hash(key) % instances` does that until an
//! instance comes or goes, when nearly all keys move. These two move few:
//!
//! | | moves if one of N instances goes | shares of the keys | finding one | weights |
//! |---|---|---|---|---|
//! | [`Ring`] | only its own keys | uneven: ± 1/√points | a binary search | yes |
//! | [`Maglev`] | its own keys and a few others | even to one slot | one look into a table | yes |
//!
//! Even shares of the *keys* are not even shares of the *requests*: one key may be asked for a thousand times as often
//! as another. For that, [`Ring::with_room`] passes over instances that have more than their part to do.
//!
//! Keys are numbers of 64 bits, and any will do: they are mixed before use. [`key`] makes one of a name.

mod maglev;
mod ring;

pub use maglev::Maglev;
pub use ring::Ring;

use faultlab_core::engine::digest::Digest;
use faultlab_core::engine::random::Draws;
use std::hash::Hash;

/// A key for anything that can be hashed, the same on every machine.
///
/// ```
/// use faultlab_policy::calling::hashing::key;
/// assert_ne!(key("user-1"), key("user-2"));
/// ```
pub fn key<T: Hash + ?Sized>(value: &T) -> u64 {
    let mut digest = Digest::default();
    value.hash(&mut digest);
    digest.value() as u64
}

/// A hash of two numbers, of which each bit depends on all bits.
fn hash(one: u64, other: u64) -> u64 {
    Draws::of(one, other).bits(0)
}
