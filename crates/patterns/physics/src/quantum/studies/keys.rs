//! Sifted bits, errors and key lengths of BB84.

use super::{share, world};
use crate::quantum::message::Msg;
use crate::quantum::{ABORTED, Config, Mode, PULSES, SIFTED};
use faultlab_core::engine::{Share, Span};
use faultlab_scenario::kit::Real;
use faultlab_scenario::study::{By, Measurement, Model, Parameter, Prediction, Values, ratio};

pub(super) const BB84: Model = Model::new("bb84", "What BB84 sifts, and what an eavesdropper costs", expected, trial)
    .with_source(
        "A pulse of 0.1 photons gives (1 - exp(-0.1 η)) / 2 sifted bits. Intercepting a share f causes the error rate q = f/4. \
         The secret share 1 - 2h(q) ends at 11.0%",
        "0.2 dB/km, detectors of 90%, perfect optics, and correction at the Shannon limit",
    )
    .with_parameters(&[
        Parameter::count("distance", "Kilometres of fibre", 10, 0, 100),
        Parameter::percent("intercepted", "The share of pulses that the eavesdropper measures", 20, 0, 100),
    ])
    .with_trials(20);

/// This share causes 12% errors, which is safely beyond the limit for samples of this size.
const TOO_MUCH: Share = Share::from_ppm(480_000);

fn expected(values: &Values) -> Vec<Prediction> {
    let distance = values.count("distance");
    let sifted = -libm::expm1(-0.1 * 0.9 * libm::pow(10.0, -0.02 * f64::from(distance))) / 2.0;
    let q = values.float("intercepted") / 4.0;
    let secret = (1.0 - 2.0 * crate::quantum::bb84::entropy(q)).max(0.0);
    let case = |name: &str, value, within| Prediction::new(name, Measurement::Count).mean(value, within, By::Formula);
    let mut sifting = case("sifted bits in 1,000 pulses", 1e3 * sifted, 0.01);
    if distance == 10 {
        sifting = sifting.mean(27.0, 0.05, By::Print("SeQUeNCe 0.8.5"));
    }
    // The noise of a sample does not shrink with the result. So the tolerances are absolute: 0.15 errors, and one secret bit.
    let name = "secret bits in 100 corrected bits";
    let key = if (0.107..0.12).contains(&q) {
        Prediction::new(name, Measurement::Count)
            .with_remark("So near the limit, chance decides whether a block has a key")
    } else {
        case(name, 1e2 * secret, 0.01 / secret.max(1e-6))
    };
    vec![
        sifting,
        case("errors in 100 sifted bits", 1e2 * q, 0.0015 / q.max(1e-6)),
        key,
        case("secret bits at 12% errors", 0.0, 0.0),
    ]
}

/// Follows one block up to Alice's offer or abort.
fn trial(values: &Values, case: usize, seed: u64) -> Vec<Span> {
    let config = Config {
        mode: Mode::Bb84,
        distance: values.count("distance"),
        intercepted: if case == 3 { TOO_MUCH } else { share(values, "intercepted") },
        optical_errors: Share::NEVER,
        inefficiency: Real::ONE,
        block: 200_000,
        ..Config::default()
    };
    let mut world = world(&config, seed);
    let mut rate = Span::ZERO;
    let mut secret = None;
    while secret.is_none() && world.stats().note(ABORTED.name) == 0 && world.step().is_some() {
        for (_, message) in world.last_exchange().into_iter().flat_map(|(_, exchange)| exchange.sent()) {
            match message {
                Msg::Errors { errors, sampled, .. } => rate = ratio(100 * errors, *sampled),
                Msg::Syndrome { parities, length, .. } => secret = Some(ratio(100 * length, parities.0.len() as u64)),
                _ => {}
            }
        }
    }
    vec![match case {
        0 => ratio(1_000 * world.stats().note(SIFTED.name), world.stats().note(PULSES.name)),
        1 => rate,
        _ => secret.unwrap_or(Span::ZERO),
    }]
}
