//! Most properties are about one mechanism, which a run need not use. It has then not tested them.

use faultlab_check::Findings;
use faultlab_core::sim::Stats;

/// What the checks have met so far.
#[derive(Clone, Copy, Default)]
pub(super) struct Subjects {
    pub(super) limit: bool,
    pub(super) deadline: bool,
    pub(super) budget: bool,
    pub(super) open_breaker: bool,
    pub(super) stop: bool,
    pub(super) start: bool,
    pub(super) promotion: bool,
    pub(super) rollback: bool,
    pub(super) sticky_users: bool,
    pub(super) autoscaler: bool,
    pub(super) window: bool,
}

impl Subjects {
    pub(super) fn note_untested(&self, stats: &Stats, findings: &mut Findings) {
        for (is_met, property, lack) in [
            (self.limit, "a-limit-holds", "no request passed a rate limit"),
            (self.deadline, "a-deadline-is-kept", "no deadline was passed on"),
            (self.budget, "retries-stay-within-the-budget", "no caller with a budget retried"),
            (self.open_breaker, "an-open-breaker-lets-one-request-try", "no breaker opened"),
            (self.stop, "enough-instances-stay", "no controller stopped an instance"),
            (self.start, "not-too-many-instances", "no controller added or replaced an instance"),
            (self.start, "replaced-when-gone", "no controller added or replaced an instance"),
            (self.promotion, "a-canary-served-requests", "no canary was promoted"),
            (self.rollback, "a-rollback-takes-the-traffic", "no release failed its checks"),
            (self.sticky_users, "users-keep-their-version", "no share of a `sticky` release grew"),
            (self.autoscaler, "instances-within-bounds", "there is no autoscaler"),
            (self.window, "a-window-is-kept", "no autoscaler with a window measured its instances"),
            (stats.note("held") > 0, "held-requests-are-answered", "no activator held a request"),
        ] {
            if !is_met {
                findings.untested(property, lack);
            }
        }
    }
}
