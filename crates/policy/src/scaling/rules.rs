//! How fast an autoscaler may change the number of instances: the `behavior` of a HorizontalPodAutoscaler.

use faultlab_core::engine::{LocalTime, Span};

/// How many instances may be added or removed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Change {
    /// So many.
    Instances(u32),
    /// So many percent of those that there are.
    Percent(u32),
}

/// What bounds changes in one direction.
///
/// ```
/// use faultlab_policy::{Share, Span};
/// use faultlab_policy::scaling::{Change, Hpa, Rules};
///
/// // Down by one instance a minute, and only if fewer have been enough for ten minutes.
/// let down = Rules::new(Span::from_secs(600)).allowing(Change::Instances(1), Span::from_secs(60));
/// let hpa = Hpa::new(2, 20, Share::from_ppm(800_000)).with_rules_down(down);
/// ```
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct Rules {
    pub(super) window: Span,
    /// Each change that is allowed, and in which time.
    allowed: Vec<(Change, Span)>,
}

impl Rules {
    /// Changes only to what has been right for as long as the `window`. Until something is [allowed](Self::allowing), nothing changes.
    pub fn new(window: Span) -> Self {
        Self { window, allowed: Vec::new() }
    }

    /// Allows such a change within any time `per`. If several are allowed, the greatest one counts.
    #[must_use]
    pub fn allowing(mut self, change: Change, per: Span) -> Self {
        self.allowed.push((change, per));
        self
    }

    /// The longest time that any of them looks back.
    pub(super) fn memory(&self) -> Span {
        self.allowed.iter().map(|(_, per)| *per).max().unwrap_or_default()
    }

    /// To how many instances one may go up from `current`, after these `changes`.
    pub(super) fn highest(&self, now: LocalTime, current: u32, changes: &[(LocalTime, i64)]) -> u32 {
        let limits = self.allowed.iter().map(|(change, per)| {
            let began = before(now, *per, current, changes);
            match change {
                Change::Instances(count) => began + i64::from(*count),
                Change::Percent(percent) => {
                    began.saturating_add(began.saturating_mul(i64::from(*percent)).saturating_add(99) / 100)
                }
            }
        });
        within(limits.max(), current).max(current)
    }

    /// To how many instances one may go down from `current`, after these `changes`.
    pub(super) fn lowest(&self, now: LocalTime, current: u32, changes: &[(LocalTime, i64)]) -> u32 {
        let limits = self.allowed.iter().map(|(change, per)| {
            let began = before(now, *per, current, changes);
            match change {
                Change::Instances(count) => began - i64::from(*count),
                Change::Percent(percent) => began * (100 - i64::from(*percent).min(100)) / 100,
            }
        });
        within(limits.min(), current).min(current)
    }
}

/// How many instances there were a while ago.
fn before(now: LocalTime, per: Span, current: u32, changes: &[(LocalTime, i64)]) -> i64 {
    let recent = changes.iter().filter(|(at, _)| now.since(*at) < per);
    (i64::from(current) - recent.map(|(_, change)| change).sum::<i64>()).max(0)
}

fn within(limit: Option<i64>, current: u32) -> u32 {
    limit.map_or(current, |limit| limit.clamp(0, u32::MAX.into()) as u32)
}
