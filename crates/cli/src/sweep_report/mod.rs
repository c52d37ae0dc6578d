//! What a sweep found: as a text, as a line, as JSON, and as the files that it leaves.

mod brief;
mod explanation;
mod full;

pub(super) use explanation::Explanation;

use super::files::Batch;
use super::layout::wrapped;
use super::numbers::{count, short, thousands};
use super::output::{self, BOLD, DIM, styled};
use super::run::{CARDS, ci};
use super::text::{self, verdict};
use crate::Context;
use faultlab_check::Verdict;
use faultlab_core::engine::Span;
use faultlab_core::engine::metrics::Histogram;
use faultlab_render::charts::{self, Rate, Rates, Spread, Spreads};
use faultlab_scenario::Class;
use faultlab_search::explore::statistics::wilson;
use faultlab_search::explore::tally::{Measured, Note, OurFault, Subject, Summary, Tally, Verdicts};
use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::path::Path;

/// What is shown.
pub(super) struct Shown<'a> {
    pub(super) cx: &'a Context,
    /// The scenario's file.
    pub(super) file: &'a Path,
    /// The version of Faultlab that ran the seeds.
    pub(super) version: &'a str,
    pub(super) subject: &'a Subject,
    pub(super) tally: &'a Tally,
    /// Whether every seed was run, or as many as were wanted.
    pub(super) complete: bool,
    /// Whether the same command would begin after the seeds that are done.
    pub(super) can_continue: bool,
    pub(super) explanation: &'a Explanation,
    /// The folder with the files of the sweep.
    pub(super) folder: &'a Path,
}

/// A sweep for scripts: `summary.json`.
#[derive(serde::Serialize)]
struct Json<'a> {
    #[serde(flatten)]
    summary: Summary,
    /// How many runs completed almost no operation.
    idle_seeds: u64,
    #[serde(skip_serializing_if = "Option::is_none")]
    varied: Option<&'a [String]>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    weak_settings: Vec<text::Cause<'a>>,
    /// Why properties were unknown.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    doubts: &'a BTreeMap<String, String>,
    /// Why the runs prove too little for a pass.
    #[serde(skip_serializing_if = "Option::is_none")]
    gap: Option<String>,
    #[serde(rename = "warnings", skip_serializing_if = "Vec::is_empty")]
    notes: Vec<&'a Note>,
    /// The guarantees that no seed has tested.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    untested: Vec<&'a str>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    unpromised: Vec<text::Unpromised>,
}

impl Shown<'_> {
    fn summary(&self) -> Json<'_> {
        let summary =
            Summary { version: self.version.into(), verdict: self.verdict(), ..self.tally.summary(self.subject) };
        let mut weak_settings = Vec::new();
        for card in &self.explanation.cards {
            weak_settings.extend(card.all_weak().map(|weak| text::Cause::new(&card.property, weak.clone())));
        }
        Json {
            summary,
            idle_seeds: self.tally.idle(),
            varied: self.explanation.varied.as_deref(),
            weak_settings,
            doubts: &self.explanation.doubts,
            gap: self.gap(),
            notes: self.tally.notes(),
            untested: text::never_tested(self.cx, self.tally, &self.subject.pattern),
            unpromised: text::Unpromised::all(self.explanation.unpromised.clone()),
        }
    }

    /// What a sweep that has not failed must add, since its faults may have missed a known weakness.
    fn unpromised(&self) -> Option<String> {
        let names = self.explanation.unpromised.clone();
        let is_told = !names.is_empty() && self.verdict() != Verdict::Fail;
        is_told.then(|| format!("held in these seeds, but given up by a setting: {}", text::by_remark(names)))
    }

    /// What the sweep could not find out, and why.
    fn doubts(&self) -> Vec<String> {
        let mut told = Vec::new();
        let mut lines = Vec::new();
        for (name, property) in self.tally.properties().iter().filter(|(_, property)| property.unknown > 0) {
            // One cause often leaves all properties unknown.
            let why = self.explanation.doubts.get(name).filter(|why| !told.contains(why));
            told.extend(why);
            let why = why.map(|why| format!(": {why}")).unwrap_or_default();
            lines.push(format!("{name}: unknown for {}{why}", count(property.unknown, "seed")));
        }
        for name in text::never_happened(self.tally, self.subject.seeds) {
            lines.push(format!("{name}: it never happened, so these runs prove little"));
        }
        lines.extend(self.gap());
        lines
    }

    /// The seeds that an error in Faultlab has stopped.
    fn our_faults(&self) -> Option<String> {
        let OurFault { seed, class, said } = self.tally.our_fault()?;
        let seeds = count(self.tally.verdicts().our_faults, "seed");
        Some(format!("{seeds} stopped by an error in faultlab, first seed {seed} of class {class}: {said}"))
    }

    /// The notes of its runs.
    fn notes(&self) -> Vec<String> {
        let tell = |note: &Note| format!("in {}: {}", count(note.seeds, "seed"), note.text);
        let of_sweep = self.explanation.note.iter().map(ToString::to_string);
        let idle = self.idle().map(|idle| format!("{idle}, {IDLE}"));
        of_sweep.chain(idle).chain(self.tally.notes().into_iter().map(tell)).collect()
    }

    /// The sweep as a test for continuous integration.
    pub(super) fn as_test(&self) -> ci::Outcome {
        let broken = self.tally.properties().iter().filter_map(|(name, property)| {
            let example = property.fewest_events.as_ref()?;
            let replay = text::replay(self.cx, self.file, &text::plan_options(example, &self.subject.order));
            Some((name.clone(), format!("{} (in {}; replay: {replay})", example.seen, count(property.broken, "seed"))))
        });
        let complaints: Vec<_> = match self.verdict() {
            Verdict::Pass => Vec::new(),
            Verdict::Fail => broken.collect(),
            Verdict::Unknown => {
                vec![("unknown".into(), self.doubts().into_iter().next().unwrap_or("the sweep did not end".into()))]
            }
        };
        ci::Outcome::Ran {
            title: self.subject.title.clone(),
            pattern: self.subject.pattern.clone(),
            is_unknown: self.verdict() == Verdict::Unknown,
            complaints: complaints
                .into_iter()
                .map(|(about, message)| ci::Complaint { line: 1, about, message })
                .collect(),
        }
    }

    /// The note if most runs completed almost no operation.
    fn idle(&self) -> Option<String> {
        let (idle, seeds) = (self.tally.idle(), self.tally.verdicts().seeds);
        (2 * idle > seeds)
            .then(|| format!("{} of {} completed almost no operation", thousands(idle), count(seeds, "run")))
    }

    /// Why the runs prove too little for a pass. Beside a failure that does not matter.
    fn gap(&self) -> Option<String> {
        self.tally.gap().filter(|_| self.tally.verdicts().failed == 0)
    }

    /// The verdict of the whole sweep: unknown if nothing failed but some seeds were not run, or the runs prove too little.
    pub(super) fn verdict(&self) -> Verdict {
        match self.tally.verdict() {
            Verdict::Pass if !self.complete => Verdict::Unknown,
            verdict => verdict,
        }
    }
}

/// What follows the interruption of a sweep that [cannot continue](Shown::can_continue).
pub(super) const STARTS_AGAIN: &str = "a sweep of programs starts again from its first seed";

/// What to make of a sweep whose runs are [idle](Shown::idle).
const IDLE: &str =
    "so they prove little; try a longer `duration`, timeouts that fit the network, or --mix calm=1,faults=1";

/// Every file that a sweep may leave beside its journal.
const NAMES: [&str; 6] =
    ["summary.json", CARDS, "charts/rates.svg", "charts/rates.png", "charts/spreads.svg", "charts/spreads.png"];

/// Removes what an earlier sweep left in the folder.
pub(super) fn forget(cx: &Context, folder: &Path) -> super::Result<()> {
    let mut batch = Batch::new(cx, folder)?;
    NAMES.iter().for_each(|name| batch.without(name));
    batch.finish()
}

/// Writes the summary and the charts.
pub(super) fn add(batch: &mut Batch, shown: &Shown<'_>, png: bool) -> super::Result<()> {
    let subject = shown.subject;
    let summary = crate::json::pretty(&shown.summary());
    batch.put("summary.json", &summary)?;
    NAMES.iter().for_each(|name| batch.without(name));
    if !shown.explanation.cards.is_empty() {
        let cards: Vec<&str> = shown.explanation.cards.iter().map(|card| card.text.as_str()).collect();
        batch.put(CARDS, cards.join("\n"))?;
    }
    if png {
        crate::charts::warn_of_letters(&subject.title);
    }
    let (rates, spreads) = (rates(shown), spreads(shown));
    crate::charts::add(batch, "charts/rates", png, |format| charts::draw_rates(&rates, format))?;
    crate::charts::add(batch, "charts/spreads", png, |format| charts::draw_spreads(&spreads, format))
}

/// Where a chart comes from.
fn origin(shown: &Shown<'_>) -> String {
    let Shown { subject, tally, .. } = shown;
    let seeds = count(tally.verdicts().seeds, "seed");
    let Subject { pattern, from, mix, .. } = subject;
    format!("pattern {pattern}  ·  {seeds} from {from} on  ·  {mix}  ·  Faultlab {}", shown.version)
}

fn rates(shown: &Shown<'_>) -> Rates {
    let seeds = shown.tally.verdicts().seeds;
    let rate = |name: &str, part: u64, of: u64, note: String| Rate {
        name: name.to_owned(),
        count: part,
        of,
        interval: wilson(part, of),
        note,
    };
    let broken = shown.tally.properties().iter().filter(|(_, property)| property.broken > 0);
    let properties = broken.map(|(name, property)| {
        let first = property.first.as_ref().map_or(String::new(), |first| format!(", first seed {}", first.seed));
        rate(name, property.broken, seeds, first)
    });
    let classes = shown
        .tally
        .classes()
        .iter()
        .map(|(class, verdicts)| rate(&format!("class {class}"), verdicts.failed, verdicts.seeds, " fail".into()));
    Rates {
        title: format!("How often each property is violated: {}", shown.subject.title),
        origin: origin(shown),
        rows: properties.chain(classes).collect(),
    }
}

fn spreads(shown: &Shown<'_>) -> Spreads {
    let values = |histogram: &Histogram| histogram.buckets().map(|(value, count)| (value.as_nanos(), count)).collect();
    let classes: Vec<Class> = shown.tally.classes().keys().copied().collect();
    let spread = |(name, Measured { all, by_class }): (&str, &Measured)| {
        let (plain, write) = measure(name);
        Spread {
            name: plain.to_owned(),
            parts: classes.iter().map(|class| by_class.get(class).map_or_else(Vec::new, values)).collect(),
            median: all.quantile(500).map_or(0, Span::as_nanos),
            whole: name.ends_with("_ppm").then_some(1_000_000),
            write,
        }
    };
    Spreads {
        title: format!("What the runs were like: {}", shown.subject.title),
        origin: origin(shown) + "  ·  axes are logarithmic, except for percentages",
        parts: classes.iter().map(|class| format!("seeds of class {class}")).collect(),
        spreads: measures(shown.tally).into_iter().map(spread).collect(),
    }
}

/// Prints what was found, in one of four ways.
pub(super) fn print(shown: &Shown<'_>, (json, quiet, verbose): (bool, bool, bool)) -> super::Result<()> {
    match (json, quiet) {
        (true, _) => output::data(&self::json(shown)),
        (_, true) => output::result(&line(shown)),
        _ if verbose => output::result(&full::text(shown)),
        _ => output::result(&brief::text(shown)),
    }
}

/// The summary as one line of JSON.
fn json(shown: &Shown<'_>) -> String {
    #[derive(serde::Serialize)]
    struct Line<'a> {
        file: String,
        #[serde(flatten)]
        summary: Json<'a>,
    }

    let line = Line { file: shown.file.display().to_string(), summary: shown.summary() };
    crate::json::line(&line)
}

/// One line.
fn line(shown: &Shown<'_>) -> String {
    let Verdicts { seeds, failed, unknown, our_faults } = shown.tally.verdicts();
    let verdict = verdict(shown.verdict());
    let mut out = format!("{verdict} {}: {}", shown.file.display(), count(seeds, "seed"));
    let _ = write!(out, ", {} failed, {} unknown", thousands(failed), thousands(unknown));
    if our_faults > 0 {
        let _ = write!(out, ", {} of these stopped by an error in faultlab", thousands(our_faults));
    }
    let names: Vec<_> = shown.tally.properties().iter().filter(|(_, property)| property.broken > 0).collect();
    for (place, (name, property)) in names.into_iter().enumerate() {
        let _ = write!(out, "{}{name} {}", if place == 0 { ": " } else { ", " }, thousands(property.broken));
        let weak: Vec<&str> = shown
            .explanation
            .card(name)
            .iter()
            .flat_map(|card| card.all_weak())
            .map(|weak| weak.setting.as_str())
            .collect();
        if !weak.is_empty() {
            let _ = write!(out, " (given up by {})", weak.join("; "));
        }
    }
    if let Some(idle) = shown.idle() {
        let _ = write!(out, "; {idle}");
    }
    if let Some(doubt) = shown.doubts().first().filter(|_| shown.verdict() == Verdict::Unknown) {
        let _ = write!(out, "; {doubt}");
    }
    out + "\n"
}

/// The title, and below it what was run; `drawn` is how.
fn head(shown: &Shown<'_>, drawn: &str) -> String {
    let Shown { subject, tally, .. } = shown;
    let done = tally.verdicts().seeds;
    let of = if done == subject.seeds { String::new() } else { format!("{} of ", thousands(done)) };
    let facts = format!(
        "{} · {of}{} from {} on{drawn} · {} events",
        subject.pattern,
        count(subject.seeds, "seed"),
        subject.from,
        thousands(u64::try_from(tally.events()).unwrap_or(u64::MAX)),
    );
    format!("{}\n{}\n", styled(BOLD, &wrapped(&subject.title, "")), styled(DIM, &facts))
}

/// A share with its 95 % confidence interval: `1.2% [0.7%, 2.1%]`.
pub(super) fn share(part: u64, of: u64) -> String {
    let (low, high) = wilson(part, of);
    let [share, low, high] = [part as f64 / of.max(1) as f64, low, high].map(percent);
    format!("{share} [{low}, {high}]")
}

/// A share in percent with two digits that matter, at most three behind the point.
pub(super) fn percent(share: f64) -> String {
    let percent = share * 100.0;
    match percent {
        10.0.. => format!("{percent:.0}%"),
        1.0.. => format!("{percent:.1}%"),
        0.1.. => format!("{percent:.2}%"),
        _ if percent < 0.000_5 => "0%".into(),
        _ => format!("{percent:.3}%"),
    }
}

/// The measures that every sweep has, in this order; the pattern's counters follow.
const MEASURES: [&str; 7] = [
    "latency_p50_ns",
    "latency_p99_ns",
    "availability_ppm",
    "operations_ok",
    "operations_failed",
    "operations_unknown",
    "events",
];

/// A measure's name without its unit, and how its numbers are written.
pub(super) fn measure(name: &str) -> (&str, fn(u64) -> String) {
    if let Some(name) = name.strip_suffix("_ns") {
        return (name, |nanos| short(Span::from_nanos(nanos)));
    }
    match name.strip_suffix("_ppm") {
        Some("availability") => ("uptime", |ppm| percent(ppm as f64 / 1e6)),
        Some(name) => (name, |ppm| percent(ppm as f64 / 1e6)),
        None => (name, thousands),
    }
}

/// The distributions, those that every sweep has first; without counters that never counted anything.
pub(super) fn measures(tally: &Tally) -> Vec<(&str, &Measured)> {
    let common = MEASURES.iter().filter_map(|name| Some((*name, tally.distribution(name)?)));
    let counters = tally.distributions().filter(|(name, _)| !MEASURES.contains(name));
    common.chain(counters.filter(|(_, measured)| !is_nothing(measured))).collect()
}

fn is_nothing(measured: &Measured) -> bool {
    measured.all.max().is_none_or(Span::is_zero)
}
