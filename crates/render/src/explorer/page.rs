//! The page: its modules, its styles, and the runs that it shows.

use super::block;
use super::extent::Extent;
use crate::html::{Module, Page};
use faultlab_core::engine::trace::Trace;
use faultlab_report::states::States;
use std::ops::Deref;

#[derive(Clone, Copy)]
pub struct Shown<'a> {
    pub trace: &'a Trace,
    /// The states of the nodes. Read only when everything else is written, so that recording them can take until then.
    pub states: &'a dyn Deref<Target = States>,
    /// How much of it to show.
    pub extent: Extent,
    /// What to look for.
    pub about: &'a str,
    /// The judgement, as `summary.json` has it. A list of `variants` beside it, each with a `name` and a `page`, becomes links.
    /// `logs` are lines with their nanoseconds and nodes, such as `[[5, "n0", "ready"]]`.
    /// With a [`graph`](super::graph_data) beside it, the page opens on that; with the `story` of a scenario, on the story.
    pub summary: &'a serde_json::Value,
}

/// Modules by their paths, with their texts.
macro_rules! modules {
    ($($path:literal),* $(,)?) => {
        [$(($path, include_str!(concat!("page/", $path)))),*]
    };
}

/// The modules of the page, each after all that it imports.
const MODULES: &[Module] = &modules![
    "run/kinds.js",
    "run/numbers.js",
    "text/gettext.js",
    "text/strings.js",
    "run/bytes.js",
    "run/load.js",
    "run/decode.js",
    "run/causality.js",
    "run/steps.js",
    "run/messages.js",
    "run/lanes.js",
    "run/states.js",
    "run/differ.js",
    "run/words.js",
    "run/blame.js",
    "run/filter.js",
    "run/families.js",
    "run/spans.js",
    "run/model.js",
    "view/stretch.js",
    "view/store.js",
    "view/hash.js",
    "view/scale.js",
    "view/layout.js",
    "view/colours.js",
    "draw/canvas.js",
    "draw/spans.js",
    "draw/frame.js",
    "draw/crowds.js",
    "draw/bands.js",
    "draw/arrows.js",
    "draw/events.js",
    "draw/diagram.js",
    "draw/brush.js",
    "draw/overview.js",
    "draw/series.js",
    "draw/charts.js",
    "graph/elements.js",
    "panel/dom.js",
    "panel/nodes.js",
    "panel/flight.js",
    "panel/event.js",
    "panel/table.js",
    "panel/cards.js",
    "panel/run.js",
    "panel/waterfall.js",
    "panel/filters.js",
    "panel/logs.js",
    "panel/legend.js",
    "panel/toolbar.js",
    "panel/help.js",
    "graph/data.js",
    "graph/words.js",
    "graph/picture.js",
    "graph/charts.js",
    "graph/view.js",
    "cluster/narration.js",
    "cluster/scene.js",
    "cluster/chronicle.js",
    "cluster/story/moments.js",
    "cluster/story/guide.js",
    "cluster/player.js",
    "cluster/geometry.js",
    "cluster/pen.js",
    "cluster/ring.js",
    "cluster/calls.js",
    "cluster/stage.js",
    "cluster/controls.js",
    "cluster/pictures/logs.js",
    "cluster/pictures/slots.js",
    "cluster/pictures/drawing.js",
    "cluster/pictures/tables.js",
    "cluster/pictures/service.js",
    "cluster/side.js",
    "cluster/view.js",
    "app/views.js",
    "app/keys.js",
    "app/pointer.js",
    "app/skeleton.js",
    "app/walk.js",
    "app/page.js",
    "app/main.js",
];

const STYLES: &[&str] = &[
    include_str!("page/page.css"),
    include_str!("page/graph/graph.css"),
    include_str!("page/cluster/cluster.css"),
    include_str!("page/cluster/story/story.css"),
];
const WITHOUT_SCRIPT: &str = "This page draws the run with JavaScript, which is switched off. The same run in other forms lies beside this file: trace.jsonl, summary.json and charts.";

pub fn page(run: &Shown) -> String {
    assemble(&run.trace.header.title, &[run])
}

/// The page of two runs on the same axis of time.
pub fn compare(left: &Shown, right: &Shown) -> String {
    let (one, other) = (&left.trace.header.title, &right.trace.header.title);
    let title = if one == other { one.clone() } else { format!("{one} | {other}") };
    assemble(&title, &[left, right])
}

fn assemble(title: &str, runs: &[&Shown]) -> String {
    let blocks: Vec<Vec<u8>> = runs.iter().map(|run| block::encode(run)).collect();
    Page { title, styles: STYLES, modules: MODULES, without_script: WITHOUT_SCRIPT, blocks: &blocks }.assemble()
}
