//! A space-time diagram as a picture for a paper, a slide or a book.
//!
//! Time runs to the right, each node has a lane, messages are arrows: the same signs as in the run explorer. Nothing is told by colour
//! alone, so it survives a printer. Texts stay texts, which can be searched and set in another font.

mod arrows;
mod elements;

pub use self::elements::escaped;
use self::elements::{Area, Elements, hex};
use super::messages::{Message, messages};
use super::{Part, rows, told, within};
use crate::charts::ChartError;
use crate::charts::palette::{
    self, AXIS, Colour, DOWN_STROKE, FAULT, GRID, GROUND, INK, NINETY_NINE, QUIET, WHITE, WRONG,
};
use crate::charts::picture::{Type, register_fonts};
use faultlab_core::engine::ordered::{OrderedMap, Sorting};
use faultlab_core::engine::trace::{Outcome, Trace};
use faultlab_core::engine::{NodeId, Time};
use faultlab_report::timeline::{Interval, Timeline};

/// More arrows than this are a grey field.
const MOST: usize = 1_500;
/// Up to so many arrows carry their texts.
const LABELLED: usize = 60;
const WIDTH: f64 = 1200.0;
const MARGIN: f64 = 24.0;

const SMALL: Type = Type::plain(11, QUIET);
const LABEL: Type = Type::plain(12, INK);

/// Kinds of messages, the most frequent first (after Okabe and Ito 2008, darkened for thin lines on white).
const KINDS: [Colour; 10] = [
    Colour(0, 114, 178),
    Colour(199, 119, 0),
    Colour(0, 134, 106),
    Colour(184, 80, 140),
    Colour(58, 148, 207),
    Colour(106, 81, 163),
    Colour(138, 109, 27),
    Colour(86, 96, 110),
    Colour(122, 154, 30),
    Colour(156, 91, 60),
];

/// How operations end, in words.
const OUTCOMES: [(Option<Outcome>, &str); 4] = [
    (Some(Outcome::Ok), "ok"),
    (Some(Outcome::Failed), "refused"),
    (Some(Outcome::Unknown), "outcome unknown"),
    (None, "not ended"),
];

/// Why there is no picture.
#[derive(Debug, thiserror::Error)]
pub enum Crowded {
    /// There are too many arrows.
    #[error("{0} messages are too many for a picture, which shows {MOST}")]
    Messages(usize),
    /// The embedded font, by which texts are measured, could not be read.
    #[error(transparent)]
    Font(#[from] ChartError),
}

/// The part of the trace as a picture.
///
/// # Errors
/// If it has more messages than a picture can show.
pub fn svg(trace: &Trace, part: &Part) -> Result<String, Crowded> {
    register_fonts()?;
    let messages = messages(trace, part);
    if messages.len() > MOST {
        return Err(Crowded::Messages(messages.len()));
    }
    let timeline = Timeline::of(trace);
    Ok(Diagram::new(trace, part, &timeline, &messages).compose())
}

/// Where a node is drawn.
#[derive(Clone, Copy)]
struct Lane {
    node: NodeId,
    client: bool,
    /// Half of its height.
    reach: f64,
    /// Half-way up.
    y: f64,
    half: f64,
}

struct Diagram<'t> {
    trace: &'t Trace,
    part: &'t Part,
    timeline: &'t Timeline<'t>,
    messages: &'t [Message<'t>],
    window: Interval,
    kinds: OrderedMap<&'static str, Colour>,
    roles: OrderedMap<&'static str, Colour>,
    lanes: Vec<Lane>,
    left: f64,
    out: Elements,
}

impl<'t> Diagram<'t> {
    fn new(trace: &'t Trace, part: &'t Part, timeline: &'t Timeline<'t>, messages: &'t [Message<'t>]) -> Self {
        let mut counts: OrderedMap<&'static str, usize> = OrderedMap::new();
        messages.iter().for_each(|message| *counts.entry(message.kind).or_default() += 1);
        let mut kinds: Vec<(&'static str, usize)> = counts.into_iter().collect();
        kinds.order_by_key(|(kind, count)| (std::cmp::Reverse(*count), *kind));
        let mut roles: Vec<&'static str> = Vec::new();
        for span in timeline.lines.iter().filter(|line| !line.client).flat_map(|line| &line.roles) {
            if !roles.contains(&span.role) {
                roles.push(span.role);
            }
        }
        let name = Type::bold(13, INK);
        let widest = timeline.lines.iter().map(|line| name.width(line.name)).max().unwrap_or(0).min(160);
        Self {
            trace,
            part,
            timeline,
            messages,
            window: part.time(trace),
            kinds: kinds.into_iter().map(|(kind, _)| kind).zip(KINDS.into_iter().cycle()).collect(),
            roles: roles.iter().copied().zip(palette::roles(&roles)).collect(),
            lanes: Vec::new(),
            left: MARGIN + f64::from(widest) + 12.0,
            out: Elements::default(),
        }
    }

    fn compose(mut self) -> String {
        let header = &self.trace.header;
        let (title, quiet) = (Type::bold(16, INK), Type::plain(12, QUIET));
        let room = (WIDTH - 2.0 * MARGIN) as i32;
        self.out.text((MARGIN, 26.0), &title.fit(&header.title, room), "start", title);
        let Interval { from, to } = self.window;
        let origin = format!("{} · seed {} · {from} to {to} of simulated time", header.pattern, header.seed);
        self.out.text((MARGIN, 46.0), &origin, "start", quiet);
        let top = self.legend(66.0);
        let top = self.faults(top);
        let bottom = self.place_lanes(top + 22.0);
        self.shades();
        self.axis(top + 22.0, bottom);
        self.out.raw(r##"<g clip-path="url(#plot)">"##);
        for lane in self.lanes.clone() {
            self.band(lane);
        }
        let messages = self.messages;
        messages.iter().for_each(|message| self.arrow(message));
        for lane in self.lanes.clone() {
            self.role_names(lane);
        }
        if messages.len() <= LABELLED {
            self.labels();
        }
        self.out.raw("</g>");
        self.names();
        self.violations(top, bottom);
        self.finish(top, bottom)
    }

    fn x(&self, time: Time) -> f64 {
        let Interval { from, to } = self.window;
        let past = time.as_nanos() as f64 - from.as_nanos() as f64;
        self.left + past / (to.since(from).as_nanos().max(1) as f64) * (self.right() - self.left)
    }

    fn right(&self) -> f64 {
        WIDTH - MARGIN
    }

    fn lane(&self, node: NodeId) -> Option<Lane> {
        self.lanes.iter().copied().find(|lane| lane.node == node)
    }

    /// The colours of messages, in as many lines as they take.
    fn legend(&mut self, top: f64) -> f64 {
        let kinds = self.kinds.iter().map(|(kind, colour)| (*kind, *colour, true));
        let outcomes = OUTCOMES.into_iter().filter(|(outcome, _)| self.has(*outcome));
        let outcomes = outcomes.map(|(outcome, name)| (name, palette::outcome(outcome), false));
        let (mut x, mut y) = (MARGIN, top);
        for (name, colour, arrow) in kinds.chain(outcomes).collect::<Vec<_>>() {
            let width = f64::from(LABEL.width(name)) + 44.0;
            if x + width > self.right() && x > MARGIN {
                (x, y) = (MARGIN, y + 18.0);
            }
            if arrow {
                self.out.line((x, y), (x + 18.0, y), colour, 2.0);
                self.out.head((x, y), (x + 20.0, y), colour);
            } else {
                self.out.rect(Area { left: x, top: y - 5.0, right: x + 20.0, bottom: y + 5.0 }, &hex(colour));
            }
            self.out.text((x + 25.0, y), name, "start", LABEL);
            x += width;
        }
        if (x, y) == (MARGIN, top) { top } else { y + 18.0 }
    }

    /// Whether an operation that ended so is to be seen.
    fn has(&self, outcome: Option<Outcome>) -> bool {
        self.timeline.operations.iter().any(|operation| {
            let to = operation.ended.map_or(self.timeline.horizon(), |(time, _)| time);
            operation.ended.map(|(_, outcome)| outcome) == outcome
                && self.part.on(Some(operation.client))
                && within(Interval { from: operation.invoked, to }, self.window).is_some()
        })
    }

    /// A bar with its text for each fault.
    fn faults(&mut self, top: f64) -> f64 {
        let faults = self.timeline.faults.iter().filter_map(|fault| Some((within(fault.during, self.window)?, fault)));
        let faults: Vec<_> = faults.collect();
        let rows = rows(faults.iter().map(|(during, _)| *during));
        for (place, ((during, fault), row)) in faults.iter().zip(&rows).enumerate() {
            let y = top + 20.0 * *row as f64;
            let area = Area { left: self.x(during.from), top: y, right: self.x(during.to) - 1.5, bottom: y + 16.0 };
            self.out.rect(area, &hex(FAULT));
            // The text may go on beyond its bar as long as nothing else is there.
            let next = rows.iter().zip(&faults).skip(place + 1).find(|(other, _)| *other == row);
            let end = next.map_or(self.right(), |(_, (during, _))| self.x(during.from));
            let text = LABEL.fit(&told(self.trace, fault.text), (end - area.left - 12.0) as i32);
            self.out.text((area.left + 6.0, y + 8.0), &text, "start", LABEL);
        }
        top + 20.0 * rows.iter().max().map_or(0, |most| most + 1) as f64
    }

    /// Servers above, clients below.
    fn place_lanes(&mut self, top: f64) -> f64 {
        let mut y = top;
        for client in [false, true] {
            let (pitch, half) = if client { (34.0, 7.0) } else { (56.0, 9.0) };
            for (line, node) in self.timeline.lines.iter().zip((0..).map(NodeId)) {
                if line.client == client && self.part.on(Some(node)) {
                    self.lanes.push(Lane { node, client, reach: pitch / 2.0, y: y + pitch / 2.0, half });
                    y += pitch;
                }
            }
        }
        y
    }

    fn axis(&mut self, top: f64, bottom: f64) {
        let step = step(self.window.to.since(self.window.from).as_nanos());
        let places = 9 - step.ilog10() as usize;
        let (from, to) = (self.window.from.as_nanos().div_ceil(step), self.window.to.as_nanos() / step);
        for at in (from..=to).map(|mark| mark * step) {
            let x = self.x(Time::from_nanos(at));
            self.out.line((x, top), (x, bottom), GRID, 1.0);
            self.out.line((x, bottom), (x, bottom + 4.0), AXIS, 1.0);
            let digits = format!("{:09}", at % 1_000_000_000);
            let text = format!("{}.{}", at / 1_000_000_000, &digits[..places.min(9)]);
            self.out.text((x, bottom + 14.0), &format!("{} s", text.trim_end_matches('.')), "middle", SMALL);
        }
        self.out.line((self.left, bottom), (self.right(), bottom), AXIS, 1.0);
    }

    /// The targets of a fault lie in its shade.
    fn shades(&mut self) {
        for fault in &self.timeline.faults {
            let Some(during) = within(fault.during, self.window) else { continue };
            let targets = fault.groups.iter().flatten().chain(fault.ends);
            for lane in targets.filter_map(|node| self.lane(*node)).collect::<Vec<_>>() {
                let (top, bottom) = (lane.y - lane.reach, lane.y + lane.reach);
                let area = Area { left: self.x(during.from), top, right: self.x(during.to), bottom };
                self.out.rect(area, "#eef0f4");
            }
        }
    }

    /// What a node was, did, and went through.
    fn band(&mut self, lane: Lane) {
        let line = &self.timeline.lines[lane.node.index()];
        self.stretch(lane, self.window, &hex(GROUND), "", INK);
        if lane.client {
            return self.operations(lane);
        }
        for span in &line.roles {
            self.stretch(lane, span.during, &hex(self.roles[span.role]), "", INK);
        }
        for (during, text) in
            line.down.iter().map(|down| (down, "down")).chain(line.paused.iter().map(|off| (off, "paused")))
        {
            self.stretch(lane, *during, "url(#hatch)", "", INK);
            self.tag(lane, *during, text);
        }
        for span in &line.impaired {
            let Some(during) = within(span.during, self.window) else { continue };
            let top = lane.y - lane.half - 4.0;
            self.out.rect(
                Area { left: self.x(during.from), top, right: self.x(during.to), bottom: top + 3.0 },
                &hex(NINETY_NINE),
            );
            self.out.text((self.x(during.from) + 2.0, top - 7.0), span.by.word(), "start", SMALL);
        }
    }

    /// The names of roles, on top of what was handled there.
    fn role_names(&mut self, lane: Lane) {
        let line = &self.timeline.lines[lane.node.index()];
        for span in line.roles.iter().filter(|_| !lane.client) {
            let Some(during) = within(span.during, self.window) else { continue };
            let (left, right, colour) = (self.x(during.from), self.x(during.to), self.roles[span.role]);
            let look = Type::plain(11, colour.ink());
            let text = look.fit(span.role, (right - left - 10.0) as i32);
            if !text.is_empty() {
                let end = left + f64::from(look.width(&text)) + 8.0;
                let area = Area { left, top: lane.y - lane.half, right: end, bottom: lane.y + lane.half };
                self.out.rect(area, &hex(colour));
                self.out.text((left + 5.0, lane.y), &text, "start", look);
            }
        }
    }

    fn stretch(&mut self, lane: Lane, during: Interval, fill: &str, text: &str, ink: Colour) {
        let Some(during) = within(during, self.window) else { return };
        let (left, right) = (self.x(during.from), self.x(during.to));
        self.out.rect(Area { left, top: lane.y - lane.half, right, bottom: lane.y + lane.half }, fill);
        let look = Type::plain(11, ink);
        self.out.text((left + 5.0, lane.y), &look.fit(text, (right - left - 10.0) as i32), "start", look);
    }

    /// A text on a hatched ground.
    fn tag(&mut self, lane: Lane, during: Interval, text: &str) {
        let Some(during) = within(during, self.window) else { return };
        let (left, width) = (self.x(during.from), f64::from(LABEL.width(text)));
        if width + 16.0 < self.x(during.to) - left {
            let (top, bottom) = (lane.y - lane.half + 1.0, lane.y + lane.half - 1.0);
            self.out.rect(Area { left: left + 4.0, top, right: left + width + 12.0, bottom }, &hex(WHITE));
            self.out.text((left + 8.0, lane.y), text, "start", LABEL);
        }
    }

    /// Bars with what was asked; several at a time share the lane.
    fn operations(&mut self, lane: Lane) {
        let mine = self.timeline.operations.iter().filter(|operation| operation.client == lane.node);
        let horizon = self.timeline.horizon();
        let mine = mine.filter_map(|operation| {
            let to = operation.ended.map_or(horizon, |(time, _)| time);
            Some((within(Interval { from: operation.invoked, to }, self.window)?, operation))
        });
        let mine: Vec<_> = mine.collect();
        let rows = rows(mine.iter().map(|(during, _)| *during));
        let height = 2.0 * lane.half / rows.iter().max().map_or(1, |most| most + 1) as f64;
        for ((during, operation), row) in mine.iter().zip(&rows) {
            let colour = palette::outcome(operation.ended.map(|(_, outcome)| outcome));
            let y = lane.y - lane.half + height * (*row as f64 + 0.5);
            let share = Lane { y, half: height / 2.0 - 0.5, ..lane };
            let text = if height > 11.0 { told(self.trace, operation.text) } else { String::new() };
            self.stretch(share, *during, &hex(colour), &text, colour.ink());
        }
    }

    fn names(&mut self) {
        for lane in self.lanes.clone() {
            let look = if lane.client { Type::plain(12, QUIET) } else { Type::bold(13, INK) };
            let name = look.fit(self.timeline.lines[lane.node.index()].name, 160);
            self.out.text((self.left - 12.0, lane.y), &name, "end", look);
        }
    }

    /// A line down all lanes where a property broke, with its name.
    fn violations(&mut self, top: f64, bottom: f64) {
        let seen: Vec<_> = self.timeline.violations.iter().filter(|mark| self.part.at(mark.time)).collect();
        for mark in &seen {
            let x = self.x(mark.time);
            self.out.line((x, top + 4.0), (x, bottom), WRONG, 1.5);
        }
        let (mut free, look) = (self.left, Type::bold(12, WRONG));
        for mark in seen {
            let text = format!("✕ {}", mark.property);
            let width = f64::from(look.width(&text));
            let left = (self.x(mark.time) + 4.0).min(self.right() - width);
            if left >= free {
                self.out.rect(
                    Area { left: left - 3.0, top: top + 3.0, right: left + width, bottom: top + 19.0 },
                    &hex(WHITE),
                );
                self.out.text((left, top + 11.0), &text, "start", look);
                free = left + width + 8.0;
            }
        }
    }

    fn finish(self, top: f64, bottom: f64) -> String {
        let height = bottom + 34.0;
        let (title, stroke) = (escaped(&self.trace.header.title), hex(DOWN_STROKE));
        let (left, width) = (self.left, self.right() - self.left);
        let about = "Time runs to the right, each node has a lane, and messages are arrows.";
        format!(
            r##"<svg xmlns="http://www.w3.org/2000/svg" width="{WIDTH}" height="{height}" viewBox="0 0 {WIDTH} {height}" role="img" font-family="Helvetica, Arial, 'Liberation Sans', sans-serif">
<title>{title}</title>
<desc>{about}</desc>
<defs>
<clipPath id="plot"><rect x="{left:.1}" y="{top:.1}" width="{width:.1}" height="{:.1}"/></clipPath>
<pattern id="hatch" width="6" height="6" patternUnits="userSpaceOnUse"><rect width="6" height="6" fill="#ececec"/><path d="M-1,1 l2,-2 M0,6 l6,-6 M5,7 l2,-2" stroke="{stroke}" stroke-width="0.8"/></pattern>
</defs>
<rect width="{WIDTH}" height="{height}" fill="#ffffff"/>
{}</svg>
"##,
            bottom - top,
            self.out.0
        )
    }
}

/// The least of 1, 2, 5, 10, ... nanoseconds of which at most ten fit into a length of time.
fn step(nanos: u64) -> u64 {
    let mut power = 1;
    loop {
        match [1, 2, 5].into_iter().map(|digit| digit * power).find(|step| nanos / step <= 10) {
            Some(step) => return step,
            None => power *= 10,
        }
    }
}
