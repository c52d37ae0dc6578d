//! Messages as arrows, and what they say.

use super::Diagram;
use super::elements::{Area, Point};
use crate::charts::palette::WRONG;
use crate::charts::picture::Type;
use crate::export::messages::{Ending, Message};
use crate::export::told;
use faultlab_core::engine::trace::RecordKind;

impl Diagram<'_> {
    /// Where a message's arrow begins and ends.
    fn ends(&self, message: &Message) -> Option<(Point, Point)> {
        let (from, to) = (self.lane(message.from)?, self.lane(message.to)?);
        let down = if to.y > from.y { 1.0 } else { -1.0 };
        let start = (self.x(message.send.time), from.y + down * from.half);
        let arrives = match message.ending {
            Ending::Ended(arrived, _) => arrived,
            Ending::Open(at) => at.unwrap_or(self.window.to),
            // It is unknown when it would have arrived, so its arrow is short.
            Ending::Stopped(_) => {
                let (dx, dy) = (0.012 * (self.right() - self.left), 0.45 * (to.y - from.y));
                return Some((start, (start.0 + dx, start.1 + dy)));
            }
        };
        Some((start, (self.x(arrives), to.y - down * to.half)))
    }

    pub(super) fn arrow(&mut self, message: &Message) {
        let Some((start, tip)) = self.ends(message) else { return };
        let colour = self.kinds[message.kind];
        self.out.line(start, tip, colour, 1.2);
        match (message.ending, message.refused()) {
            (Ending::Stopped("cut"), _) => self.out.bar(start, tip, WRONG),
            (Ending::Stopped(_), _) | (_, Some(_)) => self.out.cross(tip, WRONG),
            _ => self.out.head(start, tip, colour),
        }
        let Ending::Ended(_, record) = message.ending else { return };
        if let (RecordKind::Deliver { .. }, Some(lane)) = (&record.what, self.lane(message.to)) {
            self.out.dot((self.x(record.time), lane.y), 2.6, colour);
        }
    }

    /// What messages say, where there is room for it.
    pub(super) fn labels(&mut self) {
        // Where a message was stopped nothing may cover it.
        let stopped = self.messages.iter().filter(|message| matches!(message.ending, Ending::Stopped(_)));
        let tips = stopped.filter_map(|message| self.ends(message)).map(|(_, (x, y))| (x, y));
        let around = |(x, y)| Area { left: x - 7.0, top: y - 7.0, right: x + 7.0, bottom: y + 7.0 };
        let mut taken: Vec<Area> = tips.map(around).collect();
        for message in self.messages {
            let Some((start, tip)) = self.ends(message) else { continue };
            let look = Type::plain(11, self.kinds[message.kind]);
            let text = look.fit(&told(self.trace, message.text), 170);
            let (x, y) = self.free_of_bands(start, tip);
            let half = f64::from(look.width(&text)) / 2.0 + 3.0;
            let area = Area { left: x - half, top: y - 7.5, right: x + half, bottom: y + 7.5 };
            if area.left < self.left || area.right > self.right() || taken.iter().any(|other| other.meets(&area)) {
                continue;
            }
            taken.push(area);
            self.out.veil(area);
            self.out.text((x, y), &text, "middle", look);
        }
    }

    /// The point of an arrow nearest to its middle that lies between two lanes.
    fn free_of_bands(&self, start: Point, tip: Point) -> Point {
        let middle = (start.1 + tip.1) / 2.0;
        let gaps = self.lanes.windows(2).map(|pair| (pair[0].y + pair[1].y) / 2.0);
        let inside = gaps.filter(|gap| (gap - start.1) * (gap - tip.1) < 0.0);
        let y = inside.min_by(|one, other| (one - middle).abs().total_cmp(&(other - middle).abs())).unwrap_or(middle);
        let along = if tip.1 == start.1 { 0.5 } else { (y - start.1) / (tip.1 - start.1) };
        (start.0 + along * (tip.0 - start.0), y)
    }
}
