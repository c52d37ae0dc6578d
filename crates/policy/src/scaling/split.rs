//! Which requests go to a new version while it gets a share of them.
//!
//! If each request is drawn anew, a user meets both versions in turn. A sticky split draws users instead: each has a fixed number, and gets the
//! new version once the share exceeds it. So a user whom a growing share has reached stays there.
//!
//! ```
//! use faultlab_policy::Share;
//! use faultlab_policy::scaling::user_gets_new;
//!
//! let percent = |percent: u32| Share::from_ppm(percent * 10_000);
//! let reached = |share| (0..1_000_u32).filter(|user| user_gets_new(user, share)).collect::<Vec<_>>();
//! assert!(reached(percent(10)).iter().all(|user| reached(percent(20)).contains(user)));
//! ```

use crate::calling::hashing;
use faultlab_core::engine::Share;
use std::hash::Hash;

/// Whether a user gets the new version if this share of the users does.
pub fn user_gets_new<T: Hash + ?Sized>(user: &T, share: Share) -> bool {
    hashing::key(user) % 1_000_000 < u64::from(share.as_ppm())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn as_many_users_get_it_as_the_share_says() {
        let count = |percent: u32| {
            (0..10_000_u32).filter(|user| user_gets_new(user, Share::from_ppm(percent * 10_000))).count()
        };
        assert_eq!((count(0), count(100)), (0, 10_000));
        assert!(count(20).abs_diff(2_000) < 160, "{}", count(20));
    }
}
