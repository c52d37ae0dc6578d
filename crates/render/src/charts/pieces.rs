//! Moments from left to right, in pieces: long stretches in which nothing begins or ends are cut out.
//!
//! A violation may be about a write at the beginning of a test and a read an hour later. Drawn to scale, all operations would be as
//! thin as a hair. A stretch is cut out if it is longer than twice all the shorter ones together, as long as half of them remain.

use super::palette::{AXIS, QUIET, WHITE};
use super::picture::{Anchor, Area, Picture, Type};
use super::scale::{decimal, round_step, unit};

/// How wide a cut is.
const GAP: i32 = 26;
/// How much room a number takes, about.
const ROOM: i32 = 85;
const NUMBERS: Type = Type::plain(12, QUIET);

/// An axis in pieces.
pub(super) struct Pieces {
    pieces: Vec<Piece>,
}

/// A stretch of time over a stretch of pixels.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Piece {
    begin: u64,
    end: u64,
    left: i32,
    right: i32,
}

impl Piece {
    fn x(&self, moment: u64) -> i32 {
        let share = u128::from(moment - self.begin) * (self.right - self.left) as u128;
        self.left + (share / u128::from((self.end - self.begin).max(1))) as i32
    }
}

impl Pieces {
    /// How high [`Pieces::draw`] draws.
    pub(super) const HEIGHT: i32 = 44;

    /// An axis on which these moments can be told apart.
    pub(super) fn new(left: i32, right: i32, mut moments: Vec<u64>) -> Self {
        moments.sort_unstable();
        moments.dedup();
        let (longest, kept) = longest_kept(&moments);
        let margin = kept / 20 + 1;
        let mut stretches: Vec<(u64, u64)> = Vec::new();
        for moment in moments {
            match stretches.last_mut() {
                Some((_, end)) if moment - *end <= longest => *end = moment,
                _ => stretches.push((moment, moment)),
            }
        }
        let room = right - left - GAP * (stretches.len() as i32 - 1);
        let widened = stretches.iter().map(|(begin, end)| (begin.saturating_sub(margin), end.saturating_add(margin)));
        let all: u128 = widened.clone().map(|(begin, end)| u128::from(end - begin)).sum();
        let mut at = left;
        let piece = |(begin, end): (u64, u64)| {
            let width = (u128::from(end - begin) * room as u128 / all.max(1)) as i32;
            let piece = Piece { begin, end, left: at, right: at + width };
            at += width + GAP;
            piece
        };
        Self { pieces: widened.map(piece).collect() }
    }

    /// Where a moment lies; what was cut out lies within the cut, and what comes before or after everything at the edges.
    pub(super) fn x(&self, moment: u64) -> i32 {
        let next = self.pieces.partition_point(|piece| piece.end < moment);
        match (next.checked_sub(1).map(|before| self.pieces[before]), self.pieces.get(next)) {
            (_, Some(piece)) if piece.begin <= moment => piece.x(moment),
            (Some(before), Some(after)) => {
                Piece { begin: before.end, end: after.begin, left: before.right, right: after.left }.x(moment)
            }
            (None, Some(first)) => first.left,
            (Some(last), None) => last.right,
            (None, None) => 0,
        }
    }

    /// Takes the ground away where something was cut out.
    pub(super) fn draw_cuts(&self, picture: &mut Picture, top: i32, bottom: i32) {
        for pair in self.pieces.windows(2) {
            let (left, right) = (pair[0].right, pair[1].left);
            picture.fill(Area::new(left + 6, top, right - 6, bottom), WHITE);
            for x in [left + 6, right - 6] {
                picture.line((x, top), (x, bottom), AXIS, 1);
            }
        }
    }

    /// The axis with its numbers, below `top`. Without a `unit` the moments are nanoseconds.
    pub(super) fn draw(&self, picture: &mut Picture, top: i32, name: Option<&str>) {
        let (Some(first), Some(last)) = (self.pieces.first(), self.pieces.last()) else { return };
        let (one, called) = if name.is_some() { (1, "") } else { unit(last.end) };
        let mut free = i32::MIN;
        for piece in &self.pieces {
            picture.line((piece.left, top), (piece.right, top), AXIS, 1);
            let count = ((piece.right - piece.left) / ROOM).max(1) as u128;
            let step = round_step(u128::from(piece.end - piece.begin), count, u128::from(one)).max(1) as u64;
            for at in (piece.begin.div_ceil(step)..=piece.end / step).map(|mark| mark * step) {
                let (x, text) = (piece.x(at), decimal(u128::from(at), u128::from(one)));
                let half = NUMBERS.width(&text) / 2 + 4;
                picture.line((x, top), (x, top + 5), AXIS, 1);
                if x - half >= free {
                    picture.text((x, top + 15), &text, Anchor::Middle, NUMBERS);
                    free = x + half;
                }
            }
        }
        let title = name.map_or_else(|| format!("time ({called})"), str::to_owned);
        picture.text(((first.left + last.right) / 2, top + 34), &title, Anchor::Middle, NUMBERS);
    }
}

/// The longest stretch between two moments that is not cut out, and how long all of those are together.
fn longest_kept(moments: &[u64]) -> (u64, u64) {
    let mut lengths: Vec<u64> = moments.windows(2).map(|pair| pair[1] - pair[0]).collect();
    lengths.sort_unstable();
    let (mut sum, half) = (0_u64, lengths.len().div_ceil(2));
    for (place, length) in lengths.iter().enumerate() {
        if place >= half && *length > sum.saturating_mul(2) {
            return (lengths[place - 1], sum);
        }
        sum = sum.saturating_add(*length);
    }
    (lengths.last().copied().unwrap_or(0), sum)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn pieces(moments: &[u64]) -> Vec<(u64, u64)> {
        let axis = Pieces::new(100, 1_100, moments.to_vec());
        axis.pieces.iter().map(|piece| (piece.begin, piece.end)).collect()
    }

    #[test]
    fn a_long_stretch_without_events_is_cut_out() {
        assert_eq!(pieces(&[100, 110, 120, 9_000, 9_010, 9_020, 9_030]), [(97, 123), (8_997, 9_033)]);
        assert_eq!(pieces(&[100, 200, 350, 700]), [(69, 731)], "nothing stands out");
        assert_eq!(pieces(&[5]), [(4, 6)]);
        assert_eq!(pieces(&[0, u64::MAX]), [(0, u64::MAX)], "half of the stretches remain");
    }

    #[test]
    fn moments_keep_their_order_across_a_cut() {
        let axis = Pieces::new(100, 1_100, vec![100, 110, 120, 9_000, 9_010, 9_020, 9_030]);
        let places = [0, 100, 110, 120, 4_000, 9_000, 9_030, 99_999].map(|moment| axis.x(moment));
        assert!(places.is_sorted() && places[0] >= 100 && places[7] <= 1_100, "{places:?}");
        assert!(places[5] - places[3] < 200, "the cut is narrow: {places:?}");
    }
}
