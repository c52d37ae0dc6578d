//! How good each model is on the test rows, which no node sees.

use super::Checkpoints;
use crate::federated::Federation;
use crate::federated::learning::Score;
use crate::federated::message::{Msg, SERVER};
use faultlab_check::{Findings, Monitor, Property, Remark};
use faultlab_core::engine::{Span, Time};
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_scenario::kit::Fixed;

const STABLE: Property = Property::always(
    "model-does-not-diverge",
    "Every weight is finite, and the test loss stays below twenty times that of the untrained model",
    "A diverged model is sent to every client. The usual causes are a high learning rate, unscaled features and false updates.",
);

const TRAINED: Property = Property::sometimes(
    "a-model-is-trained",
    "The server makes a new model from its clients' updates",
    "A server that discards every round breaks no other promise.",
);

pub(in crate::federated) struct Learning {
    federation: Fixed<Federation>,
    checkpoints: Checkpoints,
    untrained_loss: f64,
    /// The first model that reached the target, and when.
    reached: Option<(u32, Span)>,
    /// When the last model was made.
    trained_at: Time,
}

impl Learning {
    pub(in crate::federated) fn new(federation: &Fixed<Federation>) -> Self {
        let untrained_loss = federation.untrained().loss;
        let checkpoints = Checkpoints::default();
        Self { federation: federation.clone(), checkpoints, untrained_loss, reached: None, trained_at: Time::ZERO }
    }

    fn model_remark(score: &Score, version: u32) -> Remark {
        let Score { loss, right, tested, worst: (class, recall) } = score;
        let mut counts = vec![("right", *right), ("tested", *tested), ("worst_recall_percent", *recall)];
        if !loss.is_finite() {
            return Remark::new("Model", format!("number {version} has diverged")).with_counts(counts);
        }
        counts.push(("loss_millionths", libm::round(loss * 1e6) as u64));
        let loss = if *loss < 1e6 { format!("{loss:.6}") } else { format!("{loss:.2e}") };
        let text = format!(
            "number {version} has test loss {loss} and gets {right} of {tested} right; its worst class is {class}, with {recall}%"
        );
        Remark::new("Model", text).with_counts(counts)
    }
}

impl Monitor<Msg> for Learning {
    fn claims(&self) -> Vec<Property> {
        vec![STABLE, TRAINED]
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let Some((before, after)) = self.checkpoints.new_model(world) else { return };
        findings.reached(&TRAINED);
        self.trained_at = world.now();
        let score = self.federation.task.evaluate(&after.model);
        if !after.model.is_finite() || !score.loss.is_finite() {
            findings.violated(&STABLE, text!("round {} makes a model that is not finite", before.round));
        } else if score.loss > 20.0 * self.untrained_loss {
            let (round, untrained) = (before.round, self.untrained_loss);
            let what =
                text!("round {round} brings the test loss to {:.2e}; untrained it was {untrained:.2}", score.loss);
            findings.violated(&STABLE, what);
        }
        if score.right * 1_000_000 >= score.tested * u64::from(self.federation.config.target.as_ppm()) {
            self.reached.get_or_insert((after.version, world.now().since(Time::ZERO)));
        }
    }

    fn end(&mut self, world: &World<Msg>, findings: &mut Findings) {
        let Federation { config, task } = &*self.federation;
        let last = world.node(SERVER).disk();
        let score = if last.version == 0 { self.federation.untrained() } else { task.evaluate(&last.model) };
        let has_stalled = world.now().since(self.trained_at) > self.trained_at.since(Time::ZERO);
        let lacks_a_client = world.is_up(SERVER) && self.federation.clients().any(|client| !world.is_up(client));
        if has_stalled && lacks_a_client && !self.federation.is_finished(last) {
            let note = "a client is down, and no model was made in the second half of the run; \
                the server waits for a client until the `deadline`, and a round needs `min_updates`";
            findings.remark(Remark::note(note));
        }
        findings.remark(task.about());
        findings.remark(Self::model_remark(&score, last.version));
        findings.remark(match self.reached {
            None => Remark::new("Target", format!("no model got {} right", config.target)),
            Some((version, time)) => {
                let millis = time.as_nanos().div_ceil(1_000_000);
                let text = format!("{} right after {}, with model {version}", config.target, Span::from_millis(millis));
                Remark::new("Target", text).with_counts([("ms", millis), ("models", version.into())])
            }
        });
    }
}
