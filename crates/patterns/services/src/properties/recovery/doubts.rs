//! Why a bad end may not be a failure to recover.

use super::sample::Sample;
use super::{FLUCTUATION, Recovery, earlier, has_fault_struck, tenth};
use crate::calls::routes_of;
use crate::message::Msg;
use faultlab_core::engine::{NodeId, Span, Time};
use faultlab_core::sim::World;
use faultlab_experiment::Test;
use std::ops::Range;

/// The longest that circuit breakers stay open. Along a chain of calls they close one after the other, since each takes the calls that
/// the next holds back for failures.
fn longest_rest(world: &World<Msg>) -> Span {
    let mut known = vec![None; world.ids().count()];
    world.ids().map(|node| rest_behind(world, node, &mut known)).max().unwrap_or(Span::ZERO)
}

fn rest_behind(world: &World<Msg>, node: NodeId, known: &mut [Option<Span>]) -> Span {
    if let Some(rest) = known[node.index()] {
        return rest;
    }
    // Calls may lead back here through a queue.
    known[node.index()] = Some(Span::ZERO);
    let mut longest = Span::ZERO;
    for route in routes_of(world.node(node)) {
        let behind = route.plan.to.iter().map(|callee| rest_behind(world, *callee, known)).max();
        longest = longest.max(route.rest() + behind.unwrap_or(Span::ZERO));
    }
    known[node.index()] = Some(longest);
    longest
}

impl Recovery {
    /// Whether operations piled up before anything had happened: their number grew by half in the second half of the baseline. In a short
    /// baseline it is enough that it grew, and that more are open than have ended, or a tenth have failed.
    pub(super) fn was_overloaded(&self) -> bool {
        let open = |place: usize| self.began.get(place).map_or(0, |(_, open, _)| *open);
        let halfway = open(self.undisturbed / 2);
        let last = open(self.undisturbed.saturating_sub(1));
        let is_failing = self.baseline.failed * 10 > self.baseline.all && last * 4 > self.baseline.all;
        is_failing && last > halfway.max(FLUCTUATION)
            || last > halfway + halfway / 2 + FLUCTUATION
            || last > self.baseline.all.max(halfway + FLUCTUATION / 2)
    }

    /// Whether instances could start, breakers could close and connections could resume between the last change and the last tenth.
    pub(super) fn had_time(&self, world: &World<Msg>) -> bool {
        let release = self.last_release.filter(|at| *at <= world.now());
        let has_restarts = world.ids().any(|node| world.is_up(node) && world.incarnation(node) > 0)
            || world.stats().note("oom_kills") > 0;
        let startup = if has_restarts || release.is_some() { self.startup } else { Span::ZERO };
        let needed = world.on_slowest_clock(startup + longest_rest(world)) + self.usual;
        let resumed = world.stalls().map(|(_, during)| during.end).max();
        let changed = world.last_fault_change().max(release).max(resumed);
        changed.is_none_or(|changed| changed + needed <= Time::ZERO + tenth(world).times(9))
    }

    /// Whether a batch job runs in the last tenth, and the services worked just before it began.
    pub(super) fn has_worked_until_a_batch(&self, world: &World<Msg>, expected: Sample) -> bool {
        let late = tenth(world).times(9);
        self.batches.iter().any(|batch| {
            let Some(active) = batch.next_active(late).filter(|active| Time::ZERO + *active < world.until()) else {
                return false;
            };
            let began = Time::ZERO + (active - batch.since_begin(active));
            let pause = batch.every.zip(batch.lasts).map(|(every, lasts)| every - lasts.min(every));
            let before =
                self.ended.within(earlier(began, pause.map_or(Span::MAX, |it| it / 2).min(tenth(world)))..began);
            before.all > 0 && !before.is_below(expected)
        })
    }

    /// Whether the services worked after their releases, until the curve brought more load. A fault has a control run for this.
    pub(super) fn has_worked_under_less_load(&self, world: &World<Msg>, expected: Sample) -> bool {
        let Some(release) = self.last_release.filter(|_| self.has_curve && !has_fault_struck(world)) else {
            return false;
        };
        let tenths = (0..10).map(|number| Time::ZERO + tenth(world).times(number));
        let mut periods = tenths.filter(|start| *start >= release).map(|start| start..start + tenth(world));
        let load = |period: Range<Time>| self.began.iter().filter(|(time, ..)| period.contains(time)).count();
        let Some(last) = periods.next_back().map(load) else { return false };
        let works = |sample: Sample| sample.all > 0 && !sample.is_below(expected);
        let good = periods.rfind(|period| works(self.ended.within(period.clone()))).map(load);
        good.is_some_and(|good| last as u64 > good as u64 + Test::ANY.scatter(good as u64))
    }
}
