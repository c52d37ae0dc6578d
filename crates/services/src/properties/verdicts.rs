//! A new version gets further, or goes back, by what its own instances have reported.

use super::super::controller::{Controller, Known, ReleasePlan, Stage};
use super::super::deeds::Deed;
use super::super::message::{Alarm, Msg};
use super::control::CONVERGES;
use super::{Event, demand};
use faultlab_check::Property;
use faultlab_core::engine::Share;

pub(super) const EVIDENCE: Property = Property::always(
    "a-release-follows-its-checks",
    "A new version gets more instances or requests only after a check that it passes, and goes back after those that it fails",
    "A check that counts the answers of the old version, or comes early, passes a bad version.",
);

/// The checks of a release since its controller started.
pub(super) struct Verdicts {
    stage: Stage,
    share: Share,
    /// What the new version has reported since the last check, and how many reports the next check waits for.
    requests: u64,
    failed: u64,
    awaited: usize,
    /// How many checks it has passed, and how many not.
    good: u32,
    bad: u32,
}

impl Verdicts {
    pub(super) fn new(controller: &Controller) -> Self {
        Self { stage: controller.stage, share: controller.share(), requests: 0, failed: 0, awaited: 0, good: 0, bad: 0 }
    }

    pub(super) fn look(&mut self, controller: &Controller, before: &[Known], event: &mut Event) {
        let Some(release) = &controller.plan.release else { return };
        let (stage, transcript) = (controller.stage, &controller.calls.transcript);
        if matches!(self.stage, Stage::Canary { .. } | Stage::Shift) {
            self.count(controller, release, before, event);
            self.judge(controller, release, event);
        }
        let count = |is: Known| controller.known.iter().filter(|known| **known == is).count() as u32;
        let (ready, wanted) = (count(Known::Ready(2)), controller.wanted);
        let timed = match stage {
            Stage::Before => true,
            Stage::Canary { over, .. } => !over && ready > 0,
            Stage::Shift => {
                controller.share() > Share::NEVER
                    || ready >= wanted && matches!(transcript.heard, Some((_, Msg::Ready { .. })))
            }
            Stage::Rolling | Stage::RolledBack => false,
        };
        demand!(event, CONVERGES, !timed || event.is_armed(Alarm::Release), "will never go on with its release");
        let (new, old) = (ready + count(Known::Starting(2)), count(Known::Ready(1)) + count(Known::Starting(1)));
        let happens = |change| before.iter().copied().zip(controller.known.iter().copied()).any(|pair| pair == change);
        let early = match stage {
            Stage::Canary { .. } => new > 1 && happens((Known::Absent, Known::Starting(2))),
            Stage::Shift => old < wanted && happens((Known::Ready(1), Known::Stopping)),
            _ => false,
        };
        demand!(event, EVIDENCE, !early, "has {new} new and {old} old instances before the verdict");
        if self.stage == Stage::Rolling
            && stage == Stage::Rolling
            && before.iter().all(|known| matches!(known, Known::Absent | Known::Ready(2)))
        {
            let splits =
                transcript.sent.iter().any(|(_, sent)| matches!(sent, Msg::Split { new, .. } if !new.is_empty()));
            let returns = matches!(transcript.heard, Some((_, Msg::Ready { version: 1 })));
            demand!(event, EVIDENCE, !splits || returns, "splits the requests, although only the new version is left");
        }
        if let Some(step) = release.step {
            self.shares(controller, step, release.most, ready, event);
        }
        (self.stage, self.share) = (stage, controller.share());
    }

    fn count(&mut self, controller: &Controller, release: &ReleasePlan, before: &[Known], event: &mut Event) {
        let transcript = &controller.calls.transcript;
        let mut new = controller
            .plan
            .to
            .iter()
            .zip(before)
            .filter(|(_, known)| **known == Known::Ready(2))
            .map(|(node, _)| *node);
        let (shifts, rang) = (release.step.is_some(), transcript.rang);
        if rang == Some(Alarm::Release) || rang == Some(Alarm::Repeat) && !shifts && self.awaited > 0 {
            self.awaited = if shifts { new.clone().count() } else { 1 };
            for node in new.take(self.awaited) {
                demand!(
                    event,
                    CONVERGES,
                    transcript.has_sent(node, &|sent| *sent == Msg::Measure),
                    "does not ask {} for the numbers that a check needs",
                    event.name(node)
                );
            }
        } else if let Some((from, Msg::Measured { ok, failed, .. })) = transcript.heard
            && new.any(|node| node == from)
        {
            (self.requests, self.failed) = (self.requests + ok + failed, self.failed + failed);
            if self.awaited == 1 && self.requests >= u64::from(release.requests.max(1)) {
                let passes = self.failed * 1_000_000 <= self.requests * u64::from(release.tolerates.as_ppm());
                (self.good, self.bad) = (self.good + u32::from(passes), self.bad + u32::from(!passes));
                (self.requests, self.failed) = (0, 0);
            }
            self.awaited = self.awaited.saturating_sub(1);
        }
    }

    fn judge(&self, controller: &Controller, release: &ReleasePlan, event: &mut Event) {
        // A runbook may roll back at any time, and `a-canary-served-requests` judges a promotion without requests.
        if matches!(controller.calls.deeds.first(), Some(Deed::Acted { .. } | Deed::Promoted { requests: 0 })) {
            return;
        }
        let (checks, failures) =
            release.step.map_or((1, 1), |step| (release.most.as_ppm().div_ceil(step.as_ppm()), release.failures));
        let (stage, good, bad) = (controller.stage, self.good, self.bad);
        let right = (stage == Stage::Rolling) == (good >= checks) && (stage == Stage::RolledBack) == (bad >= failures);
        demand!(event, EVIDENCE, right, "has its release at {stage:?} after {good} good and {bad} bad checks");
    }

    fn shares(&self, controller: &Controller, step: Share, most: Share, ready: u32, event: &mut Event) {
        let (share, transcript) = (controller.share(), &controller.calls.transcript);
        let due = match controller.stage {
            Stage::Before => Share::NEVER,
            Stage::Shift
                if self.share == Share::NEVER && (ready < controller.wanted || !event.is_armed(Alarm::Release)) =>
            {
                Share::NEVER
            }
            Stage::Shift => Share::from_ppm((step.as_ppm() * (self.good + 1)).min(most.as_ppm())),
            Stage::Rolling => Share::ALWAYS,
            // `a-rollback-takes-the-traffic` judges this.
            _ => share,
        };
        demand!(event, EVIDENCE, share == due, "gives the new version {share} of the requests in place of {due}");
        // A list without the shares would leave callers with new instances that have stopped.
        let is_ready = |place: &u32| controller.known[*place as usize] == Known::Ready(2);
        let exact = controller.stage == Stage::Shift && controller.known.contains(&Known::Ready(1));
        let tells = |sent: &Msg| matches!(sent, Msg::Split { new, share: told, .. } if *told == share && (!exact || new.len() as u32 == ready && new.iter().all(is_ready)));
        for node in &controller.plan.callers {
            let due = share != self.share
                || share > Share::NEVER && transcript.has_sent(*node, &|sent| matches!(sent, Msg::Endpoints { .. }));
            demand!(
                event,
                EVIDENCE,
                !due || transcript.has_sent(*node, &tells),
                "does not tell {} which instances get {share} of the requests",
                event.name(*node)
            );
        }
    }
}
