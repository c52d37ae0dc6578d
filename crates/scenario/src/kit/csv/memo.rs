//! What was made of the last files. A table is needed several times for each variant of a scenario, and a long one takes a second.

use faultlab_core::engine::digest::Digest;
use std::any::Any;
use std::cell::RefCell;
use std::collections::VecDeque;
use std::hash::Hash;

/// Variants may have a file each, such as one for each day of a week. A result takes up to 70 MB.
const CAPACITY: usize = 8;

thread_local! {
    static RESULTS: RefCell<VecDeque<(u128, Box<dyn Any>)>> = RefCell::default();
}

/// The result of `read`, which must depend on nothing but the `key`.
pub fn remembered<T: Clone + 'static>(key: &impl Hash, read: impl FnOnce() -> T) -> T {
    let digest = Digest::of(key);
    let known = RESULTS.with_borrow(|results| {
        results.iter().filter(|(key, _)| *key == digest).find_map(|(_, result)| result.downcast_ref::<T>().cloned())
    });
    known.unwrap_or_else(|| {
        let result = read();
        RESULTS.with_borrow_mut(|results| {
            results.truncate(CAPACITY - 1);
            results.push_front((digest, Box::new(result.clone())));
        });
        result
    })
}
