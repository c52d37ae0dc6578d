//! A picture of a search for capacity: a panel for each objective, and in it a dot for each run.
//!
//! All numbers are thousandths of the unit that their axis names.

use super::curves::LOOKS;
use super::palette::{AXIS, Colour, GRID, INK, QUIET, WRONG};
use super::picture::{Anchor, Area, Picture, Type};
use super::scale::{Amounts, decimal, round_step};
use super::sheet::{self, Key, MARGIN, WIDTH};

/// How objectives fare as one setting changes.
#[derive(Clone, Debug)]
pub struct Capacity {
    pub title: String,
    pub origin: String,
    /// The setting and its unit.
    pub across: String,
    pub objectives: Vec<Objective>,
    /// The runs under each condition, such as with and without faults.
    pub searches: Vec<Probes>,
}

/// A bound on a number of a run.
#[derive(Clone, Debug)]
pub struct Objective {
    /// The number and its unit.
    pub name: String,
    pub limit: u64,
    /// Whether the number grows by powers of ten, as latency does.
    pub is_logarithmic: bool,
}

/// The runs of one search.
#[derive(Clone, Debug)]
pub struct Probes {
    pub name: String,
    /// The lowest and the highest limit that a seed found.
    pub interval: Option<(u64, u64)>,
    /// For each run the setting, and the number of each objective. The runs of the first seed come first, in ascending order.
    pub runs: Vec<(u64, Vec<Option<u64>>)>,
    /// How many runs the first seed has. A line joins them.
    pub joined: usize,
}

const HEIGHT: i32 = 240;
/// The colours of the searches. Red is kept for the objective.
const COLOURS: [Colour; 2] = [LOOKS[0].0, LOOKS[3].0];

pub(super) fn compose(capacity: &Capacity) -> Picture {
    let mut picture = sheet::headed(&capacity.title, &capacity.origin);
    let name = Type::bold(13, INK);
    let searches = || capacity.searches.iter().zip(COLOURS.into_iter().cycle());
    let keys = searches().map(|(search, colour)| (Key::Dot(colour), search.name.clone()));
    let others = [(Key::Line(WRONG, 1), "objective"), (Key::Fill(GRID), "where the seeds found the limit")];
    let mut top = sheet::legend(&mut picture, 80, keys.chain(others.map(|(key, text)| (key, text.into()))).collect());
    let runs = || capacity.searches.iter().flat_map(|search| &search.runs);
    let highest = u128::from(runs().map(|(at, _)| *at).max().unwrap_or(0).max(1_000));
    let step = round_step(highest, 10, 1_000).max(1_000);
    let end = highest.div_ceil(step) * step;
    for (place, objective) in capacity.objectives.iter().enumerate() {
        let panel = Area::new(96, top + 40, WIDTH - MARGIN, top + 40 + HEIGHT);
        let x = |at: u64| panel.left + (u128::from(at) * panel.width() as u128 / end) as i32;
        let numbers = || runs().filter_map(|(_, numbers)| numbers[place]).chain([objective.limit]);
        let (low, high) = (numbers().min().unwrap_or(0), numbers().max().unwrap_or(0));
        let amounts = match objective.is_logarithmic {
            true => Amounts::logarithmic(panel.top, panel.bottom, low, high),
            false => Amounts::linear(panel.top, panel.bottom, high),
        };
        picture.text((panel.left, panel.top - 14), &objective.name, Anchor::Start, name);
        amounts.grid(&mut picture, panel.left, panel.right);
        for mark in (0..=end / step).map(|mark| mark * step) {
            picture.text(
                (x(mark as u64), panel.bottom + 16),
                &decimal(mark, 1_000),
                Anchor::Middle,
                Type::plain(12, QUIET),
            );
        }
        picture.line((panel.left, panel.bottom), (panel.right, panel.bottom), AXIS, 1);
        let limit = amounts.y(objective.limit);
        picture.line((panel.left, limit), (panel.right, limit), WRONG, 1);
        for (search, colour) in searches() {
            if let Some((from, to)) = search.interval {
                picture.veil(Area::new(x(from) - 1, panel.top, x(to) + 2, panel.bottom), colour, 20);
            }
            let dot = |(at, numbers): &(u64, Vec<Option<u64>>)| Some((x(*at), amounts.y(numbers[place]?)));
            picture.path(search.runs[..search.joined].iter().filter_map(dot).collect(), colour, 2);
            search.runs.iter().filter_map(dot).for_each(|at| picture.dot(at, 3, colour));
        }
        top = panel.bottom + 20;
    }
    picture.text((WIDTH / 2, top + 22), &capacity.across, Anchor::Middle, name);
    sheet::finish(picture, top + 42)
}
