//! The chart `drawing`: a pattern's own picture.

use faultlab_core::engine::Time;
use faultlab_core::engine::trace::Trace;
use faultlab_report::drawing::{Axis, Drawing, Form, Ink, Mark, Panel};
use faultlab_report::timeline::{FaultSpan, Timeline};

use super::faults;
use super::palette::{self, AXIS, Colour, FAULT, GRID, GROUND, INK, QUIET, WHITE, WRONG};
use super::picture::{Anchor, Area, Picture, Type};
use super::scale::{TimeAxis, grouped, unit};
use super::sheet::{self, Key, MARGIN, WIDTH};

const LEFT: i32 = 150;
const RIGHT: i32 = WIDTH - MARGIN;
const NUMBERS: Type = Type::plain(12, QUIET);
const TITLE: Type = Type::bold(13, INK);

pub(super) fn compose(trace: &Trace, timeline: &Timeline, drawing: &Drawing) -> Picture {
    let (mut picture, top) = sheet::titled(trace, &drawing.about);
    let keys = drawing.keys.iter().map(|key| (swatch(key.shape, key.ink), key.text.clone()));
    let mut top = sheet::legend(&mut picture, top, keys.collect()) + 10;
    let whole = Axis::Between(Time::ZERO, timeline.end);
    if drawing.panels.iter().any(|panel| panel.x == whole) {
        top = faults::rows(&mut picture, &TimeAxis::new(LEFT, RIGHT, timeline.end), timeline, top).bottom;
    }
    for (place, panel) in drawing.panels.iter().enumerate() {
        top = heading(&mut picture, panel, top);
        let plot = Plot::of(panel, top);
        plot.ground(&mut picture, &timeline.faults);
        panel.marks.iter().for_each(|mark| plot.mark(&mut picture, mark));
        // Panels that share their x have one axis, below the last of them.
        let shares = |next: &Panel| next.x == panel.x && next.ranges()[0] == panel.ranges()[0];
        let is_shared = drawing.panels.get(place + 1).is_some_and(shares);
        top = if is_shared { plot.area.bottom + 8 } else { plot.axis(&mut picture) };
    }
    sheet::finish(picture, top)
}

/// Writes what the panel shows and what it leaves out. Returns where its plot begins.
fn heading(picture: &mut Picture, panel: &Panel, top: i32) -> i32 {
    picture.text((LEFT, top + 10), &TITLE.fit(panel.y.title(), 700), Anchor::Start, TITLE);
    if panel.left_out > 0 {
        let note = format!("{} more marks are not shown", grouped(panel.left_out as u64));
        picture.text((RIGHT, top + 10), &note, Anchor::End, NUMBERS);
    }
    top + if panel.y.title().is_empty() && panel.left_out == 0 { 4 } else { 24 }
}

fn colour(ink: Ink) -> Colour {
    match ink {
        Ink::Series(number) => palette::series(number),
        Ink::Quiet => Colour(176, 183, 194),
        Ink::Wrong => WRONG,
        Ink::Pending => palette::series(1),
        Ink::Done => palette::series(2),
        _ => INK,
    }
}

fn swatch(form: Form, ink: Ink) -> Key {
    match form {
        Form::Line | Form::Steps => Key::Line(colour(ink), 2),
        Form::Link => Key::Line(colour(ink), 1),
        Form::Dots => Key::Dot(colour(ink)),
        Form::Ring => Key::ColouredRing(colour(ink)),
        Form::Cross => Key::ColouredCross(colour(ink)),
        Form::Band => Key::Fill(colour(ink).faded(30)),
        _ if ink == Ink::Wrong => Key::Hatch(WRONG.faded(25), WRONG),
        _ => Key::Fill(colour(ink)),
    }
}

/// From the values of an axis to pixels.
struct Scale<'a> {
    axis: &'a Axis,
    range: (f64, f64),
    /// Where the least value lies, and where the greatest.
    pixels: (i32, i32),
}

impl Scale<'_> {
    /// Where a value lies; one outside the range lies at its edge.
    fn at(&self, value: f64) -> i32 {
        let (min, max) = self.range;
        let warp = |value| if let Axis::Logarithmic(_) = self.axis { libm::log10(value) } else { value };
        let share = (warp(value.clamp(min, max)) - warp(min)) / (warp(max) - warp(min));
        self.pixels.0 + libm::round(share * f64::from(self.pixels.1 - self.pixels.0)) as i32
    }

    /// The size of a unit of time in seconds, and its name.
    fn time_unit(&self) -> Option<(f64, &'static str)> {
        let (nanos, name) = unit((self.range.1 * 1e9) as u64);
        matches!(self.axis, Axis::Time | Axis::Between(..)).then_some((nanos as f64 / 1e9, name))
    }

    /// Round values with their texts, about `room` pixels apart or more.
    fn ticks(&self, room: i32) -> Vec<(f64, String)> {
        let most = ((self.pixels.1 - self.pixels.0).abs() / room).max(2) as usize;
        let (min, max) = self.range;
        let all: Vec<(f64, String)> = match self.axis {
            Axis::Hidden => Vec::new(),
            Axis::Names(names) => names.iter().enumerate().map(|(place, name)| (place as f64, name.clone())).collect(),
            Axis::Logarithmic(_) if max / min > 8.0 => {
                let factors: &[f64] = if max / min > 300.0 { &[1.0] } else { &[1.0, 2.0, 5.0] };
                let powers = (libm::log10(min) as i32 - 1..=libm::log10(max) as i32).map(|n| libm::exp10(n.into()));
                let values = powers.flat_map(|power| factors.iter().map(move |factor| factor * power));
                values.filter(|value| (min..=max).contains(value)).map(|value| (value, number(value))).collect()
            }
            _ => {
                let size = self.time_unit().map_or(1.0, |(size, _)| size);
                let least = (max - min) / size / most as f64;
                let power = libm::exp10(libm::floor(libm::log10(least)));
                let step = power * [1.0, 2.0, 5.0].into_iter().find(|factor| factor * power >= least).unwrap_or(10.0);
                let first = libm::ceil(min / size / step);
                let values = (0..=most).map(|place| (first + place as f64) * step);
                let within = values.filter(|value| value * size <= max + (max - min) / 1e6);
                return within.map(|value| (value * size, number(value))).collect();
            }
        };
        let every = all.len().div_ceil(most).max(1);
        all.into_iter().step_by(every).collect()
    }
}

/// A round value without the noise of its last digits.
fn number(value: f64) -> String {
    if value != 0.0 && !(1e-6..1e9).contains(&value.abs()) {
        return format!("{value:.1e}");
    }
    format!("{:.8}", value + 0.0).trim_end_matches('0').trim_end_matches('.').to_owned()
}

/// A panel on the sheet.
struct Plot<'a> {
    area: Area,
    x: Scale<'a>,
    y: Scale<'a>,
    dot_radius: u32,
}

impl<'a> Plot<'a> {
    fn of(panel: &'a Panel, top: i32) -> Self {
        let area = Area::new(LEFT, top, RIGHT, top + panel.height as i32);
        let [x, y] = panel.ranges();
        let pixels = if panel.y.names().is_empty() { (area.bottom, area.top) } else { (area.top, area.bottom) };
        let x = Scale { axis: &panel.x, range: x, pixels: (area.left, area.right) };
        let dots = panel.marks.iter().filter(|mark| mark.shape.form() == Form::Dots);
        let is_crowded = dots.map(|mark| mark.shape.points().len()).sum::<usize>() > 500;
        Self { area, x, y: Scale { axis: &panel.y, range: y, pixels }, dot_radius: if is_crowded { 1 } else { 3 } }
    }

    /// The background: faults, grid, and the values of y.
    fn ground(&self, picture: &mut Picture, faults: &[FaultSpan]) {
        let Area { left, top, right, bottom } = self.area;
        picture.fill(self.area, GROUND);
        if self.x.time_unit().is_some() {
            let x = |time| self.x.at(faultlab_report::drawing::seconds(time));
            let stretches: Vec<_> = faults.iter().map(|fault| (x(fault.during.from), x(fault.during.to))).collect();
            for (from, to) in faults::merged(&stretches) {
                picture.veil(Area::new(from, top, to, bottom), FAULT, 35);
            }
        }
        for (value, _) in self.x.ticks(self.room()) {
            picture.line((self.x.at(value), top), (self.x.at(value), bottom), GRID, 1);
        }
        for (value, text) in self.y.ticks(if self.y.axis.names().is_empty() { 32 } else { 14 }) {
            let y = self.y.at(value);
            picture.line((left, y), (right, y), GRID, 1);
            picture.text((left - 8, y), &NUMBERS.fit(&text, LEFT - MARGIN - 8), Anchor::End, NUMBERS);
        }
    }

    /// How many pixels a value of x needs for its text.
    fn room(&self) -> i32 {
        self.x.axis.names().iter().map(|name| NUMBERS.width(name) + 8).max().unwrap_or(80)
    }

    /// Draws the axis of x. Returns where the next thing may begin.
    fn axis(&self, picture: &mut Picture) -> i32 {
        let Area { left, right, bottom, .. } = self.area;
        picture.line((left, bottom), (right, bottom), AXIS, 1);
        for (value, text) in self.x.ticks(self.room()) {
            picture.text((self.x.at(value), bottom + 15), &text, Anchor::Middle, NUMBERS);
        }
        let time = self.x.time_unit().map(|(_, name)| format!("simulated time ({name})"));
        let title = time.as_deref().unwrap_or(self.x.axis.title());
        picture.text(((left + right) / 2, bottom + 34), title, Anchor::Middle, NUMBERS);
        bottom + if title.is_empty() { 28 } else { TimeAxis::HEIGHT + 4 }
    }

    fn mark(&self, picture: &mut Picture, mark: &Mark) {
        let (form, mut values) = (mark.shape.form(), mark.shape.points());
        let (min, max) = self.x.range;
        if values.iter().all(|(x, _)| *x < min) || values.iter().all(|(x, _)| *x > max) {
            return;
        }
        if matches!(form, Form::Dots | Form::Line | Form::Band) {
            values.retain(|(x, _)| (min..=max).contains(x));
        }
        let mut points: Vec<_> = values.iter().map(|(x, y)| (self.x.at(*x), self.y.at(*y))).collect();
        let Some(&(x, y)) = points.first() else { return };
        let colour = colour(mark.ink).faded(mark.opacity);
        match form {
            Form::Line | Form::Steps => {
                if form == Form::Steps {
                    let corners = points.windows(2).flat_map(|pair| [(pair[1].0, pair[0].1), pair[1]]);
                    points = std::iter::once((x, y)).chain(corners).collect();
                }
                points.dedup();
                picture.path(points, colour, 2);
            }
            Form::Band => picture.polygon(points, self::colour(mark.ink).faded(mark.opacity.min(30))),
            Form::Dots => {
                points.sort_unstable();
                points.dedup();
                points.into_iter().for_each(|at| picture.dot(at, self.dot_radius, colour));
            }
            Form::Link => picture.path(points, colour, 1),
            Form::Ring => picture.ring((x, y), colour),
            Form::Cross => picture.cross((x, y), 4, colour),
            Form::Bar => {
                let (right, other) = points[1];
                let half = if values[0].1 == values[1].1 { self.half_bar() } else { 0 };
                let (left, top) = (x.min(right), y.min(other) - half);
                let area = Area::new(left, top, x.max(right).max(left + 1), (y.max(other) + half).max(top + 1));
                filled(picture, area, mark);
            }
            Form::Box => {
                let half = (NUMBERS.width(&mark.text) / 2 + 4).max(self.half_bar().min(5));
                filled(picture, Area::new(x - half, y - self.half_bar(), x + half, y + self.half_bar()), mark);
            }
            _ => {
                let look = Type::plain(12, colour);
                let half = look.width(&mark.text) / 2;
                let x = x.min(self.area.right - half).max(self.area.left + half);
                picture.text((x, y), &mark.text, Anchor::Middle, look);
            }
        }
    }

    /// Half the height of a bar or a box.
    fn half_bar(&self) -> i32 {
        let lanes = self.y.axis.names().len().max(1) as i32;
        ((self.area.bottom - self.area.top) / lanes / 3).clamp(1, 8)
    }
}

/// A bar or a box, with its text if that fits.
fn filled(picture: &mut Picture, area: Area, mark: &Mark) {
    let is_wrong = mark.ink == Ink::Wrong;
    let ground = colour(mark.ink).faded(if is_wrong { 25 } else { mark.opacity });
    picture.fill(area, ground);
    if is_wrong {
        picture.hatch(area, WRONG.faded(60));
        picture.frame(area, WRONG);
    } else if mark.shape.form() == Form::Box {
        picture.frame(area, WHITE);
    }
    let look = Type::plain(11, ground.ink());
    if area.bottom - area.top >= 12 && look.width(&mark.text) + 4 <= area.width() {
        picture.text(area.middle(), &mark.text, Anchor::Middle, look);
    }
}
