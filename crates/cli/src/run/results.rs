//! The files that a run leaves. They belong together: what an earlier run left under these names never stays beside them.

use crate::charts::{formats, undrawable, warn_of_letters};
use crate::files::Batch;
use crate::{Context, Result, programs, text};
use faultlab_history::history;
use faultlab_render::charts;
use faultlab_report::jsonl;
use faultlab_scenario::{AnyScenario, RunReport};
use std::path::Path;

/// The page that shows the run.
pub(super) const PAGE: &str = "report.html";

/// The file that tells how each property broke.
pub(crate) const CARDS: &str = "failure.txt";

/// Every file that a run may leave.
pub(super) const NAMES: [&str; 23] = [
    "summary.json",
    "story.txt",
    "nodes.log",
    "tape.jsonl",
    PAGE,
    CARDS,
    "history.jsonl",
    "trace.jsonl",
    "drawing.json",
    "charts/drawing.svg",
    "charts/drawing.png",
    "charts/graph.svg",
    "charts/graph.png",
    "charts/timeline.svg",
    "charts/timeline.png",
    "charts/performance.svg",
    "charts/performance.png",
    "charts/messages.svg",
    "charts/messages.png",
    "charts/gauges.svg",
    "charts/gauges.png",
    "charts/variants.svg",
    "charts/variants.png",
];

/// Writes everything that a run leaves. The page takes as long as all the rest, so it is made meanwhile.
pub(super) fn write(
    cx: &Context,
    scenario: &dyn AnyScenario,
    report: &RunReport,
    page: impl FnOnce() -> Option<String> + Send,
    folder: &Path,
    replay: &str,
    png: bool,
) -> Result<()> {
    let mut batch = Batch::new(cx, folder)?;
    NAMES.iter().for_each(|name| batch.without(name));
    std::thread::scope(|scope| {
        let page = scope.spawn(page);
        write_rest(cx, scenario, report, &mut batch, replay, png)?;
        programs::add_files(scenario, &mut batch)?;
        match page.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)) {
            Some(page) => batch.put(PAGE, &page),
            None => Ok(()),
        }
    })?;
    batch.finish()
}

fn write_rest(
    cx: &Context,
    scenario: &dyn AnyScenario,
    report: &RunReport,
    batch: &mut Batch,
    replay: &str,
    png: bool,
) -> Result<()> {
    #[derive(serde::Serialize)]
    struct Summary<D> {
        #[serde(flatten)]
        data: D,
        #[serde(skip_serializing_if = "Vec::is_empty")]
        programs: Vec<programs::Described>,
    }

    let data = text::Json::of(cx, scenario, report);
    let summary = crate::json::pretty(&Summary { data, programs: programs::describe(scenario) });
    batch.put("summary.json", &summary)?;
    if !report.failures.is_empty() {
        let cards: Vec<String> =
            report.failures.iter().map(|failure| text::card(cx, scenario, report, failure, replay)).collect();
        batch.put(CARDS, cards.join("\n"))?;
    }
    if let Some(history) = report.history.as_ref().filter(|history| history.events > 0) {
        batch.add("history.jsonl", |file| history::jsonl::write(history, file))?;
    }
    let Some(trace) = &report.trace else { return Ok(()) };
    batch.add("trace.jsonl", |file| jsonl::write(trace, file))?;
    // A narration alone needs the player, which is in the page.
    let drawing = report.drawing().filter(|drawing| !drawing.panels.is_empty());
    if let Some(drawing) = drawing {
        batch.put("drawing.json", serde_json::to_vec(drawing).expect("a drawing is plain data"))?;
    }
    if png {
        let names = trace.header.nodes.iter().map(|node| node.name.as_str());
        warn_of_letters(&names.chain([report.title.as_str()]).collect::<String>());
    }
    for format in formats(png) {
        let charts = match report.graph() {
            Some(graph) => charts::draw_services(trace, graph, &report.stats.series, format),
            None => charts::draw(trace, format),
        };
        let own = drawing.map(|drawing| charts::draw_drawing(trace, drawing, format)).transpose();
        let own = own.map_err(undrawable)?;
        for chart in charts.map_err(undrawable)?.into_iter().chain(own) {
            let name = format!("charts/{}.{}", chart.name, format.extension());
            batch.put(&name, &chart.bytes)?;
        }
    }
    Ok(())
}
