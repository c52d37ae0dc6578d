//! What happens in an ordinary week: rollouts, peaks, failovers, long crashes, and the loss of a machine or a zone.
//!
//! Few files say enough for these. What is missing is assumed, and each target says what.

use super::experiment::Experiment;
use super::targets::{self, Affected, Fault, Scope, Target};
use crate::changes::{Action, Intervention, Key, TimedFault};
use crate::what_if::{Subject, USUAL_PLACES};
use faultlab_architecture::{Service, part};
use faultlab_core::engine::Span;
use faultlab_core::engine::ordered::OrderedSet;
use faultlab_report::graph::Kind;

/// How long callers are assumed to go on asking an instance that stops.
const KNOWN_AFTER: Span = Span::from_secs(1);

/// A failover that takes more lengths of a fault would need too long a run.
const SLOWEST_FAILOVER: u64 = 30;

/// A machine that is lost may refuse requests, or answer nothing at all.
const LOSSES: &[Fault] = &[Fault::Crash, Fault::CutOff];

/// The events that the rows of a ranking do not cover, each with its faults.
pub(super) fn of(experiment: &Experiment, has_growth: bool) -> Vec<(Target, &'static [Fault])> {
    let subject = &experiment.subject;
    let mut events: Vec<_> = rollouts(subject).into_iter().map(|target| (target, &[Fault::Rollout][..])).collect();
    events.push((load(), &[Fault::Peak]));
    for primary in slow_failovers(subject, experiment.lasts) {
        events.extend([(primary.clone(), &[Fault::Failover][..]), (primary, &[Fault::SilentFailover])]);
    }
    events.extend(has_growth.then(|| (grown_load(experiment), &[Fault::Growth][..])));
    if experiment.length_of(Fault::LongPeak) > experiment.lasts {
        events.extend(has_growth.then(|| (load(), &[Fault::LongPeak][..])));
        events.extend(stores_behind_queues(experiment).map(|store| (store, &[Fault::LongCrash][..])));
    }
    events.extend(assumed_places(subject).into_iter().map(|target| (target, LOSSES)));
    events
}

fn load() -> Target {
    Target::new("the load", Scope::Load, Vec::new(), Vec::new())
}

/// A peak is over before new instances have started. This one finds them there, and so shows what autoscalers can do.
fn grown_load(Experiment { subject, options, lasts, .. }: &Experiment) -> Target {
    let surge = TimedFault { at: Span::ZERO, lasts: None, action: Action::Surge(options.peak) };
    let grown = subject.with(&[Intervention::faults([surge])]);
    let scaled = grown.into_iter().flat_map(|grown| grown.scaled(Some(lasts.times(2))));
    let setup = scaled.flat_map(|service| service.changes).collect();
    Target { setup, ..load() }
}

/// The primaries that are back from a fault of this length before a replica takes over.
fn slow_failovers(subject: &Subject, lasts: Span) -> impl Iterator<Item = Target> {
    let is_primary = |target: &Target| matches!(target.scope, Scope::Instance { of: 2.. }) && target.index == 0;
    let is_slow = move |time| (lasts..=lasts.times(SLOWEST_FAILOVER)).contains(&time);
    let primaries = targets::of(subject, false).into_iter().filter(is_primary);
    primaries.filter(move |primary| subject.failover(&primary.services[0].name).is_some_and(is_slow))
}

/// The primaries and only instances of the stores for which consumers wait. Their messages are delivered again after a short fault, so
/// that looks the same with and without a replica.
fn stores_behind_queues(experiment: &Experiment) -> impl Iterator<Item = Target> {
    let awaited = experiment.behind_queues().filter(|it| it.kind != Kind::Queue);
    let awaited: OrderedSet<&str> = awaited.map(|it| &*it.name).collect();
    targets::of(&experiment.subject, false).into_iter().filter(move |target| {
        let (Scope::Instance { of }, [store]) = (target.scope, &target.services[..]) else { return false };
        let has_all_data = store.is_stateful && (store.is_database || of == 1);
        has_all_data && target.index == 0 && awaited.contains(&store.name.as_str())
    })
}

pub(super) fn rollouts(subject: &Subject) -> Vec<Target> {
    let nodes = subject.nodes.iter().map(|node| node.name.as_str()).collect();
    let services = targets::services(&subject.config, &nodes).into_iter();
    services.filter_map(|service| rollout(subject, service.affected)).collect()
}

/// The rollout of a service, unless it keeps data: those have their own ways to get a new version.
fn rollout(subject: &Subject, service: Affected) -> Option<Target> {
    let name = service.name.clone();
    let settings = subject.service(&name)?;
    if service.is_stateful || service.running == 0 {
        return None;
    }
    let says = |setting| subject.says(&name, setting);
    let mut setup = Vec::new();
    let mut assumed = Vec::new();
    if !["release", "known_after", "directory"].into_iter().any(says) {
        setup.push(Key::service(&name, &["known_after"]).set(KNOWN_AFTER));
        assumed.push(format!("callers learn after {KNOWN_AFTER} that an instance stops"));
    }
    if !["release", "shutdown", "platform"].into_iter().any(says) {
        setup.push(Key::service(&name, &["shutdown"]).set(Span::ZERO));
        assumed.push("an instance that stops refuses new requests at once".to_owned());
    }
    assumed.extend(
        (!says("release") && !says("rollout"))
            .then(|| "new instances start first, and up to a quarter may be missing".to_owned()),
    );
    let rollout = time_to_roll_out(settings);
    let assumed = (!assumed.is_empty()).then(|| assumed.join("; "));
    let target = Target::new(&name, Scope::Service { of: service.running }, vec![service], Vec::new());
    Some(Target { assumed, setup, rollout, ..target })
}

/// An estimate. A run that turns out too short is made again, as after any fault.
fn time_to_roll_out(service: &Service) -> Span {
    let (surge, missing) = service.replacing().bounds(service.instances);
    let at_once = part(service.instances, surge)
        + (u64::from(service.instances) * u64::from(missing.as_ppm()) / 1_000_000) as u32;
    let steps = service.instances.div_ceil(at_once.max(1));
    let step = service.startup.max + service.drain() + KNOWN_AFTER;
    let release = service.release.unwrap_or_default().0;
    let checks = release.step.map_or(1, |step| 1_000_000 / step.as_ppm().max(1));
    // Callers may learn of the last step much later.
    let until_known = service.known_after.max(KNOWN_AFTER) - KNOWN_AFTER;
    step.times(steps.into()) + release.canary.unwrap_or_default().times(checks.into()) + until_known
}

/// The zones and the machines that may cost most, as far as the file has none.
fn assumed_places(subject: &Subject) -> Vec<Target> {
    let zones = subject.places("zone").unwrap_or(1);
    let instances = subject.services().filter_map(|(name, _)| subject.instances(name));
    // Enough that no machine has two instances of a service, unless these are pinned to it.
    let pinned = subject.last_pinned_machine();
    let machines = instances.chain(pinned).fold(USUAL_PLACES, usize::max).next_multiple_of(zones);
    let has_one_zone = subject.has_one_zone();
    let mut places = Vec::from_iter(has_one_zone.then(|| only_zone(subject)));
    let mut assume = |scope: Scope, count: usize| {
        let setup = vec![Intervention::places(scope.name(), count)];
        let Ok(spread) = subject.with(&setup) else { return };
        let numbers = spread.unlike_places(scope.name());
        let all = numbers.into_iter().filter_map(|number| targets::place(&spread, scope, number));
        let whose = if pinned.is_some() { "that are not pinned" } else { "of each service" };
        let assumed = Some(format!(
            "the instances {whose} are spread over {count} {}s, and the one that loses most requests is shown",
            scope.name()
        ));
        let assume = |target| Target { assumed: assumed.clone(), setup: setup.clone(), ..target };
        places.extend(all.map(assume));
    };
    if subject.places("machine").is_none() {
        assume(Scope::Machine, machines);
        if zones == 1 && !has_one_zone {
            assume(Scope::Zone, USUAL_PLACES);
        }
    }
    places
}

fn only_zone(subject: &Subject) -> Target {
    let nodes = || {
        let names = subject.nodes.iter().filter(|node| !node.client).map(|node| node.name.as_str());
        names.filter(|name| !subject.is_replicated(name))
    };
    let services = targets::services(&subject.config, &nodes().collect()).into_iter().map(|it| it.affected).collect();
    let target = Target::new("zone 1", Scope::Zone, services, nodes().map(str::to_owned).collect());
    Target { assumed: Some("all instances lie in one, because the file has `zones = 1`".to_owned()), ..target }
}
