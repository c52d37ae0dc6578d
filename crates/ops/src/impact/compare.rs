//! What a change of an architecture has made worse, and what better.

use super::experiment::Experiment;
use super::loss::{is_clearly_more, is_notably_more};
use super::runner::{Runner, Trial};
use super::{Fault, Loss, Options, Ranking, Row, Scope, Target, cures, experiment_of, rank};
use crate::changes::get;
use crate::what_if::Subject;
use crate::{Control, Loaded, Result};
use faultlab_check::Verdict;
use faultlab_core::engine::ordered::Sorting;
use faultlab_core::engine::{Share, Span};
use std::cmp::Reverse;
use toml::Table;

/// Near saturation, chance decides much of a loss. So a difference counts only if it shows again under two of three further seeds.
const CONFIRMATIONS: u64 = 2;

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
    /// The services that are taken to have a new name, each with its old one first.
    pub renamed: Vec<(String, String)>,
    /// The changes whose effect the comparison may not show.
    pub notes: Vec<String>,
    /// Whether all runs of both versions came to their end.
    pub is_complete: bool,
}

/// A failure whose cost has changed.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct Difference {
    /// What fails.
    pub target: Target,
    /// How.
    pub fault: Fault,
    /// The endpoint or queue that the shares are of, unless they are of all requests.
    pub part: Option<String>,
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
            false if self.is_complete => Verdict::Pass,
            false => Verdict::Unknown,
        }
    }
}

impl Difference {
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
    let [after, before] = experiments(new, old, options)?;
    let renamed = renamed(&after.subject, &before.subject);
    let mut comparison = Comparison {
        notes: notes(&after, &before.subject, &renamed),
        title: new.scenario().title().to_owned(),
        ranking: None,
        without_faults: decline(&after, &before),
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
            let ranking = rank(&comparison.title, after, control)?;
            let is_complete = ranking.is_complete();
            return Ok(Comparison { mended: Some(error.message()), ranking: Some(ranking), is_complete, ..comparison });
        }
        (Ok(()), Ok(())) => {}
    }
    let before = rank(old.scenario().title(), before, control)?;
    let after = rank(&comparison.title, after, control)?;
    comparison.is_complete = before.is_complete() && after.is_complete();
    let mut suspects = suspects(&after, &before, &comparison.renamed);
    // What is lost anyway is not lost to a failure, and that is no gain.
    suspects.retain(|suspect| suspect.is_worse || comparison.without_faults.is_none());
    for suspect in confirmed(suspects, [&after.experiment, &before.experiment], &comparison.renamed, control)? {
        if suspect.is_worse { &mut comparison.worse } else { &mut comparison.better }.push(suspect.difference);
    }
    comparison.worse.order_by_key(|difference| Reverse((difference.old.is_some(), difference.size())));
    comparison.better.order_by_key(|difference| Reverse(difference.size()));
    for Difference { target, fault, cause, .. } in comparison.worse.iter_mut().take(EXPLAINED) {
        let rows = after.rows.iter().chain(&after.events).filter(|row| row.target.file == target.file);
        let Some((_, loss)) = rows.flat_map(Row::faults).find(|(own, _)| own == fault) else { continue };
        *cause = after.experiment.cause(target, *fault, loss)?;
    }
    Ok(Comparison { ranking: Some(after), ..comparison })
}

/// Both versions with faults of the same length, and the same measure of what is late.
fn experiments(new: &Loaded, old: &Loaded, options: &Options) -> Result<[Experiment; 2]> {
    let mut options = Options { cures: 0, ..options.clone() };
    let mut after = experiment_of(new, &options)?;
    let mut before = experiment_of(old, &options)?;
    // A failover shows only in a fault that outlasts it.
    let changed = after.subject.services().filter_map(|(name, _)| {
        let [new, old] = [&after.subject, &before.subject]
            .map(|subject| subject.failover(name).filter(|_| subject.instances(name) > Some(1)));
        new.into_iter().chain(old).min().filter(|_| new != old)
    });
    let lasts =
        options.lasts.unwrap_or(changed.map(|time| time.times(2)).fold(after.lasts.max(before.lasts), Span::max));
    if [after.lasts, before.lasts] != [lasts; 2] {
        options.lasts = Some(lasts);
        after = experiment_of(new, &options)?;
        before = experiment_of(old, &options)?;
    }
    after.standards.tighten(&before.standards);
    before.standards.tighten(&after.standards);
    Ok([after, before])
}

/// Whether more requests are lost even without a fault, in words.
fn decline(new: &Experiment, old: &Experiment) -> Option<String> {
    let [new_share, old_share] = [new, old].map(Experiment::usual_loss);
    let percent = |(share, _): (Share, u64)| Share::from_ppm(share.as_ppm().next_multiple_of(1_000));
    let cause = new.healthy.graph().and_then(|graph| graph.causes.first()).map(|cause| format!(" {}", cause.text));
    let more = is_clearly_more(new_share, old_share).then(|| {
        format!("{} of the requests fail or are late, and before it was {}", percent(new_share), percent(old_share))
    });
    Some(format!("{}.{}", more.or_else(|| new.newly_missed(old))?, cause.unwrap_or_default()))
}

fn notes(new: &Experiment, old: &Subject, renamed: &[(String, String)]) -> Vec<String> {
    let is_gone = |name: &&str| new.subject.services().all(|(own, _)| old_name(own, renamed) != *name);
    let gone = old.services().map(|(name, _)| name).filter(is_gone);
    let mut notes: Vec<String> =
        gone.map(|name| format!("{name} is gone. Check that nothing needs it any more.")).collect();
    let is_dropped =
        |places: &&str| old.count(places) > Some(1) && get(&new.subject.written, &["config", places]).is_none();
    let dropped = ["zones", "machines"].into_iter().filter(is_dropped);
    notes.extend(
        dropped.map(|places| format!("The file no longer has `{places}`. Check that the instances are still spread.")),
    );
    let is_idle = |name: &str| {
        let mut services = new.healthy.graph().into_iter().flat_map(|graph| graph.services());
        services.any(|service| service.name == name && service.total.requests == 0)
    };
    for (name, settings) in new.subject.services() {
        match old.services().find(|(own, _)| *own == old_name(name, renamed)) {
            None if is_idle(name) && !settings.contains_key("load") => {
                notes.push(format!("{name} is new, and no request reaches it. Check who calls it."))
            }
            Some((_, before))
                if before.get("cpu_limit") != settings.get("cpu_limit") && new.subject.has_guessed("time") =>
            {
                notes.push(format!(
                    "The CPU limit of {name} has changed, but the import guesses so little CPU time that a limit suffices. Correct \
                     its `time` and `wait` to see the effect."
                ));
            }
            _ => {}
        }
    }
    notes
}

/// The services that only one version has each, and that have the same settings or the same callers. The old name comes first.
fn renamed(new: &Subject, old: &Subject) -> Vec<(String, String)> {
    let only = |own: &Subject, other: &Subject| -> Vec<(String, Table)> {
        let own = own.services().filter(|(name, _)| other.services().all(|(other, _)| other != *name));
        own.map(|(name, settings)| (name.to_owned(), settings.clone())).collect()
    };
    let mut added = only(new, old);
    let mut pairs = Vec::new();
    for (name, settings) in only(old, new) {
        // The targets of its calls may have been renamed with it.
        let is_alike = |other: &Table| {
            let mut keys =
                settings.keys().chain(other.keys()).filter(|key| !["origin", "calls"].contains(&key.as_str()));
            keys.all(|key| settings.get(key) == other.get(key))
                && settings.contains_key("calls") == other.contains_key("calls")
        };
        let has_its_callers =
            |other: &str| !callers(old, &name).is_empty() && callers(old, &name) == callers(new, other);
        let place = added.iter().position(|(_, other)| is_alike(other));
        let place = place.or_else(|| added.iter().position(|(other, _)| has_its_callers(other)));
        pairs.extend(place.map(|place| (name, added.remove(place).0)));
    }
    pairs
}

fn callers<'s>(subject: &'s Subject, service: &str) -> Vec<&'s str> {
    cures::calls_of(&subject.written, service).into_iter().map(|(caller, _)| caller).collect()
}

/// What the old version calls a service.
fn old_name(name: &str, renamed: &[(String, String)]) -> String {
    renamed.iter().find(|(_, new)| new == name).map_or(name, |(old, _)| old).to_owned()
}

/// What the new version calls a service or one of its endpoints.
fn new_name(name: &str, renamed: &[(String, String)]) -> String {
    let (service, endpoint) = name.split_at(name.find('/').unwrap_or(name.len()));
    renamed.iter().find(|(old, _)| old == service).map_or(service, |(_, new)| new).to_owned() + endpoint
}

fn counterpart<'r>(target: &Target, old: &'r [Row], renamed: &[(String, String)]) -> Option<&'r Row> {
    let mut target = target.clone();
    target.name = old_name(&target.name, renamed);
    target.services.iter_mut().for_each(|service| service.name = old_name(&service.name, renamed));
    let find = |fits: &dyn Fn(&Target) -> bool| old.iter().find(|old| fits(&old.target));
    let is_of_service =
        |old: &Target| old.scope.instances().is_some() && old.services[0].name == target.services[0].name;
    find(&|old| target.is_same(old)).or_else(|| match target.scope {
        // A service that had one instance had no row of its own, and its first instance stands for those that it has got.
        Scope::Service { .. } | Scope::Instance { .. } => find(&|old| !old.is_service() && is_of_service(old)),
        // A further zone or machine is compared with the worst of the old ones.
        _ => find(&|old| old.scope == target.scope),
    })
}

/// A difference under the file's own seed.
struct Suspect {
    difference: Difference,
    is_worse: bool,
    /// What fails in the old version.
    old: Option<Target>,
    /// Under how many further seeds it has shown.
    shown: u64,
}

fn suspects(after: &Ranking, before: &Ranking, renamed: &[(String, String)]) -> Vec<Suspect> {
    let sizes = |ranking: &Ranking| {
        let subject = &ranking.experiment.subject;
        subject.services().map(|(name, _)| (name.to_owned(), subject.instances(name))).collect::<Vec<_>>()
    };
    let has_moved = sizes(after) != sizes(before);
    let mut suspects = Vec::new();
    for (rows, old_rows) in [(&after.rows, &before.rows), (&after.events, &before.events)] {
        for row in rows {
            // The old version may have declared the zones that are only an event here.
            let declared = || before.rows.iter().find(|old| [old.target.scope, row.target.scope] == [Scope::Zone; 2]);
            let old_row = counterpart(&row.target, old_rows, renamed).or_else(declared);
            // A zone is no new danger because a file declares it.
            if matches!(row.target.scope, Scope::Zone | Scope::Machine) && old_row.is_none() {
                continue;
            }
            for (fault, loss) in row.faults() {
                let old = old_row.and_then(|row| row.faults().find(|(own, _)| *own == fault)).map(|(_, loss)| loss);
                // An assumed placement shifts with each new instance, and so does its share. An outage that lasts is news all the same.
                let is_shifted = has_moved && !row.target.setup.is_empty() && !row.target.is_service();
                if is_shifted && old.is_none_or(|old| old.is_lasting() == loss.is_lasting()) {
                    continue;
                }
                let Some((is_worse, difference)) = difference(&row.target, fault, loss, old, renamed) else { continue };
                // A new replica is no better primary.
                if is_worse || old_row.is_some_and(|old| old.target.index == row.target.index) {
                    let old = old_row.filter(|_| old.is_some()).map(|row| row.target.clone());
                    suspects.push(Suspect { difference, is_worse, old, shown: 0 });
                }
            }
        }
    }
    suspects
}

/// The differences that show under other seeds too.
fn confirmed(
    mut suspects: Vec<Suspect>,
    [after, before]: [&Experiment; 2],
    renamed: &[(String, String)],
    control: &mut Control,
) -> Result<Vec<Suspect>> {
    let mut runner = Runner::new(control);
    for round in 1..=CONFIRMATIONS + 1 {
        let is_open = |suspect: &&mut Suspect| suspect.shown < CONFIRMATIONS && suspect.shown + 2 >= round;
        let mut open: Vec<&mut Suspect> = suspects.iter_mut().filter(is_open).collect();
        if open.is_empty() {
            break;
        }
        // TOML has no greater numbers.
        let seed = [format!("seed={}", after.healthy.seed.wrapping_add(round) & i64::MAX as u64)];
        let [after, before] = [after.with(&seed)?, before.with(&seed)?];
        let new: Vec<Trial> = open.iter().map(|it| (&after, &it.difference.target, it.difference.fault)).collect();
        let old: Vec<Trial> =
            open.iter().filter_map(|it| Some((&before, it.old.as_ref()?, it.difference.fault))).collect();
        let new = runner.run(&new)?;
        let mut old = runner.run(&old)?.into_iter();
        for (suspect, new) in open.iter_mut().zip(new) {
            let old = suspect.old.as_ref().and_then(|_| old.next()).transpose();
            let Difference { target, fault, .. } = &suspect.difference;
            let shows = match (new, old) {
                (Ok(new), Ok(old)) if new.is_complete && old.iter().all(|old| old.is_complete) => {
                    let again = difference(target, *fault, &new, old.as_ref(), renamed);
                    again.is_some_and(|(is_worse, _)| is_worse == suspect.is_worse)
                }
                // A version may break down by itself under this seed, or its run may be stopped. That acquits no change.
                _ => suspect.is_worse,
            };
            suspect.shown += u64::from(shows);
        }
    }
    suspects.retain(|suspect| suspect.shown >= CONFIRMATIONS);
    Ok(suspects)
}

/// The greatest notable difference between two losses, and whether it is for the worse.
fn difference(
    target: &Target,
    fault: Fault,
    new: &Loss,
    old: Option<&Loss>,
    renamed: &[(String, String)],
) -> Option<(bool, Difference)> {
    if !new.is_complete || old.is_some_and(|old| !old.is_complete) {
        return None;
    }
    let mut before = old.cloned().unwrap_or(Loss { recovery: Some(Default::default()), ..Loss::default() });
    before.parts.iter_mut().for_each(|part| part.name = new_name(&part.name, renamed));
    let before = &before;
    let difference = |part: Option<&str>| Difference {
        target: target.clone(),
        fault,
        part: part.map(str::to_owned),
        old: old.map(|_| (of(before, part).0, !before.is_lasting())),
        new: (of(new, part).0, !new.is_lasting()),
        recovery: None,
        cause: None,
    };
    let parts = || new.parts.iter().chain(&before.parts).filter(|part| part.stands_out).map(|part| Some(&*part.name));
    let greatest = |more: &Loss, less: &Loss| {
        // One standard deviation is enough, because the other seeds must show the same.
        let is_notable = |part: &Option<&str>| is_notably_more(of(more, *part), of(less, *part), 1);
        let changed = parts().chain([None]).filter(is_notable).map(difference).max_by_key(Difference::size);
        changed.or_else(|| (more.is_lasting() && !less.is_lasting()).then(|| difference(None)))
    };
    let by_time = |more: &Loss, less: &Loss| {
        let recovery = Some([old?.recovery?, new.recovery?]);
        lasts_much_longer(more, less).then(|| Difference { recovery, ..difference(None) })
    };
    let changed = |more, less| greatest(more, less).or_else(|| by_time(more, less));
    changed(new, before).map(|worse| (true, worse)).or_else(|| Some((false, changed(before, new)?)))
}

/// Whether a recovery takes twice as long as the other and some seconds more. Fewer seconds count if half as many requests again are
/// lost meanwhile. A backlog loses none.
fn lasts_much_longer(own: &Loss, other: &Loss) -> bool {
    let loses_more = own.lost * other.sample * 2 > other.lost * own.sample * 3 && own.lost * 10 > own.sample;
    let margin = Span::from_secs(if loses_more { 3 } else { 10 });
    own.recovery.zip(other.recovery).is_some_and(|(own, other)| own > other.times(2) + margin)
}

/// The share that an endpoint, a queue or all requests lost, and of how many that is.
fn of(loss: &Loss, part: Option<&str>) -> (Share, u64) {
    let Some(name) = part else { return (loss.of_all, loss.sample) };
    loss.parts.iter().find(|part| part.name == name).map_or((Share::NEVER, 0), |part| (part.share, part.sample))
}
