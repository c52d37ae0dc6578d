//! The result of a run.

use faultlab_core::engine::text::templates;
use faultlab_render::explorer;
use faultlab_report::graph::{CallGraph, GraphSummary};
use faultlab_scenario::{AnyScenario, RunReport, Summary, WeakSetting};
use serde_json::{Value, json};

/// What `summary.json` holds.
#[derive(serde::Serialize)]
pub struct Data<'r> {
    #[serde(flatten)]
    summary: Summary,
    #[serde(flatten)]
    graph: Option<GraphSummary<'r>>,
    /// How CSV files were read.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    files_read: Vec<&'r str>,
    /// What weakens the verdict.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    warnings: Vec<&'r str>,
}

impl<'r> Data<'r> {
    /// The run of a pattern that has these self-checks.
    pub fn of(report: &'r RunReport, self_checks: &[&str]) -> Self {
        let of_files = report.stats.remarks().iter().filter(|remark| remark.is_of_file);
        Self {
            summary: Summary::with_purposes(report, self_checks),
            graph: report.graph().map(CallGraph::summary),
            files_read: of_files.map(|remark| &*remark.text).collect(),
            warnings: report.stats.note_texts().collect(),
        }
    }

    /// The same with what the run explorer needs to draw the call graph and the pattern's picture.
    pub fn for_explorer(&self, report: &RunReport) -> Value {
        let mut summary = serde_json::to_value(self).expect("a summary is plain data");
        if let Some(graph) = report.graph() {
            summary["graph"] = explorer::graph_data(graph);
        }
        if let Some(drawing) = report.drawing() {
            summary["drawing"] = serde_json::to_value(drawing).expect("a drawing is plain data");
        }
        summary["templates"] = json!(templates(report.texts()));
        summary
    }
}

/// Adds to the summary [for the explorer](Data::for_explorer) the story of a scenario, and the settings that are to blame.
pub fn explain(summary: &mut Value, scenario: &dyn AnyScenario, report: &RunReport) {
    if let Some(story) = scenario.story_in(report) {
        summary["story"] = serde_json::to_value(story).expect("a story is plain data");
    }
    // The blame is about the scenario's own seed.
    if report.seed != scenario.seed() {
        return;
    }
    let mut texts = Vec::new();
    for property in summary["properties"].as_array_mut().into_iter().flatten() {
        let is_violated = |name: &&str| report.violations().any(|(violated, _)| violated == *name);
        let blamed = property["name"].as_str().filter(is_violated).map(|name| scenario.blamed_settings(name));
        if let Some(blamed) = blamed.filter(|blamed| !blamed.is_empty()) {
            property["weak_settings"] = json!(blamed);
            texts.extend(blamed.into_iter().flat_map(WeakSetting::texts));
        }
    }
    summary["templates"].as_array_mut().expect("it is a list").extend(templates(&texts).iter().map(|tree| json!(tree)));
}
