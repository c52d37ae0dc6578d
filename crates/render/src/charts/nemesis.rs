//! What a nemesis did, above the lanes of a violation and as a shade over them.

use super::palette::{FAULT, INK, QUIET};
use super::picture::{Anchor, Area, Picture, Type};
use super::pieces::Pieces;
use super::sheet::MARGIN;
use crate::disturbances::Disturbance;
use faultlab_history::history::Moment;
use faultlab_history::story::Story;

const ROW: i32 = 24;
/// More rows than this would say more about the test than about the violation.
const MOST: usize = 4;
const TEXT: Type = Type::plain(12, INK);

/// The rows above the lanes: one for each disturbance that reaches into the story.
pub(super) struct Rows<'a> {
    shown: Vec<(&'a str, u64, Option<u64>)>,
    more: usize,
}

impl<'a> Rows<'a> {
    pub(super) fn of(story: &Story, nemesis: &'a [Disturbance]) -> Self {
        // The same measure as that of the bars.
        let at = |moment: Moment| match (story.timed, moment.line) {
            (true, _) => moment.time.as_nanos(),
            (false, 0) => u64::from(moment.order),
            (false, line) => u64::from(line),
        };
        let (first, last) = story.extent();
        let mut shown: Vec<_> = nemesis.iter().map(|one| (&*one.text, at(one.from), one.to.map(at))).collect();
        shown.retain(|(_, from, to)| *from <= last && to.is_none_or(|to| to >= first));
        // The latest ones are nearest to what fits nowhere.
        let more = shown.len().saturating_sub(MOST);
        shown.drain(..more);
        Self { shown, more }
    }

    /// How much room they take.
    pub(super) fn height(&self) -> i32 {
        ROW * (self.shown.len() + usize::from(self.more > 0)) as i32
    }

    /// Draws them from `top` on, and their shade down to `bottom`.
    pub(super) fn draw(&self, picture: &mut Picture, axis: &Pieces, (top, bottom): (i32, i32), right: i32) {
        let lanes = top + self.height();
        let mut y = top;
        if self.more > 0 {
            let text = format!("{} earlier ones are left out", self.more);
            picture.text((MARGIN + 8, y + ROW / 2), &text, Anchor::Start, Type::plain(12, QUIET));
            y += ROW;
        }
        for (text, from, to) in &self.shown {
            let (begin, end) = (axis.x(*from), to.map_or(right, |to| axis.x(to)));
            picture.veil(Area::new(begin, lanes, end, bottom), FAULT, 25);
            picture.fill(Area::new(begin, y + 3, end.max(begin + 3), y + ROW - 3), FAULT);
            let left = begin + if end - begin > 40 { 6 } else { end.max(begin + 3) - begin + 6 };
            picture.text((left, y + ROW / 2), &TEXT.fit(text, right - left), Anchor::Start, TEXT);
            y += ROW;
        }
    }
}
