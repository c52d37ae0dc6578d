//! Words a judge's finding for the author of a node: what to do, and whether Maelstrom would have let it pass.

use super::evidence::is_refusal;
use crate::workload::{Audience, Kind};
use faultlab_check::Verdict;
use faultlab_core::engine::trace::Outcome;
use faultlab_history::history::{Datum, History};
use faultlab_history::judgement::{Judgement, Request, Subject};
use faultlab_history::workloads::growing_set;

/// Ends the message of a rule that only Faultlab has.
pub(super) const STRICTER: &str = "; Maelstrom does not check this";

/// The message for a history that failed.
pub(super) fn failure(kind: Kind, history: &History, judgement: &Judgement, audience: Audience) -> String {
    // The judges advise `--initial`, an option of `faultlab judge`. The protocol leaves no such choice.
    let advice = [("; it passes if registers begin with", "null"), (" It passes with `--initial", "error 20")];
    for (option, cure) in advice {
        if let Some((finding, rest)) = judgement.headline.split_once(option) {
            let finding = finding.trim_end_matches('.');
            let value = rest.rsplit("--initial ").next().unwrap_or(rest).trim().trim_end_matches(['`', '.']);
            return format!(
                "{finding}; a key that was never written reads as {value}, and the protocol demands {cure}"
            );
        }
    }
    if audience != Audience::Maelstrom {
        return judgement.headline.to_string();
    }
    match leniency(kind, history, judgement) {
        Some(note) => format!("{}{note}", judgement.headline.trim_end_matches('.')),
        None => judgement.headline.to_string(),
    }
}

/// Why Maelstrom would not report this finding.
fn leniency(kind: Kind, history: &History, judgement: &Judgement) -> Option<&'static str> {
    match (kind, judgement.detail["anomaly"].as_str()) {
        (Kind::Broadcast | Kind::GSet, Some("duplicated" | "unexpected" | "failed")) => Some(STRICTER),
        (Kind::Broadcast | Kind::GSet, Some("lost")) => {
            let passes = growing_set::judge(history).ok()?.verdict == Verdict::Pass;
            passes.then_some("; Maelstrom looks only at the very last read, which has it")
        }
        (Kind::LinKv, _) => {
            let lenient = Subject::named("cas-register")?.judge(&without_errors(history), &Request::default()).ok()?;
            (lenient.verdict == Verdict::Pass)
                .then_some("; Maelstrom does not check that the errors 20 and 22 are true")
        }
        _ => None,
    }
}

/// A history of registers as Maelstrom records it, where an error says nothing about the value.
fn without_errors(history: &History) -> History {
    let mut lenient = history.clone();
    for operation in &mut lenient.operations {
        let is_read = history.function(operation) == "read";
        let is_refused = is_refusal(history, operation);
        if let Some(end) = operation.completion.as_mut().filter(|end| is_refused || is_read && end.value == Datum::Nil)
        {
            end.outcome = Outcome::Failed;
        }
    }
    lenient
}
