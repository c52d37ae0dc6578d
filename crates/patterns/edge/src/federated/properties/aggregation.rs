//! Each new model follows from what the clients really computed.

use super::Checkpoints;
use crate::federated::client::Client;
use crate::federated::config::{Rule, Secure};
use crate::federated::message::{Checkpoint, Job, Msg};
use crate::federated::{Federation, masks};
use faultlab_check::{Findings, Monitor, Property};
use faultlab_core::engine::ordered::{OrderedMap, OrderedSet};
use faultlab_core::engine::{NodeId, Text};
use faultlab_core::sim::World;
use faultlab_core::text;
use faultlab_scenario::kit::Fixed;

const AGGREGATE: Property = Property::always(
    "model-is-the-aggregate",
    "Each model is the last one plus the stated aggregate of enough updates, none of them too old or counted twice",
    "A wrong aggregate raises no error. The model only gets worse, and the data gets the blame.",
);

const OUTVOTED: Property = Property::always(
    "liars-are-outvoted",
    "Each weight changes within the range of the honest updates, while liars send less than half of them, or no more than are trimmed",
    "Otherwise one client can move the model wherever it likes.",
);

/// An update as it should count.
struct Vote {
    change: Vec<f64>,
    rows: f64,
    is_honest: bool,
}

pub(in crate::federated) struct Aggregation {
    federation: Fixed<Federation>,
    checkpoints: Checkpoints,
    /// What clients have computed, as long as it is not too old.
    computed: OrderedMap<(Job, NodeId), faultlab_scenario::kit::Vector>,
    counted: OrderedSet<(Job, NodeId)>,
    /// Whether a model was made with liars, and with more of them than the rule can outvote.
    had_liars: bool,
    had_too_many_liars: bool,
}

impl Aggregation {
    pub(in crate::federated) fn new(federation: &Fixed<Federation>) -> Self {
        let checkpoints = Checkpoints::default();
        Self {
            federation: federation.clone(),
            checkpoints,
            computed: OrderedMap::new(),
            counted: OrderedSet::new(),
            had_liars: false,
            had_too_many_liars: false,
        }
    }

    fn max_staleness(&self) -> u64 {
        let config = &self.federation.config;
        config.buffer.map_or(0, |_| config.max_staleness.into())
    }

    /// The error says why the update must not count in this round.
    fn vote(&mut self, client: NodeId, job: Job, round: u64) -> Result<Vote, Text> {
        let config = &self.federation.config;
        let staleness = round.saturating_sub(job.round);
        if staleness > self.max_staleness() {
            return Err(text!("an update of c{} from round {}", client.0, job.round));
        }
        let change = self.computed.get(&(job, client)).ok_or(text!("an update that c{} never computed", client.0))?;
        if !self.counted.insert((job, client)) {
            return Err(text!("an update of c{} that was counted before", client.0));
        }
        let clip = if config.secure == Secure::Off { f64::INFINITY } else { config.clip.get() };
        let discount = libm::pow(1.0 + staleness as f64, config.staleness_discount.get());
        Ok(Vote {
            change: change.iter().map(|change| change.clamp(-clip, clip) / discount).collect(),
            rows: self.federation.task.rows(client.index() - 1).into(),
            is_honest: !config.is_liar(client),
        })
    }

    /// Whether `step` meets the definition of the rule for one weight.
    fn is_aggregate(&self, votes: &[Vote], weight: usize, step: f64, slack: f64) -> bool {
        let config = &self.federation.config;
        let values = || votes.iter().map(|vote| vote.change[weight]);
        match config.rule {
            // The weighted distances from a mean cancel.
            Rule::Mean => {
                let distances: f64 = votes.iter().map(|vote| vote.rows * (vote.change[weight] - step)).sum();
                distances.abs() <= slack * votes.iter().map(|vote| vote.rows).sum::<f64>()
            }
            // At most half lie on either side of a median.
            Rule::Median => {
                let below = values().filter(|value| *value < step - slack).count();
                let above = values().filter(|value| *value > step + slack).count();
                2 * below.max(above) <= votes.len()
            }
            Rule::TrimmedMean => {
                let mut distances: Vec<f64> = values().map(|value| value - step).collect();
                distances.sort_by(f64::total_cmp);
                let cut = config.trimmed(votes.len());
                distances.iter().skip(cut).rev().skip(cut).sum::<f64>().abs() <= slack * votes.len() as f64
            }
        }
    }

    /// How far the rounding of secure aggregation can move the mean: half a level for each update, at the weight of the largest client.
    fn rounding(&self, votes: &[Vote]) -> f64 {
        let Federation { config, task } = &*self.federation;
        if config.secure == Secure::Off {
            return 0.0;
        }
        let most_rows = (0..task.clients()).map(|client| task.rows(client)).max().unwrap_or(0);
        let rows: f64 = votes.iter().map(|vote| vote.rows).sum();
        masks::step(config) / 2.0 * votes.len() as f64 * f64::from(most_rows) / rows.max(1.0)
    }

    fn check(&mut self, before: &Checkpoint, after: &Checkpoint, findings: &mut Findings) {
        let round = before.round;
        let votes: Result<Vec<_>, _> = after.used.iter().map(|(client, job)| self.vote(*client, *job, round)).collect();
        let votes = match votes {
            Ok(votes) => votes,
            Err(what) => return findings.violated(&AGGREGATE, text!("round {round} counts {what}")),
        };
        let config = &self.federation.config;
        if votes.len() < config.buffer.unwrap_or(config.min_updates) as usize {
            findings.violated(&AGGREGATE, text!("round {round} makes a model of only {} updates", votes.len()));
        }
        let liars = votes.iter().filter(|vote| !vote.is_honest).count();
        let tolerated = config.tolerated(votes.len());
        self.had_liars |= liars > 0;
        self.had_too_many_liars |= liars > tolerated;
        let rounding = self.rounding(&votes);
        // Updates shrink as a model improves, so only the first ones show that the rounding is too coarse.
        if before.version == 0 && votes.iter().all(|vote| vote.change.iter().all(|change| change.abs() < rounding)) {
            findings.untested(AGGREGATE.name, "`levels` and `clip` round by more than any update changes a weight");
        }
        for (weight, (old, new)) in before.model.iter().zip(after.model.iter()).enumerate() {
            let step = new - old;
            let size = old.abs() + new.abs() + votes.iter().map(|vote| vote.change[weight].abs()).sum::<f64>();
            // Divergence is the matter of another property.
            if size.is_nan() || size > 1e200 {
                continue;
            }
            let slack = rounding + 1e-9 * (1.0 + size);
            let what = |digits: usize| text!("round {round} changes weight {weight} by {}", format!("{step:.digits$}"));
            if !self.is_aggregate(&votes, weight, step, slack) {
                let what = text!("{}, which is not the aggregate of its {} updates", what(4), votes.len());
                findings.violated(&AGGREGATE, what);
            }
            let honest = || votes.iter().filter(|vote| vote.is_honest).map(|vote| vote.change[weight]);
            let (low, high) = (honest().fold(f64::INFINITY, f64::min), honest().fold(f64::NEG_INFINITY, f64::max));
            if !(1..=tolerated).contains(&liars) || (low - slack..=high + slack).contains(&step) {
                continue;
            }
            let goes_as_far = |vote: &Vote| (vote.change[weight] - step) * (step - low).signum() >= -slack;
            if !votes.iter().any(goes_as_far) {
                findings.untested(OUTVOTED.name, "a model moved further than any update, so no liar was the cause");
            } else {
                // Enough digits to show that the step lies outside.
                let gap = (low - step).max(step - high);
                let digits = (4..12).find(|digits| gap * 10_u64.pow(*digits) as f64 >= 2.0).unwrap_or(12) as usize;
                let [low, high] = [low, high].map(|change| format!("{change:.digits$}"));
                let what = text!("{}, but the honest clients ask for {low} to {high}", what(digits));
                findings.violated(&OUTVOTED, what);
            }
        }
    }
}

impl Monitor<Msg> for Aggregation {
    fn claims(&self) -> Vec<Property> {
        vec![AGGREGATE, OUTVOTED]
    }

    fn step(&mut self, world: &World<Msg>, findings: &mut Findings) {
        for node in world.acted() {
            let Some(client) = world.actor::<Client>(*node) else { continue };
            if let Some(change) = client.change() {
                self.computed.insert((client.job(), *node), change.clone());
            }
        }
        let Some((before, after)) = self.checkpoints.new_model(world) else { return };
        self.check(&before, after, findings);
        let oldest = before.round.saturating_sub(self.max_staleness());
        self.computed.retain(|(job, _), _| job.round >= oldest);
        self.counted.retain(|(job, _)| job.round >= oldest);
    }

    fn end(&mut self, _: &World<Msg>, findings: &mut Findings) {
        if self.had_too_many_liars {
            findings.untested(OUTVOTED.name, "liars sent more updates than can be outvoted");
        } else if !self.had_liars && self.federation.config.liars > 0 {
            findings.untested(OUTVOTED.name, "no update of a liar went into a model");
        }
    }
}
