//! What a check found and covered, for people and for programs.

use crate::layout::{FACT, fact, wrapped};
use crate::numbers::{count, thousands};
use crate::output::{BOLD, styled};
use crate::{Context, text};
use faultlab_check::Verdict;
use faultlab_check::exhaustive::{Coverage, Ending};
use faultlab_scenario::{AnyScenario, CheckReport, CheckStage, Counterexample};
use std::path::{Path, PathBuf};

/// A check that is over.
pub(super) struct Checked<'a> {
    pub(super) cx: &'a Context,
    pub(super) path: &'a Path,
    pub(super) scenario: &'a dyn AnyScenario,
    pub(super) report: &'a CheckReport,
    /// What stopped it.
    pub(super) limit: Option<&'static str>,
    /// The counterexample and its page.
    pub(super) files: Option<&'a (PathBuf, String)>,
}

fn paragraph(name: &str, text: &str) -> String {
    fact(name, &wrapped(text, FACT))
}

impl Checked<'_> {
    pub(super) fn text(&self, verbose: bool) -> String {
        let title = styled(BOLD, self.scenario.title());
        let mut out = format!("{title}\n\n{}", self.stages());
        out += &paragraph("Bounds", &self.report.bounds.join(", "));
        out += &paragraph("Operations", &self.operations());
        if !self.scenario.faults().is_empty() || self.scenario.document().0.contains_key("nemesis") {
            out += &paragraph("", "The faults of the file play no part: [check] says what may go wrong.");
        }
        out += &paragraph("States", &self.states());
        out += &match &self.report.counterexample {
            Some(found) => self.violation(found),
            None => self.coverage(verbose),
        };
        format!("{out}\n{}: {}\n", text::verdict(self.report.verdict), self.conclusion())
    }

    /// A line for each search, if the bounds were raised.
    fn stages(&self) -> String {
        let mut out = String::new();
        for CheckStage { bounds, states, ending, .. } in &self.report.stages {
            let states = thousands(*states);
            let result = match ending {
                Ending::Complete => format!("all {states} states"),
                Ending::Violation => "a violation".to_owned(),
                _ => format!("not finished after {states} states"),
            };
            out += &paragraph(if out.is_empty() { "Searches" } else { "" }, &format!("{bounds}: {result}"));
        }
        out
    }

    /// A counterexample shows its own operations.
    fn operations(&self) -> String {
        if self.report.counterexample.is_some() {
            return String::new();
        }
        let list = self.report.operations.join(", ");
        match self.report.operations_seed {
            Some(seed) => {
                format!("{list}. Seed {seed} drew these, and no others are covered: choose them with [[operation]]")
            }
            None => list,
        }
    }

    fn states(&self) -> String {
        let explored = &self.report.explored;
        let (states, depth) = (thousands(explored.progress.states), explored.progress.depth);
        match explored.ending {
            Ending::Complete => format!("all {states}, to depth {depth}"),
            Ending::Violation => format!("{states} until the violation"),
            _ if explored.progress.states == 0 => {
                "none: not all nodes had started. If they start with many random choices, lower `choices`".into()
            }
            _ => {
                let whole =
                    explored.whole_to_depth.map(|depth| format!("; all runs of up to {}", count(depth.into(), "step")));
                let open = thousands(explored.progress.open);
                format!("{states} to depth {depth}, of which {open} were not continued{}", whole.unwrap_or_default())
            }
        }
    }

    fn violation(&self, found: &Counterexample) -> String {
        let mut out = paragraph("Violated", &format!("{}: {}", found.property, found.seen));
        // The counterexample has the settings of the file without its faults.
        let run = faultlab_scenario::load(&self.cx.patterns, "the counterexample", &found.document.text(&[]));
        for weak in run.iter().flat_map(|run| run.blamed_settings(found.property)) {
            out += &paragraph("Setting", &weak.sentences("this property"));
        }
        out += &format!("\n{found}");
        if let Some((place, page)) = self.files {
            let card = place.with_file_name(crate::run::CARDS);
            out += &format!("\n{}{}", fact("Why", &card.display().to_string()), fact("Details", page));
            out += &fact("Replay", &text::replay_written(self.cx, place));
        }
        out
    }

    fn coverage(&self, verbose: bool) -> String {
        use Coverage::{EveryRun, EveryStep, FinalStates, Ignored, NeverReached, NotChecked, Reached, Undecided};
        let (explored, mut out) = (&self.report.explored, String::new());
        for kind in [EveryRun, EveryStep, FinalStates, Reached, NeverReached, Undecided, NotChecked, Ignored] {
            let of_kind = explored.properties.iter().filter(|(_, coverage)| *coverage == kind);
            let names: Vec<&str> = of_kind.map(|(claim, _)| claim.name).collect();
            let said = match kind {
                EveryRun | EveryStep | FinalStates if explored.ending != Ending::Complete => "held so far".to_owned(),
                _ => kind.to_string(),
            };
            let listed = verbose || matches!(kind, NeverReached | Undecided | NotChecked);
            let list = if listed { format!(": {}", names.join(", ")) } else { String::new() };
            if !names.is_empty() {
                out += &paragraph(
                    if out.is_empty() { "Properties" } else { "" },
                    &format!("{} {said}{list}", names.len()),
                );
            }
        }
        if explored.properties.iter().any(|(_, coverage)| *coverage == EveryStep) {
            out += &paragraph(
                "",
                "A check has no fault-free periods. What a property demands only in them is not checked.",
            );
        }
        let timer =
            |(name, fired): &(String, bool)| if *fired { name.clone() } else { format!("{name} (never fired)") };
        out + &paragraph("Timers", &explored.timers.iter().map(timer).collect::<Vec<_>>().join(", "))
    }

    fn conclusion(&self) -> String {
        if let Some(found) = &self.report.counterexample {
            let steps = count(found.repeats_after.unwrap_or(found.steps.len()) as u64, "step");
            let shorter = if found.is_shortest { "" } else { "; a shorter run may exist" };
            return format!("{} is violated after {steps}{shorter}", found.property);
        }
        if !self.report.not_checked.is_empty() {
            let names = self.report.not_checked.join(", ");
            return format!(
                "{names} was not checked: it needs a fault-free period or the end of a run; use `faultlab sweep`"
            );
        }
        let is_raised = !self.report.stages.is_empty();
        match (self.report.verdict, self.stopped_by()) {
            (Verdict::Pass, _) => {
                let bounds = if is_raised { "the finished searches" } else { "the bounds" };
                let operations = if self.report.operations.is_empty() { "" } else { ", with these operations" };
                format!("no property is violated in any state within {bounds}{operations}")
            }
            (_, Some(limit)) if is_raised => {
                format!("{limit} stopped the search too early; allow more, use fewer nodes, or write [check]")
            }
            (_, Some(limit)) => format!("{limit} stopped the search; allow more, or tighten [check]"),
            (_, None) => "a property never happened or is undecided; widen [check], or name it in `ignores`".into(),
        }
    }

    pub(super) fn stopped_by(&self) -> Option<&'static str> {
        match self.report.stages.last().map_or(self.report.explored.ending, |stage| stage.ending) {
            Ending::Depth => Some("--depth"),
            Ending::Stopped => self.limit.or(Some("the number of states")),
            _ => None,
        }
    }
}
