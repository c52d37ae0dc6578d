//! From many changes to one.

use crate::federated::config::Rule;
use crate::federated::{Bug, Config};
use faultlab_scenario::kit::Vector;

/// Combines changes, each with its number of rows.
pub(in crate::federated) fn aggregate(updates: &[(Vector, u32)], config: &Config) -> Vector {
    match config.rule {
        Rule::Mean => mean(updates, config),
        // The median is the mean of the middle one or two.
        Rule::Median => trimmed_mean(updates, (updates.len() - 1) / 2),
        Rule::TrimmedMean => trimmed_mean(updates, config.trimmed(updates.len())),
    }
}

fn mean(updates: &[(Vector, u32)], config: &Config) -> Vector {
    let weight = |rows: u32| if config.has(Bug::WrongWeights) { 1.0 } else { f64::from(rows) };
    let total: f64 = updates.iter().map(|(_, rows)| weight(*rows)).sum();
    let mut sum = vec![0.0; updates[0].0.len()];
    for (change, rows) in updates {
        let share = weight(*rows) / total;
        for (sum, change) in sum.iter_mut().zip(change.iter()) {
            *sum += share * change;
        }
    }
    sum.into()
}

fn trimmed_mean(updates: &[(Vector, u32)], cut: usize) -> Vector {
    let of_weight = |weight: usize| {
        let mut values: Vec<_> =
            updates.iter().map(|(change, _)| faultlab_scenario::kit::Real::new(change[weight])).collect();
        values.sort_unstable();
        let middle = &values[cut..values.len() - cut];
        middle.iter().map(|value| value.get()).sum::<f64>() / middle.len() as f64
    };
    (0..updates[0].0.len()).map(of_weight).collect()
}
