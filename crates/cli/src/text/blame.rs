//! Whose fault it is when a self-check breaks.

use crate::Context;
use crate::layout::wrapped;
use faultlab_report::failure::Failure;
use faultlab_scenario::{AnyScenario, Purpose, RunReport};

/// What it means that this property broke, if it is a self-check. A planted bug, a weak setting or `violates` explains it well enough.
pub(crate) fn blame(cx: &Context, scenario: &dyn AnyScenario, report: &RunReport, name: &str) -> Option<String> {
    let property = report.properties.iter().find(|property| property.judged.claim.name == name)?;
    let is_self_check = super::purpose(cx, report, property) == Purpose::SelfCheck;
    let is_expected = report.violates.iter().any(|violated| violated == name);
    if !is_self_check || is_expected || has_planted_bug(scenario) {
        return None;
    }
    if !scenario.blamed_settings(name).is_empty() {
        return None;
    }
    Some(match cx.is_own(report.pattern) {
        true => format!("{name} is a self-check, so this is a bug in the pattern `{}`.", report.pattern),
        false => {
            format!("{name} is a self-check, so this is a bug in Faultlab. Please report it with the scenario file.")
        }
    })
}

fn has_planted_bug(scenario: &dyn AnyScenario) -> bool {
    scenario.document().0.get("config").is_some_and(|config| config.get("bug").is_some())
}

/// The card of a failure, with its [`blame`]; `replay` is the command that shows it again.
pub(crate) fn card(
    cx: &Context,
    scenario: &dyn AnyScenario,
    report: &RunReport,
    failure: &Failure,
    replay: &str,
) -> String {
    let card = scenario.card(failure, replay);
    let Some(blame) = blame(cx, scenario, report, failure.property) else { return card };
    let (head, body) = card.split_once('\n').unwrap_or((&card, ""));
    format!("{head}\n  {}\n{body}", wrapped(&blame, "  "))
}
