//! `validate`, `run`, `sweep` and `shrink`.

use super::Call;
use crate::layout::one_line;
use crate::mcp::answer::Answer;
use crate::mcp::arguments::{self, Plan};
use crate::mcp::source::{self, attest, command};
use crate::numbers::{count, thousands};
use crate::output::Failure;
use crate::sweep_report::share;
use crate::{Result, text};
use faultlab_core::engine::ordered::Sorting;
use faultlab_core::sim::End;
use faultlab_ops::api::results;
use faultlab_ops::sweep::Swept;
use faultlab_ops::{self as ops, Loaded};
use faultlab_report::words::clip;
use faultlab_scenario::RunReport;
use faultlab_search::explore::tally::Verdicts;
use std::cmp::Reverse;
use std::fmt::Write as _;

/// How many seeds a sweep has unless the call says otherwise.
const SEEDS: u64 = 200;

pub(super) fn validate(call: &Call, given: arguments::Scenario) -> Result<Answer> {
    let loaded = source::of(call, given, Plan::default())?;
    let scenario = loaded.scenario();
    let title = one_line(scenario.title());
    let nodes = count(scenario.nodes().len() as u64, "node");
    let mut out =
        format!("The scenario is valid: {title}\n{} · {nodes} · {}\n", scenario.pattern(), scenario.duration());
    for weak in scenario.weak_settings() {
        let _ = writeln!(out, "! {}", weak.sentences(&weak.gives_up.join(", ")));
    }
    let answer = Answer::new(&out).with("Variants", &variants(&loaded));
    Ok(attest(call, &loaded, answer.with("Command", &command(call.cx(), &loaded, "run", &[])), None))
}

pub(super) fn run(call: &Call, given: arguments::Run) -> Result<Answer> {
    let loaded = source::of(call, given.scenario, given.plan)?;
    let with_card = given.card.unwrap_or_default();
    let report = simulate(call, &loaded, with_card)?;
    let command = command(call.cx(), &loaded, "run", &[]);
    if report.end == End::EventLimit && report.failures.is_empty() {
        let [events, time] = [thousands(report.stats.events), crate::numbers::moment(report.ended)];
        let message = format!("the run has not ended after {events} events, at {time} of {}", report.duration);
        let help = format!("set `duration` to less than {time}, or lower the rate or the number of clients");
        return Ok(Answer::error(&Failure::input(message, help)).with("Command", &command));
    }
    let plan = loaded.plan();
    let mut out = text::brief(call.cx(), &*plan, &report);
    if let Some(failure) = report.failures.first().filter(|_| with_card) {
        let _ = write!(out, "\n{}", text::card(call.cx(), &*plan, &report, failure, &command));
    }
    // A long body is cut at its end, so the verdict is one of the facts below it.
    let answer = Answer::new(&out).with("Verdict", &text::conclusion(&report)).with("Variants", &variants(&loaded));
    Ok(attest(call, &loaded, answer.with("Command", &command), Some(&report)))
}

fn variants(loaded: &Loaded) -> String {
    clip(&loaded.variants().join("; "), 400)
}

fn simulate(call: &Call, loaded: &Loaded, trace: bool) -> Result<RunReport> {
    let mut options = ops::run::Options::default();
    options.trace = trace;
    ops::run(loaded, &options, &mut call.control())
}

/// Runs a scenario that another tool has found, and adds what lets a user repeat that run.
pub(super) fn with_run(answer: Answer, call: &Call, what: &str, loaded: &Loaded) -> Result<Answer> {
    Ok(with_report(answer, call, what, loaded, &simulate(call, loaded, false)?))
}

fn with_report(answer: Answer, call: &Call, what: &str, loaded: &Loaded, report: &RunReport) -> Answer {
    attest(call, loaded, answer.with(what, &command(call.cx(), loaded, "run", &[])), Some(report))
}

pub(super) fn sweep(call: &Call, given: arguments::Sweep) -> Result<Answer> {
    let loaded = source::of(call, given.scenario, Plan::default())?;
    let seeds = given.seeds.unwrap_or(SEEDS);
    let from = given.from.unwrap_or(0);
    if seeds == 0 {
        return Err(Failure::input("a sweep needs at least one seed", "ask for more `seeds`, or leave it out"));
    }
    let mut options = ops::sweep::Options::default();
    options.seeds = from..from + seeds;
    options.fail_fast = given.fail_fast.unwrap_or_default();
    let swept = ops::sweep(&loaded, &options, &mut call.search_control())?;
    let done = swept.tally.verdicts().seeds;
    let mut out = format!("{}\n{}", one_line(loaded.scenario().title()), findings(&swept, seeds));
    if let Some(text) = text::never_tested_in_words(call.cx(), &swept.tally, loaded.scenario().pattern()) {
        let _ = writeln!(out, "- {text}");
    }
    if swept.was_interrupted {
        let next = from + done;
        let _ =
            writeln!(out, "The time ran out before {} were done. Call again with from = {next}.", count(seeds, "seed"));
    }
    let options = [vec![format!("--seeds={}", done.max(1))], call.input.options(&["from"])].concat();
    let command = command(call.cx(), &loaded, "sweep", &options);
    let Some((property, example)) = swept.first_failure() else {
        return with_run(Answer::new(&out).with("Command", &command), call, "As written", &loaded);
    };
    let mut first = loaded.source().clone();
    first.seed = Some(example.seed);
    first.class = example.class;
    let first = source::load(call.cx(), first)?;
    let plan = format!("seed = {} and class = {}", example.seed, example.class);
    let _ = writeln!(out, "\nThe first failure has {plan}. `run` and `shrink` take both.");
    let _ = writeln!(out, "{property}: {}", example.seen);
    // This run finds the settings that are to blame, and the call can be cancelled meanwhile.
    let report = simulate(call, &first, false)?;
    for weak in first.plan().blamed_settings(property) {
        let _ = writeln!(out, "{}", weak.sentences("this property"));
    }
    Ok(with_report(Answer::new(&out).with("Command", &command), call, "Failure", &first, &report))
}

/// The verdict of a sweep, what broke, and what is not known.
fn findings(swept: &Swept, asked_seeds: u64) -> String {
    let tally = &swept.tally;
    let Verdicts { seeds, failed, unknown, .. } = tally.verdicts();
    let verdict = text::verdict(swept.verdict());
    let mut out = format!("{verdict}: {} of {} violated a property\n", thousands(failed), count(seeds, "seed"));
    let mut properties: Vec<_> = tally.properties().iter().collect();
    properties.order_by_key(|(_, property)| Reverse(property.broken_first));
    for (name, property) in properties {
        if property.broken > 0 {
            let _ = writeln!(out, "✗ {name}: {}, {}", count(property.broken, "seed"), share(property.broken, seeds));
        }
        if property.unknown > 0 {
            let _ = writeln!(out, "? {name}: unknown for {}", count(property.unknown, "seed"));
        }
    }
    for name in text::never_happened(tally, asked_seeds) {
        let _ = writeln!(out, "? {name}: it never happened, so these runs prove little");
    }
    if unknown > 0 {
        let _ = writeln!(out, "? {} could not be judged", count(unknown, "seed"));
    }
    if let Some(fault) = tally.our_fault() {
        let _ = writeln!(out, "? an error in faultlab stopped seed {}: {}", fault.seed, fault.said);
    }
    if let Some(gap) = tally.gap().filter(|_| failed == 0) {
        let _ = writeln!(out, "? {gap}");
    }
    out + "Bounds in [expect] apply only to the seeds that run the file as written.\n"
}

pub(super) fn shrink(call: &Call, given: arguments::Shrink) -> Result<Answer> {
    let loaded = source::of(call, given.scenario, given.plan)?;
    let mut options = ops::shrink::Options::default();
    options.property = given.property;
    let shrunk = ops::shrink(&loaded, &options, &mut call.search_control())?;
    let size = |faults: usize, events| format!("{} and {}", count(faults as u64, "fault"), count(events, "event"));
    let before = size(shrunk.sizes.0.faults, shrunk.events.0);
    let after = size(shrunk.sizes.1.faults, shrunk.events.1);
    let mut out = format!("{}: {}\nFrom {before} to {after}.\n", shrunk.property, shrunk.text);
    if !shrunk.finished {
        out += "The search stopped early. Shrink its result to go on.\n";
    }
    let text = results::shrink::text(&shrunk);
    let _ = writeln!(out, "\n```toml\n{text}```");
    let smallest = source::load(call.cx(), source::in_memory(call, "shrunk", &text)?)?;
    let report = simulate(call, &smallest, true)?;
    if let Some(failure) = report.failures.first() {
        let _ = write!(
            out,
            "\n{}",
            text::card(call.cx(), &*smallest.plan(), &report, failure, &command(call.cx(), &smallest, "run", &[]))
        );
    }
    let options = [call.input.options(&["property"]), vec![format!("--out={}", smallest.source().name)]].concat();
    let answer = Answer::new(&out).with("Command", &command(call.cx(), &loaded, "shrink", &options));
    Ok(with_report(answer, call, "Result", &smallest, &report))
}
