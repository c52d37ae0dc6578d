//! What a failure cost: the requests of its run, compared with those of a healthy one.
//!
//! Requests count by the time at which they began, so each counts once, however long it waits. A request is *lost* if it fails, gets no
//! answer or gets it late. Each endpoint and each queue is judged apart as well.

use super::{Spread, objective};
use crate::what_if::{Normal, chance, counts, percentile_99};
use faultlab_check::outcomes::Outcomes;
use faultlab_core::engine::metrics::Series;
use faultlab_core::engine::{Share, Span};
use faultlab_experiment::{Count, Test};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::ops::Range;
use toml::Table;

/// Greater losses hardly differ: nothing works.
pub(super) const NEARLY_ALL: Share = Share::from_ppm(950_000);

/// Without a bound in `[expect]`, an answer is late after this time, or after so many times its usual 99th percentile if that is more.
const PATIENCE: Span = Span::from_secs(1);
const TIMES_USUAL: u64 = 5;

/// What a failure cost.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Loss {
    /// The requests that it made fail, hang or come late, in a whole run. Of several runs it is the mean, rounded up.
    pub lost: u64,
    /// Those of them that got their answer late.
    pub late: u64,
    /// The share of all requests that was lost in the worst stretch of time that is as long as a fault.
    pub of_all: Share,
    /// If that is the mean of several seeds: how they differ.
    pub spread: Option<Spread>,
    /// The share of each endpoint and each queue that lost any.
    pub parts: Vec<Part>,
    /// How long after the fault the system was healthy again; `None` if it was not. Of several seeds it is the median.
    pub recovery: Option<Span>,
    /// The 99th percentile of the latency.
    pub p99: Option<Span>,
    /// False if the run was stopped at its limit of events.
    pub is_complete: bool,
    /// The guesses of an import on which it rests, such as `timeout`.
    #[serde(skip)]
    pub guessed: Vec<&'static str>,
    /// Of how many requests the share is.
    pub(super) sample: u64,
    /// Whether requests were open at the end that could still have been answered in time.
    pub(super) is_open: bool,
    /// Of how many rounds it is the mean.
    pub(super) rounds: u64,
    /// The share of them in which the system did not recover.
    pub(super) outages: Share,
    /// Whether a seed was left out, because the system broke down under it without any fault.
    pub(super) meets_breakdown: bool,
    /// Whether a queue had not recovered at the end.
    pub(super) has_backlog: bool,
    pub(super) retries: u64,
    /// How long the run was.
    pub(super) duration: Span,
    /// Which of its runs lost most.
    pub(super) worst_run: u64,
    /// The requests that the runs of a sample lost together.
    pub(super) lost_of_sample: u64,
}

/// What an endpoint or a queue lost.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Part {
    /// Its name, such as `shop/pay`.
    pub name: String,
    /// Whether it is a queue. A message is lost if no consumer finishes it.
    pub is_queue: bool,
    /// The share of its requests or messages that was lost.
    pub share: Share,
    /// If it stands out and that is the mean of several seeds: how they differ.
    pub spread: Option<Spread>,
    /// Whether it lost clearly more than all requests together did.
    pub stands_out: bool,
    pub(super) sample: u64,
    /// Of a queue: the share of its messages that were given up or lost in a crash, and so will not even come late.
    pub(super) destroyed: Share,
}

impl Loss {
    /// The endpoint or queue that lost most, if one stands out. Of those that lost nearly all, it is the busiest.
    pub fn worst_part(&self) -> Option<&Part> {
        self.parts
            .iter()
            .rev()
            .filter(|part| part.stands_out)
            .max_by_key(|part| (part.share.min(NEARLY_ALL), part.sample))
    }

    /// The same, if it also lost a greater share than all requests together.
    pub fn leading_part(&self) -> Option<&Part> {
        self.worst_part().filter(|part| part.share > self.of_all)
    }

    /// The share by which it is ranked and judged: that of the [`worst_part`](Self::worst_part), or else that of all requests.
    pub fn share(&self) -> Share {
        self.leading_part().map_or(self.of_all, |part| part.share)
    }

    /// What an endpoint, a queue or all requests lost.
    pub fn share_of(&self, part: Option<&str>) -> Share {
        part.map_or(self.of_all, |name| self.part(name).map_or(Share::NEVER, |part| part.share))
    }

    /// The least and the most that they lost, if seeds differ so much that the mean is unknown.
    pub fn range_of(&self, part: Option<&str>) -> Option<[Share; 2]> {
        let spread = part.map_or(self.spread, |name| self.part(name)?.spread)?;
        (!spread.is_agreed).then_some([spread.least, spread.most])
    }

    /// How each share that a table shows differs between seeds.
    pub(super) fn spreads(&self) -> impl Iterator<Item = Spread> {
        self.parts.iter().filter_map(|part| part.spread).chain(self.spread)
    }

    /// A share with its sample. A part that lost nothing has none.
    pub(super) fn count_of(&self, part: Option<&str>) -> Count {
        let sample = part.map_or(self.sample, |name| self.part(name).map_or(0, |part| part.sample));
        Count::with_share(self.share_of(part), sample)
    }

    /// The same for the messages that a queue has destroyed.
    pub(super) fn destroyed_of(&self, queue: &str) -> Count {
        self.part(queue).map_or(Count::default(), |part| Count::with_share(part.destroyed, part.sample))
    }

    pub(super) fn part(&self, name: &str) -> Option<&Part> {
        self.parts.iter().find(|part| part.name == name)
    }

    /// Whether the system had not recovered when the run ended.
    pub fn is_lasting(&self) -> bool {
        self.is_complete && self.recovery.is_none()
    }

    /// Whether it recovered in most rounds, but not in all.
    pub(super) fn lasts_sometimes(&self) -> bool {
        !self.is_lasting() && self.outages > Share::NEVER
    }

    pub(super) fn always_recovers(&self) -> bool {
        !self.is_lasting() && !self.lasts_sometimes()
    }

    /// Whether anything was lost, or the system did not recover.
    pub fn is_harmful(&self) -> bool {
        self.is_complete && (self.share() > Share::NEVER || self.is_lasting())
    }

    pub(super) fn severity(&self) -> (bool, Share, u64) {
        (self.is_lasting(), self.share(), self.lost)
    }

    /// The same loss, judged by the endpoint by which the other is.
    pub(super) fn judged_like(mut self, other: &Self) -> Self {
        let leading = other.leading_part().map(|part| &part.name);
        self.parts.iter_mut().for_each(|part| part.stands_out |= Some(&part.name) == leading);
        self
    }

    /// The worse of two in each respect.
    pub(super) fn worst_with(mut self, other: Self) -> Self {
        for part in other.parts {
            match self.parts.iter_mut().find(|own| own.name == part.name) {
                Some(own) if own.share >= part.share => own.destroyed = own.destroyed.max(part.destroyed),
                Some(own) => *own = Part { destroyed: own.destroyed.max(part.destroyed), ..part },
                None => self.parts.push(part),
            }
        }
        Self {
            lost: self.lost.max(other.lost),
            lost_of_sample: self.lost_of_sample.max(other.lost_of_sample),
            of_all: self.of_all.max(other.of_all),
            recovery: self.recovery.zip(other.recovery).map(|(own, other)| own.max(other)),
            outages: self.outages.max(other.outages),
            is_complete: self.is_complete && other.is_complete,
            ..self
        }
    }

    /// Whether it lasts and the other does not, or loses more by enough to be news.
    pub(super) fn is_notably_worse_than(&self, other: &Self) -> bool {
        let [own, others] = [self, other].map(|loss| loss.count_of(loss.leading_part().map(|part| &*part.name)));
        self.is_lasting() && !other.is_lasting() || Test::NOTABLE.is_worse(own, others)
    }

    /// Whether it lasts three seconds longer than the other, and loses a fifth more requests. Their shares may both be 100 %.
    pub fn is_longer_outage_than(&self, other: &Self) -> bool {
        // The two may have different loads.
        let other_lost = other.lost_of_sample * self.sample / other.sample.max(1);
        let is_longer = self.recovery.zip(other.recovery).is_some_and(|(own, other)| own > other + Span::from_secs(3));
        is_longer && self.lost_of_sample > other_lost + (other_lost / 5).max(10)
    }

    /// Whether it lasts, and by how much its outage is deeper or longer than the other, in parts per million.
    pub(super) fn excess_over(&self, other: &Self) -> (bool, u32) {
        let longer = if self.is_longer_outage_than(other) {
            self.lost_of_sample.saturating_sub(other.lost_of_sample)
        } else {
            0
        };
        let deeper = self.share().as_ppm().saturating_sub(other.share().as_ppm());
        (self.is_lasting(), deeper.max(share(longer, self.sample).as_ppm()))
    }

    /// Whether it ends an outage that lasts in the other, shortens it clearly, or loses at least a fifth less.
    pub fn is_better_than(&self, other: &Self) -> bool {
        let [own, others] = [self, other].map(|loss| loss.share().as_ppm());
        let saves = self.is_lasting() == other.is_lasting() && own * 5 <= others * 4 && others > 0;
        let shortens = other.is_longer_outage_than(self) && !self.is_notably_worse_than(other);
        self.is_complete && (saves || shortens || other.is_lasting() && !self.is_lasting())
    }
}

/// Two counts to compare. A part that lost nothing gets the sample of the other.
pub(super) fn with_samples(one: Count, other: Count) -> (Count, Count) {
    let filled = |own: Count| if own.all == 0 { Count { all: one.all + other.all, bad: 0 } } else { own };
    (filled(one), filled(other))
}

/// By what the requests to an endpoint, or the messages of a queue, are judged.
#[derive(Clone, Copy, Debug)]
pub(super) struct Standard {
    /// An answer that takes longer is lost.
    pub(super) late_after: Span,
    /// Whether that is the file's objective.
    pub(super) is_objective: bool,
    /// Healthy answers hardly ever take longer. A system has recovered when that is so again.
    pub(super) slow_after: Span,
    pub(super) is_queue: bool,
}

/// The standard of each endpoint and queue, by name.
#[derive(Clone, Debug)]
pub(super) struct Standards(pub(super) BTreeMap<String, Standard>);

impl Standards {
    pub(super) fn of(file: &Table, healthy: &Outcomes) -> Self {
        let standard = |(name, series, is_queue): (&String, &Series, bool)| {
            let usual = percentile_99(series.bins());
            let objective = objective::late_after(file, is_queue);
            // If most healthy answers miss the objective, it would hide every failure.
            let objective = objective.filter(|objective| {
                let [late, unanswered] = [*objective, Span::MAX].map(|time| counts(series, time).iter().sum::<Count>());
                (late.bad - unanswered.bad) * 2 <= late.all - unanswered.bad
            });
            let default = if is_queue { Span::MAX } else { PATIENCE.max(usual.times(TIMES_USUAL)) };
            let margin = if is_queue { PATIENCE } else { Span::from_millis(10) };
            let slow_after = usual + usual.max(margin);
            let late_after = objective.unwrap_or(default);
            (name.clone(), Standard { late_after, is_objective: objective.is_some(), slow_after, is_queue })
        };
        Self(parts(healthy).map(standard).collect())
    }

    /// Takes over the other's standards where they are stricter. It may have other names.
    pub(super) fn tighten(&mut self, other: &Self, its_name: &dyn Fn(&str) -> String) {
        for (name, own) in &mut self.0 {
            let Some(other) = other.0.get(&its_name(name)).filter(|other| other.late_after < own.late_after) else {
                continue;
            };
            own.late_after = other.late_after;
            own.is_objective = other.is_objective;
        }
    }

    /// The longest time that a healthy request or message takes.
    pub(super) fn slowest(&self) -> Span {
        self.0.values().map(|standard| standard.slow_after).max().unwrap_or_default()
    }

    /// The requests of all clients in a whole run.
    pub(super) fn total(&self, run: &Outcomes) -> Count {
        self.by_endpoint(run).map(|(_, count)| count).sum()
    }

    /// The same for each endpoint.
    pub(super) fn by_endpoint<'r>(&self, run: &'r Outcomes) -> impl Iterator<Item = (&'r str, Count)> {
        run.endpoints
            .iter()
            .filter_map(|(name, series)| Some((name.as_str(), self.0.get(name)?.lost(series).iter().sum())))
    }

    /// Whether most requests of a run are lost, or most of those in its last quarter.
    pub(super) fn collapses(&self, run: &Outcomes) -> bool {
        let mut parts = [Vec::new(), Vec::new()];
        for (name, series) in &run.endpoints {
            let counts = self.0.get(name).map_or(Vec::new(), |standard| standard.lost(series));
            let (before, last) = counts.split_at(counts.len() * 3 / 4);
            parts[0].extend_from_slice(before);
            parts[1].extend_from_slice(last);
        }
        let [before, last] = parts.map(|counts| counts.iter().sum::<Count>());
        last.bad * 2 > last.all && last.bad > 10 || (before.bad + last.bad) * 2 > before.all + last.all
    }

    /// What a run with so many clients lost, in which a fault of this length ended at this moment.
    pub(super) fn compare(&self, run: &Outcomes, healthy: &Outcomes, clients: u64, lasts: Span, ended: Span) -> Loss {
        let mut loss = Loss { recovery: Some(Span::ZERO), ..Loss::default() };
        let Some(width) = healthy.endpoints.first().map(|(_, series)| series.width()) else { return loss };
        let window = (lasts.as_nanos() / width.as_nanos()).max(1) as usize;
        let first = ((ended.as_nanos() / width.as_nanos()) as usize).saturating_sub(window);
        let [mut all_lost, mut all_failed, mut all_slow] = [(); 3].map(|()| Pair { clients, ..Pair::default() });
        // A few late answers of the healthy run must not make chance of as few errors.
        let worst = |lost: &Pair, failed: &Pair| match lost.worst(window, first) {
            Worst { lost: 0, .. } => failed.worst(window, first),
            worst => worst,
        };
        let mut recoveries = Vec::new();
        for ((name, series, is_queue), (_, usual, _)) in parts(run).zip(parts(healthy)) {
            let standard = self.0[name];
            let pair = |count: &dyn Fn(&Series) -> Vec<Count>| Pair {
                run: count(series),
                healthy: count(usual),
                is_queue,
                clients,
            };
            let mut lost = pair(&|series| standard.lost(series));
            let mut failed = pair(&|series| standard.decided(series, Span::MAX));
            let slow = pair(&|series| standard.decided(series, standard.slow_after));
            let mut recovery = slow.recovery(width, ended);
            if let Some(queue) = run.queues.iter().position(|(own, _)| is_queue && own == name) {
                lost.spare_waiting(series, run.oldest[queue].min(standard.late_after));
                failed.spare_waiting(series, run.oldest[queue]);
                // New messages may pass at once, while those of the fault still wait to be delivered again.
                let of_fault: Count = slow.healthy.iter().skip(first).take(window).sum();
                let spared = of_fault.bad + chance(of_fault.bad) + of_fault.all.div_ceil(20).max(2);
                let drained = standard.drained(series, first..first + window, run.oldest[queue], spared);
                recovery = recovery.zip(drained).map(|(time, drained)| time.max(drained.max(ended) - ended));
            }
            loss.has_backlog |= is_queue && recovery.is_none();
            recoveries.push(recovery);
            loss.is_open |= standard.undecided(series) > standard.undecided(usual);
            let Worst { lost: count, of: sample } = worst(&lost, &failed);
            if count > 0 {
                let Worst { lost: gone, of } = if is_queue { failed.worst(window, first) } else { Worst::default() };
                let (share, destroyed) = (share(count, sample), share(gone, of));
                let name = name.clone();
                loss.parts.push(Part { name, is_queue, share, spread: None, stands_out: is_queue, sample, destroyed });
            }
            if !is_queue {
                all_lost.add(&lost);
                all_failed.add(&failed);
                all_slow.add(&slow);
            }
        }
        recoveries.push(all_slow.recovery(width, ended));
        loss.recovery = recoveries.into_iter().try_fold(Span::ZERO, |longest, time| Some(longest.max(time?)));
        let Worst { lost, of } = worst(&all_lost, &all_failed);
        loss.lost = all_lost.worst(usize::MAX, 0).lost.max(lost);
        let failed = all_failed.worst(usize::MAX, 0).lost.max(all_failed.worst(window, first).lost);
        loss.late = loss.lost.saturating_sub(failed);
        loss.of_all = share(lost, of);
        loss.sample = of;
        for part in &mut loss.parts {
            // Even two lost requests are no chance if both went to a rare endpoint.
            part.stands_out |= part.share >= share(2, part.sample) && part.share.as_ppm() >= 10 * loss.of_all.as_ppm();
            part.stands_out |=
                Test::ANY.among(16).is_worse(Count::with_share(part.share, part.sample), Count { all: of, bad: lost });
        }
        loss
    }
}

impl Standard {
    fn lost(&self, series: &Series) -> Vec<Count> {
        self.decided(series, self.late_after)
    }

    /// The counts of a run, without its last moments: the requests of those may be open although nothing is wrong.
    fn decided(&self, series: &Series, late_after: Span) -> Vec<Count> {
        let mut counts = counts(series, late_after);
        counts.truncate(slices_before(series, self.slow_after));
        counts
    }

    /// When the slow messages of some slices had left their queue, but for so many. `None` if more still wait at the end, when the
    /// oldest has this age.
    fn drained(&self, series: &Series, slices: Range<usize>, oldest: Span, mut spared: u64) -> Option<Span> {
        let waiting = slices_before(series, oldest)..slices_before(series, self.slow_after);
        let mut left = Vec::new();
        for (slice, bin) in series.bins().iter().enumerate().filter(|(slice, _)| slices.contains(slice)) {
            spared = spared.checked_sub(if waiting.contains(&slice) { bin.unknown } else { 0 })?;
            let slow = bin.latency.buckets().filter(|(age, _)| *age > self.slow_after);
            left.extend(slow.map(|(age, count)| (slice as u64 + age.as_nanos() / series.width().as_nanos(), count)));
        }
        left.sort_unstable();
        while let Some((slice, count)) = left.pop() {
            let Some(rest) = spared.checked_sub(count) else { return Some(series.width().times(slice)) };
            spared = rest;
        }
        Some(Span::ZERO)
    }

    /// How many requests are slow at the end of a run, and not yet late.
    fn undecided(&self, series: &Series) -> u64 {
        let slices = series.bins().get(slices_before(series, self.late_after)..slices_before(series, self.slow_after));
        slices.into_iter().flatten().map(|bin| bin.unknown).sum()
    }
}

/// How many slices ended at least so long before the run did.
fn slices_before(series: &Series, time: Span) -> usize {
    let slices = time.as_nanos().div_ceil(series.width().as_nanos());
    series.bins().len().saturating_sub(slices.try_into().unwrap_or(usize::MAX))
}

/// The endpoints and then the queues, each with whether it is a queue.
fn parts(outcomes: &Outcomes) -> impl Iterator<Item = (&String, &Series, bool)> {
    let endpoints = outcomes.endpoints.iter().map(|(name, series)| (name, series, false));
    endpoints.chain(outcomes.queues.iter().map(|(name, series)| (name, series, true)))
}

/// The slices of a run with a failure, and the same of a healthy one.
#[derive(Default)]
struct Pair {
    run: Vec<Count>,
    healthy: Vec<Count>,
    /// A message that was never sent is not lost in its queue. Its request has failed.
    is_queue: bool,
    clients: u64,
}

/// The stretch of time in which most was lost.
#[derive(Clone, Copy, Default)]
struct Worst {
    lost: u64,
    /// The requests that a healthy system would have answered in time.
    of: u64,
}

impl Pair {
    /// Adds the requests of another endpoint, as far as both are decided.
    fn add(&mut self, other: &Self) {
        for (own, other) in [(&mut self.run, &other.run), (&mut self.healthy, &other.healthy)] {
            let sums = own.iter().zip(other).map(|(own, other)| *own + *other).collect();
            *own = if own.is_empty() { other.clone() } else { sums };
        }
    }

    /// A message that still waits in its queue is not lost, if it is at most so old.
    fn spare_waiting(&mut self, series: &Series, age: Span) {
        for (count, bin) in self.run.iter_mut().zip(series.bins()).skip(slices_before(series, age)) {
            count.bad -= bin.unknown;
        }
    }

    fn recovery(&self, width: Span, ended: Span) -> Option<Span> {
        Normal::of(&self.healthy, width).recovery(&self.run, width, ended)
    }

    /// The window of so many slices in which most is lost, unless that of the fault itself, which begins at `first`, loses a greater
    /// share. Chance may have brought that one few requests.
    fn worst(&self, window: usize, first: usize) -> Worst {
        let whole: Count = self.healthy.iter().sum();
        let window = window.min(self.run.len()).max(1);
        let loss = |(run, healthy): (&[Count], &[Count])| {
            let [run, healthy]: [Count; 2] = [run, healthy].map(|slices| slices.iter().sum());
            let usual = healthy.bad.max(whole.bad * run.all / whole.all.max(1));
            // A client that waits for a bad request makes no others meanwhile, and those are lost too. One that only asks less often,
            // and gets each answer in time, loses none.
            let fewer = healthy.all.saturating_sub(run.all);
            let held_up = run.bad.saturating_sub(usual) * healthy.all / self.clients.max(1);
            let not_asked = if !self.is_queue && fewer > chance(healthy.all * 2) { fewer.min(held_up) } else { 0 };
            let lost = (run.bad + not_asked).saturating_sub(usual);
            let is_clear = lost > chance(usual.max(whole.bad.min(1)));
            // A queue that is down takes few messages. The share is of those that it would have got.
            let all = if self.is_queue { run.all.max(healthy.all) } else { run.all + not_asked };
            Worst { lost: if is_clear { lost } else { 0 }, of: all.saturating_sub(usual) }
        };
        let losses = self.run.windows(window).zip(self.healthy.windows(window)).map(loss);
        let most = losses.clone().max_by_key(|loss| (loss.lost, share(loss.lost, loss.of)));
        losses.skip(first).take(1).chain(most).max_by_key(|loss| share(loss.lost, loss.of)).unwrap_or_default()
    }
}

fn share(bad: u64, all: u64) -> Share {
    Count { all, bad }.share()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn loss(percent: u32, recovers: bool) -> Loss {
        let recovery = recovers.then_some(Span::ZERO);
        Loss { of_all: Share::from_ppm(percent * 10_000), recovery, is_complete: true, ..Loss::default() }
    }

    #[test]
    fn a_cure_helps_if_it_brings_recovery_or_saves_a_fifth() {
        assert!(loss(80, true).is_better_than(&loss(100, true)));
        assert!(!loss(81, true).is_better_than(&loss(100, true)));
        assert!(loss(90, true).is_better_than(&loss(10, false)));
        assert!(!loss(1, false).is_better_than(&loss(100, true)));
        assert!(!loss(0, true).is_better_than(&loss(0, true)));
        let outage = |seconds: u64| Loss {
            lost_of_sample: seconds * 100,
            sample: 1_000,
            recovery: Some(Span::from_secs(seconds - 10)),
            ..loss(100, true)
        };
        assert!(outage(10).is_better_than(&outage(38)) && !outage(36).is_better_than(&outage(38)));
        // A run that was stopped early has lost little, and shows nothing.
        assert!(!Loss { is_complete: false, ..loss(0, true) }.is_better_than(&loss(100, true)));
    }
}
