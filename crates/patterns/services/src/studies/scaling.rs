//! Autoscalers: how many instances they ask for, and when.

use super::lab::moments;
use faultlab_core::engine::{LocalTime, Share, Span, Time};
use faultlab_policy::scaling::{Hpa, KeepAlive, Kpa};
use faultlab_scenario::study::{By, Measurement, Model, Parameter, Prediction, Values, ratio};
use std::cell::Cell;

/// How often Kubernetes looks.
const LOOK: Span = Span::from_secs(15);

/// Kubernetes' autoscaler.
pub(super) const HPA: Model = Model::new(
    "hpa",
    "How many instances Kubernetes' autoscaler asks for, and how long it takes to go up and down",
    |values| {
        let (instances, most) = (values.count("instances"), values.count("most"));
        let mut looks = 0;
        let mut count = 1;
        while count < most {
            count = (2 * count).max(count + 4);
            looks += 1;
        }
        let case = |name: String, measures| Prediction::new(name, measures);
        vec![
            case(format!("instances after {instances}"), Measurement::Count).mean(
                rule_of_three(instances, values.parts("busy"), values.parts("target")).into(),
                0.0,
                By::Formula,
            ),
            case(format!("from one instance to {most}"), Measurement::Length).mean(f64::from(looks) * 15_000.0, 0.0, By::Formula),
            case("until instances are stopped".to_owned(), Measurement::Length).mean(
                values.float("window").max(15_000.0),
                0.0,
                By::Formula,
            ),
        ]
    },
    |values, case, _| {
        let (most, target) = (values.count("most"), values.share("target"));
        let at = |look: u64| LocalTime::default() + LOOK.times(look);
        match case {
            0 => {
                let mut hpa = Hpa::new(1, u32::MAX, target);
                vec![ratio(hpa.desired(at(0), values.count("instances"), values.share("busy")).into(), 1)]
            }
            1 => {
                // So busy that each instance would need more than the next step allows.
                let mut hpa = Hpa::new(1, most, Share::from_ppm(10_000));
                let mut instances = 1;
                let looks = (1..).find(|look| {
                    instances = hpa.desired(at(*look), instances, Share::ALWAYS);
                    instances >= most
                });
                vec![LOOK.times(looks.unwrap_or(0))]
            }
            _ => {
                let mut hpa = Hpa::new(1, 1_000, target).with_window(values.length("window"));
                hpa.desired(at(0), 100, target);
                let down = (1..).find(|look| hpa.desired(at(*look), 100, Share::NEVER) < 100);
                vec![LOOK.times(down.unwrap_or(0))]
            }
        }
    },
)
.with_source(
    "The documentation of the HorizontalPodAutoscaler: the number of instances times how busy they are, divided by the target, rounded up; no change \
     within 10 % of the target; up by 4 or by 100 % in 15 s, whichever is more; down when fewer were enough for the whole window",
    "The policy is driven directly and looks every 15 s. New instances are ready at the next look. The window is a multiple of 15 s",
)
.with_parameters(&[
    Parameter::count("instances", "How many instances there are", 50, 1, 10_000),
    Parameter::percent("busy", "How busy they are", 90, 1, 100),
    Parameter::percent("target", "How busy they should be", 75, 1, 100),
    Parameter::count("most", "How many instances there may be", 100, 2, 10_000),
    Parameter::length("window", "For how long fewer must have been enough", Span::from_secs(300), Span::ZERO, Span::from_secs(3_600)),
])
.with_problem(|values| {
    let whole = values.parts("window") % LOOK.as_nanos() == 0;
    let message = || "the autoscaler looks every 15 s, so it cannot act at the end of this window".to_owned();
    (!whole).then(|| (message(), "choose a `window` that is a multiple of 15s".to_owned()))
});

/// The rule of three with the tolerance and the greatest step up.
fn rule_of_three(instances: u32, busy: u64, target: u64) -> u32 {
    const PERCENT: u64 = 10_000;
    let busy = busy / PERCENT * PERCENT;
    if busy.abs_diff(target) * 10 <= target {
        return instances;
    }
    let needed = (u64::from(instances) * busy).div_ceil(target).max(1) as u32;
    needed.min((2 * instances).max(instances + 4))
}

/// How often Knative looks, in seconds.
const TICK: u64 = 2;
const LOOKS: f64 = TICK as f64 * 1_000.0;

/// Knative's autoscaler.
pub(super) const KPA: Model = Model::new(
    "kpa",
    "How many instances Knative's autoscaler asks for, and how long it takes to calm down and to go to zero",
    |values| {
        let (needed, window) = (needed(values), values.float("window"));
        vec![
            Prediction::new("instances under a steady load", Measurement::Count).mean(needed.into(), 0.0, By::Formula),
            Prediction::new("instances at the first look after the load has gone", Measurement::Count).mean(
                f64::from(needed / 2).max(1.0),
                0.0,
                By::Formula,
            ),
            // The first look at which the window is over.
            Prediction::new("from a surge to the end of the panic", Measurement::Length).mean(
                (libm::floor(window / LOOKS) + 1.0) * LOOKS,
                0.0,
                By::Formula,
            ),
            Prediction::new("from the last request to the last instance", Measurement::Length).mean(
                window + if values.count("each") >= 211 { 30_000.0 } else { 0.0 },
                0.03,
                By::Formula,
            ),
        ]
    },
    knative,
)
.with_source(
    "The settings and the source of Knative Serving (config-autoscaler, pkg/autoscaler/scaling): requests at once divided by 70 % of what an instance \
     takes, rounded up; down to half at a look; a panic ends a window after the last look at which twice the instances were needed; the last \
     instance stays 30 s more if it takes 211 requests or more, because only then the activator is not yet in the path",
    "The policy is driven directly: told once a second, asked every 2 s. New instances are ready at the next look",
)
.with_parameters(&[
    Parameter::count("requests", "How many requests there are at once", 1_000, 1, 1_000_000),
    Parameter::count("each", "How many of them an instance takes", 100, 1, 1_000),
    Parameter::percent("target", "Which share of that it should have", 70, 1, 100),
    Parameter::length("window", "Over which time the average is taken", Span::from_secs(60), Span::from_secs(60), Span::from_secs(3_600)),
]);

fn needed(values: &Values) -> u32 {
    let capacity = u64::from(values.count("each")) * values.parts("target");
    (u64::from(values.count("requests")) * 1_000_000).div_ceil(capacity) as u32
}

fn knative(values: &Values, case: usize, _: u64) -> Vec<Span> {
    let (window, load) = (values.length("window"), u64::from(values.count("requests")));
    let mut kpa = Kpa::new(values.count("each")).with_target(values.share("target")).with_window(window);
    let at = |second: u64| LocalTime::default() + Span::from_secs(second);
    let steady = 3 * window.as_nanos() / 1_000_000_000;
    let instances = Cell::new(needed(values));
    let mut run = |seconds: std::ops::Range<u64>, load: u64, until: &dyn Fn(u32) -> bool| -> Option<u64> {
        for second in seconds {
            kpa.record(at(second), load);
            if second.is_multiple_of(TICK) {
                instances.set(kpa.desired(at(second), instances.get()));
                if until(instances.get()) {
                    return Some(second);
                }
            }
        }
        None
    };
    let never = |_: u32| false;
    run(0..steady, load, &never);
    match case {
        0 => {
            run(steady..steady + TICK, load, &never);
            vec![ratio(instances.get().into(), 1)]
        }
        1 => {
            // Nothing is known of the time between, so the averages are those of the last second.
            let later = steady * 2 / TICK * TICK;
            run(later..later + 1, 0, &never);
            vec![ratio(instances.get().into(), 1)]
        }
        2 => {
            // A surge of a second that fills the short average, and is the last that does.
            let surge = steady / TICK * TICK + TICK;
            run(surge..surge + 1, load * 1_000, &never);
            let before = instances.get();
            let settled = run(surge + 1..surge + 3 * steady, load, &|instances| instances < before);
            settled.map(|second| Span::from_secs(second - surge)).into_iter().collect()
        }
        _ => run(steady..3 * steady + 100, 0, &|instances| instances == 0)
            .map(|second| Span::from_secs(second - steady))
            .into_iter()
            .collect(),
    }
}

/// Functions in a cloud.
pub(super) const COLD_START: Model = Model::new(
    "cold-start",
    "How many requests need a new instance, if each instance takes one at a time and stays for a while after it",
    |values| {
        let kept = values.float("rate") * values.float("keep") / 1_000.0;
        let cold = libm::exp(-kept);
        let rare = 4.0 * libm::sqrt((1.0 - cold) / (cold * f64::from(RUNS * REQUESTS)));
        let written = |values: &Values| values.written().map(|(_, value)| value).collect::<Vec<_>>();
        let usual = written(values) == written(&Values::of(PARAMETERS));
        let several = Prediction::new("requests that take a while", Measurement::Happens);
        let remark = "The formula is a lower bound: requests that come together need an instance each";
        vec![
            Prediction::new("requests that take no time", Measurement::Happens).mean(cold, rare, By::Formula),
            if usual { several.mean(0.299, 0.02, By::Simulation) } else { several }.with_remark(remark),
        ]
    },
    |values, case, seed| {
        let gap = Span::from_nanos(1_000_000_000_000 / values.parts("rate").max(1));
        let takes = if case == 0 { Span::ZERO } else { values.length("time") };
        let mut instances = KeepAlive::new(values.length("keep"));
        let (mut cold, mut ends) = (0, std::collections::VecDeque::new());
        for moment in moments(gap, REQUESTS.into(), seed) {
            let now = LocalTime::default() + moment.since(Time::ZERO);
            while ends.front().is_some_and(|end| *end <= now) {
                instances.ended(ends.pop_front().unwrap_or(now));
            }
            cold += u64::from(!instances.begin(now));
            ends.push_back(now + takes);
        }
        vec![ratio(cold, REQUESTS.into())]
    },
)
.with_source(
    "A single instance is cold when no request has come for as long as it is kept: e^(-rate x time) for requests at random moments",
    "A start takes no time. The instance that was used last is used next",
)
.with_parameters(PARAMETERS)
.with_trials(RUNS);

const RUNS: u32 = 16;
const REQUESTS: u32 = 20_000;
const PARAMETERS: &[Parameter] = &[
    Parameter::rate("rate", "How many requests there are", 1, 1, 1_000),
    Parameter::length(
        "keep",
        "How long an instance stays",
        Span::from_secs(2),
        Span::from_millis(1),
        Span::from_secs(3_600),
    ),
    Parameter::length("time", "How long a request takes", Span::from_millis(500), Span::ZERO, Span::from_secs(60)),
];
