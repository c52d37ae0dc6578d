//! How many instances would be as busy as they should be, where not all of them can be measured.

use faultlab_core::engine::Share;

/// What an autoscaler knows of the instances of a service.
///
/// Those that are starting cannot be measured. When Kubernetes scales up, it assumes that they are idle, so that a lack of numbers
/// never causes a large change.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Fleet {
    ready: u32,
    busy: Share,
    starting: u32,
}

/// One percent, in parts per million.
const PERCENT: u64 = 10_000;

impl Fleet {
    /// So many `ready` instances, which are `busy` for this share of their time on average.
    pub fn new(ready: u32, busy: Share) -> Self {
        Self { ready, busy, starting: 0 }
    }

    /// So many more are starting.
    #[must_use]
    pub fn with_starting(self, starting: u32) -> Self {
        Self { starting, ..self }
    }

    /// How many there are, all together.
    pub fn count(&self) -> u32 {
        self.ready.saturating_add(self.starting)
    }

    /// How many there should be so that each is busy for a share of `target`. Within the tolerance, as many as there are.
    pub(super) fn needed(&self, target: Share, tolerance: Share) -> u32 {
        if self.ready == 0 {
            return self.count();
        }
        let target = u64::from(target.as_ppm()).max(1);
        // Kubernetes rounds shares down to whole percents.
        let whole = |sum: u64, count: u64| sum / count / PERCENT * PERCENT;
        let near = |busy: u64| {
            u128::from(busy.abs_diff(target)) * 1_000_000 <= u128::from(target) * u128::from(tolerance.as_ppm())
        };
        let enough = |busy: u64, count: u64| {
            u32::try_from((u128::from(busy) * u128::from(count)).div_ceil(target.into())).unwrap_or(u32::MAX)
        };

        let ready = u64::from(self.ready);
        let sum = u64::from(self.busy.as_ppm()) * ready;
        let busy = whole(sum, ready);
        let starting = if busy > target { u64::from(self.starting) } else { 0 };
        if starting == 0 {
            return if near(busy) { self.count() } else { enough(busy, ready) };
        }

        let count = ready + starting;
        let guess = whole(sum, count);
        let needed = enough(guess, count);
        // The guess must not turn the direction, nor may the number of instances that were guessed.
        let turned = guess < target || needed < self.count();
        if near(guess) || turned { self.count() } else { needed }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn needed(instances: Fleet) -> u32 {
        instances.needed(Share::from_ppm(500_000), Share::from_ppm(100_000))
    }

    fn percent(percent: u32) -> Share {
        Share::from_ppm(percent * 10_000)
    }

    #[test]
    fn small_differences_change_nothing() {
        let found = [44, 45, 55, 56].map(|busy| needed(Fleet::new(100, percent(busy))));
        assert_eq!(found, [88, 100, 100, 112]);
        assert_eq!(needed(Fleet::new(100, Share::from_ppm(559_999))), 100, "55 whole percents");
    }

    #[test]
    fn instances_that_start_count_as_idle_when_more_are_needed() {
        assert_eq!(needed(Fleet::new(4, percent(100))), 8);
        assert_eq!(needed(Fleet::new(4, percent(100)).with_starting(2)), 8, "66 % of six, and not twice six");
        assert_eq!(needed(Fleet::new(4, percent(100)).with_starting(4)), 8, "enough are coming");
        assert_eq!(needed(Fleet::new(4, percent(10)).with_starting(4)), 1, "they do not matter when fewer are needed");
        assert_eq!(needed(Fleet::new(0, percent(0)).with_starting(5)), 5, "nothing is known");
    }
}
