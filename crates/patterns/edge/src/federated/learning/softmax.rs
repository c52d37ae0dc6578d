//! Softmax regression. The model has a row of weights for each class, and its loss is the cross-entropy.

use super::{Data, Score, Task, split};
use crate::federated::Load;
use faultlab_core::sim::Remark;
use std::sync::Arc;

/// A data set that is dealt to clients.
pub(in crate::federated) struct Softmax {
    data: Arc<Data>,
    /// The training rows of each client.
    shards: Vec<Vec<usize>>,
    test: Vec<usize>,
}

impl Softmax {
    /// Deals the data to so many clients, unless it names its owners.
    pub(in crate::federated) fn new(data: Arc<Data>, clients: u32, load: &Load) -> Self {
        let (test, training): (Vec<_>, Vec<_>) = (0..data.labels.len()).partition(|row| load.is_test(*row));
        Self { shards: split::deal(&data, &training, clients as usize, load), data, test }
    }

    /// Writes the score of each class, less the highest. That changes no probability, and keeps `exp` from overflowing.
    fn logits(&self, row: usize, model: &[f64], logits: &mut [f64]) {
        let features = self.data.row(row);
        for (logit, weights) in logits.iter_mut().zip(model.chunks_exact(features.len())) {
            *logit = dot(weights, features);
        }
        let highest = logits.iter().copied().fold(f64::NEG_INFINITY, f64::max);
        for logit in logits {
            *logit -= highest;
        }
    }
}

impl Task for Softmax {
    fn clients(&self) -> usize {
        self.shards.len()
    }

    fn weights(&self) -> usize {
        self.data.weights()
    }

    fn rows(&self, client: usize) -> u32 {
        self.shards[client].len() as u32
    }

    fn gradient(&self, client: usize, model: &[f64]) -> Vec<f64> {
        let shard = &self.shards[client];
        let mut gradient = vec![0.0; model.len()];
        let mut odds = vec![0.0; self.data.classes.len()];
        for &row in shard {
            self.logits(row, model, &mut odds);
            for odd in &mut odds {
                *odd = libm::exp(*odd);
            }
            let total: f64 = odds.iter().sum();
            for (class, gradient) in gradient.chunks_exact_mut(self.data.width).enumerate() {
                let truth = f64::from(u8::from(class == self.data.labels[row]));
                let error = (odds[class] / total - truth) / shard.len() as f64;
                for (gradient, feature) in gradient.iter_mut().zip(self.data.row(row)) {
                    *gradient += error * feature;
                }
            }
        }
        gradient
    }

    fn evaluate(&self, model: &[f64]) -> Score {
        let classes = &self.data.classes;
        let mut logits = vec![0.0; classes.len()];
        let mut right = vec![0; classes.len()];
        let mut tested = vec![0; classes.len()];
        let mut loss = 0.0;
        for &row in &self.test {
            let label = self.data.labels[row];
            self.logits(row, model, &mut logits);
            loss += libm::log(logits.iter().map(|logit| libm::exp(*logit)).sum()) - logits[label];
            tested[label] += 1;
            right[label] += u64::from(logits.iter().position(|logit| *logit == 0.0) == Some(label));
        }
        let recall = |class: usize| Some(((100 * right[class]).checked_div(tested[class])?, class));
        let (recall, worst) = (0..classes.len()).filter_map(recall).min().unwrap_or_default();
        Score {
            loss: loss / self.test.len() as f64,
            right: right.iter().sum(),
            tested: self.test.len() as u64,
            worst: (classes[worst].clone(), recall),
        }
    }

    fn about(&self) -> Remark {
        let sizes = || self.shards.iter().map(Vec::len);
        let fewest = sizes().min().unwrap_or(0);
        let most = sizes().max().unwrap_or(0);
        let rows = if fewest == most { most.to_string() } else { format!("{fewest} to {most}") };
        let text = format!(
            "{} rows, {}, {} classes; {} clients with {rows} training rows",
            self.data.labels.len(),
            faultlab_core::engine::printable::count(self.data.width as u64 - 1, "feature"),
            self.data.classes.len(),
            self.shards.len(),
        );
        match &self.data.repairs {
            Some(repairs) => Remark::of_file("Data", text + repairs),
            None => Remark::new("Data", text),
        }
    }
}

/// Four sums side by side let the processor add in parallel. Their order is fixed, so every machine rounds alike.
fn dot(left: &[f64], right: &[f64]) -> f64 {
    let (left, left_rest) = left.as_chunks::<4>();
    let (right, right_rest) = right.as_chunks::<4>();
    let mut sums = [0.0; 4];
    for (left, right) in left.iter().zip(right) {
        sums[0] += left[0] * right[0];
        sums[1] += left[1] * right[1];
        sums[2] += left[2] * right[2];
        sums[3] += left[3] * right[3];
    }
    let rest: f64 = left_rest.iter().zip(right_rest).map(|(left, right)| left * right).sum();
    sums[0] + sums[1] + sums[2] + sums[3] + rest
}
