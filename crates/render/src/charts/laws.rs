//! A picture of formulas: how often something happens as one setting changes.
//!
//! What a formula says is a line. What was measured lies over it: a dot, and the interval that holds the truth 95 times out of 100.

use super::curves::LOOKS;
use super::palette::{AXIS, Colour, GRID, INK, QUIET};
use super::picture::{Anchor, Area, Picture, Type};
use super::sheet::{self, Key, MARGIN, WIDTH};

/// Formulas, and what was measured.
#[derive(Clone, Debug)]
pub struct Laws {
    pub title: String,
    pub origin: String,
    /// The setting along the axis, which is a share.
    pub across: String,
    /// Where the axis ends; it begins at zero.
    pub upto: f64,
    pub laws: Vec<Law>,
}

#[derive(Clone, Debug)]
pub struct Law {
    pub name: String,
    /// The shares that it gives, at equal steps from one end of the axis to the other.
    pub heights: Vec<f64>,
    pub points: Vec<Point>,
}

/// A share that was measured.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct Point {
    pub at: f64,
    pub value: f64,
    pub interval: (f64, f64),
}

const HEIGHT: i32 = 420;
/// Lines of the grid in each direction.
const STEPS: u32 = 5;

pub(super) fn compose(laws: &Laws) -> Picture {
    let mut picture = Picture { width: WIDTH, height: 0, shapes: Vec::new() };
    let (title, quiet) = (Type::bold(20, INK), Type::plain(13, QUIET));
    let room = WIDTH - 2 * MARGIN;
    picture.text((MARGIN, 36), &title.fit(&laws.title, room), Anchor::Start, title);
    picture.text((MARGIN, 60), &quiet.fit(&laws.origin, room), Anchor::Start, quiet);
    let looks = || laws.laws.iter().zip(LOOKS.iter().cycle());
    let lines = looks().map(|(law, (colour, width))| (Key::Line(*colour, *width), law.name.clone()));
    let measured = (Key::Dot(INK), "measured, with its 95 % interval".to_owned());
    let top = sheet::legend(&mut picture, 80, lines.chain([measured]).collect()) + 30;
    let plane = Plane { panel: Area::new(96, top, WIDTH - MARGIN, top + HEIGHT), upto: laws.upto };
    plane.draw(&mut picture, &laws.across);
    for (law, (colour, width)) in looks() {
        let last = law.heights.len().saturating_sub(1).max(1) as f64;
        let point = |(step, height): (usize, &f64)| plane.at(step as f64 / last * laws.upto, *height);
        picture.path(law.heights.iter().enumerate().map(point).collect(), *colour, *width);
    }
    for (law, (colour, _)) in looks() {
        law.points.iter().for_each(|point| plane.mark(&mut picture, *point, *colour));
    }
    sheet::finish(picture, plane.panel.bottom + 60)
}

/// Shares over shares.
struct Plane {
    panel: Area,
    upto: f64,
}

impl Plane {
    fn at(&self, across: f64, up: f64) -> (i32, i32) {
        let Area { left, top, right, bottom } = self.panel;
        let along = |share: f64, length: i32| (share.clamp(0.0, 1.0) * f64::from(length)) as i32;
        (left + along(across / self.upto, right - left), bottom - along(up, bottom - top))
    }

    fn draw(&self, picture: &mut Picture, across: &str) {
        let (numbers, name) = (Type::plain(12, QUIET), Type::bold(13, INK));
        let Area { left, top, right, bottom } = self.panel;
        for step in 0..=STEPS {
            let share = f64::from(step) / f64::from(STEPS);
            let (x, y) = self.at(share * self.upto, share);
            picture.line((left, y), (right, y), GRID, 1);
            picture.line((x, top), (x, bottom), GRID, 1);
            picture.text((left - 8, y), &percent(share), Anchor::End, numbers);
            picture.text((x, bottom + 16), &percent(share * self.upto), Anchor::Middle, numbers);
        }
        picture.line((left, bottom), (right, bottom), AXIS, 1);
        picture.text((left, top - 10), "share of trials", Anchor::Start, name);
        picture.text(((left + right) / 2, bottom + 40), across, Anchor::Middle, name);
    }

    fn mark(&self, picture: &mut Picture, point: Point, colour: Colour) {
        let ends = [point.interval.0, point.interval.1].map(|share| self.at(point.at, share));
        picture.line(ends[0], ends[1], colour, 2);
        for (x, y) in ends {
            picture.line((x - 4, y), (x + 4, y), colour, 2);
        }
        picture.dot(self.at(point.at, point.value), 4, colour);
    }
}

fn percent(share: f64) -> String {
    format!("{:.0} %", share * 100.0)
}
