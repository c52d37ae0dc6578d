//! The picture: a panel for each store, a row for each client, and a mark for each operation.

use super::table::millis;
use faultlab_core::engine::Span;
use faultlab_ops::api::cap::{Availability, Experiment, Mark, OpOutcome, Run, latencies};
use std::fmt::Write as _;

const WIDTH: u64 = 1_100;
const MARGIN: u64 = 24;
/// Where the marks begin, and how wide they are together.
const GRID_LEFT: u64 = 282;
const GRID_WIDTH: u64 = 560;
/// Where the columns of availability and latency begin.
const ANSWERED_LEFT: u64 = 858;
const LATENCY_LEFT: u64 = 946;
/// The room for the title, the legend and the time axis.
const HEAD: u64 = 128;
/// The height of a client's row, the gap between the sides of the partition, and the room above and below the rows.
const ROW: u64 = 10;
const GAP: u64 = 8;
const PADDING: u64 = 12;

struct Picture<'a> {
    it: &'a Experiment,
    svg: String,
}

pub(super) fn draw(it: &Experiment, runs: &[Run]) -> String {
    let panel = ROW * u64::from(it.clients().max(10)) + GAP + 2 * PADDING;
    let bottom = HEAD + panel * runs.len() as u64;
    let (height, title) = (bottom + PADDING, it.headline());
    let mut picture = Picture { it, svg: String::new() };
    picture.rect("ground", (0, 0), (WIDTH, height));
    picture.text("title", (MARGIN, 36), &title);
    picture.legend(runs);
    picture.axis(bottom);
    let slowest = runs.iter().flat_map(|run| latencies(it, run)).flatten().max().unwrap_or(Span::ZERO);
    for (run, place) in runs.iter().zip(0..) {
        let top = HEAD + panel * place;
        picture.rect("rule", (MARGIN, top), (WIDTH - 2 * MARGIN, 1));
        picture.caption(run, top + PADDING);
        picture.operations(run, top + PADDING);
        picture.latency(run, top + PADDING, slowest);
    }
    let size = format!(r#"viewBox="0 0 {WIDTH} {height}" width="{WIDTH}" height="{height}""#);
    let (style, body) = (include_str!("picture.css"), picture.svg);
    format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" {size} role=\"img\" aria-label=\"{title}\">\n<style>\n{style}</style>\n{body}</svg>\n"
    )
}

impl Picture<'_> {
    fn rect(&mut self, class: &str, (x, y): (u64, u64), (width, height): (u64, u64)) {
        let _ = writeln!(self.svg, r#"<rect class="{class}" x="{x}" y="{y}" width="{width}" height="{height}"/>"#);
    }

    fn text(&mut self, class: &str, (x, y): (u64, u64), text: &str) {
        let _ = writeln!(self.svg, r#"<text class="{class}" x="{x}" y="{y}">{text}</text>"#);
    }

    /// A square for a write and a circle for a read, around this point. A browser shows the hint under the pointer.
    fn mark(&mut self, outcome: OpOutcome, is_write: bool, (x, y): (u64, u64), hint: &str) {
        let (element, shape) = match is_write {
            true => ("path", format!(r#"d="M{} {}h8v8h-8z""#, x - 4, y - 4)),
            false => ("circle", format!(r#"cx="{x}" cy="{y}" r="4""#)),
        };
        let _ =
            writeln!(self.svg, r#"<{element} class="{}" {shape}><title>{hint}</title></{element}>"#, outcome.word());
    }

    fn x(&self, time: Span) -> u64 {
        GRID_LEFT + GRID_WIDTH * (time - self.it.start()).as_nanos() / (self.it.end() - self.it.start()).as_nanos()
    }

    fn legend(&mut self, runs: &[Run]) {
        let mut entries = vec![
            (OpOutcome::Ok, true, "write"),
            (OpOutcome::Ok, false, "read"),
            (OpOutcome::Refused, true, "refused or timed out"),
            (OpOutcome::Stale, false, "stale read"),
            (OpOutcome::Overwritten, true, "overwritten unseen"),
            (OpOutcome::Lost, true, "acknowledged and lost"),
        ];
        if runs.iter().any(|run| run.count(OpOutcome::Unverified) > 0) {
            entries.push((OpOutcome::Unverified, true, "not verified"));
        }
        let mut x = MARGIN + 4;
        for (outcome, is_write, label) in entries {
            self.mark(outcome, is_write, (x, 58), outcome.meaning());
            self.text("plain", (x + 11, 62), label);
            x += 36 + 7 * label.len() as u64;
        }
    }

    /// The heads of the columns, and the band of the partition behind all panels.
    fn axis(&mut self, bottom: u64) {
        let (it, outage) = (self.it, self.it.outage());
        let (left, right, top) = (self.x(outage.start), self.x(outage.end), HEAD - 44);
        self.rect("outage", (left, top), (right - left, bottom - top));
        self.text("head middle", ((left + right) / 2, HEAD - 26), "Partition");
        for slot in (0..it.slots()).step_by(4) {
            let time = it.start() + it.slot() * slot;
            self.rect("tick", (self.x(time), HEAD - 5), (1, 5));
            self.text("quiet middle", (self.x(time), HEAD - 9), &time.to_string());
        }
        self.text("quiet", (MARGIN, HEAD - 9), "Each row is one client");
        for (x, head, when) in
            [(ANSWERED_LEFT, "Answered", "meanwhile"), (LATENCY_LEFT, "Mean latency", "before the partition")]
        {
            self.text("head", (x, HEAD - 26), head);
            self.text("quiet", (x, HEAD - 9), when);
        }
    }

    fn caption(&mut self, run: &Run, top: u64) {
        self.text("name", (MARGIN, top + 13), run.store.title);
        self.text("quiet", (MARGIN, top + 30), &format!("like {}", run.store.like));
        for (outcome, line) in OpOutcome::COSTS.into_iter().filter(|outcome| run.count(*outcome) > 0).zip(0..) {
            let y = top + 54 + 17 * line;
            self.mark(outcome, outcome != OpOutcome::Stale, (MARGIN + 4, y - 4), outcome.meaning());
            self.text("plain", (MARGIN + 15, y), &format!("{} {}", run.count(outcome), outcome.word()));
        }
    }

    fn operations(&mut self, run: &Run, top: u64) {
        let it = self.it;
        let rows = |sites: u32| ROW * u64::from(sites * it.clients() / it.sites);
        let (border, outage) = (top + rows(it.cut()), it.outage());
        self.rect("cut", (self.x(outage.start), border + GAP / 2 - 1), (self.x(outage.end) - self.x(outage.start), 2));
        let sides = [("minority", (top + border) / 2), ("majority", border + GAP + rows(it.sites - it.cut()) / 2)];
        for ((side, y), availability) in sides.into_iter().zip(Availability::of_sides(it, run)) {
            self.text("quiet end", (GRID_LEFT - 8, y + 4), side);
            self.text("name", (ANSWERED_LEFT, y + 5), &availability.percent());
        }
        for Mark { client, at, is_write, outcome, words, .. } in &run.marks {
            let gap = if it.is_cut_off(*client) { 0 } else { GAP };
            let y = top + gap + rows(it.site(*client)) + ROW * u64::from(client / it.sites) + ROW / 2;
            self.mark(
                *outcome,
                *is_write,
                (self.x(*at + it.slot() / 2), y),
                &format!("c{} at {at}: {words}", client + 1),
            );
        }
    }

    fn latency(&mut self, run: &Run, top: u64, slowest: Span) {
        let room = WIDTH - MARGIN - LATENCY_LEFT;
        for ((name, y), latency) in [("read", top + 26), ("write", top + 66)].into_iter().zip(latencies(self.it, run)) {
            self.text("plain", (LATENCY_LEFT, y), &format!("{name} {}", millis(latency)));
            let length = (room * latency.map_or(0, Span::as_nanos)).div_ceil(slowest.as_nanos().max(1));
            self.rect("bar", (LATENCY_LEFT, y + 6), (length, 8));
        }
    }
}
