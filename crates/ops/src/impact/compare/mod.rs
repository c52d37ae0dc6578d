//! What a change of an architecture has made worse, and what better.

mod notes;
mod pairs;
mod renames;
mod respect;
mod suspects;
mod versions;

use super::decline::{Decline, decline};
use super::experiment::Experiment;
use super::notes::time_to_fail_probes;
use super::{Fault, Options, Ranking, Row, Target, rank, sample, subject_of};
use crate::changes::Intervention;
use crate::what_if::{Subject, whole_seconds};
use crate::{Control, Loaded, Result};
use faultlab_architecture::calls::Pool;
use faultlab_check::Verdict;
use faultlab_core::engine::ordered::Sorting;
use faultlab_core::engine::{Share, Span};
use renames::{new_name, old_name, renamed};
use std::cmp::Reverse;
use suspects::Suspect;
use versions::Versions;

/// For how many of the worst differences the cause is looked for.
const EXPLAINED: usize = 5;

/// How two versions of an architecture differ in what failures cost.
#[derive(Debug)]
#[non_exhaustive]
pub struct Comparison {
    /// The title of the new version.
    pub title: String,
    /// Its ranking; none if it fails too much without any fault.
    pub ranking: Option<Ranking>,
    /// If the new version is worse without any fault: how.
    pub without_faults: Option<String>,
    /// The failures that cost more, the greatest change first.
    pub worse: Vec<Difference>,
    /// Those that cost less.
    pub better: Vec<Difference>,
    /// If the old version fails too much without any fault and the new one does not: how. No failures are compared then.
    pub mended: Option<String>,
    /// The services, queues and endpoints that are taken to have a new name, each with its old one first.
    pub renamed: Vec<(String, String)>,
    /// The changes whose effect the comparison may not show.
    pub notes: Vec<String>,
    /// What may have become worse, where the runs could not decide that.
    pub undecided: Vec<String>,
    /// Whether all runs of both versions came to their end.
    pub is_complete: bool,
}

/// A failure whose cost has changed.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Difference {
    /// What fails.
    pub target: Target,
    /// Whether that is the worst zone or machine, and the old share is that of the worst before.
    pub is_worst_place: bool,
    /// How.
    pub fault: Fault,
    /// The endpoint or queue that the shares are of, unless they are of all requests.
    pub part: Option<String>,
    /// Whether the shares are only of the messages that this queue has given up or lost in a crash, without those that came late.
    pub is_of_destroyed: bool,
    /// The share that the old version lost and whether it recovered; none if it has no such target.
    pub old: Option<(Share, bool)>,
    /// The same for the new version.
    pub new: (Share, bool),
    /// If the difference is in how long the system takes to recover: the old time and the new.
    pub recovery: Option<[Span; 2]>,
    /// What a run of the new version names as the cause.
    pub cause: Option<String>,
}

impl Comparison {
    /// It fails if anything has become worse.
    pub fn verdict(&self) -> Verdict {
        match self.without_faults.is_some() || !self.worse.is_empty() {
            true => Verdict::Fail,
            false if self.is_complete && self.undecided.is_empty() => Verdict::Pass,
            false => Verdict::Unknown,
        }
    }
}

impl Difference {
    /// What happens, in words: `db crashes`.
    pub fn happening(&self) -> String {
        match self.is_worst_place {
            true => format!("the worst {} {}", self.target.scope.name(), self.fault.verb()),
            false => self.target.happening(self.fault),
        }
    }

    fn size(&self) -> (bool, u32) {
        let (old, recovered) = self.old.unwrap_or((Share::NEVER, true));
        (recovered != self.new.1, old.as_ppm().abs_diff(self.new.0.as_ppm()))
    }
}

/// Ranks the failures of two versions by the same measure, and compares them. No cures are tried.
///
/// # Errors
/// As for [`impact`](super::impact()). That one of the versions fails without any fault is no error, but a result.
pub fn compare(new: &Loaded, old: &Loaded, options: &Options, control: &mut Control) -> Result<Comparison> {
    control.perform_on(new, |new, control| control.perform_on(old, |old, control| both(new, old, options, control)))
}

fn both(new: &Loaded, old: &Loaded, options: &Options, control: &mut Control) -> Result<Comparison> {
    control.step(0, None)?;
    let after = subject_of(new)?;
    // Under one seed both versions get the same requests.
    let before = subject_of(old)?.with(&[Intervention::seed(after.read(&[])?.seed())])?;
    let renamed = renamed(&after, &before);
    let [after, before] = experiments(&after, &before, &renamed, options)?;
    let has_growth = after.subject.has_autoscaler() || before.subject.has_autoscaler();
    let (declined, mut undecided) = match decline(&after, &before, &|name| old_name(name, &renamed))? {
        Some(Decline::Confirmed(how)) => (Some(how), Vec::new()),
        Some(Decline::Undecided(what)) => (None, vec![what]),
        None => (None, Vec::new()),
    };
    undecided.extend(notes::unexplained_absences(&after.subject, &before.subject, &renamed));
    if [&after, &before].iter().any(|version| sample::is_too_quiet(&version.healthy)) {
        undecided.push("So few requests come that a short outage may not show. Compare at a higher rate.".to_owned());
    }
    let cause = after.healthy.graph().and_then(|graph| graph.causes.first()).map(|cause| format!(" {}", cause.text));
    let declined = declined.or_else(|| newly_strained(&after, &before, &renamed));
    let mut comparison = Comparison {
        notes: notes::of_files(&after, &before, &renamed),
        title: new.scenario().title().to_owned(),
        ranking: None,
        without_faults: declined.map(|how| format!("{how}.{}", cause.unwrap_or_default())),
        undecided,
        worse: Vec::new(),
        better: Vec::new(),
        mended: None,
        renamed,
        is_complete: true,
    };
    match (after.check_health(), before.check_health()) {
        (Err(error), Err(_)) => return Err(error),
        (Err(error), Ok(())) => {
            comparison.without_faults.get_or_insert(error.message());
            return Ok(comparison);
        }
        (Ok(()), Err(error)) => {
            let ranking = rank(&comparison.title, after, has_growth, &[], control)?;
            let is_complete = ranking.is_complete();
            return Ok(Comparison { mended: Some(error.message()), ranking: Some(ranking), is_complete, ..comparison });
        }
        (Ok(()), Ok(())) => {}
    }
    let before = rank(old.scenario().title(), before, has_growth, &[], control)?;
    let after = rank(&comparison.title, after, has_growth, &[], control)?;
    // Unlike a ranking's own verdict, this one goes by the events too.
    let rows = [&before, &after].into_iter().flat_map(|it| [&it.rows, &it.events, &it.assumed_places]).flatten();
    comparison.is_complete = rows.flat_map(Row::losses).all(|loss| loss.is_complete);
    if after.meets_breakdown() && !before.meets_breakdown() {
        comparison.undecided.push("Under some seeds the new version breaks down without any fault.".to_owned());
    }
    comparison.notes.extend(notes::of_rankings(&after, &before, &comparison.renamed));
    let pairs = pairs::of(&after, &before, &comparison.renamed, &mut comparison.notes);
    let versions = Versions { new: &after.experiment, old: &before.experiment, renamed: &comparison.renamed };
    comparison.notes.extend(notes::added_parts(versions));
    let mut suspects: Vec<Suspect> = pairs.iter().flat_map(|pair| suspects::find(pair, versions)).collect();
    // What is lost anyway is not lost to a failure, and that is no gain.
    suspects.retain(|suspect| suspect.is_worse || comparison.without_faults.is_none());
    let mut suspects = suspects::confirmed(suspects, versions, &mut comparison.undecided, control)?;
    suspects.order_by_key(|Suspect { difference, .. }| Reverse((difference.old.is_some(), difference.size())));
    for Suspect { mut difference, is_worse, loss, .. } in suspects {
        if is_worse && comparison.worse.len() < EXPLAINED {
            difference.cause = after.experiment.cause(&difference.target, difference.fault, loss)?;
        }
        if is_worse { &mut comparison.worse } else { &mut comparison.better }.push(difference);
    }
    if comparison.verdict() == Verdict::Pass {
        comparison.notes.extend(notes::long_times(&after.experiment, &before.experiment));
        comparison.notes.extend(notes::fewer_deliveries(versions));
    }
    Ok(Comparison { ranking: Some(after), ..comparison })
}

/// What decides how the failover of a service goes.
#[derive(PartialEq)]
struct Failover {
    takes: Option<Span>,
    /// Whether all its instances are in one zone, and on one machine.
    is_crowded: [bool; 2],
    /// For each pool of its callers, the settings by which that gives up a connection to the former primary.
    closing: Vec<(Option<Span>, Option<Span>, bool)>,
}

impl Failover {
    fn of(subject: &Subject, service: &str) -> Self {
        let closing = |(_, pool): (_, Pool)| (pool.lifetime, pool.idle_timeout, pool.close_on_error);
        Self {
            takes: subject.failover(service).filter(|_| subject.instances(service) > Some(1)),
            is_crowded: ["zone", "machine"].map(|kind| subject.is_in_one(kind, service)),
            closing: subject.pools(service).map(closing).collect(),
        }
    }
}

/// Both versions with faults of the same length, and the same measure of what is late.
fn experiments(
    new: &Subject,
    old: &Subject,
    renamed: &[(String, String)],
    options: &Options,
) -> Result<[Experiment; 2]> {
    let mut options = Options { cures: 0, is_compared: true, ..options.clone() };
    let mut after = Experiment::new(new, &options)?;
    let mut before = Experiment::new(old, &options)?;
    // A failover shows only in a fault that outlasts it.
    let changed = after.subject.services().filter_map(|(name, _)| {
        let [new, old] = [Failover::of(&after.subject, name), Failover::of(&before.subject, &old_name(name, renamed))];
        new.takes.into_iter().chain(old.takes).min().filter(|_| new != old)
    });
    // The same goes for a probe. A restart costs most if the fault ends soon after it.
    let probes = after.subject.services().filter_map(|(name, new)| {
        let old = before.subject.service(&old_name(name, renamed))?;
        let time = [new, old].into_iter().filter_map(time_to_fail_probes).max()?;
        (new.probe != old.probe).then(|| whole_seconds(time + time / 5))
    });
    let needed = changed.map(|time| time.times(2)).chain(probes);
    let lasts = options.lasts.unwrap_or(needed.fold(after.lasts.max(before.lasts), Span::max));
    if [after.lasts, before.lasts] != [lasts; 2] {
        options.lasts = Some(lasts);
        after = Experiment::new(new, &options)?;
        before = Experiment::new(old, &options)?;
    }
    after.standards.tighten(&before.standards, &|name| old_name(name, renamed));
    before.standards.tighten(&after.standards, &|name| new_name(name, renamed));
    Ok([after, before])
}

/// In words, if the consumers of a queue hardly keep up any more.
fn newly_strained(new: &Experiment, old: &Experiment, renamed: &[(String, String)]) -> Option<String> {
    // Consumers that were nearly at their limit before may seem to reach it by chance.
    let is_slower = |queue: &str, former: &str| {
        let before = old.standards.0.get(former).map_or(Span::ZERO, |standard| standard.slow_after);
        new.standards.0.get(queue).is_some_and(|standard| standard.slow_after > before + before / 10)
    };
    new.strained.iter().find_map(|queue| {
        let former = old_name(queue, renamed);
        let is_news = !old.strained.contains(&former) && is_slower(queue, &former);
        is_news.then(|| format!("messages nearly always wait in {queue}, because its consumers hardly keep up"))
    })
}
