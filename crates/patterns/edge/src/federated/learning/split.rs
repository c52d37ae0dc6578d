//! Which client has which training rows.

use super::Data;
use crate::federated::Load;
use crate::federated::config::Split;
use faultlab_core::engine::random::{Domain, Stream};
use faultlab_scenario::kit::real::{normal, uniform};

/// The rows of each client.
pub(super) fn deal(data: &Data, rows: &[usize], clients: usize, load: &Load) -> Vec<Vec<usize>> {
    let clients = data.clients().unwrap_or(clients);
    let classes = data.classes.len();
    let rng = &mut Stream::new(load.layout_seed.into(), Domain::Plan, 1);
    let proportions: Vec<Vec<f64>> = match load.split {
        Split::Dirichlet => {
            (0..classes).map(|_| (0..clients).map(|_| gamma(load.alpha.get(), rng)).collect()).collect()
        }
        _ => Vec::new(),
    };
    let mut shards = vec![Vec::new(); clients];
    let mut dealt = vec![0; classes];
    for (position, &row) in rows.iter().enumerate() {
        let class = data.labels[row];
        let client = match (&data.owners, load.split) {
            (Some(owners), _) => owners[row],
            (None, Split::Even) => position % clients,
            (None, Split::Label) if clients <= classes => class % clients,
            // The clients `class`, `class + classes` and so on take turns.
            (None, Split::Label) => class + classes * (dealt[class] % (clients - class).div_ceil(classes)),
            (None, Split::Dirichlet) => pick(&proportions[class], rng),
        };
        dealt[class] += 1;
        shards[client].push(row);
    }
    shards
}

/// A place, with a probability in proportion to its weight.
fn pick(weights: &[f64], rng: &mut Stream) -> usize {
    let mut rest = uniform(rng) * weights.iter().sum::<f64>();
    let is_hit = |weight: &f64| {
        rest -= weight;
        rest <= 0.0
    };
    weights.iter().position(is_hit).unwrap_or(0)
}

/// A draw from the gamma distribution, by Marsaglia and Tsang's method. Such draws, divided by their sum, are Dirichlet distributed.
fn gamma(shape: f64, rng: &mut Stream) -> f64 {
    if shape < 1.0 {
        return gamma(shape + 1.0, rng) * libm::pow(uniform(rng), 1.0 / shape);
    }
    let d = shape - 1.0 / 3.0;
    loop {
        let x = normal(rng);
        let v = libm::pow(1.0 + x / libm::sqrt(9.0 * d), 3.0);
        if v > 0.0 && libm::log(uniform(rng)) < x * x / 2.0 + d - d * v + d * libm::log(v) {
            return d * v;
        }
    }
}
