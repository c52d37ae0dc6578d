//! The chart `variants`: the runs of one file over each other, with a panel for each number and a line for each run.

use super::curves::LOOKS;
use super::palette::{AXIS, FAULT, INK};
use super::performance::draw_stretch;
use super::picture::{Anchor, Area, Picture, Type};
use super::scale::{Amounts, TimeAxis, grouped};
use super::sheet::{self, Key, MARGIN, WIDTH};
use super::{faults, gauges};
use faultlab_core::engine::Time;
use faultlab_core::engine::metrics::{Bin, Histogram, Series};
use faultlab_core::engine::ordered::Sorting;
use faultlab_core::engine::trace::{Trace, Track};
use faultlab_report::timeline::{Interval, Timeline};
use std::cmp::Reverse;

const PANEL: i32 = 170;

/// How many slices of a run make one point. Single slices hold so few operations that the lines would hide each other.
const SLICES: usize = 4;

/// At how many moments a gauge is read.
const SAMPLES: u64 = 240;

/// The values of a number over time, in thousandths. There is none where nothing was measured.
type Points = Vec<(Time, Option<u64>)>;

/// What the chart shows of one run. It is small, so the trace need not be kept.
#[derive(Clone, Debug)]
pub struct Course {
    name: String,
    end: Time,
    faults: Vec<Interval>,
    /// By the title of their panel.
    numbers: Vec<(String, Points)>,
}

impl Course {
    /// That of a run with these operations, and with those of its gauges that have these names.
    pub fn of(name: String, trace: &Trace, operations: &Series, gauges: &[&str]) -> Self {
        let end = Time::ZERO + trace.header.duration;
        let mut numbers = Vec::from_iter(gauges.iter().filter_map(|gauge| sum(trace, gauge, end)));
        if operations.bins().iter().any(|bin| *bin != Bin::default()) {
            numbers.extend(of_operations(operations, end));
        }
        Self { name, end, faults: Timeline::of(trace).faults.iter().map(|fault| fault.during).collect(), numbers }
    }

    /// Whether it has nothing to draw, as a run without clients and gauges.
    pub fn is_empty(&self) -> bool {
        self.numbers.is_empty()
    }
}

/// A gauge, added up over all nodes.
fn sum(trace: &Trace, gauge: &str, end: Time) -> Option<(String, Points)> {
    let tracks = Vec::from_iter(trace.gauges.iter().filter(|track| track.gauge == gauge));
    let value_at = |track: &Track, time: Time| {
        let earlier = track.points.partition_point(|(since, _)| *since <= time);
        track.points[..earlier].last().map_or(0, |(_, value)| u128::from(*value))
    };
    let total = |time: Time| tracks.iter().map(|track| value_at(track, time)).sum::<u128>();
    let times = (0..=SAMPLES).map(|sample| Time::from_nanos(end.as_nanos() / SAMPLES * sample));
    let points = times.map(|time| (time, Some(amount(1_000 * total(time)))));
    Some((format!("{gauge}: {}", tracks.first()?.about), points.collect()))
}

/// A number that a scale can take.
fn amount(thousandths: u128) -> u64 {
    thousandths.min(u128::from(u64::MAX / 4)) as u64
}

fn of_operations(series: &Series, end: Time) -> [(String, Points); 2] {
    let width = series.width().times(SLICES as u64);
    let (mut rates, mut latencies) = (Points::new(), Points::new());
    for (index, bins) in (0..).zip(series.bins().chunks(SLICES)) {
        let (from, to) = (Time::ZERO + width.times(index), Time::ZERO + width.times(index + 1));
        // A part of a window would look like a fall of the rate.
        if to > end + series.width() {
            break;
        }
        let mut latency = Histogram::default();
        bins.iter().for_each(|bin| latency.add(&bin.latency));
        let rate = u128::from(latency.count()) * 1_000_000_000_000 / u128::from(width.as_nanos().max(1));
        rates.push((from + width / 2, Some(amount(rate))));
        latencies.push((from + width / 2, latency.quantile(990).map(|p99| p99.as_nanos() / 1_000)));
    }
    [
        ("successful operations per second".into(), rates),
        ("p99 latency of successful operations (ms)".into(), latencies),
    ]
}

pub(super) fn compose(title: &str, origin: &str, courses: &[Course]) -> Picture {
    let left_out = courses.len().saturating_sub(2 * LOOKS.len());
    let courses = &courses[..courses.len() - left_out];
    let origin = if left_out > 0 { &format!("{origin}  ·  {left_out} more not shown") } else { origin };
    let mut picture = sheet::headed(title, origin);
    let (bold, room) = (Type::bold(13, INK), WIDTH - 2 * MARGIN);
    let axis =
        TimeAxis::new(130, WIDTH - MARGIN - 20, courses.iter().map(|course| course.end).max().unwrap_or(Time::ZERO));
    let faults = || courses.iter().flat_map(|course| course.faults.iter().copied());
    // Six colours in two widths.
    let looks = || LOOKS.into_iter().chain(LOOKS.map(|(colour, width)| (colour, 6 - width)));
    let lines = || courses.iter().zip(looks());
    let keys = lines().map(|(course, (colour, width))| (Key::Line(colour, width), course.name.clone()));
    let fault_key = faults().next().map(|_| (Key::Fill(FAULT), "fault in force in any of them".to_owned()));
    let mut bottom = sheet::legend(&mut picture, 80, keys.chain(fault_key).collect());
    let mut headings: Vec<&str> = Vec::new();
    for (heading, _) in courses.iter().flat_map(|course| &course.numbers) {
        if !headings.contains(&heading.as_str()) {
            headings.push(heading);
        }
    }
    for heading in headings {
        let panel = Area::new(axis.left, bottom + 46, axis.right, bottom + 46 + PANEL);
        faults::shade(&mut picture, &axis, faults(), (panel.top, panel.bottom));
        let highest = courses.iter().flat_map(|course| points(course, heading)).filter_map(|(_, value)| *value).max();
        let unit = gauges::unit(highest.unwrap_or(0) / 1_000);
        let times = if unit > 1 { format!(", in {}", grouped(unit)) } else { String::new() };
        picture.text((MARGIN, panel.top - 18), &bold.fit(&format!("{heading}{times}"), room), Anchor::Start, bold);
        let amounts = Amounts::linear(panel.top, panel.bottom, highest.unwrap_or(0) / unit);
        axis.grid(&mut picture, panel.top, panel.bottom);
        amounts.grid(&mut picture, panel.left, panel.right);
        picture.line((panel.left, panel.bottom), (panel.right, panel.bottom), AXIS, 1);
        // Thin lines last, so that thick ones do not cover them.
        let mut lines = Vec::from_iter(lines());
        lines.order_by_key(|(_, (_, width))| Reverse(*width));
        for (course, (colour, width)) in lines {
            // A line across a gap would invent values.
            for stretch in points(course, heading).split(|(_, value)| value.is_none()) {
                let path =
                    stretch.iter().filter_map(|(time, value)| Some((axis.x(*time), amounts.y((*value)? / unit))));
                draw_stretch(&mut picture, path.collect(), colour, width);
            }
        }
        bottom = panel.bottom;
    }
    axis.draw(&mut picture, bottom);
    sheet::finish(picture, bottom + TimeAxis::HEIGHT)
}

fn points<'c>(course: &'c Course, heading: &str) -> &'c [(Time, Option<u64>)] {
    course.numbers.iter().find(|(own, _)| own == heading).map_or(&[], |(_, points)| points)
}
