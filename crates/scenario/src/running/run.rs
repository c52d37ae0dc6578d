//! Running a scenario: from its world to a report.

use super::blueprint::Blueprint;
use super::configured::AnyConfigured;
use super::controls;
use super::cutoff::Cutoff;
use super::effects::{self, DrawnFault, EVERY_FAULT, FaultReport};
use super::expectations::{Expectation, PropertyReport, Status, bounds, leave_out_checks_of_test, verdict, weigh};
use super::failures::failures;
use super::hangs;
use super::simulation::{Keep, Ran};
use super::troubles;
use super::untested::note_untested;
use crate::file::Scenario;
use crate::pattern::about::About;
use crate::pattern::gauge::GaugeReport;
use crate::pattern::headline::{Headline, Reading};
use faultlab_check::{Judged, Observations, PropertyStatus, Verdict, Violation};
use faultlab_core::engine::digest::Digest;
use faultlab_core::engine::trace::{Header, Record, RecordId, RecordKind, Recorder, Sink, Trace, Track};
use faultlab_core::engine::{NodeId, Share, Span, Text, Time};
use faultlab_core::sim::{End, Stats};
use faultlab_core::text;
use faultlab_history::history::History;
use faultlab_report::drawing::Drawing;
use faultlab_report::failure::Failure;
use faultlab_report::graph::CallGraph;
use faultlab_report::groups;
use faultlab_report::states::States;
use faultlab_report::timeline::Interval;
use faultlab_report::words::with_names;
use std::collections::BTreeMap;

/// How to run a scenario.
#[derive(Clone, Debug, Default)]
pub struct RunOptions {
    /// A seed in place of the scenario's own.
    pub seed: Option<u64>,
    /// Whether to keep a trace.
    pub trace: bool,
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
    /// What its monitors have observed besides.
    pub observations: Observations,
    /// The numbers by service and the causes of what went wrong, if the pattern has services. They are measured if a trace is kept, and by
    /// [`run_with_graph`](crate::AnyScenario::run_with_graph).
    pub graph: Option<CallGraph>,
    /// The pattern's own picture, if it has one and a trace was kept.
    pub drawing: Option<Drawing>,
    /// The counters that the pattern can note, with zeros.
    pub counters: BTreeMap<&'static str, u64>,
    /// The pattern's own measures, without those that mean nothing in this run.
    pub measures: Vec<(Headline, Reading)>,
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
pub(crate) fn run(file: &Scenario, settings: &dyn AnyConfigured, options: &RunOptions, graph: bool) -> RunReport {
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
pub(crate) fn outline(file: &Scenario, settings: &dyn AnyConfigured, gauges: bool) -> RunReport {
    let about = settings.about();
    let run = Blueprint::of(file, &about, settings.nodes(), file.seed);
    // The steps of a schedule record all or nothing.
    let keep =
        if file.schedule.is_some() { Keep::Trace { records: file.limits.trace } } else { Keep::Outline { gauges } };
    report(file, settings, &about, &run, settings.run(&run, keep, false))
}

/// Checks the causes of a run by control runs, if it has come to its end and something went wrong.
pub(crate) fn check_causes(file: &Scenario, settings: &dyn AnyConfigured, report: &mut RunReport) {
    let repeat = |without: &[usize]| {
        let run =
            Blueprint::of(file, &settings.about(), settings.nodes(), report.seed).without(without.iter().copied());
        let ran = settings.run(&run, Keep::Nothing, true);
        (ran.end == End::Finished && ran.ended == report.ended).then_some((ran.stats, ran.graph?))
    };
    let has_trouble = |graph: &&CallGraph| !graph.causes.is_empty() || report.verdict != Verdict::Pass;
    let graph =
        report.graph.as_ref().filter(has_trouble).filter(|_| report.end == End::Finished && file.schedule.is_none());
    let missed = |stats: &Stats| {
        let bounds = bounds(file, &settings.about(), stats, End::Finished).into_iter();
        bounds.filter(|bound| bound.status == Status::Unmet).map(|bound| bound.name).collect()
    };
    let checked = graph.and_then(|graph| graph.checked(&report.stats, &repeat, &missed));
    report.graph = checked.or(report.graph.take());
}

/// Runs a valid scenario without a trace, up to a cutoff.
pub(crate) fn until(file: &Scenario, settings: &dyn AnyConfigured, seed: u64, cutoff: Cutoff) -> RunReport {
    let about = settings.about();
    let mut run = Blueprint::of(file, &about, settings.nodes(), seed);
    run.limits.events = run.limits.events.min(cutoff.events);
    run.awaited = cutoff.violation;
    let ran = settings.run(&run, Keep::Nothing, false);
    report(file, settings, &about, &run, ran)
}

/// The states of the nodes within a window of time: the run is run again, and looked at.
pub(crate) fn states(
    file: &Scenario,
    settings: &dyn AnyConfigured,
    options: &RunOptions,
    window: Interval,
    last: RecordId,
) -> States {
    let seed = options.seed.unwrap_or(file.seed);
    settings.states(&Blueprint::of(file, &settings.about(), settings.nodes(), seed), window, last)
}

fn report(file: &Scenario, settings: &dyn AnyConfigured, about: &About, run: &Blueprint, mut ran: Ran) -> RunReport {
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
            violation.text = violation.text.map_values(&|value| with_names(value, &run.nodes));
        }
    }
    if let Some(kept) = &mut ran.kept {
        record_end(&mut kept.recorder, ran.last_record, ran.ended, &ran.judged);
    }
    note_untested(file, settings, &mut ran);
    let faults = effects::reports(file, ran.fault_effects.iter().copied());
    ran.observations
        .unknown
        .extend(effects::missing_role(file, &faults, &run.nodes).map(|why| (EVERY_FAULT.name, why)));
    let mut judged: Vec<_> = ran.judged.into_iter().chain(effects::judged(&faults)).collect();
    if file.is_regression {
        leave_out_checks_of_test(file, &mut judged, &mut ran.observations);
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
        measures: about.headlines.iter().filter_map(|it| Some((*it, it.read(&ran.stats)?))).collect(),
        digest: ran.digest,
        struck: Vec::new(),
        troubles: troubles::of(file, &run.faults, &ran.fault_effects, &ran.stats),
        gauges: Vec::new(),
        trace: None,
        failures: Vec::new(),
        history: None,
        stats: ran.stats,
        observations: ran.observations,
        graph: ran.graph,
        drawing: ran.drawing,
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

fn trace(
    file: &Scenario,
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
    pub fn graph(&self) -> Option<&CallGraph> {
        self.graph.as_ref()
    }

    /// For how long its operations were counted: from the end of the warm-up until it was over.
    pub fn measured(&self) -> Span {
        self.ended.since(self.stats.measured_from())
    }

    /// Why a property is unknown, if its monitor has said so.
    pub fn why_unknown(&self, property: &str) -> Option<&str> {
        self.observations.unknown.iter().find(|(name, _)| *name == property).map(|(_, why)| why.as_str())
    }

    /// Why it means nothing that a property holds: it is switched off, or the run had nothing for it to judge.
    pub fn why_untested(&self, property: &str) -> Option<&'static str> {
        let (_, why) = self.observations.untested.iter().find(|(name, _)| *name == property)?;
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
        self.drawing.as_ref()
    }

    /// The share of half-second windows in which an operation succeeded; `None` if there were no operations, or if the
    /// run was stopped, because the windows after that are unknown.
    pub fn availability(&self) -> Option<Share> {
        self.stats.availability().filter(|_| self.end == End::Finished)
    }

    /// All that it says in words, for a page that translates it.
    pub fn texts(&self) -> impl Iterator<Item = &Text> {
        let seen = self.properties.iter().filter_map(|property| match &property.judged.standing {
            PropertyStatus::Broken(violation) => Some(&violation.text),
            _ => None,
        });
        seen.chain(self.observations.unknown.iter().map(|(_, why)| why))
            .chain(self.trace.iter().flat_map(Trace::texts))
            .chain(self.graph.iter().flat_map(|graph| &graph.causes).map(|cause| &cause.text))
            .chain(self.graph.iter().flat_map(|graph| &graph.faults).map(|(words, _)| words))
            .chain(self.drawing.iter().flat_map(|drawing| drawing.narration.texts()))
    }

    /// The properties that broke, or that never happened, with what was seen.
    pub fn violations(&self) -> impl Iterator<Item = (&'static str, Text)> {
        self.properties.iter().filter_map(|property| {
            let seen = match &property.judged.standing {
                PropertyStatus::Broken(violation) => violation.text.clone(),
                PropertyStatus::NeverHappened => text!("it never happened"),
                _ => return None,
            };
            Some((property.judged.claim.name, seen))
        })
    }
}
