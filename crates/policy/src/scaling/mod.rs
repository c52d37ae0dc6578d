//! How many instances a service should have, and which of them to replace next.
//!
//! - [`Hpa`]: Kubernetes' autoscaler, by how busy instances are.
//! - [`Kpa`]: Knative's autoscaler, by how many requests run at once. It is quick, and it can scale to zero.
//! - [`Rollout`]: replaces instances by those of a new version without having too few or too many.
//! - [`Canary`]: whether a new version may go on, by the answers that it gave so far.
//! - [`user_gets_new`]: which users get a new version while it has a share of them.
//! - [`KeepAlive`]: instances for one request each, which stay for a while after it.
//!
//! An autoscaler says what should be, and a [`Rollout`] the next step towards it. Both look at what is there each time they are asked, so a
//! lost message or a restart does them no harm.

mod canary;
mod fleet;
mod hpa;
mod keep_alive;
mod kpa;
mod rollout;
mod rules;
mod split;

pub use canary::{Canary, Verdict};
pub use fleet::Fleet;
pub use hpa::Hpa;
pub use keep_alive::KeepAlive;
pub use kpa::Kpa;
pub use rollout::{Instance, Rollout, Step};
pub use rules::{Change, Rules};
pub use split::user_gets_new;

#[cfg(test)]
mod tests {
    use super::*;
    use faultlab_core::engine::random::{Domain, Stream};
    use faultlab_core::engine::{LocalTime, Share, Span};

    /// Clocks jump to both ends of time and back, and no autoscaler panics or leaves its bounds.
    #[test]
    fn no_clock_breaks_an_autoscaler() {
        let mut rng = Stream::new(1, Domain::Plan, 0);
        let rules = || Rules::new(Span::from_secs(9)).allowing(Change::Percent(u32::MAX), Span::MAX);
        let mut hpa = Hpa::new(2, 5_000, Share::NEVER).with_rules_up(rules()).with_rules_down(rules());
        let mut kpa = Kpa::new(0).with_bounds(2, 5_000);
        for _ in 0..5_000 {
            let shift = rng.below(64);
            let now = LocalTime::from_nanos([0, u64::MAX, rng.bits() >> shift][rng.below(3) as usize]);
            let (ready, busy) = ((rng.bits() >> shift) as u32, Share::from_ppm(rng.below(1_000_001) as u32));
            let fleet = Fleet::new(ready, busy).with_starting(ready / 3);
            kpa.record(now, rng.bits() >> shift);
            for desired in [hpa.desired(now, ready, busy), hpa.desired_for(now, fleet), kpa.desired(now, ready)] {
                assert!((2..=5_000).contains(&desired), "{desired}");
            }
        }
    }
}
