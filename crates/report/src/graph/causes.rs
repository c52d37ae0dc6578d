//! Which troubles mattered, and through which calls they reached the users.
//!
//! An *episode* is a stretch of slices in which a service had one trouble. It matters if requests of users failed meanwhile along some path
//! to the service, or if it lasted. Any busy service is saturated for a moment now and then, and that is no news.

use super::health::mostly;
use super::numbers::lower_quartile;
use super::paths::{failing_path, if_awaited, slowest_path, through_failing_caller, widest_path};
use super::{Call, CallGraph, CallNumbers, Health, Kind, Numbers, USERS, background, blocking, sentence, times};
use faultlab_core::engine::ordered::Sorting;
use faultlab_core::engine::{Span, Text};
use std::cmp::Reverse;
use std::ops::Range;

/// An episode goes on across so many slices without its trouble.
pub(super) const GAP: usize = 2;
/// An episode that fails no request matters if it lasts so long, or a third of the run.
pub(super) const LASTING: Span = Span::from_secs(3);
/// What fails or holds back less than one request for so many of the worst is left out.
pub(super) const MINOR: u64 = 20;
/// A trouble that is so many times shorter than the worst of its service only leads into it, or out of it.
const BRIEF: usize = 5;
/// A short episode that no user feels matters if so many calls fail.
const FEW: u64 = 10;

/// A service whose own trouble mattered.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Cause {
    /// The service, by its place among the nodes.
    pub service: usize,
    /// Its troubles, in the order of their beginnings.
    pub phases: Vec<Phase>,
    /// What came of them.
    pub effect: Effect,
    /// The nodes from the users to the service along which most of the effect went. Empty if there was none. If a batch job had the
    /// effect, that comes right after the users.
    pub path: Vec<usize>,
    /// All of this in a sentence.
    pub text: Text,
}

/// One trouble of a service.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Phase {
    pub health: Health,
    /// From its first slice to its last.
    pub slices: Range<usize>,
    /// Whether it was absent from more than a quarter of these, or the service was down more than once.
    pub is_intermittent: bool,
}

impl Phase {
    pub(super) fn meets(&self, slices: &Range<usize>) -> bool {
        self.slices.start < slices.end && slices.start < self.slices.end
    }

    pub(super) fn begins_in(&self, slices: &Range<usize>) -> bool {
        slices.contains(&self.slices.start)
    }
}

/// What came of a trouble, from the mildest to the worst.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, serde::Serialize)]
#[serde(rename_all = "lowercase")]
#[non_exhaustive]
pub enum Effect {
    /// No request of users failed because of it.
    None,
    /// Work failed for which no user waits: deliveries of a queue, or requests of a batch job.
    Background,
    /// Messages piled up in a queue.
    Backlog,
    /// Requests of users took longer.
    Slowed,
    /// Requests of users failed.
    Failed,
}

/// An episode that matters.
struct Episode {
    health: Health,
    slices: Range<usize>,
    effect: Effect,
    /// At most so many requests of users failed because of it. This ranks causes, and is too rough to be shown.
    failed: u64,
    path: Vec<usize>,
}

/// Fills in the causes, and corrects the health by them.
pub(super) fn find(graph: &mut CallGraph) {
    let mut causes = Vec::new();
    for service in USERS + 1..graph.nodes.len() {
        let mut episodes = Vec::new();
        let is_chronic = blocking::is_chronic(graph, service);
        for (health, slices) in stretches(&graph.nodes[service].health) {
            match weigh(graph, service, health, slices.clone(), is_chronic) {
                Some(episode) => episodes.push(episode),
                None if health.delays() => relabel(graph, service, slices, health, Health::Healthy),
                None => {}
            }
        }
        // Those who were only slowed have no symptom of their own.
        for episode in episodes.iter().filter(|episode| episode.effect == Effect::Slowed) {
            for node in &episode.path {
                relabel(graph, *node, episode.slices.clone(), Health::Healthy, Health::Affected);
            }
        }
        causes.extend(cause(service, &graph.nodes[service].slices, &episodes));
    }
    // A backlog grows for as long as its consumer is silent. Among equals the deepest comes first.
    let piled = |cause: &Cause| {
        let silent = cause.phases.iter().filter(|phase| phase.health.is_silent() && cause.effect == Effect::Backlog);
        silent.map(|phase| phase.slices.len()).max()
    };
    causes.order_by_key(|(failed, cause)| Reverse((cause.effect, *failed, piled(cause), cause.service)));
    let Some((most, worst)) = causes.first().map(|(failed, cause)| (*failed, cause.effect)) else { return };
    let has_backlog = |cause: &Cause| cause.effect == Effect::Backlog;
    let is_explained = |queue: &Cause| {
        let mut others = causes.iter().map(|(_, other)| other).filter(|other| other.service != queue.service);
        others.any(|other| has_backlog(other) && other.path.contains(&queue.service))
    };
    let matters = |(failed, cause): &&(u64, Cause)| match cause.effect {
        // Requests that hang in silence may fail later, and for another reason.
        Effect::Failed => failed.saturating_mul(MINOR) >= most || cause.phases.iter().any(|it| it.health.is_silent()),
        Effect::Slowed | Effect::Background => true,
        // A queue or a consumer that was away has a trouble of its own, whatever happened behind it.
        Effect::Backlog => !is_explained(cause) || cause.phases.iter().any(|it| it.health.is_absence()),
        Effect::None => worst == Effect::None,
    };
    let worded = |(rank, (_, cause)): (usize, &(u64, Cause))| {
        let mut cause = cause.clone();
        times::complete(graph, &mut cause);
        cause.text = sentence::of(graph, &cause, rank, sentence::is_dispensable(graph, cause.service));
        cause
    };
    graph.causes = causes.iter().filter(matters).enumerate().map(worded).collect();
}

pub(super) fn relabel(graph: &mut CallGraph, node: usize, slices: Range<usize>, old: Health, new: Health) {
    let health = &mut graph.nodes[node].health[slices];
    health.iter_mut().filter(|health| **health == old).for_each(|health| *health = new);
}

/// The stretches of slices with one trouble, by their beginnings.
fn stretches(health: &[Health]) -> Vec<(Health, Range<usize>)> {
    let mut found: Vec<(Health, Range<usize>)> = Vec::new();
    for (slice, health) in health.iter().enumerate().filter(|(_, health)| health.is_trouble()) {
        match found.iter_mut().rfind(|(other, _)| other == health) {
            Some((_, slices)) if slice <= slices.end + GAP => slices.end = slice + 1,
            _ => found.push((*health, slice..slice + 1)),
        }
    }
    found
}

/// For how many slices a stretch had its trouble. A slow service is saturated on and off, and that is one trouble.
fn length(all: &[Health], health: Health, slices: &Range<usize>) -> usize {
    let is_strain = |health: Health| matches!(health, Health::Slow | Health::Saturated);
    let is_same = |other: &&Health| **other == health || is_strain(**other) && is_strain(health);
    let before = all[..slices.start].iter().rev().take_while(is_same);
    let after = all[slices.end..].iter().take_while(is_same);
    before.count() + all[slices.clone()].iter().filter(is_same).count() + after.count()
}

/// What came of a stretch of trouble; `None` if it does not matter.
fn weigh(graph: &CallGraph, service: usize, health: Health, slices: Range<usize>, is_chronic: bool) -> Option<Episode> {
    if let Some((failed, path)) = lost_for_memory(graph, service, &slices).filter(|_| health.delays()) {
        return Some(Episode { health, slices, effect: Effect::Failed, failed, path });
    }
    let node = &graph.nodes[service];
    // Users learn of a trouble up to one latency later.
    let lag = graph.users().slices.iter().filter_map(|slice| slice.p99).max().unwrap_or(Span::ZERO);
    let window = slices.start..(slices.end + graph.slices_in(lag)).min(graph.slices());
    let users = Numbers::over(&graph.users().slices[window.clone()]);
    let own = Numbers::over(&node.slices[window.clone()]);
    let troubled = length(&node.health, health, &slices);
    let is_fault = health.is_absence();
    let lasts = is_fault
        || is_chronic && health.delays()
        || troubled >= graph.slices_in(LASTING).min(graph.slices().div_ceil(3));
    let episode = |effect, failed, path| Some(Episode { health, slices: slices.clone(), effect, failed, path });
    let in_background = || {
        let (failed, path) = background::failures(graph, service, &slices)?;
        let is_notable = own_failures(failed, health, &own, false) >= if lasts { 1 } else { FEW };
        episode(Effect::Background, 0, path).filter(|_| is_notable)
    };
    if users.errors.sum() == 0 && !lasts {
        return in_background();
    }
    let numbers = |call: &Call| CallNumbers::over(&call.slices[window.clone()]);
    let is_awaited = |call: &Call| graph.nodes[call.from].kind != Kind::Queue;

    let (failed, failing) = failing_path(graph, service, &window);
    let is_held_up = health == Health::Down && blocking::is_held_up(graph, service, &slices);
    let failed = own_failures(failed, health, &own, is_held_up);
    // A delay travels up through calls that may all succeed, until a user gives up.
    let mean = |slices: &[Numbers]| Numbers::over(slices).mean_latency().unwrap_or(0);
    let is_large_in = |within: &Range<usize>| {
        mean(&node.slices[within.clone()]).saturating_mul(5) >= mean(&graph.users().slices[within.clone()])
    };
    // The queues that a long trouble leaves in its callers may soon outweigh it.
    let is_slowed = node.slices[slices.clone()].iter().any(|numbers| numbers.slowdown().is_some());
    let onset = slices.start..slices.start + slices.len().div_ceil(4);
    let is_large_part = is_large_in(&window) || (lasts || is_slowed) && [&slices, &onset].into_iter().any(is_large_in);
    let (calls, waiting) = widest_path(graph, service, |call| u64::from(is_awaited(call)) * numbers(call).calls);
    // Callers whose workers all wait begin no new calls, so the ones that wait began earlier.
    let earlier = slices.start.saturating_sub(graph.slices_in(lag))..window.end;
    let begun = |call: &Call| u64::from(is_awaited(call)) * CallNumbers::over(&call.slices[earlier.clone()]).calls;
    let (calls, waiting) = if calls > 0 { (calls, waiting) } else { widest_path(graph, service, begun) };
    let blocked = if lasts { blocking::blocked_on(graph, &waiting, &slices) } else { Vec::new() };
    let is_large_part = is_large_part || !blocked.is_empty();
    let holds_up = mostly(&node.slices[slices.clone()], |numbers| health.holds_up(numbers));
    // Callers that soon give up and do without the answer lose little time. Those that retry each timeout still need it.
    let gives_up = own.retries * 10 < own.errors.timeout * 9;
    let is_skipped = failing.is_empty() && gives_up && health.is_silent() && !is_large_part;
    let delays = health.hides_the_wait() || holds_up && (is_fault || is_large_part || own.errors.timeout > 0);
    // An instance that stays down hides that the others are silent for a part of that time.
    let delays = delays || health == Health::Down && own.errors.timeout > 0 && (own.paused > 0 || own.cut > 0);
    let delays = delays || health == Health::Failing && lasts && is_retried_at_length(graph, &waiting, &slices);
    // Attempts that fail at once delay their callers too, by the waits between them.
    let backs_off = |node: &usize| {
        Numbers::over(&graph.nodes[*node].slices[window.clone()]).is_backoff_in(users.p99.unwrap_or(Span::MAX))
    };
    let delays = delays || lasts && own.errors.sum() + own.held_back > 0 && waiting.iter().any(backs_off);
    let delayed = if delays && !is_skipped { calls } else { 0 };
    // Or until a caller on the way gives up, is stopped, or is so full of waiting requests that it turns others down.
    let given_up = |node: &usize| {
        let numbers = Numbers::over(&graph.nodes[*node].slices[window.clone()]);
        let is_victim = blocked.contains(node) || graph.nodes[*node].health[window.clone()].contains(&Health::Affected);
        let errors = numbers.errors;
        // What fails behind an optional call does not reach users.
        u64::from(is_victim && failing_path(graph, *node, &window).0 > 0)
            * (errors.timeout + errors.overloaded.saturating_sub(numbers.limited) + errors.reset + numbers.held_back)
    };
    let on_the_way = waiting.iter().filter(|node| ![USERS, service].contains(node)).map(given_up).max().unwrap_or(0);
    let given_up = users.errors.timeout.max(on_the_way.min(users.errors.sum()));
    let timed_out = if delayed > 0 && on_the_way > 0 { given_up } else { delayed.min(given_up) };
    if failed > 0 && failed * 2 >= timed_out {
        return episode(Effect::Failed, failed.max(timed_out), failing);
    }
    if timed_out > 0 {
        // Callers that do without its answers bound their wait for it.
        let is_optional = failing.is_empty() && own.errors.sum() > 0;
        let timed_out = if is_optional { blocking::part_of(timed_out, graph, &waiting, &slices) } else { timed_out };
        // A short burst that fails none of its own requests often follows the trouble of another. And rare timeouts are not the work
        // of a service whose slowest answers take a fraction of that time. These are named only if that is all.
        let is_quick = health == Health::Saturated && blocked.is_empty() && own.p99.map(|p99| p99.times(4)) < users.p99;
        let is_aside = is_quick && users.errors.sum() * 50 < users.ended();
        let failed = if lasts { timed_out } else { 1 };
        let path = through_failing_caller(graph, waiting, &window);
        return episode(Effect::Failed, if is_aside { 0 } else { failed }, path);
    }
    if !lasts {
        return in_background();
    }
    if delayed > 0 && were_slowed(graph, &window, &users) {
        return episode(Effect::Slowed, 0, slowest_path(graph, service, &window).unwrap_or(waiting));
    }
    // A consumer that is down gets no calls, so this path is that of the whole run.
    let (_, path) = widest_path(graph, service, |call| CallNumbers::over(&call.slices).calls);
    // A queue takes what it is sent, so no trouble behind it fills the queues in front of it.
    let nearest = path.iter().rev().skip(1).find(|node| graph.nodes[**node].kind == Kind::Queue);
    let has_backlog = |node: &usize| graph.nodes[*node].health[window.clone()].contains(&Health::Backlog);
    // Behind a consumer, a lost instance does no harm if the others answer in its place.
    let is_behind = path.iter().rev().take(2).all(|node| graph.nodes[*node].kind != Kind::Queue);
    let is_replaced = health == Health::Down && !holds_up && (own.errors.sum() + own.held_back) * 100 < own.requests;
    if !(is_behind && is_replaced) && path.last().into_iter().chain(nearest).any(has_backlog) {
        return episode(Effect::Backlog, 0, path);
    }
    in_background().or_else(|| episode(Effect::None, 0, Vec::new()))
}

/// If a trouble made a caller run out of memory: the requests of users that failed through that caller, and their path.
fn lost_for_memory(graph: &CallGraph, service: usize, slices: &Range<usize>) -> Option<(u64, Vec<usize>)> {
    let caller = blocking::killed_caller(graph, service, slices)?;
    let (failed, _) = widest_path(graph, caller, |call| if_awaited(graph, call).failed_calls);
    (failed > 0).then(|| (failed, widest_path(graph, service, |call| if_awaited(graph, call).calls).1))
}

/// Whether errors on a path are retried, and users or the workers of a full caller spend much of their wait on that. So even those of
/// an optional call do harm.
fn is_retried_at_length(graph: &CallGraph, path: &[usize], slices: &Range<usize>) -> bool {
    let numbers = |node: &usize| Numbers::over(&graph.nodes[*node].slices[slices.clone()]);
    let of_users = numbers(&USERS).waited;
    let is_retried = |own: &Numbers| own.retries.min(own.errors.error) * 4 > own.requests;
    let blocks = !blocking::blocked_on(graph, path, slices).is_empty();
    path.iter().skip(1).map(numbers).any(|own| is_retried(&own) && (blocks || own.waited.times(3) >= of_users))
}

/// How many of the `failed` calls to a service its own trouble explains.
fn own_failures(failed: u64, health: Health, own: &Numbers, is_held_up: bool) -> u64 {
    failed.min(match health {
        Health::Failing => own.own_errors,
        Health::Slow => own.errors.timeout + own.pool_waits,
        Health::Saturated => own.errors.timeout + own.errors.overloaded + own.held_back + own.pool_waits,
        // The instances that are left may only pass on the errors of what they call.
        _ if health.is_absence() || matches!(health, Health::NotReady | Health::Rejecting | Health::ClosedIdle) => {
            let mut passed_on = own.errors.error.saturating_sub(own.own_errors);
            if is_held_up {
                passed_on += own.errors.timeout + own.errors.overloaded;
            }
            failed - failed * passed_on / (own.errors.sum() + own.held_back).max(1)
        }
        _ => u64::MAX,
    })
}

/// Whether users waited half as long again within some slices as they usually did outside of them.
fn were_slowed(graph: &CallGraph, window: &Range<usize>, within: &Numbers) -> bool {
    let outside = graph.users().slices.iter().enumerate().filter(|(slice, _)| !window.contains(slice));
    let usual = lower_quartile(outside.filter_map(|(_, numbers)| numbers.mean_latency())).unwrap_or(0);
    within.mean_latency().is_none_or(|mean| mean >= usual.saturating_add(usual / 2))
}

/// The episodes of a service as one cause, with a bound on the requests that failed.
fn cause(service: usize, slices: &[Numbers], episodes: &[Episode]) -> Option<(u64, Cause)> {
    let worst = episodes.iter().max_by_key(|episode| (episode.effect, episode.failed))?;
    let matters = |episode: &Episode| {
        let is_brief = episode.slices.len() * BRIEF < worst.slices.len() && episode.health != worst.health;
        // Few calls fail at a service without instances if a breaker holds the others back.
        let is_outage = mostly(&slices[episode.slices.clone()], |numbers| numbers.instances == 0);
        let is_minor = !is_outage && episode.failed.saturating_mul(MINOR) < worst.failed;
        episode.health.is_absence() || !is_brief && !is_minor
    };
    // A trouble that is told has not ended where it stopped failing requests.
    let goes_on = |episode: &Episode| {
        let mut same = episodes.iter().filter(|other| other.health == episode.health && matters(other));
        same.any(|other| episode.slices.len() * BRIEF >= other.slices.len())
    };
    let mut phases: Vec<Phase> = Vec::new();
    for episode in episodes.iter().filter(|episode| matters(episode) || goes_on(episode)) {
        match phases.iter_mut().find(|phase| phase.health == episode.health) {
            Some(phase) => {
                phase.slices.end = episode.slices.end;
                let same = episodes.iter().filter(|other| other.health == phase.health);
                let within = same.filter(|other| phase.slices.contains(&other.slices.start));
                let troubled: usize = within.map(|other| other.slices.len()).sum();
                // Unlike other troubles, a crash shows without requests, so a gap in it is no matter of chance.
                phase.is_intermittent = phase.health == Health::Down || troubled * 4 < phase.slices.len() * 3;
            }
            None => {
                phases.push(Phase { health: episode.health, slices: episode.slices.clone(), is_intermittent: false })
            }
        }
    }
    let cause = Cause { service, phases, effect: worst.effect, path: worst.path.clone(), text: Text::default() };
    Some((episodes.iter().map(|episode| episode.failed).sum(), cause))
}
