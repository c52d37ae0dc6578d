//! The chart `graph`: the services and their calls at the worst moment of the run.

use super::palette::{AXIS, Colour, INK, NINETY_NINE, QUIET, WHITE, WRONG};
use super::picture::{Anchor, Area, Picture, Type};
use super::sheet::{self, Key, MARGIN, WIDTH};
use crate::graph::{BOX, Layout, Tone, caption};
use faultlab_core::engine::trace::Trace;
use faultlab_report::graph::CallGraph;
use faultlab_report::words::seconds;

/// More causes would push the graph out of sight.
const CAUSES: usize = 3;
const AFFECTED: Colour = Colour(255, 240, 200);
const TROUBLE: Colour = Colour(251, 225, 227);

pub(super) fn compose(trace: &Trace, graph: &CallGraph) -> Picture {
    let slice = graph.worst_slice();
    let shows = format!("the calls from {} to {}", seconds(graph.start_of(slice)), seconds(graph.start_of(slice + 1)));
    let (mut picture, mut top) = sheet::titled(trace, &shows);
    for cause in graph.causes.iter().take(CAUSES) {
        // The embedded font has no arrow.
        let text = cause.text.replace('→', ">");
        top = sheet::paragraph(&mut picture, (MARGIN, top + 8), &text, Type::bold(13, WRONG), WIDTH - 2 * MARGIN);
    }
    let keys = [
        (Key::Fill(WRONG), "cause"),
        (Key::Fill(TROUBLE), "in trouble, with little harm"),
        (Key::Fill(AFFECTED), "affected by another"),
        (Key::Line(WRONG, 3), "requests fail"),
        (Key::Line(AXIS, 1), "requests succeed"),
    ];
    let top = sheet::legend(&mut picture, top, keys.map(|(key, text)| (key, text.to_owned())).into());
    let layout = Layout::of(graph);
    picture.width = picture.width.max(layout.width + 2 * MARGIN);
    let left = (picture.width - layout.width) / 2;
    let moved = |(x, y): &(i32, i32)| (x + left, y + top);
    // Calls that fail lie above the others.
    for fails in [false, true] {
        let calls = graph.calls.iter().zip(&layout.routes);
        for (_, route) in calls.filter(|(call, _)| fails == (call.slices[slice].failed_requests > 0)) {
            draw_call(&mut picture, route.iter().map(moved).collect(), fails);
        }
    }
    for (node, (x, y)) in layout.corners.iter().map(moved).enumerate() {
        draw_service(&mut picture, Area::new(x, y, x + BOX.0, y + BOX.1), graph, node, slice);
    }
    sheet::finish(picture, top + layout.height)
}

fn draw_call(picture: &mut Picture, mut points: Vec<(i32, i32)>, fails: bool) {
    let [.., (before, _), (x, y)] = points[..] else { return };
    let (colour, width) = if fails { (WRONG, 3) } else { (AXIS, 1) };
    // The line ends level, at the base of its arrow.
    let base = x - 8 * (x - before).signum();
    points.pop();
    points.push((base, y));
    picture.path(points, colour, width);
    picture.polygon(vec![(x, y), (base, y - 4), (base, y + 4)], colour);
}

fn draw_service(picture: &mut Picture, area: Area, graph: &CallGraph, node: usize, slice: usize) {
    let (ground, border, below) = match Tone::of(graph, node, slice) {
        Tone::Healthy => (WHITE, AXIS, Type::plain(12, QUIET)),
        Tone::Affected => (AFFECTED, NINETY_NINE, Type::plain(12, INK)),
        Tone::Trouble => (TROUBLE, WRONG, Type::bold(12, WRONG)),
        Tone::Cause => (WRONG, WRONG, Type::bold(12, WHITE)),
    };
    picture.fill(area, ground);
    picture.frame(area, border);
    let name = Type::bold(13, ground.ink());
    let (x, y) = area.middle();
    picture.text((x, y - 8), &name.fit(&graph.nodes[node].name, BOX.0 - 12), Anchor::Middle, name);
    picture.text((x, y + 9), &below.fit(&caption(graph, node, slice), BOX.0 - 12), Anchor::Middle, below);
}
