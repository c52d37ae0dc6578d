//! Other scenarios made from one: plans drawn from a seed, the run as a file that leaves nothing to chance (`explicit`), and
//! the replays that show which setting is to `blame`.
//!
//! One file describes one run; a sweep wants thousands that differ. [`Class`] says how far from the file a seed may lead.
//! A drawn plan is a scenario like any other: explicit, runnable, and writable as a file.
//!
//! What the file says stays as it says it: only what it leaves to the defaults is drawn. Each quantity has a stream of its own,
//! so that a new one changes nothing about the others. A draw that makes no sense with the rest of the file (fewer servers than
//! its faults name) is dropped, and the file's own settings stay.

mod absence;
pub(super) mod blame;
mod bystanders;
mod clients;
mod clocks;
mod cured;
mod evidence;
pub(super) mod explicit;
mod faults;
mod moments;
pub(super) mod order;
mod outages;
mod phases;
mod scale;
mod settings;
mod timeouts;
mod trial;
mod zombies;

use super::faults::spread::log_uniform;
use super::faults::targets::Candidates;
use super::faults::times::{MOST_FAULTS, begin_times};
use super::file::Scenario;
use super::pattern::Tolerance;
use super::pattern::class::Class;
use super::running::configured::AnyConfigured;
use super::tables::expect::Expect;
use super::tables::machines::OnCrashSetting;
use super::tables::network::NetworkTable;
use super::validate;
use explicit::allow_misses;
use faultlab_check::exhaustive::replay::LIVE;
use faultlab_check::{Kind, Property, SETTLING};
use faultlab_core::engine::random::{Domain, Stream};
use faultlab_core::engine::{Share, Span, SpanRange};
use order::Orders;
use scale::Scale;
use std::sync::Arc;
use toml::Table;

/// What is drawn, each from a stream of its own. The numbers are part of what a seed means: never reuse one.
#[derive(Clone, Copy, Debug)]
#[repr(u64)]
enum Quantity {
    Settings = 1,
    Network = 2,
    Disk = 3,
    Faults = 4,
    Load = 5,
    Clocks = 6,
    Order = 7,
    Moments = 8,
    Clients = 9,
    Outage = 10,
    Steps = 11,
    Phases = 12,
}

/// The plan that `seed` leads to in `class`: a scenario with settings of its own. What the file `said` stays.
pub(super) fn draw(
    file: &Scenario,
    settings: &Arc<dyn AnyConfigured>,
    said: &Table,
    class: Class,
    orders: Orders,
    seed: u64,
) -> (Scenario, Arc<dyn AnyConfigured>) {
    let mut plan = file.clone();
    plan.seed = seed;
    if class != Class::Written || seed != file.seed {
        plan.story = None;
    }
    if class == Class::Written {
        return (plan, settings.clone());
    }
    // These name nodes and events of the file as it stands.
    (plan.check, plan.schedule) = (None, None);
    plan.expect.violates.retain(|name| name != LIVE.name);
    let rng = |quantity: Quantity| Stream::new(seed, Domain::Plan, quantity as u64);
    let says = |section: &str, key: &str| said.get(section).is_some_and(|section| section.get(key).is_some());
    network(&mut plan.network, class, &mut rng(Quantity::Network), &|key| says("network", key));
    let scale = Scale::of(file.duration);
    let settings =
        if scale.stretches() { settings.clone() } else { settings::draw(file, &plan, settings, class, &rng, said) };
    let (about, tolerance) = (settings.about(), settings.tolerance());
    if plan.network.order.is_none() {
        plan.network.order = orders.draw(tolerance.patience, &mut rng(Quantity::Order));
    }
    if class >= Class::Swarm {
        disks(&mut plan, &*settings, tolerance, &mut rng(Quantity::Disk), &says);
    }
    let outage = outages::draw(about.stay_down, quiet_from(file), &mut rng(Quantity::Outage));
    let outage = outage.filter(|_| class >= Class::Swarm);
    let end = outage.as_ref().map_or(quiet_from(file), |outage| outage.from);
    let targets = Candidates::of(&settings.nodes(), about.aims);
    let moments = &mut rng(Quantity::Moments);
    match class {
        Class::Zombies => {
            let tolerance = Tolerance { patience: scale.patience(tolerance.patience), ..tolerance };
            zombies::draw(&mut plan, &targets, tolerance, end, &mut rng(Quantity::Faults), moments);
        }
        _ => troubles(&mut plan, class, &targets, tolerance, end, &rng),
    }
    if class >= Class::Swarm {
        plan.fault.extend(moments::draw(&about.kinds, tolerance.patience, end, moments));
    }
    if class >= Class::Swarm && about.clients_fail {
        plan.fault.extend(clients::draw(&targets.clients, &file.fault, end, &mut rng(Quantity::Clients)));
    }
    if class >= Class::Swarm && about.clocks_step {
        plan.fault.extend(scale.stretch(end, |end| clocks::steps(&targets, end, &mut rng(Quantity::Steps))));
    }
    if class >= Class::Faults && about.has_phases {
        plan.fault.extend(phases::draw(tolerance.patience, end, &mut rng(Quantity::Phases)));
    }
    if let Some(outage) = outage {
        // A network that loses or holds back messages all the time would excuse every delay.
        (plan.network.loss, plan.network.reorder) = (file.network.loss, file.network.reorder);
        plan.fault.extend(outage.crashes);
    }
    // A run takes no more faults than these, and one of ten minutes would get many times as many.
    let mut begun = 0;
    plan.fault.retain(|fault| {
        begun += begin_times(fault, file.duration).count();
        begun <= MOST_FAULTS
    });
    expect_less(&mut plan.expect, &settings.properties());
    // A drawn fault may have no effect.
    if class >= Class::Faults && !plan.fault.is_empty() {
        allow_misses(&mut plan);
    }
    (plan, settings)
}

/// The bounds that a file expects are meant for the file as it stands, and so is every property of recovery in time. Under
/// harsher conditions only the pattern's other properties count, both in a sweep and when one of its plans is run by itself.
fn expect_less(expect: &mut Expect, claims: &[Property]) {
    expect.bounds.clear();
    expect.settles_within = None;
    let own = claims.iter().filter(|claim| claim.kind == Kind::Settles).map(|claim| claim.name);
    for recovery in own.chain(expect.settle.is_some().then_some(SETTLING.name)) {
        if !expect.ignores.iter().any(|name| name == recovery) {
            expect.violates.retain(|name| name != recovery);
            expect.ignores.push(recovery.to_owned());
        }
    }
}

/// Faults of all kinds, each by itself, and clocks that are wrong.
fn troubles(
    plan: &mut Scenario,
    class: Class,
    targets: &Candidates,
    tolerance: Tolerance,
    end: Span,
    rng: &dyn Fn(Quantity) -> Stream,
) {
    let scale = Scale::of(plan.duration);
    let mut drawn = scale.stretch(end, |end| faults::draw(class, targets, end, &mut rng(Quantity::Faults)));
    // Syncs that take no time can be neither stalled nor slow, and a file that says so is refused.
    if plan.disk.sync.distribution().is_zero() {
        drawn.retain(|fault| fault.stall.is_none() && fault.slow.is_none());
    }
    // A fault is large, so the few of the file move, and not the many that were drawn.
    drawn.splice(..0, std::mem::take(&mut plan.fault));
    plan.fault = drawn;
    let clocks = &mut rng(Quantity::Clocks);
    if class >= Class::Swarm && plan.clock.is_empty() && clocks.below(4) > 0 {
        plan.clock = clocks::fast(&targets.servers, tolerance.drift, clocks);
        plan.fault
            .extend(scale.stretch(end, |end| clocks::slow(tolerance.drift, end, clocks, &|rng| targets.some(rng))));
    }
}

/// Other disks.
fn disks(
    plan: &mut Scenario,
    settings: &dyn AnyConfigured,
    tolerance: Tolerance,
    disk: &mut Stream,
    says: &dyn Fn(&str, &str) -> bool,
) {
    let (sync, on_crash) = (disk.one_of(&SYNCS).into(), disk.one_of(&ON_CRASH));
    if !says("disk", "sync") {
        let own = std::mem::replace(&mut plan.disk.sync, sync);
        if !is_sensible(plan, settings) {
            plan.disk.sync = own;
        }
    }
    // Where syncs take no time nothing is ever lost, and a file that says more is refused.
    if !says("disk", "on_crash") && !plan.disk.sync.distribution().is_zero() {
        plan.disk.on_crash = match on_crash {
            OnCrashSetting::Subset if !tolerance.any_write_lost => OnCrashSetting::Prefix,
            on_crash => on_crash,
        };
    }
}

/// Whether a plan does not contradict itself.
fn is_sensible(plan: &Scenario, settings: &dyn AnyConfigured) -> bool {
    validate::problems(plan, settings, &|_| 0..0).is_empty()
}

/// How long a disk sync takes: nothing, as on a good drive, as on a bad one.
const SYNCS: [SpanRange; 3] = [
    SpanRange { min: Span::ZERO, max: Span::ZERO },
    SpanRange { min: Span::from_micros(100), max: Span::from_millis(2) },
    SpanRange { min: Span::from_millis(1), max: Span::from_millis(20) },
];

/// What a crash leaves of writes that were not durable.
const ON_CRASH: [OnCrashSetting; 6] = [
    OnCrashSetting::Lose,
    OnCrashSetting::Lose,
    OnCrashSetting::Lose,
    OnCrashSetting::Prefix,
    OnCrashSetting::Subset,
    OnCrashSetting::Torn,
];

/// When the drawn faults are over: early enough for what the file expects to settle, and to see what they have done.
fn quiet_from(file: &Scenario) -> Span {
    let tail = file.expect.settles_within.unwrap_or(Span::ZERO).as_nanos().max(file.duration.as_nanos() / 5);
    Span::from_nanos(file.duration.as_nanos().saturating_sub(tail))
}

/// How messages travel: mostly well with a few losses, or with each kind of trouble by the toss of a coin.
fn network(network: &mut NetworkTable, class: Class, rng: &mut Stream, says: &dyn Fn(&str) -> bool) {
    let rough = matches!(class, Class::Swarm | Class::Storm);
    let mut share = |most: u32| match rough {
        false => Share::from_ppm(20_000),
        true if rng.below(2) == 0 => Share::NEVER,
        true => Share::from_ppm(rng.below(u64::from(most)) as u32),
    };
    let (loss, duplicate, reorder) = (share(300_000), share(400_000), share(200_000));
    if !says("loss") {
        network.loss = loss;
    }
    if !says("duplicate") {
        network.duplicate = duplicate;
    }
    if !rough {
        return;
    }
    if !says("reorder") && !network.fifo {
        network.reorder = reorder;
    }
    if !says("reorder_delay") {
        network.reorder_delay = SpanRange::new(Span::ZERO, Span::from_millis(400));
    }
    if !says("latency") {
        let mean = log_uniform(SpanRange::new(Span::from_micros(500), Span::from_millis(30)), rng);
        network.latency =
            SpanRange::new(Span::from_nanos(mean.as_nanos() / 2), Span::from_nanos(mean.as_nanos() / 2 * 3)).into();
    }
}
