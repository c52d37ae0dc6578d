//! Generated cases: thousands of inputs that no author has chosen, of which the smallest that fails is shown.
//!
//! A generator draws an input, tells it in words, calls the reader's functions and judges their results. All that it draws is kept as a
//! list of numbers, in which a smaller number stands for something simpler. So an input is shrunk by shrinking that list and running
//! the generator again, as Hypothesis does, and a shrunk input keeps every precondition that the generator has built in.

use crate::answer;
use crate::bridge::Millis;
use crate::cases::{self, Cases, Miss};
use faultlab_core::engine::Text;
use faultlab_core::engine::ordered::OrderedSet;
use faultlab_core::engine::random::{Domain, Stream};
use faultlab_core::text;
use std::fmt::Debug;
use std::ops::RangeInclusive;
use std::panic::{self, AssertUnwindSafe};

/// What stands between the steps of an input.
const STEP: &str = " → ";

/// The name of the case, and of its check, in every lesson.
pub const GENERATED: &str = "generated";

/// How many smaller inputs are tried at most.
const CANDIDATES: u32 = 3_000;

/// Draws one input, and judges the answer with it.
type Generator<'a> = &'a dyn Fn(&mut Input);

/// One input while it is drawn and judged.
pub(crate) struct Input<'a> {
    source: Source<'a>,
    drawn: Vec<u64>,
    given: String,
    /// The same in its steps.
    steps: Vec<Text>,
    /// The first result that was wrong, as a sentence.
    miss: Option<Text>,
}

enum Source<'a> {
    /// A new input. Its numbers are at most `size` above the start of their ranges.
    Random { stream: &'a mut Stream, size: u64 },
    /// These numbers, and zeros after them.
    Replay(&'a [u64]),
}

impl Input<'_> {
    /// A number up to `most`. For a new input `fresh` chooses it.
    fn draw(&mut self, most: u64, fresh: impl FnOnce(&mut Stream, u64) -> u64) -> u64 {
        let number = match &mut self.source {
            Source::Random { stream, size } => fresh(stream, *size),
            Source::Replay(numbers) => numbers.get(self.drawn.len()).copied().unwrap_or(0),
        };
        self.drawn.push(number.min(most));
        number.min(most)
    }

    /// A number of the range, which is often near its start, and sometimes zero.
    pub(crate) fn int(&mut self, range: RangeInclusive<i64>) -> i64 {
        let width = range.end().abs_diff(*range.start());
        let fresh = |stream: &mut Stream, size: u64| match range.contains(&0) && stream.below(16) == 0 {
            true => range.start().unsigned_abs(),
            false => of_any_magnitude(stream, width.min(size)),
        };
        range.start() + self.draw(width, fresh) as i64
    }

    /// A length or a position, of which all are equally likely.
    pub(crate) fn count(&mut self, range: RangeInclusive<usize>) -> usize {
        let width = (range.end() - range.start()) as u64;
        range.start() + self.draw(width, |stream, _| stream.below(width + 1)) as usize
    }

    /// One of these. The simplest comes first.
    pub(crate) fn one_of<T: Copy>(&mut self, choices: &[T]) -> T {
        choices[self.count(0..=choices.len() - 1)]
    }

    pub(crate) fn bool(&mut self) -> bool {
        self.one_of(&[false, true])
    }

    /// A number of the range: any, one at the `limit` or next to it, or one at any distance from it.
    pub(crate) fn around(&mut self, limit: i64, range: RangeInclusive<i64>) -> i64 {
        let distance = match self.count(0..=3) {
            0 => return self.int(range),
            1 | 2 => self.one_of(&[0, -1, 1]),
            _ => self.one_of(&[-1, 1]) * self.int(0..=range.end() - range.start()),
        };
        (limit + distance).clamp(*range.start(), *range.end())
    }

    /// What a clock shows: its start, a time that soon gets another digit, or a date, which does not fit into 32 bits.
    pub(crate) fn time(&mut self) -> Millis {
        self.one_of(&[0, 9_999, 1_800_000_000_000])
    }

    /// The time until the next step, where a rule has this `period`: at its end, within two of them, or up to days.
    pub(crate) fn gap(&mut self, period: Millis) -> Millis {
        let longest = self.one_of(&[2, 2, 2, 100_000]) * period;
        if self.bool() { self.around(period, 0..=longest) } else { self.count(0..=2 * period as usize) as Millis }
    }

    /// Calls `item` for so many items. A number before each says that it is there, so shrinking can take any of them out.
    pub(crate) fn repeat(&mut self, lengths: RangeInclusive<usize>, item: &mut dyn FnMut(&mut Self)) {
        let (least, most) = lengths.into_inner();
        let length = match &mut self.source {
            Source::Random { stream, size } => {
                least + of_any_magnitude(stream, ((most - least) as u64).min(*size)) as usize
            }
            Source::Replay(_) => most,
        };
        for place in 0..most {
            if self.draw(1, |_, _| u64::from(place < length)) == 0 && place >= least {
                return;
            }
            item(self);
        }
    }

    pub(crate) fn list<T>(&mut self, lengths: RangeInclusive<usize>, mut item: impl FnMut(&mut Self) -> T) -> Vec<T> {
        let mut list = Vec::new();
        self.repeat(lengths, &mut |input| list.push(item(input)));
        list
    }

    /// The most items of a list: usually so many, and now and then twenty times as many.
    pub(crate) fn most(&mut self, usual: usize) -> usize {
        if self.count(0..=39) < 39 { usual } else { 20 * usual }
    }

    /// Tells the input, or its next step, in a sentence. This comes before the calls, so that a panic or an endless loop has a place.
    pub(crate) fn given(&mut self, sentence: impl Into<Text>) {
        let sentence = sentence.into();
        let gap = if self.given.is_empty() { "" } else { STEP };
        self.given.extend([gap, &sentence]);
        self.steps.push(sentence);
        answer::begin(&self.given);
    }

    fn told(&self) -> Text {
        Text::join(&self.steps, STEP)
    }

    /// Judges a result of which only one value is right. `what` names it.
    pub(crate) fn equal<T: Debug + PartialEq>(&mut self, what: impl Into<Text>, right: T, yours: T) {
        self.accept(what, format!("{right:?}"), &yours, yours == right);
    }

    /// Judges a result of which several values are right. `right` describes them.
    pub(crate) fn accept(&mut self, what: impl Into<Text>, right: impl Into<Text>, yours: &dyn Debug, is_right: bool) {
        if !is_right && self.miss.is_none() {
            self.miss = Some(cases::story(&self.told(), &what.into(), &right.into(), &format!("{yours:?}")));
        }
    }
}

/// A number up to `most`: half of the time any, and otherwise one of any order of magnitude.
fn of_any_magnitude(stream: &mut Stream, most: u64) -> u64 {
    let shift = if stream.below(2) == 0 { 0 } else { stream.below(u64::from(most.max(1).ilog2()) + 1) };
    stream.below((most >> shift) + 1)
}

/// Runs a generator once.
fn attempt<'a>(generator: Generator, source: Source<'a>) -> Input<'a> {
    let mut input = Input { source, drawn: Vec::new(), given: String::new(), steps: Vec::new(), miss: None };
    if let Err(panic) = panic::catch_unwind(AssertUnwindSafe(|| generator(&mut input))) {
        let story = text!("{}: {}.", input.told(), cases::panicked(&*panic));
        input.miss.get_or_insert(story);
    }
    input
}

impl Cases<'_> {
    /// Tries so many inputs of a generator, the small ones first. Only different inputs count as tried.
    pub(crate) fn generated(&mut self, inputs: u64, generator: Generator) {
        if !self.wants(GENERATED) {
            return;
        }
        let mut stream = Stream::new(1, Domain::Node, 0);
        let mut seen = OrderedSet::new();
        for number in 0..inputs {
            // An answer that throws in another language ends the trial, so its input cannot be shrunk.
            let size = 4 << (number * 120 / inputs).min(50);
            let Input { drawn, given, miss, .. } = attempt(generator, Source::Random { stream: &mut stream, size });
            if seen.insert(given) {
                self.tried.push(GENERATED);
            }
            if let Some(story) = miss {
                let story = Shrinker { generator, drawn, story, left: CANDIDATES }.shrink();
                self.miss = Some(Miss { case: GENERATED, story });
                return;
            }
        }
    }
}

/// The smallest failing input so far.
struct Shrinker<'a> {
    generator: Generator<'a>,
    drawn: Vec<u64>,
    story: Text,
    /// How many more candidates may be tried.
    left: u32,
}

impl Shrinker<'_> {
    fn shrink(mut self) -> Text {
        loop {
            let before = self.drawn.clone();
            self.remove_stretches();
            (0..self.drawn.len()).for_each(|place| self.lower(place));
            if self.drawn == before {
                return self.story;
            }
        }
    }

    /// Takes a candidate if it fails too, and is shorter or else lower.
    fn takes(&mut self, candidate: &[u64]) -> bool {
        let Some(left) = self.left.checked_sub(1) else { return false };
        self.left = left;
        let Input { drawn, miss, .. } = attempt(self.generator, Source::Replay(candidate));
        let is_smaller = (drawn.len(), &drawn) < (self.drawn.len(), &self.drawn);
        let Some(story) = miss.filter(|_| is_smaller) else { return false };
        (self.drawn, self.story) = (drawn, story);
        true
    }

    /// An item of a list is a stretch of a few numbers.
    fn remove_stretches(&mut self) {
        for length in [2, 3, 4, 5, 6, 1] {
            let mut place = 0;
            while place + length <= self.drawn.len() {
                let candidate = [&self.drawn[..place], &self.drawn[place + length..]].concat();
                place += usize::from(!self.takes(&candidate));
            }
        }
    }

    /// Tries the lowest few values, since only odd or even ones may fail, and then bisects.
    fn lower(&mut self, place: usize) {
        let mut low = 0;
        while let Some(&high) = self.drawn.get(place).filter(|high| low < **high) {
            let mut candidate = self.drawn.clone();
            candidate[place] = if low < 8 { low } else { low + (high - low) / 2 };
            if !self.takes(&candidate) {
                low = candidate[place] + 1;
            }
        }
    }
}
