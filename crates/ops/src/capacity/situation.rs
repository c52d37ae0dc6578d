//! What a question about capacity adds to the user's file: a rate, batch jobs, the loss of a zone, and a bound on failures.

use super::Options;
use super::sample::Sampling;
use super::setting::{self, Setting};
use crate::changes::{Action, Intervention, Key, TimedFault, as_arguments, get};
use crate::what_if::{SERVICES, Subject, USUAL_PLACES, chance, unfinished_release};
use crate::{Error, Result};
use faultlab_architecture as architecture;
use faultlab_architecture::calls::Limit;
use faultlab_core::engine::{Rate, Share, Span};
use faultlab_core::sim::End;
use faultlab_report::graph::Service;
use faultlab_scenario::{FaultTable, RunReport};
use toml::{Table, Value};

/// The bounds with which a file says how many requests may fail.
pub(super) const FAILURES: [&str; 4] = ["success_rate", "endpoint_success_rate", "operations_failed", "availability"];

/// The settings of a service that say how long a loss stays unknown.
const DELAYS: [&str; 2] = ["known_after", "database.failover"];

/// A run is at least so many times as long as the work on a request.
const ROUNDS: u64 = 50;

/// The first run of a search is not lengthened to more requests than these.
const MAX_REQUESTS: u64 = 100_000;

/// For the sake of a release, a run is made half as long again at most so many times.
const MOST_EXTENSIONS: usize = 7;

/// For the sake of a batch job, a run is made at most so many times as long.
const MOST_FOR_JOBS: u64 = 10;

/// The file as a search runs it.
#[derive(Clone, Debug)]
pub(super) struct Situation {
    pub(super) subject: Subject,
    /// The changes that make it of the user's file, as far as a replay needs them.
    pub(super) changes: Vec<Intervention>,
    /// What was assumed.
    pub(super) notes: Vec<String>,
    /// The zones or machines of which any may be the worst to lose, each with its name and its fault. The subject has the first.
    pub(super) places: Vec<(String, Intervention)>,
    pub(super) sampling: Sampling,
}

impl Situation {
    /// The file with the rate and the loss that the options ask for.
    pub(super) fn of(file: Subject, pattern: &str, options: &Options) -> Result<Self> {
        let mut changes = options.rate.map_or(Vec::new(), |rate| file.at_rate(rate));
        let mut notes = file.notes();
        if pattern == SERVICES && (options.rate.is_some() || file.curve().is_empty()) {
            changes.extend(spent_bursts(&file, &mut notes));
        }
        changes.extend(earlier_jobs(&file, &mut notes));
        changes.extend(file.aged_caches());
        if options.rate.is_none() {
            changes.extend(whole_curve(&file, &mut notes));
        }
        for name in file.services_with(|service| service.release.is_some()) {
            notes.push(format!(
                "The release of {name} is no fault, so all runs have it. It may be what sets the limit."
            ));
        }
        notes.extend(late_fault(&file).filter(|_| options.lose.is_none()));
        let mut places = Vec::new();
        if let Some(lost) = &options.lose {
            if pattern != SERVICES {
                let message = format!("--lose needs the pattern `services`, and {} has `{pattern}`", file.name);
                return Err(Error::input(message, "write the loss as a [[fault]] without `for`"));
            }
            let (setup, who) = victims(&file, lost, &mut notes)?;
            places = who.into_iter().map(|(name, who)| (name, crash(who))).collect();
            changes.extend([setup, after_a_loss(&file, &mut notes), vec![places[0].1.clone()]].concat());
        }
        let subject = if changes.is_empty() { file } else { file.with(&changes)? };
        let sampling = Sampling::of(&subject, pattern, options.lose.is_some())?;
        Ok(Self { subject, changes, notes, places, sampling })
    }

    /// Idle workers absorb the first requests, so a run must be many times as long as the work on one. It must also outlast the releases,
    /// and two rounds of each batch job. This makes it so, unless the file's own faults or its curve depend on its length.
    /// Returns the run without faults, and the rate as a setting.
    pub(super) fn lengthen(&mut self, options: &Options) -> Result<(RunReport, Setting)> {
        let run = |situation: &Self| situation.without_faults().run_with_graph(&[]);
        let is_fixed = self.subject.has_faults() && options.lose.is_none() || !self.subject.curve().is_empty();
        let mut written = run(self)?;
        self.sampling = self.sampling.within_events(&self.subject, &written);
        let mut rate = Setting::rate(&self.subject, &written, self.sampling);
        let first = written.duration;
        // The second look is for work that did not end within the first run.
        for _ in 0..2 {
            let work = |service: &Service| match service.total.worked {
                0 if service.total.work > written.duration / 2 => written.duration,
                worked => service.total.usual_work / worked.max(1),
            };
            let longest = written.graph().and_then(|graph| graph.services().iter().map(work).max()).unwrap_or_default();
            let needed = Span::from_secs(longest.times(ROUNDS).as_nanos() / 1_000_000_000);
            if needed <= written.duration || written.end != End::Finished {
                break;
            }
            if is_fixed {
                self.notes.push(format!(
                    "The limit may be too high, because the run is short for so long a work. Try {needed}."
                ));
                break;
            }
            // The file's rate is only where the search begins, and may be far too high for work that takes so long.
            let affordable = MAX_REQUESTS * 1_000_000 / needed.as_nanos().div_ceil(1_000_000);
            if options.vary.is_none() && rate.first() > affordable {
                rate.lowered = Some(affordable);
                self.subject = self.subject.with(&self.subject.at_rate(setting::rate(affordable)))?;
            }
            self.apply(Intervention::duration(needed))?;
            written = run(self)?;
        }
        if written.duration > first {
            self.notes.push(format!("Runs last {}, because the work on a request takes long.", written.duration));
        }
        // A search of the rate gives each rate its own duration.
        if let Some(needed) = self.sampling.duration(&self.subject, rate.start).filter(|_| options.vary.is_some()) {
            self.notes.push(format!("Runs last {needed}, so that they have enough requests."));
            self.apply(Intervention::duration(needed))?;
            written = run(self)?;
        }
        if let Some((name, needed)) = time_for_jobs(&self.subject).filter(|(_, needed)| *needed > written.duration) {
            let rounds = format!("two rounds of the load of {name} show whether a backlog is gone before the next");
            if is_fixed || needed > written.duration.times(MOST_FOR_JOBS) {
                self.notes
                    .push(format!("The limit may be far too high, because only {rounds}. Try a duration of {needed}."));
            } else {
                self.notes.push(format!("Runs last {needed}, because {rounds}."));
                self.apply(Intervention::duration(needed))?;
                written = run(self)?;
            }
        }
        // The answer itself warns of a release that does not come to its end.
        if is_fixed && unfinished_release(&written).is_some() {
            return Ok((written, rate));
        }
        match self.time_for_releases(&written)? {
            Some(duration) if is_fixed => self.notes.push(format!(
                "The limit may be too high, because runs end too soon after a release has begun. Try a duration of {duration}."
            )),
            Some(duration) => {
                self.apply(Intervention::duration(duration))?;
                self.notes.push(format!("Runs last {duration}, so that they show each release and the time after it."));
                written = run(self)?;
            }
            None => {}
        }
        Ok((written, rate))
    }

    /// Lets each run warm up for so long.
    pub(super) fn warm_up(&mut self, length: Span) -> Result<()> {
        self.subject.warming_up(length).into_iter().try_for_each(|change| self.apply(change))?;
        // Random faults lose nothing by beginning later, unless they end before that.
        let later = Key::of(&["nemesis", "from"]).set(length);
        let is_early = self.subject.nemesis_from().is_some_and(|from| from < length);
        if is_early && self.subject.read(std::slice::from_ref(&later)).is_ok() {
            self.apply(later)?;
        }
        Ok(())
    }

    /// Changes the subject, in place of an earlier change of the same setting.
    fn apply(&mut self, change: Intervention) -> Result<()> {
        self.subject = self.subject.with(std::slice::from_ref(&change))?;
        self.changes.retain(|earlier| earlier.key != change.key);
        self.changes.push(change);
        Ok(())
    }

    /// A duration in which the releases end and their last instances warm up, if this run is too short for them. New instances begin
    /// with empty queues, so they also need a quarter of the run to show that they do not keep up.
    fn time_for_releases(&self, written: &RunReport) -> Result<Option<Span>> {
        let released = self.subject.services().filter(|(_, settings)| settings.release.is_some());
        let warmup = released.map(|(_, it)| it.warmup.map_or(Span::ZERO, |warmup| warmup.0.lasts)).max();
        let Some(warmup) = warmup.filter(|_| written.end == End::Finished) else { return Ok(None) };
        let after = |duration: Span| warmup.max(Span::from_secs(duration.as_nanos().div_ceil(3_000_000_000)));
        if unfinished_release(written).is_none() {
            let spare = warmup.max(written.duration / 4);
            let is_early = spare < written.measured() && {
                let shorter = self.without_faults().run(&[Intervention::duration(written.duration - spare)], None)?;
                unfinished_release(&shorter).is_none()
            };
            return Ok((!is_early).then(|| written.duration + after(written.duration)));
        }
        let mut seconds = written.duration.as_nanos().div_ceil(1_000_000_000);
        for _ in 0..MOST_EXTENSIONS {
            seconds += seconds.div_ceil(2);
            let run = self.without_faults().run(&[Intervention::duration(Span::from_secs(seconds))], None)?;
            if run.end != End::Finished {
                break;
            }
            if unfinished_release(&run).is_none() {
                return Ok(Some(run.duration + after(run.duration)));
            }
        }
        Ok(None)
    }

    /// Loses another of its places.
    pub(super) fn lose(&mut self, place: usize) -> Result<()> {
        let (name, fault) = self.places[place].clone();
        self.notes.push(format!("The one that is lost is {name}, because that costs most."));
        self.apply(fault)
    }

    /// The setting that `--vary` names, unless the loss has made it meaningless.
    pub(super) fn setting(&self, key: &str) -> Result<Setting> {
        let setting = Setting::named(&self.subject, key, self.sampling)?;
        let key = setting.key().unwrap_or_default();
        if self.places.is_empty() || !DELAYS.iter().any(|delay| key.ends_with(delay)) {
            return Ok(setting);
        }
        let message = format!("--vary {key}: --lose asks about the time after the loss, when this makes no difference");
        Err(Error::input(message, "write the loss as a [[fault]], and leave --lose out"))
    }

    /// Says what an answer with settled autoscalers does not show.
    pub(super) fn note_autoscalers(&mut self, setting: &Setting) {
        let settling = setting.settling(&self.subject);
        if settling.is_empty() {
            return;
        }
        self.notes.push(format!(
            "The load has grown slowly: each run begins with the instances that the autoscaler of {} keeps for it. A lower load has \
             fewer, and may fail too. To ask how fast it may grow, write a `curve`.",
            settling.join(", ")
        ));
        for name in settling {
            if setting.is(name, &["scale", "target"]) {
                self.notes.push(format!(
                    "A growing load exceeds the target of {name} by its tolerance before instances are added. These runs do not \
                     show that, so check a high target with a `curve`."
                ));
            }
            let Some(each) = self.subject.service(name).and_then(|service| service.scale?.0.backlog) else {
                continue;
            };
            self.notes.push(format!(
                "Queues begin empty. Over minutes, the autoscaler of {name} lets {each} messages or more wait for each instance, so \
                 check a bound on backlogs with a long run."
            ));
        }
    }

    /// Says if an overload is over before callers give up and ask again.
    pub(super) fn note_short_overload(&mut self, lasts: Span) {
        let has_retries = self.subject.all_call_settings().any(|call| call.retries > Some(0));
        let timeout =
            self.subject.all_call_settings().filter_map(|call| call.timeout).filter(|it| *it < Span::MAX).max();
        if let Some(timeout) = timeout.filter(|timeout| has_retries && *timeout >= lasts) {
            self.notes.push(format!(
                "The overload ends before a timeout of {timeout} does, and a longer one may start a storm of retries. Try a duration of {}.",
                timeout.times(8)
            ));
        }
    }

    /// The file with its faults, or with the loss of each of its places.
    pub(super) fn with_faults(&self) -> Result<Vec<Subject>> {
        let others = self.places.iter().skip(1).map(|(_, fault)| self.subject.with(std::slice::from_ref(fault)));
        self.subject.has_faults().then(|| Ok(self.subject.clone())).into_iter().chain(others).collect()
    }

    pub(super) fn without_faults(&self) -> Subject {
        self.subject.without_faults()
    }

    /// A service that turns most requests down answers the others quickly, so an objective on latency alone has no limit. This adds
    /// a bound on failures if the file has none, and returns the change that does so for runs without faults.
    pub(super) fn bound_failures(&mut self, rate: &Setting, options: &Options) -> Result<Option<Intervention>> {
        if FAILURES.iter().any(|name| get(&self.subject.written, &["expect", name]).is_some()) {
            return Ok(None);
        }
        let healthy = least_success(&self.without_faults(), rate)?;
        // Nothing may fail because of a loss that all callers know of.
        let faulty = if self.subject.has_faults() && options.lose.is_none() {
            least_success(&self.subject, rate)?
        } else {
            healthy
        };
        let with_faults = if faulty == healthy { String::new() } else { format!(", and {faulty} with the faults") };
        self.notes
            .push(format!("The file does not say how many requests must succeed. Here it is {healthy}{with_faults}."));
        let change = |least: Share| Key::of(&["expect", "success_rate"]).set(format!(">= {least}"));
        self.apply(change(faulty))?;
        Ok(Some(change(healthy)))
    }
}

/// One percent less than succeed under a light load.
fn least_success(subject: &Subject, rate: &Setting) -> Result<Share> {
    let mut percent = 0;
    for value in (0..7).map(|step| rate.first() >> (3 * step)) {
        let mut changes = rate.changes(subject, value.max(1)).unwrap_or_default();
        changes.extend(rate.sampling.duration(subject, value).map(Intervention::duration));
        let stats = subject.run(&changes, None)?.stats;
        let failed = stats.unsuccessful();
        // Other seeds may have more.
        let lost = ((failed + chance(failed)) * 100).div_ceil(stats.invoked.max(1));
        percent = percent.max(100_u64.saturating_sub(lost));
        // A lighter load would give too few requests to count.
        if percent == 100 || stats.invoked < 800 {
            break;
        }
    }
    Ok(Share::from_ppm(percent.saturating_sub(1) as u32 * 10_000))
}

/// Something that is lost: its name, and how a fault selects it.
type Victim = (String, Value);

/// The changes that give the file zones or machines if it needs them, and what may be lost.
fn victims(file: &Subject, lost: &str, notes: &mut Vec<String>) -> Result<(Vec<Intervention>, Vec<Victim>)> {
    if file.nodes.iter().any(|node| node.name == lost) || file.service(lost).is_some() {
        let place = lost.rsplit_once('-').and_then(|(service, number)| Some((service, number.parse::<usize>().ok()?)));
        if place.is_some_and(|(service, number)| file.instances(service).is_some_and(|running| number > running)) {
            let message = format!("--lose {lost}: that instance does not run at first");
            return Err(Error::input(message, "name one that does; the first stands for the others"));
        }
        return Ok((Vec::new(), vec![(lost.to_owned(), lost.into())]));
    }
    let (kind, number) =
        lost.split_once(['-', ' ']).map_or((lost, None), |(kind, number)| (kind, Some(number.parse())));
    let ("zone" | "machine", Ok(number)) = (kind, number.transpose()) else {
        let help = "name `zone`, `machine`, one of them as in `zone-2`, a service, or an instance such as `shop-1`; an only instance has the name of its service";
        return Err(Error::input(format!("--lose {lost}: {} has no such thing", file.name), help));
    };
    if kind == "zone" && file.has_one_zone() {
        let message = format!("--lose {lost}: {} has `zones = 1`, so no instance would be left", file.name);
        return Err(Error::input(message, "ask about more zones with --set config.zones=3"));
    }
    notes.extend(file.note_on_brokers());
    let mut setup = Vec::new();
    let declared = file.places(kind).filter(|count| *count > 1 || kind == "machine");
    let pinned = file.last_pinned_machine().filter(|_| kind == "machine").unwrap_or(0);
    let count = declared.unwrap_or(USUAL_PLACES.max(pinned).next_multiple_of(file.places("zone").unwrap_or(1)));
    if declared.is_none() {
        setup.push(Intervention::places(kind, count));
        notes.push(format!("The file has no `{kind}s`, so the instances of each service are spread over {count}."));
    }
    let numbers = match number {
        Some(number) => vec![number],
        None => file.with(&setup)?.unlike_places(kind),
    };
    let selector = |number: usize| Table::from_iter([(kind.to_owned(), Value::Integer(number as i64))]).into();
    Ok((setup, numbers.into_iter().map(|number| (format!("{kind} {number}"), selector(number))).collect()))
}

/// The change that lets a run see the peak of its curve, and what comes of it.
fn whole_curve(file: &Subject, notes: &mut Vec<String>) -> Option<Intervention> {
    let duration = file.duration;
    let curve = file.curve();
    let (end, _) = *curve.last()?;
    let (peak_ends, peak) = *curve.iter().max_by_key(|(time, rate)| (*rate, *time))?;
    if end > duration && peak_ends < duration {
        notes.push(format!("The curve goes on until {end}, and runs see only its first {duration}."));
        return None;
    }
    // A backlog shows only if it is there for the last quarter of a run.
    let is_high_rise =
        |step: &&[(Span, Rate)]| step[1].1 > step[0].1 && step[1].1.as_millihertz() * 2 > peak.as_millihertz();
    let risen = curve.windows(2).rfind(is_high_rise).map_or(Span::ZERO, |step| step[1].0);
    let needed = if risen.times(4) > end.max(duration).times(3) { risen + risen / 2 } else { end };
    if needed <= duration {
        return None;
    }
    notes.push(match needed > end {
        true => format!("Runs last {needed}, and the load stays at the end of its curve. A shorter run would not show if a backlog grows."),
        false => format!("Runs last {end}, as the curve does. One of {duration} would miss its peak."),
    });
    Some(Intervention::duration(needed))
}

/// A note if a fault comes so late that its backlog or its aftermath has too little time to show.
fn late_fault(file: &Subject) -> Option<String> {
    let duration = file.duration;
    let ends_late = |it: &&FaultTable| it.lasts.is_none_or(|lasts| (it.at + lasts).times(10) >= duration.times(9));
    let at = file.faults.iter().filter(ends_late).map(|it| it.at).max().filter(|at| at.times(3) > duration.times(2))?;
    Some(format!(
        "The limit with the faults may be too high, because runs see little of what follows the one at {at}. Try a duration of {}.",
        at.times(2)
    ))
}

/// The batch job that repeats and is the last to have done two rounds, with the time for that.
fn time_for_jobs(file: &Subject) -> Option<(String, Span)> {
    let two_rounds = |(name, service): (&str, &architecture::Service)| {
        let load = service.load?.0;
        Some((name.to_owned(), load.every?.times(2) + load.from))
    };
    file.services().filter_map(two_rounds).max_by_key(|(_, time)| *time)
}

/// The changes that make each batch job begin earlier if the run would end before it has done much. It must still meet the jobs and the
/// faults that it would have met.
fn earlier_jobs(file: &Subject, notes: &mut Vec<String>) -> Vec<Intervention> {
    let duration = file.duration;
    let loads = file.services().filter_map(|(name, service)| Some((name, service.load?.0)));
    let jobs: Vec<_> = loads.map(|(name, load)| (name, (load.from, load.lasts))).collect();
    // A job that begins within the run is moved just so far that it is whole.
    let within = |(from, lasts): (Span, Option<Span>)| match lasts {
        _ if from >= duration => None,
        Some(lasts) => Some(from.min(duration - lasts.min(duration))),
        None => Some(if from.times(2) > duration { Span::ZERO } else { from }),
    };
    let latest = jobs.iter().filter_map(|(_, schedule)| within(*schedule)).max().unwrap_or_default();
    let mut changes = Vec::new();
    for (name, (from, lasts)) in &jobs {
        // A later one joins the last of those.
        let start = within((*from, *lasts)).or(within((latest, Some(lasts.unwrap_or(duration))))).unwrap_or_default();
        if start < *from {
            changes.push(Key::service(name, &["load", "from"]).set(start));
            let when = if start.is_zero() { "at once".to_owned() } else { format!("after {start}") };
            notes.push(format!("The load of {name} begins {when}, because a run of {duration} would miss much of it."));
        }
    }
    let text = "So the loads of batch jobs may overlap. If they never do, choose a duration that has them all.";
    notes.extend((!changes.is_empty() && jobs.len() > 1).then(|| text.to_owned()));
    changes
}

/// The changes that leave each rate limit the burst of one second. A short run could live on a larger one, and a steady load cannot.
fn spent_bursts(file: &Subject, notes: &mut Vec<String>) -> Vec<Intervention> {
    let spent = |(key, limit): (Key, Limit)| {
        let left = (limit.rate.as_millihertz() / 1_000).max(Limit::default().burst.into());
        (u64::from(limit.burst) > left).then(|| key.join(&["burst"]).set(left))
    };
    let changes: Vec<_> = file.rate_limits().into_iter().filter_map(spent).collect();
    if !changes.is_empty() {
        let changes = as_arguments(&changes).join(", ");
        notes.push(format!("A steady load uses up the bursts of rate limits, so runs have {changes}."));
    }
    changes
}

/// The changes for the time after a loss, when all callers know of it.
fn after_a_loss(file: &Subject, notes: &mut Vec<String>) -> Vec<Intervention> {
    let mut changes = Vec::new();
    let mut replicas = "";
    for (name, settings) in file.services() {
        let says = |setting| file.says(name, setting);
        changes.extend(says("known_after").then(|| Key::service(name, &["known_after"]).set(Span::ZERO)));
        if file.failover(name).is_some() {
            changes.push(Key::service(name, &["database", "failover"]).set(Span::ZERO));
            replicas = " replicas have taken over,";
        } else if !says("platform") && settings.database.is_none() {
            changes.push(Key::service(name, &["platform"]).set("kubernetes"));
        }
    }
    changes.extend(file.written.contains_key("nemesis").then(|| Key::of(&["nemesis"]).remove()));
    notes.push(format!(
        "This is the time after the loss: callers know of it,{replicas} and the lost instances do not come back. `impact` shows the \
         seconds before that."
    ));
    changes
}

/// The change that crashes these nodes for good, as soon as they have started.
fn crash(who: Value) -> Intervention {
    Intervention::faults([TimedFault { at: Span::from_micros(1), lasts: None, action: Action::Crash(who) }])
}
