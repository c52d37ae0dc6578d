//! The few elements of SVG that a diagram needs, written out.
//!
//! Every look is an attribute of its own element: programs that set papers and slides know little of style sheets.

use crate::charts::palette::Colour;
use crate::charts::picture::Type;
pub use crate::text::escaped;
use std::fmt::Write as _;

/// A place on the sheet, in pixels.
pub(super) type Point = (f64, f64);

#[derive(Clone, Copy, Debug, PartialEq)]
pub(super) struct Area {
    pub(super) left: f64,
    pub(super) top: f64,
    pub(super) right: f64,
    pub(super) bottom: f64,
}

impl Area {
    pub(super) fn meets(&self, other: &Self) -> bool {
        self.left < other.right && other.left < self.right && self.top < other.bottom && other.top < self.bottom
    }
}

/// Elements in the making.
#[derive(Default)]
pub(super) struct Elements(pub(super) String);

impl Elements {
    pub(super) fn raw(&mut self, element: &str) {
        self.0.push_str(element);
        self.0.push('\n');
    }

    pub(super) fn rect(&mut self, area: Area, fill: &str) {
        let Area { left, top, right, bottom } = area;
        let (width, height) = ((right - left).max(0.0), bottom - top);
        let _ = writeln!(
            self.0,
            r#"<rect x="{left:.1}" y="{top:.1}" width="{width:.1}" height="{height:.1}" fill="{fill}"/>"#
        );
    }

    /// Lets what lies beneath a text shine through a little.
    pub(super) fn veil(&mut self, area: Area) {
        self.raw(r##"<g fill-opacity="0.85">"##);
        self.rect(area, "#ffffff");
        self.raw("</g>");
    }

    pub(super) fn line(&mut self, from: Point, to: Point, colour: Colour, width: f64) {
        let ((x1, y1), (x2, y2), stroke) = (from, to, hex(colour));
        let _ = writeln!(
            self.0,
            r#"<line x1="{x1:.1}" y1="{y1:.1}" x2="{x2:.1}" y2="{y2:.1}" stroke="{stroke}" stroke-width="{width}"/>"#
        );
    }

    pub(super) fn polygon(&mut self, points: &[Point], colour: Colour) {
        let points: Vec<String> = points.iter().map(|(x, y)| format!("{x:.1},{y:.1}")).collect();
        let _ = writeln!(self.0, r#"<polygon points="{}" fill="{}"/>"#, points.join(" "), hex(colour));
    }

    pub(super) fn dot(&mut self, (x, y): Point, radius: f64, colour: Colour) {
        let fill = hex(colour);
        let _ = writeln!(
            self.0,
            r##"<circle cx="{x:.1}" cy="{y:.1}" r="{radius}" fill="{fill}" stroke="#ffffff" stroke-width="0.8"/>"##
        );
    }

    /// Writes a text; `anchor` is `start`, `middle` or `end`, and the place is half-way up its small letters.
    pub(super) fn text(&mut self, (x, y): Point, text: &str, anchor: &str, look: Type) {
        if text.is_empty() {
            return;
        }
        let (size, fill, weight) = (look.size, hex(look.colour), if look.bold { r#" font-weight="bold""# } else { "" });
        let base = y + 0.35 * f64::from(size);
        let text = escaped(text);
        let _ = writeln!(
            self.0,
            r#"<text x="{x:.1}" y="{base:.1}" font-size="{size}"{weight} fill="{fill}" text-anchor="{anchor}">{text}</text>"#
        );
    }

    /// The head of an arrow that ends at `tip`.
    pub(super) fn head(&mut self, from: Point, tip: Point, colour: Colour) {
        let (dx, dy) = direction(from, tip);
        let side = |aside: f64| (tip.0 - 7.0 * dx - aside * dy, tip.1 - 7.0 * dy + aside * dx);
        self.polygon(&[tip, side(2.8), side(-2.8)], colour);
    }

    pub(super) fn cross(&mut self, (x, y): Point, colour: Colour) {
        self.line((x - 3.5, y - 3.5), (x + 3.5, y + 3.5), colour, 1.6);
        self.line((x - 3.5, y + 3.5), (x + 3.5, y - 3.5), colour, 1.6);
    }

    /// A bar across the end of a line.
    pub(super) fn bar(&mut self, from: Point, tip: Point, colour: Colour) {
        let (dx, dy) = direction(from, tip);
        self.line((tip.0 - 5.0 * dy, tip.1 + 5.0 * dx), (tip.0 + 5.0 * dy, tip.1 - 5.0 * dx), colour, 1.8);
    }
}

fn direction(from: Point, to: Point) -> Point {
    let (dx, dy) = (to.0 - from.0, to.1 - from.1);
    let length = libm::sqrt(dx * dx + dy * dy).max(0.001);
    (dx / length, dy / length)
}

/// A colour as files write it: `#0b4f8a`.
pub(super) fn hex(Colour(red, green, blue): Colour) -> String {
    format!("#{red:02x}{green:02x}{blue:02x}")
}
