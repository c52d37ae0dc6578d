//! Automatic repair: how much of the time a service works whose instances fail and are restarted by a runbook.

use super::lab::{config, world};
use crate::instance::Instance;
use faultlab_core::engine::{NodeId, Span, Time};
use faultlab_scenario::study::{By, Measurement, Model, Parameter, Prediction, Values, ratio};

/// Availability with a runbook.
pub(super) const REPAIR: Model = Model::new(
    "automatic-repair",
    "How much of the time instances are down that fail now and then and are restarted by a runbook",
    |values| {
        let (instances, needed) = (values.count("instances"), values.count("needed"));
        let down = down(values);
        let case = |name: String, share: f64| {
            let case = Prediction::new(name, Measurement::Happens);
            // Downtimes hardly vary, the times between them do.
            let cycles = f64::from(TRIALS) * CYCLES as f64 * share / down;
            case.mean(share, 0.02 + 4.0 / libm::sqrt(cycles.max(1.0)), By::Formula)
        };
        let fewer = (0..needed).map(|up| chance_of(up, instances, 1.0 - down)).sum();
        vec![
            case("an instance is down".into(), down),
            case(format!("fewer than {needed} of {instances} work"), fewer),
        ]
    },
    |values, case, seed| vec![measure(values, case, seed)],
)
.with_source(
    "Renewal theory: an instance that works for a time U on average and is down for R is down for the share R / (U + R) of all time. A runbook that \
     looks every d at the share of failures needs d on average to see more than half of them fail, and then the restart takes its time s. If only \
     a share q of the restarts helps, 1 / q of them are needed. With n instances that fail alone, the number of those that work is binomial",
    "Requests come evenly. The runbook waits half a look for answers, up to 1 s. After a restart that did not help it sees the first whole interval \
     after one look and a half",
)
.with_parameters(&[
    Parameter::length("works", "How long an instance works until it fails, on average", Span::from_secs(200), Span::from_secs(60), Span::from_secs(3_600)),
    Parameter::length("look", "How often the runbook looks", Span::from_secs(10), Span::from_secs(1), Span::from_secs(60)),
    Parameter::length("restart", "How long a restart takes", Span::from_secs(20), Span::from_secs(1), Span::from_secs(600)),
    Parameter::percent("helps", "How many of the restarts help", 80, 10, 100),
    Parameter::count("instances", "How many instances there are", 3, 1, 20),
    Parameter::count("needed", "How many of them are needed", 2, 1, 20),
])
.with_trials(TRIALS)
.with_problem(|values| {
    if values.count("needed") > values.count("instances") {
        return Some(("more instances are needed than there are".into(), "choose a smaller `needed`".into()));
    }
    if values.length("works") < values.length("look").times(5) {
        let message = "instances would fail before the runbook has looked at them a few times";
        return Some((message.into(), "choose a `works` of at least five times `look`".into()));
    }
    let message = "restarts would take less time than half a look, so looks and failures would keep step";
    let in_step = values.length("restart").times(2) < values.length("look");
    in_step.then(|| (message.into(), "choose a longer `restart`, or look more often".into()))
});

const TRIALS: u32 = 10;
/// How many failures of all instances a trial has, about.
const CYCLES: u64 = 300;

/// The share of time for which an instance is down.
fn down(values: &Values) -> f64 {
    let [works, look, restart] = ["works", "look", "restart"].map(|name| values.float(name));
    let waits = (look / 2.0).min(1_000.0);
    let again = (1.0 / values.float("helps") - 1.0) * (1.5 * look + waits + restart);
    let repair = look + waits + restart + again;
    repair / (works + repair)
}

/// How likely exactly so many of all instances work.
fn chance_of(up: u32, all: u32, works: f64) -> f64 {
    let ways = (0..up).fold(1.0, |ways, n| ways * f64::from(all - n) / f64::from(n + 1));
    ways * libm::pow(works, f64::from(up)) * libm::pow(1.0 - works, f64::from(all - up))
}

fn measure(values: &Values, case: usize, seed: u64) -> Span {
    let instances = values.count("instances");
    let [works, look, restart] = ["works", "look", "restart"].map(|name| values.length(name).as_nanos());
    // Restarts that differ by a whole look keep no step with the looks.
    let (least, most) = (restart - look / 2, restart + look / 2);
    let text = format!(
        "calls = {{ timeout = '1h' }}\n[services.s]\ninstances = {instances}\ntime = '0s'\nstartup = '{least}ns..{most}ns'\n\
         breaks = {{ after = {{ mean = '{works}ns' }}, helps = '{}%' }}\n\
         healing = {{ runbooks = {{ ill = {{ when = 'errors > 50%', every = '{look}ns' }} }} }}",
        values.parts("helps") as f64 / 1e4
    );
    // An odd number of requests in each interval, so that half of them is never in question.
    let gap = look / (5 * u64::from(instances));
    let length = (works + restart + 2 * look) * CYCLES / u64::from(instances);
    let moments = (1..=length / gap).map(|n| Time::from_nanos(n * gap)).collect();
    let mut world = world(&config(&text), None, moments, seed);
    let end = Time::from_nanos(length);
    let mut down = 0;
    while world.now() < end {
        let healthy = |node: &u32| world.actor::<Instance>(NodeId(*node)).is_some_and(Instance::is_well);
        let (since, up) = (world.now(), (1..=instances).filter(healthy).count() as u64);
        if world.step().is_none() {
            break;
        }
        let counts = match case {
            0 => u64::from(instances) - up,
            _ => u64::from(up < u64::from(values.count("needed"))),
        };
        down += counts * world.now().since(since).as_nanos();
    }
    ratio(down / 1_000, length / 1_000 * if case == 0 { u64::from(instances) } else { 1 })
}
