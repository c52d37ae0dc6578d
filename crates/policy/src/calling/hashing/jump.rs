//! Jump consistent hashing (Lamping and Veach 2014): no table at all.

/// Which of `instances`, numbered from zero, has this key; `None` if there are none.
///
/// Shares are even, and if one instance is added at the end, it takes exactly its part of the keys from the others.
/// Only the last one can be removed again, so this suits numbered shards and not servers that fail.
///
/// ```
/// use faultlab_policy::calling::hashing::jump;
///
/// assert_eq!(jump(256, 1_024), Some(520));
/// assert!((0..1_000).all(|key| jump(key, 11) == jump(key, 10) || jump(key, 11) == Some(10)));
/// ```
pub fn jump(key: u64, instances: u32) -> Option<u32> {
    // The key lives through the addition of all instances, one after the other. A random number tells to which one it
    // jumps next.
    let (mut random, mut home, mut next) = (key, None, 0);
    while next < u64::from(instances) {
        home = Some(next as u32);
        random = random.wrapping_mul(2_862_933_555_777_941_757).wrapping_add(1);
        next = ((next + 1) << 31) / ((random >> 33) + 1);
    }
    home
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn it_agrees_with_other_implementations() {
        let known = [(1, 1, 0), (42, 57, 43), (0xdead_10cc, 1, 0), (0xdead_10cc, 666, 361), (256, 1_024, 520)];
        for (key, instances, home) in known {
            assert_eq!(jump(key, instances), Some(home));
        }
        assert_eq!(jump(7, 0), None);
        assert!(jump(7, u32::MAX).is_some());
    }

    #[test]
    fn a_new_instance_takes_its_part() {
        let taken = (0..30_000).filter(|key| jump(*key, 30) == Some(29)).count();
        assert!(taken.abs_diff(1_000) < 100, "{taken}");
    }
}
