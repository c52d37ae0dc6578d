//! The two choices that know latencies: go-zero's and Linkerd's. Both draw two instances and take the one with the
//! lower load.

use super::super::ewma::Ewma;
use faultlab_core::actor::Choices;
use faultlab_core::engine::{LocalTime, Span};

/// Over what time both forget.
const TAU: Span = Span::from_secs(10);
/// What Linkerd takes for the latency of an instance that it does not know.
const PRESUMED: Span = Span::from_millis(30);
/// The success of an instance that always answers well. It is large so that averages of it are fine.
const ALWAYS: u64 = 1_000_000_000;
/// After what time go-zero asks an instance in any case.
const FORGOTTEN: Span = Span::from_secs(1);
/// How often go-zero draws two instances to find two that answer well.
const DRAWS: u32 = 3;

/// What is known of an instance.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(super) struct Instance {
    latency: Ewma,
    success: Ewma,
    picked: Option<LocalTime>,
}

impl Instance {
    pub(super) fn new(peak: bool) -> Self {
        // go-zero takes an instance for infinitely quick until it answers.
        let presumed = if peak { PRESUMED } else { Span::ZERO };
        Self { latency: Ewma::new(TAU, presumed.as_nanos()), success: Ewma::new(TAU, ALWAYS), picked: None }
    }

    pub(super) fn observe(&mut self, peak: bool, now: LocalTime, took: Span, ok: bool) {
        if peak {
            self.latency.observe_peak(now, took.as_nanos());
        } else {
            self.latency.observe(now, took.as_nanos());
            self.success.observe(now, if ok { ALWAYS } else { 0 });
        }
    }

    /// Linkerd's load: latency × (open + 1), where a latency also fades while nothing is heard.
    fn peak_load(&mut self, now: LocalTime, open: u32) -> u128 {
        self.latency.observe_peak(now, 0);
        (u128::from(self.latency.value()) + 1) * (u128::from(open) + 1)
    }

    /// The square of go-zero's load √(latency + 1) × (open + 1). Squares compare as the loads do, and need no root.
    fn squared_load(&self, open: u32) -> u128 {
        (u128::from(self.latency.value()) + 1) * (u128::from(open) + 1).pow(2)
    }

    fn is_healthy(&self) -> bool {
        self.success.value() > ALWAYS / 2
    }

    /// Whether nothing was sent there for so long that go-zero asks in any case.
    fn is_forgotten(&self, now: LocalTime) -> bool {
        self.picked.is_none_or(|picked| now < picked || now.since(picked) > FORGOTTEN)
    }
}

pub(super) fn pick(
    peak: bool,
    known: &mut [Instance],
    open: &[u32],
    now: LocalTime,
    usable: &[u32],
    rng: &mut dyn Choices,
) -> u32 {
    let (mut one, mut other) = two(usable, rng);
    if peak {
        let mut load = |instance: u32| known[instance as usize].peak_load(now, open[instance as usize]);
        return if load(one) <= load(other) { one } else { other };
    }
    for _ in 1..DRAWS {
        if known[one as usize].is_healthy() && known[other as usize].is_healthy() {
            break;
        }
        (one, other) = two(usable, rng);
    }
    let load = |instance: u32| known[instance as usize].squared_load(open[instance as usize]);
    let (better, worse) = if load(one) <= load(other) { (one, other) } else { (other, one) };
    let chosen = if known[worse as usize].is_forgotten(now) { worse } else { better };
    known[chosen as usize].picked = Some(now);
    chosen
}

/// Two different instances, or twice the only one.
fn two(usable: &[u32], rng: &mut dyn Choices) -> (u32, u32) {
    let count = usable.len() as u64;
    let first = rng.choose(count) as usize;
    if count < 2 {
        return (usable[first], usable[first]);
    }
    let second = rng.choose(count - 1) as usize;
    (usable[first], usable[second + usize::from(second >= first)])
}
