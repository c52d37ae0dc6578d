//! The result of judging a history.

use faultlab_check::Verdict;
use faultlab_history::judgement::{Assessment, Criterion, Judged, Request, Subject};
use schemars::JsonSchema;
use serde::Serialize;
use serde_json::{Value, json};

/// The verdict on a file. `detail` has everything; what scripts ask most stands beside it.
#[derive(Serialize, JsonSchema)]
pub struct JudgeSummary<'a> {
    file: &'a str,
    model: &'a str,
    operations: usize,
    keys: Option<usize>,
    verdict: &'static str,
    anomaly: Value,
    levels: Levels<'a>,
    culprits: Value,
    headline: &'a str,
    detail: &'a Value,
}

#[derive(Serialize, JsonSchema)]
struct Levels<'a> {
    asked: Option<&'a str>,
    ruled_out: Value,
}

pub fn summary<'a>(file: &'a str, assessment: &'a Assessment, request: &'a Request) -> JudgeSummary<'a> {
    let Judged { model, operations, judgement } = &assessment.judged;
    let word = if judgement.verdict == Verdict::Fail { "violation" } else { judgement.verdict.word() };
    let criterion = Subject::named(model).map(|subject| subject.criterion);
    let asked = match criterion {
        Some(Criterion::Isolation) => Some(request.level()),
        Some(Criterion::Consistency) => Some(request.consistency.name()),
        _ => None,
    };
    let detail = &judgement.detail;
    let (worst, culprit) = (&detail["anomalies"][0], &detail["culprit"]);
    let (anomaly, ruled_out, culprits) = match judgement.verdict {
        _ if worst.is_object() => {
            (worst["anomaly"].clone(), detail["ruled_out"].clone(), worst["examples"][0]["transactions"].clone())
        }
        Verdict::Fail => {
            let name = detail["guarantee"].as_str().or(detail["anomaly"].as_str());
            let name = name.map_or(format!("not {}", asked.unwrap_or(model)), str::to_owned);
            (name.into(), json!(asked.as_slice()), if culprit.is_null() { json!([]) } else { json!([culprit]) })
        }
        _ => (Value::Null, json!([]), json!([])),
    };
    JudgeSummary {
        file,
        model,
        operations: *operations,
        keys: assessment.keys,
        verdict: word,
        anomaly,
        levels: Levels { asked, ruled_out },
        culprits,
        headline: &judgement.headline,
        detail,
    }
}
