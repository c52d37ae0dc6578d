//! Running a scenario: from its world to a report.

use super::blueprint::Blueprint;
use super::configured::AnyConfigured;
use super::controls;
use super::cutoff::Cutoff;
use super::effects::{self, DrawnFault, FaultReport};
use super::hangs;
use super::simulation::{Keep, Ran};
use super::troubles;
use crate::file::own::Common;
use crate::pattern::about::About;
use crate::pattern::gauge::GaugeReport;
use crate::pattern::premises::{Premises, UNSOUND_DISK};
use crate::tables::expect::Bound;
use crate::tables::measure::Unit;
use faultlab_check::violation::Scene;
use faultlab_check::{Judged, Kind, NO_PANIC, Property, PropertyStatus, Reasons, Untested, Verdict, Violation, intern};
use faultlab_core::engine::digest::Digest;
use faultlab_core::engine::ordered::Sorting;
use faultlab_core::engine::trace::{Header, Record, RecordId, RecordKind, Recorder, Sink, Trace, Track};
use faultlab_core::engine::{NodeId, Share, Span, Time};
use faultlab_core::sim::{Attachment, End, Remark, Stats};
use faultlab_history::history::History;
use faultlab_report::drawing::Drawing;
use faultlab_report::failure::Failure;
use faultlab_report::graph::CallGraph;
use faultlab_report::groups;
use faultlab_report::states::States;
use faultlab_report::timeline::Interval;
use faultlab_report::words::with_names;
use std::collections::{BTreeMap, BTreeSet};

/// How to run a scenario.
#[derive(Clone, Debug, Default)]
pub struct RunOptions {
    /// A seed in place of the scenario's own.
    pub seed: Option<u64>,
    /// Whether to keep a trace.
    pub trace: bool,
}

/// A property and how it fared against what the scenario expects of it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PropertyReport {
    /// The property and where it stands.
    pub judged: Judged,
    /// What the scenario makes of it.
    pub status: Status,
}

/// What a scenario makes of where a property stands.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Status {
    /// It stands as expected: it holds, or it broke in a scenario that demonstrates just that.
    Met,
    /// It does not stand as expected.
    Unmet,
    /// Undecided, because the run was stopped early.
    Unknown,
    /// The scenario asks not to judge it.
    Ignored,
}

/// A bound of the scenario and the number that it was held against.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Expectation {
    /// What is bounded.
    pub name: String,
    /// The bound.
    pub bound: Bound,
    /// The number, for people; `none` if there was nothing to measure.
    pub actual: String,
    /// Whether it is within the bound.
    pub status: Status,
}

/// Everything that a run leaves.
#[derive(Clone, Debug)]
pub struct RunReport {
    /// The scenario's title.
    pub title: String,
    /// The pattern's name.
    pub pattern: &'static str,
    /// The seed.
    pub seed: u64,
    /// How long the run was to last.
    pub duration: Span,
    /// When it was over.
    pub ended: Time,
    /// Why it was over.
    pub end: End,
    /// The judgement of the whole.
    pub verdict: Verdict,
    /// Every property.
    pub properties: Vec<PropertyReport>,
    /// Every bound.
    pub expectations: Vec<Expectation>,
    /// The properties that were to break.
    pub violates: Vec<String>,
    /// Every fault of the file, and whether it had an effect.
    pub faults: Vec<FaultReport>,
    /// The faults that its nemesis drew, in order, if a trace was kept.
    pub nemesis: Vec<DrawnFault>,
    /// The counts.
    pub stats: Stats,
    /// The counters that the pattern can note, with zeros.
    pub counters: BTreeMap<&'static str, u64>,
    /// The digest of the run.
    pub digest: Digest,
    /// For each fault of the timetable the names of its targets, in groups, if a trace was kept.
    pub struck: Vec<Vec<Vec<String>>>,
    /// How many faults of each kind had an effect: see [`troubles`](super::troubles).
    pub troubles: BTreeMap<&'static str, u64>,
    /// What each gauge of each node or group came to, if a trace was kept.
    pub gauges: Vec<GaugeReport>,
    /// The trace, if one was kept.
    pub trace: Option<Trace>,
    /// How each broken property broke, if a trace was kept.
    pub failures: Vec<Failure>,
    /// What clients saw, if a trace was kept and the pattern writes histories down.
    pub history: Option<History>,
}

/// Runs a valid scenario, and measures its call graph if `graph` says so.
pub(crate) fn run(file: &Common, settings: &dyn AnyConfigured, options: &RunOptions, graph: bool) -> RunReport {
    let about = settings.about();
    let run = Blueprint::of(file, &about, settings.nodes(), options.seed.unwrap_or(file.seed));
    let keep = if options.trace { Keep::Trace { records: file.limits.trace } } else { Keep::Nothing };
    let mut report = report(file, settings, &about, &run, settings.run(&run, keep, graph));
    if let Some(trace) = &report.trace {
        report.failures = failures(settings, &about, &run, &report.properties, trace);
    }
    report
}

/// Runs a valid scenario, and keeps the outline of its trace.
pub(crate) fn outline(file: &Common, settings: &dyn AnyConfigured, gauges: bool) -> RunReport {
    let about = settings.about();
    let run = Blueprint::of(file, &about, settings.nodes(), file.seed);
    // The steps of a schedule record all or nothing.
    let keep =
        if file.schedule.is_some() { Keep::Trace { records: file.limits.trace } } else { Keep::Outline { gauges } };
    report(file, settings, &about, &run, settings.run(&run, keep, false))
}

/// Checks the causes of a run by control runs, if it has come to its end and something went wrong.
pub(crate) fn check_causes(file: &Common, settings: &dyn AnyConfigured, report: &mut RunReport) {
    let repeat = |without: &[usize]| {
        let mut run = Blueprint::of(file, &settings.about(), settings.nodes(), report.seed);
        // They stay in the list, so that the others keep their numbers.
        for fault in without {
            run.faults[*fault].at = Time::ZERO + file.duration.times(2);
        }
        let ran = settings.run(&run, Keep::Nothing, true);
        (ran.end == End::Finished && ran.ended == report.ended).then_some(ran.stats)
    };
    let has_trouble = |graph: &&CallGraph| !graph.causes.is_empty() || report.verdict != Verdict::Pass;
    let graph = report.graph().filter(has_trouble).filter(|_| report.end == End::Finished && file.schedule.is_none());
    let missed = |stats: &Stats| {
        let bounds = bounds(file, &settings.about(), stats, End::Finished).into_iter();
        bounds.filter(|bound| bound.status == Status::Unmet).map(|bound| bound.name).collect()
    };
    let checked = graph.and_then(|graph| graph.checked(&report.stats, &repeat, &missed));
    report.stats.attach(checked.map(Attachment::new));
}

/// Runs a valid scenario without a trace, up to a cutoff.
pub(crate) fn until(file: &Common, settings: &dyn AnyConfigured, seed: u64, cutoff: Cutoff) -> RunReport {
    let about = settings.about();
    let mut run = Blueprint::of(file, &about, settings.nodes(), seed);
    run.limits.events = run.limits.events.min(cutoff.events);
    run.awaited = cutoff.violation;
    let ran = settings.run(&run, Keep::Nothing, false);
    report(file, settings, &about, &run, ran)
}

/// The states of the nodes within a window of time: the run is run again, and looked at.
pub(crate) fn states(
    file: &Common,
    settings: &dyn AnyConfigured,
    options: &RunOptions,
    window: Interval,
    last: RecordId,
) -> States {
    let seed = options.seed.unwrap_or(file.seed);
    settings.states(&Blueprint::of(file, &settings.about(), settings.nodes(), seed), window, last)
}

fn report(file: &Common, settings: &dyn AnyConfigured, about: &About, run: &Blueprint, mut ran: Ran) -> RunReport {
    debug_assert!(
        lists_its_kinds(about, &ran.stats),
        "{}: `Protocol::kinds` does not list all that `kind` returns",
        about.name
    );
    controls::doubt_recovery(file, settings, run, &mut ran);
    // Programs get overtime instead, and in a schedule time means nothing.
    if !about.runs_programs && file.schedule.is_none() {
        hangs::doubt_waiting(file, settings, run.seed, &mut ran);
    }
    for judged in ran.judged.iter_mut().filter(|_| about.writes_node_ids) {
        if let PropertyStatus::Broken(violation) = &mut judged.standing {
            violation.text = with_names(&violation.text, &run.nodes);
        }
    }
    if let Some(kept) = &mut ran.kept {
        record_end(&mut kept.recorder, ran.last_record, ran.ended, &ran.judged);
    }
    note_untested(file, settings, &mut ran);
    let faults = effects::reports(file, ran.fault_effects.iter().copied());
    let mut judged: Vec<_> = ran.judged.into_iter().chain(effects::judged(&faults)).collect();
    if file.is_regression {
        leave_out_checks_of_test(file, &mut judged, &mut ran.stats);
    }
    let properties: Vec<_> = judged.into_iter().map(|judged| weigh(judged, file)).collect();
    let expectations = bounds(file, about, &ran.stats, ran.end);
    let zeros = about.counters.iter().map(|counter| (counter.name, 0));
    let mut report = RunReport {
        title: file.title.clone(),
        pattern: about.name,
        seed: run.seed,
        duration: file.duration,
        ended: ran.ended,
        end: ran.end,
        verdict: verdict(&properties, &expectations, ran.end),
        properties,
        expectations,
        violates: file.expect.violates.clone(),
        faults,
        nemesis: Vec::new(),
        counters: zeros.chain(ran.stats.notes()).collect(),
        digest: ran.digest,
        struck: Vec::new(),
        troubles: troubles::of(file, &run.faults, &ran.fault_effects, &ran.stats),
        gauges: Vec::new(),
        trace: None,
        failures: Vec::new(),
        history: None,
        stats: ran.stats,
    };
    if let Some(kept) = ran.kept {
        let names = |group: &Vec<NodeId>| group.iter().map(|node| run.nodes[node.index()].name.clone()).collect();
        report.struck = kept.targets.iter().map(|groups| groups.iter().map(names).collect()).collect();
        report.nemesis = effects::drawn(file, &run.timetable, &report.struck);
        let group = |track: &Track| groups::summed(&run.nodes, &kept.gauges, track);
        let name = |track: &Track| group(track).unwrap_or(&run.nodes[track.node.index()].name).to_owned();
        let gauge = |track: &Track| GaugeReport::of(track, name(track));
        report.gauges = kept.gauges.iter().filter_map(gauge).collect();
        report.history = kept.history;
        report.trace = Some(trace(file, about, run, ran.ended, kept.recorder, kept.gauges));
    }
    report
}

/// Adds the properties whose premises the run lacks to those that monitors have found untested.
fn note_untested(file: &Common, settings: &dyn AnyConfigured, ran: &mut Ran) {
    let judged = ran.judged.iter().map(|judged| &judged.claim);
    let promises = judged.filter(|claim| matches!(claim.kind, Kind::Always | Kind::AtEnd) && **claim != NO_PANIC);
    let properties: Vec<_> = promises.map(|claim| claim.name).collect();
    let when_healthy: Vec<_> = properties.iter().copied().filter(|name| name.ends_with("-when-healthy")).collect();
    let length = ran.ended.since(Time::ZERO);
    // Each bound includes several timeouts. A run that is shorter than its timeouts can still show that work gets done.
    let needed = settings.tolerance().patience.times(3).min(length / 4);
    let untested = ran.stats.attached::<Untested>().cloned().unwrap_or_default();
    let had_healthy_period = ran.longest_fault_free >= needed;
    let holding = ran.judged.iter().filter(|judged| judged.standing == PropertyStatus::Held);
    let holding = holding.map(|judged| judged.claim.name).filter(|name| properties.contains(name));
    // Without a barrier, nodes act on their writes before a sync confirms them.
    let has_lost_early = !file.disk.barrier && ran.stats.writes_lost > 0;
    let on_unsound_disks = holding.filter(|_| ran.rolled_back.is_some() || has_lost_early).collect();
    let are_all_up = ran.are_all_up;
    let mut premises = Premises {
        stats: &ran.stats,
        length,
        properties,
        on_unsound_disks,
        had_healthy_period,
        are_all_up,
        has_serial_clients: false,
        untested,
    };
    settings.premises(&mut premises);
    premises.need_healthy_period(&when_healthy);
    // A healthy beginning does not show that the system works again after its last fault.
    let has_healthy_end = ran.healed.is_some_and(|healed| ran.ended.since(healed) >= needed);
    premises.need(&when_healthy, has_healthy_end, "the run ended during a fault, or too soon after one");
    premises.need(&["served-when-healthy"], ran.stats.stuck() == 0, "operations were stuck at the end");
    premises.need_all_servers(&["work-ends-when-healthy"]);
    let Premises { untested, has_serial_clients, .. } = premises;
    if has_serial_clients && has_healthy_end && are_all_up {
        warn_of_waiting_operations(settings, &mut ran.stats);
    }
    if untested.0.iter().any(|(_, why)| *why == UNSOUND_DISK) {
        let loss = match &ran.rolled_back {
            Some(node) => format!("{node} lost confirmed writes in a crash"),
            None => "a crash took back writes on which a node had acted".into(),
        };
        let note = format!("{loss}, and not every check can see what that costs.");
        ran.stats.add_remark(Remark::note(note));
    }
    ran.stats.attach([Attachment::new(untested)]);
}

/// Too few clients for a `rate` look like servers that are overloaded.
fn warn_of_waiting_operations(settings: &dyn AnyConfigured, stats: &mut Stats) {
    let clients = || settings.nodes().iter().filter(|node| node.client).count() as u64;
    if stats.open() > 10 && stats.open() > 4 * clients() {
        let note = "operations piled up in the clients, which send one at a time. So the numbers may show their limit and not that of the servers: raise `clients` in [workload].";
        stats.add_remark(Remark::note(note));
    }
}

/// A regression expects a violation of a property that may exist only in its test. Without the test that stays unknown.
fn leave_out_checks_of_test(file: &Common, judged: &mut Vec<Judged>, stats: &mut Stats) {
    const WHY: &str = "only the test in Rust has this check, so it is left out here, and so is whatever that test does to the run; `cargo test` replays the file with both";
    for name in &file.expect.violates {
        if judged.iter().all(|known| known.claim.name != name) {
            let claim = Property::always(intern(name), "A property of the test that has kept this file", "");
            add_reason(stats, claim.name, WHY.into());
            judged.push(Judged { claim, standing: PropertyStatus::Unknown });
        }
    }
}

/// Notes why a property is unknown.
pub(super) fn add_reason(stats: &mut Stats, property: &'static str, why: String) {
    let mut reasons = stats.attached::<Reasons>().map(|reasons| reasons.0.clone()).unwrap_or_default();
    reasons.push((property, why));
    stats.attach([Attachment::new(Reasons(reasons))]);
}

/// Whether every kind of message that was sent is one that scenarios can select.
fn lists_its_kinds(about: &About, stats: &Stats) -> bool {
    about.kinds.is_empty() || stats.kinds().keys().all(|kind| about.kinds.contains(kind))
}

/// Records what was seen when the run was over, behind its last record.
fn record_end(recorder: &mut Recorder, last: RecordId, time: Time, judged: &[Judged]) {
    for Judged { claim, standing } in judged {
        let PropertyStatus::Broken(Violation { event: None, text, .. }) = standing else { continue };
        let what = RecordKind::Violation { property: claim.name.into(), text: text.clone() };
        recorder.record(Record { id: RecordId(last.0 + 1), time, cause: None, node: None, what });
    }
}

/// How each property broke: the run is run again up to there, with a look at what it contradicts.
fn failures(
    settings: &dyn AnyConfigured,
    about: &About,
    run: &Blueprint,
    properties: &[PropertyReport],
    trace: &Trace,
) -> Vec<Failure> {
    let broken = |property: &PropertyReport| match &property.judged.standing {
        PropertyStatus::Broken(violation) if property.status != Status::Ignored => {
            Some((property.judged.claim.clone(), violation.clone()))
        }
        _ => None,
    };
    let mut broken: Vec<_> = properties.iter().filter_map(broken).collect();
    broken.order_by_key(|(_, violation)| violation.event.unwrap_or(u64::MAX));
    if broken.is_empty() {
        return Vec::new();
    }
    let earlier = settings.events_of(run, &broken.iter().filter_map(|(_, violation)| violation.against).collect());
    let event = |violation: &Violation| violation.event.unwrap_or(u64::MAX);
    let events: BTreeSet<u64> =
        broken.iter().map(|(_, violation)| event(violation)).chain(earlier.values().copied()).collect();
    let events: Vec<u64> = events.into_iter().collect();
    let scenes: BTreeMap<u64, Scene> = events.iter().copied().zip(settings.scenes(run, &events)).collect();
    let tell = |(claim, violation): (Property, Violation)| {
        let against = violation.against.and_then(|record| scenes.get(earlier.get(&record)?));
        let failure = Failure::of(&claim, &violation, scenes[&event(&violation)].clone(), against, trace);
        Failure { notation: about.notation, ..failure }
    };
    broken.into_iter().map(tell).collect()
}

/// Holds a property against what the scenario expects of it.
fn weigh(judged: Judged, file: &Common) -> PropertyReport {
    let name = judged.claim.name;
    let named = |list: &[String]| list.iter().any(|listed| listed == name);
    let to_break = named(&file.expect.violates);
    let status = match &judged.standing {
        _ if named(&file.expect.ignores) => Status::Ignored,
        PropertyStatus::Unknown => Status::Unknown,
        PropertyStatus::Held | PropertyStatus::Happened(_) if !to_break => Status::Met,
        PropertyStatus::Broken(_) | PropertyStatus::NeverHappened if to_break => Status::Met,
        _ => Status::Unmet,
    };
    PropertyReport { judged, status }
}

fn bounds(file: &Common, about: &About, stats: &Stats, end: End) -> Vec<Expectation> {
    let weigh = |(name, bound): &(String, Bound)| {
        let measure = about.measures().find(|measure| measure.name == name);
        let (actual, unit) = match measure {
            Some(measure) => ((measure.read)(stats), measure.unit),
            None => (Some(stats.note(name)), Unit::Count),
        };
        let status = match actual {
            _ if end != End::Finished => Status::Unknown,
            Some(number) if bound.allows(number) => Status::Met,
            _ => Status::Unmet,
        };
        let actual = actual.map_or("none".into(), |number| match unit {
            Unit::Count => number.to_string(),
            Unit::Time => Span::from_nanos(number).to_string(),
            Unit::Share => Share::from_ppm(number as u32).to_string(),
        });
        Expectation { name: name.clone(), bound: bound.clone(), actual, status }
    };
    file.expect.bounds.iter().map(weigh).collect()
}

/// A failure is a failure even if the run was stopped early; a pass needs the whole run.
fn verdict(properties: &[PropertyReport], expectations: &[Expectation], end: End) -> Verdict {
    let statuses = || properties.iter().map(|p| p.status).chain(expectations.iter().map(|e| e.status));
    if end == End::EventLimit {
        let broken = properties
            .iter()
            .any(|p| p.status == Status::Unmet && matches!(p.judged.standing, PropertyStatus::Broken(_)));
        return if broken { Verdict::Fail } else { Verdict::Unknown };
    }
    if statuses().any(|status| status == Status::Unmet) {
        Verdict::Fail
    } else if statuses().any(|status| status == Status::Unknown) {
        Verdict::Unknown
    } else {
        Verdict::Pass
    }
}

fn trace(
    file: &Common,
    about: &About,
    run: &Blueprint,
    ended: Time,
    mut recorder: Recorder,
    gauges: Vec<Track>,
) -> Trace {
    let header = Header {
        version: env!("CARGO_PKG_VERSION").into(),
        title: file.title.clone(),
        pattern: about.name.into(),
        seed: run.seed,
        duration: file.duration.max(ended.since(Time::ZERO)),
        nodes: run.nodes.clone(),
    };
    Trace { header, left_out: recorder.left_out(), records: recorder.take(), gauges }
}

impl RunReport {
    /// The numbers by service and the causes of what went wrong, if the pattern has services. They are measured if a trace is kept, and by
    /// [`run_with_graph`](crate::AnyScenario::run_with_graph).
    pub fn graph(&self) -> Option<&CallGraph> {
        self.stats.attached()
    }

    /// Why a property is unknown, if its monitor has said so.
    pub fn why_unknown(&self, property: &str) -> Option<&str> {
        let Reasons(reasons) = self.stats.attached()?;
        reasons.iter().find(|(name, _)| *name == property).map(|(_, why)| why.as_str())
    }

    /// Why it means nothing that a property holds: it is switched off, or the run had nothing for it to judge.
    pub fn why_untested(&self, property: &str) -> Option<&'static str> {
        let Untested(untested) = self.stats.attached()?;
        let (_, why) = untested.iter().find(|(name, _)| *name == property)?;
        let judged = &self.properties.iter().find(|known| known.judged.claim.name == property)?.judged;
        matches!(judged.standing, PropertyStatus::Held | PropertyStatus::Happened(_)).then_some(why)
    }

    /// The properties that are [not tested](Self::why_untested), without those that the file ignores.
    pub fn untested(&self) -> impl Iterator<Item = &'static str> {
        let judged = self.properties.iter().filter(|property| property.status != Status::Ignored);
        judged.map(|property| property.judged.claim.name).filter(|name| self.why_untested(name).is_some())
    }

    /// The pattern's own picture, if it has one and a trace was kept.
    pub fn drawing(&self) -> Option<&Drawing> {
        self.stats.attached()
    }

    /// The share of half-second windows in which an operation succeeded; `None` if there were no operations, or if the
    /// run was stopped, because the windows after that are unknown.
    pub fn availability(&self) -> Option<Share> {
        self.stats.availability().filter(|_| self.end == End::Finished)
    }

    /// The properties that broke, or that never happened, with what was seen.
    pub fn violations(&self) -> impl Iterator<Item = (&'static str, String)> {
        self.properties.iter().filter_map(|property| {
            let seen = match &property.judged.standing {
                PropertyStatus::Broken(violation) => violation.text.clone(),
                PropertyStatus::NeverHappened => "it never happened".into(),
                _ => return None,
            };
            Some((property.judged.claim.name, seen))
        })
    }
}
