//! The chart `gauges`: numbers of nodes over time, one panel for each node, or group of nodes, below the other.
//!
//! All panels of a gauge share their scale, so that nodes can be compared across; services differ in size, so each has its own. A value holds until the next one, so the
//! line goes in steps. The strip at the foot of a panel tells what the node was meanwhile, in the colours of the chart
//! `timeline`. Where a node is down there is no line. The nodes of a group may differ, so its panel has no such strip.

use faultlab_core::engine::Time;
use faultlab_core::engine::ordered::Sorting;
use faultlab_core::engine::trace::{Trace, Track};
use faultlab_report::groups;
use faultlab_report::timeline::{NodeLine, Timeline};

use super::faults;
use super::palette::{self, AXIS, Colour, DOWN, DOWN_STROKE, FAULT, INK, MEDIAN, QUIET, WRONG};
use super::picture::{Anchor, Area, Picture, Type};
use super::scale::{Amounts, TimeAxis, grouped};
use super::sheet::{self, Key, MARGIN, WIDTH};
use crate::graph::rank;

/// Panels of one gauge; further nodes are counted and not shown.
const PANELS: usize = 12;
/// How high the strip of roles is.
const STRIP: i32 = 7;
const GAP: i32 = 14;
/// Axes that go up to here at least have no marks between whole numbers.
const WHOLE: u64 = 4;
const NAME: Type = Type::bold(13, INK);
const VALUE: Type = Type::bold(12, QUIET);
const NOTE: Type = Type::plain(12, QUIET);

/// Composes the chart; `None` if the run has no gauges. The panels of the services in `first` come first, in that order.
pub(super) fn compose(trace: &Trace, timeline: &Timeline, first: &[&str]) -> Option<Picture> {
    if trace.gauges.is_empty() {
        return None;
    }
    let (mut picture, top) = sheet::begin(trace, timeline, "how the gauges of each node stood");
    let roles = Roles::of(trace, timeline);
    let top = sheet::legend(&mut picture, top, roles.keys(timeline)) + 10;
    // The right margin has room for the last values.
    let axis = TimeAxis::new(210, WIDTH - MARGIN - 60, timeline.end);
    let rows = faults::rows(&mut picture, &axis, timeline, top);
    let sheet = Sheet { trace, timeline, axis, roles, broken: rows.broken, first };
    let mut top = rows.bottom + 16;
    for tracks in trace.gauges.chunk_by(|one, other| one.gauge == other.gauge) {
        top = sheet.draw(&mut picture, tracks, top);
    }
    sheet.axis.draw(&mut picture, top - GAP);
    Some(sheet::finish(picture, top - GAP + TimeAxis::HEIGHT))
}

/// The roles that nodes with gauges had, with their colours.
struct Roles {
    names: Vec<&'static str>,
    colours: Vec<Colour>,
}

impl Roles {
    fn of(trace: &Trace, timeline: &Timeline) -> Self {
        let line = |track: &Track| line_of(trace, timeline, track);
        let mut spans: Vec<_> = trace.gauges.iter().filter_map(line).flat_map(|line| &line.roles).collect();
        spans.order_by_key(|span| span.during.from);
        let mut names = Vec::new();
        for span in spans {
            if !names.contains(&span.role) {
                names.push(span.role);
            }
        }
        Self { colours: palette::roles(&names), names }
    }

    fn colour(&self, role: &str) -> Option<Colour> {
        let place = self.names.iter().position(|name| *name == role)?;
        self.colours.get(place).copied()
    }

    fn keys(&self, timeline: &Timeline) -> Vec<(Key, String)> {
        let line = (Key::Line(MEDIAN, 3), "the gauge".to_owned());
        let roles = self.names.iter().zip(&self.colours).take(24);
        let roles = roles.map(|(name, colour)| (Key::Fill(*colour), (*name).to_owned()));
        let down = timeline.lines.iter().any(|line| !line.client && !line.down.is_empty()).then(sheet::down_key);
        let faults = (!timeline.faults.is_empty()).then(|| (Key::Fill(FAULT), "fault in force".to_owned()));
        std::iter::once(line).chain(roles).chain(down).chain(faults).collect()
    }
}

/// What all panels share.
struct Sheet<'a> {
    trace: &'a Trace,
    timeline: &'a Timeline<'a>,
    axis: TimeAxis,
    roles: Roles,
    broken: Vec<i32>,
    first: &'a [&'a str],
}

impl Sheet<'_> {
    /// The panels of one gauge below `top`; returns where the next may begin.
    fn draw(&self, picture: &mut Picture, tracks: &[Track], top: i32) -> i32 {
        let Some(Track { gauge, about, .. }) = tracks.first() else { return top };
        let mut tracks: Vec<_> = tracks.iter().filter(|track| !track.points.is_empty()).collect();
        let nodes = &self.trace.header.nodes;
        tracks.order_by_key(|track| nodes.get(track.node.index()).map(|node| rank(self.first, &node.name)));
        let highest = |track: &Track| track.points.iter().map(|(_, value)| *value).max().unwrap_or(0);
        let shown = &tracks[..tracks.len().min(PANELS)];
        let most = shown.iter().map(|track| highest(track)).max().unwrap_or(0);
        let unit = unit(most);
        let times = if unit > 1 { format!(", in {}", grouped(unit)) } else { String::new() };
        let (name, about) = (NAME.fit(gauge, 200), NOTE.fit(&format!("{about}{times}"), 800));
        picture.text((MARGIN, top), &name, Anchor::Start, NAME);
        picture.text((MARGIN + NAME.width(&name) + 12, top), &about, Anchor::Start, NOTE);
        let height = if shown.len() > 6 { 62 } else { 84 };
        let mut top = top + 20;
        for track in shown {
            let panel = Area::new(self.axis.left, top, self.axis.right, top + height);
            let most = if self.first.is_empty() { most } else { highest(track) };
            let amounts = Amounts::linear(panel.top, panel.bottom - STRIP, thousandths(most.max(WHOLE), unit));
            self.panel(picture, track, panel, &Scale { amounts, unit });
            top = panel.bottom + GAP;
        }
        if tracks.len() > shown.len() {
            let note = format!("{} more are not shown", grouped((tracks.len() - shown.len()) as u64));
            picture.text((MARGIN, top), &note, Anchor::Start, NOTE);
            top += 20;
        }
        top + GAP
    }

    fn panel(&self, picture: &mut Picture, track: &Track, panel: Area, scale: &Scale) {
        faults::shade(
            picture,
            &self.axis,
            self.timeline.faults.iter().map(|fault| fault.during),
            (panel.top, panel.bottom),
        );
        self.axis.grid(picture, panel.top, panel.bottom);
        scale.amounts.grid(picture, panel.left, panel.right);
        let group = groups::summed(&self.trace.header.nodes, &self.trace.gauges, track);
        let line = self.timeline.lines.get(track.node.index());
        if let Some(name) = group.or(line.map(|line| line.name)) {
            picture.text((MARGIN, panel.middle().1), &NAME.fit(name, 80), Anchor::Start, NAME);
        }
        let line = line.filter(|_| group.is_none());
        if let Some(line) = line {
            self.strip(picture, line, panel);
        }
        for stretch in up(line, track, self.timeline.horizon()) {
            self.steps(picture, track, stretch, scale);
        }
        if let Some((_, value)) = track.points.iter().rfind(|(time, _)| *time <= self.timeline.horizon()) {
            let y = scale.y(*value).clamp(panel.top + 7, panel.bottom - 7);
            let value = VALUE.fit(&grouped(*value / scale.unit), MARGIN + 50);
            picture.text((panel.right + 8, y), &value, Anchor::Start, VALUE);
        }
        for x in &self.broken {
            picture.line((*x, panel.top), (*x, panel.bottom), WRONG, 1);
        }
        if let Some(cut) = self.timeline.cut {
            sheet::beyond_the_cut(picture, Area { left: self.axis.x(cut), ..panel });
        }
    }

    /// What the node was, and where it was down.
    fn strip(&self, picture: &mut Picture, line: &NodeLine, panel: Area) {
        let area = |from, to| {
            let left = self.axis.x(from);
            Area::new(left, panel.bottom - STRIP, self.axis.x(to).max(left + 1), panel.bottom)
        };
        for span in &line.roles {
            let area = area(span.during.from, span.during.to);
            if let Some(colour) = self.roles.colour(span.role).filter(|_| area.width() >= grain(line.roles.len())) {
                picture.fill(area, colour);
            }
        }
        for down in &line.down {
            let area = Area { top: panel.top, ..area(down.from, down.to) };
            if area.width() < grain(line.down.len()) {
                continue;
            }
            picture.fill(area, DOWN);
            picture.hatch(area, DOWN_STROKE);
        }
        picture.line((panel.left, panel.bottom - STRIP), (panel.right, panel.bottom - STRIP), AXIS, 1);
    }

    /// The line while the node is up, with at most one rise and fall for each pixel.
    fn steps(&self, picture: &mut Picture, track: &Track, (from, to): (Time, Time), scale: &Scale) {
        let begun = track.points.partition_point(|(time, _)| *time <= from).saturating_sub(1);
        let mut columns: Vec<Column> = Vec::new();
        for (time, value) in track.points[begun..].iter().take_while(|(time, _)| *time <= to) {
            let (x, y) = (self.axis.x((*time).max(from)), scale.y(*value));
            let x = x - (x - self.axis.left) % grain(track.points.len() / 5);
            match columns.last_mut() {
                Some(column) if column.x == x => column.take(y),
                _ => columns.push(Column { x, first: y, high: y, low: y, last: y }),
            }
        }
        let Some(end) = columns.last().map(|column| (self.axis.x(to), column.last)) else { return };
        let mut path = Vec::new();
        for column in columns {
            // At first level from the column before, then up and down, and on from where it ended.
            let level = path.last().map_or(column.first, |(_, y)| *y);
            path.extend([level, column.first, column.high, column.low, column.last].map(|y| (column.x, y)));
        }
        path.push(end);
        path.dedup();
        if path.len() > 1 {
            picture.path(path, MEDIAN, 3);
        }
    }
}

/// How many pixels are shown as one where so much happens: a file that a browser opens gladly has room for no more.
fn grain(count: usize) -> i32 {
    if count > 400 { 8 } else { 1 }
}

/// The values of one column of pixels, as heights.
struct Column {
    x: i32,
    first: i32,
    high: i32,
    low: i32,
    last: i32,
}

impl Column {
    fn take(&mut self, y: i32) {
        (self.high, self.low, self.last) = (self.high.min(y), self.low.max(y), y);
    }
}

/// From a gauge's values to heights.
struct Scale {
    amounts: Amounts,
    /// What a one at the axis stands for.
    unit: u64,
}

impl Scale {
    fn y(&self, value: u64) -> i32 {
        self.amounts.y(thousandths(value, self.unit))
    }
}

/// The power of a thousand in which values up to `most` are written, lest their numbers take the room of the names.
pub(super) fn unit(most: u64) -> u64 {
    let mut powers = std::iter::successors(Some(1_u64), |power| power.checked_mul(1_000));
    powers.find(|power| most / power < 1_000_000_000).unwrap_or(1)
}

/// A value as scales take it.
fn thousandths(value: u64, unit: u64) -> u64 {
    (u128::from(value) * 1_000 / u128::from(unit)).min(u128::from(u64::MAX / 4)) as u64
}

/// The life of the node whose gauge this is; `None` for a group.
fn line_of<'t>(trace: &Trace, timeline: &'t Timeline<'_>, track: &Track) -> Option<&'t NodeLine<'t>> {
    let is_group = groups::summed(&trace.header.nodes, &trace.gauges, track).is_some();
    timeline.lines.get(track.node.index()).filter(|_| !is_group)
}

/// When the node was up, from the gauge's first value on.
fn up(line: Option<&NodeLine>, track: &Track, horizon: Time) -> Vec<(Time, Time)> {
    let mut from = track.points.first().map_or(Time::ZERO, |(time, _)| *time);
    let mut stretches = Vec::new();
    for down in line.into_iter().flat_map(|line| &line.down) {
        stretches.push((from, down.from));
        from = from.max(down.to);
    }
    stretches.push((from, horizon));
    stretches.retain(|(from, to)| from < to);
    stretches
}
