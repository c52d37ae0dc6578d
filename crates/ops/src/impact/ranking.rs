//! The result: a row for each target, and the scenarios that repeat its runs.

use super::experiment::{Experiment, duration};
use super::{Cure, Fault, Loss, Scope, Target, cures};
use crate::{Result, changes};
use faultlab_check::Verdict;
use faultlab_core::engine::{Rate, Share, Span};
use faultlab_scenario::Document;
use toml::Table;

/// What each single failure costs.
#[derive(Debug)]
#[non_exhaustive]
pub struct Ranking {
    /// The title of the scenario.
    pub title: String,
    /// The seed of all runs.
    pub seed: u64,
    /// How long each fault lasted.
    pub lasts: Span,
    /// For how long after a fault the system was watched at most.
    pub watched: Span,
    /// How many times slower a slow instance worked.
    pub slow: u32,
    /// If the file's load follows a curve, the rate at its peak. All runs had that rate.
    pub peak: Option<Rate>,
    /// How many requests succeed in the time of a fault if the system is healthy.
    pub requests: u64,
    /// The worst comes first.
    pub rows: Vec<Row>,
    experiment: Experiment,
}

/// What the faults of one target cost.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Row {
    /// What failed.
    pub target: Target,
    /// What was tried against the worst fault, and what was lost then. The best cure comes first.
    pub cures: Vec<(Cure, Loss)>,
    /// In the order of [`Fault::ALL`].
    pub(super) losses: Vec<Loss>,
}

impl Ranking {
    pub(super) fn new(title: &str, experiment: Experiment, rows: Vec<Row>) -> Self {
        Self {
            title: title.to_owned(),
            seed: experiment.healthy.seed,
            lasts: experiment.lasts,
            watched: experiment.watched(),
            slow: experiment.slow,
            peak: experiment.peak,
            requests: experiment.requests(),
            rows,
            experiment,
        }
    }

    /// The names of the [single points of failure](Row::is_single_point).
    pub fn single_points(&self) -> Vec<&str> {
        self.rows.iter().filter(|row| row.is_single_point()).map(|row| row.target.name.as_str()).collect()
    }

    /// Whether all runs came to their end, and none reached its limit of events.
    pub fn is_complete(&self) -> bool {
        self.rows.iter().flat_map(Row::losses).all(|loss| loss.is_complete)
    }

    /// Whether the system survives the failure of each instance and zone with at most this loss.
    pub fn verdict(&self, tolerated: Share) -> Verdict {
        match self.rows.iter().any(|row| row.exceeds(tolerated)) {
            true => Verdict::Fail,
            false if self.is_complete() => Verdict::Pass,
            false => Verdict::Unknown,
        }
    }

    /// Whether the losses may be too low: a call with a `share` is drawn anew for each retry, so retries hide its failure.
    pub fn may_hide_failures(&self) -> bool {
        let has_retries = self.rows.iter().flat_map(Row::losses).any(|loss| loss.retries > 0);
        has_retries && cures::has_shares(&self.experiment.subject.written)
    }

    /// The scenario with the worst fault of a row.
    ///
    /// # Errors
    /// If the row is one of another ranking.
    pub fn worst_case(&self, row: &Row) -> Result<Document> {
        let (fault, loss) = row.worst();
        let changes = self.experiment.changes(&row.target, fault, loss.duration);
        Ok(Document(self.experiment.subject.with(&changes)?.written))
    }

    /// The healthy system, with a variant for each fault of a row and for each cure that helps.
    ///
    /// # Errors
    /// If the row is one of another ranking.
    pub fn scenario(&self, row: &Row) -> Result<Document> {
        let experiment = &self.experiment;
        let mut variants = Table::new();
        for (fault, loss) in row.faults() {
            let changes = experiment.changes(&row.target, fault, loss.duration);
            variants.insert(fault.name().to_owned(), changes::table_of("", &changes)?.into());
        }
        let (fault, _) = row.worst();
        for (cure, loss) in row.helpful() {
            let mut changes = experiment.changes(&row.target.after(cure), fault, loss.duration);
            changes.extend_from_slice(&cure.changes);
            variants.insert(format!("{}, with {}", fault.name(), cure.name), changes::table_of("", &changes)?.into());
        }
        let mut file = experiment.subject.with(&[duration(experiment.healthy.duration)])?.written;
        file.insert("title".into(), format!("{}, if {} fails", self.title, row.target.label()).into());
        file.insert("variants".into(), variants.into());
        Ok(Document(file))
    }
}

impl Row {
    /// What each fault cost, in the order of [`Fault::ALL`].
    pub fn losses(&self) -> &[Loss] {
        &self.losses
    }

    /// The same with the faults.
    pub fn faults(&self) -> impl Iterator<Item = (Fault, &Loss)> {
        Fault::ALL.iter().copied().zip(&self.losses)
    }

    /// The fault that cost most. One from which the system does not recover counts for more than any number of requests.
    pub fn worst(&self) -> (Fault, &Loss) {
        self.faults().max_by_key(|(_, loss)| loss.severity()).expect("a row has faults")
    }

    /// The cures that end an outage which would last, or save at least a fifth of the lost requests.
    pub fn helpful(&self) -> impl Iterator<Item = &(Cure, Loss)> {
        self.cures.iter().filter(|(_, loss)| loss.is_better_than(self.worst().1))
    }

    /// Whether nothing can take the place of the target, and requests need it.
    pub fn is_single_point(&self) -> bool {
        let absent = self.faults().filter(|(fault, _)| matches!(fault, Fault::Crash | Fault::CutOff));
        let lost = absent.map(|(_, loss)| loss.per_mille()).max().unwrap_or(0);
        match self.target.scope {
            Scope::Instance { of: 1 } => lost >= 5,
            Scope::Zone => lost >= 900,
            Scope::Instance { .. } | Scope::Service { .. } => false,
        }
    }

    /// Whether the target is an instance or a zone whose failure loses more than this share, or from which the system does not recover.
    pub fn exceeds(&self, tolerated: Share) -> bool {
        let is_worse = |loss: &Loss| loss.is_lasting() || loss.exceeds(tolerated);
        !self.target.is_service() && self.losses.iter().any(is_worse)
    }

    pub(super) fn severity(&self) -> (bool, u64, Option<Span>) {
        let lost = self.losses.iter().map(|loss| loss.lost).sum();
        (self.losses.iter().any(Loss::is_lasting), lost, self.losses.iter().filter_map(|loss| loss.p99).max())
    }
}
