//! How evenly a ring of hashes spreads keys, and how many move.

use faultlab_core::engine::Span;
use faultlab_policy::calling::Ring;
use faultlab_scenario::study::{By, Measurement, Model, Parameter, Prediction, Values, ratio};

pub(super) const RING_HASH: Model = Model::new(
    "ring-hash",
    "How uneven the shares of servers on a ring of hashes are, and how many keys move when a server comes or goes",
    |values| {
        let (servers, points) = (values.float("servers"), values.float("points"));
        let case = |name: &str| Prediction::new(name, Measurement::Happens);
        let spread = libm::sqrt((servers - 1.0) / (servers * points + 1.0));
        vec![
            case("how much shares differ, relative to their mean").mean(spread, 0.03, By::Formula),
            case("keys that move when a server comes").mean(1.0 / (servers + 1.0), 0.03, By::Formula),
            case("keys that move when a server goes").mean(1.0 / servers, 0.03, By::Formula),
        ]
    },
    trial,
)
.with_source(
    "The share of a server with v of the N v points on the ring follows a beta distribution. So the relative standard deviation is the root of \
     (N - 1) / (N v + 1). Only keys of the server that comes or goes move: one in N + 1, or one in N",
    "Servers have equal weights, and keys are hashed evenly",
)
.with_parameters(&[
    Parameter::count("servers", "How many servers there are", 10, 2, 100),
    Parameter::count("points", "How many points each has on the ring", 100, 1, 500),
])
.with_trials(40);

/// Some rings whose servers have other names than those of other seeds.
fn trial(values: &Values, case: usize, seed: u64) -> Vec<Span> {
    let (servers, points) = (values.count("servers"), values.count("points"));
    // Many points need many keys, but then few rings are enough.
    let rings = (20_000 / (servers * points)).clamp(1, 100);
    let keys = (u64::from(servers * points) * 20).clamp(20_000, 200_000);
    let (mut measured, mut of) = (0, 0);
    for number in 0..rings {
        let first = (seed as u32 * rings + number) * (servers + 1);
        let mut ring = Ring::new(points);
        (first..first + servers).for_each(|server| ring.insert(server, 1));
        if case == 0 {
            let mut shares = vec![0_u64; servers as usize];
            (0..keys).filter_map(|key| ring.find(key)).for_each(|server| shares[(server - first) as usize] += 1);
            let mean = keys / u64::from(servers);
            // Keys are drawn too: what that adds to the squares is known, and taken off.
            measured += shares.iter().map(|share| share.abs_diff(mean).pow(2)).sum::<u64>().saturating_sub(keys);
            of += u64::from(servers) * mean * mean;
            continue;
        }
        let mut changed = ring.clone();
        match case {
            1 => changed.insert(first + servers, 1),
            _ => changed.remove(first),
        }
        measured += (0..keys).filter(|key| ring.find(*key) != changed.find(*key)).count() as u64;
        of += keys;
    }
    let share = measured as f64 / of as f64;
    vec![ratio(((if case == 0 { libm::sqrt(share) } else { share }) * 1e9) as u64, 1_000_000_000)]
}
