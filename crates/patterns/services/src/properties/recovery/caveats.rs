//! Why a good end may not show that the services have recovered.

use super::sample::Sample;
use super::{FLUCTUATION, RECOVERS, Recovery, background, earlier, has_fault_struck, tenth};
use crate::message::Msg;
use faultlab_check::{Findings, Remark};
use faultlab_core::engine::Time;
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_experiment::{Count, Test};

impl Recovery {
    /// Marks the property as not tested or as unknown, for each reason that applies.
    pub(super) fn note_caveats(&self, world: &World<Msg>, findings: &mut Findings) {
        self.note_open_outcome(world, findings);
        self.note_lasting_failures(findings);
        self.note_lower_pace(world, findings);
        self.note_background(world, findings);
    }

    /// The end looks good. That shows nothing if it may be turning bad, or if an endpoint may be doing badly.
    fn note_open_outcome(&self, world: &World<Msg>, findings: &mut Findings) {
        let late = Time::ZERO + tenth(world).times(9);
        let may_be_worse =
            |[baseline, last]: &[Sample; 2]| last.is_below(if baseline.all > 0 { *baseline } else { Sample::PERFECT });
        // A rare endpoint may have no operation in the last tenth.
        let may_be_dead = |(endpoint, failures): (&usize, &u64)| *failures > 0 && self.endpoints[*endpoint][1].all == 0;
        let endpoints = self.endpoints_within(self.usual, world);
        if endpoints.iter().any(|[_, last]| last.failed > 0) && world.last_fault_change() > Some(late) {
            findings.untested(RECOVERS.name, "the run ends too soon after the last fault");
        } else if endpoints.iter().any(may_be_worse) || self.endpoint_in_a_row.iter().any(may_be_dead) {
            findings.untested(RECOVERS.name, "some operations fail or wait at the end, and only a longer run can tell");
        }
    }

    /// The end is as good as the baseline. That means little if both are bad.
    fn note_lasting_failures(&self, findings: &mut Findings) {
        let is_bad = |sample: Sample| sample.is_clearly_below(Sample { failed: 0, ..sample });
        let whole = [self.baseline, self.last];
        let Some([baseline, last]) = [&whole].into_iter().chain(&self.endpoints).find(|[_, last]| is_bad(*last)) else {
            return;
        };
        let text = text!(
            "in the last tenth of the run, {} of {} operations failed, and {} of {} did before the first fault or release",
            last.failed,
            last.all,
            baseline.failed,
            baseline.all
        );
        match self.is_baseline_cut || baseline.failed > baseline.succeeded() {
            true => findings.unknown(RECOVERS.name, text),
            false => findings.remark(Remark::note(text + ".")),
        }
    }

    /// Clients that wait for each answer send less if they wait long, so the share of their successes can hide an outage.
    fn note_lower_pace(&self, world: &World<Msg>, findings: &mut Findings) {
        let Some(end) = self.baseline_end.filter(|_| !self.has_curve) else { return };
        let length = tenth(world).min(end.since(Time::ZERO));
        let [before, after] = [end, world.until()].map(|end| self.ended.within(earlier(end, length)..end).succeeded());
        if after * 3 < before * 2 && Test::ANY.among(16).is_worse(Count::events(before), Count::events(after)) {
            let why = text!(
                "{after} operations succeeded in the last {length} of the run, and {before} in that time before the first fault or release"
            );
            findings.unknown(RECOVERS.name, why);
        }
    }

    /// Clients do not see what becomes of a batch job or of a message in a queue.
    fn note_background(&self, world: &World<Msg>, findings: &mut Findings) {
        let [Some(baseline), Some(before)] = self.background else { return };
        let names = ["requests of a service's own `load` failed", "messages of queues were given up as dead letters"];
        for (index, total) in background(world).into_iter().enumerate() {
            let failed = total.failed - before[index].failed;
            let last = Sample { all: (total.all - before[index].all).max(failed), failed };
            let expected = if baseline[index].all > 0 { baseline[index] } else { Sample::PERFECT };
            if last.is_below(expected) {
                let why = text!("in the last tenth of the run, {failed} of {} {}", last.all, names[index]);
                // A load that begins late is itself what the services must withstand, and may be refused on purpose.
                if index == 0 && self.first_load.is_some() && !has_fault_struck(world) && self.first_release.is_none() {
                    findings.remark(Remark::note(why + "."));
                } else {
                    findings.unknown(RECOVERS.name, why);
                }
            }
        }
        // A queue that is full, or that crashes again and again, does not grow although nobody takes its messages.
        let finished = background(world)[1].all - before[1].all;
        let usual = baseline[1].all * self.last.all / (self.undisturbed as u64).max(1);
        if usual > FLUCTUATION && finished * 3 < usual {
            let why = text!(
                "in the last tenth of the run, consumers finished {finished} messages; at first such a load gave {usual}"
            );
            findings.unknown(RECOVERS.name, why);
        }
    }
}
