//! A report on transactions as a [`Judgement`], like that of any other model: a headline, a text, data and a picture.

use super::report::{AnomalyReport, Example, Report};
use super::visibility::{self, Visibility};
use super::{Anomaly, Options, Workload, check, edn, elle, history::History, initial, isolation, recorded};
use crate::Verdict;
use crate::history::{self, BadHistory, Datum};
use crate::judgement::{Judgement, Request};
use crate::story::{Card, Cycle, Picture};
use faultlab_core::text;

/// Judges a history of any format that was read already.
///
/// # Errors
/// The first operation that is no transaction of the workload.
pub fn judge_recorded(
    recorded: &history::History,
    workload: Workload,
    request: &Request,
) -> Result<Judgement, BadHistory> {
    judgement(recorded::transactions(recorded, workload)?, request)
}

/// Judges a text in EDN. Returns how many transactions there are, too.
pub fn judge_edn(text: &str, workload: Workload, request: &Request) -> Result<(usize, Judgement), BadHistory> {
    let history = edn::read(text, Some(workload))?;
    Ok((history.transactions.len(), judgement(history, request)?))
}

fn judgement(mut history: History, request: &Request) -> Result<Judgement, BadHistory> {
    if let Some(value) = &request.initial {
        initial::begin_with(&mut history, value)?;
    }
    let (report, mut judgement) = at_level(&history, request);
    if let Some(value) = explained_by(history, request, &report) {
        judgement.headline =
            text!("{}; it passes if registers begin with {value}: `--initial {value}`", judgement.headline);
    }
    Ok(judgement)
}

/// The anomalies of a history, and its judgement at the level that is demanded.
fn at_level(history: &History, request: &Request) -> (Report, Judgement) {
    let defaults = Options::default();
    let budget = request.budget.unwrap_or(defaults.budget);
    let level = request.visibility.map_or(request.isolation, Visibility::base);
    let options = Options { level, budget, cancellation: request.cancellation.as_ref(), ..defaults };
    let mut report = check(history, &options);
    let forbids =
        |anomaly| request.visibility.map_or(isolation::rules_out(anomaly, level), |level| level.forbids(anomaly));
    if report.anomalies.iter().any(|found| forbids(found.anomaly)) {
        report.verdict = Verdict::Fail;
    }
    let breaking: Vec<&AnomalyReport> = report.anomalies.iter().filter(|found| forbids(found.anomaly)).collect();
    let mut judgement = Judgement {
        verdict: report.verdict,
        headline: headline(&report, request.level(), &breaking).into(),
        text: if report.anomalies.is_empty() { String::new() } else { body(&report) },
        detail: serde_json::to_value(&report).expect("a report is plain data"),
        picture: cycle(&report).map(Picture::Circle),
    };
    if let Some(visibility) = request.visibility {
        judgement = visibility::judge(history, visibility, &options, &report, judgement);
    }
    if let Some(why) = elle::overlooks(history, &breaking) {
        judgement = judgement.unlike_jepsen(why);
    }
    (report, judgement)
}

/// The initial value with which a history passes whose only fault is that reads show this value.
fn explained_by(mut history: History, request: &Request, report: &Report) -> Option<i64> {
    let garbage = report.anomalies.iter().any(|found| found.anomaly == Anomaly::GarbageRead);
    if request.initial.is_some() || !garbage || history.workload != Workload::Register {
        return None;
    }
    let value = initial::unexplained(&history)?;
    initial::begin_with(&mut history, &Datum::Int(value)).ok()?;
    let (_, judgement) = at_level(&history, request);
    (judgement.verdict == Verdict::Pass).then_some(value)
}

fn headline(report: &Report, level: &str, breaking: &[&AnomalyReport]) -> String {
    let name = |found: &AnomalyReport| match found.anomaly.common_name() {
        None => found.anomaly.name().to_owned(),
        Some(common) => format!("{} ({common})", found.anomaly.name()),
    };
    match report.verdict {
        Verdict::Pass if report.anomalies.is_empty() => format!("no anomaly; {level} is possible"),
        Verdict::Pass => {
            let names: Vec<String> = report.anomalies.iter().map(name).collect();
            format!("{level} is possible; stronger levels are ruled out by {}", names.join(", "))
        }
        Verdict::Fail => {
            let names: Vec<String> = breaking.iter().copied().map(name).collect();
            format!("not {level}: {}", names.join(", "))
        }
        Verdict::Unknown if report.committed == 0 => report.doubt().to_owned(),
        Verdict::Unknown => format!("{}; {level} may or may not hold", report.doubt()),
    }
}

/// The report without its first line, which the headline says already.
fn body(report: &Report) -> String {
    let text = report.to_string();
    text.split_once('\n').map_or(text.as_str(), |(_, rest)| rest).to_owned()
}

/// The first occurrence of the worst anomaly.
fn cycle(report: &Report) -> Option<Cycle> {
    let worst = report.anomalies.first()?;
    let example = worst.examples.iter().find(|example| !example.cycle.is_empty()).or(worst.examples.first())?;
    let weakest: Vec<&str> = worst.ruled_out.iter().map(|level| level.name()).collect();
    let title = format!("{}: rules out {}", worst.anomaly.name(), weakest.join(" and "));
    Some(picture(title, worst.meaning, example))
}

/// The picture of one occurrence of an anomaly.
pub(super) fn picture(title: String, meaning: &str, example: &Example) -> Cycle {
    let (cards, links) = if example.cycle.is_empty() { (cards(example), Vec::new()) } else { around(example) };
    let closing = match example.cycle.is_empty() {
        true => example.story.join(" "),
        false => example.story.last().cloned().unwrap_or_default(),
    };
    Cycle { title, meaning: sentence(meaning), cards, links, closing }
}

fn sentence(meaning: &str) -> String {
    let mut letters = meaning.chars();
    letters.next().map_or_else(String::new, |first| format!("{}{}.", first.to_uppercase(), letters.as_str()))
}

fn cards(example: &Example) -> Vec<Card> {
    let card = |one: &super::report::Participant| Card {
        name: one.name.to_string(),
        about: format!("process {}, line {}, {}", one.process, one.line, one.outcome),
        text: one.operations.clone(),
    };
    example.transactions.iter().map(card).collect()
}

/// The transactions of a cycle in its order, and why each came before the next.
fn around(example: &Example) -> (Vec<Card>, Vec<(String, String)>) {
    let all = cards(example);
    let place = |step: &super::report::Step| example.transactions.iter().position(|one| one.name == step.from);
    let cards = example.cycle.iter().filter_map(place).map(|place| all[place].clone()).collect();
    // The sentences end with the name of the arrow, which the picture shows apart.
    let link = |(step, sentence): (&super::report::Step, &String)| {
        let word = step.why.word();
        (word.to_owned(), sentence.strip_suffix(&format!(": {word}")).unwrap_or(sentence).to_owned())
    };
    (cards, example.cycle.iter().zip(&example.story).map(link).collect())
}
