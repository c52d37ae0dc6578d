//! Pictures of a run.
//!
//! Each answers one question: `timeline` (who was what, and what was broken meanwhile), `performance` (what did the
//! clients notice), `messages` (what became of what was sent) and, where a pattern has gauges, `gauges` (how did they stand).
//! A run of services has `graph` as well (which service was the cause), and `drawing` is a pattern's own picture.
//!
//! A chart is first composed as a `Picture`, a plain list of shapes at whole pixels, and only then handed to
//! a drawing library. Composing is therefore the same for every format, and the tests can ask of the list what they
//! could never ask of pixels: whether two texts overlap, and whether everything lies on the sheet.
//!
//! The pictures must be readable without colour. Colours differ in lightness, whatever is bad is hatched as well, and
//! segments carry their name where it fits. They must also stay readable when a run is not: names are shortened,
//! labels are left out when there is no room for them, and bars thinner than a pixel are merged.
//!
//! Nothing depends on the fonts of the machine: texts are measured with an embedded font, which the bitmaps also show.
//! SVG files ask for the viewer's own `sans-serif`, which is rarely wider. Letters outside Latin, Greek and the usual
//! signs appear as boxes in bitmaps; in SVG files they do not.

mod bands;
mod capacity;
mod curves;
mod cycle;
mod drawing;
mod faults;
mod gauges;
mod graph;
mod lanes;
mod laws;
mod messages;
mod nemesis;
pub(crate) mod palette;
mod performance;
pub(crate) mod picture;
mod pieces;
mod render;
mod scale;
mod sheet;
mod sweep;
#[cfg(test)]
mod tests;
mod variants;

pub use capacity::{Capacity, Objective, Probes};
pub use curves::{Curve, Curves, Known, Place};
pub use laws::{Law, Laws, Point};
pub use sweep::{Rate, Rates, Spread, Spreads};
pub use variants::Course;

use crate::disturbances::{Disturbance, disturbances};
use faultlab_core::engine::metrics::Series;
use faultlab_core::engine::trace::Trace;
use faultlab_history::history::Incident;
use faultlab_history::story::Picture as Found;
use faultlab_report::drawing::Drawing;
use faultlab_report::graph::CallGraph;
use faultlab_report::timeline::{FaultSpan, Timeline};

/// What a chart is written as.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Format {
    /// Text that scales, for pages.
    Svg,
    /// Pixels, two for each unit of the SVG, for everything else.
    Png,
}

impl Format {
    /// The ending of the file's name.
    pub fn extension(self) -> &'static str {
        match self {
            Self::Svg => "svg",
            Self::Png => "png",
        }
    }
}

/// A finished picture.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Chart {
    /// Its name, which is the file's name without the ending.
    pub name: &'static str,
    pub bytes: Vec<u8>,
}

/// A picture could not be drawn. No trace leads here; only a broken drawing library or a machine without memory can.
#[derive(Debug, thiserror::Error)]
pub enum ChartError {
    /// The drawing library refused.
    #[error("the picture `{chart}` could not be drawn: {reason}")]
    Draw {
        chart: &'static str,
        /// What the library said.
        reason: String,
    },
    /// The embedded font could not be read.
    #[error("the embedded font could not be read")]
    Font,
}

/// Draws every picture of a run.
pub fn draw(trace: &Trace, format: Format) -> Result<Vec<Chart>, ChartError> {
    picture::register_fonts()?;
    render_all(&compose(trace), format)
}

/// Draws every picture of a run of services, with its call graph. `series` has the operations of the whole run, so that `performance`
/// and `gauges` cover all of it even if the trace is cut.
pub fn draw_services(
    trace: &Trace,
    graph: &CallGraph,
    series: &Series,
    format: Format,
) -> Result<Vec<Chart>, ChartError> {
    picture::register_fonts()?;
    render_all(&compose_services(trace, graph, series), format)
}

/// Draws a pattern's own picture of a run.
pub fn draw_drawing(trace: &Trace, drawing: &Drawing, format: Format) -> Result<Chart, ChartError> {
    picture::register_fonts()?;
    let picture = drawing::compose(trace, &Timeline::of(trace), drawing);
    Ok(Chart { name: "drawing", bytes: render::render("drawing", &picture, format)? })
}

fn render_all(pictures: &[(&'static str, picture::Picture)], format: Format) -> Result<Vec<Chart>, ChartError> {
    let render = |(name, picture): &(&'static str, picture::Picture)| {
        Ok(Chart { name, bytes: render::render(name, picture, format)? })
    };
    pictures.iter().map(render).collect()
}

/// The letters of a text that charts of pixels cannot show, each once; those of vectors leave letters to their viewer.
pub fn missing_letters(text: &str) -> String {
    picture::missing_letters(text)
}

/// Draws a violation, with what a nemesis did meanwhile.
pub fn draw_violation_during(found: &Found, nemesis: &[Incident], format: Format) -> Result<Chart, ChartError> {
    picture::register_fonts()?;
    let picture = compose_violation(found, &disturbances(nemesis));
    Ok(Chart { name: "violation", bytes: render::render("violation", &picture, format)? })
}

fn compose_violation(found: &Found, nemesis: &[Disturbance]) -> picture::Picture {
    match found {
        Found::Lanes(story) => lanes::compose(story, nemesis),
        Found::Circle(cycle) => cycle::compose(cycle),
    }
}

/// Draws how the objectives of a scenario fare as one setting changes.
pub fn draw_capacity(capacity: &Capacity, format: Format) -> Result<Chart, ChartError> {
    picture::register_fonts()?;
    Ok(Chart { name: "capacity", bytes: render::render("capacity", &capacity::compose(capacity), format)? })
}

/// Draws the runs of a file and its variants over each other.
pub fn draw_variants(title: &str, origin: &str, courses: &[Course], format: Format) -> Result<Chart, ChartError> {
    picture::register_fonts()?;
    let picture = variants::compose(title, origin, courses);
    Ok(Chart { name: "variants", bytes: render::render("variants", &picture, format)? })
}

pub fn draw_curves(curves: &Curves, format: Format) -> Result<Chart, ChartError> {
    picture::register_fonts()?;
    Ok(Chart { name: "curves", bytes: render::render("curves", &curves::compose(curves), format)? })
}

/// Draws formulas, and what was measured.
pub fn draw_laws(laws: &Laws, format: Format) -> Result<Chart, ChartError> {
    picture::register_fonts()?;
    Ok(Chart { name: "laws", bytes: render::render("laws", &laws::compose(laws), format)? })
}

/// Draws how often several things happen.
pub fn draw_rates(rates: &Rates, format: Format) -> Result<Chart, ChartError> {
    picture::register_fonts()?;
    Ok(Chart { name: "rates", bytes: render::render("rates", &sweep::compose_rates(rates), format)? })
}

/// Draws how several measures are spread.
pub fn draw_spreads(spreads: &Spreads, format: Format) -> Result<Chart, ChartError> {
    picture::register_fonts()?;
    Ok(Chart { name: "spreads", bytes: render::render("spreads", &sweep::compose_spreads(spreads), format)? })
}

/// Every picture of a run by its name, not yet drawn.
fn compose(trace: &Trace) -> Vec<(&'static str, picture::Picture)> {
    let timeline = Timeline::of(trace);
    let pictures = [
        ("timeline", Some(bands::compose(trace, &timeline))),
        ("performance", Some(performance::compose(trace, &timeline, performance::series(&timeline)))),
        ("messages", Some(messages::compose(trace, &timeline))),
        ("gauges", gauges::compose(trace, &timeline, &[])),
    ];
    pictures.into_iter().filter_map(|(name, picture)| Some((name, picture?))).collect()
}

/// The same for a run of services.
fn compose_services(trace: &Trace, graph: &CallGraph, series: &Series) -> Vec<(&'static str, picture::Picture)> {
    let mut timeline = Timeline::of(trace);
    let mut pictures = vec![
        ("graph", graph::compose(trace, graph)),
        ("timeline", bands::compose(trace, &timeline)),
        ("messages", messages::compose(trace, &timeline)),
    ];
    let is_cut = trace.left_out > 0;
    let series = if is_cut { series.clone() } else { performance::series(&timeline) };
    if is_cut {
        // The other charts need no records, except for roles and faults.
        timeline.lines.iter_mut().for_each(|line| line.roles.clear());
        timeline.cut = (graph.end < timeline.end).then_some(graph.end);
        let faults = (0..).zip(&graph.faults);
        timeline.faults = faults
            .map(|(fault, (text, during))| FaultSpan { fault, text, groups: &[], ends: &[], during: *during })
            .collect();
    }
    let first: Vec<&str> = graph.ranking().into_iter().map(|place| graph.nodes[place].name.as_str()).collect();
    pictures.push(("performance", performance::compose(trace, &timeline, series)));
    pictures.extend(gauges::compose(trace, &timeline, &first).map(|picture| ("gauges", picture)));
    pictures
}
