//! A rolling release: instances of a new version replace the old ones, and meanwhile there are never too few or too many.
//!
//! Two bounds decide how it goes. The *surge* is how many instances there may be beyond the wanted number, and *missing* is how many of
//! the wanted number may be out of service. A step is taken only if both bounds still hold after it, and the next one follows when the
//! instances have caught up.
//!
//! ```
//! use faultlab_policy::scaling::{Instance, Rollout, Step};
//!
//! let (old, new) = (Instance::Ready { new: false }, Instance::Ready { new: true });
//! let starting = Instance::Starting { new: true };
//! let rollout = Rollout::new(2);
//! assert_eq!(rollout.next(&[old, old]), Step::Start);
//! assert_eq!(rollout.next(&[old, old, starting]), Step::Wait);
//! assert_eq!(rollout.next(&[old, old, new]), Step::Stop(0));
//! assert_eq!(rollout.next(&[Instance::Gone, old, new]), Step::Start);
//! assert_eq!(rollout.next(&[new, Instance::Gone, new]), Step::Done);
//! ```

use faultlab_core::engine::Share;

/// What a place for an instance holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Instance {
    /// Nothing, or an instance that was told to stop.
    Gone,
    /// One that does not serve: it starts, or it is ill.
    Starting {
        /// Whether it has the new version.
        new: bool,
    },
    /// One that serves.
    Ready {
        /// Whether it has the new version.
        new: bool,
    },
}

/// What to do next.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Step {
    /// Start an instance of the new version.
    Start,
    /// Stop the instance at this place.
    Stop(usize),
    /// Do nothing until an instance is ready or gone.
    Wait,
    /// All is as it should be.
    Done,
}

/// The rule of a Kubernetes Deployment, one step at a time: take a step, and ask again.
///
/// It serves for scaling too. If the wanted number changes, make a new one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Rollout {
    wanted: usize,
    surge: usize,
    missing: usize,
}

impl Rollout {
    /// Towards `wanted` instances of the new version, a quarter more (rounded up) and a quarter fewer (rounded down) meanwhile.
    pub fn new(wanted: usize) -> Self {
        let quarter = Share::from_ppm(250_000);
        Self { wanted, surge: 0, missing: 0 }.with_bounds(quarter, quarter)
    }

    /// Other bounds, as shares of the wanted number. Kubernetes rounds the surge up and the missing ones down. If both are zero one may
    /// be missing, or nothing could ever be replaced.
    #[must_use]
    pub fn with_bounds(self, surge: Share, missing: Share) -> Self {
        let part = |share: Share| self.wanted as u128 * u128::from(share.as_ppm());
        let (surge, missing) = (part(surge).div_ceil(1_000_000) as usize, (part(missing) / 1_000_000) as usize);
        Self { surge, missing: if surge == 0 { missing.max(1) } else { missing }, ..self }
    }

    /// The fewest instances that serve at any time, if none fails.
    pub fn fewest(&self) -> usize {
        self.wanted.saturating_sub(self.missing)
    }

    /// The most instances that there are at any time, those that were told to stop aside.
    pub fn most(&self) -> usize {
        self.wanted.saturating_add(self.surge)
    }

    /// What to do next, if these instances are there.
    pub fn next(&self, instances: &[Instance]) -> Step {
        let count = |is: fn(&Instance) -> bool| instances.iter().filter(|instance| is(instance)).count();
        let place = |instance: Instance| instances.iter().position(|other| *other == instance);
        let all = count(|instance| *instance != Instance::Gone);
        let ready = count(|instance| matches!(instance, Instance::Ready { .. }));
        let starting = count(|instance| *instance == Instance::Starting { new: true });
        let new = starting + count(|instance| *instance == Instance::Ready { new: true });

        if new > self.wanted {
            let superfluous = place(Instance::Starting { new: true }).or(place(Instance::Ready { new: true }));
            return superfluous.map_or(Step::Wait, Step::Stop);
        }
        if new < self.wanted && all < self.most() {
            return Step::Start;
        }
        if all == new {
            return if starting == 0 { Step::Done } else { Step::Wait };
        }
        // New instances that never become ready must not cost any more old ones, not even old ones that are ill.
        let spare = all.saturating_sub(starting) > self.fewest();
        let ill = place(Instance::Starting { new: false });
        let old = place(Instance::Ready { new: false }).filter(|_| ready > self.fewest());
        ill.or(old).filter(|_| spare).map_or(Step::Wait, Step::Stop)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use faultlab_core::engine::random::{Domain, Stream};

    const OLD: Instance = Instance::Ready { new: false };
    const NEW: Instance = Instance::Ready { new: true };
    const STARTING: Instance = Instance::Starting { new: true };

    /// Takes steps until it has to wait.
    fn reconcile(rollout: Rollout, instances: &mut Vec<Instance>) -> Step {
        loop {
            match rollout.next(instances) {
                Step::Start => instances.push(STARTING),
                Step::Stop(place) => instances[place] = Instance::Gone,
                step => return step,
            }
            let count = instances.iter().filter(|instance| **instance != Instance::Gone).count();
            let ready = instances.iter().filter(|instance| matches!(instance, Instance::Ready { .. })).count();
            assert!(count <= rollout.most() && ready >= rollout.fewest(), "{instances:?}");
        }
    }

    /// The bounds hold after each step, whichever instance is ready first, and all are replaced.
    #[test]
    fn every_instance_is_replaced_within_the_bounds() {
        for (wanted, fewest, most) in [(10, 8, 13), (1, 1, 2), (3, 3, 4)] {
            assert_eq!((Rollout::new(wanted).fewest(), Rollout::new(wanted).most()), (fewest, most));
        }
        for wanted in 0..40 {
            let mut rng = Stream::new(wanted as u64, Domain::Plan, 0);
            let rollout = Rollout::new(wanted);
            let mut instances = vec![OLD; wanted];
            while reconcile(rollout, &mut instances) != Step::Done {
                let starting: Vec<usize> = (0..instances.len()).filter(|place| instances[*place] == STARTING).collect();
                instances[rng.one_of(&starting)] = NEW;
            }
            instances.retain(|instance| *instance != Instance::Gone);
            assert_eq!(instances, vec![NEW; wanted]);
        }
    }

    /// The example in the source of Kubernetes: of ten instances eight remain if the new version never becomes ready.
    #[test]
    fn a_version_that_never_starts_costs_no_more_than_the_missing_ones() {
        let mut instances = vec![OLD; 10];
        assert_eq!(reconcile(Rollout::new(10), &mut instances), Step::Wait);
        let count = |is: Instance| instances.iter().filter(|instance| **instance == is).count();
        assert_eq!((count(OLD), count(STARTING)), (8, 5));
        // Another one falls ill. It is kept: stopping it would let a sixth new one start, and no old one come back.
        let ill = instances.iter().position(|instance| *instance == OLD).unwrap();
        instances[ill] = Instance::Starting { new: false };
        assert_eq!(Rollout::new(10).next(&instances), Step::Wait);
    }

    #[test]
    fn it_scales_and_never_gets_stuck() {
        assert_eq!(Rollout::new(1).next(&[NEW, STARTING]), Step::Stop(1), "the one that does not serve yet");
        assert_eq!(Rollout::new(0).next(&[OLD]), Step::Stop(0));
        let strict = Rollout::new(3).with_bounds(Share::NEVER, Share::NEVER);
        assert_eq!(strict.next(&[OLD, OLD, OLD]), Step::Stop(0));
    }
}
