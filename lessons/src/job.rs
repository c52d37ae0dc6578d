//! What a version of a part can be put through, and what comes of it.
//!
//! A job is plain data. The lab does jobs itself for versions that it knows, and hands those for the reader's own version to the
//! reader's program, as lines of JSON ([`answer`](crate::answer)).

use crate::bridge::{self, Defect};
use crate::cases::Cases;
use crate::hunt::Culprit;
use crate::worlds::shop::SHOP;
use crate::{Lesson, answer, focus, page};
use faultlab_check::{Kind, PropertyStatus, Verdict};
use faultlab_core::engine::text::Tree;
use faultlab_core::engine::{Span, Text};
use faultlab_core::sim::End;
use faultlab_render::explorer;
use faultlab_scenario::{AnyPattern, AnyScenario, Class, Document, Orders, RunOptions, RunReport, Status};
use faultlab_search::explore::outcome::Outcome;
use faultlab_search::explore::shrink::{self, Budget};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::ops::Range;
use std::path::PathBuf;

/// After how many events a run is stopped: several times what the longest run of a reference takes.
const EVENTS: i64 = 100_000;

/// What broke if a run was stopped.
pub const ENDLESS: &str = "a-run-without-end";

/// How many candidates a drawn failure is made small by: part of a second.
const CANDIDATES: u32 = 300;

/// How many counters a summary shows even if they are zero.
const FEW: usize = 8;

/// A scenario of a lesson, and whose version runs in it.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Scene {
    /// The scenario's name, such as `lost_replies`.
    pub name: String,
    /// Its TOML. `pattern` and `version` go without saying.
    pub text: String,
    pub version: String,
}

impl Scene {
    pub(crate) fn load(&self, lesson: &Lesson, judge: Option<&str>) -> Result<Box<dyn AnyScenario>, String> {
        let file = format!("{}.toml", self.name);
        let mut table: toml::Table = self.text.parse().map_err(|error| format!("{file}: {error}"))?;
        table.entry("pattern").or_insert_with(|| lesson.pattern.name().into());
        // All lessons have one protocol, so the reader of scenarios cannot tell that only the shop's servers fail requests.
        let faults = table.get("fault").and_then(toml::Value::as_array).map_or(&[][..], Vec::as_slice);
        let name = lesson.pattern.name();
        if name != SHOP.name() && faults.iter().any(|fault| fault.get("errors").is_some()) {
            let cure = "in place of the fault `errors`, use `crash`, `pause` or `drop`";
            return Err(format!("{file}: the nodes of {name} cannot be told to fail requests: {cure}"));
        }
        let config = table.entry("config").or_insert_with(|| toml::Table::new().into());
        let config = config.as_table_mut().ok_or_else(|| format!("{file}: `config` is no table"))?;
        config.insert("version".into(), self.version.as_str().into());
        if let Some(judge) = judge {
            config.insert("judge".into(), judge.into());
        }
        // Lessons judge progress by their own properties, for which they have advice.
        if let Some(expect) = table.entry("expect").or_insert_with(|| toml::Table::new().into()).as_table_mut() {
            expect.entry("ignores").or_insert_with(|| vec!["no-client-hangs"].into());
        }
        let limits = table.entry("limits").or_insert_with(|| toml::Table::new().into());
        if let Some(limits) = limits.as_table_mut() {
            limits.entry("events").or_insert(EVENTS.into());
        }
        lesson.pattern.load(&file, &Document(table).text(&[])).map_err(|error| error.to_string())
    }
}

/// Some cases, or a scenario under many seeds: does anything break?
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Trial {
    pub scene: Scene,
    /// The cases to try, by name. If there are some, nothing else is run.
    pub cases: Vec<String>,
    /// `written`, or how much is drawn from the seed beside what the file says.
    pub class: Class,
    pub seeds: Range<u64>,
    /// Whether every order of events is tried, in place of seeds.
    pub every_order: bool,
    /// Where to show the failure, as a page.
    pub page: Option<PathBuf>,
    /// Whose property judges, if not the lesson's own do.
    pub judge: Option<String>,
    /// The versions that the property of this one must catch: [`hunt`](crate::hunt).
    pub catches: Vec<Culprit>,
}

/// What came of a trial.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Finding {
    /// Whether it passed. Unknown if a run was stopped by a limit.
    pub verdict: Verdict,
    /// How many cases were tried, seeds were run, or states were visited.
    pub ran: u64,
    pub broke: Option<Broke>,
}

impl Finding {
    /// What a defect of the answer comes to.
    ///
    /// # Errors
    /// If the answer cannot be loaded at all.
    pub(crate) fn of(defect: Defect) -> Result<Self, String> {
        let verdict = match defect.what {
            Defect::SYNTAX => return Err(defect.story),
            Defect::ENDLESS => Verdict::Unknown,
            _ => Verdict::Fail,
        };
        Ok(Self {
            verdict,
            ran: 0,
            broke: Some(Broke { seed: 0, what: defect.what.into(), story: defect.story.into(), again: None }),
        })
    }
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Broke {
    pub seed: u64,
    /// The case, the property or the bound.
    pub what: String,
    /// All that there is to say.
    #[serde(with = "Tree")]
    pub story: Text,
    /// The version with which `lab run` shows it again, if it can.
    pub again: Option<String>,
}

impl Trial {
    /// Runs the seeds up to the first that does not pass.
    pub fn run(&self, lesson: &Lesson) -> Result<Finding, String> {
        let finding = match (self.cases.is_empty(), self.catches.is_empty()) {
            (false, _) => self.try_cases(lesson),
            (true, true) if self.every_order => self.try_every_order(lesson),
            (true, true) => self.run_seeds(lesson),
            (true, false) => self.hunt(lesson),
        };
        // After a defect the reference has answered in the reader's place, so the finding says nothing.
        bridge::take_defect().map_or(finding, Finding::of)
    }

    fn try_cases(&self, lesson: &Lesson) -> Result<Finding, String> {
        let part = lesson.part.ok_or("a lesson without an exercise has no cases")?;
        let name = &self.scene.version;
        let unknown = || format!("there is no version `{name}`: choose one of {}", part.names().join(", "));
        let mut cases = Cases::new(&self.cases);
        part.try_cases(part.find(name).ok_or_else(unknown)?, &mut cases);
        let ran = cases.tried.len() as u64;
        let broke = cases.miss.map(|miss| Broke { seed: 0, what: miss.case.into(), story: miss.story, again: None });
        Ok(Finding { verdict: if broke.is_some() { Verdict::Fail } else { Verdict::Pass }, ran, broke })
    }

    pub(crate) fn run_seeds(&self, lesson: &Lesson) -> Result<Finding, String> {
        let scenario = self.scene.load(lesson, self.judge.as_deref())?;
        for (ran, seed) in (1..).zip(self.seeds.clone()) {
            answer::begin(&format!("the scenario {} with seed {seed}", self.scene.name));
            let plan = scenario.draw(self.class, Orders::default(), seed);
            let verdict = match self.class {
                Class::Written => plan.run(&RunOptions::default()).verdict,
                class => Outcome::of(&*scenario, class, Orders::default(), seed).verdict,
            };
            let broke = match verdict {
                Verdict::Pass => continue,
                Verdict::Fail | Verdict::Unknown => Some(self.tell(lesson, plan, seed)),
            };
            return Ok(Finding { verdict, ran, broke });
        }
        Ok(Finding { verdict: Verdict::Pass, ran: self.seeds.end - self.seeds.start, broke: None })
    }

    /// Runs a plan that fails once more, to look at it. What was drawn is made small first.
    pub(crate) fn tell(&self, lesson: &Lesson, plan: Box<dyn AnyScenario>, seed: u64) -> Broke {
        let plan = match self.class {
            Class::Written => plan,
            _ => small(lesson, &*plan).unwrap_or(plan),
        };
        let report = plan.run(&RunOptions { trace: true, ..RunOptions::default() });
        if let Some(page) = &self.page {
            // If the page cannot be written, the story is still complete.
            let _ = page::write_failure(page, lesson, &*plan, &report, !self.every_order);
        }
        let (what, story) = story(&report);
        Broke { seed, what, story: story.into(), again: Some(self.scene.version.clone()) }
    }
}

/// The least plan that breaks the same property.
fn small(lesson: &Lesson, plan: &dyn AnyScenario) -> Option<Box<dyn AnyScenario>> {
    let shrunk =
        shrink::shrink(lesson.pattern, plan, None, Budget { runs: CANDIDATES, cancellation: None }, &mut |_| true)
            .ok()?;
    lesson.pattern.load("the shrunk plan", &shrunk.document.text(&[])).ok()
}

/// What went wrong first, and everything about it.
fn story(report: &RunReport) -> (String, String) {
    if let Some(failure) = focus::failure(report) {
        return (failure.property.to_owned(), failure.to_string());
    }
    if let (End::EventLimit, Some(trace)) = (report.end, &report.trace) {
        let begin = "The run was stopped: it had more events than it should have in all. The last ones were";
        let text = format!("{begin}\n\n{}", focus::last_events(trace));
        return (ENDLESS.to_owned(), text);
    }
    let unmet = report.properties.iter().find(|property| property.status == Status::Unmet);
    if let Some(property) = unmet {
        let claim = &property.judged.claim;
        let said = match claim.kind {
            Kind::Sometimes => format!("It never happened in {}: {}.\n", report.duration, claim.claim),
            _ => format!("{}: {}.\n", claim.name, claim.claim),
        };
        return (claim.name.to_owned(), format!("How {} broke\n  {said}", claim.name));
    }
    let unmet = report.expectations.iter().find(|expectation| expectation.status == Status::Unmet);
    unmet.map_or_else(Default::default, |bound| {
        let said = format!("  Expected: {}\n  Measured: {}\n", bound.bound, bound.actual);
        (bound.name.clone(), format!("How {} went out of bounds\n{said}", bound.name))
    })
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Showing {
    pub scene: Scene,
    /// A seed in place of the scenario's own.
    pub seed: Option<u64>,
    /// Where to show it, as a page.
    pub page: Option<PathBuf>,
}

/// What one run came to.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Shown {
    pub verdict: Verdict,
    pub text: String,
    /// The run's counts by name, and what each broke first.
    pub numbers: BTreeMap<String, u64>,
    pub broke: Option<String>,
    pub digest: String,
}

impl Showing {
    /// Runs it.
    ///
    /// # Errors
    /// If the scenario has a mistake or the answer a defect, or if the page cannot be written.
    pub fn run(&self, lesson: &Lesson) -> Result<Shown, String> {
        self.play(lesson, self.page.is_some()).map(|(shown, ..)| shown)
    }

    /// Runs it, and also returns the run as the explorer's scripts read it.
    pub fn run_with_block(&self, lesson: &Lesson) -> Result<(Shown, Vec<u8>), String> {
        let (shown, plan, report) = self.play(lesson, true)?;
        Ok((shown, page::explored(&*plan, &report, explorer::block)))
    }

    fn play(&self, lesson: &Lesson, trace: bool) -> Result<(Shown, Box<dyn AnyScenario>, RunReport), String> {
        let scenario = self.scene.load(lesson, None)?;
        let seed = self.seed.unwrap_or(scenario.seed());
        let plan = scenario.draw(Class::Written, Orders::default(), seed);
        let mut report = plan.run(&RunOptions { trace, ..RunOptions::default() });
        if report.verdict != Verdict::Pass && report.trace.is_none() {
            report = plan.run(&RunOptions { trace: true, ..RunOptions::default() });
        }
        if let Some(defect) = bridge::take_defect() {
            return Err(defect.story);
        }
        if let Some(page) = &self.page {
            page::write(page, &*plan, &report)?;
        }
        let broke = (report.verdict == Verdict::Fail).then(|| story(&report).0);
        let (verdict, text, numbers) =
            (report.verdict, summary(&*plan, &report, &self.scene.version), numbers(&report));
        Ok((Shown { verdict, text, numbers, broke, digest: report.digest.to_string() }, plan, report))
    }
}

/// The counts of a run: the pattern's own, and those that every run has.
fn numbers(report: &RunReport) -> BTreeMap<String, u64> {
    let stats = &report.stats;
    let sent = stats.kinds().values().map(|kind| kind.sent).sum();
    let every = [
        ("operations_ok", stats.ok),
        ("operations_failed", stats.failed),
        ("operations_unknown", stats.unknown),
        ("messages", sent),
        ("events", stats.events),
        ("p50_ms", stats.latency.quantile(500).map_or(0, Span::as_nanos) / 1_000_000),
        ("p99_ms", stats.latency.quantile(990).map_or(0, Span::as_nanos) / 1_000_000),
        ("longest_ms", stats.latency.max().map_or(0, Span::as_nanos) / 1_000_000),
    ];
    let own = report.counters.iter().map(|(name, count)| ((*name).to_owned(), *count));
    own.chain(every.map(|(name, count)| (name.to_owned(), count))).collect()
}

fn summary(scenario: &dyn AnyScenario, report: &RunReport, version: &str) -> String {
    let mut text = format!("{}\n", scenario.title());
    for line in scenario.about().trim_end().lines().chain([""]) {
        let _ = writeln!(text, "{line}");
    }
    let _ = writeln!(text, "{:<9} {version}, seed {}, {}", report.verdict.word(), report.seed, report.duration);
    for property in &report.properties {
        let claim = &property.judged.claim;
        let word = match &property.judged.standing {
            PropertyStatus::Held => "holds",
            PropertyStatus::Happened(_) => "happened",
            PropertyStatus::Broken(_) => "BROKEN",
            PropertyStatus::NeverHappened => "NEVER",
            PropertyStatus::Unknown => "unknown",
        };
        let _ = writeln!(text, "  {word:<9} {}: {}", claim.name, claim.claim);
    }
    for bound in &report.expectations {
        let word = if bound.status == Status::Met { "holds" } else { "OUT" };
        let _ = writeln!(text, "  {word:<9} {} {}, was {}", bound.name, bound.bound, bound.actual);
    }
    // A zero is news only if the world has few counters of its own.
    let is_news = |name: &str| report.counters.len() <= FEW && report.counters.contains_key(name);
    let shown = numbers(report).into_iter().filter(|(name, count)| *count > 0 || is_news(name));
    let shown: Vec<String> = shown.map(|(name, count)| format!("{name} {count}")).collect();
    for line in shown.chunks(6) {
        let _ = writeln!(text, "  {}", line.join(", "));
    }
    if report.verdict == Verdict::Fail {
        let _ = write!(text, "\n{}", story(report).1);
    }
    text
}
