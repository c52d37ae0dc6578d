//! Whether the services work again at the end of a run.
//!
//! The last tenth of the run is compared with a baseline: the operations that ended before the first fault or release. Some services always
//! fail a few requests, and a few operations prove little. So the property breaks only if chance cannot explain the difference. After a
//! cold start or a peak only the last quarter of that time is the baseline, or those failures would excuse lasting damage.
//!
//! An operation without a timeout may never end, so those that have waited for very long count as well: as many as begin in a tenth of the
//! run. Otherwise a service whose callers all wait for ever would seem to work. In a closed loop one such operation is enough: its
//! client asks for nothing more, and the successes of the others would hide it.

mod caveats;
mod doubts;
mod sample;

use super::piles::{Began, Pile};
use crate::config::{Load, OwnLoad, Service};
use crate::message::Msg;
use crate::{CONSUMED, DEAD_LETTERS, OWN_FAILURES, OWN_REQUESTS};
use faultlab_check::{Findings, Kind, Property};
use faultlab_core::actor::Counter;
use faultlab_core::actor::history::HistoryEvent;
use faultlab_core::engine::ordered::OrderedMap;
use faultlab_core::engine::trace::Outcome;
use faultlab_core::engine::{Span, Text, Time};
use faultlab_core::sim::World;
use faultlab_core::text;
use sample::{Ended, Sample};

pub(super) const RECOVERS: Property = Property {
    name: "it-recovers",
    claim: "In the last tenth of the run, the operations of each endpoint succeed at least nine tenths as often as before the first fault or release, if \
            there are enough of them to tell and instances and breakers have had time to return, and no backlog keeps growing",
    why: "A failure must end with its cause. If retries keep a service overloaded, it stays down after the cause is gone.",
    kind: Kind::Settles,
};

pub(super) const ANSWERED: Property = Property::sometimes(
    "an-operation-succeeds",
    "An operation succeeds",
    "A run in which nothing succeeds proves nothing.",
);

/// So many operations more may be open by chance, although the load is not too high.
const FLUCTUATION: u64 = 20;

/// The operations of the first and of the last part of a run.
#[derive(Default)]
pub(super) struct Recovery {
    /// When the first and the last release begin.
    first_release: Option<Time>,
    last_release: Option<Time>,
    /// When the first service begins a load of its own.
    first_load: Option<Time>,
    /// The own loads that last only for a while.
    batches: Vec<OwnLoad>,
    /// Whether the load of the clients follows a curve.
    has_curve: bool,
    /// Whether each client waits for its answer before it asks again.
    is_closed: bool,
    /// Whether instances break by themselves, at any time.
    breaks: bool,
    /// How long it takes at most until an instance that starts gets requests.
    startup: Span,
    /// When each operation began, in the order of their numbers, how many were open then, and which endpoint it asks.
    began: Vec<(Time, u64, usize)>,
    /// Those that ended in the first tenth, before the first fault or release, and in the last tenth.
    first: Sample,
    baseline: Sample,
    last: Sample,
    /// The baseline and the last tenth of each endpoint that clients ask.
    endpoints: Vec<[Sample; 2]>,
    ended: Ended,
    /// When the baseline ended, if it has.
    baseline_end: Option<Time>,
    /// Whether an early part of it was much worse than its end, and so is left out.
    is_baseline_cut: bool,
    /// The [work without clients](background) up to the end of the baseline, and up to the last tenth.
    background: [Option<[Sample; 2]>; 2],
    /// How many operations had begun when the baseline ended.
    undisturbed: usize,
    /// The failures since the last success.
    in_a_row: u64,
    /// The same for each endpoint.
    endpoint_in_a_row: OrderedMap<usize, u64>,
    /// The longest that a successful operation took in the baseline, in the last tenth, and in the whole run.
    usual: Span,
    lately: Span,
    longest: Span,
}

fn tenth(world: &World<Msg>) -> Span {
    world.until().since(Time::ZERO) / 10
}

/// So long before a moment, or the beginning of the run.
fn earlier(moment: Time, by: Span) -> Time {
    Time::from_nanos(moment.as_nanos().saturating_sub(by.as_nanos()))
}

fn has_fault_struck(world: &World<Msg>) -> bool {
    world.fault_effects().any(|effect| effect.met > 0)
}

/// The requests of the services' own loads so far, and the messages of queues that have met their fate.
fn background(world: &World<Msg>) -> [Sample; 2] {
    let count = |counter: Counter| world.stats().note(counter.name);
    let dead = count(DEAD_LETTERS);
    [
        Sample { all: count(OWN_REQUESTS), failed: count(OWN_FAILURES) },
        Sample { all: count(CONSUMED) + dead, failed: dead },
    ]
}

impl Recovery {
    /// Watches a graph of these services.
    pub(super) fn new(services: &[Service], load: &Load) -> Self {
        let releases = services.iter().filter_map(|service| Some(Time::ZERO + service.release.as_ref()?.0.at));
        let loads = services.iter().filter_map(|service| service.load).filter(|load| !load.0.from.is_zero());
        let loads = loads.map(|load| Time::ZERO + load.0.from);
        let startup = |service: &Service| {
            let probe = service.probing().map_or(Span::ZERO, |probe| probe.every);
            service.startup.max + service.known_after + probe
        };
        Self {
            first_release: releases.clone().min(),
            last_release: releases.max(),
            breaks: services.iter().any(|service| service.breaks.is_some()),
            first_load: loads.min(),
            batches: services.iter().filter_map(|it| Some(it.load?.0)).filter(|load| load.lasts.is_some()).collect(),
            has_curve: load.curve.is_some(),
            is_closed: load.pace.think.is_some(),
            startup: services.iter().map(startup).max().unwrap_or(Span::ZERO),
            ..Self::default()
        }
    }

    /// Whether anything has happened that the services must recover from. Instances that break by themselves may do so at any time, so
    /// their baseline is the first tenth of the run.
    fn is_disturbed(&self, world: &World<Msg>) -> bool {
        world.last_fault_change().is_some() || self.is_disturbed_by_settings(world)
    }

    fn is_disturbed_by_settings(&self, world: &World<Msg>) -> bool {
        self.first_release.is_some_and(|at| at <= world.now())
            || self.first_load.is_some_and(|at| at <= world.now())
            || self.breaks && world.now() > Time::ZERO + tenth(world)
    }

    /// When the first operation after a fault or a release began.
    pub(super) fn disturbed(&self) -> Option<Time> {
        self.began.get(self.undisturbed).map(|(time, ..)| *time)
    }

    /// Takes in what a client saw of an endpoint.
    pub(super) fn saw(&mut self, event: &HistoryEvent<Msg>, endpoint: usize, world: &World<Msg>) {
        self.endpoints.resize(self.endpoints.len().max(endpoint + 1), Default::default());
        if self.baseline_end.is_none() && self.is_disturbed(world) {
            self.end_baseline(world.now());
        }
        let HistoryEvent::Return { invoked, outcome, time, .. } = *event else {
            self.began.push((world.now(), world.stats().open(), endpoint));
            if !self.is_disturbed(world) {
                self.undisturbed = self.began.len();
            } else {
                self.background[0].get_or_insert_with(|| background(world));
            }
            if world.now() >= Time::ZERO + tenth(world).times(9) {
                self.background[1].get_or_insert_with(|| background(world));
            }
            return;
        };
        let succeeded = outcome == Outcome::Ok;
        self.ended.add(time, endpoint, succeeded);
        self.in_a_row = if succeeded { 0 } else { self.in_a_row + 1 };
        let in_a_row = self.endpoint_in_a_row.entry(endpoint).or_default();
        *in_a_row = if succeeded { 0 } else { *in_a_row + 1 };
        if succeeded {
            self.longest = self.longest.max(time.since(invoked));
        }
        if !self.is_disturbed(world) {
            self.baseline.add(succeeded);
            self.endpoints[endpoint][0].add(succeeded);
            self.usual = self.longest;
        }
        if time <= Time::ZERO + tenth(world) {
            self.first.add(succeeded);
        }
        // An operation that usually takes long begins before the last tenth.
        let late = Time::ZERO + tenth(world).times(9);
        if time >= late && succeeded {
            self.lately = self.lately.max(time.since(invoked));
        }
        if time >= late && invoked + self.usual >= late {
            self.last.add(succeeded);
            self.endpoints[endpoint][1].add(succeeded);
        }
    }

    /// Ends the baseline now. If an earlier quarter of it was clearly worse, only the last one counts.
    #[cold]
    fn end_baseline(&mut self, now: Time) {
        let quarter = |number: u64| Time::ZERO + (now.since(Time::ZERO) / 4).times(number);
        let periods = [0, 1, 2, 3].map(|number| quarter(number)..quarter(number + 1));
        let apart = periods.clone().map(|period| self.ended.by_endpoint(period, self.endpoints.len()));
        let of_endpoints = self.endpoints.iter_mut().enumerate();
        let of_endpoints =
            of_endpoints.map(|(place, [baseline, _])| (baseline, apart.each_ref().map(|all| all[place])));
        let together = (&mut self.baseline, periods.map(|period| self.ended.within(period)));
        for (baseline, [earlier @ .., last]) in of_endpoints.chain([together]) {
            if earlier.iter().any(|quarter| quarter.is_clearly_below(last)) {
                *baseline = last;
                self.is_baseline_cut = true;
            }
        }
        self.baseline_end = Some(now);
    }

    /// How long each open operation has waited.
    fn waits<'a>(&'a self, world: &'a World<Msg>) -> impl Iterator<Item = Span> + 'a {
        let began = world.open_ops().filter_map(|(_, op)| self.began.get(op.0 as usize - 1));
        began.map(|(time, ..)| world.now().since(*time))
    }

    /// The baseline and the last tenth of each endpoint, if an open operation has failed once it has waited so long.
    /// Successes end at once and timeouts much later, so the operations that have ended look better than they all are.
    fn endpoints_within(&self, patience: Span, world: &World<Msg>) -> Vec<[Sample; 2]> {
        let mut endpoints = self.endpoints.clone();
        for (time, _, endpoint) in world.open_ops().filter_map(|(_, op)| self.began.get(op.0 as usize - 1)) {
            if (patience..patience + tenth(world)).contains(&world.now().since(*time)) {
                endpoints[*endpoint][1].add(false);
            }
        }
        endpoints
    }

    /// Whether no operation has begun for twenty times as long as usual: all clients of a closed loop wait.
    fn has_come_to_a_halt(&self, world: &World<Msg>) -> bool {
        let Some((latest, ..)) = self.began.last() else { return false };
        let mean_gap = latest.since(Time::ZERO) / self.began.len() as u64;
        world.now().since(*latest) > mean_gap.max(self.longest).times(20)
    }

    /// The verdict if the operations succeed: there may still be a pile that grows.
    fn judge_backlog(&self, world: &World<Msg>, pile: Option<Pile>, findings: &mut Findings) {
        let Some(Pile { text, is_old, began, .. }) = pile else { return findings.reached(&RECOVERS) };
        let has_own_cause = self.has_curve || !self.batches.is_empty();
        if began == Began::InLastTenth || began == Began::Late && (has_own_cause || !self.had_time(world)) {
            findings.unknown(RECOVERS.name, text!("only a longer run can tell: {text}"));
        } else if is_old {
            findings.unknown(RECOVERS.name, text!("the load is too high for the capacity or for the limits, such as `prefetch` or `timeout`, even without a fault: {text}"));
        } else if !self.had_time(world) {
            findings.unknown(RECOVERS.name, text!("the run ends too soon after the last fault: {text}"));
        } else {
            self.fail(world, text!("the backlog still grows: {text}"), findings);
        }
    }

    /// The verdict at the end of a run, in which the endpoints have these names.
    pub(super) fn judge(&self, world: &World<Msg>, names: &[String], pile: Option<Pile>, findings: &mut Findings) {
        let patience = tenth(world).max(self.longest.times(2));
        let stuck = self.waits(world).filter(|waited| *waited > patience).count() as u64;
        let newly_stuck =
            self.waits(world).filter(|waited| (patience..patience + tenth(world)).contains(waited)).count();
        let last = self.last.with_stuck(newly_stuck as u64);
        // One that has not waited much longer than others took to fail may be about to time out.
        let hopeless = patience.max(world.stats().longest_wait().unwrap_or(Span::ZERO).times(2));
        let has_hung_client = self.is_closed && self.waits(world).any(|waited| waited > hopeless);
        if !self.is_disturbed(world) {
            findings.untested(RECOVERS.name, "there was no fault or release to recover from");
            return match last.is_clearly_below(self.first) {
                true => findings.unknown(RECOVERS.name, "more and more operations fail, although there is no fault"),
                false if has_hung_client => findings.unknown(RECOVERS.name, "clients hang, although there is no fault"),
                false => self.judge_backlog(world, pile, findings),
            };
        }
        // Without a baseline that worked, only a good end says anything.
        let has_baseline = self.baseline.succeeded() > 0;
        let expected = if has_baseline { self.baseline } else { Sample::PERFECT };
        let works = self.last.all > 0 && !last.is_below(expected) && !has_hung_client;
        // A rare endpoint may be dead although most operations succeed.
        let samples = self.endpoints_within(self.usual.max(self.lately).times(2), world);
        let mut endpoints = names.iter().zip(&samples).filter(|_| works);
        let broken = endpoints.find(|(_, [baseline, last])| last.is_clearly_below(*baseline));
        if works && broken.is_none() {
            self.note_caveats(world, findings);
            return self.judge_backlog(world, pile, findings);
        }
        let hangs = has_hung_client || self.last.all == 0 && stuck > 0 && self.has_come_to_a_halt(world);
        let outage = Sample::default().with_stuck(self.in_a_row);
        let is_clear = hangs || last.is_clearly_below(expected) || last.all > 0 && outage.is_clearly_below(expected);
        let doubts = [
            (self.last.all == 0 && stuck == 0, "no operation began and ended in the last tenth of the run"),
            (!has_baseline, "no operation succeeded before the first fault, so there is nothing to compare with"),
            (self.was_overloaded(), "operations piled up even before the first fault"),
            (self.baseline.failed > self.baseline.succeeded(), "most operations failed even before the first fault"),
            (!self.had_time(world), "the run ends too soon after the last fault"),
            (
                self.has_worked_until_a_batch(world, expected),
                "the services worked until a batch job began near the end",
            ),
            (
                self.has_worked_under_less_load(world, expected),
                "the services worked after the release, until the load rose",
            ),
            (!is_clear && broken.is_none(), "there are too few operations to tell a failure from chance"),
        ];
        match doubts.into_iter().find(|(applies, _)| *applies) {
            Some((_, why)) => findings.unknown(RECOVERS.name, why),
            None => {
                let seen = match broken {
                    Some((name, samples)) => text!("{name} has not recovered: ") + &self.describe(*samples, 0),
                    None => self.describe([self.baseline, self.last], stuck),
                };
                self.fail(world, seen, findings);
            }
        }
    }

    /// The run ends badly. That is a failure to recover only if something has struck the services.
    fn fail(&self, world: &World<Msg>, seen: Text, findings: &mut Findings) {
        if self.is_disturbed_by_settings(world) || has_fault_struck(world) {
            findings.violated(&RECOVERS, seen);
        } else {
            findings.unknown(RECOVERS.name, text!("no fault had an effect, and yet {seen}"));
        }
    }

    fn describe(&self, [baseline, last]: [Sample; 2], stuck: u64) -> Text {
        let mut text = text!("of {} operations in the last tenth of the run, {} succeeded", last.all, last.succeeded());
        if stuck > 0 {
            text += text!(", and {stuck} from before that still wait");
        }
        let when = if self.is_baseline_cut { "just before the first fault or release" } else { "at first" };
        text + text!("; {when} {} of {} did", baseline.succeeded(), baseline.all)
    }
}
