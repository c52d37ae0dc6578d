//! The result: a row for each target, and the scenarios that repeat its runs.

use super::experiment::Experiment;
use super::{Cure, Fault, Loss, Scope, Target, notes, objective};
use crate::Result;
use crate::changes::applied;
use faultlab_check::Verdict;
use faultlab_core::engine::ordered::OrderedSet;
use faultlab_core::engine::{Rate, Share, Span, Text};
use faultlab_scenario::Document;
use toml::Table;

/// An only instance is a single point of failure if so many requests need it.
const NEEDED: Share = Share::from_ppm(5_000);

/// Any instance, machine or zone is one if its failure loses so many.
const MOST: Share = Share::from_ppm(750_000);

/// With so many requests during a fault, the outage of an endpoint shows in more than 99 runs of 100.
const SEEN: u64 = 5;

/// What each single failure costs.
#[derive(Debug)]
#[non_exhaustive]
pub struct Ranking {
    /// The title of the scenario.
    pub title: String,
    /// The seed of the first run of each failure. Further seeds follow from it.
    pub seed: u64,
    /// How long each fault lasted.
    pub lasts: Span,
    /// For how long after a fault the system was watched, unless it recovered.
    pub watched: Span,
    /// How many times slower a slow instance worked.
    pub slow: u32,
    /// How many times the usual load a peak had.
    pub peak_factor: u32,
    /// How long a [long peak](Fault::LongPeak) and a [long crash](Fault::LongCrash) lasted.
    pub long_lasts: Span,
    /// After which time an answer counted as lost. The notes name the endpoints that had longer.
    pub late_after: Span,
    /// Whether that time is the file's objective.
    pub has_objective: bool,
    /// If the system misses that objective even without a fault: how.
    pub missed: Option<String>,
    /// A smaller loss cannot be told from the failures that the system has anyway, and counts as none.
    pub resolution: Share,
    /// If the file's load follows a curve, the rate at its peak. All runs had that rate.
    pub peak: Option<Rate>,
    /// How many requests succeed in the time of a fault if the system is healthy.
    pub requests: u64,
    /// The worst comes first.
    pub rows: Vec<Row>,
    /// Rollouts, peaks, growth, slow failovers, long crashes, and a lost machine and zone if the file has none: each with one fault.
    /// Only failovers and long crashes count for a verdict.
    pub events: Vec<Row>,
    /// What its seeds could not decide.
    pub undecided: Vec<Text>,
    /// What was not tried, and where the results say less than they seem to.
    pub notes: Vec<Text>,
    /// All zones and machines that were tried for the events, which show only the worst.
    pub(super) assumed_places: Vec<Row>,
    pub(super) experiment: Experiment,
}

/// What the faults of one target cost.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Row {
    /// What failed.
    pub target: Target,
    /// What was tried against the worst fault. The best cure comes first.
    pub cures: Vec<Tried>,
    pub(super) losses: Vec<(Fault, Loss)>,
}

/// A cure, and what came of it.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Tried {
    /// The cure.
    pub cure: Cure,
    /// What the worst fault of the row cost with it.
    pub loss: Loss,
    /// Whether that is [clearly less](Loss::is_better_than), the system recovers, and no greater harm comes of it.
    pub helps: bool,
    /// If it helps, and another fault of the row then costs clearly more: the worst of those.
    pub remains: Option<(Fault, Loss)>,
    /// The worst that it does to the failures of other rows. Only the first cure that helps is tried against those.
    pub harm: Option<Harm>,
    /// The target in the cured system.
    pub(super) target: Target,
}

/// A failure that costs more with a cure than without it.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Harm {
    /// What fails.
    pub target: Target,
    /// How.
    pub fault: Fault,
    /// What that costs without the cure.
    pub before: Loss,
    /// What it costs with it.
    pub after: Loss,
}

impl Harm {
    pub(super) fn size(&self) -> (bool, u32) {
        self.after.excess_over(&self.before)
    }

    /// Whether it is at least nine tenths of what the cure gains elsewhere.
    pub(super) fn outweighs(&self, uncured: &Loss, cured: &Loss) -> bool {
        let (ends_an_outage, gain) = uncured.excess_over(cured);
        self.size() >= (ends_an_outage, gain - gain / 10)
    }
}

impl Ranking {
    pub(super) fn new(
        title: &str,
        experiment: Experiment,
        rows: Vec<Row>,
        events: Vec<Row>,
        of_runs: Vec<Text>,
    ) -> Self {
        let endpoints = experiment.standards.0.values().filter(|standard| !standard.is_queue);
        let strictest = endpoints.min_by_key(|standard| (!standard.is_objective, standard.late_after));
        let losses = rows.iter().chain(&events).flat_map(Row::faults);
        let lengths: OrderedSet<Span> = losses.map(|(_, loss)| loss.duration).collect();
        let mut ranking = Self {
            title: title.to_owned(),
            seed: experiment.healthy.seed,
            lasts: experiment.lasts,
            watched: experiment.watched(),
            slow: experiment.options.slow,
            peak_factor: experiment.options.peak,
            long_lasts: experiment.length_of(Fault::LongPeak),
            late_after: strictest.map_or(Span::MAX, |standard| standard.late_after),
            has_objective: strictest
                .is_some_and(|it| it.is_objective && experiment.late_after() == Some(it.late_after)),
            missed: experiment.missed(),
            resolution: lengths.iter().filter_map(|length| experiment.resolution(*length)).max().unwrap_or_default(),
            peak: experiment.peak,
            requests: (experiment.healthy.stats.ok / 2).div_ceil(experiment.seeds),
            rows,
            events,
            undecided: Vec::new(),
            notes: Vec::new(),
            assumed_places: Vec::new(),
            experiment,
        };
        ranking.undecided = notes::undecided(&ranking);
        ranking.notes =
            [of_runs, notes::of(&ranking), ranking.experiment.notes.iter().map(Text::from).collect()].concat();
        ranking
    }

    /// The names of the [single points of failure](Row::is_single_point).
    pub fn single_points(&self) -> Vec<&str> {
        self.fatal_rows().map(|row| row.target.name.as_str()).collect()
    }

    /// The row or the failover that makes each of them one.
    pub fn fatal_rows(&self) -> impl Iterator<Item = &Row> {
        self.judged(Row::is_single_point)
    }

    /// What would be one too, if an import has guessed right.
    pub fn unconfirmed_points(&self) -> Vec<&str> {
        self.judged(|row| row.target.is_unconfirmed && row.is_fatal()).map(|row| &*row.target.name).collect()
    }

    /// What counts for a verdict: the rows, the failovers and the long crashes.
    fn counted(&self) -> impl Iterator<Item = &Row> {
        self.rows.iter().chain(self.events.iter().filter(|row| row.worst().0.is_long_absence()))
    }

    /// Those of them for which something holds, and only the first of each target.
    fn judged(&self, holds: impl Fn(&Row) -> bool) -> impl Iterator<Item = &Row> {
        let mut seen = OrderedSet::new();
        self.counted().filter(move |row| holds(row) && seen.insert(&row.target.name))
    }

    /// Whether all runs that count for a verdict came to their end, and none reached its limit of events.
    pub fn is_complete(&self) -> bool {
        self.counted().flat_map(Row::losses).all(|loss| loss.is_complete)
    }

    /// Whether the system broke down without any fault under one of the further seeds.
    pub fn meets_breakdown(&self) -> bool {
        self.rows.iter().chain(&self.events).flat_map(Row::losses).any(|loss| loss.meets_breakdown)
    }

    /// The endpoints that get so few requests that a failure may meet none.
    pub fn untested(&self) -> Vec<&str> {
        self.experiment.rarely_asked(SEEN).collect()
    }

    /// Whether the system meets its objective, and survives the failure of each instance, machine and zone with at most this loss. That
    /// is unknown if so small a loss is below the [`resolution`](Self::resolution), an endpoint is [untested](Self::untested), only
    /// [unconfirmed](Target::is_unconfirmed) targets or [some seeds](Self::exceeding_by_chance) lose more, or a seed
    /// [meets a breakdown](Self::meets_breakdown).
    pub fn verdict(&self, tolerated: Share) -> Verdict {
        let is_clean = self.exceeding(tolerated).chain(self.exceeding_by_chance(tolerated)).next().is_none();
        let is_tested = self.is_complete() && tolerated >= self.resolution && self.untested().is_empty();
        match self.missed.is_some() || self.exceeding(tolerated).any(|row| !row.target.is_unconfirmed) {
            true => Verdict::Fail,
            false if is_clean && is_tested && !self.meets_breakdown() => Verdict::Pass,
            false => Verdict::Unknown,
        }
    }

    /// The rows and failovers that [exceed](Row::exceeds) a loss.
    pub fn exceeding(&self, tolerated: Share) -> impl Iterator<Item = &Row> {
        self.judged(move |row| row.exceeds(tolerated))
    }

    /// Those that exceed it under some seeds, but not on average.
    pub fn exceeding_by_chance(&self, tolerated: Share) -> impl Iterator<Item = &Row> {
        self.judged(move |row| {
            let does_sometimes = |loss: &Loss| loss.lasts_sometimes() || loss.spreads().any(|it| it.most > tolerated);
            !row.target.is_service() && !row.exceeds(tolerated) && row.losses().any(does_sometimes)
        })
    }

    /// The scenario with the worst fault of a row.
    ///
    /// # Errors
    /// If the row is one of another ranking.
    pub fn worst_case(&self, row: &Row) -> Result<Document> {
        let (fault, loss) = row.worst();
        let changes = self.experiment.changes(&row.target, fault, loss);
        Ok(Document(self.experiment.subject.table(&changes)?))
    }

    /// The healthy system and its objective, with a variant for each fault of a row and for each cure that helps.
    ///
    /// # Errors
    /// If the row is one of another ranking.
    pub fn scenario(&self, row: &Row) -> Result<Document> {
        let experiment = &self.experiment;
        let mut variants = Table::new();
        for (fault, loss) in row.faults() {
            let changes = experiment.changes(&row.target, fault, loss);
            variants.insert(fault.name().to_owned(), applied(Table::new(), &changes)?.into());
        }
        let (fault, _) = row.worst();
        for Tried { cure, loss, target, .. } in row.helpful() {
            let changes = [experiment.changes(target, fault, loss), cure.interventions.clone()].concat();
            variants.insert(format!("{}, with {}", fault.name(), cure.name), applied(Table::new(), &changes)?.into());
        }
        let mut file = experiment.subject.table(&[experiment.subject.measuring(experiment.lasts.times(2))])?;
        let what = match row.losses[..] {
            [(fault, _)] => format!("{} {}", row.target.name, fault.verb()),
            _ => format!("{} fails", row.target.label()),
        };
        file.insert("title".into(), format!("{}, if {what}", self.title).into());
        let bounds = objective::bounds(&experiment.objective);
        file.extend((!bounds.is_empty()).then(|| ("expect".to_owned(), bounds.into())));
        file.insert("variants".into(), variants.into());
        Ok(Document(file))
    }
}

impl Row {
    /// What each fault cost, in the order of [`Fault::ALL`].
    pub fn losses(&self) -> impl Iterator<Item = &Loss> {
        self.losses.iter().map(|(_, loss)| loss)
    }

    /// The same with the faults.
    pub fn faults(&self) -> impl Iterator<Item = (Fault, &Loss)> {
        self.losses.iter().map(|(fault, loss)| (*fault, loss))
    }

    /// The fault that cost most. One from which the system does not recover counts for more than any number of requests.
    pub fn worst(&self) -> (Fault, &Loss) {
        let (is_lasting, most, _) = self.losses().map(Loss::severity).max().expect("a row has faults");
        let is_alike =
            |loss: &Loss| loss.is_lasting() == is_lasting && loss.share().as_ppm() * 20 >= most.as_ppm() * 19;
        // Of faults that cost about the same, a crash is the most common.
        let rarity = |fault| [Fault::Crash, Fault::CutOff, Fault::Slow].iter().position(|it| *it == fault).unwrap_or(3);
        self.faults()
            .filter(|(_, loss)| is_alike(loss))
            .min_by_key(|(fault, _)| rarity(*fault))
            .expect("the worst is one")
    }

    /// The cures that end an outage which would last, or save at least a fifth of the lost requests.
    pub fn helpful(&self) -> impl Iterator<Item = &Tried> {
        self.cures.iter().filter(|tried| tried.helps)
    }

    /// Whether requests need the target and nothing can take its place, or its failure loses three quarters of them in any other way.
    pub fn is_single_point(&self) -> bool {
        self.is_fatal() && !self.target.is_unconfirmed
    }

    fn is_fatal(&self) -> bool {
        !self.target.is_service() && self.fatal_faults().next().is_some()
    }

    /// The faults that make it [one](Self::is_single_point).
    pub fn fatal_faults(&self) -> impl Iterator<Item = Fault> {
        let is_alone = self.target.scope == Scope::Instance { of: 1 };
        let is_fatal = move |(fault, loss): &(Fault, &Loss)| {
            loss.share() >= if is_alone && matches!(fault, Fault::Crash | Fault::CutOff) { NEEDED } else { MOST }
        };
        self.faults().filter(is_fatal).map(|(fault, _)| fault)
    }

    /// Whether the target is no whole service, and its failure loses more than this share or the system does not recover from it.
    pub fn exceeds(&self, tolerated: Share) -> bool {
        !self.target.is_service() && self.losses().any(|loss| loss.is_lasting() || loss.share() > tolerated)
    }

    /// A run that was stopped comes before those that are known to lose nothing. What an import has made up comes last.
    pub(super) fn severity(&self) -> (bool, bool, u32, u64, bool, Option<Span>) {
        let shares = self.losses().map(|loss| loss.share().as_ppm()).sum();
        let lost = self.losses().map(|loss| loss.lost).sum();
        let is_stopped = self.losses().any(|loss| !loss.is_complete);
        (
            !self.target.is_unconfirmed,
            self.losses().any(Loss::is_lasting),
            shares,
            lost,
            is_stopped,
            self.losses().filter_map(|loss| loss.p99).max(),
        )
    }
}
