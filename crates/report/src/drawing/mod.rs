//! A pattern's own picture as plain data: panels of lines, dots, bars and linked boxes, and a [`Narration`] of its state and events.
//!
//! A pattern says what to show, in its own units. The charts and the run explorer choose pixels and colours.

mod narration;

pub use narration::{Cell, Event, Narration, Row, Step, Table, Trouble, Weight};

use faultlab_core::engine::Time;
use serde::ser::SerializeStruct;
use serde::{Serialize, Serializer};

/// A place in a panel, in the units of its axes.
pub type Point = (f64, f64);

/// A browser draws so many marks, and so many points of one mark, without delay.
const MOST_MARKS: usize = 4_000;
const MOST_POINTS: usize = 20_000;

/// A moment as a value on an axis of time.
pub fn seconds(time: Time) -> f64 {
    time.as_nanos() as f64 / 1e9
}

/// Panels, one below the other.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[non_exhaustive]
pub struct Drawing {
    /// Its title, in a word or two.
    pub name: &'static str,
    /// What it shows.
    pub about: String,
    /// The legend.
    pub keys: Vec<Key>,
    /// From top to bottom.
    pub panels: Vec<Panel>,
    /// What a player shows at each moment. Charts leave it out.
    #[serde(skip_serializing_if = "Narration::is_empty")]
    pub narration: Narration,
}

impl Drawing {
    /// A drawing without panels.
    pub fn new(name: &'static str, about: impl Into<String>) -> Self {
        Self { name, about: about.into(), keys: Vec::new(), panels: Vec::new(), narration: Narration::default() }
    }

    /// Adds a panel below the others.
    pub fn panel(mut self, panel: Panel) -> Self {
        self.panels.push(panel);
        self
    }

    /// Explains an ink with the look of the first mark that has it. Without such a mark there is nothing to explain.
    pub fn key(mut self, ink: Ink, text: impl Into<String>) -> Self {
        let first = self.panels.iter().flat_map(|panel| &panel.marks).find(|mark| mark.ink == ink);
        let key = first.map(|mark| Key { shape: mark.shape.form(), ink, text: text.into() });
        self.keys.extend(key);
        self
    }

    /// Explains marks of this shape and ink.
    pub fn key_for(mut self, shape: &Shape, ink: Ink, text: impl Into<String>) -> Self {
        self.keys.push(Key { shape: shape.form(), ink, text: text.into() });
        self
    }

    /// Ends its axes of time with the run.
    pub fn until(mut self, end: Time) -> Self {
        for panel in self.panels.iter_mut().filter(|panel| panel.x == Axis::Time) {
            panel.x = Axis::Between(Time::ZERO, end);
        }
        self
    }
}

/// An entry of the legend.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[non_exhaustive]
pub struct Key {
    /// The form of the marks that it explains.
    pub shape: Form,
    /// Their ink.
    pub ink: Ink,
    /// What they mean.
    pub text: String,
}

/// What the values in one direction mean. Its range follows the marks.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub enum Axis {
    /// The whole run, in [`seconds`].
    Time,
    /// A part of the run.
    Between(Time, Time),
    /// Numbers, with a title.
    Numbers(String),
    /// Positive numbers, with a title. Each power of ten gets the same room.
    Logarithmic(String),
    /// Lanes or columns: 0 is the first, at the top or on the left.
    Names(Vec<String>),
    /// Numbers that only place the marks.
    Hidden,
}

impl Axis {
    /// What is written beside it.
    pub fn title(&self) -> &str {
        match self {
            Self::Numbers(title) | Self::Logarithmic(title) => title,
            _ => "",
        }
    }

    /// The names of its lanes or columns.
    pub fn names(&self) -> &[String] {
        if let Self::Names(names) = self { names } else { &[] }
    }

    /// Its least and its greatest value, which always differ.
    fn range(&self, values: impl Iterator<Item = f64>) -> (f64, f64) {
        let is_logarithmic = matches!(self, Self::Logarithmic(_));
        let values = values.filter(|value| *value > 0.0 || !is_logarithmic);
        let bounds = values.map(|value| (value, value)).reduce(|all, one| (all.0.min(one.0), all.1.max(one.1)));
        let (min, max) = bounds.unwrap_or((1.0, 1.0));
        match self {
            Self::Between(from, to) => (seconds(*from), seconds(*to).max(seconds(*from) + 1e-9)),
            Self::Time => (0.0, max.max(1e-9)),
            Self::Names(names) => (-0.5, names.len().max(1) as f64 - 0.5),
            Self::Logarithmic(_) => (min / 1.2, max * 1.2),
            Self::Numbers(_) | Self::Hidden => {
                let margin = if max > min { (max - min) / 20.0 } else { max.abs().max(1.0) / 2.0 };
                let begins_at_zero = min == 0.0 && *self != Self::Hidden;
                (if begins_at_zero { 0.0 } else { min - margin }, max + margin)
            }
        }
    }

    fn data(&self, (min, max): (f64, f64)) -> serde_json::Value {
        let kind = match self {
            Self::Time | Self::Between(..) => "time",
            Self::Numbers(_) => "numbers",
            Self::Logarithmic(_) => "logarithmic",
            Self::Names(_) => "names",
            Self::Hidden => "hidden",
        };
        serde_json::json!({ "kind": kind, "title": self.title(), "names": self.names(), "min": min, "max": max })
    }
}

/// Marks between two axes.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct Panel {
    /// From left to right.
    pub x: Axis,
    /// From bottom to top; names go from top to bottom.
    pub y: Axis,
    /// How high it is, in pixels of a chart.
    pub height: u32,
    /// Later ones cover earlier ones.
    pub marks: Vec<Mark>,
    /// How many marks and points were too many.
    pub left_out: usize,
    /// The last mark for which there was no room. Its options can be set like those of any other.
    surplus: Option<Mark>,
}

impl Panel {
    /// An empty panel.
    pub fn new(x: Axis, y: Axis) -> Self {
        let height = if y.names().is_empty() { 200 } else { (y.names().len() as u32 * 26).clamp(52, 520) };
        Self { x, y, height, marks: Vec::new(), left_out: 0, surplus: None }
    }

    /// The same with another height.
    pub fn height(self, height: u32) -> Self {
        Self { height: height.clamp(20, 2_000), ..self }
    }

    /// Adds a mark. Points that are not finite are left out.
    pub fn add(&mut self, shape: Shape, ink: Ink) -> &mut Mark {
        let mut mark = Mark { shape, ink, opacity: 100, text: String::new(), since: None };
        self.left_out += mark.shape.thin();
        if self.marks.len() == MOST_MARKS {
            self.left_out += 1;
            return self.surplus.insert(mark);
        }
        if !mark.shape.points().into_iter().all(is_drawable) {
            return self.surplus.insert(mark);
        }
        self.marks.push(mark);
        self.marks.last_mut().expect("it was just added")
    }

    /// The ranges of x and of y.
    pub fn ranges(&self) -> [(f64, f64); 2] {
        let points = || self.marks.iter().flat_map(|mark| mark.shape.points());
        [self.x.range(points().map(|(x, _)| x)), self.y.range(points().map(|(_, y)| y))]
    }
}

impl Serialize for Panel {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let [x, y] = self.ranges();
        let mut panel = serializer.serialize_struct("Panel", 5)?;
        panel.serialize_field("x", &self.x.data(x))?;
        panel.serialize_field("y", &self.y.data(y))?;
        panel.serialize_field("height", &self.height)?;
        panel.serialize_field("left_out", &self.left_out)?;
        panel.serialize_field("marks", &self.marks)?;
        panel.end()
    }
}

/// Whether a point is finite, and so far from infinity that a range around it is finite too.
fn is_drawable((x, y): Point) -> bool {
    x.abs() < 1e300 && y.abs() < 1e300
}

/// What to draw, and where.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub enum Shape {
    /// A line through points.
    Line(Vec<Point>),
    /// A line that keeps each value until the next.
    Steps(Vec<Point>),
    /// The area between a lower and an upper value at each x.
    Band(Vec<(f64, f64, f64)>),
    /// Small dots.
    Dots(Vec<Point>),
    /// A rectangle. If both corners have the same y, it is a bar in that lane.
    Bar {
        /// One corner.
        from: Point,
        /// The opposite corner.
        to: Point,
    },
    /// A small box with the text of the mark.
    Box(Point),
    /// A thin line that joins two marks.
    Link {
        /// One end.
        from: Point,
        /// The other end.
        to: Point,
    },
    /// A ring.
    Ring(Point),
    /// A cross.
    Cross(Point),
    /// Only the text of the mark.
    Label(Point),
}

/// A [`Shape`] without its place.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
#[non_exhaustive]
pub enum Form {
    Line,
    Steps,
    Band,
    Dots,
    Bar,
    Box,
    Link,
    Ring,
    Cross,
    Label,
}

impl Shape {
    /// Which shape it is.
    pub fn form(&self) -> Form {
        match self {
            Self::Line(_) => Form::Line,
            Self::Steps(_) => Form::Steps,
            Self::Band(_) => Form::Band,
            Self::Dots(_) => Form::Dots,
            Self::Bar { .. } => Form::Bar,
            Self::Box(_) => Form::Box,
            Self::Link { .. } => Form::Link,
            Self::Ring(_) => Form::Ring,
            Self::Cross(_) => Form::Cross,
            Self::Label(_) => Form::Label,
        }
    }

    /// Its points; those of a band are its outline.
    pub fn points(&self) -> Vec<Point> {
        match self {
            Self::Line(points) | Self::Steps(points) | Self::Dots(points) => points.clone(),
            Self::Band(band) => {
                let upper = band.iter().map(|(x, _, high)| (*x, *high));
                upper.chain(band.iter().rev().map(|(x, low, _)| (*x, *low))).collect()
            }
            Self::Bar { from, to } | Self::Link { from, to } => vec![*from, *to],
            Self::Box(at) | Self::Ring(at) | Self::Cross(at) | Self::Label(at) => vec![*at],
        }
    }

    /// Keeps an even sample of the points that can be drawn. Returns how many of those were too many.
    fn thin(&mut self) -> usize {
        fn sample<T: Copy>(points: &mut Vec<T>, is_drawable: impl Fn(T) -> bool) -> usize {
            points.retain(|point| is_drawable(*point));
            let all = points.len();
            *points = points.iter().copied().step_by(all.div_ceil(MOST_POINTS).max(1)).collect();
            all - points.len()
        }
        match self {
            Self::Line(points) | Self::Steps(points) | Self::Dots(points) => sample(points, is_drawable),
            Self::Band(band) => sample(band, |(x, low, high)| is_drawable((x, low)) && is_drawable((x, high))),
            _ => 0,
        }
    }
}

/// What a colour stands for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
#[non_exhaustive]
pub enum Ink {
    /// One of several things of the same rank. After eight, the colours repeat.
    Series(usize),
    /// What needs no colour.
    Plain,
    /// The background.
    Quiet,
    /// What is wrong. Bars and boxes are hatched too, so that no reader depends on colour.
    Wrong,
    /// What is open or in doubt, such as a reservation.
    Pending,
    /// What has ended well.
    Done,
}

/// A shape with its look.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct Mark {
    /// What and where.
    pub shape: Shape,
    /// Its colour.
    pub ink: Ink,
    /// In percent.
    pub opacity: u8,
    /// What is written in it, where that fits.
    pub text: String,
    /// When it appears while a run is played, if x is not time.
    pub since: Option<Time>,
}

impl Mark {
    /// Sets the opacity, in percent.
    pub fn fade(&mut self, opacity: u8) -> &mut Self {
        self.opacity = opacity.min(100);
        self
    }

    /// Sets the text.
    pub fn text(&mut self, text: impl Into<String>) -> &mut Self {
        self.text = text.into();
        self
    }

    /// Sets when it appears.
    pub fn since(&mut self, time: Time) -> &mut Self {
        self.since = Some(time);
        self
    }
}

impl Serialize for Mark {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut mark = serializer.serialize_struct("Mark", 6)?;
        mark.serialize_field("shape", &self.shape.form())?;
        mark.serialize_field("points", &self.shape.points())?;
        mark.serialize_field("ink", &self.ink)?;
        mark.serialize_field("opacity", &self.opacity)?;
        if !self.text.is_empty() {
            mark.serialize_field("text", &self.text)?;
        }
        if let Some(since) = self.since {
            mark.serialize_field("since", &seconds(since))?;
        }
        mark.end()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_panel_keeps_nothing_that_cannot_be_drawn_and_counts_what_is_too_much() {
        let mut panel = Panel::new(Axis::Time, Axis::Logarithmic("loss".into()));
        panel.add(Shape::Line(vec![(0.0, 12.0), (1.0, f64::NAN), (2.0, f64::INFINITY), (3.0, 0.0)]), Ink::Plain);
        panel.add(Shape::Cross((f64::NAN, 1.0)), Ink::Wrong).text("nowhere");
        assert_eq!((panel.marks.len(), panel.ranges()), (1, [(0.0, 3.0), (10.0, 12.0 * 1.2)]));
        panel.add(Shape::Dots(vec![(1.0, 1.0); 2 * MOST_POINTS]), Ink::Quiet);
        (0..MOST_MARKS).for_each(|_| _ = panel.add(Shape::Ring((1.0, 1.0)), Ink::Quiet));
        assert_eq!((panel.marks.len(), panel.left_out), (MOST_MARKS, MOST_POINTS + 2));
    }
}
