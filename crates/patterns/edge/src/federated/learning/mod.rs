//! The machine learning, which knows no network: data, the model, local training and aggregation.

mod aggregate;
mod data;
mod softmax;
mod split;

pub(super) use aggregate::aggregate;
pub(super) use data::Data;
pub(super) use softmax::Softmax;

use super::Config;
use faultlab_core::sim::Remark;
use faultlab_scenario::kit::Vector;

/// What is learned, and by whom. Clients are numbered from 0.
pub(super) trait Task: Send + Sync {
    fn clients(&self) -> usize;

    /// How many weights the model has.
    fn weights(&self) -> usize;

    /// How many training rows a client has.
    fn rows(&self, client: usize) -> u32;

    /// The gradient of a client's mean loss.
    fn gradient(&self, client: usize, model: &[f64]) -> Vec<f64>;

    fn evaluate(&self, model: &[f64]) -> Score;

    /// The data in a line, for the summary.
    fn about(&self) -> Remark {
        Remark::new("Data", "")
    }
}

/// How a model does on the test rows.
#[derive(Clone, Debug, Default)]
pub(super) struct Score {
    pub(super) loss: f64,
    pub(super) right: u64,
    pub(super) tested: u64,
    /// The class with the lowest recall, and that recall in percent.
    pub(super) worst: (String, u64),
}

/// How a client's local steps change the model.
pub(super) fn train(task: &dyn Task, client: usize, start: &Vector, config: &Config) -> Vector {
    let mut model = start.to_vec();
    for _ in 0..config.local_steps {
        let gradient = task.gradient(client, &model);
        for ((weight, gradient), start) in model.iter_mut().zip(gradient).zip(start.iter()) {
            let pull = config.proximal.get() * (*weight - start);
            *weight -= config.learning_rate.get() * (gradient + pull);
        }
    }
    Vector::from(model).plus(start, -1.0)
}
